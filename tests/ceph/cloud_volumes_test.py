"""Volumes, instances and attachments of EC2's and Compute Engine's calls on two servers of one pool: with both at
once, and with one of them killed."""

import contextlib
import json
import os
import pathlib
import subprocess
import sys
import unittest

from botocore.exceptions import ClientError
from ceph_cluster import POOL, CephCluster
from ec2_instances_test import Machine, own_call
from ec2_test import BLOCK, ZONE, Refusals, client, own_host, upload
from gateways import at_once
from gce_test import ARGUMENTS, Client
from google.api_core.exceptions import Conflict
from strata_server import StrataServer, wait_for

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2]))
from bench.common.nbd_wire import FUA, READ, WRITE, Wire  # noqa: E402

ROUNDS = 4  # of a race
TAKEOVER_SECONDS = 120
IMAGE = "ami-0abcdef1234567890"


def outcome(call, **arguments):
    try:
        call(**arguments)
        return "ok"
    except ClientError as error:
        return error.response["Error"]["Code"]


def create(server, **wishes):
    return server.ec2.create_volume(AvailabilityZone=ZONE, **{"Size": 1, **wishes})["VolumeId"]


def shown(server, volume):
    return server.ec2.describe_volumes(VolumeIds=[volume])["Volumes"][0]


def users(server, volume):
    return [one["InstanceId"] for one in shown(server, volume)["Attachments"]]


def attach(server, volume, instance, device="/dev/sdf"):
    return outcome(server.ec2.attach_volume, VolumeId=volume, InstanceId=instance, Device=device)


def delete(server, volume):
    return outcome(server.ec2.delete_volume, VolumeId=volume)


def instances(server):
    return {one["InstanceId"] for found in server.ec2.describe_instances()["Reservations"]
            for one in found["Instances"]}


def first_block(server, volume, index=0):
    with Wire(server.nbd_socket, volume) as wire:
        return wire.request(READ, 0, index * BLOCK, length=BLOCK)


class CloudVolumes(Refusals):
    @classmethod
    def setUpClass(cls):
        cls.cluster = CephCluster()
        cls.cluster.__enter__()
        cls.addClassCleanup(cls.cluster.__exit__)
        cls.a, cls.b = cls.server(cls.addClassCleanup), cls.server(cls.addClassCleanup)

    @classmethod
    def server(cls, at_end, *arguments, store=True):
        server = StrataServer(arguments=[*ARGUMENTS, *arguments, *(["--store", "ceph:" + POOL] if store else [])],
                              environment=cls.cluster.environment)
        at_end(server.__exit__)
        return cls.start(server)

    @staticmethod
    def start(server):
        server.start()
        server.ec2 = client(server, "ec2")
        return server

    def images(self):
        return subprocess.run(["rbd", "-c", self.cluster.environment["CEPH_CONF"], "ls", POOL], capture_output=True,
                              text=True, timeout=60, check=True).stdout.split()

    def node(self, suffix="", **more):
        return own_call(self.a, "RegisterInstance", Name=self._testMethodName + suffix, **more)

    def connect(self, server, export):
        machine = Machine(server, export)
        self.addCleanup(machine.leave)
        return machine

    def test_every_kind_of_volume_is_an_image_that_the_other_server_has_at_once(self):
        data = os.urandom(BLOCK)
        blank = create(self.a, Size=4, VolumeType="io2", Iops=1000, Encrypted=True)
        with Wire(self.b.nbd_socket, blank) as wire:
            wire.request(WRITE, FUA, 0, data)
        there = shown(self.b, blank)
        self.assertEqual((there["VolumeType"], there["Iops"], there["Encrypted"]), ("io2", 1000, True))
        restored = create(self.b, SnapshotId=upload(client(self.a, "ebs"), {0: data}), Encrypted=True)
        self.a.ec2.modify_volume(VolumeId=restored, Size=2)
        self.assertEqual(shown(self.b, restored)["Size"], 2)
        copy = self.a.ec2.copy_volumes(SourceVolumeId=blank)["Volumes"][0]["VolumeId"]
        wait_for(lambda: shown(self.b, copy)["State"] == "available", 60, "the copy")
        self.assertLessEqual({blank, restored, copy}, set(self.images()))
        for volume in blank, restored, copy:
            self.assertEqual(first_block(self.a, volume), data)

    def test_a_token_or_a_name_at_both_servers_makes_one_volume(self):
        google = [Client(self.a), Client(self.b)]

        def insert(through, name):
            with contextlib.suppress(Conflict):
                return through.create(name).name
        for number in range(ROUNDS):
            before = set(self.images())
            one, other = at_once(*(lambda s=s: create(s, ClientToken=f"t{number}") for s in (self.a, self.b)))
            self.assertEqual(one, other)
            name = f"disk{number}"
            self.assertCountEqual(at_once(*(lambda g=g: insert(g, name) for g in google)), [name, None])
            self.assertEqual({image for image in set(self.images()) - before if image[0] != "."}, {one, name})
        self.fails("IdempotentParameterMismatch", self.b.ec2.create_volume, AvailabilityZone=ZONE, Size=2,
                   ClientToken="t0")

    def test_a_launch_at_both_servers_makes_one_instance_which_either_terminates(self):
        def launch(server):
            return server.ec2.run_instances(ImageId=IMAGE, MinCount=1, MaxCount=1, ClientToken="once")["Instances"][0]
        one, other = at_once(lambda: launch(self.a), lambda: launch(self.b))
        self.assertEqual((one["InstanceId"], one["BlockDeviceMappings"]),
                         (other["InstanceId"], other["BlockDeviceMappings"]))
        root = one["BlockDeviceMappings"][0]["Ebs"]["VolumeId"]
        machine = self.connect(self.a, root)
        self.b.ec2.terminate_instances(InstanceIds=[one["InstanceId"]])
        self.assertTrue(machine.was_closed())
        self.fails("InvalidVolume.NotFound", self.a.ec2.describe_volumes, VolumeIds=[root])

    def test_of_two_attachments_or_an_attachment_and_a_deletion_one_wins(self):
        nodes = [self.node("1"), self.node("2")]
        for number in range(ROUNDS):
            volume, device = create(self.a), f"/dev/sd{number}"
            self.assertCountEqual(at_once(lambda: attach(self.a, volume, nodes[0], device),
                                          lambda: attach(self.b, volume, nodes[1], device)), ["ok", "VolumeInUse"])
            self.b.ec2.detach_volume(VolumeId=volume)
            other = create(self.b)
            self.assertCountEqual(at_once(lambda: attach(self.a, volume, nodes[0], device),
                                          lambda: attach(self.b, other, nodes[0], device)),
                                  ["ok", "InvalidParameterValue"])
            volume = create(self.a)
            self.assertIn(at_once(lambda: attach(self.a, volume, nodes[1], device), lambda: delete(self.b, volume)),
                          (["ok", "VolumeInUse"], ["InvalidVolume.NotFound", "ok"]))
            volume = create(self.a)
            self.assertIn(at_once(lambda: attach(self.a, volume, nodes[1], device + "a"),
                                  lambda: self.b.run_verb("volume", "delete", volume, check=False).returncode),
                          (["ok", 1], ["InvalidVolume.NotFound", 0]))

    def test_what_is_used_through_one_server_is_in_use_at_the_other(self):
        volume, node = create(self.a), self.node()
        for export in volume, volume + ":ro":
            machine = self.connect(self.a, export)
            self.assertEqual(shown(self.b, volume)["State"], "in-use")
            self.assertEqual(delete(self.b, volume), "VolumeInUse")
            self.assertEqual(attach(self.b, volume, node), "VolumeInUse")
            machine.leave()
            wait_for(lambda: shown(self.b, volume)["State"] == "available", 60, "the client to leave")
        self.assertEqual(attach(self.a, volume, node), "ok")
        self.assertEqual(delete(self.b, volume), "VolumeInUse")
        self.assertIn(node, self.b.run_verb("volume", "delete", volume, check=False).stderr)
        self.assertEqual(own_call(self.b, "DeregisterInstance", InstanceId=node), "IncorrectState")
        machine = self.connect(self.a, volume)
        self.fails("IncorrectState", self.b.ec2.detach_volume, VolumeId=volume)
        self.b.ec2.detach_volume(VolumeId=volume, Force=True)
        self.assertTrue(machine.was_closed())
        self.assertEqual(attach(self.a, volume, self.node("far", PrivateIpAddress="192.0.2.7")), "ok")
        self.assertFalse(self.connect(self.b, volume).served)
        self.a.ec2.detach_volume(VolumeId=volume)
        self.assertEqual(delete(self.b, volume), "ok")

    def test_a_volume_is_attached_to_one_servers_host_through_the_other(self):
        volume, host = create(self.a), own_host(self.a)
        self.assertLessEqual({host, own_host(self.b)}, instances(self.b))
        attached = attach(self.b, volume, host)
        self.addCleanup(self.a.run_verb, "volume", "detach", volume, check=False)
        if attached != "ok":  # this user may not make devices: then both servers say that
            self.assertEqual((attached, attach(self.a, volume, host)), ("IncorrectState", "IncorrectState"))
            self.assertEqual(users(self.b, volume), [])
            return
        self.assertEqual((users(self.a, volume), users(self.b, volume)), ([host], [host]))
        self.assertEqual(attach(self.b, volume, own_host(self.b)), "VolumeInUse")
        self.assertEqual(attach(self.b, create(self.b), host), "InvalidParameterValue")
        self.b.ec2.detach_volume(VolumeId=volume)
        self.assertEqual(users(self.a, volume), [])
        self.a.run_verb("volume", "attach", volume)
        wait_for(lambda: users(self.b, volume) == [host], 60, "the other server to show the attachment")
        self.a.run_verb("volume", "detach", volume)
        wait_for(lambda: delete(self.b, volume) == "ok", 60, "the attachment to end")

    def test_passing_states_are_the_same_at_every_server(self):
        slow = [self.server(self.addCleanup, "--cloud-state-delay", "10m") for _ in range(2)]
        volume = create(self.a)
        self.assertEqual(attach(self.a, volume, self.node()), "ok")
        slow[0].ec2.detach_volume(VolumeId=volume)
        self.assertEqual(shown(slow[1], volume)["Attachments"][0]["State"], "detaching")

    def test_the_volumes_and_instances_of_a_data_folder_go_on(self):
        old = self.server(self.addCleanup, store=False)
        node = own_call(old, "RegisterInstance", Name="old", PrivateIpAddress="192.0.2.7")
        idle = own_call(old, "RegisterInstance", Name="idle")
        volume = create(old)
        self.assertEqual(attach(old, volume, node), "ok")
        old.stop()
        listed = pathlib.Path(old.data, "instances.json")
        before = listed.read_bytes()
        old.arguments += ["--store", "ceph:" + POOL]
        self.start(old)
        self.assertLessEqual({node, idle}, instances(self.b))
        self.assertEqual(users(old, volume), [node])
        self.assertFalse(self.connect(old, volume).served)
        self.assertEqual(own_call(self.b, "DeregisterInstance", InstanceId=node), "IncorrectState")
        self.assertFalse(listed.exists())
        self.assertEqual(listed.with_suffix(".json.taken").read_bytes(), before)
        self.assertIn("local", old.run_verb("volume", "create", "mine", "1M").stderr)
        self.assertEqual(old.run_verb("volume", "create", "meant", "1M", "--on", "host").stderr, "")
        shared = create(old)
        local = {one["name"]: one["local"] for one in json.loads(old.run_verb("status", "--json").stdout)["volumes"]}
        self.assertEqual((local[volume], local[shared]), (True, False))
        self.assertRegex(old.run_verb("status").stdout, volume + ".*local")

    def test_what_a_killed_server_left_is_finished_by_another(self):
        doomed = self.server(self.addCleanup)
        data = os.urandom(BLOCK)
        snapshot = upload(client(self.a, "ebs"), {index: data for index in range(160)})
        held, read, host = create(doomed), create(doomed), own_host(doomed)
        if attach(doomed, held, host) == "ok":
            self.addCleanup(doomed.run_verb, "volume", "detach", held, check=False)
            link = pathlib.Path("/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_" + held.replace("-", ""))
            self.addCleanup(link.unlink, missing_ok=True)
        self.connect(doomed, read + ":ro")
        filled = create(doomed, SnapshotId=snapshot, ClientToken="filled")
        wait_for(lambda: filled in self.images(), 60, "the filling to begin")
        doomed.kill()
        self.a.ec2.delete_snapshot(SnapshotId=snapshot)
        self.assertEqual(create(self.b, SnapshotId=snapshot, ClientToken="filled"), filled)
        wait_for(lambda: shown(self.b, filled)["State"] != "creating", TAKEOVER_SECONDS, "the volume to be filled")
        self.assertEqual(first_block(self.a, filled, 159), data)
        wait_for(lambda: host not in instances(self.a), TAKEOVER_SECONDS, "the host to go")
        for volume in held, read:
            wait_for(lambda: delete(self.b, volume) == "ok", TAKEOVER_SECONDS, "the volume to be free")


if __name__ == "__main__":
    unittest.main()
