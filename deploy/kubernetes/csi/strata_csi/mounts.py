"""What is mounted, by /proc/self/mountinfo."""

import dataclasses
import os
import pathlib
import re
import stat
from collections.abc import Iterable

from .command import SECONDS, run
from .errors import CallError, precondition

MOUNTS = pathlib.Path("/proc/self/mountinfo")
LAZY_SECONDS = 90  # umount waits until the lost requests of a dead device have failed


@dataclasses.dataclass(frozen=True)
class Mount:
    number: str  # of the device, "7:0"
    root: str  # what of the filesystem is mounted; of a device file its path below /dev
    point: str
    options: tuple[str, ...]
    source: str


def unescaped(text: str) -> str:
    """The kernel writes spaces, tabs, newlines and backslashes in paths as \\040 and so on."""
    return re.sub(r"\\([0-7]{3})", lambda found: chr(int(found[1], 8)), text)


def parse(text: str) -> list[Mount]:
    """ID PARENT MAJOR:MINOR ROOT POINT OPTIONS [TAG...] - TYPE SOURCE OPTIONS"""
    out = []
    for line in text.splitlines():
        before, _, after = line.partition(" - ")
        words, more = before.split(" "), after.split(" ")
        out.append(Mount(words[2], unescaped(words[3]), unescaped(words[4]), tuple(words[5].split(",")),
                         unescaped(more[1])))
    return out


def mounts() -> list[Mount]:
    return parse(MOUNTS.read_text(errors="surrogateescape"))


def mount_at(point: str) -> Mount | None:
    """The last one there, which is the one that is seen."""
    real = os.path.realpath(point)
    return next((one for one in reversed(mounts()) if one.point == real), None)


def foreign_mount(table: Iterable[Mount], point: str) -> Mount | None:
    """One that is over or inside the filesystem at the point, and of another device."""
    there = [one for one in table if (one.point + "/").startswith(point + "/")]
    own = next((one.number for one in there if one.point == point), None)
    return next((one for one in there if one.number != own), None)


def unmount(point: str, lazily: bool = False) -> None:
    """Everything that is mounted there. Lazily only if no other filesystem would go with it."""
    while (top := mount_at(point)) is not None:
        if lazily and (other := foreign_mount(mounts(), top.point)):
            raise precondition(f"another filesystem is mounted on {other.point}: unmount that first")
        run("umount", *(["-l"] if lazily else []), point, seconds=LAZY_SECONDS if lazily else SECONDS)


def bind(source: str, target: str, read_only: bool) -> None:
    run("mount", "--bind", source, target)
    if read_only:
        try:
            run("mount", "-o", "remount,bind,ro", target)
        except CallError:
            unmount(target)
            raise


def says_read_only(options: Iterable[str]) -> bool:
    """As mount reads them: an option may be a list, and the last of `ro` and `rw` counts."""
    return [one for one in ",".join(options).split(",") if one in ("ro", "rw")][-1:] == ["ro"]


def places_of(device: str) -> list[str]:
    """Where the device's filesystem is mounted, or the device itself is bound to a file."""
    try:
        number = os.stat(device).st_rdev
    except FileNotFoundError:
        return []
    text = f"{os.major(number)}:{os.minor(number)}"
    name = "/" + os.path.basename(device)
    return [one.point for one in mounts() if one.number == text or (one.root == name and is_node(one.point, number))]


def is_node(path: str, number: int) -> bool:
    try:
        found = os.stat(path)
    except OSError:
        return False
    return stat.S_ISBLK(found.st_mode) and found.st_rdev == number
