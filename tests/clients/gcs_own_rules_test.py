"""Where Google's rules differ from S3's: names, refusals, members, ACLs, CORS and listings."""

import base64
import gzip
import json
import unittest
from typing import Any

import requests
from botocore.exceptions import ClientError
from gcs_as_google_test import Served
from strata_server import StrataServer

LONGEST = ("a" * 63 + ".") * 3 + "b" * 30


class Rules(Served):
    def xml(self, method: str, path: str, headers: dict[str, str] | None = None) -> requests.Response:
        return requests.request(method, f"{self.address}/{self.name}/{path}", headers=headers)

    def listed(self, member: str, **parameters: str) -> list[Any]:
        found = []
        while True:
            answer = self.ask("GET", "/o", params=parameters | {"maxResults": "1"})
            answer.raise_for_status()
            found += answer.json().get(member, [])
            if "nextPageToken" not in answer.json():
                return found
            parameters["pageToken"] = answer.json()["nextPageToken"]

    def test_s3_uses_names_that_it_would_not_create(self) -> None:
        for name in ("my_bucket", "sthree-bucket", LONGEST):
            self.assertIsNone(self.client.lookup_bucket(name))
            with self.assertRaisesRegex(ClientError, "InvalidBucketName"):
                self.s3.create_bucket(Bucket=name)
            bucket = self.client.create_bucket(name)
            key = "k" * 1024
            requests.put(bucket.blob(key).create_resumable_upload_session(), b"text").raise_for_status()
            self.s3.create_bucket(Bucket=name)
            self.assertIn(name, [one["Name"] for one in self.s3.list_buckets()["Buckets"]])
            self.s3.copy_object(Bucket=name, Key="copy", CopySource=f"{name}/{key}")
            self.assertEqual(bucket.blob("copy").download_as_bytes(), b"text")
            bucket.delete(force=True)

    def test_limits_of_labels_and_metadata(self) -> None:
        self.patch({"labels": {f"l{n}": "" for n in range(64)}})
        self.patch({"labels": {"more": ""}}, 400)
        self.assertEqual(self.xml("PUT", "k", {"x-goog-meta-a": "v" * 8000}).status_code, 200)

    def test_refusals_are_permanent_and_named(self) -> None:
        for answer, word in ((self.ask("PATCH", "", {"logging": {"logBucket": "logs"}}), "logging"),
                             (self.ask("POST", "/folders", {}), "folders"), (self.xml("GET", "?cors"), "cors")):
            self.assertEqual(answer.status_code, 400)
            self.assertIn("notimplemented", answer.text.lower())
            self.assertIn(word, answer.text)

    def test_what_loses_nothing_is_accepted(self) -> None:
        usual = {"x-goog-acl": "private", "x-amz-acl": "bucket-owner-full-control",
                 "x-goog-content-length-range": "0,9", "if-modified-since": "Mon, 01 Jan 2001 00:00:00 GMT"}
        self.assertEqual([self.xml(method, "k", usual).status_code for method in ("PUT", "GET", "DELETE")],
                         [200, 200, 204])
        self.assertEqual(self.ask("PATCH", "?ifGenerationMatch=1", {}).status_code, 200)
        self.xml("PUT", "k")
        self.assertEqual(self.ask("PATCH", "/o/k", {"contexts": {"custom": {}}}).status_code, 200)
        self.ask("POST", f"/o/k/copyTo/b/{self.name}/o/copy?predefinedAcl=publicRead")
        self.assertEqual(self.ask("GET", "/o/copy/acl/allUsers").status_code, 200)

    def test_conditions_are_applied(self) -> None:
        self.assertEqual(self.xml("PUT", "k", {"if-match": "*"}).status_code, 412)
        etag = self.xml("PUT", "k").headers["etag"]
        self.assertEqual(self.xml("DELETE", "k", {"if-none-match": etag}).status_code, 412)
        self.assertEqual(self.ask("PATCH", "/o/k", {}, headers={"if-none-match": "*"}).status_code, 412)
        entry = {"entity": "allUsers", "role": "READER"}
        for method, path in (("PUT", "/iam"), ("POST", "/acl"), ("POST", "/o/k/acl")):
            self.assertEqual([self.ask(method, f"{path}?ifMetagenerationMatch={n}", entry).status_code for n in (9, 1)],
                             [412, 200], path)
        self.assertEqual(self.xml("DELETE", "k", {"if-match": etag}).status_code, 204)

    def test_members_of_policies(self) -> None:
        iam, ann = self.s3_of_user("ann@example.com")
        _, other = self.s3_of_user("other@example.org")
        iam.create_group(GroupName="Team")
        iam.add_user_to_group(GroupName="Team", UserName="ann@example.com")
        self.patch({"iamConfiguration": {"publicAccessPrevention": "enforced"}})
        self.make_uniform()
        self.xml("PUT", "k")

        def grant(member: str, role: str = "objectViewer", expression: str = "") -> bool:
            condition = {"condition": {"expression": expression}} if expression else {}
            bindings = [{"role": "roles/storage." + role, "members": [member], **condition}]
            answer = self.ask("PUT", "/iam", {"version": 3, "bindings": bindings}).json()
            self.assertEqual(answer.get("bindings"), bindings, answer)
            self.assertFalse(self.may_read(other, "k"))
            return bool(self.may_read(ann, "k"))
        self.assertFalse(grant("projectViewer:p"))
        self.assertFalse(grant("domain:example.com", "legacyBucketOwner"))
        ann.get_bucket_policy(Bucket=self.name)
        self.assertTrue(grant("domain:example.com", "legacyObjectOwner"))
        self.assertFalse(grant("group:Team@example.com", expression="request.time < timestamp('2001-01-01T00:00:00Z')"))
        self.assertTrue(grant("group:Team@example.com", expression="resource.name.endsWith('k')"))
        self.assertTrue(grant("group:Team@example.com"))
        iam.remove_user_from_group(GroupName="Team", UserName="ann@example.com")
        self.assertFalse(self.may_read(ann, "k"))
        for member, reason in (("a@b.c", "invalid"), ("group:", "invalid"), ("principal://a", "notImplemented")):
            answer = self.ask("PUT", "/iam", {"bindings": [{"role": "roles/storage.admin", "members": [member]}]})
            self.assertEqual((answer.status_code, answer.json()["error"]["errors"][0]["reason"]), (400, reason))

    def test_private_lists_the_uploader_alone(self) -> None:
        token = ".".join(base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=")
                         for part in ({"alg": "RS256"}, {"iss": "job@p.iam.gserviceaccount.com"}, "signed"))

        def kinds() -> list[str]:
            return sorted(one["entity"].split("-")[0] for one in self.ask("GET", "/o/k/acl").json()["items"])
        for acl, expected in (("project-private", ["project", "user"]), ("private", ["user"])):
            self.xml("PUT", "k", {"authorization": "Bearer " + token, "x-goog-acl": acl})
            self.assertEqual(kinds(), expected)
            self.assertEqual(len(self.s3.get_object_acl(Bucket=self.name, Key="k")["Grants"]), 1)
        self.bucket.blob("k").make_public()
        self.assertEqual(kinds(), ["allUsers", "user"])
        self.ask("POST", "/o/k/acl", {"entity": "project-owners-0", "role": "OWNER"})
        self.assertEqual(kinds(), ["allUsers", "project", "user"])

    def test_cors_rules_are_read_as_written(self) -> None:
        rules = [{"maxAgeSeconds": 5}, {"origin": ["https://b.test"], "method": ["*"]},
                 {"origin": ["https://a.test"], "method": ["OPTIONS", "PUT"], "responseHeader": ["X-B", "*"]}]
        self.assertEqual(self.patch({"cors": rules})["cors"], rules)
        told = self.xml("OPTIONS", "k", {"origin": "https://a.test", "access-control-request-method": "PUT"}).headers
        self.assertEqual((told["access-control-max-age"], told["access-control-expose-headers"]), ("3600", "X-B, *"))
        self.assertEqual(told.get("access-control-allow-credentials"), "true")
        self.s3.delete_bucket_cors(Bucket=self.name)
        self.assertNotIn("cors", self.ask("GET").json())

    def test_an_unpacked_download_has_its_metadata(self) -> None:
        made = self.s3.put_object(Bucket=self.name, Key="k", Body=gzip.compress(b"text"), ContentEncoding="gzip",
                                  Metadata={"a": "b"})
        told = self.xml("GET", "k", {"accept-encoding": "identity"})
        self.assertEqual((told.text, told.headers["x-goog-meta-a"], told.headers["etag"]), ("text", "b", made["ETag"]))

    def test_prefixes_of_other_generations_are_filtered(self) -> None:
        for kind, settings in (("softDeleted", {"softDeletePolicy": {"retentionDurationSeconds": "604800"}}),
                               ("versions", {"versioning": {"enabled": True}})):
            self.patch(settings)
            for key in ("a/5", "b/5", "c/5"):
                generation = self.xml("PUT", key).headers["x-goog-generation"]
                self.xml("DELETE", key)
            for name, value, expected in (("startOffset", "b/4", "b/c/"), ("startOffset", "b/5", "b/c/"),
                                          ("startOffset", "b/6", "c/"), ("endOffset", "b/5", "a/"),
                                          ("endOffset", "b/6", "a/b/"), ("matchGlob", "b**", "b/")):
                self.assertEqual("".join(self.listed("prefixes", delimiter="/", **{kind: "true", name: value})),
                                 expected, (kind, name, value))
        self.xml("DELETE", f"c/5?generation={generation}")
        self.assertEqual(self.listed("prefixes", delimiter="/", versions="true"), ["a/", "b/"])

    def test_versions_with_a_trailing_delimiter(self) -> None:
        self.patch({"versioning": {"enabled": True}})
        for key in ("a", "b/", "b/", "b/", "b/x", "c/x", "d/", "e"):
            self.s3.put_object(Bucket=self.name, Key=key)
        self.s3.delete_object(Bucket=self.name, Key="d/")
        expected = [(one.name, one.generation, one.time_deleted)
                    for one in self.bucket.list_blobs(versions=True) if not one.name.endswith("x")]
        for size in (1, 2, 4, 100):
            found = self.bucket.list_blobs(versions=True, delimiter="/", include_trailing_delimiter=True,
                                           page_size=size)
            self.assertEqual([(one.name, one.generation, one.time_deleted) for one in found], expected, size)
        self.assertEqual(self.listed("prefixes", versions="true", delimiter="/", includeTrailingDelimiter="true"),
                         ["b/", "c/", "d/"])

    def test_pages_do_not_change_times_of_deletion(self) -> None:
        self.patch({"versioning": {"enabled": True}})
        for method in ("PUT", "PUT", "DELETE"):
            self.xml(method, "k")
        self.assertEqual(self.listed("items", versions="true"), self.ask("GET", "/o?versions=true").json()["items"])


class Strict(unittest.TestCase):
    def test_cors_allows_no_credentials(self) -> None:
        with StrataServer(arguments=["--gcs", "127.0.0.1:0", "--s3-checks", "strict", "--buckets", "box"]) as server:
            rule = {"AllowedOrigins": ["https://a.test"], "AllowedMethods": ["PUT"]}
            server.boto3().put_bucket_cors(Bucket="box", CORSConfiguration={"CORSRules": [rule]})
            asked = {"origin": "https://a.test", "access-control-request-method": "PUT"}
            told = requests.options(f"http://{server.status()['listeners']['gcs']}/box/k", headers=asked).headers
            self.assertEqual(told["access-control-allow-origin"], "https://a.test")
            self.assertNotIn("access-control-allow-credentials", told)


class WithTesting(unittest.TestCase):
    def test_any_name_and_topic_outlast_a_reset(self) -> None:
        init = {"buckets": [{"name": LONGEST, "notifications": [{"pubsub": "projects/p/topics/any"}]}]}
        with StrataServer(arguments=["--testing", "--buckets", "by_option", "--init", json.dumps(init)]) as server:
            s3 = server.boto3()
            server.run_verb("bucket", "create", "by_command")
            for name in (LONGEST, "by_option", "by_command"):
                s3.put_object(Bucket=name, Key="k")
                server.run_verb("profile", "set", "s3-express", "--bucket", name)
            server.run_verb("reset")
            self.assertEqual([one["Name"] for one in s3.list_buckets()["Buckets"]], [LONGEST, "by_option"])


if __name__ == "__main__":
    unittest.main()
