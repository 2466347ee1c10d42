"""A server with a hierarchical namespace, and a new file system for each test."""

import datetime
import uuid

from azure.core.exceptions import HttpResponseError
from azure.storage.filedatalake import DataLakeServiceClient

from emulated import Emulated
from plain_http import DEVELOPMENT


def in_days(days):
    return datetime.datetime.now(datetime.timezone.utc).replace(microsecond=0) + datetime.timedelta(days)


class LakeCase(Emulated):
    arguments = ("--azure-hns",)

    def setUp(self):
        self.name = "c" + uuid.uuid4().hex
        self.connect()
        self.lake.create_file_system()

    def connect(self):
        self.listeners = self.server.status()["listeners"]
        self.s3 = self.aws("s3")
        self.blobs = self.azure()
        self.lake = self.lake_as({"account_name": DEVELOPMENT.name, "account_key": DEVELOPMENT.for_azure()})

    def lake_as(self, credential):
        return DataLakeServiceClient(self.blobs.url, credential, retry_total=0).get_file_system_client(self.name)

    def crash(self):
        self.server.kill()
        self.server.start()
        self.connect()

    def put(self, *keys):
        for key in keys:
            self.s3.put_object(Bucket=self.name, Key=key, Body=b"")

    def stored(self):
        return [one["Key"] for one in self.s3.list_objects_v2(Bucket=self.name).get("Contents", [])]

    def refused(self, code, function, *arguments, **named):
        with self.assertRaises(HttpResponseError) as caught:
            function(*arguments, **named)
        self.assertEqual(caught.exception.response.headers["x-ms-error-code"], code)
