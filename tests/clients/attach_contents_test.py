"""strata volume attach FILE and what the image holds: --writable, a crashed machine's journal, LVM and LUKS."""

import os
import pathlib
import shutil
import struct
import unittest
import zlib

from attach_alone import WithoutServer
from disk_images import MIB, write_gpt
from manual_page import follow
from python_package import ROOT


class Writable(WithoutServer):
    def test_only_that_option_changes_the_file(self):
        self.start_server()
        for image_format in ("qcow2", "vmdk", "vpc", "vhdx", "vdi"):
            image = self.image(image_format)
            self.attach(image, "--writable", "--mount", self.mount)
            (self.mount / "note").write_text(image_format)
            self.detach(image)
            before = image.read_bytes()
            self.assertFalse(self.attach(image, "--mount", self.mount)["copy"])
            self.assertEqual((self.mount / "note").read_text(), image_format)
            self.assertIn("detach it first", self.refused(image, "--writable"))
            self.detach(image)
            self.assertTrue(image.read_bytes() == before, image_format)

    def test_what_can_only_be_copied_is_refused(self):
        image = self.image()
        self.tool("gzip", "-1", image)
        self.assertIn("volume import", self.refused(f"{image}.gz", "--writable"))

    def test_the_guide_with_its_lines_for_root(self):
        page = (ROOT / "docs/guides/images.md").read_text().replace("<!-- not run: needs root -->", "")
        follow(f"```sh\ncp {self.image('qcow2')} vm.qcow2\n```\n{page.replace('sudo ', '')}\n"
               "```console\n$ qemu-img convert vm.qcow2 vm.raw\n$ /sbin/debugfs -R 'cat hello.txt' vm.raw\nhello\n```")


class Journal(WithoutServer):
    def crashed(self, filesystem, size="16M"):
        """A qcow2 with a file that only the journal knows."""
        if not shutil.which("mkfs." + filesystem) or filesystem not in pathlib.Path("/proc/filesystems").read_text():
            self.skipTest(f"this machine has no {filesystem}")
        raw = self.folder / f"{self.name}.raw"
        self.tool("truncate", "-s", size, raw)
        self.tool("mkfs." + filesystem, "-q", raw)
        self.attach(raw, "--mount", self.mount)
        (self.mount / "log").write_text("last words")
        self.tool("sync", self.mount / "log")
        image = self.converted(raw, "qcow2")
        self.detach(raw)
        return image

    def expect_replay(self, image):
        before = image.read_bytes()
        attached = self.attach(image, "--mount", self.mount)
        self.assertEqual((self.mount / "log").read_text(), "last words")
        self.assertNotIn("notes", attached)
        self.assertRaises(OSError, (self.mount / "new").write_text, "lost")
        self.assertEqual(self.tool("blockdev", "--getro", attached["device"]), "1\n")
        self.tool("nbdinfo", "--is", "read-only",
                  f"nbd+unix:///{attached['volume']}?socket={attached['data']}/nbd.sock")
        self.detach(image)
        self.assertTrue(image.read_bytes() == before)

    def test_ext4_when_the_mount_comes_later_and_after_a_killed_server(self):
        image = self.crashed("ext4")
        data = self.attach(image)["data"]
        self.attach(image, "--as", "fuse", "--mount", self.mount)
        self.assertTrue((self.mount / "log").exists())
        self.kill_server(data)
        self.expect_replay(image)

    def test_xfs(self):
        self.expect_replay(self.crashed("xfs", "300M"))

    def test_btrfs(self):
        self.expect_replay(self.crashed("btrfs", "128M"))

    def test_a_copy(self):
        image = self.crashed("ext4")
        self.tool("gzip", "-1", image)
        self.expect_replay(image.with_suffix(".qcow2.gz"))

    def test_a_kill_during_the_replay(self):
        image = self.crashed("ext4")
        for then in (self.detach, self.expect_replay):
            self.attach_killed_at("mount", 2, image, "--mount", self.mount)
            then(image)
            self.assertEqual(self.left_over(), [])


def luks_header():
    return b"LUKS\xba\xbe\0\1"


def lvm_label():
    """In the second sector, with the checksum that blkid wants."""
    body = (b"\x20\0\0\0LVM2 001" + b"a" * 32).ljust(492, b"\0")
    checksum = zlib.crc32(body, 0xf597a6cf ^ 0xffffffff) ^ 0xffffffff
    return bytes(512) + struct.pack("<8sQI", b"LABELONE", 1, checksum) + body


class Containers(WithoutServer):
    def test_they_are_named_on_a_whole_disk_in_a_partition_and_beside_boot(self):
        self.start_server()
        image = self.folder / f"{self.name}.raw"
        for start, advice in ((luks_header(), "LUKS.*cryptsetup open"), (lvm_label(), "LVM.*vgchange -ay --devices")):
            disk = bytearray(16 * MIB)
            parts = write_gpt(disk)
            disk[parts[3].start:parts[3].start + len(start)] = start
            for content, suffix in ((start.ljust(16 * MIB, b"\0"), ""), (disk, "p3")):
                image.write_bytes(content)
                self.assertRegex(self.refused(image, "--mount", self.mount), advice + ".*without --mount")
                attached = self.attach(image)
                self.assertRegex(attached["notes"][0], f"{advice} {attached['device']}{suffix}")
                self.detach(image)
            self.tool("mkfs.ext4", "-qF", "-E", f"offset={parts[1].start},nodiscard", image, "4M")
            self.assertRegex(self.strata("volume", "attach", image, "--mount", self.mount).stderr, "p3 .*" + advice)
            self.detach(image)

    def test_they_are_named_without_a_device(self):
        self.program = ["setpriv", "--bounding-set=-sys_admin", "--inh-caps=-sys_admin", *self.program]
        raw, disk = self.folder / f"{self.name}.raw", bytearray(16 * MIB)
        start = write_gpt(disk)[3].start
        disk[start:start + 1024] = lvm_label()
        for content, sector, advice in ((disk, "512", "partition 3 holds LVM.*vgchange"),
                                        (luks_header().ljust(MIB, b"\0"), "4096", "the disk .*LUKS.*cryptsetup")):
            raw.write_bytes(content)
            image = self.converted(raw, "qcow2")
            notes = self.attach(image, "--sector-size", sector).get("notes")
            self.detach(image)
            self.assertRegex(str(notes), advice + ".*with sudo")

    def test_the_command_for_an_encrypted_qcow2_works(self):
        image = self.folder / f"{self.name}.qcow2"
        (self.folder / "KEY").write_text("words")
        # With AES, since QEMU times its key derivation for LUKS, which takes seconds and can fail.
        self.tool("qemu-img", "create", "-f", "qcow2", "--object", "secret,id=s,data=words", "-o",
                  "encrypt.format=aes,encrypt.key-secret=s", image, "1M")
        self.tool(*self.refused(image).split("`")[1].replace("IMAGE", image.name).split(), cwd=self.folder)
        with image.open("r+b") as file:
            os.pwrite(file.fileno(), struct.pack(">I", 2), 32)
        self.assertIn("encrypted with LUKS", self.refused(image, "--writable"))

    def test_detach_says_what_to_close_first(self):
        """Many kernels for tests lack device mapper, so the command gets a /sys with LVM in LUKS."""
        image, program, block = self.image(), self.program, self.folder / "block"
        lower = os.path.basename(self.attach(image)["device"])
        files = {f"{lower}/dev": pathlib.Path("/sys/class/block", lower, "dev").read_text()}
        for n, (name, uuid) in enumerate((("secret", "CRYPT-LUKS2-1"), ("my--vg-root", "LVM-1"))):
            files |= {f"{lower}/holders/dm-{n}": "", f"dm-{n}/dev": f"4000:{n}", f"dm-{n}/dm/name": name,
                      f"dm-{n}/dm/uuid": uuid}
            lower = f"dm-{n}"
        for name, text in files.items():
            (block / name).parent.mkdir(parents=True, exist_ok=True)
            (block / name).write_text(text)
        self.program = ["unshare", "-m", "sh", "-c", 'mount --bind "$0" /sys/class/block && "$@"', block, *program]
        said = self.detach(image, status=1)
        self.program = program
        self.assertIn("`sudo vgchange -an my-vg && sudo cryptsetup close secret`", said)
        self.detach(image)


if __name__ == "__main__":
    unittest.main()
