"""Runs commands side by side, each with a time limit."""

import os
import pathlib
import select
import signal
import subprocess
import tempfile
import time
from collections.abc import Iterator

SECONDS_MAX = 1300
Ended = tuple[str, int, str]  # the command's name, exit status and output


class Process:
    def __init__(self, name: str, command: list[str], folder: pathlib.Path) -> None:
        self.name, self.deadline = name, time.monotonic() + SECONDS_MAX
        self.log = tempfile.TemporaryFile("w+", errors="replace")
        self.child = subprocess.Popen(command, cwd=folder, stdin=subprocess.DEVNULL, stdout=self.log, stderr=self.log,
                                      start_new_session=True)
        self.pidfd = os.pidfd_open(self.child.pid)

    def is_over(self) -> bool:
        return self.child.poll() is not None or time.monotonic() > self.deadline

    def end(self) -> Ended:
        note = ""
        if self.child.poll() is None:
            os.killpg(self.child.pid, signal.SIGKILL)  # with the servers that it started
            note = f"{self.name} did not end in {SECONDS_MAX} seconds\n"
        status = self.child.wait()
        os.close(self.pidfd)
        with self.log:
            self.log.seek(0)
            return self.name, status, note + self.log.read()


def run_commands(commands: dict[str, list[str]], folder: pathlib.Path, at_once: int) -> Iterator[Ended]:
    """In the order in which they end."""
    waiting = list(commands.items())
    running: list[Process] = []
    try:
        while waiting or running:
            while waiting and len(running) < at_once:
                running.append(Process(*waiting.pop(0), folder))
            select.select([one.pidfd for one in running], [], [], max(0, running[0].deadline - time.monotonic()))
            for process in list(filter(Process.is_over, running)):
                running.remove(process)
                yield process.end()
    finally:
        for process in running:
            process.end()
