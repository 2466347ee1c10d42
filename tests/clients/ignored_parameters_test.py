"""A parameter without effect is named in the trace, once in the log, and at the end of pytest and `strata exec`."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

from emulated import Emulated
from plain_http import AMAZON, DEVELOPMENT, OWNER, Line, Request, shared_key
from python_package import user_environment
from strata_server import BINARY

UNKNOWN = "Strata does not know it for this operation."
LINE = f"  s3 ListBuckets, header:x-amz-made-up (2 requests): {UNKNOWN}\n"
CLIENT = """
import boto3

def call(**headers):
    s3 = boto3.client("s3", "us-east-1")
    s3.meta.events.register("before-call", lambda params, **_: params["headers"].update(headers))
    s3.list_buckets()

def odd_call():
    call(**{"x-amz-made-up": "1"})
"""


class Server(Emulated):
    def ignored_in(self, request, api="s3", status=200):
        self.control("DELETE", "requests")
        with Line(self.listeners[api]) as line:
            if api == "s3":
                request = AMAZON.in_header(request, line.host, OWNER)
            answer = line.send(shared_key(request, DEVELOPMENT) if api == "azure" else request)
        self.assertEqual(answer.status, status, answer.body)
        record, = self.control("GET", "requests")["requests"]
        return sorted(record.get("ignored", []))

    def listed(self, operation):
        return [one for one in self.control("GET", "requests/ignored")["ignored"] if one["operation"] == operation]

    def test_each_request_has_it_in_the_trace_and_the_log_has_it_once(self):
        request = Request("GET", "/box", {"list-type": "2", "prefix": "a", "sort": "secret"}, {"x-of-a-proxy": "1"})
        for _ in range(2):
            self.assertEqual(self.ignored_in(request), ["query:sort"])
        self.assertIn("ignored=query:sort", self.server.run_verb("trace", "--kept").stdout)
        self.control("POST", "reset")
        self.assertEqual(self.listed("ListObjectsV2"), [
            {"api": "s3", "operation": "ListObjectsV2", "parameter": "query:sort", "reason": UNKNOWN, "requests": 2}])
        line, = [line for line in self.server.log().splitlines() if "query:sort" in line]
        self.assertIn("parameter.ignored", line)
        self.assertNotIn("secret", line)

    def test_a_failed_request_reports_nothing(self):
        self.assertEqual(self.ignored_in(Request("GET", "/box/absent", {"odd": "1"}), status=404), [])

    def test_a_number_that_only_defeats_caches_is_not_reported(self):
        self.assertEqual(self.ignored_in(Request("GET", "/box", {"1700000000": ""})), [])

    def test_each_cloud_has_its_own_headers(self):
        for api, path, query, header in [("s3", "/box", {}, "x-amz-odd"),
                                         ("gcs", "/storage/v1/b/box", {}, "x-goog-odd"),
                                         ("azure", f"/{DEVELOPMENT.name}/box", {"restype": "container"}, "x-ms-odd")]:
            with self.subTest(api):
                self.assertEqual(self.ignored_in(Request("GET", path, query), api), [])
                self.assertEqual(self.ignored_in(Request("GET", path, query | {"odd": "1"}, {header: "1"}), api),
                                 ["header:" + header, "query:odd"])

    def test_members_of_json_and_xml(self):
        body = b'{"labels": {"any": "name"}, "versioning": {"enabled": true, "odd": {"inner": 1}}, "nothing": null}'
        self.assertEqual(self.ignored_in(Request("PATCH", "/storage/v1/b/other", body=body), "gcs"),
                         ["body:versioning.odd"])
        body = b"<MetricsConfiguration><Id>m</Id><Filter><Prefix>a</Prefix></Filter></MetricsConfiguration>"
        self.assertEqual(self.ignored_in(Request("PUT", "/box", {"metrics": "", "id": "m"}, body=body), status=204),
                         ["body:Filter", "body:Id"])

    def test_made_up_names_are_bounded_and_printable(self):
        self.assertEqual(self.ignored_in(Request("HEAD", "/box", {"a b\n\x1b" + "x" * 500: "1"})),
                         ["query:a?b??" + "x" * 123])
        names = self.ignored_in(Request("HEAD", "/box", {f"name{number:06}": "1" for number in range(100)}))
        self.assertEqual(len(names), 1024 // len("query:name000000 "))
        self.assertEqual(len(self.listed("HeadBucket")), 32)
        self.assertEqual(self.control("GET", "requests/ignored")["left_out"], 1 + len(names) - 32)


class Summaries(unittest.TestCase):
    def run_with(self, text, *command):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        pathlib.Path(folder, "test_it.py").write_text(CLIENT + text)
        done = subprocess.run(command, cwd=folder, env=user_environment(PYTEST_DISABLE_PLUGIN_AUTOLOAD="1"),
                              capture_output=True, text=True, timeout=300, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done

    def exec(self, text):
        return self.run_with(text, pathlib.Path(BINARY).resolve(), "exec", "--", sys.executable, "test_it.py").stderr

    def pytest(self, text):
        return self.run_with(text, sys.executable, "-m", "pytest", "-p", "strata_storage.fixtures").stdout

    def test_exec_ends_with_them(self):
        self.assertIn(LINE, self.exec("odd_call(); odd_call()"))
        self.assertEqual(self.exec("call()"), "")

    def test_pytest_adds_up_servers_that_have_stopped_and_that_still_run(self):
        self.assertIn(LINE, self.pytest("""
from strata_storage.moto import mock_aws

def test_fixture(strata_temporary):
    odd_call()
    assert [request.ignored for request in strata_temporary.requests()] == [("header:x-amz-made-up",)]

@mock_aws
def test_mock():
    odd_call()
"""))

    def test_pytest_says_nothing_without_them(self):
        self.assertNotIn("ignored", self.pytest("def test_plain(strata_temporary): call()"))


if __name__ == "__main__":
    unittest.main()
