"""A new user's mistakes with clients: each gets an error that the client shows, and a log line with the code."""

import datetime
import http.client
import json
import pathlib
import shutil
import socket
import ssl
import struct
import tempfile
import unittest
from unittest import mock

import boto3
from azure.core.exceptions import HttpResponseError
from azure.storage.blob import BlobServiceClient
from botocore.config import Config
from botocore.exceptions import ClientError
from google.api_core.exceptions import GoogleAPICallError
from google.auth.credentials import AnonymousCredentials
from google.cloud import storage

from plain_http import AMAZON, OWNER, Keys, Line, Request
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer, wait_for
from tls_test import make_pair

PORTS = [word for name in ("--gcs", "--azure", "--gce", "--website") for word in (name, "127.0.0.1:0")]
DISTRUSTFUL = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
BROWSER = {"Accept": "text/html,application/xhtml+xml", "User-Agent": "Mozilla/5.0"}


class MistakeCase(unittest.TestCase):
    arguments = []

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(StrataServer(arguments=[
            "--log-format", "json", "--buckets", "demo", *PORTS, *cls.arguments]))
        cls.ports = cls.server.status()["listeners"]
        cls.session = boto3.Session()

    def setUp(self):
        self.seen = len(self.events(0))

    def events(self, start):
        return [json.loads(line) for line in self.server.log().splitlines() if line.endswith("}")][start:]

    def logged(self, **fields):
        """Waits for the next line with these fields."""
        def find():
            return next(((number, event) for number, event in enumerate(self.events(self.seen), self.seen + 1)
                         if fields.items() <= event.items()), None)
        self.seen, event = wait_for(find, 20, f"a log line with {fields}")
        return event

    def aws(self, service="s3", port="s3", **more):
        settings = {"aws_access_key_id": ACCESS_KEY, "aws_secret_access_key": SECRET_KEY, "region_name": "us-east-1"}
        return self.session.client(service, endpoint_url="http://" + self.ports[port], **settings | more,
                                   config=Config(retries={"total_max_attempts": 1}))

    def refusal(self, call, code, words, **arguments):
        """The message of an AWS client's error."""
        with self.assertRaises(ClientError) as caught:
            call(**arguments)
        error = caught.exception.response["Error"]
        self.assertEqual(error["Code"], code)
        self.assertIn(words, self.logged(error=code)["reason"])
        return error["Message"]

    def explained(self, call, code, words, **arguments):
        message = self.refusal(call, code, words, **arguments)
        self.assertIn(words, message)
        return message

    def send(self, port, request):
        with Line(self.ports[port]) as line:
            return line.send(request)

    def connect(self, port):
        host, _, number = self.ports[port].rpartition(":")
        return socket.create_connection((host, int(number)), 20)

    def azure(self, url, keys=OWNER):
        return BlobServiceClient(url, {"account_name": keys.name, "account_key": keys.for_azure()}, retry_total=0)

    def google(self, port):
        return storage.Client("test", AnonymousCredentials(),
                              client_options={"api_endpoint": "http://" + self.ports[port]})


class Mistakes(MistakeCase):
    arguments = ["--region", "us-east-1"]

    def test_keys_of_aws(self):
        unknown = {"aws_access_key_id": "a-misplaced-secret"}
        message = self.explained(self.aws(**unknown).list_buckets, "InvalidAccessKeyId", "does not know the access key")
        self.assertTrue(message.startswith("The AWS Access Key Id you provided does not exist in our records. "))
        self.explained(self.aws("sts", **unknown).get_caller_identity, "InvalidClientTokenId", "strata env")
        self.explained(self.aws("ec2", **unknown).describe_volumes, "AuthFailure", "strata env")
        self.explained(self.aws(aws_secret_access_key="wrong").list_buckets, "SignatureDoesNotMatch", "The secret does")
        self.explained(self.aws(aws_session_token="old-token").list_buckets, "InvalidToken", "AWS_SESSION_TOKEN")
        self.explained(self.aws(region_name="eu-west-1").list_buckets, "AuthorizationHeaderMalformed", "AWS_REGION")
        with mock.patch("botocore.auth.get_current_datetime", lambda: datetime.datetime(2020, 1, 1)):
            self.explained(self.aws().list_buckets, "RequestTimeTooSkewed", "clock of the client")
        self.assertNotRegex(self.server.log(), f"a-misplaced-secret|old-token|{SECRET_KEY}")

    def test_no_credentials(self):
        for port, path, code, words in (("s3", "/demo", "AccessDenied", "not signed"),
                                        ("gcs", "/storage/v1/b/demo", "required", "--gcs-clients local"),
                                        ("gce", "/compute/v1/projects/test/zones", "authError", "--gcs-clients local")):
            with self.subTest(port):
                self.assertIn(words, self.send(port, Request("GET", path)).body.decode())
                self.assertIn(words, self.logged(wire=port, error=code)["reason"])

    def test_only_failures_have_a_code(self):
        s3 = self.aws()
        s3.head_bucket(Bucket="demo")
        self.assertFalse({"error", "reason"} & set(self.logged(operation="HeadBucket")))
        self.assertRaises(ClientError, s3.head_object, Bucket="demo", Key="none")
        self.assertNotIn("reason", self.logged(operation="HeadObject", error="NoSuchKey"))

    def test_accounts_of_azure(self):
        port = "http://" + self.ports["azure"]
        for url, keys, words in ((port, OWNER, "must begin with the account"),
                                 (port + "/nobody", Keys("nobody", "x"), "no such account"),
                                 (f"{port}/{ACCESS_KEY}", Keys(ACCESS_KEY, "x"), "key does not belong")):
            with self.subTest(words):
                with self.assertRaisesRegex(HttpResponseError, words) as caught:
                    self.azure(url, keys).create_container("box")
                self.assertIn(words, self.logged(wire="azure", error=caught.exception.error_code)["reason"])

    def test_an_anonymous_url_of_azure_without_an_account(self):
        words = "must begin with the account"
        self.server.run_verb("bucket", "create", "open", "--public")
        self.addCleanup(self.server.run_verb, "bucket", "delete", "open")
        for path in ("/open/a.txt", "/open/dir/a.txt", "/open/photo"):
            with self.subTest(path):
                self.assertIn(words, self.send("azure", Request("GET", path)).body.decode())
                self.assertIn(words, self.logged(wire="azure").get("reason", ""))
        for path in (f"/{ACCESS_KEY}/demo/a.txt", f"/{ACCESS_KEY}/none/a.txt", "/any/open/a.txt", "/any/demo/a.txt"):
            with self.subTest(path):
                self.assertNotIn(words, self.send("azure", Request("GET", path)).body.decode())

    def test_aws_clients_on_other_ports(self):
        right = "http://" + self.ports["s3"]
        for port in ("admin", "azure", "gce", "website"):
            with self.subTest(port):
                self.explained(self.aws(port=port).list_buckets, "InvalidRequest", right)
                self.explained(self.aws(port=port).put_object, "InvalidRequest", right, Bucket="demo", Key="k",
                               Body=b"v")
        for service, call in (("sqs", "list_queues"), ("sts", "get_caller_identity"), ("ec2", "describe_volumes")):
            for port in ("admin", "gcs"):
                with self.subTest(service=service, port=port):
                    self.explained(getattr(self.aws(service, port), call), "InvalidRequest", right)
        self.assertEqual(self.aws(port="gcs").list_buckets()["Buckets"][0]["Name"], "demo")

    def test_google_and_azure_clients_on_other_ports(self):
        for port in ("s3", "admin", "azure", "gce", "website"):
            with self.subTest(port), self.assertRaisesRegex(GoogleAPICallError, "use http://" + self.ports["gcs"]):
                self.google(port).bucket("demo").blob("k").exists()
            self.logged(wire=port, error="invalid")
        for port in ("s3", "admin", "gcs", "gce", "website"):
            with self.subTest(port), self.assertRaisesRegex(HttpResponseError, "use http://" + self.ports["azure"]):
                self.azure(f"http://{self.ports[port]}/{ACCESS_KEY}").create_container("box")
            self.logged(wire=port, error="InvalidUri")
        response = self.send("gcs", Request("GET", "/compute/v1/projects/test/zones"))
        self.assertIn(self.ports["gce"], json.loads(response.body)["error"]["message"])

    def test_names_like_the_paths_of_other_apis(self):
        self.aws().create_bucket(Bucket="compute")
        self.addCleanup(self.aws().delete_bucket, Bucket="compute")
        for port, status in (("s3", 403), ("website", 404)):
            self.assertEqual(self.send(port, Request("GET", "/compute/v1/projects/a")).status, status)
        self.explained(self.aws(port="admin").list_objects_v2, "InvalidRequest", self.ports["s3"], Bucket="health-data")

    def test_an_ordinary_error_on_googles_port_has_no_directions(self):
        with self.assertRaisesRegex(ClientError, "BadDigest") as caught:
            self.aws(port="gcs").put_object(Bucket="demo", Key="k", Body=b"v", ContentMD5="A" * 22 + "==")
        self.assertNotIn("port for", str(caught.exception))

    def test_a_browser_learns_where_the_console_is_unless_it_is_remote(self):
        for port in ("s3", "gcs", "azure", "gce", "website"):
            with self.subTest(port):
                page = self.send(port, Request("GET", "/", headers=BROWSER)).body.decode()
                self.assertIn(f"the console, use {self.server.admin}/", page)
                page = self.send(port, Request("GET", "/", headers=BROWSER | {"Via": "1.1 proxy"})).body.decode()
                self.assertIn("use the admin port", page)
                self.assertNotIn(self.ports["admin"], page)

    def test_the_admin_port_logs_one_line_a_connection_and_serves_signed_monitors(self):
        with Line(self.ports["admin"]) as line:
            for path in ("/first", "/second"):
                self.assertEqual(line.send(AMAZON.in_header(Request("GET", path), line.host, OWNER)).status, 400)
            self.assertEqual(line.send(AMAZON.in_header(Request("GET", "/metrics"), line.host, OWNER)).status, 200)
        self.logged(path="/first")
        self.send("s3", Request("GET", "/demo/last"))
        self.logged(path="/demo/last")
        self.assertNotIn("/second", self.server.log())

    def test_services_that_are_not_there(self):
        self.explained(self.aws("dynamodb").list_tables, "UnknownOperationException", "its own endpoint")
        self.explained(self.aws("lambda").list_functions, "UnknownOperationException", "its own endpoint")
        with self.assertRaisesRegex(ClientError, "its own endpoint"):
            self.aws("cloudformation").list_stacks()

    def test_a_bucket_in_an_unknown_domain(self):
        with Line(self.ports["s3"], host="demo.s3.example.test") as line:
            for request in (Request("GET", "/key"), Request("GET", "/", {"list-type": "2"})):
                self.assertIn(b"--domain s3.example.test", line.send(AMAZON.in_header(request, line.host, OWNER)).body)
                self.assertIn("--domain", self.logged(path=request.path)["reason"])

    def test_tls_to_a_plain_port(self):
        for port in ("s3", "admin", "gcs", "azure", "gce", "website"):
            with self.subTest(port), self.connect(port) as link:
                self.assertRaises(OSError, DISTRUSTFUL.wrap_socket, link, server_hostname="a")
                event = self.logged(wire=port, operation="refused")
                self.assertIn("use http://", event["reason"])
                self.assertTrue(event["error"])

    def test_the_log_names_the_apis_that_share_the_s3_port(self):
        self.aws("sqs").list_queues()
        self.assertEqual(self.logged(wire="s3", operation="ListQueues").get("api"), "sqs")
        self.assertRaises(ClientError, self.aws("iam").get_user, UserName="nobody")
        self.assertEqual(self.logged(wire="s3", error="NoSuchEntity").get("api"), "iam")
        self.aws().list_buckets()
        self.assertNotIn("api", self.logged(wire="s3", operation="ListBuckets"))

    def test_a_client_that_waits_for_a_greeting(self):
        self.connect("gcs").close()  # as a health check does
        with self.connect("s3") as link:
            link.settimeout(0.7)
            self.assertRaises(TimeoutError, link.recv, 1)
        event = self.logged(event="connection.failed")
        self.assertEqual((event["wire"], event["error"]), ("s3", "NoRequest"))

    def test_http_on_the_nbd_port_and_an_unknown_export(self):
        with self.connect("nbd") as link:
            self.assertTrue(link.recv(18).startswith(b"NBDMAGIC"))
            link.sendall(b"GET / HTTP/1.1\r\n\r\n")
            self.assertIn("sent HTTP", self.logged(event="nbd.closed")["problem"])

        def retry():  # on a busy machine the request can come after the delayed greeting
            try:
                return self.send("nbd", Request("GET", "/"))
            except (OSError, http.client.HTTPException):
                return None
        self.assertIn(b"port for NBD", wait_for(retry, 20, "an HTTP response").body)
        with self.connect("nbd") as link, link.makefile("rb") as replies:
            self.assertTrue(replies.read(18).startswith(b"NBDMAGIC"))
            link.sendall(struct.pack(">I", 3))
            for _ in range(3):
                link.sendall(b"IHAVEOPT" + struct.pack(">III4sH", 7, 10, 4, b"nope", 0))  # NBD_OPT_GO
                self.assertIn(b"strata volume list", replies.read(struct.unpack(">16xI", replies.read(20))[0]))
        self.logged(event="nbd.export_unknown", code="NBD_REP_ERR_UNKNOWN")
        self.assertEqual(self.server.log().count("nbd.export_unknown"), 1)


class LikeAws(MistakeCase):
    arguments = ["--like", "aws"]

    def test_only_the_log_has_the_reason(self):
        message = self.refusal(self.aws(aws_access_key_id="test").list_buckets, "InvalidAccessKeyId", "does not know")
        self.assertEqual(message, "The AWS Access Key Id you provided does not exist in our records.")


@unittest.skipIf(shutil.which("openssl") is None, "the openssl command is not installed")
class WithTls(MistakeCase):
    @classmethod
    def setUpClass(cls):
        certificate, key = make_pair(pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())))
        cls.arguments = ["--tls-cert", str(certificate), "--tls-key", str(key)]
        super().setUpClass()

    def test_http_to_a_port_with_tls(self):
        self.explained(self.aws().list_buckets, "BadRequest", "use https://")
        for port in ("gcs", "azure", "gce"):
            self.assertIn(b"use https://", self.send(port, Request("GET", "/")).body)

    def test_a_certificate_that_the_client_does_not_trust(self):
        with self.connect("s3") as link:
            self.assertRaises(ssl.SSLError, DISTRUSTFUL.wrap_socket, link, server_hostname="a")
        self.assertIn("must trust", self.logged(error="TlsHandshakeFailed")["reason"])

    def test_failed_connections_do_not_fill_the_log(self):
        for _ in range(40):
            with self.connect("gce") as link:
                self.assertRaises(ssl.SSLError, DISTRUSTFUL.wrap_socket, link, server_hostname="a")
        self.send("gce", Request("GET", "/"))
        self.logged(wire="gce", operation="refused")
        lines = [one for one in self.events(0) if one["event"] == "connection.failed" and one["wire"] == "gce"]
        self.assertIn(len(lines), range(1, 20))


if __name__ == "__main__":
    unittest.main(verbosity=2)
