"""What only the owner may do, tried by every kind of caller. access_table_test.py has buckets and objects."""

import contextlib
import json
import unittest

import boto3
from botocore.auth import S3SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.config import Config
from botocore.credentials import Credentials
from botocore.exceptions import ClientError
from plain_http import GOOGLE, OWNER, Keys, Line, Request, shared_key
from s3_wire import Wire
from strata_server import StrataServer

OWNERS = {"owner", "session", "assumed own rights"}
# Under another name than a local one, a request has to be signed also with --testing.
HOST = "s3.example.org"
TEST_ROUTES = [
    *(("s3", "GET", "/_strata/v1/" + route, None) for route in ("faults", "profiles", "requests", "cost", "clock")),
    ("s3", "POST", "/_strata/v1/faults", {"effect": "error", "bucket": "unused"}),
    ("s3", "DELETE", "/_strata/v1/faults", None),
    ("s3", "POST", "/_strata/v1/clock", {"advance": 1}),
    ("s3", "GET", "/_localstack/chaos/faults", None),
    ("s3", "POST", "/_localstack/chaos/faults", []),
    ("gcs", "GET", "/retry_tests", None),
    ("gcs", "POST", "/retry_test", {"instructions": {"storage.hmacKey.list": ["return-503"]}}),
]
RESETS = [
    *(("s3", "POST", path, None) for path in (
        "/_strata/v1/reset", "/moto-api/reset", "/_localstack/state/reset", "/_localstack/state/s3/reset",
        "/_floci/state/reset", "/_ministack/reset")),
    ("gcs", "POST", "/_internal/delete_all", None), ("gcs", "POST", "/_internal/reseed", None)]


def policy(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": list(statements)})


ONE_BUCKET = policy({"Effect": "Allow", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::public/*"})
ALL_BUT_ONE = policy({"Effect": "Allow", "Action": "*", "Resource": "*"},
                     {"Effect": "Deny", "Action": "s3:*", "Resource": "arn:aws:s3:::private/*"})


def keys_of(made):
    return Credentials(made["AccessKeyId"], made["SecretAccessKey"], made.get("SessionToken"))


def succeeds(call, **arguments):
    try:
        call(**arguments)
    except ClientError as error:
        assert error.response["ResponseMetadata"]["HTTPStatusCode"] in (400, 403), error
        return False
    return True


class WithServer(unittest.TestCase):
    def serve(self, *arguments, owner=OWNER, gce="off"):
        self.server = StrataServer(arguments=["--gcs", "127.0.0.1:0", "--azure", "127.0.0.1:0", "--gce", gce,
                                              "--replicas", "1", "--durability", "relaxed", *arguments])
        if owner != OWNER:
            del self.server.environment["STRATA_ROOT_USER"], self.server.environment["STRATA_ROOT_PASSWORD"]
        self.addCleanup(self.server.__exit__)
        self.server.start()
        self.listeners = self.server.status()["listeners"]
        self.callers = {"owner": Credentials(*owner)}

    def client(self, service, caller="owner"):
        keys = self.callers[caller]
        return boto3.client(service, endpoint_url=self.server.endpoint, region_name="us-east-1",
                            aws_access_key_id=keys.access_key, aws_secret_access_key=keys.secret_key,
                            aws_session_token=keys.token, config=Config(retries={"total_max_attempts": 1}))

    def send(self, listener, request, host=None):
        with Line(self.listeners[listener], host) as line:
            return line.send(request)

    def console(self, caller):
        """The fields of that caller's requests, once signed in."""
        keys = self.callers[caller]
        wish = {"access_key": keys.access_key, "secret": keys.secret_key, "session_token": keys.token or ""}
        fields = {"X-Strata-Console": "1", "Sec-Fetch-Site": "same-origin"}
        answer = self.send("admin", Request("POST", "/console/session", {}, fields, json.dumps(wish).encode()))
        self.assertEqual(answer.status, 200, answer.body)
        return {**fields, "Cookie": answer.headers["set-cookie"].partition(";")[0]}

    def administers(self, fields):
        return json.loads(self.send("admin", Request("GET", "/console/session", {}, fields)).body)["administrator"]


class OwnerTable(WithServer):
    def setUp(self):
        self.serve("--testing", "--like", "minio")
        iam, sts = self.client("iam"), self.client("sts")
        iam.create_user(UserName="admin")
        iam.attach_user_policy(UserName="admin", PolicyArn="arn:aws:iam::aws:policy/AdministratorAccess")
        role = iam.create_role(RoleName="admin", AssumeRolePolicyDocument=policy(
            {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": "*"}}))["Role"]["Arn"]
        iam.put_role_policy(RoleName="admin", PolicyName="all", PolicyDocument=ALL_BUT_ONE)
        other = json.loads(self.server.run_verb("account", "create", "other", "--json").stdout)
        own = {"RoleArn": "arn:aws:iam::000000000001:role/none", "RoleSessionName": "guest"}
        sessions = {
            "session": sts.get_session_token(),
            "assumed own rights": sts.assume_role(**own),
            "assumed for one bucket": sts.assume_role(**own, Policy=ONE_BUCKET),
            "assumed for all but one": sts.assume_role(**own, Policy=ALL_BUT_ONE),
            "federated": sts.get_federation_token(Name="guest"),
            "federated for one bucket": sts.get_federation_token(Name="guest", Policy=ONE_BUCKET),
            "federated for all but one": sts.get_federation_token(Name="guest", Policy=ALL_BUT_ONE),
            "role": sts.assume_role(RoleArn=role, RoleSessionName="guest")}
        self.callers.update({name: keys_of(made["Credentials"]) for name, made in sessions.items()})
        self.callers["administrator"] = keys_of(iam.create_access_key(UserName="admin")["AccessKey"])
        self.callers["other account"] = Credentials(other["access_key"], other["secret"])

    def passes(self, caller, listener, method, path, body):
        request = AWSRequest(method, f"http://{HOST}{path}", data=b"" if body is None else json.dumps(body).encode())
        S3SigV4Auth(self.callers[caller], "s3", "us-east-1").add_auth(request)
        answer = self.send(listener, Request(method, path, {}, dict(request.headers), request.data), HOST)
        self.assertIn(answer.status, (200, 201, 204, 403), answer.body)
        return answer.status != 403

    def who(self, attempt):
        return {caller for caller in self.callers if attempt(caller)}

    def test_the_routes_for_tests(self):
        for route in TEST_ROUTES:
            with self.subTest(route):
                self.assertEqual(self.who(lambda caller: self.passes(caller, *route)), OWNERS)

    def test_resets(self):
        for route in RESETS:
            self.assertEqual([one for one in self.callers if one not in OWNERS and self.passes(one, *route)], [], route)
        self.assertTrue(self.passes("session", *RESETS[0]))

    def test_naming_an_address_that_the_server_calls(self):
        topic = self.client("sns").create_topic(Name="news")["TopicArn"]
        self.assertEqual(self.who(lambda caller: succeeds(
            self.client("sns", caller).subscribe, TopicArn=topic, Protocol="http",
            Endpoint=self.server.admin + "/none")), OWNERS)

    def test_making_a_key_of_the_root(self):
        def makes_one(caller):
            made = succeeds(self.client("iam", caller).create_access_key)
            keys = owners.list_access_keys()["AccessKeyMetadata"]
            fresh = {key["AccessKeyId"] for key in keys} - {OWNER.name}
            for key in fresh:
                owners.delete_access_key(AccessKeyId=key)
            return made and bool(fresh)
        owners = self.client("iam")
        self.assertEqual(self.who(makes_one), OWNERS)

    def test_a_denial_holds_for_every_spelling_of_a_name(self):
        owners, admins = self.client("iam"), self.client("iam", "administrator")
        owners.create_user(UserName="guarded")
        owners.put_user_policy(UserName="admin", PolicyName="not-these", PolicyDocument=policy({
            "Effect": "Deny", "Action": "iam:*",
            "Resource": ["arn:aws:iam::*:user/guarded", "arn:aws:iam::*:role/admin"]}))
        self.assertTrue(succeeds(admins.get_user, UserName="ADMIN"))
        self.assertFalse(succeeds(admins.create_access_key, UserName="GUARDED"))
        self.assertFalse(succeeds(admins.get_role, RoleName="Admin"))

    def test_mending_a_policy_that_denies_everybody(self):
        self.client("s3").create_bucket(Bucket="locked")
        denial = policy({"Effect": "Deny", "Action": "s3:*", "Principal": "*", "Resource": "arn:aws:s3:::locked"})
        self.client("s3").put_bucket_policy(Bucket="locked", Policy=denial)
        self.assertEqual(self.who(lambda caller: succeeds(
            self.client("s3", caller).put_bucket_policy, Bucket="locked", Policy=denial)), OWNERS)

    def test_reaching_a_bucket_from_outside_its_ip_filter(self):
        self.client("s3").create_bucket(Bucket="filtered")
        only = {"ipFilter": {"mode": "Enabled", "publicNetworkSource": {"allowedIpCidrRanges": ["192.0.2.0/24"]}}}
        change = Request("PATCH", "/storage/v1/b/filtered", body=json.dumps(only).encode())
        self.assertEqual(self.send("gcs", GOOGLE.in_header(change, self.listeners["gcs"], OWNER)).status, 200)
        self.assertEqual(self.who(lambda caller: succeeds(
            self.client("s3", caller).get_bucket_versioning, Bucket="filtered")), OWNERS)
        with contextlib.closing(Wire(self.server.s3_address, OWNER.name, OWNER.secret)) as wire:
            tags = wire.request("GET", "/v20180820/tags/arn:aws:s3:::filtered", headers={"x-amz-account-id": ""})
        self.assertEqual(tags.status, 200)

    def test_setting_the_cors_rules_of_other_accounts_on_azure(self):
        self.client("s3", "other account").create_bucket(Bucket="theirs")
        self.client("s3").create_bucket(Bucket="ours")
        for caller, status in (("other account", 403), ("administrator", 202), ("owner", 202)):
            keys = Keys(self.callers[caller].access_key, self.callers[caller].secret_key)
            rules = ("<StorageServiceProperties><Cors><CorsRule><AllowedOrigins>*</AllowedOrigins><AllowedMethods>GET"
                     "</AllowedMethods><AllowedHeaders/><ExposedHeaders/><MaxAgeInSeconds>1</MaxAgeInSeconds>"
                     "</CorsRule></Cors></StorageServiceProperties>")
            request = Request("PUT", f"/{keys.name}/", {"restype": "service", "comp": "properties"}, {}, rules.encode())
            self.assertEqual(self.send("azure", shared_key(request, keys)).status, status, caller)

    def test_the_console_goes_by_policies_and_ends_with_the_session(self):
        signed_in = {caller: self.console(caller) for caller in self.callers}
        self.assertEqual(self.who(lambda caller: self.administers(signed_in[caller])), OWNERS | {
            "administrator", "role", "assumed for all but one", "federated for all but one"})
        self.server.run_verb("clock", "advance", "61m")
        answer = self.send("admin", Request("GET", "/console/session", {}, signed_in["session"]))
        self.assertFalse(json.loads(answer.body).get("administrator"))


class AnyKey(WithServer):
    def test_a_narrowed_session_is_no_administrator_where_unknown_keys_are_the_owner(self):
        self.serve("--like", "localstack", owner=Keys("test", "test"))
        made = self.client("sts").get_federation_token(Name="guest", Policy=ONE_BUCKET)
        self.callers["guest"] = keys_of(made["Credentials"])
        self.assertEqual([self.administers(self.console(caller)) for caller in ("owner", "guest")], [True, False])


if __name__ == "__main__":
    unittest.main(verbosity=2)
