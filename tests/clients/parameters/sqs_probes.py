"""The probes of SQS's parameters, for its JSON and query protocols."""

import functools
import json
import time

from parameters.queue_scene import ACCOUNT, OTHER_ACCOUNT, TEXT, TRACE, Scene, deny

WAIT_SECONDS = 2


class SqsScene(Scene):
    no_queue, bad_value = "QueueDoesNotExist", "InvalidParameterValueException"

    def request(self, operation, members, headers):
        return self.as_json(operation, members, headers)

    def send(self, operation, members, headers):
        begun = time.monotonic()
        result = self.request(operation, members, headers)
        self.waited = time.monotonic() - begun >= WAIT_SECONDS
        return result

    def add(self, body="m"):
        return self.sqs("SendMessage", QueueUrl=self.name, MessageBody=body, MessageAttributes={"k": TEXT})

    @functools.cached_property
    def filled(self):
        queue = self.queue
        self.add("first")
        self.add("second")
        return queue

    @functools.cached_property
    def handles(self):
        return [one["ReceiptHandle"] for one in self.messages(self.filled)]

    def redrive_to(self, queue):
        return json.dumps({"deadLetterTargetArn": self.arn(queue), "maxReceiveCount": 1})

    @functools.cached_property
    def dead_letters(self):
        for suffix in "-a", "-b":
            self.new_queue(suffix, RedrivePolicy=self.redrive_to(self.queue))
        return self.queue

    def start_move(self, **more):
        return self.sqs("StartMessageMoveTask", SourceArn=self.arn(self.dead_letters), **more)["TaskHandle"]

    def slow_move(self):
        for _ in range(3):
            self.sqs("SendMessageBatch", QueueUrl=self.queue,
                     Entries=[{"Id": str(number), "MessageBody": "m"} for number in range(10)])
        return self.start_move(DestinationArn=self.arn(self.other_queue), MaxNumberOfMessagesPerSecond=1)

    def usual(self, operation):
        match operation:
            case "CreateQueue":
                return {"QueueName": self.name}
            case "GetQueueUrl":
                return {"QueueName": self.queue}
            case "ListQueues":
                return {"QueueNamePrefix": self.dead_letters}
            case "ListDeadLetterSourceQueues":
                return {"QueueUrl": self.dead_letters}
            case "ReceiveMessage":
                return {"QueueUrl": self.filled}
            case "StartMessageMoveTask" | "ListMessageMoveTasks":
                self.start_move()
                self.start_move()
                return {"SourceArn": self.arn(self.queue)}
            case "CancelMessageMoveTask":
                return {"TaskHandle": self.slow_move()}
        members = self.usual_for_queue(operation.removesuffix("Batch"))
        if operation.endswith("Batch"):
            members = {"Entries": [{"Id": "a", **members}]}
        return {"QueueUrl": self.queue, **members}

    def usual_for_queue(self, operation):
        grant = {"AWSAccountIds": [ACCOUNT], "Actions": ["SendMessage"]}
        match operation:
            case "SendMessage":
                return {"MessageBody": "m"}
            case "DeleteMessage":
                return {"ReceiptHandle": self.handles[0]}
            case "ChangeMessageVisibility":
                return {"ReceiptHandle": self.handles[0], "VisibilityTimeout": 0}
            case "AddPermission":
                return {"Label": "a", **grant}
            case "RemovePermission":
                for label in "ab":
                    self.sqs("AddPermission", QueueUrl=self.queue, Label=label, **grant)
                return {"Label": "a"}
            case "UntagQueue":
                self.sqs("TagQueue", QueueUrl=self.queue, Tags={"k": "v"})
        return {}

    def attribute(self, name):
        return self.sqs("GetQueueAttributes", QueueUrl=self.name, AttributeNames=[name])

    def state(self, operation):
        if "Permission" in operation:
            return self.attribute("Policy")
        if operation == "StartMessageMoveTask":
            return self.sqs("ListMessageMoveTasks", SourceArn=self.arn(self.name))
        return self.messages() if "Message" in operation else self.sqs("ListQueueTags", QueueUrl=self.name)

    def messages_left(self):
        for handle in self.handles:
            self.sqs("ChangeMessageVisibility", QueueUrl=self.name, ReceiptHandle=handle, VisibilityTimeout=0)
        return self.messages()

    def late_delivery(self):
        self.add()
        self.test.control("POST", "clock", {"advance": 61})
        return self.messages()

    def delivery(self):
        """What becomes of a message in three receives, of which the first does not hide it."""
        error = self.add("m" * 2000).get("error")
        return error, len(self.messages(VisibilityTimeout=0)), len(self.messages()), len(self.messages())

    def receive_waits(self):
        self.send("ReceiveMessage", {"QueueUrl": self.name}, {})
        return self.waited

    def wait_on_nothing(self):
        self.messages()
        return WAIT_SECONDS

    def takes_dead_letters(self):
        return self.sqs("SetQueueAttributes", QueueUrl=self.other_queue,
                        Attributes={"RedrivePolicy": self.redrive_to(self.name)})

    def token(self, operation):
        return self.sqs(operation, **self.usual(operation), MaxResults=1)["NextToken"]


def in_query_protocol(operation, members):
    """Lists and maps have singular names there, and a map is a list of pairs."""
    out = {}
    for name, value in members.items():
        if name == "Entries":
            out[operation + "RequestEntry"] = [in_query_protocol(operation, one) for one in value]
        elif name.lower() == "tags":
            out["Tag"] = [{"Key": key, "Value": one} for key, one in value.items()]
        elif isinstance(value, dict):
            out[name[:-1]] = [{"Name": key, "Value": one} for key, one in value.items()]
        elif isinstance(value, list):
            out["ActionName" if name == "Actions" else name[:-1]] = value
        else:
            out[name] = value
    return out


class SqsQueryScene(SqsScene):
    no_queue, bad_value = "AWS.SimpleQueueService.NonExistentQueue", "InvalidParameterValue"

    def request(self, operation, members, headers):
        return self.as_form("sqs", operation, in_query_protocol(operation, members), headers)


# The value of each member, or the value and how to see its effect.
MEMBERS = {
    "CreateQueue": {"QueueName": lambda scene: scene.name + "-b", "tags": {"k": "v"}, "Tags": {"k": "v"}},
    "GetQueueUrl": {"QueueName": lambda scene: scene.other_queue, TRACE: "Root=1", "header:x-amz-user-agent": "sdk"},
    "GetQueueAttributes": {"AttributeNames": ["DelaySeconds"]},
    "ListQueues": {"QueueNamePrefix": lambda scene: scene.name + "-a", "MaxResults": 1,
                   "NextToken": lambda scene: scene.token("ListQueues")},
    "ListDeadLetterSourceQueues": {"MaxResults": 1,
                                   "NextToken": lambda scene: scene.token("ListDeadLetterSourceQueues")},
    "AddPermission": {"Label": "b", "AWSAccountIds": [OTHER_ACCOUNT], "Actions": ["DeleteMessage"]},
    "RemovePermission": {"Label": "b"},
    "TagQueue": {"Tags": {"k": "v"}},
    "UntagQueue": {"TagKeys": ["k"]},
    "SendMessage": {name: (value, SqsScene.messages) for name, value in {
        "MessageBody": "other", "DelaySeconds": 900, "MessageAttributes": {"k": TEXT}, "MessageGroupId": "g",
        "MessageSystemAttributes": {"AWSTraceHeader": TEXT}, "MessageDeduplicationId": "d", TRACE: "Root=1"}.items()},
    "ReceiveMessage": {"AttributeNames": ["SenderId"], "MessageSystemAttributeNames": ["SenderId"],
                       "MessageAttributeNames": ["k"], "MaxNumberOfMessages": 2, "VisibilityTimeout": 0,
                       "WaitTimeSeconds": (SqsScene.wait_on_nothing, lambda scene: scene.waited),
                       "ReceiveRequestAttemptId": "a"},
    "DeleteMessage": {"ReceiptHandle": (lambda scene: scene.handles[1], SqsScene.messages_left)},
    "ChangeMessageVisibility": {"ReceiptHandle": lambda scene: scene.handles[1], "VisibilityTimeout": 900},
    "StartMessageMoveTask": {"DestinationArn": lambda scene: scene.arn(scene.other_queue),
                             "MaxNumberOfMessagesPerSecond": 5},
    "ListMessageMoveTasks": {"SourceArn": lambda scene: scene.arn(scene.other_queue), "MaxResults": 2},
}
ATTRIBUTES = {
    "DelaySeconds": "60", "MaximumMessageSize": "1024", "VisibilityTimeout": "0",
    "MessageRetentionPeriod": ("60", SqsScene.late_delivery),
    "KmsMasterKeyId": "alias/missing", "KmsDataKeyReusePeriodSeconds": "60", "Policy": deny("sqs:SendMessage"),
    "RedrivePolicy": lambda scene: scene.redrive_to(scene.other_queue),
    "RedriveAllowPolicy": ('{"redrivePermission": "denyAll"}', SqsScene.takes_dead_letters),
    "ReceiveMessageWaitTimeSeconds": (str(WAIT_SECONDS), SqsScene.receive_waits),
    # queue_messages_test.py looks at the drives.
    "SqsManagedSseEnabled": ("false", lambda scene: scene.attribute("SqsManagedSseEnabled")),
    "FifoQueue": "true", "ContentBasedDeduplication": "true", "DeduplicationScope": "queue",
    "FifoThroughputLimit": "perQueue",
}


def probes(test, scene):
    probe = functools.partial(scene.probe, test)
    for operation, entries in test.table.operations.items():
        if "body:QueueUrl" in entries:
            yield probe(operation, "QueueUrl", "missing", error=scene.no_queue)
        is_batch = operation.endswith("Batch")
        if is_batch:
            yield probe(operation, "Entries.Id", "b")
        for name, row in MEMBERS.get(operation.removesuffix("Batch"), {}).items():
            name = "Entries." + name if is_batch and name != TRACE else name
            yield probe(operation, name, *(row if isinstance(row, tuple) else (row,)))
    for operation in "CreateQueue", "SetQueueAttributes":
        for name, row in ATTRIBUTES.items():
            yield probe(operation, "Attributes." + name, *(row if isinstance(row, tuple) else (row, scene.delivery)))
    yield probe("GetQueueUrl", "QueueOwnerAWSAccountId", OTHER_ACCOUNT, error="AccessDenied")
    yield probe("StartMessageMoveTask", "SourceArn", lambda one: one.arn("missing"), error="ResourceNotFoundException")
    yield probe("CancelMessageMoveTask", "TaskHandle", "other", error=scene.bad_value)
