"""Adds to the file of pytest's --junitxml, without changing pytest's own counts or its list for --last-failed."""

from typing import Any

import pytest
from _pytest.junitxml import xml_key

CLASS_NAME = "strata-fault-test"


def add_case(config: Any, name: str, failure: str) -> None:
    """With an empty failure, the case passes."""
    if (writer := config.stash.get(xml_key, None)) is None:
        return
    node, location = f"{CLASS_NAME}::{name.replace('::', '.')}", (CLASS_NAME, None, name)
    for report in (pytest.TestReport(node, location, {}, "failed" if failure else "passed", failure, "call"),
                   pytest.TestReport(node, location, {}, "passed", None, "teardown")):
        writer.pytest_runtest_logreport(report)
