"""How far a run of ctest is, read from its log."""

import dataclasses
import pathlib
import re
from collections.abc import Mapping
from typing import Any

from batches import tests_of

# Before a first run: the usual seconds of one GoogleTest, of a case that holds many tests, and of one that runs alone.
ONE_TEST_SECONDS, MANY_TESTS_SECONDS, ALONE_SECONDS = 0.2, 9.0, 30.0
# The longest cases start first and end late, so the pace so far says little at first. It is averaged with this many
# seconds at the expected pace.
PRIOR_SECONDS = 600.0
ENDED = re.compile(r"^ *\d+/\d+ +Test +#\d+: (.*?) \.*(?: +|\*\*\*)(Passed|Skipped|Failed|Timeout|Exception|Not Run)\b",
                   re.MULTILINE)


def runs_alone(case: Mapping[str, Any]) -> bool:
    return {"name": "RUN_SERIAL", "value": True} in case.get("properties", [])


def guessed_seconds(case: Mapping[str, Any]) -> float:
    if runs_alone(case):
        return ALONE_SECONDS
    return ONE_TEST_SECONDS * len(tests_of(case)) or MANY_TESTS_SECONDS


def expected_seconds(build: pathlib.Path, cases: Mapping[str, Mapping[str, Any]], jobs: int) -> dict[str, float]:
    """What each case adds to the run's time, by its name: from what ctest remembers of earlier runs, else a guess."""
    costs = build / "Testing/Temporary/CTestCostData.txt"
    lines = costs.read_text(errors="replace") if costs.exists() else ""
    known = {name: float(seconds) for name, seconds in re.findall(r"^(.+) [1-9]\d* ([\d.]+)$", lines, re.MULTILINE)}
    return {name: (known.get(name) or guessed_seconds(case)) / (1 if runs_alone(case) else jobs)
            for name, case in cases.items()}


@dataclasses.dataclass(frozen=True)
class Progress:
    expected: Mapping[str, float]

    def line(self, log: str, spent_seconds: float) -> str:
        ended = dict(ENDED.findall(log))
        text = f"Testing: {len(ended)} of {len(self.expected)} cases"
        if failed := sum(state not in ("Passed", "Skipped") for state in ended.values()):
            text += f", {failed} failed"
        done = sum(self.expected.get(name, 0) for name in ended)
        left = sum(seconds for name, seconds in self.expected.items() if name not in ended)
        slowdown = (spent_seconds + PRIOR_SECONDS) / (done + PRIOR_SECONDS)
        share = int(100 * done / (done + left or 1))
        return f"{text}, about {int(left * slowdown) // 60 + 1} min left: {share}% of the work is done"
