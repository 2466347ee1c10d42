"""SNS's messages verify with the certificate at their SigningCertURL."""

import base64
import json
import unittest
import urllib.parse

from cryptography import x509
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding
from emulated import call
from queues_test import WithQueues, text
from webhook_receiver import Receiver

SIGNED = {
    "Notification": ("Message", "MessageId", "Subject", "Timestamp", "TopicArn", "Type"),
    "SubscriptionConfirmation": ("Message", "MessageId", "SubscribeURL", "Timestamp", "Token", "TopicArn", "Type")}


class WithTopic(WithQueues):
    def subscribed(self):
        self.topic = self.sns.create_topic(Name=self.name)["TopicArn"]
        self.url = self.queue()
        self.sns.subscribe(TopicArn=self.topic, Protocol="sqs", Endpoint=self.arn(self.url))

    def published(self, message="m", **more):
        self.sns.publish(TopicArn=self.topic, Message=message, **more)
        return json.loads(*self.bodies(self.url, VisibilityTimeout=900))

    def verify(self, envelope, version="1"):
        self.assertEqual(envelope["SignatureVersion"], version)
        status, pem = call("GET", envelope["SigningCertURL"])
        self.assertEqual(status, 200, pem)
        signed = "".join(f"{name}\n{envelope[name]}\n" for name in SIGNED[envelope["Type"]] if name in envelope)
        x509.load_pem_x509_certificate(pem).public_key().verify(
            base64.b64decode(envelope["Signature"]), signed.encode(), padding.PKCS1v15(),
            hashes.SHA1() if version == "1" else hashes.SHA256())


class Strict(WithTopic):
    arguments = ("--s3-checks", "strict")

    def test_each_protocol_and_version(self):
        self.subscribed()
        for version in "12":
            with Receiver() as hook:
                self.sns.subscribe(TopicArn=self.topic, Protocol="http", Endpoint=hook.url)
                confirmation = hook.next().json()
                call("GET", confirmation["SubscribeURL"])
                queued = self.published(json.dumps({"default": 'a\n"ü"', "http": "b"}), MessageStructure="json",
                                        Subject="s", MessageAttributes={"k": text("v")})
                posted = hook.next().json()
                call("GET", posted["UnsubscribeURL"])
            self.assertEqual((queued["Message"], posted["Message"]), ('a\n"ü"', "b"))
            for envelope in confirmation, queued, posted:
                self.verify(envelope, version)
                self.assertRaises(InvalidSignature, self.verify, {**envelope, "Message": "forged"}, version)
            self.sns.set_topic_attributes(TopicArn=self.topic, AttributeName="SignatureVersion", AttributeValue="2")

    def test_a_batch_and_the_event_of_a_bucket(self):
        self.subscribed()
        self.sns.publish_batch(TopicArn=self.topic,
                               PublishBatchRequestEntries=[{"Id": name, "Message": "m"} for name in "ab"])
        bodies = self.bodies(self.url)
        self.aws("s3").put_bucket_notification_configuration(Bucket="box", NotificationConfiguration={
            "TopicConfigurations": [{"TopicArn": self.topic, "Events": ["s3:ObjectCreated:*"]}]})
        envelopes = [json.loads(body) for body in bodies + self.bodies(self.url, WaitTimeSeconds=20)]
        self.assertEqual(len({one["MessageId"] for one in envelopes}), 3)
        for envelope in envelopes:
            self.verify(envelope)

    def test_a_certificate_outlives_its_server(self):
        self.subscribed()
        before = self.published()
        self.server.kill()
        self.server.start()
        self.setUp()
        for envelope in before, self.published():
            # The server is on another port now.
            path = urllib.parse.urlsplit(envelope["SigningCertURL"]).path
            self.verify({**envelope, "SigningCertURL": self.server.endpoint + path})

    def test_a_reset_removes_certificates_and_later_messages_verify(self):
        self.subscribed()
        before = self.published()
        self.server.run_verb("reset")
        self.assertEqual(call("GET", before["SigningCertURL"])[0], 404)
        self.subscribed()
        self.verify(self.published())


class Usual(WithTopic):
    def test_a_topic_signs_once_it_has_a_version(self):
        self.subscribed()
        self.assertEqual(base64.b64decode(self.published()["Signature"]), b"not signed")
        attribute = {"TopicArn": self.topic, "AttributeName": "SignatureVersion"}
        for version in "12":
            self.sns.set_topic_attributes(**attribute, AttributeValue=version)
            self.verify(self.published(), version)
        self.assertEqual(self.outcome(self.sns.set_topic_attributes, **attribute, AttributeValue="3"),
                         "InvalidParameter")


if __name__ == "__main__":
    unittest.main()
