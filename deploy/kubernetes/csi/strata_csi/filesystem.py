"""Filesystems on a volume's device: made only where nothing is, mounted, and grown."""

import fcntl
import os
import struct
from collections.abc import Sequence

from .command import run
from .devices import size_of
from .errors import CallError, Code, precondition
from .mounts import says_read_only, unmount
from .nbd_server import NbdExport

PIECE_BYTES = 2 ** 20
# What may have been written and is zeroes all the same is read, up to this.
READ_BYTES_MAX = 2 ** 30
# Where blkid looks for signatures.
SIGNATURES_START_BYTES = 5 * 2 ** 20
SIGNATURES_END_BYTES = 2 * 2 ** 20
MKFS_SECONDS = 600
BLKDISCARD = 0x1277
# In blocks that volumes are best at. What is blank need not be discarded.
MKFS = {"ext4": ("mkfs.ext4", "-q", "-b", "4096", "-E", "nodiscard"),
        "xfs": ("mkfs.xfs", "-q", "-K", "-s", "size=4096")}
# A restored snapshot can be mounted beside its original.
MOUNT = {"xfs": ["nouuid"]}
FSCK_CORRECTED = (0, 1, 2)


def probe(device: str) -> str:
    """What blkid finds: a filesystem's type, a partition table, or anything else. Empty for nothing."""
    nothing, several = 2, 8
    said = run("blkid", "-p", "-o", "export", device, accept=(0, nothing, several))
    facts = dict(line.partition("=")[::2] for line in said.splitlines())
    return facts.get("TYPE") or facts.get("PTTYPE") or ("" if not said.strip() else "something")


def kind_of(device: str) -> str:
    """As probe(), but UNAVAILABLE for a device that cannot be read, on which blkid finds nothing either."""
    if kind := probe(device):
        return kind
    try:
        with open(device, "rb") as disk:
            disk.read(SIGNATURES_START_BYTES)
            disk.seek(max(size_of(device) - SIGNATURES_END_BYTES, 0))
            disk.read()
            return probe(device)  # from the page cache, while the device is open
    except OSError as error:
        raise CallError(Code.UNAVAILABLE, f"{device} cannot be read: {error.strerror}") from error


def check_blank(device: str, export: NbdExport) -> None:
    """Every byte that the server knows to have been written is read: a filesystem is made only on zeroes."""
    extents = export.extents()
    if sum(extent.bytes for extent in extents) < size_of(device):
        raise CallError(Code.UNAVAILABLE, f"the map of {export.name} is incomplete: no filesystem is made on it")
    written = [extent for extent in extents if not extent.zero]
    if sum(extent.bytes for extent in written) > READ_BYTES_MAX:
        raise precondition(f"{export.name} has no filesystem, but it was written to: none is made on it")
    zeroes = bytes(PIECE_BYTES)
    with open(device, "rb", buffering=0) as disk:
        for extent in written:
            disk.seek(extent.offset)
            left = extent.bytes
            while left > 0:
                piece = disk.read(min(left, PIECE_BYTES))
                if not piece or piece != zeroes[:len(piece)]:
                    raise precondition(f"{export.name} has no filesystem, but there is data near byte {disk.tell()}: "
                                       "none is made on it")
                left -= len(piece)


def make(device: str, kind: str) -> None:
    """On a blank device. If that fails, it has to be wiped."""
    run(*MKFS[kind], device, seconds=MKFS_SECONDS)


def wipe(device: str) -> None:
    """The server answers what is discarded with zeroes. UNAVAILABLE while a mkfs goes on that an earlier process of
    this plugin began: it has the device for itself."""
    try:
        disk = os.open(device, os.O_WRONLY | os.O_EXCL | os.O_CLOEXEC)
    except OSError as error:
        raise CallError(Code.UNAVAILABLE, f"{device} is in use: {error}") from error
    try:
        fcntl.ioctl(disk, BLKDISCARD, struct.pack("=QQ", 0, size_of(device)))
    finally:
        os.close(disk)


def mount(device: str, kind: str, folder: str, options: Sequence[str]) -> None:
    """Read-only, it is neither repaired nor grown. The kernel still replays a journal, which holds flushed data."""
    writable = not says_read_only(options)
    if writable and kind == "ext4":
        run("e2fsck", "-p", device, accept=FSCK_CORRECTED, seconds=MKFS_SECONDS)
    chosen = [*options, *MOUNT.get(kind, [])]
    run("mount", "-t", kind, *(["-o", ",".join(chosen)] if chosen else []), device, folder, seconds=MKFS_SECONDS)
    if writable:
        try:
            grow(device, kind, folder)
        except CallError:
            unmount(folder)
            raise


def grow(device: str, kind: str, folder: str) -> None:
    """To the size of its device, while it is mounted; nothing if it has that."""
    if kind == "ext4":
        run("resize2fs", device, seconds=MKFS_SECONDS)
    else:
        run("xfs_growfs", "-d", folder, seconds=MKFS_SECONDS)
