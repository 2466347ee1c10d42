"""A session ends with the key that opened it, and the owner can revoke sessions."""

import contextlib
import http.client
import json
import unittest
import urllib.parse
import uuid

import boto3
from botocore.auth import S3SigV4Auth, SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from minio import MinioAdmin
from minio.credentials import StaticProvider
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer

OWNER = (ACCESS_KEY, SECRET_KEY)
SECRET = "secret-0123"
ROLE = "arn:aws:iam::000000000001:role/"
EVERYTHING = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": ["*"], "Resource": ["*"]}]}
READER = {"Version": "2012-10-17",
          "Statement": [{"Effect": "Allow", "Action": ["s3:GetObject"], "Resource": ["arn:aws:s3:::files/*"]}]}


def send(url, method, headers, body=b""):
    """The status, headers and body."""
    parts = urllib.parse.urlsplit(url)
    with contextlib.closing(http.client.HTTPConnection(parts.netloc, timeout=60)) as connection:
        connection.request(method, f"{parts.path}?{parts.query}".rstrip("?"), body, headers)
        response = connection.getresponse()
        return response.status, response.headers, response.read().decode()


def element(text, name):
    return text.partition(f"<{name}>")[2].partition("<")[0]


class Sessions:
    """Opens and tries sessions. One is a tuple of key, secret and token, or the cookie of the console."""

    def __init__(self, server):
        self.server = server

    def iam(self):
        return boto3.client("iam", "us-east-1", endpoint_url=self.server.endpoint, aws_access_key_id=ACCESS_KEY,
                            aws_secret_access_key=SECRET_KEY)

    def admin(self):
        return MinioAdmin(endpoint=self.server.s3_address, secure=False, credentials=StaticProvider(*OWNER))

    def make_role(self, name):
        iam = self.iam()
        iam.create_role(RoleName=name, MaxSessionDuration=7200, AssumeRolePolicyDocument=json.dumps(
            {"Statement": {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": "*"}}}))
        iam.put_role_policy(RoleName=name, PolicyName="all", PolicyDocument=json.dumps(EVERYTHING))

    def make_user(self, policy="AdministratorAccess"):
        name = "user-" + uuid.uuid4().hex[:12]  # boto3 wants keys of 16 characters
        self.server.run_verb("user", "create", name, "--access-key", name, "--secret-key", SECRET, "--policy", policy)
        return name, SECRET

    def sts(self, keys, action, **more):
        body = urllib.parse.urlencode({"Action": action, "Version": "2011-06-15", **more})
        request = AWSRequest("POST", self.server.endpoint + "/", data=body,
                             headers={"Content-Type": "application/x-www-form-urlencoded"})
        SigV4Auth(Credentials(*keys), "sts", "us-east-1").add_auth(request)
        status, _, text = send(request.url, "POST", dict(request.headers), body)
        return status, text

    def open(self, keys, action="GetSessionToken", **more):
        status, text = self.sts(keys, action, **more)
        assert status == 200, text
        return tuple(element(text, name) for name in ("AccessKeyId", "SecretAccessKey", "SessionToken"))

    def assume(self, keys, role="first", **more):
        return self.open(keys, "AssumeRole", RoleArn=ROLE + role, RoleSessionName="test", **more)

    def sign_in(self, keys):
        body = json.dumps(dict(zip(("access_key", "secret", "session_token"), keys)))
        status, headers, text = send(self.server.admin + "/console/session", "POST", {"X-Strata-Console": "1"}, body)
        assert status == 200, text
        return headers["set-cookie"].partition(";")[0]

    def of_every_kind(self, keys):
        made = {"token": self.open(keys), "federated": self.open(keys, "GetFederationToken", Name="guest"),
                "own rights": self.assume(keys, "absent"), "role": self.assume(keys), "console": self.sign_in(keys)}
        made["chained"] = self.assume(made["token"], "second")
        made["chained twice"] = self.assume(made["chained"])
        made["console of a session"] = self.sign_in(made["chained twice"])
        assert self.working(made) == set(made)
        return made

    def works(self, session):
        if isinstance(session, str):
            headers = {"X-Strata-Console": "1", "Cookie": session}
            status = send(self.server.admin + "/console/session", "GET", headers)[0]
            call = send(self.server.admin + "/console/presign", "POST", headers, "{}")[0]
            assert (status == 200) == (call == 400), (status, call)  # a call gets as far as its empty body
        else:
            status = self.sts(session, "GetCallerIdentity")[0]
        assert status in (200, 401, 403), status
        return status == 200

    def working(self, sessions):
        return {kind for kind, session in sessions.items() if self.works(session)}

    def revoke(self, *words):
        return json.loads(self.server.run_verb("session", "revoke", *words, "--json").stdout)["temporary_keys"]

    def revoke_tokens(self, keys, **query):
        """The status of MinIO's call, which its Python client lacks."""
        url = f"{self.server.endpoint}/minio/admin/v3/revoke-tokens/builtin?{urllib.parse.urlencode(query)}"
        request = AWSRequest("POST", url)
        S3SigV4Auth(Credentials(*keys), "s3", "us-east-1").add_auth(request)
        return send(url, "POST", dict(request.headers))[0]


def started(enter):
    sessions = Sessions(enter(StrataServer(arguments=["--like", "minio", "--testing", "--replicas", "1"])))
    sessions.make_role("first")
    sessions.make_role("second")
    return sessions


class Running(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sessions = started(cls.enterClassContext)
        cls.server, cls.iam, cls.admin = cls.sessions.server, cls.sessions.iam(), cls.sessions.admin()

    @contextlib.contextmanager
    def ends(self, *ending, sparing=OWNER):
        """The body must end all sessions of the keys in `ending`, and none of the spared key's."""
        gone = [self.sessions.of_every_kind(keys) for keys in ending]
        kept = self.sessions.of_every_kind(sparing) if sparing else {}
        yield
        self.assertEqual([self.sessions.working(one) for one in gone], [set()] * len(gone))
        self.assertEqual(self.sessions.working(kept), set(kept))

    def further_key(self, **user):
        key = self.iam.create_access_key(**user)["AccessKey"]
        return key["AccessKeyId"], key["SecretAccessKey"]

    def service_account(self, **more):
        name = "job-" + uuid.uuid4().hex[:8]
        self.admin.add_service_account(access_key=name, secret_key=SECRET, **more)
        return name, SECRET

    def test_a_deleted_key(self):
        user = self.sessions.make_user()
        with self.ends(user, sparing=self.further_key(UserName=user[0])):
            self.iam.delete_access_key(UserName=user[0], AccessKeyId=user[0])

    def test_a_disabled_key_even_if_it_is_enabled_again(self):
        user = self.sessions.make_user()
        with self.ends(user):
            for status in ("Inactive", "Active"):
                self.iam.update_access_key(UserName=user[0], AccessKeyId=user[0], Status=status)
        self.sessions.of_every_kind(user)

    def test_a_changed_secret_even_if_it_is_changed_back(self):
        user = self.sessions.make_user()
        with self.ends(user):
            self.admin.user_add(user[0], "another-secret")
            self.admin.user_add(*user)

    def test_a_removed_user_even_if_it_is_made_again(self):
        user = self.sessions.make_user()
        with self.ends(user):
            self.server.run_verb("user", "delete", user[0])
            self.admin.user_add(*user)

    def test_a_disabled_user_with_its_other_keys(self):
        user = self.sessions.make_user()
        with self.ends(user, self.further_key(UserName=user[0])):
            self.admin.user_disable(user[0])

    def test_a_deleted_account_with_the_roles_that_it_assumed_elsewhere(self):
        self.server.run_verb("account", "create", "team", "--access-key", "team", "--secret-key", SECRET)
        with self.ends(("team", SECRET)):
            self.server.run_verb("account", "delete", "team")

    def test_a_service_account_of_the_root_that_is_narrowed_or_deleted(self):
        job = self.service_account()
        with self.ends(job):
            self.admin.update_service_account(access_key=job[0], policy=READER)
        job = self.service_account()
        with self.ends(job):
            self.admin.delete_service_account(job[0])

    def test_other_changes_of_a_user_end_nothing(self):
        user = self.sessions.make_user()
        with self.ends(sparing=user):
            self.admin.user_add(*user)
            self.iam.delete_access_key(UserName=user[0], AccessKeyId=self.further_key(UserName=user[0])[0])
            self.iam.update_user(UserName=user[0], NewUserName=user[0] + "-renamed")

    def test_a_chained_session_ends_with_the_role_before_it(self):
        self.sessions.make_role("passing")
        chained = self.sessions.assume(self.sessions.assume(OWNER, "passing"))
        self.iam.delete_role_policy(RoleName="passing", PolicyName="all")
        self.iam.delete_role(RoleName="passing")
        self.assertFalse(self.sessions.works(chained))

    def test_a_chained_session_expires_with_the_one_before_it(self):
        first = self.sessions.assume(OWNER, DurationSeconds=900)
        sessions = {"chained": self.sessions.assume(first, "second", DurationSeconds=7200),
                    "console": self.sessions.sign_in(first), "direct": self.sessions.assume(OWNER)}
        self.server.run_verb("clock", "advance", "16m")
        self.assertEqual(self.sessions.working(sessions), {"direct"})

    def test_revoking_by_user(self):
        user = self.sessions.make_user()
        with self.ends(user, self.further_key(UserName=user[0])):
            self.assertEqual(self.sessions.revoke("--user", user[0]), 12)
        self.sessions.of_every_kind(user)
        with self.ends(OWNER, self.service_account(), self.service_account(policy=EVERYTHING), sparing=user):
            self.sessions.revoke("--user", "root")
        self.server.run_verb("account", "create", "other", "--access-key", "other", "--secret-key", SECRET)
        with self.ends(("other", SECRET)):
            self.sessions.revoke("--user", "root", "--account", "other")

    def test_revoking_by_key(self):
        job = self.service_account()
        with self.ends(job):
            self.sessions.revoke("--access-key", job[0])
        with self.ends(OWNER, sparing=job):
            self.sessions.revoke("--access-key", ACCESS_KEY)

    def test_revoking_one_session_or_a_role(self):
        made = self.sessions.of_every_kind(OWNER)
        self.assertEqual(self.sessions.revoke("--access-key", made["token"][0]), 3)
        self.assertEqual(self.sessions.working(made), {"federated", "own rights", "role", "console"})
        made = self.sessions.of_every_kind(OWNER)
        self.sessions.revoke("--role", "second")
        self.assertEqual(self.sessions.working(made), {"token", "federated", "own rights", "role", "console"})

    def test_revoking_all(self):
        with self.ends(OWNER, self.sessions.make_user(), sparing=None):
            self.sessions.revoke("--all")
        self.assertEqual(self.sessions.revoke("--all"), 0)

    def test_a_mistaken_command_revokes_nothing(self):
        with self.ends():
            for words, message in (((), "say whose"), (("--all", "--user", "root"), "--all"),
                                   (("--all", "--account", "team"), "--account requires"),
                                   (("--user", "nobody"), "no user nobody"), (("--role", "none"), "no role none"),
                                   (("--access-key", "none"), "no access key none")):
                run = self.server.run_verb("session", "revoke", *words, check=False)
                self.assertNotEqual(run.returncode, 0, words)
                self.assertIn(message, run.stderr)

    def test_minio_revokes_all_of_a_user(self):
        user = self.sessions.make_user()
        with self.ends(user):
            self.assertEqual(self.sessions.revoke_tokens(OWNER, user=user[0], fullRevoke="true"), 204)
        with self.ends(OWNER, self.service_account(policy=EVERYTHING), sparing=user):
            self.assertEqual(self.sessions.revoke_tokens(OWNER, user="", fullRevoke="true"), 204)

    def test_minio_lets_users_revoke_a_type_of_their_own(self):
        plain, other = self.sessions.make_user("readonly"), self.sessions.make_user()
        made = {(keys[0], kind): self.sessions.assume(keys, "absent", TokenRevokeType=kind)
                for keys in (plain, other) for kind in ("a", "b")}
        for status, query in ((403, {"user": other[0], "fullRevoke": "true"}),
                              (403, {"user": ACCESS_KEY, "fullRevoke": "true"}), (400, {"user": plain[0]}),
                              (400, {"fullRevoke": "true", "tokenRevokeType": "b"}), (204, {"tokenRevokeType": "a"})):
            self.assertEqual(self.sessions.revoke_tokens(plain, **query), status, query)
        self.assertEqual(set(made) - self.sessions.working(made), {(plain[0], "a")})


class Restarted(unittest.TestCase):
    def test_a_reset_revives_no_revoked_sign_in(self):
        sessions = started(self.enterContext)
        revoked = sessions.sign_in(OWNER)
        sessions.revoke("--all")
        later = sessions.sign_in(OWNER)
        sessions.server.run_verb("reset")
        self.assertEqual(sessions.working({"revoked": revoked, "later": later}), {"later"})

    def test_what_ended_stays_ended_and_a_new_secret_ends_the_owners(self):
        sessions = started(self.enterContext)
        kept, revoked = sessions.make_user(), sessions.make_user()
        made = [sessions.of_every_kind(keys) for keys in (kept, revoked, OWNER)]
        sessions.revoke("--user", revoked[0])
        # On local drives the console's sessions end with the server.
        stored = {kind for kind in made[0] if "console" not in kind}
        for secret, of_owner in ((SECRET_KEY, stored), ("another-secret-0123456789", set()), (SECRET_KEY, set())):
            sessions.server.kill()
            sessions.server.environment["STRATA_ROOT_PASSWORD"] = secret
            sessions.server.start()
            self.assertEqual([sessions.working(one) for one in made], [stored, set(), of_owner], secret)


if __name__ == "__main__":
    unittest.main(verbosity=2)
