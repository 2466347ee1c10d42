"""strata_storage.moto without moto, where it does more than moto does, and `strata serve --like moto`."""

import asyncio
import http.client
import importlib
import json
import os
import socket
import subprocess
import sys
import unittest
import urllib.request

import aiohttp
import boto3
import requests
from botocore.config import Config
from botocore.exceptions import ClientError, ConnectionClosedError

from mock_cloud import WithMockCloud
from python_package import strata_storage
from strata_server import BINARY

moto = importlib.import_module("strata_storage.moto")
mock_aws = moto.mock_aws
session = boto3.Session("any", "keys", region_name="us-east-1")
CAT = {"Bucket": "photos", "Key": "a cat+é"}


def buckets(s3):
    return [bucket["Name"] for bucket in s3.list_buckets()["Buckets"]]


def put_cat(s3):
    s3.create_bucket(Bucket="photos")
    s3.put_object(**CAT, Body=b"meow")
    return s3


class Mock(WithMockCloud):
    def test_earlier_clients_are_mocked_until_the_stop_and_new_ones_for_good(self):
        earlier = [boto3.Session(profile_name=name).client("s3") for name in (None, "role", "endpoint")]
        explicit = session.client("s3", endpoint_url=self.cloud)
        before = dict(os.environ)
        with mock_aws():
            new = put_cat(session.client("s3"))
            for s3 in earlier:
                self.assertEqual(buckets(s3), ["photos"])
            self.reaches_cloud(explicit.list_buckets)
        self.assertEqual(dict(os.environ), before)
        self.assertEqual(buckets(new), [])
        self.reaches_cloud(earlier[0].list_buckets, "CONNECT")
        self.assertRaisesRegex(RuntimeError, "before start", mock_aws().stop)

    @mock_aws
    def test_every_style_of_addressing(self):
        put_cat(session.client("s3"))
        os.environ["MOTO_S3_CUSTOM_ENDPOINTS"] = "https://store.test"
        for options in ({"config": Config(use_dualstack_endpoint=True)}, {"config": Config(use_fips_endpoint=True)},
                        {"config": Config(s3={"use_accelerate_endpoint": True})}, {"region_name": "cn-north-1"},
                        {"endpoint_url": "https://store.test"},
                        {"endpoint_url": "https://store.test", "config": Config(s3={"addressing_style": "virtual"})}):
            self.assertEqual(session.client("s3", **options).get_object(**CAT)["Body"].read(), b"meow")

    @mock_aws
    def test_other_libraries_and_subprocesses(self):
        url = put_cat(session.client("s3")).generate_presigned_url("get_object", CAT)

        async def fetch():
            async with aiohttp.request("GET", url) as response:
                return await response.read()

        self.assertEqual({requests.get(url).content, urllib.request.urlopen(url).read(), asyncio.run(fetch())},
                         {b"meow"})
        self.assertRaises(strata_storage.RealCloudError, http.client.HTTPSConnection("s3.amazonaws.com").connect)
        subprocess.run([sys.executable, "-c", "import boto3; boto3.client('s3').head_bucket(Bucket='photos')"],
                       check=True)

    @mock_aws
    def test_what_is_not_served_fails_by_name(self):
        self.assertRaisesRegex(moto.ServiceNotAvailable, "dynamodb", session.client("dynamodb").list_tables)
        s3 = session.client("s3")
        with mock_aws(config={"core": {"service_whitelist": ["sqs"]}}):
            self.assertRaisesRegex(moto.ServiceNotAvailable, "s3", s3.list_buckets)
        with mock_aws(config={"core": {"passthrough": {"services": ["s3"]}}}):
            self.assertRaises(strata_storage.RealCloudError, s3.list_buckets)
        os.environ["AWS_ENDPOINT_URL_DYNAMODB"] = self.cloud
        self.reaches_cloud(session.client("dynamodb").list_tables)
        os.environ["MOTO_STRATA_SERVICES"] = "s4"
        self.assertRaisesRegex(ValueError, "s4", s3.list_buckets)

    def test_the_config_keeps_keys_and_session(self):
        boto3.setup_default_session()
        with mock_aws(config={"core": {"mock_credentials": False, "reset_boto3_session": False}}):
            self.assertEqual(boto3.DEFAULT_SESSION.get_credentials().access_key, "AKIADEVELOPER")
            self.assertEqual(mock_aws(os.getenv)("AWS_ACCESS_KEY_ID"), "FOOBARKEY")
            self.assertEqual(os.getenv("AWS_ACCESS_KEY_ID"), "AKIADEVELOPER")
        with mock_aws():
            self.assertIsNone(boto3.DEFAULT_SESSION)

    @mock_aws
    def test_an_iam_user_has_only_its_rights(self):
        put_cat(session.client("s3"))
        iam = session.client("iam")
        iam.create_user(UserName="ann")
        key = iam.create_access_key(UserName="ann")["AccessKey"]
        s3 = session.client("s3", aws_access_key_id=key["AccessKeyId"], aws_secret_access_key=key["SecretAccessKey"])
        self.assertRaisesRegex(ClientError, "AccessDenied", s3.get_object, **CAT)

    def test_generators_coroutines_and_class_methods(self):
        s3, seen = session.client("s3"), []

        @mock_aws
        def fixture():
            yield put_cat(s3)

        class Base(unittest.IsolatedAsyncioTestCase):
            @classmethod
            def setUpClass(cls):
                s3.create_bucket(Bucket="erased-as-in-moto")

            async def asyncSetUp(self):
                put_cat(s3)

        @mock_aws
        class Case(Base):
            async def test(self):
                await asyncio.sleep(0)
                seen.append(buckets(s3))

        seen.extend(map(buckets, fixture()))
        result = unittest.TestSuite([Case("test")]).run(unittest.TestResult())
        self.assertEqual((result.errors, seen), ([], [["photos"], ["photos"]]))


class ThreadedServer(unittest.TestCase):
    def setUp(self):
        mock_aws().reset()
        self.server = self.start(0)
        self.address = self.server.get_host_and_port()
        self.s3 = put_cat(self.client("s3"))

    def start(self, port):
        server = moto.ThreadedMotoServer(port=port, verbose=False)
        server.start()
        self.addCleanup(server.stop)
        return server

    def client(self, service):
        return session.client(service, endpoint_url="http://%s:%d" % self.address,
                              config=Config(proxies={}, retries={"total_max_attempts": 1}))

    def test_the_port_is_on_loopback_and_free_after_the_stop(self):
        self.assertEqual(self.address[0], "127.0.0.1")
        self.assertRaisesRegex(ValueError, "WEAK_CREDENTIALS", moto.ThreadedMotoServer("host.invalid", 0).start)
        self.assertRaisesRegex(OSError, "in use", self.start, self.address[1])
        self.server.stop()
        self.start(self.address[1])
        self.assertEqual(buckets(self.s3), ["photos"])

    def test_bodies_faults_and_refusals_pass(self):
        body = os.urandom(1 << 20)
        self.assertRaisesRegex(ClientError, "NoSuchBucket", self.s3.put_object, Bucket="none", Key="k", Body=body)
        with moto.emulator().fault("lost-answer", operation="PutObject"):
            self.assertRaises(ConnectionClosedError, self.s3.put_object, **CAT, Body=body)
        self.assertEqual(self.s3.get_object(**CAT)["Body"].read(), body)
        self.assertRaisesRegex(ClientError, "(?i)dynamodb", self.client("dynamodb").list_tables)

    def test_chunks_and_what_is_not_http(self):
        chunked = (b"POST /_strata/v1/reset HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
                   b"2\r\n{}\r\n0\r\n\r\n")
        with socket.create_connection(self.address) as connection:
            for _ in range(2):
                connection.sendall(chunked)
                response = http.client.HTTPResponse(connection)
                response.begin()
                self.assertEqual(json.load(response), {"status": "OK"})
            connection.sendall(b"nonsense\r\n\r\n")
            self.assertEqual(connection.recv(1), b"")


class LikeMoto(unittest.TestCase):
    def test_it_takes_any_key_beside_those_of_the_environment_and_keeps_nothing(self):
        with subprocess.Popen([BINARY, "serve", "--like", "moto", "--s3", "127.0.0.1:0", "--log-level", "error",
                               "--gcs=off", "--azure=off", "--gce=off", "--ready-fd", "1"], stdout=subprocess.PIPE,
                              env={"AWS_ACCESS_KEY_ID": "testing", "AWS_SECRET_ACCESS_KEY": "testing"}) as server:
            try:
                status = json.loads(server.stdout.readline())
                url = "http://" + status["listeners"]["s3"]
                s3 = put_cat(session.client("s3", endpoint_url=url))
                identity = session.client("sts", endpoint_url=url).get_caller_identity()
                self.assertEqual(identity["Account"], "123456789012")
                requests.post(url + "/moto-api/reset").raise_for_status()
                self.assertEqual(buckets(s3), [])
            finally:
                server.terminate()
        self.assertFalse(os.path.exists(status["data"]))


if __name__ == "__main__":
    unittest.main(verbosity=2)
