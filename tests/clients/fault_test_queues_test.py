"""`strata fault-test` on consumers of a queue: messages that come twice or late, and those that a fault leaves."""

import unittest

from fault_test_queue_rig import LOG, QueueCase
from python_package import run_pytest


class Messages(QueueCase):
    def test_each_message_comes_twice_and_late_whoever_sent_it(self):
        entry = "&SendMessageBatchRequestEntry.1"
        setup = f"send A; sqs 'SendMessageBatch{entry}.Id=1{entry}.MessageBody=B'"
        run = "aws sns 'Publish&TopicArn=arn:aws:sns:us-east-1:123456789012:news&Message=C'; drain log"
        self.assertEqual(self.observed("--only", "duplicate,reorder", setup=setup, run=run, check=LOG),
                         {"duplicate:Message:pay:1": "ABAC 0", "duplicate:Message:pay:2": "ABCB 0",
                          "duplicate:Message:pay:3": "ABCC 0",
                          "reorder:Message:pay:1": "BAC 0", "reorder:Message:pay:2": "ACB 0"})

    def test_batches_stay_full(self):
        seen = self.observed("--only", "reorder", setup="send A B C", run="drain log '&MaxNumberOfMessages=2'",
                             check=LOG)
        self.assertEqual(seen, {"reorder:Message:pay:1": "BAC 0", "reorder:Message:pay:2": "ACB 0"})

    def test_a_duplicate_has_the_same_id_and_stays_until_it_is_deleted(self):
        seen = self.observed("--only", "duplicate", setup="send A", check=LOG,
                             run="once() { mkdir $FAULT_DIR/$2 && log $1; }; drain once")
        self.assertEqual(seen, {"duplicate:Message:pay:1": "A 1"})

    def test_no_duplicate_is_left_for_a_consumer_that_does_not_ask_again(self):
        report = self.report("--only", "duplicate,throttle", setup="send A", check="test $(left) = 0",
                             run="set -- $(retry receive); retry sqs \"DeleteMessage&ReceiptHandle=$1\"")
        self.assertEqual({one["kind"]: one["outcome"] for one in report["faults"]},
                         {"duplicate": "not_reached", "throttle": "passed"})

    def test_what_a_fault_leaves_in_flight_comes_back_at_once(self):
        seen = self.observed("--only", "lost-answer,denied,kill-after", setup="send A", run="drain store",
                             check="test $FAULT_STATUS = 0 || drain store; get A > /dev/null && left")
        self.assertEqual(set(seen.values()), {"0"})

    def test_messages_that_a_consumer_holds_do_not_come_back(self):
        seen = self.observed("--only", "throttle", setup="send A B", run="keep() { ! log $1; }; drain keep", check=LOG)
        self.assertEqual(set(seen.values()), {"AB 2"})


class Marker(unittest.TestCase):
    def test_a_message_of_a_fixture_comes_twice(self):
        results = run_pytest({"test_it.py": '''
import boto3, pytest
@pytest.fixture
def queue(strata):
    made = boto3.resource("sqs").create_queue(QueueName="pay")
    made.send_message(MessageBody="500")
    return made

@pytest.mark.strata_fault_test(only="duplicate")
@pytest.mark.parametrize("kind", [list, set])
def test_pays(queue, kind):
    paid = []
    while messages := queue.receive_messages():
        messages[0].change_visibility(VisibilityTimeout=60)
        paid.append(messages[0].message_id)
        messages[0].delete()
    assert len(kind(paid)) == 1
'''})
        self.assertEqual(results, {"test_pays[list]": "Failed: FAILED: Message pay was delivered twice",
                                   "test_pays[set]": "passed"})


if __name__ == "__main__":
    unittest.main()
