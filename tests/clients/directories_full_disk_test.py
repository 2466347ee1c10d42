"""Renames and deletes of Data Lake directories on a disk that has room for deletes only."""

import sys
import unittest

from azure.core.exceptions import HttpResponseError
from azure.storage.filedatalake import DataLakeServiceClient

import small_disk
from deletes_only import leave_room_for_deletes_only
from plain_http import DEVELOPMENT
from strata_server import StrataServer

# More than the few small changes that may still fit after the first refusal.
FILES = [f"dir/{number:03}" + "x" * 500 for number in range(100)]
TREE = ["dir", *FILES]


class FullDisk(unittest.TestCase):
    def setUp(self):
        self.server = StrataServer(arguments=[
            "--replicas", "1", "--buckets", "lake,padding", "--azure", "127.0.0.1:0", "--azure-clients", "local",
            "--azure-hns"])
        self.server.data = small_disk.mounted() / self._testMethodName
        self.s3 = self.enterContext(self.server).boto3()
        account = DataLakeServiceClient(
            f"http://{self.server.status()['listeners']['azure']}/{DEVELOPMENT.name}",
            {"account_name": DEVELOPMENT.name, "account_key": DEVELOPMENT.for_azure()}, retry_total=0)
        self.directory = account.get_file_system_client("lake").create_directory("dir")
        for key in [*FILES, "other"]:
            self.s3.put_object(Bucket="lake", Key=key, Body=b"v")
        self.others = small_disk.Others(small_disk.mounted())
        self.addCleanup(self.others.free)

    def keys(self):
        return [one["Key"] for one in self.s3.list_objects_v2(Bucket="lake")["Contents"]]

    def test_a_rename_is_undone_and_a_delete_works(self):
        leave_room_for_deletes_only(self.s3, self.others)
        with self.assertRaises(HttpResponseError) as refused:
            self.directory.rename_directory("lake/new")
        self.assertEqual(refused.exception.status_code, 507)
        self.assertEqual(self.keys(), [*TREE, "other"])
        self.directory.delete_directory()
        self.assertEqual(self.keys(), ["other"])

    def test_a_delete_that_writes_markers_does_not_leave_the_bucket_frozen(self):
        self.s3.put_bucket_versioning(Bucket="lake", VersioningConfiguration={"Status": "Enabled"})
        leave_room_for_deletes_only(self.s3, self.others)
        self.directory.delete_directory()
        self.assertEqual(self.keys(), ["other"])
        listed = self.s3.list_object_versions(Bucket="lake")
        self.assertEqual([one["Key"] for one in listed["DeleteMarkers"]], TREE)
        self.assertEqual([one["Key"] for one in listed["Versions"]], [*TREE, "other"])


if __name__ == "__main__":
    if small_disk.mounted():
        unittest.main()
    sys.exit(small_disk.run_on("tmpfs", "100m", __file__))
