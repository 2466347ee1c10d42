"""A forced unmount takes only its own filesystem: none that is mounted on it or inside it."""

import os
import pathlib
import struct
import subprocess
import sys
import unittest

from attached_volume import BINARY, AttachedVolumes
from private_mounts import Mounted, enter_namespace, qemu_writing, tool

ROOT = pathlib.Path(__file__).resolve().parents[2]


def setUpModule():
    enter_namespace()


def erofs_with_folder(name):
    """A filesystem that cannot be shut down: blocks for the superblock, two inodes and the root's one entry."""
    entry = struct.pack("<QHBx", 2, 12, 2) + name
    superblock = struct.pack("<IIIBBHQQIII", 0xE0F5E1E2, 0, 0, 12, 0, 1, 2, 0, 0, 3, 1)
    inodes = b"".join(struct.pack("<HHHHIII12x", 0, 0, 0o40755, 2, size, 0, 2) for size in (0, len(entry), 0))
    return b"".join(block.ljust(4096, b"\0") for block in (bytes(1024) + superblock, inodes, entry)).ljust(1 << 20)


class ForeignMounts(AttachedVolumes):
    def volume(self, name, point, *options):
        self.verb("create", name, "16M", *options)
        self.attach(name, "--as", "fuse", "--mkfs", "ext4", "--mount", str(point))

    def break_all(self):
        self.server.kill()
        self.server.start()

    def stays(self, point, refusal):
        for verb in ("attach", "detach"):
            self.assertIn(refusal, self.refused(verb, "db"))
        self.assertEqual((point / "file").read_text(), "foreign")

    def test_an_older_mount_that_was_moved_into_or_onto_a_broken_volume_stays(self):
        for name, refusal in (("inner", "inside that of"), ("", "mounted over")):
            older, target = self.folder / "older", self.mount / name
            older.mkdir(exist_ok=True)
            tool("mount", "-t", "tmpfs", "none", older)
            (older / "file").write_text("foreign")
            self.volume("db", self.mount)
            with Mounted(target, "--move", older):
                self.break_all()
                self.stays(target, refusal)
            self.verb("detach", "db")
            self.verb("delete", "db")

    def test_a_loop_mount_inside_stays_but_a_broken_volume_inside_goes(self):
        self.volume("db", self.mount)
        self.volume("nested", self.mount / "nested")
        tool("sync", "-f", self.mount)
        tool("mkfs.ext4", "-q", self.folder / "image", "4M")
        with Mounted(self.mount / "inner", "-o", "loop", self.folder / "image") as inner:
            (inner / "file").write_text("foreign")
            self.break_all()
            self.stays(inner, f"mounted on {inner}")
        for name in ("db", "nested"):
            self.attach(name, "--as", "fuse")
        self.assertTrue(os.path.ismount(self.mount / "nested"))
        self.verb("detach", "nested")

    def test_a_working_volume_inside_a_broken_one_stays(self):
        self.volume("db", self.mount, "--layer", "volatile-cache")
        self.volume("nested", self.mount / "nested")
        self.verb("power-cut", "db")
        self.assertIn("inside that of", self.refused("detach", "db"))
        self.assertIn(str(self.mount / "nested"), self.left_over())
        self.break_all()

    def test_a_power_cut_leaves_a_mount_below_a_filesystem_that_it_cannot_shut_down(self):
        (self.folder / "image").write_bytes(erofs_with_folder(b"inner"))
        self.verb("create", "db", "--image", str(self.folder / "image"), "--layer", "volatile-cache")
        device = self.attach("db", "--as", "fuse")["device"]
        self.mount.mkdir()
        if subprocess.run(["mount", "-rt", "erofs", device, self.mount], capture_output=True, timeout=60).returncode:
            self.skipTest("the kernel has no EROFS")
        with Mounted(self.mount / "inner", "-t", "tmpfs", "none") as inner:
            (inner / "file").write_text("foreign")
            self.assertIn(f"{self.mount} still shows cached data", self.verb("power-cut", "db").stdout)
            self.assertEqual((inner / "file").read_text(), "foreign")
        self.attach("db", "--as", "fuse")
        tool("mount", "-rt", "erofs", self.attach("db")["device"], self.mount)
        self.verb("power-cut", "db")
        self.assertNotIn(str(self.mount), self.left_over())

    def test_mkfs_leaves_a_device_that_a_machine_uses(self):
        self.verb("create", "db", "16M")
        with qemu_writing(self.attach("db", "--as", "fuse")["device"]):
            self.assertIn("is in use", self.refused("attach", "db", "--mkfs", "ext4"))

    def test_crash_test_does_not_unmount_the_originals_of_what_its_workload_has_bound(self):
        with Mounted(self.folder / "shared", "-t", "tmpfs", "--make-shared", "none") as shared, \
                Mounted(shared / "inner", "-t", "tmpfs", "none") as inner:
            (inner / "file").write_text("foreign")
            subprocess.run([BINARY, "crash-test", "--states=1", "--check=true", "--run",
                            f'mkdir "$CRASH_DIR/x" && mount --rbind {shared} "$CRASH_DIR/x" && touch {shared}/ran'],
                           capture_output=True, timeout=120, env={**os.environ, "TMPDIR": str(self.folder)})
            self.assertTrue((shared / "ran").exists())
            self.assertEqual((inner / "file").read_text(), "foreign")

    def test_compare_clears_a_killed_runs_folder_only_of_its_own_mounts(self):
        out = self.folder / "the out"
        point = out / "scratch-99999999/mnt-files"
        point.mkdir(parents=True)
        clear = [sys.executable, "-Bc", "import pathlib, sys; from bench.compare import mounts, command\n"
                 "out = pathlib.Path(sys.argv[1]); mounts.remove_left_over(out, ''); command.make_scratch(out)", out]
        tool("mount", "-t", "tmpfs", "none", point)
        with Mounted(point / "inner", "-t", "tmpfs", "none") as inner:
            (inner / "file").write_text("foreign")
            subprocess.run(clear, cwd=ROOT, check=True, timeout=60)
            self.assertEqual((inner / "file").read_text(), "foreign")
        subprocess.run(clear, cwd=ROOT, check=True, timeout=60)
        self.assertFalse(point.parent.exists())


if __name__ == "__main__":
    unittest.main(verbosity=2)
