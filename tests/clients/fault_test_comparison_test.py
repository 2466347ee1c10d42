"""`strata fault-test` without a checker: what differs from a run without faults, and what is no alarm."""

import unittest
from xml.etree import ElementTree

from fault_test_rig import FaultTestCase

UUID = "$(cat /proc/sys/kernel/random/uuid)"
LETTERS = "$(tr -dc g-z < /dev/urandom | head -c 9)"
FUNCTIONS = r"""
signed() { service=$1; shift
  curl -sSf --aws-sigv4 aws:amz:us-east-1:$service -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" "$@"; }
s3() { signed s3 -H x-amz-content-sha256:UNSIGNED-PAYLOAD -H Content-Type:text/plain "$@"; }
field() { grep -oP "(?<=<$1>)[^<]*"; }
sqs() { action=$1; shift; signed sqs -d Action=$action "$@" $AWS_ENDPOINT_URL/; }
queue() { sqs CreateQueue -d QueueName=jobs | field QueueUrl > $FAULT_DIR/url; }
jobs_do() { sqs "$@" -d QueueUrl=$(cat $FAULT_DIR/url); }
send() { jobs_do SendMessage -d MessageBody=$1 > /dev/null; }
begin() { id=$(s3 -X POST "$S3/big?uploads=" | field UploadId); }
part() { s3 -X PUT -d data "$S3/big?partNumber=1&uploadId=$id"; }
finish() { s3 -o /dev/null "$S3/big?uploadId=$id" -d "<CompleteMultipartUpload><Part>
  <PartNumber>1</PartNumber><ETag>$(printf data | md5sum | head -c 32)</ETag></Part></CompleteMultipartUpload>"; }
"""


class ComparisonCase(FaultTestCase):
    def setUp(self):
        super().setUp()
        with open(self.folder / "functions", "a") as functions:
            functions.write(FUNCTIONS)

    def differences(self, fault, *options, **commands):
        report = self.report("--only", fault, *options, **commands)
        self.assertFalse(report["passed"], report["text"])
        self.assertTrue(report["failure"]["repeated"])
        return report["failure"]["differences"]

    def passes(self, fault, *options, **commands):
        """Returns the text of the report."""
        report = self.report("--only", fault, *options, **commands)
        self.assertTrue(report["passed"], report["text"])
        return report["text"]


class Stored(ComparisonCase):
    def test_every_report_names_what_differs(self):
        found = self.differences(
            "reset:GetObject:*", "--junit", "out.xml", setup="put old 1; put kept 1; put state 1",
            run=f"put id {UUID}; if get old > $FAULT_DIR/f; then put new 1; del old; put sum 1; put state 2; "
                "put meta 1 -H x-amz-meta-a:b; else put stray 1; del kept; put sum 2; put meta 1; fi")
        self.assertCountEqual(found, [
            "object shop/new is missing", "object shop/old was not deleted", 'object shop/sum has "2", not "1"',
            "object shop/state was not updated", 'object shop/meta: metadata a is unset, not "b"',
            "object shop/stray is extra", "object shop/kept was deleted", "file $FAULT_DIR/f has 0 bytes, not 1"])
        suite = ElementTree.parse(self.folder / "out.xml").find("testsuite")
        self.assertIn("object shop/new is missing", suite.find("testcase/failure").text)
        self.assertIn("the content of object shop/id", suite.find("system-out").text)

    def test_random_keys_are_compared_by_count_and_content(self):
        for key in (UUID, LETTERS):
            with self.subTest(key):
                self.passes("lost-answer", run=f"retry put log/{key} 1")
                self.assertRegex(*self.differences("lost-answer", run=f"put log/{key} 1 || put log/{key} 1"), "extra")
                self.differences("reset", run=f"put log/{key} 1 || put log/{key} 2")

    def test_a_time_hides_only_itself(self):
        self.assertIn("times and ids in object shop/a", self.passes("reset", run='retry put a "$(date -Ins) sum 1"'))
        self.differences("reset", run='put a "$(date -Ins) sum 1" || put a "$(date -Ins) sum 2"')

    def test_a_clock_that_ticks_after_the_first_runs_is_no_alarm(self):
        text = self.passes("reset", run="echo >> runs; retry put a $(($(wc -l < runs) / 3))")
        self.assertIn("a pass means little", text)

    def test_the_folders_and_ports_of_jobs_are_no_alarm(self):
        self.passes("reset,throttle,unavailable", "--jobs", "3", run='retry put a "$FAULT_DIR $S3"; echo $S3')

    def test_a_download_of_random_data_must_equal_its_source(self):
        setup = "head -c 9000 /dev/urandom | put a @-"
        self.passes("cut", setup=setup, run="retry get a -o $FAULT_DIR/a")
        self.assertEqual(self.differences("cut", setup=setup, run="retry get a"),
                         ["stdout has 13500 bytes, not 9000; it should equal object shop/a"])

    def test_only_an_upload_with_parts_is_a_leak(self):
        self.assertIn("without parts", self.passes("lost-answer:Create*", run="retry begin; part; finish"))
        self.assertEqual(self.differences("reset:Complete*",
                                          run="begin; part; finish || s3 -X PUT -d data $S3/big"),
                         ["open upload shop/big (4 bytes) is extra"])

    def test_a_version_may_come_twice(self):
        setup = ("s3 -X PUT $S3?versioning= "
                 "-d '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>'")
        self.assertIn("came twice", self.passes("lost-answer", setup=setup, run="retry put a 1"))

    def test_a_message_may_come_twice_but_must_come(self):
        self.assertIn("came twice", self.passes("lost-answer", setup="queue", run="retry send pay"))
        self.assertEqual(self.differences("reset", setup="queue", run="send pay; true"),
                         ['message in jobs ("pay") is missing'])

    def test_a_message_whose_delivery_was_lost_may_stay(self):
        run = ("handle=$(retry jobs_do ReceiveMessage | field ReceiptHandle) || exit 0; put paid 1; "
               "jobs_do DeleteMessage --data-urlencode ReceiptHandle=$handle > /dev/null; true")
        once = run.replace("retry ", "")
        self.assertIn("later delivery", self.passes("lost-answer:Receive*", setup="queue; send pay", run=once))
        # A second poll gets it early.
        self.assertNotIn("later delivery", self.passes("lost-answer:Receive*", setup="queue; send pay", run=run))
        self.assertEqual(self.differences("reset:Delete*", setup="queue; send pay", run=run),
                         ['message in jobs ("pay") was not deleted'])


class Output(ComparisonCase):
    def test_a_line_that_is_missing_extra_or_wrong(self):
        self.assertEqual(self.differences("reset", run="put a 1 && echo one || put a 1"), ['stdout lacks "one"'])
        self.assertEqual(self.differences("reset", run="echo one; put a 1 || { put a 1; echo one; }"),
                         ['stdout has "one" too'])
        self.differences("reset", run="n=3; put a 1 || { put a 1; n=2; }; echo $(date -Ins) $n rows")

    def test_noise_is_no_alarm(self):
        self.passes("reset", run=rf"""echo {LETTERS}; if put a 1
            then printf '1 of 2\r[1/2] a  \n[2/2] b\ndone in 0.1s, 9 MB/s, 0 retries\n'
            else put a 1; echo oops >&2; echo WARNING: reset | tee $FAULT_DIR/job.log
                 printf '0 of 2\r[1/2] b\n50%% ==>\n[2/2] a\ndone in 2 s, 80 kB/s, 1 retries\n'; fi""")

    def test_a_display_of_progress_may_repeat(self):
        show = "show() { echo $1 MB, $1%, 3 MB/s; echo Files: $1; }; "
        self.passes("reset", run=show + "put a 1 && show 70 || { show 0; show 0; put a 1; }; show 100")

    def test_ignore(self):
        run = "put a 1 || { put a 1; put tmp/x 1; echo hm; }"
        self.assertEqual(self.differences("reset", "--ignore", "stdout", run=run), ["object shop/tmp/x is extra"])
        self.assertIn("(--ignore)", self.passes("reset", "--ignore", "stdout", "--ignore", "shop/tmp", run=run))

    def test_a_workload_that_is_its_own_checker_is_not_compared(self):
        self.assertIn("Nothing was compared", self.passes("reset", "--must-succeed", run="put a 1; true"))


class GivingUp(ComparisonCase):
    def test_unfinished_work_is_no_damage(self):
        self.passes("reset,kill-after", setup="put state idle", run="put state busy && put state idle")

    def test_what_a_good_run_leaves_alone_must_stay(self):
        self.assertEqual(self.differences("reset", setup=f"put kept {UUID}", run="put a 1 || { put kept 0; false; }"),
                         ["object shop/kept was changed"])

    def test_a_move_must_not_lose_its_data(self):
        self.assertEqual(self.differences("kill-after", setup="put from 1", run="del from; put to 1"),
                         ["object shop/from was deleted, and its copy is missing"])


class TwoCopies(ComparisonCase):
    def test_either_order_is_right_and_a_mixture_is_not(self):
        self.passes("interleave", "--copies", "2", run="put a $FAULT_COPY")
        self.differences("interleave", "--copies", "2", run="put a $FAULT_COPY; put b $FAULT_COPY")

    def test_the_second_copy_may_refuse(self):
        self.passes("interleave", "--copies", "2", run="put a $FAULT_COPY -H 'If-None-Match: *'")
        self.differences("interleave", "--copies", "2",
                         run=f"! curl -s $S3 | grep -q '<Key>' && head -c 99 /dev/urandom | put {UUID} @-")


if __name__ == "__main__":
    unittest.main(verbosity=2)
