"""SNS's table of parameters agrees with botocore and with the server."""

import re
import unittest

from emulated import Emulated
from parameters import aws_model, sns_probes
from parameters.queue_scene import QueueTableCheck
from plain_http import Request
from webhook_receiver import Receiver

# Only the model's documentation names the attributes, in lists that also have these values.
LISTED = re.compile(r"<li> *<p> *<code>(\w+)</code> *[–-]")
VALUES = {"Topic", "MessageGroup", "MessageBody", "Completed", "Failed", "Pending"}


class Sns(QueueTableCheck, Emulated):
    api = "sns"

    def setUp(self):
        super().setUp()
        self.hook = self.enterContext(Receiver())

    def described(self):
        described, model = aws_model.described("sns"), self.aws("sns").meta.service_model
        for operation in "CreateTopic", "SetTopicAttributes", "Subscribe", "SetSubscriptionAttributes":
            members = model.operation_model(operation).input_shape.members
            names = set(LISTED.findall((members.get("Attributes") or members["AttributeName"]).documentation)) - VALUES
            self.assertIn("DeliveryPolicy", names)
            described[operation] = {*described[operation], *("body:Attributes." + name for name in names)}
        return described

    def probes(self):
        return sns_probes.probes(self)

    def test_what_has_no_effect_is_reported(self):
        scene = sns_probes.SnsScene(self)
        message = {"TopicArn": scene.topic, "Message": "m"}
        for name, operation, members in (("Colour", "Publish", {**message, "Colour": "red"}),
                                         ("TargetArn", "Publish", {**message, "TargetArn": scene.topic + "-other"}),
                                         ("Tags", "CreateTopic", scene.usual("CreateTopic"))):
            self.assertEqual(self.ignored(scene.send, operation, members), ["body:" + name])
        unsigned = {"Action": "ConfirmSubscription", **scene.usual("ConfirmSubscription"),
                    "AuthenticateOnUnsubscribe": "true"}
        self.assertEqual(self.ignored(self.line.send, Request("GET", "/", unsigned)),
                         ["body:AuthenticateOnUnsubscribe"])


if __name__ == "__main__":
    unittest.main()
