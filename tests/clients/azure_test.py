"""Azure's own Python library on the development account, and boto3 on the same objects."""

import base64
import datetime
import hashlib
import io
import json
import os
import sys
import time
import unittest
import urllib.error
import urllib.request
import uuid

from strata_server import StrataServer

MIB = 1024 * 1024


class AzureBlobStorage(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        # Clients of this machine may use the development account, although the owner has keys of his own.
        cls.server = StrataServer(arguments=["--azure", "127.0.0.1:0", "--azure-clients", "local"])
        from cryptography.hazmat.primitives import serialization
        from cryptography.hazmat.primitives.asymmetric import rsa
        cls.token_key = rsa.generate_private_key(65537, 2048)
        cls.server.data.mkdir(parents=True, exist_ok=True)
        (cls.server.data / "azure-token-key.pem").write_bytes(cls.token_key.public_key().public_bytes(
            serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo))
        cls.server.start()
        cls.address = "http://" + cls.server.status()["listeners"]["azure"]
        import azure.storage.blob as library
        print("azure-storage-blob", library.__version__, file=sys.stderr)
        cls.library = library
        cls.key = ("Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/"
                   "K1SZFPTOtr/KBHBeksoGMGw==")
        cls.client = library.BlobServiceClient.from_connection_string(
            f"DefaultEndpointsProtocol=http;AccountName=devstoreaccount1;AccountKey={cls.key};"
            f"BlobEndpoint={cls.address}/devstoreaccount1;", retry_total=0)
        cls.s3 = cls.server.boto3()
        cls.container = cls.client.create_container("container")

    @classmethod
    def tearDownClass(cls):
        cls.server.__exit__()

    def fails(self, code, call, *arguments, **options):
        from azure.core.exceptions import HttpResponseError
        with self.assertRaises(HttpResponseError) as caught:
            call(*arguments, **options)
        self.assertEqual(caught.exception.error_code, code)

    def blob(self, name=None):
        return self.container.get_blob_client(name or uuid.uuid4().hex)

    def test_containers(self):
        made = self.client.create_container("second", metadata={"Team": "blue"}, public_access="blob")
        self.fails("ContainerAlreadyExists", self.client.create_container, "second")
        self.fails("InvalidResourceName", self.client.create_container, "not--good")
        properties = made.get_container_properties()
        self.assertEqual(properties.metadata, {"Team": "blue"})
        self.assertEqual(properties.public_access, "blob")
        listed = {c.name: c for c in self.client.list_containers(include_metadata=True)}
        self.assertEqual(listed["second"].metadata, {"Team": "blue"})
        self.assertIn("second", [b["Name"] for b in self.s3.list_buckets()["Buckets"]])
        made.set_container_metadata({"a": "b"})
        self.assertEqual(made.get_container_properties().metadata, {"a": "b"})
        lease = made.acquire_lease()
        self.fails("LeaseIdMissing", made.delete_container)
        for i in range(70):
            made.upload_blob(f"blob{i}", b"x")
        made.delete_container(lease=lease)
        self.fails("ContainerNotFound", made.get_container_properties)

    def test_blobs_of_every_size_come_back_by_both_wires(self):
        for size in (0, 1, 100_000, 9 * MIB + 1):
            body = os.urandom(size)
            name = f"size/{size}"
            self.container.upload_blob(name, body, metadata={"Case": "kept"},
                                       content_settings=self.library.ContentSettings(content_type="text/x"))
            blob = self.blob(name)
            self.assertEqual(blob.download_blob().readall(), body)
            self.assertEqual(blob.get_blob_properties().metadata, {"Case": "kept"})
            got = self.s3.get_object(Bucket="container", Key=name)
            self.assertEqual(got["Body"].read(), body)
            self.assertEqual(got["ContentType"], "text/x")
            self.s3.put_object(Bucket="container", Key=f"s3/{size}", Body=body, Metadata={"a": "b"})
            read = self.blob(f"s3/{size}")
            self.assertEqual(read.get_blob_properties().metadata, {"a": "b"})
            self.assertEqual(read.download_blob().readall(), body)
        self.assertEqual(read.download_blob(offset=5, length=5).readall(), body[5:10])

    def test_uploads_in_blocks(self):
        client = self.library.BlobClient(self.address + "/devstoreaccount1", "container", "blocks",
                                         credential=self.client.credential, max_single_put_size=MIB,
                                         max_block_size=MIB, retry_total=0)
        body = os.urandom(7 * MIB + 5)
        client.upload_blob(body, max_concurrency=4)
        self.assertEqual(client.download_blob(max_concurrency=4).readall(), body)
        self.assertEqual(self.s3.get_object(Bucket="container", Key="blocks")["Body"].read(), body)
        committed, loose = client.get_block_list("all")
        self.assertEqual((len(committed), len(loose)), (8, 0))
        # The second half is replaced, the first stays where it is.
        blocks = [self.library.BlobBlock(block.id) for block in committed[:4]]
        # All names of a blob's blocks are of one length.
        new = "n" * len(committed[0].id)
        client.stage_block(new, b"end")
        self.assertEqual(len(client.get_block_list("all")[1]), 1)
        client.commit_block_list([*blocks, self.library.BlobBlock(new)])
        self.assertEqual(client.download_blob().readall(), body[:4 * MIB] + b"end")
        self.fails("InvalidBlockList", client.commit_block_list, [self.library.BlobBlock("x" * len(new))])

    def test_conditions(self):
        from azure.core import MatchConditions
        blob = self.blob()
        etag = blob.upload_blob(b"1")["etag"]
        self.fails("BlobAlreadyExists", blob.upload_blob, b"2")
        other = {"etag": '"0x1"', "match_condition": MatchConditions.IfNotModified}
        same = {"etag": etag, "match_condition": MatchConditions.IfNotModified}
        self.fails("ConditionNotMet", blob.upload_blob, b"2", overwrite=True, **other)
        self.fails("ConditionNotMet", blob.set_blob_metadata, {}, **other)
        self.fails("ConditionNotMet", blob.delete_blob, **other)
        later = blob.upload_blob(b"2", overwrite=True, **same)
        self.assertNotEqual(later["etag"], etag)
        self.fails("ConditionNotMet", blob.download_blob, **same)
        changed = blob.set_blob_metadata({"a": "b"})
        self.assertNotEqual(changed["etag"], later["etag"])
        future = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=1)
        self.fails("ConditionNotMet", blob.delete_blob, if_modified_since=future)
        blob.set_blob_tags({"state": "done"})
        self.fails("ConditionNotMet", blob.download_blob, if_tags_match_condition="\"state\" = 'new'")
        self.assertEqual(blob.download_blob(if_tags_match_condition="\"state\" = 'done'").readall(), b"2")

    def test_leases(self):
        blob = self.blob()
        blob.upload_blob(b"1")
        lease = blob.acquire_lease(15)
        self.assertEqual(blob.get_blob_properties().lease.state, "leased")
        self.fails("LeaseAlreadyPresent", blob.acquire_lease)
        self.fails("LeaseIdMissing", blob.upload_blob, b"2", overwrite=True)
        self.fails("LeaseIdMismatchWithBlobOperation", blob.upload_blob, b"2", overwrite=True,
                   lease=str(uuid.uuid4()))
        blob.upload_blob(b"2", overwrite=True, lease=lease)
        self.assertEqual(blob.get_blob_properties().lease.state, "leased")
        lease.renew()
        lease.change(str(uuid.uuid4()))
        lease.release()
        blob.delete_blob()

    def test_snapshots_share_and_survive(self):
        blob = self.blob("snapshots")
        blob.upload_blob(b"first")
        one = blob.create_snapshot(metadata={"n": "1"})["snapshot"]
        blob.upload_blob(b"second", overwrite=True)
        two = blob.create_snapshot()["snapshot"]
        self.assertLess(one, two)
        old = self.container.get_blob_client("snapshots", snapshot=one)
        self.assertEqual(old.download_blob().readall(), b"first")
        self.assertEqual(old.get_blob_properties().metadata, {"n": "1"})
        listed = list(self.container.list_blobs(name_starts_with="snapshots", include=["snapshots"]))
        self.assertEqual([b.snapshot for b in listed], [one, two, None])
        self.fails("SnapshotsPresent", blob.delete_blob)
        old.delete_blob()
        self.assertEqual(blob.download_blob().readall(), b"second")
        blob.delete_blob(delete_snapshots="only")
        blob.delete_blob()
        self.fails("BlobNotFound", blob.get_blob_properties)

    def test_deleting_only_snapshots_keeps_the_uncommitted_blocks(self):
        blob = self.blob("staged")
        blob.upload_blob(b"first")
        blob.create_snapshot()
        blob.stage_block("one", b"second")
        blob.delete_blob(delete_snapshots="only")
        blob.commit_block_list([self.library.BlobBlock("one")])
        self.assertEqual(blob.download_blob().readall(), b"second")
        blob.delete_blob()

    def test_replacing_or_deleting_a_blob_discards_its_uncommitted_blocks(self):
        blob = self.blob("restaged")
        for change in (lambda: blob.upload_blob(b"whole"), blob.delete_blob):
            blob.stage_block("one", b"stale")
            change()
            self.fails("InvalidBlockList", lambda: blob.commit_block_list([self.library.BlobBlock("one")]))

    def test_append_blobs(self):
        blob = self.blob("log")
        blob.create_append_blob()
        body = b""
        for i in range(80):
            line = f"line {i}\n".encode() * (i + 1)
            self.assertEqual(int(blob.append_block(line)["blob_append_offset"]), len(body))
            body += line
        self.fails("AppendPositionConditionNotMet", blob.append_block, b"x", appendpos_condition=1)
        self.fails("MaxBlobSizeConditionNotMet", blob.append_block, b"x", maxsize_condition=1)
        self.assertEqual(blob.download_blob().readall(), body)
        self.assertEqual(self.s3.get_object(Bucket="container", Key="log")["Body"].read(), body)
        blob.seal_append_blob()
        self.fails("BlobIsSealed", blob.append_block, b"x")
        self.fails("InvalidBlobType", blob.stage_block, "a", b"x")

    def test_page_blobs(self):
        blob = self.blob("disk")
        blob.create_page_blob(4 * MIB)
        page = os.urandom(512)
        for offset in (0, 512, MIB, 4 * MIB - 512):
            blob.upload_page(page, offset=offset, length=512)
        snapshot = blob.create_snapshot()["snapshot"]
        blob.clear_page(offset=512, length=512)
        blob.upload_page(page, offset=2 * MIB, length=512)
        expected = bytearray(4 * MIB)
        for offset in (0, MIB, 2 * MIB, 4 * MIB - 512):
            expected[offset:offset + 512] = page
        self.assertEqual(blob.download_blob().readall(), bytes(expected))
        self.assertEqual(self.s3.get_object(Bucket="container", Key="disk")["Body"].read(), bytes(expected))
        ranges = [(r["start"], r["end"]) for r in blob.get_page_ranges()[0]]
        self.assertEqual(ranges, [(o, o + 511) for o in (0, MIB, 2 * MIB, 4 * MIB - 512)])
        changed, cleared = blob.get_page_ranges(previous_snapshot_diff=snapshot)
        self.assertEqual([r["start"] for r in changed], [2 * MIB])
        self.assertEqual([r["start"] for r in cleared], [512])
        self.fails("InvalidPageRange", blob.upload_page, page, offset=4 * MIB, length=512)
        blob.resize_blob(8 * MIB)
        self.assertEqual(blob.get_blob_properties().size, 8 * MIB)
        self.assertEqual(blob.set_sequence_number("update", 7)["blob_sequence_number"], 7)
        self.fails("SequenceNumberConditionNotMet", blob.upload_page, page, offset=0, length=512,
                   if_sequence_number_lt=7)

    def test_copies(self):
        source = self.blob("source name/ü")
        source.upload_blob(b"bytes", metadata={"a": "b"})
        target = self.blob("copy")
        copied = target.start_copy_from_url(source.url)
        self.assertEqual(copied["copy_status"], "success")
        self.assertEqual(target.download_blob().readall(), b"bytes")
        self.assertEqual(target.get_blob_properties().metadata, {"a": "b"})
        self.assertEqual(target.get_blob_properties().copy.status, "success")
        target.upload_blob_from_url(source.url, overwrite=True)
        self.assertEqual(target.download_blob().readall(), b"bytes")
        self.fails("CannotVerifyCopySource", target.start_copy_from_url, "http://example.test/other/blob")
        self.fails("NoPendingCopyOperation", target.abort_copy, copied["copy_id"])

    def test_checksums_of_copied_ranges(self):
        page = bytes(range(256)) * 2
        source = self.blob("checked source")
        source.upload_blob(page)
        right, wrong = (bytearray(hashlib.md5(data).digest()) for data in (page, b"other"))
        append, blocks, pages = (self.blob(name) for name in ("checked append", "checked blocks", "checked pages"))
        append.create_append_blob()
        pages.create_page_blob(512)
        for copy in (
            lambda md5: append.append_block_from_url(source.url, source_content_md5=md5),
            lambda md5: blocks.stage_block_from_url("id", source.url, source_content_md5=md5),
            lambda md5: pages.upload_pages_from_url(source.url, 0, 512, 0, source_content_md5=md5),
        ):
            self.fails("Md5Mismatch", copy, wrong)
            copy(right)
        blocks.commit_block_list([self.library.BlobBlock("id")])
        for blob in (append, blocks, pages):
            self.assertEqual(blob.download_blob().readall(), page)

    def test_lists(self):
        names = sorted(f"list/{folder}/{i}" for folder in "ab" for i in range(20)) + ["list/c", "list/ü"]
        for name in names:
            self.container.upload_blob(name, b"x")
        listed = [b.name for b in self.container.list_blobs(name_starts_with="list/", results_per_page=7)]
        self.assertEqual(listed, names)
        walked = [b.name for b in self.container.walk_blobs("list/", delimiter="/")]
        self.assertEqual(walked, ["list/a/", "list/b/", "list/c", "list/ü"])

    def test_tags(self):
        blob = self.blob("tagged")
        blob.upload_blob(b"x", tags={"project": "a b", "n": "1"})
        self.assertEqual(blob.get_blob_tags(), {"project": "a b", "n": "1"})
        tags = self.s3.get_object_tagging(Bucket="container", Key="tagged")["TagSet"]
        self.assertIn({"Key": "project", "Value": "a b"}, tags)
        found = self.client.find_blobs_by_tags("\"project\" = 'a b' AND \"n\" >= '1'")
        self.assertEqual([b.name for b in found], ["tagged"])

    def signed(self, make, **options):
        hour = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(hours=1)
        return make(account_name="devstoreaccount1", account_key=self.key, expiry=hour, **options)

    def test_shared_access_signatures(self):
        library = self.library
        self.container.upload_blob("shared", b"x", overwrite=True)
        url = self.address + "/devstoreaccount1"

        def blob(signature, name="shared"):
            return library.BlobClient(url, "container", name, credential=signature, retry_total=0)

        read = self.signed(library.generate_blob_sas, container_name="container", blob_name="shared",
                           permission="r", content_disposition="attachment")
        self.assertEqual(blob(read).download_blob().readall(), b"x")
        self.assertEqual(blob(read).get_blob_properties().content_settings.content_disposition, "attachment")
        self.fails("AuthorizationPermissionMismatch", blob(read).upload_blob, b"y", overwrite=True)
        self.fails("AuthenticationFailed", blob(read, "other").download_blob)
        account = self.signed(library.generate_account_sas, permission="rl",
                              resource_types=library.ResourceTypes(object=True))
        self.assertEqual(blob(account).download_blob().readall(), b"x")
        listing = library.ContainerClient(url, "container", credential=account, retry_total=0)
        self.fails("AuthorizationResourceTypeMismatch", lambda: list(listing.list_blobs()))
        self.container.set_container_access_policy({"policy": library.AccessPolicy(
            permission="rl", expiry=datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(hours=1))})
        stored = library.generate_container_sas("devstoreaccount1", "container", account_key=self.key,
                                                policy_id="policy")
        self.assertEqual(blob(stored).download_blob().readall(), b"x")
        self.container.set_container_access_policy({})
        self.fails("AuthenticationFailed", blob(stored).download_blob)
        wrong = base64.b64encode(b"wrong" * 10).decode()
        forged = library.BlobServiceClient(url, {"account_name": "devstoreaccount1", "account_key": wrong},
                                           retry_total=0)
        self.fails("AuthenticationFailed", lambda: list(forged.list_containers()))

    def with_token(self, key, **claims):
        """The status of a list of containers that a token asks for."""
        from cryptography.hazmat.primitives import hashes
        from cryptography.hazmat.primitives.asymmetric import padding

        def part(data):
            return base64.urlsafe_b64encode(data).rstrip(b"=")

        claims = {"aud": "https://storage.azure.com", "exp": int(time.time()) + 60, **claims}
        text = part(b'{"alg":"RS256"}') + b"." + part(json.dumps(claims).encode())
        token = text + b"." + part(key.sign(text, padding.PKCS1v15(), hashes.SHA256()))
        request = urllib.request.Request(self.address + "/devstoreaccount1?comp=list",
                                         headers={"Authorization": "Bearer " + token.decode()})
        try:
            return urllib.request.urlopen(request, timeout=20).status
        except urllib.error.HTTPError as error:
            return error.code

    def test_tokens(self):
        from cryptography.hazmat.primitives.asymmetric import rsa
        self.assertEqual(self.with_token(self.token_key), 200)
        self.assertEqual(self.with_token(self.token_key, exp=1), 401)
        self.assertEqual(self.with_token(self.token_key, aud="https://other.test"), 401)
        self.assertEqual(self.with_token(rsa.generate_private_key(65537, 2048)), 401)

    def test_batches(self):
        for i in range(5):
            self.container.upload_blob(f"batch/{i}", b"x")
        statuses = [r.status_code for r in self.container.delete_blobs(*(f"batch/{i}" for i in range(5)))]
        self.assertEqual(statuses, [202] * 5)
        self.assertEqual(list(self.container.list_blobs(name_starts_with="batch/")), [])

    def test_deleted_blobs_come_back(self):
        policy = self.library.RetentionPolicy(enabled=True, days=3)
        self.client.set_service_properties(delete_retention_policy=policy)
        self.assertEqual(self.client.get_service_properties()["delete_retention_policy"].days, 3)
        try:
            blob = self.blob("gone")
            blob.upload_blob(b"x")
            blob.delete_blob()
            self.fails("BlobNotFound", blob.get_blob_properties)
            listed = list(self.container.list_blobs(name_starts_with="gone", include=["deleted"]))
            self.assertEqual([(b.name, b.deleted) for b in listed], [("gone", True)])
            blob.undelete_blob()
            self.assertEqual(blob.download_blob().readall(), b"x")
        finally:
            self.client.set_service_properties(delete_retention_policy=self.library.RetentionPolicy())

    def test_files_and_directories(self):
        from azure.storage.filedatalake import DataLakeServiceClient
        lake = DataLakeServiceClient(self.address + "/devstoreaccount1", credential=self.key,
                                     retry_total=0)
        files = lake.create_file_system("lake")
        folder = files.create_directory("a/b")
        file = folder.create_file("data")
        body = os.urandom(MIB)
        file.append_data(body, 0, len(body))
        file.append_data(b"end", len(body), 3)
        file.flush_data(len(body) + 3)
        self.assertEqual(file.download_file().readall(), body + b"end")
        self.assertEqual(self.s3.get_object(Bucket="lake", Key="a/b/data")["Body"].read(), body + b"end")
        self.s3.put_object(Bucket="lake", Key="a/c/other", Body=b"x")
        listed = {p.name: p.is_directory for p in files.get_paths()}
        self.assertEqual(listed, {"a": True, "a/b": True, "a/b/data": False, "a/c": True, "a/c/other": False})
        here = [p.name for p in files.get_paths("a", recursive=False)]
        self.assertEqual(here, ["a/b", "a/c"])
        files.get_directory_client("a").rename_directory("lake/z")
        self.assertEqual([p.name for p in files.get_paths("z")], ["z/b", "z/b/data", "z/c", "z/c/other"])
        self.assertTrue(files.get_directory_client("z/b").exists())
        files.get_directory_client("z").delete_directory()
        self.assertEqual(list(files.get_paths()), [])

    def test_streams_of_unknown_length(self):
        class Unknown(io.RawIOBase):
            left = 3

            def readable(self):
                return True

            def read(self, size=-1):
                Unknown.left -= 1
                return b"x" * MIB if Unknown.left >= 0 else b""

        blob = self.blob()
        blob.upload_blob(Unknown())
        self.assertEqual(blob.get_blob_properties().size, 3 * MIB)


if __name__ == "__main__":
    unittest.main()
