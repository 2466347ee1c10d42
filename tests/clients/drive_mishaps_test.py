"""What an operator sees when starts get different drives: older copies, restored backups, half of the drives, and
empty mount points."""

import shutil
import unittest

from drive_rig import DriveRig
from strata_server import StrataServer, wait_for


class TwoHistories(unittest.TestCase):
    def setUp(self):
        """A backup is restored while c is unplugged."""
        self.rig = rig = DriveRig(self, "abc", 3)
        rig.server.stop()
        rig.back_up("ab")
        self.assertTrue(rig.start("abc"))
        self.abandoned = rig.put("abandoned")
        rig.server.stop()
        rig.restore("ab")
        self.assertTrue(rig.start("ab"))
        self.new = rig.put("new")

    def test_a_start_is_refused_until_one_side_is_given_up(self):
        rig = self.rig
        rig.server.stop()
        before = [rig.content_of(drive) for drive in "abc"]
        self.assertFalse(rig.start("abc"))
        for words in ("two histories", "--accept-loss", "are lost", rig.id_of("c")):
            self.assertIn(words, rig.refusal)
        self.assertEqual([rig.content_of(drive) for drive in "abc"], before)
        self.assertTrue(rig.start("abc", "--accept-loss", rig.id_of("c")), rig.refusal)
        self.assertTrue(rig.start("abc"), "the word is needed once")
        self.assertEqual((rig.reads(self.new), rig.reads(self.abandoned)), ({200}, {404}))
        self.assertEqual(rig.content_of("c"), before[2])

    def test_the_other_side_can_be_kept(self):
        rig = self.rig
        self.assertTrue(rig.start("abc", "--accept-loss", rig.id_of("a"), "--accept-loss", rig.id_of("b")), rig.refusal)
        self.assertEqual((rig.reads(self.new), rig.reads(self.abandoned)), ({404}, {200}))

    def test_a_running_server_leaves_the_drive_alone_and_says_why(self):
        rig = self.rig
        rig.unplug("c")
        rig.path("c").mkdir()
        self.assertTrue(rig.start("ab", "--drive", str(rig.path("c"))))
        shutil.rmtree(rig.path("c"))
        rig.plug("c")
        before = rig.content_of("c")
        rig.server.run_verb("worker", "start", "return")
        wait_for(lambda: "changes that the others have not seen" in rig.state_of("c"), 60, "the refusal")
        self.assertFalse(rig.command("return", rig.path("c")))
        self.assertEqual(rig.content_of("c"), before)
        self.assertEqual(rig.reads(self.new), {200})


class OlderCopies(unittest.TestCase):
    def with_older_copy_of_a(self, drives, copies, while_running=False):
        rig = DriveRig(self, drives, copies)
        if not while_running:
            rig.server.stop()
        rig.back_up("a")
        self.assertTrue(while_running or rig.start(drives))
        keys = rig.put("key", 40)
        rig.server.stop()
        rig.restore("a")
        return rig, keys

    def test_one_does_not_count_and_is_refilled(self):
        for while_running in (False, True):
            with self.subTest(while_running=while_running):
                rig, keys = self.with_older_copy_of_a("abc", 2, while_running)
                self.assertFalse(rig.start("ac"))
                self.assertIn(f"({rig.path('a')}): an older copy", rig.refusal)
                self.assertTrue(rig.start("abc"), rig.refusal)
                rig.settle()
                self.assertTrue(rig.start("ac"), rig.refusal)
                self.assertEqual(rig.reads(keys), {200})

    def test_with_one_copy_it_serves_only_on_the_operators_word(self):
        rig, keys = self.with_older_copy_of_a("ab", 1)
        if rig.start("ab"):  # unless a has the accounts
            self.assertNotIn(404, rig.reads(keys))
            rig.refusal = rig.state_of("a")
        self.assertIn(f"--accept-loss {rig.id_of('a')[:12]}", rig.refusal)
        self.assertTrue(rig.start("ab", "--accept-loss", rig.id_of("a")[:12]), rig.refusal)
        self.assertTrue(rig.start("ab"), rig.refusal)
        self.assertEqual(rig.reads(keys), {200, 404})


class HalfOfTheDrives(unittest.TestCase):
    def test_one_of_two_is_replaced(self):
        rig = DriveRig(self, "ab", 2)
        keys, missing = rig.put("old"), rig.id_of("b")
        self.assertTrue(rig.start("a"))
        self.assertEqual((rig.reads(keys), rig.put("refused")), ({200}, []))
        self.assertTrue(rig.command("replace", missing, rig.path("c")), rig.refusal)
        rig.settle()
        keys += rig.put("new")
        self.assertTrue(rig.start("bc"), rig.refusal)
        self.assertEqual((len(keys), rig.reads(keys)), (24, {200}))
        self.assertIn("has left", rig.state_of("b"))

    def test_a_start_refills_one_of_two(self):
        rig = DriveRig(self, "ab", 2)
        keys = rig.put("old")
        rig.server.stop()
        rig.lose_index("b")
        self.assertTrue(rig.start("ab"))
        rig.settle()
        keys += rig.put("new")
        self.assertTrue(rig.start("b"))
        self.assertEqual((len(keys), rig.reads(keys)), (24, {200}))

    def test_two_of_four_change_nothing_now_or_later(self):
        rig = DriveRig(self, "abcd", 4)
        keys = rig.put("old")
        self.assertTrue(rig.start("ab"))
        self.assertEqual(rig.reads(keys), {200})
        missing = rig.id_of("c")
        for words in (("replace", missing, rig.path("e")), ("add", rig.path("e")), ("accept-loss", missing)):
            self.assertFalse(rig.command(*words))
            self.assertIn("--accept-loss", rig.refusal)
        self.assertFalse(rig.path("e").exists())
        self.assertTrue(rig.start("abcd"))
        self.assertEqual([one["state"] for one in rig.drives()], ["in service"] * 4)


class MountPoints(unittest.TestCase):
    def setUp(self):
        self.server = StrataServer()
        self.addCleanup(self.server.__exit__)
        self.disk = self.server.folder / "disk"

    def use_and_unmount(self, drive):
        self.disk.mkdir()
        self.server.arguments = ["--drive", str(drive)]
        self.server.start()
        self.server.stop()
        self.disk.rename(self.server.folder / "unmounted")
        self.disk.mkdir()

    def expect_refusal(self):
        self.assertRaisesRegex(RuntimeError, "mount them.*truncate -s 0 .*drives.used", self.server.start)
        self.assertEqual(list(self.disk.iterdir()), [])

    def test_one_that_was_the_drive_becomes_a_store_only_on_the_operators_word(self):
        self.use_and_unmount(self.disk)
        self.expect_refusal()
        (self.server.data / "drives.used").write_text("")
        self.server.start()

    def test_one_that_held_the_drive_is_not_written_to(self):
        self.use_and_unmount(self.disk / "strata")
        self.expect_refusal()
        (self.server.data / "drives.used").unlink()  # as older programs leave the data folder
        self.expect_refusal()
        (self.server.folder / "unmounted").replace(self.disk)
        self.server.start()

    def test_other_drives_become_a_new_store(self):
        self.use_and_unmount(self.disk)
        (self.server.folder / "other").mkdir()
        self.server.arguments = ["--drive", str(self.server.folder / "other")]
        self.server.start()
        self.assertIn("all drives are new", self.server.run_verb("status").stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
