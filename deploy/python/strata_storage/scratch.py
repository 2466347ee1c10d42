"""Temporary folders that do not pile up: each is locked while it is in use, and a new one removes the abandoned."""

import contextlib
import fcntl
import os
import pathlib
import re
import stat
import struct
import tempfile
from collections.abc import Iterator

PREFIX = "strata-"
# Only a folder with this file is ever taken for abandoned.
LOCK = "remove-when-unlocked"
QEMU_LOCKS = range(100, 300)  # the bytes of an image that QEMU locks


def _mark(folder: pathlib.Path) -> bytes:
    """The lock file's content. It fits neither a copy of the folder nor one of `strata serve --temporary`."""
    return os.fsencode(folder.resolve()) + b"\n"


def _kernel_paths() -> Iterator[bytes]:
    """The files behind loop devices, and what is mounted and where, in every mount namespace that can be seen."""
    for file in pathlib.Path("/sys/block").glob("loop*/loop/backing_file"):
        with contextlib.suppress(OSError):
            yield file.read_bytes().rstrip(b"\n")
    seen = set()
    for process in ("self", *filter(str.isdigit, os.listdir("/proc"))):  # a process in a chroot sees fewer mounts
        namespace = ""  # all of other users count as one, which is usually the host's
        with contextlib.suppress(OSError):
            namespace = os.readlink(f"/proc/{process}/ns/mnt")
        if namespace in seen:
            continue
        with contextlib.suppress(OSError):
            for line in pathlib.Path(f"/proc/{process}/mountinfo").read_bytes().split(b"\n"):
                for path in line.split(b" ")[3:5]:
                    seen.add(namespace)
                    yield re.sub(rb"\\([0-7]{3})", lambda found: bytes([int(found[1], 8)]), path)


def _is_locked(file: pathlib.Path) -> bool:
    """With flock, as a server locks its drives, or as QEMU locks an image."""
    with contextlib.suppress(OSError):
        if not stat.S_ISREG(file.lstat().st_mode):
            return False
        with open(file, "rb", buffering=0) as opened:
            try:
                fcntl.flock(opened, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                return True
            wanted = struct.pack("hhqqi4x", fcntl.F_WRLCK, os.SEEK_SET, QEMU_LOCKS.start, len(QEMU_LOCKS), 0)
            return bool(struct.unpack_from("h", fcntl.fcntl(opened, fcntl.F_GETLK, wanted))[0] != fcntl.F_UNLCK)
    return False


def _remove_tree(path: pathlib.Path, used: set[pathlib.Path], top: bool) -> bool:
    if path in used:
        return False
    try:
        if not stat.S_ISDIR(path.lstat().st_mode):
            path.unlink()
            return True
        entries = [entry for entry in path.iterdir() if not (top and entry.name == LOCK)]
        if any(_is_locked(entry) for entry in entries if entry not in used):
            return False
        if not all([_remove_tree(entry, used, False) for entry in entries]):
            return False
        (path / LOCK).unlink(missing_ok=True)  # last, so that the removal is taken up again
        path.rmdir()
    except OSError as error:
        return isinstance(error, FileNotFoundError)
    return True


def remove(folder: pathlib.Path) -> None:
    """Leaves what others use, by the rules of the server's remove_unused_in(): mounts, files behind loop devices, and
    folders with a locked file."""
    used = set()
    with contextlib.suppress(OSError):
        for path in _kernel_paths():
            _, name, rest = (os.fsdecode(path) + "/").partition(f"/{folder.name}/")
            if name:
                used.add(folder / rest.lstrip("/"))
    _remove_tree(folder, used, True)


def _remove_if_abandoned(folder: pathlib.Path) -> None:
    # A server that is about to use the folder takes this lock too, and then deletes the lock file.
    turn = os.open(folder, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
    try:
        try:
            fcntl.flock(turn, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return
        except OSError:
            pass  # NFS locks no folders
        with open(folder / LOCK, "r+b") as lock:
            mark = _mark(folder)
            if lock.read(len(mark) + 1) in (mark, b""):  # earlier releases left it empty
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                remove(folder)
    finally:
        os.close(turn)


def remove_abandoned() -> None:
    for folder in pathlib.Path(tempfile.gettempdir()).glob(PREFIX + "*"):
        with contextlib.suppress(OSError):
            if folder.stat().st_uid == os.geteuid() and (folder / LOCK).exists():
                _remove_if_abandoned(folder)


@contextlib.contextmanager
def scratch_folder() -> Iterator[tuple[pathlib.Path, int]]:
    """The folder, and the descriptor of its lock, which another process may hold too."""
    remove_abandoned()
    folder = pathlib.Path(tempfile.mkdtemp(prefix=PREFIX))
    try:
        with open(folder / "lock", "wb") as lock:
            lock.write(_mark(folder))
            lock.flush()
            # It gets its name only when it is locked. On a filesystem without locks it never does.
            with contextlib.suppress(OSError):
                fcntl.flock(lock, fcntl.LOCK_EX)
                os.rename(folder / "lock", folder / LOCK)
            yield folder, lock.fileno()
    finally:
        remove(folder)
