"""Volumes of EC2's API for other machines: registered by Strata's own calls, used over NBD."""

import json
import re
import socket
import struct
import unittest
import urllib.error
import urllib.request

from ec2_test import ZONE, Refusals, client, guests
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer

OPTION_MAGIC = 0x49484156454F5054
GO, ACK, ERRORS = 7, 1, 1 << 31


def own_call(server, action, **parameters):
    """A call that boto3 does not know: what the answer says of instanceId, or its error's code."""
    from botocore.auth import SigV4Auth
    from botocore.awsrequest import AWSRequest
    from botocore.credentials import Credentials
    body = "&".join(f"{k}={v}" for k, v in {"Action": action, "Version": "2016-11-15", **parameters}.items())
    request = AWSRequest("POST", server.endpoint + "/", data=body, headers={
        "content-type": "application/x-www-form-urlencoded; charset=utf-8"})
    SigV4Auth(Credentials(ACCESS_KEY, SECRET_KEY), "ec2", "us-east-1").add_auth(request)
    sent = urllib.request.Request(request.url, body.encode(), dict(request.headers))
    try:
        with urllib.request.urlopen(sent, timeout=60) as answer:
            text = answer.read().decode()
    except urllib.error.HTTPError as failed:
        return re.search("<Code>(.*)</Code>", failed.read().decode()).group(1)
    found = re.search("<instanceId>(.*)</instanceId>", text)
    return found.group(1) if found else text


class Machine:
    """One NBD connection, held open."""

    def __init__(self, server, export):
        host, port = server.nbd_address.rsplit(":", 1)
        self.socket = socket.create_connection((host, int(port)), timeout=60)
        self.served = self.choose(export.encode())

    def choose(self, name):
        self.read(18)
        data = struct.pack(">I", len(name)) + name + struct.pack(">H", 0)
        self.socket.sendall(struct.pack(">IQII", 1, OPTION_MAGIC, GO, len(data)) + data)
        while True:
            _, _, kind, length = struct.unpack(">QIII", self.read(20))
            self.read(length)
            if kind == ACK or kind & ERRORS:
                return kind == ACK

    def read(self, length):
        got = b""
        while len(got) < length:
            part = self.socket.recv(length - len(got))
            if not part:
                raise ConnectionError("the server closed the connection")
            got += part
        return got

    def was_closed(self):
        return self.socket.recv(1) == b""

    def leave(self):
        self.socket.close()


class Instances(Refusals):
    def setUp(self):
        self.server = StrataServer()
        self.server.start()
        self.addCleanup(self.server.__exit__)
        self.ec2 = client(self.server, "ec2")

    def restart(self):
        self.server.kill()
        self.server.start()
        self.ec2 = client(self.server, "ec2")

    def create(self):
        return self.ec2.create_volume(AvailabilityZone=ZONE, Size=1)["VolumeId"]

    def attach(self, volume, instance, device="/dev/sdf"):
        return self.ec2.attach_volume(VolumeId=volume, InstanceId=instance, Device=device)

    def machine(self, export):
        connection = Machine(self.server, export)
        self.addCleanup(connection.leave)
        return connection

    def test_machines_register_and_are_described(self):
        node = own_call(self.server, "RegisterInstance", Name="node1", PrivateIpAddress="192.0.2.7")
        self.assertRegex(node, "^i-[0-9a-f]{17}$")
        self.assertEqual(own_call(self.server, "RegisterInstance", Name="node1"), node)
        self.assertEqual(own_call(self.server, "RegisterInstance", Name="node1", PrivateIpAddress="192.0.2.8"), node)
        self.assertEqual(own_call(self.server, "RegisterInstance", Name="a/b"), "InvalidParameterValue")
        self.assertEqual(own_call(self.server, "RegisterInstance", Name="n", PrivateIpAddress="300.0.0.1"),
                         "InvalidParameterValue")
        self.restart()
        self.assertEqual(guests(self.ec2), [node])
        one = self.ec2.describe_instances(InstanceIds=[node])["Reservations"][0]["Instances"][0]
        self.assertEqual((one["PrivateDnsName"], one["PrivateIpAddress"], one["State"]["Name"]),
                         ("node1", "192.0.2.8", "running"))
        named = self.ec2.describe_instances(Filters=[{"Name": "tag:Name", "Values": ["node*"]}])["Reservations"]
        self.assertEqual([r["Instances"][0]["InstanceId"] for r in named], [node])
        status = self.ec2.describe_instance_status(InstanceIds=[node])["InstanceStatuses"]
        self.assertEqual([s["InstanceId"] for s in status], [node])
        self.assertEqual(own_call(self.server, "DeregisterInstance", InstanceId="i-0123"), "InvalidInstanceID.NotFound")
        self.assertIn("true", own_call(self.server, "DeregisterInstance", InstanceId=node))
        self.fails("InvalidInstanceID.NotFound", self.ec2.describe_instances, InstanceIds=[node])

    def test_a_volume_is_kept_for_its_machine(self):
        node, other = (own_call(self.server, "RegisterInstance", Name=name) for name in ("node1", "node2"))
        volume, second = self.create(), self.create()
        self.assertEqual(self.attach(volume, node)["State"], "attached")
        self.restart()
        self.fails("VolumeInUse", self.attach, volume=volume, instance=other)
        self.fails("VolumeInUse", self.ec2.delete_volume, VolumeId=volume)
        self.assertNotEqual(self.server.run_verb("volume", "delete", volume, check=False).returncode, 0)
        self.fails("InvalidParameterValue", self.attach, volume=second, instance=node)
        self.attach(second, other)
        self.assertEqual(own_call(self.server, "DeregisterInstance", InstanceId=node), "IncorrectState")
        shown = self.ec2.describe_volumes(Filters=[{"Name": "attachment.instance-id", "Values": [node]}])["Volumes"]
        self.assertEqual([(v["VolumeId"], v["State"], v["Attachments"][0]["Device"]) for v in shown],
                         [(volume, "in-use", "/dev/sdf")])
        devices = self.ec2.describe_instances(InstanceIds=[node])["Reservations"][0]["Instances"][0]
        self.assertEqual([d["Ebs"]["VolumeId"] for d in devices["BlockDeviceMappings"]], [volume])
        machine = self.machine(volume)
        self.assertTrue(machine.served)
        self.fails("IncorrectState", self.ec2.detach_volume, VolumeId=volume)
        self.fails("InvalidAttachment.NotFound", self.ec2.detach_volume, VolumeId=volume, InstanceId=other)
        machine.leave()
        self.assertEqual(self.ec2.detach_volume(VolumeId=volume, InstanceId=node)["State"], "detached")
        self.ec2.delete_volume(VolumeId=volume)
        self.assertIn("true", own_call(self.server, "DeregisterInstance", InstanceId=node))

    def test_force_ends_the_connection(self):
        node = own_call(self.server, "RegisterInstance", Name="node1")
        volume = self.create()
        self.attach(volume, node)
        machine = self.machine(volume)
        self.ec2.detach_volume(VolumeId=volume, Force=True)
        self.assertTrue(machine.was_closed())
        self.assertEqual(self.ec2.describe_volumes(VolumeIds=[volume])["Volumes"][0]["State"], "available")

    def test_an_address_keeps_other_machines_off(self):
        away = own_call(self.server, "RegisterInstance", Name="away", PrivateIpAddress="192.0.2.7")
        near = own_call(self.server, "RegisterInstance", Name="near", PrivateIpAddress="127.0.0.1")
        volume = self.create()
        self.attach(volume, away)
        for name in (volume, volume + ":ro"):
            self.assertFalse(self.machine(name).served, name)
        self.ec2.detach_volume(VolumeId=volume)
        self.attach(volume, near)
        self.assertTrue(self.machine(volume).served)

    def test_a_volume_is_had_by_its_id_whatever_its_name(self):
        self.server.create_volume("mine", "16M")
        volume = self.ec2.describe_volumes()["Volumes"][0]["VolumeId"]
        for name in (volume, volume + ":ro", "mine"):
            self.assertTrue(self.machine(name).served, name)
        self.assertFalse(self.machine("vol-" + "0" * 17).served)

    def test_the_verbs(self):
        made = json.loads(self.server.run_verb("instance", "add", "node1", "--address", "192.0.2.7", "--json").stdout)
        self.assertEqual(own_call(self.server, "RegisterInstance", Name="node1"), made["id"])
        volume = self.create()
        self.attach(volume, made["id"])
        shown = json.loads(self.server.run_verb("instance", "list", "--json").stdout)["instances"]
        self.assertEqual([(i["name"], i["address"], i["volumes"]) for i in shown],
                         [("node1", "192.0.2.7", [volume])])
        self.assertIn("node1", self.server.run_verb("instance", "list").stdout)
        self.assertNotEqual(self.server.run_verb("instance", "remove", "node1", check=False).returncode, 0)
        self.ec2.detach_volume(VolumeId=volume)
        self.server.run_verb("instance", "remove", "node1")
        self.assertEqual(json.loads(self.server.run_verb("instance", "list", "--json").stdout)["instances"], [])


class PassingStates(Refusals):
    def test_they_are_shown_for_as_long_as_wanted(self):
        with StrataServer(arguments=["--cloud-state-delay", "1h"]) as server:
            ec2 = client(server, "ec2")
            made = ec2.create_volume(AvailabilityZone=ZONE, Size=1, VolumeType="gp3")
            self.assertEqual(made["State"], "creating")
            node = own_call(server, "RegisterInstance", Name="node1")
            self.fails("IncorrectState", ec2.attach_volume, VolumeId=made["VolumeId"], InstanceId=node,
                       Device="/dev/sdf")
            changed = ec2.modify_volume(VolumeId=made["VolumeId"], Size=2)["VolumeModification"]
            self.assertEqual((changed["ModificationState"], changed["Progress"]), ("modifying", 0))
            server.stop()
            server.arguments = []
            server.start()
            ec2 = client(server, "ec2")
            self.assertEqual(ec2.describe_volumes()["Volumes"][0]["State"], "available")
            self.assertEqual(ec2.describe_volumes_modifications()["VolumesModifications"][0]["ModificationState"],
                             "completed")


if __name__ == "__main__":
    unittest.main()
