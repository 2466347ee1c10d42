"""The probes of SNS's parameters."""

import functools
import json
import re

from parameters.check import Failure
from parameters.queue_scene import ACCOUNT, OTHER_ACCOUNT, TEXT, TRACE, Scene, deny
from plain_http import Request

ENTRIES = "PublishBatchRequestEntries"
PAGE = 100


def wrapped(members):
    """Lists and maps as SNS's forms have them."""
    out = dict(members)
    for name, value in members.items():
        if isinstance(value, list):
            out[name] = {"member": [wrapped(one) if isinstance(one, dict) else one for one in value]}
        elif isinstance(value, dict):
            names = ("key", "value") if name == "Attributes" else ("Name", "Value")
            out[name] = {"entry": [dict(zip(names, pair)) for pair in value.items()]}
    return out


def element(name, xml):
    return re.search(f"<{name}>(.*?)</", xml)[1]


class SnsScene(Scene):
    def send(self, operation, members, headers=()):
        return self.as_form("sns", operation, wrapped(members), headers)

    def sns(self, operation, **members):
        result = self.send(operation, members)
        return result.code if isinstance(result, Failure) else result

    def put(self, operation, members, name, value):
        if operation.startswith("Set") and name.startswith("Attributes."):
            members.update(AttributeName=name.partition(".")[2], AttributeValue=value)
        else:
            super().put(operation, members, name, value)

    @functools.cached_property
    def topic(self):
        return element("TopicArn", self.sns("CreateTopic", Name=self.name))

    def subscribe(self, queue):
        made = self.sns("Subscribe", TopicArn=self.topic, Protocol="sqs", Endpoint=self.arn(queue))
        return element("SubscriptionArn", made)

    @functools.cached_property
    def subscription(self):
        return self.subscribe(self.queue)

    def confirmation_token(self):
        self.sns("Subscribe", TopicArn=self.topic, Protocol="http", Endpoint=self.test.hook.url)
        while (post := self.test.hook.next().json())["TopicArn"] != self.topic:
            pass
        return post["Token"]

    def usual(self, operation):
        tags = [{"Key": "k", "Value": "v"}]
        match operation:
            case "CreateTopic":
                return {"Name": self.name, "Tags": tags}
            case "ListTopics" | "ListSubscriptions":
                self.fill_a_page()
                return {}
            case "TagResource":
                return {"ResourceArn": self.topic, "Tags": tags}
            case "UntagResource" | "ListTagsForResource":
                self.sns("TagResource", ResourceArn=self.topic, Tags=tags)
                return {"ResourceArn": self.topic}
            case "GetSubscriptionAttributes" | "Unsubscribe":
                return {"SubscriptionArn": self.subscription}
            case "SetSubscriptionAttributes":
                return {"SubscriptionArn": self.subscription, "AttributeName": "FilterPolicy", "AttributeValue": "{}"}
        return {"TopicArn": self.topic, **self.usual_for_topic(operation)}

    def usual_for_topic(self, operation):
        grant = {"AWSAccountId": [ACCOUNT], "ActionName": ["Publish"]}
        match operation:
            case "SetTopicAttributes":
                return {"AttributeName": "DisplayName", "AttributeValue": "2"}
            case "AddPermission":
                return {"Label": "a", **grant}
            case "RemovePermission":
                self.sns("AddPermission", TopicArn=self.topic, Label="a", **grant)
                return {"Label": "a"}
            case "Subscribe":
                return {"Protocol": "sqs", "Endpoint": self.arn(self.queue)}
            case "ConfirmSubscription":
                return {"Token": self.confirmation_token()}
            case "Publish" | "PublishBatch":
                self.subscribe(self.queue)
                message = {"Message": '{"default": "m"}'}
                return message if operation == "Publish" else {ENTRIES: [{"Id": "a", **message}]}
        return {}

    def fill_a_page(self):
        if "NextToken" not in self.sns("ListTopics"):
            for number in range(PAGE + 1):
                self.sns("CreateTopic", Name=f"page-{number}")

    def attributes(self):
        return self.sns("GetTopicAttributes", TopicArn=self.topic)

    def tags(self):
        return self.sns("ListTagsForResource", ResourceArn=self.topic)

    def received(self):
        """The queue's messages, without what differs in each envelope."""
        return [(re.sub(r'"(Timestamp|Signature)":"[^"]*"', "", one["Body"]), one.get("Attributes"))
                for one in self.messages()]

    def state(self, operation):
        if operation.startswith("Publish"):
            return self.received()
        return None if operation.startswith(("List", "Get")) else self.attributes()

    def publish(self):
        return self.sns("Publish", TopicArn=self.topic, Message=json.dumps({"k": "v", "more": "m" * 2000}))

    def delivery(self):
        return self.subscription, self.publish(), self.received()

    def filtered_delivery(self):
        self.sns("SetSubscriptionAttributes", SubscriptionArn=self.subscription, AttributeName="FilterPolicy",
                 AttributeValue='{"k": ["v"]}')
        return self.delivery()

    def dead_letters(self):
        queue = self.other_queue
        self.sqs("DeleteQueue", QueueUrl=self.queue)
        self.publish()
        return len(self.messages(queue))

    def follow_unsubscribe_link(self):
        query = {"Action": "Unsubscribe", "SubscriptionArn": element("SubscriptionArn", self.result)}
        return self.test.line.send(Request("GET", "/", query)).status


class HttpSubscriber(SnsScene):
    def usual_for_topic(self, operation):
        return {"Protocol": "http", "Endpoint": self.test.hook.url}


class WithoutTopicArn(SnsScene):
    def usual(self, operation):
        return self.usual_for_topic(operation)


def subscriptions(scene):
    return scene.sns("ListSubscriptionsByTopic", TopicArn=scene.topic)


def missing_topic(scene):
    return scene.arn("missing", "sns")


# The value of each member, or the value and how to see its effect.
TAGS = {"Tags.Key": ("other", SnsScene.tags), "Tags.Value": ("other", SnsScene.tags)}
MEMBERS = {
    "CreateTopic": {"Name": lambda scene: scene.name + "-b", "Attributes": {"DisplayName": "d"},
                    "DataProtectionPolicy": "{}", **TAGS},
    "DeleteTopic": {"TopicArn": missing_topic},
    "GetTopicAttributes": {TRACE: "Root=1", "header:x-amz-user-agent": "sdk"},
    "SetTopicAttributes": {"AttributeName": "SignatureVersion", "AttributeValue": "other"},
    "ListTopics": {"NextToken": lambda scene: element("NextToken", scene.sns("ListTopics"))},
    "ListSubscriptions": {"NextToken": lambda scene: element("NextToken", scene.sns("ListSubscriptions"))},
    "ListSubscriptionsByTopic": {"NextToken": "00"},
    "AddPermission": {"Label": "b", "AWSAccountId": [OTHER_ACCOUNT], "ActionName": ["Subscribe"]},
    "RemovePermission": {"Label": "b"},
    "TagResource": TAGS,
    "UntagResource": {"TagKeys": (["k"], SnsScene.tags)},
    "Subscribe": {"Endpoint": (lambda scene: scene.arn(scene.other_queue), subscriptions),
                  "Attributes": ({"RawMessageDelivery": "true"}, SnsScene.delivery)},
    "ConfirmSubscription": {"AuthenticateOnUnsubscribe": ("true", SnsScene.follow_unsubscribe_link)},
    "Unsubscribe": {"SubscriptionArn": (lambda scene: scene.topic + ":other", subscriptions)},
    "GetSubscriptionAttributes": {"SubscriptionArn": lambda scene: scene.subscribe(scene.other_queue)},
    "SetSubscriptionAttributes": {"AttributeValue": ('{"k": ["v"]}', SnsScene.delivery)},
    "Publish": {"PhoneNumber": "+15555550100", TRACE: "Root=1"},
    "PublishBatch": {ENTRIES + ".Id": "b", TRACE: "Root=1"},
}
MESSAGE = {"Message": "other", "Subject": "s", "MessageStructure": "json", "MessageAttributes": {"k": TEXT},
           "MessageGroupId": "g", "MessageDeduplicationId": "d"}
ROLE = f"arn:aws:iam::{ACCOUNT}:role/sns"
TOPIC_ATTRIBUTES = {
    "DisplayName": ("d", SnsScene.attributes), "KmsMasterKeyId": "alias/missing", "MaximumMessageSize": "1024",
    "Policy": deny("sns:Publish"), "SignatureVersion": "2", "ArchivePolicy": '{"MessageRetentionPeriod": "1"}',
    "ContentBasedDeduplication": "true", "DeliveryPolicy": '{"http": {}}', "FifoThroughputScope": "Topic",
    "FifoTopic": "true", "TracingConfig": "Active",
    **{protocol + name: value for protocol in ("Application", "Firehose", "HTTP", "Lambda", "SQS") for name, value in
       {"FailureFeedbackRoleArn": ROLE, "SuccessFeedbackRoleArn": ROLE, "SuccessFeedbackSampleRate": "50"}.items()},
}
SUBSCRIPTION_ATTRIBUTES = {
    "FilterPolicy": '{"k": ["v"]}', "FilterPolicyScope": ("MessageBody", SnsScene.filtered_delivery),
    "RawMessageDelivery": "true", "DeliveryPolicy": '{"throttlePolicy": {}}', "SubscriptionRoleArn": ROLE,
    "ReplayPolicy": '{"PointType": "Timestamp"}', "ReplayStatus": "Pending",
    "RedrivePolicy": (lambda scene: json.dumps({"deadLetterTargetArn": scene.arn(scene.other_queue)}),
                      SnsScene.dead_letters),
}


def probes(test):
    probe = functools.partial(SnsScene.probe, test)
    for operation, entries in test.table.operations.items():
        for name, error in ("body:TopicArn", "NotFound"), ("body:ResourceArn", "ResourceNotFound"):
            if name in entries and operation != "DeleteTopic":
                yield probe(operation, name, missing_topic, error=error)
        for name, row in MEMBERS.get(operation, {}).items():
            yield probe(operation, name, *(row if isinstance(row, tuple) else (row,)))
    for name, value in MESSAGE.items():
        yield probe("Publish", name, value)
        yield probe("PublishBatch", f"{ENTRIES}.{name}", value)
    for operation in "CreateTopic", "SetTopicAttributes", "Subscribe", "SetSubscriptionAttributes":
        for name, row in (TOPIC_ATTRIBUTES if "Topic" in operation else SUBSCRIPTION_ATTRIBUTES).items():
            yield probe(operation, "Attributes." + name, *(row if isinstance(row, tuple) else (row, SnsScene.delivery)))
    yield probe("Subscribe", "Protocol", "http", error="InvalidParameter")
    yield probe("ConfirmSubscription", "Token", "other", error="InvalidParameter")
    yield probe("SetSubscriptionAttributes", "AttributeName", "RawMessageDelivery", error="InvalidParameter")
    yield probe("SetSubscriptionAttributes", "SubscriptionArn", lambda scene: scene.topic + ":other", error="NotFound")
    yield HttpSubscriber.probe(test, "Subscribe", "ReturnSubscriptionArn", "true")
    yield WithoutTopicArn.probe(test, "Publish", "TargetArn", lambda scene: scene.topic)
