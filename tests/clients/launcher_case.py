"""The base of the tests that use `strata` as a script does: from PATH, with a home and a TMPDIR of its own."""

import contextlib
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
from typing import Any

from sanitizers import SANITIZER_OPTIONS
from strata_server import BINARY, READY_SECONDS


class LauncherCase(unittest.TestCase):
    def setUp(self) -> None:
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="strata-test-"))).resolve()
        self.temporary = self.home / "tmp"
        self.temporary.mkdir()
        (self.home / "strata").symlink_to(os.path.abspath(BINARY))
        self.environment = {
            "PATH": f"{self.home}:{os.path.dirname(sys.executable)}:{os.environ['PATH']}", "HOME": str(self.home),
            "TMPDIR": str(self.temporary), **SANITIZER_OPTIONS}

    def start(self, *command: str, **options: Any) -> subprocess.Popen[str]:
        pipes: dict[str, Any] = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        process = self.enterContext(
            subprocess.Popen(command, cwd=self.home, env=self.environment, text=True, **pipes | options))
        self.addCleanup(process.kill)
        return process

    def finish(self, process: subprocess.Popen[str], status: int = 0, given: str | None = None) -> tuple[str, str]:
        """Standard output and standard error."""
        output, errors = process.communicate(given, READY_SECONDS)
        self.assertEqual(process.returncode, status, output + errors)
        return output, errors

    def output(self, *command: str, **options: Any) -> str:
        output, errors = self.finish(self.start(*command, **options))
        self.assertEqual(errors, "")
        return output

    def failure(self, status: int, *command: str) -> str:
        output, errors = self.finish(self.start(*command), status)
        self.assertEqual(output, "")
        return errors

    def leftovers(self) -> list[pathlib.Path]:
        """Temporary files, and processes that run in the test's folder."""
        found = list(self.temporary.iterdir())
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if (process / "cwd").readlink() == self.home:
                    found.append(process)
        return found
