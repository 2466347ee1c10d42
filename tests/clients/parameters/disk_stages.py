"""Plain clients of EC2, the EBS direct API and Compute Engine, with recipes for the resources of their scenes."""

import base64
import hashlib
import json
import re

from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials

from parameters import google_model
from parameters.check import Failure
from parameters.scenes import Stage, by_place
from plain_http import OWNER, Request, encoded
from strata_server import wait_for

EC2_ID = r"\b(?:vol|snap|ami|i|r|import-snap|export-ami)-[0-9a-f]{17}\b"
VOLUME = "CreateVolume AvailabilityZone=us-east-1a Size=1"
DISK, SECOND_DISK = "BlockDeviceMapping.1", "BlockDeviceMapping.2"
IMAGE = f"RegisterImage Name={{name}} {DISK}.DeviceName=/dev/sda1 {DISK}.Ebs.SnapshotId={{snapshot}}"
LAUNCH = "RunInstances ImageId={image} MinCount=1 MaxCount=1"
IMPORT = "ImportSnapshot DiskContainer.UserBucket.S3Bucket=box DiskContainer.UserBucket.S3Key=a.raw"
EXPORT = "ExportImage ImageId={image} DiskImageFormat=VMDK S3ExportLocation.S3Bucket=box"
COPY = "CopySnapshot SourceRegion=us-east-1 SourceSnapshotId={snapshot}"
FRIEND = "111122223333"


def send_signed(line, service, request):
    signed = AWSRequest(request.method, f"http://{line.host}{request.target()}", request.headers, request.body)
    SigV4Auth(Credentials(*OWNER), service, "us-east-1").add_auth(signed)
    return line.send(request.having(headers=signed.headers.items()))


def elements(name, text):
    return re.findall(f"<{name}>([^<]*)<", text)


class Ec2Stage(Stage):
    recipes = {
        "volume": [VOLUME],
        "grown": [VOLUME, "ModifyVolume VolumeId={made} Size=2",
                  "CreateTags ResourceId.1={made} Tag.1.Key=a Tag.1.Value=1 Tag.2.Key=b Tag.2.Value=2"],
        "attached": [VOLUME, "AttachVolume VolumeId={made} InstanceId={new_machine} Device=/dev/sdf"],
        "data": [VOLUME, "AttachVolume VolumeId={made} InstanceId={instance} Device=/dev/sdf",
                 "CreateTags ResourceId.1={made} Tag.1.Key=a"],
        "snapshot": ["CreateSnapshot VolumeId={volume}"],
        "copy": [COPY],
        "public": [COPY, f"ModifySnapshotAttribute SnapshotId={{made}} OperationType=add UserId.1={FRIEND} "
                         "UserGroup.1=all"],
        "archived": [COPY, "ModifySnapshotTier SnapshotId={made}"],
        "fast": [COPY, "EnableFastSnapshotRestores SourceSnapshotId.1={made} AvailabilityZone.1=us-east-1b"],
        "image": [IMAGE],
        "machine": ["RegisterInstance Name={name}"],
        "instance": [LAUNCH],
        "stopped": [LAUNCH, "StopInstances InstanceId.1={made}"],
        "import": [IMPORT],
        "export": [EXPORT],
    }
    WAITS = {"snap": "DescribeSnapshots SnapshotId", "ami": "DescribeImages ImageId",
             "import-snap": "DescribeImportSnapshotTasks ImportTaskId", "vol": "DescribeVolumes VolumeId",
             "export-ami": "DescribeExportImageTasks ExportImageTaskId"}
    PASSING = (r"<(requestId|\w+Time|creationDate|progress|fullSnapshotSizeInBytes|diskImageSize)>[^<]*</\1>"
               r"|(?<=<status>)(pending|completed|creating|available)|(?<=<state>)(pending|completed)")

    def __init__(self, line):
        super().__init__()
        self.line = line

    def send(self, operation, fields):
        query, headers, form = by_place(fields)
        body = encoded({"Action": operation, "Version": "2016-11-15", **form}.items()).encode()
        headers["Content-Type"] = "application/x-www-form-urlencoded"
        answer = send_signed(self.line, "ec2", Request("POST", "/", query, headers, body))
        text = answer.body.decode()
        if answer.status != 200:
            return Failure(answer.status, elements("Code", text)[0], text)
        if operation.startswith(("Copy", "CreateImage", "CreateSnapshot", "Export", "Import")):
            for made in set(re.findall(EC2_ID, text)) - set(self.shared.values()):
                self.wait(made)
        return text

    def wait(self, made):
        call = f"{self.WAITS[made.rpartition('-')[0]]}.1={made}"
        wait_for(lambda: not re.search(">(pending|active|creating)<", self.call(call)), 60, made)

    def make(self, kind):
        if kind.startswith("Describe"):  # the token of that list's second page
            return elements("nextToken", self.call(f"{kind} MaxResults={1 if 'Types' in kind else 5}"))[0]
        return super().make(kind)

    def made(self, answer):
        return next((one for one in re.findall(EC2_ID, answer) if not one.startswith("r-")), None)

    def steady(self, answers):
        """Numbers the ids as they appear, except those of shared resources."""
        names = {value: key for key, value in self.shared.items()}
        known = len(names)
        return re.sub(EC2_ID, lambda found: names.setdefault(found[0], f"ID{len(names) - known}"),
                      re.sub(self.PASSING, "", answers))


def checksum(data):
    return base64.b64encode(hashlib.sha256(data).digest()).decode()


BLOCK = b"x" * 524288
START = "StartSnapshot VolumeSize=1"
PUT = (f"PutSnapshotBlock block=0 @x-amz-data-length={len(BLOCK)} @x-amz-checksum={checksum(BLOCK)} "
       "@x-amz-checksum-algorithm=SHA256")


class EbsStage(Ec2Stage):
    """The fields `snapshot` and `block` go into the path."""
    recipes = {
        "upload": [START],
        "written": [START, PUT + " snapshot={made}"],
        "long": [START, *(f"{PUT} snapshot={{made}} block={index}" for index in range(101)),
                 "CompleteSnapshot snapshot={made} @x-amz-changedblockscount=101"],
    }
    ROUTES = {"StartSnapshot": "POST ", "CompleteSnapshot": "POST /completion/{snapshot}",
              "ListSnapshotBlocks": "GET /{snapshot}/blocks", "ListChangedBlocks": "GET /{snapshot}/changedblocks",
              "GetSnapshotBlock": "GET /{snapshot}/blocks/{block}",
              "PutSnapshotBlock": "PUT /{snapshot}/blocks/{block}"}
    PASSING = r'<(requestId|startTime)>[^<]*|Time":\d+|BlockToken":"[^"]*'

    def send(self, operation, fields):
        if operation not in self.ROUTES:
            return super().send(operation, fields)
        query, headers, members = by_place(fields)
        method, path = self.ROUTES[operation].format_map(members).split(" ")
        body = BLOCK if method == "PUT" else b""
        if operation == "StartSnapshot":
            if tag := {name.split(".")[1]: members.pop(name) for name in fields if name.startswith("Tags.")}:
                members["Tags"] = [tag]
            for name in members.keys() & {"Encrypted", "Timeout", "VolumeSize"}:
                members[name] = json.loads(members[name])
            body = json.dumps(members).encode()
        answer = send_signed(self.line, "ebs", Request(method, "/snapshots" + path, query, headers, body))
        text = answer.body.decode()
        return text if answer.status < 400 else Failure(answer.status, answer.headers["x-amzn-errortype"], text)

    def make(self, kind):
        if kind.startswith("List"):  # the token of that list's second page
            return json.loads(self.call(kind + " snapshot={long} ?maxResults=100"))["NextToken"]
        if kind == "block_token":
            return json.loads(self.call("ListSnapshotBlocks snapshot={long}"))["Blocks"][0]["BlockToken"]
        return super().make(kind)


ZONE = "us-central1-a"
DISKS = f"zones/{ZONE}/disks"
INSERT = "disks.insert name={name} type=local sizeGb=1"
HYPERDISK = "disks.insert name={name} type=hyperdisk-balanced sizeGb=10"


class GceStage(Stage):
    """The fields `/project`, `/zone`, `/disk` and so on go into the path. Labels are written `KEY:VALUE`."""
    recipes = {
        "disk": [INSERT],
        "hyperdisk": [HYPERDISK],
        "snapshot": [f"snapshots.insert name={{name}} sourceDisk={DISKS}/{{disk}}"],
        "image": ["images.insert name={name} sourceSnapshot={snapshot}"],
        "user": ["instances.attachDisk /instance={new_machine} source={new_disk} deviceName=data"],
    }

    def __init__(self, line, ec2):
        super().__init__()
        self.line, self.ec2 = line, ec2
        self.methods = {method["id"]: method for method in google_model.methods(google_model.discovery("compute"))}
        self.machines = 0

    def send(self, operation, fields):
        query, headers, members = by_place({"/project": "p", "/zone": ZONE, **fields})
        names = {name[1:]: members.pop(name) for name in list(members) if name[0] == "/"}
        if "labels" in members:
            members["labels"] = dict([members["labels"].partition(":")[::2]])
        method = self.methods["compute." + operation]
        verb = "POST" if "x-http-method-override" in headers else method["httpMethod"]
        headers["Content-Type"] = "application/json"
        answer = self.line.send(Request(verb, "/compute/v1/" + method["path"].format_map(names), query, headers,
                                        json.dumps(members).encode() if members else b""))
        text = answer.body.decode()
        if answer.status < 400:
            return text
        return Failure(answer.status, json.loads(text)["error"]["errors"][0]["reason"], text)

    def make(self, kind):
        if kind == "machine":
            self.machines += 1
            self.ec2.call(f"RegisterInstance Name=new{self.machines:012}")
            return f"new{self.machines:012}"
        if kind == "fingerprint":
            return json.loads(self.call("disks.get /disk={disk}"))["labelFingerprint"]
        if kind.lower().endswith("list"):  # as in disks-list: the token of that list's second page
            return json.loads(self.call(kind.replace("-", ".") + " ?maxResults=1"))["nextPageToken"]
        return super().make(kind)

    def made(self, answer):
        return json.loads(answer).get("targetLink", "").rpartition("/")[2]

    def steady(self, answers):
        """A list stays as it is: its order is in the names."""
        if '"items"' in answers:
            return answers
        names = {value: key for key, value in self.shared.items()}
        answers = re.sub(r'("id|Id|Time|Timestamp)":"[^"]*|operation-[\w-]+', "", answers)
        return re.sub(r"new\w{12}", lambda found: names.get(found[0], "NEW"), answers)
