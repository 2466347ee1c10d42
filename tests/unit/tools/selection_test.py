"""Which tests a run takes: groups of long tests, single programs, and the tests that a later release repeats."""

import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT / "tools"), str(ROOT / "tests/released")]
from progress import Progress  # noqa: E402
from repeats import own_tests  # noqa: E402

CASES = {"A.short": "./test_a", "A.long": "./test_a", "B.long": "./test_b", "script": "true"}
LONG = """long = [{name = "a", reason = "slow", tests = ["A.*"], except = ["A.short"]},
                  {name = "b", reason = "slow", tests = ["B.*"]}]"""


class Selection(unittest.TestCase):
    def setUp(self):
        self.build = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.build / "long.toml").write_text(LONG)
        (self.build / "CTestTestfile.cmake").write_text("".join(
            f"add_test({name} {command.replace('.', str(self.build))})\n" for name, command in CASES.items()))
        for name in ("test_a", "test_b"):
            (self.build / name).write_text("#!/bin/sh\n")
            (self.build / name).chmod(0o755)

    def python(self, *words, **variables):
        return subprocess.run([sys.executable, *words], cwd=self.build, env=os.environ | variables, capture_output=True,
                              text=True, timeout=60)

    def report(self, *options):
        return self.python(ROOT / "tools/report.py", "--leave-out", "long.toml", *options, ".")

    def ran(self, *options):
        self.assertEqual(self.report(*options).returncode, 0)
        return set(re.findall(r'<testcase name="(.*?)"', (self.build / "report.xml").read_text()))

    def test_a_group_runs_when_it_is_named_and_its_exceptions_always(self):
        self.assertEqual(self.ran(), {"A.short", "script"})
        self.assertEqual(self.ran("--with", "b"), {"A.short", "B.long", "script"})
        self.assertIn("has no group c; it has a, b", self.report("--with", "a,c").stderr)

    def test_an_exception_must_name_a_test(self):
        (self.build / "long.toml").write_text(LONG.replace("A.short", "A.renamed"))
        self.assertIn("A.renamed names no test", self.report().stderr)

    def test_only_the_named_programs_run_and_must_be_built(self):
        with open(self.build / "CTestTestfile.cmake", "a") as file:
            file.write("add_test(test_c_NOT_BUILT test_c_NOT_BUILT)\n")
        self.assertEqual(self.ran("--with", "a,b", "--programs", "test_b"), {"B.long", "script"})
        self.assertIn("failed: test_c_NOT_BUILT", self.report("--programs", "test_c").stdout)

    def test_a_missing_client_skips_and_another_missing_program_fails(self):
        (self.build / "a.py").write_text("import subprocess, unittest\nclass A(unittest.TestCase):\n"
                                         "  def test_client(self): subprocess.run(['nbdcopy'])\n"
                                         "  def test_ours(self): subprocess.run(['strata'])\nunittest.main()")
        said = self.python(ROOT / "tools/run_unittest.py", "a.py", PATH=str(self.build)).stderr
        self.assertIn("nbdcopy is not installed\n[  SKIPPED ] A.test_client", said)
        self.assertIn("[  FAILED  ] A.test_ours", said)

    def test_the_share_of_the_work_is_by_time_and_not_by_cases(self):
        line = Progress({"long": 80, "a": 10, "b": 10}).line("1/3 Test #1: long ...   Passed  1.00 sec\n", 80)
        self.assertIn("80% of the work", line)

    def test_an_old_test_is_a_repeat_only_with_the_same_code_and_fixtures(self):
        old = b"class A:\n  def setUp(s): start()\n  def test_same(s): one()\n  def test_changed(s): two()\n"
        self.assertEqual(own_tests(old, old + b"  def test_new(s): pass  # a comment\n"), set())
        self.assertEqual(own_tests(old, old.replace(b"two", b"three")), {"test_changed"})
        self.assertIsNone(own_tests(old, old.replace(b"start()", b"start(strict)")))
        self.assertIsNone(own_tests(old, b""))


if __name__ == "__main__":
    unittest.main(verbosity=2)
