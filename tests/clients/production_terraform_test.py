"""Terraform with the AWS provider: a production stack, with replication, an inventory and access logs."""

import unittest

from strata_server import StrataServer
from terraform_program import SOURCES, TerraformTest, aws_environment


class Terraform(TerraformTest):
    provider = "aws"

    def setUp(self):
        self.server = self.enterContext(StrataServer(arguments=["--testing", "--s3-checks", "strict"]))

    def environment(self):
        return aws_environment(self.server) | {"AWS_ENDPOINT_URL_S3": self.server.endpoint}

    def test_a_production_stack_works_with_its_own_role_and_policies(self):
        where = self.copy(SOURCES / "production")
        self.terraform("init", where=where)
        self.terraform("apply", "-auto-approve", where=where)
        s3 = self.server.boto3()
        s3.put_object(Bucket="tf-data", Key="a", Body=b"x")
        self.server.run_verb("clock", "advance", "1d")
        self.assertEqual(s3.head_object(Bucket="tf-copy", Key="a")["ReplicationStatus"], "REPLICA")
        folders = s3.list_objects_v2(Bucket="tf-audit", Delimiter="/")["CommonPrefixes"]
        self.assertEqual([one["Prefix"] for one in folders], ["inventory/", "logs/"])
        self.terraform("plan", "-detailed-exitcode", where=where)
        self.terraform("apply", "-auto-approve", "-destroy", where=where)


if __name__ == "__main__":
    unittest.main(verbosity=2)
