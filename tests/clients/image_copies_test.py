"""Exports have the format that their name says, OVAs in chunks open, and no image is copied while it is written."""

import gzip
import io
import json
import os
import signal
import subprocess
import sys
import tarfile
import unittest

from disk_images import MIB, SECTOR
from image_import_test import Images
from private_mounts import Holder, qemu_writing
from strata_server import wait_for

DRIVERS = {"qcow2": "qcow2", "vmdk": "vmdk", "vhd": "vpc", "VHDX": "vhdx", "vdi": "vdi", "qed": "qed", "img": "raw"}
# Writes the first byte of a file again and again, without a lock, until its input ends.
REWRITER = """import os, select, sys
file = os.open(sys.argv[1], os.O_RDWR)
os.pwrite(file, os.pread(file, 1, 0), 0)
print("open", flush=True)
while not select.select([0], [], [], 0.2)[0]:
    os.pwrite(file, os.pread(file, 1, 0), 0)
"""


class Exports(Images):
    def export(self, volume: str, name: str, *options: str) -> tuple[str, int]:
        """The file's format and its disk's size, as QEMU sees them."""
        self.server.run_verb("volume", "export", volume, str(self.folder / name), *options)
        info = json.loads(subprocess.check_output(["qemu-img", "info", "--output=json", self.folder / name]))
        return info["format"], info["virtual-size"]

    def test_the_name_gives_the_format_and_the_size_is_exact(self) -> None:
        content = self.content + os.urandom(3 * SECTOR)
        (self.folder / "odd").write_bytes(content)
        self.server.run_verb("volume", "import", "odd", str(self.folder / "odd"))
        for ending, driver in DRIVERS.items():
            with self.subTest(ending):
                self.assertEqual(self.export("odd", f"my disk.{ending}"), (driver, len(content)))
                self.check_import(f"my disk.{ending}", content)
        self.assertIn(b' SPARSE "my disk.vmdk"\n', (self.folder / "my disk.vmdk").read_bytes()[:4096])

    def test_the_option_wins_over_the_name(self) -> None:
        self.server.create_volume("small", "4K")
        self.assertEqual(self.export("small", "x.qcow2", "--format", "raw"), ("raw", 4096))
        self.assertEqual(self.export("small", "x.gz", "--format", "vhdx"), ("vhdx", 4096))

    def test_what_cannot_be_written_is_refused(self) -> None:
        self.server.create_volume("large", "2T")
        reasons = {f"x.raw.{one}": f"no .{one} files" for one in ("gz", "xz", "zst", "ova", "tar", "dmg")}
        for name, reason in {**reasons, "x.vhd": "2,040 GiB", 'x".vmdk': "double quote"}.items():
            run = self.server.run_verb("volume", "export", "large", str(self.folder / name), check=False)
            self.assertIn(reason, run.stderr)
            self.assertNotEqual(run.returncode, 0)
        self.assertEqual(os.listdir(self.folder), ["base.raw"])

    def test_a_killed_export_leaves_nothing(self) -> None:
        def clients() -> int:
            return json.loads(self.server.run_verb("volume", "show", "slow", "--json").stdout)["clients"]
        self.server.run_verb("volume", "import", "slow", str(self.folder / "base.raw"))
        for ending in DRIVERS:
            self.server.run_verb("volume", "set", "slow", "--latency", "5s")
            with subprocess.Popen([self.server.binary, "volume", "export", "slow", self.folder / f"x.{ending}",
                                   "--data", self.server.data]) as export:
                wait_for(clients, 30, "the copy to begin")
                export.kill()
            self.assertEqual(export.returncode, -signal.SIGKILL)
            self.server.run_verb("volume", "set", "slow", "--latency", "0")
            wait_for(lambda: not clients(), 30, "the copy to end")
            self.assertEqual(os.listdir(self.folder), ["base.raw"])


class Chunks(Images):
    CHUNK_BYTES = 800_001

    def chunks(self, name: str, content: bytes) -> dict[str, bytes]:
        return {f"{name}.{at // self.CHUNK_BYTES:09}": content[at:at + self.CHUNK_BYTES]
                for at in range(0, len(content), self.CHUNK_BYTES)}

    def ovf(self, name: str, content: bytes) -> dict[str, bytes]:
        return {"vm.ovf": f"""<Envelope xmlns:ovf="http://schemas.dmtf.org/ovf/envelope/1"><References>
            <File ovf:href="{name}" ovf:size="{len(content)}" ovf:chunkSize="{self.CHUNK_BYTES}"/>
            </References></Envelope>""".encode()}

    def ova(self, members: dict[str, bytes], without: str = "") -> str:
        with tarfile.open(self.folder / "vm.ova", "w") as archive:
            for name in sorted(members.keys() - {without}, reverse=True):
                info = tarfile.TarInfo("./" + name)
                info.size = len(members[name])
                archive.addfile(info, io.BytesIO(members[name]))
        return "vm.ova"

    def test_chunks_are_joined(self) -> None:
        self.qemu("convert -O vmdk -o subformat=streamOptimized base.raw d.vmdk")
        vmdk = (self.folder / "d.vmdk").read_bytes()
        packed, plain, ovf = gzip.compress(vmdk, 1), self.chunks("d.vmdk", vmdk), self.ovf("d.vmdk", vmdk)
        each = {name: gzip.compress(chunk, 1) for name, chunk in plain.items()}
        for members in (plain, plain | ovf, each | ovf, {name + ".gz": chunk for name, chunk in each.items()},
                        self.chunks("d.vmdk.gz", packed) | self.ovf("d.vmdk.gz", packed), {"d.vmdk.000000007": vmdk}):
            with self.subTest(list(members)):
                self.check_import(self.ova(members), self.content)

    def test_a_missing_or_short_chunk_is_refused(self) -> None:
        chunks, ovf = self.chunks("d.img", self.content), self.ovf("d.img", self.content)
        manifest = {"vm.mf": "".join(f"SHA1({name})= 0\n" for name in chunks).encode()}
        first, second, _, last = chunks
        for beside, name in (({}, first), ({}, second), (ovf, last), (manifest, last)):
            self.assertIn(f"the chunk {name} is missing", self.refusal(self.ova(chunks | beside, without=name)))
        self.assertIn(f"its OVF says {3 * MIB}", self.refusal(self.ova(chunks | ovf | {second: b"short"})))


class Writers(Images):
    def check_guard(self, name: str, reason: str) -> None:
        self.assertIn(reason, self.refusal(name))
        self.check_import(name, self.content, "--while-in-use")

    def test_each_format(self) -> None:
        for form in ("vhdx", "vdi", "qed", "qcow", "parallels", "vmdk -o subformat=twoGbMaxExtentSparse"):
            self.qemu(f"convert -O {form} base.raw image")
            with self.subTest(form), qemu_writing(self.folder / "image", form.split()[0]):
                self.check_guard("image", "is in use")

    def test_each_kind_of_file(self) -> None:
        self.make_images_that_name_others()
        subprocess.run(["tar", "-cf", "vm.ova", "base.raw"], cwd=self.folder, check=True, timeout=60)
        for name, held in (("backed.qcow2", "base.raw"), ("data.qcow2", "data.raw"), ("flat.vmdk", "flat-flat.vmdk"),
                           ("child.vmdk", "split-s001.vmdk"), ("vm.ova", "vm.ova")):
            with self.subTest(name):
                with qemu_writing(self.folder / held):
                    self.check_guard(name, f"{held} is in use")
                with Holder(sys.executable, "-c", REWRITER, self.folder / held) as writer:
                    self.check_guard(name, f"{held} is in use by process {writer.pid} ")

    def test_a_file_that_is_only_open_is_copied(self) -> None:
        with (self.folder / "base.raw").open("r+b"):
            self.check_import("base.raw", self.content)

    def test_a_write_during_the_copy_is_noticed(self) -> None:
        wrapper = self.folder / "qemu-img"
        wrapper.write_text(f'#!/bin/sh\n[ "$1" = convert ] && echo new 1<> {self.folder}/base.raw\n'
                           'PATH=${PATH#*:} exec qemu-img "$@"\n')
        wrapper.chmod(0o755)
        self.server.environment["PATH"] = f"{self.folder}:{os.environ['PATH']}"
        try:
            self.assertIn("has just written to it", self.refusal("base.raw"))
        finally:
            self.server.environment["PATH"] = os.environ["PATH"]


if __name__ == "__main__":
    unittest.main()
