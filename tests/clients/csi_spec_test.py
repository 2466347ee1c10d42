"""The CSI driver's answers to repeated, changed and mistaken requests, as the specification asks for them."""

import json
import os
import subprocess
import unittest

import csi_driver
from csi_claims import Claims
from strata_server import ACCESS_KEY, SECRET_KEY

ENCRYPTED = {"encrypted": "true"}


def setUpModule():
    csi_driver.require()
    csi_driver.own_mounts()


class Requests(Claims):
    def fails(self, code, call, *arguments, **more):
        import grpc
        with self.assertRaises(grpc.RpcError) as caught:
            call(*arguments, **more)
        self.assertEqual(caught.exception.code().name, code, caught.exception.details())

    def shown(self, volume):
        return json.loads(self.server.run_verb("volume", "show", volume, "--json").stdout)


class Controller(Requests):
    def confirmed(self, volume, parameters):
        return self.call("Controller.ValidateVolumeCapabilities", volume_id=volume, parameters=parameters,
                         volume_capabilities=[self.driver.ability()]).HasField("confirmed")

    def test_a_volume_is_not_passed_off_as_one_with_other_parameters(self):
        plain = self.create("plain", 4)
        secret = self.create("secret", 4, parameters={**ENCRYPTED, "kmsKeyId": "one"})
        for name, volume, other in (("plain", plain, ENCRYPTED), ("plain", plain, {"type": "io2", "iops": "3000"}),
                                    ("plain", plain, {"iops": "3001"}), ("plain", plain, {"throughput": "200"}),
                                    ("secret", secret, {**ENCRYPTED, "kmsKeyId": "two"})):
            self.fails("ALREADY_EXISTS", self.create, name, 4, parameters=other)
            self.assertFalse(self.confirmed(volume, other))
        for same in (ENCRYPTED, {**ENCRYPTED, "kmsKeyId": "alias/one"}):
            self.assertEqual(self.create("secret", 4, parameters=same), secret)
            self.assertTrue(self.confirmed(secret, same))
        for wrong in ({"encrypted": "True"}, {"encrypted": ""}, {"Encrypted": "true"}, {"kmsKeyId": "one"}):
            self.fails("INVALID_ARGUMENT", self.create, "plain", 4, parameters=wrong)
        self.assertTrue(self.confirmed(self.create("slow", parameters={"type": "gp2"}), {}))
        self.create("usual", parameters={**ENCRYPTED, "kmsKeyId": "alias/aws/ebs"})

    def test_clones_leave_no_snapshot_and_copies_are_encrypted_as_asked(self):
        import boto3
        ec2 = boto3.client("ec2", endpoint_url=self.server.endpoint, region_name="us-east-1",
                           aws_access_key_id=ACCESS_KEY, aws_secret_access_key=SECRET_KEY)
        plain, other = self.create("plain"), self.create("other", 2)
        source = {"volume": {"volume_id": plain}}
        self.fails("INVALID_ARGUMENT", self.create, "clone", volume_content_source=source, parameters={"type": "none"})
        self.assertEqual(ec2.describe_snapshots()["Snapshots"], [])
        # An abandoned clone of another volume, too large for this one.
        ec2.create_snapshot(VolumeId=other, TagSpecifications=[
            {"ResourceType": "snapshot", "Tags": [{"Key": "csi-clone", "Value": "clone"}]}])
        clone = self.create("clone", volume_content_source=source, parameters=ENCRYPTED)
        self.assertEqual(ec2.describe_snapshots()["Snapshots"], [])
        source = {"snapshot": {"snapshot_id": self.snapshot("monday", plain)}}
        restored = self.create("restored", volume_content_source=source, parameters=ENCRYPTED)
        self.assertTrue(self.shown(clone)["encrypted"] and self.shown(restored)["encrypted"])

    def expand(self, volume, gib):
        return self.call("Controller.ControllerExpandVolume", volume_id=volume,
                         capacity_range=self.driver.size(gib)).capacity_bytes

    def test_sizes_are_true_and_within_the_range_of_the_type(self):
        self.server.create_volume("odd", "1536M")
        odd = self.call("Controller.ListVolumes").entries[0].volume.volume_id
        self.fails("OUT_OF_RANGE", self.create, "small", parameters={"type": "st1"})
        self.fails("OUT_OF_RANGE", self.expand, self.create("large", parameters={"type": "standard"}), 1025)
        for gib in (2, 2, 1):
            self.assertEqual((self.expand(odd, gib), self.shown("odd")["size_bytes"]), (2 * csi_driver.GIB,) * 2)


class Node(Requests):
    def test_the_read_only_flag_does_not_pass_from_one_volume_to_the_next(self):
        device = self.own_loop_device()
        self.leave(self.use(self.create("raw"), block=True, mode="SINGLE_NODE_READER_ONLY"))
        self.assertEqual(subprocess.check_output(["blockdev", "--getro", device], timeout=20), b"0\n")
        subprocess.run(["blockdev", "--setro", device], check=True, timeout=20)
        pod = self.use(self.create("next"))
        self.write(pod / "file", b"x")
        self.leave(pod)

    def test_a_reader_makes_no_filesystem_and_may_repeat_its_request(self):
        volume = self.create("data")
        before = self.shown(volume)["allocated_bytes"]
        ways = ({"mode": "SINGLE_NODE_READER_ONLY"}, {"mount_flags": ["ro"]}, {"mount_flags": ["noatime,ro"]})
        for way in ways:
            self.fails("FAILED_PRECONDITION", self.stage, volume, **way)
        self.assertEqual(self.shown(volume)["allocated_bytes"], before)
        self.leave(self.use(volume))
        for way in ways:
            self.use(volume, **way)
            pod = self.publish(volume, **way)
            self.assertRaises(OSError, (pod / "file").touch)
            self.leave(pod)

    def test_a_wrong_staging_path_changes_nothing(self):
        volume, other = self.create("data"), self.create("other")
        self.stage(volume)
        for one, path in ((volume, self.staging(other)), (other, self.staging(volume))):
            self.call("Node.NodeUnstageVolume", volume_id=one, staging_target_path=path)
            self.assertTrue(os.path.ismount(self.staging(volume)))
        for path in ("", self.staging(other)):
            self.refused("FAILED_PRECONDITION", "Node.NodePublishVolume", volume_id=volume, staging_target_path=path,
                         target_path=str(self.folder / "pod"), volume_capability=self.driver.ability())
        self.fails("FAILED_PRECONDITION", self.publish, volume, block=True)
        self.leave(self.publish(volume))

    def test_the_sector_size_of_a_class_reaches_the_node_also_in_a_clone(self):
        self.fails("INVALID_ARGUMENT", self.create, "data", parameters={"sectorSize": "1024"})
        volume = self.create("data", parameters={"sectorSize": "4096"})
        self.assertEqual(self.create("data", parameters={"sectorSize": "4096"}), volume)
        self.fails("ALREADY_EXISTS", self.create, "data", parameters={"sectorSize": "512"})
        device = self.use(self.made_from("clone", volume={"volume_id": volume}), block=True)
        self.assertEqual(subprocess.check_output(["blockdev", "--getss", device], timeout=20), b"4096\n")
        self.leave(device)

    def test_a_volume_whose_map_is_missing_is_not_taken_for_blank(self):
        self.replace_program("nbdinfo", "echo []")
        self.fails("UNAVAILABLE", self.stage, self.create("data"))
        self.assert_nothing_is_left()


class FewConnections(Claims):
    def server_words(self):
        return ["--nbd-connections", "2"]

    def test_a_volume_takes_one_connection(self):
        self.leave(self.use(self.create("data"), block=True))


if __name__ == "__main__":
    unittest.main(verbosity=2)
