"""RunInstances and its kin: instances that are a place to attach volumes, where no machine runs."""

import json
import unittest

from ec2_instances_test import Machine
from ec2_test import BLOCK, client, guests, own_host, upload
from ec2_volumes_test import SOON, OwnServer, tagged, where
from strata_server import ACCESS_KEY, SECRET_KEY

PUBLIC_IMAGE = "ami-0abcdef1234567890"


def disk(device, **ebs):
    return {"DeviceName": device, "Ebs": ebs}


class Launches(OwnServer):
    def launch(self, by=None, **wishes):
        wishes = {"ImageId": PUBLIC_IMAGE, "MinCount": 1, "MaxCount": 1, **wishes}
        return (by or self.ec2).run_instances(**wishes)["Instances"]

    def instance(self, instance):
        return self.ec2.describe_instances(InstanceIds=[instance])["Reservations"][0]["Instances"][0]

    def disks(self, instance):
        return {one["DeviceName"]: one["Ebs"]["VolumeId"] for one in self.instance(instance)["BlockDeviceMappings"]}

    def reaches(self, state, instance):
        self.ec2.get_waiter("instance_" + state).wait(InstanceIds=[instance], **SOON)

    def test_an_instance_from_its_launch_to_its_end(self):
        made, = self.launch(
            InstanceType="t3.micro", KeyName="mine", SecurityGroupIds=["sg-0b03"], UserData="#!/bin/sh",
            Placement={"AvailabilityZone": "us-east-1b"},
            TagSpecifications=[tagged("instance", role="web"), tagged("volume", cost="7")],
            BlockDeviceMappings=[disk("/dev/sdf", VolumeSize=2, VolumeType="gp3", DeleteOnTermination=False),
                                 disk("/dev/sdg", VolumeSize=1, Encrypted=True),
                                 {"DeviceName": "/dev/sdc", "VirtualName": "ephemeral0"}])
        instance = made["InstanceId"]
        self.restart()
        for state in ("exists", "running", "status_ok"):
            self.reaches(state, instance)
        disks = self.disks(instance)
        self.assertEqual(list(disks), ["/dev/sda1", "/dev/sdf", "/dev/sdg"])
        root = self.volume(disks["/dev/sda1"])
        self.assertEqual((root["Size"], root["AvailabilityZone"], root["Tags"]),
                         (8, "us-east-1b", [{"Key": "cost", "Value": "7"}]))
        self.assertTrue(self.volume(disks["/dev/sdg"])["Encrypted"])
        self.ec2.create_tags(Resources=[instance], Tags=[{"Key": "team", "Value": "blue"}])
        for name, value in (("tag:role", "web"), ("tag:team", "blue"), ("image-id", PUBLIC_IMAGE),
                            ("key-name", "mine")):
            self.assertEqual(len(self.ec2.describe_instances(**where(name, value))["Reservations"]), 1, name)
        to = {"InstanceId": instance, "Device": "/dev/sdh"}
        far, near = self.create(), self.create(AvailabilityZone="us-east-1b")
        self.fails("InvalidVolume.ZoneMismatch", self.ec2.attach_volume, VolumeId=far, **to)
        self.ec2.attach_volume(VolumeId=near, **to)
        self.ec2.modify_instance_attribute(InstanceId=instance,
                                           BlockDeviceMappings=[disk("/dev/sdh", DeleteOnTermination=True)])
        self.fails("InvalidInstanceID.NotFound", client(self.server, "ec2", region="eu-west-1").terminate_instances,
                   InstanceIds=[instance])
        machine = Machine(self.server, near)
        self.addCleanup(machine.leave)
        self.ec2.create_snapshot(VolumeId=root["VolumeId"])
        change, = self.ec2.terminate_instances(InstanceIds=[instance])["TerminatingInstances"]
        self.assertEqual(change["PreviousState"]["Name"], "running")
        self.assertTrue(machine.was_closed())
        self.reaches("terminated", instance)
        self.assertEqual(self.volumes(**where("status", "available")), sorted([far, disks["/dev/sdf"]]))
        self.stored(far, disks["/dev/sdf"])
        self.ec2.terminate_instances(InstanceIds=[instance])
        self.fails("IncorrectState", self.ec2.attach_volume, VolumeId=disks["/dev/sdf"], **to)
        self.fails("IncorrectInstanceState", self.ec2.start_instances, InstanceIds=[instance])
        self.assertEqual(json.loads(self.server.run_verb("instance", "list", "--json").stdout)["instances"], [])

    def test_the_same_token_gives_the_same_instances(self):
        first = [one["InstanceId"] for one in self.launch(MaxCount=3, ClientToken="t")]
        self.restart()
        self.assertEqual([one["InstanceId"] for one in self.launch(MaxCount=3, ClientToken="t")], first)
        self.assertEqual(len(self.volumes()), 3)
        reservation, = self.ec2.describe_instances(**where("client-token", "t"))["Reservations"]
        self.assertEqual([one["AmiLaunchIndex"] for one in reservation["Instances"]], [0, 1, 2])
        self.fails("IdempotentParameterMismatch", self.launch, MaxCount=2, ClientToken="t")

    def test_a_launch_that_fails_leaves_nothing(self):
        for code, wishes in (("InvalidSnapshot.NotFound", {"BlockDeviceMappings": [disk("sdf", SnapshotId="snap-01")]}),
                             ("InvalidParameterValue", {"BlockDeviceMappings": [disk("sdf", VolumeSize=99999)]}),
                             ("InvalidBlockDeviceMapping", {"BlockDeviceMappings": [disk("sdf", VolumeType="gp3")]}),
                             ("UnknownParameter", {"BlockDeviceMappings": [disk("sdf", OutpostArn="x")]}),
                             ("InvalidAMIID.Malformed", {"ImageId": "ubuntu"}),
                             ("InvalidParameterValue", {"MinCount": 2}),
                             ("InstanceLimitExceeded", {"MinCount": 500, "MaxCount": 500}),
                             ("InvalidParameterValue", {"Placement": {"AvailabilityZone": "eu-west-1a"}})):
            self.fails(code, self.launch, **wishes)
        self.assertEqual(guests(self.ec2), [])
        self.stored()

    def test_an_own_image_brings_its_data(self):
        snapshot = upload(client(self.server, "ebs"), {1: b"x" * BLOCK})
        image = self.ec2.register_image(Name="system", BlockDeviceMappings=[disk("/dev/xvda", SnapshotId=snapshot)])
        made, = self.launch(ImageId=image["ImageId"], BlockDeviceMappings=[disk("/dev/xvda", VolumeSize=3)])
        root = self.disks(made["InstanceId"])["/dev/xvda"]
        self.assertEqual((self.volume(root)["Size"], self.contents(root)), (3, {1: b"x" * BLOCK}))

    def test_stopping_and_protections(self):
        instance = self.launch(DisableApiTermination=True, DisableApiStop=True)[0]["InstanceId"]
        other = self.launch()[0]["InstanceId"]
        root = self.disks(instance)["/dev/sda1"]
        self.restart()
        self.fails("OperationNotPermitted", self.ec2.terminate_instances, InstanceIds=[other, instance])
        self.fails("OperationNotPermitted", self.ec2.stop_instances, InstanceIds=[instance])
        self.fails("IncorrectState", self.ec2.detach_volume, VolumeId=root)
        self.reaches("running", other)
        self.ec2.modify_instance_attribute(InstanceId=instance, DisableApiStop={"Value": False})
        self.ec2.stop_instances(InstanceIds=[instance])
        self.reaches("stopped", instance)
        self.assertEqual(self.ec2.describe_instance_status(InstanceIds=[instance])["InstanceStatuses"], [])
        self.ec2.modify_instance_attribute(InstanceId=instance, InstanceType={"Value": "m5.large"})
        self.ec2.detach_volume(VolumeId=root)
        self.ec2.start_instances(InstanceIds=[instance])
        self.assertEqual(self.instance(instance)["InstanceType"], "m5.large")
        attribute = {"InstanceId": instance, "Attribute": "disableApiTermination"}
        self.assertTrue(self.ec2.describe_instance_attribute(**attribute)["DisableApiTermination"]["Value"])
        self.ec2.modify_instance_attribute(**attribute, Value="False")
        self.ec2.terminate_instances(InstanceIds=[other, instance])
        self.assertEqual(self.volumes(), [root])
        hosts = self.ec2.describe_instances(**where("instance-type", "strata.host"))["Reservations"]
        self.assertIn(own_host(self.server), [one["Instances"][0]["InstanceId"] for one in hosts])
        self.fails("UnsupportedOperation", self.ec2.terminate_instances, InstanceIds=[own_host(self.server)])

    def test_snapshots_of_an_instance(self):
        made, = self.launch(BlockDeviceMappings=[disk("/dev/sdf", VolumeSize=1)],
                            TagSpecifications=[tagged("volume", cost="7", use="data")])
        snapshot, = self.ec2.create_snapshots(
            InstanceSpecification={"InstanceId": made["InstanceId"], "ExcludeBootVolume": True},
            CopyTagsFromSource="volume", TagSpecifications=[tagged("snapshot", use="backup")])["Snapshots"]
        self.assertEqual((snapshot["VolumeSize"], snapshot["Tags"]), (1, tagged("", cost="7", use="backup")["Tags"]))
        self.ec2.create_image(InstanceId=made["InstanceId"], Name="whole",
                              TagSpecifications=[tagged("image", of="it"), tagged("snapshot", of="image")])
        self.assertEqual(len(self.ec2.describe_snapshots(**where("tag:of", "image"))["Snapshots"]), 2)

    def test_policies_decide_on_each_volume_and_instance(self):
        import boto3
        iam = boto3.client("iam", endpoint_url=self.server.endpoint, region_name="us-east-1",
                           aws_access_key_id=ACCESS_KEY, aws_secret_access_key=SECRET_KEY)
        iam.create_user(UserName="app")
        keys = iam.create_access_key(UserName="app")["AccessKey"]
        iam.put_user_policy(UserName="app", PolicyName="p", PolicyDocument=json.dumps({
            "Version": "2012-10-17", "Statement": [
                {"Effect": "Allow", "Action": ["ec2:RunInstances", "ec2:CreateTags"], "Resource": "*"},
                {"Effect": "Deny", "Action": "ec2:RunInstances", "Resource": "arn:aws:ec2:*:*:volume/*",
                 "Condition": {"Bool": {"ec2:Encrypted": "false"}}},
                {"Effect": "Allow", "Action": "ec2:TerminateInstances", "Resource": "*",
                 "Condition": {"StringEquals": {"aws:ResourceTag/team": "blue"}}}]}))
        theirs = client(self.server, "ec2", keys["AccessKeyId"], keys["SecretAccessKey"])
        self.fails("UnauthorizedOperation", self.launch, by=theirs)
        blue, red = (self.launch(theirs, BlockDeviceMappings=[disk("/dev/sda1", Encrypted=True)],
                                 TagSpecifications=[tagged("instance", team=team)])[0]["InstanceId"]
                     for team in ("blue", "red"))
        self.fails("UnauthorizedOperation", theirs.terminate_instances, InstanceIds=[blue, red])
        theirs.terminate_instances(InstanceIds=[blue])


if __name__ == "__main__":
    unittest.main()
