"""How each side did against each limit, from the kept runs of a row: for the report, and to choose the next run."""

from collections.abc import Sequence
from typing import Any

from bench.compare import trial, watch
from bench.compare.model import CLOUD, MACHINE, OBJECT, VOLUME, Need, Point, Row
from bench.compare.trial import Run, Trial
from bench.compare.verdict import Met

# What another run would bring. For the first, a brief one is enough.
THE_MEDIAN, THE_TAIL, MORE_SAMPLES = "a decision on the median", "a decision on the tail", "more samples"
Data = dict[str, Any]


def percentile(need: Need, view: str) -> str:
    """What a cache before the storage answers is fast: the slowest 1 in 100 of all are among the rest."""
    return f"{100 - 1 / (1 - need.cached_share):.4g}" if view == CLOUD else "99"


def _paced(records: Sequence[Data], need: Need, view: str, side: str) -> list[Data]:
    return [one for one in records
            if (one["view"], one["side"]) == (view, side) and need.operation in one["samples_us"]]


def _trial(records: Sequence[Data], need: Need, view: str) -> Trial:
    runs = [Run(sorted(one["samples_us"][need.operation]), watch.disturbed(one), watch.slightly(one))
            for one in records]
    return Trial(runs, need.latency_ms_p99_max * 1000, percentile(need, view))


def wants(row: Row, records: Sequence[Data], facts: Sequence[Data], point: Point) -> str | None:
    """What another run of a paced point would bring; None if nothing."""
    excluded = {fact["excludes"] for fact in facts} & {OBJECT, VOLUME}
    if point.side in excluded:
        return None
    trials = {need.operation: _trial(found, need, point.view) for need in row.needs
              if (found := _paced(records, need, point.view, point.side))}
    named = {name for one in records if one["point"] == point.id for name in one["samples_us"]}
    mine = [trials[name] for name in named]
    if not mine:
        return THE_MEDIAN
    if any(one.state() == trial.MISSES for one in trials.values()):
        return None
    if any(one.median_state() == trial.DISTURBED for one in mine):
        return THE_MEDIAN
    if not excluded and not all(one.settled() for one in mine):
        return THE_TAIL
    told = [(one.describe(), one.percentile) for one in mine]
    return MORE_SAMPLES if any(one["shown"] != name or one["state"] != trial.MEETS for one, name in told) else None


def _of_full_speed(point: Data, need: Need) -> Data:
    """Runs from before jobs had a rate kept no samples: their p99 at full speed is all there is to judge."""
    known = {name: {"us": one["median"], "low_us": one["min"], "high_us": one["max"]}
             for name, one in point["latency_us"].items() if name in ("50", "99")}
    states = {name: trial.MEETS if one["us"] <= need.latency_ms_p99_max * 1000 else
              trial.DISTURBED if point["disturbed"] else trial.MISSES for name, one in known.items()}
    return {"state": states["99"], "median_state": states["50"], "samples": point["operations"], "over_limit": None,
            "runs": len(point["runs"]), "disturbed_runs": sum(map(watch.disturbed, point["runs"])),
            "percentiles": known, "shown": "99", "median_us": known["50"]["us"], "done_per_second": None,
            "judged_us": known["99"]["us"], "outvoted_runs": 0,
            "slowest_us": max(one["max"] for one in point["latency_us"].values()),
            "raw": [one["raw"] for one in point["runs"]]}


def _side(records: Sequence[Data], need: Need, view: str) -> Data:
    done = max(len(one["samples_us"][need.operation]) / one["extra"]["paced_seconds"] for one in records)
    return {**_trial(records, need, view).describe(), "done_per_second": done, "raw": [one["raw"] for one in records]}


def _need(row: Row, need: Need, view: str, sides: Data, rate: float | None) -> Data:
    load = next(load for load in row.loads if load.operation == need.operation)
    return {"operation": need.operation, "title": load.title, "short": load.short, "limit_ms": need.latency_ms_p99_max,
            "percentile": percentile(need, view), "rate_per_second": rate,
            "clients": rate and need.clients or need.concurrency, "sides": sides}


def describe(row: Row, records: Sequence[Data], view: str, measured_in: dict[str, str]) -> list[Data]:
    """The report's entry for each need that was measured. measured_in: by side, the view whose runs stand for it."""
    out = []
    for need in row.needs:
        sides = {side: _side(found, need, view) for side, own in measured_in.items()
                 if (found := _paced(records, need, own, side))}
        if sides:
            out.append(_need(row, need, view, sides, need.rate_per_second))
    return out


def describe_old(row: Row, points: Sequence[Data]) -> list[Data]:
    """The same of a folder that an earlier version filled."""
    out = []
    for need in row.needs:
        sides = {point["side"]: _of_full_speed(point, need) for point in points if not point["failed"]
                 and (point["operation"], point["concurrency"]) == (need.operation, need.concurrency)}
        if sides:
            out.append(_need(row, need, MACHINE, sides, None))
    return out


def met(need: Data, side: str) -> Met:
    """An entry of describe() as the rule takes it."""
    one = need["sides"][side]
    value, figure = one["slowest_us"], f"at most in {one['samples']} operations"
    if need["percentile"] in one["percentiles"]:
        value, figure = one["percentiles"][need["percentile"]]["us"], f"at p{need['percentile']}"
    elif one["median_state"] == trial.MISSES:
        value, figure = one["median_us"], "at the median"
    elif value > need["limit_ms"] * 1000:
        value, figure = one["judged_us"], f"at p{need['percentile']} of only {one['samples']} operations"
    if need["percentile"] != "99":
        figure += " (p99 behind the cache)" if figure.startswith("at p") else ""
    if one["done_per_second"] and one["done_per_second"] < need["rate_per_second"] / 2:
        figure += f" (only {one['done_per_second']:.0f} of {need['rate_per_second']:g} a second get done)"
    return Met(need["operation"], need["title"], need["limit_ms"], one["state"], one["median_state"], value / 1000,
               one["median_us"] / 1000, figure)
