"""When Data Lake files, and the data appended to them, go away."""

import datetime
import unittest

from azure.storage.blob import RetentionPolicy

from lake_case import LakeCase, in_days

HOUR_MS = 3_600_000


class Expiry(LakeCase):
    def advance(self, time):
        self.control("POST", "clock", {"advance": time})

    def test_a_file_goes_at_its_time_even_after_a_kill(self):
        for name in "due", "lifted", "moved", "new", "s3":
            self.lake.create_file(name, expires_on=2 * HOUR_MS).append_data(b"x", 0, flush=True)
        self.lake.get_file_client("lifted").set_file_expiry("NeverExpire")
        self.lake.get_file_client("moved").rename_file(f"{self.name}/renamed")
        self.lake.create_file("new")
        self.put("s3")
        self.crash()
        self.advance("1h")
        self.assertEqual(len(self.stored()), 5)
        self.advance("1h")
        self.assertEqual(self.stored(), ["lifted", "new", "s3"])

    def test_each_option_gives_its_time(self):
        file = self.lake.create_file("f")
        before = file.get_file_properties()
        self.advance("2h")
        date = in_days(99)
        for option, value, time in (("RelativeToCreation", 24 * HOUR_MS, before.creation_time + datetime.timedelta(1)),
                                    ("Absolute", date, date)):
            file.set_file_expiry(option, value)
            after = file.get_file_properties()
            self.assertEqual((after.expiry_time, after.etag), (time, before.etag))
        self.assertEqual([path.expiry_time for path in self.lake.get_paths()], [date])
        for wrong in ("RelativeToCreation", HOUR_MS), ("RelativeToNow", 2**63 - 1), ("NeverExpire", 1), ("Soon", 1):
            self.refused("InvalidHeaderValue", file.set_file_expiry, *wrong)
        self.refused("InvalidHeaderValue", self.lake.create_directory, "d", expires_on=HOUR_MS)

    def test_an_undeleted_file_does_not_expire_again(self):
        self.blobs.set_service_properties(delete_retention_policy=RetentionPolicy(True, 1))
        self.addCleanup(self.blobs.set_service_properties, delete_retention_policy=RetentionPolicy())
        file = self.lake.create_file("f", expires_on=HOUR_MS, encryption_context="mine")
        deletion = file.delete_file(params={"recursive": "false"})["deletion_id"]
        self.assertEqual([path.deletion_id for path in self.lake.list_deleted_paths()], [deletion])
        self.advance("2h")
        self.lake._undelete_path("f", deletion)
        self.advance("1s")
        self.assertEqual(file.get_file_properties().encryption_context, "mine")

    def test_an_implied_directory_outlives_its_file(self):
        self.put("d/f")
        self.lake.get_file_client("d/f").set_file_expiry("RelativeToNow", HOUR_MS)
        self.advance("2h")
        self.assertEqual(self.stored(), ["d"])

    def test_a_legal_hold_delays_the_deletion(self):
        for name in "a-held", "free":
            self.lake.create_file(name, expires_on=HOUR_MS)
        held = self.google().bucket(self.name).blob("a-held")
        for hold, left in (True, ["a-held"]), (False, []):
            held.temporary_hold = hold
            held.patch()
            self.advance("2h")
            self.assertEqual(self.stored(), left)


class DeletedPaths(LakeCase):
    def setUp(self):
        super().setUp()
        self.blobs.set_service_properties(delete_retention_policy=RetentionPolicy(True, 1))

    def tearDown(self):
        self.blobs.set_service_properties(delete_retention_policy=RetentionPolicy())
        super().tearDown()

    def undelete(self, name, source=None):
        headers = {"x-ms-undelete-source": source} if source else {}
        self.blobs.get_blob_client(self.name, name).undelete_blob(headers=headers)

    def test_a_flush_deletes_nothing(self):
        self.s3.put_object(Bucket=self.name, Key="f", Body=b"a")
        file = self.lake.get_file_client("f")
        for position in 1, 2:
            file.append_data(b"b", position, flush=True)
        self.assertEqual([path.name for path in self.lake.list_deleted_paths()], [])
        file.delete_file()
        self.crash()
        self.undelete("f")
        self.assertEqual(self.lake.get_file_client("f").download_file().readall(), b"abb")

    def test_the_source_names_the_same_path_or_none(self):
        file = self.lake.create_file("d/a b")
        for path in "d/a%20b", "":
            query = "?deletionid=" + file.delete_file()["deletion_id"]
            self.refused("FeatureNotSupported", self.undelete, "d/a b", "other" + query)
            self.refused("FeatureNotSupported", self.undelete, "other", "d/a%20b" + query)
            self.refused("InvalidHeaderValue", self.undelete, "d/a b", query.replace("deletion", "version"))
            self.undelete("d/a b", path + query)

    def test_contents_that_stay_deleted_are_reported(self):
        directory = self.lake.create_directory("d")
        directory.create_sub_directory("empty")
        source = "?deletionid=" + directory.delete_directory()["deletion_id"]
        self.undelete("d", source)
        directory.delete_directory()
        self.undelete("d")
        self.undelete("d/empty")
        self.assertEqual(self.stored(), ["d", "d/empty"])
        calls = self.control("POST", "requests/find", {"api": "azure", "bucket": self.name})["requests"]
        self.assertCountEqual([call.get("ignored", []) for call in calls if call["operation"] == "Undelete Blob"],
                              [["header:x-ms-undelete-source"], ["query:comp"], []])


class Appends(LakeCase):
    def test_a_flush_without_data_drops_them_unless_it_retains_or_fails(self):
        kept, dropped = map(self.lake.create_file, ("kept", "dropped"))
        for file in kept, dropped:
            file.append_data(b"ab", 0)
            file.flush_data(0, retain_uncommitted_data=file is kept)
        self.refused("ConditionNotMet", kept.flush_data, 0, if_unmodified_since=in_days(-1))
        self.crash()
        self.lake.get_file_client("kept").flush_data(2)
        self.refused("InvalidFlushPosition", self.lake.get_file_client("dropped").flush_data, 2)

    def test_they_end_when_another_api_replaces_the_file(self):
        def delete_and_put(name):
            self.s3.delete_object(Bucket=self.name, Key=name)
            self.put(name)

        def upload_to_google(name):
            self.google().bucket(self.name).blob(name).upload_from_string(b"")
        for replace in self.put, delete_and_put, upload_to_google:
            file = self.lake.create_file("f")
            file.append_data(b"old", 0)
            file.append_data(b"old", 3)
            replace("f")
            self.refused("InvalidFlushPosition", file.flush_data, 3)
            file.append_data(b"new", 0)
            self.refused("InvalidFlushPosition", file.flush_data, 6)
            file.flush_data(3)
            self.assertEqual(file.download_file().readall(), b"new")

    def test_those_of_a_deleted_file_do_not_hinder_other_blocks(self):
        self.lake.create_file("f").append_data(b"old", 0)
        self.s3.delete_object(Bucket=self.name, Key="f")
        blob = self.blobs.get_blob_client(self.name, "f")
        blob.stage_block("a", b"new")
        blob.commit_block_list(["a"])
        self.assertEqual(blob.download_blob().readall(), b"new")

    def test_they_outlast_changes_of_properties(self):
        file = self.lake.create_file("f")
        file.append_data(b"ab", 0)
        file.set_metadata({"a": "b"})
        file.set_access_control("ann")
        file.flush_data(2)
        self.assertEqual((file.download_file().readall(), file.get_access_control()["owner"]), (b"ab", "ann"))

    def test_one_that_flushes_may_be_repeated_with_the_same_bytes(self):
        file = self.lake.create_file("f")
        for data, position in (b"ab", 0), (b"cd", 2), (b"cd", 2):
            file.append_data(data, position, flush=True)
        self.refused("InvalidFlushPosition", file.append_data, b"xy", 2, flush=True)
        self.assertEqual(file.download_file().readall(), b"abcd")

    def test_a_directory_takes_none(self):
        self.lake.create_directory("d")
        self.refused("InvalidBlobType", self.lake.get_file_client("d").append_data, b"x", 0)


class AppendsWithVersions(LakeCase):
    arguments = ("--azure-versioning",)

    def test_they_outlast_versions_of_the_same_bytes(self):
        file = self.lake.create_file("f")
        file.append_data(b"ab", 0)
        file.set_metadata({"a": "b"})
        self.blobs.get_blob_client(self.name, "f").create_snapshot()
        self.crash()
        file = self.lake.get_file_client("f")
        file.flush_data(2)
        self.assertEqual(file.download_file().readall(), b"ab")

    def test_such_a_version_revives_none(self):
        file = self.lake.create_file("f")
        file.append_data(b"ab", 0)
        self.put("f")
        file.set_metadata({"a": "b"})
        self.refused("InvalidFlushPosition", file.flush_data, 2)


if __name__ == "__main__":
    unittest.main()
