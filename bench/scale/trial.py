"""One job at one size: a server of its own, and what each step costs it."""

import contextlib
import dataclasses
import os
import pathlib
import select
import signal
import time
from collections.abc import Callable, Iterator
from typing import Any

from bench.common import pidfd
from bench.common.command import say
from bench.common.processes import BenchError, Child, Meter, cpu_us, memory_bytes
from bench.object.scratch_server import BUCKET, ScratchServer, control_status

MIB = 1 << 20
PROGRESS_SECONDS = 15
SAMPLE_SECONDS = 0.1
PROGRAM_SECONDS_MAX = 3600
START = "start after a kill"


@dataclasses.dataclass(frozen=True)
class Setting:
    binary: pathlib.Path
    key_load: pathlib.Path
    memory: str
    folder: pathlib.Path


@dataclasses.dataclass
class Step:
    name: str
    unit: str  # what one operation is
    operations: int
    seconds: float = 0  # without pauses
    cpu_seconds: float = 0  # the server's
    peak_bytes: int = 0  # resident memory without mapped files, which is what --memory limits
    limit_bytes: int = 0
    disk_bytes: int = 0  # of the data folder, after the step
    read_bytes: int | None = None  # by the server from the disk, not the page cache; unknown for a start
    busy_share: float | None = None  # of all cores, used by others or taken by the hypervisor; unknown for a start


class Trial:
    def __init__(self, setting: Setting, title: str, server: ScratchServer, steps: list[Step]) -> None:
        self.setting, self.title, self.server, self.steps = setting, title, server, steps
        self.data: pathlib.Path = server.folder / "data"
        self.limit_bytes: int = self.status()["memory"]["limit_bytes"]
        self.done = 0  # operations of the current step
        self._current = Step("", "", 0)
        self._began = self._sampled = self._printed = self._paused = time.monotonic()
        self._mapped_bytes = 0

    def status(self) -> Any:
        status = control_status(self.data / "control.sock")
        if not status:
            raise BenchError("the server does not respond")
        return status

    @contextlib.contextmanager
    def step(self, name: str, unit: str, operations: int) -> Iterator[None]:
        """Measures the block, which calls tick() often. The server may be started anew within it."""
        step = self._current = Step(name, unit, operations, limit_bytes=self.limit_bytes)
        pid, cpu_before = self.server.pid, cpu_us(self.server.pid)
        pathlib.Path(f"/proc/{pid}/clear_refs").write_text("5")  # resets VmHWM: proc(5)
        self.done = self._mapped_bytes = 0
        meter = Meter([pid]).start()
        self._began = self._printed = time.monotonic()
        yield
        step.seconds = time.monotonic() - self._began
        if pid == self.server.pid:
            meter.stop()
            step.read_bytes = meter.read
            step.busy_share = meter.others_share + meter.steal_share
        step.cpu_seconds = (cpu_us(self.server.pid) - (cpu_before if pid == self.server.pid else 0)) / 1e6
        self._sample()
        # The kernel's mark has the peaks between two samples, but counts mapped files too.
        step.peak_bytes = max(step.peak_bytes, memory_bytes(self.server.pid, "VmHWM") - self._mapped_bytes)
        step.disk_bytes = _disk_bytes(self.data)
        self.steps.append(step)
        say(f"{self.title}: {name} took {step.seconds:.1f} s, in {step.peak_bytes // MIB} MiB")

    def progress(self) -> float:
        """In steps, the current one as the share that is done."""
        return len(self.steps) + self.done / self._current.operations

    def pause(self) -> None:
        """Stops the server with its background work, and the step's clock."""
        os.kill(self.server.pid, signal.SIGSTOP)
        self._paused = time.monotonic()

    def resume(self) -> None:
        pause = time.monotonic() - self._paused
        self._began += pause
        self._printed += pause
        os.kill(self.server.pid, signal.SIGCONT)

    def _sample(self) -> None:
        mapped = memory_bytes(self.server.pid, "RssFile")
        self._mapped_bytes = max(self._mapped_bytes, mapped)
        self._current.peak_bytes = max(self._current.peak_bytes, memory_bytes(self.server.pid, "VmRSS") - mapped)

    def tick(self) -> None:
        """Samples the memory and prints the progress, each when it is due."""
        now, step = time.monotonic(), self._current
        if now - self._sampled < SAMPLE_SECONDS:
            return
        self._sampled = now
        if not self.server.child.running():
            raise BenchError(f"the server ended with status {self.server.child.process.returncode}")
        self._sample()
        if now - self._printed >= PROGRESS_SECONDS:
            self._printed = now
            done = f"{self.done:,} of {step.operations:,}, " if self.done else ""
            say(f"{self.title}: {step.name}: {done}{now - self._began:.0f} s, {step.peak_bytes // MIB} MiB")

    def restart(self, first_use: Callable[[], object], unit: str = "start", operations: int = 1) -> None:
        """The step of a start after SIGKILL. It includes the first use, for which a server might defer work."""
        with self.step(START, unit, operations):
            self.server.restart(killed=True)
            first_use()

    def run(self, *arguments: object) -> None:
        """Runs a program to its end."""
        log = self.server.folder / "program.log"
        log.unlink(missing_ok=True)
        deadline = time.monotonic() + PROGRAM_SECONDS_MAX
        with Child(arguments, log) as child, open(pidfd.of(child.pid), "rb", buffering=0) as ended:
            while child.running():
                if time.monotonic() > deadline:
                    raise BenchError(f"{arguments[0]} did not end within {PROGRAM_SECONDS_MAX} s")
                select.select([ended], [], [], SAMPLE_SECONDS)
                self.tick()
        if child.process.returncode:
            raise BenchError(f"{arguments[0]} ended with status {child.process.returncode}: {child.tail()}")

    def command(self, *words: object) -> None:
        self.run(self.setting.binary, *words, "--data", self.data)


def _disk_bytes(folder: pathlib.Path) -> int:
    total = 0
    for path in folder.rglob("*"):
        with contextlib.suppress(FileNotFoundError):
            total += path.lstat().st_blocks * 512
    return total


@contextlib.contextmanager
def started(setting: Setting, title: str, steps: list[Step], *arguments: str, replicas: int = 3) -> Iterator[Trial]:
    """A trial that appends to `steps`. Its server and its data are gone afterwards."""
    options = ["--memory", setting.memory, "--buckets", f"{BUCKET}:public-write", *arguments]
    with ScratchServer(setting.binary, setting.folder / "s", replicas, arguments=options) as server:
        try:
            yield Trial(setting, title, server, steps)
        except (BenchError, OSError):
            say(f"{title}: the end of the server's log:\n{server.child.tail()}")
            raise
