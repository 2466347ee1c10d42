"""What stands for StrataServer in a balanced run: two servers on a fresh pool, behind haproxy.

The object itself is the first server: `data`, `process`, commands and NBD are its. Every HTTP address is haproxy's.
The second server is replaced, with its data folder, before the 4th, 16th, 64th ... request. Both write to one log."""

import collections
import pathlib
import shutil
import traceback

from haproxy import SEATS, Haproxy
from strata_server import StrataServer

HTTP = ("s3", "website", "gcs", "azure", "gce", "admin")
GIVEN_FILES = ("azure-token-key.pem", "google-accounts")  # what an operator puts into the folder of each server
SPACING = 4
DRAIN_SECONDS = 2  # a request that takes longer may be waiting for the one that is held back
READY_SECONDS = 90  # after a kill a start may wait for the dead


class Run:
    """What the servers of one file of tests share, and what they have done."""

    def __init__(self, pools, kills=0):
        self.pools = pools
        self.pool_of = {}  # by data folder: a server that starts there again finds its objects
        self.kills = kills  # how many of the servers that are replaced are still to be killed, not stopped
        self.replaces = True
        self.requests = collections.Counter()
        self.replaced = 0
        self.problems = []
        self.running = set()

    def close(self):
        for server in list(self.running):
            server.stop()
        self.pools.close()

    def doubts(self):
        """Why this was no run against two servers of which one was replaced."""
        found = []
        if min(self.requests[seat] for seat in SEATS) * 4 < max(self.requests.total(), 1):
            found.append(f"the requests did not alternate: {dict(self.requests)}")
        if not self.replaced:
            found.append("no server was replaced")
        return found


def http_of(status):
    return {wire: address for wire, address in status["listeners"].items() if wire in HTTP}


def without_drives(words):
    """Tests give these options to be faster; a server on Ceph refuses them."""
    return [word for before, word in zip(["", *words], words) if not {before, word} & {"--replicas", "--durability"}]


class BalancedServer(StrataServer):
    run = None

    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        for name in ("STRATA_GCS", "STRATA_AZURE", "STRATA_GCE"):  # only one server could have the default port
            self.environment.setdefault(name, "127.0.0.1:0")
        self.ready_seconds = READY_SECONDS
        self.second = self.balancer = None

    def __exit__(self, *_):
        super().__exit__()
        if self.own_folder and self.data in self.run.pool_of:
            self.run.pools.delete(self.run.pool_of.pop(self.data))

    def _store(self):
        if self.data not in self.run.pool_of:
            self.run.pool_of[self.data] = self.run.pools.make()
        return ["--store", "ceph:" + self.run.pool_of[self.data]]

    def command(self):
        return [*without_drives(super().command()), *self._store()]

    def start(self):
        self._end_others(StrataServer.stop)  # if the test has ended `process` itself
        self.run.running.add(self)
        super().start()
        self.count, self.due = 0, SPACING
        self.balancer = Haproxy(http_of(super().status()), self._start_second(), self._before_request, self._identity())
        self.s3_address = self.balancer.addresses["s3"]
        self.endpoint = f"http://{self.s3_address}"
        self.admin = f"http://{self.balancer.addresses['admin']}"

    def _identity(self):
        pairs = zip(self.arguments, self.arguments[1:])
        return "".join(pathlib.Path(file).read_text() for word, file in pairs if word in ("--tls-cert", "--tls-key"))

    def _start_second(self):
        self.second = second = StrataServer(self.folder, [*without_drives(self.arguments), *self._store()])
        second.data = self.folder / "second"
        second.binary, second.environment, second.ready_seconds = self.binary, self.environment, self.ready_seconds
        second.data.mkdir()
        for given in (self.data / name for name in GIVEN_FILES):
            if given.exists():
                (shutil.copytree if given.is_dir() else shutil.copy)(given, second.data / given.name)
        second.start()
        return http_of(second.status())

    def _end_second(self, end):
        second, self.second = self.second, None
        if second.process.poll() is not None or end(second):
            self.run.problems.append(f"the second server ended with {second.process.returncode}: {self.log()[-3000:]}")
        shutil.rmtree(second.data)

    def _before_request(self):
        self.count += 1
        if self.count < self.due or not self.run.replaces:
            return
        self.due = self.count * SPACING
        try:
            self.replace_second()
        except Exception:  # this is not the test's thread
            self.run.problems.append(traceback.format_exc())

    def replace_second(self):
        if not self.balancer.drain("second", DRAIN_SECONDS):
            return
        kill = self.run.kills > 0 and self.count > SPACING
        self.run.kills -= kill
        self._end_second(StrataServer.kill if kill else StrataServer.stop)
        self.balancer.admit("second", self._start_second())
        self.run.replaced += 1

    def _end_others(self, end, first=lambda: None):
        """haproxy goes last, so that the answers of servers that drain reach their clients."""
        balancer, self.run.running = self.balancer, self.run.running - {self}
        if balancer:
            balancer.close_gate()
        try:
            return first()
        finally:
            self.balancer = None
            try:
                if self.second:
                    self._end_second(end)
            finally:
                if balancer:
                    self.run.requests += balancer.requests()
                    balancer.stop()

    def status(self):
        status = super().status()
        status["listeners"].update(self.balancer.addresses if self.balancer else {})
        return status

    def kill(self):
        self._end_others(StrataServer.kill, super().kill)

    def stop(self):
        return self._end_others(StrataServer.stop, super().stop)
