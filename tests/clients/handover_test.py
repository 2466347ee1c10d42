"""The disk APIs take a volume from its machine: also from a client that is silent, or that connects again.

The file runs in a network of its own, where clients can have addresses as other machines do.
"""

import contextlib
import json
import threading
import unittest
import urllib.request

import own_network
from ec2_instances_test import own_call
from ec2_test import ZONE, client
from nbd_late_write import NEW, OLD, READ_ONLY, Client
from strata_server import StrataServer, wait_for

HERE, FIRST, SECOND = "127.0.0.1", "192.0.2.1", "192.0.2.2"


def setUpModule():
    own_network.enter(FIRST, SECOND)


class Reconnecting:
    """Has a connection whenever the server allows it, as qemu has with reconnect-delay."""

    def __init__(self, server, export, source):
        self.wish = server.nbd_address, export, source
        self.served = self.refused = 0
        self.ending = threading.Event()
        self.thread = threading.Thread(target=self.run)

    def run(self):
        while not self.ending.is_set():
            with contextlib.suppress(OSError), Client(*self.wish) as connection:
                if connection.flags is None:
                    self.refused += 1
                    self.ending.wait(0.01)
                    continue
                self.served += 1
                while not self.ending.is_set():
                    connection.save(OLD)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.ending.set()
        self.thread.join()


class Handovers(unittest.TestCase):
    def setUp(self):
        self.server = self.enterContext(StrataServer(arguments=["--gce", "127.0.0.1:0", "--gcs-clients", "local"]))
        self.ec2 = client(self.server, "ec2")

    def connect(self, export, source=HERE):
        return self.enterContext(Client(self.server.nbd_address, export, source))

    def reconnecting(self, export, source):
        machine = self.enterContext(Reconnecting(self.server, export, source))
        wait_for(lambda: machine.served, 30, "the client to connect")
        return machine

    def register(self, name, address=None):
        more = {"PrivateIpAddress": address} if address else {}
        return own_call(self.server, "RegisterInstance", Name=name, **more)

    def attach(self, volume, instance):
        self.ec2.attach_volume(VolumeId=volume, InstanceId=instance, Device="/dev/" + volume.replace("-", ""))

    def volume_of(self, instance):
        volume = self.ec2.create_volume(AvailabilityZone=ZONE, Size=1)["VolumeId"]
        self.attach(volume, instance)
        return volume

    def launch(self, **wishes):
        """The instance, and its root volume."""
        made, = self.ec2.run_instances(ImageId="ami-0abcdef1234567890", MinCount=1, MaxCount=1, **wishes)["Instances"]
        return made["InstanceId"], made["BlockDeviceMappings"][0]["Ebs"]["VolumeId"]

    def assert_is_taken_over(self, volume, machine):
        self.attach(volume, self.register("new", SECOND))
        successor = self.connect(volume, SECOND)
        successor.save(NEW)
        refused = machine.refused
        wait_for(lambda: machine.refused > refused, 30, "the old client to be refused")
        self.assertEqual(successor.first_block()[:8], NEW[:8])

    def test_a_forced_detach_keeps_the_old_address_out_until_the_next_attach(self):
        old = self.register("old", FIRST)
        volume = self.volume_of(old)
        machine = self.reconnecting(volume, FIRST)
        self.ec2.detach_volume(VolumeId=volume, Force=True)
        self.assertIsNone(self.connect(volume, FIRST).flags)
        self.assertEqual(self.ec2.describe_volumes(VolumeIds=[volume])["Volumes"][0]["State"], "available")
        with self.connect(volume) as other:
            other.save(NEW)
        self.assertEqual(machine.served, 1)
        self.attach(volume, self.register("new", SECOND))
        self.ec2.detach_volume(VolumeId=volume)
        wait_for(lambda: machine.served > 1, 30, "the volume to be open to all again")

    def test_a_client_on_the_servers_host_that_came_back_is_ended_by_the_next_attach(self):
        for name, address in ("here", HERE), ("anywhere", None):
            with self.subTest(name):
                volume = self.volume_of(self.register(name, address))
                machine = self.reconnecting(volume, HERE)
                self.ec2.detach_volume(VolumeId=volume, Force=True)
                wait_for(lambda: machine.served > 1, 30, "the client to come back")
                # Nothing could tell that instance from the old one.
                self.assertRaisesRegex(Exception, "VolumeInUse", self.attach, volume, self.register("unknown"))
                self.assert_is_taken_over(volume, machine)

    def test_attach_ends_no_client_of_a_volume_that_was_not_taken_by_force(self):
        volume = self.volume_of(self.register("old", FIRST))
        self.ec2.detach_volume(VolumeId=volume, Force=True)
        user = self.connect(volume, FIRST)
        self.assertRaisesRegex(Exception, "VolumeInUse", self.attach, volume, self.register("new", SECOND))
        user.save(NEW)

    def test_terminating_takes_the_volumes_from_clients_that_reconnect(self):
        instance, root = self.launch(PrivateIpAddress=FIRST)
        kept = self.volume_of(instance)
        self.reconnecting(root, FIRST)
        machine = self.reconnecting(kept, FIRST)
        self.ec2.terminate_instances(InstanceIds=[instance])
        self.assertNotIn(root, self.server.run_verb("volume", "list").stdout)
        self.assert_is_taken_over(kept, machine)

    def test_a_new_address_ends_the_connections_of_the_old_one(self):
        ways = {"call": self.register,
                "verb": lambda name, address: self.server.run_verb("instance", "add", name, "--address", address)}
        for name, move in ways.items():
            for before in FIRST, None:
                with self.subTest(way=name, before=before):
                    volume = self.volume_of(self.register(f"{name}-{before}", before))
                    dead = self.connect(volume, FIRST)
                    move(f"{name}-{before}", SECOND)
                    successor = self.connect(volume + ":exclusive", SECOND)
                    self.assertFalse(successor.flags & READ_ONLY)
                    successor.save(NEW)
                    dead.deliver()
                    self.assertEqual(successor.first_block()[:8], NEW[:8])

    def test_registering_the_address_that_is_in_use_ends_nothing(self):
        machine = self.connect(self.volume_of(self.register("node")), FIRST)
        for address in FIRST, FIRST, None, "::ffff:" + FIRST:
            self.register("node", address)
            machine.save(NEW)

    def test_an_address_does_not_end_an_attachment_on_the_servers_host(self):
        volume = self.volume_of(self.register("here"))
        attachment = self.connect(f"{volume}:attach-{'a' * 32}")
        self.register("here", HERE)
        attachment.save(NEW)

    def test_a_connection_outlasts_a_stop(self):
        instance, root = self.launch()
        machine = self.connect(root)
        self.ec2.stop_instances(InstanceIds=[instance])
        self.ec2.start_instances(InstanceIds=[instance])
        reader = self.connect(root)
        machine.save(NEW)
        self.assertEqual(reader.first_block()[:8], NEW[:8])

    def test_compute_engine_detaches_a_disk_from_a_silent_client(self):
        zone = f"http://{self.server.status()['listeners']['gce']}/compute/v1/projects/demo/zones/us-central1-a/"

        def post(path, **body):
            sent = urllib.request.Request(zone + path, json.dumps(body).encode(), {"Content-Type": "application/json"})
            urllib.request.urlopen(sent, timeout=60).close()

        self.register("old", FIRST)
        self.register("new", SECOND)
        post("disks", name="data", sizeGb="10")
        post("instances/old/attachDisk", source=zone + "disks/data", deviceName="data")
        dead = self.connect("data", FIRST)
        dead.save(OLD)
        post("instances/old/detachDisk?deviceName=data")
        post("instances/new/attachDisk", source=zone + "disks/data", deviceName="data")
        successor = self.connect("data", SECOND)
        successor.save(NEW)
        dead.deliver()
        self.assertEqual(successor.first_block()[:8], NEW[:8])


if __name__ == "__main__":
    unittest.main()
