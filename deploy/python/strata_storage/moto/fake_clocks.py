"""Reads the clocks of freezegun and time-machine, and notices when they are moved.

It reads their private members. time.time() would not do: a call moves some of these clocks, freezegun gives threads the
real time, and one reading does not tell whether a clock runs."""

import contextlib
import datetime
import sys
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple, Optional

from strata_storage.patches import wrapped

EPOCH = datetime.datetime(1970, 1, 1)
MILLISECOND = datetime.timedelta(milliseconds=1)
NS_PER_MS = 1_000_000
# Not freezegun's auto_tick_seconds, which moves at each reading. Coordinates is time-machine 2's name.
MOVES = {"freezegun.api": ("_freeze_time.start", "_freeze_time.stop", "FrozenDateTimeFactory.tick",
                           "TickingDateTimeFactory.move_to"),
         "time_machine": ("travel.start", "travel.stop", "Traveller.shift", "Traveller.move_to", "Coordinates.shift",
                          "Coordinates.move_to")}


class Reading(NamedTuple):
    """A clock is frozen, or runs at a distance from the real one. So readings are equal until it is moved."""

    frozen_at_ms: Optional[int] = None
    shift_ms: int = 0


def _of_freezegun(factory: Any) -> Reading:
    at_ms = (factory.time_to_freeze - EPOCH) // MILLISECOND
    if not hasattr(factory, "start"):
        return Reading(frozen_at_ms=at_ms)
    return Reading(shift_ms=at_ms - int(factory.start.timestamp() * 1000))


def _of_time_machine(traveller: Any) -> Reading:
    at_ns = traveller._destination_timestamp_ns
    if not (traveller._tick and traveller._requested):  # it begins to run when it is first read
        return Reading(frozen_at_ms=at_ns // NS_PER_MS)
    return Reading(shift_ms=at_ns // NS_PER_MS - traveller._real_start_timestamp_ns // NS_PER_MS)


def read() -> Reading:
    for module, stack, reading_of in (("freezegun.api", "freeze_factories", _of_freezegun),
                                      ("time_machine", "traveller_stack", _of_time_machine),
                                      ("time_machine", "coordinates_stack", _of_time_machine)):
        if innermost := getattr(sys.modules.get(module), stack, [])[-1:]:
            return reading_of(innermost[0])
    return Reading()


@contextlib.contextmanager
def watched(after_move: Callable[[], None]) -> Iterator[None]:
    def around(move: Any, /, *arguments: Any, **keywords: Any) -> Any:
        result = move(*arguments, **keywords)
        after_move()
        return result

    with contextlib.ExitStack() as stack:
        for module, paths in MOVES.items():
            for path in paths:
                stack.enter_context(wrapped(module, path, around, optional=True))
        yield
