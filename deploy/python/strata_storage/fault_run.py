"""One run of a pytest test in a fault test: with its fixtures, under a trial of the server, and unseen by pytest."""

import contextlib
import os
import traceback
import unittest
from collections.abc import Callable, Iterator
from typing import Any, Optional

import pytest
from _pytest.runner import runtestprotocol

from strata_storage.control import Control
from strata_storage.fault_limit import Hung, is_library, now, time_limit
from strata_storage.fault_search import RunRequest, RunResult, SearchError
from strata_storage.server import Server

MESSAGE_CHARACTERS_MAX = 2000
FRAMES_MAX = 6
CHAINED_ERRORS_MAX = 20


def _describe(error: BaseException) -> str:
    """The frames of the user's own code, and the message."""
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if not is_library(frame.filename)]
    lines = [f"{os.path.relpath(frame.filename)}:{frame.lineno}: {frame.line}" for frame in frames[-FRAMES_MAX:]]
    text = "\n".join([*lines, f"{type(error).__name__}: {error}"[:MESSAGE_CHARACTERS_MAX]])
    return text.encode(errors="replace").decode()


def status_of(error: BaseException) -> Optional[int]:
    """The HTTP status in an error of AWS's, Google's or Azure's libraries."""
    response = getattr(error, "response", None)
    statuses = (response.get("ResponseMetadata", {}).get("HTTPStatusCode") if isinstance(response, dict) else None,
                getattr(response, "status_code", None), getattr(error, "status_code", None),
                getattr(error, "code", None))
    return next((status for status in statuses if isinstance(status, int)), None)


def chain_of(error: Optional[BaseException]) -> list[BaseException]:
    """The error, and those that it wraps or that were being handled."""
    chain: list[BaseException] = []
    while error is not None and len(chain) < CHAINED_ERRORS_MAX:
        chain.append(error)
        error = error.__cause__ or error.__context__
    return chain


def _only_misses_something(error: BaseException) -> bool:
    """No fault gives a 404 or a KeyError: the test has gone on, and lacks what it expects. That does not hold for
    one that is raised while another error is handled."""
    return all(isinstance(one, (LookupError, FileNotFoundError)) or status_of(one) == 404 for one in chain_of(error))


@contextlib.contextmanager
def around_body(item: Any, context: Callable[[], Any]) -> Iterator[None]:
    """For pytest's call phase, which in a unittest.TestCase includes setUp() and tearDown()."""
    case = getattr(item, "_testcase", None)
    if not isinstance(case, unittest.TestCase):
        with context():
            yield
        return
    call_method = getattr(case, "_callTestMethod")

    def call_within(method: Any) -> None:
        with context():
            call_method(method)

    setattr(case, "_callTestMethod", call_within)
    try:
        yield
    finally:
        delattr(case, "_callTestMethod")


def forget_last_run(item: Any) -> None:
    vars(item).pop("_excinfo", None)  # a unittest.TestCase may have more errors than pytest has phases
    if vars(item).pop("_instance", None) is not None:  # a method gets a new object for each run
        item._obj = None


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
            forget_last_run(item)
            if "trace" not in self._result:
                self._result.setdefault("error", "the test was not run")
                with contextlib.suppress(RuntimeError, OSError):
                    self._end_trial()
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

    def _resume(self) -> None:
        self._call("POST", "trial/pause", {"paused": False})

    def _end_trial(self) -> Any:
        return self._call("DELETE", "trial")

    def _body_limit(self) -> "contextlib.AbstractContextManager[object]":
        return time_limit(self._request["timeout_ms"] / 1000,
                          lambda: self._call("POST", "trial/overtime")["total_ms"] / 1000)

    def _failed_in_no_faults(self, error: BaseException) -> bool:
        return error is getattr(self._server, "_failed_check", None)

    def call_phase(self) -> "contextlib.AbstractContextManager[None]":
        return around_body(self._item, self._faults)

    @contextlib.contextmanager
    def _faults(self) -> Iterator[None]:
        self._resume()
        began = now()
        try:
            with self._body_limit():
                yield
            self._method_returned = isinstance(getattr(self._item, "_testcase", None), unittest.TestCase)
        finally:
            self._result["workload_ms"] = round((now() - began) * 1000)
            self._result["trace"] = self._end_trial()

    def note(self, phase: str, error: BaseException) -> None:
        end = {"failure": f"raised {type(error).__name__}", "output": _describe(error)}
        # After a test has given up, its clean-up may well miss something.
        gave_up = "workload" in self._result
        is_check = (isinstance(error, (AssertionError, pytest.fail.Exception))
                    or self._failed_in_no_faults(error)
                    or (not gave_up and _only_misses_something(error)))
        if phase == "setup":
            self._result["error"] = f"the test's set-up {end['failure']}\n{end['output']}"
        elif isinstance(error, Hung):
            self._result["workload"] = {**end, "failure": "did not end", "timed_out": True}
        elif is_check or self._method_returned or (phase == "teardown" and not gave_up):
            self._result.setdefault("checker", {**end, "failure": "failed"})
        else:
            self._result.setdefault("workload", end)
