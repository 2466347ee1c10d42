"""A policy about a volume, snapshot, instance or tag holds in every call of the disk APIs that uses it."""

import json
import unittest

from ec2_instances_test import own_call
from grant_bounds_test import ALL, WithUser
from owner_table_test import succeeds
from plain_http import GOOGLE, Keys, Request

KEPT = [{"Key": "kept", "Value": "yes"}]
NOT_THE_KEPT = {"Effect": "Deny", "Action": "ec2:*", "Resource": "*",
                "Condition": {"StringEquals": {"aws:ResourceTag/kept": "yes"}}}
ZONE = "/compute/v1/projects/demo/zones/us-central1-a"


def deny(**condition):
    return {**ALL, "Effect": "Deny", "Condition": condition}


class WithDisks(WithUser):
    def setUp(self):
        self.serve(gce="127.0.0.1:0")
        self.ec2 = self.client("ec2")

    def snapshot(self, kept):
        ebs = self.client("ebs")
        made = ebs.start_snapshot(VolumeSize=1, Tags=KEPT if kept else [])["SnapshotId"]
        ebs.complete_snapshot(SnapshotId=made, ChangedBlocksCount=0)
        return made

    def image_of(self, name, *snapshots):
        return {"Name": name, "BlockDeviceMappings": [{"DeviceName": "/dev/sd" + letter, "Ebs": {"SnapshotId": one}}
                                                      for letter, one in zip("fg", snapshots)]}


class Ec2(WithDisks):
    def test_an_image_is_registered_only_of_allowed_snapshots(self):
        alice = self.user_with("ec2", ALL, NOT_THE_KEPT)
        free, kept = self.snapshot(False), self.snapshot(True)
        self.assertTrue(succeeds(alice.register_image, **self.image_of("one", free)))
        self.assertFalse(succeeds(alice.register_image, **self.image_of("two", free, kept)))

    def test_an_image_takes_only_allowed_snapshots_with_it(self):
        alice = self.user_with("ec2", ALL, NOT_THE_KEPT)
        free, kept = self.snapshot(False), self.snapshot(True)
        image = self.ec2.register_image(**self.image_of("two", free, kept))["ImageId"]
        results = alice.deregister_image(ImageId=image, DeleteAssociatedSnapshots=True)["DeleteSnapshotResults"]
        self.assertEqual({one["SnapshotId"]: one["ReturnCode"] for one in results},
                         {free: "success", kept: "missing-permissions"})
        self.assertEqual([one["SnapshotId"] for one in self.ec2.describe_snapshots()["Snapshots"]], [kept])

    def test_snapshots_of_an_instance_need_each_of_its_volumes(self):
        alice = self.user_with("ec2", ALL, NOT_THE_KEPT)
        instance = self.ec2.run_instances(ImageId="ami-0abcdef1234567890", MinCount=1, MaxCount=1, BlockDeviceMappings=[
            {"DeviceName": "/dev/sdf", "Ebs": {"VolumeSize": 1}}])["Instances"][0]["InstanceId"]
        kept, = (one["VolumeId"] for one in self.ec2.describe_volumes()["Volumes"] if one["Size"] == 1)
        self.ec2.create_tags(Resources=[kept], Tags=KEPT)
        self.assertFalse(succeeds(alice.create_snapshots, InstanceSpecification={"InstanceId": instance}))
        self.assertTrue(succeeds(alice.create_snapshots,
                                 InstanceSpecification={"InstanceId": instance, "ExcludeDataVolumeIds": [kept]}))

    def test_an_image_of_an_instance_needs_its_new_snapshots_but_not_its_volumes(self):
        alice = self.user_with("ec2", {"Effect": "Allow", "Action": "ec2:*", "NotResource": "arn:aws:ec2:*:*:volume/*"},
                               {**deny(StringEquals={"aws:RequestTag/kept": "yes"}),
                                "Resource": "arn:aws:ec2:*::snapshot/*"})
        instance = self.ec2.run_instances(ImageId="ami-0abcdef1234567890", MinCount=1,
                                          MaxCount=1)["Instances"][0]["InstanceId"]
        for kind, allowed in (("image", True), ("snapshot", False)):
            self.assertEqual(succeeds(alice.create_image, InstanceId=instance, Name=kind,
                                      TagSpecifications=[{"ResourceType": kind, "Tags": KEPT}]), allowed)

    def test_fast_restores_are_switched_only_for_allowed_snapshots(self):
        alice = self.user_with("ec2", {**ALL, "Resource": "arn:aws:ec2:*:*:snapshot/*"}, NOT_THE_KEPT)
        free, kept = self.snapshot(False), self.snapshot(True)
        for call in (alice.enable_fast_snapshot_restores, alice.disable_fast_snapshot_restores):
            self.assertTrue(succeeds(call, AvailabilityZones=["us-east-1a"], SourceSnapshotIds=[free]))
            self.assertFalse(succeeds(call, AvailabilityZones=["us-east-1a"], SourceSnapshotIds=[free, kept]))

    def test_conditions_see_the_id_of_each_resource(self):
        launched = self.ec2.run_instances(ImageId="ami-0abcdef1234567890", MinCount=2, MaxCount=2)["Instances"]
        instances = [one["InstanceId"] for one in launched]
        snapshots = [self.snapshot(False), self.snapshot(False)]
        volumes = [self.ec2.create_volume(AvailabilityZone="us-east-1a", Size=1)["VolumeId"] for _ in range(2)]
        alice = self.user_with("ec2", ALL, deny(StringEquals={"ec2:InstanceID": instances[0]}),
                               deny(StringEquals={"ec2:SnapshotID": snapshots[0]}),
                               deny(StringEquals={"ec2:VolumeID": volumes[0]}))
        for instance, snapshot, volume, allowed in zip(instances, snapshots, volumes, (False, True)):
            self.assertEqual([succeeds(alice.terminate_instances, InstanceIds=[instance]),
                              succeeds(alice.copy_snapshot, SourceRegion="us-east-1", SourceSnapshotId=snapshot),
                              succeeds(alice.create_tags, Resources=[volume], Tags=KEPT)], [allowed] * 3)


class Ebs(WithDisks):
    def test_a_snapshot_starts_only_from_an_allowed_parent(self):
        free, kept, named = self.snapshot(False), self.snapshot(True), self.snapshot(False)
        alice = self.user_with("ebs", ALL, {**NOT_THE_KEPT, "Action": "ebs:*"},
                               {"Effect": "Deny", "Action": "ebs:*", "Resource": "arn:aws:ec2:*::snapshot/" + named})
        for parent in (kept, named):
            self.assertFalse(succeeds(alice.start_snapshot, VolumeSize=1, ParentSnapshotId=parent))
        wish = {"VolumeSize": 1, "ParentSnapshotId": free, "ClientToken": "once"}
        child = alice.start_snapshot(**wish)["SnapshotId"]
        alice.complete_snapshot(SnapshotId=child, ChangedBlocksCount=0)
        self.ec2.delete_snapshot(SnapshotId=free)
        self.assertEqual(alice.start_snapshot(**wish)["SnapshotId"], child)

    def test_conditions_see_the_size_and_description_of_a_new_snapshot(self):
        alice = self.user_with("ebs", ALL, deny(NumericGreaterThan={"ebs:VolumeSize": "2"}),
                               deny(StringEquals={"ebs:Description": "secret"}))
        self.assertTrue(succeeds(alice.start_snapshot, VolumeSize=2, Description="plain"))
        self.assertFalse(succeeds(alice.start_snapshot, VolumeSize=3))
        self.assertFalse(succeeds(alice.start_snapshot, VolumeSize=2, Description="secret"))


class ComputeEngine(WithDisks):
    def call(self, caller, path, body=None):
        keys = Keys(self.callers[caller].access_key, self.callers[caller].secret_key)
        request = Request("GET", ZONE + path)
        if body is not None:
            request = Request("POST", ZONE + path, body=json.dumps(body).encode())
        return self.send("gce", GOOGLE.in_header(request, "localhost", keys), "localhost")

    def test_a_disk_from_an_image_obeys_the_tags_of_its_snapshot(self):
        self.user_with("ec2", ALL, NOT_THE_KEPT)
        for name, status in (("free", 200), ("kept", 403)):
            self.ec2.register_image(**self.image_of(name, self.snapshot(name == "kept")))
            answer = self.call("alice", "/disks", {"name": name, "sourceImage": "global/images/" + name})
            self.assertEqual(answer.status, status, answer.body)

    def test_attaching_obeys_the_tags_of_the_instance(self):
        self.user_with("ec2", ALL, NOT_THE_KEPT)
        node = own_call(self.server, "RegisterInstance", Name="node")
        self.ec2.create_tags(Resources=[node], Tags=KEPT)
        self.assertEqual(self.call("alice", "/disks", {"name": "data", "sizeGb": "10"}).status, 200)
        source = {"source": "zones/us-central1-a/disks/data", "deviceName": "data"}
        for caller, status in (("alice", 403), ("owner", 200)):
            answer = self.call(caller, "/instances/node/attachDisk", source)
            self.assertEqual(answer.status, status, answer.body)

    def test_conditions_see_the_id_of_each_resource(self):
        for name in ("kept", "free"):
            self.call("owner", "/disks", {"name": name, "sizeGb": "10", "labels": {"name": name}})
        volume, = self.ec2.describe_volumes(Filters=[{"Name": "tag:name", "Values": ["kept"]}])["Volumes"]
        nodes = {name: own_call(self.server, "RegisterInstance", Name=name) for name in ("kept", "free")}
        snapshots = {name: self.snapshot(False) for name in ("kept", "free")}
        self.user_with("ec2", ALL, deny(StringEquals={"ec2:VolumeID": volume["VolumeId"]}),
                       deny(StringEquals={"ec2:InstanceID": nodes["kept"]}),
                       deny(StringEquals={"ec2:SnapshotID": snapshots["kept"]}))
        for name, status in (("kept", 403), ("free", 200)):
            self.ec2.register_image(**self.image_of(name, snapshots[name]))
            for path, body in ((f"/disks/{name}/resize", {"sizeGb": "11"}),
                               (f"/instances/{name}/attachDisk", {"source": "zones/us-central1-a/disks/free"}),
                               ("/disks", {"name": "of-" + name, "sourceImage": "global/images/" + name})):
                with self.subTest(name=name, path=path):
                    answer = self.call("alice", path, body)
                    self.assertEqual(answer.status, status, answer.body)

    def test_labels_obey_conditions_on_tags(self):
        self.user_with("ec2", ALL, {"Effect": "Deny", "Action": ["ec2:CreateTags", "ec2:DeleteTags"], "Resource": "*",
                                    "Condition": {"ForAnyValue:StringEquals": {"aws:TagKeys": "team"}}})
        self.call("owner", "/disks", {"name": "data", "sizeGb": "10", "labels": {"team": "a"}})
        for labels, status in (({"team": "a", "x": "1"}, 200), ({"team": "a"}, 200), ({"team": "b"}, 403), ({}, 403)):
            with self.subTest(labels):
                before = json.loads(self.call("owner", "/disks/data").body)["labelFingerprint"]
                answer = self.call("alice", "/disks/data/setLabels", {"labels": labels, "labelFingerprint": before})
                self.assertEqual(answer.status, status, answer.body)


if __name__ == "__main__":
    unittest.main(verbosity=2)
