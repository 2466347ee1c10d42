"""A pytest plugin: the run ends with the parameters that its servers ignored."""

import collections
import contextlib
from typing import Any

import pytest

from strata_storage import server

OF_WORKER = "strata_ignored"  # the key under which a worker of pytest-xdist hands its counts over


class IgnoredSummary:
    def __init__(self) -> None:
        self._requests: collections.Counter[tuple[str, ...]] = collections.Counter()

    def _collect(self, one: server.Server) -> None:
        with contextlib.suppress(Exception):  # a test may have killed it, or a plugin may forbid sockets
            for found in one.ignored():
                self._requests[found.api, found.operation, found.parameter, found.reason] += found.requests

    def pytest_configure(self) -> None:
        server.before_stop.append(self._collect)

    def pytest_unconfigure(self) -> None:
        server.before_stop.remove(self._collect)

    @pytest.hookimpl(trylast=True)
    def pytest_sessionfinish(self, session: Any) -> None:
        for one in server.running:  # that of mock_aws lives until the process ends
            self._collect(one)
        getattr(session.config, "workeroutput", {})[OF_WORKER] = list(self._requests.items())

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node: Any) -> None:
        self._requests.update(dict(getattr(node, "workeroutput", {}).get(OF_WORKER, ())))

    def pytest_terminal_summary(self, terminalreporter: Any) -> None:
        if not self._requests:
            return
        terminalreporter.section("strata: ignored parameters")
        terminalreporter.write_line("These parameters had no effect, so the cloud may behave differently:")
        for (api, operation, parameter, reason), count in sorted(self._requests.items()):
            terminalreporter.write_line(
                f"  {api} {operation}, {parameter} ({count} request{'s' * (count != 1)}): {reason}")


def pytest_configure(config: Any) -> None:
    config.pluginmanager.register(IgnoredSummary())
