"""Runs one part, and says what came of it."""

import contextlib
import functools
import os
import pathlib
import re
import signal
import subprocess
import time
from collections.abc import Set

from tools.check_release.parts import Part
from tools.check_release.results import PASSED, Result

TIME_FACTOR_MAX = 6  # of a part's usual time
BUILD_MINUTES = 60  # more for each part, since the first one installs and builds
STOP_SECONDS = 60  # for a part to unmount and remove what it made
POLL_SECONDS = 0.05
INTERRUPTS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
COUNTS = re.compile(r"^(?:\w+: )?(\d+ passed, (\d+) failed(?:, (\d+) skipped)?)", re.MULTILINE)


def _wait(process: subprocess.Popen[bytes], seconds: float, signals: Set[int] = frozenset()) -> None:
    """Until it has ended, the time is over, or one of the signals is pending."""
    deadline = time.monotonic() + seconds
    while process.poll() is None and time.monotonic() < deadline and not signals & signal.sigpending():
        time.sleep(POLL_SECONDS)


def _stop(process: subprocess.Popen[bytes]) -> None:
    """Ends it and the servers that it started."""
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGINT)
        _wait(process, STOP_SECONDS)
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


def _run(part: Part, log: pathlib.Path) -> int | None:
    """Its exit status; None if it did not end. Interrupts are blocked until it is gone: raised inside Popen, one would
    lose the part's id or leave Popen's lock held."""
    interrupts = {number for number in INTERRUPTS if signal.getsignal(number) != signal.SIG_IGN}
    unblock = functools.partial(signal.pthread_sigmask, signal.SIG_SETMASK,
                                signal.pthread_sigmask(signal.SIG_BLOCK, interrupts))
    try:
        with open(log, "wb") as output:
            process = subprocess.Popen(["bash", "-o", "pipefail", "-c", part.command], stdin=subprocess.DEVNULL,
                                       stdout=output, stderr=output, start_new_session=True, preexec_fn=unblock)
        _wait(process, (part.minutes * TIME_FACTOR_MAX + BUILD_MINUTES) * 60, interrupts)
        status = process.returncode
        _stop(process)
        return status
    finally:
        unblock()


def run_part(part: Part, commit: str, log: pathlib.Path) -> Result:
    log.parent.mkdir(parents=True, exist_ok=True)
    began = time.monotonic()
    state = {0: PASSED, None: "did not end"}.get(_run(part, log), "failed")
    counts, failed, skipped = [("", "", ""), *COUNTS.findall(log.read_text(errors="replace"))][-1]
    if state == PASSED and (int(failed or 0) > 0 or part.skips_fail and int(skipped or 0) > 0):
        state = "failed"
    if part.changed_since(commit):
        state = "its files changed while it ran"
    return Result(commit, part.command, state, counts, time.monotonic() - began)
