"""KMS's DescribeKey for the server's master keys."""

import unittest

from botocore import UNSIGNED
from botocore.exceptions import ClientError
from emulated import Emulated
from queues_test import allow
from strata_server import ACCESS_KEY


class Keys(Emulated):
    def setUp(self):
        self.kms = self.aws("kms", parameter_validation=False)

    def describe(self, key_id):
        return self.kms.describe_key(KeyId=key_id)["KeyMetadata"]

    def encrypt(self, **key):
        return self.s3.put_object(Bucket="box", Key="k", ServerSideEncryption="aws:kms", **key)["SSEKMSKeyId"]

    def test_all_names_of_a_key_agree_with_each_other_and_with_s3(self):
        self.server.run_verb("key", "create", "team")
        for name in "team", "aws/s3", "aws/ebs", "aws/sqs", "aws/sns":
            key = self.describe("alias/" + name)
            self.assertEqual((key["KeyManager"], key["KeyState"]), ("CUSTOMER" if name == "team" else "AWS", "Enabled"))
            for key_id in key["KeyId"], key["Arn"], key["Arn"].partition("key/")[0] + "alias/" + name:
                self.assertEqual(self.describe(key_id), key)
                self.assertEqual(self.describe(self.encrypt(SSEKMSKeyId=key_id)), key)
        self.assertEqual(self.describe("alias/aws/s3")["Arn"], self.encrypt())

    def test_rotation_changes_only_the_material(self):
        before = self.describe("alias/aws/s3")
        self.server.run_verb("key", "rotate", "aws/s3")
        after = self.describe("alias/aws/s3")
        self.assertEqual([name for name in after if after[name] != before[name]], ["CurrentKeyMaterialId"])

    def test_a_missing_key_is_not_created(self):
        of_another_account = "arn:aws:kms:us-east-1:999999999999:alias/aws/s3"
        for key_id in "missing", "alias/missing", "alias/", "arn:", "sse-s3", 'a"\n', of_another_account:
            with self.assertRaisesRegex(self.kms.exceptions.NotFoundException, "does not exist$"):
                self.describe(key_id)
        self.assertNotIn("missing", self.server.run_verb("key", "list").stdout)
        for key_id in "", "k" * 2049, 7:
            self.assertEqual(self.outcome(self.describe, key_id=key_id), "ValidationException")

    def test_the_caller_needs_a_permission_for_the_key(self):
        iam = self.aws("iam")
        iam.create_user(UserName="ann")
        made = iam.create_access_key(UserName="ann")["AccessKey"]
        iam.put_user_policy(UserName="ann", PolicyName="p",
                            PolicyDocument=allow(None, "kms:DescribeKey", self.describe("aws/s3")["Arn"]))
        ann = self.aws("kms", keys=(made["AccessKeyId"], made["SecretAccessKey"]))
        for client, name, expected in (
                (ann, "aws/s3", "ok"), (ann, "aws/ebs", "AccessDeniedException"),
                (ann, "missing", "AccessDeniedException"),
                (self.aws("kms", signature_version=UNSIGNED), "aws/s3", "AccessDeniedException"),
                (self.aws("kms", keys=(ACCESS_KEY, "wrong")), "aws/s3", "InvalidSignatureException"),
                (self.aws("kms", keys=("nobody", "wrong")), "aws/s3", "UnrecognizedClientException")):
            self.assertEqual(self.outcome(client.describe_key, KeyId="alias/" + name), expected)

    def test_other_calls_are_refused_and_grants_reported(self):
        with self.assertRaisesRegex(ClientError, "UnknownOperationException.*TrentService.CreateKey.*DescribeKey"):
            self.kms.create_key()
        self.kms.describe_key(KeyId="aws/s3", GrantTokens=["token"])
        last = self.control("POST", "requests/find", {})["requests"][-1]
        self.assertEqual((last["api"], last["ignored"]), ("kms", ["body:GrantTokens"]))

    def test_a_refusal_does_not_deny_the_whole_service(self):
        self.assertRaisesRegex(ClientError, "ListAliases: this server has no such operation", self.kms.list_aliases)
        self.assertRaisesRegex(ClientError, "this server has no such service", self.aws("dynamodb").list_tables)

    def test_a_fault_for_all_apis_hits_it(self):
        with self.fault("error", error="denied", hits=1):
            self.assertEqual(self.outcome(self.describe, key_id="aws/s3"), "AccessDeniedException")


class LikeAws(Keys):
    arguments = ("--like", "aws")


if __name__ == "__main__":
    unittest.main()
