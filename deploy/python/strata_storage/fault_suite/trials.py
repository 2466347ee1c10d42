"""One trial on every server of this process, since it is not known beforehand which of them a test uses."""

import contextlib
import threading
from collections.abc import Iterator
from typing import Any

from strata_storage import server
from strata_storage.control import Control

CONTROL_SECONDS = 15
Trace = dict[str, Any]


def ask(one: server.Server, method: str, path: str, body: Any = None) -> Any:
    """None if it fails: a test may have killed the server, or a plugin may forbid sockets."""
    with contextlib.suppress(Exception):
        return Control(one._data, CONTROL_SECONDS).call(method, path, body)
    return None


class Trials:
    """Lasts for a `with` block or until end(), and includes the servers that start meanwhile. It begins paused."""

    def __init__(self, spec: dict[str, Any]) -> None:
        self.servers: list[server.Server] = []
        self._spec = spec
        self._traces: dict[server.Server, Trace] = {}
        self._lock = threading.RLock()
        self._resumed = False
        self._pauses = 0

    def __enter__(self) -> "Trials":
        for one in server.running:
            self._begin(one)
        server.after_start.append(self._begin)
        server.before_stop.append(self._end)
        return self

    def __exit__(self, *_: object) -> None:
        server.after_start.remove(self._begin)
        server.before_stop.remove(self._end)
        self.end()

    def _begin(self, one: server.Server) -> None:
        ask(one, "POST", "trial", self._spec)
        self.servers.append(one)
        if self._resumed:
            self._update()

    def _end(self, one: server.Server) -> None:
        if one not in self._traces:
            self._traces[one] = ask(one, "DELETE", "trial")

    def _update(self) -> None:
        for one in self.servers:
            if one not in self._traces and not getattr(one, "_pauses", 0):  # the test's own no_faults()
                ask(one, "POST", "trial/pause", {"paused": self._pauses > 0})

    def resume(self) -> None:
        self._resumed = True
        self._update()

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        with self._lock:
            self._pauses += 1
            if self._pauses == 1:
                self._update()
        try:
            yield
        finally:
            with self._lock:
                self._pauses -= 1
                if self._pauses == 0:
                    self._update()

    def overtime_seconds(self) -> float:
        """What back-offs and stalls have cost the test."""
        replies = (ask(one, "POST", "trial/overtime") for one in self.servers)
        return float(max((reply["total_ms"] / 1000 for reply in replies if reply), default=0))

    def end(self) -> Trace:
        """The trace of the server where the fault fired, or else of the busiest."""
        self._resumed = False
        for one in self.servers:
            self._end(one)
        return max(filter(None, self._traces.values()), key=lambda trace: (trace["fired"], trace["requests"]),
                   default={"lines": [], "requests": 0, "fired": False})
