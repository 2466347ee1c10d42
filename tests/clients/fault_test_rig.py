"""Runs `strata fault-test` with small shell workloads, whose client is curl on a bucket that everybody may write."""

import json
import os
import pathlib
import subprocess
import tempfile
import unittest

from strata_server import BINARY

SECONDS_MAX = 300
# Each function fails on an error status. put and get take more options of curl.
FUNCTIONS = r"""
S3=$AWS_ENDPOINT_URL/shop
put() { key=$1 body=$2; shift 2; curl -sSf -X PUT -H Content-Type: --data-binary "$body" "$@" "$S3/$key"; }
get() { key=$1; shift; curl -sSf "$@" "$S3/$key"; }
del() { curl -sSf -X DELETE "$S3/$1"; }
retry() { "$@" || "$@"; }
"""


class FaultTestCase(unittest.TestCase):
    """Commands run in self.folder, and the program's temporary files are in self.temporary."""

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.temporary = self.folder / "tmp"
        self.temporary.mkdir()
        (self.folder / "functions").write_text(FUNCTIONS)
        self.popen = {"cwd": self.folder, "env": {**os.environ, "TMPDIR": str(self.temporary)}, "text": True,
                      "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}

    def command(self, *options, **commands):
        words = [word for name, text in commands.items() for word in ("--" + name, ". ./functions; " + text)]
        if "--list" not in options and not any("stall" in option for option in options):
            words += ["--skip", "stall*"]  # curl has no time-out by default
        return [os.path.abspath(BINARY), "fault-test", "--buckets", "shop:public-write", *words, *options]

    def start(self, *options, **commands):
        done = subprocess.run(self.command(*options, **commands), timeout=SECONDS_MAX, check=False, **self.popen)
        self.assertEqual(list(self.temporary.iterdir()), [])
        return done

    def report(self, *options, **commands):
        done = self.start("--json", *options, **commands)
        self.assertTrue(done.stdout, done.stderr)
        report = json.loads(done.stdout)
        self.assertEqual(done.returncode, 0 if report["passed"] else 1, done.stderr)
        return report

    def failed(self, *options, **commands):
        """The names of all faults that fail."""
        return [one["name"] for one in self.report("--keep-going", *options, **commands)["failures"]]

    def observed(self, *options, check, **commands):
        """For each fault's name, the line that `check` printed after it."""
        (self.folder / "seen").unlink(missing_ok=True)
        report = self.report(*options, check=f'echo "$({check})" >> seen', **commands)
        self.assertEqual({one["outcome"] for one in report["faults"]} - {"passed", "gave_up"}, set(), report["text"])
        lines = (self.folder / "seen").read_text().splitlines()
        names = [one["name"] for one in report["faults"]]
        return dict(zip(names, lines[report["runs"] - len(names):], strict=True))
