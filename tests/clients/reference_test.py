"""The generated reference pages say what the program says, and shell completion follows the commands."""

import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

from strata_server import BINARY

ROOT = pathlib.Path(__file__).resolve().parents[2]


def reference(*arguments):
    return subprocess.run([sys.executable, ROOT / "tools/reference.py", *arguments], capture_output=True, text=True,
                          env={**os.environ, "STRATA_BINARY": BINARY}, timeout=120)


class Pages(unittest.TestCase):
    def test_the_pages_are_up_to_date(self):
        run = reference("--check")
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)

    def test_an_edited_page_is_found(self):
        with tempfile.TemporaryDirectory() as folder:
            reference("--folder", folder).check_returncode()
            page = pathlib.Path(folder, "options.md")
            page.write_text(page.read_text().replace("`STRATA_S3`", "`STRATA_PORT`"))
            run = reference("--check", "--folder", folder)
        self.assertEqual(run.returncode, 1)
        self.assertEqual([line.split()[0] for line in run.stdout.splitlines() if "out of date" in line], ["options.md"])


class Completion(unittest.TestCase):
    def offered(self, line):
        script = 'source <("$0" completion bash); COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _strata; ' \
                 'echo "${COMPREPLY[@]}"'
        return subprocess.run(["bash", "-c", script, BINARY, *line.split(" ")], capture_output=True, text=True,
                              check=True, timeout=60).stdout.split()

    def test_bash(self):
        for line, words in {"strata vol": ["volume"],
                            "strata volume l": ["list"],
                            "strata bucket rm --f": ["--force"],
                            "strata --d": ["--data"],
                            "strata --data folder snap": ["snapshot"],
                            "strata status --data ": [],
                            "strata help snap": ["snapshot"],
                            "strata completion z": ["zsh"],
                            "strata volume attach db --mkfs ": ["ext4", "xfs"],
                            "strata fault-test --runne": []}.items():
            self.assertEqual(self.offered(line), words, line)


if __name__ == "__main__":
    unittest.main()
