"""A full pool is a state: servers start, reads and deletes work, space returns, and then everything goes on."""

import errno
import http.client
import json
import os
import socket
import unittest
import urllib.parse
import urllib.request

import boto3
from botocore.exceptions import ClientError

from gateways import empty_bucket
from space import MIB, OnPools, put
from strata_server import ACCESS_KEY, SECRET_KEY

IMAGE = "ami-0abcdef1234567890"


class FullPool(OnPools):
    DRIVE_SIZE = "200M"

    def says_full(self, server, pool):
        return server.metric("strata_drive_full", drive="ceph:" + pool) == 1

    def fill_up(self, server):
        """Things of every kind, some 40 MiB. Returns the bytes of the object "large" and of the volume "disk"."""
        data = os.urandom(9 * MIB)
        s3 = server.boto3()
        s3.put_object(Bucket="box", Key="large", Body=data)
        s3.put_object(Bucket="box", Key="small", Body=b"small")
        s3.put_object(Bucket="box", Key="expires", Body=data[:MIB])
        s3.create_bucket(Bucket="versions")
        s3.put_bucket_versioning(Bucket="versions", VersioningConfiguration={"Status": "Enabled"})
        s3.put_object(Bucket="versions", Key="key", Body=data[:MIB])
        upload = s3.create_multipart_upload(Bucket="versions", Key="parts")["UploadId"]
        s3.upload_part(Bucket="versions", Key="parts", UploadId=upload, PartNumber=1, Body=data[:MIB])
        server.run_verb("volume", "create", "disk", "64M", "--on", "ceph")
        with self.disk(server, "disk") as disk:
            self.assertEqual(disk.write(0, data), 0)
            disk.flush()
        server.run_verb("snapshot", "create", "disk", "--name", "kept")
        server.run_verb("volume", "rbd-snapshot", "create", "disk", "before")
        return data

    def check_it_serves_and_refuses(self, server, pool, data):
        self.assertIn(f"the pool {pool} is full", server.run_verb("health").stdout)
        self.assertIn("full: new data is refused", server.run_verb("status").stdout)
        with urllib.request.urlopen(server.admin + "/health/ready", timeout=60) as answer:
            self.assertIn(b"is full", answer.read())
        self.assertEqual([put(server, "more", size) for size in (100, 5 * MIB)], [507, 507])
        s3 = server.boto3()
        self.assertEqual(s3.get_object(Bucket="box", Key="large")["Body"].read(), data)
        self.assertEqual(s3.list_objects_v2(Bucket="box")["KeyCount"], 3)
        with self.disk(server, "disk:ro") as disk:
            self.assertEqual(disk.read(0, len(data)), data)
        with self.disk(server, "disk") as disk:
            self.assertEqual(disk.write(32 * MIB, data[:4096]), errno.ENOSPC)
            disk.trim(8 * MIB, 4 * MIB)
            disk.flush()
        for command in (("create", "other", "8M", "--on", "ceph"), ("resize", "disk", "1G")):
            self.assertIn("is full", server.run_verb("volume", *command, check=False).stderr)

    def delete_everything(self, server):
        s3 = server.boto3()
        self.assertTrue(s3.delete_object(Bucket="versions", Key="key")["DeleteMarker"])
        empty_bucket(server, "versions")
        s3.delete_bucket(Bucket="versions")
        rule = {"Status": "Enabled", "Filter": {"Prefix": "expires"}, "Expiration": {"Date": "2020-01-01T00:00:00Z"}}
        s3.put_bucket_lifecycle_configuration(Bucket="box", LifecycleConfiguration={"Rules": [rule]})

        def expired():
            server.run_verb("worker", "start", "lifecycle")
            return s3.list_objects_v2(Bucket="box", Prefix="expires")["KeyCount"] == 0
        self.until(expired, "the object to expire")
        empty_bucket(server, "box")
        server.run_verb("snapshot", "delete", "kept")
        server.run_verb("volume", "rbd-snapshot", "delete", "disk", "before")
        server.run_verb("volume", "delete", "disk")

    def can_be_emptied(self, *limits):
        """limits: arguments of `ceph` that make the pool full until nearly all is deleted."""
        pool = self.new_pool()
        server = self.serve(pool)
        data = self.fill_up(server)
        server.stop()
        for limit in limits:
            self.cluster.ceph("osd", *(word.format(pool=pool) for word in limit.split()))
        self.until(lambda: any(one["pool_name"] == pool and "full" in one["flags_names"].split(",") for one in
                               json.loads(self.cluster.ceph("osd", "pool", "ls", "detail", "-f", "json"))), "the limit")
        server = self.serve(pool)
        self.assertTrue(self.says_full(server, pool))
        self.check_it_serves_and_refuses(server, pool, data)
        self.delete_everything(server)
        self.reclaimed([server], lambda: not self.stored(pool, ("body.", "rbd_data.", "rbd_header.")), "an empty pool")
        self.until(lambda: not self.says_full(server, pool), "room")
        self.assertEqual(server.run_verb("health").stdout.strip(), "ready")
        self.assertEqual(put(server, "more", MIB), 200)

    def test_with_a_quota_of_bytes(self):
        self.can_be_emptied("pool set-quota {pool} max_bytes 4M")

    def test_with_full_drives(self):
        levels = ("nearfull", "backfillfull", "full")
        for level, usual in zip(levels, ("0.85", "0.9", "0.95")):
            self.addCleanup(self.cluster.ceph, "osd", f"set-{level}-ratio", usual)
        self.can_be_emptied(*(f"set-{level}-ratio 0.0{7 + number}" for number, level in enumerate(levels)))

    def test_a_volume_that_fills_a_quota_of_objects_loses_no_answered_write_and_goes_on(self):
        pool = self.new_pool()
        server = self.serve(pool)
        server.run_verb("volume", "create", "disk", "1T", "--on", "ceph")
        ec2 = boto3.client("ec2", endpoint_url=server.endpoint, region_name="us-east-1",
                           aws_access_key_id=ACCESS_KEY, aws_secret_access_key=SECRET_KEY)
        spare = ec2.create_volume(AvailabilityZone="us-east-1a", Size=1)["VolumeId"]
        # Their list is then too long for a body in the index.
        tags = [{"ResourceType": "instance", "Tags": [{"Key": str(n), "Value": "v" * 250} for n in range(30)]}]
        instance = ec2.run_instances(ImageId=IMAGE, MinCount=1, MaxCount=1, TagSpecifications=tags)["Instances"][0]
        ec2.attach_volume(VolumeId=spare, InstanceId=instance["InstanceId"], Device="/dev/sdf")
        disk = self.disk(server, "disk")
        self.cluster.ceph("osd", "pool", "set-quota", pool, "max_objects", str(len(self.stored(pool, "")) + 10))
        answered = {}

        def refused():
            offset, data = len(answered) * 4 * MIB, os.urandom(4096)
            error = disk.write(offset, data)
            if error == 0:
                answered[offset] = data
            return error
        self.assertEqual(self.until(refused, "the quota to count"), errno.ENOSPC)
        answered[0] = os.urandom(4096)
        self.assertEqual(disk.write(0, answered[0]), 0, "it takes no more room")
        disk.flush()
        self.until(lambda: self.says_full(server, pool), "the server to say so")
        with self.assertRaisesRegex(ClientError, "InsufficientVolumeCapacity"):
            ec2.create_volume(AvailabilityZone="us-east-1a", Size=1)
        ec2.create_tags(Resources=[spare], Tags=[{"Key": "needed", "Value": "no"}])
        ec2.detach_volume(VolumeId=spare)
        ec2.delete_volume(VolumeId=spare)
        ec2.terminate_instances(InstanceIds=[instance["InstanceId"]])
        self.until(lambda: len(ec2.describe_volumes()["Volumes"]) == 1, "the instance's volume to go")
        self.cluster.ceph("osd", "pool", "set-quota", pool, "max_objects", "0")
        self.until(lambda: not refused(), "room")
        disk.flush()
        other = self.serve(pool)
        server.kill()
        disk = self.disk(other, "disk:ro")
        self.assertEqual({offset: disk.read(offset, 4096) for offset in answered}, answered)

    def test_a_slow_reader_holds_back_only_its_own_object(self):
        pool = self.new_pool()
        servers = [self.serve(pool), self.serve(pool)]
        s3 = servers[0].boto3()
        data = os.urandom(32 * MIB)  # more than sockets and servers read ahead
        s3.put_object(Bucket="box", Key="slow", Body=data)
        own = self.stored(pool, "body.")
        url = urllib.parse.urlsplit(servers[1].boto3().generate_presigned_url(
            "get_object", Params={"Bucket": "box", "Key": "slow"}))
        reader = http.client.HTTPConnection(url.netloc, timeout=120)
        self.addCleanup(reader.close)
        reader.connect()
        reader.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 256 << 10)
        reader.request("GET", f"{url.path}?{url.query}")
        answer = reader.getresponse()
        read = [answer.read(4096)]
        s3.delete_object(Bucket="box", Key="slow")
        for number in range(5):
            self.assertEqual(put(servers[0], f"other{number}", 100_000), 200)
        empty_bucket(servers[0], "box")

        def only_its_own():
            read.append(answer.read(32 << 10))  # or it would be taken for dead
            return self.stored(pool, "body.") <= own
        self.reclaimed(servers, only_its_own, "the other bodies to go")
        self.assertEqual(self.stored(pool, "body."), own)
        self.assertTrue(b"".join(read) + answer.read() == data)
        self.reclaimed(servers, lambda: not self.stored(pool, "body."), "the last body to go")

    def test_the_status_of_a_new_pool_and_of_a_killed_server(self):
        pool = self.new_pool()
        one, two = self.serve(pool), self.serve(pool)
        self.assertRegex(one.log(), rf"in ceph:{pool}: HEALTH_\w+, 3 of 3 drives up, ([1-9].* free, )?1 server ")
        store = two.status()["store"]
        self.assertEqual((store["replicas"], store["write_quorum"]), (3, 2))
        self.until(lambda: two.status()["store"]["cluster"]["gateways"] == 2, "both to be counted")
        one.kill()
        self.assertLessEqual(self.serve(pool).status()["store"]["cluster"]["gateways"], 2)


if __name__ == "__main__":
    unittest.main(verbosity=2)
