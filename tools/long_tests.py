"""What a quick run leaves out: whole ctest cases, and single tests of Python files."""

import dataclasses
import fnmatch
import json
import pathlib
import re
import sys
import tomllib
from collections.abc import Mapping
from typing import Any

from run_unittest import LEAVE_OUT


@dataclasses.dataclass(frozen=True)
class LongTests:
    cases: set[str] = dataclasses.field(default_factory=set)
    parts: dict[str, list[str]] = dataclasses.field(default_factory=dict)  # patterns, by the path of their file
    run_with: str = "--full"  # the option of ./dev test that runs them

    def ctest_options(self) -> list[str]:
        return ["-E", "^(" + "|".join(map(re.escape, sorted(self.cases))) + ")$"] if self.cases else []

    def environment(self) -> dict[str, str]:
        return {LEAVE_OUT: json.dumps(self.parts)}


def python_file(case: Mapping[str, Any]) -> str | None:
    command = case.get("command", [])
    return command[2] if len(command) > 2 and command[1].endswith("/run_unittest.py") else None


def long_tests(file: pathlib.Path, cases: Mapping[str, Mapping[str, Any]]) -> LongTests:
    """cases: what ctest says of each case, by its name."""
    listing = tomllib.loads(file.read_text())
    long = LongTests(run_with=listing.get("run_with", LongTests.run_with))
    for entry in listing.get("long", []):
        if not entry.get("reason") or not isinstance(entry.get("tests"), list):
            sys.exit(f"{file}: an entry needs a list of tests and a reason: {entry}")
        for pattern in entry["tests"]:
            case, _, test = pattern.rpartition("/")
            if whole := fnmatch.filter(cases, pattern):
                long.cases.update(whole)
            elif path := python_file(cases.get(case, {})):
                long.parts.setdefault(path, []).append(test)
            else:
                sys.exit(f"{file}: {pattern} names no test")
    return long
