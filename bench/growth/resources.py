"""The kinds of resources that are counted, each with the calls that create, get and delete one."""

import abc
import json
import re
import time
import urllib.parse
import uuid
from typing import Any

from bench.common.documents import parse_json
from bench.common.processes import BenchError
from bench.object.aws_call import AwsCaller
from bench.object.scratch_server import ACCESS_KEY

VERSIONS = {"ec2": "2016-11-15", "iam": "2010-05-08", "sqs": "2012-11-05"}
SNAPSHOT_SECONDS_MAX = 60
SQS_BATCH = 10


def element(xml: str, name: str) -> str:
    found = re.search(f"<{name}>([^<]*)<", xml)
    if not found:
        raise BenchError(f"a response lacks {name}: {xml[:300]}")
    return found[1]


def new_name() -> str:
    return "n" + uuid.uuid4().hex[:16]


class Resources(abc.ABC):
    """Those of one kind, on one server."""

    count = 5000  # on the larger server
    count_on_ceph = 1000

    def __init__(self, server: Any) -> None:
        self.server = server

    @abc.abstractmethod
    def create(self) -> str:
        """Returns what get() and delete() take."""

    @abc.abstractmethod
    def get(self, name: str) -> None: ...

    @abc.abstractmethod
    def delete(self, name: str) -> None: ...

    def fill(self, count: int) -> None:
        for _ in range(count):
            self.create()

    def caller(self, service: str) -> AwsCaller:
        return AwsCaller(self.server.host, service, ACCESS_KEY, self.server.secret)

    def query(self, service: str, action: str, **parameters: str) -> str:
        body = urllib.parse.urlencode({"Action": action, "Version": VERSIONS[service], **parameters})
        return self.caller(service).call("POST", "/", body=body.encode(),
                                         more={"content-type": "application/x-www-form-urlencoded"}).decode()

    def control(self, method: str, path: str, **request: Any) -> Any:
        body = json.dumps(request).encode() if request else b""
        return parse_json(self.caller("s3").call(method, "/_strata/v1" + path, body=body))


class Volumes(Resources):
    count_on_ceph = 150

    def create(self) -> str:
        location = "host" if self.server.replicas else "ceph"
        return str(self.control("POST", "/volumes", name=new_name(), size_bytes=1 << 30, on=location)["name"])

    def get(self, name: str) -> None:
        self.control("GET", f"/volumes/{name}")

    def delete(self, name: str) -> None:
        self.control("DELETE", f"/volumes/{name}")


class Ec2Volumes(Resources):
    count_on_ceph = 150

    def create(self) -> str:
        return element(self.query("ec2", "CreateVolume", AvailabilityZone="us-east-1a", Size="1",
                                  ClientToken=new_name()), "volumeId")

    def get(self, name: str) -> None:
        element(self.query("ec2", "DescribeVolumes", **{"VolumeId.1": name}), "volumeId")

    def delete(self, name: str) -> None:
        self.query("ec2", "DeleteVolume", VolumeId=name)


class Ec2Snapshots(Resources):
    """Of one empty volume. Creating one includes waiting for it."""

    count_on_ceph = 50  # each takes about a second

    def __init__(self, server: Any) -> None:
        super().__init__(server)
        self.volume = Ec2Volumes(server).create()

    def state(self, name: str) -> str:
        return element(self.query("ec2", "DescribeSnapshots", **{"SnapshotId.1": name}), "status")

    def create(self) -> str:
        name = element(self.query("ec2", "CreateSnapshot", VolumeId=self.volume), "snapshotId")
        deadline = time.monotonic() + SNAPSHOT_SECONDS_MAX
        while (state := self.state(name)) != "completed":
            if state != "pending" or time.monotonic() > deadline:
                raise BenchError(f"the snapshot {name} is {state}")
            time.sleep(0.005)
        return name

    def get(self, name: str) -> None:
        self.state(name)

    def delete(self, name: str) -> None:
        self.query("ec2", "DeleteSnapshot", SnapshotId=name)


class Buckets(Resources):
    def create(self) -> str:
        name = new_name()
        self.caller("s3").call("PUT", f"/{name}")
        return name

    def get(self, name: str) -> None:
        self.caller("s3").call("HEAD", f"/{name}")

    def delete(self, name: str) -> None:
        self.caller("s3").call("DELETE", f"/{name}")


class Users(Resources):
    def create(self) -> str:
        return element(self.query("iam", "CreateUser", UserName=new_name()), "UserName")

    def get(self, name: str) -> None:
        self.query("iam", "GetUser", UserName=name)

    def delete(self, name: str) -> None:
        self.query("iam", "DeleteUser", UserName=name)


class Queues(Resources):
    def create(self) -> str:
        return element(self.query("sqs", "CreateQueue", QueueName=new_name()), "QueueUrl")

    def get(self, name: str) -> None:
        self.query("sqs", "GetQueueAttributes", QueueUrl=name, **{"AttributeName.1": "All"})

    def delete(self, name: str) -> None:
        self.query("sqs", "DeleteQueue", QueueUrl=name)


class HiddenMessages(Resources):
    """In one queue. Creating one sends and receives it; `get` reads the queue's counts."""

    count = 100_000
    count_on_ceph = 5000

    def __init__(self, server: Any) -> None:
        super().__init__(server)
        self.queue = Queues(server).create()

    def hide(self, count: int) -> str:
        entries = {f"SendMessageBatchRequestEntry.{number + 1}.{member}": f"m{number}"
                   for number in range(count) for member in ("Id", "MessageBody")}
        self.query("sqs", "SendMessageBatch", QueueUrl=self.queue, **entries)
        received = self.query("sqs", "ReceiveMessage", QueueUrl=self.queue, MaxNumberOfMessages=str(count),
                              VisibilityTimeout="36000")
        if received.count("<ReceiptHandle>") != count:
            raise BenchError(f"{count} messages were sent, and others received: {received[:300]}")
        return element(received, "ReceiptHandle")

    def fill(self, count: int) -> None:
        for done in range(0, count, SQS_BATCH):
            self.hide(min(SQS_BATCH, count - done))

    def create(self) -> str:
        return self.hide(1)

    def get(self, name: str) -> None:
        Queues(self.server).get(self.queue)

    def delete(self, name: str) -> None:
        self.query("sqs", "DeleteMessage", QueueUrl=self.queue, ReceiptHandle=name)


KINDS: dict[str, type[Resources]] = {
    "volumes": Volumes, "ec2-volumes": Ec2Volumes, "ec2-snapshots": Ec2Snapshots, "buckets": Buckets, "users": Users,
    "queues": Queues, "hidden-messages": HiddenMessages}
