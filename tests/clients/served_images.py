"""A server and image files for the tests of images that QEMU serves in place."""

import contextlib
import hashlib
import json
import os
import pathlib
import select
import signal
import struct
import subprocess
import sys
import tempfile
import unittest
from collections.abc import Iterator
from typing import Any

import pidfd
from strata_server import StrataServer, wait_for

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))
from bench.common import nbd_wire as nbd  # noqa: E402

MIB = 1 << 20
# A name for each kind of image: QEMU's driver, and its options.
KINDS = {"qcow2": ("qcow2", "lazy_refcounts=on"), "vmdk": ("vmdk", "subformat=monolithicSparse"),
         "split": ("vmdk", "subformat=twoGbMaxExtentSparse"), "flat": ("vmdk", "subformat=twoGbMaxExtentFlat"),
         "vhd": ("vpc", "subformat=dynamic"), "fixed": ("vpc", "subformat=fixed"),
         "vhdx": ("vhdx", "block_size=1M"), "vdi": ("vdi", "static=off")}
CANNOT_BE_CHECKED = 63  # the exit status of `qemu-img check` for a VHD


def qemus_of(server: int) -> list[int]:
    """Not all of its children: a sanitizer's symbolizer is one too."""
    lists = pathlib.Path(f"/proc/{server}/task").glob("*/children")
    return [int(pid) for one in lists for pid in one.read_text().split()
            if "qemu" in pathlib.Path(f"/proc/{pid}/comm").read_text()]


def run(*command: object) -> "subprocess.CompletedProcess[str]":
    return subprocess.run([str(word) for word in command], capture_output=True, text=True, timeout=120, check=False)


def digest(path: pathlib.Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest()


class Disk(nbd.Wire):
    def read(self, length: int, offset: int) -> bytes:
        return bytes(self.request(nbd.READ, offset=offset, length=length))

    def write(self, data: bytes, offset: int, flags: int = 0) -> None:
        self.request(nbd.WRITE, flags, offset, data)

    def flush(self) -> None:
        self.request(nbd.FLUSH)

    def start_write(self, data: bytes, offset: int) -> None:
        self.socket.sendall(struct.pack(">IHHQQI", nbd.REQUEST_MAGIC, 0, nbd.WRITE, offset, offset, len(data)) + data)

    def await_write(self) -> None:
        self._reply(0)


class ServedImages(unittest.TestCase):
    arguments: tuple[str, ...] = ()

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="strata-served-"))).resolve()
        self.server = self.enterContext(StrataServer(arguments=self.arguments))

    def tool(self, *command: object) -> str:
        done = run(*command)
        self.assertEqual(done.returncode, 0, f"{command}: {done.stdout}{done.stderr}")
        return done.stdout

    def verb(self, *words: object) -> str:
        return str(self.server.run_verb("volume", *map(str, words)).stdout)

    def refused(self, *words: object) -> str:
        done = self.server.run_verb("volume", *map(str, words), check=False)
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        return str(done.stderr)

    def show(self, name: str) -> Any:
        return json.loads(self.verb("show", name, "--json"))

    def image(self, kind: str, size: str = "16M") -> pathlib.Path:
        path = self.folder / f"{kind}.img"
        self.tool("qemu-img", "create", "-f", KINDS[kind][0], "-o", KINDS[kind][1], path, size)
        return path

    def child_of(self, base: pathlib.Path, driver: str = "qcow2") -> pathlib.Path:
        path = self.folder / f"child.{driver}"
        self.tool("qemu-img", "create", "-f", driver, "-b", base.name, "-F", driver, path)
        return path

    def io(self, target: object, *commands: str, driver: str = "raw") -> None:
        self.tool("qemu-io", "-f", driver, *(f"-c{one}" for one in commands), target)

    def check(self, path: pathlib.Path, driver: str) -> None:
        done = run("qemu-img", "check", "-f", driver, path)
        self.assertIn(done.returncode, (0, CANNOT_BE_CHECKED), done.stdout + done.stderr)

    def connect(self, name: str) -> Disk:
        disk = Disk(self.server.nbd_socket, name)
        self.addCleanup(disk.close)
        return disk

    def idle(self, name: str) -> None:
        wait_for(lambda: self.show(name)["clients"] == 0, 30, "the clients to be gone")

    @contextlib.contextmanager
    def client(self, name: str) -> Iterator[Disk]:
        with self.connect(name) as disk:
            yield disk
        self.idle(name)

    def qemus(self) -> list[int]:
        """The server's QEMUs, as descriptors that become readable when they have ended."""
        found = [pidfd.of(pid) for pid in qemus_of(self.server.process.pid)]
        for one in found:
            self.addCleanup(os.close, one)
        return found

    def await_end(self, processes: list[int]) -> None:
        for one in processes:
            self.assertTrue(select.select([one], [], [], 60)[0], "qemu-nbd goes on")

    def kill_qemus(self) -> None:
        processes = self.qemus()
        for one in processes:
            pidfd.send_signal(one, signal.SIGKILL)
        self.await_end(processes)
