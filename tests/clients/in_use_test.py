"""A device or image that is in use is neither written nor copied, under any name and by any command."""

import json
import os
import pathlib
import stat
import subprocess
import tempfile
import unittest

from private_mounts import Holder, Loop, Mounted, enter_namespace, in_container, qemu_writing, tool
from strata_server import BINARY, StrataServer

ROOT = pathlib.Path(__file__).resolve().parents[2]
MIB = 1 << 20
# It measures nothing: it notes that it was given a job, and whether the device could be claimed meanwhile.
FIO = """#!/bin/sh
case "$1" in --enghelp|--version) echo http nbd io_uring; exit ;; esac
python3 -c 'import os; os.open(os.environ["DEVICE"], os.O_EXCL)' 2> "$0.started"; exit 1
"""


def setUpModule():
    enter_namespace()


class Disks(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(StrataServer())

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.mount = self.folder / "mnt"
        self.mount.mkdir()
        self.image = self.folder / "disk.raw"
        tool("mkfs.ext4", "-q", self.image, "16M")

    def refused(self, user, *arguments):
        run = self.server.run_verb("volume", arguments[0], "new", *map(str, arguments[1:]), check=False)
        if run.returncode == 0:
            self.server.run_verb("volume", "delete", "new")
        self.assertRegex(run.stderr, f"is in use by .*{user}", arguments)
        self.assertEqual(run.returncode, 1)

    def accepted(self, *arguments):
        self.server.run_verb("volume", arguments[0], "new", *map(str, arguments[1:]))
        self.server.run_verb("volume", "delete", "new")

    def device_refused(self, user, device):
        self.refused(user, "create", "--adopt", "--device", device)
        self.refused(user, "import", device)

    def node(self, name, number):
        os.mknod(self.folder / name, stat.S_IFBLK | 0o600, number)
        return self.folder / name

    def other_names(self, device):
        (self.folder / "link").symlink_to(device)
        return self.folder / "link", self.node("node", os.stat(device).st_rdev)


class Devices(Disks):
    def test_a_mount_counts_under_any_name_and_for_the_file_behind_the_device(self):
        with Loop(self.image) as device:
            with Mounted(self.mount, device):
                for name in self.other_names(device):
                    self.device_refused(f"mounted on {self.mount}", name)
                self.refused(device, "import", self.image)
                with Loop(self.image) as second:
                    self.device_refused(device, second)
                self.accepted("import", device, "--while-in-use")
            self.accepted("import", self.image)
            with Mounted(self.mount, "-o", "ro", device):
                self.accepted("import", device)
                self.accepted("import", self.image)
                self.refused("mounted on", "create", "--adopt", "--device", device)

    def test_a_mount_in_a_container_counts(self):
        with Loop(self.image) as device, in_container('mount "$1" "$2"', device, self.mount):
            self.device_refused("a container", device)

    def test_a_loop_device_that_a_container_made_by_another_path_counts(self):
        script = 'mkdir "$1/inner" && mount --bind "$1" "$1/inner" && mount -o loop "$1/inner/disk.raw" "$1/mnt"'
        with in_container(script, self.folder):
            self.refused("loop device", "import", self.image)
            self.refused("loop device", "create", "--image", self.image)

    def test_a_partition_counts_for_its_disk_but_not_for_the_next_partition(self):
        tool("mkfs.ext4", "-qF", "-E", f"offset={MIB}", self.image, "4M")
        with Loop("--partscan", self.image) as device:
            parts = []
            for number, start in ((1, MIB), (2, 8 * MIB)):
                tool("addpart", device, number, start // 512, 4 * MIB // 512)
                name = f"{os.path.basename(device)}p{number}"
                numbers = pathlib.Path("/sys/class/block", name, "dev").read_text().split(":")
                parts.append(self.node(name, os.makedev(*map(int, numbers))))
            with Mounted(self.mount, parts[0]):
                self.device_refused("mounted on", device)
                self.accepted("create", "--adopt", "--device", parts[1])
            with Loop("--offset", MIB, "--sizelimit", 4 * MIB, device) as upper, Mounted(self.mount, upper):
                self.device_refused(upper, device)
                self.device_refused(upper, parts[0])
                self.accepted("create", "--adopt", "--device", parts[1])

    def test_a_program_that_writes_to_the_device_or_to_its_file_counts(self):
        with Loop(self.image) as device:
            with Holder("sh", "-c", 'exec 3<> "$0"; echo open; read -r line', device) as program:
                self.device_refused(f"process {program.pid} ", device)
            with qemu_writing(self.image):
                self.device_refused("program", device)

    def test_compare_refuses_a_device_in_use_and_keeps_mounts_off_a_free_one(self):
        os.truncate(self.image, 600 * MIB)
        fio, started = self.folder / "fio", self.folder / "fio.started"
        fio.write_text(FIO)
        fio.chmod(0o755)

        def compare(name):
            return subprocess.run(
                [BINARY, "compare", "--quick", "--rows=random-io", "--fio", fio, "--out", self.folder / "out",
                 "--fresh", "--erase", "--block-device", name], capture_output=True, text=True, timeout=120,
                env={**os.environ, "STRATA_COMPARE_DIR": str(ROOT), "DEVICE": str(name)}).stderr
        with Loop(self.image) as device:
            link, node = self.other_names(device)
            with Mounted(self.mount, device):
                self.assertIn(f"mounted on {self.mount}", compare(link))
            with Loop(device) as upper:
                self.assertIn(f"in use by the loop device {upper}", compare(node))
            self.assertFalse(started.exists())
            compare(link)
            self.assertIn("busy", started.read_text())


class Images(Disks):
    def test_no_format_is_copied_while_qemu_writes_it(self):
        for form in ("raw", "qcow2", "vmdk", "vpc"):
            image = self.folder / f"open.{form}"
            tool("qemu-img", "create", "-f", form, image, "4M")
            with qemu_writing(image, form):
                self.refused("program", "import", image)
                self.assertIn("is in use", self.server.run_verb("volume", "attach", str(image), check=False).stderr)
                self.accepted("import", image, "--while-in-use")
            with Holder("qemu-io", "-r", "-f", form, image, first="length\n"):
                self.accepted("import", image)

    def test_a_volume_does_not_open_its_image_while_that_is_mounted(self):
        self.server.run_verb("volume", "create", "later", "--image", str(self.image))
        self.addCleanup(self.server.run_verb, "volume", "delete", "later")
        export = ["volume", "export", "later", str(self.folder / "copy.raw")]
        with Loop(self.image) as device, Mounted(self.mount, device):
            self.assertNotEqual(self.server.run_verb(*export, check=False).returncode, 0)
        self.server.run_verb(*export)

    def test_a_backing_file_counts(self):
        top = self.folder / "top.qcow2"
        tool("qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", self.image, top)
        self.server.environment["SUDO_UID"] = "0"
        with Mounted(self.mount, "-o", "loop", self.image):
            self.refused("loop device", "import", top)

    def test_the_image_of_another_servers_volume_counts_while_it_has_a_client(self):
        with StrataServer() as other:
            other.create_volume("db", "4M")
            image = json.loads(other.run_verb("volume", "show", "db", "--json").stdout)["image_path"]
            with qemu_writing(other.nbd_uri("db")):
                self.refused("a volume", "import", image)
                self.refused("a volume", "create", "--image", image)


if __name__ == "__main__":
    unittest.main(verbosity=2)
