"""EC2's images: snapshots from disk images in buckets, machine images, and back to buckets."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import time
import unittest

from ec2_instances_test import own_call
from ec2_test import BLOCK, ZONE, Refusals, client, download
from encrypted_volumes_test import files_with
from strata_server import StrataServer

FORMATS = {"RAW": ("raw", ""), "VHD": ("vpc", "subformat=dynamic,force_size=on"),
           "VMDK": ("vmdk", "subformat=streamOptimized")}
SIZE = 48 * 1024 * 1024


def convert(source, from_format, target, to_format, options=""):
    subprocess.run(["qemu-img", "convert", "-f", from_format, "-O", to_format, *(["-o", options] if options else []),
                    source, target], check=True, capture_output=True, timeout=120)


class ImageClient(Refusals):
    """A server with a bucket for images, and a disk of which they are made."""

    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(tempfile.mkdtemp(prefix="strata-images-"))
        cls.addClassCleanup(shutil.rmtree, cls.folder)
        cls.server = StrataServer()
        cls.server.start()
        cls.addClassCleanup(cls.server.__exit__)
        cls.connect()
        cls.s3.create_bucket(Bucket="images")
        cls.content = bytearray(SIZE)
        for at, length in ((0, 100_000), (5_000_000, 3_000_000), (SIZE - 70_000, 70_000)):
            cls.content[at:at + length] = (os.urandom(length // 2) + b"packed well " * length)[:length]
        cls.content = bytes(cls.content)
        cls.disk = cls.folder / "disk.raw"
        cls.disk.write_bytes(cls.content)

    @classmethod
    def connect(cls):
        cls.ec2, cls.ebs, cls.s3 = (client(cls.server, name) for name in ("ec2", "ebs", "s3"))

    def begin(self, key, kind, **more):
        return self.ec2.import_snapshot(DiskContainer={"Format": kind, "UserBucket": {
            "S3Bucket": "images", "S3Key": key}}, **more)["ImportTaskId"]

    def finish(self, task):
        """The task once it has ended."""
        deadline = time.monotonic() + 120
        while time.monotonic() < deadline:
            if task.startswith("import"):
                found = self.ec2.describe_import_snapshot_tasks(ImportTaskIds=[task])["ImportSnapshotTasks"][0]
                found = found["SnapshotTaskDetail"]
            else:
                found = self.ec2.describe_export_image_tasks(ExportImageTaskIds=[task])["ExportImageTasks"][0]
            if found["Status"] != "active":
                return found
        raise AssertionError(f"{task} does not end")

    def imported(self, key="disk.raw", kind="RAW", **more):
        task = self.finish(self.begin(key, kind, **more))
        self.assertEqual(task["Status"], "completed", task)
        return task["SnapshotId"]

    def put(self, key, path):
        self.s3.put_object(Bucket="images", Key=key, Body=path.read_bytes())

    def check_snapshot(self, snapshot):
        blocks = download(self.ebs, snapshot)
        for index in range(SIZE // BLOCK):
            wanted = self.content[index * BLOCK:(index + 1) * BLOCK]
            self.assertEqual(blocks.get(index, bytes(BLOCK)), wanted, f"block {index}")

    def check_export(self, snapshot, kind):
        made = self.ec2.register_image(Name=f"{kind} of {snapshot}", RootDeviceName="/dev/sda1", BlockDeviceMappings=[
            {"DeviceName": "/dev/sda1", "Ebs": {"SnapshotId": snapshot}}])["ImageId"]
        task = self.ec2.export_image(ImageId=made, DiskImageFormat=kind, S3ExportLocation={
            "S3Bucket": "images", "S3Prefix": "out/"})["ExportImageTaskId"]
        self.assertEqual(self.finish(task)["Status"], "completed")
        exported, back = self.folder / "exported", self.folder / "back.raw"
        self.s3.download_file("images", f"out/{task}.{kind.lower()}", str(exported))
        convert(exported, FORMATS[kind][0], back, "raw")
        with open(back, "rb") as file:
            self.assertEqual(file.read(SIZE), self.content)
        self.assertEqual(back.stat().st_size, 1 << 30, "a volume is whole GiB")

    def key_of(self, snapshot):
        """The master key's name; None: in the clear."""
        shown = self.ec2.describe_snapshots(SnapshotIds=[snapshot])["Snapshots"][0]
        self.assertEqual(shown["Encrypted"], "KmsKeyId" in shown)
        return shown["KmsKeyId"].split(":key/")[1] if shown["Encrypted"] else None


@unittest.skipUnless(shutil.which("qemu-img"), "needs qemu-img")
class Images(ImageClient):
    def test_what_qemu_writes_is_read_and_the_other_way_round(self):
        for kind, (name, options) in FORMATS.items():
            with self.subTest(kind):
                image = self.folder / f"disk.{name}"
                if kind != "RAW":
                    convert(self.disk, "raw", image, name, options)
                self.put(image.name, image)
                snapshot = self.imported(image.name, kind)
                self.check_snapshot(snapshot)
                self.check_export(snapshot, kind)

    def test_bad_images_and_bad_callers(self):
        for code, container in (("MissingParameter", {"Format": "RAW"}),
                                ("InvalidParameterValue", {"Format": "VHDX", "Url": "s3://images/a"}),
                                ("InvalidParameterValue", {"Format": "RAW", "Url": "http://127.0.0.1/a"}),
                                ("InvalidParameterValue", {"Format": "RAW", "Url": "s3://images/nothing"}),
                                ("InvalidParameterValue", {"Format": "RAW", "Url": "s3://nothing/a"})):
            self.fails(code, self.ec2.import_snapshot, DiskContainer=container)
        self.s3.put_object(Bucket="images", Key="text",
                           Body=b"# Disk DescriptorFile\nRW 9 FLAT \"/etc/passwd\" 0\n" * 99)
        for kind in ("VHD", "VMDK"):
            task = self.finish(self.begin("text", kind))
            self.assertEqual(task["Status"], "error")
            self.assertIn(kind, task["StatusMessage"])
        self.fails("InvalidConversionTaskId", self.ec2.cancel_import_task, ImportTaskId="import-snap-0123")
        self.fails("InvalidAMIID.NotFound", self.ec2.describe_images, ImageIds=["ami-0123"])

    def test_policies_of_the_bucket_decide(self):
        import json
        user = json.loads(self.server.run_verb("user", "create", "importer", "--json").stdout)
        iam = client(self.server, "iam")
        keys = user["AccessKey"] if "AccessKey" in user else user
        key = keys.get("AccessKeyId") or keys["access_key"]
        secret = keys.get("SecretAccessKey") or keys["secret"]
        theirs = client(self.server, "ec2", key, secret)
        self.put("disk.raw", self.disk)
        container = {"Format": "RAW", "Url": "s3://images/disk.raw"}
        statements = [{"Effect": "Allow", "Action": "ec2:*", "Resource": "*"}]
        for allowed in (False, True):
            if allowed:
                statements.append({"Effect": "Allow", "Action": "s3:GetObject",
                                   "Resource": "arn:aws:s3:::images/disk.*"})
            iam.put_user_policy(UserName="importer", PolicyName="p", PolicyDocument=json.dumps(
                {"Version": "2012-10-17", "Statement": statements}))
            if allowed:
                task = theirs.import_snapshot(DiskContainer=container)["ImportTaskId"]
                self.assertEqual(self.finish(task)["Status"], "completed")
            else:
                self.fails("UnauthorizedOperation", theirs.import_snapshot, DiskContainer=container)

    def test_a_task_goes_on_after_the_server_was_killed(self):
        self.put("disk.raw", self.disk)
        encrypted = {"Encrypted": True, "KmsKeyId": "finance"}
        tasks = [self.begin("disk.raw", "RAW", ClientToken=str(i), **(encrypted if i % 2 else {})) for i in range(4)]
        self.server.kill()
        self.server.start()
        self.__class__.connect()
        self.assertEqual(self.begin("disk.raw", "RAW", ClientToken="0"), tasks[0])
        for i, task in enumerate(tasks):
            ended = self.finish(task)
            self.assertEqual(ended["Status"], "completed", ended)
            self.check_snapshot(ended["SnapshotId"])
            self.assertEqual(self.key_of(ended["SnapshotId"]), "finance" if i % 2 else None)

    def test_images_from_their_registration_to_their_end(self):
        self.put("disk.raw", self.disk)
        snapshot = self.imported()
        mapping = [{"DeviceName": "/dev/xvda", "Ebs": {"SnapshotId": snapshot, "VolumeSize": 5, "VolumeType": "gp3"}}]
        tags = [{"ResourceType": "image", "Tags": [{"Key": "k", "Value": "v"}]}]
        image = self.ec2.register_image(Name="web 1", Architecture="arm64", Description="d", TagSpecifications=tags,
                                        BlockDeviceMappings=mapping)["ImageId"]
        self.ec2.get_waiter("image_available").wait(ImageIds=[image])
        self.fails("InvalidAMIName.Duplicate", self.ec2.register_image, Name="web 1", BlockDeviceMappings=mapping)
        self.fails("InvalidSnapshot.InUse", self.ec2.delete_snapshot, SnapshotId=snapshot)
        shown = self.ec2.describe_images(Owners=["self"], Filters=[{"Name": "name", "Values": ["web*"]}])["Images"]
        self.assertEqual([(i["ImageId"], i["Architecture"], i["RootDeviceName"], i["Tags"]) for i in shown],
                         [(image, "arm64", "/dev/xvda", [{"Key": "k", "Value": "v"}])])
        disk = shown[0]["BlockDeviceMappings"][0]["Ebs"]
        self.assertEqual((disk["VolumeSize"], disk["VolumeType"], disk["SnapshotId"]), (5, "gp3", snapshot))
        self.ec2.deregister_image(ImageId=image)
        self.assertEqual(self.ec2.describe_images(Filters=[{"Name": "name", "Values": ["web*"]}])["Images"], [])
        self.ec2.delete_snapshot(SnapshotId=snapshot)

    def test_an_image_of_a_machine(self):
        node = own_call(self.server, "RegisterInstance", Name="node1")
        volumes = [self.ec2.create_volume(AvailabilityZone=ZONE, Size=1)["VolumeId"] for _ in range(2)]
        self.ec2.attach_volume(VolumeId=volumes[1], InstanceId=node, Device="/dev/sdf")
        self.fails("UnsupportedOperation", self.ec2.create_image, InstanceId=node, Name="of node1")
        self.ec2.attach_volume(VolumeId=volumes[0], InstanceId=node, Device="/dev/sda1")
        image = self.ec2.create_image(InstanceId=node, Name="of node1")["ImageId"]
        self.ec2.get_waiter("image_available").wait(ImageIds=[image])
        shown = self.ec2.describe_images(ImageIds=[image])["Images"][0]
        self.assertEqual(sorted(d["DeviceName"] for d in shown["BlockDeviceMappings"]), ["/dev/sda1", "/dev/sdf"])
        self.fails("UnsupportedOperation", self.ec2.export_image, ImageId=image, DiskImageFormat="RAW",
                   S3ExportLocation={"S3Bucket": "images"})

    def test_fast_restores_and_what_is_public(self):
        self.put("disk.raw", self.disk)
        snapshot = self.imported()
        done = self.ec2.enable_fast_snapshot_restores(AvailabilityZones=[ZONE], SourceSnapshotIds=[snapshot, "snap-0"])
        self.assertEqual([s["SnapshotId"] for s in done["Successful"]], [snapshot])
        self.assertEqual([s["SnapshotId"] for s in done["Unsuccessful"]], ["snap-0"])
        listed = self.ec2.describe_fast_snapshot_restores()["FastSnapshotRestores"]
        self.assertEqual([(s["SnapshotId"], s["State"]) for s in listed], [(snapshot, "enabled")])
        volume = self.ec2.create_volume(AvailabilityZone=ZONE, SnapshotId=snapshot)["VolumeId"]
        self.ec2.get_waiter("volume_available").wait(VolumeIds=[volume],
                                                     WaiterConfig={"Delay": 0.1, "MaxAttempts": 1200})
        status = self.ec2.describe_volume_status(VolumeIds=[volume])["VolumeStatuses"][0]
        self.assertEqual(status["InitializationStatusDetails"]["Progress"], 100)
        share = {"SnapshotId": snapshot, "OperationType": "add", "Attribute": "createVolumePermission"}
        self.ec2.enable_snapshot_block_public_access(State="block-all-sharing")
        self.assertEqual(self.ec2.get_snapshot_block_public_access_state()["State"], "block-all-sharing")
        self.fails("OperationNotPermitted", self.ec2.modify_snapshot_attribute, GroupNames=["all"], **share)
        self.ec2.disable_snapshot_block_public_access()
        self.ec2.modify_snapshot_attribute(GroupNames=["all"], **share)
        tiers = self.ec2.describe_snapshot_tier_status()["SnapshotTierStatuses"]
        self.assertIn((snapshot, "standard"), [(t["SnapshotId"], t["StorageTier"]) for t in tiers])


@unittest.skipUnless(shutil.which("qemu-img"), "needs qemu-img")
class EncryptedImages(ImageClient):
    def clear_files(self):
        """Files of the server that hold what is in the disk."""
        return files_with(self.server.data, b"packed well " * 8)

    def test_images_become_encrypted_snapshots_and_images_again(self):
        self.s3.put_bucket_encryption(Bucket="images", ServerSideEncryptionConfiguration={
            "Rules": [{"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}}]})
        vmdk = self.folder / "disk.vmdk"
        convert(self.disk, "raw", vmdk, *FORMATS["VMDK"])
        self.put("disk.raw", self.disk)
        self.put("disk.vmdk", vmdk)
        for kind, wishes, key in (("RAW", {"Encrypted": True}, "aws/ebs"),
                                  ("VMDK", {"Encrypted": True, "KmsKeyId": "finance"}, "finance")):
            with self.subTest(kind):
                task = self.finish(self.begin(f"disk.{kind.lower()}", kind, **wishes))
                self.assertEqual((task["Status"], task["Encrypted"]), ("completed", True), task)
                self.assertTrue(task["KmsKeyId"].endswith(":key/" + key))
                self.assertEqual(self.key_of(task["SnapshotId"]), key)
                self.check_snapshot(task["SnapshotId"])
                self.check_export(task["SnapshotId"], kind)
        self.ec2.enable_ebs_encryption_by_default()
        self.addCleanup(self.ec2.disable_ebs_encryption_by_default)
        self.assertEqual(self.key_of(self.imported()), "aws/ebs")
        self.assertEqual(self.key_of(self.imported(Encrypted=False)), "aws/ebs", "nothing new is in the clear")
        self.assertEqual(self.clear_files(), [])
        self.ec2.disable_ebs_encryption_by_default()
        self.assertIsNone(self.key_of(self.imported()))
        self.assertNotEqual(self.clear_files(), [], "what is looked for is found where it is not encrypted")

    def test_bad_keys(self):
        self.put("disk.raw", self.disk)
        container = {"Format": "RAW", "Url": "s3://images/disk.raw"}
        self.fails("InvalidParameterDependency", self.ec2.import_snapshot, DiskContainer=container, KmsKeyId="finance")
        self.fails("KMS.NotFoundException", self.ec2.import_snapshot, DiskContainer=container, Encrypted=True,
                   KmsKeyId="alias/nobody")


class DeleteCommand(unittest.TestCase):
    def test_the_snapshot_of_an_image_goes_with_a_warning_unless_checks_are_strict(self):
        by_url = ("--from", "s3://strata-snapshots")
        for checks, refused, place in (("usual", False, ()), ("strict", True, ()), ("strict", True, by_url)):
            with self.subTest(checks, place=place), StrataServer(arguments=["--s3-checks", checks]) as server:
                server.create_volume("disk", "1M")
                server.run_verb("snapshot", "create", "disk", "--name", "root")
                ec2 = client(server, "ec2")
                disk = {"SnapshotId": ec2.describe_snapshots()["Snapshots"][0]["SnapshotId"]}
                image = ec2.register_image(Name="web", BlockDeviceMappings=[{"DeviceName": "/dev/xvda", "Ebs": disk}])
                run = server.run_verb("snapshot", "delete", "root", *place, check=False)
                self.assertIn(image["ImageId"], run.stderr)
                self.assertEqual((run.returncode != 0, bool(ec2.describe_snapshots()["Snapshots"])), (refused, refused))
                if refused:
                    ec2.deregister_image(ImageId=image["ImageId"])
                    self.assertEqual(server.run_verb("snapshot", "delete", "root").stderr, "")


if __name__ == "__main__":
    unittest.main()
