"""./dev bench fault-test: what one run of `strata fault-test` costs beyond the user's own commands."""

import argparse
import contextlib
import dataclasses
import pathlib
import shlex
import statistics
import sys
import tempfile
import time

from bench.common.documents import parse_json
from bench.common.processes import BenchError, others_share, run_tool
from bench.common.stats import BUSY_SHARE_MAX

SECONDS_MAX = 300
# Google's API needs no signature here. One curl makes the workload's eight requests.
OBJECTS = '"$STORAGE_EMULATOR_HOST/storage/v1/b/bench/o'
UPLOAD = 'curl -sf -d data "$STORAGE_EMULATOR_HOST/upload/storage/v1/b/bench/o?uploadType=media&name='
COMMANDS = {"--setup": UPLOAD + 'first"', "--run": UPLOAD + 'key[1-8]"', "--check": f'curl -sf {OBJECTS}/first"'}
# A run that exits with 0 must be complete, but curl's status is that of its last request.
COMPARED = COMMANDS["--run"] + " -w '\\nstatus %{http_code}\\n' | grep -c '^status 200' > result; grep 8 result"
PROJECT_FILES = 1000
WAITING_FAULTS = "*stall*"  # they last as long as the client waits


@dataclasses.dataclass
class Cost:
    """Of one run, in milliseconds. The start and the end of the server are shared among the runs."""

    wall: float
    cpu: float


def timed(arguments: list[str], log: pathlib.Path) -> tuple[str, float, float]:
    began = time.monotonic()
    output, cpu = run_tool(arguments, log, SECONDS_MAX)
    return output, (time.monotonic() - began) * 1000, cpu * 1000


def measure(binary: str, log: pathlib.Path, compares: bool) -> tuple[int, Cost, Cost]:
    if compares:
        commands = [COMMANDS["--setup"], COMPARED]
        options = ["--setup", commands[0], "--", "sh", "-c", COMPARED]
    else:
        commands = list(COMMANDS.values())
        options = [word for pair in COMMANDS.items() for word in pair]
    test = [binary, "fault-test", "--buckets", "bench", "--json", "--skip", WAITING_FAULTS]
    output, wall, cpu = timed([*test, *options], log)
    runs = parse_json(output[output.index("{"):])["runs"]
    body = " && ".join("sh -c " + shlex.quote(command) for command in commands)
    loop = f"for _ in $(seq {runs}); do {body} || exit; done > /dev/null"
    _, plain_wall, plain_cpu = timed([binary, "exec", "--buckets", "bench", "--", "sh", "-c", loop], log)
    return runs, Cost(wall / runs, cpu / runs), Cost(plain_wall / runs, plain_cpu / runs)


def make_project(folder: pathlib.Path) -> None:
    """The current folder of the tests, which `-- COMMAND` copies."""
    for number in range(PROJECT_FILES):
        file = folder / "src" / str(number // 20) / str(number)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(bytes(4096))


def row(title: str, pairs: list[tuple[float, float]]) -> str:
    tested, plain = (statistics.median(column) for column in zip(*pairs))
    more = statistics.median(ours - theirs for ours, theirs in pairs)
    return f"| {title} | {tested:.1f} | {plain:.1f} | {more:.1f} | {tested / plain:.2f} |"


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench fault-test", description=__doc__)
    parser.add_argument("--binary", default="build/release/strata")
    parser.add_argument("--rounds", type=int, default=5, choices=range(1, 100), metavar="N")
    options = parser.parse_args()
    busy = others_share(0.5)
    binary = str(pathlib.Path(options.binary).resolve())
    print("| one run | fault-test | shell loop | difference | ratio |\n|---|---:|---:|---:|---:|")
    with tempfile.TemporaryDirectory() as folder:
        project, log = pathlib.Path(folder, "project"), pathlib.Path(folder, "log")
        make_project(project)
        for title, compares in (("with a checker", False), ("compared", True)):
            with contextlib.chdir(project):
                rounds = [measure(binary, log, compares) for _ in range(options.rounds)]
            print(row(f"{title}: time, ms", [(tested.wall, plain.wall) for _, tested, plain in rounds]))
            print(row(f"{title}: CPU, ms", [(tested.cpu, plain.cpu) for _, tested, plain in rounds]))
    print(f"\nMedians of {options.rounds} tests of {rounds[0][0]} runs, in turn with the loop.")
    if busy > BUSY_SHARE_MAX:
        print(f"Others used {busy:.0%} of the cores: not to be trusted.")


if __name__ == "__main__":
    try:
        main()
    except BenchError as error:
        sys.exit(f"bench fault-test: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
