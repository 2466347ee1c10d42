"""One run of a probe of S3: steps that prepare a new key or bucket, the call, and a look at its effect.

A step is (operation, parameters). In a value, $NAME stands for what the steps have learnt: see LEARNT.
"""

import dataclasses
import hashlib
import json
import re
import string
import uuid

from .check import Failure, Probe
from .s3_calls import AMZ, CONTROL, DATA, model, send

BUCKET = "probed"  # of all objects: it has ACLs, versions and object lock
KEY = "key"  # in place of a parameter's name: another key than the trial's own
TEXT = "0123456789"
ETAG = f'"{hashlib.md5(TEXT.encode()).hexdigest()}"'
ACCOUNT, OTHER_ACCOUNT = "000000000001", "999999999999"
LOG_GROUP = "http://acs.amazonaws.com/groups/s3/LogDelivery"  # a grant to it is not public
FUTURE, FURTHER = "2090-01-01T00:00:00Z", "2091-01-01T00:00:00Z"
RETAINED = {AMZ + "object-lock-mode": "GOVERNANCE", AMZ + "object-lock-retain-until-date": FUTURE}
WITH_ACLS = {AMZ + "object-ownership": "ObjectWriter"}
WITH_LOCK = {AMZ + "bucket-object-lock-enabled": "true"}
ARCHIVED = {AMZ + "storage-class": "GLACIER"}

# From the first response that has it.
LEARNT = {"version": r"x-amz-version-id: (.*)", "modified": r"last-modified: (.*)", "upload": "<UploadId>(.*?)<",
          "checksum": r"<Checksum\w+>(.*?)<", "token": "ContinuationToken>(.*?)<", "owner": "<ID>(.*?)<"}
VOLATILE_HEADERS = re.compile(r"^(date|last-modified|etag|x-amz-(request-id|id-2|.*version-id)): .*\n", re.M)
VOLATILE_ELEMENTS = re.compile(r"<(LastModified|Initiated|\w*VersionId|UploadId)>.*?</\1>")


def body(members, below=""):
    return {f"body:{below}{path}": value for path, value in members.items()}


TAG = {"Tag.Key": "a", "Tag.Value": "1"}
ID = {"query:id": "one", "body:Id": "one"}
SOURCE = {AMZ + "copy-source": "$bucket/$key"}
POLICY = {"Version": "2012-10-17", "Statement": [
    {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::$bucket/*"}]}
# The least that each operation needs, beside the id of its upload or configuration.
NEEDED = {
    "PutObject": {DATA: TEXT},
    "PostObject": {DATA: TEXT},
    "CopyObject": {**SOURCE, AMZ + "metadata-directive": "REPLACE", AMZ + "tagging-directive": "REPLACE"},
    "UploadPart": {"query:partNumber": "1", DATA: TEXT},
    "UploadPartCopy": {"query:partNumber": "1", **SOURCE},
    "CompleteMultipartUpload": body({"PartNumber": "1", "ETag": "$part"}, "Part."),
    "GetObjectAttributes": {AMZ + "object-attributes": "ObjectSize,ObjectParts"},
    "DeleteObjects": {"body:Object.Key": "$key"},
    "RestoreObject": {"body:Days": "1"},
    "PutObjectAcl": {AMZ + "acl": "private"},
    "PutObjectLegalHold": {"body:Status": "ON"},
    "PutObjectRetention": body({"Mode": "GOVERNANCE", "RetainUntilDate": FUTURE}),
    "PutObjectTagging": body(TAG, "TagSet."),
    "PutObjectLockConfiguration": {"body:ObjectLockEnabled": "Enabled"},
    "PutPublicAccessBlock": {"body:": ""},
    "CreateBucket": WITH_ACLS,
    "TagResource": body(TAG, "Tags."),
    "UntagResource": {"query:tagKeys": "b"},
    "PutBucketAbac": {"body:Status": "Enabled"},
    "PutBucketAccelerateConfiguration": {"body:Status": "Enabled"},
    "PutBucketAcl": {AMZ + "acl": "private"},
    "PutBucketAnalyticsConfiguration": {**ID, "body:StorageClassAnalysis": ""},
    "PutBucketCors": body({"AllowedMethod": "GET", "AllowedOrigin": "*"}, "CORSRule."),
    "PutBucketDefaultStorageClass": {"body:DefaultStorageClass": "STANDARD"},
    "PutBucketEncryption": {"body:Rule.ApplyServerSideEncryptionByDefault.SSEAlgorithm": "aws:kms"},
    "PutBucketIntelligentTieringConfiguration": ID | body(
        {"Status": "Enabled", "Tiering.Days": "90", "Tiering.AccessTier": "ARCHIVE_ACCESS"}),
    "PutBucketInventoryConfiguration": {
        **ID, **body({"IsEnabled": "false", "IncludedObjectVersions": "All", "Schedule.Frequency": "Daily"}),
        **body({"Bucket": "arn:aws:s3:::other", "Format": "CSV"}, "Destination.S3BucketDestination.")},
    "PutBucketLifecycleConfiguration": body(
        {"ID": "one", "Status": "Enabled", "Filter": "", "NoncurrentVersionExpiration.NoncurrentDays": "90"}, "Rule."),
    "PutBucketLogging": {"body:": ""},
    "PutBucketMetricsConfiguration": ID,
    "PutBucketNotificationConfiguration": {"body:": "", AMZ + "skip-destination-validation": "true"},
    "PutBucketOwnershipControls": {"body:Rule.ObjectOwnership": "ObjectWriter"},
    "PutBucketPolicy": {DATA: json.dumps(POLICY)},
    "PutBucketRequestPayment": {"body:Payer": "BucketOwner"},
    "PutBucketTagging": body(TAG, "TagSet."),
    "PutBucketVersioning": {"body:Status": "Enabled"},
    "PutBucketWebsite": {"body:IndexDocument.Suffix": "index.html"},
}

PUT, BEGIN, PART = ("PutObject", {}), ("CreateMultipartUpload", {}), ("UploadPart", {})
COMPLETE, READ = ("CompleteMultipartUpload", {}), ("GetObject", {AMZ + "checksum-mode": "ENABLED"})
CREATE = ("CreateBucket", {})
# The steps around a call, where steps_before() and steps_after() have no rule.
BEFORE = {
    **dict.fromkeys(["PutObject", "PostObject", "CreateMultipartUpload", "CreateBucket", "ListBuckets"], []),
    **dict.fromkeys(["UploadPart", "AbortMultipartUpload"], [BEGIN]),
    **dict.fromkeys(["CompleteMultipartUpload", "ListParts"], [BEGIN, PART]),
    **dict.fromkeys(["PutObjectLockConfiguration", "GetObjectLockConfiguration"], [("CreateBucket", WITH_LOCK)]),
    "UploadPartCopy": [PUT, BEGIN],
    "RestoreObject": [("PutObject", ARCHIVED)],
    "GetBucketPolicyStatus": [CREATE, ("PutBucketPolicy", {})],
    "UntagResource": [CREATE, ("TagResource", {})],
}
AFTER = {
    **dict.fromkeys(["PutObject", "PostObject", "CopyObject", "CompleteMultipartUpload", "DeleteObject",
                     "DeleteObjects", "RestoreObject", "DeleteObjectTagging"], [READ]),
    **dict.fromkeys(["UploadPart", "UploadPartCopy"], [("ListParts", {})]),
    **dict.fromkeys(["TagResource", "UntagResource"], [("ListTagsForResource", {})]),
    "CreateMultipartUpload": [PART, COMPLETE, READ],
}


def required(operation):
    if operation in CONTROL:
        return []
    if operation in ("PostObject", "DeleteObjects"):
        return ["Key"]
    return model().operation_model(operation).input_shape.required_members


def needed(operation):
    return {"query:uploadId": "$upload" if "UploadId" in required(operation) else None,
            "query:id": "one" if "Id" in required(operation) else None,
            AMZ + "account-id": ACCOUNT if operation in CONTROL else None, **NEEDED.get(operation, {})}


def steps_before(operation):
    """The object or bucket is there, with the setting that the operation reads or deletes."""
    first = PUT if "Key" in required(operation) else CREATE
    setter = re.sub("^(Get|Delete)", "Put", operation)
    sets = setter in NEEDED and setter not in (operation, "PutObject")
    return BEFORE.get(operation, [first, (setter, {})] if sets else [first])


def steps_after(operation):
    """A setting is read back."""
    return AFTER.get(operation, [("Get" + operation[3:], {})] if operation.startswith("Put") else [])


class Trial:
    def __init__(self, line, of_object=True):
        self.line = line
        self.name = uuid.uuid4().hex
        self.known = {"bucket": BUCKET if of_object else self.name, "key": self.name}

    def call(self, operation, parameters):
        """A Failure, or the response as text. None leaves out a parameter that is otherwise sent."""
        sent = {name: string.Template(value).substitute(self.known)
                for name, value in (needed(operation) | parameters).items() if value is not None}
        answer = send(self.line, operation, self.known["bucket"], sent.get(KEY, self.name), sent)
        text = answer.body.decode()
        if answer.status >= 400:
            code = re.search("<Code>(.*?)<", text)
            return Failure(answer.status, code[1] if code else str(answer.status), text)
        head = "".join(f"{name.lower()}: {value}\n" for name, value in answer.headers.items())
        for name, pattern in LEARNT.items():
            if found := re.search(pattern, head + text):
                self.known.setdefault(name, found[1])
        if operation.startswith("UploadPart"):
            self.known["part"] = answer.headers.get("etag", ETAG)
        steady = VOLATILE_HEADERS.sub("", head) + VOLATILE_ELEMENTS.sub("", text)
        return f"{answer.status}\n{steady}".replace(self.name, "NAME")

    def prepare(self, steps):
        for step in steps:
            result = self.call(*step)
            assert not isinstance(result, Failure), (step, result)


@dataclasses.dataclass
class Row:
    """The probes of one parameter. What counts is the last response, so that an echo proves nothing."""
    operations: str  # separated by spaces
    name: str
    value: str
    control: str | None = None  # by default, what the operation needs or `beside` has
    error: str = ""
    beside: dict = dataclasses.field(default_factory=dict)  # further parameters of the call
    before: list | None = None
    after: list | None = None
    look: str = "(?s).+"  # the parts of the last response that count

    def run(self, line, operation, value):
        trial = Trial(line, "Key" in required(operation))
        trial.prepare(steps_before(operation) if self.before is None else self.before)
        result = trial.call(operation, self.beside | ({} if value is None else {self.name: value}))
        if self.error or isinstance(result, Failure):
            return result
        for step in steps_after(operation) if self.after is None else self.after:
            result = trial.call(*step)
        return result.code if isinstance(result, Failure) else re.findall(self.look, result)

    def probe(self, line, operation):
        name = self.name.replace("header:", "body:") if operation == "PostObject" else self.name
        return Probe(operation, name, lambda value: self.run(line, operation, value), self.value, self.control,
                     self.error)


def members(operation, below, values, beside=(), **more):
    """Rows for members that are sent together. `values` has the control and the value for each path."""
    controls = body({path: pair[0] for path, pair in values.items()}, below) | dict(beside)
    return [Row(operation, name, pair[1], beside=controls, **more) for name, pair in body(values, below).items()]
