"""A start with `--accept-loss` that has no majority records nothing, so it must cost nothing."""

import unittest

from drive_rig import DriveRig


class FourCopiesOnFiveDrives(unittest.TestCase):
    def setUp(self):
        """Drive b misses the writes. A fifth of them do not belong on a."""
        self.rig = DriveRig(self, "abcde", 4)
        self.assertTrue(self.rig.start("acde"), self.rig.refusal)
        self.keys = self.rig.put("key", 100)
        self.assertEqual(len(self.keys), 100)

    def start(self, drives, lost=""):
        return self.rig.start(drives, *self.rig.accept_loss(lost))

    def test_every_object_is_there_when_the_drives_come_back_after_all(self):
        self.start("ab", lost="de")
        self.assertTrue(self.start("abcde"), self.rig.refusal)
        self.assertEqual(self.rig.reads(self.keys), {200})

    def test_the_refusal_names_the_missing_drive_and_with_that_nothing_is_lost(self):
        self.assertFalse(self.start("ab", lost="de"))
        self.assertIn(f"{self.rig.path('b')} is behind", self.rig.refusal)
        self.assertIn(self.rig.id_of("c"), self.rig.refusal)
        self.assertTrue(self.start("abc", lost="de"), self.rig.refusal)
        self.assertEqual(self.rig.reads(self.keys), {200})

    def test_a_start_without_the_drive_that_is_behind_costs_nothing(self):
        if self.start("a", lost="de"):  # refused if the accounts do not belong on a
            self.assertEqual(self.rig.reads(self.keys) - {200}, {503})
        self.assertTrue(self.start("abcde"), self.rig.refusal)
        self.assertEqual(self.rig.reads(self.keys), {200})

    def test_the_missing_drive_can_be_given_up_too(self):
        self.assertFalse(self.start("ab", lost="de"))
        self.assertTrue(self.start("ab", lost="cde"), self.rig.refusal)
        self.assertEqual(self.rig.reads(self.keys), {200, 404})

    def test_two_drives_that_are_level_serve_reads(self):
        self.assertTrue(self.start("abcde"), self.rig.refusal)
        self.assertTrue(self.start("ab", lost="de"), self.rig.refusal)
        self.assertEqual(self.rig.reads(self.keys), {200})


if __name__ == "__main__":
    unittest.main(verbosity=2)
