"""Runs large jobs under --memory, each at a tenth of its size and at its full size. Fails if anything is lost, if
the server takes more memory than it may, or if an operation costs much more in the larger job."""

import argparse
import dataclasses
import json
import pathlib
import shutil
import sys
from collections.abc import Callable

from bench.common import machine
from bench.common.command import catch_interrupts, say
from bench.common.processes import BenchError
from bench.common.setting import FREE_RESERVE_BYTES, GIB, make_scratch
from bench.scale import events, keys, report, snapshot, turns
from bench.scale.trial import Setting, Step

COUNT_MIN = 10


@dataclasses.dataclass(frozen=True)
class Job:
    run: Callable[[Setting, int, list[Step]], turns.Turns | None]  # None: it takes no turns, and has ended
    count: int
    disk_bytes_each: int  # at the peak, with the smaller size's if both run in turns

    def count_at(self, fraction: float) -> int:
        return max(COUNT_MIN, round(self.count * fraction))


JOBS = {"keys": Job(keys.run, 10_000_000, 3300),
        "snapshot": Job(snapshot.run, 20 * GIB // snapshot.CHUNK_BYTES, snapshot.CHUNK_BYTES * 22 // 10),
        "events": Job(events.run, 1_000_000, 11_000)}


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev bench scale", description=__doc__)
    parser.add_argument("jobs", nargs="*", metavar="JOB",
                        help="keys (10,000,000), snapshot (20 GiB) or events (1,000,000); default: all")
    parser.add_argument("--fraction", type=float, default=1, metavar="F", help="of these sizes, at most 1")
    parser.add_argument("--memory", default="256M", metavar="SIZE", help="the server's (default %(default)s)")
    parser.add_argument("--factor", type=float, default=2, metavar="X",
                        help="how many times the CPU time of an operation may grow (default %(default)s); its time "
                             f"may grow {report.TIME_FACTOR} times as much. A start's factor is at least "
                             f"{report.START_FACTOR_MIN}")
    parser.add_argument("--folder", type=pathlib.Path, default="build/bench-scale", metavar="DIR",
                        help="for report.json, and for the data while it runs (default %(default)s)")
    parser.add_argument("--binary", type=pathlib.Path, default="build/release/strata", help="the program to measure")
    parser.add_argument("--key-load", type=pathlib.Path, default="build/release/key_load", help="the load generator")
    options = parser.parse_args()
    if unknown := [name for name in options.jobs if name not in JOBS]:
        parser.error(f"there is no job {unknown[0]}: choose from {', '.join(JOBS)}")
    if not 0 < options.fraction <= 1 or not options.factor >= 1:
        parser.error("--fraction is above 0 and at most 1, and --factor is at least 1")
    options.jobs = list(dict.fromkeys(options.jobs or JOBS))
    return options


def check_disk(options: argparse.Namespace) -> None:
    needed = max(JOBS[name].count_at(options.fraction) * JOBS[name].disk_bytes_each for name in options.jobs)
    needed += min(needed, FREE_RESERVE_BYTES)
    free = shutil.disk_usage(options.folder).free
    if needed > free:
        raise BenchError(f"this needs {needed / GIB:.1f} GiB, but {options.folder} has {free / GIB:.1f} GiB free: "
                         "choose another --folder or a smaller --fraction")


def measure(name: str, setting: Setting, options: argparse.Namespace, errors: list[str]) -> list[report.Row]:
    """The rows of the steps that ended at both sizes. A job that fails adds to `errors`."""
    job, count = JOBS[name], JOBS[name].count_at(options.fraction)
    tenth: list[Step] = []
    full: list[Step] = []
    try:
        sizes = [job.run(dataclasses.replace(setting, folder=setting.folder / folder), operations, steps)
                 for folder, operations, steps in (("a", count // 10, tenth), ("b", count, full))]
        turns.run([size for size in sizes if size])
    except (BenchError, OSError) as error:
        errors.append(f"{name}: {error}")
        say(errors[-1])
    return [report.row_of(name, *steps, options.factor) for steps in zip(tenth, full)]


def main() -> int:
    options = parse()
    catch_interrupts()
    options.folder.mkdir(parents=True, exist_ok=True)
    rows: list[report.Row] = []
    errors: list[str] = []
    path = options.folder / "report.json"
    setting = Setting(options.binary, options.key_load, options.memory, make_scratch(options.folder.absolute()))
    try:
        check_disk(options)
        path.unlink(missing_ok=True)
        about = machine.describe(setting.folder, {"strata": [options.binary, "--version"]})
        for name in options.jobs:
            rows += measure(name, setting, options, errors)
    finally:
        shutil.rmtree(setting.folder, ignore_errors=True)
    passed = not errors and not any(row.failures for row in rows)
    path.write_text(json.dumps({"schema": "strata-bench-scale-1", "machine": about, "options": vars(options),
                                "ok": passed, "errors": errors, "rows": list(map(dataclasses.asdict, rows))},
                               indent=1, default=str) + "\n")
    print(report.table(rows), "", *errors, sep="\n")
    print(f"{'Passed' if passed else 'FAILED'}. Limits: --memory {options.memory}; per operation {options.factor:g} x "
          f"the CPU and {options.factor * report.TIME_FACTOR:g} x the time of a tenth of the size. Report: {path}")
    return int(not passed)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (BenchError, OSError) as error:
        sys.exit(f"bench scale: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
