"""A server dies with a volume's RBD lock, which it took for a snapshot: no record names it as the writer."""

import concurrent.futures
import json
import signal
import subprocess
import unittest

from attached_volume import why_not
from ceph_cluster import POOL, missing_programs
from gateways import Gateways
from strata_server import wait_for

WATCH_SECONDS = 36  # Ceph's default of 30 ends within a second of an ordinary NBD handshake's time, before or after


@unittest.skipIf(missing_programs(), missing_programs())
class DeadLockOwner(unittest.TestCase):
    def setUp(self):
        self.gateways = self.enterContext(Gateways(2))
        self.gateways.cluster.ceph("config", "set", "osd", "osd_client_watch_timeout", str(WATCH_SECONDS))
        self.survivor, dying = self.gateways.servers
        dying.run_verb("volume", "create", "disk", "16M", "--on", "ceph")
        wait_for(lambda: "disk" in self.survivor.run_verb("volume", "list").stdout, 30, "the volume to be known")
        self.kill_in_a_snapshot(dying)

    def rbd(self, *arguments):
        return ["rbd", "-c", self.gateways.cluster.environment["CEPH_CONF"], *arguments, f"{POOL}/disk"]

    def output(self, *command):
        run = subprocess.run(command, capture_output=True, text=True, timeout=120)
        self.assertEqual(run.returncode, 0, run.stderr + self.survivor.log()[-2000:])
        return run.stdout

    def kill_in_a_snapshot(self, server):
        """A watcher of the image that does not answer keeps the snapshot waiting, with the lock held."""
        with (subprocess.Popen(self.rbd("watch"), stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as watcher,
              concurrent.futures.ThreadPoolExecutor(1) as pool):
            try:
                wait_for(lambda: "watcher=" in self.output(*self.rbd("status")), 60, "the watcher")
                watcher.send_signal(signal.SIGSTOP)
                pool.submit(server.run_verb, "volume", "rbd-snapshot", "create", "disk", "now", check=False)
                wait_for(lambda: "auto" in self.output(*self.rbd("lock", "list")), 60, "the snapshot's lock")
                server.kill()
            finally:
                watcher.send_signal(signal.SIGCONT)
        self.assertIn("auto", self.output(*self.rbd("lock", "list")))

    def test_an_nbd_client_of_another_server_waits_until_ceph_frees_the_lock(self):
        self.output("qemu-io", "-f", "raw", "-c", "write -P 7 0 4k", "-c", "read -P 7 0 4k",
                    self.survivor.nbd_uri("disk"))

    @unittest.skipIf(why_not(), why_not())
    def test_so_does_an_attach(self):
        self.addCleanup(self.survivor.run_verb, "volume", "detach", "disk", check=False)
        attached = self.survivor.run_verb("volume", "attach", "disk", "--as", "fuse", "--json")
        self.output("qemu-io", "-f", "raw", "-c", "write -P 7 0 4k", "-c", "flush",
                    json.loads(attached.stdout)["device"])
        self.output("qemu-io", "-r", "-f", "raw", "-c", "read -P 7 0 4k", self.survivor.nbd_uri("disk:ro"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
