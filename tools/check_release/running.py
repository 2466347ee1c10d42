"""Runs parts, alone or side by side, and says what came of each."""

import contextlib
import functools
import itertools
import os
import pathlib
import re
import resource
import shutil
import signal
import subprocess
import time
from collections.abc import Callable, Sequence

from tools.check_release.parts import Part
from tools.check_release.results import PASSED, Result

TIME_FACTOR_MAX = 6  # of a part's usual time
BUILD_MINUTES = 60  # more for each part, since the first one installs and builds
STOP_SECONDS = 60  # for a part to unmount and remove what it made
POLL_SECONDS = 0.05
INTERRUPTS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
REPORTS = ("tests.log", "sanitizers.log")  # in a build folder, where the next run of CTest replaces them
COUNTS = re.compile(r"^(?:\w+: )?(\d+ passed, (\d+) failed(?:, (\d+) skipped)?(?:, \d+ not settled)?)", re.MULTILINE)


def _reaped_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


class Run:
    """A part's process, in a session of its own."""

    def __init__(self, part: Part, commit: str, log: pathlib.Path, unblock: Callable[[], object]) -> None:
        self.part, self.commit, self.log, self.began = part, commit, log, time.monotonic()
        self.cpu_seconds: float | None = None
        log.parent.mkdir(parents=True, exist_ok=True)
        shutil.rmtree(log.with_suffix(""), ignore_errors=True)
        with open(log, "wb") as output:
            self.began_on_disk = log.stat().st_mtime_ns
            self.process = subprocess.Popen(["bash", "-o", "pipefail", "-c", part.command], stdin=subprocess.DEVNULL,
                                            stdout=output, stderr=output, start_new_session=True, preexec_fn=unblock)

    def is_over(self) -> bool:
        before = _reaped_cpu_seconds()
        if self.process.poll() is not None:
            self.cpu_seconds = _reaped_cpu_seconds() - before
            return True
        return (time.monotonic() - self.began) / 60 > self.part.minutes * TIME_FACTOR_MAX + BUILD_MINUTES

    def keep_reports(self) -> None:
        """Copies what CTest wrote meanwhile into a folder beside the log, which has only the ends of a long failure."""
        for report in (file for name in REPORTS for file in pathlib.Path("build").glob("*/" + name)):
            with contextlib.suppress(OSError):  # a full disk must not cost the other parts their results
                if report.stat().st_mtime_ns >= self.began_on_disk:
                    folder = self.log.with_suffix("") / report.parent.name
                    folder.mkdir(parents=True, exist_ok=True)
                    shutil.copy(report, folder)

    def result(self, status: int | None) -> Result:
        state = {0: PASSED, None: "did not end"}.get(status, "failed")
        counts, failed, skipped = [("", "", ""), *COUNTS.findall(self.log.read_text(errors="replace"))][-1]
        if state == PASSED and (int(failed or 0) > 0 or self.part.skips_fail and int(skipped or 0) > 0):
            state = "failed"
        if self.part.changed_since(self.commit):
            state = "its files changed while it ran"
        return Result(self.commit, self.part.command, state, counts, time.monotonic() - self.began, self.cpu_seconds)


def _stop(runs: list[Run]) -> None:
    """Ends them and the servers that they started."""
    def send(number: int) -> None:
        for run in runs:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(run.process.pid, number)

    send(signal.SIGINT)
    deadline = time.monotonic() + STOP_SECONDS
    while any(run.process.poll() is None for run in runs) and time.monotonic() < deadline:
        time.sleep(POLL_SECONDS)
    send(signal.SIGKILL)
    for run in runs:
        run.process.wait()


class Runner:
    """Interrupts are blocked until close(): raised inside Popen, one would lose a part's id or leave Popen's lock
    held."""

    def __init__(self, jobs: int, ended: Callable[[Part, Result], None]) -> None:
        self.jobs, self.ended = jobs, ended
        self.runs: list[Run] = []
        self.interrupts = {number for number in INTERRUPTS if signal.getsignal(number) != signal.SIG_IGN}
        self.unblock = functools.partial(signal.pthread_sigmask, signal.SIG_SETMASK,
                                         signal.pthread_sigmask(signal.SIG_BLOCK, self.interrupts))

    def first_with_room(self, waiting: Sequence[Part]) -> Part | None:
        """The first that may begin now. No part overtakes one of its own lane, or one that runs alone."""
        lanes = {run.part.lane for run in self.runs}
        if not lanes:
            return waiting[0]
        if "" in lanes or len(self.runs) >= self.jobs:
            return None
        return next((part for part in itertools.takewhile(lambda one: one.lane, waiting) if part.lane not in lanes),
                    None)

    def start(self, part: Part, commit: str, log: pathlib.Path) -> None:
        self._raise_if_interrupted()
        self.runs.append(Run(part, commit, log, self.unblock))

    def wait_for_one(self) -> None:
        """Until a part has ended. One must be running."""
        while not (over := list(filter(Run.is_over, self.runs))):
            self._raise_if_interrupted()
            time.sleep(POLL_SECONDS)
        self._raise_if_interrupted()
        for run in over:
            status = run.process.returncode
            _stop([run])
            self.runs.remove(run)
            result = run.result(status)
            if result.state != PASSED:
                run.keep_reports()
            self.ended(run.part, result)

    def wait_for_all(self) -> None:
        while self.runs:
            self.wait_for_one()

    def _raise_if_interrupted(self) -> None:
        if self.interrupts & signal.sigpending():
            raise KeyboardInterrupt

    def close(self) -> None:
        try:
            _stop(self.runs)
        finally:
            self.unblock()
