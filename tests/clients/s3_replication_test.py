"""Replication between buckets: rules, what a replica keeps, permissions, delays and crashes."""

import datetime
import os
import unittest

from deliveries import ACCOUNT, ARN, OFF, ON, Deliveries, admit, contents, new_account, new_bucket, new_name, policy
from strata_server import wait_for

NO_ROLE = f"arn:aws:iam::{ACCOUNT}:role/missing"
TAG = {"Key": "a", "Value": "1"}


def rule(bucket, to=(), **more):
    whole = {**ON, "Priority": 1, "Filter": {}, "DeleteMarkerReplication": OFF,
             "Destination": {"Bucket": ARN + bucket, **dict(to)}, **more}
    return {name: value for name, value in whole.items() if value is not None}


def old_rule(bucket, prefix):
    return rule(bucket, Prefix=prefix, Filter=None, Priority=None, DeleteMarkerReplication=None)


class Replicating(Deliveries):
    def setUp(self):
        self.source, self.copy = new_bucket(self.s3, True), new_bucket(self.s3, True)

    def configure(self, *rules, role=NO_ROLE, bucket=None, client=None, expect="ok"):
        outcome = self.outcome((client or self.s3).put_bucket_replication, Bucket=bucket or self.source,
                               ReplicationConfiguration={"Role": role, "Rules": list(rules)})
        self.assertEqual(outcome, expect, rules)

    def status(self, key, bucket=None, **more):
        return self.s3.head_object(Bucket=bucket or self.source, Key=key, **more).get("ReplicationStatus")

    def settled(self, key, bucket=None, **more):
        wait_for(lambda: self.status(key, bucket, **more) != "PENDING", 60, "the replication")
        return self.status(key, bucket, **more)

    def put(self, key, **more):
        self.s3.put_object(Bucket=self.source, Key=key, Body=b"x", **more)
        return self.settled(key)

    def history(self, bucket):
        page = self.s3.list_object_versions(Bucket=bucket)
        return page.get("Versions", []), page.get("DeleteMarkers", [])

    def await_same_history(self):
        wait_for(lambda: self.history(self.copy) == self.history(self.source), 60, "the same versions")


class Rules(Replicating):
    def test_wrong_configurations_are_refused(self):
        good = rule(self.copy, ID="one")
        self.configure(good, bucket="box", expect="InvalidRequest")
        self.configure(good, role="admin", expect="InvalidArgument")
        self.configure(good, good | {"Priority": 2}, expect="InvalidArgument")
        self.configure(good, old_rule(self.copy, ""), expect="MalformedXML")
        self.configure(expect="MalformedXML")
        for rules in ([rule("box")], [rule("missing")], [rule(self.source)], [good, rule(self.copy)],
                      [rule(self.copy, DeleteMarkerReplication=None)],
                      [rule(self.copy, DeleteMarkerReplication=ON, Filter={"Tag": TAG})],
                      [rule(self.copy, SourceSelectionCriteria={"SseKmsEncryptedObjects": ON})],
                      [old_rule(self.copy, "a"), old_rule(self.copy, "ab")]):
            self.configure(*rules, expect="InvalidRequest")

    def test_a_configuration_reads_back_and_holds_versioning_until_it_is_deleted(self):
        self.configure(rule(self.copy, ID="one"))
        self.assertEqual(self.s3.get_bucket_replication(Bucket=self.source)["ReplicationConfiguration"],
                         {"Role": NO_ROLE, "Rules": [rule(self.copy, ID="one")]})
        self.assertEqual(self.outcome(self.s3.put_bucket_versioning, Bucket=self.source,
                                      VersioningConfiguration={"Status": "Suspended"}), "InvalidBucketState")
        self.s3.delete_bucket_replication(Bucket=self.source)
        self.assertIsNone(self.put("later"))

    def test_each_destination_follows_its_rule_of_the_highest_priority(self):
        third = new_bucket(self.s3, True)
        self.put("a/before")
        self.configure(rule(self.copy, Filter={"Prefix": "a/"}), rule(third, Priority=2, Filter={"Tag": TAG}),
                       rule(self.copy, {"StorageClass": "STANDARD_IA"}, Priority=3, Filter={"Prefix": "a/cold"}))
        self.assertEqual([self.put("a/cold", Tagging="a=1"), self.put("a/hot"), self.put("b")],
                         ["COMPLETED", "COMPLETED", None])
        self.assertEqual({one["Key"]: one["StorageClass"] for one in self.history(self.copy)[0]},
                         {"a/cold": "STANDARD_IA", "a/hot": "STANDARD"})
        self.assertEqual(list(contents(self.s3, third)), ["a/cold"])
        self.s3.put_bucket_versioning(Bucket=third, VersioningConfiguration={"Status": "Suspended"})
        self.assertEqual((self.put("a/half", Tagging="a=1"), self.status("a/half", self.copy)), ("FAILED", "REPLICA"))

    def test_markers_are_replicated_and_deletions_of_versions_are_not(self):
        self.configure(old_rule(self.copy, ""))
        self.put("key")
        marker = self.s3.delete_object(Bucket=self.source, Key="key")["VersionId"]
        self.await_same_history()
        self.s3.delete_object(Bucket=self.source, Key="key", VersionId=marker)
        self.put("key")
        self.assertEqual([len(kind) for kind in self.history(self.copy)], [2, 1])

    def test_a_replica_keeps_parts_and_metadata_with_each_encryption(self):
        self.configure(rule(self.copy, {"EncryptionConfiguration": {"ReplicaKmsKeyID": "second"}},
                            SourceSelectionCriteria={"SseKmsEncryptedObjects": ON}))
        bodies, customer = [os.urandom(5 << 20), b"end"], {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": "k" * 32}
        for first, each in (({}, {}), ({"ServerSideEncryption": "AES256"}, {}), ({}, customer),
                            ({"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": "first"}, {})):
            name = {"Bucket": self.source, "Key": "parts", **each}
            self.s3.put_object(**name | {"Key": "small"}, **first, Body=b"small")
            name["UploadId"] = self.s3.create_multipart_upload(
                **name, **first, Metadata={"m": "1"}, ContentType="a/b", Tagging="a=1")["UploadId"]
            parts = [{"PartNumber": number, "ETag": self.s3.upload_part(**name, PartNumber=number, Body=body)["ETag"]}
                     for number, body in enumerate(bodies, 1)]
            self.s3.complete_multipart_upload(**name, MultipartUpload={"Parts": parts})
            for key, number, body in ("parts", 1, bodies[0]), ("parts", 2, bodies[1]), ("small", 1, b"small"):
                self.assertEqual(self.settled(key, **each), "COMPLETED")
                source, replica = (self.s3.get_object(Bucket=bucket, Key=key, PartNumber=number, **each)
                                   for bucket in (self.source, self.copy))
                for one in source, replica:
                    self.assertEqual(one.pop("Body").read(), body)
                    del one["ResponseMetadata"]
                changed = {"SSEKMSKeyId": "second"} if "SSEKMSKeyId" in first else {}
                self.assertEqual(replica, source | changed | {"ReplicationStatus": "REPLICA"})

    def test_a_blob_of_azures_blocks_is_replicated(self):
        self.configure(rule(self.copy))
        blob = self.azure().get_blob_client(self.source, "blocks")
        for name in "ab":
            blob.stage_block(name, name.encode() * 3)
        blob.commit_block_list(["b", "a"])
        self.assertEqual((self.settled("blocks"), contents(self.s3, self.copy)), ("COMPLETED", {"blocks": b"bbbaaa"}))

    def test_changes_go_both_ways_and_replicas_go_no_further(self):
        third, both = new_bucket(self.s3, True), {"SourceSelectionCriteria": {"ReplicaModifications": ON}}
        self.configure(rule(self.copy, **both))
        self.configure(rule(self.source, **both), rule(third, Priority=2, **both), bucket=self.copy)
        self.put("key")
        for changed, other in (self.source, self.copy), (self.copy, self.source):
            tags = [{"Key": "in", "Value": changed}]
            self.s3.put_object_tagging(Bucket=changed, Key="key", Tagging={"TagSet": tags})
            self.settled("key", changed)
            self.assertEqual(self.s3.get_object_tagging(Bucket=other, Key="key")["TagSet"], tags)
            self.assertEqual((self.status("key"), self.status("key", self.copy)), ("COMPLETED", "REPLICA"))
        self.assertEqual([len(self.history(one)[0]) for one in (self.source, self.copy, third)], [1, 1, 0])

    def test_a_lock_is_replicated_or_the_replication_fails(self):
        self.source, locked = (new_bucket(self.s3, ObjectLockEnabledForBucket=True) for _ in range(2))
        self.configure(rule(self.copy), rule(locked, Priority=2))
        until = datetime.datetime(2100, 1, 1, tzinfo=datetime.UTC)
        self.assertEqual(self.put("key", ObjectLockMode="GOVERNANCE", ObjectLockRetainUntilDate=until), "FAILED")
        self.assertEqual(self.s3.head_object(Bucket=locked, Key="key")["ObjectLockRetainUntilDate"], until)
        self.assertEqual(contents(self.s3, self.copy), {})


class Permissions(Replicating):
    def role(self, actions, trusted="s3.amazonaws.com"):
        iam, name = self.aws("iam"), new_name()
        made = iam.create_role(RoleName=name, AssumeRolePolicyDocument=policy(
            {"Action": "sts:AssumeRole", "Principal": {"Service": trusted}}))
        iam.put_role_policy(RoleName=name, PolicyName="p", PolicyDocument=policy({"Action": actions, "Resource": "*"}))
        return made["Role"]["Arn"]

    def test_the_role_must_trust_s3_and_read_and_write(self):
        read, write = "s3:GetObjectVersionForReplication", "s3:ReplicateObject"
        for role in self.role(read), self.role(write), self.role([read, write], "ec2.amazonaws.com"):
            self.configure(rule(self.copy), role=role)
            self.assertEqual((self.put("key"), contents(self.s3, self.copy)), ("FAILED", {}))
        self.configure(rule(self.copy), role=self.role([read, write]))
        self.s3.put_object_tagging(Bucket=self.source, Key="key", Tagging={"TagSet": [TAG]})
        self.assertEqual((self.settled("key"), contents(self.s3, self.copy)), ("COMPLETED", {"key": b"x"}))

    def test_a_user_gains_nothing_by_naming_a_role(self):
        user = self.user({"Action": "s3:*", "Resource": ARN + self.source},
                         {"Action": "iam:PassRole", "Resource": NO_ROLE})
        self.configure(rule(self.copy), role=self.role("s3:*"), client=user, expect="AccessDenied")
        self.configure(rule(self.copy), client=user)
        self.assertEqual(self.put("key"), "FAILED")

    def test_another_account_needs_the_destinations_policy_and_cannot_borrow_a_role(self):
        number, other = new_account(self)
        role, owner, self.s3 = self.role("s3:*"), self.s3, other
        self.source = new_bucket(other, True)
        self.configure(rule(self.copy), role=role)
        self.assertEqual(self.put("key"), "FAILED")
        admit(owner, self.copy, {"AWS": number}, "s3:ReplicateObject")
        self.assertEqual(self.put("key"), "COMPLETED")


class OneServer(Replicating):
    def test_delayed_versions_are_pending_and_take_their_places_after_a_kill(self):
        self.configure(rule(self.copy, DeleteMarkerReplication=ON))
        self.control("POST", "faults", {"effect": "delay", "api": "events", "delay": "60s", "times": 2})
        first = self.s3.put_object(Bucket=self.source, Key="key", Body=b"first")["VersionId"]
        self.s3.delete_object(Bucket=self.source, Key="key")
        self.assertEqual((self.put("key"), self.status("key", VersionId=first)), ("COMPLETED", "PENDING"))
        self.s3.put_bucket_lifecycle_configuration(Bucket=self.source, LifecycleConfiguration={"Rules": [
            {**ON, "Filter": {}, "NoncurrentVersionExpiration": {"NoncurrentDays": 1}}]})
        self.advance("3d")
        self.s3.delete_bucket_lifecycle(Bucket=self.source)
        self.server.kill()
        self.start_again()
        self.await_same_history()
        self.assertEqual(self.s3.get_object(Bucket=self.copy, Key="key", VersionId=first)["Body"].read(), b"first")

    def test_a_kill_in_the_middle_loses_and_doubles_nothing(self):
        self.configure(rule(self.copy))
        for _ in range(3):
            for number in range(15):
                self.s3.put_object(Bucket=self.source, Key=str(number % 4), Body=os.urandom(number * 100_000))
            self.server.kill()
            self.start_again()
        self.advance("0s")
        self.assertEqual(self.history(self.copy), self.history(self.source))
        self.assertTrue(contents(self.s3, self.copy) == contents(self.s3, self.source))

    def test_a_marker_of_a_lifecycle_rule_stays_in_its_bucket(self):
        self.configure(old_rule(self.copy, ""))
        self.s3.put_bucket_lifecycle_configuration(Bucket=self.source, LifecycleConfiguration={"Rules": [
            {**ON, "Filter": {}, "Expiration": {"Days": 1}}]})
        self.s3.put_object(Bucket=self.source, Key="old", Body=b"x")
        self.advance("3d")
        self.put("new")
        self.assertEqual([list(contents(self.s3, one)) for one in (self.source, self.copy)], [["new"], ["new", "old"]])


if __name__ == "__main__":
    unittest.main()
