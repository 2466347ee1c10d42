"""Which rows of a report have fallen by more than their noise."""

from collections.abc import Iterable, Mapping
from typing import Any


def fallen_rows(rows: Iterable[Mapping[str, Any]]) -> list[str]:
    """A line for each row whose median misses its target and that lost every pair of neighbouring runs. Of two equally
    fast programs, one loses five pairs in a row once in 32 times."""
    lines = []
    for row in rows:
        ratios = [ours["value"] / other["value"] for ours, other in zip(row["ours"], row["other"], strict=True)]
        if not row["ok"] and max(ratios) < 1:
            lines.append(f"{row['name']} has fallen to {row['reached']:.2f} ({min(ratios):.2f} to {max(ratios):.2f})")
    return lines
