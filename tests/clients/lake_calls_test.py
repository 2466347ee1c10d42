"""Calls that only the libraries of tests/lakes make, tested without them."""

import json
import unittest
from concurrent.futures import ThreadPoolExecutor

import boto3
from emulated import Emulated, call
from lake_case import LakeCase
from strata_server import ACCESS_KEY, SECRET_KEY

TRANSACTION = "x-ms-client-transaction-id"


class Gcs(Emulated):
    def setUp(self):
        self.address = "http://" + self.listeners["gcs"]
        self.name = self._testMethodName.replace("_", "-")[:50].strip("-")
        self.bucket = self.google().create_bucket(self.name)

    def put(self, name):
        blob = self.bucket.blob(name)
        blob.upload_from_string("text")
        return str(blob.generation)

    def names(self, **options):
        return [blob.name for blob in self.bucket.list_blobs(**options)]

    def delete(self, *entries, keys=(ACCESS_KEY, SECRET_KEY), quiet=False):
        """An entry is a name, or a name and a generation. Returns the deleted names, and the others' errors."""
        client = boto3.client("s3", "us-east-1", endpoint_url=self.address, aws_access_key_id=keys[0],
                              aws_secret_access_key=keys[1])
        objects = [{"Key": one} if isinstance(one, str) else {"Key": one[0], "VersionId": one[1]} for one in entries]
        answer = client.delete_objects(Bucket=self.name, Delete={"Objects": objects, "Quiet": quiet})
        return ([one["Key"] for one in answer.get("Deleted", [])],
                {one["Key"]: one["Code"] for one in answer.get("Errors", [])})

    def move(self, token, to="b"):
        return call("POST", f"{self.address}/storage/v1/b/{self.name}/o/a/moveTo/o/{to}", {},
                    {"x-goog-gcs-idempotency-token": token})

    def test_a_thousand_names_are_deleted_at_once(self):
        names = [f"{number} <&>" for number in range(1000)]
        for name in names[0], names[-1], "kept":
            self.put(name)
        self.assertEqual(self.delete(*names), (names, {}))
        self.assertEqual(self.names(), ["kept"])

    def test_only_a_named_generation_goes_for_good(self):
        self.s3.put_bucket_versioning(Bucket=self.name, VersioningConfiguration={"Status": "Enabled"})
        older = self.put("a")
        for name in "abc":
            self.put(name)
        self.assertEqual(self.delete(("a", older), "b", "b", "missing", ("c", "0"), ("c", "1"), quiet=True),
                         ([], {"c": "InvalidArgument"}))
        self.assertEqual((self.names(), self.names(versions=True)), (["a", "c"], ["a", "b", "c"]))
        self.assertEqual([one["Key"] for one in self.s3.list_object_versions(Bucket=self.name)["DeleteMarkers"]], ["b"])

    def test_each_name_can_fail_alone(self):
        generations = {name: self.put(name) for name in ("my-free", "my-held", "my-slow", "my-version", "other")}
        held = self.bucket.blob("my-held")
        held.temporary_hold = True
        held.patch()
        key, secret = self.bucket.client.create_hmac_key(self.name)
        self.aws("iam").put_user_policy(UserName=self.name, PolicyName="p", PolicyDocument=json.dumps({
            "Version": "2012-10-17",
            "Statement": [{"Effect": "Allow", "Action": "s3:DeleteObject", "Resource": "arn:aws:s3:::*/my-*"}]}))
        with self.fault("partial", hits=1, key="my-slow"):
            deleted, errors = self.delete("my-free", "my-held", "my-slow", ("my-version", generations["my-version"]),
                                          "other", keys=(key.access_id, secret))
        self.assertEqual((deleted, list(errors)), (["my-free"], self.names()))
        self.assertEqual((errors["other"], errors["my-version"]), ("AccessDenied", "AccessDenied"))
        self.assertTrue(errors["my-slow"])

    def test_a_bad_list_deletes_nothing(self):
        self.put("a")
        entry = "<Object><Key>a</Key></Object>"
        for entries, headers in (("", {}), (entry * 1001, {}), (entry + "<Object/>", {}), (entry + "<", {}),
                                 ("<Object><Key>a</Key><ETag>x</ETag></Object>", {}),
                                 (entry, {"x-goog-if-generation-match": "1"}),
                                 (entry, {"content-md5": "A" * 22 + "=="})):
            body = f"<Delete>{entries}</Delete>".encode()
            self.assertEqual(call("POST", f"{self.address}/{self.name}?delete", body, headers)[0], 400, body[:99])
        self.assertEqual(self.names(), ["a"])

    def test_a_repeated_move_gets_its_first_success(self):
        self.assertEqual(self.move("one")[0], 404)
        self.put("a")
        with ThreadPoolExecutor(4) as pool:
            first, *repeats = pool.map(self.move, ["one"] * 4)
        self.assertEqual((first[0], repeats), (200, [first] * 3))
        self.assertEqual((self.move("two")[0], self.move("one", to="c")[0]), (404, 404))
        self.put("a")
        self.assertEqual((self.move("one"), self.names()), (first, ["a", "b"]))
        self.control("POST", "clock", {"advance": "2m"})
        self.assertEqual((self.move("one")[0], self.names()), (200, ["b"]))


class DataLake(LakeCase):
    def transaction(self, path):
        client = self.lake.get_file_client(path)._client
        return client.path.get_properties(action="getStatus",
                                          cls=lambda answer, *_: answer.http_response.headers.get(TRANSACTION))

    def test_a_path_names_the_request_that_put_it_there(self):
        self.lake.create_file("d/f", headers={TRANSACTION: "created"}).append_data(b"x", 0, flush=True)
        self.lake.get_directory_client("d").rename_directory(f"{self.name}/e", headers={TRANSACTION: "renamed"})
        self.assertEqual((self.transaction("e"), self.transaction("e/f")), ("renamed", "created"))
        file = self.lake.get_file_client("e/f")
        self.refused("InvalidHeaderValue", file.rename_file, f"{self.name}/g", headers={TRANSACTION: "x" * 129})
        file.rename_file(f"{self.name}/g")
        self.lake.create_directory("e")
        self.assertEqual((self.transaction("e"), self.transaction("g")), (None, None))


if __name__ == "__main__":
    unittest.main()
