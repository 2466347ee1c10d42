"""Snapshots, images and operations of the disk APIs through two servers on Ceph: by turns, at once, and killed."""

import concurrent.futures
import functools
import hashlib
import json
import os
import pathlib
import sys
import threading
import unittest
import urllib.error
import urllib.request
import uuid

from botocore.exceptions import ClientError

from ceph_cluster import missing_programs
from ec2_instances_test import own_call
from ec2_test import BLOCK, ZONE, Refusals, client, digest, download, upload
from gateways import Gateways, at_once
from strata_server import wait_for

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2]))
from bench.common.nbd_wire import FLUSH, READ, WRITE, Wire  # noqa: E402

LARGE_BLOCKS = 128  # copying them takes far longer than the next call
PATIENCE_SECONDS = 90  # the locks of a dead server have to run out
GOOGLE_ZONE = "zones/us-central1-a"


class Side:
    """The clients of one server."""

    def __init__(self, server):
        self.server = server
        self.ec2, self.ebs, self.s3 = (client(server, name) for name in ("ec2", "ebs", "s3"))
        self.gce = f"http://{server.status()['listeners']['gce']}/compute/v1/projects/demo/"

    def google(self, method, path, body=None):
        """The answer, or the reason of the error."""
        request = urllib.request.Request(self.gce + path, json.dumps(body).encode() if body else None, method=method)
        try:
            with urllib.request.urlopen(request, timeout=PATIENCE_SECONDS) as answer:
                return json.loads(answer.read() or "null")
        except urllib.error.HTTPError as failed:
            return json.load(failed)["error"]["errors"][0]["reason"]

    def put(self, snapshot, index, data, **more):
        self.ebs.put_snapshot_block(SnapshotId=snapshot, BlockIndex=index, BlockData=data, DataLength=BLOCK,
                                    Checksum=digest(data), ChecksumAlgorithm="SHA256", **more)

    def shown(self, snapshot):
        return self.ec2.describe_snapshots(SnapshotIds=[snapshot])["Snapshots"][0]

    def ended(self, snapshot):
        wait_for(lambda: self.shown(snapshot)["State"] != "pending", PATIENCE_SECONDS, "the snapshot to end")
        return self.shown(snapshot)["State"]

    def volume(self, blocks=0):
        volume = self.ec2.create_volume(AvailabilityZone=ZONE, Size=1)["VolumeId"]
        with Wire(self.server.nbd_socket, volume) as wire:
            for index in range(blocks):
                wire.request(WRITE, 0, index * BLOCK, os.urandom(BLOCK))
            wire.request(FLUSH)
        return volume

    def register(self, name, snapshot):
        devices = [{"DeviceName": "/dev/sda1", "Ebs": {"SnapshotId": snapshot}}]
        return self.ec2.register_image(Name=name, BlockDeviceMappings=devices)["ImageId"]

    def import_task(self, task):
        return self.ec2.describe_import_snapshot_tasks(ImportTaskIds=[task])["ImportSnapshotTasks"][0][
            "SnapshotTaskDetail"]


def outcome(call, *arguments, **named):
    """None, or the code of the error."""
    try:
        call(*arguments, **named)
        return None
    except ClientError as failed:
        return failed.response["Error"]["Code"]


@unittest.skipIf(missing_programs(), missing_programs())
class TwoServers(Refusals):
    @classmethod
    def setUpClass(cls):
        environment = {"STRATA_GCE": "127.0.0.1:0", "STRATA_GCS_CLIENTS": "local"}
        cls.them = cls.enterClassContext(Gateways(2, environment=environment))
        cls.a, cls.b = (Side(server) for server in cls.them.servers)

    def both(self, call):
        return at_once(*(functools.partial(call, side) for side in (self.a, self.b)))

    def test_an_upload_goes_through_both(self):
        for more in ({}, {"Encrypted": True}):
            token = str(uuid.uuid4())
            first, second = self.both(lambda side: side.ebs.start_snapshot(VolumeSize=1, ClientToken=token, **more))
            snapshot = first["SnapshotId"]
            self.assertEqual(second["SnapshotId"], snapshot)
            blocks = {index * 16: os.urandom(BLOCK) for index in range(12)}  # all on one page of the list
            self.b.put(snapshot, 0, os.urandom(BLOCK), Progress=40)
            self.assertEqual(self.a.shown(snapshot)["Progress"], "40%")
            at_once(*(functools.partial((self.a, self.b)[index // 16 % 2].put, snapshot, index, data)
                      for index, data in blocks.items()))
            whole = digest(b"".join(hashlib.sha256(data).digest() for data in blocks.values()))
            self.both(lambda side: side.ebs.complete_snapshot(
                SnapshotId=snapshot, ChangedBlocksCount=len(blocks), Checksum=whole, ChecksumAlgorithm="SHA256",
                ChecksumAggregationMethod="LINEAR"))
            self.assertTrue(download(self.a.ebs, snapshot) == download(self.b.ebs, snapshot) == blocks)
            self.a.ec2.delete_snapshot(SnapshotId=snapshot)
            self.fails("ResourceNotFoundException", self.b.ebs.list_snapshot_blocks, SnapshotId=snapshot)

    def test_a_block_that_races_with_the_end_is_refused_or_in_the_snapshot(self):
        for _ in range(8):
            snapshot, old, new = self.a.ebs.start_snapshot(VolumeSize=1)["SnapshotId"], b"o" * BLOCK, b"n" * BLOCK
            self.a.put(snapshot, 0, old)
            refused, _ = at_once(lambda: outcome(self.a.put, snapshot, 0, new),
                                 lambda: self.b.ebs.complete_snapshot(SnapshotId=snapshot, ChangedBlocksCount=1))
            self.assertIn(download(self.b.ebs, snapshot)[0][:1], (b"o", b"n") if refused else (b"n",))

    def test_tags_and_settings_hold_on_the_other_at_once(self):
        snapshot = upload(self.a.ebs, {})
        image = self.b.register("tagged", snapshot)
        for number in range(10):
            self.both(lambda side: side.ec2.create_tags(
                Resources=[snapshot, image], Tags=[{"Key": f"{side is self.a}{number}", "Value": ""}]))
        self.assertEqual(len(self.a.shown(snapshot)["Tags"]), 20)
        self.assertEqual(len(self.b.ec2.describe_images(ImageIds=[image])["Images"][0]["Tags"]), 20)
        self.assertEqual(self.b.ec2.get_snapshot_block_public_access_state()["State"], "unblocked")
        self.a.ec2.enable_snapshot_block_public_access(State="block-all-sharing")
        self.assertEqual(self.b.ec2.get_snapshot_block_public_access_state()["State"], "block-all-sharing")
        self.a.ec2.deregister_image(ImageId=image)
        download(self.b.ebs, snapshot)
        self.a.ec2.modify_snapshot_tier(SnapshotId=snapshot, StorageTier="archive")
        self.fails("ValidationException", self.b.ebs.list_snapshot_blocks, SnapshotId=snapshot)

    def test_an_image_gets_its_name_once_and_keeps_its_snapshot(self):
        for number in range(4):
            snapshot = upload(self.a.ebs, {})
            self.assertCountEqual(self.both(lambda side: outcome(side.register, f"once{number}", snapshot)),
                                  [None, "InvalidAMIName.Duplicate"])
            snapshot = upload(self.a.ebs, {})
            self.assertIn(at_once(lambda: outcome(self.a.register, f"raced{number}", snapshot),
                                  lambda: outcome(self.b.ec2.delete_snapshot, SnapshotId=snapshot)),
                          ([None, "InvalidSnapshot.InUse"], ["InvalidSnapshot.NotFound", None]))

    def test_googles_operations_names_and_labels(self):
        disk = f"{GOOGLE_ZONE}/disks/data"
        wish = {"name": "data", "sizeGb": "10", "type": f"{GOOGLE_ZONE}/diskTypes/pd-balanced"}
        request = f"{GOOGLE_ZONE}/disks?requestId={uuid.uuid4()}"
        first, second = self.both(lambda side: side.google("POST", request, wish))
        self.assertEqual(first["name"], second["name"])
        made = self.a.google("POST", disk + "/createSnapshot", {"name": "first"})
        path = f"{GOOGLE_ZONE}/operations/{made['name']}"
        self.assertEqual(self.b.google("POST", path + "/wait")["status"], "DONE")
        self.assertEqual(self.b.google("GET", f"{GOOGLE_ZONE}/operations/{made['id']}")["name"], made["name"])
        self.assertCountEqual([one["name"] for one in self.b.google("GET", f"{GOOGLE_ZONE}/operations")["items"]],
                              [first["name"], made["name"]])
        self.b.google("DELETE", path)
        self.assertEqual(self.a.google("GET", path), "notFound")

        def refusals(path, body):
            return [one for one in self.both(lambda side: side.google("POST", path, body)) if isinstance(one, str)]
        self.assertEqual(refusals(disk + "/createSnapshot", {"name": "twice"}), ["alreadyExists"])
        image = {"name": "twice", "sourceSnapshot": "global/snapshots/first"}
        self.assertEqual(refusals("global/images", image), ["alreadyExists"])
        known = self.a.google("GET", "global/snapshots/first")["labelFingerprint"]
        labels = {"labelFingerprint": known, "labels": {"team": "blue"}}
        self.assertEqual(refusals("global/snapshots/first/setLabels", labels), ["conditionNotMet"])

    def test_a_pending_snapshot_and_its_volume_are_deleted_through_the_other(self):
        volume = self.a.volume(LARGE_BLOCKS)
        snapshot = self.a.ec2.create_snapshot(VolumeId=volume)["SnapshotId"]
        self.b.ec2.delete_snapshot(SnapshotId=snapshot)
        self.fails("InvalidSnapshot.NotFound", self.a.shown, snapshot=snapshot)
        kept = self.a.ec2.create_snapshot(VolumeId=volume)["SnapshotId"]
        self.b.ec2.delete_volume(VolumeId=volume)
        self.assertEqual((self.b.ended(kept), self.a.shown(kept)["State"]), ("completed", "completed"))
        self.assertEqual(len(self.b.ebs.list_snapshot_blocks(SnapshotId=kept)["Blocks"]), LARGE_BLOCKS)
        self.assertNotIn(snapshot, self.a.server.run_verb("snapshot", "list").stdout)
        with Wire(self.a.server.nbd_socket, "snap:" + kept):
            self.fails("InvalidSnapshot.InUse", self.b.ec2.delete_snapshot, SnapshotId=kept)
        wait_for(lambda: not outcome(self.b.ec2.delete_snapshot, SnapshotId=kept), 30, "its reader to leave")

    def test_snapshots_of_several_volumes_are_of_one_moment(self):
        machine = own_call(self.a.server, "RegisterInstance", Name="node")
        volumes = [self.a.volume(1), self.b.volume(1)]
        for volume, device in zip(volumes, ("/dev/sdf", "/dev/sdg")):
            self.a.ec2.attach_volume(VolumeId=volume, InstanceId=machine, Device=device)
        writing, stop = threading.Event(), threading.Event()

        def write():
            """A number goes to the second volume only after the first has it."""
            with Wire(self.a.server.nbd_socket, volumes[0]) as one, Wire(self.b.server.nbd_socket, volumes[1]) as two:
                number = 0
                while not stop.is_set():
                    number += 1
                    for wire in (one, two):
                        wire.request(WRITE, 0, 0, number.to_bytes(4096, "little"))
                    writing.set()
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            writer = pool.submit(write)
            try:
                self.assertTrue(writing.wait(30))
                for side in (self.a, self.b):
                    made = side.ec2.create_snapshots(InstanceSpecification={"InstanceId": machine})["Snapshots"]
                    made = [one["SnapshotId"] for one in sorted(made, key=lambda one: volumes.index(one["VolumeId"]))]
                    self.assertEqual([side.ended(one) for one in made], ["completed"] * 2)
                    first, second = (int.from_bytes(download(side.ebs, one)[0][:4096], "little") for one in made)
                    self.assertIn(first - second, (0, 1))
            finally:
                stop.set()
            writer.result()

    def test_the_snapshot_of_a_server_that_stops_is_finished_by_another(self):
        leaving = Side(self.them.add())
        volume = self.a.volume(LARGE_BLOCKS)
        with Wire(self.a.server.nbd_socket, volume) as wire:
            blocks = {index: wire.request(READ, 0, index * BLOCK, length=BLOCK) for index in range(LARGE_BLOCKS)}
            snapshot = leaving.ec2.create_snapshot(VolumeId=volume)["SnapshotId"]
            self.assertEqual(leaving.server.stop(), 0)
            self.assertIn("the snapshot was cancelled", leaving.server.log())
            wire.request(WRITE, 0, (LARGE_BLOCKS - 1) * BLOCK, b"later" * 1000)
            wire.request(FLUSH)
        self.a.ec2.delete_volume(VolumeId=volume)
        self.assertEqual(self.b.ended(snapshot), "completed")
        self.assertTrue(download(self.b.ebs, snapshot) == blocks)
        wait_for(lambda: volume not in self.b.server.run_verb("volume", "list").stdout, PATIENCE_SECONDS, "its removal")
        self.b.ec2.delete_snapshot(SnapshotId=snapshot)

    def test_what_a_killed_server_had_begun(self):
        doomed = Side(self.them.add())
        blocks = {index: os.urandom(BLOCK) for index in range(LARGE_BLOCKS)}
        doomed.s3.put_object(Bucket="box", Key="disk.raw", Body=b"".join(blocks.values()))
        volume = self.a.volume(LARGE_BLOCKS)
        written = doomed.ebs.start_snapshot(VolumeSize=1, ParentSnapshotId=upload(self.a.ebs, {0: blocks[0]}))
        doomed.put(written["SnapshotId"], 1, blocks[1])
        snapshot = doomed.ec2.create_snapshot(VolumeId=volume)["SnapshotId"]
        task = doomed.ec2.import_snapshot(DiskContainer={"Url": "s3://box/disk.raw"})["ImportTaskId"]
        doomed.server.kill()

        self.a.ec2.delete_snapshot(SnapshotId=written["ParentSnapshotId"])
        self.assertEqual((self.b.ended(snapshot), self.a.shown(snapshot)["State"]), ("completed", "completed"))
        wait_for(lambda: self.b.import_task(task)["Status"] != "active", PATIENCE_SECONDS, "the import to end")
        self.assertTrue(download(self.a.ebs, self.a.import_task(task)["SnapshotId"]) == blocks)
        self.a.put(written["SnapshotId"], 2, blocks[2])
        self.b.ebs.complete_snapshot(SnapshotId=written["SnapshotId"], ChangedBlocksCount=2)
        pending = [{"Name": "status", "Values": ["pending"]}]
        self.assertEqual(self.b.ec2.describe_snapshots(Filters=pending)["Snapshots"], [])
        # No claim of the dead server keeps the collector away, and it takes nothing that is needed.
        self.assertIn("manifests name", self.a.server.run_verb("snapshot", "gc").stdout)
        self.assertTrue(download(self.b.ebs, written["SnapshotId"]) == {i: blocks[i] for i in range(3)})
        self.b.ec2.delete_snapshot(SnapshotId=snapshot)
        self.b.ec2.delete_volume(VolumeId=volume)


if __name__ == "__main__":
    unittest.main()
