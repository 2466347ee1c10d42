"""MinIO's admin API, through MinIO's Python client."""

import hashlib
import json
import os
import unittest
import urllib.error
import urllib.request

from argon2.low_level import Type, hash_secret_raw
from botocore.auth import S3SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from botocore.exceptions import ClientError
from Crypto.Cipher import AES, ChaCha20_Poly1305
from linked_program import ROOT_KEYS, Linked
from minio import MinioAdmin, crypto
from minio.credentials import StaticProvider
from minio.error import MinioAdminException
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer

SECRET = "secret-0123"


def admin_of(server, key, secret=SECRET, token=None):
    return MinioAdmin(endpoint=server.endpoint.removeprefix("http://"), secure=False,
                      credentials=StaticProvider(key, secret, token))


def policy(action, effect="Allow", **more):
    return {"Version": "2012-10-17", "Statement": [{"Effect": effect, "Action": [action], **more}]}


READER = policy("s3:GetObject", Resource=["arn:aws:s3:::files/*"])


def encrypt_like_go(algorithm, plain):
    """One fragment, as Go's client seals it without AES instructions (1) or in FIPS mode (2)."""
    salt, nonce, secret = os.urandom(32), os.urandom(8), ROOT_KEYS[1].encode()
    nonces = [nonce + bytes([number, 0, 0, 0]) for number in (0, 1)]
    if algorithm == 1:
        key = hash_secret_raw(secret, salt, 1, 65536, 4, 32, Type.ID)
        first, second = (ChaCha20_Poly1305.new(key=key, nonce=one) for one in nonces)
    else:
        first, second = (AES.new(hashlib.pbkdf2_hmac("sha256", secret, salt, 8192), AES.MODE_GCM, one)
                         for one in nonces)
    second.update(b"\x80" + first.digest())
    return salt + bytes([algorithm]) + nonce + b"".join(second.encrypt_and_digest(plain))


class Admin(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.minio = cls.enterClassContext(Linked()).begin("server", "data", "--address", "127.0.0.1:0")
        cls.root = admin_of(cls.minio, *ROOT_KEYS)
        cls.minio.client().create_bucket(Bucket="files")
        cls.minio.client().put_object(Bucket="files", Key="k", Body=b"abc")

    def refused(self, code, call, *arguments, **named):
        self.assertRaisesRegex(MinioAdminException, code, call, *arguments, **named)

    def user(self, name, policies=""):
        self.root.user_add(name, SECRET)
        self.root.policy_set(policies, user=name)
        return admin_of(self.minio, name)

    def rights(self, key, secret=SECRET):
        """Letters for read, write and list, or the error if it is not about permissions."""
        s3, letters = self.minio.client(key, secret), ""
        for letter, call, more in (("r", s3.get_object, {"Key": "k"}),
                                   ("w", s3.put_object, {"Key": "k", "Body": b"abc"}), ("l", s3.list_objects_v2, {})):
            try:
                call(Bucket="files", **more)
                letters += letter
            except ClientError as error:
                if error.response["Error"]["Code"] != "AccessDenied":
                    return error.response["Error"]["Code"]
        return letters

    def send(self, method, call, body=None):
        request = AWSRequest(method, f"{self.minio.endpoint}/minio/admin/{call}", data=body)
        S3SigV4Auth(Credentials(*ROOT_KEYS), "s3", "us-east-1").add_auth(request)
        try:
            answer = urllib.request.urlopen(
                urllib.request.Request(request.url, body, dict(request.headers), method=method), timeout=60)
        except urllib.error.HTTPError as error:
            answer = error
        answer.release_conn = answer.close  # for crypto.decrypt
        return self.enterContext(answer)

    def test_calls_may_be_signed_without_a_region(self):
        def get(path):
            request = AWSRequest("GET", self.minio.endpoint + path)
            S3SigV4Auth(Credentials(*ROOT_KEYS), "s3", "").add_auth(request)
            with urllib.request.urlopen(urllib.request.Request(request.url, headers=request.headers), timeout=60) as ok:
                return ok.status

        self.assertEqual(get("/minio/admin/v3/info"), 200)
        self.assertEqual(get("/files"), 200)

    def test_users(self):
        self.user("app", "readwrite")
        self.root.user_add("app", "another-secret")
        self.assertEqual((self.rights("app"), self.rights("app", "another-secret")), ("SignatureDoesNotMatch", "rwl"))
        self.root.user_disable("app")
        self.assertEqual(self.rights("app", "another-secret"), "InvalidAccessKeyId")
        listed = json.loads(self.root.user_list())["app"]
        self.assertEqual((listed["status"], listed["policyName"]), ("disabled", "readwrite"))
        self.root.user_enable("app")
        self.assertEqual(self.rights("app", "another-secret"), "rwl")
        self.root.user_remove("app")
        self.refused("XMinioAdminNoSuchUser", self.root.user_info, "app")
        self.refused("XMinioAdminInvalidSecretKey", self.root.user_add, "app", "short")
        self.refused("XMinioInvalidIAMCredentials", self.root.user_add, ROOT_KEYS[0], SECRET)

    def test_built_in_policies(self):
        self.user("builtin")
        for names, rights in (("readonly", "r"), ("writeonly", "w"), ("readonly,writeonly", "rw"), ("diagnostics", ""),
                              ("consoleAdmin", "rwl"), ("", "")):
            self.root.policy_set(names, user="builtin")
            self.assertEqual(self.rights("builtin"), rights, names)

    def test_own_policies(self):
        self.user("reader")
        self.root.policy_add("own", policy=READER)
        self.assertEqual(json.loads(self.root.attach_policy(["own"], user="reader"))["policiesAttached"], ["own"])
        self.refused("AlreadyApplied", self.root.attach_policy, ["own"], user="reader")
        self.refused("NoSuchPolicy", self.root.policy_set, "readwrite,absent", user="reader")
        self.assertEqual(self.rights("reader"), "r")
        self.root.policy_add("own", policy=policy("s3:*", Resource="arn:aws:s3:::files/*", Sid="all of it",
                                                  Principal={"AWS": ["*"]}))
        self.assertEqual(self.rights("reader"), "rwl")
        self.assertEqual(json.loads(self.root.policy_info("own"))["Statement"][0]["Action"], ["s3:*"])
        self.assertLess({"own", "readwrite"}, set(json.loads(self.root.policy_list())))
        self.refused("PolicyInUse", self.root.policy_remove, "own")
        self.root.detach_policy(["own"], user="reader")
        self.assertEqual(self.rights("reader"), "")
        self.root.policy_remove("own")
        self.refused("NoSuchPolicy", self.root.policy_info, "own")
        for bad in (policy("s3:*"), [], {"Statement": [1, {"Action": {"a": 1}, "Sid": 2, "Resource": None}]}):
            self.refused("MalformedIAMPolicy", self.root.policy_add, "bad", policy=bad)

    def test_groups(self):
        self.user("member")
        self.root.group_add("Team", ["member"])
        self.root.attach_policy(["readonly"], group="Team")
        self.assertEqual(self.rights("member"), "r")
        self.assertIn("Team", json.loads(self.root.group_list()))
        self.assertEqual(json.loads(self.root.group_info("Team"))["members"], ["member"])
        self.assertEqual(json.loads(self.root.user_info("member"))["memberOf"], ["Team"])
        entities = json.loads(self.root.get_policy_entities(["member"], ["Team"], ["readonly"]))
        self.assertEqual(entities["groupMappings"], [{"group": "Team", "policies": ["readonly"]}])
        self.assertEqual(entities["userMappings"][0]["memberOfMappings"], entities["groupMappings"])
        self.assertEqual(entities["policyMappings"][0]["groups"], ["Team"])
        self.refused("GroupNotEmpty", self.root.group_remove, "Team")
        self.root.group_remove("Team", ["member"])
        self.assertEqual(self.rights("member"), "")
        self.root.group_remove("Team")
        self.refused("NoSuchGroup", self.root.group_info, "Team")

    def test_service_accounts_follow_their_user(self):
        parent = self.user("parent", "readonly")
        made = json.loads(parent.add_service_account(name="job"))["credentials"]
        keys = made["accessKey"], made["secretKey"]
        self.assertEqual(self.rights(*keys), "r")
        listed = json.loads(parent.list_service_account("parent"))["accounts"]
        self.assertEqual([one["accessKey"] for one in listed], [keys[0]])
        self.refused("AccessDenied", admin_of(self.minio, *keys).user_add, "parent", "another-secret")
        self.root.user_disable("parent")
        self.assertEqual(self.rights(*keys), "")
        self.root.user_remove("parent")
        self.assertEqual(self.rights(*keys), "InvalidAccessKeyId")

    def test_service_accounts_of_the_root(self):
        self.root.add_service_account(access_key="job", secret_key=SECRET)
        self.assertEqual(self.rights("job"), "rwl")
        self.root.update_service_account(access_key="job", policy=READER)
        self.assertEqual(self.rights("job"), "r")
        self.refused("AccessDenied", admin_of(self.minio, "job").add_service_account)
        self.assertFalse(json.loads(self.root.get_service_account("job"))["impliedPolicy"])
        keys = json.loads(crypto.decrypt(self.send("GET", "v3/list-access-keys-bulk?all=true&listType=all"),
                                         ROOT_KEYS[1]))
        self.assertNotIn("job", keys)
        self.assertEqual([one["accessKey"] for one in keys[ROOT_KEYS[0]]["serviceAccounts"]], ["job"])
        self.root.update_service_account(access_key="job", status="off")
        self.assertEqual(self.rights("job"), "InvalidAccessKeyId")
        self.root.delete_service_account("job")
        self.refused("404", self.root.get_service_account, "job")

    def test_users_need_admin_actions(self):
        plain = self.user("plain", "readwrite")
        plain.user_info("plain")
        plain.user_add("plain", SECRET)
        self.refused("AccessDenied", plain.info)
        self.refused("AccessDenied", plain.user_add, "other", SECRET)
        self.refused("AccessDenied", plain.user_info, "other")
        self.refused("AccessDenied", plain.policy_set, "consoleAdmin", user="plain")
        self.refused("SignatureDoesNotMatch", admin_of(self.minio, ROOT_KEYS[0]).user_list)
        self.root.policy_add("groups", policy=policy("admin:ListGroups"))
        self.root.policy_add("hidden", policy=policy("admin:GetUser", "Deny"))
        self.root.policy_set("groups,hidden", user="plain")
        plain.group_list()
        self.refused("AccessDenied", plain.user_info, "plain")

    def test_sessions_and_administrators_gain_no_rights(self):
        self.refused("AccessDenied", self.user("boss", "consoleAdmin").list_service_account, ROOT_KEYS[0])
        for keys in (("boss", SECRET), ROOT_KEYS):
            made = self.minio.client(*keys, service="sts").assume_role(
                RoleArn="arn:aws:iam::000000000000:role/any", RoleSessionName="test", Policy=json.dumps(READER))
            session = (made["Credentials"][name] for name in ("AccessKeyId", "SecretAccessKey", "SessionToken"))
            self.refused("AccessDenied", admin_of(self.minio, *session).add_service_account)

    def test_limits_on_iam_hold(self):
        power = self.user("power")
        everything = {"Effect": "Allow", "Action": "*", "Resource": "*"}

        def grant(*statements):
            self.root.policy_add("power", policy={"Version": "2012-10-17", "Statement": statements})
            self.root.policy_set("power", user="power")

        grant(everything, {"Effect": "Deny", "Action": "*", "Resource": "arn:aws:s3:::private"})
        power.policy_set("power", user="power")
        grant(everything, {"Effect": "Deny", "Action": "iam:Attach*", "Resource": "arn:aws:iam::*:user/power"})
        power.group_list()
        self.refused("AccessDenied", power.policy_set, "consoleAdmin", user="power")
        for denied in ({"Action": "*", "Resource": "arn:aws:iam::*:*"},
                       {"Action": ["iam:*", "admin:*"], "Resource": "arn:aws:iam::*:user/*"},
                       {"Action": "*", "NotResource": "arn:aws:s3:::*"}):
            grant(everything, {"Effect": "Deny", **denied})
            self.refused("AccessDenied", power.user_add, "helper", SECRET)
        grant({"Effect": "Allow", "NotAction": "iam:*", "Resource": "*"})
        power.info()
        self.refused("AccessDenied", power.group_list)
        self.refused("AccessDenied", power.add_service_account)

    def test_what_iam_lacks_is_refused(self):
        self.root.group_add("always", [])
        self.refused("NotImplemented", self.root.group_disable, "always")
        self.refused("is taken", self.root.group_add, "Always", [])
        heal = self.send("POST", "v3/heal/")
        self.assertEqual(heal.status, 501)
        self.assertIn(b"strata scrub start", heal.read())

    def test_info(self):
        info = json.loads(self.root.info())
        self.assertEqual((info["mode"], info["buckets"], info["objects"], info["usage"]),
                         ("online", {"count": 1}, {"count": 1}, {"size": 3}))
        self.assertEqual({drive["state"] for drive in info["servers"][0]["drives"]}, {"ok"})
        self.assertEqual(self.send("GET", "v4/info").status, 200)

    def test_encrypted_requests(self):
        plain = json.dumps({"secretKey": SECRET, "status": "enabled"}).encode()
        long, fips = crypto.encrypt(plain.ljust(2 * 16384), ROOT_KEYS[1]), encrypt_like_go(2, plain)
        for body in (long, encrypt_like_go(1, plain), fips):
            self.assertEqual(self.send("PUT", "v3/add-user?accessKey=sealed", body).status, 200)
        for body in (b"x", plain, fips[:41], fips[:-1], long[:41 + 16400]):
            self.assertEqual(self.send("PUT", "v3/add-user?accessKey=sealed", body).status, 400)

    def test_a_response_of_several_fragments(self):
        large = policy("s3:GetObject", Resource=[f"arn:aws:s3:::files/{n:0200}" for n in range(80)])
        self.root.add_service_account(access_key="large", secret_key=SECRET, policy=large)
        self.addCleanup(self.root.delete_service_account, "large")
        self.assertEqual(json.loads(json.loads(self.root.get_service_account("large"))["policy"]), large)

    def test_a_plain_server_serves_each_root_its_own_account(self):
        server = self.enterContext(StrataServer(arguments=["--region", "eu-west-1"]))
        server.run_verb("account", "create", "tenant", "--access-key", "tenant", "--secret-key", SECRET)
        server.run_verb("user", "create", "boss", "--access-key", "boss", "--secret-key", SECRET,
                        "--policy", "consoleAdmin")
        root, tenant = admin_of(server, ACCESS_KEY, SECRET_KEY), admin_of(server, "tenant")
        self.refused("AccessDenied", admin_of(server, "boss").group_list)
        self.refused("AccessDenied", tenant.info)
        self.refused("NoSuchUser", tenant.user_remove, "boss")
        root.add_service_account(access_key="job", secret_key=SECRET)
        self.refused("404", tenant.delete_service_account, "job")
        root.detach_policy(["consoleAdmin"], user="boss")
        self.assertNotIn("policyName", json.loads(root.user_info("boss")))
        root.policy_set("AmazonS3ReadOnlyAccess,writeonly", user="boss")
        server.stop()
        server.start()
        self.assertEqual(json.loads(admin_of(server, "job").user_info("boss"))["policyName"],
                         "AmazonS3ReadOnlyAccess,writeonly")


if __name__ == "__main__":
    unittest.main()
