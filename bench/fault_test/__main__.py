"""./dev bench fault-test: what one run of `strata fault-test` costs beyond the user's own commands."""

import argparse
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


@dataclasses.dataclass
class Cost:
    """Of one run, in milliseconds. The start and the end of the server are shared among the runs."""

    wall: float
    cpu: float


def timed(arguments: list[str], log: pathlib.Path) -> tuple[str, float, float]:
    began = time.monotonic()
    output, cpu = run_tool(arguments, log, SECONDS_MAX)
    return output, (time.monotonic() - began) * 1000, cpu * 1000


def measure(binary: str, log: pathlib.Path) -> tuple[int, Cost, Cost]:
    options = [word for pair in COMMANDS.items() for word in pair]
    options += ["--skip", "stall*"]  # curl would wait for ever
    output, wall, cpu = timed([binary, "fault-test", "--buckets", "bench", "--json", *options], log)
    runs = parse_json(output[output.index("{"):])["runs"]
    body = " && ".join("sh -c " + shlex.quote(command) for command in COMMANDS.values())
    loop = f"for _ in $(seq {runs}); do {body} || exit; done > /dev/null"
    _, plain_wall, plain_cpu = timed([binary, "exec", "--buckets", "bench", "--", "sh", "-c", loop], log)
    return runs, Cost(wall / runs, cpu / runs), Cost(plain_wall / runs, plain_cpu / runs)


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
    with tempfile.TemporaryDirectory() as folder:
        rounds = [measure(options.binary, pathlib.Path(folder, "log")) for _ in range(options.rounds)]
    print("| one run | fault-test | shell loop | difference | ratio |\n|---|---:|---:|---:|---:|")
    print(row("time, ms", [(tested.wall, plain.wall) for _, tested, plain in rounds]))
    print(row("CPU, ms", [(tested.cpu, plain.cpu) for _, tested, plain in rounds]))
    print(f"\nMedians of {options.rounds} tests of {rounds[0][0]} runs, in turn with the loop.")
    if busy > BUSY_SHARE_MAX:
        print(f"Others used {busy:.0%} of the cores: not to be trusted.")


if __name__ == "__main__":
    try:
        main()
    except BenchError as error:
        sys.exit(f"bench fault-test: {error}")
