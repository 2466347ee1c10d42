"""The calls of mc's set-up scripts: the webhook recipe, service accounts with limits, and the trace."""

import contextlib
import datetime
import json
import unittest

import boto3
from botocore.exceptions import ClientError
from minio import MinioAdmin
from minio.credentials import StaticProvider
from minio.error import MinioAdminException
from minio_wire import begin, send
from plain_http import OWNER, Keys
from strata_server import StrataServer
from webhook_receiver import Receiver

USER, SERVICE = Keys("app", "secret-0123"), Keys("service", "secret-4567")


def rule(*events):
    return ("<QueueConfiguration><Queue>arn:minio:sqs::one:webhook</Queue>"
            + "".join(f"<Event>s3:Object{name}</Event>" for name in events) + "</QueueConfiguration>")


class SetUp(unittest.TestCase):
    def setUp(self):
        self.hook = self.enterContext(Receiver())
        self.server = self.enterContext(StrataServer(arguments=[
            "--like", "minio", "--testing", "--buckets", "box", f"--webhook=fixed={self.hook.url}/hidden"]))

    def admin(self, keys=OWNER):
        return MinioAdmin(endpoint=self.server.s3_address, secure=False, credentials=StaticProvider(*keys))

    def add_user(self, policy):
        self.admin().user_add(*USER)
        self.admin().policy_set(policy, user=USER.name)

    def notify(self, *rules):
        return send(self.server, "PUT", "/box?notification=",
                    body=f"<NotificationConfiguration>{''.join(rules)}</NotificationConfiguration>".encode())

    def client(self, service, key, secret, token=None):
        return boto3.client(service, "us-east-1", endpoint_url=self.server.endpoint, aws_access_key_id=key,
                            aws_secret_access_key=secret, aws_session_token=token)

    def test_minios_clients_cannot_make_a_bucket_twice(self):
        self.assertIn(b"BucketAlreadyOwnedByYou", send(self.server, "PUT", "/box").body)
        for headers in {"x-minio-force-create": "true"}, {"user-agent": "other"}:
            self.assertEqual(send(self.server, "PUT", "/box", headers).status, 200)

    def test_the_webhook_recipe_survives_a_kill_but_no_reset(self):
        usual = rule("Created:*", "Removed:*", "Accessed:*")
        self.assertEqual(self.notify(usual).status, 400)
        self.admin().config_set("notify_webhook:one", {
            "endpoint": f'"{self.hook.url}/in?a=b"', "auth_token": "Basic hidden==", "queue_limit": "10"})
        self.admin().service_restart()
        self.assertIn("arn:minio:sqs::one:webhook", json.loads(self.admin().info())["sqsARN"])
        self.assertIn(b"filtering rule defined with overlapping prefixes", self.notify(usual, usual).body)
        self.assertEqual(self.notify(usual, rule("Created:Put")).status, 200)
        self.server.kill()
        self.server.start()
        for method, event in ("PUT", "Created:Put"), ("GET", "Accessed:Get"), ("DELETE", "Removed:Delete"):
            send(self.server, method, "/box/k")
            got = self.hook.next()
            self.assertEqual((got.path, got.headers["Authorization"], got.json()["EventName"]),
                             ("/in?a=b", "Basic hidden==", "s3:Object" + event))
        shown = self.admin().config_get("notify_webhook")
        self.assertIn(f"notify_webhook:one endpoint={self.hook.url}/in?a=b queue_limit=10 ", shown)
        self.assertNotIn("hidden", shown + self.server.log())
        self.assertEqual(send(self.server, "POST", "/_strata/v1/reset").status, 200)
        self.assertEqual(self.notify(usual).status, 400)

    def test_only_the_owner_sets_valid_webhooks(self):
        self.add_user("consoleAdmin")
        good = {"endpoint": self.hook.url}
        for words, keys, name, settings in (
                ("AccessDenied", USER, "notify_webhook:one", {}),
                ("not of the form", OWNER, "notify_webhook:one", {"endpoint": self.hook.url.replace("http", "ftp")}),
                ("printable", OWNER, "notify_webhook:one", {"auth_token": "a\rb"}),
                ("ID of letters", OWNER, "notify_webhook:a/b", {}),
                ("NotImplemented.*client_key", OWNER, "notify_webhook:one", {"client_key": "key.pem"}),
                ("change it there", OWNER, "notify_webhook:fixed", {}),
                ("NotImplemented.*notify_kafka", OWNER, "notify_kafka:one", {})):
            self.assertRaisesRegex(MinioAdminException, words, self.admin(keys).config_set, name, good | settings)
        for settings, status in (good, 200), ({"enable": "off"}, 400), ({"enable": "on"}, 200):
            self.admin().config_set("notify_webhook:one", settings)
            self.assertEqual(self.notify(rule("Created:*")).status, status)
        self.admin().config_reset("notify_webhook:one")
        self.assertEqual(self.notify(rule("Created:*")).status, 400)

    def test_a_service_account_has_what_both_policies_allow(self):
        self.add_user("readonly,writeonly")
        self.admin(USER).add_service_account(access_key=SERVICE.name, secret_key=SERVICE.secret, name="ci", policy={
            "Version": "2012-10-17",
            "Statement": [{"Effect": "Allow", "Action": ["s3:PutObject", "s3:DeleteObject"], "Resource": ["*"]}]})
        self.server.kill()
        self.server.start()
        self.assertEqual([send(self.server, method, "/box/k", keys=SERVICE).status
                          for method in ("PUT", "GET", "DELETE")], [200, 403, 403])
        self.assertEqual(json.loads(self.admin().get_service_account(SERVICE.name))["name"], "ci")
        self.assertRaisesRegex(ClientError, "AccessDenied", self.client("sts", *SERVICE).get_session_token)
        self.assertRaisesRegex(MinioAdminException, "AccessDenied", self.admin(SERVICE).add_service_account)

    def test_a_service_account_expires_with_its_sessions(self):
        self.add_user("readwrite")
        add = self.admin(USER).add_service_account
        self.assertRaisesRegex(MinioAdminException, "future", add, expiration="2020-01-01T00:00:00Z")
        now = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=5)))
        add(access_key=SERVICE.name, secret_key=SERVICE.secret,
            expiration=(now + datetime.timedelta(hours=1)).isoformat())
        session = self.client("sts", *SERVICE).get_session_token()["Credentials"]
        s3 = self.client("s3", session["AccessKeyId"], session["SecretAccessKey"], session["SessionToken"])
        s3.list_buckets()
        self.server.run_verb("clock", "advance", "2h")
        self.assertIn(b"InvalidAccessKeyId", send(self.server, "GET", "/", keys=SERVICE).body)
        self.assertRaisesRegex(ClientError, "ExpiredToken", s3.list_buckets)

    def test_trace_and_refusals(self):
        target = "/minio/admin/v3/trace?err=true&s3=true&threshold=1ns"
        with contextlib.closing(begin(self.server, "GET", target)) as connection:
            lines = connection.getresponse()
            send(self.server, "PUT", "/box/k")
            send(self.server, "GET", "/box/none")
            traced = json.loads(lines.readline())
        self.assertEqual((traced["funcname"], traced["path"], traced["http"]["response"]["statuscode"]),
                         ("s3.GetObject", "/box/none", 404))
        for path in "/minio/admin/v3/export-iam", "/minio/kms/v1/key/list":
            self.assertIn(path, json.loads(send(self.server, "GET", path).body)["Message"])


if __name__ == "__main__":
    unittest.main()
