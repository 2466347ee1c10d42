"""Each operation of a row on both sides, as figures and their ratios; on this machine also beside the raw disk."""

from collections.abc import Sequence
from typing import Any

from bench.compare.model import BOTH, OBJECT, RAW, SIDES, VOLUME, Row, point_id

PAIRS = ((OBJECT, VOLUME), (OBJECT, RAW), (VOLUME, RAW))
Data = dict[str, Any]


def _with_ratios(values: dict[str, float | None]) -> Data:
    out = {side: values.get(side) for side in SIDES}
    for one, other in PAIRS:
        above, below = out[one], out[other]
        out[f"{one}_to_{other}"] = above / below if above and below else None
    return out


def _cpu_us(point: Data) -> float | None:
    """Of client and server; the raw disk has no server, and of somebody else's the time is not known."""
    parts = [point["client_cpu_us"], *(() if point["side"] == RAW else (point["server_cpu_us"],))]
    return sum(part["median"] for part in parts) if all(parts) else None


def _written_bytes(point: Data, changed_bytes: int) -> float | None:
    """For each byte that the job changes. The disk's own count is the truer: the kernel charges a process for a whole
    folio of the page cache when a part of it changes."""
    counted = point["disk_written_bytes"] or point["storage_written_bytes"]
    if not counted:
        return None
    sent_bytes = point["bytes_per_second"]["median"] / point["operations_per_second"]["median"]
    return float(counted["median"] * sent_bytes / changed_bytes)


def _above_raw(ratios: Data) -> list[str]:
    """The sides that did better than the raw disk, in rate or in latency."""
    return [side for side in BOTH if (ratios["operations_per_second"][f"{side}_to_raw"] or 0) > 1
            or (ratios["latency_us"][f"{side}_to_raw"] or 1) < 1]


def describe(row: Row, points: dict[str, Data], needs: Sequence[Data], measured_in: dict[str, str]) -> list[Data]:
    """points: at full speed, by their ids. needs: the latency at the job's rate. measured_in: by side, the view whose
    runs stand for it."""
    out = []
    for need in row.needs:
        load = next(load for load in row.loads if load.operation == need.operation)
        found = {side: point for side, view in measured_in.items()
                 if (point := points.get(point_id(need.operation, side, need.concurrency, view)))
                 and not point["failed"]}
        paced: Data = next((one["sides"] for one in needs if one["operation"] == need.operation), {})
        if found:
            one = {
                "operation": need.operation, "short": load.short, "concurrency": need.concurrency,
                "operations_per_second": _with_ratios({side: point["operations_per_second"]["median"]
                                                       for side, point in found.items()}),
                "latency_us": _with_ratios({side: one["median_us"] for side, one in paced.items()}),
                "cpu_us": _with_ratios({side: _cpu_us(point) for side, point in found.items()}),
                "written_bytes": _with_ratios({side: _written_bytes(point, load.bytes)
                                               for side, point in found.items()})}
            out.append({**one, "above_raw": _above_raw(one)})
    return out
