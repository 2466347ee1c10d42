"""pytest's option --strata-moto: a suite that was written for moto uses Strata.

Every pytest run loads this, so strata_storage.moto, which wraps HTTP libraries, is imported only on request."""

import contextlib
import importlib
from typing import Any

import pytest

HELP = "use Strata for moto's mock_aws, ThreadedMotoServer and moto_server"
FALLBACK_HELP = ("which tests run again on moto: all (the default) that need it or fail on Strata, only those with "
                 "known needs, or none")
MARKER = "strata_backend"
_substituted: set[Any] = set()  # pytest's Config objects


def pytest_addoption(parser: Any) -> None:
    parser.getgroup("strata").addoption("--strata-moto", action="store_true", help=HELP)
    parser.getgroup("strata").addoption("--strata-moto-fallback", choices=("all", "needs", "none"), help=FALLBACK_HELP)


def _substitute(config: Any) -> None:
    if config in _substituted:
        return
    _substituted.add(config)
    stack = contextlib.ExitStack()
    config.add_cleanup(stack.close)
    stack.enter_context(importlib.import_module("strata_storage.moto.substitute").substituted())
    stack.enter_context(importlib.import_module("strata_storage.moto.model_cache").used())
    config.pluginmanager.register(importlib.import_module("strata_storage.moto.fallback.plugin").Fallback(stack))


@pytest.hookimpl(tryfirst=True)
def pytest_load_initial_conftests(early_config: Any) -> None:
    if early_config.known_args_namespace.strata_moto:
        _substitute(early_config)


def pytest_configure(config: Any) -> None:
    config.addinivalue_line("markers", f'{MARKER}(name, reason=...): under --strata-moto, run on "moto" or "strata"')
    if config.getoption("strata_moto", False):  # for a plugin that a conftest.py has named
        _substitute(config)


def pytest_report_header(config: Any) -> list[str]:
    if config not in _substituted:
        return []
    services = importlib.import_module("strata_storage.moto.backends").strata_services()
    return ["strata: serves " + ", ".join(services) + " in place of moto"]


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: Any) -> None:
    """Starts the server before a fixture can fake the filesystem or subprocess."""
    if item.config in _substituted:
        importlib.import_module("strata_storage.moto").emulator()
