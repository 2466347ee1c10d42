"""MinIO's extensions do not let the holder of a presigned URL do more than its signer chose."""

import contextlib
import http.client
import unittest

from botocore.auth import HmacV1QueryAuth, S3SigV4QueryAuth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from minio_wire import EXTRACT, PURGE, send, texts, zip_of
from plain_http import OWNER, Answer
from strata_server import StrataServer, wait_for

VERSION_2 = HmacV1QueryAuth(Credentials(*OWNER))
VERSION_4 = S3SigV4QueryAuth(Credentials(*OWNER), "s3", "us-east-1")


class Presigned(unittest.TestCase):
    def setUp(self):
        self.server = self.enterContext(StrataServer(arguments=["--s3-checks", "lenient", "--buckets", "box"]))
        send(self.server, "PUT", "/box/d/a.zip", {"x-amz-meta-note": "private"}, zip_of({"inside": b""}))

    def use_url(self, signer, method, target, signed=(), added=()):
        request = AWSRequest(method, self.server.endpoint + target, dict(signed))
        signer.add_auth(request)
        with contextlib.closing(http.client.HTTPConnection(self.server.s3_address, timeout=60)) as line:
            line.request(method, request.url.removeprefix(self.server.endpoint), headers=dict(signed) | dict(added))
            response = line.getresponse()
            return Answer(response.status, response.headers, response.read())

    def keys(self):
        return texts(send(self.server, "GET", "/box"), "Key")

    def assert_reported(self, name):
        wait_for(lambda: name in self.server.log(), 30, name)

    def test_a_url_for_one_key_purges_no_others(self):
        for signer in VERSION_2, VERSION_4:
            send(self.server, "PUT", "/box/d")
            self.assertEqual(self.use_url(signer, "DELETE", "/box/d", added=PURGE).status, 204)
            self.assertEqual(self.keys(), ["d/a.zip"])
        self.assert_reported("header:x-minio-force-delete")
        self.use_url(VERSION_4, "DELETE", "/box/d", signed=PURGE)
        self.assertEqual(self.keys(), [])

    def test_a_url_for_an_empty_bucket_deletes_no_full_one(self):
        for signer in VERSION_2, VERSION_4:
            self.assertEqual(self.use_url(signer, "DELETE", "/box/", added=PURGE).status, 409)
        self.assertEqual(self.use_url(VERSION_4, "DELETE", "/box/", signed=PURGE).status, 204)

    def test_a_url_for_a_listing_shows_no_more_than_it_signs(self):
        for signer, notes in (VERSION_2, []), (VERSION_4, ["private"]):
            page = self.use_url(signer, "GET", "/box/?metadata=true")
            self.assertEqual((page.status, texts(page, "X-Amz-Meta-Note")), (200, notes))
        in_zip = "/box/?list-type=2&prefix=d%2Fa.zip%2F"
        self.assertEqual(texts(self.use_url(VERSION_4, "GET", in_zip, added=EXTRACT), "Key"), [])
        self.assertEqual(texts(self.use_url(VERSION_4, "GET", in_zip, signed=EXTRACT), "Key"), ["d/a.zip/inside"])

    def test_a_url_for_a_listing_opens_no_stream_of_events(self):
        for path in "/", "/box/":
            for signer, status in (VERSION_2, 403), (VERSION_4, 200):
                request = AWSRequest("GET", f"{self.server.endpoint}{path}?events=s3%3AObjectCreated%3A%2A")
                signer.add_auth(request)
                with contextlib.closing(http.client.HTTPConnection(self.server.s3_address, timeout=60)) as line:
                    line.request("GET", request.url.removeprefix(self.server.endpoint))
                    with line.getresponse() as response:
                        self.assertEqual(response.status, status, path)

    def test_a_signed_switch_with_an_unknown_value_is_reported(self):
        self.use_url(VERSION_4, "DELETE", "/box/d", signed={"x-minio-force-delete": "yes"})
        self.assertEqual(texts(self.use_url(VERSION_4, "GET", "/box/?metadata=yes"), "Key"), ["d/a.zip"])
        self.assert_reported("header:x-minio-force-delete")
        self.assert_reported("query:metadata")


if __name__ == "__main__":
    unittest.main()
