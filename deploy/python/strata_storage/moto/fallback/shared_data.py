"""Data that outlives a test is not copied between Strata and moto. What made it runs again: the calls at import, the
fixtures of wider scopes, and earlier tests."""

import contextlib
import copy
import functools
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import pytest

from strata_storage.moto import backends, botocore_hooks, mock_aws, notes, trace_needs
from strata_storage.moto.fallback.attempt import Attempt
from strata_storage.moto.notes import Note
from strata_storage.patches import wrapped

FAILURES = (Exception, pytest.fail.Exception, pytest.skip.Exception)


class Writer(NamedTuple):
    """An earlier test whose data has not been erased."""

    item: Any
    on_moto: bool


def file_of(item: Any) -> str:
    return str(item.nodeid.partition("::")[0])


class SharedData:
    def __init__(self) -> None:
        self.writers: list[Writer] = []
        self.lacks_writers = False  # the data of some is not where the tests now run
        self.obstacle = ""  # why the data cannot be made again
        self._calls_at_import: list[Callable[[], Any]] = []
        self._live_fixtures: dict[Any, Any] = {}  # those that have used the data, with their requests
        self._fixture_notes: dict[Any, dict[Note, str]] = {}

    def recording_imports(self) -> "contextlib.AbstractContextManager[None]":
        return wrapped("botocore.client", "BaseClient._make_api_call", self._record)

    def _record(self, call: Any, client: Any, operation: str, parameters: dict[str, Any]) -> Any:
        is_mocked = botocore_hooks._is_mocked(client._endpoint, client.meta.endpoint_url)
        if operation.startswith(trace_needs.READS) or not is_mocked:
            return call(client, operation, parameters)
        if Note.ERASED in notes.take():
            self._forget()
        again = {name: value if name == "Body" else copy.deepcopy(value) for name, value in parameters.items()}
        if hasattr(body := again.get("Body", b""), "seek"):
            start, again["Body"] = body.tell(), body.read()
            body.seek(start)
        result = call(client, operation, parameters)
        self._calls_at_import.append(functools.partial(call, client, operation, again))
        if parameters.keys() & {"UploadId", "VersionId", "ReceiptHandle", "SubscriptionArn"}:
            self.obstacle = f"{operation} was called at import, with an id that moto would not know"
        return result

    def end_imports(self) -> None:
        backends.read_trace()
        noted = notes.take()
        if Note.ERASED in noted:
            self._forget()
        if Note.WROTE in noted and not self._calls_at_import:
            self.obstacle = "data was made at import, outside botocore or a mock"

    def _forget(self) -> None:
        self.writers, self._calls_at_import, self.lacks_writers, self.obstacle = [], [], False, ""

    @contextlib.contextmanager
    def wide_fixture(self, fixture: Any, request: Any) -> Iterator[None]:
        """Around its set-up. What it writes is its own; the rest also counts for the test."""
        backends.read_trace()
        of_test = notes.take()
        yield
        backends.read_trace()
        noted = notes.take()
        if noted:
            self._live_fixtures[fixture] = request
            fixture.addfinalizer(lambda: self._live_fixtures.pop(fixture, None))
            self._fixture_notes.setdefault(fixture, {}).update(noted)
        if Note.ERASED in of_test:
            noted.pop(Note.INHERITED, None)
        for note, text in {**noted, Note.WROTE: "", **of_test}.items():
            notes.put(note, text)

    def noted_by_fixtures(self, item: Any) -> dict[Note, str]:
        """What the test's wider fixtures needed when they were set up for an earlier test."""
        known = getattr(getattr(item, "_fixtureinfo", None), "name2fixturedefs", {})
        return {note: text for fixtures in known.values() if fixtures
                for note, text in self._fixture_notes.get(fixtures[-1], {}).items()
                if note in (*notes.NEEDS, Note.NEEDS_STRATA)}

    def end_test(self, last: Attempt, needs_moto: bool) -> None:
        if last.noted(Note.ERASED):
            self._forget()
        if last.noted(Note.WROTE):
            self.writers.append(Writer(last.item, needs_moto))

    def switch(self, item: Any, to_moto: bool, earlier: list[Any]) -> None:
        """Leaves only the data of the imports. The caller then runs the earlier tests."""
        if self._live_fixtures or earlier:
            self._tear_down(item)
        self.erase(to_moto)
        self.lacks_writers = len(earlier) < len(self.writers)

    def has_live_fixtures(self) -> bool:
        return bool(self._live_fixtures)

    def erase(self, to_moto: bool) -> None:
        backends.switch(to_moto)
        if self._calls_at_import:
            mock_aws()(self._repeat_imports, reset=False, remove_data=False)()
        backends.read_trace()

    def _repeat_imports(self) -> None:
        for call in self._calls_at_import:
            with contextlib.suppress(Exception):  # the test that misses its result fails
                call()

    def _tear_down(self, item: Any) -> None:
        """Fixtures of the session stay if they have not used the data. Errors do not count: these fixtures will be set
        up and torn down again."""
        capture = item.config.pluginmanager.getplugin("capturemanager")
        with capture.item_capture("setup", item) if capture else contextlib.nullcontext():
            with contextlib.suppress(*FAILURES):
                item.session._setupstate.teardown_exact(item.session)
            while self._live_fixtures:
                fixture, request = self._live_fixtures.popitem()
                with contextlib.suppress(*FAILURES):
                    fixture.finish(request)
