"""What the probes of SQS and SNS share: plain calls, and a scene that is new for each run."""

import functools
import json
import re
import uuid

from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from parameters.check import Failure, Probe, TableCheck
from plain_http import OWNER, Line, Request, encoded

ACCOUNT, OTHER_ACCOUNT = "111111111111", "222222222222"
TEXT = {"DataType": "String", "StringValue": "v"}
TRACE = "header:x-amzn-trace-id"
# Ids, times, receipt handles and tokens, and the handles of move tasks.
VARYING = re.compile(r"[0-9a-f]{8}-[-0-9a-f]{27}|\b\d{13}\b|[0-9a-f]{64,}|eyJ[\w+/=]+|<RequestId>[^<]*")


def deny(action):
    return json.dumps({"Statement": [{"Effect": "Deny", "Principal": "*", "Action": action, "Resource": "*"}]})


def flattened(value, path=()):
    """The fields of a form."""
    if not isinstance(value, (dict, list)):
        yield ".".join(path), value
        return
    for name, member in value.items() if isinstance(value, dict) else enumerate(value, 1):
        yield from flattened(member, (*path, str(name)))


def post(line, service, body, headers, query=()):
    """The text of the response. The failure of a batch's entry counts as that of the call."""
    request = AWSRequest("POST", f"http://{line.host}/", headers, body, dict(query))
    SigV4Auth(Credentials(*OWNER), service, "us-east-1").add_auth(request)
    answer = line.send(Request("POST", "/", dict(query), dict(request.headers), body.encode()))
    text = answer.body.decode()
    code = re.search(r'(?:<Code>|"Code":"|sqs#)([\w.]+)', text)
    return Failure(answer.status, code[1], text) if code else text


class Scene:
    """Resources are made at their first use. A subclass has usual(), send() and state()."""

    def __init__(self, test):
        self.test, self.name = test, "q" + uuid.uuid4().hex[:12]

    def as_json(self, operation, members, headers=()):
        headers = {"X-Amz-Target": "AmazonSQS." + operation, **dict(headers)}
        return post(self.test.line, "sqs", json.dumps(members), headers)

    def as_form(self, service, operation, members, headers=()):
        return post(self.test.line, service, encoded(flattened({"Action": operation, **members})), dict(headers))

    def sqs(self, operation, **members):
        result = self.as_json(operation, members)
        return {"error": result.code} if isinstance(result, Failure) else json.loads(result)

    def arn(self, name, service="sqs"):
        return f"arn:aws:{service}:us-east-1:{ACCOUNT}:{name}"

    def new_queue(self, suffix, **attributes):
        self.test.assertIn("QueueUrl", self.sqs("CreateQueue", QueueName=self.name + suffix, Attributes=attributes))
        return self.name + suffix

    @functools.cached_property
    def queue(self):
        return self.new_queue("")

    @functools.cached_property
    def other_queue(self):
        return self.new_queue("-other")

    def messages(self, queue=None, **more):
        result = self.sqs("ReceiveMessage", QueueUrl=queue or self.name, MaxNumberOfMessages=10, **more,
                          AttributeNames=["MessageGroupId", "AWSTraceHeader"], MessageAttributeNames=["All"])
        return result.get("Messages", [])

    def put(self, operation, members, name, value):
        """Sets a member. In a list, that of the first item."""
        *parents, last = name.split(".")
        for parent in parents:
            members = members.setdefault(parent, {})
            members = members[0] if isinstance(members, list) else members
        members[last] = value

    def run(self, operation, name, value, look):
        members, headers = self.usual(operation), {}
        place, _, name = name.partition(":")
        value = value(self) if callable(value) else value
        if value is not None and place == "header":
            headers[name] = value
        elif value is not None:
            self.put(operation, members, name, value)
        result = self.send(operation, members, headers)
        if isinstance(result, Failure):
            return result
        self.result = result
        seen = look(self) if look else (result, self.state(operation))
        return VARYING.sub("*", repr(seen).replace(self.name, "NAME"))

    @classmethod
    def probe(cls, test, operation, name, value, look=None, **more):
        """Changes one parameter of the operation's usual call. `value` may be a function of the scene, as `look` is,
        which returns the result in place of the response and the scene's state."""
        name = name if ":" in name else "body:" + name
        return Probe(operation, name, lambda given: cls(test).run(operation, name, given, look), value, **more)


class QueueTableCheck(TableCheck):
    arguments = ("--account", ACCOUNT)

    def setUp(self):
        super().setUp()
        self.line = self.enterContext(Line(self.server.s3_address))

    def ignored(self, function, *arguments, **members):
        """What the server reports of a call, which must succeed."""
        self.control("DELETE", "requests")
        function(*arguments, **members)
        [call] = self.control("POST", "requests/find", {"api": self.api})["requests"]
        self.assertEqual(call["status"], 200, call)
        return call.get("ignored", [])
