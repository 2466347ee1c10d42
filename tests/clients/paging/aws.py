"""AWS's other listings, through boto3."""

import base64
import functools
import hashlib
import json

import jmespath
from botocore import xform_name

from paging.listing import Entry, Listing

NAMES = ["b", "a-b", "A0", "a", "ab", "a_b", "C"]
MANY = [f"n{number}" for number in range(104)]  # for pages that always have 100 entries
POLICY = json.dumps({"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "s3:*", "Resource": "*"}})
TRUST = json.dumps({"Version": "2012-10-17",
                    "Statement": {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": "*"}}})
ZONE = "us-east-1a"
# The parameter for the size of a page, that for the token, the member that gives the token, and sizes to try.
PAGING = {"iam": ("MaxItems", "Marker", "Marker", (1, 2, 3)),
          "sqs": ("MaxResults", "NextToken", "NextToken", (1, 2, 3)),
          "sns": (None, "NextToken", "NextToken", (100,)),
          "s3": (None, "ContinuationToken", "NextContinuationToken", (100,)),
          "ec2": ("MaxResults", "NextToken", "NextToken", (5, 6)),
          "ebs": ("MaxResults", "NextToken", "NextToken", (100, 101))}


class Calls:
    """calls("CreateUser", UserName="a") calls the service. listing() is about the operation under test."""

    def __init__(self, case, service, operation):
        self.case, self.client, self.service, self.operation = case, case.aws(service), service, operation

    def __call__(self, operation, **arguments):
        return getattr(self.client, xform_name(operation))(**arguments)

    def on(self, operation, parameter, wrap=str, **arguments):
        """A function that calls the operation with an entry's name."""
        return lambda entry: self(operation, **{parameter: wrap(entry.name)}, **arguments)

    def listing(self, names, members, delete=None, overwrite=None, **arguments):
        size, token_in, token_out, sizes = PAGING[self.service]

        def page(query, token):
            paging = {name: value for name, value in [(size, query.size), (token_in, token)] if name and value}
            found = self(self.operation, **arguments, **paging)
            return [Entry(str(name)) for name in jmespath.search(members, found) or []], found.get(token_out)

        return Listing(names, page, delete, overwrite, sizes=sizes)


def one(name):
    return [name]


def each(change, names):
    for name in names:
        change(Entry(name))
    return names


def entity(iam, kind, name="holder"):
    """Creates it, and returns the argument that names it."""
    more = {"Role": {"AssumeRolePolicyDocument": TRUST}, "Policy": {"PolicyDocument": POLICY}}.get(kind, {})
    made = iam("Create" + kind, **{kind + "Name": name}, **more)[kind]
    return {"PolicyArn": made["Arn"]} if kind == "Policy" else {kind + "Name": name}


def several(iam, kind):
    return [value for name in NAMES for value in entity(iam, kind, name).values()]


def identities(iam, kind):
    return iam.listing(several(iam, kind), f"{kind}s[].{kind}Name", iam.on("Delete" + kind, kind + "Name"))


def policies(iam):
    return iam.listing(several(iam, "Policy"), "Policies[].Arn", iam.on("DeletePolicy", "PolicyArn"))


def inline_policies(iam, kind):
    holder = entity(iam, kind)
    put = iam.on(f"Put{kind}Policy", "PolicyName", PolicyDocument=POLICY, **holder)
    return iam.listing(each(put, NAMES), "PolicyNames", iam.on(f"Delete{kind}Policy", "PolicyName", **holder), put,
                       **holder)


def linked(iam, kind, other, members, link, unlink):
    holder, parameter = entity(iam, kind), "PolicyArn" if other == "Policy" else other + "Name"
    add = iam.on(link, parameter, **holder)
    return iam.listing(each(add, several(iam, other)), f"{members}[].{parameter}",
                       iam.on(unlink, parameter, **holder), add, **holder)


def iam_tags(iam, kind):
    holder = entity(iam, kind)
    tag = iam.on("Tag" + kind, "Tags", lambda key: [{"Key": key, "Value": "v"}], **holder)
    return iam.listing(each(tag, NAMES), "Tags[].Key", iam.on("Untag" + kind, "TagKeys", one, **holder), tag, **holder)


def access_keys(iam):
    user = entity(iam, "User")
    keys = [iam("CreateAccessKey", **user)["AccessKey"]["AccessKeyId"] for _ in range(2)]
    return iam.listing(keys, "AccessKeyMetadata[].AccessKeyId", iam.on("DeleteAccessKey", "AccessKeyId", **user),
                       iam.on("UpdateAccessKey", "AccessKeyId", Status="Inactive", **user), **user)


def policy_versions(iam):
    policy = entity(iam, "Policy")
    made = [iam("CreatePolicyVersion", PolicyDocument=POLICY, **policy)["PolicyVersion"]["VersionId"] for _ in range(4)]
    return iam.listing(made, "Versions[].VersionId", iam.on("DeletePolicyVersion", "VersionId", **policy), **policy)


def queues(sqs, of_dead_letters=False):
    dead = sqs("CreateQueue", QueueName="dead")["QueueUrl"]
    arn = sqs("GetQueueAttributes", QueueUrl=dead, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"]
    redrive = {"RedrivePolicy": json.dumps({"deadLetterTargetArn": arn, "maxReceiveCount": 1})}
    urls = [sqs("CreateQueue", QueueName=name, Attributes=redrive)["QueueUrl"] for name in NAMES]
    return sqs.listing(urls, "QueueUrls || queueUrls", sqs.on("DeleteQueue", "QueueUrl"),
                       sqs.on("SetQueueAttributes", "QueueUrl", Attributes=redrive),
                       **({"QueueUrl": dead} if of_dead_letters else {}))


def topics(sns):
    return sns.listing([sns("CreateTopic", Name=name)["TopicArn"] for name in MANY], "Topics[].TopicArn",
                       sns.on("DeleteTopic", "TopicArn"))


def subscriptions(sns):
    both = [sns("CreateTopic", Name=name)["TopicArn"] for name in ("q", "q-")]
    made = [sns("Subscribe", TopicArn=topic, Protocol="sqs", Endpoint=topic.replace(":sns:", ":sqs:") + name)
            for topic in both for name in MANY[::2]]
    return sns.listing([new["SubscriptionArn"] for new in made], "Subscriptions[].SubscriptionArn",
                       sns.on("Unsubscribe", "SubscriptionArn"))


def configurations(s3, kind, members):
    def put(entry):
        s3(f"PutBucket{kind}Configuration", Bucket="box", Id=entry.name,
           **{kind + "Configuration": {"Id": entry.name, **members}})
    return s3.listing(each(put, MANY), f"{kind}ConfigurationList[].Id",
                      s3.on(f"DeleteBucket{kind}Configuration", "Id", Bucket="box"), Bucket="box")


def new_volume(ec2):
    return ec2("CreateVolume", AvailabilityZone=ZONE, Size=1)["VolumeId"]


def new_snapshot(calls, blocks=(), **arguments):
    ebs, block = Calls(calls.case, "ebs", ""), b"x" * 512 * 1024
    snapshot = ebs("StartSnapshot", VolumeSize=1, **arguments)["SnapshotId"]
    checksum = base64.b64encode(hashlib.sha256(block).digest()).decode()
    for index in blocks:
        ebs("PutSnapshotBlock", SnapshotId=snapshot, BlockIndex=index, BlockData=block, DataLength=len(block),
            Checksum=checksum, ChecksumAlgorithm="SHA256")
    ebs("CompleteSnapshot", SnapshotId=snapshot, ChangedBlocksCount=len(blocks))
    return snapshot


def new_image(ec2, snapshot, name):
    return ec2("RegisterImage", Name="image " + name, RootDeviceName="/dev/sda1",
               BlockDeviceMappings=[{"DeviceName": "/dev/sda1", "Ebs": {"SnapshotId": snapshot}}])["ImageId"]


def retag(ec2):
    return ec2.on("CreateTags", "Resources", one, Tags=[{"Key": "Name", "Value": "z"}])


def volumes(ec2, members):
    made = each(ec2.on("ModifyVolume", "VolumeId", Size=2), [new_volume(ec2) for _ in NAMES])
    return ec2.listing(made, members + "[].VolumeId", ec2.on("DeleteVolume", "VolumeId"), retag(ec2))


def snapshots(ec2, members):
    made = [new_snapshot(ec2) for _ in NAMES]
    if members == "FastSnapshotRestores":
        ec2("EnableFastSnapshotRestores", AvailabilityZones=[ZONE], SourceSnapshotIds=made)
    return ec2.listing(made, members + "[].SnapshotId", ec2.on("DeleteSnapshot", "SnapshotId"), retag(ec2))


def images(ec2):
    snapshot = new_snapshot(ec2)
    return ec2.listing([new_image(ec2, snapshot, name) for name in NAMES], "Images[].ImageId",
                       ec2.on("DeregisterImage", "ImageId"), retag(ec2))


def instances(ec2, members):
    made = [instance["InstanceId"] for count in (3, 4)
            for instance in ec2("RunInstances", ImageId="ami-12345678", MinCount=count, MaxCount=count)["Instances"]]
    return ec2.listing(made, members + "[].InstanceId", ec2.on("TerminateInstances", "InstanceIds", one),
                       retag(ec2), Filters=[{"Name": "instance-state-name", "Values": ["running"]}])


def ec2_tags(ec2):
    volume = new_volume(ec2)
    tag, untag = (ec2.on(operation, "Tags", lambda key: [{"Key": key, "Value": "v"}], Resources=[volume])
                  for operation in ("CreateTags", "DeleteTags"))
    return ec2.listing(each(tag, NAMES), "Tags[].Key", untag, tag)


def imports(ec2):
    ec2.case.s3.put_object(Bucket="box", Key="disk", Body=bytes(4096))
    disk = {"Format": "RAW", "UserBucket": {"S3Bucket": "box", "S3Key": "disk"}}
    return ec2.listing([ec2("ImportSnapshot", DiskContainer=disk)["ImportTaskId"] for _ in NAMES],
                       "ImportSnapshotTasks[].ImportTaskId")


def exports(ec2):
    image = new_image(ec2, new_snapshot(ec2), "a")
    made = [ec2("ExportImage", ImageId=image, DiskImageFormat="VMDK", S3ExportLocation={"S3Bucket": "box"})
            for _ in NAMES]
    return ec2.listing([task["ExportImageTaskId"] for task in made], "ExportImageTasks[].ExportImageTaskId")


def blocks(ebs, changed=False):
    first, indexes = new_snapshot(ebs), range(0, 2048, 20)
    second = new_snapshot(ebs, indexes, ParentSnapshotId=first)
    names = {"FirstSnapshotId": first, "SecondSnapshotId": second} if changed else {"SnapshotId": second}
    return ebs.listing([*map(str, indexes)], "(Blocks || ChangedBlocks)[].BlockIndex", **names)


def make_listing(service, operation, make, arguments, case, _random):
    return make(Calls(case, service, operation), *arguments)


IDENTITIES = ("User", "Group", "Role")
INVENTORY = {"Destination": {"S3BucketDestination": {"Bucket": "arn:aws:s3:::other", "Format": "CSV"}},
             "IsEnabled": False, "IncludedObjectVersions": "All", "Schedule": {"Frequency": "Daily"}}
TIERING = {"Status": "Disabled", "Tierings": [{"Days": 90, "AccessTier": "ARCHIVE_ACCESS"}]}
ROWS = [
    *(("iam", f"List{kind}s", identities, kind) for kind in IDENTITIES),
    *(("iam", f"List{kind}Policies", inline_policies, kind) for kind in IDENTITIES),
    *(("iam", f"ListAttached{kind}Policies", linked, kind, "Policy", "AttachedPolicies", f"Attach{kind}Policy",
       f"Detach{kind}Policy") for kind in IDENTITIES),
    *(("iam", f"List{kind}Tags", iam_tags, kind) for kind in ("User", "Role", "Policy")),
    ("iam", "GetGroup", linked, "Group", "User", "Users", "AddUserToGroup", "RemoveUserFromGroup"),
    ("iam", "ListGroupsForUser", linked, "User", "Group", "Groups", "AddUserToGroup", "RemoveUserFromGroup"),
    ("iam", "ListEntitiesForPolicy", linked, "Policy", "User", "PolicyUsers", "AttachUserPolicy", "DetachUserPolicy"),
    ("iam", "ListPolicies", policies),
    ("iam", "ListPolicyVersions", policy_versions),
    ("iam", "ListAccessKeys", access_keys),
    ("sqs", "ListQueues", queues),
    ("sqs", "ListDeadLetterSourceQueues", queues, True),
    ("sns", "ListTopics", topics),
    ("sns", "ListSubscriptions", subscriptions),
    *(("s3", f"ListBucket{kind}Configurations", configurations, kind, members) for kind, members in [
        ("Metrics", {}), ("Analytics", {"StorageClassAnalysis": {}}), ("Inventory", INVENTORY),
        ("IntelligentTiering", TIERING)]),
    ("ec2", "DescribeVolumes", volumes, "Volumes"),
    ("ec2", "DescribeVolumeStatus", volumes, "VolumeStatuses"),
    ("ec2", "DescribeVolumesModifications", volumes, "VolumesModifications"),
    ("ec2", "DescribeSnapshots", snapshots, "Snapshots"),
    ("ec2", "DescribeSnapshotTierStatus", snapshots, "SnapshotTierStatuses"),
    ("ec2", "DescribeFastSnapshotRestores", snapshots, "FastSnapshotRestores"),
    ("ec2", "DescribeImages", images),
    ("ec2", "DescribeInstances", instances, "Reservations[].Instances"),
    ("ec2", "DescribeInstanceStatus", instances, "InstanceStatuses"),
    ("ec2", "DescribeTags", ec2_tags),
    ("ec2", "DescribeImportSnapshotTasks", imports),
    ("ec2", "DescribeExportImageTasks", exports),
    ("ebs", "ListSnapshotBlocks", blocks),
    ("ebs", "ListChangedBlocks", blocks, True),
]
LISTINGS = [(service, operation, functools.partial(make_listing, service, operation, make, arguments))
            for service, operation, make, *arguments in ROWS]
