"""Runs the suite as usual, then explores it, and decides the exit status.

Under pytest-xdist each worker explores the tests that it has run, and the controller joins the results."""

import contextlib
import os
import traceback
from collections.abc import Iterator
from typing import Any

import pytest

from strata_storage.fault_limit import Hung, now
from strata_storage.fault_suite import calls, junit
from strata_storage.fault_suite.accepted import Accepted
from strata_storage.fault_suite.explorer import Explorer
from strata_storage.fault_suite.findings import Cause, Finding, Results
from strata_storage.fault_suite.isolation import Isolation
from strata_storage.fault_suite.origin import Role
from strata_storage.fault_suite.subject import Shared
from strata_storage.fault_suite.summary import counted, findings_text, limits_text, remarks_text
from strata_storage.fault_suite.survey import MARKED, Candidate, Survey
from strata_storage.fault_suite.waits import shared_models

OF_WORKER = "strata_fault_test"  # the key under which a worker hands its results over


class SuitePlugin:
    def __init__(self, config: Any) -> None:
        self._config = config
        self._file = Accepted(config.rootpath / config.getini("strata_fault_file"))
        self._only = config.getoption("strata_fault")
        self._accepts = config.getoption("strata_fault_accept")
        self._accepted = {} if self._only else self._file.tests  # a replay shows its finding in any case
        self._results = Results()
        self._remarks: dict[Cause, Finding] = {}
        self._has_run = False
        hooks = contextlib.ExitStack()
        config.add_cleanup(hooks.close)
        hooks.enter_context(calls.hooked())

    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_runtestloop(self, session: Any) -> Any:
        """First, so that pytest-cov has stopped measuring."""
        plugins = self._config.pluginmanager
        self._has_run = not any(self._config.getoption(name, False) for name in ("collectonly", "setuponly"))
        if not self._has_run or plugins.has_plugin("dsession"):
            yield
            return
        isolation, survey = Isolation(session), Survey(self._results.unexplored)
        plugins.register(survey)
        outcome = yield
        plugins.unregister(survey)
        if outcome.excinfo is not None or session.shouldfail or session.shouldstop:
            self._results.unexplored.update((one.item.nodeid, "pytest stopped early") for one in survey.candidates)
        elif survey.candidates:
            self._explore(survey.candidates, isolation)

    def _explore(self, candidates: list[Candidate], isolation: Isolation) -> None:
        began, budget = now(), self._config.getoption("strata_fault_time")
        self._results.has_project = any(one.tested > Role.HELPER for one in candidates)
        if terminal := self._config.pluginmanager.getplugin("terminalreporter"):
            terminal.write(f"\nstrata: trying faults on {counted(len(candidates), 'test')}, for up to {budget:g} s",
                           flush=True)
        try:
            with isolation.active(), shared_models():
                Explorer(candidates, Shared(isolation, self._results, self._accepted, began + budget, self._only)).run()
        except (KeyboardInterrupt, pytest.exit.Exception):
            self._results.errors.append("the exploration was interrupted")
        except (Exception, Hung):  # pytest would drop its report of the ordinary run
            self._results.errors.append("the exploration ended early:\n" + traceback.format_exc())
        self._results.seconds = now() - began

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node: Any) -> None:
        if text := getattr(node, "workeroutput", {}).get(OF_WORKER):
            self._results.add_json(text)
        else:
            self._results.errors.append(f"the worker {node.gateway.id} ended without its findings")

    def _new(self) -> dict[Cause, Finding]:
        return {cause: finding for cause, finding in self._results.findings.items() if cause not in self._accepted}

    def _stale(self) -> list[Cause]:
        return sorted(set(self._results.stale) - self._results.findings.keys())

    @pytest.hookimpl(tryfirst=True)
    def pytest_sessionfinish(self, session: Any) -> None:
        """First, so that the JUnit file is not yet written."""
        results = self._results
        if hasattr(self._config, "workeroutput"):
            self._config.workeroutput[OF_WORKER] = results.to_json()
            return
        if not self._has_run:
            return
        if not results.tried and MARKED not in results.unexplored.values():
            results.errors.append("no fault was tried" if results.unexplored else "no test sent a request to Strata")
        if results.has_project:
            self._remarks = {cause: finding for cause, finding in self._new().items() if finding.is_plain}
            results.findings = _without(results.findings, self._remarks)
        if self._accepts:
            try:
                self._file.write(results.findings, self._stale())
            except OSError as error:
                self._accepts = False
                results.errors.append(f"cannot write {self._file.path}: {error.strerror}")
        if session.exitstatus == pytest.ExitCode.OK and self._fails():
            session.exitstatus = pytest.ExitCode.TESTS_FAILED
        junit.add_case(self._config, "exploration", "\n".join(results.errors))
        for cause, finding in sorted(results.findings.items()):
            junit.add_case(self._config, str(cause), "" if self._accepts or cause in self._accepted else finding.report)

    def _fails(self) -> bool:
        return bool(self._results.errors or (self._new() and not self._accepts))

    def _text(self) -> Iterator[str]:
        results, new, path = self._results, self._new(), os.path.relpath(self._file.path)
        verbose = self._config.getoption("verbose", 0) > 0
        yield from findings_text("ADDED" if self._accepts else "NEW", new, bool(self._only))
        if verbose:
            yield from findings_text("Accepted", _without(results.findings, new), False)
        yield from findings_text("Seen once, not confirmed", _without(results.unconfirmed, results.findings), False)
        for cause in self._stale():
            yield f"No longer found, {'and removed from' if self._accepts else 'but still in'} {path}: {cause}"
        yield from remarks_text(self._remarks, verbose)
        yield from limits_text(results, verbose)
        yield from (f"Error: {error}" for error in results.errors)
        if new:
            yield f"Written to {path}." if self._accepts else f"--strata-fault-accept adds the new findings to {path}."

    def pytest_terminal_summary(self, terminalreporter: Any) -> None:
        if not self._has_run:
            return
        results, new = self._results, len(self._new())
        terminalreporter.section("strata fault-test of the suite")
        for line in self._text():
            terminalreporter.write_line(line)
        terminalreporter.write_line(
            f"{'Failed' if self._fails() else 'Passed'}: {counted(new, 'new finding')} and "
            f"{len(results.findings) - new} accepted, from {counted(sum(results.tried.values()), 'fault')} in "
            f"{counted(len(results.tried), 'test')} ({results.seconds:.1f} s).", bold=True, red=self._fails())


def _without(findings: dict[Cause, Finding], others: dict[Cause, Finding]) -> dict[Cause, Finding]:
    return {cause: finding for cause, finding in findings.items() if cause not in others}
