"""Block devices of volumes: by the kernel's NBD client, or by FUSE and a loop device where there is none."""

import contextlib
import errno
import fcntl
import mmap
import os
import pathlib
import signal
import socket
import stat
import struct
import sys
import threading
from typing import Protocol

from . import nbd_netlink
from .command import run, start_daemon, wait_until
from .errors import CallError, Code, precondition
from .mounts import mount_at, unmount
from .nbd_server import NbdExport
from .staged import Staged, StagedVolumes

BLOCKS = pathlib.Path("/sys/block")
BOOT = pathlib.Path("/proc/sys/kernel/random/boot_id")
FUSE_FILE = pathlib.Path(__file__).resolve().with_name("fuse_file.py")
BLKGETSIZE64 = 0x80081272
SECTOR_BYTES = 512  # unless the volume has larger ones; partition tables count in them
READ_SECONDS = 15


def size_of(device: str) -> int:
    """In bytes."""
    with open(device, "rb") as disk:
        return int(struct.unpack("=Q", fcntl.ioctl(disk, BLKGETSIZE64, bytes(8)))[0])


def readable(device: str) -> bool:
    """Whether the device's first block can be read, past the page cache. One that neither answers nor fails may only be
    busy: UNAVAILABLE."""
    good = threading.Event()

    def read() -> None:
        with contextlib.suppress(OSError), mmap.mmap(-1, mmap.PAGESIZE) as block:
            disk = os.open(device, os.O_RDONLY | os.O_DIRECT | os.O_CLOEXEC)
            try:
                if os.preadv(disk, [block], 0) == len(block):
                    good.set()
            finally:
                os.close(disk)

    # A device that hangs holds whoever reads it.
    reader = threading.Thread(target=read, daemon=True)
    reader.start()
    reader.join(READ_SECONDS)
    if reader.is_alive():
        raise CallError(Code.UNAVAILABLE, f"{device} does not answer")
    return good.is_set()


def attribute(block: str, name: str) -> str:
    """Of a block device in /sys; empty if the device has none at present. Any other failure is an error, so that a
    device in use is never taken for a free one."""
    try:
        return (BLOCKS / block / name).read_text(errors="surrogateescape").rstrip("\n")
    except OSError as error:
        if error.errno not in (errno.ENOENT, errno.ENODEV):
            raise
    return ""


def served(disk: pathlib.Path) -> bool:
    with contextlib.suppress(OSError):
        return mount_at(str(disk)) is not None and disk.stat().st_size > 0
    return False


class Method(Protocol):
    """A way to have a volume as a block device."""

    def connect(self, staged: Staged, export: NbdExport) -> None:
        """Sets `device` and `connection`."""

    def connected(self, staged: Staged) -> bool:
        """Whether the device is still this volume's; it may not work any more."""

    def reaches_server(self, staged: Staged) -> bool:
        """Whether the server answers a read on the connection of a connected device."""

    def takes_writes(self, staged: Staged) -> bool:
        """Whether the server lets a new connection write. The device's own read-only flag must be off."""

    def disconnect(self, staged: Staged) -> None:
        """Removes the device and what served it, also half of it."""

    def resize(self, staged: Staged, size_bytes: int) -> None:
        """Makes a device in use as large as its volume has become."""


class KernelNbd:
    """A device of the kernel's NBD client needs no program to go on."""

    def __init__(self, volumes: StagedVolumes) -> None:
        self.volumes = volumes
        self.choosing = threading.Lock()
        self.offering = threading.Lock()

    @staticmethod
    def lacks() -> str:
        """Why this host cannot do it; empty if it can."""
        if not pathlib.Path("/sys/module/nbd").exists() and not pathlib.Path("/dev/nbd0").exists():
            return "the kernel's module nbd is not loaded (modprobe nbd nbds_max=64)"
        return ""

    @staticmethod
    def connection(device: str) -> str:
        """Of the kernel's client and boot; empty if the device is not connected."""
        process = attribute(pathlib.Path(device).name, "pid")
        return f"{BOOT.read_text().strip()} {process}" if process else ""

    def connect(self, staged: Staged, export: NbdExport) -> None:
        devices = sorted(pathlib.Path("/dev").glob("nbd*[0-9]"), key=lambda path: (len(path.name), path.name))
        sector_bytes = max(export.block_bytes_min(), SECTOR_BYTES)
        with self.choosing:
            for device in devices:
                if "p" in device.name or self.connection(str(device)):
                    continue
                staged.device = str(device)
                run(*export.client_command(staged.device, sector_bytes))
                staged.connection = self.connection(staged.device)
                break
            else:
                raise CallError(Code.RESOURCE_EXHAUSTED, f"all {len(devices)} NBD devices of this node are in use: "
                                                         "load the module nbd with a larger nbds_max")
        if not wait_until(lambda: size_of(staged.device) > 0):
            raise CallError(Code.UNAVAILABLE, f"{staged.device} does not get its size")

    def connected(self, staged: Staged) -> bool:
        return staged.device != "" and self.connection(staged.device) == staged.connection != ""

    def reaches_server(self, staged: Staged) -> bool:
        return readable(staged.device)

    def takes_writes(self, staged: Staged) -> bool:
        return attribute(pathlib.Path(staged.device).name, "ro") != "1"

    def ending_mark(self, staged: Staged) -> pathlib.Path:
        """Exists while a connection that was told to end is still there. A socket for it can crash a kernel
        (CVE-2025-21731). The file is empty, so that a node with a full disk can make it."""
        return self.volumes.path(staged.volume, ".ending")

    def disconnect(self, staged: Staged) -> None:
        if self.connected(staged):
            with self.offering:
                self.ending_mark(staged).touch()
            run("nbd-client", "-d", staged.device)
            if not wait_until(lambda: not self.connected(staged)):
                raise precondition(f"{staged.device} is still in use")
        with self.offering:
            self.ending_mark(staged).unlink(missing_ok=True)

    def resize(self, staged: Staged, size_bytes: int) -> None:
        nbd_netlink.set_size(int(staged.device.removeprefix("/dev/nbd")), size_bytes)

    def fail_lost_requests(self, staged: Staged) -> None:
        """Ends the requests that a dead connection has not answered, within 30 s. A live connection is left alone.

        The kernel waits for them without end, and so do their processes and umount. It sends them again once the device
        has another socket, and on a closed one they fail. A timeout would also end a connection that is only slow, and
        a disconnect would free the device for another volume while a pod still has its name."""
        offered, peer = socket.socketpair()
        with offered, peer, self.offering:
            peer.shutdown(socket.SHUT_RDWR)
            if self.connected(staged) and not self.ending_mark(staged).exists():
                nbd_netlink.offer_socket(int(staged.device.removeprefix("/dev/nbd")), offered)


class FuseLoop:
    """fuse_file.py shows the volume as a file, and a loop device makes a device of that."""

    def __init__(self, volumes: StagedVolumes) -> None:
        self.volumes = volumes

    @staticmethod
    def lacks() -> str:
        for path in ("/dev/fuse", "/dev/loop-control"):
            if not os.path.exists(path):
                return f"this node has no {path}"
        return ""

    def loops(self, volume: str) -> list[str]:
        disk = str(self.volumes.path(volume, ".disk"))
        return ["/dev/" + one.name for one in BLOCKS.glob("loop*") if attribute(one.name, "loop/backing_file") == disk]

    def processes(self, volume: str) -> list[int]:
        """Those that serve the volume's file. Earlier versions started nbdfuse for it."""
        disk = str(self.volumes.path(volume, ".disk")).encode()
        out = []
        for folder in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                words = (folder / "cmdline").read_bytes().split(b"\0")
                if disk in words and any(word.endswith((b"nbdfuse", b"fuse_file.py")) for word in words):
                    out.append(int(folder.name))
        return out

    def connect(self, staged: Staged, export: NbdExport) -> None:
        disk, log = self.volumes.path(staged.volume, ".disk"), self.volumes.path(staged.volume, ".log")
        disk.touch(0o600)
        log.unlink(missing_ok=True)
        server = start_daemon([sys.executable, "-I", str(FUSE_FILE), str(disk), export.uri()], log)
        if not wait_until(lambda: server.poll() is not None or served(disk)) or server.poll() is not None:
            said = log.read_text(errors="replace").strip()[-500:]
            raise CallError(Code.UNAVAILABLE, f"the volume is not served: {said or 'its log is empty'}")
        sectors = f"--sector-size={os.statvfs(disk).f_frsize}"
        # Without direct I/O the loop device sends one request at a time.
        staged.device = run("losetup", "--find", "--show", "--direct-io=on", sectors, disk).strip()
        staged.connection = str(server.pid)

    def connected(self, staged: Staged) -> bool:
        return staged.device in self.loops(staged.volume)

    def reaches_server(self, staged: Staged) -> bool:
        # Not the loop device: one that an earlier version made answers from the page cache of this file.
        return readable(str(self.volumes.path(staged.volume, ".disk")))

    def takes_writes(self, staged: Staged) -> bool:
        return bool(self.volumes.path(staged.volume, ".disk").stat().st_mode & stat.S_IWUSR)

    def disconnect(self, staged: Staged) -> None:
        for device in self.loops(staged.volume):
            run("losetup", "--detach", device)
        if not wait_until(lambda: not self.loops(staged.volume)):
            raise precondition(f"{staged.device} is still in use")
        disk = str(self.volumes.path(staged.volume, ".disk"))
        with contextlib.suppress(CallError):
            unmount(disk)
        unmount(disk, lazily=True)
        if not wait_until(lambda: not self.processes(staged.volume)):
            for process in self.processes(staged.volume):
                os.kill(process, signal.SIGKILL)

    def resize(self, staged: Staged, size_bytes: int) -> None:
        raise precondition(f"{staged.volume} has grown, but this node uses it by FUSE, and sees that only when no pod "
                           "of the node uses it any more")


def choose(wanted: str, volumes: StagedVolumes) -> str:
    """The name of a method: "nbd" or "fuse"; the one that is wanted, or with "auto" the best that this host has."""
    ways = {"nbd": KernelNbd.lacks(), "fuse": FuseLoop.lacks()}
    if wanted in ways and not ways[wanted]:
        return wanted
    if wanted == "auto":
        for name, lacks in ways.items():
            if not lacks:
                return name
    raise precondition("; ".join(lacks for name, lacks in ways.items() if lacks and wanted in (name, "auto")))
