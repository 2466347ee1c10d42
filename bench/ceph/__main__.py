"""`./dev bench ceph`: one cluster on loopback, and on it by turns Strata and what Ceph has for the same job."""

import argparse
import json
import pathlib
import subprocess
import sys

from bench.ceph import objects, volumes
from bench.ceph.cluster import cluster
from bench.ceph.measured import Row, table
from bench.common.command import catch_interrupts
from bench.common.processes import BenchError

POOL = "strata"


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="./dev bench ceph", description="Objects beside radosgw and `rados bench`, volumes beside librbd, all on "
        "one new cluster of three drives on loopback. Ratios of neighbouring runs, processor time an operation.")
    parser.add_argument("--only", choices=("objects", "volumes"), help="only these rows")
    parser.add_argument("--runs", type=int, default=3, help="of each side, by turns")
    parser.add_argument("--seconds", type=int, default=5, help="of a run")
    parser.add_argument("--store", choices=("bluestore", "memstore"), default="bluestore",
                        help="drives in sparse files, or in memory: then the disk does not count")
    parser.add_argument("--strata", default="build/release/strata", help="the program to measure")
    parser.add_argument("--out", type=pathlib.Path, default=pathlib.Path("build/bench-ceph"),
                        help="where report.json goes (default %(default)s)")
    return parser.parse_args()


def main() -> int:
    options = parse()
    catch_interrupts()
    rows: list[Row] = []
    try:
        with cluster(options.store, POOL) as folder:
            if options.only != "volumes":
                rows += objects.run(folder, POOL, options.strata, options.runs, options.seconds)
            if options.only != "objects":
                rows += volumes.run(folder / "ceph.conf", POOL, options.strata, options.runs, options.seconds)
    except (BenchError, subprocess.SubprocessError) as error:
        print(f"bench: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    options.out.mkdir(parents=True, exist_ok=True)
    (options.out / "report.json").write_text(json.dumps([row.report() for row in rows], indent=2) + "\n")
    print(table(rows))
    return 0


if __name__ == "__main__":
    sys.exit(main())
