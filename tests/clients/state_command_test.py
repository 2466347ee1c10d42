"""`strata state`: its guards and files, and the queues, events, rules and settings in a state."""

import os
import socket
import time
import unittest

from botocore.exceptions import ClientError

from ec2_test import client
from state_rig import StateCase
from webhook_receiver import Receiver

DAY = 86400
CALLS = (("GET", "states"), ("POST", "states/one/save"), ("POST", "states/one/restore"), ("DELETE", "states/one"))


class Commands(StateCase):
    def test_states_outlast_resets_and_kills_until_they_are_removed(self):
        self.start()
        self.put("a")
        self.assertEqual(self.verb("state", "save", "one"), "state one saved, with 1 object in 1 bucket\n")
        self.put("b")
        self.save("two")
        self.verb("reset")
        self.restart()
        self.assertRegex(self.verb("state", "list"), r"\none .* 1 +1\ntwo .* 1 +2\n")
        for name, keys in (("two", ["a", "b"]), ("one", ["a"])):
            self.verb("state", "restore", name)
            self.assertEqual(list(self.objects()), keys)
        self.verb("state", "remove", "one")
        self.http("POST", "states/one/restore", status=404)
        self.http("POST", "states/..%2Fone/save", status=400)
        self.assertEqual((self.names(), self.objects()), (["two"], {"a": b"v"}))

    def test_the_guards_are_those_of_a_reset(self):
        self.start(testing=False)
        self.assertIn("without --testing", self.refusal("save", "one"))
        self.server.arguments.append("--testing")
        self.restart()
        for method, path in CALLS:
            self.assertIn("may be real", self.http(method, path, status=403)["error"]["message"])
        self.start()
        for method, path in CALLS:
            self.http(method, path, status=403, origin="http://localhost")
        for action in ("save", "restore"):
            self.http("POST", "states/one/" + action, {"file": str(self.server.folder / "file")}, status=403)
        self.assertEqual(self.names(), [])

    def test_a_bad_file_changes_nothing(self):
        self.start("--volumes", "db:1M")
        file = self.server.folder / "one.state"
        self.put("filed", os.urandom(300_000))
        self.write("db", os.urandom(8192))
        self.verb("state", "save", "one", "--to", file)
        self.assertEqual(file.stat().st_mode & 0o077, 0)
        good = file.read_bytes()
        self.verb("reset")
        self.put("saved")
        self.save()
        self.put("live")
        places = (0, 30, 300, len(good) // 2, len(good) - 5000, len(good) - 1)
        flipped = [good[:at] + bytes([good[at] ^ 1]) + good[at + 1:] for at in places]
        for bad in (*flipped, *(good[:at] for at in places), good + b"x", b"[[buckets]]\n" * 99):
            file.write_bytes(bad)
            self.assertIn("one.state", self.refusal("restore", "one", "--from", file))
        self.assertIn("no regular file", self.refusal("save", "one", "--to", self.server.folder))
        self.assertIn("no folder", self.refusal("save", "one", "--to", self.server.folder / "missing/file"))
        self.assertEqual(list(self.objects()), ["live", "saved"])
        self.restore()
        self.assertEqual(list(self.objects()), ["saved"])
        self.assertEqual(len(os.listdir(self.server.data / "state-volumes")), 1)

        file.write_bytes(good)
        self.start("--account", "111122223333")
        self.assertIn("--account", self.refusal("restore", "one", "--from", file))
        self.assertEqual(self.names(), [])


class Contents(StateCase):
    def test_queues_and_topics_with_their_messages(self):
        self.start()
        sqs, sns = client(self.server, "sqs"), client(self.server, "sns")
        url = sqs.create_queue(QueueName="jobs", Attributes={"KmsMasterKeyId": "alias/aws/sqs"})["QueueUrl"]
        topic = sns.create_topic(Name="news")["TopicArn"]
        sqs.send_message(QueueUrl=url, MessageBody="hidden")
        receipt = sqs.receive_message(QueueUrl=url, VisibilityTimeout=3600)["Messages"][0]["ReceiptHandle"]
        sqs.send_message(QueueUrl=url, MessageBody="waits")
        self.move_to_a_new_server()
        sqs, sns = client(self.server, "sqs"), client(self.server, "sns")
        url = sqs.get_queue_url(QueueName="jobs")["QueueUrl"]

        def received():
            return [one["Body"] for one in sqs.receive_message(QueueUrl=url, MaxNumberOfMessages=10)["Messages"]]

        for end in (sqs.receive_message, sqs.purge_queue, sqs.delete_queue, sqs.purge_queue):
            self.assertEqual(sns.list_topics()["Topics"], [{"TopicArn": topic}])
            self.assertEqual(received(), ["waits"])
            sqs.change_message_visibility(QueueUrl=url, ReceiptHandle=receipt, VisibilityTimeout=0)
            self.assertEqual(received(), ["hidden"])
            sqs.send_message(QueueUrl=url, MessageBody="later")
            end(QueueUrl=url)
            sns.delete_topic(TopicArn=topic)
            self.restore()

    def test_pending_events_and_posts_are_delivered_after_the_save_and_after_each_restore(self):
        hook, subscriber = self.enterContext(Receiver(503)), self.enterContext(Receiver(503))
        self.start("--webhook", "hook=" + hook.url)
        self.s3.put_bucket_notification_configuration(Bucket="photos", NotificationConfiguration={
            "QueueConfigurations": [{"QueueArn": "arn:minio:sqs::hook:webhook", "Events": ["s3:ObjectCreated:*"]}]})
        self.put("pending")
        sns = client(self.server, "sns")
        sns.subscribe(TopicArn=sns.create_topic(Name="news")["TopicArn"], Protocol="http", Endpoint=subscriber.url)
        self.save()
        hook.status = subscriber.status = 200
        for _ in range(3):
            for receiver, text in ((hook, b"pending"), (subscriber, b"SubscriptionConfirmation")):
                self.assertIn(text, next(one.body for one in iter(receiver.next, None) if one.status == 200))
            self.restore()

    def test_a_restore_does_not_wait_for_a_silent_subscriber(self):
        self.start()
        self.save()
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        silent.settimeout(30)
        sns = client(self.server, "sns")
        sns.subscribe(TopicArn=sns.create_topic(Name="news")["TopicArn"], Protocol="http",
                      Endpoint="http://%s:%d/" % silent.getsockname())
        self.enterContext(silent.accept()[0])
        began = time.monotonic()
        self.restore()
        self.assertLess(time.monotonic() - began, 10)  # a post is given up after 15 seconds

    def test_rules_profiles_and_workers(self):
        self.start()
        self.http("POST", "faults", {"operation": "PutObject", "error": "Own", "status": 418, "after": 1, "times": 1})
        self.http("POST", "/_localstack/chaos/faults", [{"service": "kinesis"}])
        self.verb("profile", "set", "s3-standard", "--bucket", "slow")
        self.verb("worker", "pause", "lifecycle")
        self.put("passes")

        def settings():
            return [self.http("GET", path) for path in ("faults", "profiles", "/_localstack/chaos/faults")]

        saved = settings()
        self.move_to_a_new_server()
        for _ in range(2):
            self.assertEqual(settings(), saved)
            self.assertRegex(self.verb("worker", "list"), "lifecycle .*paused")
            self.assertRaisesRegex(ClientError, "Own", self.put, "fails")
            self.put("passes")
            self.assertEqual(self.http("GET", "faults/1")["hits"], 1)
            self.assertGreater(int(self.http("POST", "faults", {"effect": "reset"})["id"]), 2)
            self.verb("profile", "set", "s3-standard")
            self.verb("worker", "resume", "lifecycle")
            self.restore()

    def test_the_clock_goes_back_and_expired_objects_return(self):
        self.start()
        self.http("POST", "clock", {"advance": 5 * DAY})
        self.s3.put_bucket_lifecycle_configuration(Bucket="photos", LifecycleConfiguration={
            "Rules": [{"Status": "Enabled", "Filter": {}, "Expiration": {"Days": 2}}]})
        self.put("a")
        self.save()
        self.http("POST", "clock", {"advance": 5 * DAY})
        self.assertEqual(self.objects(), {})
        self.restore()
        self.assertNotIn("PutObject", str(self.http("GET", "cost/traffic")) + str(self.http("GET", "requests")))
        self.restart()
        self.assertEqual(self.http("POST", "clock", {"advance": 0})["offset_seconds"], 5 * DAY)
        self.assertEqual(self.objects(), {"a": b"v"})


if __name__ == "__main__":
    unittest.main()
