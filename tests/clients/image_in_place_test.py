"""A raw image file as a volume: served in place, locked, attached in one step, and never deleted."""

import fcntl
import http.cookiejar
import json
import mmap
import os
import subprocess
import unittest
import urllib.error
import urllib.request

from attached_volume import AttachedVolumes
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer

MIB = 1 << 20


class InPlace(AttachedVolumes):
    def image(self, size=8 * MIB, name="my disk ö.img"):
        path = self.folder / name
        path.write_bytes(os.urandom(size))
        return path

    def content(self, volume):
        return subprocess.run(["nbdcopy", self.server.nbd_uri(volume), "-"], capture_output=True, timeout=60,
                              check=True).stdout

    def qemu_writes(self, target, offset=0):
        return subprocess.run(["qemu-io", "-f", "raw", "-c", f"write -P 7 {offset} 512", "-c", "flush", target],
                              capture_output=True, timeout=60, check=False).returncode == 0

    def test_flushed_writes_are_in_the_file_which_outlives_a_kill_and_the_volume(self):
        path = self.image(MIB + 512)  # ends within a block of 4 KiB
        before = path.read_bytes()
        self.verb("create", "disk", "--image", str(path))
        self.assertEqual(self.content("disk"), before)
        self.assertTrue(self.qemu_writes(self.server.nbd_uri("disk"), MIB))
        self.server.kill()
        self.server.start()
        self.assertEqual(self.content("disk"), before[:MIB] + b"\7" * 512)
        self.assertIn("whole blocks", self.server.run_verb("snapshot", "create", "disk", check=False).stderr)
        self.verb("fsck", "disk", "--read")
        self.verb("delete", "disk")
        self.assertEqual(path.read_bytes(), before[:MIB] + b"\7" * 512)

    def test_there_is_one_writer_or_many_readers(self):
        path = self.image()
        self.verb("create", "disk", "--image", str(path))
        (self.folder / "link").hardlink_to(path)
        self.assertIn("is in use", self.refused("create", "again", "--image", str(self.folder / "link")))
        self.server.stop()
        self.server.start()
        self.assertFalse(self.qemu_writes(path))
        with StrataServer() as other:
            self.assertIn("is in use", other.run_verb("volume", "create", "b", "--image", str(path), "--read-only",
                                                      check=False).stderr)
        self.verb("delete", "disk")
        self.assertTrue(self.qemu_writes(path))
        before = path.read_bytes()
        for name in ("one", "two"):
            self.verb("create", name, "--image", str(path), "--read-only")
            self.assertFalse(self.qemu_writes(self.server.nbd_uri(name), 4096))
        self.assertFalse(self.qemu_writes(path, 4096))
        self.assertEqual(self.content("two"), before)

    def test_a_file_that_a_loop_device_or_a_program_holds_is_refused(self):
        path = self.image()
        loop = self.run_tool("losetup", "--find", "--show", path)
        try:
            self.assertIn(loop, self.refused("create", "disk", "--image", str(path)))
        finally:
            self.run_tool("losetup", "--detach", loop)
        self.verb("create", "disk", "--image", str(self.image(name="second")))
        self.server.stop()
        with open(self.folder / "second", "rb") as held:
            fcntl.flock(held, fcntl.LOCK_EX)
            self.server.start()
            self.assertIn("is in use", self.verb("show", "disk").stdout)
            self.assertFalse(self.qemu_writes(self.server.nbd_uri("disk")))
        self.assertTrue(self.qemu_writes(self.server.nbd_uri("disk")))

    def test_a_snapshot_has_what_others_wrote_while_the_server_was_stopped(self):
        path = self.image()
        self.verb("create", "disk", "--image", str(path), "--read-only")
        self.server.run_verb("snapshot", "create", "disk", "--name", "first")
        self.server.stop()
        self.assertTrue(self.qemu_writes(path, 3 * MIB))
        self.server.start()
        self.server.run_verb("snapshot", "create", "disk", "--name", "second")
        self.server.run_verb("snapshot", "restore", "second", "copy")
        self.assertEqual(self.content("copy"), path.read_bytes())

    def test_other_formats_are_to_be_imported(self):
        for form in ("qed", "qcow"):
            path = self.folder / f"{form}.img"
            self.run_tool("qemu-img", "create", "-f", form, path, "8M")
            self.assertIn("strata volume import", self.refused("create", "disk", "--image", str(path)))
            self.verb("import", form, str(path))
        self.assertIn("truncate", self.refused("create", "disk", "--image", str(self.image(5000))))
        self.assertIn("encrypted copy", self.refused("create", "disk", "--image", str(self.image()), "--encrypted"))
        own = json.loads(self.verb("show", "qed", "--json").stdout)["image_path"]
        self.assertIn("belongs to a volume", self.refused("create", "disk", "--image", own))

    def test_the_console_cannot_make_a_volume_of_a_file(self):
        browser = urllib.request.build_opener(urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))

        def post(path, body):
            headers = {"Origin": self.server.admin, "Sec-Fetch-Site": "same-origin", "X-Strata-Console": "1"}
            browser.open(urllib.request.Request(f"{self.server.admin}/console/{path}", json.dumps(body).encode(),
                                                headers), timeout=20).close()
        post("session", {"access_key": ACCESS_KEY, "secret": SECRET_KEY})
        post("control/v1/volumes", {"name": "plain", "size_bytes": MIB})
        with self.assertRaisesRegex(urllib.error.HTTPError, "403"):
            post("control/v1/image-files", {"name": "disk", "path": str(self.image())})

    def test_a_file_is_mounted_in_one_step_and_a_restart_shows_how_to_mend_that(self):
        path = self.image(32 * MIB)
        self.assertIn("not blank", self.refused("attach", str(path), "--mkfs", "ext4"))
        self.assertIn("no volumes", self.verb("list").stdout)
        self.run_tool("mkfs.ext4", "-q", "-F", path)
        name = self.attach(str(path), "--as", "fuse", "--mount", str(self.mount))["volume"]
        (self.mount / "hello").write_text("world")
        self.run_tool("sync", "-f", self.mount)
        self.server.stop()
        self.server.start()
        for said in (self.verb("show", name), self.server.run_verb("status")):
            self.assertIn(f"`strata volume attach {name}`", said.stdout)
        self.attach(name, "--as", "fuse")
        self.assertEqual((self.mount / "hello").read_text(), "world")
        self.assertNotIn("broken", self.verb("list").stdout)
        self.verb("detach", str(path))
        self.assertIn("no volumes", self.verb("list").stdout)
        self.assertIn("world", self.run_tool("debugfs", "-R", "cat hello", path))


class ByFuse(AttachedVolumes):
    def test_direct_reads_reach_the_volume_and_are_under_way_together(self):
        self.verb("create", "db", "64M")
        disk = os.open(self.attach("db", "--as", "fuse")["device"], os.O_RDONLY | os.O_DIRECT)
        self.addCleanup(os.close, disk)
        block = mmap.mmap(-1, 4096)
        os.preadv(disk, [block], MIB)
        self.verb("set", "db", "--layer", "fault:on=read")
        self.assertRaises(OSError, os.preadv, disk, [block], MIB)
        # One after the other these would take 256 s, ten at a time 26 s.
        self.verb("set", "db", "--layer", "delay:2s")
        self.run_tool("fio", "--name=reads", f"--filename=/proc/{os.getpid()}/fd/{disk}", "--rw=randread", "--direct=1",
                      "--ioengine=libaio", "--iodepth=128", "--number_ios=128", timeout=20)
        self.verb("set", "db", "--layer", "none")


if __name__ == "__main__":
    unittest.main(verbosity=2)
