"""SQS's waits of 60 s and the results of its batches, with and without strict checks."""

import json
import unittest

import boto3
from queues_test import WithQueues
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer

PURGING = "AWS.SimpleQueueService.PurgeQueueInProgress"
DELETED = "AWS.SimpleQueueService.QueueDeletedRecently"


class Strict(WithQueues):
    arguments = ("--s3-checks", "strict")

    def restart(self):
        self.server.kill()
        self.server.start()
        self.sqs = self.aws("sqs")

    def test_a_second_purge_waits_a_minute_and_deletes_nothing(self):
        url = self.queue()
        self.sqs.purge_queue(QueueUrl=url)
        self.sqs.send_message(QueueUrl=url, MessageBody="kept")
        self.restart()
        self.advance("30s")
        with self.assertRaises(self.sqs.exceptions.PurgeQueueInProgress) as refused:
            self.sqs.purge_queue(QueueUrl=url)
        self.assertEqual(refused.exception.response["ResponseMetadata"]["HTTPStatusCode"], 403)
        self.assertEqual(self.bodies(url, VisibilityTimeout=0), ["kept"])
        self.advance("30s")
        self.sqs.purge_queue(QueueUrl=url)
        self.assertEqual(self.bodies(url), [])

    def test_the_name_of_a_deleted_queue_is_free_after_a_minute(self):
        self.sqs.delete_queue(QueueUrl=self.queue())
        self.restart()
        self.advance("30s")
        with self.assertRaises(self.sqs.exceptions.QueueDeletedRecently):
            self.queue()
        self.assertNotIn("QueueUrls", self.sqs.list_queues(QueueNamePrefix=self.name))
        self.queue("-other")
        self.advance("30s")
        self.queue()

    def test_a_reset_ends_both_waits(self):
        for _ in range(2):
            self.server.run_verb("reset")
            self.sqs.purge_queue(QueueUrl=self.queue())
            self.sqs.delete_queue(QueueUrl=self.queue())

    def test_only_a_batch_of_sends_omits_an_empty_list(self):
        url, entry = self.queue(), {"Id": "a", "ReceiptHandle": "wrong"}
        sent = self.sqs.send_message_batch(QueueUrl=url, Entries=[{"Id": "a", "MessageBody": "\0"}])
        self.assertNotIn("Successful", sent)
        self.assertEqual(self.sqs.delete_message_batch(QueueUrl=url, Entries=[entry])["Successful"], [])
        self.sqs.send_message(QueueUrl=url, MessageBody="m")
        entry["ReceiptHandle"] = self.sqs.receive_message(QueueUrl=url)["Messages"][0]["ReceiptHandle"]
        changed = self.sqs.change_message_visibility_batch(QueueUrl=url, Entries=[{**entry, "VisibilityTimeout": 9}])
        self.assertEqual(changed["Failed"], [])
        self.assertEqual(self.sqs.delete_message_batch(QueueUrl=url, Entries=[entry])["Failed"], [])

    def test_topics_have_no_wait_and_keep_their_empty_lists(self):
        for _ in range(2):
            topic = self.sns.create_topic(Name=self.name)["TopicArn"]
            result = self.sns.publish_batch(TopicArn=topic, PublishBatchRequestEntries=[{"Id": "a", "Message": "m"}])
            self.assertEqual(result["Failed"], [])
            self.sns.delete_topic(TopicArn=topic)


def client_of(server):
    return boto3.client("sqs", "us-east-1", endpoint_url=server.endpoint, aws_access_key_id=ACCESS_KEY,
                        aws_secret_access_key=SECRET_KEY)


class Modes(unittest.TestCase):
    outcome = WithQueues.outcome

    def test_which_rules_hold(self):
        for like, variables, expected in (
                ("strata", {}, ([], "ok", "ok")),
                ("aws", {}, (None, PURGING, DELETED)),
                ("moto", {"STRATA_TEMPORARY": "off"}, ([], "ok", "ok")),
                ("moto", {"STRATA_TEMPORARY": "off", "STRATA_S3_CHECKS": "strict"}, (None, PURGING, DELETED)),
                ("localstack --s3-checks strict", {"SQS_DELAY_PURGE_RETRY": "0"}, (None, PURGING, DELETED)),
                ("localstack --s3-checks usual", {}, ([], "ok", "ok")),
                ("localstack", {"SQS_DELAY_PURGE_RETRY": "1"}, (None, PURGING, "ok")),
                ("localstack", {"SQS_DELAY_RECENTLY_DELETED": "1"}, (None, "ok", DELETED))):
            with self.subTest(like), StrataServer(arguments=["--like", *like.split()], environment=variables) as server:
                sqs = client_of(server)
                url = sqs.create_queue(QueueName="q")["QueueUrl"]
                sent = sqs.send_message_batch(QueueUrl=url, Entries=[{"Id": "a", "MessageBody": "m"}])
                sqs.purge_queue(QueueUrl=url)
                purged = self.outcome(sqs.purge_queue, QueueUrl=url)
                sqs.delete_queue(QueueUrl=url)
                self.assertEqual((sent.get("Failed"), purged, self.outcome(sqs.create_queue, QueueName="q")), expected)

    def test_an_init_file_does_not_wait(self):
        with StrataServer(arguments=Strict.arguments) as server:
            sqs = client_of(server)
            sqs.delete_queue(QueueUrl=sqs.create_queue(QueueName="q")["QueueUrl"])
            server.stop()
            init = server.folder / "init.toml"
            init.write_text('[[queues]]\nname = "q"\n')
            server.arguments += ["--init", str(init)]
            server.start()
            client_of(server).get_queue_url(QueueName="q")


class Listing(WithQueues):
    def test_other_queues_leave_no_empty_page_among_the_sources_of_dead_letters(self):
        dead = self.queue()
        policy = json.dumps({"deadLetterTargetArn": self.arn(dead), "maxReceiveCount": 1})
        urls = [self.queue(str(number), RedrivePolicy=policy if number % 2 else "") for number in range(5)]
        pages = self.sqs.get_paginator("list_dead_letter_source_queues").paginate(
            QueueUrl=dead, PaginationConfig={"PageSize": 1})
        self.assertEqual([page["queueUrls"] for page in pages], [[urls[1]], [urls[3]]])


if __name__ == "__main__":
    unittest.main()
