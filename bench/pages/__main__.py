"""./dev bench pages: runs benchmarks, and writes their pages of the manual."""

import argparse
import dataclasses
import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable

from bench.common import documents, machine
from bench.common.command import run_other_bench
from bench.common.processes import BenchError
from bench.pages import page, readme, tables


@dataclasses.dataclass(frozen=True)
class Benchmark:
    table: Callable[[tables.Report], str]
    arguments: str = ""
    writes_report: bool = True  # else the table that it prints is used
    tools: dict[str, list[str]] = dataclasses.field(default_factory=dict)  # of one that prints its table


MOTO_VERSION = [sys.executable, "-c", "import moto; print('moto', moto.__version__)"]
BENCHMARKS = {
    "object": Benchmark(tables.of_rows, "--runs 3 --seconds 2 --patience 3 --rows put-small,get-small,get-large,"
                        "put-large,put-medium,put-get-cpu,threads-get-small,threads-put-small,google-get,"
                        "google-put,azure-get,azure-put"),
    "block": Benchmark(tables.of_rows, "--runs 3 --seconds 2 --patience 3 --rows read-32,write-32,read-1,write-1,"
                       "page-cache-read-32,page-cache-write-32,memory-read-32,memory-write-32,sequential-read,"
                       "sequential-write,raw-read-32,flush-32,flush-32x1,threads-read-32,threads-write-32,"
                       "vhost-memory-read,vhost-raw-read,vhost-raw-write"),
    "peers": Benchmark(tables.of_peers, "--kind object --runs 3 --seconds 2 --patience 3 "
                       "--only strata,strata-one-copy,strata-temporary,minio,minio-one-drive,garage,seaweedfs"),
    "startup": Benchmark(tables.as_printed, writes_report=False,
                         tools={"minio": ["minio", "--version"], "moto": MOTO_VERSION}),
    "ceph": Benchmark(tables.without_goals, "--seconds 2", writes_report=False,
                      tools={"Ceph": ["ceph", "--version"], "fio": ["fio", "--version"]}),
    "scale": Benchmark(tables.of_scale, "keys events"),
    "growth": Benchmark(tables.as_printed, "--scale 0.2", writes_report=False),
}


def report_path(name: str) -> pathlib.Path:
    return pathlib.Path(f"build/bench-{name}", "report.json" if BENCHMARKS[name].writes_report else "output.json")


def measure(name: str) -> None:
    benchmark, path = BENCHMARKS[name], report_path(name)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)
    run = run_other_bench([sys.executable, "-m", f"bench.{name}", *benchmark.arguments.split()],
                          stdout=subprocess.PIPE, text=True)
    if run.returncode != 0:
        sys.exit(f"{run.stdout}bench pages: the benchmark '{name}' failed, so its page stays as it is")
    if not benchmark.writes_report:
        tools = {tool: command for tool, command in benchmark.tools.items() if shutil.which(command[0])}
        path.write_text(json.dumps({"machine": machine.describe(tempfile.gettempdir(), tools), "output": run.stdout}))


def write(name: str, report: tables.Report, root: pathlib.Path) -> None:
    """The page, and the README with its ratios; neither if the report will not do."""
    text = page.render(name, BENCHMARKS[name].table(report), report["machine"])
    files = {f"docs/reference/bench-{name}.md": text}
    if name in readme.PAGES:
        files["README.md"] = readme.render(root, {name: text})
    for path, content in files.items():
        (root / path).write_text(content)
        print("wrote", path)


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench pages", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME",
                        help=f"{', '.join(BENCHMARKS)} (default: all, in two hours)")
    parser.add_argument("--from-reports", action="store_true", help="use the reports of the last run")
    options = parser.parse_args()
    names = options.names or list(BENCHMARKS)
    for name in names:
        if name not in BENCHMARKS:
            parser.error(f"there is no page '{name}'; there are {', '.join(BENCHMARKS)}")
        if options.from_reports and not report_path(name).exists():
            parser.error(f"{report_path(name)} is missing: measure first")
    status = 0
    for name in names:
        if not options.from_reports:
            measure(name)
        try:
            write(name, documents.read_json(report_path(name)), pathlib.Path())
        except BenchError as error:
            print(f"bench pages: {error}, so the page '{name}' stays as it is", file=sys.stderr)
            status = 1
    sys.exit(status)


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit(130)
