"""One run of an ordinary test, in which only the code under test gets faults."""

import contextlib
import warnings
from collections.abc import Iterator
from typing import Any, Optional

import pytest

from strata_storage import would_fail_summary
from strata_storage.fault_limit import Hung, now, time_limit
from strata_storage.fault_run import Run, status_of
from strata_storage.fault_search import RunRequest, RunResult
from strata_storage.fault_suite import calls, waits
from strata_storage.fault_suite.findings import STALLS
from strata_storage.fault_suite.isolation import CLEANUP_SECONDS
from strata_storage.fault_suite.origin import Role, caller_of_hook, module_of
from strata_storage.fault_suite.trials import Trials
from strata_storage.patches import wrapped

# In a stall, a client's time-out is cut to this and twice the test's usual time.
STALL_SECONDS = 0.3


class Rerun(Run):
    """tested: the role of the code under test. deadline: by now(); no back-off extends it."""

    def __init__(self, item: Any, request: RunRequest, usual_seconds: float, tested: Role, deadline: float) -> None:
        super().__init__(item, request)
        self.recorder = calls.Recorder(item, self._around_call)
        self.error: Optional[BaseException] = None  # the first that the test raised
        self.expected: list[BaseException] = []  # those that pytest.raises or assertRaises caught
        self.read_journal = False  # or the bill, or a rule's hits
        self.body_passed = False
        self.tested = tested
        self._deadline = deadline
        self._usual_seconds = usual_seconds
        self._trials = Trials(request["trial"])

    def make(self) -> RunResult:
        plugins = self._item.config.pluginmanager
        with contextlib.ExitStack() as stack:
            plugins.register(self)
            stack.callback(plugins.unregister, self)
            stack.enter_context(warnings.catch_warnings(record=True))
            warnings.simplefilter("default")
            stack.enter_context(self._trials)
            stack.enter_context(self.recorder.active())
            stack.enter_context(waits.no_backoff(self._is_backoff))
            stack.enter_context(wrapped("_pytest._code.code", "ExceptionInfo.fill_unfilled", self._raises))
            stack.enter_context(wrapped("unittest.case", "_AssertRaisesContext.__exit__", self._assert_raises))
            stack.enter_context(wrapped("strata_storage.control", "Control.call", self._control_call))
            result = super().make()
        if would_fail := plugins.getplugin(would_fail_summary.PLUGIN):  # the hook that tells it the test is not called
            would_fail._collect(self._item.nodeid)
        return result

    def is_own(self, call: calls.Call) -> bool:
        return not call.in_body or Role.CARRIER < call.role < self.tested

    def _around_call(self, call: calls.Call) -> Any:
        return self._trials.paused() if self.is_own(call) else contextlib.nullcontext()

    def _is_backoff(self) -> bool:
        """After a 404 or 412 the code may be waiting for somebody else, so that sleep is kept."""
        call = calls.take_failed_call()
        if call is None or call.error is None or self.is_own(call) or not self._request["trial"].get("fault"):
            return False
        sleeper = self.recorder.roles.frame(caller_of_hook(), None)
        return status_of(call.error) not in (304, 404, 409, 412) and not Role.CARRIER < sleeper.role < self.tested

    def _raises(self, fill: Any, info: Any, raised: Any) -> None:
        self.expected.append(raised[1])
        fill(info, raised)

    def _assert_raises(self, leave: Any, context: Any, kind: Any, error: Any, traceback: Any) -> Any:
        if error is not None and isinstance(error, context.expected):
            self.expected.append(error)
        return leave(context, kind, error, traceback)

    def _control_call(self, call: Any, control: Any, method: str, path: str, body: Any = None) -> Any:
        reads = path == "requests/find" or (method == "GET" and path.startswith(("cost", "faults/")))
        if reads and self.recorder.in_body:  # the mock reads it too
            self.read_journal |= not module_of(caller_of_hook("journal", "cost", "faults")).startswith("strata_storage")
        return call(control, method, path, body)

    def _resume(self) -> None:
        self._trials.resume()
        self.recorder.in_body = True

    def _end_trial(self) -> Any:
        self.recorder.in_body = False
        return self._trials.end()

    def _body_limit(self) -> "contextlib.AbstractContextManager[object]":
        """The time is limited for the whole phase, which includes setUp()."""
        if self._request["trial"].get("fault") not in STALLS:
            return contextlib.nullcontext()
        return waits.short_timeouts(STALL_SECONDS + 2 * self._usual_seconds)

    def _failed_in_no_faults(self, error: BaseException) -> bool:
        return any(error is getattr(one, "_failed_check", None) for one in self._trials.servers)

    @contextlib.contextmanager
    def _limited(self, deadline: float) -> Iterator[None]:
        left = deadline - now()
        seconds = min(self._request["timeout_ms"] / 1000, left)
        with time_limit(seconds, lambda: min(self._trials.overtime_seconds(), left - seconds)) as raised:
            yield
        if raised:
            self.note("call", raised[0])

    @pytest.hookimpl(hookwrapper=True, trylast=True)
    def pytest_runtest_setup(self) -> Iterator[None]:
        with self._limited(self._deadline):
            yield

    @pytest.hookimpl(hookwrapper=True, trylast=True)
    def pytest_runtest_call(self) -> Iterator[None]:
        with self._limited(self._deadline), self.call_phase():
            yield

    @pytest.hookimpl(hookwrapper=True, trylast=True)
    def pytest_runtest_teardown(self) -> Iterator[None]:
        with self._limited(max(self._deadline, now()) + CLEANUP_SECONDS):
            yield

    @pytest.hookimpl(hookwrapper=True, trylast=True)
    def pytest_runtest_makereport(self, call: Any) -> Iterator[None]:
        # Nobody reads this report, and pytest's own form of a traceback takes longer than most tests.
        self._item.repr_failure = lambda *_, **__: ""
        yield
        del self._item.repr_failure
        if call.excinfo is not None and self.error is None:
            self.error = call.excinfo.value
            self.body_passed = self._method_returned or call.when == "teardown"
            if not isinstance(self.error, Hung):
                self.note(call.when, call.excinfo.value)
