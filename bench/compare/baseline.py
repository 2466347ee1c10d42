"""The raw disk as the limit of both sides: the best of several ways to move the same bytes with the same durability.

The job that a volume gets is no limit when it runs on a file. One process copies cached data on one core, while a
server and its client use several. The server has its large buffers in huge pages, which the disk takes in fewer
pieces. And it lets writers that wait together share one flush, as the kernel does for a queue of O_DSYNC writes.
"""

import dataclasses
import os
import pathlib
from typing import Any

from bench.compare import fio
from bench.compare.model import HUGE_PAGE_BYTES, RAW, Load, Measurement, Point

WORDS = ("The raw disk is a file beside the server's data. A process on each core reads it. Its write rate is the "
         "better of one queue with O_DSYNC and a process for each writer with fdatasync, both from huge pages.")
OUTPUTS = (".fio", ".fio.json", ".log")
HUGE_PAGES = {"GLIBC_TUNABLES": "glibc.malloc.hugetlb=1"}  # malloc asks for transparent ones, from glibc 2.35 on


def ways(plain: fio.Job, load: Load, concurrency: int) -> dict[str, fio.Job]:
    """plain: the job as a volume gets it. No way has more operations in flight."""
    options = {name: value for name, value in plain.options.items() if name != "fsync"}
    options["iomem_align"] = HUGE_PAGE_BYTES  # the margin around the buffers puts them wholly into huge pages
    processes = options | {"ioengine": "psync", "iodepth": 1}
    if load.durable:
        found = {"queue": options | {"numjobs": 1, "iodepth": concurrency, "sync": "dsync"},
                 "processes": processes | {"fdatasync": plain.pieces}}
    elif options.get("direct"):  # beside a block device, reads go to the disk
        found = {"queue": options}
    else:
        found = {"processes": processes | {"numjobs": min(concurrency, len(os.sched_getaffinity(0)))}}
    return {name: dataclasses.replace(plain, options=one, environment=HUGE_PAGES) for name, one in found.items()}


def _named(files: pathlib.Path, way: str) -> pathlib.Path:
    return files.with_name(f"{files.name}-{way}")


def point(load: Load, concurrency: int) -> Point:
    def measure(stage: Any, files: pathlib.Path) -> Measurement:
        """The best way's files get the run's name; the other's stay beside them."""
        plain = stage.blocks(RAW, load).job(load, concurrency, stage.seconds, stage.span_bytes)
        made = {way: fio.measure(stage, job, _named(files, way), load.durable)
                for way, job in ways(plain, load, concurrency).items()}
        best = max(made, key=lambda way: made[way].operations_per_second)
        for suffix in OUTPUTS:
            if (path := _named(files, best).with_suffix(suffix)).exists():
                path.replace(files.with_suffix(suffix))
        made[best].extra["ways"] = {way: one.operations_per_second for way, one in made.items()}
        return made[best]
    return Point(load, RAW, concurrency, measure, "the better of two ways in each run" if load.durable else "")
