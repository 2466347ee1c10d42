"""`strata reset`: all that requests made is gone, and what the options ask for is there again."""

import concurrent.futures
import contextlib
import datetime
import http.client
import json
import os
import pathlib
import socket
import subprocess
import tempfile
import threading
import unittest
import urllib.parse

from botocore.exceptions import ClientError

from ec2_instances_test import Machine, own_call
from ec2_test import ZONE, client
from strata_server import StrataServer, wait_for

MIB = 1024 * 1024
INIT = """
[[buckets]]
name = "assets"
[[users]]
name = "app"
access_key = "app-key"
secret_key = "app-secret-0123456789"
buckets = ["assets"]
[[volumes]]
name = "db"
size = "8M"
[[objects]]
bucket = "assets"
folder = "site"
"""


class Reset(unittest.TestCase):
    def start(self, *arguments):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        (self.folder / "site").mkdir()
        (self.folder / "site/index.html").write_text("hello")
        (self.folder / "init.toml").write_text(INIT)
        self.server = StrataServer(self.folder, [
            "--testing", "--init", str(self.folder / "init.toml"), "--buckets", "photos", "--volumes", "disk:8M",
            "--gcs", "127.0.0.1:0", "--gce", "127.0.0.1:0", "--gcs-clients", "local", *arguments])
        self.server.start()
        self.addCleanup(self.server.stop)
        self.s3 = self.server.boto3()

    def http(self, wire, method, path, body=None):
        connection = http.client.HTTPConnection(self.server.status()["listeners"][wire], timeout=60)
        with contextlib.closing(connection):
            connection.request(method, path, body and json.dumps(body), {"content-type": "application/json"})
            answer = connection.getresponse()
            return answer.status, answer.read(), answer.headers

    def reset(self):
        self.assertEqual(self.http("s3", "POST", "/_strata/v1/reset")[:2], (200, b'{"status":"OK"}'))

    def assert_as_new(self):
        s3 = self.server.boto3()
        self.assertEqual([one["Name"] for one in s3.list_buckets()["Buckets"]], ["assets", "photos"])
        self.assertEqual([one["Key"] for one in s3.list_object_versions(Bucket="assets")["Versions"]], ["index.html"])
        self.assertNotIn("Versions", s3.list_object_versions(Bucket="photos"))
        self.assertNotIn("Uploads", s3.list_multipart_uploads(Bucket="photos"))
        self.assertNotIn("Status", s3.get_bucket_versioning(Bucket="photos"))
        app = self.server.boto3(access_key="app-key", secret_key="app-secret-0123456789")
        self.assertEqual(app.get_object(Bucket="assets", Key="index.html")["Body"].read(), b"hello")
        self.assertEqual([one["UserName"] for one in client(self.server, "iam").list_users()["Users"]], ["app"])
        self.assertEqual([one["name"] for one in self.server.status()["volumes"]], ["db", "disk"])

    def read(self, export):
        return subprocess.run(["nbdcopy", self.server.nbd_uri(export), "-"], capture_output=True, check=True).stdout

    def write(self, export, data):
        subprocess.run(["nbdcopy", "-", self.server.nbd_uri(export)], input=data, check=True)

    def large_files(self):
        found = []
        for path in self.folder.rglob("*"):
            with contextlib.suppress(FileNotFoundError):
                if "blobs" in path.parts and path.is_file() and path.stat().st_size > 200_000:
                    found.append(path)
        return found

    def test_objects_accounts_and_keys(self):
        self.start()
        s3, keys = self.s3, self.server.run_verb("key", "list").stdout
        s3.create_bucket(Bucket="locked", ObjectLockEnabledForBucket=True)
        s3.put_object(Bucket="locked", Key="k", Body=os.urandom(2 * MIB), ObjectLockMode="COMPLIANCE",
                      ObjectLockRetainUntilDate=datetime.datetime(2100, 1, 1, tzinfo=datetime.timezone.utc))
        s3.put_bucket_versioning(Bucket="photos", VersioningConfiguration={"Status": "Enabled"})
        self.server.run_verb("key", "create", "made")
        for _ in range(2):
            s3.put_object(Bucket="photos", Key="k", Body=os.urandom(2 * MIB), ServerSideEncryption="aws:kms",
                          SSEKMSKeyId="alias/made")
        upload = s3.create_multipart_upload(Bucket="photos", Key="parts")["UploadId"]
        s3.upload_part(Bucket="photos", Key="parts", UploadId=upload, PartNumber=1, Body=os.urandom(2 * MIB))
        s3.delete_object(Bucket="assets", Key="index.html")
        session = self.http("gcs", "POST", "/upload/storage/v1/b/photos/o?uploadType=resumable&name=r")[2]["location"]
        client(self.server, "iam").create_user(UserName="made")
        token = client(self.server, "sts").get_session_token()["Credentials"]
        self.server.run_verb("account", "create", "other")
        self.server.run_verb("key", "rotate", "sse-s3")
        self.server.run_verb("worker", "pause", "lifecycle")
        self.assertTrue(self.large_files())

        self.server.run_verb("reset")
        self.assert_as_new()
        self.assertEqual(self.server.run_verb("key", "list").stdout, keys)
        self.assertNotIn("other", self.server.run_verb("account", "list").stdout)
        self.assertNotIn("paused", self.server.run_verb("worker", "list").stdout)
        self.assertEqual(self.http("gcs", "PUT", "/" + session.split("/", 3)[3], "late")[0] // 100, 4)
        with self.assertRaisesRegex(ClientError, "InvalidAccessKeyId|InvalidToken"):
            self.server.boto3(access_key=token["AccessKeyId"], secret_key=token["SecretAccessKey"],
                              aws_session_token=token["SessionToken"]).list_buckets()
        wait_for(lambda: not self.large_files(), 60, "the space to be free")
        s3.create_bucket(Bucket="locked")
        self.assertNotIn("Versions", s3.list_object_versions(Bucket="locked"))
        self.assertEqual(self.server.metric("strata_corrupt_found"), 0)

    def test_volumes_snapshots_and_the_disk_apis(self):
        self.start("--memory-volumes", "ram:1M")
        ec2, ebs, verb = client(self.server, "ec2"), client(self.server, "ebs"), self.server.run_verb
        data = os.urandom(MIB)
        for export in ["disk", "ram"]:
            self.write(export, data)
        verb("snapshot", "create", "disk", "--name", "first")
        verb("snapshot", "create", "disk", "--name", "first", "--to", "s3://vault")
        verb("snapshot", "restore", "first", "copy")
        verb("volume", "export", "db", "--vhost-user", str(self.folder / "db.sock"))
        volume = ec2.create_volume(AvailabilityZone=ZONE, Size=1, ClientToken="token")["VolumeId"]
        ec2.create_snapshot(VolumeId=volume)
        ec2.attach_volume(VolumeId=volume, Device="/dev/sdf",
                          InstanceId=own_call(self.server, "RegisterInstance", Name="node"))
        ec2.enable_ebs_encryption_by_default()
        ebs.start_snapshot(VolumeSize=1)
        zone = "/compute/v1/projects/p/zones/us-central1-a"
        self.assertEqual(self.http("gce", "POST", zone + "/disks", {"name": "google", "sizeGb": "10"})[0], 200)
        machines = [Machine(self.server, export) for export in ["disk", "ram", "snap:first"]]
        for machine in machines:
            self.addCleanup(machine.leave)
            self.assertTrue(machine.served)

        self.reset()
        self.assert_as_new()
        self.assertTrue(all(machine.was_closed() for machine in machines))
        self.assertEqual(self.read("disk"), bytes(8 * MIB))
        self.assertEqual(self.read("ram"), bytes(MIB))
        self.assertEqual(ec2.describe_snapshots()["Snapshots"], [])
        self.assertFalse(ec2.get_ebs_encryption_by_default()["EbsEncryptionByDefault"])
        self.assertNotIn("node", verb("instance", "list").stdout)
        self.assertFalse(json.loads(self.http("gce", "GET", zone + "/operations")[1]).get("items"))
        self.assertEqual(ec2.create_volume(AvailabilityZone=ZONE, Size=2, ClientToken="token")["Size"], 2)
        self.write("disk", data)
        verb("snapshot", "create", "disk", "--name", "first")
        verb("snapshot", "create", "disk", "--name", "first", "--to", "s3://vault")
        self.assertEqual(self.read("snap:first")[:MIB], data)

    def test_an_image_in_place_and_a_named_key_file_keep_their_bytes(self):
        keys = tempfile.TemporaryDirectory()
        self.addCleanup(keys.cleanup)
        self.start("--kms-key-file", keys.name + "/keys")
        image, data = self.folder / "real.img", os.urandom(MIB)
        image.write_bytes(data)
        self.server.run_verb("volume", "create", "real", "--image", str(image))
        self.server.run_verb("key", "create", "shared")
        self.reset()
        self.assert_as_new()
        self.assertEqual(image.read_bytes(), data)
        self.assertIn("shared", self.server.run_verb("key", "list").stdout)

    def test_drives_that_hold_different_objects(self):
        drives = tempfile.TemporaryDirectory()
        self.addCleanup(drives.cleanup)
        self.start("--replicas", "2", *[word for n in range(4) for word in ["--drive", f"{drives.name}/{n}"]])
        for number in range(60):
            self.s3.put_object(Bucket="photos", Key=str(number), Body=b"small")
        self.reset()
        self.assert_as_new()
        self.server.kill()
        self.server.start()
        self.assert_as_new()

    def test_requests_under_way_and_kept_connections(self):
        self.start()
        data = os.urandom(24 * MIB)
        self.s3.put_object(Bucket="photos", Key="large", Body=data)
        download = self.s3.get_object(Bucket="photos", Key="large")["Body"]
        kept = http.client.HTTPConnection(self.server.s3_address, timeout=60)
        self.addCleanup(kept.close)
        kept.connect()
        url = urllib.parse.urlsplit(self.s3.generate_presigned_url("put_object", {"Bucket": "photos", "Key": "slow"}))
        with socket.create_connection((url.hostname, url.port), timeout=60) as slow:
            slow.sendall(f"PUT {url.path}?{url.query} HTTP/1.1\r\nHost: {url.netloc}\r\nContent-Length: 10\r\n"
                         "Expect: 100-continue\r\n\r\n".encode())
            self.assertIn(b" 100 ", slow.recv(4096))
            slow.sendall(b"half.")
            self.reset()
            self.assertNotIn(b" 200 ", slow.recv(4096))
        self.assert_as_new()
        self.assertEqual(download.read(), data)
        kept.request("POST", "/_strata/v1/reset")
        self.assertEqual(kept.getresponse().status, 200)

    def test_resets_at_once_among_writers_show_no_half_state(self):
        self.start()
        app = self.server.boto3(access_key="app-key", secret_key="app-secret-0123456789")
        done = threading.Event()

        def work():
            while not done.is_set():
                app.get_object(Bucket="assets", Key="index.html")["Body"].read()
                self.s3.put_object(Bucket="photos", Key="k", Body=b"v")

        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            writers = [pool.submit(work) for _ in range(2)]
            try:
                list(pool.map(lambda _: self.reset(), range(12)))
            finally:
                done.set()
            for writer in writers:
                writer.result()
        self.reset()
        self.assert_as_new()

    def test_a_start_finishes_a_reset_that_was_killed(self):
        self.start()
        self.s3.create_bucket(Bucket="made")
        # The reset gets as far as --init, which it cannot read.
        (self.folder / "init.toml").unlink()
        self.assertIn("not complete", self.server.run_verb("reset", check=False).stderr)
        self.s3.put_object(Bucket="photos", Key="k", Body=b"v")
        self.server.kill()
        (self.folder / "init.toml").write_text(INIT)
        self.server.start()
        self.assert_as_new()
        self.server.boto3().create_bucket(Bucket="later")
        self.server.kill()
        self.server.start()
        self.server.boto3().head_bucket(Bucket="later")


if __name__ == "__main__":
    unittest.main()
