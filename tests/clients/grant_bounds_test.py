"""A permission, signed link or console session reaches no further than what it names.

Names below example.com are only ever sent in Host.
"""

import base64
import hmac
import json
import unittest

from botocore.credentials import Credentials
from owner_table_test import WithServer, keys_of, policy, succeeds
from plain_http import AMAZON, GOOGLE, OWNER, Request

IAM = "arn:aws:iam::000000000001:"
ALL = {"Effect": "Allow", "Action": "*", "Resource": "*"}


class WithUser(WithServer):
    def user_with(self, service, *statements):
        iam = self.client("iam")
        iam.create_user(UserName="alice")
        iam.put_user_policy(UserName="alice", PolicyName="own", PolicyDocument=policy(*statements))
        self.callers["alice"] = keys_of(iam.create_access_key(UserName="alice")["AccessKey"])
        return self.client(service, "alice")


class Iam(WithUser):
    def test_a_rename_needs_the_permission_on_the_new_name_too(self):
        self.serve()
        self.client("iam").create_user(UserName="team-a")
        self.client("iam").create_group(GroupName="team-a")
        iam = self.user_with("iam", {"Effect": "Allow", "Action": ["iam:UpdateUser", "iam:UpdateGroup"],
                                     "Resource": [IAM + "user/team-*", IAM + "group/team-*"]})
        for call, name in ((iam.update_user, "UserName"), (iam.update_group, "GroupName")):
            with self.subTest(name):
                self.assertFalse(succeeds(call, **{name: "team-a", "New" + name: "boss"}))
                self.assertFalse(succeeds(call, **{name: "team-a", "NewPath": "/bosses/"}))
                self.assertTrue(succeeds(call, **{name: "team-a", "New" + name: "team-b"}))

    def test_a_new_policy_is_judged_by_its_arn(self):
        self.serve()
        iam = self.user_with("iam", ALL, {"Effect": "Deny", "Action": "iam:CreatePolicy",
                                          "Resource": [IAM + "policy/boss*", IAM + "policy/kept/*"]})
        for more, allowed in (({"PolicyName": "boss"}, False), ({"PolicyName": "a", "Path": "/kept/"}, False),
                              ({"PolicyName": "b"}, True)):
            self.assertEqual(succeeds(iam.create_policy, PolicyDocument=policy(ALL), **more), allowed, more)


class CreatingABucketAgain(WithUser):
    def setUp(self):
        self.serve("--new-buckets", "open")
        self.s3 = self.client("s3")
        self.s3.create_bucket(Bucket="photos")

    def test_its_acl_obeys_the_policy_of_the_bucket(self):
        alice = self.user_with("s3", ALL)
        self.assertTrue(succeeds(alice.create_bucket, Bucket="photos", ACL="authenticated-read"))
        self.s3.put_bucket_policy(Bucket="photos", Policy=policy(
            {"Effect": "Deny", "Principal": "*", "Action": "s3:PutBucketAcl", "Resource": "arn:aws:s3:::photos"}))
        self.assertFalse(succeeds(alice.create_bucket, Bucket="photos", ACL="public-read"))
        self.assertEqual(self.send("s3", Request("GET", "/photos")).status, 403)
        self.assertTrue(succeeds(alice.create_bucket, Bucket="photos"))

    def test_its_acl_obeys_the_public_access_block(self):
        self.s3.put_public_access_block(Bucket="photos", PublicAccessBlockConfiguration={"BlockPublicAcls": True})
        self.assertFalse(succeeds(self.s3.create_bucket, Bucket="photos", ACL="public-read"))
        self.assertEqual(self.send("s3", Request("GET", "/photos")).status, 403)


class SignedLinks(WithServer):
    """A program signs links to the keys that its users choose in one bucket. Those links open nothing else."""

    def setUp(self):
        self.serve("--domain", "s3.example.com", "--domain", "localhost")
        s3 = self.client("s3")
        for bucket in ("shared", "download", "private"):
            s3.create_bucket(Bucket=bucket)
        for key in ("k", "shared/k", "k/below"):
            s3.put_object(Bucket="private", Key=key, Body=b"private")
        for key in ("k", "private/k"):
            s3.put_object(Bucket="shared", Key=key, Body=b"shared")

    def follow(self, listener, scheme, host, path):
        return self.send(listener, scheme.in_url(Request("GET", path), host, OWNER), host)

    def test_a_key_is_not_taken_for_a_bucket_on_googles_port(self):
        link = (AMAZON, "shared.s3.example.com", "/private/k")
        self.assertEqual(self.follow("s3", *link).body, b"shared")
        self.assertEqual(self.follow("gcs", *link).status, 403)
        for scheme in (AMAZON, GOOGLE):
            for host, path in (("shared.localhost", "/k"), ("gcs.s3.example.com", "/shared/k")):
                self.assertEqual(self.follow("gcs", scheme, host, path).body, b"shared")

    def test_a_key_is_not_taken_for_a_call_of_googles_json_api(self):
        for scheme in (AMAZON, GOOGLE):
            self.assertEqual(self.follow("gcs", scheme, "localhost", "/storage/v1/b/shared/o/k").status, 200)
            for host, path in (("shared.localhost", "/b/private/o"),
                               ("localhost", "/download/storage/v1/b/private/o/k")):
                with self.subTest(scheme=scheme.word, path=path):
                    self.assertEqual(self.follow("gcs", scheme, host, path).status, 403)

    def test_version_2_opens_no_bucket_that_the_host_names(self):
        expires = "4102444800"
        signature = hmac.digest(OWNER.raw(), f"GET\n\n\n{expires}\n/shared/k".encode(), "sha1")
        link = Request("GET", "/shared/k", {"GoogleAccessId": OWNER.name, "Expires": expires,
                                            "Signature": base64.b64encode(signature).decode()})
        self.assertEqual(self.send("gcs", link).body, b"shared")
        self.assertEqual(self.send("gcs", link, "private.localhost").status, 403)

    def test_an_old_signature_for_a_blob_opens_no_directory(self):
        terms = {"sp": "r", "se": "2099-01-01T00:00:00Z", "sv": "2017-11-09"}
        text = f"r\n\n{terms['se']}\n/blob/{OWNER.name}/private/k\n\n\n\n{terms['sv']}" + "\n" * 5
        terms["sig"] = base64.b64encode(hmac.digest(OWNER.raw(), text.encode(), "sha256")).decode()
        blob = f"/{OWNER.name}/private/k"
        self.assertEqual(self.send("azure", Request("GET", blob, {**terms, "sr": "b"})).status, 200)
        self.assertEqual(self.send("azure", Request("GET", blob + "/below", {**terms, "sr": "d", "sdd": "1"})).status,
                         403)


class Console(WithServer):
    def sign_in_as_new(self, secret, *more):
        self.server.run_verb("user", "create", "alice", "--access-key", "alice", "--secret-key", secret, *more)
        self.callers["alice"] = Credentials("alice", secret)
        return self.console("alice")

    def test_a_session_does_not_administer_once_its_key_has_another_secret(self):
        self.serve()
        before = self.sign_in_as_new("the-first-secret")
        self.server.run_verb("user", "delete", "alice")
        after = self.sign_in_as_new("the-second-secret", "--policy", "AdministratorAccess")
        for fields, status in ((after, 200), (before, 403)):
            answer = self.send("admin", Request("GET", "/console/control/v1/accounts", {}, fields))
            self.assertEqual(answer.status, status, json.loads(answer.body))


class RoutesForTests(WithServer):
    def test_a_named_proxy_is_no_local_program(self):
        proxy = ["--public-url", "https://s3.example.com"]
        for arguments, status in (([], 200), (proxy, 403), (["--trusted-proxy", "127.0.0.1"], 403),
                                  ([*proxy, "--weak-credentials", "anywhere"], 200)):
            with self.subTest(arguments=arguments):
                self.serve("--testing", *arguments)
                self.assertEqual(self.send("s3", Request("GET", "/_strata/v1/faults")).status, status)


if __name__ == "__main__":
    unittest.main(verbosity=2)
