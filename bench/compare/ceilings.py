"""Up to which rate each side keeps a latency limit: the fastest run at full speed whose p99 is within it.

More operations at once give a higher rate and a longer wait. The search begins with the row's own number, goes down
while the limit is missed, and up while it is kept and the rate still grows.
"""

import dataclasses
import statistics
from collections.abc import Sequence
from typing import Any

from bench.compare import spread, watch
from bench.compare.model import OBJECT, VOLUME, Need, Row

LEVELS = (1, 2, 4, 8, 16, 32, 64)  # operations at once
GROWTH_MIN = 1.1  # a side that gains less from twice as many at once is at its full speed
# Why the rate is no higher: more at once missed the limit, or gained nothing; or it was not tried.
LIMIT, FULL_SPEED, AT_LEAST = "limit", "full speed", "at least"
NEVER = "never"  # the limit is missed even by one operation at a time
Data = dict[str, Any]


@dataclasses.dataclass(frozen=True)
class Step:
    operations_per_second: float
    p99_us: float


def _p99_us(record: Data, flushed: bool) -> float:
    """fio times a write and its flush apart. 99 in 100 stay within the sum of the two p99.5, whatever the
    distributions. Of too few samples for a p99, the slowest is taken."""
    least = 99.9 if not spread.enough(record["operations"], "99") else 99.5 if flushed else 99
    return float(min(value for name, value in record["latency_us"].items() if float(name) >= least))


class Search:
    """Of one need on one side. records: the row's runs."""

    def __init__(self, row: Row, need: Need, records: Sequence[Data], view: str, side: str) -> None:
        self.first, self.limit_us = need.concurrency, need.latency_ms_p99_max * 1000
        flushed = side != OBJECT and next(load.durable for load in row.loads if load.operation == need.operation)
        mine = [one for one in records if (one["operation"], one["view"], one["side"]) == (need.operation, view, side)]
        self.tried = {one["concurrency"] for one in mine}
        self.steps = {}
        for level in self.tried:
            runs = watch.counted([one for one in mine if one["concurrency"] == level])
            if good := [one for one in runs if not one["failed"]]:
                self.steps[level] = Step(statistics.median(one["operations_per_second"] for one in good),
                                         statistics.median(_p99_us(one, flushed) for one in good))
        self.kept = {level: step for level, step in self.steps.items() if step.p99_us <= self.limit_us}

    def _bound(self) -> str | None:
        """None if the limit was never kept, but fewer at once might keep it."""
        if not self.kept:
            return NEVER if LEVELS[0] in self.steps else None
        top = max(self.kept)
        if 2 * top in self.steps:
            return LIMIT
        fewer = self.kept.get(top // 2)
        flat = fewer and self.kept[top].operations_per_second < fewer.operations_per_second * GROWTH_MIN
        return FULL_SPEED if flat else AT_LEAST

    def next_level(self) -> int | None:
        """What to measure next; None if the search is over."""
        level = None if self.steps else self.first
        if self._bound() == AT_LEAST:
            level = 2 * max(self.kept)
        elif self.steps and not self._bound():
            # At full speed the wait is about in proportion to the number at once.
            fewest = min(self.steps)
            fitting = fewest * self.limit_us / self.steps[fewest].p99_us
            level = max((one for one in LEVELS if one <= fitting), default=LEVELS[0])
        return level if level in LEVELS and level not in self.tried else None

    def describe(self) -> Data | None:
        if not (bound := self._bound()):
            return None
        level = max(self.kept, key=lambda one: self.kept[one].operations_per_second, default=LEVELS[0])
        step = self.steps[level]
        return {"bound": bound, "operations_per_second": step.operations_per_second if self.kept else None,
                "concurrency": level, "p99_us": step.p99_us}


def describe(row: Row, records: Sequence[Data], measured_in: dict[str, str]) -> list[Data]:
    """The report's entry for each need. measured_in: by side, the view whose runs stand for it."""
    out = []
    for need in row.needs if row.ceilings else ():
        sides = {side: Search(row, need, records, measured_in[side], side).describe() for side in (OBJECT, VOLUME)}
        objects, volume = (one and one["operations_per_second"] for one in sides.values())
        if any(sides.values()):
            out.append({"operation": need.operation, "limit_ms": need.latency_ms_p99_max, **sides,
                        "short": next(load.short for load in row.loads if load.operation == need.operation),
                        "object_to_volume": objects / volume if objects and volume else None})
    return out
