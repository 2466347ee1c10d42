"""Server access logs: their lines, their keys, when they arrive and who may write them."""

import re
import unittest

from deliveries import ACCOUNT, ARN, Deliveries, admit, contents, new_account, new_bucket
from emulated import call
from plain_http import Line, Request

FIELDS = ("owner bucket time address requester id operation key uri status error sent size total turn referer agent "
          "version host_id signature cipher authentication host tls access_point acl").split()
SERVICE = {"Service": "logging.s3.amazonaws.com"}


class AccessLogs(Deliveries):
    def setUp(self):
        self.source, self.logs = new_bucket(self.s3), new_bucket(self.s3)

    def enable(self, client=None, **more):
        return self.outcome((client or self.s3).put_bucket_logging, Bucket=self.source, BucketLoggingStatus={
            "LoggingEnabled": {"TargetBucket": self.logs, "TargetPrefix": "log/", **more}})

    def lines(self):
        self.advance("0s")
        return [dict(zip(FIELDS, re.findall(r'\[.*?\]|".*?"|\S+', line), strict=True))
                for line in b"".join(contents(self.s3, self.logs).values()).decode().splitlines()]

    def is_logged(self):
        request = self.s3.head_bucket(Bucket=self.source)["ResponseMetadata"]["RequestId"]
        return request in [line["id"] for line in self.lines()]

    def test_each_request_has_a_line(self):
        self.enable()
        name = {"Bucket": self.source, "Key": "a b/c"}
        self.s3.put_object(**name, Body=b"12345")
        self.s3.get_object(**name, Range="bytes=0-1")
        self.s3.copy_object(Bucket="box", Key="copy", CopySource=name)
        self.s3.list_objects_v2(Bucket=self.source)
        call("GET", f"{self.server.endpoint}/{self.source}/x%0Ay", headers={"User-Agent": 'a" "b'})
        lines = self.lines()
        self.assertEqual(["{operation} {key} {status} {error} {size}".format(**line) for line in lines],
                         ["REST.PUT.OBJECT a%20b/c 200 - 5", "REST.GET.OBJECT a%20b/c 206 - 5",
                          "REST.COPY.OBJECT_GET a%20b/c 200 - -", "REST.GET.BUCKET - 200 - -",
                          "REST.GET.OBJECT x%0Ay 403 AccessDenied -"])
        owner = self.s3.list_buckets()["Owner"]["ID"]
        self.assertEqual([lines[1][field] for field in ("owner", "requester", "bucket", "sent", "signature")],
                         [owner, owner, self.source, "2", "SigV4"])
        self.assertEqual((lines[4]["requester"], lines[4]["agent"]), ("-", '"a%22 %22b"'))
        self.assertRegex(*contents(self.s3, self.logs), r"^log/\d{4}(-\d\d){5}-[0-9A-F]{16}$")
        self.s3.put_bucket_logging(Bucket=self.source, BucketLoggingStatus={})
        self.assertFalse(self.is_logged())

    def test_a_presigned_url_cannot_be_taken_from_the_log(self):
        self.enable()
        for version in "s3", "s3v4":
            url = self.aws("s3", signature_version=version).generate_presigned_url(
                "get_object", {"Bucket": self.source, "Key": "key"})
            call("GET", url, headers={"Referer": url})
        self.assertEqual([re.findall('Signature=([^& "]*)', line["uri"] + line["referer"]) for line in self.lines()],
                         [["XXXX", "XXXX"]] * 2)

    def test_a_referrer_loses_the_signatures_of_other_clouds(self):
        self.enable()
        for name in "X-Goog-Signature", "sig":
            call("GET", f"{self.server.endpoint}/{self.source}/key", headers={"Referer": f"http://h/p?{name}=secret"})
        self.assertEqual([line["referer"] for line in self.lines()],
                         ['"http://h/p?X-Goog-Signature=XXXX"', '"http://h/p?sig=XXXX"'])

    def test_partitions_follow_the_moved_clock(self):
        self.advance("400d")
        self.enable(TargetObjectKeyFormat={"PartitionedPrefix": {"PartitionDateSource": "EventTime"}})
        self.s3.put_object(Bucket=self.source, Key="key")
        day = self.s3.head_object(Bucket=self.source, Key="key")["LastModified"]
        self.assertIn(f"[{day:%d/%b/%Y}:", self.lines()[0]["time"])
        self.assertEqual(min(contents(self.s3, self.logs))[:-16],
                         f"log/{ACCOUNT}/us-east-1/{self.source}/{day:%Y/%m/%d/%Y-%m-%d}-00-00-00-")

    def test_a_full_buffer_and_a_stop_deliver_without_loss(self):
        self.enable()
        with Line(self.server.s3_address) as line:
            for _ in range(300):
                line.send(Request("GET", "/" + self.source, headers={"User-Agent": "a" * 4000}))
        self.assertTrue(contents(self.s3, self.logs))
        self.server.stop()
        self.start_again()
        self.assertEqual(len(self.lines()), 300)

    def test_a_reset_forgets_what_has_gathered(self):
        self.logs = "box"
        self.enable()
        self.s3.head_bucket(Bucket=self.source)
        self.control("POST", "reset")
        self.assertEqual(self.lines(), [])

    def test_wrong_targets_are_refused(self):
        for target in "missing", new_bucket(new_account(self)[1]):
            self.assertEqual(self.enable(TargetBucket=target), "InvalidTargetBucketForLogging")
        far = new_bucket(self.s3, CreateBucketConfiguration={"LocationConstraint": "eu-west-2"})
        self.assertEqual(self.enable(TargetBucket=far), "CrossLocationLoggingProhibitted")

    def test_the_target_decides_who_logs_to_it(self):
        user = self.user({"Action": "s3:*", "Resource": ARN + self.source})
        self.assertEqual((self.enable(user), self.is_logged()), ("ok", False))
        for source in "box", self.source:
            admit(self.s3, self.logs, SERVICE, Condition={"ArnLike": {"aws:SourceArn": ARN + source}})
            self.assertEqual(self.is_logged(), source == self.source)
        admit(self.s3, self.logs, SERVICE, Effect="Deny")
        self.assertEqual((self.enable(), self.is_logged()), ("ok", False))
        self.logs = new_bucket(self.s3, ObjectOwnership="ObjectWriter", ACL="log-delivery-write")
        self.assertEqual((self.enable(user), self.is_logged()), ("ok", True))


if __name__ == "__main__":
    unittest.main()
