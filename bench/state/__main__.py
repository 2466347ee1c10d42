"""./dev bench state: what a restore of a saved state costs, beside a reset and beside loading the objects again."""

import argparse
import collections
import concurrent.futures
import contextlib
import http.client
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator

from bench.common.processes import BenchError, Child, cpu_us, others_share
from bench.common.stats import BUSY_SHARE_MAX
from bench.object.nginx import free_port
from bench.startup.servers import VARIABLES, strata
from bench.startup.trial import MIB, OBJECTS, Client, make_first_bucket

MODES = ("--temporary", "--testing")
THREADS = 4
SECONDS_MAX = 600
RESTORE = "restore after a test"
Samples = dict[str, list[tuple[float, float]]]  # by step: milliseconds of the clock and of the server's CPU


class Trial:
    """The steps on one server, whose bucket `first` is empty at the start."""

    def __init__(self, client: Client, pid: int, options: argparse.Namespace) -> None:
        self.client, self.pid, self.options = client, pid, options
        self.filler = os.urandom(options.mib * MIB // options.objects)
        self.samples: Samples = collections.defaultdict(list)

    @contextlib.contextmanager
    def timed(self, step: str) -> Iterator[None]:
        cpu, began = cpu_us(self.pid), time.perf_counter()
        yield
        self.samples[step].append(((time.perf_counter() - began) * 1e3, (cpu_us(self.pid) - cpu) / 1e3))

    def post(self, step: str, path: str) -> None:
        with self.timed(step):
            self.client.expect(200, "POST", "/_strata/v1/" + path)

    def transfer(self, method: str, numbers: range) -> None:
        """PUT loads these objects, and GET compares them."""
        with contextlib.closing(http.client.HTTPConnection(self.client.host, timeout=SECONDS_MAX)) as connection:
            for number in numbers:
                body = number.to_bytes(8, "big") + self.filler[8:]
                sent, expected = (body, b"") if method == "PUT" else (b"", body)
                connection.request(method, self.client.presigner.target(method, f"/first/{number}"), sent)
                response = connection.getresponse()
                if (response.status, response.read()) != (200, expected):
                    raise BenchError(f"{method} of object {number}: a wrong response, with status {response.status}")

    def run_test(self) -> None:
        for number in range(OBJECTS):
            if number % 3 == 0:
                self.client.s3(204, "DELETE", f"/first/{number}")
            else:
                self.client.s3(200, "PUT", f"/first/{number}" + (".new" if number % 3 == 1 else ""), bytes(1024))

    def restore(self, step: str) -> None:
        self.post(step, "states/loaded/restore")
        self.transfer("GET", range(OBJECTS))
        self.client.s3(404, "HEAD", "/first/1.new")

    def command(self, step: str, *words: str) -> None:
        with self.timed(step):
            done = subprocess.run([self.options.binary, "state", *words], capture_output=True, text=True,
                                  timeout=SECONDS_MAX, check=False)
        if done.returncode != 0:
            raise BenchError(done.stderr)

    def run(self, data: pathlib.Path) -> Samples:
        for _ in range(self.options.runs):
            self.run_test()
            self.post("reset after a test, with nothing loaded", "reset")
            self.client.s3(200, "PUT", "/first")
        shares = [range(first, self.options.objects, THREADS) for first in range(THREADS)]
        with self.timed("load the objects"), concurrent.futures.ThreadPoolExecutor(THREADS) as pool:
            list(pool.map(self.transfer, ["PUT"] * THREADS, shares))
        self.post("save", "states/loaded/save")
        for _ in range(self.options.runs):
            self.run_test()
            self.restore(RESTORE)
        for _ in range(self.options.runs):
            self.post("reset of the loaded server", "reset")
            self.restore("restore after a reset")
        self.command("save to a file", "save", "loaded", f"--to={data}.state", f"--data={data}")
        self.command("restore from a file", "restore", "loaded", f"--from={data}.state", f"--data={data}")
        self.transfer("GET", range(self.options.objects))
        return self.samples


def measure(mode: str, options: argparse.Namespace) -> Samples:
    server = strata(mode, options.binary, mode)
    if not server.is_installed():
        raise BenchError(f"{options.binary} is not built")
    with tempfile.TemporaryDirectory(prefix="strata-bench-") as home:
        data, port = pathlib.Path(home, "data"), free_port()
        variables = {"PATH": os.environ["PATH"], "HOME": home, **VARIABLES}
        with Child([server.program, *server.arguments(port, data)], pathlib.Path(home, "log"), variables) as child:
            client = Client(port)
            make_first_bucket(client, child)
            return Trial(client, child.pid, options).run(data)


def table(mode: str, samples: Samples) -> str:
    medians = {step: [statistics.median(column) for column in zip(*runs)] for step, runs in samples.items()}
    rows = [f"| {step} | {clock:,.1f} | {cpu:,.1f} | {clock / medians[RESTORE][0]:,.1f} x |"
            for step, (clock, cpu) in medians.items()]
    return "\n".join([f"| `{mode}` | ms | server's CPU, ms | to a restore |", "|---|---:|---:|---:|", *rows, ""])


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench state", description=__doc__)
    parser.add_argument("--binary", default="build/release/strata")
    parser.add_argument("--objects", type=int, default=10_000, metavar="N")
    parser.add_argument("--mib", type=int, default=1024, metavar="N", help="of all objects together")
    parser.add_argument("--runs", type=int, default=9, metavar="N")
    options = parser.parse_args()
    if options.objects < OBJECTS or min(options.mib, options.runs) < 1:
        parser.error(f"give at least {OBJECTS} objects, 1 MiB and 1 run")
    busy = others_share(0.5)
    for mode in MODES:
        print(table(mode, measure(mode, options)), flush=True)
    print(f"{options.objects:,} objects with {options.mib:,} MiB. Resets and restores: medians of {options.runs}.")
    if busy > BUSY_SHARE_MAX:
        print(f"Others used {busy:.0%} of the cores: not to be trusted.")


if __name__ == "__main__":
    try:
        main()
    except BenchError as error:
        sys.exit(f"bench state: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
