"""tools/sweeps.py, with the real ctest on a small made-up checkout."""

import os
import pathlib
import subprocess
import sys
import tempfile
import tomllib
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
SOURCE = """
void cut_everywhere(tests::Sweep& sweep);

TEST(Cuts, plain) {
  // Needs no Sweep.
}

TEST_P(Cuts,
       anywhere) {
  if (true) {
  }
  tests::Sweep sweep;
}
"""
# Stands in for a GoogleTest program, and logs each start.
PROGRAM = """
import os, sys
names = ("STRATA_TEST_EXHAUSTIVE", "STRATA_TEST_STRIDE", "STRATA_TEST_FILE")
print(sys.argv[1].partition("=")[2], *map(os.environ.get, names), *os.environ.get("STRATA_TEST_SLICE", ""),
      file=open(os.environ["STARTS"], "a"))
sys.exit(sys.argv[1].endswith("bad"))
"""


def sweeps(*arguments, **variables):
    return subprocess.run([sys.executable, ROOT / "tools/sweeps.py", *arguments], env={**os.environ, **variables},
                          capture_output=True, text=True, timeout=60)


class Sweeps(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.write("tests/unit/cuts/cuts_test.cc", SOURCE)
        self.write("tests/other/other_test.cc", "TEST(Other, anywhere) {\n}\n")
        self.write("program.py", PROGRAM)

    def write(self, name, text):
        (self.top / name).parent.mkdir(parents=True, exist_ok=True)
        (self.top / name).write_text(text)

    def run_among(self, tests, *selection):
        """The run, and the starts of the program."""
        self.write("starts", "")
        self.write("build/CTestTestfile.cmake", "".join(
            f"add_test({test} {sys.executable} {self.top}/program.py --gtest_filter={test})\n" for test in tests))
        run = sweeps("--root", self.top, self.top / "build", *selection, STARTS=str(self.top / "starts"),
                     STRATA_TEST_STRIDE="5", STRATA_TEST_FILE="head", STRATA_TEST_SLICE="7", CTEST_PARALLEL_LEVEL="2")
        return run, sorted((self.top / "starts").read_text().splitlines())

    def test_only_the_sweeps_are_built_and_each_runs_whole(self):
        self.assertEqual(sweeps("--root", self.top, "--targets").stdout, "program_of_tests_unit_cuts\n")
        run, starts = self.run_among(["Cuts.plain", "Other.anywhere", "On/Cuts.anywhere/1", "On/Cuts.anywhere/3"])
        self.assertEqual(starts, ["On/Cuts.anywhere/1 1 None None", "On/Cuts.anywhere/3 1 None None"])
        self.assertEqual((run.returncode, run.stdout), (0, "2 passed, 0 failed, 0 skipped\n"))

    def test_each_slice_of_a_sweep_runs_once(self):
        self.write("tests/other/other_test.cc", "TEST(Other, long) {\n  Sweep sweep(tests::Slices{2});\n}\n")
        run, starts = self.run_among(["Cuts.anywhere", "Other.long"], "-R", "Other.long")
        self.assertEqual(starts, ["Other.long 1 None None 0", "Other.long 1 None None 1"])
        self.assertEqual(run.returncode, 0)

    def test_a_new_slice_starts_before_the_sweeps_that_have_run(self):
        self.run_among(["Cuts.anywhere"])
        self.write("tests/other/other_test.cc", "TEST(Other, long) {\n  Sweep sweep(tests::Slices{2});\n}\n")
        self.run_among(["Cuts.anywhere", "Other.long"])
        log = (self.top / "build/sweeps/tests.log").read_text()
        self.assertLess(log.index("Other.long/slice0"), log.index("Cuts.anywhere"))

    def test_a_sweep_that_fails_fails_the_run_if_it_is_selected(self):
        tests = ["On/Cuts.anywhere/good", "On/Cuts.anywhere/bad"]
        self.assertNotEqual(self.run_among(tests)[0].returncode, 0)
        self.assertEqual(self.run_among(tests, "-R", "good")[0].returncode, 0)

    def test_a_sweep_that_no_program_has_fails_the_run(self):
        run, starts = self.run_among(["Cuts.plain"])
        self.assertEqual((run.returncode, starts), (1, []))
        self.assertIn("Cuts.anywhere", run.stderr)

    def test_sampling_that_would_not_be_found_is_refused(self):
        for text in ("class Fixture {\n  Sweep sweep_;\n};\n",
                     'TEST(A, b) {\n  const auto stride = number_from("STRATA_TEST_STRIDE", 9);\n}\n'):
            self.write("tests/other/hidden.h", text)
            run = sweeps("--root", self.top, "--targets")
            self.assertEqual(run.returncode, 1)
            self.assertIn("tests/other/hidden.h", run.stderr)

    def test_the_projects_own_are_found_and_the_release_check_covers_them(self):
        run = sweeps("--targets")
        self.assertEqual(run.stderr, "")
        self.assertIn("program_of_tests_crash", run.stdout.split())
        parts = tomllib.loads((ROOT / "tools/check_release/parts.toml").read_text())["part"]
        part, = (one for one in parts if "./dev test --sweeps" in one["command"])
        self.assertIn("tests", part["covers"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
