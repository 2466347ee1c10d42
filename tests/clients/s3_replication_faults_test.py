"""Replication where a replica could go stale unnoticed: changes through other APIs, damage, lost destinations."""

import os
import unittest

from deliveries import ON, contents, new_account, new_bucket
from google.api_core.exceptions import BadRequest
from s3_replication_test import Replicating, rule


class Changes(Replicating):
    def test_a_replica_becomes_private_with_its_source(self):
        self.source, self.copy = (new_bucket(self.s3, True, ObjectOwnership="ObjectWriter") for _ in range(2))
        for bucket in self.source, self.copy:
            self.s3.delete_public_access_block(Bucket=bucket)
        self.configure(rule(self.copy))
        self.put("key", ACL="public-read")
        self.google().bucket(self.source).blob("key").acl.save_predefined("private")
        self.assertEqual(self.settled("key"), "COMPLETED")
        grants = self.s3.get_object_acl(Bucket=self.copy, Key="key")["Grants"]
        self.assertEqual([grant["Permission"] for grant in grants], ["FULL_CONTROL"])

    def test_googles_api_cannot_switch_off_the_versioning_of_a_source(self):
        self.configure(rule(self.copy))
        bucket = self.google().bucket(self.source)
        bucket.versioning_enabled = False
        self.assertRaisesRegex(BadRequest, "replication", bucket.patch)
        self.assertEqual(self.put("key"), "COMPLETED")

    def test_an_account_that_takes_the_name_of_a_destination_gets_nothing(self):
        self.configure(rule(self.copy))
        self.s3.delete_bucket(Bucket=self.copy)
        self.assertEqual(self.put("key"), "FAILED")
        _, other = new_account(self)
        other.create_bucket(Bucket=self.copy)
        other.put_bucket_versioning(Bucket=self.copy, VersioningConfiguration=ON)
        self.assertEqual((self.put("key"), contents(other, self.copy)), ("FAILED", {}))


class OneServer(Replicating):
    def test_a_damaged_version_fails_and_holds_up_no_other(self):
        self.configure(rule(self.copy))
        self.control("POST", "faults", {"effect": "delay", "api": "events", "delay": "60s"})
        body = os.urandom(3 << 20)
        first = self.s3.put_object(Bucket=self.source, Key="key", Body=body)["VersionId"]
        self.server.stop()
        for path in self.server.data.rglob("*"):
            if path.is_file() and (at := path.read_bytes().find(body[1000:1032])) >= 0:
                with path.open("r+b") as file:
                    file.seek(at)
                    file.write(bytes(32))
        self.start_again()
        self.assertEqual((self.put("key"), self.settled("key", VersionId=first)), ("COMPLETED", "FAILED"))
        self.assertEqual([one["Size"] for one in self.history(self.copy)[0]], [1])


if __name__ == "__main__":
    unittest.main()
