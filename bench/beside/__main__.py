"""`./dev bench beside`: runs the rows beside-* of the object and block benchmarks against a released commit's program,
and fails if one has fallen by more than its noise. A row that is slower, but not in every pair of runs, is named
as not settled."""

import argparse
import functools
import pathlib
import subprocess
import sys
from collections.abc import Sequence

from bench.beside.fallen import Rows
from bench.beside.verdict import Verdict
from bench.block import rows_beside
from bench.common.command import run_other_bench
from bench.common.documents import parse_json
from bench.object import rows_pairs

ROOT = pathlib.Path(__file__).resolve().parents[2]
ROWS = {"object": rows_pairs.BESIDE_NAMES, "block": rows_beside.NAMES}


def _measure(given: argparse.Namespace, other: str, bench: str, folder: str, names: Sequence[str]) -> Rows:
    out = ROOT / "build/bench-beside" / folder
    run_other_bench([sys.executable, "-m", "bench." + bench, "--beside", other, "--out", out, "--rows", ",".join(names),
                     "--runs", given.runs, "--seconds", given.seconds, "--patience", "2"], cwd=ROOT).check_returncode()
    return parse_json((out / "report.json").read_text())["rows"]


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev bench beside", description=__doc__,
                                     epilog="About 20 minutes on an idle machine, and a build the first time.")
    parser.add_argument("commit", help="it is built into build/released")
    parser.add_argument("--only", choices=list(ROWS), help="one of the two benchmarks")
    parser.add_argument("--runs", default="5", help="interleaved runs of a row (default %(default)s)")
    parser.add_argument("--seconds", default="2", help="of a measurement (default %(default)s)")
    given = parser.parse_args()
    built = subprocess.run([ROOT / "tools/build_released.sh", given.commit], stdout=subprocess.PIPE, text=True)
    if built.returncode != 0:
        return built.returncode
    verdict = Verdict()
    for bench in [given.only] if given.only else ROWS:
        measure = functools.partial(_measure, given, built.stdout.strip(), bench)
        try:
            verdict.add(measure(bench, ROWS[bench]), functools.partial(measure, bench + "-again"))
        except subprocess.CalledProcessError as error:
            return error.returncode
    print(verdict)
    return 1 if verdict.fallen else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
