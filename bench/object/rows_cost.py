"""What a PUT costs: processor time and disk traffic at 4 KiB, the disk's bandwidth at 256 KiB."""

import contextlib
import functools
from collections.abc import Collection, Iterator

from bench.common import stats
from bench.common.row import Row
from bench.common.setting import GIB
from bench.common.stats import Sample
from bench.object import baselines
from bench.object.loads import Loads
from bench.object.setting import ObjectSetting

NAMES = ("put-disk", "put-cpu", "put-cpu-alone")
CLIENTS = 32
DISK_BYTES_MAX = 24 * GIB


def put_medium(setting: ObjectSetting, _wanted: Collection[str]) -> list[Row]:
    row = Row("put-medium", "PUT 256 KiB, 16 clients, durable", "PUT 16 MiB, 4 clients", "B/s", 0.9)
    row.notes.append("Distinct keys on one server. Before each run fio uses up the disk's burst.")
    setting.need(DISK_BYTES_MAX)
    with setting.as_installed("put-medium") as server:
        loads = Loads(server, setting.seconds)
        row.ours, row.other = setting.interleaved(
            row.title, *baselines.after_the_burst(setting.folder, [loads.put_medium, loads.put_large]))
    return [row.finish_ratio()]


def put_beside_get(setting: ObjectSetting, _wanted: Collection[str]) -> list[Row]:
    title = f"PUT 4 KiB, {CLIENTS} clients, 3 replicas, durable: CPU"
    setting.need(DISK_BYTES_MAX)
    with setting.as_installed("put-get-cpu") as server:
        loads = Loads(server, setting.seconds)
        puts, gets = setting.interleaved(title, functools.partial(loads.put_small, clients=CLIENTS),
                                         functools.partial(loads.get_small, clients=CLIENTS))
    row = Row("put-get-cpu", title, f"GET 4 KiB, {CLIENTS} clients", "ops/s", 2.0, at_least=False,
              reached=stats.ratio_of_pairs(puts, gets, "server_cpu_us"), ours=puts, other=gets)
    row.notes.append("One server. A PUT has a new key, and counts with the background work that follows it.")
    return [row]


def per_operation(samples: list[Sample], name: str) -> float:
    """The mean over the operations of all runs: a merge of the index that falls into one run counts."""
    whole = sum({**vars(sample), **sample.extra}[name] * sample.operations for sample in samples)
    return whole / sum(sample.operations for sample in samples)


def _told(row: Row, what: str, name: str, divisor: int = 1) -> None:
    row.details[name] = [per_operation(side, name) for side in (row.ours, row.other) if side]
    row.notes.append(f"{what}: {' against '.join(f'{value / divisor:.2f}' for value in row.details[name])}.")


def _disk_row(ours: list[Sample], other: list[Sample]) -> Row:
    row = Row("put-disk", f"PUT 4 KiB, {CLIENTS} clients: written to the disk", "a limit", "ops/s", 15.0,
              at_least=False, reached=per_operation(ours, "disk_written_bytes") / 1024, reached_unit="KiB",
              ours=ours, other=other)
    _told(row, "KiB per PUT by the server's count, with its log and background work", "disk_written_bytes", 1024)
    _told(row, "By the device's count", "device_written_bytes", 1024)
    _told(row, "Flushes of the device per PUT", "device_flushes")
    return row


def _cpu_row(name: str, who: str, against: str, ours: list[Sample], other: list[Sample]) -> Row:
    row = Row(name, f"PUT 4 KiB, {who}: CPU", against, "ops/s", 0.6, at_least=False,
              reached=stats.ratio_of_pairs(ours, other, "server_cpu_us"), ours=ours, other=other)
    _told(row, "Microseconds per PUT of the server, with its background work", "server_cpu_us")
    _told(row, "Of the whole machine, with the client and the kernel's threads", "machine_cpu_us")
    return row


def run(setting: ObjectSetting, wanted: Collection[str]) -> Iterator[Row]:
    if not setting.beside:
        if left_out := sorted(set(wanted) - {"put-disk"}):
            setting.say(f"left out without --beside: {', '.join(left_out)}")
        wanted = set(wanted) & {"put-disk"}
    setting.need(DISK_BYTES_MAX)
    for clients, who, names in ((CLIENTS, f"{CLIENTS} clients", NAMES[:2]), (1, "1 client", NAMES[2:])):
        if not any(name in wanted for name in names):
            continue
        with contextlib.ExitStack() as stack:
            servers = [stack.enter_context(setting.as_installed(f"put-{clients}-{side}", program))
                       for side, program in (("ours", setting.binary), ("other", setting.beside)) if program]
            ours, *others = setting.interleaved(f"PUT 4 KiB, {who}", *(
                functools.partial(Loads(server, setting.seconds).put_small, clients=clients) for server in servers))
        other = others[0] if others else []
        for name in names:
            if name in wanted and name == "put-disk":
                yield _disk_row(ours, other)
            elif name in wanted and setting.beside:
                yield _cpu_row(name, who, setting.beside, ours, other)
