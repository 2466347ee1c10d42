"""Buckets, users and policies for the tests of replication, access logs, inventories and Requester Pays."""

import json
import uuid

from emulated import Emulated

ACCOUNT = "000000000001"
ARN = "arn:aws:s3:::"
ON, OFF = {"Status": "Enabled"}, {"Status": "Disabled"}


def new_name():
    return "n" + uuid.uuid4().hex[:12]


def policy(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **one} for one in statements]})


def new_bucket(s3, versioned=False, **options):
    name = new_name()
    s3.create_bucket(Bucket=name, **options)
    if versioned:
        s3.put_bucket_versioning(Bucket=name, VersioningConfiguration=ON)
    return name


def contents(s3, bucket):
    return {one["Key"]: s3.get_object(Bucket=bucket, Key=one["Key"])["Body"].read()
            for one in s3.list_objects_v2(Bucket=bucket).get("Contents", [])}


def admit(s3, bucket, principal, action="s3:*", **more):
    s3.put_bucket_policy(Bucket=bucket, Policy=policy(
        {"Principal": principal, "Action": action, "Resource": [ARN + bucket, f"{ARN}{bucket}/*"], **more}))


def new_account(case):
    """Its number, and a client of its root user."""
    made = json.loads(case.server.run_verb("account", "create", new_name(), "--json").stdout)
    return made["id"], case.aws("s3", keys=(made["access_key"], made["secret"]))


class Deliveries(Emulated):
    def advance(self, time):
        self.control("POST", "clock", {"advance": time})

    def user(self, *statements):
        iam, name = self.aws("iam"), new_name()
        iam.create_user(UserName=name)
        iam.put_user_policy(UserName=name, PolicyName="all", PolicyDocument=policy(*statements))
        key = iam.create_access_key(UserName=name)["AccessKey"]
        return self.aws("s3", keys=(key["AccessKeyId"], key["SecretAccessKey"]))

    def start_again(self):
        self.server.start()
        type(self).s3 = self.aws("s3")
