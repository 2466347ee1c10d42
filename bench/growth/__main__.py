"""./dev bench growth: the server's CPU time for one create, get and delete, at one count and at ten times as many."""

import argparse
import contextlib
import pathlib
import statistics
import sys
import tempfile

from bench.ceph.cluster import cluster
from bench.common.command import catch_interrupts
from bench.common.processes import BenchError, cpu_us
from bench.growth.resources import KINDS, Resources
from bench.object.scratch_server import ScratchServer

OPERATIONS = ("create", "get", "delete")
GROWTH_ALLOWED = 1.5
CALLS_MAX = 40  # of each operation, in each round
COUNT_PER_CALL = 50  # a round adds at most a fifth to the smaller server
ROUNDS = 9


def run_round(resources: Resources, calls: int) -> list[float]:
    """Microseconds for one call of each operation. Gets are too quick to be measured in small numbers."""
    marks = [cpu_us(resources.server.pid)]
    names = [resources.create() for _ in range(calls)]
    marks.append(cpu_us(resources.server.pid))
    for number in range(CALLS_MAX):
        resources.get(names[number % calls])
    marks.append(cpu_us(resources.server.pid))
    for name in names:
        resources.delete(name)
    marks.append(cpu_us(resources.server.pid))
    return [(after - before) / made for before, after, made in zip(marks, marks[1:], (calls, CALLS_MAX, calls))]


def measure(binary: str, kind: str, scale: float, on_ceph: bool) -> bool:
    """Prints the kind's rows. Returns whether all are within the limit."""
    count = max(int((KINDS[kind].count_on_ceph if on_ceph else KINDS[kind].count) * scale), COUNT_PER_CALL)
    calls = min(count // COUNT_PER_CALL, CALLS_MAX)
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="strata-bench-"))
        sizes = {"few": count // 10, "many": count}
        if on_ceph:
            stack.enter_context(cluster("memstore", *sizes))
        sides = []
        for name, size in sizes.items():
            store = {"replicas": None, "arguments": ["--store", f"ceph:{name}"]} if on_ceph else {}
            server = stack.enter_context(ScratchServer(binary, pathlib.Path(folder, name), **store))
            sides.append(KINDS[kind](server))
            sides[-1].fill(size - calls)
            server.settle()
        rounds = [[run_round(side, calls) for side in sides] for _ in range(ROUNDS)]
    ratios = []
    for index, operation in enumerate(OPERATIONS):
        few, many = (statistics.median(pair[side][index] for pair in rounds) for side in (0, 1))
        ratios.append(many / few)
        print(f"| {kind} | {count:,} | {operation} | {few:,.0f} | {many:,.0f} | {ratios[-1]:.2f} |", flush=True)
    return max(ratios) <= GROWTH_ALLOWED


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev bench growth", description=__doc__)
    parser.add_argument("--binary", default="build/release/strata")
    parser.add_argument("--only", nargs="+", choices=KINDS, default=list(KINDS), help="these kinds alone")
    parser.add_argument("--scale", type=float, default=1, help="a factor for all counts")
    parser.add_argument("--ceph", action="store_true", help="use a new Ceph cluster in memory, and smaller counts")
    options = parser.parse_args()
    catch_interrupts()
    print("| kind | count | call | µs at a tenth | µs at the count | ratio |\n|---|---:|---|---:|---:|---:|")
    within = [measure(options.binary, kind, options.scale, options.ceph) for kind in options.only]
    return int(not all(within))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except BenchError as error:
        sys.exit(f"bench growth: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
