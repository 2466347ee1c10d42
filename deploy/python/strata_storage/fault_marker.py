"""pytest's marker strata_fault_test: runs a test once for each fault that a cloud may give at each of its requests.

Those runs are not reported. A last one without faults is, and it fails with the search's report."""

import contextlib
import shlex
import sys
from collections.abc import Iterator
from typing import Any

import pytest
from _pytest._code import ExceptionInfo  # pytest 6 does not export it

from strata_storage.fault_run import Run
from strata_storage.fault_search import RunRequest, RunResult, SearchError, search
from strata_storage.server import Server

MARKER = "strata_fault_test"
MOTO = "strata_storage.moto"
# Those that are a test's own come first.
SERVER_FIXTURES = ("strata", "strata_temporary", "_strata_mock_aws", "strata_s3", "_strata_clouds")
HINT = "If that request is one of the test's own checks, put those in `with strata.no_faults():`.\n"

_runs: dict[Any, Run] = {}  # by test, while a run of the search lasts
_failures: dict[Any, str] = {}  # by test, until its reported run
_calling: set[Any] = set()  # the tests whose function runs; a report made then is a subtest's


@pytest.fixture
def _strata_mock_aws() -> Iterator[Server]:
    moto = sys.modules[MOTO]
    with moto.mock.SubstituteMock():  # under --strata-moto, the test's fixtures may use moto's names
        yield moto.emulator()


def _is_moto_suite(item: Any) -> bool:
    if not item.config.getoption("strata_moto_implied", False):
        return MOTO in sys.modules
    # --strata-fault-test has imported it for every suite.
    ours, theirs = sys.modules[MOTO], sys.modules["moto"]
    names = {id(one) for one in (ours, ours.mock_aws, ours.ThreadedMotoServer, theirs, theirs.mock_aws)}
    modules = {getattr(one, "module", None) for one in item.session.items} | item.config.pluginmanager._conftest_plugins
    return any(id(value) in names for module in modules if module for value in vars(module).values())


def _give_server(item: Any) -> None:
    if set(item.fixturenames) & set(SERVER_FIXTURES):
        return
    # Whether this test uses mock_aws is not known before it runs. An outer one serves it in both cases.
    server = "_strata_mock_aws" if _is_moto_suite(item) else "strata"
    # Before the test's own fixtures, so that their clients use it, but after those that outlive the test.
    known = item._fixtureinfo.name2fixturedefs
    wide = [name for name in item.fixturenames if name in known and known[name][-1].scope != "function"]
    item.fixturenames = [*wide, server, *(name for name in item.fixturenames if name not in wide)]


def _explore(item: Any, marker: Any) -> None:
    def run(request: RunRequest) -> RunResult:
        _runs[item] = Run(item, request)
        try:
            return _runs[item].make()
        finally:
            del _runs[item]

    options = dict(marker.kwargs)
    if chosen := item.config.getoption("strata_fault", None):
        options.update(only=chosen, skip=None)
    again = f"pytest {shlex.quote(item.config.cwd_relative_nodeid(item.nodeid))} --strata-fault"
    try:
        if marker.args:
            raise SearchError("it takes only keyword arguments")
        report = search(options, again, run)
    except (RuntimeError, OSError, TypeError) as error:
        _failures[item] = f"{MARKER}: {error}"
        return
    if report["passed"]:
        item.user_properties.append((MARKER, report["text"].strip()))
        return
    at_read = any(line.get("note") and not line.get("writes") and not line.get("target")
                  for line in report["failure"]["trace"])
    _failures[item] = report["text"] + (HINT if at_read else "")


def pytest_addoption(parser: Any) -> None:
    parser.getgroup("strata").addoption("--strata-fault", metavar="FAULT",
                                        help="in fault tests, try only this kind, name or glob")


def pytest_configure(config: Any) -> None:
    config.addinivalue_line("markers", f"{MARKER}(**options): run the test once for each fault that a cloud may give")


@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_runtest_protocol(item: Any) -> Iterator[None]:
    """First, so that pytest-timeout's limit is not for the whole search."""
    marker = item.get_closest_marker(MARKER)
    if marker is not None and isinstance(item, pytest.Function):
        _give_server(item)
        _explore(item, marker)
    yield
    _failures.pop(item, None)


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(fixturedef: Any, request: Any) -> Iterator[None]:
    yield
    if request.node in _runs and fixturedef.argname in SERVER_FIXTURES and fixturedef.cached_result:
        _runs[request.node].begin(fixturedef.cached_result[0])


@pytest.hookimpl(hookwrapper=True, trylast=True)
def pytest_runtest_call(item: Any) -> Iterator[None]:
    with contextlib.ExitStack() as stack:
        _calling.add(item)
        stack.callback(_calling.discard, item)
        if item in _runs:
            for name in SERVER_FIXTURES:
                _runs[item].begin(item.funcargs.get(name))
            stack.enter_context(_runs[item].call_phase())
        yield


@pytest.hookimpl(hookwrapper=True, trylast=True)
def pytest_runtest_makereport(item: Any, call: Any) -> Iterator[None]:
    # Not raised in the call: the test's own failure comes first.
    if call.when == "call" and call.excinfo is None and item in _failures and item not in _calling:
        try:
            pytest.fail(_failures[item], pytrace=False)
        except pytest.fail.Exception:
            call.excinfo = ExceptionInfo.from_current()
    yield
    if item in _runs and call.excinfo is not None:  # only now for a unittest.TestCase
        _runs[item].note(call.when, call.excinfo.value)


def pytest_terminal_summary(terminalreporter: Any) -> None:
    """A pass says what it covers."""
    passes = {report.nodeid: text for report in terminalreporter.stats.get("passed", [])
              for name, text in getattr(report, "user_properties", []) if name == MARKER}
    if passes:
        terminalreporter.section("strata fault-test")
    for test, text in passes.items():
        terminalreporter.write_line(f"{test}\n  " + text.replace("\n", "\n  "))
