"""A data folder that a released program left in the middle of a move, or with a stale drive, opens whole, and its
drives get what they lack. released_moves.py makes the folders."""

import json
import shutil
import subprocess
import unittest

from released_data import ARCHIVES, Writer
from released_data_test import RELEASES, WrittenData
from released_moves import DATA, drives, replace_in_list, wait_until_only
from strata_server import StrataServer

# These wrote the same member lists and marks as e9414eb8.
WITHOUT_ARCHIVES = ("0967678", "863bbd8", "bbaf77fc")


class Folders:
    commit = None

    def unpack(self, name):
        self.server = StrataServer(arguments=["--multipart-expiry", "off"])
        self.addCleanup(self.server.__exit__)
        subprocess.run(["tar", "-C", self.server.folder, "-xJf", ARCHIVES / f"{self.commit}-{name}.tar.xz"], check=True,
                       timeout=120)
        replace_in_list(self.server, DATA, self.server.data)
        self.written = json.loads((self.server.folder / "written.json").read_text())

    def plug_in(self):
        shutil.rmtree(self.server.data / "drive2", ignore_errors=True)
        (self.server.data / "unplugged").rename(self.server.data / "drive2")

    def read_all(self):
        """Without `strata verify`, which fails while a drive is missing."""
        s3 = self.server.boto3()
        for bucket, keys in self.written["buckets"].items():
            self.check_bucket(s3, bucket, keys)

    def finish_move(self, members):
        self.server.start()
        self.assertTrue(any(drive["leaving"] or drive["joining"] for drive in drives(self.server).values()))
        self.read_all()
        Writer(self.server, self.written).change_objects("today")
        self.server.run_verb("worker", "resume", "resync")
        wait_until_only(self.server, members)
        self.check_objects()

    def check_without(self, others):
        """Reads go to any copy. With two of three copies given up, they show what the filled drive has."""
        lost = [word for other in others for word in ("--accept-loss", drives(self.server)[other]["id"])]
        self.server.kill()
        for other in others:
            shutil.rmtree(self.server.data / other)
        self.server.arguments += lost
        self.server.start()
        self.read_all()

    def test_a_replace_of_a_missing_drive_is_finished(self):
        self.unpack("replace")
        self.finish_move(["drive1", "drive3", "drive4"])
        self.check_without(["drive1", "drive3"])

    def test_a_replace_is_finished_when_the_missing_drive_is_back(self):
        self.unpack("replace")
        self.plug_in()
        self.finish_move(["drive1", "drive3", "drive4"])
        self.check_without(["drive1", "drive3"])

    def test_an_add_is_finished(self):
        self.unpack("add")
        self.finish_move(["drive1", "drive2", "drive3", "drive4"])
        self.check_without(["drive1", "drive2"])

    def test_a_drain_is_finished(self):
        self.unpack("drain")
        self.finish_move(["drive2", "drive3", "drive4"])
        self.check_without(["drive2", "drive3"])

    def test_a_stale_drive_catches_up(self):
        self.unpack("stale")
        self.plug_in()
        self.server.start()
        self.read_all()
        wait_until_only(self.server, ["drive1", "drive2", "drive3"])
        self.check_objects()
        self.check_without(["drive1", "drive3"])


for commit in (release["commit"] for release in RELEASES if release["commit"] not in WITHOUT_ARCHIVES):
    globals()[f"Of_{commit}"] = type(f"Of_{commit}", (Folders, WrittenData), {"commit": commit})


if __name__ == "__main__":
    unittest.main(verbosity=2)
