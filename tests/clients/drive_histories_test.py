"""Replays a sample of the histories of tests/protocol against the real server. It must accept and refuse what the
model does, and serve what the model says. STRATA_TEST_REPLAYS=N takes N of each kind."""

import os
import pathlib
import signal
import subprocess
import unittest

from drive_rig import DriveRig
from seeds import seed_from
from strata_server import BINARY

BUILD = pathlib.Path(BINARY).resolve().parent
SAMPLES = os.environ.get("STRATA_TEST_REPLAYS", "1")


class Replay:
    def __init__(self, test, drives, copies):
        self.test, self.spare = test, chr(ord("a") + drives)
        self.is_mirror = drives == copies  # then all keys have the same drives, as a write of the model has
        self.may_have_lost = self.is_down = False
        self.written = {}
        self.rig = rig = DriveRig(test, "abcde"[:drives], copies)
        self.slots = {"abcde"[n]: drive["slot"] for n, drive in enumerate(rig.drives())}
        self.counter = rig.server.folder / "kill"
        rig.server.run_verb("worker", "pause", "resync")
        # The model begins with a server that runs, so the first one needs the library too.
        rig.server.environment.update(LD_PRELOAD=str(BUILD / "kill_at_identity.so"), KILL_AT_IDENTITY=str(self.counter),
                                      ASAN_OPTIONS="verify_asan_link_order=0:" + os.environ.get("ASAN_OPTIONS", ""))
        rig.server.kill()
        test.assertTrue(rig.start("abcde"[:drives]), rig.refusal)

    def name_of(self, drive):
        listed = [one["id"] for one in self.rig.drives()]
        return self.rig.id_of(drive) if self.rig.id_of(drive) in listed else self.slots[drive]

    def start(self, drives, named=""):
        return self.rig.start(drives, *self.rig.accept_loss(named))

    def write(self, name):
        self.written[name] = self.rig.put(name)
        return bool(self.written[name]) if self.is_mirror else None

    def bring_back(self, drive):
        was_away = self.rig.folder(drive) != self.rig.path(drive)
        self.rig.plug(drive)
        done = self.rig.command("return", self.rig.path(drive))
        if was_away and not done:
            self.rig.unplug(drive)
        return done

    def resync(self):
        self.rig.settle()
        self.rig.server.run_verb("worker", "pause", "resync", check=False)
        self.is_mirror = self.is_mirror and sum(bool(one["id"]) for one in self.rig.drives()) == self.rig.copies

    def check_reads(self, served):
        # After a restore or a loss only the model knows what is left, and it has two keys.
        if self.may_have_lost and not self.is_mirror:
            return
        for name, keys in self.written.items():
            if keys and (name in served or not self.may_have_lost):
                self.test.assertEqual(self.rig.reads(keys), {200}, name)

    def carry_out(self, action, drives):
        """Whether the program did it; None where that says nothing."""
        rig = self.rig
        self.may_have_lost = self.may_have_lost or action == "restore" or "/" in drives
        if action == "add":
            self.is_mirror = False
        every = [one for one in "abcdef" if rig.folder(one).exists()]
        actions = {
            "start": lambda: self.start(*drives.split("/")),
            "stop": lambda: rig.server.stop() == 0,
            "kill": lambda: rig.server.kill() if rig.is_running() else None,
            "write": lambda: self.write(drives),
            "receipt": lambda: None,  # each key of a write is the receipt of the one before
            "outage": lambda: rig.pull(drives),
            "return": lambda: self.bring_back(drives),
            "resync": self.resync,
            "add": lambda: rig.command("add", rig.path(self.spare)),
            "replace": lambda: rig.command("replace", self.name_of(drives), rig.path(self.spare)),
            "drain": lambda: rig.command("drain", self.name_of(drives)),
            "accept-loss": lambda: rig.command("accept-loss", self.name_of(drives)),
            "lose-index": lambda: rig.lose_index(drives),
            "backup": lambda: rig.back_up(every),
            "restore": lambda: rig.restore(drives),
            "serves": lambda: self.check_reads(drives),
        }
        return actions[action]()

    def follow(self, line):
        action, drives, outcome, *identities = line.split()
        if self.is_down and action not in ("start", "lose-index", "backup", "restore"):
            return
        self.is_down = self.is_down and action != "start"
        self.counter.write_text("x" * (int(identities[0]) + 1) if identities else "")
        done = self.carry_out(action, drives)
        # With one copy, the store starts without the drive that has the accounts, but the server does not.
        if action == "start" and not done and "the accounts" in self.rig.refusal:
            self.is_down = True
        elif outcome == "killed":
            self.test.assertEqual(self.rig.server.process.wait(60), -signal.SIGKILL, line)
        elif done is not None:
            self.test.assertEqual(done, outcome == "done", f"{line}: {self.rig.refusal}")


class Histories(unittest.TestCase):
    def setUp(self):
        if not (BUILD / "protocol_histories").exists():
            self.skipTest("the model is built with the tests, beside the program")

    def test_a_start_that_is_killed_before_its_union_leaves_that_to_the_next(self):
        replay = Replay(self, 3, 3)
        for line in ("stop - done", "backup - done", "start ab done", "write a done", "outage b done", "return b done",
                     "stop - done", "restore a done", "start abc/a killed 3", "start abc done", "serves a done"):
            replay.follow(line)

    def test_a_drive_that_has_missed_a_refill_counts_only_when_it_is_filled_too(self):
        replay = Replay(self, 4, 4)
        for line in ("stop - done", "start ab done", "return c done", "resync - done", "stop - done", "start acd done",
                     "write a refused", "resync - done", "write a done", "kill - done", "start abcd done",
                     "serves a done"):
            replay.follow(line)

    def test_the_program_does_what_the_model_does(self):
        printed = subprocess.run([BUILD / "protocol_histories", SAMPLES, str(seed_from())], capture_output=True,
                                 text=True, check=True, timeout=600).stdout
        histories = printed.strip().split("\n\n")
        self.assertGreaterEqual(len(histories), 12)
        for history in histories:
            first, *events = history.splitlines()
            with self.subTest("; ".join([first, *events])):
                replay = Replay(self, *map(int, first.split()[1:]))
                for line in events:
                    replay.follow(line)
            self.doCleanups()


if __name__ == "__main__":
    unittest.main(verbosity=2)
