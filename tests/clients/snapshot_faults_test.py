"""Snapshots in places that fail, answer oddly or lose chunks: nothing needed is removed, success means whole, and
garbage goes by itself."""

import json
import os
import subprocess
import threading
import unittest

import nbd_certificates
from mock_bucket import CUT, DROP, MockBucket, error, listing
from strata_server import StrataServer, wait_for

CHUNK = 512 * 1024
PROXY_404 = (404, b"404 page not found\n")
WEB_PAGE = (200, b"<html><body>Please sign in</body></html>")


def lists_manifests(request):
    return request.query.get("prefix") == "snapshots/"


def reads_manifest(request):
    return request.method in ("GET", "HEAD") and request.key.startswith("snapshots/")


class Faults(unittest.TestCase):
    def setUp(self):
        self.bucket = self.new_bucket()
        self.place = self.bucket.place
        self.server = StrataServer(arguments=["--replicas", "1"], environment={
            "STRATA_VOLUMES": "db:2M,twin:2M", "AWS_ACCESS_KEY_ID": "backupkey",
            "AWS_SECRET_ACCESS_KEY": "backupsecret", "AWS_MAX_ATTEMPTS": "2"})
        self.addCleanup(self.server.__exit__)
        self.server.start()
        self.content = os.urandom(4 * CHUNK)
        self.write("db")

    def new_bucket(self, certificate=None):
        bucket = MockBucket(certificate)
        self.addCleanup(bucket.close)
        return bucket

    def restart(self, **environment):
        self.server.kill()
        self.server.environment.update(environment)
        self.server.start()

    def write(self, volume):
        subprocess.run(["nbdcopy", "--flush", "-", self.server.nbd_uri(volume)], input=self.content, check=True,
                       timeout=60)

    def read(self, volume):
        return subprocess.run(["nbdcopy", self.server.nbd_uri(volume), "-"], capture_output=True, timeout=60).stdout

    def verb(self, action, *arguments, check=True):
        where = "--to" if action == "create" else "--from"
        return self.server.run_verb("snapshot", action, *arguments, where, self.place, check=check)

    def create(self, name, *more):
        self.verb("create", "db", "--name", name, *more)

    def fails(self, reason, *arguments):
        run = self.verb(*arguments, check=False)
        self.assertNotEqual(run.returncode, 0, run.stdout)
        self.assertIn(reason, run.stderr)

    def replace(self, matches, answer, times=10000):
        left = iter(range(times))
        self.bucket.hook = lambda request: answer if matches(request) and next(left, None) is not None else None

    def restore_lazily(self):
        self.server.run_verb("worker", "pause", "hydration")
        self.create("one")
        self.verb("restore", "one", "copy")

    def wait_until_empty(self):
        wait_for(lambda: not self.bucket.keys(), 30, "an empty bucket")

    def test_odd_answers_remove_no_chunk(self):
        self.create("one")
        for answer in (listing(token="snapshots/"), listing()):
            self.replace(lists_manifests, answer, times=1)
            self.verb("gc")
            self.assertEqual(len(self.bucket.keys("chunks/")), 4, answer)
        for matches, answer in [
                (lists_manifests, listing(token="again")), (lists_manifests, listing(token="")),
                (lists_manifests, WEB_PAGE), (lists_manifests, error(200, "InternalError")),
                (lists_manifests, (200, b"<ListBucketResult/>")), (reads_manifest, PROXY_404),
                (reads_manifest, error(404, "NoSuchKey")),
                (lambda request: request.query.get("prefix") == "claims/", listing())]:
            self.replace(matches, answer)
            self.fails("s3://backup", "gc")
            self.assertEqual(len(self.bucket.keys("chunks/")), 4, answer)
        for answer in (PROXY_404, error(404, "NoSuchBucket"), (307, b"")):
            self.replace(reads_manifest, answer)
            for command in (["show", "one"], ["delete", "one"], ["list"]):
                self.fails(f"answered {answer[0]}", *command)
        self.replace(lambda request: request.method == "PUT" and request.key == "snapshots/two", WEB_PAGE)
        self.fails("answered 200", "create", "db", "--name", "two")

    def test_calls_are_repeated(self):
        def lose_the_first_answer(request):
            if request.method != "PUT" or request.key in self.bucket.objects:
                return None
            self.bucket.answer(request)
            return DROP
        self.bucket.hook = lose_the_first_answer
        self.create("one")
        for answer in (error(503, "SlowDown"), (429, b""), error(200, "InternalError"), PROXY_404, CUT):
            self.replace(reads_manifest, answer, times=1)
            self.verb("show", "one")

    def test_a_stop_ends_the_retries(self):
        self.restart(AWS_MAX_ATTEMPTS="1000")
        self.replace(lambda request: True, error(503, "SlowDown"))
        self.create("one", "--no-wait")
        wait_for(lambda: len(self.bucket.peers) > 1, 30, "a retry")
        self.server.process.terminate()
        self.assertEqual(self.server.process.wait(25), 0)

    def test_https_with_a_private_authority_and_temporary_keys(self):
        folder, proxy = self.server.folder, self.bucket
        authority = nbd_certificates.make_authority(folder, "ca")
        self.bucket = self.new_bucket(nbd_certificates.sign(folder, "s3", authority, "IP:127.0.0.1", "serverAuth"))
        self.place = self.bucket.place
        self.fails("AWS_CA_BUNDLE", "list")
        self.restart(AWS_CA_BUNDLE=str(authority[0]), AWS_ACCESS_KEY_ID="", AWS_SECRET_ACCESS_KEY="",
                     AWS_SHARED_CREDENTIALS_FILE=str(folder / "keys"), no_proxy="", NO_PROXY="",
                     https_proxy=f"http://127.0.0.1:{proxy.server_port}")
        for token in ("first", "second"):
            (folder / "keys").write_text(
                f"[default]\naws_access_key_id=a\naws_secret_access_key=b\naws_session_token={token}\n")
            self.replace(lambda request: request.headers["x-amz-security-token"] != token, error(400, "ExpiredToken"))
            self.create(token)
        self.assertLess(len(set(self.bucket.peers)), len(self.bucket.peers) / 2, "connections are kept")
        self.place = self.new_bucket(nbd_certificates.sign(folder, "other", authority, "DNS:other", "serverAuth")).place
        self.fails("certificate", "list")

    def test_a_new_snapshot_replaces_lost_and_damaged_chunks(self):
        self.create("one")
        objects, keys = self.bucket.objects, self.bucket.keys("chunks/")
        good = [objects[key] for key in keys]

        def heals(*command):
            self.verb("create", *command)
            self.assertTrue([objects.get(key) for key in keys] == good)
        del objects[keys[0]]
        objects[keys[3]] = b"short"
        heals("db")
        objects[keys[1]] = bytes(CHUNK)
        objects[keys[2]] += b"long"
        self.fails("2 of 4", "verify", "one")
        self.restart()
        heals("db")
        self.assertEqual(self.bucket.keys("damaged/"), [])
        objects[keys[1]] = bytes(CHUNK)
        heals("db", "--full")
        objects[keys[1]] = bytes(CHUNK)
        self.write("twin")
        heals("twin")
        self.replace(lambda request: request.key.startswith("chunks/"), error(403, "AccessDenied"))
        self.create("unchanged")

    def test_damage_in_the_own_store_is_not_inherited(self):
        self.place = "s3://backups"
        self.server.run_verb("volume", "create", "secret", "2M", "--encrypted")
        self.write("secret")
        self.verb("create", "secret", "--name", "sealed")
        s3 = self.server.boto3()
        key = s3.list_objects_v2(Bucket="backups", Prefix="chunks/")["Contents"][0]["Key"]
        s3.put_object(Bucket="backups", Key=key, Body=bytes(CHUNK))
        self.verb("create", "secret")
        self.verb("verify", "sealed")
        # Only the scrub meets this one.
        self.place = "own"
        self.create("one")
        mark = self.content[:64]
        segment, = [path for path in self.server.data.rglob("*.seg") if mark in path.read_bytes()]
        with open(segment, "r+b") as file:
            file.seek(file.read().rindex(mark))
            file.write(bytes(64))

        def scrub_found_it():
            scrub = json.loads(self.server.run_verb("scrub", "status", "--json").stdout)["worker"]
            return scrub["progress"]["findings"] and scrub["state"] == "idle"
        self.server.run_verb("scrub", "start")
        wait_for(scrub_found_it, 30, "the scrub's finding")
        self.server.stop()
        self.server.start()
        wait_for(scrub_found_it, 30, "the scrub's saved state")
        self.create("two")
        self.verb("verify", "two")

    def test_a_restored_volume_without_a_chunk_says_so_and_delays_no_other(self):
        self.restore_lazily()
        del self.bucket.objects[self.bucket.keys("chunks/")[0]]
        self.fails("NoSuchKey", "create", "copy")
        self.server.run_verb("worker", "resume", "hydration")
        self.fails("NoSuchKey", "restore", "one", "second", "--wait")
        self.place = "own"
        self.create("here")
        self.verb("restore", "here", "third", "--wait")

    def test_chunks_are_kept_for_a_restored_volume_that_is_away(self):
        self.place = "own"
        self.restore_lazily()
        self.verb("delete", "one")
        folder, away = self.server.data / "volumes" / "copy", self.server.folder / "away"
        for path in (folder, folder / "tracking"):
            self.server.stop()
            path.rename(away)
            self.server.start()
            self.assertEqual(len(self.read("copy")), 0)
            self.assertIn("name 4 chunks", self.verb("gc").stdout)
            away.rename(path)
        subprocess.run(["nbdinfo", "--size", self.server.nbd_uri("copy")], check=True, capture_output=True, timeout=60)
        self.assertIn("copy", self.verb("hydration").stdout)
        self.server.stop()
        folder.rename(away)
        self.server.start()
        self.server.run_verb("volume", "delete", "copy", check=False)  # if it is still listed
        self.assertIn("name 0 chunks", self.verb("gc", "--forget-missing").stdout)

    def test_chunks_of_deleted_snapshots_and_volumes_go_by_themselves(self):
        self.create("zero")
        self.verb("delete", "zero")
        self.wait_until_empty()
        self.restore_lazily()
        self.server.run_verb("worker", "pause", "snapshot-gc")
        self.verb("delete", "one")
        self.server.run_verb("volume", "delete", "copy")
        self.restart()
        self.server.run_verb("worker", "resume", "snapshot-gc")
        self.wait_until_empty()

    def test_chunks_of_failed_and_killed_snapshots_go_by_themselves(self):
        def writes_manifest(request):
            return request.method == "PUT" and request.key.startswith("snapshots/")
        self.replace(lambda request: writes_manifest(request) or request.method == "DELETE", error(403, "AccessDenied"))
        self.fails("AccessDenied", "create", "db")
        self.bucket.behave()
        self.wait_until_empty()
        killed = threading.Event()
        self.replace(lambda request: writes_manifest(request) and killed.wait(60), DROP)
        self.create("one", "--no-wait")
        wait_for(lambda: len(self.bucket.keys("chunks/")) == 4, 30, "the chunks")
        self.restart()
        killed.set()
        self.wait_until_empty()


class LostQueue(unittest.TestCase):
    def test_a_killed_server_is_not_held_up_by_its_own_collector(self):
        """A full disk can keep it from noting the place, so that its start does not clean up there."""
        server = StrataServer(environment={"STRATA_VOLUMES": "db:2M"})
        self.addCleanup(server.__exit__)
        server.start()
        s3 = server.boto3()
        s3.create_bucket(Bucket="place")
        server.run_verb("worker", "pause", "snapshot-gc")
        server.run_verb("snapshot", "create", "db", "--name", "one", "--to", "s3://place")
        server_id = (server.data / "server.id").read_text()
        for key in (f"claims/collect-{server_id}-1", "claims/collect"):
            s3.put_object(Bucket="place", Key=key, Body=b"")
        server.kill()
        (server.data / "snapshot-gc").unlink()
        server.start()
        server.run_verb("snapshot", "restore", "one", "copy", "--from", "s3://place")
        self.assertIn("were removed", server.run_verb("snapshot", "gc", "--from", "s3://place").stdout)


if __name__ == "__main__":
    unittest.main()
