"""Inventory reports: their schedule, their files in each format, and who may write them."""

import csv
import datetime
import gzip
import hashlib
import io
import json
import unittest
import urllib.parse

from deliveries import ACCOUNT, ARN, Deliveries, admit, contents, new_account, new_bucket
from plain_http import AMAZON, OWNER, Line, Request


def as_in_csv(value):
    if isinstance(value, datetime.datetime):
        return f"{value:%Y-%m-%dT%H:%M:%S.%f}"[:-3] + "Z"
    return "" if value is None else value if isinstance(value, str) else json.dumps(value)


class Inventories(Deliveries):
    def setUp(self):
        self.control("POST", "reset")
        self.source, self.reports = new_bucket(self.s3, ObjectLockEnabledForBucket=True), new_bucket(self.s3)

    def configure(self, name, form="CSV", client=None, **more):
        configuration = {
            "Id": name, "IsEnabled": True, "IncludedObjectVersions": "Current", "Schedule": {"Frequency": "Daily"},
            "Destination": {"S3BucketDestination": {"Bucket": ARN + self.reports, "Format": form, "Prefix": "to"}}}
        (client or self.s3).put_bucket_inventory_configuration(
            Bucket=self.source, Id=name, InventoryConfiguration=configuration | more)

    def manifests(self, name):
        """Each with the contents of its files as "data", after all checksums and links were verified."""
        files, found, folder = contents(self.s3, self.reports), [], f"to/{self.source}/{name}/"
        for key in (key for key in files if key.startswith(folder) and key.endswith("Z/manifest.json")):
            manifest = json.loads(files[key])
            time = datetime.datetime.fromtimestamp(int(manifest["creationTimestamp"]) / 1000, datetime.UTC)
            self.assertEqual(files[f"{folder}{time:%Y-%m-%dT%H-%MZ}/manifest.checksum"].decode(),
                             hashlib.md5(files[key]).hexdigest())
            self.assertEqual(files[f"{folder}hive/dt={time:%Y-%m-%d-%H-%M}/symlink.txt"].decode().split(),
                             [f"s3://{self.reports}/{one['key']}" for one in manifest["files"]])
            data = [files[one["key"]] for one in manifest["files"]]
            self.assertEqual([(one["size"], one["MD5checksum"]) for one in manifest["files"]],
                             [(len(one), hashlib.md5(one).hexdigest()) for one in data])
            found.append(manifest | {"data": data, "time": time})
        return found

    def rows(self, name):
        return list(csv.reader(io.StringIO(gzip.decompress(b"".join(self.manifests(name)[0]["data"])).decode())))

    def test_a_report_lists_what_was_asked_for(self):
        for key in "in/a b", "in/a b", "in/gone", "out":
            self.s3.put_object(Bucket=self.source, Key=key, Body=b"123")
        self.s3.delete_object(Bucket=self.source, Key="in/gone")
        self.configure("current", Filter={"Prefix": "in/"}, OptionalFields=["StorageClass", "Size"])
        self.configure("all", IncludedObjectVersions="All", OptionalFields=["Size"])
        self.advance("1d")
        self.assertEqual(self.manifests("current")[0]["fileSchema"], "Bucket, Key, Size, StorageClass")
        self.assertEqual(self.rows("current"), [[self.source, "in/a%20b", "3", "STANDARD"]])
        self.assertEqual([",".join(row[3:]) for row in self.rows("all")],
                         ["true,false,3", "false,false,3", "true,true,", "false,false,3", "true,false,3"])

    def test_schedules_survive_a_kill(self):
        self.configure("daily")
        self.configure("weekly", Schedule={"Frequency": "Weekly"})
        self.configure("off", IsEnabled=False)
        self.advance("1d")
        self.server.kill()
        self.start_again()
        self.advance("14d")
        self.assertEqual([len(self.manifests(name)) for name in ("daily", "off")], [15, 0])
        self.assertEqual([f"{one['time']:%a}" for one in self.manifests("weekly")[1:]], ["Sun", "Sun"])

    def test_all_formats_have_the_same_rows_in_several_files(self):
        from pyarrow import orc, parquet
        with Line(self.server.s3_address) as line:
            for number in range(2100):
                request = Request("PUT" if number % 7 else "DELETE", f"/{self.source}/{number // 3:01000}", body=b"")
                self.assertLess(line.send(AMAZON.in_header(request, line.host, OWNER)).status, 300)
        self.s3.put_object(Bucket=self.source, Key='é,"', Body=b"x" * 300, ObjectLockMode="GOVERNANCE",
                           ObjectLockRetainUntilDate="2100-01-01T00:00:00.250Z")
        fields = self.s3.meta.service_model.shape_for("InventoryOptionalField").enum
        for form in "CSV", "ORC", "Parquet":
            self.configure(form, form, IncludedObjectVersions="All", OptionalFields=fields)
        self.advance("1d")
        expected = [[urllib.parse.unquote(cell) for cell in row] for row in self.rows("CSV")]
        self.assertEqual((len(expected), len({row[2] for row in expected})), (2101, 2101))
        for form, reader in ("ORC", orc.ORCFile), ("Parquet", parquet.ParquetFile):
            files = self.manifests(form)[0]["data"]
            self.assertGreater(len(files), 1)
            rows = [row for file in files for row in reader(io.BytesIO(file)).read().to_pylist()]
            for row, wanted in zip(rows, expected, strict=True):
                self.assertEqual([as_in_csv(value) for value in row.values()], wanted)

    def test_a_user_and_another_account_need_the_destinations_policy(self):
        self.configure("user", client=self.user({"Action": "s3:*", "Resource": ARN + self.source}))
        own, other = self.source, new_account(self)[1]
        self.source = new_bucket(other)
        self.configure("other", client=other)
        self.advance("1d")
        self.assertEqual(contents(self.s3, self.reports), {})
        self.assertIn("inventory.failed", self.server.log())
        admit(self.s3, self.reports, {"Service": "s3.amazonaws.com"}, "s3:PutObject", Condition={
            "StringEquals": {"aws:SourceAccount": ACCOUNT, "s3:x-amz-acl": "bucket-owner-full-control"}})
        self.advance("1d")
        self.assertEqual({key.split("/")[1] for key in contents(self.s3, self.reports)}, {own})


if __name__ == "__main__":
    unittest.main()
