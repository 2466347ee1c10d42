"""What programs that manage fleets of volumes ask of EC2's API: zones, filters, copies, tiers, and deleting early."""

import contextlib
import json
import os
import re
import subprocess
import threading
import unittest

from ec2_instances_test import Machine, own_call
from ec2_test import BLOCK, ZONE, Refusals, client, download, upload
from strata_server import BINARY, StrataServer, wait_for

SOON = {"WaiterConfig": {"Delay": 0.1, "MaxAttempts": 1200}}


def tagged(kind, **tags):
    return {"ResourceType": kind, "Tags": [{"Key": key, "Value": value} for key, value in tags.items()]}


def where(name, *values):
    return {"Filters": [{"Name": name, "Values": list(values)}]}


class OwnServer(Refusals):
    def setUp(self):
        self.server = self.enterContext(StrataServer())
        self.ec2 = client(self.server, "ec2")

    def restart(self):
        self.server.kill()
        self.server.start()
        self.ec2 = client(self.server, "ec2")

    def create(self, **wishes):
        return self.ec2.create_volume(**{"AvailabilityZone": ZONE, "Size": 1, **wishes})["VolumeId"]

    def volume(self, volume):
        return self.ec2.describe_volumes(VolumeIds=[volume])["Volumes"][0]

    def volumes(self, **wishes):
        return [one["VolumeId"] for one in self.ec2.describe_volumes(**wishes)["Volumes"]]

    def fill(self, volume, blocks):
        """Writes so many random blocks, and returns them by index."""
        data = os.urandom(blocks * BLOCK)
        subprocess.run(["nbdcopy", "--flush", "-", self.server.nbd_uri(volume)], input=data, check=True, timeout=120)
        return {index: data[index * BLOCK:(index + 1) * BLOCK] for index in range(blocks)}

    def blocks_of(self, snapshot):
        self.ec2.get_waiter("snapshot_completed").wait(SnapshotIds=[snapshot], **SOON)
        return download(client(self.server, "ebs"), snapshot)

    def contents(self, volume):
        return self.blocks_of(self.ec2.create_snapshot(VolumeId=volume)["SnapshotId"])

    def stored(self, *names):
        """Waits until the server has the images of these volumes and no others."""
        def there():
            listed = json.loads(self.server.run_verb("volume", "list", "--json").stdout)["volumes"]
            folders = [one.name for one in (self.server.data / "volumes").iterdir()]
            return sorted(folders + [one["name"] for one in listed if one["on"] == "ceph"]) == sorted(names)
        wait_for(there, 60, f"only the volumes {names} to be left")


class DeletedEarly(OwnServer):
    def test_the_snapshot_of_a_deleted_volume_is_whole(self):
        volume = self.create(VolumeType="gp3", ClientToken="once")
        written = self.fill(volume, 48)
        snapshot = self.ec2.create_snapshot(VolumeId=volume)["SnapshotId"]
        self.ec2.delete_volume(VolumeId=volume)
        self.assertEqual(self.volumes(), [])
        self.fails("InvalidVolume.NotFound", self.ec2.delete_volume, VolumeId=volume)
        self.fails("InvalidVolume.NotFound", self.ec2.create_snapshot, VolumeId=volume)
        again = self.create(VolumeType="gp3", ClientToken="once")
        self.assertTrue(self.blocks_of(snapshot) == written)
        self.stored(again)

    def test_a_kill_frees_a_volume_whose_removal_waited(self):
        volume, kept = self.create(VolumeType="gp3"), self.create()
        self.fill(volume, 32)
        # It lasts until the server ends.
        self.server.run_verb("snapshot", "create", volume, "--rate", "1K", "--no-wait")
        machine = Machine(self.server, volume)
        self.fails("VolumeInUse", self.ec2.delete_volume, VolumeId=volume)
        machine.leave()
        self.ec2.delete_volume(VolumeId=volume)
        self.assertEqual(self.volumes(), [kept])
        self.stored(volume, kept)
        self.restart()
        self.assertEqual(self.volumes(), [kept])
        self.stored(kept)

    def test_after_a_kill_the_snapshot_is_whole_or_says_error(self):
        volume = self.create(VolumeType="gp3")
        written = self.fill(volume, 96)
        snapshot = self.ec2.create_snapshot(VolumeId=volume)["SnapshotId"]
        self.ec2.delete_volume(VolumeId=volume)
        self.restart()
        self.assertEqual(self.volumes(), [])

        def ended():  # on Ceph, once the killed server is known to be gone
            return {self.ec2.describe_snapshots(SnapshotIds=[snapshot])["Snapshots"][0]["State"]} - {"pending"}
        state, = wait_for(ended, 60, "the snapshot to end")
        self.assertTrue(state == "error" or (state == "completed" and self.blocks_of(snapshot) == written), state)
        self.stored()

    def test_snapshots_that_follow_each_other_wait_their_turn(self):
        volume = self.create(VolumeType="gp3")
        self.fill(volume, 8)
        made = [self.ec2.create_snapshot(VolumeId=volume)["SnapshotId"] for _ in range(5)]
        self.ec2.get_waiter("snapshot_completed").wait(SnapshotIds=made, **SOON)


class Copies(OwnServer):
    def copy(self, source, **wishes):
        return self.ec2.copy_volumes(SourceVolumeId=source, **wishes)["Volumes"][0]

    def test_a_copy_has_what_the_source_had_when_it_was_asked_for(self):
        source = self.create(AvailabilityZone="us-east-1c", Size=2, VolumeType="gp3")
        written = self.fill(source, 8)
        self.fails("InvalidParameterValue", self.copy, source=source, Size=1)
        self.fails("InvalidVolume.NotFound", self.copy, source="vol-0123")
        wishes = {"ClientToken": "c", "Encrypted": True, "TagSpecifications": [tagged("volume", use="test")]}
        copy = self.copy(source, **wishes)["VolumeId"]
        self.fill(source, 2)
        wait_for(lambda: self.volume(source)["State"] == "available", 60, "the writer to leave")
        self.ec2.delete_volume(VolumeId=source)
        self.assertEqual(self.copy(source, **wishes)["VolumeId"], copy)
        self.ec2.get_waiter("volume_available").wait(VolumeIds=[copy], **SOON)
        self.restart()
        shown = self.volume(copy)
        names = ("AvailabilityZone", "Size", "VolumeType", "SourceVolumeId", "Encrypted")
        self.assertEqual([shown[name] for name in names], ["us-east-1c", 2, "gp2", source, True])
        self.assertEqual(json.loads(self.server.run_verb("snapshot", "list", "--json").stdout)["snapshots"], [])
        self.assertTrue(self.contents(copy) == written)
        self.stored(copy)

    def test_after_a_kill_a_copy_is_whole_or_says_error(self):
        source = self.create(VolumeType="gp3")
        written = self.fill(source, 128)
        asking = threading.Thread(target=self.copy_until_the_kill, args=(self.ec2, source))
        asking.start()
        copy = wait_for(lambda: set(self.volumes()) - {source}, 60, "the copy to begin").pop()
        self.restart()
        asking.join()
        wait_for(lambda: self.volume(copy)["State"] != "creating", 60, "the copy to end")
        state = self.volume(copy)["State"]
        self.assertTrue(state == "error" or self.contents(copy) == written, state)
        self.ec2.delete_volume(VolumeId=copy)
        self.assertEqual(self.volumes(), [source])
        self.stored(source)

    @staticmethod
    def copy_until_the_kill(ec2, source):
        from botocore.exceptions import BotoCoreError
        with contextlib.suppress(BotoCoreError):
            ec2.copy_volumes(SourceVolumeId=source)


class Places(OwnServer):
    def test_a_volume_keeps_its_zone_and_region(self):
        zones = {one["ZoneName"]: one["ZoneId"] for one in self.ec2.describe_availability_zones()["AvailabilityZones"]}
        self.assertEqual((len(zones), zones["us-east-1b"]), (6, "use1-az2"))
        volume = self.ec2.create_volume(AvailabilityZoneId="use1-az2", Size=1)["VolumeId"]
        snapshot = self.ec2.create_snapshot(VolumeId=volume)["SnapshotId"]
        self.fails("InvalidZone.NotFound", self.create, AvailabilityZone="eu-west-1a")
        self.server.create_volume("everywhere", "16M")
        self.restart()
        self.assertEqual(self.volume(volume)["AvailabilityZone"], "us-east-1b")
        self.assertEqual(self.volumes(**where("availability-zone-id", "use1-az2")), [volume])
        node = own_call(self.server, "RegisterInstance", Name="node1")
        self.fails("InvalidVolume.ZoneMismatch", self.ec2.attach_volume, VolumeId=volume, InstanceId=node, Device="sdf")
        ireland = client(self.server, "ec2", region="eu-west-1")
        self.assertEqual([one["AvailabilityZone"] for one in ireland.describe_volumes()["Volumes"]], ["eu-west-1a"])
        self.assertEqual([one["RegionName"] for one in ireland.describe_regions()["Regions"]],
                         ["eu-west-1", "us-east-1"])
        for call in (ireland.delete_volume, ireland.create_snapshot, ireland.detach_volume, ireland.modify_volume):
            self.fails("InvalidVolume.NotFound", call, VolumeId=volume)
        self.fails("InvalidVolume.NotFound", ireland.describe_volumes, VolumeIds=[volume])
        self.fails("InvalidSnapshot.NotFound", ireland.create_volume, AvailabilityZone="eu-west-1a",
                   SnapshotId=snapshot)

    def test_a_snapshot_is_copied_to_another_region(self):
        snapshot = self.ec2.create_snapshot(VolumeId=self.create())["SnapshotId"]
        self.blocks_of(snapshot)
        ireland = client(self.server, "ec2", region="eu-west-1")
        self.fails("InvalidSnapshot.NotFound", ireland.copy_snapshot, SourceSnapshotId=snapshot,
                   SourceRegion="eu-west-1")
        copy = ireland.copy_snapshot(SourceSnapshotId=snapshot, SourceRegion="us-east-1")["SnapshotId"]
        for region, own in ((ireland, copy), (self.ec2, snapshot)):
            self.assertEqual([one["SnapshotId"] for one in region.describe_snapshots()["Snapshots"]], [own])

    def test_a_copy_of_a_snapshot_may_end_at_any_sector(self):
        image, content = self.server.folder / "odd.raw", os.urandom(BLOCK + 512)
        image.write_bytes(content)
        self.server.run_verb("volume", "import", "odd", str(image))
        self.server.run_verb("snapshot", "create", "odd")
        snapshot, = self.ec2.describe_snapshots()["Snapshots"]
        copy = self.ec2.copy_snapshot(SourceSnapshotId=snapshot["SnapshotId"], SourceRegion="us-east-1")["SnapshotId"]
        self.server.run_verb("snapshot", "restore", copy, "again")
        image.unlink()
        self.server.run_verb("volume", "export", "again", str(image))
        self.assertTrue(image.read_bytes() == content)

    def test_fast_restore_holds_in_its_zones(self):
        snapshot = upload(client(self.server, "ebs"), {0: b"x" * BLOCK})
        self.ec2.enable_fast_snapshot_restores(AvailabilityZones=[ZONE, "us-east-1b"], SourceSnapshotIds=[snapshot])
        self.ec2.disable_fast_snapshot_restores(AvailabilityZoneIds=["use1-az1"], SourceSnapshotIds=[snapshot])
        listed = self.ec2.describe_fast_snapshot_restores()["FastSnapshotRestores"]
        self.assertEqual([one["AvailabilityZone"] for one in listed], ["us-east-1b"])
        made = [self.create(SnapshotId=snapshot, AvailabilityZone=zone) for zone in (ZONE, "us-east-1b")]
        self.assertEqual(self.volumes(**where("fast-restored", "true")), made[1:])


class Filters(OwnServer):
    def test_every_filter_of_the_reference_is_known(self):
        from botocore import xform_name
        listed = subprocess.check_output([BINARY, "operations", "--api", "ec2", "--json"], timeout=60)
        served = [row["name"] for row in json.loads(listed)["operations"] if row["served"]]
        tried = 0
        for call in (name for name in served if name.startswith("Describe")):
            filters = self.ec2.meta.service_model.operation_model(call).input_shape.members.get("Filters")
            text = filters.documentation if filters else ""
            # Lists within the list are of values.
            text = re.sub(r"(?<=.{60})<ul>(?:(?!<ul>).)*?</ul>(?=\s*</li>)", "", text)
            for name in re.findall(r"<li>\s*<p>\s*<code>([^<]+)</code>", text):
                with self.subTest(call=call, filter=name):
                    getattr(self.ec2, xform_name(call))(**where("tag:a" if name == "tag" else name, "x"))
                tried += 1
        self.assertGreater(tried, 300)

    def test_filters_tell_volumes_apart(self):
        plain = self.create()
        changed = self.create(TagSpecifications=[tagged("volume", note="a*b")], Encrypted=True)
        other = self.create(TagSpecifications=[tagged("volume", note="axb")])
        self.ec2.modify_volume(VolumeId=changed, VolumeType="gp3", Iops=3000)
        self.ec2.modify_volume(VolumeId=other, Size=2)
        node = own_call(self.server, "RegisterInstance", Name="node1")
        self.ec2.attach_volume(VolumeId=changed, InstanceId=node, Device="/dev/sdf")
        for name, value in (("encrypted", "True"), ("tag-value", r"a\*b"), ("attachment.status", "att*")):
            self.assertEqual(self.volumes(**where(name, value)), [changed], name)
        self.assertEqual(self.volumes(**where("tag:note", "a*b")), sorted([changed, other]))
        self.assertEqual(self.volumes(**where("operator.principal", "*")), [])
        self.assertNotIn("Tags", self.volume(plain))
        for name, value in (("target-volume-type", "gp3"), ("target-iops", "3000")):
            found = self.ec2.describe_volumes_modifications(**where(name, value))["VolumesModifications"]
            self.assertEqual([one["VolumeId"] for one in found], [changed], name)
        for name, value, count in (("volume-status.details-status", "passed", 3), ("event.event-type", "*", 0),
                                   ("attachment-status.instance-id", node, 1)):
            self.assertEqual(len(self.ec2.describe_volume_status(**where(name, value))["VolumeStatuses"]), count, name)
        # Lists may begin with any number, and have gaps.
        answer = own_call(self.server, "DescribeVolumes", **{"Filter.0.Name": "size", "Filter.0.Value.7": "2"})
        self.assertEqual(re.findall("<volumeId>(.*?)<", answer), [other])


class Changes(OwnServer):
    def test_speeds_after_a_change_of_type(self):
        for before, change, speeds in (({"Size": 2000}, {"VolumeType": "gp3"}, (6000, 250)),
                                       ({"Size": 500}, {"VolumeType": "gp3"}, (3000, 250)),
                                       ({"Size": 2000}, {"VolumeType": "gp3", "Throughput": 125}, (6000, 125)),
                                       ({"Size": 2000}, {"VolumeType": "gp3", "Iops": 4000}, (4000, 250)),
                                       ({"Size": 100}, {"VolumeType": "io2"}, (3000, None)),
                                       ({"Size": 100, "VolumeType": "io1", "Iops": 4000}, {"Size": 200}, (4000, None))):
            volume = self.create(**before)
            self.ec2.modify_volume(VolumeId=volume, **change)
            shown = self.volume(volume)
            self.assertEqual((shown["Iops"], shown.get("Throughput")), speeds, (before, change))

    def test_an_archived_snapshot_gives_no_data_until_it_is_restored(self):
        ebs = client(self.server, "ebs")
        snapshot = upload(ebs, {0: b"x" * BLOCK})
        download(ebs, snapshot)
        self.fails("IncorrectState", self.ec2.restore_snapshot_tier, SnapshotId=snapshot, PermanentRestore=True)
        self.ec2.modify_snapshot_tier(SnapshotId=snapshot, StorageTier="archive")
        self.fails("ValidationException", ebs.list_snapshot_blocks, SnapshotId=snapshot)
        self.restart()
        self.fails("IncorrectState", self.create, SnapshotId=snapshot)
        self.fails("IncorrectState", self.ec2.copy_snapshot, SourceSnapshotId=snapshot, SourceRegion="us-east-1")
        self.assertEqual(len(self.ec2.describe_snapshots(**where("storage-tier", "archive"))["Snapshots"]), 1)
        for wish, last in (({"TemporaryRestoreDays": 3}, "temporary"), ({"PermanentRestore": True}, "permanent")):
            self.ec2.restore_snapshot_tier(SnapshotId=snapshot, **wish)
            shown, = self.ec2.describe_snapshot_tier_status(
                **where("last-tiering-operation", last + "-restore-completed"))["SnapshotTierStatuses"]
            self.assertEqual((shown["StorageTier"], "RestoreExpiryTime" in shown), ("standard", last == "temporary"))
            self.assertEqual(self.blocks_of(snapshot), {0: b"x" * BLOCK})


if __name__ == "__main__":
    unittest.main()
