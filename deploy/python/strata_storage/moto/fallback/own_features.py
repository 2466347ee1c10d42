"""Notices when a test uses what only Strata has. On moto it would pass without having met its faults."""

import contextlib
import itertools
from collections.abc import Iterator
from typing import Any

from strata_storage.moto import backends, links, notes
from strata_storage.moto.notes import Note
from strata_storage.patches import wrapped

FAULT_MARKER = "strata_fault_test"
# By the first word of a path of the control API.
FEATURES = {"faults": "faults", "profiles": "profiles", "requests": "trace", "clock": "clock", "cost": "bill",
            "states": "saved states", "watches": "events", "reset": "reset"}


def use(feature: str) -> None:
    backends.read_trace()  # the call may clear it
    notes.put_first(Note.NEEDS_STRATA, feature)
    if notes.get(Note.ON_MOTO):
        raise RuntimeError(f"this test runs on moto, which lacks Strata's {feature}")


def _call(call: Any, control: Any, /, method: str, path: str, *arguments: Any, **keywords: Any) -> Any:
    feature = FEATURES.get(path.partition("/")[0])
    if feature and control is getattr(backends._emulator, "_control", None) and _is_from_test():
        use(feature)
    return call(control, method, path, *arguments, **keywords)


def _run(run: Any, server: Any, /, *arguments: str) -> Any:
    if server is backends._emulator and _is_from_test():
        use("commands")
    return run(server, *arguments)


def _is_from_test() -> bool:
    """The mock and the fault tests also use the control API."""
    callers = (module for module, _ in links.callers() if module != __name__)
    own = itertools.takewhile(lambda module: module.startswith("strata_storage."), callers)
    return not any(module.startswith(("strata_storage.moto.", "strata_storage.fault_")) for module in own)


@contextlib.contextmanager
def watched() -> Iterator[None]:
    with wrapped("strata_storage.control", "Control.call", _call), wrapped("strata_storage.server", "Server.run", _run):
        yield
