"""A server on loopback that stands for a developer's real cloud, and the environment of that developer.

It is their proxy too, and forwards nothing: a request for a cloud's own host ends here. Once this module is imported,
the process cannot look up or connect to any host but 127.0.0.1."""

import http.server
import os
import pathlib
import sys
import tempfile
import threading
import unittest
from unittest import mock

CONFIG = """
[default]
region = eu-west-1
max_attempts = 1
[profile keys]
region = eu-west-1
max_attempts = 1
aws_access_key_id = AKIAPROFILE
aws_secret_access_key = secret
[profile role]
region = eu-west-1
role_arn = arn:aws:iam::123456789012:role/admin
source_profile = keys
[profile instance]
region = eu-west-1
role_arn = arn:aws:iam::123456789012:role/admin
credential_source = Ec2InstanceMetadata
[profile program]
region = eu-west-1
credential_process = false
[profile endpoint]
region = eu-west-1
endpoint_url = {url}
aws_access_key_id = AKIAENDPOINT
aws_secret_access_key = secret
"""
other_hosts = []


def only_loopback(event, arguments):
    if event == "socket.getaddrinfo":
        host = arguments[0]
    elif event == "socket.connect" and isinstance(arguments[1], tuple):
        host = arguments[1][0]
    else:
        return
    if host != "127.0.0.1":
        other_hosts.append(host)
        raise PermissionError(f"these tests stay on loopback, and {host} is not")


sys.addaudithook(only_loopback)


class Handler(http.server.BaseHTTPRequestHandler):
    def refuse(self):
        self.rfile.read(0 if self.headers["Expect"] else int(self.headers["Content-Length"] or 0))
        self.server.seen.append(f"{self.command} {self.path} {self.headers['Authorization']}")
        self.send_response(403)
        self.send_header("Content-Length", "0")
        self.end_headers()

    do_CONNECT = do_DELETE = do_GET = do_HEAD = do_POST = do_PUT = refuse

    def log_message(self, *_):
        pass


class WithMockCloud(unittest.TestCase):
    """A test fails if the cloud has got a request that it did not expect by reaches_cloud()."""

    def setUp(self):
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        self.seen = server.seen = []
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        self.addCleanup(server.shutdown)
        self.cloud = f"http://127.0.0.1:{server.server_port}"
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.home / "config").write_text(CONFIG.format(url=self.cloud))
        kept = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")
                and not name.startswith(("AWS_", "AZURE_", "GOOGLE_", "STORAGE_"))}
        self.enterContext(mock.patch.dict(os.environ, clear=True, values={
            **kept, "HOME": str(self.home), "http_proxy": self.cloud, "https_proxy": self.cloud,
            "AWS_CONFIG_FILE": str(self.home / "config"), "AWS_EC2_METADATA_SERVICE_ENDPOINT": self.cloud,
            "AWS_ACCESS_KEY_ID": "AKIADEVELOPER", "AWS_SECRET_ACCESS_KEY": "secret"}))
        other_hosts.clear()

    def tearDown(self):
        self.assertEqual((self.seen, other_hosts), ([], []))

    def reaches_cloud(self, call, pattern="."):
        with self.assertRaises(Exception) as raised:
            call()
        self.assertTrue(self.seen, f"the cloud got no request: {raised.exception!r}")
        self.assertRegex(self.seen[0], pattern)
        self.seen.clear()
