"""The rows of what a volume does besides serving: a limit that is kept, writes that are durable one by
one. A volume is held against itself, in the same minute."""

from bench.block import rows, servers
from bench.block.fio import Job, fill
from bench.common.nbd_wire import durable_writes
from bench.common.processes import Meter, run_tool
from bench.common.row import Row
from bench.common.stats import Sample

KIB = 1024
VERB_SECONDS = 120
LIMITS = (1000, 10000)
THROTTLE_SECONDS_MIN = 6  # what fio has under way at the end is then a small part of what it did
NAMES = (*(f"throttle-{limit}" for limit in LIMITS), "fua-1")


class Volume(servers.Strata):
    """A server with its command line."""

    def verb(self, *arguments, seconds=VERB_SECONDS):
        output, _ = run_tool([self.binary, *arguments, "--data", self.folder / "data"],
                             self.folder / "verb.log", seconds, self.environment())
        return output


def throttle(setting, server, size, limit):
    """Two rows: not less, and not more."""
    server.verb("volume", "set", servers.VOLUME, "--iops", str(limit))
    try:
        job = Job("randread", 4 * KIB, 32)
        samples = setting.interleaved(
            f"throttle-{limit}",
            lambda _: job.run(server, size, setting.folder, max(setting.seconds, THROTTLE_SECONDS_MIN)),
            lambda _: Sample(float(limit)))
    finally:
        server.verb("volume", "set", servers.VOLUME, "--iops", "0")
    name, against = f"throttle-{limit}", f"the limit of {limit} IOPS"
    return [Row(name, f"random read 4 KiB, depth 32, limited to {limit} IOPS: {what}", against, "ops/s",
                bound, at_least=least, ours=samples[0], other=samples[1]).finish_ratio()
            for what, bound, least in (("not less", 0.98, True), ("not more", 1.02, False))]


def durable(setting, server):
    def side(fua):
        meter = Meter(server.pids()).start()
        count, passed = durable_writes(server.socket, servers.VOLUME, 4 * KIB, setting.seconds, fua)
        meter.stop()
        return meter.sample(count / passed, count)

    samples = setting.interleaved("fua-1", lambda _: side(True), lambda _: side(False))
    row = Row("fua-1", "durable random write 4 KiB, one at a time, by FUA", "a write and a flush", "ops/s",
              1.0, ours=samples[0], other=samples[1])
    return [row.finish_ratio()]


def run(setting, wanted):
    size = rows.QUICK_DISK_BYTES if setting.quick else rows.DISK_BYTES
    setting.need(size)
    servers.Strata.binary = setting.binary
    with Volume(setting.folder, size, setting.profile_path("strata-volume")) as server:
        server.verb("volume", "set", servers.VOLUME, "--layer", "meter")
        setting.say("filling the volume")
        fill(server, size, setting.folder)
        for limit in LIMITS:
            if f"throttle-{limit}" in wanted:
                yield from throttle(setting, server, size, limit)
        if "fua-1" in wanted:
            yield from durable(setting, server)
