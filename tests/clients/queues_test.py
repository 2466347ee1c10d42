"""SQS and SNS through boto3. queues_old_boto3_test.py runs the same with Debian's, which speaks the query protocol."""

import concurrent.futures
import hashlib
import json
import struct
import unittest

from emulated import Emulated, call
from strata_server import wait_for
from webhook_receiver import Receiver


def text(value, kind="String"):
    return {"DataType": kind, "StringValue": value}


def allow(principal, action, resource, **more):
    statement = {"Effect": "Allow", "Action": action, "Resource": resource, **more}
    return json.dumps({"Version": "2012-10-17",
                       "Statement": [statement | ({"Principal": principal} if principal else {})]})


class WithQueues(Emulated):
    def setUp(self):
        self.sqs, self.sns = self.aws("sqs"), self.aws("sns")
        self.name = self.id().rsplit(".", 1)[-1][:60]

    def queue(self, suffix="", **attributes):
        return self.sqs.create_queue(QueueName=self.name + suffix, Attributes=attributes)["QueueUrl"]

    def attributes(self, url):
        return self.sqs.get_queue_attributes(QueueUrl=url, AttributeNames=["All"])["Attributes"]

    def arn(self, url):
        return self.attributes(url)["QueueArn"]

    def receive(self, url, **more):
        return self.sqs.receive_message(QueueUrl=url, MaxNumberOfMessages=10, AttributeNames=["All"],
                                        MessageAttributeNames=["All"], **more).get("Messages", [])

    def bodies(self, url, **more):
        return [one["Body"] for one in self.receive(url, **more)]

    def advance(self, time):
        self.server.run_verb("clock", "advance", time)


class Sqs(WithQueues):
    def test_a_message_comes_back_with_its_attributes_and_their_digests(self):
        url, body = self.queue(), " <a>&\r\n\t\U0001f600+% "
        attributes = {"b": {"DataType": "Binary.x", "BinaryValue": b"\0\xff"}, "n": text("1.5", "Number")}
        sent = self.sqs.send_message(QueueUrl=url, MessageBody=body, MessageAttributes=attributes)

        def sized(*parts):
            return b"".join(struct.pack(">I", len(one)) + one for one in parts)
        digest = hashlib.md5(sized(b"b", b"Binary.x") + b"\2" + sized(b"\0\xff", b"n", b"Number") + b"\1" +
                             sized(b"1.5")).hexdigest()
        [got] = self.receive(url)
        self.assertEqual((got["Body"], got["MessageId"], got["MessageAttributes"]),
                         (body, sent["MessageId"], attributes))
        self.assertEqual({got["MD5OfBody"], sent["MD5OfMessageBody"]}, {hashlib.md5(body.encode()).hexdigest()})
        self.assertEqual({got["MD5OfMessageAttributes"], sent["MD5OfMessageAttributes"]}, {digest})
        self.sqs.change_message_visibility(QueueUrl=url, ReceiptHandle=got["ReceiptHandle"], VisibilityTimeout=0)
        [again] = self.receive(url, VisibilityTimeout=0)
        self.assertEqual(again["Attributes"]["ApproximateReceiveCount"], "2")
        self.sqs.delete_message(QueueUrl=url, ReceiptHandle=again["ReceiptHandle"])
        self.assertEqual(self.receive(url), [])
        self.sqs.send_message(QueueUrl=url, MessageBody="%" * (1 << 20))
        self.assertEqual(self.bodies(url), ["%" * (1 << 20)])

    def test_delay_visibility_and_retention_go_by_the_movable_clock(self):
        url = self.queue(VisibilityTimeout="600", MessageRetentionPeriod="3600")
        self.sqs.send_message(QueueUrl=url, MessageBody="now")
        self.sqs.send_message(QueueUrl=url, MessageBody="later", DelaySeconds=900)
        self.assertEqual(self.bodies(url), ["now"])
        counts = self.attributes(url)
        self.assertEqual([counts["ApproximateNumberOfMessages" + kind] for kind in ("", "NotVisible", "Delayed")],
                         ["0", "1", "1"])
        self.advance("16m")
        self.assertEqual(self.bodies(url), ["now", "later"])
        self.advance("1h")
        self.assertEqual(self.bodies(url), [])

    def test_batches_tell_of_each_entry(self):
        url = self.queue()
        entries = [{"Id": str(n), "MessageBody": "\0" if n == 3 else str(n)} for n in range(10)]
        sent = self.sqs.send_message_batch(QueueUrl=url, Entries=entries)
        self.assertEqual([(one["Id"], one["Code"]) for one in sent["Failed"]], [("3", "InvalidMessageContents")])
        handles = [{"Id": one["Body"], "ReceiptHandle": one["ReceiptHandle"]} for one in self.receive(url)]
        self.assertEqual([one["Id"] for one in handles], [one["Id"] for one in sent["Successful"]])
        self.sqs.change_message_visibility_batch(QueueUrl=url,
                                                 Entries=[one | {"VisibilityTimeout": 0} for one in handles])
        deleted = self.sqs.delete_message_batch(QueueUrl=url, Entries=[*handles[1:], {"Id": "x", "ReceiptHandle": "x"}])
        self.assertEqual([one["Code"] for one in deleted["Failed"]], ["ReceiptHandleIsInvalid"])
        self.assertEqual(self.bodies(url), ["0"])
        with self.assertRaises(self.sqs.exceptions.BatchEntryIdsNotDistinct):
            self.sqs.send_message_batch(QueueUrl=url, Entries=entries[:1] * 2)

    def test_a_message_that_is_received_too_often_goes_to_the_dead_letter_queue(self):
        dead = self.queue("-dead")
        url = self.queue(VisibilityTimeout="0",
                         RedrivePolicy=json.dumps({"deadLetterTargetArn": self.arn(dead), "maxReceiveCount": 2}))
        self.sqs.send_message(QueueUrl=url, MessageBody="poison")
        self.assertEqual([self.bodies(url) for _ in range(3)], [["poison"], ["poison"], []])
        self.assertEqual(self.bodies(dead), ["poison"])
        self.assertEqual(self.sqs.list_dead_letter_source_queues(QueueUrl=dead)["queueUrls"], [url])

    def test_queues_are_listed_tagged_purged_and_deleted(self):
        urls = [self.queue(suffix, DelaySeconds="0") for suffix in ("", "-b", "0")]
        pages = self.sqs.get_paginator("list_queues").paginate(QueueNamePrefix=self.name,
                                                               PaginationConfig={"PageSize": 2})
        self.assertEqual([page["QueueUrls"] for page in pages], [urls[:2], urls[2:]])
        url = self.sqs.get_queue_url(QueueName=self.name)["QueueUrl"]
        self.sqs.tag_queue(QueueUrl=url, Tags={"a": "1", "b": ""})
        self.sqs.untag_queue(QueueUrl=url, TagKeys=["a"])
        self.assertEqual(self.sqs.list_queue_tags(QueueUrl=url)["Tags"], {"b": ""})
        self.sqs.send_message(QueueUrl=url, MessageBody="purged")
        self.sqs.purge_queue(QueueUrl=url)
        self.assertEqual(self.bodies(url), [])
        self.sqs.send_message(QueueUrl=url, MessageBody="deleted")
        with self.assertRaises(self.sqs.exceptions.QueueNameExists):
            self.queue(DelaySeconds="1")
        self.sqs.delete_queue(QueueUrl=url)
        with self.assertRaises(self.sqs.exceptions.QueueDoesNotExist):
            self.receive(url)
        self.assertEqual(self.bodies(self.queue()), [])

    def test_what_is_not_served_or_malformed_is_refused(self):
        url = self.queue()
        for name, value in (("KmsMasterKeyId", "?"), ("DelaySeconds", "901"), ("Policy", "{"), ("RedrivePolicy", "[]")):
            self.assertEqual(self.outcome(self.sqs.set_queue_attributes, QueueUrl=url, Attributes={name: value}),
                             "InvalidAttributeValue", name)
        for policy in ({"deadLetterTargetArn": "no-arn", "maxReceiveCount": 1}, {"deadLetterTargetArn": self.arn(url)}):
            self.assertEqual(self.outcome(self.sqs.set_queue_attributes, QueueUrl=url,
                                          Attributes={"RedrivePolicy": json.dumps(policy)}), "InvalidParameterValue")
        self.assertEqual(self.outcome(self.sqs.create_queue, QueueName="a.fifo"), "InvalidParameterValue")
        self.assertEqual(self.outcome(self.receive, url=url, WaitTimeSeconds=-1), "InvalidParameterValue")
        self.assertEqual([self.outcome(self.sqs.set_queue_attributes, QueueUrl=url, Attributes={"FifoQueue": value})
                          for value in ("true", "false")], ["InvalidAttributeName", "ok"])
        self.assertEqual(self.outcome(self.queue, FifoQueue="true"), "InvalidParameterValue")
        for body in ([], {"QueueUrl": 1}, {"Entries": [1]}, {"Attributes": {"a": []}}, {"Tags": [{"Key": 1}]},
                     {"MessageAttributes": {"a": {"DataType": {}}}}, {"DelaySeconds": 1.5}, b"{"):
            status, _ = call("POST", self.server.endpoint, body, {"X-Amz-Target": "AmazonSQS.SendMessage"})
            self.assertEqual(status, 400, body)

    def test_grants_edit_the_policy(self):
        url = self.queue()

        def grant(label, *actions, account="2" * 12):
            return self.outcome(self.sqs.add_permission, QueueUrl=url, Label=label, AWSAccountIds=[account],
                                Actions=actions)
        self.assertEqual((grant("a", "*"), grant("b", "SendMessage", "GetQueueUrl")), ("ok", "ok"))
        self.assertEqual({grant("a", "SendMessage"), grant("c", "Fly"), grant("c d", "*"), grant("c", "*", account="2"),
                          self.outcome(self.sqs.remove_permission, QueueUrl=url, Label="c")}, {"InvalidParameterValue"})
        self.assertEqual(grant("c", *["SendMessage"] * 8), "OverLimit")
        self.sqs.remove_permission(QueueUrl=url, Label="a")
        self.assertEqual(json.loads(self.attributes(url)["Policy"])["Statement"], [{
            "Sid": "b", "Effect": "Allow", "Principal": {"AWS": "arn:aws:iam::222222222222:root"},
            "Action": ["SQS:SendMessage", "SQS:GetQueueUrl"], "Resource": self.arn(url)}])
        self.sqs.remove_permission(QueueUrl=url, Label="b")
        self.assertNotIn("Policy", self.attributes(url))

    def test_identity_policies_and_the_queues_own_decide(self):
        url, iam = self.queue(), self.aws("iam")
        user = iam.create_user(UserName="consumer")["User"]["Arn"]
        key = iam.create_access_key(UserName="consumer")["AccessKey"]
        theirs = self.aws("sqs", keys=(key["AccessKeyId"], key["SecretAccessKey"]))

        def outcomes():
            return (self.outcome(theirs.send_message_batch, QueueUrl=url, Entries=[{"Id": "a", "MessageBody": "x"}]),
                    self.outcome(theirs.receive_message, QueueUrl=url))
        self.assertEqual(outcomes(), ("AccessDenied", "AccessDenied"))
        self.sqs.set_queue_attributes(QueueUrl=url, Attributes={"Policy": allow({"AWS": user}, "sqs:SendMessage", "*")})
        self.assertEqual(outcomes(), ("ok", "AccessDenied"))
        iam.put_user_policy(UserName="consumer", PolicyName="p",
                            PolicyDocument=allow(None, "sqs:Receive*", self.arn(url)))
        self.assertEqual(outcomes(), ("ok", "ok"))
        for unsigned in ("ReceiveMessage", "ListQueues", "CreateQueue"):
            self.assertEqual(call("POST", self.server.endpoint, {"QueueUrl": url, "QueueName": "q"},
                                  {"X-Amz-Target": "AmazonSQS." + unsigned})[0], 403)
        topic = self.sns.create_topic(Name=self.name)["TopicArn"]
        iam.put_user_policy(UserName="consumer", PolicyName="p", PolicyDocument=allow(None, "sns:*", "*"))
        with Receiver() as hook:
            self.assertEqual(self.outcome(self.aws("sns", keys=(key["AccessKeyId"], key["SecretAccessKey"])).subscribe,
                                          TopicArn=topic, Protocol="http", Endpoint=hook.url), "AuthorizationError")

    def test_a_long_poll_ends_when_its_client_hangs_up(self):
        url = self.queue()

        def polls():
            return self.control("POST", "requests/find", {"operation": "ReceiveMessage"})["requests"]
        before = polls()
        impatient = self.aws("sqs", read_timeout=0.2)
        self.assertEqual(self.outcome(impatient.receive_message, QueueUrl=url, WaitTimeSeconds=20), "ReadTimeoutError")
        wait_for(lambda: polls() != before, 15, "the end of the poll")
        self.sqs.send_message(QueueUrl=url, MessageBody="x")
        self.assertEqual(self.bodies(url), ["x"])

    def test_a_long_poll_ends_with_a_message(self):
        url = self.queue()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            waiting = pool.submit(self.bodies, url, WaitTimeSeconds=20)
            self.sqs.send_message(QueueUrl=url, MessageBody="x")
            self.assertEqual(waiting.result(), ["x"])

    def start_polls(self, url, count):
        """Returns their futures once the server has their requests."""
        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(count))
        with self.fault("delay", api="sqs", operation="ReceiveMessage", delay="1ms") as number:
            polls = [pool.submit(self.sqs.receive_message, QueueUrl=url, WaitTimeSeconds=20) for _ in range(count)]
            wait_for(lambda: self.control("GET", f"faults/{number}")["hits"] == count, 15, "the polls")
        self.attributes(url)
        return concurrent.futures.as_completed(polls, timeout=15)

    def test_long_polls_outlast_a_purge_and_wake_whenever_a_message_becomes_visible(self):
        url = self.queue(VisibilityTimeout="600")
        polls = self.start_polls(url, 4)
        self.sqs.purge_queue(QueueUrl=url)
        self.sqs.send_message(QueueUrl=url, MessageBody="x", DelaySeconds=1)
        for seconds in (0, 1, 600):
            [got] = next(polls).result()["Messages"]
            self.sqs.change_message_visibility(QueueUrl=url, ReceiptHandle=got["ReceiptHandle"],
                                               VisibilityTimeout=seconds)
        self.advance("10m")
        self.assertEqual(next(polls).result()["Messages"][0]["Body"], "x")

    def test_long_polls_end_with_their_queue(self):
        url = self.queue()
        polls = self.start_polls(url, 3)
        self.sqs.delete_queue(QueueUrl=url)
        for poll in polls:
            self.assertIsInstance(poll.exception(), self.sqs.exceptions.QueueDoesNotExist)

    def test_a_reset_ends_long_polls_and_removes_everything(self):
        url = self.queue()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            waiting = pool.submit(self.outcome, self.receive, url=url, WaitTimeSeconds=20)
            self.sns.create_topic(Name=self.name)
            self.server.run_verb("reset")
            waiting.result(timeout=15)
        self.assertNotIn("QueueUrls", self.sqs.list_queues())
        self.assertEqual(self.sns.list_topics()["Topics"], [])


class Sns(WithQueues):
    def setUp(self):
        super().setUp()
        self.topic = self.sns.create_topic(Name=self.name, Tags=[{"Key": "a", "Value": "1"}])["TopicArn"]

    def subscribe(self, url, **attributes):
        return self.sns.subscribe(TopicArn=self.topic, Protocol="sqs", Endpoint=self.arn(url),
                                  Attributes=attributes)["SubscriptionArn"]

    def test_each_queue_gets_it_wrapped_or_raw(self):
        wrapped, raw = self.queue("-wrapped"), self.queue("-raw")
        first = self.subscribe(wrapped)
        self.assertEqual(self.subscribe(wrapped), first)
        self.subscribe(raw, RawMessageDelivery="true")
        sent = self.sns.publish(TopicArn=self.topic, Message="m", Subject="s", MessageAttributes={"k": text("v")})
        envelope = json.loads(*self.bodies(wrapped))
        self.assertEqual([envelope[name] for name in ("Type", "Message", "Subject", "MessageId", "MessageAttributes")],
                         ["Notification", "m", "s", sent["MessageId"], {"k": {"Type": "String", "Value": "v"}}])
        self.assertEqual([(one["Body"], one["MessageAttributes"]) for one in self.receive(raw)],
                         [("m", {"k": text("v")})])
        self.sns.unsubscribe(SubscriptionArn=first)
        self.sns.publish_batch(TopicArn=self.topic, PublishBatchRequestEntries=[
            {"Id": "a", "Message": "1"},
            {"Id": "b", "Message": '{"default":"d","sqs":"2"}', "MessageStructure": "json"}])
        self.assertEqual((self.bodies(wrapped), self.bodies(raw)), ([], ["1", "2"]))
        self.assertEqual(self.sns.list_tags_for_resource(ResourceArn=self.topic)["Tags"], [{"Key": "a", "Value": "1"}])
        self.sns.delete_topic(TopicArn=self.topic)
        with self.assertRaises(self.sns.exceptions.NotFoundException):
            self.sns.publish(TopicArn=self.topic, Message="m")

    def test_filter_policies_are_applied_or_refused(self):
        url = self.queue()
        subscription = self.subscribe(url, RawMessageDelivery="true", FilterPolicyScope="MessageBody")

        def set_to(name, value):
            return self.outcome(self.sns.set_subscription_attributes, SubscriptionArn=subscription, AttributeName=name,
                                AttributeValue=value)
        for policy, passing, failing in (
                ({"a": ["x", 1]}, {"a": [1.0]}, {"a": "1"}),
                ({"a": [{"numeric": [">", 0, "<=", 5]}]}, {"a": 5}, {"a": 0}),
                ({"a": [{"anything-but": {"prefix": "x"}}]}, {"a": "y"}, {"a": "xy"}),
                ({"a": [{"exists": False}]}, {"b": 1}, {"a": 1}),
                ({"$or": [{"a": [1]}, {"b": [{"equals-ignore-case": "X"}]}]}, {"b": "x"}, {"a": 2}),
                ({"r": {"key": [{"suffix": ".jpg"}]}}, {"r": [{"key": "a.jpg"}]}, {"r": [{"key": "a.png"}]})):
            self.assertEqual(set_to("FilterPolicy", json.dumps(policy)), "ok")
            for body in (failing, passing):
                self.sns.publish(TopicArn=self.topic, Message=json.dumps(body))
            self.assertEqual(self.bodies(url), [json.dumps(passing)], policy)
        self.assertEqual(set_to("FilterPolicyScope", "MessageAttributes"), "InvalidParameter")
        for policy in ('{"a": [{"cidr": "10.0.0.0/8"}]}', '{"a": "x"}', '{"a": [{"numeric": [1]}]}', "[]"):
            self.assertEqual(set_to("FilterPolicy", policy), "InvalidParameter", policy)
        self.assertEqual((set_to("FilterPolicy", '{"n": [7]}'), set_to("FilterPolicyScope", "MessageAttributes")),
                         ("ok", "ok"))
        for number in "67":
            self.sns.publish(TopicArn=self.topic, Message=number, MessageAttributes={"n": text(number, "Number")})
        self.assertEqual(self.bodies(url), ["7"])

    def test_a_queue_whose_policy_allows_another_topic_gets_nothing(self):
        dead = self.queue("-dead")
        urls = [self.queue(suffix, Policy=allow({"Service": "sns.amazonaws.com"}, "sqs:SendMessage", "*",
                                                Condition={"ArnEquals": {"aws:SourceArn": self.topic + suffix}}))
                for suffix in ("", "-other")]
        for url in urls:
            self.subscribe(url, RawMessageDelivery="true",
                           RedrivePolicy=json.dumps({"deadLetterTargetArn": self.arn(dead)}))
        self.sns.publish(TopicArn=self.topic, Message="m")
        self.assertEqual([self.bodies(url) for url in (*urls, dead)], [["m"], [], ["m"]])

    def test_a_dead_http_subscriber_delays_no_other_and_loses_nothing(self):
        with Receiver() as dead, Receiver() as alive:
            for hook in (dead, alive):
                asked = self.sns.subscribe(TopicArn=self.topic, Protocol="http", Endpoint=hook.url)
                self.assertEqual(asked["SubscriptionArn"], "pending confirmation")
                link = hook.next().json()["SubscribeURL"]
                self.assertEqual((call("GET", link + "0")[0], call("GET", link)[0]), (400, 200))
            dead.status = 500
            dead.open.clear()
            for number in "012":
                self.sns.publish(TopicArn=self.topic, Message=number)
            posts = [alive.next() for _ in range(3)]
            self.assertEqual({(one.headers["x-amz-sns-message-type"], one.json()["Message"]) for one in posts},
                             {("Notification", number) for number in "012"})
            self.assertEqual(call("GET", posts[0].json()["UnsubscribeURL"])[0], 200)
            self.assertEqual(len(self.sns.list_subscriptions_by_topic(TopicArn=self.topic)["Subscriptions"]), 1)
            self.assertEqual(dead.next().status, 500)
            self.server.stop()
            dead.status = 200
            dead.open.set()
            self.server.start()
            taken = set()

            def all_taken():
                post = dead.next()
                taken.update([post.json()["Message"]] if post.status == 200 else [])
                return taken == set("012")
            wait_for(all_taken, 30, "every post")


if __name__ == "__main__":
    unittest.main()
