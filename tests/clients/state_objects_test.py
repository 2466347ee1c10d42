"""The objects, users and keys in a saved state come back exactly, also on other drives."""

import json
import os
import unittest

from azure.storage.blob import BlobServiceClient
from botocore.exceptions import ClientError

from ec2_test import client
from plain_http import DEVELOPMENT
from state_rig import StateCase
from strata_server import wait_for

LARGE = os.urandom(1_200_000)  # gets a file of its own
AZURE = ("--azure", "127.0.0.1:0", "--azure-clients", "local")
SEALED = {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": "alias/made"}


class Objects(StateCase):
    def versions(self):
        listed = self.s3.list_object_versions(Bucket="photos")
        for one in listed["Versions"]:
            one["Body"] = self.s3.get_object(Bucket="photos", Key=one["Key"], VersionId=one["VersionId"])["Body"].read()
        return listed["Versions"], listed["DeleteMarkers"], self.s3.list_buckets()["Buckets"]

    def blob_files(self):
        return list(self.server.data.glob("drive*/blobs/*/*"))

    def assert_space_comes_back(self):
        self.verb("reset")
        for name in self.names():
            self.verb("state", "remove", name)
        wait_for(lambda: not self.blob_files(), 30, "the space to be free")

    def test_versions_uploads_users_and_keys(self):
        self.start()
        self.verb("key", "create", "made")
        self.s3.put_bucket_versioning(Bucket="photos", VersioningConfiguration={"Status": "Enabled"})
        for body, more in ((b"", {}), (b"small", {"ServerSideEncryption": "AES256"}), (LARGE, SEALED)):
            self.s3.put_object(Bucket="photos", Key="k", Body=body, **more)
        self.s3.delete_object(Bucket="photos", Key="k")
        upload = {"Bucket": "photos", "Key": "parts"}
        upload["UploadId"] = self.s3.create_multipart_upload(**upload, **SEALED)["UploadId"]
        part = {"PartNumber": 1, "ETag": self.s3.upload_part(**upload, PartNumber=1, Body=LARGE)["ETag"]}
        iam = client(self.server, "iam")
        iam.create_user(UserName="app")
        key = iam.create_access_key(UserName="app")["AccessKey"]
        saved = self.versions()
        self.save()

        def check_and_change():
            self.assertTrue(self.versions() == saved)
            self.assertEqual(self.s3.get_bucket_versioning(Bucket="photos")["Status"], "Enabled")
            app = self.server.boto3(access_key=key["AccessKeyId"], secret_key=key["SecretAccessKey"])
            self.assertRaisesRegex(ClientError, "AccessDenied", app.list_objects_v2, Bucket="photos")
            self.s3.complete_multipart_upload(**upload, MultipartUpload={"Parts": [part]})
            self.assertTrue(self.objects() == {"parts": LARGE})
            for one in saved[0]:
                self.s3.delete_object(Bucket="photos", Key="k", VersionId=one["VersionId"])
            self.s3.put_bucket_versioning(Bucket="photos", VersioningConfiguration={"Status": "Suspended"})
            self.s3.create_bucket(Bucket="later")
            self.s3.put_object(Bucket="later", Key="k", Body=LARGE)
            users = client(self.server, "iam")
            users.delete_access_key(UserName="app", AccessKeyId=key["AccessKeyId"])
            users.create_user(UserName="later")
            self.verb("key", "create", "later")

        for between in (lambda: None, lambda: self.verb("reset"), self.restart):
            check_and_change()
            between()
            self.restore()
        self.move_to_a_new_server("--drive", str(self.server.folder / "drive-alone"))
        check_and_change()
        self.restore()
        check_and_change()

    def test_appends_pages_and_snapshots_that_share_blobs(self):
        def blob(name, snapshot=None):
            account = f"http://{self.server.status()['listeners']['azure']}/{DEVELOPMENT.name}"
            key = {"account_name": DEVELOPMENT.name, "account_key": DEVELOPMENT.for_azure()}
            return self.enterContext(BlobServiceClient(account, key)).get_blob_client("photos", name, snapshot)

        self.start(*AZURE)
        log, disk = blob("log"), blob("disk")
        log.create_append_blob()
        for piece in (LARGE, b"a", b"b", b"c", b"d"):
            log.append_block(piece)
        snapshot = log.create_snapshot()
        log.append_block(b"e")
        disk.create_page_blob(4096)
        disk.upload_page(b"1" * 2048, 0, 2048)
        disk.upload_page(b"2" * 512, 512, 512)
        saved = self.objects()
        self.move_to_a_new_server(*AZURE)
        self.restart()
        blob("log").append_block(LARGE)
        blob("log").create_snapshot()
        blob("disk").clear_page(0, 4096)
        self.restore()
        self.assertTrue(self.objects() == saved)
        self.assertTrue(blob("log", snapshot).download_blob().readall() == LARGE + b"abcd")
        self.assert_space_comes_back()

    def test_the_scrub_and_a_drain_keep_blobs_that_only_a_state_has(self):
        self.start()
        saved = {str(n): LARGE if n % 4 == 0 else b"%d" % n for n in range(16)}
        for key, body in saved.items():
            self.put(key, body)
        self.save()
        self.verb("reset")
        self.assertEqual(len(self.blob_files()), 4)
        self.verb("drive", "drain", self.blob_files()[0].parents[2])
        wait_for(lambda: len(self.server.status()["store"]["drives"]) == 2, 60, "the drain")
        self.verb("scrub", "start")

        def scrubbed():
            return json.loads(self.verb("scrub", "status", "--json"))["worker"]["progress"]
        wait_for(lambda: scrubbed()["pass_finished_ms"], 60, "the scrub")
        self.assertEqual(scrubbed()["findings"], 0)
        self.restore()
        self.assertTrue(self.objects() == saved)

    def test_the_users_key_file_is_neither_saved_nor_changed(self):
        self.start()
        plain, keys, file = self.server, self.server.folder / "my-keys", self.server.folder / "sealed.state"
        self.start("--kms-key-file", str(keys))
        self.verb("key", "create", "made")
        self.s3.put_object(Bucket="photos", Key="k", Body=b"v", **SEALED)
        self.verb("state", "save", "one", "--to", file)
        self.assertNotIn(keys.read_bytes().splitlines()[1].split()[-1], file.read_bytes())
        self.verb("key", "create", "later")
        text = keys.read_bytes()
        self.verb("state", "restore", "copy", "--from", file)
        self.assertEqual((self.objects(), keys.read_bytes()), ({"k": b"v"}, text))
        self.server = plain
        self.assertIn("the same --kms-key-file", self.refusal("restore", "one", "--from", file))


if __name__ == "__main__":
    unittest.main()
