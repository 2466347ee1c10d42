"""Tests that Emulator.exported() leads boto3's clients to the emulator, for any version of boto3."""

import datetime
import functools
import io
import json
import os
import subprocess
import sys
import urllib.request

import boto3
import botocore.credentials
import botocore.session
import botocore.utils
from botocore.config import Config
from botocore.exceptions import ClientError
from botocore.stub import Stubber

from mock_cloud import WithMockCloud
from python_package import ROOT, strata_storage, user_environment

READER = {"aws_access_key_id": "reader-key", "aws_secret_access_key": "reader-secret-0123456789"}
INIT = {"buckets": [{"name": "shop"}],
        "users": [{"name": "reader", "access_key": READER["aws_access_key_id"],
                   "secret_key": READER["aws_secret_access_key"], "policies": ["AmazonS3ReadOnlyAccess"]}]}
BEFORE_THE_PACKAGE = """
import contextlib, os, sys, boto3, mock_cloud
from botocore.exceptions import ClientError
usual = boto3.client("s3")
by_profile = boto3.Session(profile_name="endpoint").client("s3")
os.environ["AWS_ENDPOINT_URL_S3"] = sys.argv[1] + "/variable"
by_variable = boto3.Session().client("s3")
explicit = boto3.client("s3", endpoint_url=sys.argv[1] + "/explicit")
import strata_storage
with strata_storage.Emulator("--buckets", "shop") as strata, strata.exported():
    for client in usual, by_profile, by_variable:
        client.head_bucket(Bucket="shop")
    with contextlib.suppress(ClientError):
        explicit.head_bucket(Bucket="shop")
"""
INSIDE_THE_BLOCK = """
import sys, mock_cloud, strata_storage
with strata_storage.Emulator("--buckets", "shop") as strata, strata.exported():
    assert "botocore" not in sys.modules
    import boto3
    boto3.Session(profile_name="role").client("s3").head_bucket(Bucket="shop")
"""
# boto3's sessions each read the services' models again, which takes most of the time of these tests.
LOADER = botocore.session.Session().get_component("data_loader")


def session(**options):
    inner = botocore.session.Session()
    inner.register_component("data_loader", LOADER)
    return boto3.Session(botocore_session=inner, **options)


def put(client, key="k"):
    client.put_object(Bucket="shop", Key=key, Body=b"v")


def fetch(url):
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=60) as answer:
        return answer.read()


class Redirect(WithMockCloud):
    @classmethod
    def setUpClass(cls):
        cls.strata = cls.enterClassContext(strata_storage.Emulator("--init", json.dumps(INIT)))

    def setUp(self):
        super().setUp()
        self.strata.reset()
        boto3.DEFAULT_SESSION = None

    def written(self):
        return [request.key for request in self.strata.requests(operation="PutObject", status="2xx")]

    def run_program(self, text):
        environment = user_environment()
        environment["PYTHONPATH"] += f":{ROOT}/tests/clients"
        subprocess.run([sys.executable, "-c", text, self.cloud], env=environment, check=True, timeout=240)

    def test_an_earlier_client_is_redirected_for_the_block_only(self):
        client = boto3.client("s3")
        endpoint = client.meta.endpoint_url
        for key in "ab":
            self.reaches_cloud(lambda: put(client), "CONNECT shop.s3")
            with self.assertRaises(ZeroDivisionError), self.strata.exported():
                put(client, key)
                self.assertEqual(client.meta.endpoint_url, self.strata.endpoint)
                raise ZeroDivisionError
        self.assertEqual((self.written(), client.meta.endpoint_url), (["a", "b"], endpoint))
        self.assertIn("AKIADEVELOPER", client.generate_presigned_url("list_buckets"))
        self.reaches_cloud(lambda: put(boto3.client("s3")), "CONNECT shop.s3")
        self.assertRaises(botocore.exceptions.ProfileNotFound, boto3.Session, profile_name="unknown")

    def test_resources_paginators_waiters_and_transfers(self):
        resource = session().resource("s3")
        bucket, client = resource.Bucket("shop"), resource.meta.client
        pages, waiter = client.get_paginator("list_objects_v2"), client.get_waiter("object_exists")
        with self.strata.exported():
            bucket.upload_fileobj(io.BytesIO(bytes(9 << 20)), "parts")
            waiter.wait(Bucket="shop", Key="parts")
            self.assertEqual(list(pages.paginate(Bucket="shop").search("Contents[].Size")), [9 << 20])

    def test_every_way_of_addressing_and_its_presigned_urls(self):
        configs = [Config(s3={"addressing_style": "virtual"}), Config(s3={"use_accelerate_endpoint": True}),
                   Config(use_dualstack_endpoint=True), Config(use_fips_endpoint=True, region_name="us-east-2"),
                   Config(region_name="us-east-1"), Config(region_name="cn-north-1"),
                   Config(proxies={"http": self.cloud})]
        earlier = [session().client("s3", config=config) for config in configs]
        with self.strata.exported():
            for number, client in enumerate(earlier + [session().client("s3", config=one) for one in configs[:-1]]):
                with self.subTest(number):
                    put(client, str(number))
                    url = client.generate_presigned_url("get_object", {"Bucket": "shop", "Key": str(number)})
                    self.assertTrue(url.startswith(f"{self.strata.endpoint}/shop/"), url)
                    self.assertEqual(fetch(url), b"v")
                    self.assertEqual(client.generate_presigned_post("shop", "k")["url"], self.strata.endpoint + "/shop")

    def test_the_users_credentials_are_not_looked_for(self):
        profiles = ["keys", "role", "instance", "program", "endpoint"]
        unused = [session(profile_name=name) for name in profiles]
        unused.append(session(aws_access_key_id="AKIAINCODE", aws_secret_access_key="s", aws_session_token="t"))
        clients = [session(profile_name=name).client("s3") for name in ("keys", "role", "endpoint")]
        with self.strata.exported():
            clients += [one.client("s3") for one in unused + [session(profile_name=name) for name in profiles]]
            for client in clients:
                put(client)
        self.assertEqual(len(self.written()), len(clients))
        self.reaches_cloud(lambda: put(unused[1].client("s3")), "CONNECT sts")

    def test_an_earlier_session_does_not_keep_the_emulators_keys(self):
        earlier = session()
        with self.strata.exported():
            self.assertEqual(earlier.get_credentials().access_key, self.strata.access_key)
        self.assertEqual((earlier.get_credentials().access_key, earlier.region_name), ("AKIADEVELOPER", "eu-west-1"))

    def test_credentials_that_have_expired_are_not_refreshed(self):
        def refresh():
            raise AssertionError("the credentials were refreshed")

        expired = session()
        expired._session._credentials = botocore.credentials.RefreshableCredentials(
            "ASIAOLD", "s", "t", datetime.datetime(2020, 1, 1, tzinfo=datetime.timezone.utc), refresh, "sso")
        s3, tables = expired.client("s3"), expired.client("dynamodb")
        with self.strata.exported():
            put(s3)
            put(expired.client("s3"))
            self.assertRaises(ClientError, tables.list_tables)

    def test_the_metadata_service_is_not_asked(self):
        fetcher = botocore.utils.InstanceMetadataFetcher(base_url=self.cloud + "/")
        os.environ["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = self.cloud
        with self.strata.exported():
            self.assertEqual(fetcher.retrieve_iam_role_credentials(), {})
            self.assertIsNone(session(profile_name="role").get_credentials())

    def test_keys_that_mean_something_to_the_emulator_stay(self):
        reader, readers = session().client("s3", **READER), session(**READER)
        with self.strata.exported():
            wrong = {"aws_access_key_id": "wrong", "aws_secret_access_key": "wrong"}
            for client, code in ((reader, "AccessDenied"), (readers.client("s3"), "AccessDenied"),
                                 (session().client("s3", config=Config(signature_version=botocore.UNSIGNED)), "Denied"),
                                 (session().client("s3", **wrong), "InvalidAccessKeyId"),
                                 (session(**wrong).client("s3"), "InvalidAccessKeyId")):
                self.assertRaisesRegex(ClientError, code, put, client)

    def test_other_services_go_to_the_emulator_also_those_that_it_lacks(self):
        make = functools.cache(session().client)
        served = [("sts", "get_caller_identity"), ("iam", "list_users"), ("sqs", "list_queues"), ("sns", "list_topics")]
        lacking = [("dynamodb", "list_tables", {}), ("lambda", "delete_function", {"FunctionName": "f"}),
                   ("route53", "list_hosted_zones", {}),
                   ("stepfunctions", "start_sync_execution", {"stateMachineArn": "a"})]  # has a prefix for the host
        for service, *_ in served + lacking:
            make(service)
        with self.strata.exported():
            for service, operation in served:
                getattr(make(service), operation)()
            for service, operation, parameters in lacking:
                self.assertRaises(ClientError, getattr(make(service), operation), **parameters)

    def test_a_host_from_a_parameter_is_refused(self):
        client = session().client("machinelearning")
        with self.strata.exported(), self.assertRaisesRegex(strata_storage.RealCloudError, "endpoint_url"):
            client.predict(MLModelId="m", Record={}, PredictEndpoint=self.cloud)

    def test_an_explicit_endpoint_stays_with_its_keys_even_if_the_environment_names_it_too(self):
        os.environ["AWS_ENDPOINT_URL"] = self.cloud
        earlier = session(profile_name="keys")
        configured, explicit = earlier.client("s3"), earlier.client("s3", endpoint_url=self.cloud)
        with self.strata.exported():
            put(configured)
            by_position = earlier._session.create_client("s3", None, None, True, None, self.cloud)
            for client in (explicit, by_position):
                self.reaches_cloud(lambda: put(client), "PUT .*AKIAPROFILE")

    def test_handlers_and_stubs_of_a_client_stay(self):
        client = session().client("s3")
        client.meta.events.register("provide-client-params.s3.PutObject", lambda params, **_: params.update(Key="new"))
        with self.strata.exported():
            put(client)
            with Stubber(client) as stubs:
                stubs.add_client_error("list_buckets", "Stubbed")
                self.assertRaisesRegex(ClientError, "Stubbed", client.list_buckets)
        self.assertEqual(self.written(), ["new"])

    def test_a_client_that_outlives_its_block_follows_to_the_next_and_never_turns_to_the_cloud(self):
        earlier = session().client("s3")
        with strata_storage.Emulator("--buckets", "shop") as other:
            with self.strata.exported():
                kept = session().client("s3")
                with other.exported():
                    put(earlier, "inner")
                    put(kept, "its own")
                put(earlier, "outer")
            put(kept, "between")
            with other.exported():
                put(kept, "next")
            self.assertEqual([request.key for request in other.requests()], ["inner", "next"])
        self.assertEqual(self.written(), ["its own", "outer", "between"])

    def test_clients_that_are_older_than_the_import_of_the_package(self):
        self.run_program(BEFORE_THE_PACKAGE)
        self.assertRegex(self.seen.pop(), "HEAD .*/explicit/shop .*AKIADEVELOPER")

    def test_boto3_is_imported_inside_the_block(self):
        self.run_program(INSIDE_THE_BLOCK)
