"""Replication of versions whose bytes change in place: Azure's append and page blobs."""

import os
import unittest

from deliveries import contents, new_bucket
from s3_replication_test import TAG, Replicating, rule

PAGE = 512
PRIVATE, PUBLIC = ["FULL_CONTROL"], ["FULL_CONTROL", "READ"]


class WithBlob(Replicating):
    def setUp(self):
        self.source, self.copy = (new_bucket(self.s3, True, ObjectOwnership="ObjectWriter") for _ in range(2))
        for bucket in self.source, self.copy:
            self.s3.delete_public_access_block(Bucket=bucket)
        self.configure(rule(self.copy))
        self.blob = self.azure().get_blob_client(self.source, "key")

    def begin(self):
        self.blob.create_append_blob()
        self.blob.append_block(b"one")
        self.assert_replicated(b"one")

    def assert_replicated(self, body):
        self.assertEqual((self.settled("key"), self.status("key", self.copy)), ("COMPLETED", "REPLICA"))
        self.assertEqual(contents(self.s3, self.copy), {"key": body})
        self.assertEqual(self.history(self.copy), self.history(self.source))

    def after_acl(self, acl):
        """The source's status and the replica's grants."""
        self.s3.put_object_acl(Bucket=self.source, Key="key", ACL=acl)
        status = self.settled("key")
        grants = self.s3.get_object_acl(Bucket=self.copy, Key="key")["Grants"]
        return status, sorted(grant["Permission"] for grant in grants)

    def hold(self, bucket, status):
        self.s3.put_object_lock_configuration(Bucket=bucket, ObjectLockConfiguration={"ObjectLockEnabled": "Enabled"})
        self.s3.put_object_legal_hold(Bucket=bucket, Key="key", LegalHold={"Status": status})


class InPlace(WithBlob):
    def test_a_replica_grows_and_becomes_private_with_its_source(self):
        self.begin()
        self.assertEqual(self.after_acl("public-read"), ("COMPLETED", PUBLIC))
        for _ in range(20):
            self.blob.append_block(b"+")
        self.assertEqual(self.after_acl("private"), ("COMPLETED", PRIVATE))
        self.assert_replicated(b"one" + 20 * b"+")

    def test_pages_follow_into_an_encrypted_bucket(self):
        self.s3.put_bucket_encryption(Bucket=self.copy, ServerSideEncryptionConfiguration={
            "Rules": [{"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}}]})
        body = os.urandom(2048 * PAGE)
        self.blob.create_page_blob(len(body))
        self.assert_replicated(bytes(len(body)))
        self.blob.upload_page(body, 0, len(body))
        self.assert_replicated(body)
        self.blob.clear_page(0, PAGE)
        self.assert_replicated(bytes(PAGE) + body[PAGE:])
        self.blob.resize_blob(0)
        self.assert_replicated(b"")

    def test_the_destinations_own_snapshot_and_newer_version_stay(self):
        self.begin()
        snapshot = self.azure().get_blob_client(self.copy, "key").create_snapshot()
        self.s3.put_object(Bucket=self.copy, Key="key", Body=b"newer")
        self.blob.append_block(b"two")
        self.assertEqual(self.settled("key"), "COMPLETED")
        version = self.s3.head_object(Bucket=self.source, Key="key")["VersionId"]
        self.assertEqual(self.s3.get_object(Bucket=self.copy, Key="key", VersionId=version)["Body"].read(), b"onetwo")
        self.assertEqual(contents(self.s3, self.copy), {"key": b"newer"})
        self.assertEqual(self.azure().get_blob_client(self.copy, "key", snapshot).download_blob().readall(), b"one")

    def test_a_locked_replica_keeps_its_bytes_and_only_loses_grants(self):
        self.begin()
        self.after_acl("public-read")
        self.hold(self.copy, "ON")
        self.blob.append_block(b"two")
        self.assertEqual(self.after_acl("public-read"), ("FAILED", PUBLIC))
        self.assertEqual(self.after_acl("private"), ("FAILED", PRIVATE))
        self.assertEqual(self.after_acl("public-read"), ("FAILED", PRIVATE))
        self.assertEqual(contents(self.s3, self.copy), {"key": b"one"})
        self.hold(self.copy, "OFF")
        self.assertEqual(self.after_acl("public-read"), ("COMPLETED", PUBLIC))
        self.assert_replicated(b"onetwo")

    def test_a_replica_that_cannot_take_a_lock_becomes_private(self):
        self.begin()
        self.after_acl("public-read")
        self.hold(self.source, "ON")
        self.assertEqual(self.after_acl("private"), ("FAILED", PRIVATE))

    def test_the_replica_of_a_blob_that_grew_too_large_becomes_private(self):
        self.blob.create_page_blob(PAGE)
        self.after_acl("public-read")
        self.blob.resize_blob(6 << 30)
        self.assertEqual(self.after_acl("private"), ("FAILED", PRIVATE))

    def test_tags_that_azure_sets_follow(self):
        self.begin()
        for value in range(10, 0, -1):
            self.blob.set_blob_tags({"a": str(value)})
        self.assertEqual(self.settled("key"), "COMPLETED")
        self.assertEqual(self.s3.get_object_tagging(Bucket=self.copy, Key="key")["TagSet"], [TAG])


class OneServer(WithBlob):
    def test_an_append_and_the_lock_after_it_arrive_together(self):
        self.begin()
        self.hold(self.copy, "OFF")
        self.control("POST", "faults", {"effect": "delay", "api": "events", "delay": "60s"})
        self.blob.append_block(b"two")
        self.hold(self.source, "ON")
        self.server.stop()
        self.start_again()
        self.assert_replicated(b"onetwo")
        self.assertEqual(self.s3.head_object(Bucket=self.copy, Key="key")["ObjectLockLegalHoldStatus"], "ON")


if __name__ == "__main__":
    unittest.main()
