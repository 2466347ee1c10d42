"""The rates beside an answer: what each side does at full speed, and up to which rate it keeps a limit."""

from typing import Any

from bench.compare import ceilings, evidence
from bench.compare.evidence import CANNOT, NOT_MEASURED, Evidence, Figure
from bench.compare.model import BOTH, CLOUD, MACHINE, RAW, UNTRIED
from bench.compare.numbers import Pen
from bench.compare.trial import CLOSE, MEETS

Data = dict[str, Any]
FIELDS = {MACHINE: "ratios", CLOUD: "cloud_ratios"}  # where a row has its rates


def _why_missing(row: Data, ratio: Data | None, side: str) -> str:
    failures = [point["failed"] for contest in row["contests"] for point in contest["points"]
                if ratio and point["side"] == side and point["failed"]
                and (point["operation"], point["concurrency"]) == (ratio["operation"], ratio["concurrency"])]
    if any(not why.startswith(UNTRIED) for why in failures):
        return "failed"
    return CANNOT if side in row["verdict"]["unable"] else NOT_MEASURED


def at_full_speed(pen: Pen, number: int, view: str) -> list[Evidence]:
    """One for each operation that the row has a limit for; in the cloud only for those measured on both sides."""
    row, out = pen.report["rows"][number], []
    for n, ratio in enumerate(row[FIELDS[view]]):
        at, values = f"rows/{number}/{FIELDS[view]}/{n}/operations_per_second", ratio["operations_per_second"]
        figures = {side: Figure(pen.number(f"{at}/{side}", "rate"), values[side]) if values[side]
                   else Figure(_why_missing(row, ratio, side)) for side in (*BOTH, RAW) if side != RAW or values[RAW]}
        out.append(Evidence(f"{pen.text(ratio['short'])}/s, {ratio['concurrency']} at once", figures,
                            ratio=pen.number(f"{at}/object_to_volume", "ratio")))
    if out or view == CLOUD:
        return out
    return [Evidence("operations/s", {side: Figure(_why_missing(row, None, side)) for side in BOTH}, ratio="-")]


def headline(pen: Pen, number: int, view: str = MACHINE) -> Evidence:
    """Where there is room for one: the row's first write, else its first operation."""
    row = pen.report["rows"][number]
    durable = {contest["operation"] for contest in row["contests"] if contest["durable"]}
    return at_full_speed(pen, number, view)[next((n for n, ratio in enumerate(row[FIELDS[view]])
                                                  if ratio["operation"] in durable), 0)]


def _kept_at_rate(pen: Pen, at: str, operation: str, side: str) -> Figure:
    """Of a side that keeps a limit in no run without pauses: the job's own rate, if it keeps the limit there."""
    for n, need in enumerate(pen.at(at)):
        if need["operation"] == operation and need["sides"].get(side, {}).get("state") in (MEETS, CLOSE):
            return Figure(pen.number(f"{at}/{n}/rate_per_second", "rate"), need["rate_per_second"])
    return Figure("at no rate", 0)


def _ceiling(pen: Pen, at: str, otherwise: Figure) -> Figure:
    found = pen.at(at)
    if not found:
        return Figure(NOT_MEASURED)
    if found["bound"] == ceilings.NEVER:
        return otherwise
    return Figure(pen.number(f"{at}/operations_per_second", "rate") + "+" * (found["bound"] == ceilings.AT_LEAST),
                  found["operations_per_second"])


def within_limits(pen: Pen, number: int, view: str) -> list[Evidence]:
    out = []
    for n, one in enumerate(pen.report["rows"][number]["ceilings"][view]):
        at = f"rows/{number}/ceilings/{view}/{n}"
        paced = {side: _kept_at_rate(pen, f"rows/{number}/latency/{view}", one["operation"], side) for side in BOTH}
        out.append(Evidence(f"{pen.text(one['short'])}/s within {pen.number(f'{at}/limit_ms', 'limit')}",
                            {side: _ceiling(pen, f"{at}/{side}", paced[side]) for side in BOTH},
                            ratio=pen.number(f"{at}/object_to_volume", "ratio")))
    return out


def _of_section(pen: Pen, at: str) -> list[Evidence]:
    """What fio's users look for: operations, bytes and latency."""
    section = pen.at(at)
    return [Evidence(pen.text(section["name"]), evidence.of_section(pen, at, "operations_per_second", "rate"),
                     ratio=pen.number(f"{at}/object_to_volume", "ratio")),
            Evidence("  as throughput", evidence.of_section(pen, at, "bytes_per_second", "throughput")),
            Evidence(f"  with latency ({section['statistic']})", evidence.of_section(pen, at, "latency_us", "ms"))]


def of_view(pen: Pen, number: int, view: str) -> list[Evidence]:
    at = f"rows/{number}/{evidence.FIELDS[view]}"
    if sections := pen.at(at).get("sections"):
        return [one for n in range(len(sections)) for one in _of_section(pen, f"{at}/sections/{n}")]
    return [*at_full_speed(pen, number, view), *within_limits(pen, number, view)]
