"""Google's own Python library, as programs point it at an emulator, and boto3 on the same objects."""

import datetime
import io
import json
import os
import sys
import threading
import unittest
import urllib.error
import urllib.request
from unittest import mock

from strata_server import StrataServer

MIB = 1024 * 1024


class GoogleCloudStorage(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        # Clients of this machine need no credentials, although the owner has keys of his own.
        cls.server = StrataServer(arguments=["--gcs", "127.0.0.1:0", "--gcs-clients", "local"])
        cls.server.start()
        cls.address = "http://" + cls.server.status()["listeners"]["gcs"]
        with mock.patch.dict(os.environ, {"STORAGE_EMULATOR_HOST": cls.address}):
            from google.cloud import storage
            print("google-cloud-storage", storage.__version__, file=sys.stderr)
            cls.client = storage.Client()
        cls.s3 = cls.server.boto3()
        cls.bucket = cls.client.create_bucket("bucket")

    @classmethod
    def tearDownClass(cls):
        cls.server.__exit__()

    def fails(self, name, call, *arguments, **options):
        from google.api_core import exceptions
        with self.assertRaises(getattr(exceptions, name)):
            call(*arguments, **options)

    def test_buckets(self):
        made = self.client.create_bucket("other", location="europe-west3")
        self.assertEqual(made.location, "EUROPE-WEST3")
        self.assertIn("other", [b.name for b in self.client.list_buckets()])
        self.assertIn("other", [b["Name"] for b in self.s3.list_buckets()["Buckets"]])
        self.fails("Conflict", self.client.create_bucket, "other")
        made.labels = {"team": "blue"}
        made.add_lifecycle_delete_rule(age=30)
        made.versioning_enabled = True
        made.patch()
        tags = self.s3.get_bucket_tagging(Bucket="other")["TagSet"]
        self.assertEqual(tags, [{"Key": "team", "Value": "blue"}])
        rules = self.s3.get_bucket_lifecycle_configuration(Bucket="other")["Rules"]
        self.assertEqual(rules[0]["Expiration"]["Days"], 30)
        again = self.client.get_bucket("other")
        self.assertEqual([dict(r) for r in again.lifecycle_rules],
                         [{"action": {"type": "Delete"}, "condition": {"age": 30}}])
        made.delete()
        self.assertIsNone(self.client.lookup_bucket("other"))

    def test_objects_of_every_size_come_back_by_both_wires(self):
        for size in (0, 1, 100_000, 9 * MIB + 1):
            body = os.urandom(size)
            blob = self.bucket.blob(f"size/{size}")
            blob.upload_from_string(body, content_type="text/x", checksum="md5")
            self.assertEqual(blob.download_as_bytes(), body)
            got = self.s3.get_object(Bucket="bucket", Key=blob.name)
            self.assertEqual(got["Body"].read(), body)
            self.assertEqual(got["ContentType"], "text/x")
            self.s3.put_object(Bucket="bucket", Key=f"s3/{size}", Body=body, Metadata={"a": "b"})
            read = self.bucket.get_blob(f"s3/{size}")
            self.assertEqual(read.metadata, {"a": "b"})
            self.assertEqual(read.download_as_bytes(checksum="md5"), body)
        self.assertEqual(read.download_as_bytes(start=5, end=9), body[5:10])

    def test_names_come_back_as_they_were(self):
        names = ["plain", "with space", "a+b", "a%20b", "ünï/cödé/日本", "a//b", "quote'\"<&>?#", "tail/"]
        for name in names:
            self.bucket.blob("names/" + name).upload_from_string(name)
        listed = [b.name for b in self.client.list_blobs("bucket", prefix="names/")]
        self.assertEqual(listed, sorted(("names/" + n for n in names), key=str.encode))
        for name in names:
            self.assertEqual(self.bucket.blob("names/" + name).download_as_text(), name)

    def test_an_upload_in_pieces_survives_a_broken_connection(self):
        body = os.urandom(3 * MIB + 17)

        class Unknown(io.BytesIO):
            """A stream whose length nobody knows, and which breaks once."""
            broken = False

            def read(self, size=-1):
                if self.tell() >= MIB and not Unknown.broken:
                    Unknown.broken = True
                    raise ConnectionError("broken by the test")
                return super().read(size)

        blob = self.bucket.blob("pieces", chunk_size=MIB)
        upload, transport = blob._initiate_resumable_upload(
            self.client, Unknown(body), "text/x", None, None, chunk_size=MIB)[0:2]
        upload.transmit_next_chunk(transport)
        with self.assertRaises(ConnectionError):
            upload.transmit_next_chunk(transport)
        upload._invalid = True
        upload.recover(transport)
        self.assertEqual(upload.bytes_uploaded, MIB)
        while not upload.finished:
            upload.transmit_next_chunk(transport)
        self.assertEqual(blob.download_as_bytes(), body)

    def test_generations(self):
        blob = self.bucket.blob("generations")
        blob.upload_from_string("1", if_generation_match=0)
        first = blob.generation
        self.fails("PreconditionFailed", blob.upload_from_string, "2", if_generation_match=0)
        blob.upload_from_string("2", if_generation_match=first)
        self.assertGreater(blob.generation, first)
        blob.metadata = {"Case": "kept"}
        blob.patch(if_metageneration_match=1)
        self.assertEqual(blob.metageneration, 2)
        self.assertEqual(self.bucket.get_blob("generations").metadata, {"Case": "kept"})
        self.fails("NotFound", self.bucket.blob("generations", generation=first).download_as_bytes)
        self.s3.put_object(Bucket="bucket", Key="generations", Body=b"3")
        newest = self.bucket.blob("generations")
        self.fails("PreconditionFailed", newest.delete, if_generation_match=blob.generation)

    def test_listings_copies_and_compositions(self):
        for name in ("l/a/1", "l/a/2", "l/b"):
            self.bucket.blob(name).upload_from_string(name)
        pages = self.client.list_blobs("bucket", prefix="l/", delimiter="/", page_size=1)
        self.assertEqual([b.name for b in pages], ["l/b"])
        self.assertEqual(pages.prefixes, {"l/a/"})
        source = self.bucket.blob("l/b")
        copied = self.bucket.copy_blob(source, self.bucket, "l/copy")
        self.assertEqual(copied.download_as_text(), "l/b")
        source.update_storage_class("NEARLINE")
        head = self.s3.head_object(Bucket="bucket", Key="l/b")
        self.assertEqual(head["StorageClass"], "STANDARD_IA")
        whole = self.bucket.blob("l/whole")
        whole.compose([self.bucket.blob("l/a/1"), self.bucket.blob("l/a/2")])
        self.assertEqual(whole.download_as_text(), "l/a/1l/a/2")
        with self.client.batch():
            for name in ("l/a/1", "l/a/2"):
                self.bucket.blob(name).delete()
        self.assertFalse(self.bucket.blob("l/a/1").exists())

    def test_what_was_deleted_comes_back(self):
        kept = self.client.create_bucket("kept")
        kept.soft_delete_policy.retention_duration_seconds = 7 * 86400
        kept.patch()
        blob = kept.blob("k")
        blob.upload_from_string("back")
        generation = blob.generation
        self.s3.delete_object(Bucket="kept", Key="k")
        self.assertEqual([b.generation for b in self.client.list_blobs("kept", soft_deleted=True)], [generation])
        self.assertEqual(kept.restore_blob("k", generation=generation).download_as_text(), "back")

    def test_public_objects_and_keys_of_the_customer(self):
        shared = self.client.create_bucket("shared")
        blob = shared.blob("public")
        blob.upload_from_string("for all")
        blob.make_public()
        request = urllib.request.Request(self.address + "/shared/public", headers={"X-Forwarded-For": "192.0.2.1"})
        with urllib.request.urlopen(request, timeout=20) as answer:
            self.assertEqual(answer.read(), b"for all")
        key = os.urandom(32)
        secret = shared.blob("secret", encryption_key=key, chunk_size=MIB)
        secret.upload_from_file(io.BytesIO(b"s" * (2 * MIB)))
        self.assertEqual(secret.download_as_bytes(), b"s" * (2 * MIB))
        self.fails("BadRequest", shared.blob("secret").download_as_bytes)
        rotated = shared.blob("rotated", encryption_key=os.urandom(32))
        rotated.rewrite(secret)
        self.assertEqual(len(rotated.download_as_bytes()), 2 * MIB)

    def test_hmac_keys(self):
        metadata, secret = self.client.create_hmac_key("robot@test.iam.gserviceaccount.com", project_id="test")
        self.assertTrue(secret)
        self.assertIn(metadata.access_id, [key.access_id for key in self.client.list_hmac_keys(project_id="test")])
        metadata.state = "INACTIVE"
        metadata.update()
        metadata.delete()

    def test_the_file_system_of_fsspec(self):
        # Else it asks over gRPC, for a minute, whether the bucket is a hierarchical one.
        with mock.patch.dict(os.environ, {"GCSFS_EXPERIMENTAL_ZB_HNS_SUPPORT": "false"}):
            import gcsfs
        files = gcsfs.GCSFileSystem(endpoint_url=self.address, token="anon", skip_instance_cache=True)
        with files.open("bucket/fs/file", "wb") as file:
            file.write(b"x" * (6 * MIB))
        self.assertEqual(files.size("bucket/fs/file"), 6 * MIB)
        self.assertEqual(files.ls("bucket/fs"), ["bucket/fs/file"])
        self.assertEqual(files.cat_file("bucket/fs/file", start=1, end=3), b"xx")
        files.mv("bucket/fs/file", "bucket/fs/moved")
        files.rm("bucket/fs", recursive=True)
        self.assertFalse(files.exists("bucket/fs/moved"))

    def test_requests_at_the_same_time(self):
        failures = []

        def work(number):
            try:
                for i in range(20):
                    blob = self.bucket.blob(f"at-once/{number}/{i}")
                    blob.upload_from_string(blob.name)
                    assert blob.download_as_text() == blob.name
            except Exception as error:  # whatever it is belongs to the test, not to the thread
                failures.append(error)

        threads = [threading.Thread(target=work, args=(n,)) for n in range(4)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join(60)
        self.assertEqual(failures, [])

    def test_whoever_is_not_on_this_machine_has_to_sign(self):
        request = urllib.request.Request(self.address + "/storage/v1/b",
                                         headers={"X-Forwarded-For": "192.0.2.1"})
        with self.assertRaises(urllib.error.HTTPError) as refused:
            urllib.request.urlopen(request, timeout=20)
        self.assertEqual(refused.exception.code, 401)
        self.assertEqual(json.load(refused.exception)["error"]["errors"][0]["reason"], "required")


class SignedUrls(unittest.TestCase):
    """URLs that Google's library signs with a service account's key, and keys that it makes."""

    @classmethod
    def setUpClass(cls):
        from cryptography.hazmat.primitives import serialization
        from cryptography.hazmat.primitives.asymmetric import rsa
        from google.cloud import storage
        from google.oauth2 import service_account
        key = rsa.generate_private_key(65537, 2048)
        pem = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8,
                                serialization.NoEncryption()).decode()
        account = {"client_email": "signer@test.iam.gserviceaccount.com", "private_key": pem,
                   "token_uri": "http://127.0.0.1:1/token", "type": "service_account"}
        cls.server = StrataServer(arguments=["--gcs", "127.0.0.1:0"])
        accounts = cls.server.folder / "accounts"
        cls.server.arguments += ["--google-accounts", str(accounts)]
        accounts.mkdir(parents=True)
        (accounts / "signer.json").write_text(json.dumps(account))
        cls.server.start()
        cls.addClassCleanup(cls.server.__exit__)
        cls.address = "http://" + cls.server.status()["listeners"]["gcs"]
        cls.s3 = cls.server.boto3()
        cls.s3.create_bucket(Bucket="signed")
        cls.s3.put_object(Bucket="signed", Key="a b", Body=b"read me")
        credentials = service_account.Credentials.from_service_account_info(account)
        cls.blob = storage.Client(project="test", credentials=credentials).bucket("signed").blob("a b")

    @staticmethod
    def status(url, method="GET", body=None):
        try:
            with urllib.request.urlopen(urllib.request.Request(url, body, method=method), timeout=20) as answer:
                return answer.status, answer.read()
        except urllib.error.HTTPError as refused:
            return refused.code, b""

    def test_urls_are_good_for_what_was_signed(self):
        for version in ("v4", "v2"):
            url = self.blob.generate_signed_url(datetime.timedelta(minutes=5), api_access_endpoint=self.address,
                                                version=version)
            self.assertEqual(self.status(url), (200, b"read me"), version)
            self.assertEqual(self.status(url, "DELETE")[0], 403, version)
            self.assertEqual(self.status(url.replace("a%20b", "other"))[0], 403, version)
            put = self.blob.generate_signed_url(datetime.timedelta(minutes=5), api_access_endpoint=self.address,
                                                version=version, method="PUT", content_type="text/x")
            request = urllib.request.Request(put, b"read me", {"Content-Type": "text/x"}, method="PUT")
            with urllib.request.urlopen(request, timeout=20) as answer:
                self.assertEqual(answer.status, 200)
        self.assertEqual(self.status(self.address + "/signed/a%20b")[0], 401)

    def test_forms_upload_what_their_policy_allows(self):
        form = self.blob.client.generate_signed_post_policy_v4(
            "signed", "by form", datetime.timedelta(minutes=5), conditions=[["content-length-range", 0, 10]],
            fields={"x-goog-meta-by": "a form"})
        url = self.address + "/signed/"

        def send(data):
            body = b"".join(f'--b\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'.encode()
                            for name, value in form["fields"].items())
            body += b'--b\r\nContent-Disposition: form-data; name="file"; filename="f"\r\n\r\n' + data
            body += b"\r\n--b--\r\n"
            request = urllib.request.Request(url, body, {"Content-Type": "multipart/form-data; boundary=b"})
            try:
                with urllib.request.urlopen(request, timeout=20) as answer:
                    return answer.status
            except urllib.error.HTTPError as refused:
                return refused.code
        self.assertEqual(send(b"from a form"), 400)
        self.assertEqual(send(b"by a form"), 204)
        got = self.s3.get_object(Bucket="signed", Key="by form")
        self.assertEqual((got["Body"].read(), got["Metadata"]), (b"by a form", {"by": "a form"}))
        form["fields"]["key"] = "other"
        self.assertEqual(send(b"by a form"), 403)


class KilledServer(unittest.TestCase):
    """What the server said it has of an upload it has after a kill too, whoever asks."""

    @staticmethod
    def ask(url, method, body=b"", headers=None):
        request = urllib.request.Request(url, body, headers or {}, method=method)
        try:
            with urllib.request.urlopen(request, timeout=20) as answer:
                return answer.status, answer.headers, answer.read()
        except urllib.error.HTTPError as other:  # a 308 too
            return other.code, other.headers, other.read()

    def test_an_upload_goes_on_after_a_kill(self):
        body = os.urandom(2 * MIB)
        with StrataServer(arguments=["--gcs", "127.0.0.1:0", "--gcs-clients", "local"]) as server:
            address = "http://" + server.status()["listeners"]["gcs"]
            self.ask(address + "/storage/v1/b", "POST", b'{"name": "killed"}')
            begun = self.ask(address + "/upload/storage/v1/b/killed/o?uploadType=resumable&name=k", "POST")
            session = begun[1]["Location"][len(address):]
            told = self.ask(address + session, "PUT", body[:MIB], {"Content-Range": f"bytes 0-{MIB - 1}/*"})
            self.assertEqual((told[0], told[1]["Range"]), (308, f"bytes=0-{MIB - 1}"))
            server.kill()
            server.start()
            address = "http://" + server.status()["listeners"]["gcs"]
            told = self.ask(address + session, "PUT", b"", {"Content-Range": "bytes */*"})
            self.assertEqual((told[0], told[1]["Range"]), (308, f"bytes=0-{MIB - 1}"))
            last = {"Content-Range": f"bytes {MIB}-{2 * MIB - 1}/{2 * MIB}"}
            self.assertEqual(self.ask(address + session, "PUT", body[MIB:], last)[0], 200)
            self.assertEqual(self.ask(address + "/storage/v1/b/killed/o/k?alt=media", "GET")[2], body)


if __name__ == "__main__":
    unittest.main()
