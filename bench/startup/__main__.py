"""./dev bench startup: what a new server costs until its first bucket, a reset and a command, beside MinIO and moto."""

import argparse
import statistics
import sys

from bench.common.processes import BenchError, others_share
from bench.common.stats import BUSY_SHARE_MAX
from bench.startup.servers import all_servers, strata
from bench.startup.trial import OBJECTS, Figures, measure

ROWS = {"ready_ms": "first bucket, ms", "cpu_ms": "CPU until then, ms", "resident_mib": "resident, MiB",
        "anonymous_mib": "of it heap and stacks, MiB", "disk_mib": "disk, MiB",
        "reset_ms": f"reset of {OBJECTS} objects, ms", "version_ms": "`--version`, ms",
        "list_ms": "`strata bucket list`, ms"}


def median(runs: list[Figures], field: str) -> float | None:
    values = [getattr(run, field) for run in runs]
    return None if None in values else statistics.median(values)


def table(results: dict[str, list[Figures]]) -> str:
    lines = ["| | " + " | ".join(results) + " |", "|---|" + "---:|" * len(results)]
    for field, title in ROWS.items():
        first, *others = (median(runs, field) for runs in results.values())
        assert first is not None
        cells = [f"{value:,.1f} ({value / first:,.1f} x)" if value else "none" for value in others]
        lines.append("| " + " | ".join([title, f"{first:,.1f}", *cells]) + " |")
    return "\n".join(lines)


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench startup", description=__doc__)
    parser.add_argument("--binary", default="build/release/strata")
    parser.add_argument("--beside", metavar="PROGRAM", help="another build of Strata, started with --testing")
    parser.add_argument("--runs", type=int, default=9, choices=range(1, 100), metavar="N")
    options = parser.parse_args()
    wanted = all_servers(options.binary) + ([strata("beside", options.beside, "--testing")] if options.beside else [])
    if not wanted[0].is_installed():
        raise BenchError(f"{options.binary} is not built")
    servers = [server for server in wanted if server.is_installed()]
    busy = others_share(0.5)
    # The first round only fills the page cache.
    rounds = [[measure(server) for server in servers] for _ in range(options.runs + 1)][1:]
    print(table({server.name: list(runs) for server, runs in zip(servers, zip(*rounds))}))
    print(f"\nMedians of {options.runs} starts, in turn. Ratios are to the first column.")
    for server in wanted:
        if server not in servers:
            print(f"{server.name} is left out: {server.program} is not on the PATH.")
    if busy > BUSY_SHARE_MAX:
        print(f"Others used {busy:.0%} of the cores: not to be trusted.")


if __name__ == "__main__":
    try:
        main()
    except BenchError as error:
        sys.exit(f"bench startup: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
