"""One section of a fio job as a Stream, with an account of every option that it has."""

import collections
import re
from collections.abc import Callable
from typing import TypeVar

from bench.common.nbd_wire import REQUEST_BYTES_MAX
from bench.common.processes import BenchError
from bench.compare.job_file import NAME_MAX
from bench.compare.own_fio import catalog, values
from bench.compare.own_fio.plan import SECTOR_BYTES, Direction, Extent, Sizes, Stream, size_words
from bench.compare.own_fio.syntax import Section

Value = TypeVar("Value")
REPLACED, LEFT_OUT = "Replaced", "Left out"
DEFAULT_BLOCK_BYTES, RANGE_STEPS, COUNT_MAX, THINK_US_MAX = 4096, 5, 1 << 30, 1_000_000
# The percentage of reads; None of a mix.
_PATTERNS = {"read": 100, "randread": 100, "write": 0, "randwrite": 0, "rw": None, "readwrite": None, "randrw": None}
_TRIMS = ("trim", "randtrim", "trimwrite", "randtrimwrite")


class SectionReader:
    """disk_bytes: what percentages are of, and the size of a section that states none."""

    def __init__(self, section: Section, disk_bytes: int) -> None:
        self.options, self.disk_bytes = section.options, disk_bytes
        self.changes: dict[str, tuple[str, str]] = {}  # by option: (REPLACED or LEFT_OUT, why)
        name = self._value("name", str, "").strip('"') or section.name
        self.name = "".join(one if one.isprintable() else "?" for one in name)[:NAME_MAX]
        self.kb_base = self._value("kb_base", values.amount, 1024)
        if self.kb_base not in (1000, 1024):
            raise self._wrong("kb_base", "1000 or 1024")
        for option in self.options:
            for fate, table in ((REPLACED, catalog.REPLACED), (LEFT_OUT, catalog.LEFT_OUT)):
                if why := catalog.reason(table, option):
                    self.changes[option] = fate, why

    def change(self, fate: str, why: str, *names: str) -> None:
        """Notes that those of the options that the section has are not honoured."""
        self.changes |= {name: (fate, why) for name in names if name in self.options}

    def _wrong(self, name: str, wanted: str) -> BenchError:
        option = self.options[name]
        return BenchError(f"{option.where}: {name} must be {wanted}, not {option.value!r:.60}")

    def _value(self, name: str, read: Callable[[str], Value], default: Value) -> Value:
        try:
            return read(self.options[name].value) if name in self.options else default
        except ValueError as error:
            raise self._wrong(name, str(error)) from None

    def _last(self, *names: str) -> str:
        """Of options that set the same thing, the one that counts."""
        *earlier, last = [name for name in self.options if name in names] or names[:1]
        self.change(LEFT_OUT, f"{last} comes later", *earlier)
        return last

    def _amount(self, text: str) -> int:
        return values.amount(text, self.kb_base)

    def _count(self, name: str, least: int) -> int:
        count = self._value(name, self._amount, least)
        if not least <= count <= COUNT_MAX:
            raise self._wrong(name, f"from {least} to {COUNT_MAX:,}")
        return count

    def _switch(self, name: str) -> bool:
        return bool(self._value(name, lambda text: values.amount(text or "1"), 0))

    def _of_direction(self, name: str, direction: int) -> int:
        return self._value(name, lambda text: self._amount(values.directions(text)[direction] or "0"), 0)

    def _bytes(self, name: str) -> int:
        return self._value(name, lambda text: int(self.disk_bytes * values.percent(text) / 100) if text.endswith("%")
                           else self._amount(text), 0)

    def waits(self) -> bool:
        return self._switch("stonewall") or "wait_for" in self.options

    def why_not(self) -> str | None:
        """Why the section cannot be compared at all."""
        engine, pattern = self._value("ioengine", str, ""), self._value("rw", str, "").partition(":")[0]
        if engine in catalog.ENGINES_WITHOUT_DATA:
            return f"ioengine={engine} reads and writes no disk"
        if pattern in _TRIMS:
            return f"rw={pattern} has no equal on objects, which can be deleted only once"
        zoned = [name for name in ("size", "offset", "offset_increment") if self._value(name, str, "").endswith("z")]
        return f"{zoned[0]} counts zones, which neither side has" if zoned else None

    def _pattern(self) -> tuple[bool, int, str]:
        """(whether it is random, the percentage of reads, the stride)."""
        pattern, _, stride = self._value("rw", str, "read").partition(":")
        if pattern not in _PATTERNS:
            raise self._wrong("rw", f"one of {', '.join(_PATTERNS)}")
        random, reads = pattern.startswith("rand"), _PATTERNS[pattern]
        if reads is None:
            name = self._last("rwmixread", "rwmixwrite")
            share = round(self._value(name, values.percent, 50.0))
            reads = share if name == "rwmixread" else 100 - share
        else:
            self.change(LEFT_OUT, "rw is not a mix", "rwmixread", "rwmixwrite")
        step = self._value("rw", lambda _: self._amount(stride.removeprefix("-") or "0"), 0)
        if stride.startswith("-") or step > REQUEST_BYTES_MAX or not random and step % SECTOR_BYTES:
            self.change(REPLACED, "it runs without its stride, which must go forward by whole sectors", "rw")
            step = 0
        return random, reads, f":{step}" if step else ""

    def _weighted_sizes(self, name: str, text: str) -> list[tuple[int, float]]:
        if not text:
            return [(DEFAULT_BLOCK_BYTES, 100)]
        if name == "bssplit":
            return values.split(text, self.kb_base)
        low, high = values.bounds(text, self.kb_base)
        if low == high or not low:
            return [(low, 100)]
        self.change(REPLACED, f"up to {RANGE_STEPS} evenly spaced sizes stand for the range", name)
        steps = min(RANGE_STEPS, high // low)
        return [(low + low * round((high // low - 1) * step / max(1, steps - 1)), 1) for step in range(steps)]

    def _sizes(self, direction: int) -> Sizes:
        name = "bssplit" if "bssplit" in self.options else self._last("bs", "bsrange")
        if name == "bssplit":
            self.change(LEFT_OUT, "bssplit gives the sizes", "bs", "bsrange")
        asked = self._value(name, lambda text: self._weighted_sizes(name, values.directions(text)[direction]),
                            self._weighted_sizes(name, ""))
        weights: dict[int, float] = collections.defaultdict(float)
        for size, weight in sorted(asked):
            if not size:
                raise self._wrong(name, "above 0")
            fitting = min(-(-size // SECTOR_BYTES) * SECTOR_BYTES, REQUEST_BYTES_MAX)
            fitting -= fitting % min(weights, default=fitting)  # as fio does
            if fitting != size:
                self.change(REPLACED, f"{size:,} bytes become {fitting:,}, since requests are whole sectors, multiples "
                                      f"of the smallest, and at most {size_words(REQUEST_BYTES_MAX)}", name)
            weights[fitting] += weight
        shares = {size: max(1, round(100 * weight / sum(weights.values()))) for size, weight in weights.items()}
        shares[max(shares, key=lambda size: shares[size])] += 100 - sum(shares.values())
        return tuple(shares.items())

    def _direction(self, direction: int, percent: int, processes: int) -> tuple[Direction, float]:
        """With the operations a second that it must reach at least. fio's rates are for each process and direction."""
        if not percent:
            return Direction((), 0), 0
        plain = Direction(self._sizes(direction), percent)
        if self._of_direction("rate", direction) and self._of_direction("rate_iops", direction):
            raise self._wrong("rate_iops", "absent where rate is set")
        rate, least = (processes * max(self._of_direction(operations, direction),
                                       self._of_direction(in_bytes, direction) / plain.mean_bytes)
                       for operations, in_bytes in (("rate_iops", "rate"), ("rate_iops_min", "rate_min")))
        return Direction(plain.sizes, percent, rate), least

    def _extent(self) -> Extent:
        files = self._count("nrfiles", 1)
        if files > 1:
            self.change(REPLACED, "the files are one range of the volume, and none is opened or created", "nrfiles")
        each = self._value("filesize", lambda text: self._bytes("filesize") if text.endswith("%")
                           else sum(values.bounds(text, self.kb_base)) // 2, 0)
        size = min(filter(None, (self._bytes("size"), each * files)), default=0)
        offset = self._bytes("offset")
        return Extent(size or (self.disk_bytes - offset if offset < self.disk_bytes else self.disk_bytes), offset,
                      self._bytes("offset_increment"))

    def _depth(self) -> int:
        depth, engine = self._count("iodepth", 1), self._value("ioengine", str, "")
        self.change(REPLACED, "each side has the engine that reaches it", "ioengine")
        if depth > 1 and engine in catalog.SYNCHRONOUS_ENGINES:
            self.change(LEFT_OUT, f"with ioengine={engine} fio has one request in flight", "iodepth")
            return 1
        return depth

    def synchronous(self) -> bool:
        """Whether each write waits until it is durable, as with O_SYNC."""
        mode = self._value("sync", str, "0")
        if mode not in ("0", "none", "", "1", "sync", "dsync"):
            raise self._wrong("sync", "0, 1, none, sync or dsync")
        return mode not in ("0", "none")

    def _limit(self) -> tuple[int, str]:
        """(microseconds or 0, the percentile)."""
        target = self._value("latency_target", values.microseconds, 0)
        if target:
            self.change(REPLACED, "it is the limit at the job's own depth; no depth is searched for", "latency_target")
            self.change(LEFT_OUT, "latency_target is the limit", "max_latency")
            return target, f"{self._value('latency_percentile', values.percent, 100.0) or 100:g}"
        self.change(LEFT_OUT, "there is no latency_target", "latency_percentile")
        self.change(REPLACED, "it is the limit for the slowest operation, and does not end the run", "max_latency")
        most = self._value("max_latency", lambda text: max(values.microseconds(one or "0")
                                                           for one in values.directions(text)), 0)
        return most, "100" if most else "99"

    def _passed(self, patterns: dict[str, str]) -> dict[str, str]:
        out = {}
        for name in (name for name in self.options if name in patterns):
            value = self.options[name].value.lower() or "1"
            if re.fullmatch(patterns[name], value, re.ASCII):
                out[name] = value
            else:
                self.change(LEFT_OUT, f"the value {value!r:.40} is not one that the comparison knows", name)
        return out

    def _fio_options(self) -> tuple[dict[str, str], dict[str, str]]:
        """(for the volume, for objects)."""
        both, volume = self._passed(catalog.PASSED_TO_BOTH), self._passed(catalog.PASSED_TO_VOLUME)
        if think_us := self._value("thinktime", values.microseconds, 0):
            both["thinktime"] = str(min(think_us, THINK_US_MAX))
            if think_us > THINK_US_MAX:
                self.change(REPLACED, "a pause lasts at most a second", "thinktime")
        steps = [self._of_direction("blockalign", direction) for direction in (0, 1)]
        if all(0 < step <= REQUEST_BYTES_MAX and not step % SECTOR_BYTES for step in steps):
            volume |= {"blockalign": f"{steps[0]},{steps[1]}", "norandommap": "1"}
        else:
            self.change(LEFT_OUT, "requests are aligned to their size", "blockalign")
        cache = self._last("direct", "buffered")
        if self._switch(cache) != (cache == "direct"):
            self.change(REPLACED, "no page cache lies between fio and either side", cache)
        return both | volume, both

    def stream(self) -> Stream:
        """As the job asks for it; translate.py fits it into the limits of a group."""
        (random, read_percent, stride), processes, depth = self._pattern(), self._count("numjobs", 1), self._depth()
        reads, least_reads = self._direction(0, read_percent, processes)
        writes, least_writes = self._direction(1, 100 - read_percent, processes)
        flush_every = min(filter(None, (self._count("fsync", 0), self._count("fdatasync", 0))), default=0)
        if self.synchronous() and writes.percent:
            self.change(REPLACED, "a flush follows each write", "sync")
            flush_every = 1
        (limit_us, percentile), (for_volume, for_objects) = self._limit(), self._fio_options()
        if len({size for size, _ in reads.sizes + writes.sizes}) > 1 and for_objects.pop("random_distribution", ""):
            self.change(REPLACED, "with several sizes it holds on the volume only", "random_distribution")
        rates = [one.rate_per_second for one in (reads, writes) if one.percent]
        # Beside pauses, or a direction at full speed, a rate is only a cap.
        needed = least_reads + least_writes or (sum(rates) if all(rates) and "thinktime" not in for_volume else 0)
        return Stream(self.name, reads, writes, self._extent(), random, stride, processes, depth, processes * depth,
                      flush_every=flush_every if writes.percent else 0, needed_per_second=needed, limit_us=limit_us,
                      percentile=percentile, volume_options=for_volume, object_options=for_objects)
