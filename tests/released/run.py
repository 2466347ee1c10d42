"""Runs the client tests of released commits, unedited, against the program that STRATA_BINARY names. Results are
printed in GoogleTest's format, which tools/report.py reads."""

import argparse
import contextlib
import itertools
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import tomllib
from collections.abc import Generator

from processes import Ended, run_commands
from repeats import own_tests

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path.insert(0, str(ROOT / "tools"))
from report import Result, jobs, tests_in  # noqa: E402

LIST = HERE / "releases.toml"
# What the old tests look for below build/, and today's scripts have built or fetched.
SHARED = ("fio", "sdk", "coldsnap", "nginx", "aiobotocore", "moto")
PACKAGE = "deploy/python/strata_storage"  # is under test like the program, so the old tests get today's
DEBIANS_PYTHON = re.compile(r".*_old_boto3|csi|csi_.*")  # as in tests/clients/CMakeLists.txt
SYSTEM_PYTHON = f"{sys.base_prefix if ROOT / 'build/conda' == pathlib.Path(sys.base_prefix) else '/usr'}/bin/python3"
# Before e9414eb8, these failed if another test took a freed loop device, or if the machine was busy.
ONCE_FRAGILE = {"device_volumes", "nbd_tools", "scarce"}
SKIPPED = 77


def git(*arguments: str) -> bytes:
    """Its output; none if it fails, as it does outside a clone."""
    if not shutil.which("git"):
        return b""
    run = subprocess.run(["git", "-C", ROOT, *arguments], capture_output=True)
    return run.stdout if run.returncode == 0 else b""


def unpack(commit: str, folder: pathlib.Path) -> bool:
    """All of the commit, since some tests read its README or its sources. False if this checkout lacks it."""
    archive = git("archive", commit)
    if not archive:
        return False
    subprocess.run(["tar", "-x", "-C", folder], input=archive, check=True)
    if (folder / PACKAGE).exists():
        shutil.rmtree(folder / PACKAGE)
        shutil.copytree(ROOT / PACKAGE, folder / PACKAGE)
    (folder / "build").mkdir()
    for name in SHARED:
        if (ROOT / "build" / name).exists():
            (folder / "build" / name).symlink_to(ROOT / "build" / name)
    return True


def command_of(folder: pathlib.Path, name: str, methods: set[str] | None) -> list[str]:
    """For one file of tests, or these tests in it."""
    python = SYSTEM_PYTHON if DEBIANS_PYTHON.fullmatch(name) else sys.executable
    return [python, str(HERE / "with_pidfd.py"), str(ROOT / "tools/run_unittest.py"),
            str(folder / f"tests/clients/{name}_test.py"), *(f"-k*.{method}" for method in methods or ())]


def serial_files(folder: pathlib.Path) -> set[str]:
    """Those that a checkout runs alone, or with more than one core."""
    settings = re.findall(r"set_tests_properties\(([^)]*(?:RUN_SERIAL|PROCESSORS))",
                          (folder / "tests/clients/CMakeLists.txt").read_text())
    return set(re.findall(r"client\.(\w+)", " ".join(settings)))


def run_files(folder: pathlib.Path, commands: dict[str, list[str]], at_once: int) -> Generator[Ended, None, None]:
    serial = serial_files(folder) | serial_files(ROOT) | ONCE_FRAGILE
    yield from run_commands({name: one for name, one in commands.items() if name not in serial}, folder, at_once)
    yield from run_commands({name: one for name, one in commands.items() if name in serial}, folder, 1)


def results_of(file: str, status: int, output: str) -> list[Result]:
    """Of a file's tests, and of the file itself where they do not explain how it ended."""
    results = list(tests_in(file, output))
    if status != 0 and all(one.state != "failed" for one in results):
        return [*results, Result(file, "failed", f"exit status {status}")]
    if not results and "OK (skipped=" in output:
        return [Result(file, "skipped", " ".join(output.split())[-200:])]
    return results or [Result(file, "passed")]


def judged(file: str, results: list[Result], corrected: set[str], excused: dict[str, str]) -> list[Result]:
    """A corrected result passes by failing, so that the list holds nothing that is not needed. The failure of an
    excused test is a skip, with the reason given."""
    def one(result: Result) -> Result:
        if result.state == "failed" and result.name in excused:
            return Result(result.name, "skipped", excused[result.name])
        if result.name not in corrected or result.state == "skipped":
            return result
        if result.state == "failed":
            return Result(result.name, "passed", "a corrected result")
        return Result(result.name, "failed", f"it passes: take it out of {LIST.name}")

    unknown = {name for name in corrected if name.startswith(file + "/")} - {result.name for result in results}
    return [*map(one, results), *(Result(name, "failed", f"{LIST.name} names it, and it did not run")
                                  for name in sorted(unknown))]


def show(result: Result) -> None:
    end = {"passed": "[       OK ]", "failed": "[  FAILED  ]", "skipped": "[  SKIPPED ]"}[result.state]
    skip = f"{result.name}: Skipped" if result.state == "skipped" else ""
    print(*filter(None, (f"[ RUN      ] {result.name}", skip, result.reason, f"{end} {result.name}")),
          sep="\n", flush=True)


def not_repeated(commit: str, later: str, name: str, corrected: set[str]) -> set[str] | None:
    """As own_tests, with those that must run to show that they fail."""
    own = own_tests(*(git("show", f"{one}:tests/clients/{name}_test.py") for one in (commit, later)))
    listed = {test.rpartition(".")[2] for test in corrected if test.startswith(f"{commit}/{name}/")}
    return None if own is None else own | listed


def run_release(commit: str, names: list[str], corrected: set[str], excused: dict[str, str],
                later: str | None) -> list[Result]:
    """names: of the files to run; none: all but those that start virtual machines. later: a release whose tests are
    not run here again."""
    (ROOT / "build").mkdir(exist_ok=True)
    results = []
    with tempfile.TemporaryDirectory(prefix=f"released-{commit}-", dir=ROOT / "build") as made:
        folder = pathlib.Path(made)
        folder.chmod(0o755)  # some tests start programs as another user
        if not unpack(commit, folder):
            results.append(Result(commit, "skipped", f"this checkout lacks the commit {commit}: it takes a clone "
                                  "with the whole history (in a shallow one: git fetch --unshallow)"))
            show(results[0])
            return results
        files = sorted(path.name.removesuffix("_test.py") for path in folder.glob("tests/clients/*_test.py"))
        commands = {}
        for name in names or [file for file in files if not file.endswith("_guest")]:
            methods = not_repeated(commit, later, name, corrected) if later else None
            if methods == set():
                print(f"left out: {commit}/{name}, which {later} repeats")
            else:
                commands[name] = command_of(folder, name, methods)
        # Named files, as in a plain ./dev test, share the machine with other tests.
        with contextlib.closing(run_files(folder, commands, 1 if names else jobs())) as ended:
            for name, status, output in ended:
                file = f"{commit}/{name}"
                of_file = judged(file, results_of(file, status, output), corrected, excused)
                if any(one.state == "failed" for one in of_file):
                    print(output.partition("[ RUN      ]")[0])
                for one in of_file:
                    show(one)
                results += of_file
    return results


def main() -> int:
    listed = tomllib.loads(LIST.read_text())
    quick = {release["commit"]: release.get("quick", []) for release in listed["release"]}
    parser = argparse.ArgumentParser(prog="./dev test --released", description=__doc__)
    parser.add_argument("--quick", action="store_true", help="only the files that a plain ./dev test runs")
    parser.add_argument("--sanitized", action="store_true", help="the program is built with a sanitizer")
    parser.add_argument("--without-repeats", action="store_true",
                        help="leave out the tests that the next release has too, with the same code")
    parser.add_argument("commit", nargs="?", choices=list(quick), help="only this release")
    parser.add_argument("files", nargs="*", help="only these files of it: serve for serve_test.py")
    given = parser.parse_args()
    if not all(entry.get("why") and entry.get("tests") for entry in listed.get("corrected", [])):
        sys.exit(f"{LIST}: a corrected result needs `tests` and `why`")
    corrected = {test for entry in listed.get("corrected", []) for test in entry["tests"]}
    excused = {entry["test"]: entry["why"]
               for entry in listed["unreliable"] + (listed["sanitized"] if given.sanitized else [])}
    os.environ["STRATA_BINARY"] = os.path.abspath(os.environ.get("STRATA_BINARY", ROOT / "build/release/strata"))

    results = []
    following = dict(itertools.pairwise(quick)) if given.without_repeats else {}
    for commit in [given.commit] if given.commit else quick:
        if quick[commit] or not given.quick:
            results += run_release(commit, given.files or (quick[commit] if given.quick else []), corrected, excused,
                                   following.get(commit))
    states = [one.state for one in results]
    for one in sorted(results, key=lambda result: result.state == "failed"):
        if one.state != "passed":
            print(": ".join(filter(None, (one.state, one.name, one.reason))))
    print(f"{states.count('passed')} passed, {states.count('failed')} failed, {states.count('skipped')} skipped")
    if "failed" in states:
        return 1
    return 0 if "passed" in states else SKIPPED


if __name__ == "__main__":
    sys.exit(main())
