"""The rows of a snapshot of a volume that is written to: what the writers keep of their speed, and how fast
the snapshot is beside large PUTs that meet the same writers."""

import os
import signal
import time
from collections.abc import Callable, Iterator, Sequence

from bench.block import rows, servers
from bench.block.fio import Job, fill, parse
from bench.block.rows_volume import Volume
from bench.common import stats
from bench.common.documents import parse_json
from bench.common.processes import BenchError, Child, Meter
from bench.common.row import Row
from bench.common.setting import Setting
from bench.common.stats import Sample
from bench.object import client
from bench.object.presign import Presigner
from bench.object.scratch_server import BUCKET, control_status

MIB = 1 << 20
SECONDS_MAX = 300
SETTLE_SECONDS = 2  # fio is under way, and past its ramp of a second
PUT_BYTES = 16 * MIB
PUT_CONNECTIONS = 4
NAMES = ("snapshot-write-32", "snapshot-speed")
WRITES = Job("randwrite", 4096, 32)


class VolumeAndBucket(Volume):
    """A server that takes PUTs too. They go to the same drive as its snapshots."""

    def command(self) -> list[object]:
        command = super().command()
        command[command.index("--s3") + 1] = "127.0.0.1:0"
        return [*command, "--buckets", BUCKET]

    def environment(self) -> dict[str, str]:
        if not hasattr(self, "variables"):
            self.variables = super().environment()
        return self.variables

    def written(self) -> int:
        """Write requests that the volume has answered, by its meter."""
        meter = parse_json(self.verb("volume", "show", servers.VOLUME, "--json")).get("meter", {})
        return int(meter.get("write", {}).get("requests", 0))


def _beside_writers(server: VolumeAndBucket, work: Callable[[], object]) -> Sample:
    """The writes a second from the first to the last moment of the work."""
    log = server.folder / "fio-snapshot.log"
    log.unlink(missing_ok=True)
    with Child(["fio", *WRITES.options(server, server.size_bytes, SECONDS_MAX)], log) as load:
        time.sleep(SETTLE_SECONDS)
        meter = Meter(server.pids()).start()
        began = server.written()
        work()
        count = server.written() - began
        meter.stop()
        load.process.send_signal(signal.SIGINT)
        load.process.wait(60)
    p50, p99 = parse(log.read_text(errors="replace"), True)[2:]
    if count <= 0:
        raise BenchError("nothing was written meanwhile")
    return meter.sample(count / meter.seconds, count, latency_us_p50=p50, latency_us_p99=p99,
                        extra={"seconds": meter.seconds})


def _snapshot(server: VolumeAndBucket, *options: str) -> Sample:
    """Of the whole volume. Every chunk was written to since the one before, so all of it is new. It is
    kept, because collecting its chunks would disturb the next run."""
    return _beside_writers(server, lambda: server.verb("snapshot", "create", servers.VOLUME, *options,
                                                       seconds=SECONDS_MAX))


def _puts(server: VolumeAndBucket, attempt: int) -> Sample:
    """As many bytes as the volume has."""
    host = control_status(server.folder / "data" / "control.sock")["listeners"]["s3"]
    address, _, port = host.rpartition(":")
    variables = server.environment()
    presigner = Presigner(host, variables["STRATA_ROOT_USER"], variables["STRATA_ROOT_PASSWORD"])
    body = os.urandom(PUT_BYTES)
    numbers = iter(range(server.size_bytes // PUT_BYTES))

    def put(connection: client.Connection) -> None:
        for number in numbers:
            connection.put(presigner.target("PUT", f"/{BUCKET}/{attempt}-{number}"), body)

    return _beside_writers(server, lambda: client.in_parallel((address, int(port)), [put] * PUT_CONNECTIONS))


def _took(samples: Sequence[Sample]) -> str:
    return ", ".join(f"{seconds:.1f}" for seconds in stats.extra_of(samples, "seconds"))


def writers(setting: Setting, server: VolumeAndBucket) -> Row:
    row = Row("snapshot-write-32", "random write 4 KiB, depth 32, while a whole snapshot is made",
              "the same without", "ops/s", 0.7)
    row.ours, row.other = setting.interleaved(
        row.name, lambda _: _snapshot(server),
        lambda _: WRITES.run(server, server.size_bytes, setting.folder, setting.seconds))
    row.notes.append(f"The snapshots of {server.size_bytes // MIB} MiB took {_took(row.ours)} s.")
    return row.finish_ratio()


def speed(setting: Setting, server: VolumeAndBucket) -> Row:
    row = Row("snapshot-speed", "a whole snapshot with --urgent, beside random writes of 4 KiB at depth 32",
              "PUTs of 16 MiB on 4 connections, beside the same writes", "B/s", 0.8)
    row.ours, row.other = setting.interleaved(
        row.name, lambda _: _snapshot(server, "--urgent"), lambda attempt: _puts(server, attempt))
    row.notes.append(f"Meanwhile {stats.median_of(row.ours, 'value'):,.0f} writes a second went through beside "
                     f"the snapshot, and {stats.median_of(row.other, 'value'):,.0f} beside the PUTs. Processor "
                     "time and latency are per write.")
    for sample in (*row.ours, *row.other):
        sample.value = server.size_bytes / sample.extra["seconds"]
    return row.finish_ratio()


def run(setting: Setting, wanted: Sequence[str]) -> Iterator[Row]:
    size = rows.QUICK_DISK_BYTES if setting.quick else rows.DISK_BYTES
    servers.Strata.binary = setting.binary
    for name, measure, stored in zip(NAMES, (writers, speed), (1, 2)):
        if name not in wanted:
            continue
        # The image, what is kept of it, and what each run stores.
        setting.need((2 + stored * setting.runs) * size)
        with VolumeAndBucket(setting.folder, size, setting.profile_path(f"strata-{name}")) as server:
            server.verb("volume", "set", servers.VOLUME, "--layer", "meter")
            setting.say("filling the volume")
            fill(server, size, setting.folder)
            yield measure(setting, server)
