"""Real directories moved away and back under load, replaced, added and drained: no acknowledged object is
lost, no deleted one returns, and no request fails while a majority of the drives is there."""

import hashlib
import json
import os
import random
import shutil
import subprocess
import sys
import threading
import unittest
import urllib.request

from seeds import seed_from
from small_disk import FORGET
from strata_server import StrataServer, wait_for

SEED = seed_from("STRATA_DRIVES_SEED")
WORKERS = 3
KEYS_PER_WORKER = 15


class Load(threading.Thread):
    """Puts and deletes keys of its own, and remembers what was acknowledged."""

    def __init__(self, server, number, seed):
        super().__init__(daemon=True)
        self.s3, self.number, self.random = server.boto3(), number, random.Random(seed)
        self.known, self.errors, self.done, self.ends = {}, [], 0, threading.Event()

    def run(self):
        while not self.ends.is_set() and not self.errors:
            key = f"w{self.number}/{self.random.randrange(KEYS_PER_WORKER)}"
            try:
                if self.random.random() < 0.25:
                    self.s3.delete_object(Bucket="drives", Key=key)
                    self.known.pop(key, None)
                else:
                    large = self.random.random() < 0.3
                    body = self.random.randbytes(self.random.randrange(150_000, 400_000) if large else 2_000)
                    self.s3.put_object(Bucket="drives", Key=key, Body=body)
                    self.known[key] = hashlib.sha256(body).digest()
                self.done += 1
            except Exception as error:  # whatever it is, the test shows it
                self.errors.append(repr(error))


class Drives(unittest.TestCase):
    def drives(self):
        return json.loads(self.server.run_verb("drive", "list", "--json").stdout)["drives"]

    def all_serve(self, count):
        def look():
            states = [drive for drive in self.drives() if drive["id"]]
            return len(states) == count and all(d["in_service"] and not d["leaving"] for d in states)
        wait_for(look, 60, f"{count} drives in service, not {[d['state'] for d in self.drives()]}")

    def load_goes_on(self, count=15):
        goal = sum(load.done for load in self.loads) + count
        wait_for(lambda: sum(load.done for load in self.loads) >= goal or any(l.errors for l in self.loads), 60, "load")
        self.assertEqual([e for load in self.loads for e in load.errors], [])

    def start_load(self):
        self.loads = [Load(self.server, n, self.chance.random()) for n in range(WORKERS)]
        for load in self.loads:
            load.known = self.known.get(load.number, {})
            load.start()

    def stop_load(self):
        for load in self.loads:
            load.ends.set()
        for load in self.loads:
            load.join(60)
            self.assertFalse(load.is_alive())
            self.assertEqual(load.errors, [])
            self.known[load.number] = load.known

    def check(self):
        s3 = self.server.boto3()
        known = {key: digest for of_one in self.known.values() for key, digest in of_one.items()}
        listed = set()
        for page in s3.get_paginator("list_objects_v2").paginate(Bucket="drives"):
            listed |= {entry["Key"] for entry in page.get("Contents", [])}
        self.assertEqual(listed, set(known))
        for key, digest in known.items():
            body = s3.get_object(Bucket="drives", Key=key)["Body"].read()
            self.assertEqual(hashlib.sha256(body).digest(), digest, key)

    def refused(self, *arguments):
        run = self.server.run_verb("drive", *arguments, check=False)
        self.assertEqual(run.returncode, 1, run.stdout)
        return run.stderr

    def test_drives_come_and_go_under_load(self):
        print(f"STRATA_DRIVES_SEED={SEED}", file=sys.stderr)
        self.chance, self.known = random.Random(SEED), {}
        with StrataServer(environment={"STRATA_BUCKETS": "drives"}) as server:
            self.server = server
            first, second, third = (server.data / f"drive{n}" for n in (1, 2, 3))
            self.start_load()
            self.load_goes_on()
            # Pulled while the server is down, written around, put back while it serves.
            self.stop_load()
            server.stop()
            shutil.move(second, server.folder / "pulled")
            server.start()
            self.assertIn("empty", self.drives()[1]["state"])
            self.start_load()
            self.load_goes_on()
            self.assertIn("is empty", self.refused("return", str(second)))
            shutil.rmtree(second)
            shutil.move(server.folder / "pulled", second)
            self.server.run_verb("drive", "return", str(second))
            self.load_goes_on()
            self.all_serve(3)
            # Moved away while it serves, written around, moved back: nobody has to say so.
            third.rename(server.folder / "elsewhere")
            wait_for(lambda: not self.drives()[2]["in_service"], 60, "the drive to be missed")
            self.load_goes_on()
            self.assertFalse(third.exists(), "something was written to what the path means now")
            (server.folder / "elsewhere").rename(third)
            self.load_goes_on()
            self.all_serve(3)
            # Replaced by an empty folder; the old one is refused from then on.
            fresh = server.folder / "fresh"
            out = server.run_verb("drive", "replace", str(first), str(fresh)).stdout
            self.assertIn("remembered", out)
            self.load_goes_on()
            self.all_serve(3)
            self.assertIn("has left this cluster", self.refused("return", str(first)))
            # One more, and one less.
            server.run_verb("drive", "add", str(server.folder / "more"))
            self.load_goes_on()
            self.all_serve(4)
            server.run_verb("drive", "drain", self.drives()[1]["id"][:8])
            self.load_goes_on()
            self.all_serve(3)
            self.assertIn("need 3 drives", self.refused("drain", str(third)))
            self.stop_load()
            self.check()
            # Killed, it finds the drives that were added, and any of them may be missing.
            server.kill()
            shutil.move(fresh, server.folder / "away")
            server.start()
            self.check()
            server.stop()
            shutil.rmtree(fresh)
            shutil.move(server.folder / "away", fresh)
            server.start()
            self.all_serve(3)
            self.check()
            # The data folder's own drives that have left are not looked for any more.
            self.assertEqual([drive["path"] for drive in self.drives() if not drive["id"]], [])


class NamespaceServer(StrataServer):
    """Sees the folders in `read_only` so, in a mount namespace of its own."""
    read_only = ()

    def command(self):
        script = FORGET + 'n=$1; shift; for _ in $(seq "$n"); do mount --bind "$1" "$1" && mount -o remount,ro,bind "$1" && shift; done; exec "$@"'
        folders = [str(folder) for folder in self.read_only]
        return ["unshare", "-m", "sh", "-c", script, "sh", str(len(folders)), *folders, *super().command()]

    def make_writable(self, folder):
        subprocess.run(["nsenter", "-t", str(self.process.pid), "-m", "mount", "-o", "remount,rw,bind", str(folder)],
                       check=True, capture_output=True)


class UnusableDrives(unittest.TestCase):
    def drives(self):
        return json.loads(self.server.run_verb("drive", "list", "--json").stdout)["drives"]

    def use(self):
        s3 = self.server.boto3()
        for key, body in self.known.items():
            self.assertEqual(s3.get_object(Bucket="drives", Key=key)["Body"].read(), body)
        key = f"k{len(self.known)}"
        self.known[key] = os.urandom(200_000)
        s3.put_object(Bucket="drives", Key=key, Body=self.known[key])

    def expect_waiting(self, drive, reason):
        states = [one["state"] for one in self.drives()]
        self.assertRegex(states.pop(drive), f"^waiting: .*{reason}")
        self.assertEqual(states, ["in service"] * 2)
        with urllib.request.urlopen(self.server.admin + "/health/ready", timeout=20) as answer:
            health = answer.read().decode()
        self.assertRegex(health, f"^ready\n.*drive{drive + 1}: waiting: .*{reason}")
        self.assertEqual(self.server.run_verb("health").stdout, health)
        with urllib.request.urlopen(self.server.endpoint + "/minio/health/ready", timeout=20) as answer:
            self.assertEqual(answer.read(), b"ready\n")  # anybody may ask there
        self.assertIn(reason, self.server.run_verb("status").stdout)

    def test_any_one_of_three_is_done_without_until_it_can_be_used(self):
        tried = subprocess.run(["unshare", "-m", "mount", "--bind", "/tmp", "/tmp"], capture_output=True, text=True)
        if tried.returncode != 0:
            self.skipTest(f"nothing can be mounted here: {tried.stderr.strip()}")
        self.server = server = NamespaceServer(environment={"STRATA_BUCKETS": "drives"})
        self.addCleanup(server.__exit__)
        server.start()
        folders = [server.data / f"drive{n}" for n in (1, 2, 3)]
        self.known = {}
        self.use()
        for number, folder in enumerate(folders):
            server.stop()
            (folder / ("identity" if number == 1 else "identity.copy")).unlink()  # to be mended, when it can be
            server.read_only = [folder]
            server.start()
            self.expect_waiting(number, "Read-only file system")
            self.use()
        self.assertIn("waiting: ", server.log())
        server.make_writable(folders[2])
        wait_for(lambda: [drive["state"] for drive in self.drives()] == ["in service"] * 3, 60, "the drive to come back")
        self.assertTrue((folders[2] / "identity.copy").exists())
        self.use()
        server.stop()
        # Two are too many, and neither is called lost.
        server.read_only = folders[:2]
        server.begin()
        self.assertEqual(server.process.wait(30), 1)
        told = server.log().splitlines()[-1]
        for folder in folders[:2]:
            self.assertIn(f"({folder}): waiting: ", told)
        self.assertNotIn("accept-loss", told)
        # A file where the folder should be.
        server.read_only = ()
        folders[0].rename(server.folder / "away")
        folders[0].touch()
        server.start()
        self.expect_waiting(0, "is a file")
        self.use()


class TypedCommands(unittest.TestCase):
    def test_a_list_with_commas_is_several_drives(self):
        server = StrataServer()
        paths = [str(server.folder / name) for name in "abcde"]
        server.arguments = ["--drive", ",".join(paths[:3])]
        with server:
            listed = json.loads(server.run_verb("drive", "list", "--json").stdout)
            self.assertEqual(([drive["path"] for drive in listed["drives"]], listed["replicas"]), (paths[:3], 3))
            for sign in ", :":
                refused = server.run_verb("drive", "add", sign.join(paths[3:]), check=False)
                self.assertIn("several drives", refused.stderr)

    def test_a_folder_with_commas_that_exists_is_one_drive(self):
        server = StrataServer()
        (server.folder / "a,b").mkdir()
        server.arguments = ["--drive", str(server.folder / "a,b")]
        with server:
            self.assertTrue((server.folder / "a,b" / "identity").exists())
            self.assertIn("one drive and not a list", server.log())

    def test_a_move_that_cannot_go_on_ends_with_the_reason(self):
        with StrataServer(arguments=["--buckets", "box"]) as server:
            s3, move = server.boto3(), ["move", "--to", str(server.folder / "there")]
            s3.put_object(Bucket="box", Key="lost", Body=bytes(2_000_000))
            for file in server.data.glob("drive*/blobs/*/*"):
                file.unlink()
            for action, reason in (("pause", "is paused"), ("resume", "the move failed")):
                server.run_verb("worker", action, "move")
                ended = server.run_verb(*move, check=False)
                self.assertEqual(ended.returncode, 1)
                self.assertIn(reason, ended.stderr)
            s3.delete_object(Bucket="box", Key="lost")
            server.run_verb(*move)
            self.assertIn("Everything is there", server.run_verb("move", "--finish").stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
