"""`strata crash-test` changes no file outside its folders, leaves no process, and adds no sync to the workload's."""

import os
import pathlib
import signal
import struct
import subprocess
import sys
import unittest

from crash_command_test import Runs
from crash_passes_test import SAFE, Mounting, commands
from strata_server import BINARY, wait_for

NONE = 0xffffffff


def crc32c(data, before):
    crc = before ^ NONE
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82f63b78 if crc & 1 else 0)
    return crc ^ NONE


def recording_of(*entries):
    """The entries are pairs of a kind and its data, as in docs/internals/recording-format.md."""
    out, checksum = b"strata-record-3\n", 0
    for kind, data in entries:
        entry = struct.pack("<II", kind, len(data)) + data
        checksum = crc32c(entry, checksum)
        out += struct.pack("<I", checksum) + entry
    return out


def event(effect, text, inode=NONE, to=(NONE, 0)):
    return 4, struct.pack("<BB7I3Q", effect, 0, inode, NONE, text, NONE, 0, *to, 0, 0, 0)


class Replay(Runs):
    def test_an_untraced_change_of_no_file(self):
        recording = self.folder / "recording"
        recording.write_bytes(recording_of(
            (1, struct.pack("<I", 4096)), (2, b"a"), (2, b"unseen"), (3, struct.pack("<3I", 0o40755, 0, 0)),
            (3, struct.pack("<3I", 0o100644, 0, 0)), (5, b""), event(11, 0), event(10, 1), event(4, 0, 1, (0, 0)),
            (7, b"")))
        report = self.report("--replay", recording, "--check", '[ -z "$CRASH_LAST_MARK" ] || [ -e $CRASH_DIR/a ]')
        self.assertEqual((report["passed"], report["failure"]["last_mark"]), (False, "a"))


class AsRoot(Mounting):
    def mount_tmpfs(self, folder):
        folder.mkdir(exist_ok=True)
        subprocess.run(["mount", "-t", "tmpfs", "none", folder], check=True)
        self.addCleanup(subprocess.run, ["umount", "--recursive", folder], check=True)

    def test_a_file_that_is_mounted_over_one_with_the_same_number_is_not_written(self):
        other = self.folder / "other"
        for folder in self.temporary, other:
            self.mount_tmpfs(folder)
        for number in range(200):
            (other / str(number)).write_text("mine")
        twin = f"$(find {other} -type f -inum $(stat -c %i db) | grep .)"
        report = self.report("--passes", "posix", "--states", 3, *commands(
            SAFE, f"echo 2 >> db && twin={twin} && mount --bind $twin db", "echo 1 > db"))
        self.assertTrue(report["passed"], report["text"])
        self.assertEqual({file.read_text() for file in other.iterdir()}, {"mine"})

    def test_the_processes_of_a_killed_worker_are_ended_but_no_others(self):
        pid, older = self.folder / "pid", self.folder / "older"
        wrapper = self.folder / "strata"
        wrapper.write_text(f'#!/bin/sh\ntail -f /dev/null >/dev/null 2>&1 & echo $! > {older}\nexec {BINARY} "$@"\n')
        wrapper.chmod(0o755)
        stay = f"setsid tail -f /dev/null & echo $PPID $! > {pid}.new; mv {pid}.new {pid}; wait"
        process = self.start("--passes", "plain", "--size", "32M", *commands(stay), binary=wrapper)
        wait_for(pid.exists, 60, "the workload")
        worker, daemon, bystander = map(int, (pid.read_text() + older.read_text()).split())
        os.kill(worker, signal.SIGKILL)
        self.assertIn("killed by signal 9", process.communicate(timeout=120)[1])
        alive = [one for one in (daemon, bystander) if pathlib.Path(f"/proc/{one}/cwd").is_symlink()]
        for one in alive:
            os.kill(one, signal.SIGKILL)
        self.assertEqual(alive, [bystander])

    def test_a_large_mapping_hides_no_missing_sync_from_the_disk(self):
        write = "import mmap, os; db = os.open('db', os.O_RDWR); os.write(db, b'new'); mmap.mmap(db, 0)"
        report = self.report("--passes", "posix,plain", "--states", 4, "--size", "128M", *commands(
            f'{sys.executable} -S -c "{write}"; echo 1 > $CRASH_MARKS',
            '[ -z "$CRASH_LAST_MARK" ] || [ "$(head -c 3 db)" = new ]', "echo old > db; fallocate -l 65M db"))
        self.assertEqual(report["diagnosis"]["real_filesystem"], "failed", report["text"])


if __name__ == "__main__":
    unittest.main()
