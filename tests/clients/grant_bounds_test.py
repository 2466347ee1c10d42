"""A permission, signed link or console session reaches no further than what it names.

Names below example.com are only ever sent in Host.
"""

import base64
import hashlib
import hmac
import json
import unittest

from botocore.credentials import Credentials
from owner_table_test import WithServer, keys_of, policy, succeeds
from plain_http import AMAZON, GOOGLE, OWNER, Keys, Request, shared_key

IAM = "arn:aws:iam::000000000001:"
ALL = {"Effect": "Allow", "Action": "*", "Resource": "*"}

KEY = base64.b64encode(bytes(32)).decode()
KEY_HASH = base64.b64encode(hashlib.sha256(bytes(32)).digest()).decode()
CUSTOMER_KEY = {"s3:x-amz-server-side-encryption-customer-algorithm": "AES256"}


def allow(action, **condition):
    return {**ALL, "Action": action, **({"Condition": condition} if condition else {})}


def in_version_2_url(path, keys):
    expires = "4102444800"
    signature = hmac.digest(keys.raw(), f"GET\n\n\n{expires}\n{path}".encode(), "sha1")
    return Request("GET", path, {"GoogleAccessId": keys.name, "Expires": expires,
                                 "Signature": base64.b64encode(signature).decode()})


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

    def test_tags_at_creation_need_the_permission_to_tag(self):
        self.serve()
        iam = self.user_with("iam", allow("iam:Create*"), allow("iam:Tag*", StringEquals={"aws:RequestTag/team": "a"}))
        trust = policy({"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": "*"}})
        for call, name, more in ((iam.create_user, "UserName", {}),
                                 (iam.create_role, "RoleName", {"AssumeRolePolicyDocument": trust}),
                                 (iam.create_policy, "PolicyName", {"PolicyDocument": policy(ALL)})):
            with self.subTest(name):
                self.assertTrue(succeeds(call, **{name: "plain"}, **more))
                self.assertTrue(succeeds(call, **{name: "a"}, Tags=[{"Key": "team", "Value": "a"}], **more))
                self.assertFalse(succeeds(call, **{name: "b"}, Tags=[{"Key": "team", "Value": "b"}], **more))


class IgnoredParameters(WithUser):
    """A parameter that a call ignores satisfies no condition."""

    def test_in_iam(self):
        self.serve()
        reader = "arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess"
        iam = self.user_with("iam", allow("iam:*", ArnEquals={"iam:PolicyARN": reader}),
                             allow("iam:*", StringEquals={"aws:RequestTag/team": "a"}),
                             allow("iam:*", **{"ForAnyValue:StringEquals": {"aws:TagKeys": "free"}}),
                             allow("iam:*", StringEquals={"sts:ExternalId": "x"}))
        self.assertTrue(succeeds(iam.attach_user_policy, UserName="alice", PolicyArn=reader))
        self.assertTrue(succeeds(iam.get_policy, PolicyArn=reader))
        self.assertTrue(succeeds(iam.tag_user, UserName="alice", Tags=[{"Key": "team", "Value": "a"}]))
        self.assertTrue(succeeds(iam.untag_user, UserName="alice", TagKeys=["free"]))
        stray = {}
        iam.meta.events.register("before-call", lambda params, **_: params["body"].update(stray))
        for stray in ({"PolicyArn": reader}, {"Tags.member.1.Key": "team", "Tags.member.1.Value": "a"},
                      {"TagKeys.member.1": "free"}, {"ExternalId": "x"}):
            with self.subTest(stray):
                self.assertFalse(succeeds(iam.put_user_policy, UserName="alice", PolicyName="more",
                                          PolicyDocument=policy(allow("s3:*"))))

    def test_in_s3(self):
        self.serve()
        self.client("s3").create_bucket(Bucket="photos")
        self.client("s3").put_object(Bucket="photos", Key="k", Body=b"")
        s3 = self.user_with("s3", allow("s3:*", StringEquals={"s3:prefix": "home/"}))
        for call in (s3.list_objects, s3.list_objects_v2, s3.list_object_versions, s3.list_multipart_uploads):
            self.assertTrue(succeeds(call, Bucket="photos", Prefix="home/"))
        alice = Keys(self.callers["alice"].access_key, self.callers["alice"].secret_key)
        for method, path, query in (("GET", "/photos/k", {}), ("GET", "/photos", {"acl": ""}),
                                    ("DELETE", "/photos/k", {})):
            with self.subTest(method=method, path=path):
                request = AMAZON.in_header(Request(method, path, {**query, "prefix": "home/"}), "localhost", alice)
                self.assertEqual(self.send("s3", request, "localhost").status, 403)

    def test_in_the_headers_of_s3(self):
        self.serve()
        self.client("s3").create_bucket(Bucket="photos")
        headers = {"x-amz-storage-class": "STANDARD_IA", "x-amz-metadata-directive": "COPY",
                   "x-amz-website-redirect-location": "/k", "if-none-match": "*"}
        self.user_with("s3", *(allow("s3:*", StringEquals={"s3:" + name: value}) for name, value in headers.items()))
        alice = Keys(self.callers["alice"].access_key, self.callers["alice"].secret_key)
        for name, value in headers.items():
            for method, path, query, status in (("PUT", "/photos/" + name, {}, 200),
                                                ("DELETE", "/photos", {"policy": ""}, 403)):
                with self.subTest(name=name, method=method):
                    request = AMAZON.in_header(Request(method, path, query, {name: value}), "localhost", alice)
                    self.assertEqual(self.send("s3", request, "localhost").status, status)

    def with_an_object_and_all_of_s3_under(self, *conditions):
        self.serve()
        self.client("s3").create_bucket(Bucket="photos")
        self.client("s3").put_object(Bucket="photos", Key="k", Body=b"")
        self.user_with("s3", *(allow("s3:*", StringEquals=one) for one in conditions))
        return Keys(self.callers["alice"].access_key, self.callers["alice"].secret_key)

    def test_in_googles_headers(self):
        alice = self.with_an_object_and_all_of_s3_under(
            CUSTOMER_KEY, {"s3:x-amz-server-side-encryption": "aws:kms"}, {"s3:if-none-match": "*"})
        key = {"x-goog-encryption-algorithm": "AES256", "x-goog-encryption-key": KEY,
               "x-goog-encryption-key-sha256": KEY_HASH}
        kms = {"x-goog-encryption-kms-key-name": "projects/p/locations/us/keyRings/r/cryptoKeys/k"}
        once = {"x-goog-if-generation-match": "0"}
        for method, path, headers, status in (
                ("PUT", "/photos/own", key, 200), ("GET", "/photos/own", key, 200),
                ("PUT", "/photos/kms", kms, 200), ("PUT", "/photos/once", once, 200),
                ("PUT", "/storage/v1/b/photos/iam", key, 403), ("PUT", "/storage/v1/b/photos/iam", once, 403),
                ("GET", "/photos", kms, 403), ("GET", "/photos/k", kms, 403),
                ("GET", "/storage/v1/b/photos/o/k/acl", key, 403),
                ("DELETE", "/photos/k", key, 403), ("DELETE", "/photos/kms", kms, 403)):
            with self.subTest(method=method, path=path, headers=list(headers)):
                request = Request(method, path, {}, headers, b'{"bindings": []}' if method == "PUT" else b"")
                answer = self.send("gcs", GOOGLE.in_header(request, "localhost", alice), "localhost")
                self.assertEqual(answer.status, status, answer.body)

    def test_in_azures_headers(self):
        alice = self.with_an_object_and_all_of_s3_under(
            CUSTOMER_KEY, {"s3:RequestObjectTag/team": "a"}, {"s3:object-lock-legal-hold": "ON"})
        key = {"x-ms-encryption-key": KEY, "x-ms-encryption-key-sha256": KEY_HASH}
        tags, new = {"x-ms-tags": "team=a"}, {"x-ms-blob-type": "BlockBlob"}
        for method, blob, query, headers, status in (
                ("PUT", "own", {}, {**new, **key}, 201), ("GET", "own", {}, key, 200),
                ("PUT", "tagged", {}, {**new, **tags}, 201),
                ("GET", "k", {}, tags, 403), ("GET", "k", {}, {"x-ms-legal-hold": "true"}, 403),
                ("GET", "k", {"comp": "tags"}, key, 403), ("DELETE", "k", {}, key, 403)):
            with self.subTest(method=method, blob=blob, headers=list(headers)):
                request = Request(method, f"/{alice.name}/photos/{blob}", query, headers)
                answer = self.send("azure", shared_key(request, alice))
                self.assertEqual(answer.status, status, answer.body)

    def test_on_googles_port_an_entity_tag_does_not_pass_for_a_write_once(self):
        self.serve()
        self.client("s3").create_bucket(Bucket="photos")
        self.user_with("s3", allow("s3:PutObject", Null={"s3:if-none-match": "false"}))
        alice = Keys(self.callers["alice"].access_key, self.callers["alice"].secret_key)
        for tag, status in (("*", 200), ("*", 412), ('"other"', 403)):
            request = Request("PUT", "/photos/k", {}, {"If-None-Match": tag}, b"new")
            signed = GOOGLE.in_header(request, "localhost", alice)
            self.assertEqual(self.send("gcs", signed, "localhost").status, status)
        twice = Request("PUT", "/photos/k", {}, {"If-None-Match": "*", "if-none-match": '"other"'}, b"new")
        self.assertEqual(self.send("gcs", GOOGLE.in_header(twice, "localhost", alice), "localhost").status, 412)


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

    def test_a_key_is_not_taken_for_a_call_of_s3_control(self):
        self.client("s3").put_bucket_tagging(Bucket="private", Tagging={"TagSet": [{"Key": "a", "Value": "b"}]})
        read = Request("GET", "/v20180820/tags/arn%3Aaws%3As3%3A%3A%3Aprivate")
        account = {"x-amz-account-id": "000000000001"}
        for host, link, status in (
                ("localhost", AMAZON.in_url(read.having(headers=account), "localhost", OWNER), 200),
                ("shared.localhost", AMAZON.in_url(read, "shared.localhost", OWNER).having(headers=account), 403)):
            self.assertEqual(self.send("s3", link, host).status, status)

    def test_a_link_for_another_service_lists_no_buckets_on_googles_port(self):
        no_body = {"x-amz-content-sha256": hashlib.sha256().hexdigest()}
        for service, call in (("sts", "get_caller_identity"), ("ec2", "describe_volumes")):
            link = Request.to("GET", self.client(service).generate_presigned_url(call, HttpMethod="GET"))
            self.assertEqual(self.send("gcs", link.having(headers=no_body), self.listeners["s3"]).status, 403)
        for scheme in (AMAZON, GOOGLE):
            self.assertIn(b"private", self.follow("gcs", scheme, "localhost", "/").body)

    def test_version_2_opens_no_bucket_that_the_host_names(self):
        link = in_version_2_url("/shared/k", OWNER)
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


class LinksOfLocalClients(WithServer):
    def test_version_2_may_name_the_bucket_in_the_host(self):
        """As Google's Python library signs with virtual_hosted_style."""
        self.serve("--gcs-clients", "local")
        self.client("s3").create_bucket(Bucket="photos")
        self.client("s3").put_object(Bucket="photos", Key="k", Body=b"photo")
        self.assertEqual(self.send("gcs", in_version_2_url("/k", OWNER), "photos.localhost").body, b"photo")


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
