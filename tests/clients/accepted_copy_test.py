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
            self.assertIn(f"add `--accept-loss {rig.id_of(other)}`", rig.refusal)
            self.assertNotIn("drive.loss_stands", rig.server.log())
        self.assertTrue(rig.start("abc"), rig.refusal)
        rig.settle()
        self.assertEqual(rig.reads(self.keys), {200})

    def test_with_both_given_up_the_absent_one_stays_untouched(self):
        rig = self.rig
        self.assertFalse(rig.start("ac", "--accept-loss", rig.id_of("a"), "--accept-loss", rig.id_of("b"),
                                   "--tls-cert", "missing.pem", "--tls-key", "missing.pem"))
        self.assertIn("drive.loss_stands", rig.server.log())
        self.assertNotIn("is being filled", rig.server.log())
        before = {file.name: file.read_bytes() for file in (rig.folder("b") / "index").iterdir()}
        self.assertTrue(rig.start("abc"), rig.refusal)
        self.assertEqual(rig.reads(self.old_keys), {200})
        self.assertIn("it has left the cluster", rig.server.log())
        self.assertEqual({file.name: file.read_bytes() for file in (rig.folder("b") / "index").iterdir()}, before)


if __name__ == "__main__":
    unittest.main(verbosity=2)
