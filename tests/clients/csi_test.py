"""The CSI driver of deploy/kubernetes with a real server: what Kubernetes would ask of it."""

import json
import os
import pathlib
import subprocess
import unittest

import csi_driver
import nbd_certificates
import nbd_late_write
from csi_claims import Claims
from strata_server import wait_for

GIB = csi_driver.GIB


def setUpModule():
    csi_driver.require()
    csi_driver.own_mounts()


class Volumes(Claims):
    def test_snapshots_and_clones_have_the_data_and_their_own_size(self):
        body = os.urandom(300_000)
        volume = self.create("data", parameters={"type": "gp3", "iops": "3000", "fsType": "xfs"})
        self.assertEqual(self.create("data"), volume)
        self.refused("ALREADY_EXISTS", "Controller.CreateVolume", name="data", capacity_range=self.driver.size(2),
                     volume_capabilities=[self.driver.ability()])
        pod = self.use(volume, fs_type="xfs")
        self.write(pod / "file", body)
        snapshot = self.snapshot("monday", volume)
        self.assertEqual(self.snapshot("monday", volume), snapshot)
        messages = self.driver.messages.VolumeContentSource
        restored = self.made_from("restored", snapshot=messages.SnapshotSource(snapshot_id=snapshot))
        clone = self.create("clone", 2, volume_content_source=messages(volume=messages.VolumeSource(volume_id=volume)))
        listed = self.call("Controller.ListSnapshots").entries
        self.assertEqual([entry.snapshot.snapshot_id for entry in listed], [snapshot])
        for copy, gib in ((restored, 1), (clone, 2)):
            beside = self.use(copy)  # while its original is mounted
            self.assertEqual((beside / "file").read_bytes(), body)
            space = os.statvfs(beside)
            self.assertGreater(space.f_blocks * space.f_frsize, gib * 0.9 * GIB)
            self.unpublish(beside)
            self.call("Node.NodeUnstageVolume", volume_id=copy, staging_target_path=self.staging(copy))
        self.leave(pod)
        for one in (volume, restored, clone, volume):
            self.detach(one)
            self.call("Controller.DeleteVolume", volume_id=one)
        self.call("Controller.DeleteSnapshot", snapshot_id=snapshot)
        self.assertEqual(len(self.call("Controller.ListVolumes").entries), 0)

    def test_an_encrypted_volume(self):
        volume = self.create("data", parameters={"encrypted": "true"})
        self.assertTrue(json.loads(self.server.run_verb("volume", "show", volume, "--json").stdout)["encrypted"])
        pod = self.use(volume)
        self.write(pod / "file", b"secret")
        self.leave(pod)
        self.refused("INVALID_ARGUMENT", "Controller.CreateVolume", name="other", capacity_range=self.driver.size(1),
                     volume_capabilities=[self.driver.ability()],
                     parameters={"encrypted": "true", "kmsKeyId": "alias/nobody"})

    def test_one_node_has_a_volume_at_a_time(self):
        volume = self.create("data")
        here = self.call("Node.NodeGetInfo").node_id
        for _ in range(2):
            self.attach(volume)
        self.refused("FAILED_PRECONDITION", "Controller.ControllerPublishVolume", volume_id=volume,
                     node_id="node/node2/10.0.0.2", volume_capability=self.driver.ability())
        status = self.call("Controller.ListVolumes").entries[0].status
        self.assertEqual(list(status.published_node_ids), [here])
        self.refused("FAILED_PRECONDITION", "Controller.DeleteVolume", volume_id=volume)
        self.detach(volume, "node/node2/10.0.0.2")
        self.refused("FAILED_PRECONDITION", "Controller.DeleteVolume", volume_id=volume)
        for _ in range(2):
            self.detach(volume, here)
        context = self.attach(volume, "node/node2/10.0.0.2")
        # The server keeps it for that node's address.
        self.refused("UNAVAILABLE", "Node.NodeStageVolume", volume_id=volume, publish_context=context,
                     staging_target_path=self.staging(volume), volume_capability=self.driver.ability())
        self.assertEqual(self.left_over(), [])
        self.detach(volume)
        self.call("Controller.DeleteVolume", volume_id=volume)

    def test_a_volume_grows_and_gets_another_speed(self):
        volume = self.create("data")
        grown = self.call("Controller.ControllerExpandVolume", volume_id=volume, capacity_range=self.driver.size(4))
        self.assertEqual((grown.capacity_bytes, grown.node_expansion_required), (4 * GIB, True))
        self.call("Controller.ControllerModifyVolume", volume_id=volume,
                  mutable_parameters={"iops": "1500", "type": "io2"})
        shown = json.loads(self.server.run_verb("volume", "show", volume, "--json").stdout)
        self.assertEqual(shown["limits"]["iops"], 1500)
        pod = self.use(volume)
        expanded = self.call("Node.NodeExpandVolume", volume_id=volume, volume_path=str(pod),
                             capacity_range=self.driver.size(4))
        self.assertEqual(expanded.capacity_bytes, 4 * GIB)
        usage = self.call("Node.NodeGetVolumeStats", volume_id=volume, volume_path=str(pod)).usage
        self.assertGreater(usage[0].total, 3.8 * GIB)
        self.leave(pod)


class Nodes(Claims):
    def test_a_node_plugin_that_was_killed_finds_its_volumes(self):
        volume = self.create("data")
        pod = self.use(volume)
        self.write(pod / "file", b"kept")
        self.driver.kill()
        self.start_driver()
        self.assertEqual((pod / "file").read_bytes(), b"kept")
        self.stage(volume)
        self.assertEqual(self.publish(volume), pod)
        self.assertEqual(len([line for line in self.left_over() if "/dev/loop" in line]), 1)
        self.leave(pod)

    def test_after_a_restart_of_the_server_the_next_pod_has_its_data(self):
        volume = self.create("data")
        pod = self.use(volume)
        self.write(pod / "file", b"kept")
        self.server.kill()
        next_pod = {"volume_id": volume, "target_path": str(self.folder / "next"),
                    "staging_target_path": self.staging(volume), "volume_capability": self.driver.ability()}
        said = self.refused("FAILED_PRECONDITION", "Node.NodePublishVolume", **next_pod)
        self.assertIn("delete that pod", said)
        self.assertIn(f" {pod} ", pathlib.Path("/proc/mounts").read_text())  # no folder of the node takes its place
        self.unpublish(pod)
        self.refused("UNAVAILABLE", "Node.NodePublishVolume", **next_pod)
        self.server.start()
        pod = self.publish(volume)  # as Kubernetes does when the next pod is there before the volume is unstaged
        self.assertEqual((pod / "file").read_bytes(), b"kept")
        self.write(pod / "more", b"x")
        self.driver.stop()
        self.start_driver()  # the server's S3 port is another one
        self.leave(pod)

    def test_a_late_write_of_the_nodes_earlier_connection_does_not_land(self):
        volume = self.create("data")
        self.attach(volume)
        with nbd_late_write.Client(self.server.nbd_address, volume) as dead:  # as from before the node lost power
            pod = self.use(volume, block=True)
            self.write(pod, nbd_late_write.NEW)
            dead.deliver()
        with nbd_late_write.Client(self.server.nbd_address, volume + ":ro") as reader:
            found = reader.first_block()
        self.leave(pod)
        self.assertEqual(found[:8], nbd_late_write.NEW[:8])

    def test_a_volume_that_the_server_offers_read_only_is_not_staged_for_writing(self):
        volume = self.create("data")
        context = self.attach(volume)
        with nbd_late_write.Client(self.server.nbd_address, f"{volume}:attach-{'0' * 32}"):  # another writer
            said = self.refused("UNAVAILABLE", "Node.NodeStageVolume", volume_id=volume, publish_context=context,
                                staging_target_path=self.staging(volume),
                                volume_capability=self.driver.ability(block=True))
            self.assertIn("read-only", said)
            self.assert_nothing_is_left()
        wait_for(lambda: self.server.metric("strata_nbd_connections") == 0, 30, "the writer to leave")
        pod = self.use(volume, block=True)
        self.write(pod, nbd_late_write.NEW)
        self.leave(pod)

    def test_detaching_under_an_earlier_address_does_not_bring_that_address_back(self):
        earlier = "node/node1/192.0.2.7"
        old, new = self.create("old"), self.create("new")
        self.attach(old, earlier)
        self.attach(new)
        with nbd_late_write.Client(self.server.nbd_address, new) as node:
            self.detach(old, earlier)
            node.save(nbd_late_write.NEW)
        nodes = {one.volume.volume_id: list(one.status.published_node_ids)
                 for one in self.call("Controller.ListVolumes").entries}
        self.assertEqual(nodes, {old: [], new: [self.call("Node.NodeGetInfo").node_id]})

    def test_cached_blocks_do_not_hide_that_the_server_was_restarted(self):
        volume = self.create("data")
        pod = self.use(volume, block=True)
        self.write(pod, b"kept" * 1024)
        self.unpublish(pod)
        self.server.kill()
        self.server.start()
        self.write(self.publish(volume, block=True), b"more" * 1024)
        self.driver.stop()
        self.start_driver()  # the server's S3 port is another one
        self.leave(pod)

    def test_what_holds_anything_is_never_formatted(self):
        volume = self.create("data")
        pod = self.use(volume, block=True)
        with open(pod, "r+b", buffering=0) as disk:
            disk.seek(700_000_123)
            disk.write(b"precious")
            os.fsync(disk.fileno())
        self.refused("ALREADY_EXISTS", "Node.NodeStageVolume", volume_id=volume, publish_context=self.attach(volume),
                     staging_target_path=self.staging(volume), volume_capability=self.driver.ability())
        self.leave(pod)
        context = self.attach(volume)
        said = self.refused("FAILED_PRECONDITION", "Node.NodeStageVolume", volume_id=volume, publish_context=context,
                            staging_target_path=self.staging(volume), volume_capability=self.driver.ability())
        self.assertIn("there is data", said)
        self.assert_nothing_is_left()  # Kubernetes does not unstage what it could not stage
        pod = self.use(volume, block=True)
        with open(pod, "rb") as disk:
            disk.seek(700_000_123)
            self.assertEqual(disk.read(8), b"precious")
        self.leave(pod)

    def fake_mkfs(self, end):
        """In the place of the next mkfs.ext4: one that writes something, and ends so."""
        self.replace_program("mkfs.ext4", f"""
            printf 'half of a filesystem' | dd of="${{@: -1}}" bs=1M seek=5 conv=notrunc,fsync status=none
            rm "$0"
            {end}""")

    def test_a_volume_that_cannot_be_read_is_not_called_blank(self):
        volume = self.create("data")
        context = self.attach(volume)
        self.server.run_verb("volume", "set", volume, "--layer", "fault:on=read,from=8K")
        refusal = self.refused("UNAVAILABLE", "Node.NodeStageVolume", volume_id=volume, publish_context=context,
                               staging_target_path=self.staging(volume), volume_capability=self.driver.ability())
        self.assertIn("cannot be read", refusal)

    def test_a_filesystem_that_was_half_made_is_made_again(self):
        import grpc
        volume = self.create("data")
        self.fake_mkfs("exit 1")
        with self.assertRaises(grpc.RpcError):
            self.stage(volume)
        self.assert_nothing_is_left()
        self.leave(self.use(volume))
        other = self.create("other")
        self.fake_mkfs("kill -9 $PPID")
        with self.assertRaises(grpc.RpcError):
            self.stage(other)
        self.driver.kill()
        self.start_driver()
        pod = self.use(other)
        self.write(pod / "file", b"x")
        self.leave(pod)

    def test_read_only_and_for_one_pod(self):
        volume = self.create("data")
        one = {"mode": "SINGLE_NODE_SINGLE_WRITER"}
        pod = self.use(volume, **one)
        with self.assertRaises(Exception) as caught:
            self.publish(volume, "second", **one)
        self.assertIn("for one pod", str(caught.exception))
        reader = self.publish(volume, "reader", readonly=True)
        with self.assertRaises(OSError):
            (reader / "new").write_bytes(b"x")
        self.refused("FAILED_PRECONDITION", "Node.NodeUnstageVolume", volume_id=volume,
                     staging_target_path=self.staging(volume))
        self.unpublish(reader)
        self.leave(pod)


class Secured(Claims):
    def server_words(self):
        above, below = self.folder / "etc", self.folder / "work"
        folder = above / "pki/libnbd"
        folder.mkdir(parents=True)
        below.mkdir()
        # Only this test sees them there.
        subprocess.run(["mount", "-t", "overlay", "overlay", "-o", f"lowerdir=/etc,upperdir={above},workdir={below}",
                        "/etc"], check=True, timeout=20)
        self.addCleanup(subprocess.run, ["umount", "-l", "/etc"], timeout=20)
        authority = nbd_certificates.make_authority(folder, "ca-cert")
        pair = nbd_certificates.sign(folder, "server", authority, "IP:127.0.0.1", "serverAuth")
        nbd_certificates.sign(folder, "client", authority, "DNS:client", "clientAuth")
        return ["--nbd-tls-cert", str(pair[0]), "--nbd-tls-key", str(pair[1]), "--nbd-tls-client-ca", str(authority[0])]

    def start_driver(self):
        self.driver.start([*csi_driver.both_halves(self.server), "--nbd-tls", "on"])

    def test_volumes_come_over_tls(self):
        volume = self.create("data")
        pod = self.use(volume)
        self.write(pod / "file", b"secret")
        self.leave(pod)


if __name__ == "__main__":
    unittest.main(verbosity=2)
