"""One start of one server, measured from outside."""

import contextlib
import dataclasses
import http.client
import os
import pathlib
import select
import statistics
import subprocess
import tempfile
import time

from bench.common import pidfd
from bench.common.processes import BenchError, Child, cpu_us, memory_bytes
from bench.object.nginx import free_port
from bench.object.presign import Presigner
from bench.startup.servers import ACCESS_KEY, SECRET_KEY, VARIABLES, Server

READY_SECONDS = 60
POLL_SECONDS = 0.001
SETTLE_SECONDS = 0.5  # for what a server allocates in the background
OBJECTS = 20
RESETS = 9
COMMAND_RUNS = 3
MIB = 1 << 20


@dataclasses.dataclass(frozen=True)
class Figures:
    ready_ms: float
    cpu_ms: float
    resident_mib: float
    anonymous_mib: float
    disk_mib: float
    reset_ms: float | None
    version_ms: float | None
    list_ms: float | None


class Client:
    """Each request has a new connection."""

    def __init__(self, port: int) -> None:
        self.host = f"127.0.0.1:{port}"
        self.presigner = Presigner(self.host, ACCESS_KEY, SECRET_KEY)

    def expect(self, status: int, method: str, target: str, body: bytes = b"") -> None:
        with contextlib.closing(http.client.HTTPConnection(self.host, timeout=READY_SECONDS)) as connection:
            connection.request(method, target, body)
            response = connection.getresponse()
            text = response.read()
        if response.status != status:
            raise BenchError(f"{method} {target.partition('?')[0]}: {response.status} {text[:200]!r}")

    def s3(self, status: int, method: str, path: str, body: bytes = b"") -> None:
        self.expect(status, method, self.presigner.target(method, path), body)


def make_first_bucket(client: Client, child: Child) -> None:
    deadline = time.monotonic() + READY_SECONDS
    while child.running() and time.monotonic() < deadline:
        with contextlib.suppress(OSError, http.client.HTTPException, BenchError):
            return client.s3(200, "PUT", "/first")
        time.sleep(POLL_SECONDS)
    raise BenchError("the server made no bucket: " + child.tail(400))


def private_bytes(pid: int) -> int:
    lines = pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines()
    return sum(int(line.split()[1]) for line in lines if line.startswith("Private_")) * 1024


def resident_bytes(child: Child) -> int:
    """Of the server, and what its child processes do not share with it."""
    return memory_bytes(child.pid, "VmRSS") + sum(map(private_bytes, child.with_workers()[1:]))


def disk_bytes(folder: pathlib.Path) -> int:
    total = 0
    for path in folder.rglob("*"):
        with contextlib.suppress(FileNotFoundError):
            total += path.lstat().st_blocks * 512
    return total


def time_reset_ms(client: Client, path: str) -> float:
    client.s3(200, "PUT", "/filled")
    for number in range(OBJECTS):
        client.s3(200, "PUT", f"/filled/{number}", bytes(1024))
    began = time.perf_counter()
    client.expect(200, "POST", path)
    spent = time.perf_counter() - began
    client.s3(404, "HEAD", "/filled")
    return spent * 1e3


def time_command_ms(command: list[str], variables: dict[str, str]) -> float:
    """The median time from its start to its exit."""
    spent = []
    for _ in range(COMMAND_RUNS):
        began = time.perf_counter()
        with subprocess.Popen(command, env=variables, stdout=subprocess.DEVNULL) as process:
            # Popen's own wait with a timeout sleeps for milliseconds between its checks.
            with open(pidfd.of(process.pid), "rb", buffering=0) as ended:
                if not select.select([ended], [], [], READY_SECONDS)[0]:
                    process.kill()
        spent.append(time.perf_counter() - began)
        if process.returncode != 0:
            raise BenchError(f"{' '.join(command)} ended with status {process.returncode}")
    return statistics.median(spent) * 1e3


def measure(server: Server) -> Figures:
    with tempfile.TemporaryDirectory(prefix="strata-bench-") as home:
        data, port = pathlib.Path(home, "data"), free_port()
        client = Client(port)
        command = [server.program, *server.arguments(port, data)]
        variables = {"PATH": os.environ["PATH"], "HOME": home, **VARIABLES}
        began = time.perf_counter()
        with Child(command, pathlib.Path(home, "log"), variables) as child:
            make_first_bucket(client, child)
            ready_ms = (time.perf_counter() - began) * 1e3
            cpu_ms = sum(map(cpu_us, child.with_workers())) / 1e3
            time.sleep(SETTLE_SECONDS)
            sizes = resident_bytes(child), memory_bytes(child.pid, "RssAnon"), disk_bytes(data)
            listing = [server.program, "bucket", "list", f"--data={data}"]
            list_ms = time_command_ms(listing, variables) if server.has_commands else None
            resets = [time_reset_ms(client, server.reset_path) for _ in range(RESETS)] if server.reset_path else []
        version_ms = time_command_ms([server.program, "--version"], variables) if server.has_version else None
    resident, anonymous, disk = (size / MIB for size in sizes)
    return Figures(ready_ms, cpu_ms, resident, anonymous, disk, statistics.median(resets) if resets else None,
                   version_ms, list_ms)
