"""An erasure-coded pool for bodies and for the bytes of volumes."""

import contextlib
import http.client
import os
import unittest
import urllib.parse

from gateways import empty_bucket
from space import MIB, OnPools, nbd_wire, put
from strata_server import StrataServer


class DataPool(OnPools):
    STORE = "bluestore"  # the others allow no overwrites in such a pool

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.cluster.ceph("osd", "erasure-code-profile", "set", "small", "k=2", "m=1", "crush-failure-domain=osd")

    def pools(self):
        return self.new_pool(), self.new_pool("erasure", "small")

    def test_all_servers_agree_and_older_bodies_stay(self):
        index, data = self.pools()
        first = self.serve(index)
        bodies = {"before": os.urandom(5 * MIB)}
        first.boto3().put_object(Bucket="box", Key="before", Body=bodies["before"])
        before = self.stored(index, "body.")
        second = self.serve(index, "--data-pool", data)
        for size in (1, 4097, 8191, 4 * MIB, 9 * MIB + 1):  # stripes have 8 KiB
            bodies[str(size)] = os.urandom(size)
            second.boto3().put_object(Bucket="box", Key=str(size), Body=bodies[str(size)])
        second.kill()
        third = self.serve(index)
        bodies["after"] = os.urandom(100_000)
        third.boto3().put_object(Bucket="box", Key="after", Body=bodies["after"])
        self.assertEqual(self.stored(index, "body."), before)
        self.assertEqual(len(self.stored(data, "body.")), 7)
        for server in (first, third):
            s3 = server.boto3()
            for key, body in bodies.items():
                self.assertTrue(s3.get_object(Bucket="box", Key=key)["Body"].read() == body, key)
                tail = s3.get_object(Bucket="box", Key=key, Range="bytes=-70001")["Body"].read()
                self.assertTrue(tail == body[-70001:], key)
        self.assertEqual({pool["path"]: pool["state"] for pool in third.status()["store"]["drives"]},
                         {"ceph:" + index: "replicated", "ceph:" + data: "erasure-coded"})
        # Versions without data pools refuse any other first line than "strata shards 1".
        self.assertTrue(self.rados(index, "-N", "strata", "get", "shards", "-").startswith("strata shards 2\n"))
        with self.assertRaisesRegex(RuntimeError, f"has its data in the pool {data}, not in"):
            self.serve(index, "--data-pool", self.new_pool())
        empty_bucket(third, "box")
        self.reclaimed([first, third], lambda: not self.stored(index, "body.") and not self.stored(data, "body."),
                       "both pools to be empty")

    def test_a_move_fills_it(self):
        index, data = self.pools()
        body = os.urandom(5 * MIB)
        with StrataServer(arguments=["--buckets", "box"], environment=self.cluster.environment) as old:
            old.boto3().put_object(Bucket="box", Key="key", Body=body)
            old.run_verb("move", "--to", "ceph:" + index, "--data-pool", data)
            old.run_verb("move", "--finish")
        self.assertEqual((len(self.stored(index, "body.")), len(self.stored(data, "body."))), (0, 2))
        self.assertTrue(self.serve(index).boto3().get_object(Bucket="box", Key="key")["Body"].read() == body)

    def test_what_a_killed_server_left_in_the_data_pool_is_removed(self):
        index, data = self.pools()
        one, two = self.serve(index), self.serve(index, "--data-pool", data)
        kept = os.urandom(100_000)
        two.boto3().put_object(Bucket="box", Key="kept", Body=kept)
        own = self.stored(data, "body.")
        with begun_upload(two, 6 * MIB):
            self.until(lambda: self.stored(data, "body.") > own, "a piece of the upload")
            two.kill()
        self.reclaimed([one], lambda: self.stored(data, "body.") == own, "the piece to go")
        self.assertEqual(one.boto3().get_object(Bucket="box", Key="kept")["Body"].read(), kept)

    def test_volumes_use_it_if_it_allows_overwrites_and_it_can_be_emptied_when_full(self):
        index, data = self.pools()
        server = self.serve(index, "--data-pool", data)
        block = os.urandom(2 * MIB)
        for name in ("replicated", "coded"):
            server.run_verb("volume", "create", name, "64M", "--on", "ceph")
            with self.disk(server, name) as disk:
                self.assertEqual(disk.write(512, block), 0)
                disk.flush()
                self.assertTrue(disk.read(512, len(block)) == block)
            self.cluster.ceph("osd", "pool", "set", data, "allow_ec_overwrites", "true")
        self.assertEqual([len(self.stored(pool, "rbd_data.")) for pool in (index, data)], [1, 1])
        self.assertEqual(put(server, "large", 2 * MIB), 200)
        self.cluster.ceph("osd", "pool", "set-quota", data, "max_bytes", "1M")
        self.until(lambda: f"the pool {data} is full" in server.run_verb("health").stdout, "the quota to count")
        self.assertEqual(put(server, "more", MIB), 507)
        empty_bucket(server, "box")
        server.run_verb("volume", "delete", "coded")
        self.until(lambda: server.run_verb("health").stdout.strip() == "ready", "room")
        self.assertEqual(put(server, "more", 9000), 200)

    def test_a_volume_that_has_lost_it_is_refused_and_can_be_deleted(self):
        index = self.new_pool()
        self.cluster.ceph("osd", "pool", "create", "lost", "4", "4")
        server = self.serve(index, "--data-pool", "lost")
        server.create_volume("disk", "64M")
        self.cluster.ceph("osd", "pool", "delete", "lost", "lost", "--yes-i-really-really-mean-it")
        self.assertRaises(nbd_wire.Refused, self.disk, server, "disk")
        server.run_verb("volume", "delete", "disk")
        self.until(lambda: not self.stored(index, "rbd_header."), "the image to go")

    def test_a_wrong_pool_is_refused_with_what_to_do(self):
        index, data = self.pools()
        for arguments, advice in (([data], f"--store ceph:POOL --data-pool {data}"),
                                  ([index, "--rbd-pool", data], f"rbd_default_data_pool {data}"),
                                  ([index, "--data-pool", "absent"], "ceph osd pool create absent"),
                                  ([index, "--data-pool", index], "another pool")):
            with self.subTest(arguments), self.assertRaisesRegex(RuntimeError, advice):
                self.serve(*arguments)
        self.assertEqual(self.stored(data, "") | self.stored(index, "data-pool"), set())


def begun_upload(server, sent):
    """The connection of a PUT that has sent so much, and never sends the rest."""
    url = urllib.parse.urlsplit(server.boto3().generate_presigned_url("put_object", {"Bucket": "box", "Key": "cut"}))
    connection = http.client.HTTPConnection(url.netloc, timeout=120)
    connection.request("PUT", f"{url.path}?{url.query}", os.urandom(sent), {"Content-Length": str(2 * sent)})
    return contextlib.closing(connection)


if __name__ == "__main__":
    unittest.main(verbosity=2)
