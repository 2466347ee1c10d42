"""`strata fault-test` on a program's error paths: refusals, bursts, stalls, second faults and late writes."""

import subprocess
import unittest

from fault_test_rig import SECONDS_MAX, FaultTestCase

STATUS = "-o /dev/null -w '%{http_code} ' 2> /dev/null"
AZURE = "$(echo $AZURE_STORAGE_CONNECTION_STRING | sed 's/.*BlobEndpoint=//; s/;//')/shop"
WRITES = {
    "s3": "put a 1",
    "gcs": 'curl -sf -d 1 "$STORAGE_EMULATOR_HOST/upload/storage/v1/b/shop/o?name=a&uploadType=media"',
    "azure": f'curl -sf -X PUT -H x-ms-blob-type:BlockBlob -H x-ms-version:2021-08-06 -d 1 "{AZURE}/a"',
    "sqs": "curl -sf --aws-sigv4 aws:amz:us-east-1:sqs -u $AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY "
           "-d 'Action=CreateQueue&QueueName=q' $AWS_ENDPOINT_URL/"}


def outcomes(report):
    return [one["outcome"] for one in report["faults"]]


class LastingFaults(FaultTestCase):
    def outputs(self, kinds, run):
        """What the workload printed in each run with a fault."""
        (self.folder / "seen").unlink(missing_ok=True)
        report = self.report("--only", kinds, "--must-succeed", run=run, check="echo $(cat $FAULT_OUTPUT) >> seen")
        self.assertTrue(report["passed"], report["text"])
        return (self.folder / "seen").read_text().splitlines()[2:]

    def test_each_api_refuses_the_retry_too(self):
        for api, expired in {"s3": 400, "gcs": 401, "azure": 401, "sqs": 403}.items():
            with self.subTest(api):
                self.assertCountEqual(self.outputs("denied,expired", f"retry {WRITES[api]} {STATUS}"),
                                      ["403 403", f"{expired} {expired}"])

    def test_a_refusal_that_is_taken_for_missing_is_found(self):
        run = f"case $(get a {STATUS}) in 4*) put a 0;; esac"
        self.assertCountEqual(self.failed(setup="put a 7", run=run, check="test $(get a) = 7"),
                              ["denied:GetObject:shop/a:1", "expired:GetObject:shop/a:1"])

    def test_a_burst_lets_the_last_try_succeed(self):
        self.assertEqual(self.outputs("burst", f"retry retry put a 1 {STATUS}"), ["503 503 503 503", "503 503 503 200"])

    def test_a_burst_ends_when_the_sdk_counts_anew(self):
        run = f'for n in 1 2 3 1 2 3; do put a 1 -H "amz-sdk-request: attempt=$n; max=3" {STATUS} && break; done'
        self.assertEqual(self.outputs("burst", run), ["503 503 503 200"])

    def test_only_one_burst_takes_the_body(self):
        for api in ("s3", "gcs", "azure"):
            with self.subTest(api):
                run = f"{WRITES[api]} -H Expect:100-continue --expect100-timeout 60 {STATUS} -w '%{{size_upload}}'"
                self.assertEqual(self.outputs("burst-after-body", run) + self.outputs("burst", run), ["1", "0"])

    def test_a_patient_client_has_to_give_up(self):
        run = f"put a 1 || put 'a?timeout=[1-60]' 1 {STATUS} | grep -q 200"
        self.assertEqual(outcomes(self.report("--only", "outage", "--must-succeed", run=run)), ["gave_up"])

    def test_giving_up_that_was_not_run_is_named_with_any_number_of_jobs(self):
        report = self.report("--only", "denied,outage", "--outage", "1ms", "--must-succeed", "--jobs", "2",
                             run="until put a 1; do :; done")
        self.assertEqual(outcomes(report), ["passed", "not_tried"])
        self.assertIn("Not tried: giving up after denied:PutObject:shop/a:1", report["text"])

    def test_a_back_off_is_not_a_hang(self):
        report = self.report("--only", "outage", "--timeout", "3s", "--must-succeed", run="put a 1 --retry 3")
        self.assertEqual(outcomes(report), ["gave_up"], report["text"])

    def test_a_hang_after_giving_up_is_one(self):
        report = self.report("--only", "denied", "--timeout", "2s", "--must-succeed",
                             run="retry put a 1 || tail -f /dev/null")
        self.assertTrue(report["failure"]["workload"]["timed_out"])


class Stalls(FaultTestCase):
    def test_a_client_with_a_time_out_gets_through(self):
        seen = self.observed("--only", "stall*", setup="put a 1234", run="retry get a -m 2 2> /dev/null",
                             check="cat $FAULT_OUTPUT")
        self.assertEqual(seen, {"stall:GetObject:shop/a:1": "1234", "stall-in-body:GetObject:shop/a:1": "121234"})

    def test_a_write_is_not_done(self):
        seen = self.observed("--only", "stall", run="put a 1 -m 2", check="echo $FAULT_STATUS $(get a)")
        self.assertEqual(list(seen.values()), ["28"])

    def test_a_client_without_one_is_awaited_once(self):
        done = self.start("--only", "stall*", "--timeout", "4s", "--keep-going", "--must-succeed",
                          setup="put a 1234; echo >> runs", run="get a")
        self.assertRegex(done.stdout, r"of silence its client was still waiting.*--timeout(?s:.*)further stalls")
        self.assertIn("waiting up to 4 s for the client's time-out", done.stderr)
        self.assertEqual((self.folder / "runs").read_text(), "\n" * 3)


class Pairs(FaultTestCase):
    # Takes a commit that fails twice for undone, and deletes the data that it points to.
    COMMIT = {"setup": "put data 1", "run": "retry put head data || { del data; false; }",
              "check": "! get head || get data"}
    HARMFUL = "lost-answer:PutObject:shop/head:1:then:denied:retry"

    def test_retries_and_clean_up_get_a_fault_with_any_number_of_jobs(self):
        one, three = ([(fault["name"], fault["outcome"]) for fault in
                       self.report("--keep-going", "--jobs", jobs, **self.COMMIT)["faults"]] for jobs in "13")
        self.assertEqual(one, three)
        self.assertIn((self.HARMFUL, "failed"), one)
        self.assertIn(("denied:PutObject:shop/head:1:then:lost-answer:DeleteObject:shop/*:1", "gave_up"), one)
        self.assertEqual(sum(name.endswith(":then:denied:retry") for name, _ in one), 2)

    def test_a_client_with_a_new_key_for_each_try_has_to_give_up(self):
        run = "for n in 1 2 3 4; do put copy/$n 1 && break; done; del a"
        failure = self.report(setup="put a 1", run=run, check='curl -sf $S3 | grep -q "<Key>"')["failure"]
        self.assertRegex(failure["name"], ":then:denied:PutObject:shop/copy/#:1$")

    def test_pairs_are_chosen_and_skipped_by_name(self):
        self.assertEqual(self.failed("--only", self.HARMFUL, **self.COMMIT), [self.HARMFUL])
        self.assertEqual(self.failed("--only", "lost-answer,denied", **self.COMMIT), [])
        self.assertEqual(self.failed("--skip", "*:then:*", **self.COMMIT), [])
        self.assertEqual(self.failed("--only", "lost-answer:then:*", "--skip", "*:then:lost-answer", **self.COMMIT),
                         [self.HARMFUL])
        done = self.start("--only", "reset:then:deneid", **self.COMMIT)
        self.assertEqual(done.returncode, 1)
        self.assertIn("no fault named 'reset:then:deneid'", done.stderr)

    def test_the_other_copy_runs_before_a_download_resumes(self):
        run = "if [ $FAULT_COPY = 2 ]; then put a yyyy; else cd $FAULT_DIR; retry get a -C - -o out; fi"
        report = self.report("--copies", "2", setup="put a xxxx", run=run, check="! grep xy $FAULT_DIR/out")
        headline = ("FAILED: GetObject shop/a got only half of its body; "
                    "then GetObject shop/a waited while the other copy ran\n")
        self.assertIn(headline, report["text"])
        again = subprocess.run(report["failure"]["command"], shell=True, timeout=SECONDS_MAX, check=False, **self.popen)
        self.assertIn(headline, again.stdout)

    def test_a_checker_of_two_copies_need_not_expect_faults(self):
        report = self.report("--copies", "2", run="put a 1", check="test $FAULT_STATUS = 0")
        self.assertTrue(report["passed"])
        self.assertIn("a fault that fails by itself", report["text"])


class TrueReports(FaultTestCase):
    def test_a_late_write_lands_after_the_writes_that_a_retry_adds(self):
        run = "put a old || { put log 1; put a old; get log; }; put a new; test $(get a) = new"
        name = "late-write:PutObject:shop/a:1"
        self.assertEqual(self.failed("--only", name, "--must-succeed", run=run), [name])

    def test_a_deleted_key_that_comes_back_is_called_unpreventable(self):
        (self.folder / "keys").write_text("<Delete><Object><Key>a</Key></Object></Delete>")
        batch = ('curl -sSf --data-binary @keys -H Content-Type:text/xml '
                 '-H "Content-MD5: $(openssl md5 -binary keys | base64)" "$S3?delete"')
        for only, run, outcome in (("late-write:Put*", "retry put a 1; del a", "unpreventable"),
                                   ("late-write:Put*", "retry put a 1; " + batch, "unpreventable"),
                                   ("late-write", "retry put a 1; del a", "failed")):
            with self.subTest(only=only, run=run):
                report = self.report("--only", only, run=run, check="! get a")
                self.assertIn(outcome, outcomes(report))
                self.assertEqual(report["passed"], outcome != "failed")
                self.assertIn("No client can prevent this", report["text"])

    def test_a_lock_that_comes_back_fails(self):
        report = self.report("--only", "late-write:Put*", run="retry put a 1 -H 'If-None-Match: *'; del a",
                             check="! get a")
        self.assertFalse(report["passed"])
        self.assertRegex(report["text"], "No client can prevent this.*\n.*needs an expiry")

    def test_a_lone_writer_gets_a_conflict_only_on_request(self):
        run = f"put a 1 -H 'If-None-Match: *' {STATUS}"
        self.assertNotIn("conflict:", self.start("--list", run=run).stdout)
        self.assertEqual(list(self.observed("--only", "conflict", run=run, check="cat $FAULT_OUTPUT").values()),
                         ["409 "])

    def test_a_held_copys_parallel_request_is_its_own(self):
        # Only when `held` is held does copy 2 run meanwhile. It then lets copy 1 send one more, and waits for that.
        run = ("cd $FAULT_DIR; if [ $FAULT_COPY = 1 ]; then mkfifo go sent; "
               "{ cat go; env -i $(command -v curl) -s $S3/parallel; : > sent; } & put held 1; rm go; "
               "elif [ -e go ]; then : > go; cat sent; put other 1; fi")
        trace = self.report("--copies", "2", "--only", "interleave", run=run, check="! get other")["failure"]["trace"]
        self.assertEqual({line["resource"]: line["copy"] for line in trace},
                         {"shop/held": 1, "shop/parallel": 1, "shop/other": 2})


if __name__ == "__main__":
    unittest.main(verbosity=2)
