"""Saved states on a disk without a free block."""

import os
import sys
import unittest

import small_disk
from state_rig import StateCase
from strata_server import StrataServer


class FullDisk(StateCase):
    def test_a_failed_save_keeps_the_state_and_a_restore_works(self):
        self.server = StrataServer(arguments=["--testing", "--replicas", "1", "--buckets", "photos"])
        self.server.data = small_disk.mounted() / "data"
        self.s3 = self.enterContext(self.server).boto3()
        self.put("saved")
        self.save()
        self.put("later", os.urandom(2_000_000))
        others = small_disk.Others(small_disk.mounted())
        self.addCleanup(others.free)
        others.fill()
        self.assertIn("No space", self.refusal("save", "one"))
        others.fill()
        self.restore()
        self.assertEqual(self.objects(), {"saved": b"v"})


if __name__ == "__main__":
    if small_disk.mounted():
        unittest.main()
    sys.exit(small_disk.run_on("tmpfs", "200m", __file__))
