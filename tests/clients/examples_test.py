"""The suites of deploy/examples under `strata exec`, as far as tools/build_sdk_clients.sh has built them."""

import os
import pathlib
import shlex
import subprocess
import unittest

from strata_server import BINARY

BUILT = pathlib.Path(__file__).resolve().parents[2] / "build" / "sdk"
EXEC = (os.path.abspath(BINARY), "exec", "--buckets", "jobs", "--")


class Examples(unittest.TestCase):
    def output(self, name: str, *command: str) -> str:
        if not (BUILT / name / "ready").exists():
            self.skipTest(f"the example is not built: tools/build_sdk_clients.sh {name}")
        run = subprocess.run(command, cwd=BUILT / name, capture_output=True, text=True, timeout=300)
        self.assertEqual(run.returncode, 0, (run.stdout + run.stderr)[-3000:])
        return run.stdout

    def test_go(self) -> None:
        self.assertEqual(self.output("example-go", *EXEC, "go", "test", "-v").count("--- PASS"), 2)

    def test_go_with_a_server_for_each_package(self) -> None:
        output = self.output("example-go", "go", "test", "-v", "-count=1", "-exec", shlex.join(EXEC), "./...")
        self.assertEqual(output.count("--- PASS"), 2)

    def test_java(self) -> None:
        self.assertIn("Tests run: 2, Failures: 0", self.output("example-java", *EXEC, "mvn", "-B", "--offline", "test"))

    def test_node(self) -> None:
        self.assertIn("pass 2", self.output("example-node", *EXEC, "npm", "--no-update-notifier", "test"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
