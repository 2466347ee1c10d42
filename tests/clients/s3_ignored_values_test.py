"""S3 reports the values that it drops, and nothing of what ordinary clients send."""

import contextlib
import email.utils
import hmac
import http.client
import unittest

from emulated import Emulated
from parameters.check import Failure
from parameters.s3_calls import AMZ, base64_text, form
from parameters.s3_objects import CHECKSUM_BYTES, KEYED, OTHER_SECRET, RIGHT_CRC32, SSE, WRONG
from parameters.s3_trials import BEGIN, COMPLETE, CREATE, ETAG, LOG_GROUP, PART, PUT, TEXT, Trial
from plain_http import AMAZON, OWNER, Line, Request

PRIVATE_AND_GRANT = {AMZ + "acl": "private", AMZ + "grant-read": "uri=" + LOG_GROUP}
WITHOUT_ACLS = ("CreateBucket", {AMZ + "object-ownership": None})
KEYED_UPLOAD = [CREATE, ("DeleteBucketEncryption", {}), ("CreateMultipartUpload", KEYED)]
CUSTOMER_KEY = SSE + "-customer-key"
# The steps before, the call, what is reported by default, and the error of strict checks.
REFUSED_BY_AWS = [
    ([], ("CreateBucket", PRIVATE_AND_GRANT), AMZ + "grant-read", "InvalidRequest"),
    ([WITHOUT_ACLS], ("PutObject", PRIVATE_AND_GRANT), AMZ + "grant-read", "InvalidRequest"),
    ([CREATE, BEGIN], ("ListParts", KEYED), CUSTOMER_KEY, "InvalidRequest"),
    (KEYED_UPLOAD, ("ListParts", {CUSTOMER_KEY: OTHER_SECRET}), CUSTOMER_KEY, "InvalidRequest"),
    (KEYED_UPLOAD, ("ListParts", {**KEYED, CUSTOMER_KEY + "-md5": WRONG["MD5"]}), CUSTOMER_KEY, "InvalidArgument"),
    (KEYED_UPLOAD, ("ListParts", {**KEYED, SSE + "-customer-algorithm": "DES"}), CUSTOMER_KEY,
     "InvalidEncryptionAlgorithmError"),
    ([CREATE], ("ListObjectsV2", {AMZ + "optional-object-attributes": "Tags"}), AMZ + "optional-object-attributes",
     "InvalidArgument"),
]


class WithLine(Emulated):
    def setUp(self):
        self.line = self.enterContext(Line(self.server.s3_address))

    def after(self, steps):
        trial = Trial(self.line, of_object=False)
        trial.prepare(steps)
        return trial


class Default(WithLine):
    @contextlib.contextmanager
    def reports(self, *names):
        self.control("DELETE", "requests")
        yield
        calls = self.control("POST", "requests/find", {"api": "s3"})["requests"]
        self.assertEqual({name for call in calls for name in call.get("ignored", [])}, set(names))

    def test_what_aws_refuses_is_reported(self):
        for before, call, name, _ in REFUSED_BY_AWS:
            with self.subTest(call), self.reports(name):
                self.after([*before, call])

    def test_values_and_names_without_effect_are_reported(self):
        trial = self.after([CREATE, PUT])
        for operation, name, value in [
                ("GetObject", "header:range", "bytes=0-1,4-5"), ("GetObject", "header:if-unmodified-since", "today"),
                ("CopyObject", AMZ + "copy-source-if-unmodified-since", "today"),
                ("PutObject", "header:content-range", "bytes 1-2/3"),
                ("GetObject", AMZ + "checksum-mode", "ON"), ("HeadObject", AMZ + "checksum-mode", "true"),
                ("PutObject", AMZ + "checksum-type", "COMPOSITE"), ("PutObject", AMZ + "checksum-type", "WHOLE"),
                ("PutObject", AMZ + "novel", "1"), ("PutObject", "header:x-minio-novel", "1"),
                ("PostObject", "body:x-amz-checksum-algorithm", "SHA1"), ("PostObject", "body:if-none-match", "*"),
                ("ListObjectsV2", "query:marker", "a"), ("PutBucketTagging", "header:if-match", ETAG)]:
            with self.subTest(name), self.reports(name):
                trial.prepare([(operation, {name: value})])

    def test_a_configuration_without_effect_is_reported_unless_it_is_off(self):
        with self.reports("body:Id"):
            self.after([CREATE, ("PutBucketMetricsConfiguration", {})])
        with self.reports():
            self.after([CREATE, ("PutBucketAccelerateConfiguration", {"body:Status": "Suspended"})])

    def test_encryption_that_differs_from_the_uploads_is_reported(self):
        key, context = SSE + "-aws-kms-key-id", SSE + "-context"
        kms = {SSE: "aws:kms", key: "one", context: base64_text(b'{"a":"1"}')}
        for first, later, names in [
                (kms, kms, []), (kms, {key: "alias/one"}, []), (kms, {**kms, key: "two"}, [key]),
                (kms, {context: base64_text(b'{"a":"2"}')}, [context]), ({}, {key: "one"}, [key]), ({}, kms, kms)]:
            for steps in [("UploadPart", later)], [PART, ("CompleteMultipartUpload", later)]:
                with self.subTest(first=first, steps=steps), self.reports(*names):
                    self.after([CREATE, ("CreateMultipartUpload", first), *steps])

    def test_an_element_that_the_parser_skips_is_reported(self):
        with self.reports("body:Owner.Novel"):
            self.after([CREATE, ("GetBucketAcl", {}), ("PutBucketAcl", {
                AMZ + "acl": None, "body:Owner.ID": "$owner", "body:Owner.Novel": "1", "body:AccessControlList": ""})])

    def test_headers_beside_a_form_are_reported(self):
        request = form("box", {"key": "posted"}, TEXT).having(headers={"x-amz-meta-a": "1", "If-None-Match": "*"})
        with self.reports(AMZ + "meta-a", "header:if-none-match"):
            self.assertEqual(self.line.send(request).status, 204)

    def test_presigned_urls_keep_their_type_and_report_nothing(self):
        for version, headers in ("s3", {}), ("s3v4", {"Content-Type": "text/css", "x-amz-meta-a": "1"}):
            with self.subTest(version), self.reports():
                name = {"Bucket": "box", "Key": version}
                url = self.aws("s3", signature_version=version).generate_presigned_url(
                    "put_object", {**name, "ContentType": "text/css", "Metadata": {"a": "1"}})
                self.assertEqual(self.line.send(Request.to("PUT", url, headers=headers, body=b"x")).status, 200)
                head = self.s3.head_object(**name)
                self.assertEqual((head["ContentType"], head["Metadata"]), ("text/css", {"a": "1"}))

    def test_nobody_can_add_a_type_to_a_presigned_url(self):
        name = {"Bucket": "box", "Key": "untyped"}
        request = Request.to("PUT", self.aws("s3", signature_version="s3").generate_presigned_url("put_object", name))
        self.assertEqual(self.line.send(request.having({"content-type": "text/html"})).status, 403)
        with self.reports("query:Content-Type"):
            self.assertEqual(self.line.send(request.having({"Content-Type": "text/html"})).status, 200)
        self.assertEqual(self.s3.head_object(**name)["ContentType"], "binary/octet-stream")

    def test_headers_in_the_query_are_not_reported(self):
        with self.reports():
            self.after([CREATE, ("PutObject", {"query:If-None-Match": "*", "query:x-id": "PutObject",
                                               "query:x-amz-checksum-crc32": WRONG["CRC32"]})])

    def test_a_type_that_a_version_2_header_does_not_sign_is_not_stored(self):
        date = email.utils.formatdate(usegmt=True)
        signature = base64_text(hmac.digest(OWNER.raw(), f"PUT\n\n\n{date}\n/box/unsigned".encode(), "sha1"))
        request = Request("PUT", "/box/unsigned", {"content-type": "text/html"},
                          {"Date": date, "Authorization": f"AWS {OWNER.name}:{signature}"})
        with self.reports("query:content-type"):
            self.assertEqual(self.line.send(request).status, 200)
        self.assertEqual(self.s3.head_object(Bucket="box", Key="unsigned")["ContentType"], "binary/octet-stream")

    def test_a_checksum_that_is_only_in_the_query_is_reported(self):
        trial = self.after([CREATE])
        for algorithm, size in CHECKSUM_BYTES.items():
            name = "query:X-Amz-Checksum-" + algorithm
            with self.subTest(name), self.reports(name):
                trial.prepare([("PutObject", {name: base64_text(b"x" * size)})])
        with self.reports():
            in_query = {name.replace("header:", "query:"): value for name, value in RIGHT_CRC32.items()}
            trial.prepare([("PutObject", RIGHT_CRC32 | in_query)])

    def test_if_range_counts_in_the_query(self):
        trial = self.after([CREATE, PUT])
        for etag, status in (ETAG, "206"), ('"other"', "200"):
            self.assertEqual(trial.call("GetObject", {"header:range": "bytes=0-1", "query:If-Range": etag})[:3], status)

    def test_a_repeated_completion_reports_what_the_object_does_not_have(self):
        trial = self.after([CREATE, BEGIN, PART, COMPLETE])
        for name, right, wrong in [("mp-object-size", str(len(TEXT)), "3"), ("checksum-algorithm", "CRC64NVME", "SHA1"),
                                   ("checksum-crc64nvme", "$checksum", WRONG["CRC64NVME"])]:
            for value, reported in (right, []), (wrong, [AMZ + name]):
                with self.subTest(value), self.reports(*reported):
                    trial.prepare([("CompleteMultipartUpload", {AMZ + name: value})])

    def test_a_context_beside_a_customers_key_is_reported(self):
        with self.reports(SSE + "-context"):
            self.after([*KEYED_UPLOAD, ("PutObject", {**KEYED, SSE + "-context": base64_text(b"{}")})])

    def test_quiet_may_be_a_digit(self):
        trial = self.after([CREATE])
        self.assertIn("<Deleted>", trial.call("DeleteObjects", {"body:Quiet": "0"}))
        self.assertNotIn("<Deleted>", trial.call("DeleteObjects", {"body:Quiet": "1"}))

    def status_with_lines(self, method, lines, body=b""):
        request = AMAZON.in_url(Request(method, "/box/lines"), self.line.host, OWNER)
        with contextlib.closing(http.client.HTTPConnection(self.line.host, timeout=30)) as connection:
            connection.putrequest(method, request.target())
            for name, value in *lines, ("Content-Length", len(body)):
                connection.putheader(name, value)
            connection.endheaders(body)
            return connection.getresponse().status

    def test_every_line_of_a_list_counts(self):
        lines = [("Content-Encoding", "aws-chunked"), ("Content-Encoding", "br"), ("Cache-Control", "private"),
                 ("Cache-Control", "no-store"), ("If-None-Match", "*"), ("If-None-Match", "*")]
        self.assertEqual(self.status_with_lines("PUT", lines, TEXT.encode()), 200)
        head = self.s3.head_object(Bucket="box", Key="lines")
        self.assertEqual((head.get("ContentEncoding"), head["CacheControl"]), ("br", "private,no-store"))
        self.assertEqual(self.status_with_lines("GET", [("If-None-Match", '"other"'), ("If-None-Match", ETAG)]), 304)


class LikeAws(WithLine):
    arguments = ("--like", "aws")

    def test_strict_checks_refuse(self):
        for before, call, _, error in REFUSED_BY_AWS:
            with self.subTest(call):
                self.assertEqual(self.after(before).call(*call), Failure(400, error))

    def test_parts_are_listed_with_the_right_key_or_none(self):
        self.after([*KEYED_UPLOAD, ("ListParts", KEYED), ("ListParts", {})])

    def test_the_tier_of_a_restore_counts_in_both_places(self):
        for name in "body:Tier", "body:GlacierJobParameters.Tier":
            trial = self.after([CREATE, ("PutObject", {AMZ + "storage-class": "DEEP_ARCHIVE"})])
            self.assertEqual(trial.call("RestoreObject", {name: "Expedited"}), Failure(400, "InvalidTier"))
            trial.prepare([("RestoreObject", {name: "Bulk"})])


if __name__ == "__main__":
    unittest.main()
