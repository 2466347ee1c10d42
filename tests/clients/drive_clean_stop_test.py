"""A clean stop writes its last receipt after all changes, the server's own too."""

import re
import subprocess
import unittest

from drive_rig import DriveRig
from strata_server import BINARY, wait_for
from watched_server import begin_control, end_control


class CleanStop(unittest.TestCase):
    def position_of(self, rig, drive):
        shown = subprocess.run([BINARY, "inspect", rig.path(drive)], capture_output=True, text=True, timeout=60)
        return int(re.search(r"position\W+(\d+)", shown.stdout)[1])

    def assert_stop_leaves_drives_level(self, rig):
        self.assertEqual(rig.server.stop(), 0)
        self.assertEqual(len({self.position_of(rig, drive) for drive in "abc"}), 1)

    def test_the_drives_are_level_although_it_interrupts_a_garbage_collection(self):
        rig = DriveRig(self, "abc", 2)
        s3 = rig.server.boto3()
        rig.server.create_volume("disk", "1M")
        for number in range(30):  # a step of the pass each
            rig.server.run_verb("snapshot", "create", "disk", "--name", f"snapshot{number}")

        def pause_within_a_pass():
            """The pass holds a claim, which the stop removes."""
            for action in ("resume", "start", "pause"):
                status, told = end_control(
                    begin_control(rig.server, "POST", "/v1/workers/snapshot-gc", {"action": action}))
                self.assertEqual(status, 200, told)
            return s3.list_objects_v2(Bucket="strata-snapshots", Prefix="claims/")["KeyCount"]
        wait_for(pause_within_a_pass, 120, "a pause within a pass")
        self.assert_stop_leaves_drives_level(rig)

    def test_the_drives_are_level_although_the_last_write_was_not_flushed(self):
        rig = DriveRig(self, "abc", 2)
        rig.server.run_verb("worker", "pause", "snapshot-gc")  # its changes would call for a receipt too
        self.assertTrue(rig.start("abc", "--durability", "relaxed"), rig.refusal)
        self.assertEqual(len(rig.put("key", 1)), 1)
        self.assert_stop_leaves_drives_level(rig)


if __name__ == "__main__":
    unittest.main(verbosity=2)
