"""What mc and minio-go send to the S3 API beyond AWS's description."""

import contextlib
import gzip
import http.client
import itertools
import json
import random
import tarfile
import unittest
import zipfile
from unittest import mock
from urllib.parse import quote

import boto3
import google_crc32c
from minio_wire import EXTRACT, PURGE, SNOWBALL, begin, send, tar_of, texts, zip_of
from plain_http import OWNER, Keys
from strata_server import StrataServer, wait_for

SSE = {"x-amz-server-side-encryption": "AES256"}
NUMBERS = itertools.count()


class Served(unittest.TestCase):
    checks = "lenient"

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(StrataServer(arguments=["--s3-checks", cls.checks]))

    def setUp(self):
        self.bucket = f"box{next(NUMBERS)}"
        self.call("PUT", "")

    def call(self, method, target, headers=(), body=b"", keys=OWNER, status=None):
        response = send(self.server, method, f"/{self.bucket}/{target}", headers, body, keys)
        self.assertIn(response.status, [status] if status else [200, 204], response.body)
        return response

    def versions(self):
        return texts(self.call("GET", "?versions="), "Key")

    def keep_versions(self):
        self.call("PUT", "?versioning=",
                  body=b"<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")

    def user_without(self, action, key="*", **condition):
        iam = boto3.client("iam", "us-east-1", endpoint_url=self.server.endpoint, aws_access_key_id=OWNER.name,
                           aws_secret_access_key=OWNER.secret)
        name = iam.create_user(UserName=f"user{next(NUMBERS)}")["User"]["UserName"]
        iam.put_user_policy(UserName=name, PolicyName="p", PolicyDocument=json.dumps({"Statement": [
            {"Effect": "Allow", "Action": "s3:*", "Resource": "*"},
            {"Effect": "Deny", "Action": action, "Resource": f"arn:aws:s3:::{self.bucket}/{key}", **condition}]}))
        made = iam.create_access_key(UserName=name)["AccessKey"]
        return Keys(made["AccessKeyId"], made["SecretAccessKey"])

    def listen(self, path, *names):
        query = "&".join("events=s3%3A" + name.replace(":", "%3A").replace("*", "%2A") for name in names)
        response = self.enterContext(contextlib.closing(begin(self.server, "GET", f"{path}?{query}"))).getresponse()
        self.assertEqual(response.status, 200)
        return (json.loads(line)["Records"][0]["eventName"] for line in response)


class Usual(Served):
    checks = "usual"

    def test_events_are_signed_in_the_order_sent(self):
        heard = self.listen(f"/{self.bucket}", "ObjectRemoved:*", "ObjectCreated:*")
        self.call("PUT", "k")
        self.assertEqual(next(heard), "s3:ObjectCreated:Put")
        self.call("GET", "?events=b&events=a", keys=Keys(OWNER.name, "wrong-secret"), status=403)

    def test_headers_of_other_operations(self):
        upload = "k?uploadId=" + texts(self.call("POST", "k?uploads=", SSE), "UploadId")[0]
        etag = self.call("PUT", upload + "&partNumber=1", SSE, b"abc").headers["etag"]
        self.call("POST", upload, SSE, f"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{etag}</ETag>"
                                       "</Part></CompleteMultipartUpload>".encode())
        self.call("PUT", "k", {"x-amz-if-match-size": "9"}, status=501)
        self.call("PUT", "c", {"x-amz-copy-source": f"{self.bucket}/k", "x-amz-copy-source-range": "bytes=0-0"},
                  status=501)
        self.assertEqual(self.call("GET", "k", {"x-amz-tagging-directive": "ACCESS"}).body, b"abc")

    def test_an_ignored_header_satisfies_no_policy(self):
        user = self.user_without("s3:*", Condition={"Null": {"s3:x-amz-server-side-encryption": "true"}})
        self.call("PUT", "k", SSE, keys=user)
        self.call("DELETE", "k", SSE, keys=user, status=403)

    def test_an_unsigned_trailer_ends_with_an_empty_line_more(self):
        headers = {"x-amz-content-sha256": "STREAMING-UNSIGNED-PAYLOAD-TRAILER", "x-amz-decoded-content-length": "3",
                   "x-amz-trailer": "x-amz-checksum-crc32"}
        body = b"3\r\nabc\r\n0\r\nx-amz-checksum-crc32:NSRBwg==\n\r\n\r\n"
        self.call("PUT", "k", headers, body)
        self.call("PUT", "k", headers, body + b"x", status=400)

    def test_listed_metadata_need_their_permissions(self):
        self.call("PUT", "k", {"x-amz-meta-two-words": "v", "x-amz-meta-no*xml": "v", "x-amz-tagging": "keep=a%20b"})
        for keys, metadata, tags in ((OWNER, ["v"], ["keep=a%20b"]),
                                     (self.user_without("s3:GetObject*Tagging"), ["v"], []),
                                     (self.user_without(["s3:GetObject", "s3:GetObjectVersion"]), [], ["keep=a%20b"])):
            for listing in "list-type=2", "versions=":
                page = self.call("GET", f"?{listing}&metadata=true", keys=keys)
                self.assertEqual((texts(page, "X-Amz-Meta-Two-Words"), texts(page, "UserTags")), (metadata, tags))
                self.assertNotIn(b"*", page.body)
            read = send(self.server, "GET", f"/{self.bucket}/k", {"x-amz-tagging-directive": "ACCESS"}, keys=keys)
            self.assertEqual(read.headers.get_all("x-amz-tagging", []), tags if metadata else [])
        self.assertNotIn(b"User", self.call("GET", "?list-type=2").body)

    def test_what_aws_does_otherwise_is_reported(self):
        self.call("PUT", "d/a.tar", SNOWBALL | {"user-agent": "other"}, tar_of([("a", b"1")]))
        self.call("DELETE", "d", PURGE)
        self.assertEqual(self.versions(), ["d/a.tar"])
        for name in *SNOWBALL, *PURGE:
            wait_for(lambda: name in self.server.log(), 30, name)

    def test_what_an_extension_leaves_out_is_reported(self):
        link = tarfile.TarInfo("link")
        link.type, link.linkname = tarfile.LNKTYPE, "a.zip"
        self.call("PUT", "t", SNOWBALL | {"x-amz-meta-own": "1"},
                  link.tobuf() + tar_of([("a.zip", zip_of({"a": b"1"}))]))
        self.assertEqual(self.versions(), ["a.zip"])
        self.call("GET", "a.zip/a?response-content-type=b", EXTRACT)
        self.listen(f"/{self.bucket}", "ObjectCreated:*", "ObjectAccessed:*")
        self.doCleanups()
        for name in "body:tar.link-or-device", "header:x-amz-meta-own", "query:response-content-type", "ObjectAccessed":
            wait_for(lambda: name in self.server.log(), 30, name)


class Strict(Served):
    checks = "strict"

    def test_a_header_of_another_operation_is_refused(self):
        self.call("GET", "k", {"x-amz-tagging-directive": "ACCESS"}, status=501)


class Lenient(Served):
    def test_lenient_checks_alone_let_a_bucket_be_made_twice(self):
        self.call("PUT", "")

    def test_events_of_reads_and_buckets(self):
        heard = self.listen("/", "ObjectAccessed:Get", "BucketRemoved:*", "BucketCreated:*")
        self.assertEqual(send(self.server, "GET", "/?events=a", keys=self.user_without("s3:PutObject")).status, 403)
        self.call("GET", "k", status=404)
        for method in "PUT", "HEAD", "GET", "DELETE":
            self.call(method, "k")
        self.call("DELETE", "")
        self.call("PUT", "")
        self.assertEqual(list(itertools.islice(heard, 3)),
                         ["s3:ObjectAccessed:Get", "s3:BucketRemoved:*", "s3:BucketCreated:*"])

    def test_purge(self):
        self.call("PUT", "d/a")
        self.keep_versions()
        for key in "d", "d", "d-", "dd", "d/", "d/z/z", *["d/a"] * 40:
            self.call("PUT", key)
        self.call("DELETE", "d/a")
        before = self.versions()
        for action in "s3:DeleteObject", "s3:DeleteObjectVersion":
            self.call("DELETE", "d", PURGE, keys=self.user_without(action, "d/z/*"), status=403)
        self.call("DELETE", "d", PURGE | {"if-match": "other"}, status=412)
        self.assertEqual(self.versions(), before)
        self.call("DELETE", "d", PURGE)
        self.assertEqual(self.versions(), ["d-", "dd"])

    def test_object_lock_needs_no_checksum_and_forbids_a_purge(self):
        self.bucket += "-locked"
        self.call("PUT", "", {"x-amz-bucket-object-lock-enabled": "true"})
        self.call("PUT", "k", {"x-amz-object-lock-legal-hold": "ON"}, b"abc")
        self.call("DELETE", "k", PURGE, status=400)

    def test_a_kill_keeps_unpacked_files_and_revives_no_purged_version(self):
        self.keep_versions()
        for content in b"old", b"newer":
            self.call("PUT", "t", SNOWBALL, tar_of((f"{top}/{n}", content) for top in "de" for n in range(100)))
        heard = self.listen(f"/{self.bucket}", "ObjectRemoved:*")
        with contextlib.closing(begin(self.server, "DELETE", f"/{self.bucket}/d", PURGE)):
            next(heard)
            self.server.kill()
        self.server.start()
        self.assertEqual(set(texts(self.call("GET", "?list-type=2"), "Size")), {"5"})
        self.call("DELETE", "d", PURGE)
        self.assertEqual(self.versions(), sorted([f"e/{n}" for n in range(100)] * 2))

    def test_snowball(self):
        long = "l" * 200
        files = [("./d", None), ("./d/a.txt", b"old"), ("d/a.txt", b"new"), (long, b"")]
        self.call("PUT", "in/t.tar", SNOWBALL | SSE, tar_of(files, **{"minio.metadata.X-Amz-Meta-A": "b"}))
        options = {"x-amz-meta-minio-snowball-prefix": "p", "x-amz-meta-minio-snowball-ignore-dirs": "true"}
        # The stream ends exactly with the decompressor's buffer.
        self.call("PUT", "t.tgz", SNOWBALL | options, gzip.compress(tar_of(files).ljust(65536, b"\0")))
        self.assertEqual(self.versions(), ["d/", "d/a.txt", long, "p/d/a.txt", "p/" + long])
        got = self.call("GET", "d/a.txt")
        self.assertEqual([got.body, *map(got.headers.get, ["content-type", "x-amz-meta-a", *SSE, *SNOWBALL])],
                         [b"new", "text/plain", "b", "AES256", None])

    def test_a_snowball_in_s2_with_each_kind_of_copy(self):
        content = b"ab" * 33024
        plain = tar_of([("a", content)])[:512 + len(content)]
        # The size, and a literal of 514 bytes; three copies of 4 bytes; repeats of 9, 261 and 65,764 bytes.
        block = bytes.fromhex("808804 f40102") + plain[:514] + bytes.fromhex(
            "0102 0e0200 0f02000000 150001 19000100 1d00e00000")
        crc = google_crc32c.value(plain)
        chunk = (((crc >> 15 | crc << 17) + 0xa282ead8) % 2**32).to_bytes(4, "little") + block
        for sent, status in (chunk[:-1], 400), (chunk, 200):
            stream = b"\xff\x06\0\0S2sTwO\0" + len(sent).to_bytes(3, "little") + sent
            self.call("PUT", "t", SNOWBALL, stream, status=status)
        self.assertEqual(self.call("GET", "a").body, content)

    def test_a_refused_snowball_stores_nothing(self):
        files = [(f"a{n}", b"1") for n in range(40)] + [("secret", b"2" * 20000)]
        whole, user = tar_of(files), self.user_without("s3:PutObject", "secret")
        for body in whole[:-15000], gzip.compress(whole)[:-4], tar_of(files, "w:bz2"), tar_of([("k" * 1025, b"")]):
            self.call("PUT", "t", SNOWBALL, body, status=400)
        too_long = tar_of([("b", b"")], **{"minio.metadata.content-type": "x" * 30000})
        for second in too_long, tar_of([("b" * 200, b"")])[:1024]:
            self.call("PUT", "t", SNOWBALL, tarfile.TarInfo("a").tobuf() + second, status=400)
        self.call("PUT", "t", SNOWBALL | {"x-amz-content-sha256": "0" * 64}, whole, status=400)
        self.call("PUT", "t", SNOWBALL | {"content-md5": "A" * 22 + "=="}, whole, status=400)
        self.call("PUT", "t", SNOWBALL, whole, user, status=403)
        self.assertEqual(self.versions(), [])
        self.call("PUT", "t", SNOWBALL | {"x-amz-meta-minio-snowball-ignore-errors": "true"}, whole, user)
        self.assertEqual(self.versions(), sorted(name for name, _ in files[:-1]))

    def test_files_in_a_zip(self):
        files = {"z": b"", "in/b": random.Random(1).randbytes(300_000), "in/c": bytes(1 << 17), "a": b"alpha"}
        with mock.patch("zipfile.ZIP64_LIMIT", 1000):
            zip64 = zip_of(files)
        for archive in zip64, zip_of(files, zipfile.ZIP_STORED), zip_of(files | {"in/": b""}):
            self.call("PUT", "a.zip", SSE, archive)
            for name, content in files.items():
                self.assertEqual(self.call("GET", "a.zip/" + name, EXTRACT).body, content)
        self.assertEqual(self.call("HEAD", "a.zip/a", EXTRACT).headers["content-length"], "5")
        self.call("GET", "a.zip/none", EXTRACT, status=404)
        self.call("GET", "a.zip/a", status=404)
        self.call("GET", "a.zip/a", EXTRACT | {"if-none-match": "*"}, status=304)
        listing, token = "?list-type=2&prefix=a.zip%2F&delimiter=%2F&max-keys=1", ""
        for name in "a", "in/", "z":
            page = self.call("GET", listing + token, EXTRACT)
            self.assertEqual(texts(page, "Key") + texts(page, "Prefix")[1:], ["a.zip/" + name])
            token = "".join("&continuation-token=" + quote(one, "") for one in texts(page, "NextContinuationToken"))
        self.assertEqual(token, "")
        user = self.user_without("s3:GetObject", "a.zip")
        for target in listing, "a.zip/a":
            self.call("GET", target, EXTRACT, keys=user, status=403)

    def test_a_damaged_zip_gives_no_data(self):
        whole = zip_of({"a": b"alpha"}, zipfile.ZIP_STORED)
        for archive in b"", whole[:-1], whole[9:], whole.replace(b"alpha", b"gamma"):
            self.call("PUT", "a.zip", body=archive)
            with contextlib.suppress(http.client.IncompleteRead):
                self.call("GET", "a.zip/a", EXTRACT, status=400)


if __name__ == "__main__":
    unittest.main()
