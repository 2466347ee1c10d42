"""The policy and the expiry of a MinIO service account hold on every API."""
import datetime
import json
import unittest

import boto3
from botocore.exceptions import ClientError
from emulated import LISTENERS
from minio import MinioAdmin
from minio.credentials import StaticProvider
from minio.error import MinioAdminException
from plain_http import AMAZON, GOOGLE, OWNER, Keys, Line, Request, shared_key
from strata_server import StrataServer

CONSOLE = {"X-Strata-Console": "1"}


def allowing(action, resource="*", **more):
    return {"Version": "2012-10-17",
            "Statement": [{"Effect": "Allow", "Action": [action], "Resource": [resource], **more}]}


class Limits(unittest.TestCase):
    like, owner = "minio", OWNER

    def setUp(self):
        self.server = StrataServer(arguments=["--like", self.like, "--testing", "--buckets", "box,other", *LISTENERS])
        if self.owner != OWNER:
            del self.server.environment["STRATA_ROOT_USER"], self.server.environment["STRATA_ROOT_PASSWORD"]
        self.listeners = self.enterContext(self.server).status()["listeners"]
        self.admin = MinioAdmin(endpoint=self.server.s3_address, secure=False, credentials=StaticProvider(*self.owner))
        self.admin.user_add("app", "secret-0123")
        iam = self.aws("iam", self.owner)
        iam.put_user_policy(UserName="app", PolicyName="all", PolicyDocument=json.dumps(allowing("*")))
        made = iam.create_access_key(UserName="app")["AccessKey"]
        self.keys = Keys(made["AccessKeyId"], made["SecretAccessKey"])

    def send(self, listener, request, signer=None):
        with Line(self.listeners[listener]) as line:
            return line.send(signer.in_header(request, line.host, self.keys) if signer else request)

    def listed_by(self, bucket):
        container = Request("GET", f"/{self.keys.name}/{bucket}", {"restype": "container", "comp": "list"})
        answers = {"s3": self.send("s3", Request("GET", "/" + bucket), AMAZON),
                   "gcs": self.send("gcs", Request("GET", "/" + bucket), GOOGLE),
                   "azure": self.send("azure", shared_key(container, self.keys))}
        return [api for api, answer in answers.items() if answer.status == 200]

    def aws(self, service, keys):
        return boto3.client(service, "us-east-1", endpoint_url=self.server.endpoint, aws_access_key_id=keys.name,
                            aws_secret_access_key=keys.secret)

    def sign_in(self, **more):
        keys = json.dumps({"access_key": self.keys.name, "secret": self.keys.secret, **more}).encode()
        return self.send("admin", Request("POST", "/console/session", {}, CONSOLE, keys))

    def test_policy(self):
        self.aws("s3", self.owner).put_bucket_policy(Bucket="other", Policy=json.dumps(allowing(
            "s3:*", "arn:aws:s3:::other", Principal={"AWS": self.aws("sts", self.keys).get_caller_identity()["Arn"]})))
        self.admin.update_service_account(
            access_key=self.keys.name, policy=allowing("s3:ListBucket", "arn:aws:s3:::box"))
        self.assertEqual((self.listed_by("box"), self.listed_by("other")), (["s3", "gcs", "azure"], []))
        for service, call in ("iam", "create_access_key"), ("sts", "get_session_token"), ("sqs", "list_queues"):
            self.assertRaisesRegex(ClientError, "AccessDenied", getattr(self.aws(service, self.keys), call))

    def test_expiry(self):
        soon = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(minutes=20)
        self.admin.update_service_account(
            access_key=self.keys.name, secret_key=self.keys.secret, expiration=soon.isoformat())
        cookie = {"Cookie": self.sign_in().headers["set-cookie"].partition(";")[0]}
        session = Request("GET", "/console/session", {}, CONSOLE | cookie)
        self.assertEqual((self.listed_by("box"), self.send("admin", session).status), (["s3", "gcs", "azure"], 200))
        self.server.run_verb("clock", "advance", "21m")
        self.assertEqual(self.listed_by("box"), [])
        self.assertRaises(ClientError, self.aws("sts", self.keys).get_session_token)
        for answer in self.send("admin", session), self.sign_in(), self.sign_in(session_token="expired"):
            self.assertIn(answer.status, [400, 401, 403])

    def test_only_another_key_postpones_an_expiry(self):
        now = datetime.datetime.now(datetime.timezone.utc)
        sooner, soon, later = ((now + datetime.timedelta(hours=hours)).isoformat() for hours in (1, 2, 3))
        job = {"access_key": "job", "secret_key": "secret-0123"}
        self.admin.add_service_account(**job, expiration=soon)
        itself = MinioAdmin(endpoint=self.server.s3_address, secure=False, credentials=StaticProvider(**job))
        for expiration in later, "1970-01-01T00:00:00Z":
            with self.assertRaisesRegex(MinioAdminException, "its own expiry"):
                itself.update_service_account(**job, expiration=expiration)
        itself.update_service_account(**job, expiration=sooner)
        self.admin.update_service_account(**job, expiration=later)


class WhereAnyKeyIsTheOwners(Limits):
    like, owner = "localstack", Keys("test", "test")


if __name__ == "__main__":
    unittest.main()
