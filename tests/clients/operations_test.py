"""`strata operations` lists the rows of every API, and the manual, the help and the server agree with it."""

import functools
import json
import pathlib
import re
import subprocess
import unittest

from emulated import Emulated, call
from strata_server import BINARY

ROOT = pathlib.Path(__file__).resolve().parents[2]


def strata(*arguments, check=True):
    return subprocess.run([BINARY, *arguments], capture_output=True, text=True, check=check)


@functools.cache
def rows(*apis):
    listed = json.loads(strata("operations", "--json").stdout)["operations"]
    return [row for row in listed if not apis or row["api"] in apis]


def names(*apis):
    return {row["name"] for row in rows(*apis)}


def page(name):
    return (ROOT / "docs/reference" / name).read_text()


class Listing(unittest.TestCase):
    def test_rows(self):
        columns = ("api", "name", "kind", "price_class", "permission", "idempotent", "faults", "served")
        for row in [("s3", "ListParts", "list", "list", "s3:ListMultipartUploadParts", True, ["short-page"], True),
                    ("s3", "OptionsObject", "manage", "describe", "", True, [], True),
                    ("azure", "Get Block List", "head", "describe", "s3:GetObject", True, ["partial"], True),
                    ("sqs", "SendMessageBatch", "write", "not_priced", "sqs:SendMessage", False, [], True),
                    ("iam", "MinioAddServiceAccount", "write", "free", "admin:CreateServiceAccount", False, [], True),
                    ("ec2", "LockSnapshot", "write", "free", "ec2:LockSnapshot", True, [], False)]:
            self.assertIn(dict(zip(columns, row)), rows())

    def test_text_of_one_api(self):
        lines = [line.split() for line in strata("operations", "--api", "sts").stdout.splitlines()[1:]]
        self.assertEqual({line[1] for line in lines}, names("sts"))
        self.assertIn(["sts", "AssumeRole", "write", "free", "sts:AssumeRole", "non-idempotent"], lines)
        unknown = strata("operations", "--api", "dynamodb", check=False)
        self.assertEqual(unknown.returncode, 2)
        self.assertIn("sqs", unknown.stderr)

    def test_lists_of_apis_are_whole(self):
        apis = list(dict.fromkeys(row["api"] for row in rows()))
        for command in (["trace"], ["fault", "add"]):
            self.assertIn(", ".join(apis), strata(*command, "--help").stdout)
        listed = re.search(r"\| (`s3`, .*`gce`)", page("operations.md"))[1]
        self.assertCountEqual(re.findall(r"`(\w+)`", listed), apis)

    def test_operations_of_google_and_azure_have_a_permission(self):
        self.assertEqual({row["name"] for row in rows("gcs", "azure") if not row["permission"]},
                         {"batch", "preflight", "Blob Batch", "Preflight Blob Request"})

    def test_tables_of_guarded_headers_name_only_operations(self):
        for source in ("gcs/guarded_headers.cc", "azure/operation_table.cc"):
            named = set(re.findall(r'\|(\w[^|"]*)', (ROOT / "objstore/api" / source).read_text()))
            self.assertTrue(named, source)
            self.assertEqual(named - {name.removeprefix("storage.") for name in names(source.split("/")[0])}, set())


class Server(Emulated):
    def test_a_rule_for_operations_that_are_not_idempotent(self):
        with self.fault("error", operation="non-idempotent,DeleteObject", error="throttle", hits=2):
            outcomes = [self.outcome(function, Bucket="box", Key="k")
                        for function in (self.s3.put_object, self.s3.create_multipart_upload, self.s3.delete_object)]
        self.assertEqual(outcomes, ["ok", "SlowDown", "SlowDown"])
        self.control("POST", "faults", {"api": "website", "operation": "non-idempotent"}, expect=400)

    def test_a_chaos_fault_without_a_service_hits_queues(self):
        fault = {"error": {"statusCode": 500, "code": "Broken"}}
        self.assertEqual(call("POST", self.server.endpoint + "/_localstack/chaos/faults", [fault])[0], 200)
        self.assertEqual(self.outcome(self.aws("sqs").list_queues), "Broken")

    def test_the_python_package_redirects_every_service_of_aws(self):
        served = re.search(r"SERVED = .*", (ROOT / "deploy/python/strata_storage/aws_redirect.py").read_text())[0]
        health = call("GET", self.server.endpoint + "/_localstack/health")[1]
        self.assertCountEqual(re.findall(r'"(\w+)"', served), [*health["services"], "s3control"])


if __name__ == "__main__":
    unittest.main()
