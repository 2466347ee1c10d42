"""./dev test --sweeps: finds the sweeps in the sources of the tests, and runs each at all of its places. A sweep is a
GoogleTest whose body declares a Sweep (tests/support/sweep.h)."""

import argparse
import dataclasses
import os
import pathlib
import re
import sys

from batches import Case, declaration, tests_of
from report import listed

TOOLS = pathlib.Path(__file__).resolve().parent
HEADER = "tests/support/sweep.h"
TEST = re.compile(r"^TEST(?:_F|_P)?\(\s*(\w+),\s*(\w+)\) \{$.*?^\}$", re.MULTILINE | re.DOTALL)
COMMENT = re.compile(r"//.*")
# An object of that type, and no reference to one.
SWEEP = re.compile(r"\bSweep\b(?!&)")
SLICES = re.compile(r"\bSlices\{(\d+)\}")
OWN_STRIDE = re.compile(r'"STRATA_TEST_(EXHAUSTIVE|STRIDE|SLICE)"')
# The time limit of a whole sweep, as a multiple of its sample's limit.
TIMEOUT_FACTOR = 36
# For the order of a first run, and the time that it says is left.
USUAL_SECONDS, SLICE_SECONDS = 100, 1200
# With these, a sweep would leave places out.
NARROWING = ("STRATA_TEST_STRIDE", "STRATA_TEST_FILE", "STRATA_TEST_SLICE")


@dataclasses.dataclass(frozen=True)
class Sweep:
    folder: pathlib.Path
    slices: int


def find_sweeps(root: pathlib.Path) -> dict[str, Sweep]:
    """By Suite.name. Exits if a source samples in a way that would not be found."""
    sweeps: dict[str, Sweep] = {}
    for file in sorted([*root.glob("tests/**/*.cc"), *root.glob("tests/**/*.h")]):
        path = file.relative_to(root)
        if str(path) == HEADER:
            continue
        code = COMMENT.sub("", file.read_text())
        if SWEEP.search(TEST.sub("", code)) or OWN_STRIDE.search(code):
            sys.exit(f"{path}: declare a Sweep ({HEADER}) in the body of each test that samples, and ask it for the "
                     "stride. Otherwise ./dev test --sweeps cannot find the test.")
        for test in TEST.finditer(code):
            if SWEEP.search(test[0]):
                slices = SLICES.search(test[0])
                sweeps[f"{test[1]}.{test[2]}"] = Sweep(path.parent, int(slices[1]) if slices else 1)
    return sweeps


def name_in_source(case: Case) -> str:
    """Suite.name, without the prefix and the parameter of a TEST_P. Empty for a case that is no GoogleTest."""
    return next((part for test in tests_of(case) for part in test.split("/") if "." in part), "")


def with_longer_limit(case: Case) -> Case:
    return {**case, "properties": [{**one, "value": one["value"] * TIMEOUT_FACTOR} if one["name"] == "TIMEOUT" else one
                                   for one in case["properties"]]}


def sliced(case: Case, count: int) -> list[Case]:
    if count == 1:
        return [case]
    return [{**case, "name": f"{case['name']}/slice{number}",
             "command": ["env", f"STRATA_TEST_SLICE={number}", *case["command"]]} for number in range(count)]


def expect_times(folder: pathlib.Path, seconds: dict[str, int]) -> None:
    """For the cases that have not run there yet, which ctest would otherwise start last."""
    file = folder / "Testing/Temporary/CTestCostData.txt"
    file.parent.mkdir(parents=True, exist_ok=True)
    before = file.read_text() if file.exists() else ""
    known = {line.rsplit(" ", 2)[0] for line in before.splitlines()}
    file.write_text("".join(f"{name} 1 {time}\n" for name, time in seconds.items() if name not in known) + before)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--targets", action="store_true", help="only print the targets that build the sweeps")
    parser.add_argument("--root", type=pathlib.Path, default=TOOLS.parent, help="the checkout")
    parser.add_argument("build", type=pathlib.Path, nargs="?", default="build/release", help="build/PRESET")
    parser.add_argument("selection", nargs=argparse.REMAINDER, help="ctest's options that select among the sweeps")
    given = parser.parse_args()
    sweeps = find_sweeps(given.root)
    if given.targets:
        print(*sorted({"program_of_" + "_".join(sweep.folder.parts) for sweep in sweeps.values()}))
        return
    cases = [case for case in listed(given.build, []).values() if name_in_source(case) in sweeps]
    if missing := set(sweeps) - set(map(name_in_source, cases)):
        sys.exit(f"no program in {given.build} has these sweeps: {', '.join(sorted(missing))}")
    cases = [one for case in cases for one in sliced(case, sweeps[name_in_source(case)].slices)]
    # A folder of their own, so that ctest does not expect these times of a plain run.
    folder = given.build / "sweeps"
    expect_times(folder, {case["name"]: SLICE_SECONDS if sweeps[name_in_source(case)].slices > 1 else USUAL_SECONDS
                          for case in cases})
    (folder / "CTestTestfile.cmake").write_text("".join(declaration(with_longer_limit(case)) for case in cases))
    environment = {name: value for name, value in os.environ.items() if name not in NARROWING}
    os.execve(sys.executable, [sys.executable, TOOLS / "report.py", folder, *given.selection],
              environment | {"STRATA_TEST_EXHAUSTIVE": "1"})


if __name__ == "__main__":
    main()
