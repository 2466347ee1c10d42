"""Who is cut off from the cluster, and who is not: a pause of seconds, a look and an outage fence nobody."""

import concurrent.futures
import contextlib
import signal
import subprocess
import threading
import unittest

from ceph_cluster import POOL, missing_programs
from gateways import Gateways, serves, wire
from nbd_ledger import FLUSH, FUA, READ, WRITE, RequestFailed
from nbd_ledger import Wire as Nbd
from strata_server import wait_for

PAUSE_SECONDS = 10   # that a server may stand still
OUTAGE_SECONDS = 35  # longer than watches last, and than operations wait


@contextlib.contextmanager
def stopped(server):
    server.process.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        server.process.send_signal(signal.SIGCONT)


def change_settings(server):
    document = b"<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"
    with contextlib.closing(wire(server)) as client:
        return client.request("PUT", "/box", {"versioning": ""}, document).status


@unittest.skipIf(missing_programs(), missing_programs())
class Fencing(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.gateways = Gateways(2)
        cls.gateways.__enter__()
        cls.addClassCleanup(cls.gateways.__exit__)
        cls.one, cls.two = cls.gateways.servers

    def setUp(self):
        self.before = set(self.gateways.cluster.fenced())

    def fenced(self):
        return set(self.gateways.cluster.fenced()) - self.before

    def written_volume(self, name):
        """A client that writes to a new volume through the first server."""
        self.one.run_verb("volume", "create", name, "16M", "--on", "ceph")
        wait_for(lambda: name in self.two.run_verb("volume", "list").stdout, 30, "the volume to be known")
        disk = Nbd(self.one.nbd_socket, name)
        self.addCleanup(disk.close)
        disk.request(WRITE, FUA, 0, b"a" * 4096)
        return disk

    def write_through_two(self, name):
        with Nbd(self.two.nbd_socket, name) as disk:
            disk.request(WRITE, FUA, 0, b"b" * 4096)

    def test_a_pause_fences_nobody_whatever_the_other_server_is_asked(self):
        disk = self.written_volume("paused")
        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            with stopped(self.one):
                settings = pool.submit(change_settings, self.two)
                write = pool.submit(self.write_through_two, "paused")
                snapshot = pool.submit(self.two.run_verb, "snapshot", "create", "paused")
                threading.Event().wait(PAUSE_SECONDS)
            self.assertEqual(settings.result(90), 200)
            self.assertRaises(RequestFailed, write.result, 90)
            snapshot.result(90)
        self.assertEqual(disk.request(READ, 0, 0, length=4096), b"a" * 4096)
        disk.request(WRITE, FUA, 0, b"c" * 4096)
        self.assertEqual(self.fenced(), set())

    def test_only_a_write_takes_a_volume_from_a_hung_server_and_only_that_volume(self):
        taken, spared = self.written_volume("taken"), self.written_volume("spared")
        with stopped(self.one), Nbd(self.two.nbd_socket, "spared") as reader:
            self.write_through_two("taken")
            fenced = self.fenced()
            self.assertTrue(fenced)
            # By now it has been silent for long enough, and still none of this fences it.
            for look in ("--size", "--map"):
                subprocess.run(["nbdinfo", look, self.two.nbd_uri("spared")], check=True, capture_output=True,
                               timeout=60)
            self.assertEqual(reader.request(READ, 0, 0, length=4096), b"a" * 4096)
            reader.request(FLUSH)
            refused = self.two.run_verb("volume", "rbd-snapshot", "create", "spared", "now", check=False)
            self.assertIn("does not answer", refused.stderr)
            self.assertNotIn("volume=spared", [word for line in self.two.log().splitlines() if "fenced" in line
                                               for word in line.split()])
        self.assertRaises(RequestFailed, taken.request, WRITE, FUA, 0, b"c" * 4096)
        spared.request(WRITE, FUA, 0, b"c" * 4096)
        wait_for(lambda: serves(self.one), 60, "the server to serve again")

    def test_nobody_waits_for_a_server_that_has_ended(self):
        third = self.gateways.add()
        self.assertEqual(third.stop(), 0)
        self.assertEqual((change_settings(self.two), self.fenced()), (200, set()))
        third.start()
        third.kill()
        self.assertEqual(change_settings(self.two), 200)
        self.assertEqual(len(self.fenced()), 1)
        self.assertIn("it has ended", self.one.log() + self.two.log())

    def test_an_outage_of_the_cluster_fences_nobody(self):
        disk = self.written_volume("outage")
        cluster = self.gateways.cluster
        # No placement group has enough copies then.
        cluster.ceph("osd", "pool", "set", POOL, "min_size", "3")
        cluster.ceph("osd", "set", "noup")
        cluster.ceph("osd", "down", "0")
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            changed = pool.submit(wait_for, lambda: change_settings(self.two) == 200, 180, "the cluster's return")
            threading.Event().wait(OUTAGE_SECONDS)
            self.assertFalse(changed.done())
            cluster.ceph("osd", "unset", "noup")
            changed.result(180)
        disk.request(WRITE, FUA, 0, b"c" * 4096)
        wait_for(lambda: serves(self.one), 60, "the server to serve again")
        self.assertEqual(self.fenced(), set())


if __name__ == "__main__":
    unittest.main(verbosity=2)
