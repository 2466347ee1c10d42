"""Options of Azure's SDKs that select what is listed or describe what is written, with their exact results."""

import base64
import datetime
import hashlib
import io
import itertools
import unittest
import uuid

from azure.core.exceptions import HttpResponseError
from azure.storage import blob as library
from azure.storage.filedatalake import ContentSettings, DataLakeFileClient, DataLakeServiceClient

from emulated import Emulated
from plain_http import DEVELOPMENT, Line, Request, shared_key


class WithContainer(Emulated):
    def setUp(self):
        self.name = "c" + uuid.uuid4().hex
        self.connect()
        self.container.create_container()
        self.control("DELETE", "requests")

    def connect(self):
        self.client = self.azure()
        self.container = self.client.get_container_client(self.name)
        key = {"account_name": self.client.account_name, "account_key": self.client.credential.account_key}
        self.lake = DataLakeServiceClient(self.client.url, key, retry_total=0).get_file_system_client(self.name)

    def upload(self, *names):
        return [self.container.get_blob_client(name).upload_blob(b"x", overwrite=True) for name in names]

    def reported(self):
        calls = self.control("POST", "requests/find", {"api": "azure"})["requests"]
        return {(call["operation"], name) for call in calls for name in call.get("ignored", [])}


class Listings(WithContainer):
    def keep_versions(self):
        self.s3.put_bucket_versioning(Bucket=self.name, VersioningConfiguration={"Status": "Enabled"})

    def test_a_prefix_is_listed_if_one_of_its_blobs_is_within_the_bounds(self):
        self.upload("a", "b/2", "b/4", "c")
        for include, (start, end, names) in itertools.product((None, ["versions"]), (
                ("a", "c", "a b/"), ("b/4", "", "b/ c"), ("b/5", "", "c"), ("", "b/2", "a"), ("b/3", "b/4", ""))):
            listed = self.container.walk_blobs(include=include, start_from=start or None, results_per_page=1,
                                               params={"endBefore": end} if end else {})
            self.assertEqual([entry.name for entry in listed], names.split(), (include, start, end))

    def test_versions_fill_pages_and_end_although_each_is_overwritten(self):
        self.keep_versions()
        written = [answer["version_id"] for answer in self.upload(*"a" * 20, "b")]
        seen = []
        for page in itertools.islice(self.container.list_blobs(include=["versions"], results_per_page=3).by_page(), 9):
            blobs = list(page)
            self.assertEqual(len(blobs), 3)
            seen += [blob.version_id for blob in blobs]
            self.upload(blobs[-1].name)
        self.assertEqual(seen, written)

    def test_deleted_blobs_that_have_versions(self):
        self.keep_versions()
        self.upload("a", "a", "b")
        self.container.delete_blob("a")
        listed = self.container.list_blobs(include=["deletedwithversions"])
        self.assertEqual([(blob.name, bool(blob.has_versions_only)) for blob in listed], [("a", True), ("b", False)])

    def test_deleted_paths_are_listed_alone_and_restored(self):
        self.client.set_service_properties(delete_retention_policy=library.RetentionPolicy(True, 1))
        self.addCleanup(self.client.set_service_properties, delete_retention_policy=library.RetentionPolicy())
        self.upload("gone", "there")
        self.lake.delete_file("gone")
        (path,) = self.lake.list_deleted_paths()
        self.lake.create_file("gone")
        with self.assertRaisesRegex(HttpResponseError, "BlobAlreadyExists"):
            self.lake._undelete_path(path.name, path.deletion_id)
        self.lake.delete_file("gone")
        self.assertEqual(self.lake._undelete_path(path.name, path.deletion_id).download_file().readall(), b"x")
        self.assertEqual(list(self.container.list_blob_names()), ["gone", "there"])

    def test_only_files_or_directories(self):
        self.lake.create_directory("d")
        self.upload("f")
        for kind in "files", "directories":
            self.assertEqual([blob.name for blob in self.container.list_blobs(params={"showonly": kind})], [kind[0]])

    def test_a_directory_is_listed_once_and_by_its_name(self):
        self.lake.create_directory("d/a")
        self.upload("d/a.1", "d/a/f", "d/b.1", "d/b.2", "d/b.3", "d/b/f")
        names = ["d/a", "d/a.1", "d/b", "d/b.1", "d/b.2", "d/b.3"]
        for size, start in itertools.product((1, 2, 9), ("a", "a.1", "b")):
            listed = self.lake.get_paths("d", recursive=False, max_results=size, start_from=start)
            self.assertEqual([path.name for path in listed], names[names.index("d/" + start):])
        with self.fault("empty-page"), self.fault("short-page", entries=2):
            pages = [[path.name for path in page] for page in self.lake.get_paths("d", recursive=False).by_page()]
        self.assertEqual((pages[0], sum(pages, [])), ([], names))


class Copies(WithContainer):
    def test_a_copy_is_sealed_like_its_source_unless_the_request_decides(self):
        log, copy = map(self.container.get_blob_client, ("log", "copy"))
        log.create_append_blob()
        log.append_block(b"x")
        log.seal_append_blob()
        for seal, sealed in (None, True), (False, False):
            copy.start_copy_from_url(log.url, seal_destination_blob=seal)
            self.assertEqual(bool(copy.get_blob_properties().is_append_blob_sealed), sealed)

    def test_a_source_is_read_only_with_its_own_key(self):
        def headers(prefix, key):
            return {prefix + "encryption-key": base64.b64encode(key).decode(),
                    prefix + "encryption-key-sha256": base64.b64encode(hashlib.sha256(key).digest()).decode()}
        source, copy = map(self.container.get_blob_client, ("source", "copy"))
        source.upload_blob(b"secret", headers=headers("x-ms-", b"a" * 32))
        with self.assertRaisesRegex(HttpResponseError, "EncryptionMismatch"):
            copy.upload_blob_from_url(source.url, headers=headers("x-ms-source-", b"b" * 32))
        copy.upload_blob_from_url(source.url, headers=headers("x-ms-source-", b"a" * 32))
        self.assertEqual(copy.download_blob().readall(), b"secret")


class Signatures(WithContainer):
    def signatures(self, permission):
        """One that states the permission, and one that has it from a stored policy."""
        expiry = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=1)
        self.container.set_container_access_policy({"stored": library.AccessPolicy(permission, expiry)})
        return [library.generate_container_sas(DEVELOPMENT.name, self.name, DEVELOPMENT.for_azure(), **terms)
                for terms in ({"permission": permission, "expiry": expiry}, {"policy_id": "stored"})]

    def test_an_overwrite_needs_the_permission_to_write(self):
        def put_blob(name, sas):
            library.BlobClient(self.client.url, self.name, name, credential=sas).upload_blob(b"", overwrite=True)

        def create_file(name, sas):
            DataLakeFileClient(self.client.url, self.name, name, sas).create_file()
        for write in put_blob, create_file:
            for sas in self.signatures("c"):
                name = uuid.uuid4().hex
                write(name, sas)
                with self.assertRaisesRegex(HttpResponseError, "not authorized to perform blob overwrites"):
                    write(name, sas)
            for sas in self.signatures("w"):
                write(name, sas)

    def test_an_overridden_method_is_signed_as_sent_and_authorized_as_meant(self):
        url = self.lake.create_file("f").url + "?action=append&position=0&"

        def append(sas=""):
            return Request.to("PUT", url + sas, headers={"X-HTTP-Method-Override": "PATCH"}, body=b"x")
        with Line(self.listeners["azure"]) as line:
            self.assertEqual(line.send(shared_key(append(), DEVELOPMENT)).status, 202)
            for permission, status in ("rc", 403), ("a", 202):
                self.assertEqual(line.send(append(self.signatures(permission)[0])).status, status)


class Paths(WithContainer):
    def test_a_flush_sets_content_headers_and_drops_an_outdated_md5(self):
        file = self.lake.create_file("f", content_settings=ContentSettings(content_language="de"))
        md5 = bytearray(hashlib.md5(b"ab").digest())

        def content():
            settings = file.get_file_properties().content_settings
            return settings.content_type, settings.content_language, settings.content_md5
        file.append_data(b"ab", 0)
        file.flush_data(2, content_settings=ContentSettings(content_type="text/csv"))
        file.flush_data(2, content_settings=ContentSettings(content_md5=md5))
        self.assertEqual(content(), ("text/csv", "de", md5))
        file.append_data(b"cd", 2, flush=True)
        self.assertEqual(content(), ("text/csv", "de", None))

    def test_an_append_that_flushes_must_extend_the_file(self):
        file = self.lake.create_file("f")
        file.append_data(b"ab", 0, flush=True)
        for position in 0, 9:
            with self.assertRaisesRegex(HttpResponseError, "InvalidFlushPosition"):
                file.append_data(b"xy", position, flush=True)
        file.append_data(b"cd", 2, flush=True, lease_action="acquire-release", lease=str(uuid.uuid4()))
        self.assertEqual(file.download_file().readall(), b"abcd")

    def test_a_new_file_has_nothing_that_was_appended_to_the_old_one(self):
        self.lake.create_file("f").append_data(b"old", 0)
        with self.assertRaisesRegex(HttpResponseError, "InvalidFlushPosition"):
            self.lake.create_file("f").flush_data(3)

    def test_deletes_and_renames_leave_no_appended_data(self):
        for name in "d/f", "f", "old", "new":
            self.lake.create_file(name).append_data(b"x", 0)
        self.lake.delete_directory("d")
        self.lake.delete_file("f", params={"recursive": "false"})
        file = self.lake.get_file_client("old").rename_file(f"{self.name}/new")
        self.assertEqual([blob.name for blob in self.container.list_blobs(include=["uncommittedblobs"])], ["new"])
        with self.assertRaisesRegex(HttpResponseError, "InvalidFlushPosition"):
            file.flush_data(1)

    def test_a_rename_replaces_the_properties_that_it_names(self):
        file = self.lake.create_file("old", metadata={"a": "b"})
        file = file.rename_file(f"{self.name}/new", content_settings=ContentSettings(content_type="text/csv"))
        properties = file.get_file_properties()
        self.assertEqual((properties.content_settings.content_type, properties.metadata), ("text/csv", {"a": "b"}))
        file = file.rename_file(f"{self.name}/newer", headers={"x-ms-properties": "c=ZA=="})
        self.assertEqual(file.get_file_properties().metadata, {"c": "d"})


class Killed(WithContainer):
    def test_flushed_and_retained_data_survive(self):
        self.s3.put_bucket_encryption(Bucket=self.name, ServerSideEncryptionConfiguration={
            "Rules": [{"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}}]})
        size = 300_000
        file = self.lake.create_file("f")
        file.append_data(b"a" * size, 0, flush=True)
        file.append_data(b"b" * size, size)
        file.append_data(b"c" * size, 2 * size)
        file.flush_data(2 * size, retain_uncommitted_data=True)
        self.server.kill()
        self.server.start()
        self.listeners = self.server.status()["listeners"]
        self.connect()
        file = self.lake.get_file_client("f")
        self.assertEqual(file.get_file_properties().size, 2 * size)
        file.flush_data(3 * size)
        self.assertEqual(file.download_file().readall(), b"a" * size + b"b" * size + b"c" * size)


class Reports(WithContainer):
    def test_ordinary_calls_cause_none(self):
        client = self.azure(max_single_put_size=512, max_block_size=512, max_page_size=512)
        for kind in library.BlobType:
            blob = client.get_blob_client(self.name, kind.value)
            blob.upload_blob(io.BytesIO(b"x" * 1024), kind, metadata={"a": "b"}, tags={"a": "b"}, validate_content=True,
                             content_settings=library.ContentSettings("text/csv"))
            blob.download_blob(validate_content=True).readall()
        self.lake.get_file_client("d/f").upload_data(b"x", overwrite=True, metadata={"a": "b"},
                                                     content_settings=ContentSettings(content_type="text/csv"))
        list(self.lake.get_paths(max_results=2, upn=True))
        self.lake.get_directory_client("d").rename_directory(f"{self.name}/e").delete_directory()
        client.set_service_properties(**client.get_service_properties())
        self.assertEqual(self.reported(), set())

    def test_values_without_effect_are_reported(self):
        list(self.container.list_blobs(include=["permissions"], params={"newFilter": "a"}))
        self.container.get_blob_client("log").create_append_blob(headers={"x-ms-access-tier": "Cool"})
        self.lake.create_file("f").rename_file(f"{self.name}/g", headers={"x-ms-permissions": "0700"})
        self.assertEqual(self.reported(), {
            ("List Blobs", "query:include"), ("List Blobs", "query:newFilter"),
            ("Put Blob", "header:x-ms-access-tier"), ("Path Create", "header:x-ms-permissions")})

    def test_values_that_the_blob_or_another_header_overrules_are_reported(self):
        blob = self.container.upload_blob("f", b"x", headers={"Content-MD5": "A" * 22 + "=="},
                                          content_settings=ContentSettings(content_md5=hashlib.md5(b"x").digest()))
        self.container.get_blob_client("copy").start_copy_from_url(blob.url, seal_destination_blob=True)
        self.lake.get_file_client("f").append_data(b"y", 0)
        self.assertEqual(self.reported(), {("Put Blob", "header:content-md5"), ("Path Update", "query:position"),
                                           ("Copy Blob", "header:x-ms-seal-blob")})


if __name__ == "__main__":
    unittest.main()
