"""Where the leniency of client_habits_test.py ends."""

import http.client
import unittest

import requests
from botocore.auth import S3SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from emulated import Emulated
from strata_server import ACCESS_KEY, SECRET_KEY


class Bounds(Emulated):
    arguments = ("--s3-checks", "strict")

    def test_strict_checks_refuse_a_placeholder_for_the_region(self):
        for region, status in ("eu-west-1", 200), ("", 400), ("127.0.0.1", 400):
            request = AWSRequest("GET", self.server.endpoint + "/")
            S3SigV4Auth(Credentials(ACCESS_KEY, SECRET_KEY), "s3", region).add_auth(request)
            self.assertEqual(requests.get(request.url, headers=dict(request.headers), timeout=60).status_code, status)

    def test_an_upload_that_a_reset_interrupts_may_be_retried(self):
        connection = http.client.HTTPConnection(self.listeners["gcs"], timeout=60)
        self.addCleanup(connection.close)
        connection.request("PUT", "/box/k", headers={"Content-Length": "100", "Expect": "100-continue"})
        self.assertIn(b" 100 ", connection.sock.recv(1000))  # the server now waits for the body
        self.control("POST", "reset")
        self.assertEqual(connection.getresponse().status, 503)


if __name__ == "__main__":
    unittest.main()
