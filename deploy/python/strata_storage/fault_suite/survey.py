"""Watches the suite's ordinary run, and changes nothing in it: which tests use storage, and how they end."""

import contextlib
import dataclasses
import functools
from collections.abc import Iterator
from typing import Any, Optional

import pytest

from strata_storage.fault_limit import now
from strata_storage.fault_marker import MARKER
from strata_storage.fault_run import around_body, forget_last_run
from strata_storage.fault_suite.body import Body, body_of
from strata_storage.fault_suite.calls import STORAGE_SERVICES, Recorder, calls_of_lines
from strata_storage.fault_suite.origin import Role
from strata_storage.fault_suite.trials import Trace, Trials

ONLY_OWN = "only their fixtures and checks send requests"
MARKED = "they have the marker, and so a search of their own"
RAN_ON_MOTO = ("strata_moto_need", "strata_moto_failure")  # properties of reports
ELSEWHERE = "their requests go to a stub, or to a server that another process has started"


@dataclasses.dataclass
class Candidate:
    """A test that has passed and sent requests."""

    item: Any
    tested: Role
    routes: set[tuple[object, ...]]  # of the calls of the code under test
    trace: Trace  # with the requests of its fixtures
    seconds: float
    body: Body


class Survey:
    def __init__(self, unexplored: dict[str, str]) -> None:
        self.candidates: list[Candidate] = []
        self._unexplored = unexplored
        self._item: Any = None
        self._recorder: Optional[Recorder] = None
        self._reports: list[Any] = []
        self._seconds: list[float] = []  # of each time that the test was called

    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_runtest_protocol(self, item: Any) -> Iterator[None]:
        """First, since the fallback to moto calls this hook again from within it."""
        if self._item is not None:
            yield
            return
        self._item = item
        yield from self._watch(item)
        self._item = None

    def _watch(self, item: Any) -> Iterator[None]:
        if item.get_closest_marker(MARKER) is not None:
            self._unexplored[item.nodeid] = MARKED
            yield
            return
        self._reports, self._seconds = [], []
        self._recorder = recorder = Recorder(item)
        # Around the fixtures, which may replace sockets.
        with Trials({}) as trials, recorder.active():
            trials.resume()
            yield
        self._recorder = None
        self._classify(item, recorder, trials.end())

    @contextlib.contextmanager
    def _in_body(self, recorder: Recorder) -> Iterator[None]:
        recorder.in_body, began = True, now()
        try:
            yield
        finally:
            recorder.in_body = False
            self._seconds.append(now() - began)

    @pytest.hookimpl(hookwrapper=True, trylast=True)
    def pytest_runtest_call(self, item: Any) -> Iterator[None]:
        with contextlib.ExitStack() as stack:
            if (recorder := self._recorder) is not None and item is self._item:
                stack.enter_context(around_body(item, functools.partial(self._in_body, recorder)))
            yield

    def pytest_runtest_logreport(self, report: Any) -> None:
        self._reports.append(report)

    def _why_not(self, item: Any, trace: Trace) -> Optional[str]:
        if any(report.failed or hasattr(report, "wasxfail") for report in self._reports):
            return "they fail, or are expected to, without a fault"
        if any(name in RAN_ON_MOTO for report in self._reports for name, _ in report.user_properties):
            return "they ran on moto"
        if not trace["requests"]:
            return ELSEWHERE
        if len(self._seconds) > 1:
            return "they passed only when run again"
        return None if isinstance(item, pytest.Function) else "they are no functions"

    def _classify(self, item: Any, recorder: Recorder, trace: Trace) -> None:
        skipped = [report for report in self._reports if report.skipped and not hasattr(report, "wasxfail")]
        if skipped and not any(report.passed and report.when == "call" for report in self._reports):  # or a subtest
            self._unexplored[item.nodeid] = "they are skipped"
            return
        if not trace["requests"] and all(call.service not in STORAGE_SERVICES for call in recorder.calls):
            return
        sent = calls_of_lines(trace["lines"], recorder.calls)
        requests = [(line, call) for line in trace["lines"] if (call := sent.get(line["number"])) and call.in_body]
        calls = [call for _, call in requests]
        tested = max([Role.HELPER, *(call.role for call in calls)])
        routes = {call.route() for call in calls if call.role in (tested, Role.CARRIER)}
        body = body_of(requests) if tested == Role.HELPER else Body()
        if why := self._why_not(item, trace):
            self._unexplored[item.nodeid] = why
        elif routes or any(body) or len(sent) < trace["requests"]:  # the others may be a subprocess's
            forget_last_run(item)
            self.candidates.append(Candidate(item, tested, routes, trace, sum(self._seconds), body))
        elif calls:
            self._unexplored[item.nodeid] = ONLY_OWN
