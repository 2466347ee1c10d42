"""What --block-device names in place of Strata's volume: a block device, a file or an NBD address. Its content is
overwritten, so each is checked, and held for as long as the stage stands."""

import contextlib
import errno
import fcntl
import os
import re
import stat
import subprocess
from typing import Any

from bench.common import nbd_wire
from bench.common.processes import BenchError
from bench.compare.model import MIB, UNTRIED
from bench.compare.targets import Disk, Nbd

GUARD_SECONDS, CONNECT_SECONDS = 60, 5
USAGE_STATUS = 2
_SEVERAL = "the comparison opens many connections, which qemu-nbd allows with --persistent --shared=0"


def is_address(target: str) -> bool:
    return bool(re.match(r"[a-z][a-z0-9+]*://|nbd:", target))


def check_name(target: str) -> None:
    """Refuses what fio would read as another name, and then overwrite that."""
    if re.search(r"[;#$\\]", target) or not target.isprintable() or target != target.strip():
        raise BenchError(f"fio cannot be given {target!r}: use a name or a link without ; # $ \\ and outer spaces")
    if is_address(target):
        nbd_wire.parse_address(target)


def _connect(address: str, hint: str = "") -> nbd_wire.Wire:
    try:
        return nbd_wire.Wire(*nbd_wire.parse_address(address), CONNECT_SECONDS)
    except (OSError, BenchError) as error:
        raise BenchError(f"{address}: {error}{hint and '; '}{hint}") from None


def size_bytes(target: str) -> int:
    """Changes nothing, and refuses what can be seen not to work."""
    if is_address(target):
        with _connect(target) as first, _connect(target, _SEVERAL):
            if first.read_only:
                raise BenchError(f"{target} is read-only, or attached elsewhere")
            return int(first.size_bytes)
    if not os.path.exists(target):
        raise BenchError(f"{target}: there is no such device or file; truncate -s 4G FILE makes a file")
    if stat.S_IFMT(os.stat(target).st_mode) not in (stat.S_IFBLK, stat.S_IFREG):
        raise BenchError(f"{target} is no block device, file or NBD address")
    with open(target, "rb") as opened:
        return opened.seek(0, os.SEEK_END)


class StandIn:
    """Its first part is used as it is, and the rest for filesystems."""

    def __init__(self, stage: Any, target: str) -> None:
        self.path, self.used, self.bytes = target, int(stage.span_bytes), size_bytes(target)
        self.blocks: Disk | Nbd
        if is_address(target):
            stage.on_exit(_connect(target, _SEVERAL).close)
            self.blocks = Nbd(target, stage.for_nbd)
        else:
            self._ask_guard(stage)
            self._claim(stage)
            # To fio, "-" is the standard output.
            self.blocks = Disk(os.path.join(os.curdir, target), self._takes_direct_io(stage))
        if self.bytes < self.used:
            raise BenchError(f"{target} is too small: the comparison needs {self.used // MIB} MiB of it")

    def _ask_guard(self, stage: Any) -> None:
        asked = subprocess.run(
            [stage.binary, "volume", "check-unused", os.path.abspath(self.path), "--data", stage.folder],
            capture_output=True, text=True, errors="replace", env=stage.environment, timeout=GUARD_SECONDS, check=False)
        if asked.returncode == USAGE_STATUS:  # --strata names an older version
            stage.say(f"{stage.binary} cannot check {self.path} for loop devices and programs that use it")
        elif asked.returncode != 0:
            raise BenchError(asked.stderr.strip().removeprefix("strata: ") + ": nothing is done to it")

    def _claim(self, stage: Any) -> None:
        """A device is claimed as mount does it, and a file as a volume does."""
        is_file = os.path.isfile(self.path)
        try:
            claim = os.open(self.path, os.O_RDWR if is_file else os.O_RDONLY | os.O_EXCL)
            stage.on_exit(os.close, claim)
            if is_file:
                fcntl.flock(claim, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError as error:
            if error.errno not in (errno.EBUSY, errno.EAGAIN):
                raise
            raise BenchError(f"{self.path} is mounted or otherwise in use: nothing is done to it") from error

    def _takes_direct_io(self, stage: Any) -> bool:
        with contextlib.suppress(OSError):
            os.close(os.open(self.path, os.O_RDONLY | os.O_DIRECT))
            return True
        stage.say(f"{self.path} allows no direct I/O: it is measured through the page cache")
        return False

    def part(self, part_bytes: int) -> int:
        """Where a filesystem of this size may begin."""
        if is_address(self.path):
            raise BenchError(f"{UNTRIED}an NBD address is not mounted; attach it, and give the device")
        if self.used + part_bytes > self.bytes:
            raise BenchError(f"{UNTRIED}{self.path} has no room for another filesystem")
        first, self.used = self.used, self.used + part_bytes
        return first
