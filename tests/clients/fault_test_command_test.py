"""`strata fault-test` as a command: what fails, budgets, reports, wrong use, and its end."""

import os
import pathlib
import signal
import subprocess
import unittest
from xml.etree import ElementTree

from fault_test_rig import SECONDS_MAX, FaultTestCase
from sanitizers import forward_signal_under_tsan
from strata_server import wait_for

# Counts a payment twice if a write that was done seems to have failed.
PAY = {"setup": "put sum 0", "run": "pay() { sum=$(get sum) && put sum $((sum + 1)); }; retry pay",
       "check": "echo sum $(get sum); test $(get sum) -le 1"}
LOST = "lost-answer:PutObject:shop/sum:1"


class Outcomes(FaultTestCase):
    def test_the_first_failure_is_told_with_a_command_that_repeats_it(self):
        done = self.start("--runs", "5", **PAY)
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stdout, r"^FAILED: PutObject shop/sum was done, but its response was lost\n"
                                      r" +1 GetObject shop/sum +200\n"
                                      r" +2 PutObject shop/sum +no response +<- lost-answer\n"
                                      r"(?s:.*)The checker exited with status 1:\n  sum 2\n")
        again = done.stdout.partition("To run only this fault:\n")[2].splitlines()[0]
        self.assertNotIn("--runs", again)
        repeated = subprocess.run(again, shell=True, timeout=SECONDS_MAX, check=False, **self.popen)
        self.assertEqual(repeated.stdout.partition("\nFailed:")[0], done.stdout.partition("\nFailed:")[0])

    def test_all_failures_and_no_others_with_any_number_of_jobs(self):
        for jobs in ("1", "3"):
            with self.subTest(jobs):
                self.assertEqual([name.partition(":")[0] for name in self.failed("--jobs", jobs, **PAY)],
                                 ["lost-answer", "error-after-write"])

    def test_jobs_report_the_first_failure_of_the_plan(self):
        report = self.report("--jobs", "4", run="put a 1", check="test $FAULT_STATUS = 0")
        self.assertEqual([one["outcome"] for one in report["faults"]], ["failed"] + ["not_tried"] * 13)

    def test_a_workload_may_give_up_unless_it_must_succeed(self):
        report = self.report(run="put a 1", check="true")
        self.assertTrue(report["passed"])
        self.assertIn("gave up after 7 faults", report["text"])
        first = next(one["name"] for one in report["faults"] if one["outcome"] == "gave_up")
        self.assertIn(f"forbids that.\n  {first}\n", report["text"])
        self.assertEqual(len(self.failed("--must-succeed", run="put a 1")), 7)
        self.assertEqual(self.failed("--must-succeed", run="retry put a 1"), [])

    def test_a_workload_may_not_give_up_after_an_empty_page(self):
        self.assertEqual(self.failed(setup="put a 1", run='curl -sf "$S3" | grep -q "<Key>"', check="true"),
                         ["empty-page:ListObjects:shop:1"])

    def test_a_workload_that_hangs_fails(self):
        failure = self.report("--only", "reset", "--timeout", "2s", run="put a 1 || tail -f /dev/null",
                              check="true")["failure"]
        self.assertTrue(failure["workload"]["timed_out"])

    def test_a_failure_that_does_not_repeat_is_called_so(self):
        report = self.report("--only", "reset", run="put a 1", check="get a || ! mkdir once")
        self.assertFalse(report["failure"]["repeated"])
        self.assertIn("not stable", report["text"])

    def test_random_keys_are_found_again(self):
        letters = "$(tr -dc g-z < /dev/urandom | head -c 9)"
        report = self.report("--only", "reset", "--must-succeed",
                             run=f"retry put {letters}/x 1; retry put log/$(cat /proc/sys/kernel/random/uuid) 1")
        self.assertEqual({one["name"]: one["outcome"] for one in report["faults"]},
                         {"reset:PutObject:shop/*/x:1": "passed", "reset:PutObject:shop/log/#:1": "passed"})

    def test_a_fault_that_did_not_fire_has_not_passed(self):
        report = self.report("--only", "reset", check="true",
                             run="put a 1; echo >> runs; test $(wc -l < runs) -gt 2 || put b 1")
        self.assertEqual([one["outcome"] for one in report["faults"]], ["passed", "not_reached"])
        self.assertEqual(report["tried"], 1)

    def test_each_run_begins_with_nothing(self):
        setup = 'test -z "$(ls $FAULT_DIR)" && ! get a && mkdir -p $FAULT_DIR/x/y && chmod 500 $FAULT_DIR/x'
        self.assertTrue(self.report("--runs", "2", setup=setup, run="put a 1", check="true")["passed"])

    def test_the_users_own_rules_still_apply(self):
        rule = """curl -sf $STRATA_CONTROL_URL/faults -d '{"key": "b", "error": "denied"}'"""
        self.assertEqual(self.failed("--only", "*:shop/a:1", setup=rule, run="put a 1; ! put b 1", check="! get b"), [])


class Reports(FaultTestCase):
    def test_a_budget_says_what_it_left(self):
        report = self.report("--runs", "3", run="put a 1", check="true")
        self.assertEqual((report["tried"], report["not_tried"]), (3, {"beyond --runs": 11, "skipped": 1}))

    def test_the_time_ends_a_run_that_hangs(self):
        report = self.report("--time", "5s", "--only", "lost-answer,reset", check="true",
                             run="put a 1 || get a || tail -f /dev/null")
        self.assertEqual(report["tried"], 1)
        self.assertIn("beyond --time; reset:PutObject:shop/a:1 was still running", report["text"])

    def test_a_long_series_is_tried_at_its_ends(self):
        def tried(*options):
            listed = self.start("--list", "--only", "reset", *options, run="put 'part[1-12]' 1").stdout
            return [int(name.rpartition(":")[2]) for name in listed.split()]
        self.assertEqual(tried(), [1, 2, 11, 12])
        self.assertEqual(tried("--all-requests"), [1, 2, 11, 12, *range(3, 11)])
        self.assertEqual(tried("--skip", "reset:PutObject:shop/#:1"), [2, 11, 12])

    def test_a_name_of_its_own_in_a_series_is_tried(self):
        listed = self.start("--list", "--only", "reset", run="put 'a[1-6]' 1; put v2 1; put 'a[7-12]' 1").stdout
        self.assertEqual([int(name.rpartition(":")[2]) for name in listed.split()], [1, 2, 7, 12, 13])

    def test_junit_has_a_case_for_each_fault(self):
        self.start("--junit", "out.xml", **{**PAY, "check": r"printf '<\001&'; " + PAY["check"]})
        suite = ElementTree.parse(self.folder / "out.xml").find("testsuite")
        cases = {case.get("name"): [child.tag for child in case] for case in suite}
        self.assertEqual(cases.pop(LOST), ["failure"])
        self.assertEqual(list(cases.values()), [["skipped"]] * int(suite.get("skipped")))
        self.assertEqual(int(suite.get("tests")), len(cases) + 1)
        self.assertIn("&sum 2", suite.find("testcase/failure").text)


class WrongUse(FaultTestCase):
    def test_a_test_that_would_mean_nothing_is_an_error(self):
        for complaint, commands in {
            "sent no request": {"setup": "put a 1", "run": "true", "check": "get a"},
            "the setup exited with status 3\n  why": {"setup": "echo why; exit 3", "run": "put a 1", "check": "true"},
            "without a fault, the workload exited": {"run": "put a 1; false", "check": "true"},
            "without a fault, the checker exited": {"run": "put a 1", "check": "get b"},
            "in a second run": {"run": "put a 1", "check": "mkdir left"},
            "no fault was reached": {"run": "echo >> runs; test $(wc -l < runs) -gt 2 || put a 1", "check": "true"},
            "the server has ended": {"run": "kill -9 $(cat $STRATA_DATA/server.pid)", "check": "true"},
        }.items():
            with self.subTest(complaint):
                done = self.start("--junit", "out.xml", **commands)
                self.assertEqual((done.returncode, done.stdout), (1, ""))
                self.assertIn(complaint, done.stderr)
                self.assertIsNotNone(ElementTree.parse(self.folder / "out.xml").find("testsuite/testcase/error"))

    def test_a_selection_that_fits_nothing_is_an_error(self):
        done = self.start("--only", "cut", run="put a 1", check="true")
        self.assertEqual(done.returncode, 1)
        self.assertIn("no selected fault fits", done.stderr)
        done = self.start("--only", "reset", "--only", "reset:PutObjct:shop/a:1", run="put a 1", check="true")
        self.assertEqual(done.returncode, 1)
        self.assertIn("no fault named 'reset:PutObjct:shop/a:1'", done.stderr)

    def test_wrong_options_run_nothing(self):
        for options in (["--only", "lost-anser"], ["--skip", "reset,"], ["--jobs", "0"], ["--copies", "3"],
                        ["--runs", "-1"], ["--time", "soon"], ["--outage", "0s"], ["--only", "interleave"],
                        ["--junit", "no/folder.xml"], ["--like", "nobody"]):
            with self.subTest(options):
                self.assertEqual(self.start(*options, run="touch ran", check="true").returncode, 2)
        self.assertEqual(self.start(check="touch ran").returncode, 2)
        self.assertFalse((self.folder / "ran").exists())


class End(FaultTestCase):
    def test_a_signal_leaves_no_process_and_no_file(self):
        pids = self.folder / "pids"
        run = ("put a 1 || { setsid tail -f /dev/null & echo $! $$ $(cat $STRATA_DATA/server.pid) >> pids; wait; }")
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGKILL):
            with self.subTest(number):
                pids.write_text("")
                with subprocess.Popen(self.command("--jobs", "2", run=run, check="true"), start_new_session=True,
                                      **self.popen) as process:
                    try:
                        wait_for(lambda: len(pids.read_text().split()) == 6, 60, "two workloads that hang")
                    finally:
                        os.killpg(process.pid, number)
                        forward_signal_under_tsan(process, number)
                    errors = process.communicate(timeout=60)[1]
                self.assertEqual(process.returncode, -number if number == signal.SIGKILL else 1)
                self.assertIn("interrupted", errors)
                self.assertEqual([pid for pid in pids.read_text().split() if pathlib.Path("/proc", pid).exists()], [])
                self.assertEqual(list(self.temporary.iterdir()), [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
