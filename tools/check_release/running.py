"""Runs one part, and says what came of it."""

import contextlib
import functools
import os
import pathlib
import re
import signal
import subprocess
import time

from tools.check_release.parts import Part
from tools.check_release.results import PASSED, Result

TIME_FACTOR_MAX = 6  # of a part's usual time
BUILD_MINUTES = 60  # more for each part, since the first one installs and builds
STOP_SECONDS = 60  # for a part to unmount and remove what it made
INTERRUPTS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
COUNTS = re.compile(r"^(?:\w+: )?(\d+ passed, (\d+) failed(?:, (\d+) skipped)?)", re.MULTILINE)


def _stop(process: subprocess.Popen[bytes]) -> None:
    """Ends it and the servers that it started."""
    with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
        os.killpg(process.pid, signal.SIGINT)
        process.wait(STOP_SECONDS)
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


def run_part(part: Part, commit: str, log: pathlib.Path) -> Result:
    log.parent.mkdir(parents=True, exist_ok=True)
    began = time.monotonic()
    with open(log, "wb") as output:
        # An interrupt inside Popen would leave the part running, with nobody who knows its id.
        mask = signal.pthread_sigmask(signal.SIG_BLOCK, INTERRUPTS)
        unblock = functools.partial(signal.pthread_sigmask, signal.SIG_SETMASK, mask)
        process = subprocess.Popen(["bash", "-o", "pipefail", "-c", part.command], stdin=subprocess.DEVNULL,
                                   stdout=output, stderr=output, start_new_session=True, preexec_fn=unblock)
    try:
        unblock()
        state = PASSED if process.wait((part.minutes * TIME_FACTOR_MAX + BUILD_MINUTES) * 60) == 0 else "failed"
    except subprocess.TimeoutExpired:
        state = "did not end"
    finally:
        _stop(process)
    counts, failed, skipped = [("", "", ""), *COUNTS.findall(log.read_text(errors="replace"))][-1]
    if state == PASSED and (int(failed or 0) > 0 or part.skips_fail and int(skipped or 0) > 0):
        state = "failed"
    if part.changed_since(commit):
        state = "its files changed while it ran"
    return Result(commit, part.command, state, counts, time.monotonic() - began)
