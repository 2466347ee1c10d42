"""What decided a row, as figures of both sides that can be held against each other: the same statistic of the same
operation, in the same unit."""

import dataclasses
from typing import Any

from bench.compare.model import BOTH, CLOUD, MACHINE
from bench.compare.numbers import Pen
from bench.compare.own_fio.decision import CLIENT_BOUND
from bench.compare.trial import MISSES
from bench.compare.verdict import ABILITY, COST

Data = dict[str, Any]
FIELDS = {MACHINE: "verdict", CLOUD: "cloud"}  # where a row has its answer
CANNOT, NOT_MEASURED = "cannot do it", "not measured"


@dataclasses.dataclass(frozen=True)
class Figure:
    """What one side did: as the pen wrote it and, for a picture, as a number."""

    words: str
    value: float | None = None
    interval: tuple[float, float] | None = None


@dataclasses.dataclass(frozen=True)
class Evidence:
    what: str
    figures: dict[str, Figure] = dataclasses.field(default_factory=dict)
    limit: float | None = None  # in the unit of the figures
    ratio: str = ""  # of rates, objects : volume

    def cells(self) -> list[str]:
        return [self.what, *(self.figures[side].words if self.figures else "-" for side in BOTH), self.ratio]


def _statistic(trials: list[Data], asked: str, limit_us: float) -> str | None:
    """The percentile of the limit if all have enough samples for it. Else the median or, as None, the slowest
    operation, provided that it lies on the same side of the limit as that percentile does."""
    def agrees(field: str) -> bool:
        return all((trial[field] > limit_us) == (trial["judged_us"] > limit_us) for trial in trials)
    if all(asked in trial["percentiles"] for trial in trials):
        return asked
    if any(trial["median_state"] == MISSES for trial in trials) and agrees("median_us"):
        return "50"
    return None if agrees("slowest_us") else asked


def _waited(pen: Pen, at: str, name: str | None) -> Figure:
    trial = pen.at(at)
    if found := trial["percentiles"].get(name):
        return Figure(f"p{name} {pen.number(f'{at}/percentiles/{name}/us', 'ms')}", found["us"],
                      (found["low_us"], found["high_us"]))
    label, field = {"50": ("p50", "median_us"), None: ("max", "slowest_us")}.get(name, (f"~p{name}", "judged_us"))
    return Figure(f"{label} {pen.number(f'{at}/{field}', 'ms')}", trial[field])


def _by_latency(pen: Pen, at: str, unable: list[str]) -> Evidence:
    need = pen.at(at)
    sides = [side for side in BOTH if side in need["sides"] and side not in unable]
    name = _statistic([need["sides"][side] for side in sides], need["percentile"], need["limit_ms"] * 1000)
    return Evidence(f"{pen.text(need['short'])}, limit {pen.number(f'{at}/limit_ms', 'limit')}",
                    {side: _waited(pen, f"{at}/sides/{side}", name) if side in sides
                     else Figure(CANNOT if side in unable else NOT_MEASURED) for side in BOTH},
                    need["limit_ms"] * 1000)


def of_section(pen: Pen, at: str, field: str, form: str) -> dict[str, Figure]:
    """Both sides' figures of a section of a user's fio job."""
    sides = pen.at(at)["sides"]
    return {side: Figure(pen.number(f"{at}/sides/{side}/{field}", form) + "*" * (sides[side]["state"] == CLIENT_BOUND),
                         sides[side][field]) if side in sides else Figure(NOT_MEASURED) for side in BOTH}


def _by_section(pen: Pen, at: str) -> list[Evidence]:
    section = pen.at(at)
    name, needed, limit_ms = pen.text(section["name"]), section["needed_per_second"], section["limit_ms"]
    asked = f"{pen.number(f'{at}/needed_per_second', 'rate')} a second needed" if needed else "operations a second"
    rate = Evidence(f"{name}, {asked}", of_section(pen, at, "operations_per_second", "rate"), needed)
    if not limit_ms:
        return [rate]
    waited = Evidence(f"{name}, {section['statistic']}, limit {pen.number(f'{at}/limit_ms', 'limit')}",
                      of_section(pen, at, "latency_us", "ms"), limit_ms * 1000)
    return [rate, waited] if needed else [waited]


def decided(pen: Pen, number: int, view: str) -> list[Evidence]:
    """What decided a row in a view: two things where each side misses another limit, else one."""
    row = pen.report["rows"][number]
    verdict = row[FIELDS[view]]
    if "sections" in verdict and verdict["decided_by"] not in (COST, ABILITY):
        return [one for n in range(len(verdict["sections"]))
                for one in _by_section(pen, f"rows/{number}/{FIELDS[view]}/sections/{n}")]
    if verdict["decided_by"] is None:
        return [Evidence("disturbed, or runs disagree" if verdict["busy"] else "not measured on both")]
    if verdict["decided_by"] == COST:
        at = f"rows/{number}/costs/per_month"
        return [Evidence("price a month",
                         {side: Figure(pen.number(f"{at}/{side}", "dollars"), pen.at(at)[side]) for side in BOTH})]
    if verdict["decided_by"] == ABILITY:
        tried = next((fact["name"] for fact in row["facts"] if fact["excludes"]), "able to do the job")
        return [Evidence(pen.text(tried), {side: Figure("no", 0) if side in verdict["unable"] else Figure("yes", 1)
                                           for side in BOTH})]
    return [_by_latency(pen, f"rows/{number}/latency/{view}/{n}", verdict["unable"])
            for n, need in enumerate(row["latency"][view]) if need["operation"] in verdict["operations"].values()]
