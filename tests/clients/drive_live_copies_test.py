"""A drive is copied while the server runs, and the copy is put back after a kill."""

import re
import shutil
import subprocess
import unittest

from drive_rig import DriveRig
from strata_server import BINARY, wait_for


class LiveCopies(unittest.TestCase):
    def inspect_backup(self, rig, drive, *options):
        command = [BINARY, "inspect", rig.server.folder / "backup" / drive, *options]
        return subprocess.run(command, capture_output=True, text=True, timeout=60).stdout

    def inspect(self, rig, drive, *options):
        rig.back_up(drive)
        shown = self.inspect_backup(rig, drive, *options)
        shutil.rmtree(rig.server.folder / "backup" / drive)
        return shown

    def has_receipt(self, rig, drive, key):
        """Whether its log says that the key's write has ended. The server also makes changes of its own."""
        log = self.inspect(rig, drive, "--table", "log", "--limit", "1000")
        write = [entry for entry in log.split("log entry") if f"x00{key}" in entry][-1]
        return max(map(int, re.findall(r"agreed +(\d+)", log))) >= int(re.search(r"sequence +(\d+)", write)[1])

    def test_the_last_write_of_an_idle_server_is_not_undone(self):
        rig = DriveRig(self, "abc", 3)
        self.assertTrue(rig.start("ab"))
        rig.back_up("a")
        keys = rig.put("key", 1)
        wait_for(lambda: self.has_receipt(rig, "b", keys[0]), 60, "the write's receipt")
        rig.server.kill()
        rig.restore("a")
        self.assertTrue(rig.start("ac"), rig.refusal)
        self.assertFalse(rig.command("return", rig.path("b")))
        self.assertFalse(rig.start("abc"))
        self.assertIn("two histories", rig.refusal)
        self.assertTrue(rig.start("abc", "--accept-loss", rig.id_of("a"), "--accept-loss", rig.id_of("c")), rig.refusal)
        self.assertEqual(rig.reads(keys), {200})

    def test_with_more_drives_than_copies_the_start_waits_for_the_missing_one(self):
        rig = DriveRig(self, "abc", 2)
        rig.back_up("a")
        copied = int(re.search(r"position\W+(\d+)", self.inspect_backup(rig, "a"))[1])
        keys = rig.put("key", 40)

        def has_later_receipt():
            log = self.inspect(rig, "c", "--table", "log", "--limit", "1000")
            return any(int(sequence) > copied for sequence in re.findall(rig.id_of("a") + r" has (\d+)", log))
        wait_for(has_later_receipt, 60, "a receipt")
        rig.server.kill()
        rig.restore("a")
        self.assertFalse(rig.start("ac"))
        for words in (f"{rig.path('a')} is an older copy", "--accept-loss", rig.id_of("b")):
            self.assertIn(words, rig.refusal)
        self.assertTrue(rig.start("abc"), rig.refusal)
        self.assertEqual(rig.reads(keys), {200})


if __name__ == "__main__":
    unittest.main(verbosity=2)
