"""Probes of S3's replication, access logging, inventories and Requester Pays. Each looks at what is delivered."""

import functools
import gzip
from xml.etree import ElementTree

from botocore import xform_name

from deliveries import ACCOUNT, ARN, admit, contents, new_account, new_bucket, policy
from parameters.check import Failure, Probe
from plain_http import AMAZON, OWNER, Line, Request

BUCKETS_MAX = 20
STRANGER = "999999999999"
ROLE = f"arn:aws:iam::{ACCOUNT}:role/"
GROUPS = "http://acs.amazonaws.com/groups/"
EXPECTED_OWNER = "header:x-amz-expected-bucket-owner"
# Values are formatted with {first} and {second}, which are new buckets, and with another {account} and its {id}.
RULE = {"Role": ROLE + "missing", "Rule.Status": "Enabled", "Rule.Priority": "1", "Rule.Filter": "",
        "Rule.DeleteMarkerReplication.Status": "Disabled", "Rule.Destination.Bucket": ARN + "{first}"}
LOGGING = {"LoggingEnabled.TargetBucket": "{first}", "LoggingEnabled.TargetPrefix": ""}
REPORT = "Destination.S3BucketDestination."
INVENTORY = {"Id": "one", "IsEnabled": "true", "IncludedObjectVersions": "Current", "Schedule.Frequency": "Daily",
             REPORT + "Bucket": ARN + "{first}", REPORT + "Format": "CSV"}
UPLOAD = {"UploadId": None}
PAID = {
    **dict.fromkeys(["CreateMultipartUpload", "DeleteObject", "GetBucketAccelerateConfiguration", "GetObject",
                     "GetObjectAcl", "GetObjectLegalHold", "GetObjectRetention", "GetObjectTagging", "HeadObject",
                     "ListMultipartUploads", "ListObjectVersions", "ListObjects", "ListObjectsV2", "PutObject"], {}),
    "AbortMultipartUpload": UPLOAD, "ListParts": UPLOAD, "CompleteMultipartUpload": UPLOAD | {"MultipartUpload": None},
    "UploadPart": UPLOAD | {"PartNumber": 1}, "UploadPartCopy": UPLOAD | {"PartNumber": 1, "CopySource": None},
    "CopyObject": {"CopySource": None, "MetadataDirective": "REPLACE"},
    "DeleteObjects": {"Delete": {"Objects": [{"Key": "key"}]}},
    "GetObjectAttributes": {"ObjectAttributes": ["ETag"]},
    "PutObjectAcl": {"ACL": "private"},
    "PutObjectLegalHold": {"LegalHold": {"Status": "OFF"}},
    "PutObjectLockConfiguration": {"ObjectLockConfiguration": {"ObjectLockEnabled": "Enabled"}},
    "PutObjectRetention": {"Retention": {"Mode": "GOVERNANCE", "RetainUntilDate": "2101-01-01"}},
    "PutObjectTagging": {"Tagging": {"TagSet": []}},
    "RestoreObject": {"RestoreRequest": {"Days": 1}},
}


class Stack:
    def __init__(self, case):
        self.case, self.s3 = case, case.s3

    @functools.cached_property
    def other(self):
        self.case.aws("iam").create_role(RoleName="powerless", AssumeRolePolicyDocument=policy(
            {"Action": "sts:AssumeRole", "Principal": {"Service": "s3.amazonaws.com"}}))
        return new_account(self.case)

    def begin(self, versioned=False):
        """Moving the clock visits every bucket, so those of earlier probes are removed now and then."""
        if len(self.s3.list_buckets(MaxBuckets=BUCKETS_MAX)["Buckets"]) == BUCKETS_MAX:
            self.case.control("POST", "reset")
            vars(self).pop("other", None)
        self.source = new_bucket(self.s3, True)
        self.targets = [new_bucket(self.s3, versioned, ObjectOwnership="ObjectWriter") for _ in range(2)]

    def send(self, method, query, root_name, parameters):
        """Returns a Failure or None. A name that ends in 2 is the second element of its kind."""
        root, headers = ElementTree.Element(root_name), {}
        for path, text in parameters.items():
            if text is not None and path.startswith("header:"):
                headers[path.removeprefix("header:")] = text
            elif text is not None:
                element = root
                for name in path.split("."):
                    child = element.find(name)
                    element = ElementTree.SubElement(element, name) if child is None else child
                element.text = text
        number, client = self.other
        body = ElementTree.tostring(root, "unicode").replace("2>", ">").format(
            first=self.targets[0], second=self.targets[1], account=number, id=client.list_buckets()["Owner"]["ID"])
        request = Request(method, "/" + self.source, query, headers, body.encode() if method == "PUT" else b"")
        with Line(self.case.server.s3_address) as line:
            answer = line.send(AMAZON.in_header(request, line.host, OWNER))
        if answer.status < 300:
            return None
        return Failure(answer.status, ElementTree.fromstring(answer.body).findtext("Code"), answer.body.decode())

    def advance(self, time):
        self.case.control("POST", "clock", {"advance": time})

    def replicate(self, parameters, method="PUT"):
        return self.send(method, {"replication": ""}, "ReplicationConfiguration", RULE | parameters)

    def replicas(self, parameters):
        self.begin(True)
        if failure := self.replicate(parameters):
            return failure
        self.s3.put_object(Bucket=self.source, Key="a", Tagging="k=v")
        self.s3.put_object(Bucket=self.source, Key="b", ServerSideEncryption="aws:kms", SSEKMSKeyId="own")
        self.s3.delete_object(Bucket=self.source, Key="c")
        self.advance("0s")
        page = self.s3.list_object_versions(Bucket=self.targets[0])
        rules = self.s3.get_bucket_replication(Bucket=self.source)["ReplicationConfiguration"]["Rules"]
        return rules[0]["ID"], "DeleteMarkers" in page, [
            (one["Key"], one["StorageClass"], self.encryption(one["Key"])) for one in page.get("Versions", [])]

    def encryption(self, key):
        head = self.s3.head_object(Bucket=self.targets[0], Key=key)
        return head.get("ServerSideEncryption"), head.get("SSEKMSKeyId")

    def replicas_owner(self, parameters):
        self.begin()
        client = self.other[1]
        self.targets[0] = new_bucket(client, True, ObjectOwnership="ObjectWriter")
        admit(client, self.targets[0], {"AWS": ACCOUNT})
        self.replicate(parameters)
        self.s3.put_object(Bucket=self.source, Key="a")
        self.advance("0s")
        return client.list_objects(Bucket=self.targets[0])["Contents"][0]["Owner"]

    def tags_from_replica(self, parameters):
        self.begin(True)
        self.replicate({})
        self.s3.put_object(Bucket=self.source, Key="a", Tagging="k=v")
        self.advance("0s")
        self.source, self.targets[0] = self.targets[0], self.source
        self.replicate(parameters)
        self.s3.delete_object_tagging(Bucket=self.source, Key="a")
        self.advance("0s")
        return self.s3.get_object_tagging(Bucket=self.targets[0], Key="a")["TagSet"]

    def answer(self, method, parameters):
        self.begin(True)
        return self.replicate({}) or self.replicate(parameters, method)

    def logs(self, parameters):
        self.begin()
        self.s3.delete_public_access_block(Bucket=self.targets[0])
        if failure := self.send("PUT", {"logging": ""}, "BucketLoggingStatus", LOGGING | parameters):
            return failure
        self.s3.head_bucket(Bucket=self.source)
        self.advance("0s")
        return [(key.count("/"), "-00-00-00-" in key, self.s3.get_object_acl(Bucket=self.targets[0], Key=key)["Grants"])
                for key in contents(self.s3, self.targets[0])]

    def reports(self, parameters):
        self.begin()
        self.s3.put_object(Bucket=self.source, Key="a")
        query = {"inventory": "", "id": "one"}
        if failure := self.send("PUT", query, "InventoryConfiguration", INVENTORY | parameters):
            return failure
        self.advance("3d" if "Schedule.Frequency" in parameters else "1d")
        self.s3.delete_bucket_inventory_configuration(Bucket=self.source, Id="one")
        return [(key.count("/"), self.encryption(key), gzip.decompress(data).count(b","))
                for key, data in contents(self.s3, self.targets[0]).items() if key.endswith(".csv.gz")]

    def paid(self, operation, payer, header):
        """Whether another account's call succeeds."""
        number, client = self.other
        name = {"Bucket": new_bucket(self.s3, ObjectLockEnabledForBucket=True, ObjectOwnership="ObjectWriter"),
                "Key": "key"}
        admit(self.s3, name["Bucket"], {"AWS": number})
        self.s3.put_bucket_request_payment(Bucket=name["Bucket"], RequestPaymentConfiguration={"Payer": payer})
        self.s3.put_object(**name, Body=b"x", StorageClass="GLACIER", ObjectLockLegalHoldStatus="OFF",
                           ObjectLockMode="GOVERNANCE", ObjectLockRetainUntilDate="2100-01-01")
        upload = self.s3.create_multipart_upload(**name)["UploadId"]
        part = {"PartNumber": 1, "ETag": self.s3.upload_part(**name, UploadId=upload, PartNumber=1)["ETag"]}
        known = {"UploadId": upload, "MultipartUpload": {"Parts": [part]}, "CopySource": name}
        arguments = {**name, "RequestPayer": header, **{k: known.get(k, v) for k, v in PAID[operation].items()}}
        members = client.meta.service_model.operation_model(operation).input_shape.members
        arguments = {member: value for member, value in arguments.items() if value and member in members}
        try:
            answer = getattr(client, xform_name(operation))(**arguments)
        except client.exceptions.ClientError as error:
            return Failure(error.response["ResponseMetadata"]["HTTPStatusCode"], error.response["Error"]["Code"])
        return "Errors" not in answer


def probe(operation, observe, name, value, control=None, beside=(), error=""):
    return Probe(operation, name if ":" in name else "body:" + name,
                 lambda given: observe({**dict(beside), name: given}), value, control, error)


def replication_probes(stack):
    row = functools.partial(probe, "PutBucketReplication", stack.replicas)
    to, criteria = "Rule.Destination.", "Rule.SourceSelectionCriteria."
    yield row("Role", ROLE + "powerless", RULE["Role"])
    yield row("Rule.ID", "named")
    yield row("Rule.Status", "Disabled", "Enabled")
    second = {path.replace("Rule.", "Rule2."): text for path, text in RULE.items()}
    yield row("Rule.Priority", "2", "0", second | {to + "StorageClass": "GLACIER"})
    yield row("Rule.Prefix", "z", "",
              dict.fromkeys(["Rule.Filter", "Rule.Priority", "Rule.DeleteMarkerReplication.Status"]))
    for inside in "", "And.", "Not.", "Not.Or.", "And.Not.", "And.Not.Or.":
        at = "Rule.Filter." + inside
        yield row(at + "Prefix", "z", "a")
        yield row(at + "Tag.Key", "z", "k", {at + "Tag.Value": "v"})
        yield row(at + "Tag.Value", "z", "v", {at + "Tag.Key": "k"})
    yield row("Rule.DeleteMarkerReplication.Status", "Enabled", "Disabled")
    yield row("Rule.ExistingObjectReplication.Status", "Enabled", "Disabled")
    key, selected = to + "EncryptionConfiguration.ReplicaKmsKeyID", criteria + "SseKmsEncryptedObjects.Status"
    kms = {key: "one", selected: "Enabled"}
    yield row(selected, "Enabled", "Disabled", kms)
    yield row(key, "two", "one", kms)
    yield row(to + "EncryptionConfiguration.UseSourceMultiRegionKey.Status", "Enabled", None, kms)
    yield row(to + "Bucket", ARN + "{second}", ARN + "{first}")
    yield row(to + "Account", STRANGER)
    yield row(to + "StorageClass", "STANDARD_IA")
    yield row(to + "Metrics.Status", "Enabled")
    yield row(to + "Metrics.EventThreshold.Minutes", "15", None, {
        to + "Metrics.Status": "Enabled", to + "ReplicationTime.Status": "Enabled",
        to + "ReplicationTime.Time.Minutes": "15"})
    yield row(to + "ReplicationTime.Status", "Enabled", "Disabled",
              {to + "ReplicationTime.Time.Minutes": "15", to + "Metrics.Status": "Enabled"})
    yield probe("PutBucketReplication", stack.tags_from_replica, criteria + "ReplicaModifications.Status", "Enabled")
    yield probe("PutBucketReplication", stack.replicas_owner, to + "AccessControlTranslation.Owner", "Destination",
                beside={to + "Account": "{account}"})
    yield row("header:content-md5", "A" * 22 + "==", error="BadDigest")
    yield row("header:x-amz-checksum-crc32", "AAAAAA==", error="BadDigest")
    yield row("header:x-amz-sdk-checksum-algorithm", "SHA1", error="InvalidRequest")
    yield row("header:x-amz-bucket-object-lock-token", "token")
    for verb in "Get", "Put", "Delete":
        yield probe(verb + "BucketReplication", functools.partial(stack.answer, verb.upper()), EXPECTED_OWNER, STRANGER,
                    ACCOUNT, error="AccessDenied")


def logging_probes(stack):
    row = functools.partial(probe, "PutBucketLogging", stack.logs)
    grant, keys = "LoggingEnabled.TargetGrants.Grant.", "LoggingEnabled.TargetObjectKeyFormat."
    reads = {grant + "Permission": "READ"}
    reader = reads | {grant + "Grantee.ID": "{id}"}
    yield row("LoggingEnabled.TargetBucket", "{second}", "{first}")
    yield row("LoggingEnabled.TargetPrefix", "logs/", "")
    yield row(keys + "SimplePrefix", "")
    yield row(keys + "PartitionedPrefix.PartitionDateSource", "EventTime", "DeliveryTime")
    yield row(grant + "Permission", "FULL_CONTROL", "READ", reader)
    yield row(grant + "Grantee.DisplayName", "name", None, reader)
    yield row(grant + "Grantee.ID", "0" * 64, "{id}", reads, "InvalidArgument")
    yield row(grant + "Grantee.URI", GROUPS + "global/AllUsers", GROUPS + "s3/LogDelivery", reads)
    email = grant + "Grantee.EmailAddress"
    yield Probe("PutBucketLogging", "body:" + email, lambda given: stack.logs(reads | {email: given} if given else {}),
                "a@example.com")


def inventory_probes(stack):
    row = functools.partial(probe, "PutBucketInventoryConfiguration", stack.reports)
    yield row("Id", "two", "one", error="IdMismatch")
    for name, value in {"IsEnabled": "false", "IncludedObjectVersions": "All", "Schedule.Frequency": "Weekly",
                        "Filter.Prefix": "z", "OptionalFields.Field": "Size", REPORT + "AccountId": STRANGER,
                        REPORT + "Bucket": ARN + "{second}", REPORT + "Format": "ORC", REPORT + "Prefix": "to",
                        REPORT + "Encryption.SSE-S3": "", REPORT + "Encryption.SSE-KMS.KeyId": "one"}.items():
        yield row(name, value, INVENTORY.get(name))


def probes(case):
    """These reset the server and move its clock, so they come last."""
    stack = Stack(case)
    yield Probe("PutBucketRequestPayment", "body:Payer", lambda payer: stack.paid("GetObject", payer, None),
                "BucketOwner", "Requester")
    for operation in PAID:
        yield Probe(operation, "header:x-amz-request-payer", functools.partial(stack.paid, operation, "Requester"),
                    "requester")
    yield from replication_probes(stack)
    yield from logging_probes(stack)
    yield from inventory_probes(stack)
