"""Runs the quick comparison several times, and prints the answers side by side with their margins:

    python3 -m bench.compare.stability [--times 10] [--out DIR] [options of strata compare]

Runs that DIR already holds are kept, so a series can be continued or printed again. The exit status is 1 if two runs
gave different answers, and 2 if they agree but some row got none.
"""

import argparse
import pathlib
import subprocess
import sys
from collections.abc import Sequence
from typing import Any

from bench.common.documents import read_json
from bench.compare.stage import ROOT
from bench.compare.verdict import TIE, UNKNOWN

FIELDS = {"verdict": "On this machine", "cloud": "As in the cloud"}
LEGEND = ("After each answer: the factor by which a measured latency would have to change for another answer.\n"
          "~ a limit lies within the interval of its percentile;  * some figures of the row are from disturbed runs.")
Report = dict[str, Any]


def _cell(row: Report, field: str) -> str:
    made = row[field]
    if made["winner"] == UNKNOWN:
        return "disturbed" if made["busy"] else "no answer"
    margin = f" {made['margin']:.1f}" if made["margin"] else ""
    name = "either" if made["winner"] == TIE else made["winner"]
    return f"{name}{margin}{'~' * made['close']}{'*' * (not row['trusted'])}"


def table(reports: Sequence[Report]) -> list[str]:
    out = []
    for field, title in FIELDS.items():
        lines = [["run", "seconds", *(row["name"] for row in reports[0]["rows"])]]
        lines += [[str(number), f"{report['elapsed_seconds']:.0f}", *(_cell(row, field) for row in report["rows"])]
                  for number, report in enumerate(reports, 1)]
        widths = [max(map(len, column)) for column in zip(*lines)]
        out += [title, *("  ".join(map(str.ljust, line, widths)).rstrip() for line in lines), ""]
    return out


def judge(reports: Sequence[Report]) -> tuple[int, str]:
    """(the exit status, why)."""
    answers: dict[str, set[str]] = {}
    for row in (row for report in reports for row in report["rows"]):
        for field, title in FIELDS.items():
            answers.setdefault(f"{row['name']} ({title.lower()})", set()).add(row[field]["winner"])
    if differ := [name for name, some in answers.items() if len(some - {UNKNOWN}) > 1]:
        return 1, f"The answers differ: {', '.join(differ)}."
    if lacking := [name for name, some in answers.items() if UNKNOWN in some]:
        return 2, f"No answer differs, but some runs gave none: {', '.join(lacking)}."
    return 0, f"All {len(reports)} runs gave the same answers."


def _finished(folder: pathlib.Path) -> Report | None:
    path = folder / "report.json"
    report = read_json(path) if path.exists() else None
    return report if report and report["settings"]["finished"] else None


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="python3 -m bench.compare.stability", description=__doc__, allow_abbrev=False,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--times", type=int, default=10, choices=range(1, 101), metavar="1..100")
    parser.add_argument("--out", type=pathlib.Path, default=pathlib.Path("strata-compare/stability"), metavar="DIR")
    options, others = parser.parse_known_args(arguments)
    reports = []
    for number in range(1, options.times + 1):
        folder = options.out.absolute() / str(number)
        if not _finished(folder):
            print(f"run {number} of {options.times}", file=sys.stderr, flush=True)
            run = subprocess.run([sys.executable, "-m", "bench.compare", "--quick", "--fresh", "--out", folder,
                                  *others], cwd=ROOT, capture_output=True, text=True, check=False)
            if run.returncode:
                print(run.stderr[-2000:], file=sys.stderr)
                return 3
        reports.append(read_json(folder / "report.json"))
    status, why = judge(reports)
    print("\n".join([*table(reports), LEGEND, why]))
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
