#!/usr/bin/env python3
"""A write of a dead NBD client that is still in the network does not land on what its successor has flushed."""

import itertools
import json
import os
import shutil
import socket
import subprocess
import unittest

from attached_volume import AttachedVolumes
from ec2_instances_test import own_call
from ec2_test import ZONE, client
from nbd_late_write import BLOCK, DISC, GO, INFO, MULTI_CONN, NEW, OLD, READ, READ_ONLY, WRITE, ZERO, Client, request
from strata_server import StrataServer, wait_for


class Fenced(unittest.TestCase):
    ARGUMENTS = []

    def setUp(self):
        self.server = self.enterContext(StrataServer(arguments=[*self.ARGUMENTS, "--memory-volumes", "ram:1M"]))

    def connect(self, export=None, tcp=True):
        return self.enterContext(Client(self.server.nbd_address if tcp else self.server.nbd_socket, export))


class Exclusive(Fenced):
    def setUp(self):
        super().setUp()
        self.server.create_volume("v", "8M")

    def wait_for_connections(self, count):
        wait_for(lambda: self.server.metric("strata_nbd_connections") == count, 30, "connections to end")

    def test_a_late_write_does_not_land_on_flushed_data(self):
        write = request(WRITE, data=OLD)
        endings = (("", ":exclusive"), (":exclusive", ":exclusive"), (":exclusive-a", ":exclusive-b"),
                   (":exclusive-a", ":exclusive"), ("", ":exclusive-b"))
        for volume, (old, new), tcp, arrived in itertools.product(("v", "ram"), endings, (True, False), (0, 10, 1000)):
            with self.subTest(volume=volume, old=old, new=new, tcp=tcp, arrived=arrived):
                with self.connect(volume + old, tcp) as dead:
                    dead.save(bytes(BLOCK))
                    dead.sendall(write[:arrived])
                    with self.connect(volume + new) as successor:
                        successor.save(NEW)
                        dead.deliver(write[arrived:])
                        self.assertEqual(successor.first_block()[:8], NEW[:8])
                self.wait_for_connections(0)

    def test_writes_under_way_end_before_the_successor_is_served(self):
        self.server.run_verb("volume", "set", "v", "--layer", "throttle:iops=1")
        dead = self.connect("v")
        dead.sendall(request(ZERO, BLOCK, BLOCK) * 10 + request(WRITE, data=OLD) + request(ZERO, 0, BLOCK) * 500)
        dead.reply()
        successor = self.connect("v:exclusive")
        successor.save(NEW)
        self.wait_for_connections(1)
        self.assertEqual(successor.first_block()[:8], NEW[:8])

    def test_what_a_client_sent_before_it_hung_up_is_still_done(self):
        self.server.run_verb("volume", "set", "v", "--layer", "throttle:iops=40")
        with self.connect("v:exclusive", tcp=False) as hasty:
            hasty.sendall(b"".join(request(WRITE, at, data=b"u") for at in range(300)) + request(DISC))
        self.assertEqual(self.connect("v:exclusive").first_block()[:300], b"u" * 300)

    def test_a_half_closed_client_that_takes_no_replies_does_not_hold_up_the_successor(self):
        for tcp, export in itertools.product((True, False), ("v", "v:exclusive")):
            with self.subTest(tcp=tcp, export=export), self.connect(export, tcp) as stuck:
                stuck.sendall(request(READ, 0, 1 << 20) * 200 + request(WRITE, data=OLD))
                stuck.shutdown(socket.SHUT_WR)
                stuck.reply()
                with self.connect("v:exclusive") as successor:
                    self.assertEqual(successor.first_block()[:8], OLD[:8])
                    successor.save(NEW)
                    self.wait_for_connections(1)
                    self.assertEqual(successor.first_block()[:8], NEW[:8])
                self.wait_for_connections(0)

    def test_others_read_meanwhile_and_write_afterwards(self):
        reader = self.connect("v:ro")
        writer = self.connect("v:exclusive", tcp=False)
        writer.save(NEW)
        asking = self.connect()
        self.assertTrue(asking.ask(INFO, "v") & READ_ONLY)
        self.assertFalse(asking.ask(INFO, "v:exclusive") & READ_ONLY)
        other = self.connect("v")
        self.assertTrue(other.flags & READ_ONLY)
        self.assertRaises(PermissionError, other.save, OLD)
        self.assertEqual([one.first_block()[:8] for one in (reader, other, writer)], [NEW[:8]] * 3)
        self.connect("ram").save(OLD)
        writer.close()
        self.connect("v").save(OLD)

    def test_connections_with_one_id_are_one_client(self):
        self.assertFalse(self.connect("v:exclusive").flags & MULTI_CONN)
        first = [self.connect("v:exclusive-run.1", tcp) for tcp in (True, False, True)]
        for one in first:
            self.assertTrue(one.flags & MULTI_CONN)
            one.save(OLD)
        second = [self.connect("v:exclusive-run.2") for _ in range(2)]
        for one in second:
            one.save(NEW)
        for one in first:
            one.deliver()
        self.assertEqual(second[0].first_block()[:8], NEW[:8])

    def test_a_late_handshake_does_not_end_the_successor(self):
        for export in "v", "v:exclusive":
            dead = self.connect()
            successor = self.connect("v:exclusive")
            successor.save(NEW)
            self.assertTrue(dead.ask(GO, export) & READ_ONLY)
            dead.deliver()
            self.assertEqual(successor.first_block()[:8], NEW[:8])

    def test_an_attachment_keeps_the_volume(self):
        attached = self.connect("v:attach-" + "0" * 32)
        self.assertTrue(self.connect("v:exclusive").flags & READ_ONLY)
        attached.save(NEW)

    def test_names(self):
        volume_id = "vol-" + json.loads(self.server.run_verb("volume", "show", "v", "--json").stdout)["id"][:17]
        self.server.run_verb("snapshot", "create", "v", "--name", "exclusive")
        asking = self.connect()
        for name in volume_id + ":exclusive", "v:exclusive-" + "x" * 64, "v:ro:exclusive", "snap:exclusive":
            self.assertIsNotNone(asking.ask(INFO, name), name)
        for ending in "exclusive-", "exclusively", "exclusive-a b", "exclusive-" + "x" * 65, "exclusive:ro":
            self.assertIsNone(asking.ask(INFO, "v:" + ending), ending)

    @unittest.skipIf(shutil.which("nbdcopy") is None, "nbdcopy not installed")
    def test_a_program_that_likes_several_connections(self):
        source = self.server.folder / "source"
        for export in "v:exclusive", "v:exclusive-copy":
            source.write_bytes(os.urandom(8 << 20))
            subprocess.run(["nbdcopy", "--connections=4", "--threads=4", source, self.server.nbd_uri(export)],
                           check=True, timeout=60)
            copy = subprocess.run(["nbdcopy", self.server.nbd_uri("v"), "-"], capture_output=True, timeout=60)
            self.assertTrue(copy.stdout == source.read_bytes())


class ExclusiveWithoutIoUring(Exclusive):
    ARGUMENTS = ["--io", "threads"]


class DiskApis(Fenced):
    def test_the_next_instance_gets_a_volume_only_when_the_old_connections_have_ended(self):
        ec2 = client(self.server, "ec2")
        volume = ec2.create_volume(AvailabilityZone=ZONE, Size=1)["VolumeId"]
        old, new = (own_call(self.server, "RegisterInstance", Name=name) for name in ("old", "new"))
        ec2.attach_volume(VolumeId=volume, InstanceId=old, Device="/dev/sdf")
        dead = [self.connect(volume) for _ in range(2)]
        self.assertRaisesRegex(Exception, "IncorrectState", ec2.detach_volume, VolumeId=volume)
        ec2.detach_volume(VolumeId=volume, Force=True)
        ec2.attach_volume(VolumeId=volume, InstanceId=new, Device="/dev/sdf")
        successor = self.connect(volume)
        successor.save(NEW)
        for one in dead:
            one.deliver()
        self.assertEqual(successor.first_block()[:8], NEW[:8])


class Attachments(AttachedVolumes):
    def connect(self, export):
        return self.enterContext(Client(self.server.nbd_address, export))

    def attach_with_unseen_connection(self):
        """Gives a connection of the attachment that the end of its device does not close."""
        self.verb("create", "v", "8M")
        device = self.attach("v", "--as", "fuse")["device"]
        token = json.loads((self.server.data / "attached/v.json").read_text())["token"]
        return device, self.connect("v:attach-" + token)

    def test_detach_ends_the_connections_of_the_attachment_and_no_others(self):
        _, dead = self.attach_with_unseen_connection()
        reader = self.connect("v:ro")
        self.verb("detach", "v")
        self.connect("v").save(NEW)
        dead.deliver()
        self.assertEqual(reader.first_block()[:8], NEW[:8])

    def test_attach_ends_those_of_a_broken_attachment(self):
        device, dead = self.attach_with_unseen_connection()
        self.run_tool("losetup", "--detach", device)
        wait_for(lambda: "/dev/loop" not in self.left_over(), 30, "the device to go")
        with open(self.attach("v", "--as", "fuse")["device"], "r+b", buffering=0) as disk:
            disk.write(NEW)
            os.fsync(disk.fileno())
        dead.deliver()
        self.assertEqual(self.connect("v:ro").first_block()[:8], NEW[:8])


if __name__ == "__main__":
    unittest.main()
