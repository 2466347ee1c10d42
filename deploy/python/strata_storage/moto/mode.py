"""Tells the shared server whether to take what moto takes, and the time of this process.

These are settings of the server and not headers, so they also hold for child processes and native clients."""

import contextlib
import mmap
import os
import sys
import threading
from collections.abc import Iterator
from typing import Any, Optional

from strata_storage.emulator import Emulator
from strata_storage.moto import backends, fake_clocks, notes

LENIENT_VARIABLE = "MOTO_STRATA_LENIENT"
REPORT_VARIABLE = "MOTO_STRATA_REPORT"  # hands the report to a moto_server that the suite starts
PART_SIZE_SETTING = "S3_UPLOAD_PART_MIN_SIZE"

_lock = threading.RLock()
# The file in which servers note what AWS would refuse. Kept here too, since tests clear the environment.
_report = os.environ.get(REPORT_VARIABLE, "")
_is_strict = False
# For each running mock, whether the suite has it under one of moto's names.
_mocks: list[bool] = []


class _Sender:
    """Sends settings to one server when they have changed. Forked workers inherit it."""

    def __init__(self, server: Emulator) -> None:
        self.server = server
        self._owner = os.getpid()
        self._sent: dict[str, Any] = {}
        self._changed_by_worker = mmap.mmap(-1, 1)  # shared, since a worker may end with its own time still set

    def send(self, settings: dict[str, Any]) -> None:
        is_worker = os.getpid() != self._owner
        if self._changed_by_worker[0] and not is_worker:
            self._changed_by_worker[0], self._sent = False, {}
        if settings == self._sent:
            return
        self.server._control.call("PUT", "moto", {name: value for name, value in settings.items() if value is not None})
        self._sent = settings
        if is_worker:
            self._changed_by_worker[0] = True


_sender: Optional[_Sender] = None


def _is_lenient() -> bool:
    if _is_strict:
        return False
    if os.environ.get(LENIENT_VARIABLE, "").lower() in ("1", "true", "on", "yes"):
        return True
    return bool(_report) and (not _mocks or any(_mocks))


def _part_bytes_min() -> Optional[int]:
    for module in ("moto.s3.models", "moto.settings"):
        if isinstance(size := getattr(sys.modules.get(module), PART_SIZE_SETTING, None), (int, float)):
            return max(int(size), 0)
    text = os.environ.get(PART_SIZE_SETTING, "")
    return int(text) if text.isdecimal() else None


def update() -> None:
    """Call it before each request. It calls the server only after a change."""
    global _sender
    server, is_lenient = backends.emulator(), _is_lenient()
    if not is_lenient:
        notes.put(notes.Note.STRICT)
    with _lock:
        if _sender is None or _sender.server is not server:
            _sender = _Sender(server)
        _sender.send({"lenient": is_lenient, "report": _report, "part_bytes_min": _part_bytes_min(),
                      **fake_clocks.read()._asdict()})


def _update_for_others() -> None:
    """For the requests that do not pass through this process's hooks."""
    if _mocks:
        with contextlib.suppress(Exception):  # a test may forbid sockets; its next request tries again
            update()


@contextlib.contextmanager
def of_mock(is_substitute: bool) -> Iterator[None]:
    _mocks.append(is_substitute)
    try:
        update()
        yield
    finally:
        _mocks.pop()
        _update_for_others()


def variables() -> dict[str, str]:
    """What makes a server in another process behave as this one's."""
    return {REPORT_VARIABLE: _report, **({LENIENT_VARIABLE: "0"} if _is_strict else {})}


@contextlib.contextmanager
def of_run(report: Optional[str]) -> Iterator[None]:
    """For a run under --strata-moto. Without a report it is strict."""
    global _report, _is_strict
    before = _report, _is_strict
    _report, _is_strict = report or "", report is None
    try:
        yield
    finally:
        _report, _is_strict = before


def _after_fork_in_child() -> None:
    global _lock
    _lock = threading.RLock()


os.register_at_fork(after_in_child=_after_fork_in_child)
_hooks = contextlib.ExitStack()
_hooks.enter_context(fake_clocks.watched(_update_for_others))
