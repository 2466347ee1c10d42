"""Ceph's settings for its clients do not weaken what a volume promises."""

import concurrent.futures
import os
import signal
import subprocess
import unittest

from space import MIB, OnPools, nbd_wire
from strata_server import StrataServer

OLD, NEW = b"o" * 4096, b"n" * 4096


class Settings(OnPools):
    def setUp(self):
        self.pool = self.new_pool()
        self.cluster.ceph("osd", "set", "nodown")
        self.addCleanup(self.cluster.ceph, "osd", "unset", "nodown")

    def server(self, ceph_arguments=""):
        server = StrataServer(arguments=["--rbd-pool", self.pool],
                              environment=self.cluster.environment | {"CEPH_ARGS": ceph_arguments})
        return self.enterContext(server)

    def written_volume(self, server):
        server.run_verb("volume", "create", "disk", "64M", "--on", "ceph")
        disk = self.disk(server, "disk")
        self.assertEqual(disk.write(0, OLD), 0)
        disk.flush()
        return disk

    def answered_in_an_outage(self, request):
        """The outage lasts until another client has given up, after five seconds. The request must then succeed."""
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            with self.cluster.drives_stopped():
                answer = thread.submit(request)
                with self.assertRaises(subprocess.CalledProcessError):
                    self.rados(self.pool, "--rados-osd-op-timeout=5", "stat", "any")
                answered = answer.done()
            answer.result()
        return answered

    def test_a_write_outlasts_the_timeout(self):
        disk = self.written_volume(self.server("--rados-osd-op-timeout=1"))
        self.assertFalse(self.answered_in_an_outage(lambda: disk.request(nbd_wire.WRITE, nbd_wire.FUA, 8 * MIB, NEW)))
        self.assertEqual(self.disk(self.server(), "disk").read(8 * MIB, len(NEW)), NEW)

    def test_a_timeout_that_is_set_later_loses_no_trim(self):
        disk = self.written_volume(self.server())
        self.cluster.ceph("config", "set", "client", "rados_osd_op_timeout", "1")
        self.addCleanup(self.cluster.ceph, "config", "rm", "client", "rados_osd_op_timeout")
        self.assertFalse(self.answered_in_an_outage(lambda: disk.trim(0, 4 * MIB)))
        disk.flush()
        self.assertEqual(disk.read(0, len(OLD)), bytes(len(OLD)))

    def test_fua_waits_however_a_pool_spells_its_cache(self):
        subprocess.run(["rbd", "config", "pool", "set", self.pool, "rbd_cache", "1"], check=True, timeout=60,
                       env={**os.environ, **self.cluster.environment})
        disk = self.written_volume(self.server())
        self.assertFalse(self.answered_in_an_outage(
            lambda: disk.request(nbd_wire.TRIM, nbd_wire.FUA, 0, length=4 * MIB)))

    def test_another_server_reads_a_flushed_write_with_any_cache_policy(self):
        writer = self.written_volume(self.server())
        reader = self.disk(self.server("--rbd-cache-policy=writeback"), "disk")
        self.assertEqual(reader.read(0, len(OLD)), OLD)
        writer.request(nbd_wire.WRITE, nbd_wire.FUA, 0, NEW)
        self.assertEqual(reader.read(0, len(NEW)), NEW)

    def test_the_last_writer_is_always_fenced(self):
        first = self.server()
        old = self.written_volume(first)
        second = self.server("--rbd-blocklist-on-break-lock=false")
        first.process.send_signal(signal.SIGSTOP)
        try:
            new = self.disk(second, "disk")
            new.request(nbd_wire.WRITE, nbd_wire.FUA, 0, NEW)
        finally:
            first.process.send_signal(signal.SIGCONT)
        self.assertRaises(nbd_wire.RequestFailed, old.request, nbd_wire.WRITE, nbd_wire.FUA, 0, OLD)
        self.assertEqual(new.read(0, len(NEW)), NEW)


if __name__ == "__main__":
    unittest.main(verbosity=2)
