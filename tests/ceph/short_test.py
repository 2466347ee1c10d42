"""Two servers, one Ceph cluster: what a user notices first if they did not act as one."""

import json
import os
import subprocess
import sys
import unittest

import balanced
from botocore.exceptions import ClientError
from ceph_cluster import POOL, missing_programs
from gateways import Gateways, Load, at_once, empty_bucket, wire
from strata_server import wait_for

KEYS = 12


@unittest.skipIf(missing_programs(), missing_programs())
class TwoServers(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.gateways = Gateways(2, environment={"STRATA_THREADS": "1"})  # a loop that blocks stops everything
        cls.gateways.__enter__()
        cls.addClassCleanup(cls.gateways.__exit__)
        cls.one, cls.two = cls.gateways.servers
        cls.clients = [server.boto3() for server in cls.gateways.servers]

    def test_one_of_two_racing_writes_wins(self):
        wires = [wire(self.one), wire(self.two)]
        for number in range(KEYS):
            path = f"/box/race{number}"
            answers = at_once(*[lambda w=w: w.request("PUT", path, body=os.urandom(100), headers={"if-none-match": "*"})
                                for w in wires])
            self.assertEqual(sorted(answer.status for answer in answers), [200, 412])
            first = next(answer.etag for answer in answers if answer.status == 200)
            answers = at_once(*[lambda w=w: w.request("PUT", path, body=os.urandom(100), headers={"if-match": first})
                                for w in wires])
            self.assertEqual(sorted(answer.status for answer in answers), [200, 412])

    def test_a_volume_whose_image_was_removed_is_named(self):
        def states():
            return {volume["name"]: volume["state"] for volume in self.two.status()["volumes"]}
        self.one.run_verb("volume", "create", "gone", "1M", "--on", "ceph")
        subprocess.run(["rbd", "rm", "--no-progress", f"{POOL}/gone"], check=True, timeout=60,
                       env=os.environ | self.gateways.cluster.environment)
        self.one.run_verb("volume", "create", "kept", "1M", "--on", "ceph")
        wait_for(lambda: states().get("gone") == "missing" and states().get("kept") == "ok", 90, "the states")
        for name in ("gone", "kept"):
            self.two.run_verb("volume", "delete", name)

    def test_settings_of_a_bucket_count_everywhere_at_once(self):
        s3, other = self.clients
        s3.create_bucket(Bucket="settings")
        for number in range(KEYS):
            status = ("Enabled", "Suspended")[number % 2]
            s3.put_bucket_versioning(Bucket="settings", VersioningConfiguration={"Status": status})
            version = other.put_object(Bucket="settings", Key="key", Body=b"x").get("VersionId")
            self.assertEqual(version in (None, "null"), status == "Suspended")
        empty_bucket(self.two, "settings")
        other.delete_bucket(Bucket="settings")
        with self.assertRaisesRegex(ClientError, "NoSuchBucket"):
            s3.put_object(Bucket="settings", Key="key", Body=b"x")

    def test_a_deleted_key_of_a_user_is_refused_everywhere_at_once(self):
        import boto3
        iam = boto3.client("iam", endpoint_url=self.one.endpoint, region_name="us-east-1", aws_access_key_id="testkey",
                           aws_secret_access_key="testsecret-0123456789")
        iam.create_user(UserName="u")
        iam.put_user_policy(UserName="u", PolicyName="p", PolicyDocument=json.dumps({
            "Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "*"}]}))
        key = iam.create_access_key(UserName="u")["AccessKey"]
        s3 = self.two.boto3(access_key=key["AccessKeyId"], secret_key=key["SecretAccessKey"])
        s3.put_object(Bucket="box", Key="of-u", Body=b"x")
        iam.delete_access_key(UserName="u", AccessKeyId=key["AccessKeyId"])
        with self.assertRaisesRegex(ClientError, "InvalidAccessKeyId"):
            s3.put_object(Bucket="box", Key="of-u", Body=b"x")

    def test_master_keys_made_at_once_are_all_kept(self):
        def make(n, name):
            for action in ("create", "rotate"):
                self.gateways.servers[n].run_verb("key", action, name)
            self.clients[1 - n].put_object(Bucket="box", Key=name, Body=b"x", ServerSideEncryption="aws:kms",
                                           SSEKMSKeyId="alias/" + name)
        at_once(*[lambda n=n: make(n % 2, f"made{n}") for n in range(2 * KEYS)])
        for server, s3 in zip(self.gateways.servers, self.clients):
            keys = json.loads(server.run_verb("key", "list", "--json").stdout)["keys"]
            self.assertEqual([key["generations"] for key in keys if key["name"].startswith("made")], [2] * 2 * KEYS)
            for n in range(2 * KEYS):
                s3.head_object(Bucket="box", Key=f"made{n}")

    def test_a_key_is_made_at_first_use_on_both_servers_at_once(self):
        at_once(*[lambda n=n: self.clients[n].put_object(
            Bucket="box", Key=f"first{n}", Body=b"x", ServerSideEncryption="aws:kms", SSEKMSKeyId="first")
            for n in (0, 1)])
        for n in (0, 1):
            self.assertEqual(self.clients[1 - n].get_object(Bucket="box", Key=f"first{n}")["Body"].read(), b"x")

    def test_tags_that_both_servers_add_are_all_kept(self):
        import boto3
        ec2 = [boto3.client("ec2", endpoint_url=server.endpoint, region_name="us-east-1", aws_access_key_id="testkey",
                            aws_secret_access_key="testsecret-0123456789") for server in self.gateways.servers]
        volume = ec2[0].create_volume(AvailabilityZone="us-east-1a", Size=1)["VolumeId"]
        ids = [ec2[0].create_snapshot(VolumeId=volume)["SnapshotId"]]
        ec2[0].get_waiter("snapshot_completed").wait(SnapshotIds=ids, WaiterConfig={"Delay": 0.1, "MaxAttempts": 600})
        at_once(*[lambda n=n: ec2[n % 2].create_tags(Resources=ids, Tags=[{"Key": str(n), "Value": "v"}])
                  for n in range(2 * KEYS)])
        for client in ec2:
            self.assertEqual(len(client.describe_snapshots(SnapshotIds=ids)["Snapshots"][0]["Tags"]), 2 * KEYS)

    def test_a_client_test_passes_behind_haproxy(self):
        cluster = self.gateways.cluster.environment["CEPH_CONF"]
        run = subprocess.run([sys.executable, balanced.__file__, "--cluster", cluster, "init"],
                             capture_output=True, text=True, timeout=600)
        self.assertEqual(run.returncode, 0, run.stdout.replace("[ RUN ", "[ run ") + run.stderr)

    def test_z_a_killed_server_loses_nothing(self):
        load = Load(self.gateways)
        load.write_seeds()
        self.assertGreater(load.run(3, during=self.one.kill), 50)
        load.check_all()

    def test_zz_a_pool_that_lost_its_index_is_not_taken_for_an_empty_one(self):
        self.clients[1].put_object(Bucket="box", Key="there", Body=b"x")
        for lost in (self.gateways.shards(), ["shards"]):
            self.gateways.rados("rm", *lost)
            self.assertEqual(wire(self.two).request("GET", "/box/there").status, 500)
        with self.assertRaisesRegex(RuntimeError, "'shards', is gone"):
            self.gateways.add()


if __name__ == "__main__":
    unittest.main(verbosity=2)
