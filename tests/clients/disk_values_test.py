"""Values and combinations of parameters that EC2 and Compute Engine must not drop in silence."""

import datetime
import json
import shlex
import unittest

from emulated import Emulated
from nbd_late_write import NEW, READ_ONLY, Client
from parameters.disk_stages import (DISK, DISKS, HYPERDISK, IMAGE, INSERT, LAUNCH, START, VOLUME, EbsStage, Ec2Stage,
                                    GceStage, elements)
from parameters.scenes import Run
from plain_http import Line


class DiskValues(Emulated):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.ec2 = Ec2Stage(cls.enterClassContext(Line(cls.server.s3_address)))
        cls.gce = GceStage(cls.enterClassContext(Line(cls.listeners["gce"])), cls.ec2)

    def reported(self, stage, call):
        self.control("DELETE", "requests")
        stage.call(call)
        [found] = self.control("POST", "requests/find", {"operation": call.split()[0]})["requests"]
        return found.get("ignored", [])

    def compute(self, call):
        return json.loads(self.gce.call(call))

    def test_no_item_of_a_list_is_skipped(self):
        many_ids = " ".join(f"ResourceId.{i}={{grown}}" for i in range(1001))
        many_filters = " ".join(f"Filter.{i}.Name=size Filter.{i}.Value.1=1" for i in range(201))
        for code, call in [
                ("MissingParameter", "DeleteTags ResourceId.1={grown} Tag.1.Value=1"),
                ("MissingParameter", "DeleteTags ResourceId.1={grown} Tag.Key=a"),
                ("MissingParameter", "DeleteTags ResourceId.1={grown} Tag.member.1.Key=a"),
                ("MissingParameter", "DescribeVolumes Filter.Name=size Filter.Value.1=9"),
                ("MissingParameter", "DescribeVolumes Filter.1.Value.1=a Filter.2.Name=size Filter.2.Value.1=9"),
                ("MissingParameter", VOLUME + " TagSpecification.1.Tag.1.Key=a"),
                ("MissingParameter", IMAGE + " BlockDeviceMapping.2.Ebs.SnapshotId={snapshot}"),
                ("MissingParameter", "ModifySnapshotAttribute SnapshotId={public} UserGroup.1=all"),
                ("InvalidParameterValue", "ModifySnapshotAttribute SnapshotId={public} UserId.1=1 OperationType=drop"),
                ("InvalidParameterValue", "DeleteTags " + many_ids),
                ("FilterLimitExceeded", "DescribeVolumes " + many_filters)]:
            with self.subTest(call[:80]):
                self.assertEqual(Run(self.ec2).attempt(call).code, code)
        self.assertEqual(elements("key", self.ec2.call("DescribeVolumes VolumeId.1={grown}")), ["a", "b"])

    def test_values_without_effect_are_reported(self):
        for stage, call, name in [
                (self.ec2, LAUNCH + " SubnetId=a NetworkInterface.1.SubnetId=b", "body:NetworkInterface.SubnetId"),
                (self.ec2, LAUNCH + " TagSpecification.1.ResourceType=network-interface",
                 "body:TagSpecification.ResourceType"),
                (self.ec2, LAUNCH + " Placement.Shelf=1", "body:Placement.Shelf"),
                (self.ec2, "ModifyInstanceAttribute InstanceId={instance} DisableApiStop.Value=true Attribute=kernel "
                 "Value=a", "body:Value"),
                (EbsStage(self.ec2.line), START + " Tags.Key=a Tags.Colour=red", "body:Tags.Colour"),
                (self.gce, "zones.get ?alt=proto", "query:alt"),
                (self.gce, "disks.update /disk={disk} name=other", "body:name"),
                (self.gce, "disks.update /disk={disk} ?paths=labels", "query:paths"),
                (self.gce, "instances.attachDisk /instance={machine} source={new_disk} type=SCRATCH", "body:type")]:
            with self.subTest(call):
                self.assertEqual(self.reported(stage, call), [name])

    def test_settings_that_ask_for_nothing_pass(self):
        unset = " HibernationOptions.Configured=false Monitoring.Enabled=false IamInstanceProfile.Name="
        self.assertEqual(self.reported(self.ec2, LAUNCH + unset), [])
        as_aws_ami = " Description= EnaSupport=false ImageLocation= SriovNetSupport=simple"
        self.assertEqual(self.reported(self.ec2, IMAGE + as_aws_ami), [])
        usual = " physicalBlockSizeBytes=4096 accessMode=READ_WRITE_SINGLE"
        self.assertEqual(self.reported(self.gce, INSERT + usual), [])

    def test_turning_off_an_unserved_attribute_is_refused(self):
        call = "ModifyInstanceAttribute InstanceId={instance} SourceDestCheck.Value=false"
        for more in "", " DisableApiStop.Value=false":
            self.assertEqual(Run(self.ec2).attempt(call + more).code, "UnknownParameter")

    def test_an_image_has_no_speeds_that_a_launch_would_refuse(self):
        call = f"{IMAGE} {DISK}.Ebs.VolumeType=gp2 {DISK}.Ebs.Iops=3000"
        self.assertEqual(Run(self.ec2).attempt(call).code, "InvalidParameterCombination")

    def test_an_image_of_a_volume_beyond_ec2s_limits_can_be_launched(self):
        listed = set(elements("volumeId", self.ec2.call("DescribeVolumes")))
        self.server.run_verb("volume", "create", "quick", "1G", "--profile", "gp3", "--iops", "9000")
        [volume] = set(elements("volumeId", self.ec2.call("DescribeVolumes"))) - listed
        machine = self.ec2.make("machine")
        self.ec2.call(f"AttachVolume VolumeId={volume} InstanceId={machine} Device=/dev/sda1")
        image = self.ec2.made(self.ec2.call(f"CreateImage Name=quick InstanceId={machine}"))
        self.ec2.call(f"{LAUNCH} ImageId={image}")

    def test_an_image_keeps_the_speeds_of_its_volumes(self):
        root = f"{DISK}.DeviceName=/dev/sda1 {DISK}.Ebs.VolumeSize=9"
        first = self.ec2.made(self.ec2.call(f"{LAUNCH} {root} {DISK}.Ebs.VolumeType=io2 {DISK}.Ebs.Iops=400"))
        image = self.ec2.made(self.ec2.call(f"CreateImage Name=fast InstanceId={first}"))
        for mapping, iops in ("", "400"), (root, "400"), (f"{root} {DISK}.Ebs.VolumeType=gp3", "3000"):
            [volume] = elements("volumeId", self.ec2.call(f"{LAUNCH} ImageId={image} {mapping}"))
            self.assertEqual(elements("iops", self.ec2.call(f"DescribeVolumes VolumeId.1={volume}")), [iops])

    def test_the_order_of_instances_does_not_depend_on_the_page_size(self):
        for _ in range(2):
            self.ec2.call(LAUNCH + " MaxCount=6")
        paged, tokens = [], [""]
        while tokens:
            page = self.ec2.call(f"DescribeInstances MaxResults=5 NextToken={tokens[0]}")
            paged += elements("instanceId", page)
            tokens = elements("nextToken", page)
        self.assertEqual(paged, elements("instanceId", self.ec2.call("DescribeInstances")))

    def test_pages_hold_both_images_of_one_name(self):
        self.gce.call("images.insert name=twin sourceSnapshot={snapshot}")
        self.ec2.call(IMAGE + " Name=twin")
        call = "images.list ?filter=name=twin ?maxResults=1 '?orderBy=name asc'"
        first = self.compute(call)
        [second] = self.compute(f"{call} ?pageToken={first['nextPageToken']}")["items"]
        self.assertNotEqual(first["items"][0]["id"], second["id"])

    def test_a_source_is_the_one_that_its_link_names(self):
        self.gce.call(INSERT + " name=base")
        self.gce.call(INSERT + " name=base sizeGb=2 /project=q")
        self.gce.call(f"images.insert name=far sourceDisk=projects/q/{DISKS}/base")
        self.assertEqual(self.compute("images.get /image=far")["diskSizeGb"], "2")
        self.assertEqual(Run(self.gce).attempt(INSERT + " sourceImage=global/snapshots/far").code, "invalid")

    def test_another_machine_cannot_write_a_disk_that_is_attached_read_only(self):
        disk = self.gce.make("disk")
        for mode, flag in ("READ_ONLY", READ_ONLY), ("READ_WRITE", 0):
            self.gce.call(f"instances.attachDisk /instance={{machine}} source={disk} deviceName=data mode={mode}")
            for export in disk, disk + ":exclusive":
                with Client(self.server.nbd_address, export) as client:
                    self.assertEqual(client.flags & READ_ONLY, flag)
                    if flag:
                        self.assertRaises(PermissionError, client.save, NEW)
            self.gce.call("instances.detachDisk /instance={machine} ?deviceName=data")

    def test_an_update_applies_only_its_mask(self):
        self.gce.call(HYPERDISK + " name=masked")
        self.gce.call("disks.update /disk=masked ?updateMask=provisioned_iops provisionedIops=4000 sizeGb=20 "
                      "status=READY @x-http-method-override=PATCH")
        disk = self.compute("disks.get /disk=masked")
        self.assertEqual((disk["sizeGb"], disk["provisionedIops"]), ("10", "4000"))

    def test_filters_have_googles_meaning(self):
        for more in "name=db-1 labels=keep:yes", "name=db-2 sizeGb=2", "name=web":
            self.gce.call(f"{INSERT} /project=f {more}")
        self.gce.call("instances.attachDisk /project=f /instance={machine} source=web deviceName=www")
        soon = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=-8))) + datetime.timedelta(hours=1)
        for kind, text, names in [
                ("disks", "name ne 'db-.*'", "web"),
                ("disks", "(name = db-1) OR (name = db-2) AND (sizeGb = 2)", "db-2"),
                ("disks", 'name != "db-*"', "web"),
                ("disks", "name:db*", "db-1 db-2"),
                ("disks", "name = *-2", "db-2"),
                ("disks", "-labels.keep:*", "db-2 web"),
                ("disks", f'creationTimestamp < "{soon.isoformat()}"', "db-1 db-2 web"),
                ("instances", "disks.deviceName = www", self.gce.shared["machine"])]:
            with self.subTest(text):
                items = self.compute(f"{kind}.list /project=f ?filter={shlex.quote(text)}")["items"]
                self.assertEqual([one["name"] for one in items], names.split())


if __name__ == "__main__":
    unittest.main()
