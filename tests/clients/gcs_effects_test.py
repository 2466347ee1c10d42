"""Parameters of Google Cloud Storage whose effect takes more than one call to show."""

import contextlib
import json
import unittest
from concurrent.futures import ThreadPoolExecutor

import boto3
import requests
from azure.core.exceptions import ResourceNotFoundError
from botocore.config import Config
from emulated import Emulated
from google.api_core import exceptions
from parameters.gcs_scenes import Scene
from plain_http import AMAZON, Keys, Line, Request
from strata_server import ACCESS_KEY, SECRET_KEY

KEPT = {"softDeletePolicy": {"retentionDurationSeconds": 3600}}


class Effects(Emulated):
    def setUp(self):
        self.address = "http://" + self.listeners["gcs"]
        self.name = self._testMethodName.replace("_", "-")[:50].strip("-")
        self.path = f"/storage/v1/b/{self.name}"
        self.bucket = self.google().create_bucket(self.name)
        self.control("DELETE", "requests")

    def ask(self, method, path="", document=None):
        answer = requests.request(method, self.address + self.path + path, json=document, timeout=60)
        self.assertEqual(answer.status_code, 200, answer.text)
        return answer.json()

    def put(self, name, text="text"):
        blob = self.bucket.blob(name)
        blob.upload_from_string(text)
        return blob

    def names(self, **options):
        return [blob.name for blob in self.bucket.list_blobs(**options)]

    def reported(self):
        calls = self.control("POST", "requests/find", {"api": "gcs"})["requests"]
        return {name for call in calls for name in call.get("ignored", [])}

    def allow(self, *actions, **more):
        """Returns a function that sends a request as a user who may do only this."""
        metadata, secret = self.bucket.client.create_hmac_key(self.name)
        self.aws("iam").put_user_policy(UserName=self.name, PolicyName="p", PolicyDocument=json.dumps({
            "Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": actions, "Resource": "*", **more}]}))
        line = self.enterContext(Line(self.listeners["gcs"]))
        return lambda request: line.send(AMAZON.in_header(request, line.host, Keys(metadata.access_id, secret)))

    def test_a_listing_that_mixes_projects_is_reported(self):
        client, name = self.google(), "of-one-project"
        client.create_bucket(name, project="one").update()
        for project, names in ("one", set()), ("1234", set()), ("two", {"query:project"}):
            self.assertEqual([bucket.name for bucket in client.list_buckets(prefix=name, project=project)], [name])
            self.assertEqual(self.reported(), names)
        requests.get(self.address, headers={"x-goog-project-id": "two"}, timeout=60).raise_for_status()
        self.assertIn("header:x-goog-project-id", self.reported())

    def test_composed_sources_are_gone_for_good(self):
        for settings in KEPT, {"versioning": {"enabled": True}}, {"versioning": {"enabled": False}}:
            self.ask("PATCH", "", settings)
            whole, piece = self.put("whole", "a"), self.put("piece", "b")
            sources = {whole.generation, piece.generation}
            whole.compose([whole, piece, piece], delete_source_objects=True)
            self.assertEqual((self.names(), whole.download_as_text()), (["whole"], "abb"))
            left = [*self.bucket.list_blobs(versions=True), *self.bucket.list_blobs(soft_deleted=True)]
            self.assertEqual(sources & {blob.generation for blob in left}, set())

    def test_compose_deletes_only_the_generation_that_it_read(self):
        self.ask("PATCH", "", {"versioning": {"enabled": True}})
        first, second, third = (self.put("piece", text) for text in "123")
        self.bucket.blob("whole").compose([first], delete_source_objects=True)
        self.assertEqual(self.bucket.blob("piece").download_as_text(), "3")
        self.bucket.blob("whole").compose([third], delete_source_objects=True)
        self.assertEqual(self.names(), ["whole"])
        self.assertEqual([blob.generation for blob in self.bucket.list_blobs(prefix="p", versions=True)],
                         [second.generation])

    def test_an_append_during_a_compose_is_not_lost(self):
        log, whole = self.azure().get_blob_client(self.name, "log"), self.bucket.blob("whole")
        log.create_append_blob()
        sources = [self.bucket.blob("log"), *[self.put("empty", "")] * 31]
        appended = 0
        with ThreadPoolExecutor() as pool, contextlib.suppress(ResourceNotFoundError):
            composed = pool.submit(whole.compose, sources, delete_source_objects=True)
            while not composed.done():
                log.append_block(b"x")
                appended += 1
        composed.result()
        self.assertEqual((self.bucket.get_blob("log") or whole).size, appended)

    def test_sources_outlast_a_refusal(self):
        piece = self.put("piece")
        with self.assertRaises(exceptions.PreconditionFailed):
            self.bucket.blob("whole").compose([piece], if_generation_match=7, delete_source_objects=True)
        compose = Request("POST", f"{self.path}/o/whole/compose",
                          body=b'{"sourceObjects": [{"name": "piece"}], "deleteSourceObjects": true}')
        self.assertEqual(self.allow("s3:GetObject", "s3:PutObject")(compose).status, 403)
        self.ask("PATCH", "", {"versioning": {"enabled": True}})
        self.assertEqual(self.allow("s3:GetObject", "s3:PutObject", "s3:DeleteObject")(compose).status, 403)
        self.assertEqual(self.names(), ["piece"])

    def test_a_protected_source_stops_the_whole_compose(self):
        sources = [self.put("free"), self.put("held")]
        for settings in {}, {"versioning": {"enabled": True}}:
            self.ask("PATCH", "", settings)
            for path, member, on, off in (("/o/held", "temporaryHold", True, False),
                                          ("/o/held", "eventBasedHold", True, False),
                                          ("", "retentionPolicy", {"retentionPeriod": 3600}, None)):
                self.ask("PATCH", path, {member: on})
                with self.assertRaises(exceptions.Forbidden):
                    self.bucket.blob("whole").compose(sources, delete_source_objects=True)
                self.assertEqual(self.names(), ["free", "held"], member)
                self.ask("PATCH", path, {member: off})

    def test_an_unchecked_checksum_of_a_compose_is_reported(self):
        whole, piece = self.put("whole"), self.put("piece", "a")
        for crc32c, reported in ((whole.crc32c, set()), (self.put("expected", "textaa").crc32c, set()),
                                 ("AAAAAQ==", {"body:destination.crc32c"})):
            whole.crc32c = crc32c
            whole.compose([whole, piece])
            self.assertEqual(self.reported(), reported)

    def test_a_sources_checksum_is_reported_unless_it_fits_the_whole(self):
        destination = {"crc32c": self.put("piece").crc32c}
        for count, reported in (1, set()), (2, {"body:destination.crc32c"}):
            self.ask("POST", "/o/whole/compose",
                     {"sourceObjects": [{"name": "piece"}] * count, "destination": destination})
            self.assertEqual(self.reported(), reported)

    def test_right_checksums_of_assembled_objects_pass(self):
        # gcloud sends the checksum of the first source.
        for blob in self.put("piece", "a"), self.put("expected", "aa"):
            self.ask("POST", "/o/whole/compose",
                     {"sourceObjects": [{"name": "piece"}] * 2, "destination": {"crc32c": blob.crc32c}})
        with Line(self.listeners["gcs"]) as line:
            scene = Scene(line, {"home": self.name, "header:x-goog-hash": "crc32c=" + self.put("new", "new").crc32c})
            self.assertEqual(scene.multipart("Complete", f"/{self.name}/parts").status, 200)

    def test_new_objects_get_the_default_class(self):
        old = self.put("old")
        self.ask("PATCH", "", {"storageClass": "ARCHIVE"})
        self.put("upload")
        self.put("stated").update_storage_class("STANDARD")
        self.bucket.copy_blob(old, self.bucket, "copy")
        self.bucket.blob("composed").compose([old])
        requests.put(self.bucket.blob("resumed").create_resumable_upload_session(size=4), b"text", timeout=60)
        requests.put(f"{self.address}/{self.name}/xml", b"text", timeout=60)
        self.bucket.move_blob(old, "moved")
        self.bucket.move_blob(self.put("cold"), "moved-cold")
        self.assertEqual({blob.name: blob.storage_class for blob in self.bucket.list_blobs()}, {
            **dict.fromkeys(["upload", "copy", "composed", "resumed", "xml", "moved-cold"], "ARCHIVE"),
            **dict.fromkeys(["stated", "moved"], "STANDARD")})
        self.assertEqual({blob.download_as_text() for blob in self.bucket.list_blobs()}, {"text"})
        self.assertEqual(self.reported(), set())

    def test_an_object_once_held_is_restored_with_the_default_acl(self):
        generation = self.put("k").generation
        self.ask("PATCH", "?predefinedDefaultObjectAcl=publicRead", KEPT)
        for held in True, False:
            self.ask("PATCH", "/o/k", {"temporaryHold": held})
        self.bucket.delete_blob("k")
        self.bucket.restore_blob("k", generation=generation)
        self.assertEqual(self.ask("GET", "/o/k/acl/allUsers")["role"], "READER")

    def test_a_session_shows_the_acl_only_to_who_may_read_it(self):
        begin = Request.to("POST", f"/upload{self.path}/o?uploadType=resumable&name=k&projection=full")
        for actions in [], ["s3:GetObjectAcl"]:
            url = self.allow("s3:PutObject", *actions)(begin).headers["location"]
            self.assertEqual("acl" in requests.put(url + "&projection=full", b"x", timeout=60).json(), bool(actions))

    def test_a_patch_of_one_page_keeps_the_other(self):
        for page in {"mainPageSuffix": "a"}, {"notFoundPage": "b"}, {"mainPageSuffix": "c"}:
            website = self.ask("PATCH", "", {"website": page})["website"]
        self.assertEqual(website, {"mainPageSuffix": "c", "notFoundPage": "b"})
        self.assertNotIn("website", self.ask("PATCH", "", {"website": dict.fromkeys(website)}))

    def test_is_live_may_be_a_text(self):
        rule = {"action": {"type": "Delete"}, "condition": {"age": 1, "isLive": "false"}}
        stored = self.ask("PATCH", "", {"lifecycle": {"rule": [rule]}})["lifecycle"]["rule"]
        self.assertEqual(stored[0]["condition"], {"age": 1, "isLive": False})

    def test_the_layout_is_shown_to_who_may_list_a_prefix(self):
        send = self.allow("s3:ListBucket", Condition={"StringEquals": {"s3:prefix": "mine/"}})
        self.assertEqual([send(Request("GET", f"{self.path}/storageLayout", {"prefix": prefix})).status
                          for prefix in ("mine/", "yours/")], [200, 403])

    def test_an_s3_client_keeps_its_metadata_and_names(self):
        s3 = boto3.client("s3", "auto", endpoint_url=self.address, aws_access_key_id=ACCESS_KEY,
                          aws_secret_access_key=SECRET_KEY,
                          config=Config(signature_version="s3v4", request_checksum_calculation="when_required"))
        where = {"Bucket": self.name, "Key": "a+b \x01%41"}
        s3.put_object(**where, Metadata={"a": "b"})
        self.assertEqual(s3.head_object(**where)["Metadata"], {"a": "b"})
        self.assertEqual(s3.list_objects_v2(Bucket=self.name)["Contents"][0]["Key"], where["Key"])
        url = s3.generate_presigned_url("put_object", {**where, "Metadata": {"signed": "1"}})
        requests.put(url, headers={"x-amz-meta-signed": "1", "x-amz-meta-added": "2"}, timeout=60).raise_for_status()
        self.assertEqual(s3.head_object(**where)["Metadata"], {"signed": "1"})
        self.assertEqual(self.reported(), {"header:x-amz-meta-added"})

    def test_values_without_effect_are_reported(self):
        self.ask("GET", "/o?softDeleted=true&delimiter=/&includeTrailingDelimiter=true")
        self.ask("GET", "/iam/testPermissions?permissions=storage.buckets.relocate")
        requests.put(f"{self.address}/odd", "<C><StorageClass>TAPE</StorageClass></C>", timeout=60).raise_for_status()
        requests.post(f"{self.address}/odd", {"key": "k", "tagging": "t", "x-goog-new": "1"}, files={"file": "x"},
                      timeout=60).raise_for_status()
        self.assertEqual(self.reported(), {"query:includeTrailingDelimiter", "query:permissions", "body:StorageClass",
                                           "body:tagging", "header:x-goog-new"})

    def test_a_call_in_a_batch_is_reported(self):
        blob = self.put("k")
        with self.bucket.client.batch():
            blob._patch_property("novelty", 1)
            blob.patch()
        self.assertEqual(self.reported(), {"body:novelty"})


class Archives(Emulated):
    arguments = ("--like", "localstack")  # S3's own archives need a restore

    def test_every_api_reads_objects_of_a_cold_default_class(self):
        bucket = self.google().bucket("box")
        for name in "COLDLINE", "ARCHIVE":
            bucket.storage_class = name
            bucket.patch()
            upload, composed = bucket.blob(name), bucket.blob("composed")
            upload.upload_from_string("x")
            composed.compose([upload])
            for blob in upload, composed, bucket.copy_blob(upload, bucket, "copy"):
                by_azure = self.azure().get_blob_client("box", blob.name).download_blob().readall()
                self.assertEqual((blob.storage_class, blob.download_as_bytes(), self.read(blob.name), by_azure),
                                 (name, b"x", b"x", b"x"))


if __name__ == "__main__":
    unittest.main()
