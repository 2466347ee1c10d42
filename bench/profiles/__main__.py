"""./dev bench profiles: how closely the object profiles keep their times and rates."""

import argparse
import dataclasses
import json
import pathlib
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import Any

from bench.common.documents import parse_json
from bench.common.processes import BenchError
from bench.object.scratch_server import ScratchServer
from bench.profiles import crowd

MIB = 1 << 20
SAMPLES = 6000  # the 99th percentile of a lognormal time is then known to about 4 %
WAITING = 2000
# One thread of Python could not keep 2,000 requests waiting under a cloud's times: they would be 50,000 a second.
CROWDED = {"first_byte_ms": {"*": {"median": 400, "p99": 2000}}}
KINDS = {"read": "GET", "head": "HEAD", "write": "PUT"}
REQUESTS_A_SECOND = 1200  # below the rates, and what a disk flushes


@dataclasses.dataclass
class Figure:
    name: str
    asked: float
    reached: float
    tolerance: float = 0.05

    def ok(self) -> bool:
        return abs(self.reached / self.asked - 1) <= self.tolerance


class Trial:
    def __init__(self, server: Any) -> None:
        self.server = server
        self.profiles: dict[str, Any] = parse_json(self.strata("profile", "show"))
        crowd.run(server.address, 1, 1, lambda _: self.request("PUT", "small", 4096))
        crowd.run(server.address, 1, 1, lambda _: self.request("PUT", "large", 128 * MIB))

    def strata(self, *words: str) -> str:
        return subprocess.check_output([self.server.binary, *words, "--data", self.server.folder / "data"], text=True)

    def request(self, method: str, key: str, size: int = 0) -> bytes:
        head = f"{method} {self.server.target(method, key)} HTTP/1.1\r\nHost: {self.server.host}\r\n"
        return f"{head}Content-Length: {size}\r\n\r\n".encode() + bytes(size)

    def times(self, name: str, kind: str, waiting: int | None = None) -> Iterator[Figure]:
        by_kind = self.profiles[name]["first_byte_ms"]
        asked = by_kind.get(kind) or by_kind["*"]
        # Google allows one write a second to a name, and Azure 3,000 requests to a blob.
        limits = [one["rate"] for one in self.profiles[name].get("limits", []) if kind in one.get("of", [kind])
                  and (kind != "write" or one["per"] != "object")]
        rate = min([REQUESTS_A_SECOND, *(limit * 0.7 for limit in limits)])
        connections = waiting or max(1, int(rate * asked["median"] / 1000))
        count = SAMPLES * (4 if waiting else 1)
        keys = [f"new/{n}" for n in range(count)] if kind == "write" else ["small"]
        requests = [self.request(KINDS[kind], key, 1024 if kind == "write" else 0) for key in keys]
        answers = crowd.run(self.server.address, connections, count, lambda n: requests[n % len(requests)])
        if {answer.status for answer in answers} != {200}:
            raise BenchError(f"{name}: not every {kind} succeeded")
        cuts = statistics.quantiles((answer.first_byte_seconds * 1000 for answer in answers), n=100)
        yield Figure(f"{name}: {kind}, {connections} waiting, median ms", asked["median"], cuts[49])
        yield Figure(f"{name}: {kind}, {connections} waiting, p99 ms", asked["p99"], cuts[98], 0.15)

    def stream(self, name: str) -> Iterator[Figure]:
        request = self.request("GET", "large")
        began = time.perf_counter()
        answer = crowd.run(self.server.address, 1, 1, lambda _: request)[0]
        asked = float(self.profiles[name]["download_per_second"].removesuffix("M"))
        yield Figure(f"{name}: download, MiB/s", asked, 128 / (answer.at - began - answer.first_byte_seconds))

    def rate(self, name: str) -> Iterator[Figure]:
        """Of reads of one object, with half as many again as are allowed."""
        asked = min(one["rate"] for one in self.profiles[name]["limits"] if "read" in one.get("of", ["read"]))
        request = self.request("GET", "small")
        connections = int(asked * 1.5 * self.profiles[name]["first_byte_ms"]["read"]["median"] * 1.3 / 1000)
        answers = crowd.run(self.server.address, connections, asked * 15, lambda _: request)
        # Without the burst at the start, and the last slow answers.
        began, ended = answers[len(answers) // 4].at, answers[-2 * connections].at
        if all(answer.status == 200 for answer in answers):
            raise BenchError(f"{name}: this machine does not reach the limit")
        served = sum(answer.status == 200 and began <= answer.at < ended for answer in answers)
        yield Figure(f"{name}: reads a second at the limit", asked, served / (ended - began))

    def figures(self, name: str) -> Iterator[Figure]:
        self.strata("profile", "set", name)
        if name == "crowded":
            yield from self.times(name, "read", WAITING)
            return
        for kind in KINDS:
            yield from self.times(name, kind)
        if name != "azure":  # no machine of ours reaches an account's bandwidth
            yield from self.stream(name)
        if name != "s3-express":  # no machine of ours reaches its rates
            yield from self.rate(name)


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev bench profiles", description=__doc__)
    parser.add_argument("--binary", default="build/release/strata")
    parser.add_argument("profiles", nargs="*", default=["crowded", "s3-standard", "s3-express", "gcs", "azure"])
    options = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    missed = 0
    with tempfile.TemporaryDirectory(prefix="strata-bench-") as folder:
        own = pathlib.Path(folder, "profiles.json")
        own.write_text(json.dumps({"crowded": CROWDED}))
        with ScratchServer(options.binary, pathlib.Path(folder, "server"), 1,
                           arguments=["--profile-file", own]) as server:
            trial = Trial(server)
            print(f"{'':<48} {'asked':>8} {'reached':>8} {'ratio':>6}")
            for name in options.profiles:
                for one in trial.figures(name):
                    missed += not one.ok()
                    print(f"{one.name:<48} {one.asked:>8g} {one.reached:>8.1f} {one.reached / one.asked:>6.3f}"
                          f"{'' if one.ok() else '  missed'}", flush=True)
    return int(missed > 0)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except BenchError as error:
        sys.exit(f"bench profiles: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
