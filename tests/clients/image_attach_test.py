"""strata volume attach: images that are not raw, one partition, disks that cannot be read, and mounts after a cut."""

import json
import os
import pathlib
import shutil
import subprocess
import unittest
from collections.abc import Callable

from attached_volume import AttachedVolumes
from disk_images import MIB, qemu_img, write_gpt, write_mbr

NOBODY = 65534
# Makes a /dev that the kernel does not fill, as a container has. Its nodes for partition 5 are stale.
STATIC_DEV = """
mount -t tmpfs none "$FOLDER" && cp -a /dev/null /dev/fuse /dev/urandom /dev/loop-control "$FOLDER" || exit 9
for n in $(seq 0 63); do mknod "$FOLDER/loop$n" b 7 $n && mknod "$FOLDER/loop${n}p5" b 7 1048575 || exit 9; done
mount --move "$FOLDER" /dev || exit 9
"""


class Disks(AttachedVolumes):
    def setUp(self) -> None:
        super().setUp()
        self.server.environment["SUDO_UID"] = "0"  # the tests may themselves run under sudo

    def disk(self, table: Callable[[bytearray], dict[int, slice]] = write_mbr) -> pathlib.Path:
        """Each partition has a filesystem, with its number in the file `number`."""
        disk = bytearray(16 * MIB)
        parts = table(disk)
        path, files = self.folder / "disk.raw", self.folder / "files"
        path.write_bytes(disk)
        files.mkdir(exist_ok=True)
        for number, part in parts.items():
            (files / "number").write_text(str(number))
            self.run_tool("mkfs.ext4", "-qF", "-d", files, "-E", f"offset={part.start},nodiscard", path, "4M")
        return path

    def mounted_number(self) -> int:
        return int((self.mount / "number").read_text())


class Images(Disks):
    def test_another_format_is_a_read_only_copy_that_detach_deletes(self) -> None:
        top = self.folder / "top.qcow2"
        qemu_img("create", "-f", "qcow2", "-b", self.disk(write_gpt).name, "-F", "raw", top)
        before = top.read_bytes()
        self.assertIn("volume import", self.refused("attach", str(top), "--mkfs", "ext4"))
        self.assertIn("no partition 2; its GPT has 1", self.refused("attach", str(top), "--partition", "2"))
        self.assertIn("no volumes", self.verb("list").stdout)
        for again in (False, True):
            run = self.verb("attach", str(top), "--partition", "3", "--mount", str(self.mount), "--json")
            self.assertIn("read-only copy", run.stderr)
            self.assertEqual(json.loads(run.stdout)["already"], again)
        self.server.kill()
        self.server.start()
        self.assertTrue(self.attach("top")["read_only"])
        self.assertEqual(self.mounted_number(), 3)
        self.assertRaises(OSError, (self.mount / "new").write_text, "lost")
        self.run_tool("nbdinfo", "--is", "read-only", self.server.nbd_uri("top"))
        self.verb("detach", str(top))
        self.assertIn("no volumes", self.verb("list").stdout)
        self.assertEqual(top.read_bytes(), before)

    def test_a_copy_that_was_made_writable_is_kept(self) -> None:
        image = self.folder / "vm.vhdx"
        qemu_img("create", "-f", "vhdx", image, "8M")
        self.attach(str(image))
        self.verb("set", "vm", "--layer", "none")
        self.assertIn("may hold writes", self.verb("detach", "vm").stderr)
        self.verb("show", "vm")

    def broken_attachment_of(self, image_format: str) -> str:
        image = self.folder / f"vm.{image_format}"
        qemu_img("create", "-f", image_format, image, "8M")
        self.attach(str(image), "--as", "fuse")
        self.server.kill()
        self.server.start()
        return str(image)

    def test_detach_spares_a_later_volume_of_the_same_name(self) -> None:
        for image_format, attached in (("qcow2", "volume"), ("raw", "volume"), ("vdi", "file")):
            with self.subTest(image_format):
                image = self.broken_attachment_of(image_format)
                self.verb("delete", "vm")
                self.verb("create", "vm", "4M")
                target = image if attached == "file" else "vm"
                self.assertEqual(self.attach(target)["volume"], "vm-2" if attached == "file" else "vm")
                self.verb("detach", target)
                self.verb("detach", "vm")
                self.verb("delete", "vm")
                self.assertIn("no volumes", self.verb("list").stdout)

    def test_a_second_attach_that_fails_leaves_the_volume_to_detach(self) -> None:
        for image_format in ("qcow2", "raw"):
            image = self.broken_attachment_of(image_format)
            self.refused("attach", image, "--partition", "9")
            self.verb("show", "vm")
            self.verb("detach", image)
            self.assertIn("no volumes", self.verb("list").stdout)

    def test_a_files_live_attachment_wins_over_a_stale_record(self) -> None:
        image = self.broken_attachment_of("raw")
        self.refused("attach", image, "--partition", "9")
        self.verb("rename", "vm", "kept")
        self.attach(image)
        self.assertIn("volume kept is detached", self.verb("detach", image).stdout)

    def test_a_file_is_detached_after_its_copy_was_renamed(self) -> None:
        image = self.broken_attachment_of("qcow2")
        self.verb("rename", "vm", "kept")
        self.assertIn("volume vm is detached", self.verb("detach", image).stdout)
        self.verb("show", "kept")


class Partitions(Disks):
    def test_a_logical_partition_is_mounted_and_written_in_place(self) -> None:
        path = str(self.disk())
        self.assertRegex(self.refused("attach", path, "--mount", str(self.mount)), r"p6 \(ext4\).*--partition N")
        self.assertIn("not blank", self.refused("attach", path, "--partition", "5", "--mkfs", "ext4"))
        printed = self.verb("attach", path, "--partition", "6", "--mount", str(self.mount)).stdout
        self.assertRegex(printed, r"^/dev/\w+p6\n$")
        self.assertEqual(self.mounted_number(), 6)
        (self.mount / "number").write_text("66")
        self.assertIn("another partition", self.refused("attach", path, "--partition", "1", "--mount", str(self.mount)))
        self.verb("detach", path)
        self.attach(path, "--partition", "6", "--mount", str(self.mount))
        self.assertEqual(self.mounted_number(), 66)

    def test_with_a_static_dev_the_nodes_are_made_and_removed(self) -> None:
        (self.folder / "dev").mkdir()
        script = STATIC_DEV + """
            for n in 5 6; do
              node=$("$STRATA" volume attach "$DISK" --as fuse --partition $n --mount "$MOUNT" --data "$DATA")
              cat "$MOUNT/number"
              "$STRATA" volume detach "$DISK" --data "$DATA" >&2
              [ ! -e "$node" ] || echo "$node is left"
            done"""
        variables = {"FOLDER": self.folder / "dev", "STRATA": self.server.binary, "DISK": self.disk(),
                     "MOUNT": self.mount, "DATA": self.server.data, "PATH": os.environ["PATH"]}
        self.assertEqual(self.run_tool("unshare", "--mount", "sh", "-c", script, env=variables), "56")

    def test_what_cannot_be_read_is_not_called_blank(self) -> None:
        self.verb("create", "disk", "--image", str(self.disk()))
        for fault in ("fault:on=read", "fault:on=read,from=6M,to=7M"):
            self.verb("set", "disk", "--layer", fault)
            for options in ((), ("--partition", "5"), ("--partition", "5", "--mkfs", "ext4")):
                refusal = self.refused("attach", "disk", "--mount", str(self.mount), *options)
                self.assertIn("cannot be read", refusal, (fault, options))


class StaleRecords(Disks):
    def mounted_volume(self, name: str) -> str:
        self.verb("create", name, "16M")
        device: str = self.attach(name, "--as", "fuse", "--mkfs", "ext4", "--mount", str(self.mount))["device"]
        (self.mount / "name").write_text(name)
        return device

    def test_a_second_attach_that_fails_keeps_the_mount_for_the_next(self) -> None:
        self.verb("create", "disk", "--image", str(self.disk()))
        self.attach("disk", "--as", "fuse", "--partition", "6", "--mount", str(self.mount))
        self.server.kill()
        self.server.start()
        self.refused("attach", "disk", "--partition", "9")
        self.assertEqual(self.attach("disk")["mount"], str(self.mount))
        self.assertEqual(self.mounted_number(), 6)

    def test_attach_mounts_again_what_the_user_unmounted(self) -> None:
        self.mounted_volume("db")
        self.run_tool("umount", self.mount)
        self.attach("db", "--mount", str(self.mount))
        self.assertEqual((self.mount / "name").read_text(), "db")

    def test_a_mount_that_the_user_ended_is_not_reported_and_is_in_nobodys_way(self) -> None:
        self.mounted_volume("db")
        self.run_tool("umount", self.mount)
        self.assertFalse(self.attach("db").get("mount"))
        self.attach("db", "--mount", str(self.folder / "other"))
        self.assertEqual((self.folder / "other/name").read_text(), "db")

    def test_a_filesystem_that_is_mounted_over_the_volume_stays(self) -> None:
        self.mounted_volume("db")
        self.run_tool("mount", "-t", "tmpfs", "none", self.mount)
        (self.mount / "name").write_text("on top")
        try:
            refusals = [self.refused("detach", "db")]
            self.assertEqual((self.mount / "name").read_text(), "on top")
            self.server.kill()
            self.server.start()
            refusals += [self.refused(verb, "db") for verb in ("attach", "detach")]
            self.assertEqual((self.mount / "name").read_text(), "on top")
        finally:
            self.run_tool("umount", self.mount)
        for refusal in refusals:
            self.assertIn("another filesystem is mounted over", refusal)
        self.verb("detach", "db")

    def test_a_filesystem_that_is_mounted_inside_a_broken_volume_stays(self) -> None:
        self.mounted_volume("db")
        inner = self.mount / "inner"
        inner.mkdir()
        self.run_tool("mount", "-t", "tmpfs", "none", inner)
        try:
            (inner / "name").write_text("inside")
            self.server.kill()
            self.server.start()
            for verb in ("attach", "detach"):
                self.assertIn(f"another filesystem is mounted on {inner}", self.refused(verb, "db"))
            self.assertEqual((inner / "name").read_text(), "inside")
        finally:
            self.run_tool("umount", inner)
        self.verb("detach", "db")

    def test_a_mount_in_a_container_with_another_path_to_the_data_folder_stays(self) -> None:
        self.verb("create", "db", "16M")
        (self.folder / "inner").mkdir()
        script = """mount --bind "$DATA" "$INNER" || exit 9
            "$STRATA" volume attach db --as fuse --mkfs ext4 --mount "$MOUNT" --data "$INNER" >&2 || exit 9
            printf unflushed > "$MOUNT/name"; echo mounted; read -r go_on
            "$STRATA" volume detach db --data "$INNER" """
        variables = {"INNER": self.folder / "inner", "STRATA": self.server.binary, "DATA": self.server.data,
                     "MOUNT": self.mount, "PATH": os.environ["PATH"]}
        with subprocess.Popen(["unshare", "--mount", "sh", "-c", script], env=variables, text=True,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE) as container:
            try:
                self.assertEqual(container.stdout and container.stdout.readline(), "mounted\n")
                for verb in ("detach", "attach"):
                    self.assertIn("a mount in a container", self.refused(verb, "db"))
            finally:
                container.communicate("\n", timeout=60)
        self.attach("db", "--mount", str(self.mount))
        self.assertEqual((self.mount / "name").read_text(), "unflushed")

    def test_detach_leaves_another_filesystem_on_its_folder(self) -> None:
        self.mounted_volume("old")
        self.run_tool("umount", self.mount)
        self.mounted_volume("new")
        self.verb("detach", "old")
        self.assertEqual((self.mount / "name").read_text(), "new")

    def test_a_record_from_before_a_reboot_leaves_the_next_user_of_its_device(self) -> None:
        self.mounted_volume("old")
        path = self.server.data / "attached/old.json"
        record = json.loads(path.read_text())
        self.verb("detach", "old")
        record["device"] = self.mounted_volume("new")
        for method in ("fuse", "nbd"):
            path.write_text(json.dumps({**record, "method": method}))
            self.verb("detach", "old")
            self.assertEqual((self.mount / "name").read_text(), "new", method)

    def test_an_nbd_device_that_another_took_first_is_not_disconnected(self) -> None:
        self.verb("create", "db", "16M")
        (self.folder / "dev").mkdir()
        client = self.folder / "nbd-client"
        client.write_text('#!/bin/sh\necho "$*" >> "$0.calls"\necho "the device is busy" >&2\nexit 1\n')
        client.chmod(0o755)
        script = STATIC_DEV + 'touch /dev/nbd0 /dev/nbd15 && ! "$STRATA" volume attach db --as nbd --data "$DATA"'
        variables = {"FOLDER": self.folder / "dev", "STRATA": self.server.binary, "DATA": self.server.data,
                     "PATH": f"{self.folder}:{os.environ['PATH']}"}
        self.run_tool("unshare", "--mount", "sh", "-c", script, env=variables)
        calls = (self.folder / "nbd-client.calls").read_text()
        self.assertIn(" -N db", calls)
        self.assertNotIn("-d /dev/nbd", calls)


class AfterAPowerCut(Disks):
    def test_a_user_who_is_not_root_learns_of_the_mount(self) -> None:
        self.server.stop()
        self.folder.chmod(0o755)
        self.run_tool("chown", "-R", f"{NOBODY}:{NOBODY}", self.server.folder)
        as_nobody = ["setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups",
                     shutil.copy(self.server.binary, self.folder)]
        command = [*as_nobody, *self.server.command()[1:]]
        self.server.command = lambda: command
        self.server.start()
        self.verb("create", "db", "16M", "--layer", "volatile-cache")
        self.attach("db", "--as", "fuse", "--mkfs", "ext4", "--mount", str(self.mount))
        for record_of_an_earlier_version in (False, True):
            if record_of_an_earlier_version:
                (self.server.data / "attached").chmod(0o700)
            self.assertIn(f"{self.mount} still shows cached data",
                          self.run_tool(*as_nobody, "volume", "power-cut", "db", "--data", self.server.data))
            shown = json.loads(self.verb("show", "db", "--json").stdout)
            self.assertEqual(shown["state"], "impaired")
            self.assertEqual(str(self.mount) in shown["problem"], not record_of_an_earlier_version)
            self.attach("db", "--as", "fuse")
            self.assertNotIn("impaired", self.verb("list").stdout)

    def test_the_program_that_holds_the_mount_is_named(self) -> None:
        self.verb("create", "db", "16M", "--layer", "volatile-cache")
        self.attach("db", "--as", "fuse", "--mkfs", "ext4", "--mount", str(self.mount))
        with subprocess.Popen(["cat"], stdin=subprocess.PIPE, cwd=self.mount) as holder:
            self.verb("power-cut", "db")
            self.assertIn(f"{self.mount} is still in use by {holder.pid} (cat)", self.refused("attach", "db"))
        self.attach("db", "--as", "fuse")
        self.assertTrue((self.mount / "lost+found").is_dir())


if __name__ == "__main__":
    unittest.main()
