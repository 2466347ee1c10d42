"""Parents, renames and recursive deletes of Azure's directories, with and without a hierarchical namespace."""

import base64
import concurrent.futures
import datetime
import json
import unittest
import uuid

from azure.core.exceptions import HttpResponseError
from azure.storage.blob import generate_container_sas
from azure.storage.filedatalake import DataLakeServiceClient
from emulated import Emulated
from plain_http import DEVELOPMENT, Line, Request, shared_key


class Directories:
    def setUp(self):
        self.service = DataLakeServiceClient(
            f"http://{self.listeners['azure']}/{DEVELOPMENT.name}",
            {"account_name": DEVELOPMENT.name, "account_key": DEVELOPMENT.for_azure()}, retry_total=0)
        self.name = uuid.uuid4().hex
        self.lake = self.service.create_file_system(self.name)
        self.blobs = self.azure().get_container_client(self.name)

    def send(self, method, target, **fields):
        headers = {"x-ms-" + name.replace("_", "-"): value for name, value in fields.items()}
        request = Request.to(method, f"/{DEVELOPMENT.name}/{self.name}{target}", headers=headers)
        with Line(self.listeners["azure"]) as line:
            return line.send(request if "sig" in request.query else shared_key(request, DEVELOPMENT))

    def rename(self, old, new):
        answer = self.send("PUT", "/" + new, rename_source=f"/{self.name}/{old}")
        return answer.headers.get("x-ms-error-code", "ok")

    def refusal(self, function, *arguments, **options):
        with self.assertRaises(HttpResponseError) as caught:
            function(*arguments, **options)
        return caught.exception.response.headers["x-ms-error-code"]

    def stored(self, bucket=None):
        return [one["Key"] for one in self.s3.list_objects_v2(Bucket=bucket or self.name).get("Contents", [])]

    def test_parents_are_made_and_outlive_their_files(self):
        self.lake.create_file("a/b/f").delete_file()
        self.assertEqual(self.stored(), ["a", "a/b"])

    def test_a_refused_write_makes_no_parent(self):
        self.refusal(self.lake.create_file, "a/b/f", permissions="nonsense")
        self.assertEqual(self.stored(), [])

    def test_a_rename_keeps_each_kind_of_blob_whole(self):
        for encrypted in (False, True):
            if encrypted:
                self.s3.put_bucket_encryption(Bucket=self.name, ServerSideEncryptionConfiguration={
                    "Rules": [{"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms"}}]})
            blocks, pages = (self.blobs.get_blob_client("old/" + name) for name in ("blocks", "pages"))
            for name in "xy":
                blocks.stage_block(name, name.encode() * 70000)
            etag = blocks.commit_block_list(["y", "x"], tags={"k": "v"})["etag"]
            pages.create_page_blob(1 << 40)
            for offset in (512, 1 << 39):
                pages.upload_page(b"p" * 512, offset, 512)
            self.blobs.upload_blob("old/log", b"one", "AppendBlob")
            self.blobs.upload_blob("old/whole", b"whole")
            other = self.azure().create_container(uuid.uuid4().hex)
            self.lake.get_directory_client("old").rename_directory(other.container_name + "/new")
            self.assertEqual(self.stored(), [])
            blocks, pages, log = (other.get_blob_client("new/" + name) for name in ("blocks", "pages", "log"))
            self.assertEqual(blocks.get_blob_tags(), {"k": "v"})
            self.assertEqual(blocks.get_blob_properties().etag == etag, "--azure-hns" in self.arguments)
            blocks.commit_block_list(["x"])
            self.assertEqual(blocks.download_blob().readall(), b"x" * 70000)
            self.assertEqual([one.start for one in pages.list_page_ranges()], [512, 1 << 39])
            self.assertEqual(pages.download_blob(1 << 39, 1024).readall(), b"p" * 512 + bytes(512))
            log.append_block(b"two")
            self.assertEqual(log.download_blob().readall(), b"onetwo")
            whole = self.s3.get_object(Bucket=other.container_name, Key="new/whole")
            self.assertEqual(whole["Body"].read(), b"whole")
            self.assertEqual(whole.get("ServerSideEncryption") == "aws:kms", encrypted)

    def test_a_multipart_object_is_renamed(self):
        key = {"Bucket": self.name, "Key": "old"}
        key["UploadId"] = self.s3.create_multipart_upload(**key)["UploadId"]
        bodies = {1: b"a" * (5 << 20), 2: b"b"}
        parts = [{"PartNumber": n, "ETag": self.s3.upload_part(**key, PartNumber=n, Body=body)["ETag"]}
                 for n, body in bodies.items()]
        self.s3.complete_multipart_upload(**key, MultipartUpload={"Parts": parts})
        self.assertEqual(self.rename("old", "new"), "ok")
        self.assertEqual(self.s3.get_object(Bucket=self.name, Key="new")["Body"].read(), b"".join(bodies.values()))

    def test_one_file_that_cannot_move_keeps_all_where_they_are(self):
        self.lake.create_file("d/a")
        self.s3.put_object(Bucket=self.name, Key="d/b", SSECustomerAlgorithm="AES256",
                           SSECustomerKey=base64.b64encode(bytes(24)).decode())
        self.assertEqual(self.rename("d", "e"), "BlobUsesCustomerSpecifiedEncryption")
        self.s3.put_bucket_policy(Bucket=self.name, Policy=json.dumps({"Statement": [{
            "Effect": "Deny", "Principal": "*", "Action": "s3:DeleteObject",
            "Resource": f"arn:aws:s3:::{self.name}/d/b"}]}))
        self.assertEqual(self.send("DELETE", "/d?recursive=true").status, 403)
        self.assertEqual(self.stored(), ["d", "d/a", "d/b"])

    def test_a_signature_that_only_creates_replaces_nothing_by_a_rename(self):
        expiry = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(hours=1)
        sas = generate_container_sas(DEVELOPMENT.name, self.name, DEVELOPMENT.for_azure(), permission="cd",
                                     expiry=expiry)
        self.lake.create_file("old")
        self.lake.create_file("taken")
        self.assertEqual(self.rename("old", "taken?" + sas), "UnauthorizedBlobOverwrite")
        self.assertEqual(self.rename("old", "free?" + sas), "ok")
        self.s3.put_object(Bucket="box", Key="theirs")
        self.assertEqual(self.send("PUT", "/mine?" + sas, rename_source="/box/theirs").status, 403)

    def test_a_source_may_begin_with_the_account(self):
        self.lake.create_file("old")
        self.assertEqual(self.send("PUT", "/new", rename_source=f"/{DEVELOPMENT.name}/{self.name}/old").status, 201)

    def test_a_listing_never_shows_half_a_rename(self):
        for number in range(40):
            self.send("PUT", f"/a/{number}?resource=file")
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            renames = [pool.submit(self.rename, *names) for names in ["az", "za"] * 5]
            while not renames[-1].done():
                paths = json.loads(self.send("GET", "?resource=filesystem&recursive=true").body)["paths"]
                for names in ([path["name"] for path in paths], self.stored()):
                    self.assertIn("".join(name[0] for name in names), ("a" * 41, "z" * 41))
        self.assertEqual({one.result() for one in renames}, {"ok"})


class Flat(Directories, Emulated):
    def test_blobs_have_no_parents_and_no_conflicts(self):
        for name in ("a/b/c", "a"):
            self.blobs.upload_blob(name, b"")
        self.assertEqual(self.stored(), ["a", "a/b/c"])
        self.assertEqual(self.rename("a", "x/y"), "ok")
        self.assertEqual(self.stored(), ["a/b/c", "x/y"])


class Hierarchical(Directories, Emulated):
    arguments = ("--azure-hns",)

    def test_no_file_stands_below_a_file_or_on_a_directory(self):
        self.blobs.upload_blob("d/f", b"")
        self.s3.put_object(Bucket=self.name, Key="implied/f")
        for name in ("d/f/g/h", "d", "implied"):
            self.assertEqual(self.refusal(self.blobs.upload_blob, name, b"", overwrite=True), "PathConflict")
            self.assertEqual(self.refusal(self.lake.create_file, name), "PathConflict")
        self.assertEqual(self.refusal(self.blobs.delete_blob, "d"), "DirectoryIsNotEmpty")
        self.blobs.delete_blob("implied/f")
        self.assertEqual(self.stored(), ["d", "d/f", "implied"])

    def test_of_a_file_and_its_child_at_once_only_one_is_made(self):
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            for number in range(30):
                answers = pool.map(lambda path: self.send("PUT", path + "?resource=file"),
                                   (f"/{number}", f"/{number}/child"))
                self.assertEqual(sorted(answer.status for answer in answers), [201, 409])


if __name__ == "__main__":
    unittest.main()
