"""Data Lake's conditions on a directory that is only implied, and a flush after the file's retention has ended."""

import datetime
import unittest
import uuid

from azure.core.exceptions import HttpResponseError
from azure.storage.filedatalake import FileSystemClient

from emulated import Emulated
from plain_http import DEVELOPMENT

LONG_AGO = datetime.datetime(2001, 1, 1, tzinfo=datetime.timezone.utc)


class Lake(Emulated):
    def setUp(self):
        self.name = "c" + uuid.uuid4().hex
        key = {"account_name": DEVELOPMENT.name, "account_key": DEVELOPMENT.for_azure()}
        self.lake = FileSystemClient(f"http://{self.listeners['azure']}/{DEVELOPMENT.name}", self.name, key,
                                     retry_total=0)


class ImpliedDirectory(Lake):
    def setUp(self):
        super().setUp()
        self.s3.create_bucket(Bucket=self.name)
        self.s3.put_object(Bucket=self.name, Key="d/file", Body=b"x")
        self.directory = self.lake.get_directory_client("d")
        self.modified = self.directory.get_access_control()["last_modified"]

    def stored(self):
        return [one["Key"] for one in self.s3.list_objects_v2(Bucket=self.name).get("Contents", [])]

    def status(self, function, *arguments, **conditions):
        with self.assertRaises(HttpResponseError) as refusal:
            function(*arguments, **conditions)
        return refusal.exception.status_code

    def test_a_delete_obeys_both_dates(self):
        self.assertEqual(self.status(self.directory.delete_directory, if_unmodified_since=LONG_AGO), 412)
        self.assertEqual(self.status(self.directory.delete_directory, if_modified_since=self.modified), 412)
        self.assertEqual(self.stored(), ["d/file"])
        self.directory.delete_directory(if_unmodified_since=self.modified)
        self.assertEqual(self.stored(), [])

    def test_a_rename_obeys_the_date_of_its_source(self):
        rename, to = self.directory.rename_directory, f"{self.name}/e"
        self.assertEqual(self.status(rename, to, source_if_unmodified_since=LONG_AGO), 412)
        rename(to, source_if_unmodified_since=self.modified)
        self.assertIn("e/file", self.stored())

    def test_its_access_control_obeys_dates(self):
        self.assertEqual(self.status(self.directory.get_access_control, if_modified_since=self.modified), 304)
        self.assertEqual(self.status(self.directory.set_access_control, permissions="0700",
                                     if_unmodified_since=LONG_AGO), 412)


class Retention(Lake):
    def test_a_flush_after_the_retention_has_ended_begins_a_new_period(self):
        self.s3.create_bucket(Bucket=self.name, ObjectLockEnabledForBucket=True)
        self.s3.put_object_lock_configuration(Bucket=self.name, ObjectLockConfiguration={
            "ObjectLockEnabled": "Enabled", "Rule": {"DefaultRetention": {"Mode": "COMPLIANCE", "Days": 1}}})
        file = self.lake.create_file("file")
        before = self.s3.head_object(Bucket=self.name, Key="file")["ObjectLockRetainUntilDate"]
        self.server.run_verb("clock", "advance", "2d")
        file.append_data(b"x", 0)
        file.flush_data(1)
        after = self.s3.get_object(Bucket=self.name, Key="file")
        self.assertEqual((after["Body"].read(), (after["ObjectLockRetainUntilDate"] - before).days), (b"x", 2))


if __name__ == "__main__":
    unittest.main()
