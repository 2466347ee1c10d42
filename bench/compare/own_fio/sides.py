"""A Stream as fio's options for each side, without the engine and the target."""

import dataclasses
import zlib
from collections.abc import Callable
from typing import Any

from bench.common.nbd_wire import REQUEST_BYTES_MAX
from bench.compare.model import MIB
from bench.compare.own_fio.plan import SECTOR_BYTES, Direction, Stream

Options = dict[str, Any]
PART_BYTES_MAX, PROCESS_RATE_MAX = 64 * MIB, 10_000_000
OBJECTS_MAX, OBJECTS_BYTES, FILL_PROCESSES = 1024, 64 * MIB, 4


def _cut(whole_bytes: int, part_bytes_max: int) -> tuple[int, int]:
    parts = -(-whole_bytes // part_bytes_max)
    return parts, whole_bytes // parts // SECTOR_BYTES * SECTOR_BYTES


def volume_parts(stream: Stream) -> tuple[int, int]:
    """(requests for one operation, the bytes of each or 0 for the stream's own sizes)."""
    return _cut(stream.sizes[-1], REQUEST_BYTES_MAX) if stream.sizes[-1] > REQUEST_BYTES_MAX else (1, 0)


def object_parts(stream: Stream) -> tuple[int, int]:
    """The same for objects. A large file goes in parts, as SDKs send it, which bounds memory, disk and time."""
    return _cut(stream.file_bytes, PART_BYTES_MAX) if stream.file_bytes else (1, 0)


def object_sizes(stream: Stream) -> list[int]:
    return [object_parts(stream)[1]] if stream.file_bytes else stream.sizes


@dataclasses.dataclass(frozen=True)
class ObjectSet:
    """The objects of a stream. fio names one by the offset and the length of its request. So all requests are aligned
    to the largest size, and at each such offset there is an object of every size."""

    sizes: tuple[int, ...]
    read: bool

    @classmethod
    def of(cls, stream: Stream) -> "ObjectSet":
        return cls(tuple(object_sizes(stream)), bool(stream.reads.percent))

    @property
    def offsets(self) -> int:
        most = min(OBJECTS_MAX // len(self.sizes), OBJECTS_BYTES // sum(self.sizes))
        return max(1, most // FILL_PROCESSES) * FILL_PROCESSES

    @property
    def prefix(self) -> str:
        return f"oj{zlib.crc32(repr(self).encode()):08x}"

    def keys(self) -> list[str]:
        return [f"{self.prefix}_{n * self.sizes[-1]}_{size}" for n in range(self.offsets) for size in self.sizes]

    def sweep(self, bucket: str, rw: str) -> dict[str, Options]:
        """By name, the sections that write or read each object once."""
        step, each = self.sizes[-1], self.offsets // FILL_PROCESSES
        return {f"fill-{self.prefix}-{size}": {
            "filename": f"/{bucket}/{self.prefix}", "rw": f"{rw}:{step - size}" if size < step else rw, "bs": size,
            "size": each * step, "offset_increment": each * step, "io_size": each * size, "numjobs": FILL_PROCESSES,
            "refill_buffers": 1, "group_reporting": 1, "stonewall": 1} for size in self.sizes}


def _load(stream: Stream, random: bool, processes: int, parts: tuple[int, int]) -> Options:
    count, part_bytes = parts
    used = [Direction(((part_bytes, 100),), one.percent, one.rate_per_second * count) if part_bytes else one
            for one in stream.directions]

    def each(value: Callable[[Direction], object]) -> str:
        return ",".join(dict.fromkeys(str(value(one)) for one in used))

    def rate(one: Direction) -> float:
        return one.rate_per_second and min(max(1, one.rate_per_second / processes), PROCESS_RATE_MAX)
    out: Options = {"rw": "rand" * random + {100: "read", 0: "write"}.get(stream.reads.percent, "rw"),
                    "numjobs": processes}
    if len(used) > 1:
        out["rwmixread"] = stream.reads.percent
    if mixed := any(len(one.sizes) > 1 for one in used):
        out["bssplit"] = each(lambda one: ":".join(f"{size}/{share}" for size, share in one.sizes))
    else:
        out["bs"] = each(lambda one: one.sizes[0][0])
    if any(map(rate, used)):
        # rate_iops takes no fractions, and at even intervals it counts each request as one of the smallest size.
        if stream.poisson or not mixed and not any(rate(one) % 1 for one in used):
            out["rate_iops"] = each(lambda one: round(rate(one)))
        else:
            out["rate"] = each(lambda one: round(rate(one) * one.mean_bytes))
    return out


def on_volume(stream: Stream, flush: str) -> Options:
    """flush: fio's option for one. Its nbd engine has only fsync."""
    parts, extent = volume_parts(stream), stream.extent
    out = _load(stream, stream.random, stream.processes, parts)
    out["rw"] += stream.stride
    more = {"iodepth": stream.depth, "size": extent.size, "offset": extent.offset, "offset_increment": extent.increment,
            flush: stream.flush_every * parts[0]}
    return out | {name: value for name, value in more.items() if value} | stream.volume_options


def on_objects(stream: Stream, bucket: str) -> Options:
    objects = ObjectSet.of(stream)
    return _load(stream, True, stream.clients, object_parts(stream)) | {
        "filename": f"/{bucket}/{objects.prefix}", "size": objects.offsets * objects.sizes[-1],
        "blockalign": objects.sizes[-1], "norandommap": 1} | stream.object_options
