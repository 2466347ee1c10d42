"""How far a run of ctest is, read from its log."""

import dataclasses
import pathlib
import re
from collections.abc import Mapping, Sequence

# Before a first run: the usual seconds of one GoogleTest, and of a case that holds many tests.
ONE_TEST_SECONDS, MANY_TESTS_SECONDS = 0.5, 10.0
ENDED = re.compile(r"^ *\d+/\d+ +Test +#\d+: (.*?) \.*(?: +|\*\*\*)(Passed|Skipped|Failed|Timeout|Exception|Not Run)\b",
                   re.MULTILINE)


def expected_seconds(build: pathlib.Path, commands: Mapping[str, Sequence[str]]) -> dict[str, float]:
    """Of each case, by its name: what ctest remembers of earlier runs, else a guess from its command."""
    costs = build / "Testing/Temporary/CTestCostData.txt"
    lines = costs.read_text(errors="replace") if costs.exists() else ""
    known = {name: float(seconds) for name, seconds in re.findall(r"^(.+) [1-9]\d* ([\d.]+)$", lines, re.MULTILINE)}
    return {name: known.get(name) or (ONE_TEST_SECONDS if any(word.startswith("--gtest_filter") for word in command)
                                      else MANY_TESTS_SECONDS)
            for name, command in commands.items()}


@dataclasses.dataclass(frozen=True)
class Progress:
    expected: Mapping[str, float]

    def line(self, log: str, spent_seconds: float) -> str:
        ended = dict(ENDED.findall(log))
        text = f"Testing: {len(ended)} of {len(self.expected)} cases"
        if failed := sum(state not in ("Passed", "Skipped") for state in ended.values()):
            text += f", {failed} failed"
        if done := sum(self.expected.get(name, ONE_TEST_SECONDS) for name in ended):
            left = sum(seconds for name, seconds in self.expected.items() if name not in ended)
            text += f", about {int(spent_seconds * left / done) // 60 + 1} min left"
        return text
