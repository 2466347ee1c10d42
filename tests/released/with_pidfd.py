"""Runs a script with os.pidfd_open and signal.pidfd_send_signal. Old tests call them, and some Pythons lack them."""

import os
import pathlib
import runpy
import signal
import sys

# Not imported: the name `bench` must stay free for the release's own package.
pidfd = runpy.run_path(str(pathlib.Path(__file__).resolve().parents[2] / "bench/common/pidfd.py"))


def pidfd_open(pid: int, flags: int = 0) -> int:
    """asyncio calls this too, with flags of 0."""
    if flags:
        raise NotImplementedError("pidfd_open with flags")
    descriptor: int = pidfd["of"](pid)
    return descriptor


vars(os).setdefault("pidfd_open", pidfd_open)
vars(signal).setdefault("pidfd_send_signal", pidfd["send_signal"])

del sys.argv[0]
sys.path[0] = os.path.dirname(sys.argv[0])
runpy.run_path(sys.argv[0], run_name="__main__")
