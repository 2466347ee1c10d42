"""Events that wait: their causes, their bound, what the owner sees and can do, kills, resets and the clock."""

import contextlib
import json
import random
import unittest

from emulated import Emulated
from event_ledger import SUBSCRIPTION, TARGET, WEBHOOK, EventLedger
from s3_wire import Wire
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer, wait_for
from webhook_receiver import Receiver

BOUND = 5
ALL = ["s3:ObjectCreated:*", "s3:ObjectRemoved:*", "s3:LifecycleExpiration:*", "s3:ObjectRestore:*"]


class Backlog(Emulated):
    @classmethod
    def setUpClass(cls):
        cls.hook = cls.enterClassContext(Receiver())
        cls.arguments = ("--webhook", f"{WEBHOOK}={cls.hook.url}", "--event-backlog", str(BOUND))
        super().setUpClass()

    def setUp(self):
        self.server.run_verb("reset")
        self.hook.status = 200
        self.s3.put_bucket_notification_configuration(Bucket="box", NotificationConfiguration={
            "QueueConfigurations": [{"QueueArn": f"arn:minio:sqs::{WEBHOOK}:webhook", "Events": ALL}]})
        self.heard()

    def backlog(self):
        return self.server.status()["events"]

    def heard(self):
        """Name and key of what was delivered since the last call, once nothing waits."""
        wait_for(lambda: not self.backlog()["waiting"], 30, "the events to be delivered")
        received = [self.hook.next() for _ in range(self.hook.requests.qsize())]
        self.records = [record for one in received if one.status == 200 for record in one.json().get("Records", [])]
        return [(one["eventName"].removeprefix("s3:"), one["s3"]["object"]["key"]) for one in self.records]

    def fill(self):
        self.hook.status = 500
        for number in range(BOUND):
            self.s3.put_object(Bucket="box", Key=f"k{number}", Body=b"x")

    def test_every_api_makes_events_with_its_cause(self):
        answer = self.s3.put_object(Bucket="box", Key="s3", Body=b"x")
        self.assertEqual(self.heard(), [("ObjectCreated:Put", "s3")])
        self.assertEqual(self.records[0]["responseElements"]["x-amz-request-id"],
                         answer["ResponseMetadata"]["RequestId"])
        self.assertEqual(self.records[0]["requestParameters"]["sourceIPAddress"], "127.0.0.1")
        bucket = self.google().bucket("box")
        bucket.blob("gcs").upload_from_string("x")
        bucket.copy_blob(bucket.blob("gcs"), bucket, "copy").delete()
        self.assertEqual(self.heard(), [("ObjectCreated:Put", "gcs"), ("ObjectCreated:Copy", "copy"),
                                        ("ObjectRemoved:Delete", "copy")])
        causes = self.records
        blob = self.azure().get_blob_client("box", "azure")
        blob.stage_block("a", b"x")
        blob.commit_block_list(["a"])
        blob.delete_blob()
        self.assertEqual(self.heard(), [("ObjectCreated:CompleteMultipartUpload", "azure"),
                                        ("ObjectRemoved:Delete", "azure")])
        self.assertEqual({one["requestParameters"]["sourceIPAddress"] for one in causes + self.records}, {"127.0.0.1"})

    def test_lifecycle_rules_and_restores_make_events_as_time_passes(self):
        self.s3.put_object(Bucket="box", Key="old", Body=b"x")
        self.s3.put_object(Bucket="box", Key="cold", Body=b"x", StorageClass="GLACIER")
        self.s3.put_bucket_lifecycle_configuration(Bucket="box", LifecycleConfiguration={"Rules": [
            {"Status": "Enabled", "Filter": {"Prefix": "old"}, "Expiration": {"Days": 10}}]})
        self.heard()
        self.server.run_verb("profile", "set", "s3-express")  # restores take their time
        self.s3.restore_object(Bucket="box", Key="cold", RestoreRequest={"Days": 3})
        self.assertEqual(self.heard(), [("ObjectRestore:Post", "cold")])
        self.server.run_verb("clock", "advance", "1d")
        self.assertEqual(self.heard(), [("ObjectRestore:Completed", "cold")])
        self.server.run_verb("clock", "advance", "12d")
        self.assertEqual(self.heard(), [("ObjectRestore:Delete", "cold"), ("ObjectRemoved:Delete", "old")])  # as MinIO

    def test_at_the_bound_writes_are_refused_and_nothing_is_lost(self):
        self.fill()
        self.assertEqual(self.outcome(self.s3.put_object, Bucket="box", Key="more", Body=b"x"), "SlowDown")
        self.assertEqual(self.outcome(self.s3.put_object, Bucket="other", Key="more", Body=b"x"), "ok")
        self.s3.delete_object(Bucket="box", Key="k0")
        wait_for(lambda: self.backlog()["targets"][0]["failures"], 30, "a failure")
        self.assertEqual(self.server.metric("strata_events_waiting"), BOUND + 1)
        self.assertIn(f"{TARGET}  {BOUND + 1} waiting (full)", self.server.run_verb("status").stdout)
        self.assertTrue(any("are refused" in one for one in self.server.status()["warnings"]))
        self.hook.status = 200
        self.server.run_verb("events", "retry")
        self.assertEqual(sorted(self.heard()), [("ObjectCreated:Put", f"k{number}") for number in range(BOUND)]
                         + [("ObjectRemoved:Delete", "k0")])

    def test_the_owner_drops_a_backlog(self):
        self.fill()
        self.assertNotEqual(self.server.run_verb("events", "drop", "webhook:other", check=False).returncode, 0)
        self.assertEqual(json.loads(self.server.run_verb("events", "drop", TARGET, "--json").stdout)["dropped"], BOUND)
        self.s3.put_object(Bucket="box", Key="after", Body=b"x")
        self.assertEqual(self.backlog()["waiting"], 1)
        self.server.run_verb("reset")
        self.assertEqual(self.backlog()["targets"], [])

    def test_a_fault_rule_repeats_an_event(self):
        with self.fault("duplicate", hits=1, key="twice"):
            self.s3.put_object(Bucket="box", Key="twice", Body=b"x")
            self.assertEqual(self.heard(), [("ObjectCreated:Put", "twice")] * 2)

    def test_a_fault_rule_for_events_may_have_capitals_and_a_leading_slash(self):
        for patterns in ({"key": "/logs/*"}, {"bucket": "Box"}):
            with self.subTest(patterns), self.fault("duplicate", hits=1, **patterns):
                self.s3.put_object(Bucket="box", Key="logs/a", Body=b"x")
                self.assertEqual(self.heard(), [("ObjectCreated:Put", "logs%2Fa")] * 2)


class Kill(unittest.TestCase):
    def test_events_outlive_a_kill_and_pass_the_checks_of_the_drives(self):
        hook = self.enterContext(Receiver())
        server = self.enterContext(StrataServer(arguments=["--buckets", "box", "--webhook", f"{WEBHOOK}={hook.url}"]))
        ledger, chance = EventLedger(hook, "box"), random.Random(1)
        histories = [ledger.new_key() for _ in range(3)]
        with contextlib.closing(Wire(server.s3_address, ACCESS_KEY, SECRET_KEY)) as wire:
            self.assertEqual(wire.request("PUT", "/box", {"notification": ""}, SUBSCRIPTION).status, 200)
            hook.status = 503
            for _ in range(40):
                self.assertLess(ledger.change(wire, chance.choice(histories), chance), 300)
        server.run_verb("scrub", "start")

        def scrubbed():
            return json.loads(server.run_verb("scrub", "status", "--json").stdout)["worker"]["progress"]
        wait_for(lambda: scrubbed()["pass_finished_ms"], 30, "the scrub")
        self.assertEqual(scrubbed()["findings"], 0)
        server.kill()
        hook.status = 200
        server.start()
        with contextlib.closing(Wire(server.s3_address, ACCESS_KEY, SECRET_KEY)) as wire:
            ledger.check(wire, [server], 30)


if __name__ == "__main__":
    unittest.main()
