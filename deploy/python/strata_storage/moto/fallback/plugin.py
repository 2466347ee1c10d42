"""Decides where each test runs, and which of its runs is reported."""

import collections
import contextlib
from collections.abc import Generator, Iterator
from typing import Any, Optional

import pytest

from strata_storage.moto import backends, notes, original
from strata_storage.moto.fallback import own_features, summary
from strata_storage.moto.fallback.attempt import Attempt
from strata_storage.moto.fallback.leftovers import Leftovers
from strata_storage.moto.fallback.shared_data import SharedData, file_of
from strata_storage.moto.notes import Note
from strata_storage.moto_option import MARKER
from strata_storage.patches import wrapped
from strata_storage.would_fail_summary import PROPERTY as WOULD_FAIL

# These keep the time linear in the number of tests.
REPEATS_PER_FILE_MAX = 30  # of earlier tests; after more, the rest of the file stays on moto
VAIN_REPEATS_MAX = 2  # how often the tests of all earlier files are repeated without mending a failure


def _marked(item: Any) -> Optional[str]:
    marker = item.get_closest_marker(MARKER)
    return None if marker is None else str(marker.args[0]) if len(marker.args) == 1 else ""


class Fallback:
    def __init__(self, undo: contextlib.ExitStack) -> None:
        undo.enter_context(notes.shared())
        undo.enter_context(own_features.watched())
        undo.enter_context(wrapped("_pytest.runner", "SetupState.teardown_exact", self._tear_down))
        self._leftovers = Leftovers(undo)
        self._data = SharedData()
        self._imports = undo.enter_context(contextlib.ExitStack())
        self._imports.enter_context(self._data.recording_imports())
        self._imports.callback(self._data.end_imports)
        self._attempt: Optional[Attempt] = None
        self._kept_fixtures = False
        self._repeats: collections.Counter[str] = collections.Counter()  # by file
        self._vain_repeats = 0
        self._mode = "all"

    def pytest_configure(self, config: Any) -> None:
        config.pluginmanager.register(summary.Summary())
        wants_failures = config.getoption("usepdb", False) or config.getoption("strata_moto_strict", False)
        self._mode = config.getoption("strata_moto_fallback") or ("needs" if wants_failures else "all")

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtestloop(self) -> Iterator[None]:
        yield
        notes.put(Note.WATCHED, False)
        notes.put(Note.MAY_MOVE, False)
        if notes.get(Note.ON_MOTO) and not self._data.has_live_fixtures():  # another plugin may go on with the tests
            self._data.erase(to_moto=False)

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_setup(self, item: Any) -> None:
        if _marked(item) not in (None, "moto", "strata"):
            pytest.fail(f'the marker {MARKER} takes "moto" or "strata"', pytrace=False)
        if _marked(item) == "moto" and (obstacle := self._obstacle(item)):
            pytest.fail(f"this test is marked for moto, but {obstacle}", pytrace=False)

    @pytest.hookimpl(hookwrapper=True)
    def pytest_fixture_setup(self, fixturedef: Any, request: Any) -> Generator[None, Any, None]:
        if fixturedef.scope == "function":
            yield
            return
        with self._data.wide_fixture(fixturedef, request):
            outcome = yield
        if outcome.excinfo is None:
            self._leftovers.keep()

    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_runtest_protocol(self, item: Any, nextitem: Any) -> Generator[None, Any, None]:
        """The outermost wrapper, so that to other plugins each attempt is a whole run, with a time limit of its own."""
        if self._attempt is not None:
            yield
            return
        self._imports.close()
        notes.put(Note.WATCHED)
        reason = self._reason_to_begin_on_moto(item)
        self._leftovers.begin_test()
        if bool(reason) != bool(notes.get(Note.ON_MOTO)):
            self._switch(item, to_moto=bool(reason))
        may_move = not reason and not self._obstacle(item)
        with self._running(Attempt(item, is_first=True, may_move=may_move)) as first:
            outcome = yield
        (first if outcome.excinfo else self._settle(first, nextitem, reason)).publish()

    def _obstacle(self, item: Any) -> str:
        """Why the test cannot run on moto, as far as that is known before it runs."""
        if _marked(item) == "strata":
            return "it is marked for Strata"
        if item.get_closest_marker(own_features.FAULT_MARKER):
            return "it uses Strata's faults"
        if feature := self._data.noted_by_fixtures(item).get(Note.NEEDS_STRATA):
            return f"it uses Strata's {feature}"
        if getattr(backends._emulator, "reset_state", None):
            return "it uses Strata's saved states"
        if not original.is_installed():
            return "moto 5 is not installed"
        if int(pytest.__version__.partition(".")[0]) < 7:
            return "that takes pytest 7"
        if self._mode == "none" and _marked(item) != "moto":
            return "--strata-moto-fallback is none"
        return self._data.obstacle

    def _reason_to_begin_on_moto(self, item: Any) -> str:
        if self._obstacle(item):
            return ""
        if _marked(item) == "moto":
            return f"marked {MARKER}: " + item.get_closest_marker(MARKER).kwargs.get("reason", "moto")
        if of_fixtures := self._data.noted_by_fixtures(item):
            return of_fixtures[min(of_fixtures)]
        if notes.get(Note.ON_MOTO) and self._data.writers and self._repeats[file_of(item)] > REPEATS_PER_FILE_MAX:
            return "it shares its data with many earlier tests, and that data is on moto"
        return ""

    def _moves(self, attempt: Attempt) -> bool:
        if not attempt.may_move or attempt.noted(Note.NEEDS_STRATA):
            return False
        is_strict = attempt.noted(Note.STRICT)
        if is_strict and attempt.rejection():
            return False
        moves_failures = self._mode == "all" and not is_strict
        is_suspect = self._misses_data(attempt) or (moves_failures and attempt.noted(Note.USED_STRATA))
        return bool(attempt.need() or (is_suspect and attempt.failure()))

    def _misses_data(self, attempt: Attempt) -> bool:
        return self._data.lacks_writers and bool(attempt.noted(Note.INHERITED))

    def _tear_down(self, tear_down: Any, state: Any, /, *arguments: Any, **keywords: Any) -> None:
        """A test that will run again keeps its wider fixtures, also if it is their last."""
        attempt = self._attempt
        if attempt is not None and attempt.may_move:
            if attempt.failure():
                backends.read_trace()
            if self._moves(attempt):
                self._kept_fixtures = True
                arguments, keywords = (attempt.item.parent,), {}
        tear_down(state, *arguments, **keywords)

    def _settle(self, first: Attempt, following: Any, reason: str) -> Attempt:
        """Makes the further attempts, and returns the one to report."""
        item, last, name = first.item, first, summary.NEED
        if self._moves(first) and not first.need():
            gap = "without the data of earlier tests: " if self._misses_data(first) else ""
            name, reason = summary.FAILURE, gap + first.failure()
            # A test that any second run mends would pass on moto too.
            last = self._again(first, following, to_moto=False, may_move=True)
            if not last.failure():
                first.fail(f"{first.failure()}\nA second run on Strata did not fail, so the test did not run on moto.")
        if self._moves(last) and (last is first or last.failure()):
            reason = first.need() or reason
            last = self._again(last, following, to_moto=True)
        elif self._kept_fixtures:  # it was repeated with success, or its tear-down has used Strata's
            with contextlib.suppress(Exception):
                item.session._setupstate.teardown_exact(following)
        feature = last.noted(Note.NEEDS_STRATA)
        if last.on_moto and feature and _marked(item) == "moto":
            last.fail(f"this test is marked for moto, but it uses Strata's {feature}")
        elif last.on_moto and feature:
            last = self._again(last, following, to_moto=False)
        elif last.on_moto and last.failure() and self._misses_data(last) and self._vain_repeats < VAIN_REPEATS_MAX:
            last = self._again(last, following, to_moto=True, all_files=True)
            self._vain_repeats += not last.passed()
        reported = first if name == summary.FAILURE and not (last.on_moto and last.passed()) else last
        if reported.on_moto:
            reported.add_property(name, reason)
            if reported.passed() and first.rejection():
                reported.add_property(WOULD_FAIL, first.rejection() + "; the test passed only on moto")
        else:
            self._fail_for_need(reported, feature)
        if reported.passed() and self._misses_data(reported):
            reported.add_property(summary.GAP, "it was left behind in a change between Strata and moto")
        self._data.end_test(last, needs_moto=reported.on_moto)
        return reported

    def _fail_for_need(self, attempt: Attempt, feature: str) -> None:
        """A test that was written for Strata may expect a refusal."""
        is_for_strata = feature or _marked(attempt.item) == "strata"
        need = attempt.noted(Note.WRONG) or ("" if is_for_strata else attempt.noted(Note.REFUSED))
        obstacle = f"it uses Strata's {feature}" if feature else self._obstacle(attempt.item)
        if not obstacle and attempt.rejection():
            return
        if need or (attempt.need() and attempt.failure() and not is_for_strata):
            attempt.fail(f"NeedsMoto: {need or attempt.need()}. The test did not run on moto, since {obstacle}.")

    @contextlib.contextmanager
    def _running(self, attempt: Attempt) -> Iterator[Attempt]:
        self._attempt, self._kept_fixtures = attempt, False
        self._leftovers.keep()
        try:
            with attempt.running():
                for note, text in self._data.noted_by_fixtures(attempt.item).items():
                    notes.put(note, text)
                yield attempt
        finally:
            self._attempt = None

    def _run(self, item: Any, following: Any, may_move: bool = False) -> Attempt:
        with self._running(Attempt(item, may_move=may_move)) as attempt:
            item.config.hook.pytest_runtest_protocol(item=item, nextitem=following)
        return attempt

    def _again(self, before: Attempt, following: Any, to_moto: bool, all_files: bool = False,
               may_move: bool = False) -> Attempt:
        if before.failure():
            self._leftovers.abandon()
        if before.noted(Note.ERASED) and not before.noted(Note.INHERITED):
            self._data.writers.clear()
        self._switch(before.item, to_moto, all_files)
        return self._run(before.item, following, may_move)

    def _switch(self, item: Any, to_moto: bool, all_files: bool = False) -> None:
        earlier = [writer.item for writer in self._data.writers
                   if (all_files or file_of(writer.item) == file_of(item)) and (to_moto or not writer.on_moto)
                   and not writer.item.get_closest_marker(own_features.FAULT_MARKER)]
        self._data.switch(item, to_moto, earlier)
        self._repeats[file_of(item)] += len(earlier)
        for one, following in zip(earlier, [*earlier[1:], item]):
            self._run(one, following)
