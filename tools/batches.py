"""Joins ctest cases of one GoogleTest each into batches that share a process. Starting the program takes longer
than most tests do, above all under a sanitizer."""

import collections
import json
import pathlib
from collections.abc import Mapping
from typing import Any

FILTER = "--gtest_filter="
TIMEOUT_FACTOR = 3  # a batch may take this many times as long as one of its tests

Case = Mapping[str, Any]  # as in `ctest --show-only=json-v1`


def tests_of(case: Case) -> list[str]:
    """The GoogleTests that its command names."""
    return [test for word in case.get("command", []) if word.startswith(FILTER)
            for test in word.removeprefix(FILTER).split(":")]


def without_filter(case: Case) -> list[str]:
    return [word for word in case["command"] if not word.startswith(FILTER)]


def joined(cases: list[Case], number: int) -> Case:
    command = without_filter(cases[0])
    return {"name": f"{pathlib.Path(command[0]).name}.batch{number}",
            "command": [*command, FILTER + ":".join(test for case in cases for test in tests_of(case))],
            # The expression would make ctest skip the whole batch for one test, even if the program then fails.
            "properties": [{**one, "value": one["value"] * TIMEOUT_FACTOR} if one["name"] == "TIMEOUT" else one
                           for one in cases[0]["properties"] if one["name"] != "SKIP_REGULAR_EXPRESSION"]}


def batched(cases: list[Case], size: int) -> list[Case]:
    alike = collections.defaultdict(list)
    for case in filter(tests_of, cases):
        settings = [one for one in case["properties"] if one["name"] != "DEF_SOURCE_LINE"]  # of newer CMakes
        alike[json.dumps([without_filter(case), settings])].append(case)
    batches = []
    for group in alike.values():
        count = -(-len(group) // size)
        batches += [group[first::count] for first in range(count)]  # slow tests are often neighbours
    return [case for case in cases if not tests_of(case)] + [joined(one, n) for n, one in enumerate(batches, 1)]


def quoted(value: object) -> str:
    return f"[==[{';'.join(value) if isinstance(value, list) else value}]==]"


def declaration(case: Case) -> str:
    name = quoted(case["name"])
    command = " ".join(map(quoted, case.get("command", ["NOT_AVAILABLE"])))  # ctest lists none if it is not built
    properties = " ".join(f"{one['name']} {quoted(one['value'])}" for one in case["properties"])
    return f"add_test({name} {command})\nset_tests_properties({name} PROPERTIES {properties})\n"


def write_batches(folder: pathlib.Path, cases: list[Case], size: int | None) -> None:
    """Makes a folder in which ctest runs the same tests, up to `size` in a process."""
    folder.mkdir(exist_ok=True)
    (folder / "CTestTestfile.cmake").write_text("".join(map(declaration, batched(cases, size) if size else cases)))
