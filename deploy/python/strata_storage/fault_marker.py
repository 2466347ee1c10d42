"""pytest's marker strata_fault_test: runs a test once for each fault that a cloud may give at each of its requests.

Those runs are not reported. A last one without faults is, and it fails with the search's report."""

import contextlib
import os
import shlex
import signal
import sys
import threading
import time
import traceback
from collections.abc import Iterator
from typing import Any, Optional

import pytest
from _pytest._code import ExceptionInfo  # pytest 6 does not export it
from _pytest.runner import runtestprotocol

from strata_storage.control import Control
from strata_storage.fault_search import RunRequest, RunResult, SearchError, search
from strata_storage.server import Server

MARKER = "strata_fault_test"
# A test that has several is explored on the first.
SERVER_FIXTURES = ("strata", "strata_temporary", "strata_s3", "_strata_clouds")
MESSAGE_CHARACTERS_MAX = 2000
FRAMES_MAX = 6
HINT = "If that request is part of the test's own checks, put them in `with strata.no_faults():`.\n"

_runs: dict[Any, "_Run"] = {}  # by test, while a run of the search lasts
_failures: dict[Any, str] = {}  # by test, until its reported run


class _Hung(BaseException):
    """Not an Exception, so that a retry loop does not catch it."""


@contextlib.contextmanager
def _time_limit(seconds: float) -> Iterator[None]:
    """None where the alarm signal is not to be had, as under pytest-timeout."""
    is_main = threading.current_thread() is threading.main_thread()
    if not is_main or signal.getsignal(signal.SIGALRM) != signal.SIG_DFL:
        yield
        return

    def expire(*_: object) -> None:
        raise _Hung(f"still running after {seconds:g} s")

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


def _moto_server() -> Optional[Server]:
    backends = sys.modules.get("strata_storage.moto.backends")
    return backends.emulator() if backends else None


class _Run:
    """One run of a test with its fixtures. The trial lasts for the test's own function."""

    def __init__(self, item: Any, request: RunRequest) -> None:
        self._item = item
        self._request = request
        self._result: RunResult = {}

    def make(self) -> RunResult:
        item = self._item
        sections, properties = len(item._report_sections), len(item.user_properties)
        _runs[item] = self
        try:
            # With the parent as the next test, fixtures of wider scopes stay.
            runtestprotocol(item, log=False, nextitem=item.parent)
        finally:
            del _runs[item], item._report_sections[sections:], item.user_properties[properties:]
            if vars(item).pop("_instance", None) is not None:  # a method gets a new object for each run
                item._obj = None
        if "trace" not in self._result:
            self._result.setdefault("error", "the test was not run")
        return self._result

    @contextlib.contextmanager
    def trial(self) -> Iterator[None]:
        given = [self._item.funcargs.get(name) for name in SERVER_FIXTURES]
        server = next((one for one in given if isinstance(one, Server)), None) or _moto_server()
        if server is None:
            raise SearchError("its fixture `strata` is no Emulator")
        control = Control(server._data)
        control.call("POST", "trial", self._request["trial"])
        began = time.monotonic()
        with _time_limit(self._request["timeout_ms"] / 1000):
            yield
        self._result["workload_ms"] = round((time.monotonic() - began) * 1000)
        self._result["trace"] = control.call("DELETE", "trial")

    def note(self, phase: str, error: BaseException) -> None:
        is_check = isinstance(error, (AssertionError, pytest.fail.Exception))
        end = {"failure": f"raised {type(error).__name__}", "output": _describe(error)}
        if phase == "setup" or (phase == "call" and "trace" not in self._result):
            self._result["error"] = f"the test's set-up {end['failure']}\n{end['output']}"
        elif isinstance(error, _Hung):
            self._result["workload"] = {**end, "failure": "did not end", "timed_out": True}
        elif is_check:
            self._result.setdefault("checker", {**end, "failure": "failed"})
        elif phase == "call":
            self._result["workload"] = end


def _give_server(item: Any) -> None:
    if set(item.fixturenames) & set(SERVER_FIXTURES) or "strata_storage.moto.backends" in sys.modules:
        return
    # Before the test's own fixtures, so that their clients use it, but after those that outlive the test.
    known = item._fixtureinfo.name2fixturedefs
    wide = [name for name in item.fixturenames if name in known and known[name][-1].scope != "function"]
    item.fixturenames = [*wide, "strata", *(name for name in item.fixturenames if name not in wide)]


def pytest_addoption(parser: Any) -> None:
    parser.getgroup("strata").addoption("--strata-fault", metavar="FAULT",
                                        help=f"in tests marked {MARKER}, try only this kind, name or glob")


def pytest_configure(config: Any) -> None:
    config.addinivalue_line("markers", f"{MARKER}(**options): run the test once for each fault that a cloud may give")


@pytest.hookimpl(hookwrapper=True, trylast=True)
def pytest_runtest_protocol(item: Any) -> Iterator[None]:
    marker = item.get_closest_marker(MARKER)
    if marker is not None and isinstance(item, pytest.Function):
        _give_server(item)
        _explore(item, marker)
    yield
    _failures.pop(item, None)


def _explore(item: Any, marker: Any) -> None:
    options = dict(marker.kwargs)
    if chosen := item.config.getoption("strata_fault", None):
        options.update(only=chosen, skip=None)
    again = f"pytest {shlex.quote(item.config.cwd_relative_nodeid(item.nodeid))} --strata-fault"
    try:
        if marker.args:
            raise SearchError("it takes only keyword arguments")
        report = search(options, again, lambda request: _Run(item, request).make())
    except (RuntimeError, OSError, TypeError) as error:
        _failures[item] = f"{MARKER}: {error}"
        return
    if report["passed"]:
        item.user_properties.append((MARKER, report["text"].strip()))
    else:
        _failures[item] = report["text"] + HINT


@pytest.hookimpl(hookwrapper=True, trylast=True)
def pytest_runtest_call(item: Any) -> Iterator[None]:
    with _runs[item].trial() if item in _runs else contextlib.nullcontext():
        yield


@pytest.hookimpl(hookwrapper=True, trylast=True)
def pytest_runtest_makereport(item: Any, call: Any) -> Iterator[None]:
    # Not raised in the call: the test's own failure comes first.
    if call.when == "call" and call.excinfo is None and item in _failures:
        try:
            pytest.fail(_failures[item], pytrace=False)
        except pytest.fail.Exception:
            call.excinfo = ExceptionInfo.from_current()
    yield
    if item in _runs and call.excinfo is not None:  # only now for a unittest.TestCase
        _runs[item].note(call.when, call.excinfo.value)


def pytest_terminal_summary(terminalreporter: Any) -> None:
    """A pass says what it covers."""
    passes = [(report.nodeid, text) for report in terminalreporter.stats.get("passed", [])
              for name, text in getattr(report, "user_properties", []) if name == MARKER]
    if passes:
        terminalreporter.section("strata fault-test")
    for test, text in passes:
        terminalreporter.write_line(f"{test}\n  " + text.replace("\n", "\n  "))
