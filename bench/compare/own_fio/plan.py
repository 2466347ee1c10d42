"""A job as it will run, whichever file it came from. Nothing in it is a path, a host or an unchecked value."""

import dataclasses

from bench.compare import numbers
from bench.compare.model import GIB, MIB

SECTOR_BYTES = 512
# Of a group, on each side.
VOLUME_PROCESSES_MAX, OBJECT_CLIENTS_MAX, IN_FLIGHT_BYTES = 64, 128, 256 * MIB
SPAN_BYTES_MIN, SPAN_BYTES_MAX = 64 * MIB, GIB
Sizes = tuple[tuple[int, int], ...]  # (bytes, percentage), ascending; the percentages add up to 100


@dataclasses.dataclass(frozen=True)
class Direction:
    """The reads or the writes of a stream."""

    sizes: Sizes
    percent: int  # of the stream's operations
    rate_per_second: float = 0  # of all processes together; 0: as fast as it goes

    @property
    def mean_bytes(self) -> float:
        return sum(size * share for size, share in self.sizes) / 100


@dataclasses.dataclass(frozen=True)
class Extent:
    """Where a stream works on the volume, in bytes."""

    size: int  # of each process
    offset: int = 0
    increment: int = 0  # from one process to the next


@dataclasses.dataclass(frozen=True)
class Stream:
    """A section of a fio job, or an operation of one in TOML."""

    name: str
    reads: Direction
    writes: Direction
    extent: Extent
    random: bool = True
    stride: str = ""  # what follows the pattern in fio's rw, such as ":4096"
    processes: int = 1
    depth: int = 1
    wanted_in_flight: int = 1  # before the limits above
    clients: int = 1  # of objects, each with one request in flight
    flush_every: int = 0  # writes
    file_bytes: int = 0  # what objects rewrite for each write, if that is more than the write
    needed_per_second: float = 0
    limit_us: float = 0
    percentile: str = "99"  # of the limit
    volume_options: dict[str, str] = dataclasses.field(default_factory=dict)
    object_options: dict[str, str] = dataclasses.field(default_factory=dict)

    @property
    def directions(self) -> list[Direction]:
        return [one for one in (self.reads, self.writes) if one.percent]

    @property
    def sizes(self) -> list[int]:
        return sorted({size for one in self.directions for size, _ in one.sizes})

    @property
    def poisson(self) -> bool:
        return self.volume_options.get("rate_process") == "poisson"

    @property
    def rate_per_second(self) -> float:
        """0 unless all that it does is paced."""
        rates = [one.rate_per_second for one in self.directions]
        return sum(rates) if all(rates) else 0


@dataclasses.dataclass(frozen=True)
class Plan:
    groups: tuple[tuple[Stream, ...], ...]  # the streams of a group run at the same time
    stored_bytes: tuple[int, ...]  # of each group, as the job states it
    notes: tuple[str, ...]  # what became of the job's options


def size_words(size_bytes: float) -> str:
    return f"{size_bytes / GIB:,.5g} GiB" if size_bytes >= GIB else str(numbers.size(size_bytes))


def shared_out(wanted: list[int], most: int) -> list[int]:
    """The counts, reduced in proportion if they add up to more than `most`. Each keeps at least 1."""
    return [max(1, min(one, one * most // sum(wanted))) for one in wanted]
