"""bench/common/pidfd.py, for the tests of this folder."""

import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))
from bench.common.pidfd import of, send_signal  # noqa: E402, F401
