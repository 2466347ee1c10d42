"""tools/report.py and tools/run_unittest.py, with the real ctest on small made-up suites."""

import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
import unittest.mock

TOOLS = pathlib.Path(__file__).resolve().parents[3] / "tools"
MIXED = """
class A(unittest.TestCase):
    def test_good(self): print("noise" * 1000, end="")
    def test_good_too(self): self.skipTest("no tool")
"""
GOOGLE = """[ RUN      ] Suite.one
[       OK ] Suite.one (0 ms)
[ RUN      ] Suite.two/cached
a_test.cc:7: Skipped
no direct I/O
[  SKIPPED ] Suite.two/cached (0 ms)
[  SKIPPED ] 1 test, listed below:
[  SKIPPED ] Suite.two/cached
"""
# Stands in for a GoogleTest program: a test does what its name says, and each start is logged.
PROGRAM = """
import os, sys
names = sys.argv[1].removeprefix("--gtest_filter=")
print(names, os.environ.get("ENGINE"), file=open("starts", "a"), flush=True)
print("Note: Google Test filter =", names)
for name in names.split(":"):
    if name == "S.exits":
        sys.exit(0)
    print("[ RUN      ]", name)
    ends = {"S.skips": "a.cc:7: Skipped\\nno tool\\n[  SKIPPED ]", "S.fails": "[  FAILED  ]"}
    print(ends.get(name, "[       OK ]"), name)
sys.exit("S.fails" in names or "S.leaks" in names)
"""


class Report(unittest.TestCase):
    def setUp(self):
        self.build = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "test"
        self.build.mkdir()
        self.allowed = self.build / "allowed.toml"
        self.allowed.touch()

    def case(self, name, *command, properties="TIMEOUT 60"):
        words = " ".join(f"[=[{word}]=]" for word in command)
        with open(self.build / "CTestTestfile.cmake", "a") as file:
            file.write(f"add_test({name} {words})\nset_tests_properties({name} PROPERTIES {properties})\n")

    def python(self, name, text, end="unittest.main()"):
        file = self.build / f"{name}.py"
        file.write_text(f"import unittest\n{text}\n{end}\n")
        self.case(name, sys.executable, TOOLS / "run_unittest.py", file)

    def expect(self, status, counts, *selection, ci="", options=()):
        run = subprocess.run([sys.executable, TOOLS / "report.py", "--allowed", self.allowed, *options, self.build,
                              *selection], env={**os.environ, "CI": ci}, capture_output=True, text=True, timeout=100)
        last = ["{} passed, {} failed, {} skipped".format(*counts)] if counts else []
        self.assertEqual((run.returncode, run.stdout.splitlines()[-1:]), (status, last), run)
        return run.stdout + run.stderr

    def test_a_skip_hides_neither_passes_nor_failures(self):
        self.python("file", MIXED + "    def test_bad(self):\n        with self.subTest(n=1): self.fail('why')")
        said = self.expect(8, (1, 1, 1))
        for line in ("skipped: file/A.test_good_too: no tool", "failed: file/A.test_bad", "AssertionError: why"):
            self.assertIn(line, said)

    def test_a_fixture_counts_for_each_of_its_tests(self):
        self.python("module", MIXED + "def setUpModule(): raise unittest.SkipTest('no root')")
        self.python("class", MIXED + "class AB(A):\n    @classmethod\n    def setUpClass(cls): raise OSError()")
        self.assertIn("skipped: module/A.test_good: no root", self.expect(8, (1, 2, 3)))

    def test_in_ci_a_skip_must_be_listed_for_this_build_with_a_reason(self):
        self.python("file", MIXED)
        self.expect(0, (1, 0, 1))
        self.assertIn("not listed", self.expect(1, (1, 1, 0), ci="1"))
        for more, status, counts in (("reason = 'slow'", 0, (1, 0, 1)), ("", 1, None),
                                     ("reason = 'slow'\npresets = ['tsan']", 1, (1, 1, 0))):
            self.allowed.write_text("[[skip]]\ntests = ['file/A.*_too']\n" + more)
            self.expect(status, counts, ci="1")

    def test_skips_inside_a_googletest_program_are_named(self):
        self.case("threads", "echo", GOOGLE)
        self.assertIn("skipped: threads/Suite.two/cached: no direct I/O\n", self.expect(0, (1, 0, 1)))

    def test_skips_without_names_count(self):
        self.case("plain", "echo", "OK (skipped=2)")
        self.case("status", "false", properties="SKIP_RETURN_CODE 1")
        self.expect(1, (0, 2, 0), ci="1")

    def test_a_program_that_fails_after_its_tests_fails(self):
        self.python("leak", MIXED, end="unittest.main(exit=False); raise SystemExit(23)")
        self.expect(8, (1, 1, 1))

    def test_what_a_sanitizer_reports_fails_the_run_though_every_test_passes(self):
        self.python("file", MIXED + """    def test_server(self):
        import os
        with open(os.environ["TSAN_OPTIONS"].split("log_path=")[-1] + ".7", "w") as report:
            report.write("SUMMARY: ThreadSanitizer: data race in here")""")
        self.assertIn("failed: sanitizers.log: SUMMARY: ThreadSanitizer: data race in here", self.expect(1, (2, 1, 1)))

    def test_a_report_that_a_kill_has_cut_fails_the_run(self):
        lines = ["ERROR: AddressSanitizer: heap-use-after-free", "WARNING: ThreadSanitizer: data race (pid=1)"]
        self.python("file", MIXED + f"""    def test_server(self):
        import os
        for pid, line in enumerate({lines}):
            with open(os.environ["ASAN_OPTIONS"].split("log_path=")[-1] + f".{{pid}}", "w") as report:
                report.write("==1==" + line)""")
        output = self.expect(1, (2, 2, 1))
        for line in lines:
            self.assertIn(f"failed: sanitizers.log: {line}", output)

    def test_what_did_not_run_fails(self):
        self.case("missing", self.build / "absent")
        self.case("disabled", "true", properties="DISABLED ON")
        self.case("unfinished", "echo", GOOGLE.splitlines()[0])
        self.python("empty", "")
        self.python("no_main", MIXED, end="")
        self.expect(8, (0, 5, 0))
        self.expect(8, (0, 1, 0), "-R", "nothing")

    def test_an_earlier_report_is_not_read_when_ctest_dies(self):
        self.case("good", "true")
        self.expect(0, (1, 0, 0))
        self.case("fatal", "sh", "-c", "kill -9 $PPID")
        self.expect(256 - 9, (0, 2, 0))

    def test_what_is_left_out_is_named(self):
        self.case("good", "true")
        self.case("long", "false", properties="LABELS guest")
        self.assertIn("left out: 1 that run with --guests or --all: long", self.expect(0, (1, 0, 0), "-LE", "guest"))

    def quick(self, status, counts, *patterns, reason="slow"):
        file = self.build / "long.toml"
        file.write_text(f"[[long]]\nreason = '{reason}'\ntests = {list(patterns)}")
        return self.expect(status, counts, options=("--leave-out", file))

    def test_a_quick_run_leaves_out_what_is_listed_and_no_more(self):
        self.python("file", MIXED + "    def test_long(self): self.fail()")
        self.case("Copies/a.b/1", "false")
        for similar in ("Copies/a.b/10", "Copies/aXb/1", "MoreCopies/a.b/1"):
            self.case(similar, "true")
        said = self.quick(0, (4, 0, 1), "Copies/a.b/1", "file/A.*long")
        self.assertIn("left out: 1 long cases and parts of 1 more, which run with --full\n", said)
        self.assertNotIn("do not select", said)
        self.expect(8, (4, 2, 1))

    def test_a_list_of_long_tests_must_name_tests_and_give_reasons(self):
        self.python("file", MIXED)
        self.case("program", "true")
        for pattern in ("gone", "program/A.test_good"):
            self.assertIn(f"{pattern} names no test", self.quick(1, None, pattern))
        self.assertIn("there is no such test", self.quick(8, (1, 1, 0), "file/A.test_gone"))
        self.assertIn("needs a list of tests and a reason", self.quick(1, None, "file", reason=""))

    def test_the_time_of_each_python_test_is_in_the_report(self):
        self.python("file", "import time\nnow = [100]\ntime.monotonic = lambda: now[0]" + MIXED
                    + "    def test_a(self): now[0] += 2")
        self.expect(0, (2, 0, 1))
        for line in ("A.test_a (2000 ms)", "A.test_good (0 ms)"):
            self.assertIn(line, (self.build / "report.xml").read_text())

    def test_progress_is_told_while_a_case_runs(self):
        os.mkfifo(self.build / "go")
        self.case("good", "true")
        self.case("bad", "false")
        self.case("slow", "cat", self.build / "go", properties='TIMEOUT 20 DEPENDS "good;bad"')
        with subprocess.Popen([sys.executable, TOOLS / "report.py", "--progress", "0.05", self.build],
                              stdout=subprocess.PIPE, text=True) as run:
            line = next((line for line in run.stdout if "2 of 3" in line), None)
            self.assertRegex(line or "", r"^Testing: 2 of 3 cases, 1 failed, about \d+ min left")
            (self.build / "go").write_text("")
            self.assertEqual(run.stdout.read().splitlines()[-1], "2 passed, 1 failed, 0 skipped")

    def google_tests(self, *names, properties="TIMEOUT 60 SKIP_REGULAR_EXPRESSION SKIPPED"):
        (self.build / "program.py").write_text(PROGRAM)
        for name in names:
            self.case(name, sys.executable, "program.py", f"--gtest_filter={name}", properties=properties)

    def test_batches_run_each_selected_test_once_with_its_own_settings(self):
        self.google_tests("S.a", "S.b", "S.c", "S.skips", "S.unwanted")
        self.google_tests("S.other", properties='ENVIRONMENT "A=1;ENGINE=threads" RUN_SERIAL ON')
        self.python("file", MIXED)
        said = self.expect(0, (5, 0, 2), "-E", "unwanted", options=("--batch", "3"))
        self.assertIn("skipped: S.skips: no tool\n", said)
        self.assertCountEqual((self.build / "starts").read_text().splitlines(),
                              ["S.a:S.c None", "S.b:S.skips None", "S.other threads"])

    def test_a_batch_names_the_tests_that_failed_or_were_not_reached(self):
        self.google_tests("S.a", "S.fails", "S.exits", "S.b")
        self.case("missing", self.build / "absent")
        said = self.expect(8, (1, 4, 0), options=("--batch", "9"))
        for line in ("failed: S.fails\n", "failed: S.b: not run", "failed: missing: not run"):
            self.assertIn(line, said)

    def test_each_program_has_batches_of_its_own(self):
        self.google_tests("S.a", properties="TIMEOUT 60")
        self.case("S.b", "false", "--gtest_filter=S.b")
        self.expect(8, (1, 1, 0), options=("--batch", "9"))

    def test_a_batch_that_hangs_is_ended(self):
        self.case("S.a", sys.executable, "-c", "import signal; signal.alarm(60); signal.pause()", "--gtest_filter=S.a",
                  properties="TIMEOUT 0.1")
        self.expect(8, (0, 1, 0), options=("--batch", "9"))
        self.assertIn("Timeout", (self.build / "tests.log").read_text())

    def test_two_tests_of_one_name_are_refused(self):
        self.google_tests("S.a", "S.a")
        self.assertIn("two tests have the name S.a", self.expect(1, None, options=("--batch", "9")))

    def test_a_skip_does_not_hide_that_its_batch_ended_badly(self):
        self.google_tests("S.skips", "S.leaks")
        self.expect(8, (1, 1, 1), options=("--batch", "9"))

    def test_the_number_of_jobs_can_be_set(self):
        for name in "ab":
            self.case(name, "true")
        for jobs, order in (("1", "(?s)Start.*Passed.*Start"), ("", "(?s)Start.*Start.*Passed.*Passed")):
            with unittest.mock.patch.dict(os.environ, CTEST_PARALLEL_LEVEL=jobs):
                self.expect(0, (2, 0, 0))
            self.assertRegex((self.build / "tests.log").read_text(), order)

    def test_steps_outside_ctest_count(self):
        self.case("good", "true")
        self.expect(1, (2, 1, 0), options=("--step", "fuzz", "0", "--step", "clients", "1"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
