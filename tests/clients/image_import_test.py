"""strata volume import: images of several files, archives, partitions, exact sizes, and whose files are read."""

import functools
import gzip
import http.cookiejar
import http.server
import io
import json
import os
import pathlib
import shutil
import socket
import subprocess
import tarfile
import tempfile
import threading
import unittest
import urllib.error
import urllib.request
from typing import Any

from disk_images import MIB, SECTOR, qemu_img, write_gpt, write_mbr
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer, wait_for

NOBODY = 65534
# Images that name base.raw, or a file made of it; each holds the same disk.
NAMING_OTHERS = ("backed.qcow2", "backed.qed", "data.qcow2", "flat.vmdk", "split.vmdk", "child.vmdk")


@unittest.skipUnless(shutil.which("qemu-img"), "needs qemu-img")
class Images(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        # The tests may themselves run under sudo.
        cls.server = cls.enterClassContext(StrataServer(environment={"SUDO_UID": "0"}))
        cls.content = os.urandom(MIB) + bytes(MIB) + os.urandom(MIB)

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="strata-images-")))
        (self.folder / "base.raw").write_bytes(self.content)

    def qemu(self, line: str) -> None:
        qemu_img(*line.split(), folder=self.folder)

    def make_images_that_name_others(self) -> None:
        self.qemu("create -f qcow2 -b base.raw -F raw backed.qcow2")
        self.qemu("create -f qed -b base.raw -F raw backed.qed")
        self.qemu("convert -O qcow2 -o data_file=data.raw base.raw data.qcow2")
        self.qemu("convert -O vmdk -o subformat=monolithicFlat base.raw flat.vmdk")
        self.qemu("convert -O vmdk -o subformat=twoGbMaxExtentSparse base.raw split.vmdk")
        self.qemu("create -f vmdk -b split.vmdk -F vmdk child.vmdk")

    def take(self, volume: str) -> bytes:
        """The volume's bytes; deletes it."""
        out = self.folder / "exported"
        self.server.run_verb("volume", "export", volume, str(out))
        wait_for(lambda: self.server.run_verb("volume", "delete", volume, check=False).returncode == 0, 30,
                 "its last client to leave")
        content = out.read_bytes()
        out.unlink()
        return content

    def check_import(self, name: str, expected: bytes, *options: str) -> str:
        run = self.server.run_verb("volume", "import", "disk", str(self.folder / name), *options)
        self.assertTrue(self.take("disk") == expected, name)
        return run.stderr

    def refusal(self, source: object, *options: str) -> str:
        before = sorted((self.server.data / "volumes").iterdir())
        source = source if str(source).startswith("http") else self.folder / str(source)
        run = self.server.run_verb("volume", "import", "refused", str(source), *options, check=False)
        self.assertEqual(run.returncode, 1, source)
        self.assertEqual(sorted((self.server.data / "volumes").iterdir()), before)
        return run.stderr


class Formats(Images):
    def test_each_is_imported_whole_or_refused(self) -> None:
        for form in ("vhdx", "vdi", "qed", "parallels"):
            with self.subTest(form):
                self.qemu(f"convert -O {form} {'-o block_size=1M' * (form == 'vhdx')} base.raw image")
                self.check_import("image", self.content)
                whole = (self.folder / "image").read_bytes().rstrip(b"\0")
                for length in (100, len(whole) // 2, len(whole) - 5000):
                    (self.folder / "cut").write_bytes(whole[:length])
                    self.assertNotIn("json:", self.refusal("cut"))

    def test_other_files_are_read_and_named(self) -> None:
        self.make_images_that_name_others()
        for name in NAMING_OTHERS:
            with self.subTest(name):
                self.assertIn(f"also reading {self.folder}/", self.check_import(name, self.content))
                self.assertIn("needs other files", self.refusal(name, "--self-contained"))

    def test_a_chain_of_several_formats_and_folders_gives_the_top_layer(self) -> None:
        (self.folder / "sub").mkdir()
        self.qemu("convert -O vmdk -o subformat=twoGbMaxExtentFlat base.raw sub/base.vmdk")
        self.qemu("create -f qcow2 -b base.vmdk -F vmdk sub/middle.qcow2")
        self.qemu("create -f qcow2 -b sub/middle.qcow2 -F qcow2 top.qcow2")
        for image, write in (("sub/middle.qcow2", "write -P 1 0 8k"), ("top.qcow2", "write -z 4k 8k")):
            subprocess.run(["qemu-io", "-c", write, self.folder / image], check=True, capture_output=True, timeout=60)
        self.check_import("top.qcow2", b"\1" * 4096 + bytes(8192) + self.content[12288:])

    def test_extents_are_joined_in_their_order(self) -> None:
        self.qemu("convert -O vmdk -o subformat=twoGbMaxExtentSparse base.raw split.vmdk")
        (self.folder / "two.vmdk").write_text('version=1\r\nCID=1\r\nRDONLY 2048 FLAT "base.raw" 4096\r\n'
                                              'RW 6144 SPARSE "split-s001.vmdk"\r\n')
        self.check_import("two.vmdk", self.content[2 * MIB:] + self.content)

    def test_a_missing_cut_or_changed_file_is_named(self) -> None:
        self.make_images_that_name_others()
        descriptor = self.folder / "split.vmdk"
        descriptor.write_text(descriptor.read_text().replace("\nCID=", "\nCID=1\n#"))
        self.assertIn("split.vmdk has changed", self.refusal("child.vmdk"))
        for image, part in (("flat.vmdk", "flat-flat.vmdk"), ("split.vmdk", "split-s001.vmdk"),
                            ("data.qcow2", "data.raw")):
            os.truncate(self.folder / part, MIB)
            self.assertIn("cut short", self.refusal(image))
            (self.folder / part).unlink()
            self.assertRegex(self.refusal(image), f"'{part}'.*No such file")

    def test_without_qemu_img_raw_is_read_and_others_say_what_is_missing(self) -> None:
        if os.geteuid() != 0 or subprocess.run(["unshare", "--mount", "true"], timeout=60).returncode != 0:
            self.skipTest("needs root, for a mount namespace")
        self.qemu("convert -O vdi base.raw disk.vdi")
        hidden = ["unshare", "--mount", "sh", "-c", 'mount --bind "$1" "$(command -v qemu-img)" && shift && exec "$@"',
                  "sh", self.folder / "base.raw", self.server.binary, "volume", "import", "--data", self.server.data]
        raw, vdi = (subprocess.run([*hidden, name, self.folder / name], capture_output=True, text=True, timeout=60)
                    for name in ("base.raw", "disk.vdi"))
        self.assertIn("VDI image is read by qemu-img, which is not installed", vdi.stderr)
        self.assertTrue(self.take("base.raw") == self.content, raw.stderr)


class References(Images):
    def test_only_regular_files_are_followed(self) -> None:
        os.mkfifo(self.folder / "fifo")
        with socket.create_server(("127.0.0.1", 0)) as listener:
            base = {"driver": "raw", "file": {"driver": "file", "filename": str(self.folder / "base.raw")}}
            for name, why in ((f"nbd://127.0.0.1:{listener.getsockname()[1]}/x", "names a protocol"),
                              ("json:" + json.dumps(base), "names a protocol"), ("fifo", "not a regular file"),
                              ("top.qcow2", "has a loop")):
                qemu_img("create", "-f", "qcow2", "-u", "-b", "other", "-F", "qcow2", self.folder / "top.qcow2", "3M")
                qemu_img("rebase", "-u", "-b", name, "-F", "qcow2", self.folder / "top.qcow2")
                self.assertIn(why, self.refusal("top.qcow2"))
            listener.setblocking(False)
            self.assertRaises(BlockingIOError, listener.accept)

    def test_a_header_in_a_raw_disk_names_nothing(self) -> None:
        self.qemu("create -f qcow2 -b base.raw -F raw guest")
        os.truncate(self.folder / "guest", MIB)
        guest = (self.folder / "guest").read_bytes()
        self.check_import("guest", guest, "--format", "raw")
        self.qemu("create -f qcow2 -b guest -F raw top.qcow2")
        self.check_import("top.qcow2", guest)
        top = self.folder / "top.qcow2"
        top.write_bytes(top.read_bytes().replace(b"\xe2\x79\x2a\xca", b"none", 1))  # the record of the format
        self.assertIn("does not record its format", self.refusal("top.qcow2"))

    def test_an_extent_cannot_be_another_descriptor(self) -> None:
        named = bytes(self.folder / "base.raw")
        inner = b'version=1\nCID=1\ncreateType="monolithicFlat"\nRW 6144 FLAT "%s" 0\n' % named
        header = b"KDMV\1".ljust(28, b"\0") + b"\1".ljust(8, b"\0") + b"\1"  # no capacity; a descriptor in sector 1
        (self.folder / "inner").write_bytes(header.ljust(SECTOR, b"\0") + inner.ljust(2 * SECTOR, b"\0"))
        (self.folder / "outer.vmdk").write_text('version=1\nCID=1\nRW 6144 SPARSE "inner"\n')
        self.assertIn("damaged", self.refusal("outer.vmdk"))

    def test_a_url_names_no_file(self) -> None:
        qemu_img("create", "-f", "qcow2", "-b", self.folder / "base.raw", "-F", "raw", self.folder / "top.qcow2")
        folder = self.folder

        class Files(http.server.SimpleHTTPRequestHandler):
            def __init__(self, *arguments: Any) -> None:
                super().__init__(*arguments, directory=str(folder))

            def log_message(self, *_: Any) -> None:
                pass
        with http.server.HTTPServer(("127.0.0.1", 0), Files) as web:
            threading.Thread(target=web.handle_request, daemon=True).start()
            self.assertIn("no other file is read", self.refusal(f"http://127.0.0.1:{web.server_port}/top.qcow2"))

    def test_brackets_in_a_url_are_part_of_its_name(self) -> None:
        for name in ("disk1", "disk2"):
            (self.folder / name).write_bytes(bytes(MIB))
        (self.folder / "disk[1-2]").write_bytes(self.content)
        files = functools.partial(http.server.SimpleHTTPRequestHandler, directory=str(self.folder))
        with http.server.HTTPServer(("127.0.0.1", 0), files) as web:
            threading.Thread(target=web.serve_forever, daemon=True).start()
            try:
                self.server.run_verb("volume", "import", "disk", f"http://127.0.0.1:{web.server_port}/disk[1-2]")
            finally:
                web.shutdown()
        self.assertTrue(self.take("disk") == self.content)

    def test_the_console_reads_no_other_file(self) -> None:
        browser = urllib.request.build_opener(urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))

        def call(method: str, path: str, body: bytes | None = None) -> str:
            headers = {"Origin": self.server.admin, "Sec-Fetch-Site": "same-origin", "X-Strata-Console": "1"}
            try:
                response = browser.open(urllib.request.Request(f"{self.server.admin}/console/{path}", body, headers,
                                                               method=method), timeout=60)
            except urllib.error.HTTPError as error:
                response = error
            with response:
                return response.read().decode()
        call("POST", "session", json.dumps({"access_key": ACCESS_KEY, "secret": SECRET_KEY}).encode())
        self.make_images_that_name_others()
        for name in NAMING_OTHERS:
            self.assertIn("no other file is read", call("PUT", "volumes/up/image", (self.folder / name).read_bytes()))
        cut = gzip.compress(self.content, 1)[:MIB]
        (self.folder / "cut.gz").write_bytes(cut)
        self.assertNotIn("/proc/", self.refusal("cut.gz"))
        for body in (cut, (self.folder / "backed.qcow2").read_bytes()):
            refusal = call("PUT", "volumes/up/image", body)
            self.assertIn("the uploaded file: ", refusal)
            self.assertNotIn("/proc/", refusal)
        job = {"action": "import", "volume": "up", "source": str(self.folder / "backed.qcow2")}
        call("POST", "images", json.dumps(job).encode())
        ended, = wait_for(lambda: [one for one in json.loads(call("GET", "images"))["jobs"] if one["ended"]], 60, "it")
        self.assertIn("no other file is read", ended["message"])
        self.qemu("convert -O vhdx base.raw alone.vhdx")
        call("PUT", "volumes/up/image", gzip.compress((self.folder / "alone.vhdx").read_bytes(), 1))
        self.assertTrue(self.take("up") == self.content)

    @unittest.skipUnless(os.geteuid() == 0, "needs root, to act for another user")
    def test_under_sudo_they_are_read_with_the_rights_of_who_gave_the_command(self) -> None:
        self.qemu("create -f qcow2 -b base.raw -F raw top.qcow2")
        self.folder.chmod(0o755)
        self.server.environment["SUDO_UID"] = str(NOBODY)
        self.addCleanup(self.server.environment.update, SUDO_UID="0")
        (self.folder / "base.raw").chmod(0o640)
        self.assertIn(f"rights of user {NOBODY}", self.refusal("top.qcow2"))
        (self.folder / "base.raw").chmod(0o644)
        self.check_import("top.qcow2", self.content)
        inner = self.folder / "private/inner"
        inner.mkdir(parents=True)
        inner.chmod(0o755)
        inner.parent.chmod(0o700)
        shutil.copy(self.folder / "base.raw", inner)
        with subprocess.Popen(["cat"], stdin=subprocess.PIPE, cwd=inner) as within:
            self.qemu(f"create -f qcow2 -b /proc/{within.pid}/cwd/base.raw -F raw by_proc.qcow2")
            self.assertIn("backing file", self.refusal("by_proc.qcow2"))

    @unittest.skipUnless(os.geteuid() == 0, "needs root, to act for another user")
    def test_sudo_as_the_user_of_the_server_lends_none_of_its_files(self) -> None:
        self.qemu("create -f qcow2 -b base.raw -F raw top.qcow2")
        self.folder.chmod(0o755)
        binary, data = shutil.copy(self.server.binary, self.folder), self.folder / "data"
        data.mkdir()
        for path in (data, self.folder / "base.raw", self.folder / "top.qcow2"):
            os.chown(path, NOBODY, NOBODY)
        as_nobody = ["setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups", binary]
        server = StrataServer(folder=self.folder)
        command = [*as_nobody, *server.command()[1:]]
        server.command = lambda: command
        self.enterContext(server)
        for mode, status in ((0o600, 1), (0o644, 0)):
            (self.folder / "base.raw").chmod(mode)
            run = subprocess.run([*as_nobody, "volume", "import", "disk", self.folder / "top.qcow2", "--data", data],
                                 env={"SUDO_UID": "54321"}, capture_output=True, text=True, timeout=60)
            self.assertEqual((run.returncode, "rights of user 54321" in run.stderr), (status, status == 1), run.stderr)


class Archives(Images):
    def pack(self, name: str, *members: str | tarfile.TarInfo, mode: str = "w") -> str:
        with tarfile.open(self.folder / name, mode) as archive:
            for member in members:
                if isinstance(member, str):
                    archive.add(self.folder / member, member)
                else:
                    archive.addfile(member, io.BytesIO())
        return name

    def test_the_one_disk_is_found(self) -> None:
        self.make_images_that_name_others()
        self.qemu("convert -O vmdk -o subformat=streamOptimized base.raw disk1.vmdk")
        (self.folder / "disk1.vmdk.gz").write_bytes(gzip.compress((self.folder / "disk1.vmdk").read_bytes(), 1))
        (self.folder / "vm.ovf").write_text("<Envelope/>")
        (self.folder / "tools.iso").write_bytes(bytes(8192))
        for name in (self.pack("vm.ova", "vm.ovf", "disk1.vmdk", "tools.iso"), self.pack("gz.ova", "disk1.vmdk.gz"),
                     self.pack("split.tar", "child.vmdk", "split-s001.vmdk", "split.vmdk"),
                     self.pack("chain.tgz", "base.raw", "backed.qcow2", mode="w:gz")):
            with self.subTest(name):
                self.assertEqual(self.check_import(name, self.content), "")
        self.assertIn("2 disks: base.raw, disk1.vmdk", self.refusal(self.pack("two.ova", "base.raw", "disk1.vmdk")))
        self.assertIn("no disk image, only vm.ovf", self.refusal(self.pack("none.ova", "vm.ovf")))
        os.truncate(self.folder / "vm.ova", MIB)
        self.assertIn("cut short", self.refusal("vm.ova"))

    def test_with_a_format_every_usual_ending_is_unpacked(self) -> None:
        for name, mode in (("disk.tgz", "w:gz"), ("DISK.TAR.GZ", "w:gz"), ("disk.txz", "w:xz"), ("disk.tbz2", "w:bz2")):
            with self.subTest(name):
                self.check_import(self.pack(name, "base.raw", mode=mode), self.content, "--format", "raw")
        in_place = self.server.run_verb("volume", "create", "refused", "--image", str(self.folder / "disk.tgz"),
                                        check=False)
        self.assertIn("is packed by gzip", in_place.stderr)

    def test_sparse_members_of_gnu_tar(self) -> None:
        name = "disk-" + "x" * 120 + ".raw"
        with open(self.folder / name, "wb") as disk:
            for at in range(60):
                disk.seek(at * 65536 + 8192)
                disk.write(os.urandom(4096))
            disk.truncate(4 * MIB)
        for form in ("oldgnu", "posix"):
            subprocess.run(["tar", f"--format={form}", "-Sczf", "disk.tar.gz", name], cwd=self.folder, check=True,
                           timeout=60)
            self.check_import("disk.tar.gz", (self.folder / name).read_bytes())

    def test_nothing_outside_the_archive_is_read(self) -> None:
        link = tarfile.TarInfo("link")
        link.type, link.linkname = tarfile.SYMTYPE, str(self.folder / "base.raw")
        for name in ("base.raw", self.folder / "base.raw", f"../{self.folder.name}/base.raw", "link"):
            qemu_img("create", "-f", "qcow2", "-u", "-b", name, "-F", "raw", self.folder / "top.qcow2", "3M")
            self.assertIn("none outside it is read", self.refusal(self.pack("vm.ova", "top.qcow2", link)))


class Partitions(Images):
    def test_one_partition_is_copied(self) -> None:
        for table, form in ((write_mbr, "vpc -o force_size=on"), (write_mbr, "qcow2"), (write_gpt, "raw"),
                            (lambda disk: write_gpt(disk, 4096), "vdi")):
            disk = bytearray(os.urandom(16 * MIB))
            parts = table(disk)
            (self.folder / "base.raw").write_bytes(disk)
            self.qemu(f"convert -f raw -O {form} base.raw image")
            for number, part in parts.items():
                with self.subTest(form, number=number):
                    self.check_import("image", disk[part], "--partition", str(number))

    def test_a_wrong_number_lists_the_partitions(self) -> None:
        self.assertIn("no partition table", self.refusal("base.raw", "--partition", "1"))
        disk = bytearray(16 * MIB)
        write_mbr(disk)
        (self.folder / "mbr").write_bytes(disk)
        self.assertIn("no partition 3; its MBR has 1 (4 MiB), 2 (extended), 5 (4 MiB), 6 (4",
                      self.refusal("mbr", "--partition", "3"))
        self.assertIn("only holds the logical", self.refusal("mbr", "--partition", "2"))
        os.truncate(self.folder / "mbr", 12 * MIB)
        self.assertIn("cut short", self.refusal("mbr", "--partition", "6"))
        write_gpt(disk)
        disk[2 * SECTOR + 32] ^= 1  # the backup is still good
        (self.folder / "gpt").write_bytes(disk)
        self.assertIn("its GPT has 1 (4 MiB, 'part1'), 3 (4 MiB, 'part3')", self.refusal("gpt", "--partition", "2"))
        os.truncate(self.folder / "gpt", 15 * MIB)
        self.assertIn("GPT is damaged", self.refusal("gpt", "--partition", "1"))


class ExactSize(Images):
    def test_it_lasts_through_snapshots_keys_a_restart_and_growth(self) -> None:
        content = self.content + os.urandom(3 * SECTOR)
        (self.folder / "odd.raw").write_bytes(content)
        run = self.server.run_verb
        for name, options in (("plain", ()), ("secret", ("--encrypted",))):
            run("volume", "import", name, str(self.folder / "odd.raw"), *options)
            run("snapshot", "create", name, "--name", name)
            run("snapshot", "verify", name)
            run("volume", "create", f"{name}-same", "--from-snapshot", name)
            run("volume", "create", f"{name}-rekeyed", "--from-snapshot", name, "--encrypted", "--key", "other")
            run("volume", "create", f"{name}-larger", "4M", "--from-snapshot", name)
        self.server.kill()
        self.server.start()
        for name in ("plain", "secret"):
            with self.subTest(name):
                run("volume", "fsck", name, "--read")
                self.assertTrue(self.take(f"{name}-same") == self.take(f"{name}-rekeyed") == content)
                subprocess.run(["qemu-io", "-f", "raw", "-c", f"write -P 7 {len(content) - SECTOR} {SECTOR}",
                                self.server.nbd_uri(name)], check=True, capture_output=True, timeout=60)
                changed = content[:-SECTOR] + b"\7" * SECTOR
                run("snapshot", "create", name, "--name", f"{name}-2")
                run("volume", "create", "second", "--from-snapshot", f"{name}-2")
                self.assertTrue(self.take("second") == changed)
                run("volume", "resize", name, "4M")
                self.assertTrue(self.take(name) == changed.ljust(4 * MIB, b"\0"))
                self.assertTrue(self.take(f"{name}-larger") == content.ljust(4 * MIB, b"\0"))
        for wrong in ((str(4 * MIB + SECTOR),), (str(4 * MIB + SECTOR), "--from-snapshot", "plain")):
            self.assertIn("multiple of 4096", run("volume", "create", "wrong", *wrong, check=False).stderr)


if __name__ == "__main__":
    unittest.main()
