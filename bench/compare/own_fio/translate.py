"""From the sections of a fio job, or the operations of one in TOML, to a Plan within the comparison's limits."""

import collections
import dataclasses
import math

from bench.common.processes import BenchError
from bench.compare import job_file
from bench.compare.model import GIB, KIB
from bench.compare.own_fio import catalog, sides
from bench.compare.own_fio.plan import (IN_FLIGHT_BYTES, OBJECT_CLIENTS_MAX, VOLUME_PROCESSES_MAX, Direction, Extent,
                                        Plan, Stream, shared_out, size_words)
from bench.compare.own_fio.section_reader import LEFT_OUT, REPLACED, SectionReader
from bench.compare.own_fio.syntax import Section

SECTIONS_MAX, TOGETHER_MAX, DEPTH_MAX = 64, 16, 1024
ALIGNMENT_BYTES = 4 * KIB
SLOW_SECONDS, SLOW_BYTES_PER_SECOND = 0.2, 50e6  # a paced stream has enough clients for objects that are this slow


def _within_limits(streams: list[Stream]) -> list[Stream]:
    """With as many processes, requests in flight and clients as a group may have."""
    def wanted_clients(one: Stream) -> int:
        parts, _ = sides.object_parts(one)
        if not one.rate_per_second or parts > 1:
            return one.wanted_in_flight
        seconds = SLOW_SECONDS + sides.object_sizes(one)[-1] / SLOW_BYTES_PER_SECOND
        return min(one.wanted_in_flight, math.ceil(one.rate_per_second * seconds))
    out, memory_bytes = [], IN_FLIGHT_BYTES // len(streams)
    for one, processes, clients in zip(streams, shared_out([one.processes for one in streams], VOLUME_PROCESSES_MAX),
                                       shared_out([wanted_clients(one) for one in streams], OBJECT_CLIENTS_MAX)):
        requests = max(1, memory_bytes // one.sizes[-1])
        processes = min(processes, requests)
        out.append(dataclasses.replace(one, processes=processes, depth=min(one.depth, DEPTH_MAX, requests // processes),
                                       clients=max(1, min(clients, memory_bytes // sides.object_sizes(one)[-1]))))
    return out


def _laid_out(readers: list[SectionReader], streams: list[Stream]) -> tuple[list[Extent], int]:
    """The job's files one after the other, and their bytes in all. As in fio, sections and processes share a file if
    they name it, and else each has its own."""
    lengths: dict[str | int, int] = collections.defaultdict(int)
    found = []
    for number, (reader, stream) in enumerate(zip(readers, streams)):
        named, extent = reader.options.get("filename") or reader.options.get("uri"), stream.extent
        sized = reader.options.keys() & {"size", "filesize"}
        file: str | int = named.value if named else number if sized else ""
        if file == number:
            extent = dataclasses.replace(extent, increment=max(extent.size, extent.increment))
        lengths[file] = max(lengths[file], extent.offset + extent.increment * (stream.processes - 1) + extent.size)
        found.append((file, extent))
    starts, total = {}, 0
    for file, length in lengths.items():
        starts[file], total = total, total + length
    return [dataclasses.replace(extent, offset=starts[file] + extent.offset) for file, extent in found], total


def _fitted(extent: Extent, stream: Stream, scale: float, span_bytes: int) -> Extent:
    def aligned(value: float) -> int:
        return int(value) // ALIGNMENT_BYTES * ALIGNMENT_BYTES
    size = max(aligned(extent.size * scale), stream.sizes[-1])
    offset = aligned(min(extent.offset * scale, span_bytes - size))
    most = (span_bytes - size - offset) / (stream.processes - 1) if stream.processes > 1 else 0
    return Extent(size, offset, aligned(min(extent.increment * scale, most)))


def _with_own_flushes(reader: SectionReader, stream: Stream) -> Stream:
    """NBD has no O_SYNC, and fio would fill a deep queue with flushes. So each such write in flight is a process."""
    depth, extent = stream.depth, stream.extent
    if depth == 1 or not stream.writes.percent or not reader.synchronous():
        return stream
    reader.change(REPLACED, "with sync, each request in flight has a process that flushes it", "iodepth")
    if extent.increment:
        extent = Extent(extent.size // depth, extent.offset, extent.increment // depth)
    return dataclasses.replace(stream, processes=stream.processes * depth, depth=1, extent=extent)


def _group(readers: list[SectionReader], span_bytes: int) -> tuple[tuple[Stream, ...], int]:
    """With the bytes that its files would have."""
    if len(readers) > TOGETHER_MAX:
        raise BenchError(f"at most {TOGETHER_MAX} sections run at once; put stonewall into "
                         f"[{readers[TOGETHER_MAX].name}]")
    asked = [reader.stream() for reader in readers]
    (extents, total), out = _laid_out(readers, asked), []
    asked = [_with_own_flushes(reader, dataclasses.replace(stream, extent=extent))
             for reader, stream, extent in zip(readers, asked, extents)]
    limits = (f"a group has at most {VOLUME_PROCESSES_MAX} processes, a depth of {DEPTH_MAX} and "
              f"{size_words(IN_FLIGHT_BYTES)} in flight")
    for reader, wanted, stream in zip(readers, asked, _within_limits(asked)):
        extent = stream.extent
        fitted = _fitted(extent, stream, min(1, span_bytes / total), span_bytes)
        if total > span_bytes:
            reader.change(REPLACED, f"the job's {size_words(total)} are scaled down to {size_words(span_bytes)}; the "
                                    "price is for all of it", "size", "filesize", "offset", "offset_increment")
        else:
            odd = {"size": fitted.size != extent.size, "offset": extent.offset % ALIGNMENT_BYTES,
                   "offset_increment": extent.increment % ALIGNMENT_BYTES}
            reader.change(REPLACED, "rounded to whole blocks", *(name for name in odd if odd[name]))
        if stream.processes < wanted.processes:
            reader.change(REPLACED, limits, "numjobs")
        if stream.depth < wanted.depth:
            reader.change(REPLACED, limits, "iodepth")
        if any(0 < one.rate_per_second < stream.processes for one in stream.directions):
            reader.change(REPLACED, "each process makes at least one request a second", "rate")
        out.append(dataclasses.replace(stream, extent=fitted))
    return tuple(out), total


def _account(readers: list[SectionReader]) -> list[str]:
    """Sentences that name every option of these sections."""
    honoured = {name: None for one in readers for name in one.options if name not in one.changes}
    changed: dict[tuple[str, str], dict[str, list[str]]] = {}
    for reader in readers:
        for name, change in reader.changes.items():
            changed.setdefault(change, {}).setdefault(name, []).append(f"[{reader.name}]")
    one_sided = [name for name in honoured
                 if name in (*catalog.PASSED_TO_VOLUME, "blockalign", "offset", "offset_increment")]
    out = [f"{words}: {', '.join(names)}." for words, names in (
        ("Honoured", [name for name in honoured if name not in one_sided]),
        ("Honoured on the volume, and without meaning for objects", one_sided)) if names]
    for (fate, why), sections in sorted(changed.items(), key=lambda item: item[0][0] == LEFT_OUT):
        names = [f"{name} in {' '.join(where)}" if name in honoured else name for name, where in sections.items()]
        out.append(f"{fate}: {', '.join(names)} ({why}).")
    return out


def of_sections(sections: list[Section], span_bytes: int) -> Plan:
    """span_bytes: what there is of the volume."""
    if len(sections) > SECTIONS_MAX:
        raise BenchError(f"a job has at most {SECTIONS_MAX} sections")
    groups: list[list[SectionReader]] = [[]]
    omitted = collections.defaultdict(list)
    for section in sections:
        reader = SectionReader(section, span_bytes)
        if reader.waits():
            groups.append([])
        if why := reader.why_not():
            omitted[why].append(f"[{reader.name}]")
        else:
            groups[-1].append(reader)
    reasons = [f"{' '.join(names)} ({why})" for why, names in omitted.items()]
    made = [_group(readers, span_bytes) for readers in groups if readers]
    if not made:
        raise BenchError(f"no section can be compared: {'; '.join(reasons)}")
    notes = [*(f"Not run: {one}." for one in reasons), *_account([one for readers in groups for one in readers])]
    return Plan(tuple(streams for streams, _ in made), tuple(total for _, total in made), tuple(notes))


def _of_operation(job: job_file.Job, one: job_file.Operation, span_bytes: int) -> Stream:
    rate, reading = job.rate_per_second * one.share, one.kind == job_file.READ
    used, unused = Direction(((one.bytes, 100),), 100, rate), Direction((), 0)
    # By Little's law, storage that keeps the limit keeps the rate with so many in flight.
    wanted = math.ceil(rate * one.latency_ms / 1000) + 3
    in_flight = min(wanted, math.ceil(rate * SLOW_SECONDS), VOLUME_PROCESSES_MAX)
    return Stream(f"{size_words(one.bytes)} {one.kind}", used if reading else unused, unused if reading else used,
                  Extent(span_bytes), processes=1 if reading else in_flight, depth=in_flight if reading else 1,
                  wanted_in_flight=wanted, flush_every=0 if reading else 1, needed_per_second=rate,
                  file_bytes=one.object_bytes if one.kind == job_file.CHANGE else 0, limit_us=one.latency_ms * 1000,
                  volume_options={"norandommap": "1"})


def of_toml(job: job_file.Job, span_bytes: int) -> Plan:
    streams = _within_limits([_of_operation(job, one, span_bytes) for one in job.operations])
    return Plan((tuple(streams),), (int(job.stored_gb * GIB),),
                ("fio makes this load: its rate or its files are too large for the clients in Python.",))
