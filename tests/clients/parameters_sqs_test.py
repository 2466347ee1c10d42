"""SQS's table of parameters agrees with botocore and with the server, in the JSON and query protocols."""

import unittest

from emulated import Emulated
from parameters import aws_model, sqs_probes
from parameters.queue_scene import TEXT, TRACE, QueueTableCheck, post

READ_ONLY = {"ApproximateNumberOfMessages", "ApproximateNumberOfMessagesDelayed", "CreatedTimestamp",
             "ApproximateNumberOfMessagesNotVisible", "LastModifiedTimestamp", "QueueArn"}


class Json(QueueTableCheck, Emulated):
    api = "sqs"
    scene = sqs_probes.SqsScene

    def names_in(self, shape):
        return set(self.aws("sqs").meta.service_model.shape_for(shape).enum) - {"All"}

    def described(self):
        described = aws_model.described("sqs")
        attributes = {"body:Attributes." + name for name in self.names_in("QueueAttributeName") - READ_ONLY}
        for operation in "CreateQueue", "SetQueueAttributes":
            described[operation] = set(described[operation]) - {"body:Attributes"} | attributes
        return described

    def probes(self):
        return sqs_probes.probes(self, self.scene)

    def test_every_attribute_of_a_queue_can_be_asked_for(self):
        scene = self.scene(self)
        names = sorted(self.names_in("QueueAttributeName"))
        result = scene.send("GetQueueAttributes", {"QueueUrl": scene.queue, "AttributeNames": names}, {})
        self.assertEqual([name for name in READ_ONLY if name not in result], [])

    def test_every_attribute_of_a_message_can_be_asked_for(self):
        scene = self.scene(self)
        queue = scene.new_queue("", VisibilityTimeout="0", RedrivePolicy=scene.redrive_to(scene.other_queue))
        scene.send("SendMessage", {"QueueUrl": queue, "MessageBody": "m", "MessageGroupId": "g"},
                   {"x-amzn-trace-id": "Root=1"})
        self.assertEqual([len(scene.messages()) for _ in range(2)], [1, 0])
        names = sorted(self.names_in("MessageSystemAttributeName"))
        result = scene.send("ReceiveMessage", {"QueueUrl": scene.other_queue, "MessageSystemAttributeNames": names}, {})
        of_fifo_queues = ["MessageDeduplicationId", "SequenceNumber"]
        self.assertEqual([name for name in names if name not in result], of_fifo_queues)

    def test_what_has_no_effect_is_reported(self):
        scene = self.scene(self)
        again, message = {"QueueName": scene.queue}, {"QueueUrl": scene.queue, "MessageBody": "m"}
        for name, operation, members in (
                ("Colour", "SendMessage", {**message, "Colour": "red"}),
                ("Entries.Colour", "SendMessageBatch",
                 {"QueueUrl": scene.queue, "Entries": [{"Id": "a", "MessageBody": "m", "Colour": "red"}]}),
                ("MessageAttributes.BinaryValue", "SendMessage",
                 {**message, "MessageAttributes": {"k": {**TEXT, "BinaryValue": "AA=="}}}),
                ("Tags", "CreateQueue", {**again, "Tags": {"k": "v"}}),
                ("Attributes.SqsManagedSseEnabled", "CreateQueue",
                 {**again, "Attributes": {"SqsManagedSseEnabled": "false"}})):
            self.assertEqual(self.ignored(scene.send, operation, members, {}), ["body:" + name])
        self.assertEqual(self.ignored(scene.send, "SendMessage", message, {"x-amzn-trace-id": "x" * 5000}), [TRACE])


class Query(Json):
    scene = sqs_probes.SqsQueryScene

    def test_a_query_beside_a_form_is_reported(self):
        self.assertEqual(self.ignored(post, self.line, "sqs", "Action=ListQueues", {}, {"QueueNamePrefix": "a"}),
                         ["query:QueueNamePrefix"])

    def test_a_list_of_one_needs_no_number(self):
        scene = self.scene(self)
        self.assertEqual(self.ignored(scene.send, "UntagQueue", {**scene.usual("UntagQueue"), "TagKey": "k"}, {}), [])
        self.assertEqual(scene.state("UntagQueue"), {})
        members = {"QueueUrl": scene.filled, "MessageSystemAttributeName": "SenderId"}
        self.assertIn("SenderId", scene.send("ReceiveMessage", members, {}))


if __name__ == "__main__":
    unittest.main()
