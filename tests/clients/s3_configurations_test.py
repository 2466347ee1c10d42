"""Configurations that are kept without effect, tags through S3 Control, and access by a bucket's tags."""

import json
import unittest

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError

from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer, wait_for

ACCOUNT = "000000000001"
TAG = {"Key": "kind", "Value": "log"}
REPORTS = {"Bucket": "arn:aws:s3:::reports", "Format": "CSV", "Prefix": "to/"}
KINDS = {
    "metrics": {"Filter": {"And": {"Prefix": " a&b/", "Tags": [TAG, {"Key": "empty", "Value": ""}]}}},
    "analytics": {"Filter": {"Tag": TAG}, "StorageClassAnalysis": {"DataExport": {
        "OutputSchemaVersion": "V_1", "Destination": {"S3BucketDestination": REPORTS}}}},
    "intelligent_tiering": {"Filter": {"Prefix": "cold/"}, "Status": "Enabled", "Tierings": [
        {"Days": 90, "AccessTier": "ARCHIVE_ACCESS"}, {"Days": 180, "AccessTier": "DEEP_ARCHIVE_ACCESS"}]},
    "inventory": {"IsEnabled": False, "IncludedObjectVersions": "All", "Schedule": {"Frequency": "Daily"},
                  "OptionalFields": ["Size", "ETag"],
                  "Destination": {"S3BucketDestination": REPORTS | {"Encryption": {"SSES3": {}}}}},
}


def code_of(call, *arguments, **named):
    try:
        call(*arguments, **named)
    except ClientError as error:
        return error.response["Error"]["Code"]
    return ""


def member_of(kind):
    return kind.title().replace("_", "") + "Configuration"


class Configurations(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = StrataServer(arguments=["--lifecycle-day", "100ms"])
        cls.addClassCleanup(cls.server.__exit__)
        cls.server.start()

    def setUp(self):
        self.s3 = self.server.boto3()
        self.bucket = self.id().rsplit(".", 1)[-1].replace("_", "-")[:50].rstrip("-")
        self.s3.create_bucket(Bucket=self.bucket)
        self.named = {"AccountId": ACCOUNT, "ResourceArn": "arn:aws:s3:::" + self.bucket}

    def client(self, service, key=ACCESS_KEY, secret=SECRET_KEY):
        # The server is its own proxy, so that ACCOUNT.localhost need not be resolved.
        config = Config(proxies={"http": self.server.endpoint}, retries={"total_max_attempts": 1})
        return boto3.client(service, endpoint_url=self.server.endpoint.replace("127.0.0.1", "localhost"), config=config,
                            region_name="us-east-1", aws_access_key_id=key, aws_secret_access_key=secret)

    def user(self, *statements):
        iam = self.client("iam")
        iam.create_user(UserName=self.bucket)
        iam.put_user_policy(UserName=self.bucket, PolicyName="p", PolicyDocument=json.dumps({
            "Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Resource": "*"} | one for one in statements]}))
        key = iam.create_access_key(UserName=self.bucket)["AccessKey"]
        return key["AccessKeyId"], key["SecretAccessKey"]

    def call(self, verb, kind, **arguments):
        return getattr(self.s3, f"{verb}_bucket_{kind}_configuration" + "s" * (verb == "list"))(
            Bucket=self.bucket, **arguments)

    def put(self, kind, name, **changes):
        return self.call("put", kind, Id=name, **{member_of(kind): {"Id": name} | KINDS[kind] | changes})

    def test_each_kind_is_kept_over_a_restart(self):
        for kind in KINDS:
            for name in ("b", "a", "b"):
                self.put(kind, name)
        self.call("put", "accelerate", AccelerateConfiguration={"Status": "Suspended"})
        self.server.stop()
        self.server.start()
        self.s3 = self.server.boto3()
        for kind, content in KINDS.items():
            with self.subTest(kind):
                member = member_of(kind)
                self.assertEqual(self.call("list", kind)[member + "List"], [{"Id": name} | content for name in "ab"])
                self.call("delete", kind, Id="a")
                self.assertEqual(self.call("get", kind, Id="b")[member], {"Id": "b"} | content)
                for verb in ("get", "delete"):
                    self.assertEqual(code_of(self.call, verb, kind, Id="a"), "NoSuchConfiguration")
        self.assertEqual(self.call("get", "accelerate")["Status"], "Suspended")

    def test_lists_come_in_pages(self):
        names = [f"{number:03}" for number in range(101)]
        for name in names:
            self.put("metrics", name)
        first = self.call("list", "metrics")
        second = self.call("list", "metrics", ContinuationToken=first["NextContinuationToken"])
        self.assertEqual([(page["IsTruncated"], [one["Id"] for one in page["MetricsConfigurationList"]])
                          for page in (first, second)], [(True, names[:100]), (False, names[100:])])

    def test_a_bucket_holds_only_so_much(self):
        large = {"And": {"Tags": [{"Key": str(number), "Value": "v" * 2000} for number in range(30)]}}
        codes = [code_of(self.put, "metrics", str(number), Filter=large) for number in range(6)]
        self.assertEqual(codes, [""] * 5 + ["TooManyConfigurations"])

    def test_what_is_wrong_is_refused(self):
        for kind, changes, code in (
                ("analytics", {"Id": "other"}, "MalformedXML"),
                ("metrics", {"Filter": {"Prefix": "a", "Tag": TAG}}, "MalformedXML"),
                ("intelligent_tiering", {"Status": "On"}, "MalformedXML"),
                ("intelligent_tiering", {"Tierings": [{"Days": 89, "AccessTier": "ARCHIVE_ACCESS"}]},
                 "InvalidArgument"),
                ("inventory", {"Id": "other"}, "IdMismatch"),
                ("inventory", {"OptionalFields": ["Size ETag"]}, "MalformedXML"),
                ("inventory", {"Destination": {"S3BucketDestination": REPORTS | {"Bucket": "reports"}}},
                 "InvalidS3DestinationBucket")):
            self.assertEqual(code_of(self.put, kind, "one", **changes), code, changes)
            self.assertEqual(code_of(self.call, "get", kind, Id="one"), "NoSuchConfiguration")
        self.assertEqual(code_of(self.put, "metrics", "x" * 65), "InvalidId")
        self.s3.create_bucket(Bucket="with.dot")
        self.assertEqual(code_of(self.s3.put_bucket_accelerate_configuration, Bucket="with.dot",
                                 AccelerateConfiguration={"Status": "Enabled"}), "InvalidRequest")

    def test_the_actions_are_those_of_aws(self):
        key, secret = self.user({"Action": ["s3:PutMetricsConfiguration", "s3:GetAnalyticsConfiguration"]})
        self.s3 = self.server.boto3(access_key=key, secret_key=secret)
        self.put("metrics", "one")
        self.assertEqual(code_of(self.call, "list", "metrics"), "AccessDenied")
        self.call("delete", "metrics", Id="one")
        self.call("list", "analytics")
        self.assertEqual(code_of(self.put, "analytics", "one"), "AccessDenied")

    def test_small_objects_move_to_archives_on_request(self):
        rules = [{"ID": name, "Status": "Enabled", "Filter": {"Prefix": name},
                  "Transitions": [{"Days": 1, "StorageClass": name}]} for name in ("GLACIER_IR", "DEEP_ARCHIVE")]
        asked = {"Bucket": self.bucket, "LifecycleConfiguration": {"Rules": rules}}
        put = self.s3.put_bucket_lifecycle_configuration
        self.assertEqual(code_of(put, **asked, TransitionDefaultMinimumObjectSize="any"), "InvalidRequest")
        for key in ("GLACIER_IR", "DEEP_ARCHIVE"):
            self.s3.put_object(Bucket=self.bucket, Key=key, Body=b"small")
        put(**asked, TransitionDefaultMinimumObjectSize="varies_by_storage_class")
        told = self.call("get", "lifecycle")
        self.assertEqual((told["TransitionDefaultMinimumObjectSize"], told["Rules"]),
                         ("varies_by_storage_class", rules))

        def classes():
            return [one["StorageClass"] for one in self.s3.list_objects_v2(Bucket=self.bucket)["Contents"]]
        wait_for(lambda: classes()[0] == "DEEP_ARCHIVE", 60, "the transition")
        self.assertEqual(classes()[1], "STANDARD")
        put(**asked)
        self.assertEqual(self.call("get", "lifecycle")["TransitionDefaultMinimumObjectSize"],
                         "all_storage_classes_128K")

    def test_s3_control_adds_and_removes_tags(self):
        control = self.client("s3control")
        self.assertEqual(control.list_tags_for_resource(**self.named)["Tags"], [])
        control.tag_resource(**self.named, Tags=[{"Key": key, "Value": "1"} for key in ("a b", "c/d", "kind")])
        control.tag_resource(**self.named, Tags=[TAG])
        control.untag_resource(**self.named, TagKeys=["c/d", "a b", "absent"])
        self.assertEqual(control.list_tags_for_resource(**self.named)["Tags"], [TAG])
        self.assertEqual(self.s3.get_bucket_tagging(Bucket=self.bucket)["TagSet"], [TAG])
        fifty = [{"Key": str(number), "Value": ""} for number in range(50)]
        self.assertNotEqual(code_of(control.tag_resource, **self.named, Tags=fifty), "")
        self.assertEqual(code_of(control.tag_resource, **self.named, Tags=[{"Key": "aws:x", "Value": ""}]),
                         "InvalidTag")
        control.untag_resource(**self.named, TagKeys=["kind"])
        self.assertEqual(code_of(self.s3.get_bucket_tagging, Bucket=self.bucket), "NoSuchTagSet")

    def test_s3_control_refuses_the_rest(self):
        control = self.client("s3control")
        for changes, code in (({"ResourceArn": "arn:aws:s3:::absent"}, "NoSuchBucket"),
                              ({"AccountId": "123456789012"}, "AccessDenied"),
                              ({"ResourceArn": f"arn:aws:s3:us-east-1:{ACCOUNT}:accesspoint/a"}, "NotImplemented")):
            self.assertEqual(code_of(control.list_tags_for_resource, **self.named | changes), code)
        self.assertEqual(code_of(control.get_public_access_block, AccountId=ACCOUNT), "NotImplemented")
        self.assertEqual(code_of(self.client("s3control", secret="wrong").list_tags_for_resource, **self.named),
                         "SignatureDoesNotMatch")
        self.s3.create_bucket(Bucket="v20180820")
        self.s3.put_object(Bucket="v20180820", Key="tags/arn:aws:s3:::b", Body=b"mine")
        self.assertEqual(self.s3.get_object(Bucket="v20180820", Key="tags/arn:aws:s3:::b")["Body"].read(), b"mine")

    def test_tags_decide_access_once_abac_is_on(self):
        key, secret = self.user(
            {"Action": "s3:ListBucket", "Condition": {"StringEquals": {"aws:ResourceTag/kind": "log"}}},
            {"Action": "s3:TagResource", "Condition": {"StringEquals": {"aws:RequestTag/kind": "log"}}},
            {"Action": "s3:UntagResource", "Condition": {"ForAllValues:StringEquals": {"aws:TagKeys": "kind"}}})
        control, s3 = self.client("s3control", key, secret), self.server.boto3(access_key=key, secret_key=secret)
        self.assertEqual(code_of(control.list_tags_for_resource, **self.named), "AccessDenied")
        self.assertEqual(code_of(control.tag_resource, **self.named, Tags=[TAG | {"Value": "x"}]), "AccessDenied")
        self.assertEqual(code_of(control.untag_resource, **self.named, TagKeys=["kind", "x"]), "AccessDenied")
        control.tag_resource(**self.named, Tags=[TAG])
        self.assertEqual(code_of(s3.list_objects_v2, Bucket=self.bucket), "AccessDenied")
        self.s3.put_bucket_abac(Bucket=self.bucket, AbacStatus={"Status": "Enabled"})
        self.assertEqual(self.s3.get_bucket_abac(Bucket=self.bucket)["AbacStatus"], {"Status": "Enabled"})
        s3.list_objects_v2(Bucket=self.bucket)
        self.assertEqual(code_of(self.s3.delete_bucket_tagging, Bucket=self.bucket), "BadRequest")
        self.assertEqual(code_of(self.s3.put_bucket_tagging, Bucket=self.bucket, Tagging={"TagSet": [TAG]}),
                         "BadRequest")
        control.untag_resource(**self.named, TagKeys=["kind"])
        self.assertEqual(code_of(s3.list_objects_v2, Bucket=self.bucket), "AccessDenied")
        self.s3.put_bucket_abac(Bucket=self.bucket, AbacStatus={"Status": "Disabled"})
        self.s3.delete_bucket_tagging(Bucket=self.bucket)


if __name__ == "__main__":
    unittest.main(verbosity=2)
