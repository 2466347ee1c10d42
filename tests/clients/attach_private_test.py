"""strata volume attach FILE without a server or without root: it starts what it needs, and detach leaves nothing."""

import json
import os
import pathlib
import shutil
import subprocess
import time
import unittest

from attach_alone import NOBODY, WithoutServer
from served_images import qemus_of


class PrivateServer(WithoutServer):
    def test_it_takes_no_port_and_is_detached_from_anywhere(self):
        image = self.image()
        self.environment |= {"STRATA_NBD": "127.0.0.1:0", "STRATA_BUCKETS": "other", "TMPDIR": str(self.folder)}
        data = self.attach(image.name, "--mount", "mnt/inner")["data"]
        (self.mount / "inner/note").write_text("kept")
        self.assertIn(f"--data {data}", self.strata("volume", "attach", image).stderr)
        listeners = json.loads(self.strata("status", "--json", "--data", data).stdout)["listeners"]
        self.assertEqual(set(listeners), {"control", "nbd_socket"})
        del self.environment["TMPDIR"]
        self.assertIn("is detached", self.detach(image, cwd="/"))
        self.assertIn("was not attached", self.detach(image))
        self.assertEqual(list(self.folder.iterdir()), [image])
        self.assertEqual(self.tool("debugfs", "-R", "cat note", image), "kept")

    def test_failures_leave_nothing(self):
        self.assertIn("a volume needs its server", self.strata("volume", "attach", self.name, status=3).stderr)
        self.assertIn("not blank", self.refused(self.image(), "--mkfs", "ext4", "--mount", self.mount))
        self.assertFalse(self.mount.exists())

    def test_two_images_of_one_name_and_a_server_that_starts_in_between(self):
        first, second = self.image(folder="a"), self.image(folder="b")
        self.assertNotEqual(self.attach(first)["device"], self.attach(second)["device"])
        self.start_server()
        self.assertIn("several images", self.detach(self.name, status=2))
        first.unlink()
        self.assertIn("is detached", self.detach(first))
        self.assertTrue(self.attach(second)["already"])
        self.assertIn("is detached", self.detach(self.name))

    def race(self, verb, image):
        racers = [self.begin("volume", verb, image, "--json") for _ in range(3)]
        said = [one.communicate(timeout=120) for one in racers]
        self.assertEqual([one.returncode for one in racers], [0, 0, 0], said)
        return [json.loads(output) for output, _ in said]

    def test_racing_commands_share_one_attachment(self):
        image = self.image()
        for with_server in (False, True):
            if with_server:
                self.start_server()
            self.assertEqual(len({one["device"] for one in self.race("attach", image)}), 1)
            self.assertEqual(sum(one["was_attached"] for one in self.race("detach", image)), 1)
        self.assertIn("no volumes", self.strata("volume", "list").stdout)

    def test_a_snapshot_outlasts_a_kill_and_a_detach(self):
        image = self.image()
        data = self.attach(image)["data"]
        self.strata("snapshot", "create", self.name, "--name", "before", "--data", data)
        self.kill_server(data)
        self.assertIn(f"kept in {data}: 1 snapshot", self.detach(image))
        self.assertEqual(self.left_over(), [data])
        self.attach(image)
        self.strata("snapshot", "verify", "before", "--data", data)
        self.strata("snapshot", "delete", "before", "--data", data)
        self.detach(image)

    def test_attach_mends_a_power_cut_and_a_killed_server(self):
        image = self.image()
        data = self.attach(image, "--as", "fuse", "--mount", self.mount)["data"]
        self.strata("volume", "set", self.name, "--layer", "volatile-cache", "--data", data)
        (self.mount / "note").write_text("synced")
        self.tool("sync", "-f", self.mount)
        self.strata("volume", "power-cut", self.name, "--data", data)
        self.attach(self.name, "--as", "fuse")
        self.kill_server(data)
        self.attach(image, "--as", "fuse")
        self.assertEqual((self.mount / "note").read_text(), "synced")
        self.kill_server(data)
        self.detach(image)

    def test_detach_tells_of_a_killed_qemu(self):
        image = self.image("qcow2")
        self.attach(image, "--writable")
        self.assertNotIn("may lack writes", self.detach(image))
        data = self.attach(image, "--writable")["data"]
        self.kill(*qemus_of(self.server_id(data)))
        self.assertIn("may lack writes", self.detach(image))


class KilledAttach(WithoutServer):
    def test_after_each_program_that_it_runs(self):
        image = self.image()
        for tool in ("losetup", "blkid", "mount"):
            self.attach_killed_at(tool, 1, image, "--mount", self.mount)
            self.detach(image)
            self.assertEqual(self.left_over(), [], tool)

    def kill_when_it_has_made(self, image, folder, pattern):
        attach = self.begin("volume", "attach", image, "--as", "fuse")
        deadline = time.monotonic() + 60
        while attach.poll() is None and not any(folder.glob(pattern)) and time.monotonic() < deadline:
            os.sched_yield()
        attach.kill()
        attach.communicate(timeout=60)

    def test_while_its_helpers_start(self):
        image = self.image()
        for made in ("server.log", "server.pid", "private.json", "attached/*.json", "volumes/*", "attached/*.log"):
            self.kill_when_it_has_made(image, pathlib.Path("/var/tmp"), f"strata-attach-*{self.name}/{made}")
            self.detach(image)
            self.assertEqual(self.left_over(), [], made)

    def test_a_running_server_keeps_no_volume(self):
        image = self.image("qcow2")
        self.start_server()
        for made in ("attached/*.json", "volumes/*", "attached/*.log"):
            self.kill_when_it_has_made(image, self.folder / "data", made)
            self.detach(image)
            self.assertIn("no volumes", self.strata("volume", "list").stdout, made)


class WithoutRoot(WithoutServer):
    def become_nobody(self):
        self.tool("chown", "-R", "65534:65534", self.folder)
        self.program = [*NOBODY, shutil.copy(self.program[0], self.folder)]

    def test_the_address_is_for_this_user_alone_even_beside_a_server(self):
        image = self.image("qcow2")
        self.become_nobody()
        self.start_server()
        run = self.strata("volume", "attach", image, "--writable")
        self.assertIn("would add a block device", run.stderr)
        self.assertIn("no volumes", self.strata("volume", "list").stdout)
        uri = run.stdout.strip()
        self.tool(*NOBODY, "qemu-io", "-f", "raw", "-c", "write -P 7 1M 4k", uri)
        other = subprocess.run(["setpriv", "--reuid=65533", "nbdinfo", uri], capture_output=True, timeout=60)
        self.assertIn(b"Permission denied", other.stderr)
        with subprocess.Popen(["qemu-io", "-f", "raw", uri], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as client:
            client.stdout.read(1)  # its prompt
            self.assertIn("connected clients", self.detach(image, status=1))
        self.assertIn("is detached", self.detach(image))
        self.tool("qemu-io", "-c", "read -P 7 1M 4k", image)
        self.tool("nbdinfo", "--is", "read-only", self.attach(image)["uri"])
        self.assertIn("detach it first", self.refused(image, "--writable"))
        self.detach(image)

    def test_what_needs_a_device_fails(self):
        image = self.image()
        self.become_nobody()
        for option in (("--mount", "mnt"), ("--mkfs", "ext4"), ("--partition", "1"), ("--as", "fuse")):
            self.assertRegex(self.refused(image, *option), f"needs root.*Without {option[0]}")

    def test_what_root_attached_is_not_called_detached(self):
        image, as_root = self.image(), self.program
        self.attach(image)
        self.become_nobody()
        for target in (image, self.name):
            self.assertIn("with sudo", self.detach(target, status=1))
        self.program = as_root
        self.detach(image)

    def test_sudo_detaches_what_its_user_attached(self):
        image, as_root = self.image("qcow2"), self.program
        self.become_nobody()
        self.attach(image, "--writable")
        self.program = ["env", "SUDO_UID=65533", *as_root]
        self.assertIn("as that user", self.detach(image, status=1))
        self.program = ["env", "SUDO_UID=65534", *as_root]
        self.assertIn("is detached", self.detach(image))

    def test_sudo_with_the_data_folder_ends_the_server_too(self):
        image, as_root = self.image(), self.program
        self.become_nobody()
        as_user = self.program
        for with_device in (False, True):
            self.program = as_user
            data = self.attach(image)["data"]
            if with_device:
                self.program = ["env", "SUDO_UID=65534", *as_root]
                self.attach(self.name, "--data", data, "--as", "fuse")
            else:
                self.program = as_root
                self.assertIn("as that user", self.strata("volume", "detach", image, "--data", data, status=1).stderr)
            self.program = ["env", "SUDO_UID=65534", as_user[-1]]
            self.assertIn("is detached", self.strata("volume", "detach", image, "--data", data).stdout)
            self.assertEqual(self.left_over(), [], with_device)

    def test_sudo_detaches_after_the_server_of_its_user_was_killed(self):
        image = self.image("qcow2")
        self.become_nobody()
        self.kill_server(self.attach(image, "--writable")["data"])
        self.program = ["env", "SUDO_UID=65534", self.program[-1]]
        self.assertNotIn("did not start", self.detach(image))

    def test_root_in_an_unprivileged_container_gets_an_address(self):
        image = self.image()
        self.program = ["setpriv", "--bounding-set=-sys_admin", "--inh-caps=-sys_admin", *self.program]
        attached = self.attach(image)
        self.assertIn("CAP_SYS_ADMIN", attached["why"])
        self.tool("nbdinfo", "--can", "write", attached["uri"])
        self.detach(image)

    def test_root_of_a_user_namespace_gets_an_address(self):
        image = self.image()
        as_root, self.program = self.program, ["unshare", "--map-root-user", *self.program]
        self.assertIn("Without --mount", self.refused(image, "--mount", self.mount))
        attached = self.attach(image)
        self.assertIn("user namespace", attached["why"])
        self.tool("nbdinfo", "--can", "write", attached["uri"])
        self.program = as_root  # a second user namespace could not stop the server of the first
        self.detach(image)

    def test_with_mounts_of_its_own_it_gets_a_device(self):
        script = '"$@" volume attach "$0" --as fuse && "$@" volume detach "$0"'
        self.program = ["unshare", "--map-root-user", "--mount", "sh", "-c", script, self.image(), *self.program]
        self.assertRegex(self.strata().stdout, r"^/dev/loop\d+\n.* is detached")


if __name__ == "__main__":
    unittest.main()
