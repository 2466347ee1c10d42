"""deploy/libraries.sh, which chooses the shared libraries of packages and images."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parents[3] / "deploy/libraries.sh"


def libraries_of(file):
    return subprocess.run([SCRIPT, file], capture_output=True, text=True, timeout=60,
                          env=os.environ | {"LC_ALL": "C"})


class Libraries(unittest.TestCase):
    def test_it_lists_what_a_program_needs(self):
        run = libraries_of(shutil.which("true"))
        self.assertEqual(run.returncode, 0, run.stderr)
        self.assertIn("/libc.so.6 /", run.stdout)

    def test_it_fails_if_a_library_cannot_be_found(self):
        program = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "true"
        program.write_bytes(pathlib.Path(shutil.which("true")).read_bytes().replace(b"libc.so.6\0", b"libQ.so.6\0"))
        program.chmod(0o755)
        run = libraries_of(program)
        self.assertEqual((run.returncode, run.stdout), (1, ""))
        self.assertIn("libQ.so.6", run.stderr)


if __name__ == "__main__":
    unittest.main()
