"""./dev check-release when nobody reads its output any more, and under interrupts while it makes its table."""

import os
import shutil
import subprocess
import sys
import unittest

import check_release_test


class LostOutput(unittest.TestCase):
    def setUp(self):
        self.checkout = check_release_test.CheckRelease()
        self.addCleanup(self.checkout.doCleanups)
        self.checkout.setUp()

    def run_into(self, ends):
        """ends: of a pipe or a terminal. The reader's is closed first."""
        reader, writer = ends
        os.close(reader)
        self.addCleanup(os.close, writer)
        run = subprocess.run(check_release_test.COMMAND, cwd=self.checkout.top, env=self.checkout.environment,
                             stdout=writer, stderr=subprocess.PIPE, text=True, timeout=60)
        return run.returncode, run.stderr

    def test_an_interrupt_gives_130_also_without_a_pipe_or_a_terminal(self):
        self.checkout.parts(long=["kill $PPID; exec tail -f /dev/null"])
        for ends in os.pipe(), os.openpty():
            self.assertEqual(self.run_into(ends), (130, ""))

    def test_the_parts_go_on_without_a_reader(self):
        self.checkout.parts(first=["true"], second=["true"])
        self.assertEqual(self.run_into(os.pipe()), (0, ""))
        self.assertEqual(self.checkout.check()[:2], (0, []))

    def test_an_interrupt_that_reaches_git_outdates_nothing(self):
        self.checkout.parts(first=["true"])
        self.checkout.check()
        git = self.checkout.top / "build/git"
        git.write_text(f"""#!{sys.executable}
import os, signal, sys
os.kill(os.getpid(), signal.SIGTERM)
os.execv("{shutil.which("git")}", sys.argv)""")
        git.chmod(0o755)
        self.checkout.environment["PATH"] = f"{git.parent}:{os.environ['PATH']}"
        self.assertEqual(self.checkout.check("--table")[0], 0)


if __name__ == "__main__":
    unittest.main()
