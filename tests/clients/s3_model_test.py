"""The S3 API as the installed botocore describes it, held against what this server says it knows."""

import gzip
import json
import pathlib
import re
import subprocess
import sys
import unittest
import urllib.error
import urllib.parse
import urllib.request

import botocore

from strata_server import BINARY, StrataServer

MODEL = pathlib.Path(botocore.__file__).parent / "data/s3/2006-03-01/service-2.json"
HEADERS = pathlib.Path("objstore/api/s3/request/amz_headers.cc")
# Older names of operations that look the same on the wire.
RENAMED = {name: name + "Configuration" for name in
           ("GetBucketLifecycle", "PutBucketLifecycle", "GetBucketNotification", "PutBucketNotification")}


def read_model():
    packed = MODEL.with_suffix(".json.gz")
    return json.loads(gzip.decompress(packed.read_bytes()) if packed.exists() else MODEL.read_bytes())


def members(model, operation):
    shape = operation.get("input", {}).get("shape")
    return model["shapes"][shape].get("members", {}) if shape else {}


class Model(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        print("botocore", botocore.__version__, file=sys.stderr)
        cls.model = read_model()

    def test_every_operation_is_in_the_table(self):
        listed = subprocess.check_output([BINARY, "operations", "--api", "s3", "--json"], timeout=60)
        known = {row["name"] for row in json.loads(listed)["operations"]}
        asked = {RENAMED.get(name, name) for name in self.model["operations"]}
        self.assertEqual(asked - known, set(), "S3 has new operations: add rows to operation_table.cc")

    def test_every_header_is_in_the_table(self):
        known = set(re.findall(r'\{"(x-amz-[\w-]+)"', HEADERS.read_text()))
        families = tuple(name for name in known if name.endswith("-"))
        for name, operation in self.model["operations"].items():
            for member in members(self.model, operation).values():
                header = member.get("locationName", "").lower()
                if member.get("location") not in ("header", "headers") or not header.startswith("x-amz-"):
                    continue
                self.assertTrue(header in known or header.startswith(families),
                                f"S3 has a new header, of {name}: add {header} to amz_headers.cc")

    def test_every_operation_is_found_by_its_request(self):
        with StrataServer() as server:
            for name, operation in self.model["operations"].items():
                with self.subTest(name):
                    self.assertNotRegex(self.ask(server, RENAMED.get(name, name), operation),
                                        "x-id|InvalidArgument|MethodNotAllowed")

    def ask(self, server, name, operation):
        """The answer to the operation's request, unsigned and for a bucket that is not there."""
        target = operation["http"]["requestUri"].replace("{Bucket}", "no-such-bucket").replace("{Key+}", "key")
        path, _, query = target.partition("?")
        shape = self.model["shapes"][operation["input"]["shape"]]
        parameters = [query] if query else []
        headers = {"Content-Type": "application/octet-stream"}
        for member_name in shape.get("required", []):
            member = shape["members"][member_name]
            if member.get("location") == "querystring":
                parameters.append(member["locationName"] + "=1")
            if member.get("location") == "header":
                headers[member["locationName"]] = "a/b"
        parameters.append("x-id=" + urllib.parse.quote(name))
        request = urllib.request.Request(f"{server.endpoint}{path}?{'&'.join(parameters)}",
                                         method=operation["http"]["method"], headers=headers)
        try:
            with urllib.request.urlopen(request, timeout=20) as answer:
                return answer.read().decode()
        except urllib.error.HTTPError as error:
            return error.read().decode()


if __name__ == "__main__":
    unittest.main()
