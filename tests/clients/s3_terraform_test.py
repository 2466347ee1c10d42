"""Terraform with the AWS provider: buckets, their settings, users and roles; volumes; and a state in a bucket."""

import json
import unittest

from attached_volume import why_not
from strata_server import StrataServer
from terraform_program import SOURCES, TerraformTest, aws_environment


class Terraform(TerraformTest):
    provider = "aws"

    def setUp(self):
        self.server = StrataServer()
        self.server.start()
        self.addCleanup(self.server.__exit__)
        self.addCleanup(self.detach_all)
        # This machine as EC2 calls it, if volumes can be attached to it.
        self.instance = "" if why_not() else "i-0" + (self.server.data / "server.id").read_text()

    def detach_all(self):
        for state in (self.server.data / "attached").glob("*.json"):
            self.server.run_verb("volume", "detach", state.stem, check=False)

    def environment(self):
        return aws_environment(self.server) | {"TF_VAR_instance": self.instance,
                                               "AWS_ENDPOINT_URL_S3": self.server.endpoint}

    def test_what_is_declared_is_made_found_again_without_a_difference_and_removed(self):
        where = self.copy(SOURCES)
        self.terraform("init", where=where)
        self.terraform("apply", "-auto-approve", where=where)
        # 0: nothing to do; 2: a difference, so what was answered is not what was asked for.
        self.terraform("plan", "-detailed-exitcode", where=where)
        outputs = self.outputs(where)
        self.assertEqual(outputs["body"], "hello")
        writer = self.server.boto3(access_key=outputs["key"], secret_key=outputs["secret"])
        writer.put_object(Bucket="tf-app", Key="docs/by-the-user", Body=b"x")
        self.assertEqual(writer.get_object(Bucket="tf-app", Key="docs/by-the-user")["Body"].read(), b"x")
        volume = json.loads(self.server.run_verb("volume", "show", outputs["volume"], "--json").stdout)
        self.assertEqual((volume["size_bytes"], volume["profile"]), (2 << 30, "gp3"))
        attached = list((self.server.data / "attached").glob("*.json"))
        self.assertEqual(len(attached), 1 if self.instance else 0)
        tags = self.server.boto3().get_bucket_tagging(Bucket="tf-measured")["TagSet"]
        self.assertEqual({tag["Key"] for tag in tags}, {"managed", "team"})
        self.terraform("apply", "-auto-approve", "-destroy", where=where)
        self.assertEqual(self.server.boto3().list_buckets(Prefix="tf-")["Buckets"], [])

    def test_a_state_in_a_bucket_is_locked_by_a_conditional_write(self):
        s3 = self.server.boto3()
        s3.create_bucket(Bucket="tf-state")
        where = self.copy(SOURCES / "backend")
        self.terraform("init", where=where)
        self.terraform("apply", "-auto-approve", where=where)
        state = json.loads(s3.get_object(Bucket="tf-state", Key="env/state.tfstate")["Body"].read())
        self.assertEqual(state["resources"][0]["name"], "one")
        lock = "env/state.tfstate.tflock"
        self.assertNotIn(lock, [one["Key"] for one in s3.list_objects_v2(Bucket="tf-state")["Contents"]])
        s3.put_object(Bucket="tf-state", Key=lock, Body=json.dumps({"ID": "someone-else", "Who": "another"}).encode())
        refused = self.terraform("apply", "-auto-approve", "-lock-timeout=0s", where=where, statuses=(1,))
        self.assertIn("someone-else", refused.stderr)
        s3.delete_object(Bucket="tf-state", Key=lock)
        self.terraform("apply", "-auto-approve", "-destroy", where=where)


if __name__ == "__main__":
    unittest.main(verbosity=2)
