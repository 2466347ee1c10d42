"""Runs a script with os.pidfd_open and signal.pidfd_send_signal. Old tests call them, and some Pythons lack them."""

import os
import pathlib
import runpy
import signal
import sys

# Not imported: the name `bench` must stay free for the release's own package.
pidfd = runpy.run_path(str(pathlib.Path(__file__).resolve().parents[2] / "bench/common/pidfd.py"))
vars(os).setdefault("pidfd_open", pidfd["of"])
vars(signal).setdefault("pidfd_send_signal", pidfd["send_signal"])

del sys.argv[0]
sys.path[0] = os.path.dirname(sys.argv[0])
runpy.run_path(sys.argv[0], run_name="__main__")
