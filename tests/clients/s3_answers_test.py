"""S3's small answers as AWS gives them: fields of errors, markers, checksums, conditions, and the heads of requests."""

import base64
import datetime
import hashlib
import http.client
import itertools
import socket
import unittest
import urllib.parse
import xml.etree.ElementTree

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError

from s3_wire import Wire
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer

NUMBERS = itertools.count()
FUTURE = datetime.datetime(2099, 1, 1, tzinfo=datetime.timezone.utc)
UNKNOWN_VERSION = "A" * 32


def error_of(call, **arguments):
    """The elements of the error document; empty if the call succeeds."""
    try:
        call(**arguments)
    except ClientError as error:
        return error.response["Error"]
    return {}


def elements_of(document):
    return {child.tag: child.text or "" for child in xml.etree.ElementTree.fromstring(document)}


class Served(unittest.TestCase):
    ARGUMENTS = ()

    @classmethod
    def setUpClass(cls):
        cls.server = StrataServer(arguments=["--new-buckets", "open", *cls.ARGUMENTS])
        cls.addClassCleanup(cls.server.__exit__)
        cls.server.start()
        cls.s3 = cls.server.boto3(config={"request_checksum_calculation": "when_required"})
        cls.port = int(cls.server.s3_address.rsplit(":", 1)[1])

    def setUp(self):
        self.bucket = f"bucket-{next(NUMBERS)}"
        self.s3.create_bucket(Bucket=self.bucket)
        self.at = {"Bucket": self.bucket, "Key": "k"}
        self.etag = self.s3.put_object(**self.at, Body=b"text")["ETag"]
        self.wire = Wire(self.server.s3_address, ACCESS_KEY, SECRET_KEY)
        self.addCleanup(self.wire.close)

    def client(self, service="s3", region="us-east-1"):
        return boto3.client(service, endpoint_url=self.server.endpoint, region_name=region,
                            aws_access_key_id=ACCESS_KEY, aws_secret_access_key=SECRET_KEY,
                            config=Config(retries={"total_max_attempts": 1}))

    def send(self, method, url, body=None, headers=None, address=None):
        """The status, the headers as they are spelt, and the body."""
        line = http.client.HTTPConnection(address or self.server.s3_address, timeout=20)
        self.addCleanup(line.close)
        line.request(method, url.removeprefix(self.server.endpoint), body, headers or {})
        answer = line.getresponse()
        return answer.status, dict(answer.getheaders()), answer.read()

    def says(self, told, **wanted):
        self.assertEqual({name: told.get(name) for name in wanted}, wanted, told)

    def upload(self, **options):
        """The arguments that complete an upload of one part."""
        upload = {**self.at, "UploadId": self.s3.create_multipart_upload(**self.at, **options)["UploadId"]}
        algorithm = {name: value for name, value in options.items() if name == "ChecksumAlgorithm"}
        part = self.s3.upload_part(**upload, PartNumber=1, Body=b"part", **algorithm)
        named = {name: value for name, value in part.items() if name == "ETag" or name.startswith("Checksum")}
        return {**upload, "MultipartUpload": {"Parts": [{"PartNumber": 1, **named}]}}

    def keep_versions(self, status="Enabled"):
        self.s3.put_bucket_versioning(Bucket=self.bucket, VersioningConfiguration={"Status": status})

    def departures(self):
        """The error codes of requests that MinIO serves and AWS refuses."""
        s3, late = self.s3, self.upload()
        s3.put_object(**self.at, Body=b"text")
        errors = [
            error_of(s3.complete_multipart_upload, **late, IfMatch=self.etag),
            error_of(s3.delete_object, Bucket=self.bucket, Key="none", BypassGovernanceRetention=True),
            error_of(s3.create_bucket, Bucket=self.bucket + "-a",
                     CreateBucketConfiguration={"LocationConstraint": "us-east-1"}),
            error_of(self.client(region="eu-west-2").create_bucket, Bucket=self.bucket + "-b"),
            error_of(s3.get_object, **self.at, ResponseContentDisposition="attachment; filename=日本"),
            error_of(s3.put_object, **self.at, Body=b"text", IfMatch="*"),
            error_of(s3.delete_object, **self.at, IfMatchSize=4)]
        return [error.get("Code") for error in errors]


class Errors(Served):
    ARGUMENTS = ("--s3-checks", "strict")

    def test_arguments_are_named(self):
        s3, at, bucket = self.s3, self.at, {"Bucket": self.bucket}
        for call, arguments, name, value in [
                (s3.get_object, {**at, "VersionId": UNKNOWN_VERSION}, "versionId", UNKNOWN_VERSION),
                (s3.delete_object, {**at, "VersionId": UNKNOWN_VERSION}, "versionId", UNKNOWN_VERSION),
                (s3.get_object, {**at, "PartNumber": 10001}, "partNumber", "10001"),
                (s3.list_objects, {**bucket, "MaxKeys": -1}, "max-keys", "-1"),
                (s3.list_objects_v2, {**bucket, "EncodingType": "rot13"}, "encoding-type", "rot13"),
                (s3.list_objects_v2, {**bucket, "ContinuationToken": ""}, "continuation-token", None),
                (s3.list_object_versions, {**bucket, "VersionIdMarker": "v"}, "version-id-marker", "v"),
                (s3.list_multipart_uploads, {**bucket, "KeyMarker": "k", "UploadIdMarker": "u"}, "upload-id-marker",
                 "u"),
                (s3.list_buckets, {"BucketRegion": "moon-1"}, "bucket-region", None),
                (s3.put_object, {**at, "Tagging": "a=1,b=2"}, "x-amz-tagging", "a=1,b=2"),
                (s3.put_object, {**at, "ACL": "mine"}, "x-amz-acl", "mine"),
                (s3.put_object, {**at, "ObjectLockMode": "GOVERNANCE", "ChecksumAlgorithm": "CRC32"},
                 "x-amz-object-lock-retain-until-date", None),
                (s3.put_object, {**at, "SSECustomerAlgorithm": "AES256"}, "x-amz-server-side-encryption", None),
                (s3.put_bucket_acl, {**bucket, "GrantRead": 'id="me"'}, "id", "me"),
                (s3.put_bucket_acl, {**bucket, "GrantRead": "uri=http://x"}, "uri", "http://x"),
                (s3.put_bucket_acl, {**bucket, "GrantRead": "who=me"}, "x-amz-grant-read", "who=me"),
                (s3.put_bucket_acl, {**bucket, "AccessControlPolicy": {"Owner": {"ID": "me"}, "Grants": []}},
                 "CanonicalUser/ID", "me"),
                (s3.delete_objects,
                 {**bucket, "Delete": {"Objects": [{"Key": "k"}]}, "BypassGovernanceRetention": False},
                 "x-amz-bypass-governance-retention", None)]:
            with self.subTest(name=name, value=value):
                self.says(error_of(call, **arguments), Code="InvalidArgument", ArgumentName=name, ArgumentValue=value)

    def test_what_is_missing_is_named(self):
        s3, at = self.s3, self.at
        self.says(error_of(s3.get_bucket_cors, Bucket=self.bucket), BucketName=self.bucket)
        self.says(error_of(s3.copy_object, **at, CopySource="other/k"), Code="NoSuchBucket", BucketName="other")
        self.says(error_of(s3.copy_object, **at, CopySource=self.bucket + "/gone"), Code="NoSuchKey", Key="gone")
        self.says(error_of(s3.complete_multipart_upload, **at, UploadId="u"), Code="NoSuchUpload", UploadId="u")
        self.says(error_of(s3.get_object, **at, PartNumber=2), PartNumberRequested="2", ActualPartCount="1")
        self.says(error_of(s3.put_object_acl, **at), MissingHeaderName="x-amz-acl")
        self.keep_versions()
        self.says(error_of(s3.get_object, **at, VersionId=UNKNOWN_VERSION), Key="k", VersionId=UNKNOWN_VERSION)
        self.assertIn("all versions", error_of(s3.delete_bucket, Bucket=self.bucket)["Message"])

    def test_values_that_are_refused(self):
        s3, at = self.s3, self.at
        self.says(error_of(s3.put_object, Bucket=self.bucket, Key="k" * 1025),
                  Message="Your key is too long", Size="1025", MaxSizeAllowed="1024")
        self.says(error_of(s3.put_object, **at, StorageClass="COLD"), StorageClassRequested="COLD")
        wrong, right = (base64.b64encode(hashlib.md5(text).digest()).decode() for text in (b"a", b"b"))
        self.says(error_of(s3.put_object, **at, Body=b"b", ContentMD5=wrong), ExpectedDigest=wrong,
                  CalculatedDigest=right)
        self.says(error_of(s3.put_bucket_policy, Bucket=self.bucket, Policy=""), Code="MalformedPolicy")
        self.says(error_of(s3.put_object_legal_hold, **at), Code="MalformedXML")
        for tags, wanted in [([("a", "1"), ("a", "2")], {"TagKey": "a"}), ([("aws:a", "1")], {"TagKey": "aws:a"}),
                             ([("a,b", "1")], {"TagKey": "a,b"}), ([("a", "1,2")], {"TagKey": "a", "TagValue": "1,2"})]:
            tagging = {"TagSet": [{"Key": key, "Value": value} for key, value in tags]}
            self.says(error_of(s3.put_object_tagging, **at, Tagging=tagging), Code="InvalidTag", **wanted)

    def test_the_condition_that_failed(self):
        s3, copy = self.s3, {"Bucket": self.bucket, "Key": "copy", "CopySource": self.bucket + "/k"}
        self.says(error_of(s3.get_object, **self.at, IfMatch="no"), Condition="If-Match")
        self.says(error_of(s3.put_object, **self.at, IfNoneMatch="*"), Condition="If-None-Match")
        self.says(error_of(s3.copy_object, **copy, CopySourceIfMatch="no"), Condition="x-amz-copy-source-If-Match")
        self.says(error_of(s3.copy_object, **copy, CopySourceIfNoneMatch=self.etag, StorageClass="STANDARD"),
                  Condition="x-amz-copy-source-If-None-Match")
        self.assertEqual(error_of(s3.get_object, **self.at, IfModifiedSince=FUTURE), {})
        self.assertEqual(error_of(s3.copy_object, **copy, CopySourceIfModifiedSince=FUTURE), {})

    def test_a_wrong_signature_shows_what_was_signed(self):
        told = error_of(self.server.boto3(secret_key="wrong").get_object, **self.at)
        self.says(told, Code="SignatureDoesNotMatch", AWSAccessKeyId=ACCESS_KEY)
        self.assertTrue(told["CanonicalRequest"].startswith(f"GET\n/{self.bucket}/k\n"))
        self.assertTrue(told["StringToSign"].endswith(hashlib.sha256(told["CanonicalRequest"].encode()).hexdigest()))
        self.assertEqual(bytes.fromhex(told["StringToSignBytes"]).decode(), told["StringToSign"])
        old = f"/{self.bucket}/k?AWSAccessKeyId={ACCESS_KEY}&Signature=c2ln&Expires="
        self.says(elements_of(self.send("GET", old + "9999999999")[2]),
                  SignatureProvided="c2ln", StringToSign=f"GET\n\n\n9999999999\n/{self.bucket}/k")
        expired = elements_of(self.send("GET", old + "60")[2])
        self.says(expired, Message="Request has expired", Expires="1970-01-01T00:01:00Z")
        self.assertIn("ServerTime", expired)
        url = self.s3.generate_presigned_url("put_object", self.at)
        self.says(elements_of(self.send("PUT", url, b"", {"x-amz-acl": "private"})[2]), HeadersNotSigned="x-amz-acl")
        self.assertEqual(self.send("PUT", url, b"", {"x-amz-content-sha256": "UNSIGNED-PAYLOAD"})[0], 200)
        self.assertEqual(self.send("PUT", url, b"", {"x-amz-content-sha256": hashlib.sha256().hexdigest()})[0], 403)

    def test_other_services_are_not_implemented(self):
        self.says(error_of(self.client().list_objects_v2, Bucket="b--use1-az4--x-s3"), Code="NotImplemented")
        self.says(error_of(self.client("s3tables").list_table_buckets), Code="NotImplemented")
        self.assertEqual(self.send("GET", "/?events=s3:ObjectCreated:*")[0], 501)


class Answers(Served):
    def test_lists_tell_whole_seconds_and_their_markers(self):
        s3, upload = self.s3, self.upload()
        parts = s3.list_parts(**self.at, UploadId=upload["UploadId"])
        uploads = s3.list_multipart_uploads(Bucket=self.bucket)
        listed = s3.list_objects_v2(Bucket=self.bucket)
        self.says(parts, NextPartNumberMarker=1, IsTruncated=False)
        self.says(uploads, NextKeyMarker="k", NextUploadIdMarker=upload["UploadId"])
        self.assertEqual(listed["ResponseMetadata"]["HTTPHeaders"]["x-amz-bucket-region"], "us-east-1")
        modified = s3.head_object(**self.at)["LastModified"]
        self.assertEqual(listed["Contents"][0]["LastModified"], modified)
        self.assertEqual(s3.list_object_versions(Bucket=self.bucket)["Versions"][0]["LastModified"], modified)
        self.assertEqual([parts["Parts"][0]["LastModified"].microsecond,
                          uploads["Uploads"][0]["Initiated"].microsecond], [0, 0])
        empty = {"uploadId": upload["UploadId"], "part-number-marker": "", "max-parts": ""}
        self.assertEqual(self.wire.request("GET", f"/{self.bucket}/k", empty).status, 200)
        self.assertEqual(error_of(s3.list_buckets, ContinuationToken=""), {})

    def test_checksums_of_parts(self):
        s3, wanted = self.s3, {**self.at, "ObjectAttributes": ["Checksum", "ObjectParts"]}
        s3.complete_multipart_upload(**self.upload(ChecksumAlgorithm="CRC32"))
        whole = s3.head_object(**self.at, ChecksumMode="enabled")["ChecksumCRC32"]
        told = s3.get_object_attributes(**wanted)
        self.assertEqual((told["Checksum"]["ChecksumCRC32"] + "-1", len(told["ObjectParts"]["Parts"])), (whole, 1))
        plain = self.upload()
        self.assertEqual(set(plain["MultipartUpload"]["Parts"][0]), {"PartNumber", "ETag"})
        self.assertNotIn("ChecksumCRC64NVME", s3.list_parts(**self.at, UploadId=plain["UploadId"])["Parts"][0])
        self.assertIn("ChecksumCRC64NVME", s3.complete_multipart_upload(**plain))
        self.assertEqual(s3.get_object_attributes(**wanted)["ObjectParts"], {"TotalPartsCount": 1})

    def test_copied_parts_give_the_default_checksum(self):
        source = self.s3.complete_multipart_upload(**self.upload())
        named = {**self.at, "UploadId": self.s3.create_multipart_upload(**self.at)["UploadId"]}
        part = self.s3.upload_part_copy(**named, PartNumber=1, CopySource=self.at)["CopyPartResult"]
        self.assertEqual(set(part), {"ETag", "LastModified"})
        self.s3.complete_multipart_upload(**named, MultipartUpload={"Parts": [{"PartNumber": 1, "ETag": part["ETag"]}]})
        self.assertEqual(self.s3.head_object(**self.at, ChecksumMode="ENABLED").get("ChecksumCRC64NVME"),
                         source["ChecksumCRC64NVME"])

    def test_completions_that_are_refused(self):
        complete, upload = self.s3.complete_multipart_upload, self.upload(ChecksumAlgorithm="CRC32")
        named, part = {**self.at, "UploadId": upload["UploadId"]}, upload["MultipartUpload"]["Parts"][0]
        self.says(error_of(complete, **named), Code="InvalidRequest")
        self.says(error_of(complete, **upload, ChecksumType="FULL_OBJECT"), Code="InvalidRequest")
        self.says(error_of(complete, **named, MultipartUpload={"Parts": [{**part, "ETag": "e"}]}),
                  Code="InvalidPart", PartNumber="1", ETag="e", UploadId=upload["UploadId"])
        other = {"PartNumber": 1, "ETag": part["ETag"], "ChecksumCRC32C": part["ChecksumCRC32"]}
        self.says(error_of(complete, **named, MultipartUpload={"Parts": [other]}), Code="BadDigest")
        self.s3.upload_part(**named, PartNumber=2, Body=b"part", ChecksumAlgorithm="CRC32")
        self.says(error_of(complete, **named, MultipartUpload={"Parts": [part, {**part, "PartNumber": 2}]}),
                  Code="EntityTooSmall", ProposedSize="4", MinSizeAllowed="5242880", ETag=part["ETag"].strip('"'))
        copy = {**named, "PartNumber": 3, "CopySource": self.bucket + "/k"}
        self.says(error_of(self.s3.upload_part_copy, **copy, CopySourceRange="bytes=4-5"), Code="InvalidRequest")
        self.says(error_of(self.s3.upload_part_copy, **copy, CopySourceRange="bytes=3-5"), ArgumentValue="bytes=3-5")

    def test_anonymous_writers(self):
        target, public = f"/{self.bucket}/open", {"x-amz-acl": "public-read"}
        self.assertEqual(self.send("PUT", target, b"x", public)[0], 403)
        self.s3.put_bucket_acl(Bucket=self.bucket, ACL="public-read-write")
        self.assertEqual(self.send("PUT", target, b"x", public)[0], 200)
        self.assertEqual(self.send("GET", target)[2], b"x")
        fields = {"key": "form", "x-amz-meta-raw": "\x01\r\nb", "tagging": "<Tagging/>", "file": "x"}
        form = "".join(f'--B\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'
                       for name, value in fields.items()) + "--B--\r\n"
        self.assertEqual(self.send("POST", "/" + self.bucket, form,
                                   {"Content-Type": "multipart/form-data; boundary=B"})[0], 204)
        self.assertEqual(self.s3.head_object(Bucket=self.bucket, Key="form")["Metadata"],
                         {"raw": "=?UTF-8?Q?=01=0D=0Ab?="})

    def test_what_local_programs_rely_on_is_served(self):
        self.assertEqual(self.departures(), [None] * 7)


class Lenient(Served):
    ARGUMENTS = ("--like", "minio")

    def test_all_is_served(self):
        self.assertEqual(self.departures(), [None] * 7)


class Strict(Served):
    ARGUMENTS = ("--s3-checks", "strict")

    def test_buckets(self):
        s3 = self.s3
        made = s3.create_bucket(Bucket="ireland", CreateBucketConfiguration={"LocationConstraint": "EU"})
        self.says(made, Location=self.server.endpoint + "/ireland/", BucketArn="arn:aws:s3:::ireland")
        self.says(s3.get_bucket_location(Bucket="ireland"), LocationConstraint="EU")
        self.says(s3.head_bucket(Bucket="ireland"), BucketRegion="eu-west-1", BucketArn="arn:aws:s3:::ireland")
        self.says(s3.list_buckets(BucketRegion="eu-west-1")["Buckets"][0], BucketArn="arn:aws:s3:::ireland")
        tagged = {"Bucket": "tagged", "CreateBucketConfiguration": {"Tags": [{"Key": "a", "Value": "b"}]}}
        s3.create_bucket(**tagged)
        self.says(error_of(s3.create_bucket, **tagged), Code="BucketAlreadyOwnedByYou", BucketName="tagged")
        self.assertEqual(self.wire.request("PUT", "/tagged", {"tagging": ""}, b"<Tagging/>").status, 204)
        self.says(error_of(s3.get_bucket_tagging, Bucket="tagged"), Code="NoSuchTagSet")

    def test_a_condition_of_a_completion_holds_from_the_start(self):
        complete, early = self.s3.complete_multipart_upload, self.upload()
        self.s3.delete_object(**self.at)
        self.says(error_of(complete, **early, IfNoneMatch="*"), Code="ConditionalRequestConflict",
                  Condition="If-None-Match")
        etag = complete(**self.upload(), IfNoneMatch="*")["ETag"]
        self.says(error_of(complete, **early, IfMatch=etag), Code="ConditionalRequestConflict", Key="k")
        self.says(error_of(complete, **early, IfMatch="other"), Code="PreconditionFailed")
        self.assertEqual(error_of(complete, **self.upload(), IfMatch=etag), {})
        self.assertEqual(error_of(complete, **early), {})

    def test_versions_and_delete_markers(self):
        s3 = self.s3
        listed = s3.delete_objects(Bucket=self.bucket, Delete={"Objects": [{"Key": "k", "VersionId": UNKNOWN_VERSION}]})
        self.says(listed["Errors"][0], Code="NoSuchVersion")
        self.keep_versions("Suspended")
        self.says(s3.copy_object(Bucket=self.bucket, Key="copy", CopySource=self.bucket + "/k"), VersionId="null")
        s3.delete_object(**self.at)
        for error, method in [(error_of(s3.put_object_tagging, **self.at, Tagging={"TagSet": []}), "PUT"),
                              (error_of(s3.get_object_tagging, **self.at), "GET"),
                              (error_of(s3.put_object_acl, **self.at, ACL="private"), "PUT")]:
            self.says(error, Code="MethodNotAllowed", Method=method, ResourceType="DeleteMarker")
        self.says(error_of(s3.get_object_acl, **self.at), Code="NoSuchKey")

    def test_all_is_refused(self):
        self.assertEqual(self.departures(), [
            "ConditionalRequestConflict", "InvalidArgument", "InvalidLocationConstraint",
            "IllegalLocationConstraintException", "InvalidArgument", "NotImplemented", "NotImplemented"])


class LikeAws(Served):
    ARGUMENTS = ("--like", "aws")

    def test_encryption_that_nobody_asked_for_is_no_change(self):
        copy = {**self.at, "CopySource": self.bucket + "/k"}
        self.says(error_of(self.s3.copy_object, **copy), Code="InvalidRequest")
        self.assertEqual(error_of(self.s3.copy_object, **copy, ServerSideEncryption="AES256"), {})
        self.s3.put_bucket_encryption(Bucket=self.bucket, ServerSideEncryptionConfiguration={
            "Rules": [{"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}}]})
        self.assertEqual(error_of(self.s3.copy_object, **copy), {})


class Heads(Served):
    ARGUMENTS = ("--gcs", "127.0.0.1:0", "--azure", "127.0.0.1:0")

    def first_bytes(self, request):
        with socket.create_connection(("127.0.0.1", self.port), timeout=20) as line:
            line.sendall(request.encode())
            return line.recv(65536).decode()

    def test_an_empty_body_is_told_to_continue(self):
        for bucket in (self.bucket, "missing"):
            url = urllib.parse.urlsplit(self.s3.generate_presigned_url("put_object",
                                                                       {"Bucket": bucket, "Key": "empty"}))
            answer = self.first_bytes(f"PUT {url.path}?{url.query} HTTP/1.1\r\nHost: {url.netloc}\r\n"
                                      "Expect: 100-continue\r\nContent-Length: 0\r\n\r\n")
            self.assertTrue(answer.startswith("HTTP/1.1 100 Continue\r\n\r\n"), answer)

    def test_an_early_answer_to_a_chunked_body_says_that_the_connection_ends(self):
        begun = "PUT /missing/k HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n"
        self.assertIn("Connection: close", self.first_bytes(begun))
        self.assertNotIn("Connection: close", self.first_bytes(begun + "0\r\n\r\n"))

    def test_names_are_spelt_as_on_aws(self):
        url = self.s3.generate_presigned_url("get_object", self.at)
        names = set(self.send("GET", url, headers={"Origin": "http://localhost"})[1])
        self.assertLessEqual({"ETag", "Last-Modified", "Content-Type", "Access-Control-Allow-Origin",
                              "x-amz-request-id"}, names)
        self.assertEqual(self.send("OPTIONS", url, headers={"Origin": "http://localhost"})[0], 403)

    def test_urls_as_browsers_send_them(self):
        odd = {"Bucket": self.bucket, "Key": "a|b^c"}
        self.s3.put_object(**odd, Body=b"odd")
        url = self.s3.generate_presigned_url("get_object", {**odd, "ResponseCacheControl": "|{}^`\\"})
        for character in "|{}^`\\":
            url = url.replace(urllib.parse.quote(character), character)
        status, headers, body = self.send("GET", url)
        headers = {name.lower(): value for name, value in headers.items()}
        self.assertEqual((status, headers.get("cache-control"), body), (200, "|{}^`\\", b"odd"))

    def test_only_unknown_parameters_may_come_twice(self):
        self.s3.put_object_acl(**self.at, ACL="public-read")
        listeners = self.server.status()["listeners"]
        for api, path, known in [("s3", "", "versionId"), ("gcs", "", "generation"),
                                 ("azure", "/devstoreaccount1", "snapshot")]:
            target = f"{path}/{self.bucket}/k?"
            once, twice, ambiguous = (self.send("GET", target + query, address=listeners[api])[0]
                                      for query in ("utm=a", "utm=a&utm=b", f"{known}=1&{known}=2"))
            self.assertEqual((twice, ambiguous), (once, 400), api)
            self.assertNotEqual(once, 400, api)

    def test_localhost_may_be_ipv6(self):
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
            address = f"[::1]:{self.port}"
        except OSError:  # a machine without that address: the server does without it too
            address = self.server.s3_address
        self.s3.put_bucket_policy(Bucket=self.bucket, Policy=(
            '{"Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::%s/*",'
            '"Condition":{"IpAddress":{"aws:SourceIp":"127.0.0.1/32"}}}]}' % self.bucket))
        self.assertEqual(self.send("GET", f"/{self.bucket}/k", address=address)[2], b"text")


if __name__ == "__main__":
    unittest.main(verbosity=2)
