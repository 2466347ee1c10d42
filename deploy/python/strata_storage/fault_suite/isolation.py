"""Keeps one run's data from the next, and repeats no more fixtures than that needs."""

import concurrent.futures.thread
import contextlib
import gc
import os
import sys
import threading
from collections.abc import Iterator
from typing import Any

import pytest

from strata_storage import server
from strata_storage.fault_limit import Hung, now, time_limit
from strata_storage.fault_suite.trials import ask
from strata_storage.moto import backends, http_hooks, mock
from strata_storage.patches import wrapped

CLEANUP_SECONDS = 5  # beyond the budget
# They give each test data of its own.
FRESH_FIXTURES = frozenset(("strata", "strata_temporary", "strata_bucket"))


def _start_as_daemon(start: Any, thread: threading.Thread) -> None:
    if thread.ident is None:
        thread.daemon = True
    start(thread)


def _abandon_pools() -> None:
    """Python waits for the threads of a pool even if they are daemons."""
    awaited: Any = concurrent.futures.thread._threads_queues
    for thread in [thread for thread in awaited if thread.daemon]:
        del awaited[thread]


@contextlib.contextmanager
def _captured(config: Any) -> Iterator[None]:
    capture = config.pluginmanager.getplugin("capturemanager")
    with contextlib.ExitStack() as stack:
        if capture is not None:
            capture.resume_global_capture()
            stack.callback(capture.read_global_capture)
            stack.callback(capture.suspend_global_capture)
        yield


class Isolation:
    """Make it before the first test. Fixtures stay if the last run has erased the data within their scope."""

    def __init__(self, session: Any) -> None:
        self._session = session
        # Mocks and data that were made while modules were imported cannot be made again.
        self._lasting_mocks = len(mock._undo)
        journals = (ask(one, "POST", "requests/find", {"limit": 0}) for one in server.running)
        self._may_erase = not any(journal and journal["count"] for journal in journals)
        self._scopes = ["function"]  # of the fixtures that are being set up
        self._erased_in: set[str] = set()
        self._last: Any = None
        self._folder = os.getcwd()

    @contextlib.contextmanager
    def active(self) -> Iterator[None]:
        """A test that gives up may leave threads and open files behind. They must not keep Python from ending, fail
        the session with their errors, or turn to AWS once their mock has stopped."""
        plugins = self._session.config.pluginmanager
        with contextlib.ExitStack() as stack:
            plugins.register(self)
            stack.callback(plugins.unregister, self)
            stack.enter_context(wrapped("strata_storage.moto.original", "reset", self._note_reset))
            stack.enter_context(wrapped("threading", "Thread.start", _start_as_daemon))
            stack.enter_context(wrapped("threading", "excepthook", lambda *_: None))
            stack.enter_context(wrapped("sys", "unraisablehook", lambda *_: None))
            stack.enter_context(wrapped("socket", "getaddrinfo", http_hooks._resolve))
            stack.callback(_abandon_pools)
            gc.freeze()  # so that a collection after each run is quick
            stack.callback(gc.unfreeze)
            stack.callback(lambda: self.prepare(None, True, now()))
            yield

    def _note_reset(self, reset: Any, /, *arguments: Any, **keywords: Any) -> None:
        self._erased_in.add(self._scopes[-1])
        reset(*arguments, **keywords)

    @pytest.hookimpl(hookwrapper=True)
    def pytest_fixture_setup(self, fixturedef: Any) -> Iterator[None]:
        self._scopes.append(fixturedef.scope)
        yield
        self._scopes.pop()

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_call(self) -> Iterator[None]:
        mocks = len(mock._undo)
        yield
        if len(mock._undo) > mocks:  # the test may not have come to its stop()
            self._erased_in.clear()

    def prepare(self, item: Any, afresh: bool, deadline: float) -> None:
        """afresh: no fixture stays, as in a run of this test alone."""
        kept = None if afresh else self._kept_for(item)
        state = self._session._setupstate
        with _captured(self._session.config), time_limit(max(deadline - now(), 0) + CLEANUP_SECONDS):
            # A file that the last run has left open would be written during the next.
            sys.last_value = sys.last_traceback = None
            vars(sys).pop("last_exc", None)
            gc.collect()
            # After a test has given up, a fixture's clean-up may well miss something.
            for _ in list(state.stack):
                with contextlib.suppress(Exception, pytest.fail.Exception, pytest.skip.Exception, Hung):
                    state.teardown_exact(kept)
        if kept is None:
            os.chdir(self._folder)
            for _ in mock._undo[self._lasting_mocks:]:
                with contextlib.suppress(Exception):
                    mock.MockAWS().stop(remove_data=False)
            if self._may_erase:
                backends.reset()
        self._erased_in.clear()
        self._last = item

    def _kept_for(self, item: Any) -> Any:
        if "function" in self._erased_in or FRESH_FIXTURES & set(getattr(self._last, "fixturenames", ())):
            return item.parent
        return self._session if self._erased_in & {"class", "module"} else None
