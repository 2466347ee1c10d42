"""Shares the time among the tests, one run at a time."""

import heapq
from typing import NamedTuple, Optional

from strata_storage.fault_limit import now
from strata_storage.fault_search import SearchError
from strata_storage.fault_suite.plan import Fault
from strata_storage.fault_suite.subject import OutOfTime, Shared, Subject, Unexplorable, Wait
from strata_storage.fault_suite.survey import Candidate

# A test with something new to the suite gets this many turns for each turn of one without.
NEW_WEIGHT = 6
# Clients retry these unseen, or they end like a fault that comes earlier.
MINOR = frozenset(("throttle", "reset", "unavailable", "expired", "burst", "error-after-write", "slow-write",
                   "late-write", "error-in-200"))
UNPLAYED_MAX = 8
NO_TIME = "beyond --strata-fault-time"


class Rank(NamedTuple):
    """The lowest goes first."""

    wait: Wait
    share: float
    seconds_per_route: float  # of those that are new
    number: int


class Explorer:
    def __init__(self, candidates: list[Candidate], shared: Shared) -> None:
        self._shared = shared
        self._subjects = [Subject(candidate, shared) for candidate in candidates]
        self._used = [1.0] * len(candidates)  # one for each turn, and one for each second
        self._seen: set[tuple[object, ...]] = set()  # routes and topics

    def _is_new(self, subject: Subject, fault: Fault) -> bool:
        return MINOR.isdisjoint(fault.kinds) and subject.topic(fault) not in self._seen

    def _next_fault(self, subject: Subject) -> Optional[Fault]:
        def order(fault: Fault) -> tuple[int, ...]:
            topic = subject.topic(fault)
            return (subject.wait_of(fault), not self._is_new(subject, fault), subject.turns[topic],
                    fault.kind in MINOR and topic in self._seen, subject.turns[fault.kind])

        faults = subject.affordable()
        return min(faults, key=order) if faults else None

    def _rank(self, number: int) -> Rank:
        subject = self._subjects[number]
        fault, routes = self._next_fault(subject), subject.candidate.routes
        is_new = self._is_new(subject, fault) if fault else not routes or not routes <= self._seen
        if self._shared.results.has_project and subject.candidate.body.plain and not routes:
            is_new = False  # each test's body is a route of its own, and would crowd the project out
        return Rank(subject.wait_of(fault) if fault else Wait.NONE, self._used[number] * (1 if is_new else NEW_WEIGHT),
                    subject.seconds / (0.1 + len(routes - self._seen)), number)

    def _take_turn(self, subject: Subject) -> bool:
        """False if the test needs no further turn."""
        if now() + subject.seconds > self._shared.deadline:
            return False
        if subject.plan is None:
            subject.begin()
            self._seen |= subject.candidate.routes
        fault = self._next_fault(subject)
        if subject.plan is None or fault is None:
            return False
        self._seen.add(subject.topic(fault))
        subject.turns.update((subject.topic(fault), fault.kind))
        subject.attempt(fault)
        if subject.plan.unplayed >= (1 if all(map(subject.wait_of, subject.plan.pending)) else UNPLAYED_MAX):
            subject.plan.play()
        return bool(subject.plan.pending)

    def run(self) -> None:
        # A rank only rises while its test waits, so it is enough to check the lowest.
        queue = sorted(map(self._rank, range(len(self._subjects))))
        try:
            while queue and (began := now()) < self._shared.deadline:
                rank = heapq.heappop(queue)
                if rank == self._rank(rank.number):
                    if not self._try_turn(self._subjects[rank.number]):
                        continue
                    self._used[rank.number] += 1 + now() - began
                heapq.heappush(queue, self._rank(rank.number))
        finally:
            for subject in self._subjects:
                self._account_for(subject)

    def _try_turn(self, subject: Subject) -> bool:
        try:
            return self._take_turn(subject)
        except (Unexplorable, SearchError, OSError) as error:
            self._shared.results.unexplored[subject.name] = str(error).partition("\n")[0]
        except OutOfTime:
            pass
        return False

    def _account_for(self, subject: Subject) -> None:
        results, plan = self._shared.results, subject.plan
        if subject.tried:
            results.tried[subject.name] = len(subject.tried)
        else:
            results.unexplored.setdefault(subject.name, "no fault was reached" if subject.missed else NO_TIME)
        if plan is None or subject.name in results.unexplored or self._shared.only:
            return
        results.not_tried.update(plan.not_tried)
        results.not_tried.update("the request was missing or different in that run" for _ in subject.missed)
        results.not_tried.update(NO_TIME + ", with waits" * bool(subject.wait_of(fault)) for fault in plan.pending)
        results.stale += [cause for cause, test in self._shared.accepted.items()
                          if test == subject.name and subject.has_ruled_out(cause)]
