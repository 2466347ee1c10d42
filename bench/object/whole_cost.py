"""What a run costs with all that follows from it: the server's background work, the kernel's threads, the disk."""

import os
import pathlib
import time

from bench.common.processes import CORES, TICKS, cpu_seconds, storage_bytes
from bench.common.stats import Sample
from bench.object.scratch_server import ScratchServer

SECTOR_BYTES = 512


def parse_disk(text: str) -> tuple[int, int, int]:
    """(reads, bytes written, flushes) of a block device's `stat` (the kernel's Documentation/block/stat.rst)."""
    fields = [int(field) for field in text.split()]
    return fields[0], fields[6] * SECTOR_BYTES, fields[15] if len(fields) > 15 else 0


def disk_counters(folder: pathlib.Path) -> tuple[int, int, int]:
    """Of the device that holds the folder; zeros if its filesystem has none."""
    device = folder.stat().st_dev
    path = pathlib.Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat")
    return parse_disk(path.read_text()) if path.exists() else (0, 0, 0)


def machine_cpu_seconds() -> float:
    """Grows while a core works, for interrupts too. It is computed from the idle time, which the kernel measures; the
    other times it only samples."""
    with open("/proc/stat", encoding="ascii") as file:
        _, _, _, idle, iowait, _, _, steal = map(int, file.readline().split()[1:9])
    return time.monotonic() * CORES - (idle + iowait + steal) / TICKS


class WholeCost:
    """Counts from its making."""

    def __init__(self, server: ScratchServer) -> None:
        self.server = server
        self.before = self._counters()

    def _counters(self) -> tuple[float, ...]:
        os.sync()
        pids = [self.server.pid]
        return (cpu_seconds(pids) * 1e6, storage_bytes(pids)[1], machine_cpu_seconds() * 1e6,
                *disk_counters(self.server.folder)[1:])

    def enter_into(self, sample: Sample) -> None:
        """Waits until the server is at rest, and puts the cost per operation into the run's sample."""
        self.server.settle()
        sample.server_cpu_us, sample.disk_written_bytes, machine, written, flushes = (
            (after - before) / sample.operations for after, before in zip(self._counters(), self.before))
        sample.extra |= {"machine_cpu_us": machine, "device_written_bytes": written, "device_flushes": flushes}
