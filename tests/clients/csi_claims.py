"""What Kubernetes does with claims and pods, for the tests of the CSI driver."""

import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import unittest

import csi_driver
from loop_device import own_loop_device
from strata_server import StrataServer, wait_for


def policy():
    """The one that the manual gives the driver's user."""
    text = (csi_driver.ROOT / "docs/guides/kubernetes.md").read_text()
    return re.search(r"```json\n(.*?)```", text, re.DOTALL)[1]


class Claims(unittest.TestCase):
    """Each with a server and a driver of its own. In the end no device, mount or process is left."""

    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="strata-csi-"))
        self.addCleanup(self.clean_up)
        self.server = StrataServer(folder=self.folder / "server", arguments=self.server_words())
        self.server.start()
        self.server.nbd_listen = self.server.nbd_address  # the same after a restart
        self.driver = csi_driver.Driver(self.folder, *csi_driver.user(self.server, policy()))
        (self.folder / "programs").mkdir()
        self.driver.environment["PATH"] = f"{self.folder}/programs:{os.environ['PATH']}"
        self.start_driver()
        self.call = self.driver.call

    def server_words(self):
        return []

    def start_driver(self):
        self.driver.start(csi_driver.both_halves(self.server))

    def replace_program(self, name, script):
        """The driver runs this script instead."""
        program = self.folder / "programs" / name
        program.write_text(f"#!/bin/bash\n{script}\n")
        program.chmod(0o755)

    def own_loop_device(self):
        """A new device that the driver takes for the first free one."""
        device = self.enterClassContext(own_loop_device())
        self.replace_program("losetup", f'exec {shutil.which("losetup")} "${{@/#--find/{device}}}"')
        return device

    def clean_up(self):
        left = self.left_over()
        for line in left:
            if line.startswith("/dev/loop"):
                subprocess.run(["losetup", "--detach", line.split()[0]], timeout=20)
            else:
                os.kill(int(line.split()[0]), signal.SIGKILL)
        self.driver.stop()
        self.server.stop()
        if left:
            self.fail(f"left over: {left}\n{self.driver.log()[-3000:]}")
        shutil.rmtree(self.folder, ignore_errors=True)

    def left_over(self):
        """Loop devices and FUSE processes of this test."""
        loops = subprocess.run(["losetup", "--list", "--noheadings", "-O", "NAME,BACK-FILE"], capture_output=True,
                               text=True, timeout=20).stdout
        programs = subprocess.run(["pgrep", "-af", "fuse_file.py"], capture_output=True, text=True, timeout=20).stdout
        return [line for line in (loops + programs).splitlines() if str(self.folder) in line]

    def assert_nothing_is_left(self):
        """Of any volume on this node."""
        self.assertEqual(self.left_over(), [])
        self.assertEqual(os.listdir(self.driver.state), [])

    def refused(self, code, method, **fields):
        import grpc
        with self.assertRaises(grpc.RpcError) as caught:
            self.call(method, **fields)
        self.assertEqual(caught.exception.code().name, code, caught.exception.details())
        return caught.exception.details()

    def create(self, name, gib=1, **more):
        fields = {"capacity_range": self.driver.size(gib), "volume_capabilities": [self.driver.ability()], **more}
        return self.call("Controller.CreateVolume", name=name, **fields).volume.volume_id

    def snapshot(self, name, volume):
        """Its id, once it is ready."""
        def ready():
            made = self.call("Controller.CreateSnapshot", name=name, source_volume_id=volume).snapshot
            return made.ready_to_use and made.snapshot_id
        return wait_for(ready, 60, "the snapshot")

    def made_from(self, name, **source):
        messages = self.driver.messages
        return self.create(name, volume_content_source=messages.VolumeContentSource(**source))

    def attach(self, volume, node=None):
        node = node or self.call("Node.NodeGetInfo").node_id
        return self.call("Controller.ControllerPublishVolume", volume_id=volume, node_id=node,
                         volume_capability=self.driver.ability()).publish_context

    def detach(self, volume, node=""):
        self.call("Controller.ControllerUnpublishVolume", volume_id=volume, node_id=node)

    def staging(self, volume):
        folder = self.folder / f"staging-{volume}"
        folder.mkdir(exist_ok=True)
        return str(folder)

    def stage(self, volume, **ability):
        self.call("Node.NodeStageVolume", volume_id=volume, staging_target_path=self.staging(volume),
                  volume_capability=self.driver.ability(**ability), publish_context=self.attach(volume))

    def publish(self, volume, name="pod", readonly=False, **ability):
        target = self.folder / f"{name}-{volume}"
        self.call("Node.NodePublishVolume", volume_id=volume, staging_target_path=self.staging(volume),
                  target_path=str(target), volume_capability=self.driver.ability(**ability), readonly=readonly)
        return target

    def use(self, volume, **ability):
        """A pod has it from here on."""
        self.stage(volume, **ability)
        return self.publish(volume, **ability)

    def unpublish(self, target):
        self.call("Node.NodeUnpublishVolume", volume_id=target.name.partition("-")[2], target_path=str(target))
        self.assertFalse(target.exists())

    def leave(self, target):
        """The pod is gone, and the volume is free."""
        volume = target.name.partition("-")[2]
        for _ in range(2):
            self.unpublish(target)
            self.call("Node.NodeUnstageVolume", volume_id=volume, staging_target_path=self.staging(volume))
            self.detach(volume)
        self.assert_nothing_is_left()

    def write(self, path, body):
        with open(path, "wb") as file:
            file.write(body)
            file.flush()
            os.fsync(file.fileno())
