"""What two measurements say of each row: it has passed, has fallen, or is not settled."""

import dataclasses
import statistics
from collections.abc import Callable, Sequence

from bench.beside.fallen import Rows, fallen_rows, pair_ratios


@dataclasses.dataclass
class Verdict:
    passed: int = 0
    fallen: list[str] = dataclasses.field(default_factory=list)  # a line for each row
    unsettled: list[str] = dataclasses.field(default_factory=list)

    def add(self, rows: Rows, measure_again: Callable[[Sequence[str]], Rows]) -> None:
        """A row that misses its target is measured again. Unless it has fallen, the median of all its pairs decides
        whether it has passed."""
        missed = [row for row in rows if not row["ok"]]
        self.passed += len(rows) - len(missed)
        if not missed:
            return
        again = {row["name"]: row for row in measure_again([row["name"] for row in missed])}
        for row in missed:
            ratios = pair_ratios(row) + pair_ratios(again[row["name"]])
            median = statistics.median(ratios)
            if lines := fallen_rows([row], lambda names: [again[name] for name in names]):
                self.fallen += lines
            elif median < row["asked"]:
                self.unsettled.append(f"{row['name']} is not settled: {median:.2f} "
                                      f"({min(ratios):.2f} to {max(ratios):.2f})")
            else:
                self.passed += 1

    def __str__(self) -> str:
        counts = f"{self.passed} passed, {len(self.fallen)} failed"
        if self.unsettled:
            counts += f", {len(self.unsettled)} not settled"
        return "\n".join([*self.unsettled, *self.fallen, counts])
