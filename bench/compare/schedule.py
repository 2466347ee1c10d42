"""The order in which things are measured: every point once, then further runs where they matter most."""

import dataclasses
import subprocess
import time
from collections.abc import Callable, Sequence
from typing import Any

from bench.common.processes import BenchError
from bench.compare import at_rate, ceilings, flips, latency, watch
from bench.compare.model import CLOUD, MACHINE, RAW, SIDES, Measurement, Point, Row, point_id
from bench.compare.store import Store

# Why a point gets another run, the most urgent first.
FIRST, UNDECIDED, CEILING, CURVE, DISTURBED, CLOUD_CEILING, SAMPLES, ABOVE_RAW, SPREAD = range(9)
# The quick form begins a run for these reasons only if it ends within so many seconds from the start.
QUICK_SECONDS = 0.5
QUICK_DEADLINES = {UNDECIDED: 160, CEILING: 150, CURVE: 160, DISTURBED: 140, CLOUD_CEILING: 130,
                   SAMPLES: 130, ABOVE_RAW: 150, SPREAD: 125}
# Beyond --runs.
MORE_IF_UNDECIDED, MORE_IF_DISTURBED = 4, 1
PACED_RUNS = 3  # of the full form, at least
SETTLE_PUTS = 500  # fewer leave the server nothing to speak of for later
GUESS_SECONDS = 1.0  # of a run, until one has been timed
Show = Callable[[int, int, float | None, str], None]  # (done, of how many, seconds left, what runs)


@dataclasses.dataclass(eq=False)
class Task:
    """A point, and the runs that it has had."""

    row: Row | None  # None: of the curves
    point: Point
    records: list[dict[str, Any]]
    seconds: float | None = None  # of its last run

    @property
    def name(self) -> str:
        return self.row.name if self.row else flips.NAME

    def words(self) -> str:
        point = self.point
        at_once = "" if point.paced else f", {point.concurrency} at once"
        return (f"{self.name}: {point.load.title}, {point.side}{at_once}"
                f"{', as in the cloud' if point.view == CLOUD else ''}, run {len(self.records) + 1}")


def in_both_views(stage: Any, row: Row | None) -> list[Point]:
    """A row's points, or those of the curves. What is not ours has no profile, and is measured once for both views."""
    points = row.points(stage) if row else flips.points(stage)
    again = []
    for point in points:
        decisive = point.paced or bool(row and row.decide)
        always = not row or decisive or not stage.quick and row.decides(point)
        searched = row and row.ceilings and any(need.operation == point.load.operation for need in row.needs)
        if point.in_cloud and point.side != RAW and stage.ours(point.side) and (always or searched):
            again.append(dataclasses.replace(point, view=CLOUD, runs_max=point.runs_max if decisive else 1,
                                             on_demand=not always))
    return [*points, *again]


def _place(reason: int, task: Task) -> tuple[int, bool, bool, bool]:
    """Where time may run out, what decides goes first. The views are kept apart, because changing takes time."""
    point, scarce = task.point, reason in (DISTURBED, SAMPLES)
    return reason, scarce and (not task.row or point.side == RAW), scarce and not point.paced, point.view == CLOUD


class Schedule:
    def __init__(self, stage: Any, store: Store, rows: Sequence[Row], show: Show, started: float,
                 clock: Callable[[], float] = time.monotonic) -> None:
        self.stage, self.store, self.show = stage, store, show
        self.options, self.started, self.clock = stage.options, started, clock
        self.tasks, self.done, self.spent = [], 0, 0.0
        for row in (*rows, None) if self.options.flips else rows:
            kept = store.runs(row.name if row else flips.NAME)
            self.tasks += [Task(row, point, kept.get(point.id, [])) for point in in_both_views(stage, row)]

    def _facts(self, task: Task) -> list[dict[str, Any]]:
        return list(self.store.noted(f"{task.name}-facts", []))

    def _records(self, row: Row) -> list[dict[str, Any]]:
        return [record for task in self.tasks if task.row is row for record in task.records]

    def _wants(self, task: Task) -> str | None:
        if not task.row or not task.point.paced or task.point.side == RAW:
            return None
        return latency.wants(task.row, self._records(task.row), self._facts(task), task.point)

    def _searched(self, row: Row, point: Point) -> bool:
        """Whether the search for a ceiling has come to this point."""
        return any(ceilings.Search(row, need, self._records(row), point.view, point.side).next_level()
                   == point.concurrency for need in row.needs if need.operation == point.load.operation)

    def _above_raw(self, row: Row, point: Point) -> bool:
        """Whether this is a side of ours that beat the raw disk in any run, or the raw disk that it beat. Both then get
        all their runs: to stop at the first that looks right would bias the medians."""
        ids = {point_id(point.load.operation, side, point.concurrency, point.view) for side in SIDES}
        rates = {task.point.side: [one["operations_per_second"] for one in task.records if not one["failed"]]
                 for task in self.tasks if task.row is row and task.point.id in ids}
        raw = rates.pop(RAW, [])
        return any(own > limit for side, some in rates.items() if point.side in (side, RAW) and self.stage.ours(side)
                   for own, limit in zip(some, raw))

    def _brief(self, task: Task) -> bool:
        """Whether the next run of a paced point need give no more than its median."""
        if task.point.side in (RAW, *(fact["excludes"] for fact in self._facts(task))):
            return True
        if task.records:
            return self._wants(task) == latency.THE_MEDIAN
        return bool(self.stage.quick and task.row and at_rate.too_slow_for_p99(task.row.needs, self.stage.seconds))

    def _reason(self, task: Task) -> int | None:
        """Why it should run again; None if it has had enough."""
        row, point, count, runs = task.row, task.point, len(task.records), self.options.runs
        if not count and row and point.on_demand:
            return (CEILING if point.view == MACHINE else CLOUD_CEILING) if self._searched(row, point) else None
        if not count:
            return FIRST if row else CURVE
        last = task.records[-1]
        if last["failed"] and not (point.paced and watch.disturbed(last)):
            return None
        if count >= point.runs_max:
            again = all(map(watch.disturbed, task.records)) and count < point.runs_max + MORE_IF_DISTURBED
            return DISTURBED if again else None
        wants = self._wants(task)
        if wants in (latency.THE_MEDIAN, latency.THE_TAIL) and count < runs + MORE_IF_UNDECIDED:
            return UNDECIDED
        if all(map(watch.disturbed, task.records)):
            return DISTURBED if count < runs + MORE_IF_DISTURBED else None
        if count >= runs:
            return None
        if point.paced:
            return SAMPLES if wants or not self.stage.quick and count < PACED_RUNS else None
        if self.stage.quick and row and self._above_raw(row, point):
            return ABOVE_RAW
        return SPREAD if not self.stage.quick or point.on_demand or row and row.decides(point) else None

    def _seconds(self, task: Task) -> float:
        return task.seconds or (self.spent / self.done if self.done else GUESS_SECONDS)

    def _left(self, reason: int) -> float:
        """The seconds that there are for runs with this reason."""
        if not self.stage.quick or reason == FIRST:
            return float("inf")
        return QUICK_DEADLINES[reason] * max(1, self.stage.seconds / QUICK_SECONDS) - (self.clock() - self.started)

    def _due(self, task: Task) -> int | None:
        reason = self._reason(task)
        return reason if reason is not None and self._seconds(task) <= self._left(reason) else None

    def _prepare(self, task: Task) -> None:
        stage, row = self.stage, task.row
        for name, prepare in ((task.name, row and row.prepare), (task.point.load.operation, task.point.prepare)):
            if prepare:
                stage.once(f"prepare-{name}", lambda: stage.enter(MACHINE) or prepare(stage) or True)
        if row and row.facts and self.store.noted(f"{row.name}-facts") is None:
            self.store.note(f"{row.name}-facts", [vars(fact) for fact in row.facts(stage)])
        stage.enter(task.point.view, row and row.workload.demand)

    def _measure(self, task: Task) -> None:
        run = task.records[-1]["run"] + 1 if task.records else 1
        watching = None
        try:
            self._prepare(task)
            watching = watch.Watch(self.stage.folder)
            made = task.point.measure(self.stage, self.store.files(task.name, task.point.id, run),
                                      *((self._brief(task),) if task.point.paced else ()))
        except (BenchError, OSError, subprocess.SubprocessError) as error:
            made = Measurement(failed=str(error))
            self.stage.say(f"{task.words()} failed: {error}")
        if watching:
            watching.finish(made)
        self._settle(made)
        task.records.append(self.store.put(task.name, task.point, run, made))

    def _settle(self, made: Measurement) -> None:
        """What the server put off during a run belongs to that run, not to the next."""
        if made.requests.get("S3 PutObject 200", 0) < SETTLE_PUTS:
            return
        later_bytes = self.stage.settle()
        for field in ("storage_written_bytes", "disk_written_bytes"):
            if getattr(made, field) and made.extra.get("written_bytes"):
                setattr(made, field, getattr(made, field) + later_bytes / made.extra["written_bytes"])

    def _tell(self, task: Task, waiting: list[Task]) -> None:
        """What is to come is a guess: each point that has had no run, and in the full form each run."""
        runs = 1 if self.stage.quick else self.options.runs
        coming = [(one, max(one in waiting, min(runs, one.point.runs_max) - len(one.records))) for one in self.tasks
                  if one in waiting or (not one.point.paced and not one.records[-1]["failed"] if one.records
                                        else not one.point.on_demand)]
        left = sum(self._seconds(one) * count for one, count in coming)
        if self.stage.quick:
            left = min(left, max(self._left(SAMPLES), self._seconds(task)))
        self.show(self.done, self.done + sum(count for _, count in coming), left if self.done else None, task.words())

    def run(self) -> None:
        while due := [(reason, task) for task in self.tasks if (reason := self._due(task)) is not None]:
            urgent = min(reason for reason, _ in due)
            if urgent == FIRST or self.stage.quick:
                # What is undecided waits for its next run while other work is done: a stall is over by then.
                least = min((reason for reason, _ in due if reason > UNDECIDED), default=urgent)
                due = [one for one in due if one[0] <= (FIRST if urgent == FIRST else least)]
            waiting = [task for _, task in sorted(due, key=lambda one: _place(*one))]
            while waiting:
                task = waiting[0]
                if self._due(task) is not None:
                    self._tell(task, waiting)
                    begun = self.clock()
                    self._measure(task)
                    task.seconds = self.clock() - begun
                    self.done, self.spent = self.done + 1, self.spent + task.seconds
                waiting.pop(0)
