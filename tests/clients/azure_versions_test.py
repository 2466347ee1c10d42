"""Blob versions with --azure-versioning, through Azure's SDK."""

import base64
import datetime
import hashlib
import json
import os
import unittest
import uuid
from concurrent.futures import ThreadPoolExecutor

from azure.core import MatchConditions
from azure.core.exceptions import HttpResponseError
from azure.storage import blob as library
from azure.storage.filedatalake import DataLakeFileClient

from emulated import Emulated
from plain_http import DEVELOPMENT
from strata_server import wait_for

TIME = r"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{7}Z$"
NO_VERSION = "2020-01-01T00:00:00.0000000Z"


class WithVersions(Emulated):
    arguments = ("--azure-versioning",)

    def setUp(self):
        self.use("c" + uuid.uuid4().hex)
        self.container.create_container()

    def use(self, name):
        self.name = name
        self.container = self.azure().get_container_client(name)
        self.blob = self.container.get_blob_client("k")

    def file(self):
        key = {"account_name": DEVELOPMENT.name, "account_key": DEVELOPMENT.for_azure()}
        return DataLakeFileClient(self.azure().url, self.name, "k", key)

    def write(self, data, **options):
        return self.blob.upload_blob(data, overwrite=True, **options)["version_id"]

    def content(self, version=None, **options):
        return self.blob.download_blob(version_id=version, **options).readall()

    def versions(self):
        listed = self.container.list_blobs(include=["versions"], results_per_page=7)
        return [(one.version_id, bool(one.is_current_version)) for one in listed]

    def refused(self, code):
        return self.assertRaisesRegex(HttpResponseError, code)


class Versions(WithVersions):
    def test_ids_are_distinct_times_in_the_order_of_the_writes(self):
        with ThreadPoolExecutor(8) as pool:
            ids = list(pool.map(self.write, [b"%d" % number for number in range(30)]))
        self.assertEqual(self.versions(), [(one, one == max(ids)) for one in sorted(ids)])
        for number, one in enumerate(ids):
            self.assertRegex(one, TIME)
            self.assertEqual(self.content(one), b"%d" % number)
        properties = self.blob.get_blob_properties()
        self.assertAlmostEqual(datetime.datetime.fromisoformat(max(ids)), properties.last_modified,
                               delta=datetime.timedelta(seconds=1))
        self.assertEqual([one.version_id for one in self.container.list_blobs()], [max(ids)])

    def test_reads_say_which_version_is_current(self):
        old, new = self.write(b"old"), self.write(b"new")
        for asked, expected in ((None, (new, True)), (new, (new, True)), (old, (old, None))):
            found = self.blob.get_blob_properties(version_id=asked)
            self.assertEqual((found.version_id, found.is_current_version), expected)
        of_longer_name = self.container.get_blob_client("k2").upload_blob(b"x")["version_id"]
        for missing in {NO_VERSION, of_longer_name, "nonsense", "9999-12-31T23:59:59Z"} - {new}:
            self.assertFalse(self.blob.exists(version_id=missing), missing)
            with self.refused("BlobNotFound"):
                self.blob.delete_blob(version_id=missing)

    def test_metadata_makes_a_version_but_properties_tags_and_tiers_do_not(self):
        first = self.write(b"x", metadata={"n": "1"}, tags={"t": "1"})
        etag = self.blob.get_blob_properties().etag
        second = self.blob.set_blob_metadata({"n": "2"})["version_id"]
        with self.refused("ConditionNotMet"):
            self.blob.set_blob_metadata({}, etag=etag, match_condition=MatchConditions.IfNotModified)
        self.assertEqual(self.blob.get_blob_tags(), {"t": "1"})
        self.blob.set_blob_tags({"t": "2"})
        self.blob.set_http_headers(library.ContentSettings("text/plain"))
        self.blob.set_standard_blob_tier("Cool", version_id=first)
        listed = self.container.list_blobs(include=["versions", "metadata", "tags"])
        self.assertEqual([(one.version_id, one.metadata["n"], one.tags["t"], one.blob_tier) for one in listed],
                         [(first, "1", "1", "Cool"), (second, "2", "2", "Hot")])

    def test_a_snapshot_makes_a_version_and_keeps_the_entity_tag(self):
        first = self.blob.upload_blob(b"x")
        unchanged = {"etag": first["etag"], "match_condition": MatchConditions.IfNotModified}
        second, third = (self.blob.create_snapshot(**unchanged) for _ in range(2))
        self.assertEqual(third["etag"], first["etag"])
        self.assertEqual(self.versions(), [(one["version_id"], one is third) for one in (first, second, third)])
        for change in (self.blob.set_http_headers, self.blob.set_blob_metadata):
            unchanged["etag"] = self.blob.create_snapshot()["etag"]
            self.assertNotEqual(change(**unchanged)["etag"], unchanged["etag"])

    def test_a_flush_after_a_snapshot_changes_the_entity_tag_but_a_lease_does_not(self):
        file = self.file()
        etag = file.create_file()["etag"]
        self.blob.create_snapshot()
        self.blob.acquire_lease().release()
        self.assertEqual(self.blob.get_blob_properties().etag, etag)
        file.append_data(b"x", 0)
        self.assertNotEqual(file.flush_data(1)["etag"], etag)

    def test_unflushed_appends_outlive_metadata_and_snapshots_but_no_replacement(self):
        file = self.file()
        file.create_file()
        file.append_data(b"a", 0)
        self.blob.set_blob_metadata({"n": "1"})
        file.append_data(b"b", 1)
        self.blob.create_snapshot()
        file.flush_data(2)
        self.assertEqual(self.content(), b"ab")
        file.append_data(b"c", 2)
        self.s3.put_object(Bucket=self.name, Key="k", Body=b"xy")
        self.blob.set_blob_metadata({"n": "2"})
        with self.refused("InvalidFlushPosition"):
            file.flush_data(3)

    def test_appends_change_only_the_current_version_and_keep_its_id(self):
        first = self.blob.create_append_blob()["version_id"]
        self.blob.append_block(b"a")
        second = self.blob.set_blob_metadata({"n": "2"})["version_id"]
        self.blob.append_block(b"b")
        self.assertEqual([self.content(first), self.content(second)], [b"a", b"ab"])

    def test_a_deleted_blob_is_restored_by_a_copy(self):
        old, new = self.write(b"old"), self.write(b"new")
        with self.refused("OperationNotAllowedOnRootBlob"):
            self.blob.delete_blob(version_id=new)
        self.blob.delete_blob()
        self.assertEqual(self.versions(), [(old, False), (new, False)])
        self.blob.delete_blob(version_id=new)
        self.assertFalse(self.blob.exists())
        with self.refused("CannotVerifyCopySource"):
            self.blob.start_copy_from_url(f"{self.blob.url}?versionid={new}")
        copy = self.blob.start_copy_from_url(f"{self.blob.url}?versionid={old}")["version_id"]
        self.assertEqual((self.content(), self.versions()), (b"old", [(old, False), (copy, True)]))
        self.container.delete_container()

    def test_a_lease_binds_only_the_current_version(self):
        old = self.write(b"x")
        lease = self.blob.acquire_lease()
        self.blob.set_blob_metadata({}, lease=lease)
        self.assertEqual(self.blob.get_blob_properties(version_id=old).lease.state, "available")
        self.container.delete_blobs({"name": "k", "version_id": old})
        with self.refused("LeaseIdMissing"):
            self.blob.set_blob_metadata({})
        self.assertEqual(len(self.versions()), 1)

    def test_a_signature_reaches_only_its_version(self):
        old, new = self.write(b"old"), self.write(b"new")
        grant = library.generate_blob_sas(DEVELOPMENT.name, self.name, "k", account_key=DEVELOPMENT.for_azure(),
                                          version_id=old, permission="r", expiry="2100-01-01")
        self.blob = library.BlobClient.from_blob_url(self.blob.url, grant)
        self.assertEqual(self.content(old), b"old")
        with self.refused("AuthenticationFailed"):
            self.content(new)

    def test_a_policy_on_s3s_id_holds_for_the_time(self):
        old, new = self.write(b"old"), self.write(b"new")
        of_s3 = self.s3.head_object(Bucket=self.name, Key="k")["VersionId"]
        self.s3.put_bucket_policy(Bucket=self.name, Policy=json.dumps({"Version": "2012-10-17", "Statement": [{
            "Effect": "Deny", "Principal": "*", "Action": "s3:GetObjectVersion",
            "Resource": f"arn:aws:s3:::{self.name}/*", "Condition": {"StringEquals": {"s3:VersionId": of_s3}}}]}))
        self.assertEqual(self.content(old), b"old")
        with self.refused("AuthorizationFailure"):
            self.content(new)
        with self.refused("CannotVerifyCopySource"):
            self.blob.start_copy_from_url(f"{self.blob.url}?versionid={new}")

    def test_a_new_version_needs_and_keeps_the_customers_key(self):
        key = os.urandom(32)
        headers = {"x-ms-encryption-algorithm": "AES256", "x-ms-encryption-key": base64.b64encode(key).decode(),
                   "x-ms-encryption-key-sha256": base64.b64encode(hashlib.sha256(key).digest()).decode()}
        self.write(b"secret", headers=dict(headers))
        with self.refused("BlobUsesCustomerSpecifiedEncryption"):
            self.blob.set_blob_metadata({})
        made = self.blob.set_blob_metadata({}, headers=dict(headers))["version_id"]
        self.assertEqual(self.content(made, headers=headers), b"secret")

    def test_an_existing_container_gets_versions_at_its_first_write(self):
        self.s3.put_object(Bucket="box", Key="k", Body=b"before")
        self.use("box")
        self.assertIsNone(self.blob.get_blob_properties().version_id)
        self.assertNotIn("Status", self.s3.get_bucket_versioning(Bucket="box"))
        new = self.blob.set_blob_metadata({"n": "1"})["version_id"]
        (old, _), _ = self.versions()
        self.assertLess(old, new)
        self.assertEqual(self.blob.get_blob_properties(version_id=old).version_id, old)
        self.assertEqual([self.content(old), self.content("null")], [b"before"] * 2)

    def test_a_bucket_that_s3_versioned_keeps_its_ids_and_rules(self):
        self.s3.put_bucket_versioning(Bucket="other", VersioningConfiguration={"Status": "Enabled"})
        old = self.s3.put_object(Bucket="other", Key="k", Body=b"old")["VersionId"]
        self.use("other")
        new = self.write(b"new")
        self.assertEqual(self.blob.set_blob_metadata({"n": "1"})["version_id"], new)
        self.blob.delete_blob(version_id=new)
        self.assertEqual(self.versions(), [(old, True)])

    def test_the_other_apis_share_the_versions(self):
        self.assertEqual(self.s3.get_bucket_versioning(Bucket=self.name)["Status"], "Enabled")
        self.s3.put_bucket_versioning(Bucket=self.name, VersioningConfiguration={"Status": "Enabled"})
        bucket = self.google().bucket(self.name)
        bucket.versioning_enabled = True
        bucket.patch()
        of_s3 = self.s3.put_object(Bucket=self.name, Key="k", Body=b"x")["VersionId"]
        time = self.blob.get_blob_properties(version_id=of_s3).version_id
        self.assertRegex(time, TIME)
        self.s3.put_bucket_versioning(Bucket=self.name, VersioningConfiguration={"Status": "Suspended"})
        self.assertIsNone(self.write(b"y"))
        self.assertEqual(self.content(time), b"x")

    def test_a_version_made_by_metadata_is_replicated(self):
        replica = self.azure().create_container(self.name + "-copy").get_blob_client("k")
        self.write(b"x")
        self.s3.put_bucket_replication(Bucket=self.name, ReplicationConfiguration={
            "Role": "arn:aws:iam::123456789012:role/copier", "Rules": [
                {"Status": "Enabled", "Prefix": "", "Destination": {"Bucket": f"arn:aws:s3:::{self.name}-copy"}}]})
        made = self.blob.set_blob_metadata({"n": "1"})["version_id"]
        wait_for(lambda: replica.exists(version_id=made), 20, "the replica")
        self.assertEqual(replica.download_blob().readall(), b"x")


class Killed(WithVersions):
    def restart_without_the_switch(self):
        self.server.kill()
        self.server.arguments = [word for word in self.server.arguments if word not in self.arguments]
        self.server.start()
        self.listeners = self.server.status()["listeners"]
        self.use(self.name)

    def test_shared_bytes_outlive_deletions_and_undeletions(self):
        data = os.urandom(2 << 20)
        ids = [self.write(data), *(self.blob.set_blob_metadata({})["version_id"] for _ in range(20))]
        self.blob.delete_blob(version_id=ids.pop(0))
        self.restart_without_the_switch()
        ids.append(self.blob.set_blob_metadata({})["version_id"])
        self.azure().set_service_properties(delete_retention_policy=library.RetentionPolicy(True, 1))
        self.blob.delete_blob()
        for one in ids[1:]:
            self.blob.delete_blob(version_id=one)
        listed = self.container.list_blobs(include=["versions", "deleted"], results_per_page=3)
        self.assertEqual([(one.version_id, bool(one.deleted)) for one in listed], [(one, one > ids[0]) for one in ids])
        self.blob.undelete_blob()
        self.restart_without_the_switch()
        self.assertEqual(self.versions(), [(one, False) for one in ids])
        self.azure().set_service_properties(delete_retention_policy=library.RetentionPolicy(False))
        for one in ids[:-1]:
            self.blob.delete_blob(version_id=one)
        self.assertEqual(self.content(ids[-1]), data)


if __name__ == "__main__":
    unittest.main()
