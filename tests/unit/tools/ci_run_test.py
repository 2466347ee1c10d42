""".ci/run around a stand-in for ./dev: the build that runs beside the first parts."""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
# The idle build holds a lock until it is ended, as the real one does. The lint waits for it to begin.
DEV = """#!/bin/bash
exec 3<>began 4<>never
if [[ $(LC_ALL=C chrt -p $$) == *SCHED_IDLE* ]]; then
  echo "idle $*" >>calls
  [ -z "$BUILD_FAILS" ] || { echo >&3; exit 1; }
  flock build.lock bash -c 'echo >&3; read -rt 100 <&4'
  exit
fi
case $1 in
  lint) [ -n "$ALONE" ] || read -rt 45 <&3 || exit 9; echo lint >>calls; exit "${LINT_STATUS:-0}" ;;
  build) flock --wait 45 build.lock echo "$*" >>calls && [ -z "$BUILD_FAILS" ] ;;
  *) echo "$*" >>calls ;;
esac
"""


class IdleBuild(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.top / ".ci").mkdir()
        (self.top / "tools").mkdir()
        shutil.copy(ROOT / ".ci/run", self.top / ".ci")
        (self.top / "tools/packages.sh").write_text(f"python='{sys.executable}'; ensure_packages() {{ :; }}")
        (self.top / "tools/ci_plan.py").write_text("")
        (self.top / "dev").write_text(DEV)
        (self.top / "dev").chmod(0o755)
        os.mkfifo(self.top / "began")
        os.mkfifo(self.top / "never")
        self.addCleanup(os.close, os.open(self.top / "began", os.O_RDWR))  # a pipe that nobody has open loses its data

    def run_ci(self, *parts, **variables):
        run = subprocess.run([".ci/run", *parts], cwd=self.top, capture_output=True, timeout=90,
                             env={"PATH": os.environ["PATH"], "CI": "1", **variables})
        return run.returncode, (self.top / "calls").read_text().splitlines()

    def test_it_runs_beside_the_lint_and_gives_way_to_an_ordinary_build(self):
        self.assertEqual(self.run_ci(), (0, ["idle build test", "lint", "build test", "test"]))

    def test_a_failed_part_keeps_its_status_and_ends_the_build_with_its_children(self):
        self.assertEqual(self.run_ci(LINT_STATUS="7"), (7, ["idle build test", "lint"]))
        subprocess.run(["flock", "--wait", "45", "build.lock", "true"], cwd=self.top, check=True)

    def test_a_failed_build_fails_the_last_part(self):
        self.assertEqual(self.run_ci(BUILD_FAILS="1"), (1, ["idle build test", "lint", "build test"]))

    def test_one_part_alone_has_none(self):
        self.assertEqual(self.run_ci("tests"), (0, ["build test", "test"]))
        self.assertEqual(self.run_ci("lint", ALONE="1")[0], 0)
        self.assertFalse((self.top / "build").exists())


if __name__ == "__main__":
    unittest.main(verbosity=2)
