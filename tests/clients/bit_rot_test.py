"""`volume fsck --read` finds bit rot by the hashes of the last snapshot, and takes nothing else for it."""

import concurrent.futures
import json
import os
import re
import shlex
import unittest

from nbd_leaving_test import READ, TRIM, WRITE, ZERO, Client
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer, wait_for

CHUNK = 512 << 10
BODY = os.urandom(4 * CHUNK)


class BitRot(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        keys = {"AWS_ACCESS_KEY_ID": ACCESS_KEY, "AWS_SECRET_ACCESS_KEY": SECRET_KEY}
        cls.server = cls.enterClassContext(StrataServer(environment=keys))
        cls.verb = cls.server.run_verb

    def request(self, name, *words, **more):
        with Client(self.server, name) as disk:
            return disk.call(*words, **more)

    def make(self, name, *options, to=()):
        """A volume that begins with BODY, and its snapshot NAME-1."""
        self.verb("volume", "create", name, *(options or ["4M"]))
        self.request(name, WRITE, data=BODY)
        self.verb("snapshot", "create", name, "--name", name + "-1", *to)

    def image(self, name):
        return json.loads(self.verb("volume", "show", name, "--json").stdout)["image_path"]

    def flip(self, name, *offsets):
        with open(self.image(name), "r+b") as image:
            for at in offsets:
                os.pwrite(image.fileno(), bytes([os.pread(image.fileno(), 1, at)[0] ^ 4]), at)
            os.fsync(image.fileno())

    def fsck(self, name, rotten=(), clean=None):
        """rotten: the numbers of the chunks that must be found."""
        run = self.verb("volume", "fsck", name, "--read", "--json", check=False)
        report = json.loads(run.stdout)
        found = [(one["offset"] + at) // CHUNK for one in report["differing"] for at in range(0, one["length"], CHUNK)]
        self.assertEqual(found, list(rotten), report)
        self.assertEqual(run.returncode, 0 if clean or not rotten else 1, report)
        return report

    def test_it_is_named_and_the_advice_mends_it(self):
        self.make("db")
        self.assertEqual(self.fsck("db")["not_checked"], [])
        self.flip("db", CHUNK, 3 * CHUNK - 1)
        self.verb("snapshot", "create", "db", "--name", "db-2")
        said = self.fsck("db", [1, 2])["findings"][0]["what"]
        self.assertRegex(said, f"'db'.*'db-2'.*bytes {CHUNK} to {3 * CHUNK - 1}.*skip=1 seek=1 count=2")
        self.verb(*shlex.split(re.search("`strata (.*?)`", said)[1]))
        self.request("db", WRITE, CHUNK, data=self.request("GOOD", READ, CHUNK, 2 * CHUNK))
        self.assertTrue(self.request("db", READ, 0, len(BODY)) == BODY)
        self.fsck("db")

    def test_zeroes_that_became_data_and_data_that_became_a_hole_in_a_huge_volume(self):
        self.make("huge", "1T")
        os.truncate(image := self.image("huge"), 3 * CHUNK)
        os.truncate(image, 1 << 40)
        self.flip("huge", 1000 * CHUNK + 9999, (1 << 40) - 1)
        self.assertEqual(self.fsck("huge", [3, 1000, (1 << 21) - 1])["bytes_compared"], 1 << 40)

    def test_changes_by_clients_are_no_rot_after_a_resize_and_a_kill(self):
        for name, options in (("plain", []), ("secret", ["--encrypted"])):
            self.make(name, str(len(BODY) + 4096), *options)
            self.assertEqual(self.fsck(name)["bytes_compared"], len(BODY) + 4096)
            self.verb("volume", "resize", name, "4M")
            self.request(name, WRITE, 7, data=b"new")
            self.request(name, TRIM, CHUNK, CHUNK)
            self.request(name, ZERO, 2 * CHUNK, 4096)
            self.request(name, WRITE, 7 * CHUNK, data=b"new")
            self.server.kill()
            self.server.start()
            self.assertRegex(self.fsck(name)["not_checked"][0], "^2.* MiB that may have been written")
            self.flip(name, 3 * CHUNK, 6 * CHUNK)
            self.fsck(name, [3, 6])

    def test_a_power_cut_that_undoes_what_the_snapshot_has_is_no_rot(self):
        self.make("cut", "4M", "--layer", "volatile-cache")
        self.verb("volume", "power-cut", "cut")
        self.assertEqual(self.request("cut", READ, 0, 16), bytes(16))
        self.assertEqual(self.fsck("cut")["bytes_compared"], 4 * CHUNK)

    def test_a_snapshot_in_progress_or_killed_forgets_no_write(self):
        self.make("slow")
        self.request("slow", WRITE, data=os.urandom(3 * CHUNK))
        self.flip("slow", 3 * CHUNK)
        self.verb("snapshot", "create", "slow", "--rate", "4K", "--no-wait")
        wait_for((self.server.data / "volumes/slow/changes-2").exists, 30, "the snapshot to begin")
        self.fsck("slow", [3])
        self.server.kill()
        self.server.start()
        self.fsck("slow", [3])

    def test_writes_and_snapshots_during_the_check_are_no_rot(self):
        self.make("busy", "8M")

        def work():
            for _ in range(8):
                for chunk in reversed(range(16)):
                    self.request("busy", WRITE, chunk * CHUNK, data=os.urandom(4096))
                self.verb("snapshot", "create", "busy", "--urgent")

        with concurrent.futures.ThreadPoolExecutor() as pool:
            working = pool.submit(work)
            while not working.done():
                self.fsck("busy")
            working.result()

    def test_a_restored_volume_is_checked_as_far_as_it_is_fetched(self):
        self.make("source")
        self.verb("worker", "pause", "hydration")
        self.verb("snapshot", "restore", "source-1", "half")
        self.request("half", READ, CHUNK, 4096)
        self.assertRegex(self.fsck("half")["not_checked"][0], "^1.5 MiB .* not fetched")
        self.flip("half", CHUNK)
        self.fsck("half", [1])
        self.verb("volume", "create", "rekeyed", "--from-snapshot", "source-1", "--encrypted")
        self.request("rekeyed", READ, CHUNK, 4096)
        self.assertIn("no snapshot to compare with", self.fsck("rekeyed")["not_checked"][0])

    def test_a_deleted_snapshot_is_not_mistaken_for_another_of_its_name(self):
        self.make("left")
        self.verb("snapshot", "delete", "left-1")
        self.assertRegex(self.verb("volume", "fsck", "left", "--read").stdout, "not checked: all 4.*was deleted")
        self.verb("volume", "create", "other", "4M")
        self.verb("snapshot", "create", "other", "--name", "left-1")
        self.assertEqual(self.fsck("left")["bytes_compared"], 0)

    def test_a_change_to_an_image_in_place_is_named_but_no_error(self):
        image = self.server.folder / "mine.raw"
        image.write_bytes(bytes(len(BODY)))
        self.make("mine", "--image", str(image))
        self.flip("mine", CHUNK)
        self.assertIn("unless another program", self.fsck("mine", [1], clean=True)["not_checked"][0])

    def test_a_snapshot_in_another_s3(self):
        with StrataServer(arguments=["--buckets", "away"]) as other:
            self.make("far", to=["--to", f"s3://away?endpoint={other.endpoint}"])
            self.flip("far", 0)
            self.assertIn("--from-place 's3://away?", self.fsck("far", [0])["findings"][0]["what"])
            other.boto3().put_object(Bucket="away", Key="snapshots/far-1", Body=b"damaged")
            self.assertIn("cannot be read", self.fsck("far")["not_checked"][0])


if __name__ == "__main__":
    unittest.main()
