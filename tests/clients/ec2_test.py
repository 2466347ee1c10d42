"""boto3's clients for EC2 and EBS, and the aws CLI, on volumes that hold data."""

import base64
import concurrent.futures
import hashlib
import json
import os
import pathlib
import subprocess
import sys
import unittest

from attached_volume import AttachedVolumes
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer

BLOCK = 512 * 1024
ZONE = "us-east-1a"
AWS = str(pathlib.Path(sys.executable).with_name("aws"))


def client(server, service, key=ACCESS_KEY, secret=SECRET_KEY, region="us-east-1"):
    import boto3
    from botocore.config import Config
    return boto3.client(service, endpoint_url=server.endpoint, region_name=region,
                        aws_access_key_id=key, aws_secret_access_key=secret,
                        config=Config(retries={"max_attempts": 1}, inject_host_prefix=False))


def own_host(server):
    """The instance that is the server's machine. On Ceph the machines of the other servers are instances too."""
    return "i-0" + (server.data / "server.id").read_text()


def guests(ec2):
    """The instances that are no server's machine."""
    return [one["InstanceId"] for found in ec2.describe_instances()["Reservations"] for one in found["Instances"]
            if one["InstanceType"] != "strata.host"]


def digest(data):
    return base64.b64encode(hashlib.sha256(data).digest()).decode()


def upload(ebs, blocks, gib=1, **wishes):
    """A snapshot of these blocks, by index."""
    snapshot = ebs.start_snapshot(VolumeSize=gib, **wishes)["SnapshotId"]

    def put(item):
        ebs.put_snapshot_block(SnapshotId=snapshot, BlockIndex=item[0], BlockData=item[1],
                               DataLength=BLOCK, Checksum=digest(item[1]), ChecksumAlgorithm="SHA256")

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        list(pool.map(put, blocks.items()))
    whole = b"".join(hashlib.sha256(data).digest() for _, data in sorted(blocks.items()))
    ebs.complete_snapshot(SnapshotId=snapshot, ChangedBlocksCount=len(blocks), Checksum=digest(whole),
                          ChecksumAlgorithm="SHA256", ChecksumAggregationMethod="LINEAR")
    return snapshot


def download(ebs, snapshot):
    """The blocks of a snapshot, by index, each verified."""
    blocks, more = {}, {}
    while True:
        page = ebs.list_snapshot_blocks(SnapshotId=snapshot, MaxResults=100, **more)
        for block in page["Blocks"]:
            got = ebs.get_snapshot_block(SnapshotId=snapshot, BlockIndex=block["BlockIndex"],
                                         BlockToken=block["BlockToken"])
            data = got["BlockData"].read()
            if digest(data) != got["Checksum"] or len(data) != page["BlockSize"]:
                raise AssertionError(f"block {block['BlockIndex']} is damaged")
            blocks[block["BlockIndex"]] = data
        if "NextToken" not in page:
            return blocks
        more = {"NextToken": page["NextToken"]}


class Refusals(unittest.TestCase):
    def fails(self, code, call, **arguments):
        from botocore.exceptions import ClientError
        with self.assertRaises(ClientError) as caught:
            call(**arguments)
        self.assertEqual(caught.exception.response["Error"]["Code"], code, caught.exception)
        return caught.exception.response


class Volumes(Refusals):
    @classmethod
    def setUpClass(cls):
        cls.server = StrataServer()
        cls.server.start()
        cls.ec2 = client(cls.server, "ec2")
        cls.ebs = client(cls.server, "ebs")

    @classmethod
    def tearDownClass(cls):
        cls.server.__exit__()

    def create(self, **wishes):
        return self.ec2.create_volume(AvailabilityZone=ZONE, **{"Size": 1, **wishes})

    def test_a_volume_from_its_creation_to_its_end(self):
        tags = [{"ResourceType": "volume", "Tags": [{"Key": "Name", "Value": "db & <co>"}]}]
        made = self.create(VolumeType="gp3", Iops=3000, Throughput=200, TagSpecifications=tags,
                           ClientToken="one")
        volume = made["VolumeId"]
        self.assertEqual(self.create(VolumeType="gp3", Iops=3000, Throughput=200, TagSpecifications=tags,
                                     ClientToken="one")["VolumeId"], volume)
        self.fails("IdempotentParameterMismatch", self.create, Size=2, ClientToken="one")
        self.ec2.get_waiter("volume_available").wait(VolumeIds=[volume])
        shown = self.ec2.describe_volumes(VolumeIds=[volume])["Volumes"][0]
        self.assertEqual((shown["Size"], shown["VolumeType"], shown["Iops"], shown["Throughput"]),
                         (1, "gp3", 3000, 200))
        self.assertEqual(shown["Tags"], [{"Key": "Name", "Value": "db & <co>"}])
        limits = json.loads(self.server.run_verb("volume", "show", volume, "--json").stdout)["limits"]
        self.assertEqual((limits["iops"], limits["throughput"]), (3000, 200 * 1024 * 1024))
        changed = self.ec2.modify_volume(VolumeId=volume, Size=5, VolumeType="io2", Iops=500)
        self.assertEqual(changed["VolumeModification"]["TargetSize"], 5)
        state = self.ec2.describe_volumes_modifications(VolumeIds=[volume])["VolumesModifications"][0]
        self.assertEqual((state["ModificationState"], state["OriginalVolumeType"]), ("completed", "gp3"))
        self.fails("InvalidParameterValue", self.ec2.modify_volume, VolumeId=volume, Size=4)
        self.server.stop()
        self.server.start()
        self.__class__.ec2 = client(self.server, "ec2")
        self.__class__.ebs = client(self.server, "ebs")
        shown = self.ec2.describe_volumes(VolumeIds=[volume])["Volumes"][0]
        self.assertEqual((shown["Size"], shown["VolumeType"], shown["Iops"]), (5, "io2", 500))
        self.assertEqual(self.ec2.describe_volume_status(VolumeIds=[volume])["VolumeStatuses"][0]
                         ["VolumeStatus"]["Status"], "ok")
        self.ec2.delete_volume(VolumeId=volume)
        self.ec2.get_waiter("volume_deleted").wait(VolumeIds=[volume])
        self.fails("InvalidVolume.NotFound", self.ec2.delete_volume, VolumeId=volume)

    def test_what_is_wrong_or_not_served_is_refused(self):
        for code, wishes in (("InvalidParameterValue", {"VolumeType": "gp9"}),
                             ("InvalidParameterValue", {"Size": 20000}),
                             ("InvalidZone.NotFound", {"AvailabilityZone": "us-east-1z"}),
                             ("MissingParameter", {"VolumeType": "io1", "Size": 4}),
                             ("InvalidParameterCombination", {"Iops": 3000}),
                             ("InvalidSnapshot.NotFound", {"SnapshotId": "snap-0123"}),
                             ("UnsupportedOperation", {"MultiAttachEnabled": True}),
                             ("UnknownParameter", {"OutpostArn": "arn:aws:outposts:x"})):
            arguments = {"AvailabilityZone": ZONE, "Size": 1, **wishes}
            self.fails(code, self.ec2.create_volume, **arguments)
        self.fails("DryRunOperation", self.create, DryRun=True)
        self.fails("UnsupportedOperation", self.ec2.list_snapshots_in_recycle_bin)
        self.fails("InvalidAction", self.ec2.describe_vpcs)
        self.fails("InvalidInstanceID.NotFound", self.ec2.attach_volume, Device="/dev/sdf",
                   VolumeId=self.create()["VolumeId"], InstanceId="i-0123456789abcdef0")
        self.fails("AuthFailure", client(self.server, "ec2", secret="wrong" * 4).describe_volumes)

    def test_filters_pages_and_tags(self):
        volumes = [self.create(TagSpecifications=[{"ResourceType": "volume", "Tags": [
            {"Key": "set", "Value": "pages"}, {"Key": "n", "Value": str(i)}]}])["VolumeId"]
            for i in range(12)]
        ours = {"Filters": [{"Name": "tag:set", "Values": ["pa*"]}]}
        pages = list(self.ec2.get_paginator("describe_volumes").paginate(**ours, PaginationConfig={"PageSize": 5}))
        self.assertEqual([len(page["Volumes"]) for page in pages], [5, 5, 2])
        self.assertEqual(sorted(v["VolumeId"] for p in pages for v in p["Volumes"]), sorted(volumes))
        one = self.ec2.describe_volumes(Filters=[*ours["Filters"], {"Name": "tag:n", "Values": ["3", "x"]}])
        self.assertEqual([v["VolumeId"] for v in one["Volumes"]], [volumes[3]])
        self.fails("InvalidParameterValue", self.ec2.describe_volumes,
                   Filters=[{"Name": "colour", "Values": ["red"]}])
        self.ec2.create_tags(Resources=volumes[:2], Tags=[{"Key": "set", "Value": "other"}])
        self.ec2.delete_tags(Resources=volumes[:2], Tags=[{"Key": "n"}])
        tags = self.ec2.describe_tags(Filters=[{"Name": "resource-id", "Values": volumes[:1]}])["Tags"]
        self.assertEqual([(t["Key"], t["Value"], t["ResourceType"]) for t in tags], [("set", "other", "volume")])
        self.fails("InvalidVolume.NotFound", self.ec2.create_tags, Resources=["vol-0123"],
                   Tags=[{"Key": "a", "Value": "b"}])
        for volume in volumes:
            self.ec2.delete_volume(VolumeId=volume)

    def test_volumes_of_the_command_line_are_there_too(self):
        self.server.create_volume("mine", "1500M")
        found = [v for v in self.ec2.describe_volumes()["Volumes"] if v["Size"] == 2]
        self.assertEqual([v["VolumeType"] for v in found], ["gp3"])
        snapshot = self.ec2.create_snapshot(VolumeId=found[0]["VolumeId"])["SnapshotId"]
        self.ec2.get_waiter("snapshot_completed").wait(SnapshotIds=[snapshot])
        self.assertIn(snapshot, self.server.run_verb("snapshot", "list").stdout)

    def test_a_snapshot_by_blocks(self):
        blocks = {i: os.urandom(BLOCK) for i in (0, 3, 2047)}
        blocks[5] = bytes(BLOCK)
        first = upload(self.ebs, blocks, Description="made of blocks", Tags=[{"Key": "k", "Value": "v"}])
        shown = self.ec2.describe_snapshots(SnapshotIds=[first])["Snapshots"][0]
        self.assertEqual((shown["State"], shown["Progress"], shown["VolumeSize"], shown["Description"]),
                         ("completed", "100%", 1, "made of blocks"))
        expected = {i: data for i, data in blocks.items() if any(data)}
        self.assertEqual(download(self.ebs, first), expected)
        second = upload(self.ebs, {3: bytes(BLOCK), 4: b"x" * BLOCK}, ParentSnapshotId=first)
        changed = self.ebs.list_changed_blocks(FirstSnapshotId=first, SecondSnapshotId=second)["ChangedBlocks"]
        self.assertEqual([(c["BlockIndex"], "FirstBlockToken" in c, "SecondBlockToken" in c) for c in changed],
                         [(3, True, False), (4, False, True)])
        unrelated = upload(self.ebs, {0: b"y" * BLOCK})
        answer = self.fails("ValidationException", self.ebs.list_changed_blocks, FirstSnapshotId=unrelated,
                            SecondSnapshotId=second)
        self.assertEqual(answer["Reason"], "UNRELATED_SNAPSHOTS")
        copy = self.ec2.copy_snapshot(SourceSnapshotId=second, SourceRegion="us-east-1")["SnapshotId"]
        self.ec2.delete_snapshot(SnapshotId=first)
        self.ec2.delete_snapshot(SnapshotId=second)
        del expected[3]
        self.assertEqual(download(self.ebs, copy), {**expected, 4: b"x" * BLOCK})
        self.fails("ResourceNotFoundException", self.ebs.list_snapshot_blocks, SnapshotId=second)

    def test_blocks_that_are_not_what_they_claim(self):
        snapshot = self.ebs.start_snapshot(VolumeSize=1, Timeout=10)["SnapshotId"]
        good = {"SnapshotId": snapshot, "BlockIndex": 0, "BlockData": b"a" * BLOCK, "DataLength": BLOCK,
                "Checksum": digest(b"a" * BLOCK), "ChecksumAlgorithm": "SHA256"}
        for change in ({"Checksum": digest(b"b")}, {"BlockIndex": 2048}, {"DataLength": 5},
                       {"BlockData": b"a" * 5, "DataLength": 5, "Checksum": digest(b"a" * 5)}):
            self.fails("ValidationException", self.ebs.put_snapshot_block, **{**good, **change})
        self.ebs.put_snapshot_block(**good)
        self.fails("ValidationException", self.ebs.complete_snapshot, SnapshotId=snapshot, ChangedBlocksCount=2)
        self.fails("ValidationException", self.ebs.list_snapshot_blocks, SnapshotId=snapshot)
        self.assertEqual(self.ec2.describe_snapshots(SnapshotIds=[snapshot])["Snapshots"][0]["State"], "pending")
        # A restart of the server costs nothing.
        self.server.kill()
        self.server.start()
        self.__class__.ec2 = client(self.server, "ec2")
        self.__class__.ebs = client(self.server, "ebs")
        self.ebs.complete_snapshot(SnapshotId=snapshot, ChangedBlocksCount=1)
        self.fails("ValidationException", self.ebs.put_snapshot_block, **good)
        token = self.ebs.list_snapshot_blocks(SnapshotId=snapshot)["Blocks"][0]["BlockToken"]
        self.fails("ValidationException", self.ebs.get_snapshot_block, SnapshotId=snapshot, BlockIndex=1,
                   BlockToken=token)

    def test_policies_decide(self):
        run = self.server.run_verb("user", "create", "backup", "--json")
        user = json.loads(run.stdout)
        import boto3
        iam = boto3.client("iam", endpoint_url=self.server.endpoint, region_name="us-east-1",
                           aws_access_key_id=ACCESS_KEY, aws_secret_access_key=SECRET_KEY)
        iam.put_user_policy(UserName="backup", PolicyName="p", PolicyDocument=json.dumps({
            "Version": "2012-10-17", "Statement": [
                {"Effect": "Allow", "Action": ["ec2:Describe*", "ebs:List*"], "Resource": "*"},
                {"Effect": "Allow", "Action": "ec2:DeleteVolume", "Resource": "arn:aws:ec2:*:*:volume/*",
                 "Condition": {"StringEquals": {"aws:ResourceTag/team": "blue"}}}]}))
        keys = user["AccessKey"] if "AccessKey" in user else user
        key = keys.get("AccessKeyId") or keys["access_key"]
        secret = keys.get("SecretAccessKey") or keys["secret"]
        theirs = client(self.server, "ec2", key, secret)
        volumes = [self.create(TagSpecifications=[{"ResourceType": "volume", "Tags": [
            {"Key": "team", "Value": team}]}])["VolumeId"] for team in ("red", "blue")]
        self.fails("UnauthorizedOperation", theirs.delete_volume, VolumeId=volumes[0])
        self.fails("UnauthorizedOperation", theirs.create_volume, AvailabilityZone=ZONE, Size=1)
        theirs.delete_volume(VolumeId=volumes[1])
        self.assertIn(volumes[0], [v["VolumeId"] for v in theirs.describe_volumes()["Volumes"]])
        snapshot = upload(self.ebs, {0: b"z" * BLOCK})
        blocks = client(self.server, "ebs", key, secret)
        token = blocks.list_snapshot_blocks(SnapshotId=snapshot)["Blocks"][0]["BlockToken"]
        self.fails("AccessDeniedException", blocks.get_snapshot_block, SnapshotId=snapshot, BlockIndex=0,
                   BlockToken=token)

    def test_the_aws_command(self):
        def aws(*arguments):
            run = subprocess.run([AWS, *arguments, "--output", "json"], env=self.server.client_environment(),
                                 capture_output=True, text=True, timeout=120)
            self.assertEqual(run.returncode, 0, run.stderr)
            return json.loads(run.stdout) if run.stdout.strip() else None
        volume = aws("ec2", "create-volume", "--availability-zone", ZONE, "--size", "1")["VolumeId"]
        aws("ec2", "wait", "volume-available", "--volume-ids", volume)
        snapshot = aws("ec2", "create-snapshot", "--volume-id", volume, "--description", "cli")["SnapshotId"]
        aws("ec2", "wait", "snapshot-completed", "--snapshot-ids", snapshot)
        self.assertEqual(aws("ebs", "list-snapshot-blocks", "--snapshot-id", snapshot)["Blocks"], [])
        aws("ec2", "delete-snapshot", "--snapshot-id", snapshot)
        aws("ec2", "delete-volume", "--volume-id", volume)
        self.assertEqual(aws("ec2", "describe-regions")["Regions"][0]["RegionName"], "us-east-1")


class Attached(AttachedVolumes, Refusals):
    """Volumes as disks of this machine, all by EC2's API."""

    def setUp(self):
        super().setUp()
        self.ec2 = client(self.server, "ec2")
        self.ebs = client(self.server, "ebs")
        self.host = own_host(self.server)
        self.ec2.get_waiter("instance_running").wait(InstanceIds=[self.host])

    def attach_by_id(self, volume, device="/dev/sdf"):
        self.ec2.attach_volume(VolumeId=volume, InstanceId=self.host, Device=device)
        self.ec2.get_waiter("volume_in_use").wait(VolumeIds=[volume])
        link = "/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_" + volume.replace("-", "")
        self.addCleanup(lambda: os.path.islink(link) and os.remove(link))
        return link

    def detach_by_id(self, volume):
        self.ec2.detach_volume(VolumeId=volume)
        self.ec2.get_waiter("volume_available").wait(VolumeIds=[volume])

    def test_data_goes_all_the_way_round(self):
        volume = self.ec2.create_volume(AvailabilityZone=ZONE, Size=1, VolumeType="gp3")["VolumeId"]
        device = self.attach_by_id(volume)
        self.fails("VolumeInUse", self.ec2.attach_volume, VolumeId=volume, InstanceId=self.host, Device="/dev/sdg")
        self.fails("VolumeInUse", self.ec2.delete_volume, VolumeId=volume)
        self.run_tool("mkfs.ext4", "-q", device)
        self.mount.mkdir()
        self.run_tool("mount", device, self.mount)
        files = {f"file{i}": os.urandom(200_000 * i) for i in range(5)}
        for name, body in files.items():
            (self.mount / name).write_bytes(body)
        self.fails("IncorrectState", self.ec2.detach_volume, VolumeId=volume)
        self.run_tool("umount", self.mount)
        snapshots = self.ec2.create_snapshots(InstanceSpecification={"InstanceId": self.host})["Snapshots"]
        snapshot = snapshots[0]["SnapshotId"]
        self.assertEqual([s["VolumeId"] for s in snapshots], [volume])
        self.ec2.get_waiter("snapshot_completed").wait(SnapshotIds=[snapshot])
        blocks = download(self.ebs, snapshot)
        with open(device, "rb") as disk:
            for index in {*blocks, 1000, 2047}:
                disk.seek(index * BLOCK)
                self.assertEqual(disk.read(BLOCK), blocks.get(index, bytes(BLOCK)), f"block {index}")
        self.detach_by_id(volume)
        self.assertFalse(os.path.lexists(device), "the name goes with the device")
        # What is written back by blocks is a volume that mounts.
        copy = upload(self.ebs, blocks)
        restored = self.ec2.create_volume(AvailabilityZone=ZONE, SnapshotId=copy)["VolumeId"]
        self.run_tool("mount", self.attach_by_id(restored), self.mount)
        try:
            for name, body in files.items():
                self.assertEqual((self.mount / name).read_bytes(), body, name)
        finally:
            self.run_tool("umount", self.mount)
        self.detach_by_id(restored)
        self.ec2.delete_volume(VolumeId=volume)
        self.fails("InvalidVolume.NotFound", self.ec2.describe_volumes, VolumeIds=[volume])


if __name__ == "__main__":
    unittest.main()
