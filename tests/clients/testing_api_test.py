"""Who gets to the control routes over HTTP, and in which data folders a reset is allowed."""

import http.client
import json
import pathlib
import subprocess
import tempfile
import unittest

from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer

RESET = "/_strata/v1/reset"
S3_DOORS = ["/moto-api/reset", "/_localstack/state/reset", "/_localstack/state/s3/reset", "/_floci/state/reset",
            "/_ministack/reset", "/_ministack/reset?init=1"]
GCS_DOORS = ["/_internal/delete_all", "/_internal/reseed"]


def ask(address, method, path, headers=None):
    connection = http.client.HTTPConnection(address, timeout=60)
    try:
        connection.request(method, path, headers=headers or {})
        answer = connection.getresponse()
        return answer.status, answer.read().decode(), answer.headers
    finally:
        connection.close()


def signed(server, path, user=f"{ACCESS_KEY}:{SECRET_KEY}", *more):
    """The body of the answer to a POST that curl signs."""
    return subprocess.run(["curl", "-s", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", user,
                           "-d", "{}", *more, server.endpoint + path],
                          capture_output=True, text=True, check=True, timeout=60).stdout


def buckets(server):
    return [one["Name"] for one in server.boto3().list_buckets()["Buckets"]]


class WithTesting(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = StrataServer(arguments=["--testing", "--gcs", "127.0.0.1:0", "--cors", "*"])
        cls.server.start()
        cls.addClassCleanup(cls.server.__exit__)
        cls.s3 = cls.server.s3_address
        cls.gcs = cls.server.status()["listeners"]["gcs"]

    def setUp(self):
        self.server.run_verb("reset")

    def test_every_path_resets(self):
        for address, path in [(self.s3, one) for one in [RESET, *S3_DOORS]] + [(self.gcs, one) for one in GCS_DOORS]:
            with self.subTest(path):
                self.server.boto3().create_bucket(Bucket="made")
                self.assertGreaterEqual(ask(address, "GET", path)[0], 400)
                self.assertEqual(buckets(self.server), ["made"])
                status, body, _ = ask(address, "POST", path)
                self.assertEqual((status, json.loads(body)), (200, {"status": "OK"}))
                self.assertEqual(buckets(self.server), [])
        self.assertEqual(ask(self.gcs, "GET", "/")[:2], (200, "OK"))

    def test_web_pages_and_strangers_are_refused(self):
        self.server.boto3().create_bucket(Bucket="made")
        for headers in [{"Origin": "http://localhost:3000"}, {"Origin": "null"}, {"Origin": self.server.endpoint},
                        {"Sec-Fetch-Site": "cross-site"}, {"Sec-Fetch-Site": "same-origin"},
                        {"Referer": "http://example.org/"}, {"Host": "rebound.example.org"},
                        {"User-Agent": "Mozilla/5.0", "Accept": "text/html,*/*", "Content-Type": "text/plain"},
                        {"X-Forwarded-For": "192.0.2.1"}]:
            for address, path in [(self.s3, RESET), (self.s3, S3_DOORS[0]), (self.gcs, GCS_DOORS[0])]:
                with self.subTest(path=path, headers=headers):
                    status, _, fields = ask(address, "POST", path, headers)
                    self.assertEqual((status, fields["access-control-allow-origin"]), (403, None))
        status, _, fields = ask(self.s3, "OPTIONS", RESET, {"Origin": "http://localhost:3000",
                                                            "Access-Control-Request-Method": "POST"})
        self.assertEqual((status, fields["access-control-allow-origin"]), (403, None))
        self.assertEqual(buckets(self.server), ["made"])
        self.assertEqual(ask(self.s3, "POST", RESET, {"Host": "strata:9000"})[0], 200)

    def test_the_owner_gets_in_by_any_name(self):
        self.assertIn("OK", signed(self.server, RESET, f"{ACCESS_KEY}:{SECRET_KEY}", "-H", "Host: s3.example.org"))

    def test_other_control_routes_are_not_there(self):
        for path in ["", "/", "/status", "/users", "/exports", "/resets", "/reset/../users", "/chaos/faults"]:
            self.assertEqual(ask(self.s3, "GET", "/_strata/v1" + path)[0], 404, path)
        self.assertEqual(ask(self.s3, "POST", RESET + "?only=s3")[0], 400)

    def test_buckets_keep_their_keys(self):
        s3 = self.server.boto3()
        s3.create_bucket(Bucket="moto-api")
        s3.put_object(Bucket="moto-api", Key="reset", Body=b"mine")
        s3.create_multipart_upload(Bucket="moto-api", Key="reset")
        status, body, _ = ask(self.s3, "POST", RESET, {"Host": "moto-api.localhost"})
        self.assertTrue(status >= 400 and "<Error>" in body, body)
        self.assertEqual(s3.get_object(Bucket="moto-api", Key="reset")["Body"].read(), b"mine")

    def test_it_is_said_that_testing_is_on(self):
        self.assertIn("Testing      on:", self.server.log())
        self.assertIn("testing      on:", self.server.run_verb("status").stdout)


class WithoutTesting(unittest.TestCase):
    def test_the_owner_signs_and_nothing_is_reset(self):
        with StrataServer(arguments=["--buckets", "real", "--gcs", "127.0.0.1:0"]) as server:
            server.boto3().create_bucket(Bucket="made")
            server.run_verb("user", "create", "app", "--access-key", "app-key", "--secret-key", "app-secret-0123456789")
            status, body, _ = ask(server.s3_address, "POST", RESET)
            self.assertEqual(status, 403)
            self.assertIn("--aws-sigv4", body)
            self.assertIn("runs without --testing", signed(server, RESET))
            self.assertIn("Only the owner", signed(server, RESET, "app-key:app-secret-0123456789"))
            self.assertIn("signature", signed(server, RESET, f"{ACCESS_KEY}:wrong").lower())
            for path in S3_DOORS:
                self.assertIn("<Error>", ask(server.s3_address, "POST", path)[1])
            for path in GCS_DOORS:
                self.assertGreaterEqual(ask(server.status()["listeners"]["gcs"], "POST", path)[0], 400)
            for path in ("/_strata/v1/chaos/effects", "/_strata/v1/retry_test"):
                self.assertIn("not_found", signed(server, path))
            self.assertIn("<Error>", signed(server, "/_localstack/chaos/effects"))
            self.assertIn("--testing", server.run_verb("reset", check=False).stderr)
            self.assertEqual(buckets(server), ["made", "real"])
            self.assertNotIn("testing", server.status())


class Folders(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = pathlib.Path(folder.name)

    def resets(self, data, drive, *arguments):
        with StrataServer(self.root / data, ["--drive", str(self.root / drive), *arguments]) as server:
            return server.run_verb("reset", check=False).returncode == 0

    def test_the_mark_lasts_until_a_start_without_testing(self):
        self.assertTrue(self.resets("a", "one", "--testing"))
        self.assertTrue(self.resets("a", "one", "--testing"))
        self.assertFalse(self.resets("a", "one"))
        self.assertFalse(self.resets("a", "one", "--testing"))

    def test_real_drives_and_real_folders_are_never_reset(self):
        self.assertFalse(self.resets("real", "real-drive"))
        self.assertFalse(self.resets("real", "new-drive", "--testing"))
        self.assertFalse(self.resets("new", "real-drive", "--testing"))
        self.assertTrue(self.resets("a", "one", "--testing"))
        self.assertFalse(self.resets("a", "real-drive", "--testing"))

    def test_drives_that_another_folder_used_for_real_are_not_reset(self):
        self.assertTrue(self.resets("a", "one", "--testing"))
        self.assertFalse(self.resets("real", "one"))
        self.assertFalse(self.resets("a", "one", "--testing"))


if __name__ == "__main__":
    unittest.main()
