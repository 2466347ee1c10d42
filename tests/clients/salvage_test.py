"""`strata drive salvage` on the drive of a real server: what it says, what it refuses, and that its steps work."""

import hashlib
import json
import os
import pathlib
import subprocess
import unittest

from s3_wire import Wire
from strata_server import ACCESS_KEY, BINARY, SECRET_KEY, StrataServer, wait_for

BODIES = {f"k{n}": hashlib.sha256(bytes([n])).digest() * 100 for n in range(40)}
BODIES["large"] = b"0123456789abcdef" * 200_000


def content_of(folder):
    return {path: (path.stat().st_mtime_ns, path.is_file() and hashlib.sha256(path.read_bytes()).digest())
            for path in [folder, *folder.rglob("*")]}


def overwrite(path, offset, text):
    with open(path, "r+b") as file:
        file.seek(offset)
        file.write(text)


class Salvage(unittest.TestCase):
    def setUp(self):
        self.server = StrataServer(environment={"STRATA_BUCKETS": "box"})
        self.addCleanup(self.server.__exit__)
        self.old = self.server.folder / "old drive"
        self.new = self.server.folder / "new"
        self.server.arguments = ["--drive", str(self.old)]
        self.server.start()
        for key, body in BODIES.items():
            self.assertEqual(self.ask("PUT", key, body).status, 200)
        self.assertEqual(self.ask("PUT", "deleted", b"gone").status, 200)
        self.assertEqual(self.ask("DELETE", "deleted").status, 204)

    def ask(self, method, key, body=b"", **more):
        wire = Wire(self.server.s3_address, ACCESS_KEY, SECRET_KEY)
        try:
            return wire.request(method, f"/box/{key}", body=body, **more)
        finally:
            wire.close()

    def salvage(self, status, *arguments):
        run = subprocess.run([BINARY, "drive", "salvage", *map(str, arguments or (self.old, self.new))],
                             capture_output=True, text=True, timeout=120)
        self.assertEqual(run.returncode, status, run.stdout + run.stderr)
        return run

    def follow_first_step(self, output):
        command = output.split("With the server stopped: ")[1].splitlines()[0]
        subprocess.run(["sh", "-c", command], check=True, timeout=60)
        self.server.start()

    def assert_served(self, but=()):
        for key, body in BODIES.items():
            if key not in but:
                self.assertEqual(self.ask("GET", key).body, body, key)
        self.assertEqual(self.ask("GET", "deleted").status, 404)

    def test_nothing_is_lost_with_the_manifest_the_lock_and_one_identity_file(self):
        self.server.stop()
        for path in [*self.old.glob("index/MANIFEST-*"), self.old / "identity", self.old / "lock"]:
            path.unlink()
        before = content_of(self.old)
        output = self.salvage(0).stdout
        self.assertIn("Nothing is lost.", output)
        self.assertEqual(content_of(self.old), before)
        self.follow_first_step(output)
        self.assert_served()

    def test_the_drive_of_a_killed_server_is_whole_and_can_stay_where_it_is_made(self):
        self.server.kill()
        report = json.loads(self.salvage(0, self.old, self.new, "--json").stdout)
        self.assertEqual((report["lost"], report["bodies"]), ([], len(BODIES)))
        self.old.rename(self.server.folder / "away")
        self.server.arguments = ["--drive", str(self.new)]
        self.server.start()
        self.assert_served()

    def test_lost_bytes_are_listed_and_are_errors(self):
        self.server.stop()
        segment = self.old / "index" / "000001.seg"
        overwrite(segment, segment.read_bytes().index(BODIES["k7"]) + 50, b"damage")
        overwrite(next(self.old.glob("blobs/*/*")), 4096 + 100, b"damage")
        report = json.loads(self.salvage(1, self.old, self.server.folder / "other", "--json").stdout)
        self.assertEqual([(one["kind"], one["what"], one["name"]) for one in report["lost"]],
                         [("damaged", "object", "box/k7"), ("damaged", "object", "box/large")])
        self.assertNotIn("error", report)
        output = self.salvage(1).stdout
        self.assertIn("damaged: object box/k7 ", output)
        self.follow_first_step(output)
        self.assert_served(but=("k7", "large"))
        for key in ("k7", "large"):
            self.assertGreaterEqual(self.ask("GET", key).status, 500)
        rest = self.ask("GET", "large", headers={"range": "bytes=2000000-"})
        self.assertEqual(rest.status, 206, rest.body[:400])
        self.assertTrue(rest.body == BODIES["large"][2_000_000:])
        self.assertEqual(self.ask("DELETE", "k7").status, 204)

    def test_a_drive_without_manifest_and_early_history_is_not_called_whole(self):
        archive = pathlib.Path(__file__).parent / "older_data" / "863bbd8-stopped.tar.xz"
        older = self.server.folder / "older"
        older.mkdir()
        subprocess.run(["tar", "-xf", archive, "-C", older], check=True, timeout=60)
        drive = older / "data" / "drive1"
        for path in drive.glob("index/MANIFEST-*"):
            path.unlink()
        self.assertIn("No loss was found.\nWithout a whole manifest", self.salvage(1, drive, self.new).stdout)
        report = json.loads(self.salvage(1, drive, older / "other", "--json").stdout)
        self.assertEqual((report["lost"], report["unproven"]), ([], True))

    def test_a_drive_that_has_left_gets_no_steps(self):
        self.server.run_verb("drive", "replace", str(self.old), str(self.server.folder / "fresh"))
        before = (self.old / "identity").read_text().split("\ndrive ")[1].split()[0]
        wait_for(lambda: (self.old / "identity").read_text().count(before) == 1, 120, "the drive to leave")
        self.server.stop()
        output = self.salvage(0).stdout
        self.assertIn("has left its cluster", output)
        self.assertNotIn("mv -T", output)
        report = json.loads(self.salvage(0, self.old, self.server.folder / "other", "--json").stdout)
        self.assertEqual((report["left"], report["next"]), (True, []))

    @unittest.skipUnless(os.geteuid() == 0, "needs root to give a folder away")
    def test_the_steps_give_the_new_drive_to_the_owner_of_the_old(self):
        self.server.stop()
        self.assertNotIn("chown", self.salvage(0, self.old, self.server.folder / "other").stdout)
        os.chown(self.old, 12345, 23456)
        command = self.salvage(0).stdout.split("owner of the old one: ")[1].splitlines()[0]
        subprocess.run(["sh", "-c", command], check=True, timeout=60)
        owners = {(path.stat().st_uid, path.stat().st_gid) for path in [self.new, *self.new.rglob("*")]}
        self.assertEqual(owners, {(12345, 23456)})

    def test_a_report_that_cannot_be_written_is_an_error(self):
        self.server.stop()
        for name, options in (("text", []), ("json", ["--json"])):
            with open("/dev/full", "w") as full:
                run = subprocess.run([BINARY, "drive", "salvage", self.old, self.server.folder / name, *options],
                                     stdout=full, stderr=subprocess.PIPE, text=True, timeout=120)
            self.assertEqual(run.returncode, 1)
            self.assertIn("could not be written to standard output", run.stderr)

    def test_refusals_make_nothing(self):
        self.assertIn("is in use by a strata process", self.salvage(4).stderr)
        self.server.stop()
        before = content_of(self.old)
        (self.server.folder / "link").symlink_to(self.old)
        for inside in (self.old, self.old / "new", self.server.folder / "link" / "new"):
            self.assertIn("lies in", self.salvage(2, self.old, inside).stderr)
        self.assertIn("is not empty", self.salvage(2, self.old, self.server.data).stderr)
        self.assertIn("is not the folder of a drive", self.salvage(2, self.server.folder / "none", self.new).stderr)
        self.assertEqual(content_of(self.old), before)
        for name in ("identity", "identity.copy"):
            overwrite(self.old / name, 30, b"damage")
        self.assertIn("identity.copy", json.loads(self.salvage(1, self.old, self.new, "--json").stdout)["error"])
        self.assertFalse(self.new.exists())


if __name__ == "__main__":
    unittest.main()
