"""What a quick run leaves out: whole ctest cases, and single tests of Python files."""

import dataclasses
import fnmatch
import json
import pathlib
import sys
import tomllib
from collections.abc import Collection, Mapping
from typing import Any

from run_unittest import LEAVE_OUT


@dataclasses.dataclass(frozen=True)
class LongTests:
    cases: set[str] = dataclasses.field(default_factory=set)
    parts: dict[str, list[str]] = dataclasses.field(default_factory=dict)  # patterns, by the path of their file
    run_with: str = "--full"  # the option of ./dev test that runs them

    def environment(self) -> dict[str, str]:
        return {LEAVE_OUT: json.dumps(self.parts)}


def python_file(case: Mapping[str, Any]) -> str | None:
    command = case.get("command", [])
    return command[2] if len(command) > 2 and command[1].endswith("/run_unittest.py") else None


def long_tests(file: pathlib.Path, cases: Mapping[str, Mapping[str, Any]], kept: Collection[str] = (),
               all_built: bool = True) -> LongTests:
    """cases: what ctest says of each case, by its name. kept: the names of the groups that run all the same."""
    listing = tomllib.loads(file.read_text())
    long = LongTests(run_with=listing.get("run_with", LongTests.run_with))
    groups = [entry["name"] for entry in listing.get("long", []) if "name" in entry]
    if unknown := set(kept) - set(groups):
        sys.exit(f"{file} has no group {', '.join(sorted(unknown))}; it has {', '.join(groups)}")
    for entry in listing.get("long", []):
        if entry.get("name") in kept:
            continue
        if not entry.get("reason") or not isinstance(entry.get("tests"), list):
            sys.exit(f"{file}: an entry needs a list of tests and a reason: {entry}")
        staying = {pattern: fnmatch.filter(cases, pattern) for pattern in entry.get("except", [])}
        if all_built and (stale := [pattern for pattern, names in staying.items() if not names]):
            sys.exit(f"{file}: {stale[0]} names no test")
        for pattern in entry["tests"]:
            case, _, test = pattern.rpartition("/")
            if whole := fnmatch.filter(cases, pattern):
                long.cases.update(set(whole).difference(*staying.values()))
            elif path := python_file(cases.get(case, {})):
                long.parts.setdefault(path, []).append(test)
            elif all_built:
                sys.exit(f"{file}: {pattern} names no test")
    return long
