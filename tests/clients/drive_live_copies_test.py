"""A drive is copied while the server runs, and the copy is put back after a kill."""

import re
import shutil
import subprocess
import unittest

from drive_rig import DriveRig
from strata_server import BINARY, wait_for


class LiveCopies(unittest.TestCase):
    def count_log_entries(self, rig, drive):
        rig.back_up(drive)
        copy = rig.server.folder / "backup" / drive
        shown = subprocess.run([BINARY, "inspect", copy], capture_output=True, text=True, timeout=60).stdout
        shutil.rmtree(copy)
        return int(re.search(r"log.records\W+(\d+)", shown)[1])

    def test_the_last_write_of_an_idle_server_is_not_undone(self):
        rig = DriveRig(self, "abc", 3)
        self.assertTrue(rig.start("ab"))
        rig.back_up("a")
        before = self.count_log_entries(rig, "b")
        keys = rig.put("key", 1)
        wait_for(lambda: self.count_log_entries(rig, "b") >= before + 2, 60, "the write's receipt")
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
        keys = rig.put("key", 80)
        rig.server.kill()
        rig.restore("a")
        self.assertFalse(rig.start("ac"))
        for words in (f"{rig.path('a')} is an older copy", "--accept-loss", rig.id_of("b")):
            self.assertIn(words, rig.refusal)
        self.assertTrue(rig.start("abc"), rig.refusal)
        self.assertEqual(rig.reads(keys), {200})


if __name__ == "__main__":
    unittest.main(verbosity=2)
