"""Closes a socket so that its peer sees the end at once.

A new process has a copy of every descriptor until it runs its program. If one thread starts a process while another
closes a socket, the connection stays open for that time, and the server rightly takes the client for alive."""

import socket
import subprocess
import threading
from typing import Any

_STARTING = threading.Lock()


class _Popen(subprocess.Popen):
    def __init__(self, *arguments: Any, **options: Any) -> None:
        with _STARTING:
            super().__init__(*arguments, **options)


def guard_starts() -> None:
    """From now on no process starts during a close(), whichever module starts it."""
    subprocess.Popen = _Popen  # type: ignore[misc]


def close(connection: socket.socket) -> None:
    with _STARTING:
        connection.close()
