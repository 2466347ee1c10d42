"""What is mounted, so that clean-ups take only their own mounts and delete nothing through one."""

import os
import pathlib
import re
import shutil
import subprocess


def mounts_in(folder: pathlib.Path) -> list[tuple[pathlib.Path, bytes]]:
    """The point and the device number of each mount on or below the folder, which is not touched: its FUSE program
    may be dead."""
    real, found = folder.parent.resolve() / folder.name, []
    for line in pathlib.Path("/proc/self/mountinfo").read_bytes().splitlines():
        words = line.split(b" ")
        point = re.sub(rb"\\([0-7]{3})", lambda escape: bytes([int(escape[1], 8)]), words[4])
        found.append((pathlib.Path(os.fsdecode(point)), words[2]))
    return [one for one in found if one[0].is_relative_to(real)]


def unmount_lazily(folder: pathlib.Path) -> None:
    """Does nothing if another filesystem is mounted over or inside that one, since it would go too."""
    if len({number for _, number in mounts_in(folder)}) == 1:
        subprocess.run(["umount", "-l", folder], capture_output=True, timeout=60, check=False)


def remove_folder(folder: pathlib.Path) -> None:
    """Does nothing while something is mounted in it."""
    if not mounts_in(folder):
        shutil.rmtree(folder, ignore_errors=True)
