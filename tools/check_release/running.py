"""Runs parts, alone or side by side, and says what came of each."""

import contextlib
import functools
import os
import pathlib
import re
import signal
import subprocess
import time
from collections.abc import Callable

from tools.check_release.parts import Part
from tools.check_release.results import PASSED, Result

TIME_FACTOR_MAX = 6  # of a part's usual time
BUILD_MINUTES = 60  # more for each part, since the first one installs and builds
STOP_SECONDS = 60  # for a part to unmount and remove what it made
POLL_SECONDS = 0.05
INTERRUPTS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
COUNTS = re.compile(r"^(?:\w+: )?(\d+ passed, (\d+) failed(?:, (\d+) skipped)?)", re.MULTILINE)


class Run:
    """A part's process, in a session of its own."""

    def __init__(self, part: Part, commit: str, log: pathlib.Path, unblock: Callable[[], object]) -> None:
        self.part, self.commit, self.log, self.began = part, commit, log, time.monotonic()
        log.parent.mkdir(parents=True, exist_ok=True)
        with open(log, "wb") as output:
            self.process = subprocess.Popen(["bash", "-o", "pipefail", "-c", part.command], stdin=subprocess.DEVNULL,
                                            stdout=output, stderr=output, start_new_session=True, preexec_fn=unblock)

    def is_over(self) -> bool:
        minutes = (time.monotonic() - self.began) / 60
        return self.process.poll() is not None or minutes > self.part.minutes * TIME_FACTOR_MAX + BUILD_MINUTES

    def result(self, status: int | None) -> Result:
        state = {0: PASSED, None: "did not end"}.get(status, "failed")
        counts, failed, skipped = [("", "", ""), *COUNTS.findall(self.log.read_text(errors="replace"))][-1]
        if state == PASSED and (int(failed or 0) > 0 or self.part.skips_fail and int(skipped or 0) > 0):
            state = "failed"
        if self.part.changed_since(self.commit):
            state = "its files changed while it ran"
        return Result(self.commit, self.part.command, state, counts, time.monotonic() - self.began)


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

    def wait_for_room(self, part: Part) -> None:
        shares = part.shares and all(run.part.shares for run in self.runs)
        self.wait(self.jobs - 1 if shares else 0)

    def start(self, part: Part, commit: str, log: pathlib.Path) -> None:
        self.runs.append(Run(part, commit, log, self.unblock))

    def wait(self, runs_max: int = 0) -> None:
        """Until no more than so many parts run."""
        while not self.interrupts & signal.sigpending():
            if len(self.runs) <= runs_max:
                return
            for run in list(filter(Run.is_over, self.runs)):
                status = run.process.returncode
                _stop([run])
                self.runs.remove(run)
                self.ended(run.part, run.result(status))
            time.sleep(POLL_SECONDS)
        raise KeyboardInterrupt

    def close(self) -> None:
        try:
            _stop(self.runs)
        finally:
            self.unblock()
