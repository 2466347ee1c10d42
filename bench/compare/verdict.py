"""The rule by which a row is decided, in one place. The report prints RULE; nothing else decides.

It knows nothing of how things were measured: it gets, for each half, how it did against each limit (trial.py) and, in
the view that has prices, what it costs.
"""

import dataclasses

from bench.common.stats import BUSY_SHARE_MAX
from bench.compare.model import CLOUD, MACHINE
from bench.compare.trial import CLOSE, DISTURBED, FAR, MEDIAN_RUNS, MISSES, TAIL_RUNS
from bench.compare.watch import SLIGHT_SHARE_MAX

COST_TIE = 0.10  # costs that differ by less are the same
NEARER = 2  # of two that miss their limits, one is the nearer if the other misses by so many times more

_SHARED = (
    "A kind of storage that cannot do the job at all is out. The other is then the answer, unless even its median is "
    "above a limit.",
    "The job runs at its stated rate, and each of its operations has a limit for p99. A run misses the limit if the "
    "whole 95% interval of its p99 lies above it.",
    f"A kind of storage is out if most runs miss a limit, and at least {TAIL_RUNS} do ({MEDIAN_RUNS} if even the "
    "median is above it). If both are out, the answer is neither.",
    f"A run is disturbed if other programs use more than {BUSY_SHARE_MAX:.0%} of the processor, or load the disk. It "
    f"can show that a limit is kept. Its miss counts only if they used at most {SLIGHT_SHARE_MAX:.0%} and the median "
    f"is above {FAR} times the limit. A row with a miss that is not confirmed has no answer. "
    "A p99 above the limit whose interval reaches below it is such a miss.",
)
_LAST = {
    MACHINE: "On this machine, if both are left, either will do. The rates at full speed show how far apart they are.",
    CLOUD: "As in the cloud, if both are left, the lower list price of a month decides. Prices that differ by less "
           f"than {COST_TIE:.0%} are equal.",
}
RULES = {view: (*_SHARED, last) for view, last in _LAST.items()}
RULE = (*_SHARED, *_LAST.values())
TIE, NEITHER, UNKNOWN = "tie", "neither", "not measured"
ABILITY, LATENCY, COST = "ability", "latency", "cost"  # what can decide
# How sentences begin, and end.
IS = {"object": "Objects are", "volume": "The volume is"}
THEM = {"object": "objects", "volume": "the volume"}


@dataclasses.dataclass(frozen=True)
class Met:
    """One need and what a half did."""

    name: str  # of the operation, as the report's data has it
    title: str
    limit_ms: float
    state: str  # one of trial.py
    median_state: str
    value_ms: float
    median_ms: float
    figure: str = "at p99"  # what value_ms is

    def times(self):
        """In proportion to the limit: 1 is just enough, less is better."""
        return self.value_ms / self.limit_ms

    def words(self):
        value = f"{self.value_ms:.0f}" if self.value_ms >= 10 else f"{self.value_ms:.2f}"
        return f"{self.title} takes {value} ms {self.figure}, the limit is {self.limit_ms:g} ms"


@dataclasses.dataclass(frozen=True)
class Half:
    """needs: empty if nothing could be measured. excluded: why it cannot do the job at all."""

    side: str
    needs: tuple = ()
    cost_per_month: float | None = None  # None in the view without prices
    excluded: str | None = None
    failed_disturbed: bool = False  # nothing was measured, and others may be why

    def having(self, state):
        return [met for met in self.needs if met.state == state]

    def worst(self):
        return max(self.having(MISSES) or self.needs, key=Met.times)

    def margin(self):
        """By what factor its latency would have to change for it to be in instead of out, or out instead of in."""
        times = self.worst().times()
        return times if self.having(MISSES) else 1 / times


@dataclasses.dataclass(frozen=True)
class Verdict:
    winner: str  # the side, TIE, NEITHER or UNKNOWN
    steps: tuple  # the reasons in words, in the order of the rule
    nearer: str | None = None  # of NEITHER
    decided_by: str | None = None  # ABILITY, LATENCY or COST; None of UNKNOWN
    operations: dict = dataclasses.field(default_factory=dict)  # of LATENCY: by side, the name of what decided there
    busy: bool = False  # UNKNOWN because what was measured cannot be trusted
    margin: float | None = None  # the least factor by which a figure would have to change for another answer

    def agrees(self, conventional):
        """Whether the table's choice came out; None where nothing was decided."""
        return None if self.winner == UNKNOWN else self.winner == conventional


def _unable(half):
    return f"{IS[half.side]} not able to do this job: {half.excluded}."


def _told(half):
    """What a half did against its limits, in sentences."""
    if half.having(MISSES):
        return [f"{IS[half.side]} too slow: {met.words()}." for met in half.having(MISSES)]
    if unsure := half.having(DISTURBED):
        return [f"{IS[half.side]} not shown to miss the limit, nor to keep it: {met.words()}." for met in unsure]
    if narrow := half.having(CLOSE):
        return [f"{IS[half.side]} fast enough, but more samples could change that: {met.words()}." for met in narrow]
    return [f"{IS[half.side]} fast enough: {half.worst().words()}."]


def _disturbed(halves):
    steps = [f"{IS[half.side]} not judged: the runs were disturbed, or too few agree." for half in halves]
    return Verdict(UNKNOWN, (*steps, "Compare again when nothing else runs."), busy=True)


def _alone(half, other):
    """The Verdict where only one can do the job: a slow tail is then no reason to do without it."""
    steps, states = (_unable(other), *_told(half)), {met.median_state for met in half.needs}
    times = max(met.median_ms / met.limit_ms for met in half.needs)
    if MISSES in states:
        return Verdict(NEITHER, steps, half.side, LATENCY, {half.side: half.worst().name}, margin=times)
    if DISTURBED in states:
        return _disturbed([half])
    if half.having(MISSES):
        steps = (steps[0], f"Most operations keep the limit, but the slowest do not: {half.worst().words()}.")
    return Verdict(half.side, (*steps, f"Only {THEM[half.side]} can do the job."), decided_by=ABILITY, margin=1 / times)


def _both_left(halves, made):
    """made: the Verdict of a tie by latency."""
    if any(half.cost_per_month is None for half in halves):
        return dataclasses.replace(made, steps=(*made.steps, "Either will do."))
    cheap, dear = sorted(halves, key=lambda half: half.cost_per_month)
    prices = f"${cheap.cost_per_month:,.2f} a month against ${dear.cost_per_month:,.2f}"
    # Prices are not measured, so they have no part in the margin.
    if dear.cost_per_month > cheap.cost_per_month * (1 + COST_TIE):
        return Verdict(cheap.side, (*made.steps, f"{IS[cheap.side]} cheaper: {prices}."), None, COST,
                       margin=made.margin)
    return Verdict(TIE, (*made.steps, f"Both cost the same: {prices}."), None, COST, margin=made.margin)


def _by_latency(halves):
    left = [half for half in halves if not half.having(MISSES)]
    unsure = [half for half in left if half.having(DISTURBED)]
    if unsure:
        return _disturbed(unsure)
    made = Verdict(TIE, tuple(step for half in halves for step in _told(half)), None, LATENCY,
                   {half.side: half.worst().name for half in halves}, margin=min(half.margin() for half in halves))
    better, worse = sorted(halves, key=lambda half: (half not in left, half.worst().times()))
    if not left:
        far = worse.worst().times() >= NEARER * better.worst().times()
        return dataclasses.replace(made, winner=NEITHER, nearer=better.side if far else None)
    both_at_one = dict.fromkeys(made.operations, worse.worst().name)
    if len(left) == 2:
        return _both_left(halves, dataclasses.replace(made, operations=both_at_one))
    return dataclasses.replace(made, winner=better.side, operations=both_at_one,
                               steps=(*made.steps, f"That leaves {THEM[better.side]}."))


def decide(objects, volume):
    """The Verdict on two Halves."""
    halves = (objects, volume)
    able = [half for half in halves if not half.excluded]
    unknown = [half for half in able if not half.needs]
    if any(half.failed_disturbed for half in unknown):
        return _disturbed(unknown)
    if unknown:
        return Verdict(UNKNOWN, tuple(f"{IS[half.side]} not measured." for half in unknown))
    if not able:
        return Verdict(NEITHER, tuple(map(_unable, halves)), decided_by=ABILITY)
    if len(able) == 1:
        return _alone(able[0], next(half for half in halves if half.excluded))
    return _by_latency(halves)
