"""Under the Python package's fixtures no client of the three clouds reaches the developer's own account."""

import asyncio
import functools
import os
import threading
import unittest
from unittest import mock

import gcsfs
from azure.core import PipelineClient
from azure.core.rest import HttpRequest
from azure.storage.blob import BlobServiceClient, aio
from azure.storage.filedatalake import DataLakeServiceClient
from google.auth.credentials import AnonymousCredentials
from google.auth.transport.requests import AuthorizedSession
from google.cloud import storage
from google.oauth2.credentials import Credentials

import boto3_redirect
from mock_cloud import WithMockCloud
from python_package import ROOT, run_pytest, strata_storage, user_environment

GOOGLE_NO_BACKGROUND_REQUESTS = "DISABLE_GCS_PYTHON_CLIENT_OTEL_BUCKET_METADATA"
AZURE_ACCOUNT = "AccountName=developer;AccountKey=c2VjcmV0;"
SHOP = """
    import boto3
    from google.auth.credentials import AnonymousCredentials
    from google.cloud import storage

    s3 = boto3.client("s3")
    gcs = storage.Client("shop", AnonymousCredentials())
"""
TESTS_OF_SHOP = """
    from unittest import mock

    import pytest
    from botocore.exceptions import ClientError

    import shop


    @pytest.mark.parametrize("turn", [1, 2])
    def test_redirected(strata, turn):
        shop.s3.create_bucket(Bucket="shop")
        assert strata.requests.count(operation="CreateBucket", status=200) == 1


    @pytest.mark.parametrize("fixture", ["strata", "strata_gcs"])
    def test_refused(fixture, request):
        request.getfixturevalue(fixture)
        with mock.patch("threading.Thread.start") as start:
            with pytest.raises(RuntimeError, match="instead of Strata"):
                shop.gcs.create_bucket("shop")
            with pytest.raises(RuntimeError, match="instead of Strata"):
                shop.gcs.bucket(fixture).blob("k").delete()
        start.assert_not_called()


    def test_afterwards():
        with pytest.raises(ClientError, match="403"):
            shop.s3.head_bucket(Bucket="afterwards")
"""


class Boto3(boto3_redirect.Redirect):
    def test_the_test_may_name_another_local_server_for_a_service(self):
        with self.strata.exported():
            os.environ["AWS_ENDPOINT_URL_DYNAMODB"] = self.cloud
            self.reaches_cloud(boto3_redirect.session().client("dynamodb").list_tables, "POST / ")

    def test_that_server_may_be_the_users_own_and_remote_for_a_service_that_strata_lacks(self):
        os.environ["AWS_ENDPOINT_URL_DYNAMODB"] = self.cloud
        with self.strata.exported():
            self.assertEqual(boto3_redirect.session().client("dynamodb").meta.endpoint_url, self.strata.endpoint)
            for service, url, kept in (("dynamodb", self.cloud, True), ("dynamodb", "http://tables.example", True),
                                       ("s3", "http://127.0.0.2:1", True), ("s3", "http://127.0.0.1.example", False)):
                os.environ["AWS_ENDPOINT_URL_" + service.upper()] = url
                self.assertEqual(boto3_redirect.session().client(service).meta.endpoint_url,
                                 url if kept else self.strata.endpoint)


class Fixtures(WithMockCloud):
    def test_clients_that_a_program_makes_at_import(self):
        results = run_pytest({"shop.py": SHOP, "test_shop.py": TESTS_OF_SHOP, "conftest.py": "import mock_cloud"},
                             PYTHONPATH=f"{user_environment()['PYTHONPATH']}:{ROOT}/tests/clients",
                             AWS_ENDPOINT_URL=self.cloud, STORAGE_EMULATOR_HOST=self.cloud)
        self.assertEqual(list(results.values()), ["passed"] * 5, results)
        self.assertRegex(self.seen.pop(), "HEAD .*/afterwards .*AKIADEVELOPER")


class GoogleAndAzure(WithMockCloud):
    @classmethod
    def setUpClass(cls):
        cls.strata = cls.enterClassContext(strata_storage.Emulator("--buckets", "shop"))

    def assert_refused_in_the_block_only(self, call):
        with self.strata.exported(), self.assertRaisesRegex(strata_storage.RealCloudError, "was not sent"):
            call()
        self.assertEqual(self.seen, [])
        self.reaches_cloud(call)

    def test_googles_client_is_stopped_before_it_fetches_a_token(self):
        os.environ[GOOGLE_NO_BACKGROUND_REQUESTS] = "true"  # or the calls outside the block leave late requests
        keys = Credentials(None, refresh_token="r", token_uri=self.cloud, client_id="i", client_secret="s")
        blob = storage.Client("shop", keys).bucket("shop").blob("k")
        self.assert_refused_in_the_block_only(lambda: blob.upload_from_string("v", retry=None))
        self.assert_refused_in_the_block_only(lambda: blob.download_as_bytes(retry=None))
        self.assert_refused_in_the_block_only(lambda: blob.delete(retry=None))

    def test_googles_client_starts_no_thread_that_could_send_after_the_block(self):
        blob = storage.Client("shop", AnonymousCredentials()).bucket("shop").blob("k")
        with self.strata.exported(), mock.patch.object(threading.Thread, "start") as start:
            self.assertRaises(strata_storage.RealCloudError, blob.delete)
        start.assert_not_called()

    def test_gcsfs(self):
        os.environ["STORAGE_EMULATOR_HOST"] = self.cloud
        files = gcsfs.GCSFileSystem(token="anon", endpoint_url=self.cloud, skip_instance_cache=True)
        self.assert_refused_in_the_block_only(lambda: files.pipe("shop/k", b"v"))

    def test_azures_clients(self):
        for kind in (BlobServiceClient, DataLakeServiceClient):
            client = kind.from_connection_string(AZURE_ACCOUNT + "EndpointSuffix=core.windows.net", retry_total=0)
            self.assert_refused_in_the_block_only(client.get_service_properties)

    def test_azures_asynchronous_client_with_the_endpoint_of_the_environment(self):
        text = os.environ["AZURE_STORAGE_CONNECTION_STRING"] = f"{AZURE_ACCOUNT}BlobEndpoint={self.cloud}/developer"

        async def create():
            async with aio.BlobServiceClient.from_connection_string(text, retry_total=0) as client:
                await client.create_container("shop")

        self.assert_refused_in_the_block_only(lambda: asyncio.run(create()))

    def test_other_endpoints_stay(self):
        google = storage.Client("shop", AnonymousCredentials(), client_options={"api_endpoint": self.cloud})
        azure = BlobServiceClient(self.cloud + "/developer", retry_total=0)
        with self.strata.exported():
            self.reaches_cloud(lambda: google.create_bucket("shop"))
            self.reaches_cloud(lambda: azure.create_container("shop"))

    def test_only_the_services_that_strata_stands_in_for_are_refused(self):
        google = AuthorizedSession(AnonymousCredentials()).get

        def azure(url):
            PipelineClient(url, policies=[]).send_request(HttpRequest("GET", url))

        for send, place in ((google, "shop.storage.googleapis.com"), (google, "storage.us-east1.rep.googleapis.com"),
                            (google, "www.googleapis.com/upload/storage/v1"), (google, "compute.mtls.googleapis.com"),
                            (azure, "developer.z1.blob.storage.azure.net"), (azure, "a.queue.core.chinacloudapi.cn")):
            self.assert_refused_in_the_block_only(functools.partial(send, "https://" + place))
        with self.strata.exported():
            for send, place in ((google, "sheets.googleapis.com"), (google, "www.googleapis.com/drive/v3/files"),
                                (azure, "developer.vault.azure.net")):
                self.reaches_cloud(functools.partial(send, "https://" + place), "CONNECT")

    def test_another_emulator_is_no_cloud(self):
        with strata_storage.Emulator() as other, self.strata.exported(), other.exported():
            self.strata.gcs().bucket("shop").blob("k").upload_from_string("v")
            self.assertEqual(self.strata.azure().get_blob_client("shop", "k").download_blob().readall(), b"v")


if __name__ == "__main__":
    unittest.main(verbosity=2)
