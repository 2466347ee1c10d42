"""pytest finds these by itself once the package is installed.

strata            an Emulator in its state after --init; during this test the process's clients are led to it
strata_temporary  the same, but a server of this test alone
strata_arguments  more of `strata serve` for both: define a fixture of this name
strata_state      data with which both begin, loaded once for each server: define a fixture of this name
strata_s3         the server of the session, which is empty when the session begins: endpoint, access_key,
                  secret_key, region
strata_bucket     a new bucket for this test: its name
strata_volume     a new volume of 1 GiB for this test: its NBD URI
strata_gcs        the address of Cloud Storage's API, which is in STORAGE_EMULATOR_HOST during this test
strata_azure      a connection string for Azure's blobs
strata_crash_test a function that runs a workload and checks the states that power cuts may leave

The marker strata_fault_test runs a test once for each fault that a cloud may give.
"""

import contextlib
import itertools
import os
from collections.abc import Callable, Iterator, Sequence
from typing import Optional

import pytest

from strata_storage.clients import connection_string
from strata_storage.crash import CrashResult, crash_test
from strata_storage.emulator import Emulator
from strata_storage.prepared import Prepared, Source
from strata_storage.refusals import GOOGLE_NO_BACKGROUND_REQUESTS, google_refused
from strata_storage.server import Server

EMULATORS_MAX = 4
AZURE_SWITCHES = ("--azure-hns", "--azure-versioning", "--oauth")
_numbers = itertools.count(1)


def pytest_addoption(pluginmanager: "pytest.PytestPluginManager") -> None:  # pytest 6 lacks the name
    # Plugins of their own, so that their options are added once even if a conftest.py imports all of this module.
    pluginmanager.import_plugin("strata_storage.moto_option")
    pluginmanager.import_plugin("strata_storage.fault_option")
    pluginmanager.import_plugin("strata_storage.fault_marker")
    pluginmanager.import_plugin("strata_storage.ignored_summary")
    pluginmanager.import_plugin("strata_storage.would_fail_summary")


def _words(strata_arguments: Sequence[str]) -> tuple[str, ...]:
    if isinstance(strata_arguments, str):
        raise TypeError('strata_arguments is a list, as in ["--buckets", "photos"]')
    return tuple(map(os.fspath, strata_arguments))


class _Emulators:
    """The running emulators of this process by their arguments, the one that was used longest ago first."""

    def __init__(self) -> None:
        self._running: dict[tuple[str, ...], Prepared] = {}

    def fresh(self, arguments: tuple[str, ...], source: Optional[Source] = None) -> Emulator:
        prepared = self._running.pop(arguments, None)
        if prepared is None:
            self.keep(EMULATORS_MAX - 1)
            prepared = Prepared(Emulator(*arguments).__enter__())
        # One that cannot be reset is stopped, so that one test's damage does not fail all later ones.
        with contextlib.ExitStack() as unless_reset:
            unless_reset.push(prepared.emulator)
            prepared.begin_test(source)
            unless_reset.pop_all()
        self._running[arguments] = prepared
        return prepared.emulator

    def keep(self, count: int) -> None:
        while len(self._running) > count:
            self._running.pop(next(iter(self._running))).emulator.__exit__()


@pytest.fixture(scope="session")
def _strata_emulators() -> Iterator[_Emulators]:
    emulators = _Emulators()
    yield emulators
    emulators.keep(0)


@pytest.fixture(scope="session")
def strata_arguments() -> Sequence[str]:
    """More of `strata serve` for the fixture strata. Define your own, such as ["--init", "tests/strata.toml"]."""
    return ()


@pytest.fixture(scope="session")
def strata_state() -> Optional[Source]:
    """Data for the fixture strata. Define your own, which returns a function that takes the Emulator and loads the
    data, or the path of a state's file. The same function or file is loaded only once."""
    return None


@pytest.fixture
def strata(_strata_emulators: _Emulators, strata_arguments: Sequence[str],
           strata_state: Optional[Source]) -> Iterator[Emulator]:
    """S3, GCS and Azure in their state after --init, with clients, faults, a journal, a clock and a bill."""
    emulator = _strata_emulators.fresh(_words(strata_arguments), strata_state)
    with emulator.exported():
        yield emulator


@pytest.fixture
def strata_temporary(strata_arguments: Sequence[str], strata_state: Optional[Source]) -> Iterator[Emulator]:
    """As strata, but started for this test and stopped after it, so that no earlier test's thread can reach it."""
    with Emulator("--temporary", *_words(strata_arguments)) as emulator:
        Prepared(emulator).begin_test(strata_state)
        with emulator.exported():
            yield emulator


@pytest.fixture(scope="session")
def strata_s3() -> Iterator[Server]:
    with Server("--replicas", "1") as server:
        yield server


@pytest.fixture
def strata_bucket(strata_s3: Server) -> str:
    name = f"test-{next(_numbers)}"
    strata_s3.run("bucket", "create", name)
    return name


@pytest.fixture
def strata_volume(strata_s3: Server, request: "pytest.FixtureRequest") -> Iterator[str]:
    """An indirect parameter is a list of options for `volume create`, such as ["--sector-size", "4096"]."""
    name = f"test-{next(_numbers)}"
    strata_s3.run("volume", "create", name, "1G", *getattr(request, "param", ()))
    yield f"nbd://{strata_s3.nbd_address}/{name}"
    strata_s3.run("volume", "delete", name)


@pytest.fixture(scope="session")
def _strata_session_clouds() -> Iterator[Server]:
    """Not the server of strata_s3: here Google's clients need no credentials."""
    with Server("--replicas", "1", "--gcs-clients", "local") as server:
        yield server


@pytest.fixture
def _strata_clouds(strata_arguments: Sequence[str], request: "pytest.FixtureRequest") -> Server:
    """The session's server takes no arguments, so with one of Azure's switches this is the server of strata."""
    switched = any(str(word).partition("=")[0] in AZURE_SWITCHES for word in strata_arguments)
    server: Server = request.getfixturevalue("strata" if switched else "_strata_session_clouds")
    return server


@pytest.fixture
def strata_gcs(_strata_clouds: Server, monkeypatch: pytest.MonkeyPatch) -> Iterator[str]:
    address = "http://" + _strata_clouds.listeners["gcs"]
    with google_refused():
        monkeypatch.setenv("STORAGE_EMULATOR_HOST", address)
        monkeypatch.setenv(GOOGLE_NO_BACKGROUND_REQUESTS, "true")
        yield address


@pytest.fixture
def strata_azure(_strata_clouds: Server) -> str:
    return connection_string(_strata_clouds)


@pytest.fixture
def strata_crash_test() -> Callable[..., CrashResult]:
    """strata_crash_test(run, check, setup=..., fs=..., states=...) fails the test if a crash state fails the check."""
    return crash_test
