"""S3's clients on Google's port, as s3fs-fuse and GDAL use it."""

import unittest

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError
from emulated import Emulated, call
from plain_http import AMAZON, OWNER, Line, Request
from strata_server import ACCESS_KEY, SECRET_KEY


class S3Clients(Emulated):
    def setUp(self):
        self.control("POST", "reset")
        self.client = self.client_with(ACCESS_KEY, SECRET_KEY)
        self.client.put_object(Bucket="box", Key="a b?", Body=b"first", Metadata={"mode": "644"})

    def client_with(self, key, secret):
        return boto3.client("s3", "auto", endpoint_url="http://" + self.listeners["gcs"], aws_access_key_id=key,
                            aws_secret_access_key=secret,
                            config=Config(signature_version="s3v4", request_checksum_calculation="when_required"))

    def copy(self, source=(), **options):
        self.client.copy_object(Bucket="other", Key="copy", CopySource={"Bucket": "box", "Key": "a b?", **dict(source)},
                                **options)
        copied = self.client.get_object(Bucket="other", Key="copy")
        return copied["Body"].read(), copied["Metadata"]

    def status_of(self, operation, **arguments):
        with self.assertRaises(ClientError) as refused:
            operation(**arguments)
        return refused.exception.response["ResponseMetadata"]["HTTPStatusCode"]

    def ignored(self):
        return str(self.control("GET", "requests/ignored"))

    def test_a_copy_keeps_or_replaces_the_metadata(self):
        self.assertEqual(self.copy(Metadata={"mode": "600"}), (b"first", {"mode": "644"}))
        self.assertEqual(self.copy(Metadata={"mode": "600"}, MetadataDirective="REPLACE"), (b"first", {"mode": "600"}))
        self.assertNotRegex(self.ignored(), "x-amz-(copy|meta)")

    def test_a_copy_keeps_the_conditions_on_its_source(self):
        etag = self.client.head_object(Bucket="box", Key="a b?")["ETag"]
        for condition in ({"CopySourceIfMatch": '"other"'}, {"CopySourceIfNoneMatch": etag},
                          {"CopySourceIfModifiedSince": "2200-01-01"}, {"CopySourceIfUnmodifiedSince": "2001-01-01"}):
            self.assertEqual(self.status_of(self.copy, **condition), 412, condition)
        self.assertEqual(self.copy(CopySourceIfMatch=etag)[0], b"first")

    def test_a_version_is_a_generation(self):
        self.s3.put_bucket_versioning(Bucket="box", VersioningConfiguration={"Status": "Enabled"})
        first = self.google().bucket("box").get_blob("a b?").generation
        self.client.put_object(Bucket="box", Key="a b?", Body=b"second")
        self.assertEqual(self.copy({"VersionId": str(first)})[0], b"first")
        named = {"Bucket": "box", "Key": "a b?"}
        self.assertEqual(self.client.get_object(**named, VersionId=str(first))["Body"].read(), b"first")
        self.assertEqual(self.status_of(self.client.delete_object, **named, VersionId="other"), 400)
        self.client.delete_object(**named, VersionId=str(first))
        self.assertEqual(self.status_of(self.client.get_object, **named, VersionId=str(first)), 404)
        self.assertEqual(self.client.get_object(**named)["Body"].read(), b"second")

    def test_an_unsigned_delete_of_a_version_spares_the_live_object(self):
        self.s3.put_bucket_versioning(Bucket="box", VersioningConfiguration={"Status": "Enabled"})
        bucket = self.google().bucket("box")
        first = bucket.get_blob("a b?").generation
        self.client.put_object(Bucket="box", Key="a b?", Body=b"second")
        for version, status in ("other", 400), (first, 204), (first, 404):
            url = f"http://{self.listeners['gcs']}/box/a%20b%3F?versionId={version}"
            self.assertEqual(call("DELETE", url)[0], status, version)
            self.assertEqual(self.read("a b?"), b"second")
        self.assertEqual(len(list(bucket.list_blobs(versions=True))), 1)

    def test_the_version_null_is_the_live_one(self):
        self.assertEqual(self.copy({"VersionId": "null"})[0], b"first")
        answer = self.client.delete_objects(Bucket="box", Delete={"Objects": [{"Key": "a b?", "VersionId": "null"}]})
        self.assertEqual((answer.get("Errors"), self.keys("")), (None, []))

    def test_a_listing_reports_buckets_of_another_project(self):
        def send(method, path, project):
            with Line(self.listeners["gcs"]) as line:
                request = Request(method, path, headers={"x-amz-project-id": project})
                self.assertEqual(line.send(AMAZON.in_header(request, line.host, OWNER)).status, 200)

        send("PUT", "/of-one", "one")
        send("GET", "/", "one")
        self.assertNotIn("project-id", self.ignored())
        send("GET", "/", "two")
        self.assertIn("project-id", self.ignored())

    def test_the_list_of_uploads_has_the_resumable_ones(self):
        self.google().bucket("box").blob("resumed").create_resumable_upload_session()
        self.assertEqual([one["Key"] for one in self.client.list_multipart_uploads(Bucket="box")["Uploads"]],
                         ["resumed"])

    def test_the_holder_of_a_url_adds_no_retention_to_a_new_bucket(self):
        url = self.client.generate_presigned_url("create_bucket", {"Bucket": "new"})
        for added in {"x-goog-bucket-retention-period": "3600"}, {"x-goog-bucket-object-lock-enabled": "true"}:
            self.assertEqual(call("PUT", url, b"", added)[0], 403, added)
        self.assertEqual(call("PUT", url, b"")[0], 200)

    def test_what_a_copy_cannot_do_is_refused(self):
        self.assertEqual(self.status_of(self.copy, Tagging="a=b"), 400)
        upload = self.client.create_multipart_upload(Bucket="box", Key="k")["UploadId"]
        self.assertEqual(self.status_of(self.client.upload_part_copy, Bucket="box", Key="k", UploadId=upload,
                                        PartNumber=1, CopySource="box/a"), 400)

    def test_the_holder_of_a_url_adds_no_copy_and_no_acl(self):
        url = self.client.generate_presigned_url("put_object", {"Bucket": "box", "Key": "k"})
        for added in {"x-amz-copy-source": "box/a%20b%3F"}, {"x-amz-acl": "public-read"}:
            self.assertEqual(call("PUT", url, b"", added)[0], 400, added)
        self.assertEqual(self.status_of(self.client.head_object, Bucket="box", Key="k"), 404)

    def test_a_canned_acl_applies(self):
        bucket = self.google().create_bucket("with-acls")
        self.client.put_object(Bucket=bucket.name, Key="k", ACL="public-read")
        self.assertIn("allUsers", [entry["entity"] for entry in bucket.blob("k").acl])
        self.assertNotIn("x-amz-acl", self.ignored())
        self.client.put_object(Bucket="box", Key="k", ACL="private")
        self.assertIn("x-amz-acl", self.ignored())

    def test_an_unfinished_upload_is_found_and_ended(self):
        named = {"Bucket": "box", "Key": "a b+"}
        named["UploadId"] = self.client.create_multipart_upload(**named, StorageClass="NEARLINE")["UploadId"]
        etag = self.client.upload_part(**named, PartNumber=7, Body=b"part")["ETag"]
        [upload] = self.client.list_multipart_uploads(Bucket="box")["Uploads"]
        self.assertEqual((upload["Key"], upload["UploadId"], upload["StorageClass"]),
                         ("a b+", named["UploadId"], "NEARLINE"))
        [part] = self.client.list_parts(**named)["Parts"]
        self.assertEqual((part["PartNumber"], part["ETag"], part["Size"]), (7, etag, 4))
        self.client.abort_multipart_upload(**named)
        self.assertNotIn("Uploads", self.client.list_multipart_uploads(Bucket="box"))
        self.assertEqual(self.status_of(self.client.list_parts, **named), 404)

    def test_a_user_without_rights_neither_lists_nor_copies(self):
        iam = self.aws("iam")
        iam.create_user(UserName="ann")
        iam.put_user_policy(UserName="ann", PolicyName="writes", PolicyDocument=(
            '{"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:PutObject", "Resource": "*"}]}'))
        key = iam.create_access_key(UserName="ann")["AccessKey"]
        self.client = self.client_with(key["AccessKeyId"], key["SecretAccessKey"])
        upload = self.client.create_multipart_upload(Bucket="box", Key="k")["UploadId"]
        self.assertEqual(self.status_of(self.client.list_multipart_uploads, Bucket="box"), 403)
        self.assertEqual(self.status_of(self.client.list_parts, Bucket="box", Key="k", UploadId=upload), 403)
        self.assertEqual(self.status_of(self.client.copy_object, Bucket="box", Key="k", CopySource="box/a b?"), 403)


if __name__ == "__main__":
    unittest.main()
