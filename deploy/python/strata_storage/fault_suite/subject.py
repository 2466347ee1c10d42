"""The exploration of one test: its run without faults, each fault that it is given, and the proof of a finding."""

import collections
import dataclasses
import enum
import os
import shlex
from typing import Any, Optional

import pytest

from strata_storage.fault_limit import now
from strata_storage.fault_search import RunRequest, RunResult
from strata_storage.fault_suite import blame
from strata_storage.fault_suite.body import Body
from strata_storage.fault_suite.calls import Call, calls_of_lines
from strata_storage.fault_suite.findings import (
    ANY_OPERATION, DELIVERIES, FAILING, REPEATED, STALLS, Cause, Finding, Results, family_of)
from strata_storage.fault_suite.isolation import Isolation
from strata_storage.fault_suite.plan import Fault, Plan
from strata_storage.fault_suite.rerun import Rerun
from strata_storage.fault_suite.survey import ONLY_OWN, Candidate

# Each as seconds, and times the run without faults. After the first a run is put off; after the second it hangs.
QUICK_LIMIT, FULL_LIMIT = (2, 4), (15, 10)
FIXTURE_SECONDS = 45
LINE_CHARACTERS_MAX = 160
NOT_REPEATABLE = "they do not pass when run again, alone"


class Wait(enum.IntEnum):
    """What a fault is expected to cost beyond the test's usual time."""

    NONE = 0
    SHORT = 1
    LONG = 2


class Unexplorable(Exception):
    """The message is the reason, as the summary gives it."""


class OutOfTime(Exception):
    """The budget has ended before or during a run."""


@dataclasses.dataclass
class Shared:
    """What the tests of one process have in common."""

    isolation: Isolation
    results: Results
    accepted: dict[Cause, str]
    deadline: float
    only: Optional[str]  # --strata-fault


def _has_failed(result: RunResult) -> bool:
    return bool(result.keys() & {"error", "workload", "checker"})


def _timed_out(result: RunResult) -> bool:
    return bool(result.get("workload", {}).get("timed_out"))


class Subject:
    def __init__(self, candidate: Candidate, shared: Shared) -> None:
        self.candidate = candidate
        self.name: str = candidate.item.nodeid
        self.plan: Optional[Plan] = None
        self.seconds = candidate.seconds  # of a run without faults
        self.tried: list[Fault] = []
        self.missed: list[Fault] = []  # their runs lacked the request
        self._slow: set[object] = set()  # the topics of the runs that were put off
        self.turns: collections.Counter[object] = collections.Counter()  # by topic()
        self._shared = shared
        self._body = Body()
        self._calls: dict[int, Call] = {}
        self._receiver: Optional[Call] = None
        self._topics: dict[str, tuple[object, ...]] = {}
        self._usual: set[blame.Signature] = set()

    def _limit(self, limit: tuple[int, int]) -> float:
        return limit[0] + limit[1] * self.seconds

    def _run(self, request: RunRequest, afresh: bool = False, quick: bool = False) -> tuple[Rerun, RunResult]:
        candidate, deadline = self.candidate, self._shared.deadline
        self._shared.isolation.prepare(candidate.item, afresh, deadline)
        if now() >= deadline:
            raise OutOfTime
        end = min(deadline, now() + self._limit(QUICK_LIMIT)) if quick else deadline
        run = Rerun(candidate.item, request, candidate.seconds, candidate.tested, end)
        run.recorder.roles.logic = self._body.handling | self._body.plain
        result = run.make()
        if _timed_out(result) and now() >= deadline:
            raise OutOfTime
        return run, result

    def _run_without_fault(self, afresh: bool) -> tuple[Rerun, RunResult]:
        run, result = self._run({"trial": {}, "timeout_ms": (FIXTURE_SECONDS + self._limit(FULL_LIMIT)) * 1000}, afresh)
        if not _has_failed(result):
            return run, result
        if afresh or _timed_out(result):
            raise Unexplorable(NOT_REPEATABLE)
        return self._run_without_fault(afresh=True)

    def begin(self) -> None:
        began = now()
        run, result = self._run_without_fault(afresh=False)
        self.seconds = now() - began
        seen = sum(not run.is_own(call) for call in run.recorder.calls)
        if any(self.candidate.body) and result["trace"]["requests"] <= seen:  # else a subprocess is under test
            self._body = self.candidate.body
            run, result = self._run_without_fault(afresh=False)
        if not result["trace"]["requests"]:
            raise Unexplorable("they send no request when run again" if self.candidate.routes else ONLY_OWN)
        lines = result["trace"]["lines"]
        self._usual = blame.usual_errors(run)
        calls = [dataclasses.replace(call, error=None) for call in run.recorder.calls if not run.is_own(call)]
        self._calls = calls_of_lines(lines, calls)
        self._receiver = next((call for call in calls if call.operation == "ReceiveMessage"), None)
        # If only the test reads the queue, a repeated message shows nothing about the code.
        if self._receiver is None and any(call.operation == "ReceiveMessage" for call in run.recorder.calls):
            for line in lines:
                line["fits"] = [kind for kind in line.get("fits", ()) if kind not in DELIVERIES]
        test = shlex.quote(self.candidate.item.config.cwd_relative_nodeid(self.name))
        # The second run only tells which parts of keys vary, so the ordinary one serves.
        self.plan = Plan([result, {**result, "trace": self.candidate.trace}], self._shared.only,
                         f"pytest {test} --strata-fault-test --strata-fault")

    def call_of(self, fault: Fault) -> Optional[Call]:
        """None for the request of a subprocess or a native client."""
        return self._receiver if fault.kinds[0] in DELIVERIES else self._calls.get(fault.line.get("number", 0))

    def topic(self, fault: Fault) -> tuple[object, ...]:
        """Faults with one topic probably end alike, in whichever test."""
        if fault.id not in self._topics:
            call = self.call_of(fault)
            route = call.route() if call else self._function()
            self._topics[fault.id] = (fault.kinds, fault.operation, fault.line.get("status"), route)
        return self._topics[fault.id]

    def _function(self) -> str:
        return self.name.partition("[")[0].replace(" ", "_")

    def wait_of(self, fault: Fault) -> Wait:
        """Only this process's clients have their waits shortened."""
        if self.topic(fault) in self._slow or (fault.kind in STALLS + REPEATED and self.call_of(fault) is None):
            return Wait.LONG
        return Wait.SHORT if fault.kind in STALLS else Wait.NONE

    def affordable(self) -> list[Fault]:
        """The pending faults, without the stalls whose end the budget could not await."""
        left_ms = (self._shared.deadline - now()) * 1000
        return [fault for fault in (self.plan.pending if self.plan else ()) if self._shared.only
                or fault.kind not in STALLS or self.wait_of(fault) < Wait.LONG or fault.request["timeout_ms"] < left_ms]

    def _request(self, fault: Fault) -> RunRequest:
        """If no request fails, there is no back-off to allow for."""
        is_failing = family_of(fault.kind) in FAILING
        milliseconds = self._limit(FULL_LIMIT) * 1000
        return {**fault.request, "timeout_ms": milliseconds + is_failing * fault.request["timeout_ms"]}

    def _failure(self, fault: Fault, run: Rerun, result: RunResult) -> Optional[tuple[Cause, Finding]]:
        assert self.plan is not None
        hit = self.call_of(fault)
        blamed = blame.Blame(run, fault, hit, self._usual)
        excuse = blamed.excuse(result["checker"]["output"]) if "checker" in result else None
        if excuse or isinstance(run.error, (pytest.skip.Exception, pytest.xfail.Exception)):
            result = {"trace": result["trace"]}
        failure = self.plan.record(fault, result)
        if failure is None:
            if run.error is not None:
                self._shared.results.excused[excuse or (blame.INHERENT if "checker" in result else blame.REPORTED)] += 1
            return None
        catcher = blamed.catcher()
        frame = catcher or (hit.sender() if hit else None)
        function = frame.function() if frame else self._function()
        family, operation = ("error", ANY_OPERATION) if catcher else (family_of(fault.kind), fault.operation)
        source = f"{os.path.relpath(frame.code.co_filename)}:{frame.line}: " if frame else ""
        finding = _finding(self.name, source, failure, run.error)
        finding.is_plain = hit is not None and len(hit.callers) == 1 and hit.callers[0].line in self._body.plain
        return Cause(family, operation, function), finding

    def attempt(self, fault: Fault) -> None:
        assert self.plan is not None
        results, quick = self._shared.results, not self._shared.only and self.wait_of(fault) < Wait.LONG
        run, result = self._run(self._request(fault), quick=quick)
        if quick and _timed_out(result):
            self._slow.add(self.topic(fault))
            return
        if _has_failed(result) and not _has_fired(result):  # an earlier run may have left something
            run, result = self._run(self._request(fault), afresh=True)
        if not _has_fired(result):
            if _has_failed(result):
                self._run_without_fault(afresh=True)
            self.missed.append(fault)
            self.plan.record(fault, {"trace": {"fired": False}})
            return
        self.tried.append(fault)
        if result["trace"].get("outlasted"):
            results.not_tried["giving up, since the client still retried when the fault ended"] += 1
        if found := self._failure(fault, run, result):
            cause, finding = found
            if cause in results.findings or cause in self._shared.accepted:
                results.findings.setdefault(cause, finding).join(finding)
            else:
                self._confirm(fault, cause, finding, hung=_timed_out(result))

    def _confirm(self, fault: Fault, cause: Cause, finding: Finding, hung: bool) -> None:
        """With new fixtures, the test must fail again with the fault, and then pass without it."""
        results = self._shared.results
        results.unconfirmed[cause] = finding
        run, result = self._run(self._request(fault), afresh=True, quick=hung)
        if _has_fired(result) and self._failure(fault, run, result):
            self._run_without_fault(afresh=False)
            results.findings[cause] = results.unconfirmed.pop(cause)

    def has_ruled_out(self, cause: Cause) -> bool:
        """Whether this test has had every fault that could show the cause."""
        def fits(fault: Fault) -> bool:
            if cause.operation == ANY_OPERATION:
                return family_of(fault.kind) in FAILING
            return (family_of(fault.kind), fault.operation) == (cause.family, cause.operation)

        return (self.plan is not None and not self.plan.unplayed and any(map(fits, self.tried))
                and not any(map(fits, self.plan.pending + self.missed)))


def _has_fired(result: RunResult) -> bool:
    return "error" not in result and bool(result["trace"]["fired"])


def _finding(test: str, source: str, failure: dict[str, Any], error: Optional[BaseException]) -> Finding:
    end = failure["checker"] if failure["checker"]["failure"] else failure["workload"]
    command = failure["command"] + " --strata-fault-time 10m" * end["timed_out"]
    report = failure["text"].partition(failure["command"])[0] + command
    frames, name, message = end["output"].rpartition(f"\n{type(error).__name__}: ")
    outcome = "the test did not end" if end["timed_out"] else (name + message).strip().partition("\n")[0]
    lines = [source + report.partition("\n")[0].removeprefix("FAILED: "), frames.rpartition("\n")[2], outcome]
    return Finding([test], [line[:LINE_CHARACTERS_MAX] for line in lines if line], command, report)
