"""A server for tests of faults and profiles, with the three clouds' Python libraries."""

import contextlib
import json
import os
import unittest
import urllib.error
import urllib.request
from unittest import mock

from plain_http import DEVELOPMENT
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer

LISTENERS = ["--gcs", "127.0.0.1:0", "--gcs-clients", "local", "--azure", "127.0.0.1:0", "--azure-clients", "local",
             "--gce", "127.0.0.1:0"]


def call(method, url, body=None, headers=()):
    """The status, and the answer as JSON if it is that."""
    data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    request = urllib.request.Request(url, data, {"Content-Type": "application/json", **dict(headers)}, method=method)
    try:
        answer = urllib.request.urlopen(request, timeout=60)
    except urllib.error.HTTPError as error:
        answer = error
    with answer:
        text = answer.read()
    with contextlib.suppress(ValueError):
        return answer.status, json.loads(text)
    return answer.status, text


class Emulated(unittest.TestCase):
    arguments = ()

    @classmethod
    def setUpClass(cls):
        # Or Google's client asks for each bucket from a thread of its own, and takes a fault meant for the test.
        cls.enterClassContext(mock.patch.dict(os.environ, DISABLE_GCS_PYTHON_CLIENT_OTEL_BUCKET_METADATA="true"))
        cls.server = cls.enterClassContext(StrataServer(
            arguments=["--testing", "--buckets", "box,other", *LISTENERS, *cls.arguments]))
        cls.listeners = cls.server.status()["listeners"]
        cls.s3 = cls.aws("s3")

    def tearDown(self):
        self.control("DELETE", "faults")

    @classmethod
    def aws(cls, service, attempts=1, keys=(ACCESS_KEY, SECRET_KEY), region="us-east-1", **config):
        import boto3
        from botocore.config import Config
        return boto3.client(service, region, endpoint_url=cls.server.endpoint, aws_access_key_id=keys[0],
                            aws_secret_access_key=keys[1],
                            config=Config(retries={"total_max_attempts": attempts, "mode": "standard"}, **config))

    def google(self, **options):
        from google.cloud import storage
        with mock.patch.dict(os.environ, {"STORAGE_EMULATOR_HOST": "http://" + self.listeners["gcs"]}):
            return storage.Client(**options)

    def azure(self, **options):
        from azure.storage.blob import BlobServiceClient
        return BlobServiceClient(f"http://{self.listeners['azure']}/{DEVELOPMENT.name}",
                                 {"account_name": DEVELOPMENT.name, "account_key": DEVELOPMENT.for_azure()},
                                 **(options or {"retry_total": 0}))

    def control(self, method, path, body=None, expect=200):
        status, answer = call(method, f"{self.server.endpoint}/_strata/v1/{path}", body)
        self.assertEqual(status, expect, answer)
        return answer

    @contextlib.contextmanager
    def fault(self, effect, hits=None, **rule):
        """hits: how often it must have fired at the end."""
        number = self.control("POST", "faults", {"effect": effect, **rule})["id"]
        try:
            yield number
        finally:
            ended = self.control("DELETE", f"faults/{number}")
        if hits is not None:
            self.assertEqual(ended["hits"], hits, ended)

    def outcome(self, function, **arguments):
        """Of a call of boto3: "ok", the error's code, or the name of the exception."""
        from botocore.exceptions import BotoCoreError, ClientError
        try:
            answer = function(**arguments)
            if "Body" in answer:
                answer["Body"].read()
        except ClientError as error:
            return error.response["Error"]["Code"]
        except BotoCoreError as error:
            return type(error).__name__
        return "ok"

    def read(self, key):
        return self.s3.get_object(Bucket="box", Key=key)["Body"].read()

    def keys(self, prefix):
        return [one["Key"] for one in self.s3.list_objects_v2(Bucket="box", Prefix=prefix).get("Contents", [])]
