"""The servers of one round, and what they stand on: a disk, a Ceph cluster, certificates, an outside S3."""

import collections
import contextlib
import random
import signal
import ssl
import threading
import time

import kill_load
import nbd_certificates
from ceph_cluster import POOL, CephCluster
from event_ledger import WEBHOOK
from kill_load import Lost
from strata_server import StrataServer
from webhook_receiver import Receiver

from .outside_s3 import OutsideS3
from .plan import Phase

KEYS_BUCKET, BULK_BUCKET, PLACE_BUCKET, EVENTS_BUCKET = "keys", "bulk", "place", "events"
PATIENCE_SECONDS = 120  # for anything; sanitizers on a busy machine included
STALE_LOCK_SECONDS = 45  # on Ceph a killed server's locks last 30 seconds, which a drive notices with some delay


class Server(StrataServer):
    def __init__(self, seed, counts, **settings):
        super().__init__(**settings)
        self.chance, self.counts = random.Random(f"starts {seed} {self.folder.name}"), counts
        self.ready_seconds = PATIENCE_SECONDS
        self.listeners = {}
        self.killed_at = float("-inf")

    def kill(self):
        self.killed_at = time.monotonic()
        super().kill()

    def start(self):
        """Half of the starts after a kill are slowed, so that whatever begins too early meets the start's own work."""
        killed = self.process is not None and self.process.returncode == -signal.SIGKILL
        ready = threading.Event()
        brake = threading.Thread(target=self._slow_down, args=(self.process, ready, self.chance.uniform(2, 5)))
        if killed and self.chance.random() < 0.5:
            self.counts["slowed starts"] += 1
            brake.start()
        try:
            super().start()
        finally:
            ready.set()
            if brake.ident:
                brake.join()
        self.listeners = self.status()["listeners"]

    def _slow_down(self, before, ready, seconds):
        """The next process runs for a twentieth of the time, as under a CPU quota. Its timers run on."""
        end = time.monotonic() + seconds
        while time.monotonic() < end and not ready.wait(0.003):
            if (process := self.process) is not before:
                process.send_signal(signal.SIGSTOP)
                ready.wait(0.06)
                process.send_signal(signal.SIGCONT)

    def runs(self):
        return self.process is not None and self.process.poll() is None

    def stop_cleanly(self):
        if status := self.stop():
            raise Lost(f"SIGTERM ended a server with status {status}: {self.log()[-3000:]}")


class System(contextlib.ExitStack):
    """Data lies in `disk`, which may be filled; logs and certificates lie in `folder`."""

    def __init__(self, setup, seed, disk, folder):
        super().__init__()
        self.setup, self.seed, self.disk, self.folder = setup, seed, disk, folder
        self.servers = []
        self.cluster = self.outside = self.tls = self.webhook = None
        self.phase = Phase()
        self.ending = None  # the server that is being killed or stopped
        self.counts = collections.Counter()

    def start(self):
        setup = self.setup
        self.webhook = self.enter_context(Receiver())
        arguments = ["--io", setup.engine, "--threads", setup.threads, "--volume-cache", setup.cache,
                     "--memory", setup.memory, "--gcs", "127.0.0.1:0", "--gcs-clients", "local",
                     "--azure", "127.0.0.1:0", "--gce", "off",
                     "--buckets", f"{kill_load.BUCKET},{KEYS_BUCKET},{BULK_BUCKET},{PLACE_BUCKET},{EVENTS_BUCKET}",
                     "--webhook", f"{WEBHOOK}={self.webhook.url}"]
        environment = {"AWS_ACCESS_KEY_ID": "outside", "AWS_SECRET_ACCESS_KEY": "outside-secret"}
        certificate = None
        if setup.tls == "on":
            authority = nbd_certificates.make_authority(self.folder, "authority")
            certificate = nbd_certificates.sign(self.folder, "server", authority, "IP:127.0.0.1", "serverAuth")
            self.tls = ssl.create_default_context(cafile=authority[0])
            arguments += ["--tls-cert", certificate[0], "--tls-key", certificate[1], "--nbd-tls", "required"]
            environment["AWS_CA_BUNDLE"] = str(authority[0])
        if setup.place == "outside":
            self.outside = self.enter_context(OutsideS3(self, certificate))
        if setup.store == "ceph":
            self.cluster = self.enter_context(CephCluster())
            arguments += ["--store", "ceph:" + POOL]
            environment |= self.cluster.environment
        elif setup.store == "one-drive":
            arguments += ["--drive", self.disk / "drive"]
        self.callback(self._kill_all)
        for name in "ab" if self.cluster else "a":
            server = Server(self.seed, self.counts, folder=self.folder / name, arguments=arguments,
                            environment=environment)
            server.data = self.disk / name
            self.servers.append(server)
            server.start()

    def _kill_all(self):
        for server in self.servers:
            if server.runs():
                server.kill()

    def check(self):
        """No server has ended by itself, and no fault so far has cost a drive or a copy."""
        for server in self.servers:
            if not server.runs():
                raise Lost(f"a server ended with status {server.process.returncode}: {server.log()[-3000:]}")
            store = server.status()["store"]
            if store["corrupt_found"] or not all(drive["in_service"] for drive in store["drives"]):
                raise Lost(f"a copy is corrupt, or a drive is out of service: {store}")

    def may_have_stale_locks(self):
        return bool(self.cluster) and any(time.monotonic() < one.killed_at + STALE_LOCK_SECONDS for one in self.servers)

    def disturbs(self, server):
        """Whether a fault under way explains that a change through this server fails."""
        return server is self.ending or self.phase.full_disk
