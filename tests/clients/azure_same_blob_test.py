"""What stays of a blob when it is copied onto itself, sealed or undeleted, and which signatures reach it."""

import base64
import datetime
import hashlib
import unittest
import uuid
from concurrent.futures import ThreadPoolExecutor

from azure.core.exceptions import HttpResponseError
from azure.storage import blob as library

from emulated import Emulated, call
from plain_http import DEVELOPMENT
from strata_server import wait_for

PAGE = b"p" * 512


def in_hours(hours):
    return datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(hours=hours)


class Blobs(Emulated):
    def setUp(self):
        self.container = self.azure().create_container("c" + uuid.uuid4().hex)

    def blob(self, kind="BlockBlob"):
        return self.container.upload_blob(kind, PAGE, kind, metadata={"a": "old"})

    def container_sas(self, letters="r", **times):
        return library.generate_container_sas(DEVELOPMENT.name, self.container.container_name,
                                              DEVELOPMENT.for_azure(), permission=letters, **times)


class Copies(Blobs):
    def test_a_copy_onto_itself_keeps_the_bytes(self):
        for status in None, "Suspended", "Enabled":
            if status:
                self.s3.put_bucket_versioning(Bucket=self.container.container_name,
                                              VersioningConfiguration={"Status": status})
            for kind in "BlockBlob", "AppendBlob", "PageBlob":
                with self.subTest(status=status, kind=kind):
                    blob = self.container.upload_blob(f"{kind}-{status}", PAGE, kind, metadata={"a": "old"})
                    before = blob.get_blob_properties().etag
                    blob.start_copy_from_url(blob.url, metadata={"b": "new"}, tags={"t": "1"})
                    self.assertEqual(blob.download_blob().readall(), PAGE)
                    after = blob.get_blob_properties()
                    self.assertEqual((after.blob_type, after.metadata, after.copy.status, after.tag_count),
                                     (kind, {"b": "new"}, "success", 1))
                    self.assertNotEqual(after.etag, before)

    def test_a_copy_onto_itself_heeds_and_keeps_the_lease(self):
        blob = self.blob("AppendBlob")
        lease = blob.acquire_lease()
        with self.assertRaises(HttpResponseError) as refused:
            blob.start_copy_from_url(blob.url)
        self.assertEqual(refused.exception.error_code, "LeaseIdMissing")
        blob.start_copy_from_url(blob.url, destination_lease=lease)
        blob.append_block(b"more", lease=lease)
        self.assertEqual(blob.download_blob().readall(), PAGE + b"more")

    def test_a_snapshot_is_copied_onto_its_blob(self):
        blob = self.blob("PageBlob")
        snapshot = blob.create_snapshot()["snapshot"]
        blob.clear_page(0, 512)
        blob.start_copy_from_url(f"{blob.url}?snapshot={snapshot}")
        self.assertEqual(blob.download_blob().readall(), PAGE)


class RefusedCopies(Blobs):
    """Append and page blobs are copied into a destination that exists already."""

    def check_refused(self, container, **options):
        for kind in "AppendBlob", "PageBlob":
            with self.subTest(kind=kind, options=list(options)):
                source = self.container.upload_blob(uuid.uuid4().hex, PAGE, kind)
                copy = container.get_blob_client("copy-" + source.blob_name)
                with self.assertRaises(HttpResponseError) as refused:
                    copy.start_copy_from_url(source.url, **options)
                self.assertFalse(copy.exists())
                self.assertEqual(refused.exception.error_code, "FeatureNotSupported")

    def test_a_lock_leaves_no_blob_of_zeroes(self):
        name = "c" + uuid.uuid4().hex
        self.s3.create_bucket(Bucket=name, ObjectLockEnabledForBucket=True)
        container = self.azure().get_container_client(name)
        container.get_blob_client("unlocked").start_copy_from_url(self.blob("PageBlob").url)
        self.check_refused(container, legal_hold=True)
        self.check_refused(container, immutability_policy=library.ImmutabilityPolicy(
            expiry_time=in_hours(1), policy_mode="Locked"))
        self.s3.put_object_lock_configuration(Bucket=name, ObjectLockConfiguration={
            "ObjectLockEnabled": "Enabled", "Rule": {"DefaultRetention": {"Mode": "COMPLIANCE", "Days": 1}}})
        self.check_refused(container)

    def test_neither_does_retention_by_google(self):
        for setting in {"retentionPolicy": {"retentionPeriod": "3600"}}, {"defaultEventBasedHold": True}:
            name = "c" + uuid.uuid4().hex
            made = call("POST", f"http://{self.listeners['gcs']}/storage/v1/b?project=p", {"name": name, **setting})
            self.assertEqual(made[0], 200)
            self.check_refused(self.azure().get_container_client(name))

    def test_neither_does_a_customer_key(self):
        key = b"k" * 32
        self.check_refused(self.container, headers={
            "x-ms-encryption-key": base64.b64encode(key).decode(), "x-ms-encryption-algorithm": "AES256",
            "x-ms-encryption-key-sha256": base64.b64encode(hashlib.sha256(key).digest()).decode()})


class DataLake(Blobs):
    def test_a_flush_loses_no_acknowledged_tags(self):
        blob = self.container.upload_blob("file", b"")
        url = f"{blob.url}?{self.container_sas('at', expiry=in_hours(1))}"
        with ThreadPoolExecutor(2) as pool:
            for size in range(40):
                self.assertEqual(call("PATCH", f"{url}&action=append&position={size}", b"x")[0], 202)
                tags = f"<Tags><TagSet><Tag><Key>size</Key><Value>{size}</Value></Tag></TagSet></Tags>".encode()
                tagged = pool.submit(call, "PUT", f"{url}&comp=tags", tags)
                flushed = pool.submit(call, "PATCH", f"{url}&action=flush&position={size + 1}", b"")
                self.assertEqual((tagged.result()[0], flushed.result()[0]), (204, 200))
                self.assertEqual(blob.get_blob_tags(), {"size": str(size)})

    def test_it_extends_no_sealed_blob_and_no_page_blob(self):
        sealed = self.blob("AppendBlob")
        sealed.seal_append_blob()
        for blob, code in (sealed, "BlobIsSealed"), (self.blob("PageBlob"), "InvalidBlobType"):
            sas = self.container_sas("a", expiry=in_hours(1))
            status, answer = call("PATCH", f"{blob.url}?action=append&position=512&flush=true&{sas}", b"x")
            self.assertEqual(status, 409)
            self.assertEqual((answer["error"]["code"], blob.download_blob().readall()), (code, PAGE))


class Undeleting(Blobs):
    def test_the_lease_ends_with_the_blob(self):
        self.azure().set_service_properties(delete_retention_policy=library.RetentionPolicy(True, 1))
        blob = self.blob()
        blob.delete_blob(lease=blob.acquire_lease())
        blob.undelete_blob()
        self.assertEqual(blob.get_blob_properties().lease.state, "available")


class Signatures(Blobs):
    def test_that_of_a_container_reaches_snapshots(self):
        blob = self.blob()
        url = f"{blob.url}?snapshot={blob.create_snapshot()['snapshot']}"
        blob.upload_blob(b"later", overwrite=True)
        self.assertEqual(call("GET", f"{url}&{self.container_sas(expiry=in_hours(1))}"), (200, PAGE))

    def test_that_of_a_snapshot_reaches_only_that(self):
        blob = self.blob()
        first, second = (blob.create_snapshot()["snapshot"] for _ in range(2))
        sas = library.generate_blob_sas(DEVELOPMENT.name, blob.container_name, blob.blob_name, first,
                                        DEVELOPMENT.for_azure(), permission="r", expiry=in_hours(1))
        for query, status in (f"snapshot={first}&", 200), (f"snapshot={second}&", 403), ("", 403):
            self.assertEqual(call("GET", f"{blob.url}?{query}{sas}")[0], status, query)

    def test_that_of_a_blob_reaches_its_versions(self):
        self.s3.put_bucket_versioning(Bucket=self.container.container_name,
                                      VersioningConfiguration={"Status": "Enabled"})
        blob = self.blob()
        first = blob.get_blob_properties().version_id
        blob.upload_blob(b"later", overwrite=True)
        sas = library.generate_blob_sas(DEVELOPMENT.name, blob.container_name, blob.blob_name, None,
                                        DEVELOPMENT.for_azure(), permission="r", expiry=in_hours(1))
        self.assertEqual(call("GET", f"{blob.url}?versionid={first}&{sas}"), (200, PAGE))


class Log(Blobs):
    def test_it_says_that_a_signature_is_late_or_early(self):
        url = self.blob().url
        for times, words in (({"expiry": in_hours(-1)}, "has expired"),
                             ({"start": in_hours(1), "expiry": in_hours(2)}, "is not valid yet")):
            self.assertEqual(call("GET", f"{url}?{self.container_sas(**times)}")[0], 403)
            wait_for(lambda: "The signed URL " + words in self.server.log(), 10, words)


if __name__ == "__main__":
    unittest.main()
