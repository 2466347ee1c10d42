"""One run of a pytest test in a fault test: with its fixtures, under a trial of the server, and unseen by pytest."""

import contextlib
import os
import signal
import threading
import time
import traceback
import unittest
from collections.abc import Callable, Iterator
from typing import Any, Optional

import pytest
from _pytest.runner import runtestprotocol

from strata_storage.control import Control
from strata_storage.fault_search import RunRequest, RunResult, SearchError
from strata_storage.server import Server

MESSAGE_CHARACTERS_MAX = 2000
FRAMES_MAX = 6
CHAINED_ERRORS_MAX = 20


class _Hung(BaseException):
    """Not an Exception, so that a retry loop does not catch it."""


@contextlib.contextmanager
def _time_limit(seconds: float, extra_seconds: Callable[[], float]) -> Iterator[None]:
    """There is none if somebody else uses the alarm signal. `extra_seconds` is asked whenever the time is up."""
    is_main = threading.current_thread() is threading.main_thread()
    if not is_main or signal.getsignal(signal.SIGALRM) != signal.SIG_DFL:
        yield
        return
    began = time.monotonic()

    def expire(*_: object) -> None:
        limit = seconds + extra_seconds()
        left = began + limit - time.monotonic()
        if left <= 0:
            raise _Hung(f"still running after {limit:g} s")
        signal.setitimer(signal.ITIMER_REAL, left)

    signal.signal(signal.SIGALRM, expire)
    signal.setitimer(signal.ITIMER_REAL, seconds)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)
        signal.signal(signal.SIGALRM, signal.SIG_DFL)


def _describe(error: BaseException) -> str:
    """The frames of the user's own code, and the message."""
    libraries = (os.path.dirname(os.__file__), os.path.dirname(__file__), "<")
    frames = [frame for frame in traceback.extract_tb(error.__traceback__)
              if "-packages" + os.sep not in frame.filename and not frame.filename.startswith(libraries)]
    lines = [f"{os.path.relpath(frame.filename)}:{frame.lineno}: {frame.line}" for frame in frames[-FRAMES_MAX:]]
    text = "\n".join([*lines, f"{type(error).__name__}: {error}"[:MESSAGE_CHARACTERS_MAX]])
    return text.encode(errors="replace").decode()


def _says_missing(error: BaseException) -> bool:
    """Knows the errors of AWS's, Google's and Azure's libraries, and of those that act as filesystems."""
    response = getattr(error, "response", None)
    statuses = (response.get("ResponseMetadata", {}).get("HTTPStatusCode") if isinstance(response, dict) else None,
                getattr(response, "status_code", None), getattr(error, "status_code", None),
                getattr(error, "code", None))
    return isinstance(error, (LookupError, FileNotFoundError)) or 404 in statuses


def _only_misses_something(error: Optional[BaseException]) -> bool:
    """No fault gives a 404 or a KeyError: the test has gone on, and lacks what it expects. That does not hold for
    one that is raised while another error is handled."""
    for _ in range(CHAINED_ERRORS_MAX):
        if error is None or not _says_missing(error):
            break
        error = error.__cause__ or error.__context__
    return error is None


class _MutedHooks:
    """pytest's hooks, without those by which subtests report and --pdb stops."""

    def __init__(self, hooks: Any) -> None:
        self._hooks = hooks

    def __getattr__(self, name: str) -> Any:
        if name in ("pytest_runtest_logreport", "pytest_exception_interact"):
            return lambda **_: None
        return getattr(self._hooks, name)


class Run:
    """While make() runs, pytest's hooks call the other methods."""

    def __init__(self, item: Any, request: RunRequest) -> None:
        self._item = item
        self._request = request
        self._result: RunResult = {}
        self._server: Optional[Server] = None
        self._method_returned = False  # of a unittest.TestCase; later errors are its tearDown's

    def make(self) -> RunResult:
        item = self._item
        sections, properties = len(item._report_sections), len(item.user_properties)
        hooks_of = item.session.gethookproxy
        item.session.gethookproxy = lambda path: _MutedHooks(hooks_of(path))
        try:
            # With the parent as the next test, fixtures of wider scopes stay.
            runtestprotocol(item, log=False, nextitem=item.parent)
        finally:
            del item.session.gethookproxy, item._report_sections[sections:], item.user_properties[properties:]
            if vars(item).pop("_instance", None) is not None:  # a method gets a new object for each run
                item._obj = None
            if "trace" not in self._result:
                self._result.setdefault("error", "the test was not run")
                with contextlib.suppress(RuntimeError, OSError):
                    self._call("DELETE", "trial")
        return self._result

    def begin(self, server: object) -> None:
        """Best before the test's own fixtures, so that their events get faults too. Only the first server counts."""
        if self._server is None and isinstance(server, Server):
            self._server = server
            self._call("POST", "trial", self._request["trial"])

    def _call(self, method: str, path: str, body: Any = None) -> Any:
        if self._server is None:
            raise SearchError("its fixture `strata` is no Emulator")
        return Control(self._server._data).call(method, path, body)

    @contextlib.contextmanager
    def call_phase(self) -> Iterator[None]:
        case = getattr(self._item, "_testcase", None)
        if not isinstance(case, unittest.TestCase):
            with self._faults():
                yield
            return
        # Here the phase includes setUp() and tearDown().
        call_method = getattr(case, "_callTestMethod")

        def with_faults(method: Any) -> None:
            with self._faults():
                call_method(method)
            self._method_returned = True

        setattr(case, "_callTestMethod", with_faults)
        yield

    @contextlib.contextmanager
    def _faults(self) -> Iterator[None]:
        self._call("POST", "trial/pause", {"paused": False})
        began = time.monotonic()
        try:
            with _time_limit(self._request["timeout_ms"] / 1000,
                             lambda: self._call("POST", "trial/overtime")["total_ms"] / 1000):
                yield
        finally:
            self._result["workload_ms"] = round((time.monotonic() - began) * 1000)
            self._result["trace"] = self._call("DELETE", "trial")

    def note(self, phase: str, error: BaseException) -> None:
        end = {"failure": f"raised {type(error).__name__}", "output": _describe(error)}
        # After a test has given up, its clean-up may well miss something.
        gave_up = "workload" in self._result
        is_check = (isinstance(error, (AssertionError, pytest.fail.Exception))
                    or error is getattr(self._server, "_failed_check", None)
                    or (not gave_up and _only_misses_something(error)))
        if phase == "setup":
            self._result["error"] = f"the test's set-up {end['failure']}\n{end['output']}"
        elif isinstance(error, _Hung):
            self._result["workload"] = {**end, "failure": "did not end", "timed_out": True}
        elif is_check or self._method_returned or (phase == "teardown" and not gave_up):
            self._result.setdefault("checker", {**end, "failure": "failed"})
        else:
            self._result.setdefault("workload", end)
