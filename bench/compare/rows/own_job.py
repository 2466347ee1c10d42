"""The row of a user's own job (job_file.py): measured and decided as the seven others are."""

import math
from typing import Any

from bench.compare import baseline, cloud_disk, numbers
from bench.compare.at_rate import LONGEST, Part, job_points
from bench.compare.costs import SECONDS_A_MONTH
from bench.compare.job_file import CHANGE, READ, Job, Operation
from bench.compare.model import MIB, OBJECT, VOLUME, Load, Need, Point, Row, Workload
from bench.compare.rows import sharing
from bench.compare.targets import block_point, object_point

NAME = "job"
UNDER_WAY = 8
OBJECTS_MIN, OBJECTS_MAX, OBJECTS_BYTES = 4, 128, 64 * MIB
IN_FLIGHT_BYTES = 256 * MIB
CLIENTS_MAX = 256  # of all operations together
RATE_MIN = 1.0  # what is rarer is measured at this rate, and priced at its own
SAMPLES_MIN = 10  # of a run: with fewer it could not show that even the median is too slow
# There are enough clients for storage that is this slow, so that none of the wait is for a free client.
SLOW_SECONDS, SLOW_BYTES_PER_SECOND = 0.15, 50e6


def _rate(job: Job, one: Operation) -> float:
    return max(RATE_MIN, job.rate_per_second * one.share)


def seconds_min(job: Job) -> float:
    """The least --seconds at which the rarest operation gets enough samples."""
    return round(SAMPLES_MIN / LONGEST / min(_rate(job, one) for one in job.operations), 1)


def _part(job: Job, number: int, one: Operation) -> Part:
    name, size = f"{one.kind}{number}", numbers.size(one.bytes)
    title = f"a {'' if one.kind == READ else 'durable '}{one.kind} of {size}"
    if one.kind == CHANGE:
        title += f" in a file of {numbers.size(one.object_bytes)}"
    load, whole = (Load(name, title, "randread" if one.kind == READ else "randwrite", moved, durable=one.kind != READ,
                        short=f"{size} {one.kind}") for moved in (one.bytes, one.object_bytes))
    most = IN_FLIGHT_BYTES // one.object_bytes
    busy_seconds = min(SLOW_SECONDS + one.object_bytes / SLOW_BYTES_PER_SECOND, 2 * one.latency_ms / 1000)
    clients = min(math.ceil(_rate(job, one) * busy_seconds) + 3, most, max(4, int(CLIENTS_MAX * one.share)))
    return Part(Need(name, min(UNDER_WAY, most), one.latency_ms, _rate(job, one), clients), load,
                max(OBJECTS_MIN, min(OBJECTS_MAX, OBJECTS_BYTES // one.object_bytes)), whole)


def _workload(job: Job) -> Workload:
    month = job.mean_rate_per_second * SECONDS_A_MONTH
    reads, writes = (month * sum(one.share for one in job.operations if (one.kind == READ) == reading)
                     for reading in (True, False))
    words = f"{job.stored_gb:,.10g} GB kept; {reads:,.0f} reads and {writes:,.0f} writes a month"
    if job.remote_clients:
        words += "; clients are elsewhere, so a volume needs a machine in front of it"
    demand = cloud_disk.demand((job.rate_per_second * one.share, one.bytes) for one in job.operations)
    return Workload(words, job.stored_gb, reads, writes, server=job.remote_clients, demand=demand)


def row(job: Job) -> Row:
    parts = [_part(job, number, one) for number, one in enumerate(job.operations, 1)]

    def prepare(stage: Any) -> None:
        for part in parts:
            if part.load.reads_of_100():
                stage.put_objects(part.load, part.count)

    def points(stage: Any) -> list[Point]:
        out = []
        for part in parts:
            for level in stage.levels(part.need.concurrency):
                if level * (part.object_load or part.load).bytes <= IN_FLIGHT_BYTES:
                    out += [object_point(part.object_load, level, part.count), block_point(part.load, VOLUME, level)]
            out.append(baseline.point(part.load, part.need.concurrency))
        return out + job_points(parts)
    changes = job.writers == 1 and any(one.kind == CHANGE for one in job.operations)
    mix = "; ".join(f"{one.share:.1%} {part.load.title}" for one, part in zip(job.operations, parts))
    return Row(
        name=NAME, need=job.name, title=job.name, conventional=VOLUME if changes else OBJECT,
        conventional_words="block" if changes else "object",
        question=f"{job.rate_per_second:g} operations a second, written from "
                 f"{'one machine' if job.writers == 1 else f'{job.writers} machines'}: {mix}.",
        what=("Objects: a read is a GET and a write a PUT. A change is a PUT of the whole file that it is in.",
              "Volume: the same bytes at random places; each write and each change is followed by a flush."),
        held_equal=("bytes asked for", "rate", "clients", "durable when acknowledged"),
        limits=("The stored amount counts in the price only: the run uses a few hundred MiB.",
                "An operation that comes less than once a second is measured once a second.",
                "The clients are Python processes on this machine. A run in which they fall behind for want of "
                "processor time is not held against the storage."),
        loads=tuple(part.load for part in parts), needs=tuple(part.need for part in parts), workload=_workload(job),
        points=points, prepare=prepare, facts=sharing.facts if job.writers > 1 else None)
