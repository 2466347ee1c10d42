"""What a move by Google's API keeps, also if it is refused or its source changes meanwhile."""

import json
import unittest
import uuid
from concurrent.futures import ThreadPoolExecutor

from emulated import Emulated, call
from google.api_core.exceptions import Forbidden, NotFound, PreconditionFailed

ROUNDS = 40


class Moves(Emulated):
    def setUp(self):
        self.bucket = self.google().create_bucket("b" + uuid.uuid4().hex)

    def put(self, name, **options):
        blob = self.bucket.blob(name, **options)
        blob.upload_from_string(name)
        return blob

    def contents(self):
        return {blob.name: blob.download_as_text() for blob in self.bucket.list_blobs()}

    def test_a_held_source_spares_the_destination(self):
        source = self.put("from")
        self.put("to")
        source.temporary_hold = True
        source.patch()
        with self.assertRaises(Forbidden):
            self.bucket.move_blob(source, "to")
        self.assertEqual(self.contents(), {"from": "from", "to": "to"})

    def set_versioning(self, enabled):
        self.bucket.versioning_enabled = enabled
        self.bucket.patch()

    def test_a_held_older_version_that_the_delete_would_replace_spares_the_destination(self):
        held = self.put("from")
        held.temporary_hold = True
        held.patch()
        self.set_versioning(True)
        source = self.put("from")
        self.set_versioning(False)
        self.put("to")
        with self.assertRaises(Forbidden):
            self.bucket.move_blob(source, "to")
        self.assertEqual(self.contents(), {"from": "from", "to": "to"})

    def test_a_noncurrent_source_spares_the_destination(self):
        self.set_versioning(True)
        older, live = self.put("from"), self.put("from")
        self.set_versioning(False)
        self.put("to")
        url = f"http://{self.listeners['gcs']}/storage/v1/b/{self.bucket.name}/o/from/moveTo/o/to?sourceGeneration="
        self.assertEqual(call("POST", f"{url}{older.generation}", b"")[0], 412)
        self.assertEqual(self.contents(), {"from": "from", "to": "to"})
        self.assertEqual(call("POST", f"{url}{live.generation}", b"")[0], 200)
        self.assertEqual(self.contents(), {"to": "from"})

    def test_a_retained_source_leaves_no_copy(self):
        self.bucket.retention_period = 3600
        self.bucket.patch()
        with self.assertRaises(Forbidden):
            self.bucket.move_blob(self.put("from"), "to")
        self.assertEqual(self.contents(), {"from": "from"})

    def test_a_retained_source_becomes_noncurrent_with_versioning(self):
        self.bucket.retention_period = 3600
        self.bucket.versioning_enabled = True
        self.bucket.patch()
        self.bucket.move_blob(self.put("from"), "to")
        self.assertEqual(self.contents(), {"to": "from"})

    def test_it_keeps_the_kms_key(self):
        source = self.put("from", kms_key_name="projects/p/locations/l/keyRings/r/cryptoKeys/k")
        self.bucket.move_blob(self.bucket.blob("from"), "to")
        self.assertEqual(self.bucket.get_blob("to").kms_key_name, source.kms_key_name)
        self.assertEqual(self.contents(), {"to": "from"})

    def test_it_keeps_the_kms_key_that_s3_chose(self):
        named = {"Bucket": self.bucket.name}
        key = self.s3.put_object(**named, Key="from", Body=b"from", ServerSideEncryption="aws:kms")["SSEKMSKeyId"]
        self.bucket.move_blob(self.bucket.blob("from"), "to")
        self.assertEqual(self.s3.head_object(**named, Key="to").get("SSEKMSKeyId"), key)

    def test_it_keeps_the_acl(self):
        self.put("public").make_public()
        self.bucket.move_blob(self.bucket.blob("public"), "still-public")
        self.assertTrue(self.bucket.blob("still-public").acl.has_entity("allUsers"))
        self.put("private")
        self.bucket.default_object_acl.all().grant_read()
        self.bucket.default_object_acl.save()
        self.bucket.move_blob(self.bucket.blob("private"), "still-private")
        self.assertFalse(self.bucket.blob("still-private").acl.has_entity("allUsers"))

    def deny_below_secret(self, key, value):
        self.s3.put_bucket_policy(Bucket=self.bucket.name, Policy=json.dumps({"Version": "2012-10-17", "Statement": [{
            "Effect": "Deny", "Principal": "*", "Action": "s3:PutObject",
            "Resource": f"arn:aws:s3:::{self.bucket.name}/secret/*", "Condition": {"StringEquals": {key: value}}}]}))

    def anonymous_status_after_move(self, source, name):
        self.bucket.move_blob(self.bucket.blob(source), name)
        return call("GET", f"{self.server.endpoint}/{self.bucket.name}/{name}")[0]

    def test_it_keeps_no_public_acl_where_new_ones_are_blocked(self):
        self.put("from").make_public()
        self.s3.put_public_access_block(Bucket=self.bucket.name,
                                        PublicAccessBlockConfiguration={"BlockPublicAcls": True})
        self.assertEqual(self.anonymous_status_after_move("from", "to"), 403)

    def test_it_keeps_no_public_acl_that_a_policy_denies_at_the_new_name(self):
        self.put("from").make_public()
        self.deny_below_secret("s3:x-amz-acl", "public-read")
        self.assertEqual(self.anonymous_status_after_move("from", "open"), 200)
        self.assertEqual(self.anonymous_status_after_move("open", "secret/to"), 403)

    def test_it_takes_no_kms_key_to_a_name_where_a_policy_denies_it(self):
        self.put("from", kms_key_name="weak")
        self.deny_below_secret("s3:x-amz-server-side-encryption-aws-kms-key-id", "weak")
        self.bucket.move_blob(self.bucket.blob("from"), "open")
        with self.assertRaises(Forbidden):
            self.bucket.move_blob(self.bucket.blob("open"), "secret/to")
        self.assertEqual(self.contents(), {"open": "from"})

    def test_it_loses_no_acknowledged_patch(self):
        other = self.google().bucket(self.bucket.name)

        def patch(name):
            blob = other.blob(name)
            blob.metadata = {"patched": "yes"}
            try:
                blob.patch(retry=None)
            except NotFound:
                return False
            return True

        with ThreadPoolExecutor(1) as pool:
            for number in range(ROUNDS):
                source, name = self.put(f"from{number}"), f"to{number}"
                patched = pool.submit(patch, source.name)
                try:
                    self.bucket.move_blob(source, name, retry=None)
                except PreconditionFailed:
                    name = source.name
                if patched.result():
                    self.assertEqual(self.bucket.get_blob(name).metadata, {"patched": "yes"}, number)


if __name__ == "__main__":
    unittest.main()
