"""Temporary folders that do not pile up: each is locked while it is in use, and a new one removes the abandoned."""

import contextlib
import fcntl
import os
import pathlib
import shutil
import tempfile
from collections.abc import Iterator

PREFIX = "strata-"
# Only a folder with this file is ever taken for abandoned.
LOCK = "remove-when-unlocked"


def _mark(folder: pathlib.Path) -> bytes:
    """The lock file's content. It fits neither a copy of the folder nor one of `strata serve --temporary`."""
    return os.fsencode(folder.resolve()) + b"\n"


def remove_abandoned() -> None:
    for folder in pathlib.Path(tempfile.gettempdir()).glob(PREFIX + "*"):
        with contextlib.suppress(OSError):
            if folder.is_symlink() or folder.stat().st_uid != os.geteuid():
                continue
            with open(folder / LOCK, "r+b") as lock:
                mark = _mark(folder)
                if lock.read(len(mark) + 1) not in (mark, b""):  # earlier releases left it empty
                    continue
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                shutil.rmtree(folder, ignore_errors=True)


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
        shutil.rmtree(folder, ignore_errors=True)
