"""The command `strata`: becomes the program that the package brings."""

import os
import pathlib
import shutil
import signal
import sys

PROGRAM = pathlib.Path(__file__).resolve().parent / "bundle/bin/strata"


def server_program() -> str:
    """In a checkout the package brings no program. Then STRATA_BINARY names one, or else the PATH has it."""
    program = str(PROGRAM) if PROGRAM.exists() else os.environ.get("STRATA_BINARY") or shutil.which("strata")
    if not program:
        raise FileNotFoundError("this package brings no program: put `strata` on the PATH, or name it in STRATA_BINARY")
    return program


def main() -> None:
    # The comparison runs in this Python, which has the package's extras.
    os.environ.setdefault("STRATA_COMPARE_PYTHON", sys.executable)
    # Python ignores these, and the command of `strata exec` would inherit that.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    os.execv(PROGRAM, ["strata", *sys.argv[1:]])
