"""A pytest plugin: a run with --strata-moto takes what moto takes, and ends with those things that AWS would refuse."""

import collections
import contextlib
import importlib
import os
from collections.abc import Iterator
from typing import IO, Any

import pytest

from strata_storage import clients
from strata_storage.scratch import scratch_folder

STRICT_OPTION = "--strata-moto-strict"
PLUGIN = OF_WORKER = "strata_would_fail"  # also the key under which a worker of pytest-xdist hands its list over
PROPERTY = "strata_moto_would_fail"  # of the reports of a test that Strata refused and moto passed
NO_TEST = "(outside any test)"
THINGS_SHOWN, TESTS_SHOWN = 20, 3  # without -v


class WouldFailSummary:
    def __init__(self, reader: IO[bytes], writer: IO[bytes]) -> None:
        """Both are the file to which the servers append a line for each thing."""
        self._reader, self._writer = reader, writer
        self._tests: dict[str, set[str]] = collections.defaultdict(set)

    def _collect(self, test: str) -> None:
        things = [line for line in self._reader.read().decode(errors="replace").split("\n") if line]
        for thing in things:
            self._tests[thing].add(test)
        if things:
            self._writer.write(b"\n")  # a server repeats a line only after somebody else has written

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_protocol(self, item: Any) -> Iterator[None]:
        self._collect(NO_TEST)
        yield
        self._collect(item.nodeid)

    def pytest_runtest_logreport(self, report: Any) -> None:
        for name, thing in getattr(report, "user_properties", ()):
            if name == PROPERTY:
                self._tests[thing].add(report.nodeid)

    @pytest.hookimpl(trylast=True)
    def pytest_sessionfinish(self, session: Any) -> None:
        self._collect(NO_TEST)
        getattr(session.config, "workeroutput", {})[OF_WORKER] = dict(self._tests)

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node: Any) -> None:
        for thing, tests in getattr(node, "workeroutput", {}).get(OF_WORKER, {}).items():
            self._tests[thing].update(tests)

    def pytest_terminal_summary(self, terminalreporter: Any) -> None:
        if not self._tests:
            return
        write, count = terminalreporter.write_line, len(self._tests)
        is_whole = terminalreporter.verbosity > 0
        subject = "this 1 thing" if count == 1 else f"these {count} things"
        terminalreporter.section(f"strata: {subject} would fail on AWS")
        for thing, tests in sorted(self._tests.items())[:None if is_whole else THINGS_SHOWN]:
            write(thing)
            for test in sorted(tests)[:None if is_whole else TESTS_SHOWN]:
                write("  " + test)
            if not is_whole and len(tests) > TESTS_SHOWN:
                write(f"  and {len(tests) - TESTS_SHOWN} more (-v lists all)")
        if not is_whole and count > THINGS_SHOWN:
            write(f"and {count - THINGS_SHOWN} more (-v lists all)")
        write(f"moto takes these requests. Add {STRICT_OPTION} to refuse them as AWS does.")


def pytest_addoption(parser: Any) -> None:
    parser.getgroup("strata").addoption(STRICT_OPTION, action="store_true",
                                        help="with --strata-moto: refuse what moto takes and AWS does not")


def _begin(config: Any, options: Any) -> None:
    is_strict = getattr(options, "strata_moto_strict", False)
    if not getattr(options, "strata_moto", False):
        if is_strict:
            raise pytest.UsageError(f"{STRICT_OPTION} needs --strata-moto")
        return
    if config.pluginmanager.has_plugin(PLUGIN):
        return
    mode = importlib.import_module("strata_storage.moto.mode")
    stack = contextlib.ExitStack()
    config.add_cleanup(stack.close)
    report = stack.enter_context(scratch_folder())[0] / "would-fail"
    writer = stack.enter_context(open(report, "ab", buffering=0))
    reader = stack.enter_context(open(report, "rb", buffering=0))
    stack.enter_context(mode.of_run(None if is_strict else str(report)))
    stack.enter_context(clients.exported({**os.environ, **mode.variables()}, new_session=False))
    config.pluginmanager.register(WouldFailSummary(reader, writer), PLUGIN)


@pytest.hookimpl(tryfirst=True)
def pytest_load_initial_conftests(early_config: Any) -> None:
    """A conftest.py may make its buckets while it is imported."""
    _begin(early_config, early_config.known_args_namespace)


def pytest_configure(config: Any) -> None:
    _begin(config, config.option)
