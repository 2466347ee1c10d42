"""run_unittest.py FILE [ARGUMENTS]: runs a test file as its own program, and then prints the result of each of its
tests in GoogleTest's format, which tools/report.py reads. It leaves out the tests that a quick run names for it."""

import fnmatch
import json
import os
import pathlib
import runpy
import shutil
import sys
import time
import unittest
from collections.abc import Iterator
from typing import Any

# In JSON: for the path of a file, patterns of the tests to leave out, such as "Class.test_*".
LEAVE_OUT = "STRATA_TEST_LEAVE_OUT"
# Debian's packages bring these, and tools/conda/packages.txt does not.
OPTIONAL_PROGRAMS = ("nbdcopy", "nbdinfo", "qemu-img", "qemu-io", "qemu-nbd", "valgrind", "s3fs", "protoc")
OPTIONAL_MODULES = ("grpc", "google")


def skip_without_program(event: str, arguments: tuple[Any, ...]) -> None:
    """An audit hook: a test that starts one of them is skipped if it is missing."""
    if event == "subprocess.Popen" and arguments[0] in OPTIONAL_PROGRAMS and not shutil.which(arguments[0]):
        raise unittest.SkipTest(f"{arguments[0]} is not installed")


def tests_of(suite: Any) -> Iterator[unittest.TestCase]:
    if isinstance(suite, unittest.TestSuite):
        for part in suite:
            yield from tests_of(part)
    else:
        yield suite


def without(tests: list[unittest.TestCase], patterns: list[str]) -> list[unittest.TestCase]:
    for pattern in patterns:
        kept = [test for test in tests if not fnmatch.fnmatchcase(test.id().removeprefix("__main__."), pattern)]
        if len(kept) == len(tests):
            sys.exit(f"{pattern} is listed as a long test, and there is no such test")
        tests = kept
    return tests


def scope_of(test: Any) -> str:
    """The test that a subtest belongs to, or the class or module that a fixture belongs to."""
    name = getattr(test, "test_case", test).id()
    return str(name.partition(" (")[2].removesuffix(")") or name)  # "setUpClass (module.Class)"


class TimedResult(unittest.TextTestResult):
    def __init__(self, *arguments: Any, **keywords: Any) -> None:
        super().__init__(*arguments, **keywords)
        self.milliseconds: dict[str, int] = {}
        self.last_end = time.monotonic()

    def stopTest(self, test: unittest.TestCase) -> None:  # noqa: N802
        """A test's time includes the fixtures of its class that ran just before it."""
        super().stopTest(test)
        began, self.last_end = self.last_end, time.monotonic()
        self.milliseconds[test.id()] = int(1000 * (self.last_end - began))


def lines_for(name: str, result: TimedResult) -> str:
    def concerns(test: Any) -> bool:
        return f"{name}.".startswith(scope_of(test) + ".")

    failed = [test for test, _ in result.failures + result.errors] + result.unexpectedSuccesses
    skipped = result.skipped + [(test, "it is expected to fail") for test, _ in result.expectedFailures]
    reasons = [" ".join(reason.split()) for test, reason in skipped if concerns(test)]
    short = name.removeprefix("__main__.")
    if any(map(concerns, failed)):
        end = "[  FAILED  ]"
    elif reasons:
        end = f"{short}: Skipped\n{reasons[0]}\n[  SKIPPED ]"
    else:
        end = "[       OK ]"
    return f"[ RUN      ] {short}\n{end} {short} ({result.milliseconds.get(name, 0)} ms)\n"


class Runner(unittest.TextTestRunner):
    resultclass: Any = TimedResult

    def run(self, test: Any) -> Any:
        tests = without(list(tests_of(test)), json.loads(os.environ.get(LEAVE_OUT, "{}")).get(sys.argv[0], []))
        if not tests:
            sys.exit("no test was found")
        result: Any = super().run(unittest.TestSuite(tests))
        sys.stderr.write("".join(lines_for(one.id(), result) for one in tests))
        return result


def main() -> None:
    del sys.argv[0]
    sys.path[0] = str(pathlib.Path(sys.argv[0]).resolve().parent)
    setattr(unittest.runner, "TextTestRunner", Runner)  # the default of unittest.main()
    if not all(map(shutil.which, OPTIONAL_PROGRAMS)):
        sys.addaudithook(skip_without_program)
    try:
        runpy.run_path(sys.argv[0], run_name="__main__")
    except (unittest.SkipTest, ModuleNotFoundError) as error:
        if isinstance(error, ModuleNotFoundError) and error.name not in OPTIONAL_MODULES:
            raise
        print(f"[ RUN      ] all\nall: Skipped\n{error}\n[  SKIPPED ] all")
        return
    sys.exit(f"{sys.argv[0]} ended without calling unittest.main()")


if __name__ == "__main__":
    main()
