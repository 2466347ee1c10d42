"""The tables and sentences of figures that the page and the Markdown share, written with either's pen."""

from typing import Any

from bench.compare import trial
from bench.compare.ceilings import AT_LEAST, FULL_SPEED, LIMIT, NEVER
from bench.compare.model import BOTH, OBJECT, SIDES, VOLUME
from bench.compare.numbers import Pen
from bench.compare.words import SIDE_NAMES

Table = tuple[list[str], list[list[str]]]  # (heads, rows)
STATES = {trial.MEETS: "kept", trial.CLOSE: "likely kept", trial.MISSES: "missed", trial.DISTURBED: "not confirmed"}
MEASURES = (("operations_per_second", "operations a second", "rate"), ("latency_us", "median latency", "ms"),
            ("cpu_us", "CPU for one operation", "us"), ("written_bytes", "bytes to disk per byte changed", "times"))
RATIOS = {"object_to_volume": "objects / volume", "object_to_raw": "objects / raw", "volume_to_raw": "volume / raw"}
BOUNDS = {LIMIT: "more at once miss the limit", FULL_SPEED: "it is at its full speed", NEVER: "it misses the limit",
          AT_LEAST: "more at once were not measured"}
_IS = {OBJECT: "objects are", VOLUME: "the volume is"}
_OTHER = {OBJECT: VOLUME, VOLUME: OBJECT}


def need(pen: Pen, at: str) -> str:
    """What is asked of an operation."""
    one = pen.at(at)
    load = f"at full speed with {one['clients']} at once"
    if one["rate_per_second"]:
        load = f"{pen.number(f'{at}/rate_per_second', 'rate')} a second among {one['clients']} clients"
    cached = "" if one["percentile"] == "99" else f" Behind a cache, that is the storage's p{one['percentile']}."
    return (f"{pen.text(one['title'][0].upper() + one['title'][1:])}, {load}. The limit is "
            f"{pen.number(f'{at}/limit_ms', 'limit')} at p99.{cached}")


def latency(pen: Pen, at: str) -> Table:
    """Of a need: each percentile that has enough samples, with its interval."""
    sides, asked = pen.at(at)["sides"], pen.at(at)["percentile"]
    names = sorted({"50", "90", "99", asked, *(name for one in sides.values() for name in one["percentiles"]
                                               if name == "99.9")}, key=float)
    rows = []
    for side in (side for side in SIDES if side in sides):
        one, here = sides[side], f"{at}/sides/{side}"
        rows.append([SIDE_NAMES[side], STATES[one["state"]],
                     *(pen.between(f"{here}/percentiles/{name}", ("us", "low_us", "high_us"), "ms")
                       if name in one["percentiles"] else "-" for name in names),
                     pen.number(f"{here}/slowest_us", "ms"), pen.number(f"{here}/samples", "count"),
                     pen.number(f"{here}/over_limit", "count"),
                     str(one["runs"]) + (f" ({one['disturbed_runs']} disturbed)" if one["disturbed_runs"] else "")
                     + (f" ({one['outvoted_runs']} outvoted, and left out)" if one["outvoted_runs"] else "")])
    return ["", "limit", *(f"p{name}" for name in names), "max", "samples", "over the limit", "runs"], rows


def ceilings(pen: Pen, at: str) -> Table:
    """Of a row's ceilings in one view."""
    rows = [[f"{pen.text(one['short'])}, {SIDE_NAMES[side]}", pen.number(f"{at}/{n}/limit_ms", "limit"),
             pen.number(f"{at}/{n}/{side}/operations_per_second", "rate"), str(one[side]["concurrency"]),
             pen.number(f"{at}/{n}/{side}/p99_us", "ms"), BOUNDS[one[side]["bound"]]]
            for n, one in enumerate(pen.at(at)) for side in BOTH if one[side]]
    return ["", "limit", "kept up to, a second", "at once", "p99", "why no more"], rows


def beside_raw(pen: Pen, ratio: dict[str, Any]) -> str:
    """The caption of ratios()."""
    return (f"Beside the raw disk: {pen.text(ratio['short'])}. Latency is at the job's rate, the rest at full speed "
            f"with {ratio['concurrency']} at once.")


def ratios(pen: Pen, at: str) -> Table:
    """Of an operation on this machine: both sides beside the raw disk."""
    rows = [[words, *(pen.number(f"{at}/{field}/{side}", form) for side in SIDES),
             *(pen.number(f"{at}/{field}/{name}", "times") for name in RATIOS)]
            for field, words, form in MEASURES if any(pen.at(at)[field].values())]
    return ["", *(SIDE_NAMES[side] for side in SIDES), *RATIOS.values()], rows


def _point(pen: Pen, at: str) -> list[str]:
    point = pen.at(at)
    first = [SIDE_NAMES[point["side"]] + (" (disturbed)" if point["disturbed"] else ""), str(point["concurrency"])]
    if point["failed"]:
        return [*first, pen.text(point["failed"]), *["-"] * 6]

    def median(field: str, form: str) -> str:
        return pen.number(f"{at}/{field}/median", form) if point[field] else "-"
    rate = median("operations_per_second", "rate")
    if len(point["runs"]) > 1:
        rate = pen.between(f"{at}/operations_per_second", ("median", "min", "max"), "rate")
    return [*first, rate, median("bytes_per_second", "throughput"), median("latency_us_mean", "ms"),
            *(pen.number(f"{at}/latency_us/{name}/median", "ms") if name in point["enough"] else "-"
              for name in ("50", "99")), median("server_cpu_us", "us"), median("client_cpu_us", "us")]


def points(pen: Pen, at: str) -> Table:
    """Of an operation at full speed."""
    return (["", "at once", "operations/s", "throughput", "mean", "p50", "p99", "server CPU", "client CPU"],
            [_point(pen, f"{at}/points/{p}") for p in range(len(pen.at(at)["points"]))])


def money(pen: Pen, at: str) -> Table:
    """Of a row's costs."""
    costs, rows = pen.at(at), []
    unconfirmed = ", price not confirmed"
    for side, parts in costs["parts"].items():
        rows += [[f"{SIDE_NAMES[side]}: {part}{unconfirmed if f'{side}/{part}' in costs.get('unchecked', ()) else ''}",
                  pen.number(f"{at}/parts/{side}/{part}", "dollars")] for part in parts]
        rows.append([f"{SIDE_NAMES[side]}, in all", pen.number(f"{at}/per_month/{side}", "dollars")])
    rows += [[pen.text(f"the objects at {cloud['name']} ({cloud['region']}, {cloud['as_of']})"
                       + ("" if cloud.get("checked", True) else unconfirmed)),
              pen.number(f"{at}/clouds/{n}/per_month", "dollars")] for n, cloud in enumerate(costs.get("clouds", []))]
    return ["a month", "list price"], rows


def break_even(pen: Pen, at: str) -> str:
    """Of a row's costs."""
    costs = pen.at(at)
    rate = f"That is {pen.number(f'{at}/rate_per_second', 'significant')} requests a second on average."
    even = f"At any rate of these requests {_IS[costs['cheaper_below']]} cheaper."
    if costs["break_even_per_second"] is not None:
        even = (f"Both cost the same at {pen.number(f'{at}/break_even_per_second', 'significant')} a second; below "
                f"that {_IS[costs['cheaper_below']]} cheaper.")
    return f"{pen.text(costs['workload'])}. {rate} {even}"


def flip(pen: Pen, at: str) -> str:
    """What a curve shows."""
    curve = pen.at(at)
    both = [f"{at}/points/{p}" for p, point in enumerate(curve["points"]) if point[OBJECT] and point[VOLUME]]
    below = curve["faster_below"]
    told = f"{_IS[below].capitalize()} faster at both ends, so it does not flip."
    if curve["flips_at_bytes"]:
        told = (f"{_IS[below].capitalize()} faster up to about {pen.number(f'{at}/flips_at_bytes', 'about_size')}; "
                f"from there {_IS[_OTHER[below]]} level or ahead.")
    ends = []
    for end in dict.fromkeys((both[0], both[-1])):
        objects, volume = (pen.number(f"{end}/{side}/operations_per_second/median", "rate") for side in _OTHER)
        ends.append(f"at {pen.number(f'{end}/bytes', 'size')}, objects {objects} and the volume {volume}")
    disturbed = any(point[side] and point[side]["disturbed"] for point in curve["points"] for side in _OTHER)
    return (f"{told} Operations a second {'; '.join(ends)}."
            + (" Hollow points were disturbed." if disturbed else ""))
