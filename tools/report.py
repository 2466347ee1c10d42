"""Runs ctest and judges the run test by test. A ctest case may hold many tests: their results are read from its output,
in GoogleTest's format. The last line is 'N passed, N failed, N skipped'."""

import argparse
import collections
import dataclasses
import fnmatch
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time
import tomllib
import xml.etree.ElementTree as tree
from collections.abc import Iterator
from typing import Any, Literal

from batches import tests_of, write_batches
from long_tests import LongTests, long_tests
from progress import Progress, expected_seconds

ALLOWED = pathlib.Path(__file__).resolve().parents[1] / "tests/allowed_skips.toml"
# Labels of the cases that a plain run leaves out, and the option of ./dev test that runs them.
LONG = {"guest": "--guests", "ceph_long": "--ceph"}
OUTPUT_BYTES_MAX = 1 << 28  # by default ctest keeps 1 KiB of a case that passed
SHOWN_CASES_MAX, SHOWN_LINES_MAX = 10, 80
EXTRA_JOBS = 2  # added to the number of cores, since tests often wait for flushes, starts and timers
BEGIN = "[ RUN      ] "


@dataclasses.dataclass(frozen=True)
class Result:
    name: str
    state: Literal["passed", "failed", "skipped"]
    reason: str = ""


def tests_in(case: str, output: str, in_batch: bool = False) -> Iterator[Result]:
    # A GoogleTest that is a case of its own, or part of a batch, needs no second name.
    prefix = "" if "Note: Google Test filter" in output and (in_batch or output.count(BEGIN) == 1) else case + "/"
    for part in output.split(BEGIN)[1:]:
        name = part.partition("\n")[0]
        end = re.search(rf"\[ +(OK|SKIPPED|FAILED) +\] {re.escape(name)}\b", part)
        if end is None:
            yield Result(prefix + name, "failed", "it did not finish")
        elif end[1] == "SKIPPED":
            yield Result(prefix + name, "skipped", " ".join(part[:end.start()].rpartition(": Skipped\n")[2].split()))
        else:
            yield Result(prefix + name, "passed" if end[1] == "OK" else "failed")


def results_of(name: str, case: tree.Element, batch: list[str]) -> list[Result]:
    """Of a case's tests, and of the case itself where they do not explain how it ended. batch: its tests, if it is
    one."""
    output = case.findtext("system-out") or ""
    results = list(tests_in(name, output, bool(batch)))
    results += [Result(test, "failed", f"not run: {name} did not reach it")
                for test in set(batch) - {one.name for one in results}]
    states = {one.state for one in results}
    status = case.get("status")
    message = next((part.attrib["message"] for part in case if part.get("message")), "")
    # The summaries of unittest, GoogleTest and Node, for cases that do not name their tests.
    summary = re.search(r"^(OK \(skipped=|\[  SKIPPED \]|# skipped [1-9]).*", output, re.MULTILINE)
    if status == "fail":
        if "failed" not in states:
            results.append(Result(name, "failed", message))
    elif status != "run" and not message.startswith("SKIP_"):
        results.append(Result(name, "failed", f"not run: {message or status}"))
    elif "[==========] 0 tests from" in output:
        results.append(Result(name, "failed", "not run: the program has no such test"))
    elif (summary or status != "run") and "skipped" not in states:
        results.append(Result(name, "skipped", summary[0] if summary else output.strip().rpartition("\n")[2]))
    return results or [Result(name, "passed")]


def allowed_skips(file: pathlib.Path, preset: str) -> list[str]:
    """Patterns of the names of tests that may skip in this build."""
    patterns = []
    for entry in tomllib.loads(file.read_text()).get("skip", []):
        if not entry.get("reason") or not isinstance(entry.get("tests"), list):
            sys.exit(f"{file}: an entry needs a list of tests and a reason: {entry}")
        if preset in entry.get("presets", [preset]):
            patterns += entry["tests"]
    return patterns


def judged(result: Result, allowed: list[str]) -> Result:
    if result.state != "skipped" or any(fnmatch.fnmatchcase(result.name, pattern) for pattern in allowed):
        return result
    return Result(result.name, "failed", f"skipped, and not listed in {ALLOWED.name}: {result.reason}")


def listed(build: pathlib.Path, selection: list[str]) -> dict[str, Any]:
    """What ctest says of each case, by its name."""
    text = subprocess.check_output(["ctest", "--show-only=json-v1", *selection], cwd=build)
    cases = {}
    for case in json.loads(text)["tests"]:
        if case["name"] in cases:
            sys.exit(f"two tests have the name {case['name']}: rename one")
        cases[case["name"]] = case
    return cases


def is_of(programs: list[str] | None, case: dict[str, Any]) -> bool:
    """False for a case of another GoogleTest program. One that is not built has no command, and is named after it."""
    program = re.match(r"(test_\w+?)(_NOT_BUILT|\.threads)?$", os.path.basename(case.get("command", [case["name"]])[0]))
    return programs is None or program is None or program[1] in programs


def sanitizer_options(folder: pathlib.Path) -> dict[str, str]:
    """Sanitizers report into the folder: a server's own output is gone with its test, which may well pass."""
    folder.chmod(0o1777)  # some tests run the program as another user
    return {name: f"{os.environ.get(name, '')} log_path={folder}/report"
            for name in ("ASAN_OPTIONS", "UBSAN_OPTIONS", "TSAN_OPTIONS")}


def sanitizer_results(folder: pathlib.Path, build: pathlib.Path) -> list[Result]:
    """One for each different finding. All reports are kept in the build folder."""
    texts = [file.read_text(errors="replace") for file in sorted(folder.iterdir())]
    (build / "sanitizers.log").write_text("\n".join(texts))
    # A server that is killed while it reports leaves the first line and no summary.
    found = {line for text in texts
             for line in re.findall(r"SUMMARY: .*|\S+ runtime error: .*", text)
             or re.findall(r"ERROR: (?:Address|Leak)Sanitizer: .*|WARNING: ThreadSanitizer: .* \(pid=.*", text)}
    return [Result("sanitizers.log", "failed", line) for line in found]


def jobs() -> int:
    return int(os.environ.get("CTEST_PARALLEL_LEVEL") or 0) or len(os.sched_getaffinity(0)) + EXTRA_JOBS


def wait_for(ctest: subprocess.Popen[bytes], log: pathlib.Path, progress: Progress, every_seconds: float) -> int:
    began = time.monotonic()
    while True:
        try:
            return ctest.wait(every_seconds)
        except subprocess.TimeoutExpired:
            print(progress.line(log.read_text(errors="replace"), time.monotonic() - began), flush=True)


def run_ctest(build: pathlib.Path, selection: list[str], environment: dict[str, str], progress: Progress,
              every_seconds: float) -> tuple[int, list[tree.Element]]:
    """Its exit status, and the cases of its report."""
    report = build / "report.xml"
    report.unlink(missing_ok=True)
    with open(build / "tests.log", "wb") as log:
        ctest = subprocess.Popen(
            ["ctest", "--output-on-failure", "--no-tests=error", "-j", str(jobs()),
             "--test-output-size-passed", str(OUTPUT_BYTES_MAX), "--test-output-size-failed", str(OUTPUT_BYTES_MAX),
             "--output-junit", str(report), *selection],
            cwd=build, stdout=log, stderr=log, env={**os.environ, **environment, "GTEST_COLOR": "no"})
    with ctest:
        status = wait_for(ctest, build / "tests.log", progress, every_seconds)
    return status, list(tree.parse(report).iter("testcase")) if report.exists() else []


def show_failures(cases: list[tree.Element]) -> None:
    for case in [one for one in cases if one.get("status") == "fail"][:SHOWN_CASES_MAX]:
        lines = [line for line in (case.findtext("system-out") or "").splitlines()
                 if line and not line.startswith((BEGIN, "[       OK ]", "[----------]"))]
        if len(lines) > SHOWN_LINES_MAX:
            lines[SHOWN_LINES_MAX // 2:-SHOWN_LINES_MAX // 2] = ["[...] tests.log in the build folder has the rest"]
        print(f"--- {case.get('name')}", *lines, sep="\n")


def show_left_out(build: pathlib.Path, selected: dict[str, Any], long: LongTests) -> None:
    left = set(listed(build, [])) - set(selected) - long.cases
    if long.cases or long.parts:
        parts = f" and parts of {len(long.parts)} more" if long.parts else ""
        print(f"left out: {len(long.cases)} long cases{parts}, which run with {long.run_with}")
    for label, option in LONG.items():
        if names := left.intersection(listed(build, ["-L", label])):
            print(f"left out: {len(names)} that run with {option} or --all: {', '.join(sorted(names))}")
            left -= names
    if left:
        print(f"left out: {len(left)} that the options do not select")


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--allowed", type=pathlib.Path, default=ALLOWED, help="the skips that pass when CI is set")
    parser.add_argument("--leave-out", type=pathlib.Path, metavar="FILE", help="a list of long tests, for a quick run")
    parser.add_argument("--with", dest="kept", type=lambda text: text.split(","), action="extend", default=[],
                        metavar="GROUPS", help="run these groups of that list all the same")
    parser.add_argument("--programs", type=lambda text: text.split(","), metavar="NAMES",
                        help="of the GoogleTest programs, run only these; the others need not be built")
    parser.add_argument("--batch", type=int, metavar="N", help="run up to N GoogleTests in one process")
    parser.add_argument("--step", nargs=2, action="append", default=[], metavar=("NAME", "STATUS"),
                        help="count a step outside ctest, with its exit status")
    parser.add_argument("--progress", type=float, default=30, metavar="SECONDS", help="how often to say how far it is")
    parser.add_argument("build", type=pathlib.Path, help="build/PRESET")
    parser.add_argument("selection", nargs=argparse.REMAINDER, help="ctest's options that select cases")
    return parser.parse_args()


def main() -> int:
    given = options()
    build = given.build.resolve()
    allowed = allowed_skips(given.allowed, given.build.name)
    long = LongTests()
    if given.leave_out:
        long = long_tests(given.leave_out, listed(build, []), given.kept, all_built=given.programs is None)
    selection = given.selection
    selected = planned = {name: case for name, case in listed(build, selection).items()
                          if name not in long.cases and is_of(given.programs, case)}
    ctest_folder, batches = build, {}
    if given.batch or long.cases or given.programs is not None:  # ctest's expressions are too short for these
        ctest_folder = build / "batches"
        write_batches(ctest_folder, list(selected.values()), given.batch)
        selection, planned = ["--test-dir", str(ctest_folder)], listed(ctest_folder, [])
        batches = {name: tests_of(case) for name, case in planned.items()}
    with tempfile.TemporaryDirectory(prefix="strata-reports-") as folder:
        status, cases = run_ctest(build, selection, sanitizer_options(pathlib.Path(folder)) | long.environment(),
                                  Progress(expected_seconds(ctest_folder, planned, jobs())), given.progress)
        results = sanitizer_results(pathlib.Path(folder), build)
    for case in cases:
        results += results_of(case.attrib["name"], case, batches.get(case.attrib["name"], []))
    if len(cases) < len(planned):  # by number first: XML may spell a name with odd characters differently
        results += [Result(name, "failed", "not run: ctest has no result")
                    for name in set(planned) - {case.attrib["name"] for case in cases}]
    if status != 0 and all(one.state != "failed" for one in results):
        results.append(Result("ctest", "failed", f"status {status}; see {build / 'tests.log'}"))
    results += [Result(name, "passed" if code == "0" else "failed") for name, code in given.step]
    if os.environ.get("CI"):
        results = [judged(one, allowed) for one in results]

    show_failures(cases)
    show_left_out(build, selected, long)
    for one in sorted(results, key=lambda result: (result.state == "failed", result.name)):
        if one.state != "passed":
            print(": ".join(filter(None, (one.state, one.name, one.reason))))
    count = collections.Counter(one.state for one in results)
    print(f"{count['passed']} passed, {count['failed']} failed, {count['skipped']} skipped")
    return status or int(count["failed"] > 0 or count["passed"] == 0)


if __name__ == "__main__":
    sys.exit(main())
