"""Which Python tools/packages.sh chooses."""

import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]


class Choice(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "tools", self.top / "tools")
        (self.top / ".python-version").write_text("3.99\n")
        (self.top / "bin").mkdir()
        for name in ("bash", "dirname"):
            (self.top / "bin" / name).symlink_to(shutil.which(name))

    def with_python(self, script):
        (self.top / "bin/python3.99").write_text(f"#!/bin/sh\n{script}\n")
        (self.top / "bin/python3.99").chmod(0o755)

    def chosen(self):
        script = 'set -euo pipefail; source tools/packages.sh; echo "$python"'
        return subprocess.run(["bash", "-c", script], cwd=self.top, env={"PATH": f"{self.top}/bin"}, check=True,
                              capture_output=True, text=True, timeout=60).stdout.strip()

    def test_the_named_version_comes_first(self):
        self.with_python("echo /opt/python3.99")
        self.assertEqual(self.chosen(), "/opt/python3.99")

    def test_without_it_the_system_s_is_taken(self):
        self.assertEqual(self.chosen(), "/usr/bin/python3")

    def test_a_shim_without_that_version_does_not_count(self):
        self.with_python("echo 'pyenv: python3.99: command not found' >&2; exit 127")
        self.assertEqual(self.chosen(), "/usr/bin/python3")


if __name__ == "__main__":
    unittest.main()
