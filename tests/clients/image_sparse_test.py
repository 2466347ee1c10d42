"""Copies of a large, nearly empty disk take little time and space. All files are on a small filesystem."""

import functools
import gzip
import http.server
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import threading
import unittest
import urllib.request
from unittest import mock

from disk_images import MIB, SECTOR, boot_record, qemu_img
from private_mounts import Mounted, enter_namespace
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer, wait_for

TIB = 1 << 40
ROOM = 96 * MIB
# A stream must be read whole, so its disk is only larger than the filesystem.
STREAM_BYTES = 128 * MIB
PARTITION_AT = 63 * SECTOR


def setUpModule() -> None:
    enter_namespace()


class QuietFiles(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        pass


@unittest.skipUnless(shutil.which("qemu-img"), "needs qemu-img")
class SparseDisks(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.small = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.enterClassContext(Mounted(cls.small, "-t", "tmpfs", "-o", f"size={ROOM}", "small"))
        with mock.patch.object(tempfile, "tempdir", str(cls.small)):
            cls.server = cls.enterClassContext(StrataServer(environment={"SUDO_UID": "0"}))

    def setUp(self) -> None:
        self.assertTrue(self.server.data.is_relative_to(self.small))
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir=self.small)))
        self.raw = self.folder / "disk.raw"

    def make_disk(self, size: int) -> None:
        """Its data lies across the borders of blocks, and it ends in a hole."""
        with self.raw.open("wb") as disk:
            disk.write(boot_record((0x83, PARTITION_AT // SECTOR, (size - PARTITION_AT) // SECTOR)))
            for offset in (MIB - 700, size // 256 - 9, size // 2 - 5000, size - MIB):
                disk.seek(offset)
                disk.write(os.urandom(70_000))
            disk.truncate(size)

    def shell(self, line: str) -> None:
        subprocess.run(line, shell=True, cwd=self.folder, check=True, capture_output=True, timeout=60)

    def volume(self, *words: object) -> str:
        return self.server.run_verb("volume", *map(str, words)).stdout

    def delete(self, name: str) -> None:
        wait_for(lambda: self.server.run_verb("volume", "delete", name, check=False).returncode == 0, 30,
                 "its last client to leave")

    def check_copy(self, offset: int = 0) -> None:
        """Compares the volume "copy" with the disk from that offset on, and deletes it."""
        try:
            shown = json.loads(self.volume("show", "copy", "--json"))
            self.assertEqual(shown["size_bytes"], self.raw.stat().st_size - offset)
            self.assertLess(shown["allocated_bytes"], MIB)
            disk = {"driver": "raw", "offset": offset, "file": {"filename": str(self.raw)}}
            qemu_img("compare", "json:" + json.dumps(disk), self.server.nbd_uri("copy"))
        finally:
            self.delete("copy")

    def test_each_format_is_imported_whole_and_by_partition(self) -> None:
        self.make_disk(TIB)
        for form in ("raw", "vpc -o force_size=on,subformat=fixed", "vpc -o force_size=on", "qcow", "vhdx",
                     "vhdx -o subformat=fixed", "vmdk -o subformat=streamOptimized"):
            with self.subTest(form):
                self.shell(f"qemu-img convert -O {form} disk.raw image")
                self.volume("import", "copy", self.folder / "image")
                self.check_copy()
                self.volume("import", "copy", self.folder / "image", "--partition", 1)
                self.check_copy(PARTITION_AT)

    def test_an_overlay_of_a_vhdx(self) -> None:
        self.make_disk(TIB)
        self.shell("qemu-img convert -O vhdx disk.raw base && qemu-img create -f qcow2 -b base -F vhdx top")
        for image in ("-f raw disk.raw", "top"):
            self.shell(f"qemu-io -c 'write -P 7 300G 4k' -c 'write -z 1M 64k' {image}")
        self.volume("import", "copy", self.folder / "top")
        self.check_copy()

    def test_a_child_of_a_split_vmdk(self) -> None:
        self.make_disk(TIB)
        self.shell("qemu-img convert -O vmdk -o subformat=twoGbMaxExtentSparse disk.raw base.vmdk")
        self.shell("qemu-img create -f vmdk -b base.vmdk -F vmdk top")
        for image in ("-f raw disk.raw", "top"):
            self.shell(f"qemu-io -c 'write -P 7 300G 4k' -c 'write -z 1M 64k' {image}")
        before = os.times().children_user
        self.volume("import", "copy", self.folder / "top")
        spent = os.times().children_user - before
        self.check_copy()
        self.assertLess(spent, 10, "QEMU looked up every grain")

    def test_an_encrypted_slow_volume_is_exported_in_each_format(self) -> None:
        self.make_disk(TIB)
        self.shell("tar -Sczf disk.tgz disk.raw")
        self.volume("import", "secret", self.folder / "disk.tgz", "--encrypted")
        self.addCleanup(self.delete, "secret")
        self.volume("set", "secret", "--latency", "150ms")
        for ending in ("raw", "qcow2", "vmdk", "vhd", "vhdx", "vdi", "qed"):
            with self.subTest(ending):
                image = self.folder / f"out.{ending}"
                self.volume("export", "secret", image)
                self.volume("import", "copy", image)
                image.unlink()
                self.check_copy()

    def test_zeroes_are_not_unpacked_to_the_disk(self) -> None:
        self.make_disk(STREAM_BYTES)
        for line in ("gzip -1 < disk.raw", "zstd < disk.raw", "xz -0 < disk.raw", "tar -c disk.raw | gzip -1",
                     "gzip -1k disk.raw && tar -c disk.raw.gz"):
            if shutil.which(line.split()[0]):
                with self.subTest(line):
                    self.shell(f"{line} > packed")
                    self.volume("import", "copy", self.folder / "packed")
                    self.check_copy()

    def test_data_that_does_not_fit_is_refused(self) -> None:
        (self.folder / "full.gz").write_bytes(gzip.compress(b"x" * MIB) * (STREAM_BYTES // MIB))
        run = self.server.run_verb("volume", "import", "copy", str(self.folder / "full.gz"), check=False)
        self.assertIn("keeps for itself", run.stderr)

    @unittest.skipUnless(shutil.which("curl"), "needs curl")
    def test_zeroes_are_not_downloaded_to_the_disk(self) -> None:
        self.make_disk(STREAM_BYTES)
        with http.server.HTTPServer(("127.0.0.1", 0), functools.partial(QuietFiles, directory=self.folder)) as web:
            threading.Thread(target=web.handle_request, daemon=True).start()
            self.volume("import", "copy", f"http://127.0.0.1:{web.server_port}/disk.raw")
        self.check_copy()

    def test_zeroes_are_not_uploaded_to_the_disk(self) -> None:
        self.make_disk(STREAM_BYTES)
        browser = urllib.request.build_opener(urllib.request.HTTPCookieProcessor())
        headers = {"Origin": self.server.admin, "Sec-Fetch-Site": "same-origin", "X-Strata-Console": "1"}
        login = json.dumps({"access_key": ACCESS_KEY, "secret": SECRET_KEY}).encode()
        for method, path, body in (("POST", "session", login), ("PUT", "volumes/copy/image", self.raw.read_bytes())):
            request = urllib.request.Request(f"{self.server.admin}/console/{path}", body, headers, method=method)
            browser.open(request, timeout=60).close()
        self.check_copy()


if __name__ == "__main__":
    unittest.main()
