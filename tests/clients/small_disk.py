"""A small disk of a test's own: a filesystem mounted in a mount namespace, where the test's file runs once more."""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

RUN_UNITTEST = pathlib.Path(__file__).resolve().parents[2] / "tools/run_unittest.py"
INSIDE = "STRATA_SMALL_DISK"
# First in every mount namespace of a test: one that kept the mounts of other tests' devices would keep the
# devices in use.
FORGET = """awk '$1 ~ "^/dev/(loop|nbd|ublkb)" {print $2}' /proc/self/mounts | xargs -r umount -l; """
MOUNTS = {
    "tmpfs": 'mount -t tmpfs -o size={size} tmpfs "$1"',
    "ext4": 'truncate -s {size} "$1.ext4" && mkfs.ext4 -q -m 0 "$1.ext4" && mount -o loop "$1.ext4" "$1"',
    "xfs": 'truncate -s {size} "$1.xfs" && mkfs.xfs -q -f "$1.xfs" && mount -o loop "$1.xfs" "$1"',
}


def mounted():
    """The folder that the disk is mounted on; None outside."""
    return pathlib.Path(os.environ[INSIDE]) if INSIDE in os.environ else None


def run_on(kind, size, file, *arguments):
    """Runs the file with that disk mounted, and gives its exit status. It ends with the namespace. Says so where
    nothing may be mounted."""
    base = tempfile.mkdtemp(prefix="strata-disk-")
    folder = os.path.join(base, "disk")
    os.mkdir(folder)
    mount = FORGET + MOUNTS[kind].format(size=size)
    runner = [RUN_UNITTEST] if str(file).endswith("_test.py") else []
    try:
        tried = subprocess.run(["unshare", "-m", "sh", "-c", mount, "sh", folder], capture_output=True, text=True)
        if tried.returncode != 0:
            print(f"SKIPPED: {kind} cannot be mounted here: {tried.stderr.strip()}\nOK (skipped=1)", file=sys.stderr)
            return 0
        return subprocess.run(["unshare", "-m", "sh", "-c", mount + ' && shift && exec "$@"', "sh", folder,
                               sys.executable, *runner, file, *arguments],
                              env={**os.environ, INSIDE: folder}).returncode
    finally:
        shutil.rmtree(base, ignore_errors=True)


class Others:
    """Another program on the disk: it takes space and gives it back."""

    def __init__(self, folder):
        self.path = pathlib.Path(folder) / "others"

    def fill(self, leave=0):
        """Takes all that is free but for about that many bytes."""
        with open(self.path, "ab") as file:
            size, piece = os.fstat(file.fileno()).st_size, 64 << 20
            while piece >= 4096:
                disk = os.statvfs(self.path.parent)
                if leave and disk.f_bavail * disk.f_frsize < leave + piece:
                    piece //= 2
                    continue
                try:
                    os.posix_fallocate(file.fileno(), size, piece)
                    size += piece
                except OSError:
                    piece //= 2

    def free(self):
        self.path.unlink(missing_ok=True)
