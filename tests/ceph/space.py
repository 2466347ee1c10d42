"""What the tests of a cluster's space share: one cluster for a class, pools for each test, and servers on them."""

import contextlib
import os
import pathlib
import subprocess
import sys
import unittest
import uuid

from ceph_cluster import CephCluster, missing_programs
from gateways import wire
from strata_server import StrataServer, wait_for

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2]))
from bench.common import nbd_wire  # noqa: E402

MIB = 1 << 20
PATIENCE = 120  # seconds


def put(server, key, size):
    """The status of the answer."""
    with contextlib.closing(wire(server)) as client:
        return client.request("PUT", "/box/" + key, body=os.urandom(size)).status


@unittest.skipIf(missing_programs(), missing_programs())
class OnPools(unittest.TestCase):
    STORE, DRIVE_SIZE = "memstore", "4G"

    @classmethod
    def setUpClass(cls):
        cls.cluster = CephCluster(store=cls.STORE)
        cls.cluster.settings["OSD_SIZE"] = cls.DRIVE_SIZE
        cls.cluster.__enter__()
        cls.addClassCleanup(cls.cluster.__exit__)

    def new_pool(self, *kind):
        name = "pool-" + uuid.uuid4().hex[:8]
        self.cluster.ceph("osd", "pool", "create", name, "4", "4", *kind)
        self.addCleanup(self.cluster.ceph, "osd", "pool", "delete", name, name, "--yes-i-really-really-mean-it")
        return name

    def serve(self, pool, *arguments):
        server = StrataServer(arguments=["--store", "ceph:" + pool, "--buckets", "box", *arguments],
                              environment=self.cluster.environment)
        server.ready_seconds = PATIENCE
        self.addCleanup(server.__exit__)
        server.start()
        return server

    def rados(self, pool, *arguments):
        return subprocess.run(["rados", "-p", pool, *arguments], env={**os.environ, **self.cluster.environment},
                              capture_output=True, text=True, timeout=PATIENCE, check=True).stdout

    def stored(self, pool, start):
        """The names of the pool's objects that begin so, in any namespace."""
        return {name for name in self.rados(pool, "--all", "ls").split() if name.startswith(start)}

    def until(self, condition, what):
        return wait_for(condition, PATIENCE, what)

    def reclaimed(self, servers, condition, what):
        """Hurries the reclaimer, whichever server runs it."""
        def look():
            for server in servers:
                server.run_verb("worker", "start", "reclaim")
            return condition()
        self.until(look, what)

    def disk(self, server, export):
        disk = Disk(server.nbd_socket, export)
        self.addCleanup(disk.close)
        return disk


class Disk(nbd_wire.Wire):
    def write(self, offset, data):
        """0, or the errno."""
        try:
            self.request(nbd_wire.WRITE, 0, offset, data)
        except nbd_wire.RequestFailed as failed:
            return failed.error
        return 0

    def read(self, offset, length):
        return self.request(nbd_wire.READ, 0, offset, length=length)

    def flush(self):
        self.request(nbd_wire.FLUSH)

    def trim(self, offset, length):
        self.request(nbd_wire.TRIM, 0, offset, length=length)
