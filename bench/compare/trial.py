"""Whether one side keeps one latency limit, from the runs of the job at its rate.

Two things make this the same from one comparison to the next. A run counts as a miss only if its samples prove it,
and a miss has to come again. And since a disturbance only slows things, a disturbed run may show that a limit is
kept; its miss counts only if the disturbance is slight and the miss is large.
"""

import dataclasses
import statistics
from collections.abc import Sequence
from typing import Any

from bench.compare import spread

MEETS, CLOSE, MISSES, DISTURBED = "meets", "close", "misses", "disturbed"
PERCENTILES = ("50", "80", "90", "99", "99.9")
# Runs that have to show a miss: of the median, and of only the tail, which one stall of the machine can cause.
MEDIAN_RUNS, TAIL_RUNS = 2, 3
FAR = 2  # times the limit: a median that a slight disturbance does not explain


@dataclasses.dataclass(frozen=True)
class Run:
    samples_us: Sequence[float]  # in ascending order
    disturbed: bool = False
    slightly: bool = False  # of a disturbed one: watch.py says what is slight


@dataclasses.dataclass(frozen=True)
class Trial:
    runs: Sequence[Run]
    limit_us: float
    percentile: str = "99"

    def _missed(self, run: Run, percentile: str, times: float = 1) -> bool:
        low, _ = spread.ranks(len(run.samples_us), percentile)
        return low is not None and run.samples_us[low] > self.limit_us * times

    def _votes(self, percentile: str) -> tuple[int, int]:
        """(runs that do not show a miss, runs that do and can be believed)."""
        missed = [run for run in self.runs if self._missed(run, percentile)]
        return len(self.runs) - len(missed), sum(not run.disturbed or run.slightly and self._missed(run, "50", FAR)
                                                 for run in missed)

    def _state(self, percentile: str, needed: int) -> str:
        kept, missed = self._votes(percentile)
        if missed > kept and missed >= needed:
            return MISSES
        return MEETS if kept >= max(1, missed) else DISTURBED

    def median_state(self) -> str:
        """MISSES if even the usual operation is too slow; else MEETS or DISTURBED."""
        return self._state("50", MEDIAN_RUNS)

    def _voted(self) -> str:
        return MISSES if self.median_state() == MISSES else self._state(self.percentile, TAIL_RUNS)

    def _judged_us(self) -> float:
        samples = self.samples()
        return samples[int(len(samples) * float(self.percentile) / 100)]

    def state(self) -> str:
        """CLOSE: the percentile is within the limit, but the upper end of its interval is not, or a run missed it, or
        there are hardly any samples. Where they are too few for an interval, the slowest stands for its upper end.
        DISTURBED: a miss that is not confirmed. So no side stays in with a percentile above the limit."""
        if (state := self._voted()) != MEETS:
            return state
        if self._judged_us() > self.limit_us:
            return DISTURBED
        samples = self.samples()
        _, high = spread.ranks(len(samples), self.percentile)
        kept = spread.enough(len(samples), "50") and samples[-1 if high is None else high] <= self.limit_us
        return MEETS if kept and not self._outvoted() else CLOSE

    def settled(self) -> bool:
        """Whether one more run could not turn it."""
        kept, missed = self._votes(self.percentile)
        state = self.state()
        return state == MISSES or state != DISTURBED and kept >= (missed + 2 if missed else 1)

    def _agrees(self, run: Run) -> bool:
        """With the vote of all runs, if that came to a result."""
        voted, percentile = self._voted(), "50" if self.median_state() == MISSES else self.percentile
        return voted == DISTURBED or self._missed(run, percentile) == (voted == MISSES)

    def _outvoted(self) -> int:
        return sum(not run.disturbed and not self._agrees(run) for run in self.runs)

    def samples(self) -> list[float]:
        """Of the runs that decided, so that figures and state agree; of the undisturbed among them, if there are any.
        In ascending order."""
        agreeing = list(filter(self._agrees, self.runs))
        runs = [run for run in agreeing if not run.disturbed] or agreeing
        return sorted(one for run in runs for one in run.samples_us)

    def describe(self) -> dict[str, Any]:
        samples = self.samples()
        known = {name: found for name in PERCENTILES if (found := spread.interval(samples, name))}
        below = [name for name in known if float(name) <= float(self.percentile)]
        return {"state": self.state(), "median_state": self.median_state(), "samples": len(samples),
                "over_limit": sum(one > self.limit_us for one in samples), "runs": len(self.runs),
                "disturbed_runs": sum(run.disturbed for run in self.runs), "percentiles": known,
                "shown": below[-1] if below else None, "median_us": statistics.median(samples),
                "slowest_us": samples[-1], "judged_us": self._judged_us(), "outvoted_runs": self._outvoted()}
