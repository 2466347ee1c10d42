"""Which files an image in place may read and write, and that all others stay as they are."""

import json
import os
import struct
import unittest

from served_images import KINDS, MIB, ServedImages, digest, nbd, run
from strata_server import BINARY

NOBODY = 65534


class Files(ServedImages):
    def test_a_backing_file_is_locked_and_unchanged_and_internal_snapshots_stay(self) -> None:
        for kind in ("vmdk", "qcow2"):
            base = self.image(kind)
            self.io(base, "write -P 1 0 2M", driver=kind)
            child, before = self.child_of(base, kind), digest(base)
            if kind == "qcow2":
                self.io(child, "write -P 2 0 4k", driver=kind)
                self.tool("qemu-img", "snapshot", "-c", "old", child)
            self.verb("create", "disk", "--image", child)
            self.io(self.server.nbd_uri("disk"), "write -P 3 0 4k", "discard 1M 1M")
            for path in (base, child):
                self.assertIn("lock", run("qemu-io", "-f", kind, "-c", "write 0 512", path).stderr)
                self.assertIn("is in use", self.refused("create", "again", "--image", path))
            self.idle("disk")
            self.verb("delete", "disk")
            self.assertEqual(digest(base), before)
            self.io(child, "read -P 3 0 4k", "read -P 1 4k 4k", "read -P 0 1M 1M", driver=kind)
        self.tool("qemu-img", "snapshot", "-a", "old", child)
        self.io(child, "read -P 2 0 4k", "read -P 1 1M 1M", driver="qcow2")

    def test_readers_and_overlays_change_no_file(self) -> None:
        paths = {kind: self.image(kind) for kind in KINDS}
        for kind, path in paths.items():
            run("qemu-io", "-f", KINDS[kind][0], "-cwrite -P 1 0 4k", "-cflush", "-csigraise 9", path)
        self.assertTrue(json.loads(self.tool("qemu-img", "info", "--output=json", paths["qcow2"]))["dirty-flag"])
        paths["raw"] = self.folder / "raw.img"
        paths["raw"].write_bytes(b"\1" * MIB)
        before = {path: digest(path) for path in self.folder.iterdir()}
        for kind, path in paths.items():
            self.verb("create", kind, "--image", path, "--overlay")
            self.verb("create", f"{kind}-ro", "--image", path, "--read-only")
            with self.client(kind) as disk:
                disk.write(b"\2", 1, nbd.FUA)
        self.kill_qemus()
        for kind in paths:
            self.assertEqual(self.connect(kind).read(3, 0), b"\1\2\1", kind)
            reader = self.connect(f"{kind}-ro")
            self.assertRaises(nbd.RequestFailed, reader.write, b"\3", 0)
            self.assertEqual(reader.read(3, 0), b"\1\1\1", kind)
        self.server.run_verb("snapshot", "create", "qcow2-ro")
        self.server.stop()
        self.server.start()
        self.assertEqual(self.connect("qcow2").read(3, 0), b"\1\1\1")
        self.assertEqual({path: digest(path) for path in self.folder.iterdir()}, before)

    def test_the_log_of_a_vhdx_is_replayed_beside_it_or_in_it(self) -> None:
        path = self.image("vhdx")
        # The write of the block table fails after its entry is in the log.
        fault = {"event": "none", "iotype": "write", "sector": 2 * MIB // 512}
        failing = {"driver": "blkdebug", "inject-error": [fault], "image": {"driver": "file", "filename": str(path)}}
        run("qemu-io", "-cwrite -P 1 0 4k", "json:" + json.dumps({"driver": "vhdx", "file": failing}))
        self.assertIn("log", run("qemu-img", "info", path).stderr)
        before = digest(path)
        for mode in (["--overlay"], ["--read-only"], []):
            self.assertEqual(digest(path), before)
            self.verb("create", "disk", "--image", path, *mode)
            with self.client("disk") as disk:
                self.assertEqual(disk.read(2, 0), b"\1\1")
            self.verb("delete", "disk")

    def test_an_image_whose_writer_stopped_within_an_allocation_takes_new_blocks(self) -> None:
        # The header is written, but not the VHDX's log or the VDI's table.
        for kind, sector in (("vhdx", MIB // 512), ("vdi", 1)):
            with self.subTest(kind):
                path = self.image(kind)
                self.io(path, "write -P 1 0 4k", driver=kind)
                failing = {"driver": "blkdebug", "image": {"driver": "file", "filename": str(path)},
                           "inject-error": [{"event": "none", "iotype": "write", "sector": sector}]}
                cut = run("qemu-io", "-cwrite 4M 4k", "json:" + json.dumps({"driver": kind, "file": failing}))
                self.assertIn("write failed", cut.stdout)
                self.verb("create", kind, "--image", path)
                with self.client(kind) as disk:
                    disk.write(b"\2" * 4096, 8 * MIB)
                self.verb("delete", kind)
                self.io(path, "read -P 1 0 4k", "read -P 2 8M 4k", driver=kind)

    def test_a_vdi_whose_blocks_share_a_slot_or_are_not_counted_is_refused(self) -> None:
        path = self.image("vdi")
        self.io(path, "write 0 4k", driver="vdi")
        for slot in (0, 1):
            with path.open("r+b") as file:
                os.pwrite(file.fileno(), struct.pack("<I", slot), 512 + 4)
            self.assertIn("damaged", self.refused("create", "disk", "--image", path))

    def test_a_header_that_a_guest_writes_does_not_change_the_format(self) -> None:
        raw = self.folder / "raw.img"
        raw.write_bytes(bytes(MIB))
        headers = {raw: self.image("qcow2").read_bytes(), self.image("fixed"): self.image("vhd").read_bytes()}
        for path, header in headers.items():
            self.verb("create", path.stem, "--image", path)
            self.connect(path.stem).write(header, 0)
        self.server.stop()
        self.server.start()
        for path, header in headers.items():
            self.assertEqual(self.connect(path.stem).read(512, 0), header[:512])

    def test_a_vhd_has_the_size_of_its_footer_not_of_its_geometry(self) -> None:
        path = self.image("vhd")
        content = bytearray(path.read_bytes())
        footer = content[:512]
        struct.pack_into(">H", footer, 56, 100)  # cylinders
        struct.pack_into(">I", footer, 64, ~sum(footer[:64] + footer[68:]) & 0xffffffff)
        path.write_bytes(footer + content[512:-512] + footer)
        self.verb("create", "disk", "--image", path)
        self.assertEqual(self.show("disk")["size_bytes"], struct.unpack_from(">Q", footer, 48)[0])

    def test_what_cannot_be_written_in_place_is_named(self) -> None:
        for driver, option, name in (("qed", "table_size=4", "QED"), ("vmdk", "subformat=streamOptimized", "stream")):
            self.tool("qemu-img", "create", "-f", driver, "-o", option, self.folder / driver, "8M")
            self.assertRegex(self.refused("create", "disk", "--image", self.folder / driver), f"{name}.*volume import")
        self.verb("create", "stream", "--image", self.folder / "vmdk", "--overlay")
        split = self.image("split")
        split.write_text(split.read_text().replace("RW ", "RDONLY "))
        self.assertIn("read-only extent", self.refused("create", "disk", "--image", split))
        self.assertIn("--self-contained", self.refused("create", "disk", "--image", split, "--self-contained"))

    def test_a_changed_header_or_link_leads_the_server_to_no_other_file(self) -> None:
        base, other = self.image("qcow2"), self.folder / "other"
        other.write_bytes(base.read_bytes())
        child = self.child_of(base)
        self.verb("create", "disk", "--image", child)
        for backing, state in ((other, "failed"), (base, "ok")):
            self.server.stop()
            self.tool("qemu-img", "rebase", "-u", "-b", backing, "-F", "qcow2", child)
            self.server.start()
            self.assertEqual(self.show("disk")["state"], state)
        for path, words in ((base, "names other files"), (child, "through a link")):
            path.unlink()
            self.assertEqual(self.show("disk")["state"], "missing")
            path.symlink_to(other)
            self.assertIn(words, self.show("disk")["problem"])
            self.assertRaises(nbd.Refused, self.connect, "disk")

    def test_no_flush_succeeds_once_the_file_is_known_to_be_cut_short(self) -> None:
        path = self.image("qcow2")
        self.verb("create", "disk", "--image", path)
        disk = self.connect("disk")
        os.truncate(path, 4096)
        self.assertIn("cut short", self.show("disk")["problem"])
        self.assertRaises(nbd.RequestFailed, disk.flush)

    @unittest.skipUnless(os.geteuid() == 0, "needs root")
    def test_named_files_need_the_rights_of_the_user_behind_sudo(self) -> None:
        self.folder.chmod(0o755)
        data, head = self.folder / "data", self.folder / "head.qcow2"
        self.tool("qemu-img", "create", "-f", "qcow2", "-o", f"data_file={data}", head, "8M")
        for path, named in ((head, data), (self.image("flat"), self.folder / "flat-f001.img")):
            for mode, flags, status in ((0o600, ["--overlay"], 1), (0o644, [], 1), (0o666, [], 0)):
                named.chmod(mode)
                done = run("env", f"SUDO_UID={NOBODY}", BINARY, "volume", "create", path.stem, "--image", path, *flags,
                           "--data", self.server.data)
                self.assertEqual(done.returncode, status, done.stderr)
                self.assertIn("rights of user" if status else f"also writing {named}", done.stderr)
            self.connect(path.stem).write(b"mine", 0, nbd.FUA)
            self.assertEqual(named.read_bytes()[:4], b"mine")


if __name__ == "__main__":
    unittest.main(verbosity=2)
