"""Terraform with the AWS provider: a bucket, queues, a topic, a subscription and a notification."""

import json
import unittest

import boto3
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer
from terraform_program import SOURCES, TerraformTest, aws_environment


class Terraform(TerraformTest):
    provider = "aws"

    def setUp(self):
        self.server = self.enterContext(StrataServer())

    def environment(self):
        return aws_environment(self.server)

    def test_what_is_declared_carries_events_is_found_again_without_a_difference_and_is_removed(self):
        where = self.copy(SOURCES / "events")
        self.terraform("init", where=where)
        self.terraform("apply", "-auto-approve", where=where)
        self.terraform("plan", "-detailed-exitcode", where=where)
        s3 = self.server.boto3()
        s3.put_object(Bucket="tf-uploads", Key="a.jpg", Body=b"x")
        s3.delete_object(Bucket="tf-uploads", Key="a.jpg")
        sqs = boto3.client("sqs", "us-east-1", endpoint_url=self.server.endpoint, aws_access_key_id=ACCESS_KEY,
                           aws_secret_access_key=SECRET_KEY)

        def next_body(url):
            return json.loads(sqs.receive_message(QueueUrl=url, WaitTimeSeconds=20)["Messages"][0]["Body"])
        urls = self.outputs(where)
        self.assertEqual(next_body(urls["created"])["Event"], "s3:TestEvent")
        self.assertEqual([next_body(urls[name])["Records"][0]["eventName"] for name in ("created", "removed")],
                         ["ObjectCreated:Put", "ObjectRemoved:Delete"])
        self.terraform("apply", "-auto-approve", "-destroy", where=where)
        self.assertNotIn("QueueUrls", sqs.list_queues())


if __name__ == "__main__":
    unittest.main(verbosity=2)
