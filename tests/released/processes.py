"""Runs commands side by side, each with a time limit."""

import concurrent.futures
import contextlib
import os
import pathlib
import signal
import subprocess
import tempfile
from collections.abc import Iterator

SECONDS_MAX = 1300
Ended = tuple[str, int, str]  # the command's name, exit status and output


class Process:
    def __init__(self, name: str, command: list[str], folder: pathlib.Path) -> None:
        self.name = name
        self.log = tempfile.TemporaryFile("w+", errors="replace")
        self.child = subprocess.Popen(command, cwd=folder, stdin=subprocess.DEVNULL, stdout=self.log, stderr=self.log,
                                      start_new_session=True)

    def end(self) -> Ended:
        note = ""
        if self.child.poll() is None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.child.pid, signal.SIGKILL)  # with the servers that it started
            note = f"{self.name} did not end in {SECONDS_MAX} seconds\n"
        status = self.child.wait()
        with self.log:
            self.log.seek(0)
            return self.name, status, note + self.log.read()


def run_commands(commands: dict[str, list[str]], folder: pathlib.Path, at_once: int) -> Iterator[Ended]:
    """In the order in which they end."""
    waiting = list(commands.items())
    running: dict[concurrent.futures.Future[int], Process] = {}
    with concurrent.futures.ThreadPoolExecutor(at_once) as threads:
        try:
            while waiting or running:
                while waiting and len(running) < at_once:
                    process = Process(*waiting.pop(0), folder)
                    running[threads.submit(process.child.wait, SECONDS_MAX)] = process
                yield running.pop(next(concurrent.futures.as_completed(running))).end()
        finally:
            for process in running.values():
                process.end()
