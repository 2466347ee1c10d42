"""Which rows of a report have fallen by more than their noise."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

Rows = Sequence[Mapping[str, Any]]


def pair_ratios(row: Mapping[str, Any]) -> list[float]:
    return [ours["value"] / other["value"] for ours, other in zip(row["ours"], row["other"], strict=True)]


def _suspects(rows: Rows) -> dict[str, str]:
    """A line for each row whose median misses its target and that lost every pair of neighbouring runs."""
    lines = {}
    for row in rows:
        ratios = pair_ratios(row)
        if not row["ok"] and max(ratios) < 1:
            lines[row["name"]] = (f"{row['name']} has fallen to {row['reached']:.2f} "
                                  f"({min(ratios):.2f} to {max(ratios):.2f})")
    return lines


def fallen_rows(rows: Rows, measure_again: Callable[[Sequence[str]], Rows]) -> list[str]:
    """A line for each row that falls, and falls again when it is measured anew. Of two equally fast programs, one loses
    five pairs in a row once in 32 times. So among twenty rows, up to every second check has a suspect by chance."""
    suspects = _suspects(rows)
    return list(_suspects(measure_again(list(suspects))).values()) if suspects else []
