"""What tests must add when the program is built with a sanitizer."""

import contextlib
import os
import pathlib
import shutil
import signal

from strata_server import BINARY

# For tests that start the program with variables of their own. Without these a sanitizer lacks its suppressions, and
# reports where tools/report.py does not look.
SANITIZER_OPTIONS = {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}


def forward_signal_under_tsan(process, number):
    """GCC's ThreadSanitizer runs no signal handler during waitpid(), so the program cannot tell its worker itself."""
    if number != signal.SIGKILL and b"__tsan_init" in pathlib.Path(shutil.which(BINARY) or BINARY).read_bytes():
        for worker in pathlib.Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split():
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(worker), signal.SIGTERM)
