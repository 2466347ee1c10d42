"""pytest's option --strata-fault-test. Every pytest run loads this, so fault_suite is imported only on request."""

import argparse
import importlib
import re
from collections.abc import Iterator
from typing import Any

import pytest

UNIT_SECONDS = {"": 1, "s": 1, "m": 60, "h": 3600}
BUDGET_SECONDS_MAX = 86400


def _seconds(text: str) -> float:
    found = re.fullmatch(r"(\d+(?:\.\d+)?)([smh]?)", text)
    seconds = float(found[1]) * UNIT_SECONDS[found[2]] if found else 0
    if not 0 < seconds <= BUDGET_SECONDS_MAX:
        raise argparse.ArgumentTypeError(f"'{text}' is no time such as 90s or 10m, up to 24h")
    return seconds


def pytest_addoption(parser: Any) -> None:
    group = parser.getgroup("strata")
    group.addoption("--strata-fault-test", action="store_true",
                    help="afterwards, rerun the tests that use storage with a cloud's faults; implies --strata-moto")
    group.addoption("--strata-fault-time", type=_seconds, default="2m", metavar="TIME",
                    help="the time for all those runs (default: 2m)")
    group.addoption("--strata-fault-accept", action="store_true",
                    help="as --strata-fault-test, and write the findings to the file of accepted ones")
    parser.addini("strata_fault_file", "the accepted findings of --strata-fault-test", default="strata-faults.txt")


def _add_implied(options: argparse.Namespace) -> None:
    if getattr(options, "strata_fault_test", False) or getattr(options, "strata_fault_accept", False):
        vars(options).setdefault("strata_moto_implied", not options.strata_moto)
        options.strata_fault_test = options.strata_moto = True


@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_load_initial_conftests(early_config: Any) -> Iterator[None]:
    _add_implied(early_config.known_args_namespace)
    yield


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config: Any) -> None:
    _add_implied(config.option)
    if not config.getoption("strata_fault_test", False):
        return
    if not hasattr(pytest, "version_tuple"):
        raise pytest.UsageError("--strata-fault-test needs pytest 7 or later")
    config.pluginmanager.register(importlib.import_module("strata_storage.fault_suite.plugin").SuitePlugin(config))
