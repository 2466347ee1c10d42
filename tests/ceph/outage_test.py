"""A cluster that does not answer or has no room: requests are refused in bounded time. And a user with few rights."""

import os
import time
import unittest

from ceph_cluster import POOL, missing_programs
from gateways import Gateways, wire
from strata_server import wait_for

# What docs/guides/ceph.md names for a user of Strata's own.
CAPABILITIES = ("mon", "profile rbd", "osd", f"allow rwx pool={POOL}")
PATIENCE_SECONDS = 45


@unittest.skipIf(missing_programs(), missing_programs())
class Outages(unittest.TestCase):
    def test_no_room_is_said_and_deletes_go_on(self):
        with Gateways(1) as gateways:
            client = wire(gateways.servers[0])
            self.assertEqual(client.request("PUT", "/kill/large", body=os.urandom(9 << 20)).status, 200)
            gateways.cluster.ceph("osd", "pool", "set-quota", POOL, "max_bytes", str(1 << 20))
            for size in (9 << 20, 100):
                wait_for(lambda n=size: client.request("PUT", "/kill/more", body=os.urandom(n)).status == 507, 60,
                         "the quota to count")
            self.assertEqual(client.request("GET", "/kill/large").status, 200)
            self.assertEqual(client.request("DELETE", "/kill/large").status, 204)
            self.assertEqual(client.request("DELETE", "/kill/more").status, 204)
            wait_for(lambda: client.request("PUT", "/kill/more", body=b"x").status == 200, 60, "room again")

    def test_a_cluster_that_does_not_answer(self):
        with Gateways(1) as gateways:
            server = gateways.servers[0]
            self.assertEqual(wire(server).request("PUT", "/kill/key", body=b"x").status, 200)
            for daemon in ("osd.0", "osd.1", "osd.2", "mon.a"):
                gateways.cluster.kill(daemon)
            for method, path in (("PUT", "/kill/key"), ("GET", "/kill/key"), ("PUT", "/kill-new")):
                began = time.monotonic()
                self.assertEqual(wire(server).request(method, path, body=b"").status, 503, server.log()[-2000:])
                self.assertLess(time.monotonic() - began, 2 * PATIENCE_SECONDS)
            # It says with its status that it could not end everything; stop() fails if it waits for ever.
            self.assertIn(server.stop(), (0, 1))

    def test_a_user_with_few_rights(self):
        with Gateways(0, auth="cephx") as gateways:
            ceph = gateways.cluster
            conf = ceph.environment["CEPH_CONF"]
            ceph.ceph("auth", "get-or-create", "client.strata", *CAPABILITIES, "-o", ceph.folder + "/client.keyring")
            text = open(conf, encoding="utf-8").read()
            with open(ceph.folder + "/user.conf", "w", encoding="utf-8") as file:
                file.write(text.replace(ceph.folder + "/keyring", ceph.folder + "/client.keyring"))
            ceph.environment = {"CEPH_CONF": conf}
            gateways.more = {"CEPH_CONF": ceph.folder + "/user.conf", "CEPH_ARGS": "--id strata"}
            one, two = gateways.add(), gateways.add()
            two.kill()
            # This needs the right to cut the dead one off.
            s3 = one.boto3(config={"read_timeout": 90})
            s3.put_bucket_versioning(Bucket="box", VersioningConfiguration={"Status": "Enabled"})
            s3.put_object(Bucket="box", Key="key", Body=os.urandom(100_000))
            self.assertEqual(len(s3.get_object(Bucket="box", Key="key")["Body"].read()), 100_000)
            self.assertTrue(ceph.ceph("osd", "blocklist", "ls").strip())


if __name__ == "__main__":
    unittest.main(verbosity=2)
