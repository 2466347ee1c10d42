"""Runs `strata serve` for a `with` block, which begins with the server's status once every port serves.

The server also ends when this process does, even by SIGKILL."""

import contextlib
import fcntl
import json
import os
import pathlib
import select
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from typing import IO, Any, Optional

from strata_storage import keeper
from strata_storage.scratch import scratch_folder

READY_SECONDS = 60
STOP_SECONDS = keeper.STOP_SECONDS + 5
LOG_BYTES_SHOWN = 2000
Status = dict[str, Any]

# Our ends of the pipes whose closing stops a temporary server. A forked child must not keep them open.
_owner_ends: set[IO[bytes]] = set()


def _close_owner_ends() -> None:
    while _owner_ends:
        _owner_ends.pop().close()


os.register_at_fork(after_in_child=_close_owner_ends)


def _pipe(stack: contextlib.ExitStack) -> tuple[IO[bytes], IO[bytes]]:
    reader, writer = os.pipe()
    return stack.enter_context(open(reader, "rb", buffering=0)), stack.enter_context(open(writer, "wb", buffering=0))


def _is_readable(descriptor: int, seconds: float) -> bool:
    poll = select.poll()
    poll.register(descriptor, select.POLLIN)
    return bool(poll.poll(seconds * 1000))


def _status(ready: IO[bytes], process: "subprocess.Popen[bytes]", log: IO[bytes]) -> Status:
    line = b""
    while not line.endswith(b"\n"):
        if not _is_readable(ready.fileno(), READY_SECONDS):
            raise TimeoutError(f"strata was not ready within {READY_SECONDS} s")
        more = ready.read(65536)
        if not more:
            process.wait(STOP_SECONDS)
            log.seek(max(0, log.seek(0, os.SEEK_END) - LOG_BYTES_SHOWN))
            raise RuntimeError("strata did not start: " + log.read().decode(errors="replace"))
        line += more
    status: Status = json.loads(line)
    return status


def _stop(process: "subprocess.Popen[bytes]") -> None:
    process.terminate()
    try:
        process.wait(STOP_SECONDS)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait(STOP_SECONDS)


@contextlib.contextmanager
def in_folder(command: list[str], environment: dict[str, str], folder: Optional[pathlib.Path]) -> Iterator[Status]:
    """Below a keeper. Without a folder, a new one is used and removed."""
    with contextlib.ExitStack() as stack:
        locks = []
        if folder is None:
            folder, lock = stack.enter_context(scratch_folder())
            locks.append(lock)
        folder.mkdir(parents=True, exist_ok=True)
        log = stack.enter_context(open(folder / "server.log", "a+b"))
        ready, reporter = _pipe(stack)
        with reporter:
            orders = {"parent": os.getpid(), "temporary": str(folder) if locks else None, "environment": environment,
                      "command": [*command, "--data", str(folder / "data")], "ready_fd": reporter.fileno()}
            # In a session of its own, it outlives a signal to our whole process group and cleans up.
            process = subprocess.Popen([sys.executable, "-I", "-S", keeper.__file__], stdin=subprocess.PIPE, stdout=log,
                                       stderr=log, pass_fds=[reporter.fileno(), *locks], start_new_session=True)
        stack.callback(_stop, process)
        assert process.stdin is not None
        with contextlib.suppress(BrokenPipeError), process.stdin:
            process.stdin.write(json.dumps(orders).encode())
        yield _status(ready, process, log)


@contextlib.contextmanager
def temporary(command: list[str], environment: dict[str, str]) -> Iterator[Status]:
    """For a server that removes its own folder. It needs no keeper: its stdin is a pipe that the kernel turns into
    SIGTERM when our end closes."""
    with contextlib.ExitStack() as stack:
        log = stack.enter_context(tempfile.TemporaryFile())
        ready, reporter = _pipe(stack)
        stdin, owner_end = _pipe(stack)
        _owner_ends.add(owner_end)
        stack.callback(_owner_ends.discard, owner_end)
        with reporter, stdin:
            process = subprocess.Popen([*command, "--ready-fd", str(reporter.fileno())], stdin=stdin, stdout=log,
                                       stderr=log, env={**environment, "TMPDIR": tempfile.gettempdir()},
                                       pass_fds=[reporter.fileno()], start_new_session=True)
            stack.callback(_stop, process)
            fcntl.fcntl(stdin, fcntl.F_SETOWN, process.pid)
            fcntl.fcntl(stdin, fcntl.F_SETSIG, signal.SIGTERM)
            fcntl.fcntl(stdin, fcntl.F_SETFL, os.O_ASYNC)
        yield _status(ready, process, log)
