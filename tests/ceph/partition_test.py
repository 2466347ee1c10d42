"""The network between one server and the cluster breaks and heals, while clients of both servers are busy: nothing
that was acknowledged is lost, and the server that is cut off honours nothing that was revoked meanwhile."""

import concurrent.futures
import contextlib
import json
import threading
import unittest

from gateways import BrokenLoad, Gateways, Refusable, serves, wire
from kill_load import BROKEN
from nbd_ledger import FUA, MIB, READ, WRITE, Ledger
from nbd_ledger import Wire as Nbd
from network import Network, missing_for_partitions
from s3_wire import Wire
from strata_server import ACCESS_KEY, SECRET_KEY, wait_for


class Counter:
    """Clients of all servers count up one object by conditional writes: no number may be acknowledged twice."""

    def __init__(self, servers, path):
        self.servers, self.path, self.counted, self.stop = servers, path, [], threading.Event()
        self.pool = concurrent.futures.ThreadPoolExecutor(len(servers))

    def __enter__(self):
        with contextlib.closing(wire(self.servers[0])) as client:
            client.request("PUT", self.path, body=b"0")
        self.clients = [self.pool.submit(self.count, Refusable(server)) for server in self.servers]
        return self

    def __exit__(self, *_):
        self.stop.set()
        for client in self.clients:
            client.result(120)
        self.pool.shutdown()

    def count(self, client):
        while not self.stop.is_set():
            with contextlib.suppress(*BROKEN):
                before = client.request("GET", self.path)
                number = int(before.body) + 1
                answer = client.request("PUT", self.path, body=b"%d" % number, headers={"if-match": before.etag})
                if answer.status == 200:
                    self.counted.append(number)
        client.close()

    def wait_for_more(self):
        wanted = len(self.counted) + 10
        wait_for(lambda: len(self.counted) >= wanted, 60, "conditional writes to go on")


@unittest.skipIf(missing_for_partitions(), missing_for_partitions())
class Partitions(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        stack = contextlib.ExitStack()
        cls.addClassCleanup(stack.close)
        cls.network = stack.enter_context(Network())
        cls.gateways = stack.enter_context(Gateways(1))
        cls.near, cls.far = cls.gateways.servers[0], cls.network.add_server(cls.gateways)
        cls.load = BrokenLoad(cls.gateways)
        cls.load.write_seeds()

    def setUp(self):
        import boto3
        from botocore.config import Config
        self.name = self.id().rpartition(".")[2][:60]
        self.iam = boto3.client("iam", endpoint_url=self.near.endpoint, region_name="us-east-1",
                                aws_access_key_id=ACCESS_KEY, aws_secret_access_key=SECRET_KEY,
                                config=Config(read_timeout=90, retries={"total_max_attempts": 1}))
        self.iam.create_user(UserName=self.name)
        self.iam.put_user_policy(UserName=self.name, PolicyName="all", PolicyDocument=json.dumps({
            "Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "*"}]}))
        self.key = self.iam.create_access_key(UserName=self.name)["AccessKey"]
        wait_for(lambda: self.as_user() == 200, 60, "the user to be served")

    def as_user(self):
        """The far server's answer to a request for which it needs nothing but its memory; None if it gives none."""
        client = Wire(self.far.s3_address, self.key["AccessKeyId"], self.key["SecretAccessKey"], timeout_s=3)
        with contextlib.closing(client), contextlib.suppress(TimeoutError):
            return client.request("GET", "/box", {"versioning": ""}).status

    def revoke_key(self):
        self.iam.delete_access_key(UserName=self.name, AccessKeyId=self.key["AccessKeyId"])

    def fenced(self):
        return set(self.gateways.cluster.fenced())

    def under_load(self, fault):
        """Calls fault(counter) among busy clients, and then looks at what is left."""
        path = "/box/" + self.name
        with Counter(self.gateways.servers, path) as counter:
            def during():
                fault(counter)
                wait_for(lambda: serves(self.far), 120, "the server to serve again")
            self.load.run(2, during=during, clients=4)
        self.assertEqual(len(counter.counted), len(set(counter.counted)))
        with contextlib.closing(wire(self.far)) as client:
            self.assertGreaterEqual(int(client.request("GET", path).body), max(counter.counted))
        self.load.check_all()
        self.assertEqual(wait_for(self.as_user, 60, "an answer"), 403)

    def test_from_the_whole_cluster(self):
        for name in ("moves", "stays"):
            self.far.run_verb("volume", "create", name, "32M", "--on", "ceph")
        wait_for(lambda: "moves" in self.near.run_verb("volume", "list").stdout, 30, "the volume to be known")
        stays = Nbd(self.far.nbd_socket, "stays")
        self.addCleanup(stays.close)
        stays.request(WRITE, FUA, 0, b"s" * 4096)
        ledger = Ledger(self.far, "moves", 0)
        wait_for(lambda: len(ledger.durable) > 20, 60, "enough to be written")
        mine = b"\xff" * (10 * MIB)

        def move_volume():
            with Nbd(self.near.nbd_socket, "moves") as disk:
                disk.request(WRITE, FUA, 30 * MIB, b"n" * 4096)
                for offset, number in dict(ledger.durable).items():
                    self.assertGreaterEqual(int.from_bytes(disk.request(READ, 0, offset, length=8), "big"), number)
                disk.request(WRITE, FUA, 0, mine)

        def fault(counter):
            with self.network.cut(self.network.everything), concurrent.futures.ThreadPoolExecutor(1) as pool:
                moved = pool.submit(move_volume)
                self.revoke_key()
                self.assertIn(self.as_user(), (None, 503))
                counter.wait_for_more()
                moved.result(120)
        self.under_load(fault)
        # What it had under way arrives late, and is refused.
        ledger.join(90)
        self.assertFalse(ledger.is_alive())
        with Nbd(self.near.nbd_socket, "moves") as disk:
            self.assertTrue(disk.request(READ, 0, 0, length=len(mine)) == mine)
        stays.request(WRITE, FUA, 0, b"t" * 4096)

    def test_from_the_monitors(self):
        before = self.fenced()

        def fault(counter):
            with self.network.cut(self.network.monitor):
                self.revoke_key()
                self.assertEqual(wait_for(self.as_user, 60, "an answer"), 403)
                counter.wait_for_more()
                self.assertTrue(serves(self.far))
        self.under_load(fault)
        self.assertEqual(self.fenced(), before)

    def test_from_the_drive_that_carries_the_calls(self):
        s3 = self.near.boto3(config={"read_timeout": 90})
        deny = {"Effect": "Deny", "Principal": "*", "Action": "s3:GetBucketVersioning", "Resource": "arn:aws:s3:::box"}
        self.addCleanup(s3.delete_bucket_policy, Bucket="box")

        def fault(counter):
            with self.network.cut(self.network.drives("gateways")[0]):
                s3.put_bucket_policy(Bucket="box", Policy=json.dumps({"Version": "2012-10-17", "Statement": [deny]}))
                self.assertIn(self.as_user(), (None, 503))
                counter.wait_for_more()
        self.under_load(fault)

    def test_from_another_drive(self):
        before = self.fenced()

        def fault(counter):
            with concurrent.futures.ThreadPoolExecutor(1) as pool:
                with self.network.cut(self.network.drives("gateways")[1]):
                    # It waits for the healing if the far server needs that drive to read the keys.
                    revoked = pool.submit(self.revoke_key)
                    counter.wait_for_more()
                    if revoked.done():
                        self.assertIn(self.as_user(), (None, 403))
                revoked.result(120)
        self.under_load(fault)
        self.assertEqual(self.fenced(), before)


if __name__ == "__main__":
    unittest.main(verbosity=2)
