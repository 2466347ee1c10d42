"""Saved states with volumes, snapshots and the clouds' disk APIs, and restores that are interrupted."""

import concurrent.futures
import contextlib
import os
import shutil
import unittest

from ec2_instances_test import Machine, own_call
from ec2_test import ZONE, client
from state_rig import StateCase

MIB = 1024 * 1024


class Volumes(StateCase):
    def test_volumes_and_snapshots_return_on_another_server(self):
        self.start("--memory-volumes", "ram:1M")
        old, head = os.urandom(MIB), os.urandom(4096) + bytes(4096)
        self.verb("worker", "pause", "hydration")
        self.verb("volume", "create", "huge", "1T")
        self.verb("volume", "create", "plain", "1M")
        self.verb("volume", "create", "secret", "1M", "--encrypted")
        for name in ("plain", "secret", "ram"):
            self.write(name, old)
        self.verb("snapshot", "create", "plain", "--name", "first")
        self.verb("snapshot", "restore", "first", "lazy")
        self.write("plain", head)
        expected = {"plain": head + old[len(head):], "secret": old, "ram": old, "lazy": old, "snap:first": old}
        self.move_to_a_new_server("--memory-volumes", "ram:1M")
        for _ in range(2):
            self.assertEqual([one["name"] for one in self.server.status()["volumes"]],
                             ["huge", "lazy", "plain", "secret"])
            self.assertEqual([name for name, data in expected.items() if self.read(name) != data], [])
            self.verb("snapshot", "create", "plain", "--name", "second")
            self.assertTrue(self.read("snap:second") == expected["plain"])
            for name in ("plain", "secret", "ram"):
                self.write(name, os.urandom(MIB))
            self.verb("volume", "rename", "lazy", "other")
            self.verb("snapshot", "delete", "first")
            self.verb("snapshot", "gc")
            machine = Machine(self.server, "plain")
            self.addCleanup(machine.leave)
            self.restore()
            self.assertTrue(machine.was_closed())
        self.verb("state", "remove", "one")
        self.assertEqual(os.listdir(self.server.data / "state-volumes"), [])
        self.assertRaisesRegex(RuntimeError, "--memory-volumes ram:", self.move_to_a_new_server)

    def test_the_disk_apis(self):
        self.start()
        ec2 = client(self.server, "ec2")
        volume = ec2.create_volume(AvailabilityZone=ZONE, Size=1, ClientToken="token")["VolumeId"]
        ec2.create_tags(Resources=[volume], Tags=[{"Key": "k", "Value": "v"}])
        snapshot = ec2.create_snapshot(VolumeId=volume)["SnapshotId"]
        ec2.attach_volume(VolumeId=volume, Device="/dev/sdf",
                          InstanceId=own_call(self.server, "RegisterInstance", Name="node"))
        upload = client(self.server, "ebs").start_snapshot(VolumeSize=1)["SnapshotId"]
        self.assertEqual(self.save()["objects"], 0)  # waits for the snapshot, whose chunks do not count
        saved = ec2.describe_volumes()["Volumes"], ec2.describe_snapshots()["Snapshots"]
        self.move_to_a_new_server()
        ec2 = client(self.server, "ec2")
        for _ in range(2):
            self.assertEqual((ec2.describe_volumes()["Volumes"], ec2.describe_snapshots()["Snapshots"]), saved)
            self.assertEqual(ec2.create_volume(AvailabilityZone=ZONE, Size=1, ClientToken="token")["VolumeId"], volume)
            client(self.server, "ebs").complete_snapshot(SnapshotId=upload, ChangedBlocksCount=0)
            ec2.create_volume(AvailabilityZone=ZONE, SnapshotId=snapshot)
            ec2.detach_volume(VolumeId=volume)
            ec2.delete_volume(VolumeId=volume)
            ec2.delete_snapshot(SnapshotId=snapshot)
            self.restore()

    def test_what_a_state_cannot_hold_is_refused_by_name(self):
        self.start("--volumes", "db:1M")
        image = self.server.folder / "real.img"
        image.write_bytes(bytes(MIB))
        self.verb("volume", "create", "real", "--image", image)
        self.assertIn("'real' is on a device or image file", self.refusal("save", "one"))
        self.verb("reset")
        self.verb("volume", "export", "db", "--vhost-user", self.server.folder / "db.sock")
        self.assertIn("'db' is exported", self.refusal("save", "one"))
        self.verb("reset")
        self.verb("volume", "create", "cut", "1M", "--layer", "volatile-cache")
        self.verb("volume", "power-cut", "cut", "--at-flush", "5")
        self.assertIn("'cut' has a power cut armed", self.refusal("save", "one"))
        self.verb("reset")
        self.addCleanup(Machine(self.server, "db").leave)
        self.assertIn("'db' has a client", self.refusal("save", "one"))
        self.assertEqual(self.names(), [])


class Interrupted(StateCase):
    def setUp(self):
        self.start()
        self.verb("volume", "create", "db", "4K")
        self.write("db", b"s" * 4096)
        self.put("saved")
        self.save()
        self.verb("volume", "delete", "db")
        self.put("later")

    def stop_a_restore_half_way(self):
        """The objects are restored, and the volume's folder cannot be made."""
        obstacle = self.server.data / "volumes/db"
        (obstacle / "file").mkdir(parents=True)
        self.assertIn("not complete", self.refusal("restore", "one"))
        shutil.rmtree(obstacle)
        self.assertIn("not complete", self.refusal("save", "two"))
        self.put("between")

    def restore_is_recorded(self):
        with contextlib.suppress(FileNotFoundError):
            return (self.server.data / "reset.begun").read_text() == "one\n"
        return False

    def damage_the_volume_data(self):
        (file,) = (self.server.data / "state-volumes").iterdir()
        file.write_bytes(file.read_bytes().replace(b"sss", b"sts", 1))

    def test_a_start_finishes_the_restore_once(self):
        self.stop_a_restore_half_way()
        self.restart()
        self.assertEqual((list(self.objects()), self.read("db")), (["saved"], b"s" * 4096))
        self.put("stays")
        self.restart()
        self.assertEqual(list(self.objects()), ["saved", "stays"])

    def test_a_kill_during_a_restore(self):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            restore = pool.submit(self.restore)
            while not restore.done() and not self.restore_is_recorded():
                os.sched_yield()
            self.restart()
        self.assertEqual((list(self.objects()), self.read("db")), (["saved"], b"s" * 4096))

    def test_a_start_that_cannot_finish_it_resets(self):
        self.stop_a_restore_half_way()
        self.damage_the_volume_data()
        self.restart()
        self.assertEqual(self.objects(), {})
        self.assertIn("state.not_restored", self.server.log())

    def test_damage_is_found_before_anything_is_erased(self):
        self.damage_the_volume_data()
        self.assertIn("damaged", self.refusal("restore", "one"))
        self.assertEqual(list(self.objects()), ["later", "saved"])
        self.assertEqual(os.listdir(self.server.data / "volumes"), [])


if __name__ == "__main__":
    unittest.main()
