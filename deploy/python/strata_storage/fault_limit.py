"""Ends a run of a test that takes too long, also one that catches every exception."""

import _thread
import contextlib
import os
import signal
import sys
import threading
import time
from collections.abc import Callable, Iterator
from types import FrameType
from typing import Any, Optional

REPEAT_SECONDS = 0.5
SIGNAL = signal.SIGRTMAX - 1  # tests and pytest-timeout use SIGALRM
LIBRARY_PATHS = (os.path.dirname(os.__file__), os.path.dirname(__file__), "<")
# An exception in the midst of these would leave pytest or a mock half changed.
UNINTERRUPTED = ("_pytest.", "pluggy.", "strata_storage.", "contextlib")


class Hung(BaseException):
    """Not an Exception, so that a retry loop does not catch it."""


def now() -> float:
    """Monotonic seconds. freezegun would stop time.monotonic()."""
    return time.clock_gettime(time.CLOCK_MONOTONIC)


def is_library(path: str) -> bool:
    return "-packages" + os.sep in path or path.startswith(LIBRARY_PATHS)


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
def _signalled(seconds: float, extra_seconds: Callable[[], float]) -> Iterator[None]:
    """Its thread is not one of `threading`, since tests count and join those."""
    target, end = threading.get_ident(), now() + seconds
    done, stopped = _thread.allocate_lock(), _thread.allocate_lock()

    def watch() -> None:
        wait = max(seconds, 0)
        while not done.acquire(timeout=wait):
            wait = 0
            with contextlib.suppress(Exception):  # the test may have stopped the server
                wait = end + extra_seconds() - now()
            if wait <= 0:
                signal.pthread_kill(target, SIGNAL)
                wait = REPEAT_SECONDS
        stopped.release()

    done.acquire()
    stopped.acquire()
    _thread.start_new_thread(watch, ())
    try:
        yield
    finally:
        done.release()
        stopped.acquire()


@contextlib.contextmanager
def time_limit(seconds: float, extra_seconds: Callable[[], float] = lambda: 0) -> Iterator[list[Hung]]:
    """Raises Hung in the block until it ends, and gives the list of those raised. `extra_seconds` is asked whenever
    the time is up. Only the main thread can be limited."""
    raised: list[Hung] = []
    if threading.current_thread() is not threading.main_thread():
        yield raised
        return
    began = now()

    def expire(_number: int, frame: Optional[FrameType]) -> None:
        if frame is not None and frame.f_globals.get("__name__", "").startswith(UNINTERRUPTED):
            if frame.f_code.co_name != "_sleep":  # the stand-in for time.sleep() in fault_suite/waits.py
                return
        raised.append(Hung(f"still running after {now() - began:.3g} s"))
        if len(raised) > 1:
            _raise_at_next_line(frame, raised[-1])
        raise raised[-1]

    tracer, handler = sys.gettrace(), signal.signal(SIGNAL, expire)
    try:
        with _signalled(seconds, extra_seconds):
            yield raised
    finally:
        signal.signal(SIGNAL, handler or signal.SIG_DFL)
        if len(raised) > 1:
            sys.settrace(tracer)
