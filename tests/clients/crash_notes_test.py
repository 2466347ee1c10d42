"""What `strata crash-test` says besides its verdict."""

import sys
import unittest

from crash_passes_test import Mounting, commands

PROBE = """
import mmap
with open("log", "r+b") as log:
    try:
        mmap.mmap(log.fileno(), 0, flags=0x80003)  # MAP_SHARED_VALIDATE | MAP_SYNC
    except OSError:
        log.write(b"b")
"""


class Notes(Mounting):
    def test_a_probe_for_persistent_memory_is_no_unseen_write(self):
        report = self.report("--fs", "ext4", "--size", "32M", "--passes", "syscalls", "--states", "2", *commands(
            f"{sys.executable} -c '{PROBE}'", check="test -s log", setup="echo a > log"))
        self.assertEqual(report.get("unseen", []), [])


if __name__ == "__main__":
    unittest.main()
