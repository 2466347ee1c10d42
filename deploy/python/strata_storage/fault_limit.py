"""Ends a run of a test that takes too long, also one that catches every exception."""

import contextlib
import os
import signal
import sys
import threading
import time
from collections.abc import Iterator
from types import FrameType
from typing import Any, Optional

REPEAT_SECONDS = 0.5
# An exception in the midst of these would leave pytest or a mock half changed.
UNINTERRUPTED = ("_pytest.", "pluggy.", "strata_storage.", "contextlib")


class Hung(BaseException):
    """Not an Exception, so that a retry loop does not catch it."""


def now() -> float:
    """Monotonic seconds. freezegun would stop time.monotonic()."""
    return time.clock_gettime(time.CLOCK_MONOTONIC)


def is_library(path: str) -> bool:
    return "-packages" + os.sep in path or path.startswith((os.path.dirname(os.__file__), os.path.dirname(__file__), "<"))


def _raise_at_next_line(frame: Optional[FrameType], error: Hung) -> None:
    """The next line of the user's code is the `except:` that would swallow the error."""
    def trace(_frame: FrameType, event: str, _argument: Any) -> Any:
        if event == "line":
            raise error
        return trace

    while frame is not None and not frame.f_globals.get("__name__", "").startswith("_pytest."):
        if not is_library(frame.f_code.co_filename):
            frame.f_trace = trace
        frame = frame.f_back
    sys.settrace(lambda *_: None)


@contextlib.contextmanager
def time_limit(seconds: float) -> Iterator[list[Hung]]:
    """Raises Hung in the block until it ends, and gives the list of those raised. There is no limit if somebody else
    has set an alarm."""
    raised: list[Hung] = []
    if threading.current_thread() is not threading.main_thread() or signal.getitimer(signal.ITIMER_REAL)[0]:
        yield raised
        return

    def expire(_number: int, frame: Optional[FrameType]) -> None:
        if frame is not None and frame.f_globals.get("__name__", "").startswith(UNINTERRUPTED):
            if frame.f_code.co_name != "_sleep":  # fault_waits' stand-in for time.sleep()
                return
        raised.append(Hung(f"still running after {seconds:.3g} s"))
        if len(raised) > 1:
            _raise_at_next_line(frame, raised[-1])
        raise raised[-1]

    tracer, handler = sys.gettrace(), signal.signal(signal.SIGALRM, expire)
    signal.setitimer(signal.ITIMER_REAL, max(seconds, 0.001), REPEAT_SECONDS)
    try:
        yield raised
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)
        signal.signal(signal.SIGALRM, handler or signal.SIG_DFL)
        if len(raised) > 1:
            sys.settrace(tracer)
