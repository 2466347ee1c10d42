"""Shards divide while they are written to and listed: by two stores in one program (division.cc), and by servers of
which one stands still, is cut off or dies in the middle of a division."""

import concurrent.futures
import contextlib
import itertools
import os
import re
import signal
import subprocess
import threading
import unittest

from ceph_cluster import CephCluster, missing_programs
from gateways import BrokenLoad, Gateways, Refusable, serves
from kill_load import BROKEN
from network import Network, missing_for_partitions
from strata_server import wait_for

# Shards are divided at a third of this.
SMALL_SHARDS = {"CEPH_ARGS": "--osd_deep_scrub_large_omap_object_key_threshold=300"}


@unittest.skipIf(missing_programs(), missing_programs())
class Division(unittest.TestCase):
    def test_under_load(self):
        with CephCluster() as ceph:
            run = subprocess.run([os.environ["STRATA_CEPH_DIVISION"]], env={**os.environ, **ceph.environment},
                                 capture_output=True, text=True, timeout=400, check=False)
            self.assertEqual(run.returncode, 0, (run.stdout + run.stderr)[-5000:])


@unittest.skipIf(missing_for_partitions(), missing_for_partitions())
class InterruptedDivisions(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.network = stack.enter_context(Network())
        self.gateways = stack.enter_context(Gateways(1, environment=SMALL_SHARDS))
        self.near, self.far = self.gateways.servers[0], self.network.add_server(self.gateways)
        self.written, self.stop = [], threading.Event()

    def write(self, name, server):
        """New keys, each with its name as its body."""
        for number in itertools.count():
            key = f"{number % 97}-{name}-{number}"
            with contextlib.suppress(*BROKEN), contextlib.closing(Refusable(server, pause_s=0.01)) as client:
                self.assertEqual(client.request("PUT", "/box/" + key, body=key.encode()).status, 200)
                self.written.append(key)
            if self.stop.is_set():
                return

    def check_listing(self, server):
        before = set(self.written)
        pages = server.boto3().get_paginator("list_objects_v2").paginate(Bucket="box")
        listed = [one["Key"] for page in pages for one in page.get("Contents", [])]
        self.assertEqual(listed, sorted(set(listed)))
        self.assertEqual(before - set(listed), set())

    def list_all_the_time(self):
        while not self.stop.wait(0.2):
            self.check_listing(self.near)

    def stop_in_a_division(self):
        """The shard that the far server was dividing when it got SIGSTOP."""
        with open(self.far.folder / "server.log", errors="replace") as log:
            log.seek(0, os.SEEK_END)
            for _ in range(100_000):
                begun = re.search(r"dividing\W+(\d+)", log.readline())
                if not begun:
                    self.stop.wait(0.001)
                    continue
                self.far.process.send_signal(signal.SIGSTOP)
                if "shard." + begun[1] in self.gateways.shards():
                    return "shard." + begun[1]
                self.far.process.send_signal(signal.SIGCONT)
        raise TimeoutError("no division was caught")

    def wait_until_divided(self, shard):
        wait_for(lambda: shard not in self.gateways.shards(), 120, "the division to be finished")

    def faults(self):
        def interrupt(fault):
            # The near server divides only what the far one has left, so that the far one has the lease.
            self.near.run_verb("worker", "pause", "shards")
            shard = self.stop_in_a_division()
            self.near.run_verb("worker", "resume", "shards")
            fault(shard)
            wait_for(lambda: serves(self.far), 120, "the server to serve again")

        def stands_still(shard):
            wanted = len(self.written) + 20
            wait_for(lambda: len(self.written) >= wanted, 60, "the other server to go on")
            self.far.process.send_signal(signal.SIGCONT)
            self.wait_until_divided(shard)

        def is_cut_off(shard):
            with self.network.cut(self.network.everything):
                self.far.process.send_signal(signal.SIGCONT)
                self.wait_until_divided(shard)

        def dies(shard):
            self.far.kill()
            self.wait_until_divided(shard)
            self.far.start()

        for fault in (stands_still, is_cut_off, dies):
            interrupt(fault)

    def test_nothing_is_lost(self):
        load = BrokenLoad(self.gateways)
        load.write_seeds()
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            clients = [pool.submit(self.write, name, server)
                       for name, server in (("a", self.near), ("b", self.far), ("c", self.far))]
            clients.append(pool.submit(self.list_all_the_time))
            try:
                load.run(2, during=self.faults, clients=2)
            finally:
                self.stop.set()
                self.far.process.send_signal(signal.SIGCONT)
            for client in clients:
                client.result(120)
        load.check_all()
        for server in self.gateways.servers:
            self.check_listing(server)
        with contextlib.closing(Refusable(self.far, pause_s=0)) as client:
            for key in self.written:
                self.assertEqual(client.request("GET", "/box/" + key).text(), key)


if __name__ == "__main__":
    unittest.main(verbosity=2)
