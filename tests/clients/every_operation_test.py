"""Every row of every API's table of operations meets a fault rule, gets a record in the journal, and has a price class.
The requests are made from the tables' sources, so a new row is tried without a change here."""

import json
import pathlib
import re
import subprocess
import unittest

from emulated import Emulated
from plain_http import AMAZON, DEVELOPMENT, OWNER, Line, Request, Version4, shared_key
from strata_server import BINARY

ROOT = pathlib.Path(__file__).resolve().parents[2]
FORM = {"Content-Type": "multipart/form-data; boundary=b"}
FORM_BODY = (b'--b\r\nContent-Disposition: form-data; name="key"\r\n\r\nk\r\n'
             b'--b\r\nContent-Disposition: form-data; name="file"; filename="f"\r\n\r\nx\r\n--b--\r\n')


def rows(source, columns):
    """The name and the first columns of the route, of each row of the table in the file. Omitted ones are empty."""
    row = r'^    \{\{"([^"]*)"[^}]*\},\s*\{?((?:(?:"[^"]*"|(?:\w+::)?k\w+),?\s*)*)'
    for name, route in re.findall(row, (ROOT / source).read_text(), re.MULTILINE):
        cells = [text or constant for text, constant in re.findall(r'"([^"]*)"|(k\w+)', route)]
        yield [name, *cells, *[""] * columns][:columns]


def s3_requests():
    for name, method, level, selector, also, header, value in rows("objstore/api/s3/operation_table.cc", 7):
        path = {"kService": "/", "kBucket": "/box", "kObject": "/box/k"}[level]
        query = {one: value or "1" for one in (selector, also) if one}
        request = Request(method, path, query, {header: "box/k"} if header else {})
        yield name, Request(method, path, headers=FORM, body=FORM_BODY) if name == "PostObject" else request
    for name, method in rows("objstore/api/s3/control_protocol.cc", 2):
        yield name, Request(method, "/v20180820/tags/arn%3Aaws%3As3%3A%3A%3Abox",
                            headers={"x-amz-account-id": "000000000001"})


def gcs_requests():
    roots = {"kJson": "/storage/v1/", "kUpload": "/upload/storage/v1/", "kDownload": "/download/storage/v1/",
             "kXml": "/"}
    for name, surface, method, pattern, selector in rows("objstore/api/gcs/operation_table.cc", 5):
        form = {"headers": FORM, "body": FORM_BODY} if (name, pattern) == ("POST Object", "*") else {}
        key, _, value = selector.partition("=")
        yield name, Request(method, roots[surface] + re.sub(r"\*+", "box", pattern),
                            {key: value or "1"} if key else {} if pattern else {"max-keys": "1"}, **form)


def azure_requests():
    for name, level, method, restype, comp, selector in rows("objstore/api/azure/operation_table.cc", 6):
        path = f"/{DEVELOPMENT.name}" + {"kService": "/", "kContainer": "/box", "kBlob": "/box/k"}[level]
        query = {key: value for key, value in (("restype", restype), ("comp", comp)) if value}
        headers = {}
        if selector.startswith("?"):
            key, _, value = selector[1:].partition("=")
            query[key] = value or "1"
        elif selector:
            headers = dict.fromkeys(selector.split("+"), "1")
        yield name, shared_key(Request(method, path, query, headers), DEVELOPMENT)


def gce_requests():
    for name, method, path in rows("blockdev/api/gce/gce_methods.cc", 3):
        yield name, Request(method, ("/compute/v1/projects/p/" + path.replace("*", "us-central1-a")).rstrip("/"))


def ebs_requests():
    for name, method, path in rows("blockdev/api/ebs/ebs_operations.cc", 3):
        yield name, Request(method, path.replace("{}", "snap-0123456789abcdef0").replace("{#}", "0"))


class EveryOperation(Emulated):
    def tried(self, api, requests, listener, signer=None, beside=()):
        """beside: operations that are in no table."""
        names = set()
        with Line(self.listeners[listener]) as line:
            for name, request in requests:
                names.add(name)
                with self.subTest(api=api, name=name, method=request.method), \
                        self.fault("error", api=api, operation=name, error="Tried", status=404, hits=1) as rule:
                    signed = signer.in_header(request, line.host, OWNER) if signer and not request.body else request
                    answer = line.send(signed)
                    self.assertEqual(answer.status, 404, answer.body)
                    records = self.control("POST", "requests/find", {"rule": rule})["requests"]
                    self.assertEqual([(one["api"], one["operation"], one["error"]) for one in records],
                                     [(api, name, "Tried")])
        self.assertEqual(names | set(beside), set(self.control("GET", "faults/operations")[api]))
        priced = {(one["operation"], one["price_class"])
                  for bucket in self.control("GET", "cost/traffic")["buckets"]
                  for one in bucket["operations"] if one["api"] == api}
        listed = subprocess.check_output([BINARY, "operations", "--api", api, "--json"])
        self.assertEqual(priced, {(row["name"], row["price_class"]) for row in json.loads(listed)["operations"]
                                  if row["name"] not in beside})

    def test_s3(self):
        self.tried("s3", s3_requests(), "s3", AMAZON, ["OptionsObject"])

    def test_gcs(self):
        self.tried("gcs", gcs_requests(), "gcs", beside=["batch", "preflight"])

    def test_azure(self):
        self.tried("azure", azure_requests(), "azure", beside=["Blob Batch", "Preflight Blob Request"])

    def test_gce(self):
        self.tried("gce", gce_requests(), "gce", beside=["batch"])

    def test_ebs(self):
        self.tried("ebs", ebs_requests(), "s3", Version4("AWS4", "X-Amz-", "us-east-1", "ebs"))

    def test_the_query_apis_of_aws(self):
        from botocore import auth, awsrequest, credentials

        of_minio = {name: (method, "/minio/admin/v3/" + path)
                    for name, method, path in rows("objstore/api/minio_admin/operation_table.cc", 3)}

        def signed(api, version, name):
            method, path = of_minio.get(name, ("POST", "/"))
            request = awsrequest.AWSRequest(method, self.server.endpoint + path,
                                            data=f"Action={name}&Version={version}",
                                            headers={"Content-Type": "application/x-www-form-urlencoded"})
            service = "s3" if name in of_minio else api
            auth.SigV4Auth(credentials.Credentials(*OWNER), service, "us-east-1").add_auth(request)
            return name, Request(method, path, headers=dict(request.headers), body=request.body)
        for api, version in (("ec2", "2016-11-15"), ("iam", "2010-05-08"), ("sts", "2011-06-15"),
                             ("sqs", "2012-11-05"), ("sns", "2010-03-31")):
            self.tried(api, [signed(api, version, name) for name in self.control("GET", "faults/operations")[api]],
                       "s3")


if __name__ == "__main__":
    unittest.main()
