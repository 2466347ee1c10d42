"""--accept-loss costs only what the named drives had, and a start that fails afterwards says that it stands."""

import unittest

from drive_rig import DriveRig


class OlderCopyBesideAnAbsentDrive(unittest.TestCase):
    def setUp(self):
        """Only b has some objects, and its log does not name them, since it got them by a refill."""
        self.rig = rig = DriveRig(self, "abc", 2)
        self.old_keys = rig.put("old", 40)
        rig.server.stop()
        rig.back_up("a")
        self.assertTrue(rig.start("abc"), rig.refusal)
        self.keys = rig.put("key", 40)
        rig.server.stop()
        rig.lose_index("b")
        self.assertTrue(rig.start("abc"), rig.refusal)
        rig.settle()
        rig.server.stop()
        rig.restore("a")
        rig.unplug("b")

    def test_neither_is_given_up_alone(self):
        rig = self.rig
        for named, other in ("ab", "ba"):
            self.assertFalse(rig.start("ac", "--accept-loss", rig.id_of(named)))
            self.assertRegex(rig.refusal, f"--accept-loss .*{rig.id_of(other)}")
            self.assertNotIn("drive.lost", rig.server.log())
        self.assertTrue(rig.start("abc"), rig.refusal)
        rig.settle()
        self.assertEqual(rig.reads(self.keys), {200})

    def test_with_both_given_up_the_absent_one_stays_untouched(self):
        rig = self.rig
        self.assertFalse(rig.start("ac", "--accept-loss", rig.id_of("a"), "--accept-loss", rig.id_of("b"),
                                   "--tls-cert", "missing.pem", "--tls-key", "missing.pem"))
        self.assertIn("drive.lost", rig.server.log())
        self.assertNotIn("is being filled", rig.server.log())
        before = {file.name: file.read_bytes() for file in (rig.folder("b") / "index").iterdir()}
        self.assertTrue(rig.start("abc"), rig.refusal)
        self.assertEqual(rig.reads(self.old_keys), {200})
        self.assertIn("it has left the cluster", rig.server.log())
        self.assertEqual({file.name: file.read_bytes() for file in (rig.folder("b") / "index").iterdir()}, before)


class IncompleteDrives(unittest.TestCase):
    def test_one_that_was_rejoining_keeps_what_it_shared_with_the_lost_drive(self):
        rig = DriveRig(self, "abc", 3)
        deleted = rig.put("deleted")
        self.assertTrue(rig.start("bc"), rig.refusal)
        keys = rig.put("key")
        self.assertEqual(set(rig.statuses("DELETE", deleted).values()), {204})
        rig.server.run_verb("worker", "pause", "resync")
        rig.pull("b")
        rig.plug("b")
        rig.command("return", rig.path("b"))  # unless the server was quicker
        self.assertEqual([one["path"] for one in rig.drives() if one["joining"]], [str(rig.path("b"))])
        self.assertTrue(rig.start("ab", *rig.accept_loss("c")), rig.refusal)
        rig.settle()
        self.assertEqual((rig.reads(keys), rig.reads(deleted)), ({200}, {404}))

    def test_a_named_copy_overwrites_nothing_on_a_drive_that_was_rejoining(self):
        rig = DriveRig(self, "abc", 2)
        rig.server.stop()
        rig.back_up("a")
        self.assertTrue(rig.start("abc"), rig.refusal)
        keys = rig.put("key", 40)
        rig.server.run_verb("worker", "pause", "resync")
        rig.pull("b")
        rig.plug("b")
        rig.command("return", rig.path("b"))
        rig.server.stop()
        rig.restore("a")
        self.assertFalse(rig.start("abc"))
        self.assertFalse(rig.start("ab", *rig.accept_loss("c")), "the copy is not named")
        self.assertTrue(rig.start("abc", *rig.accept_loss("a")), rig.refusal)
        rig.settle()
        self.assertEqual(rig.reads(keys), {200})

    def test_an_id_that_names_no_drive_is_logged(self):
        rig = DriveRig(self, "a", 1)
        self.assertTrue(rig.start("a", "--accept-loss", "0" * 32), rig.refusal)
        self.assertIn("drive.loss_ignored", rig.server.log())


if __name__ == "__main__":
    unittest.main(verbosity=2)
