"""Several servers whose objects lie in one Ceph cluster, for one test."""

import concurrent.futures
import contextlib
import json
import os
import pathlib
import random
import subprocess
import threading

from ceph_cluster import POOL, CephCluster
from kill_load import Lost, State, Worker
from s3_wire import Wire
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer, wait_for

BUCKET = "kill"  # of kill_load's clients
INSTANCES = "bb4fd60328fc3bd09"  # how the name of the body of instances.json begins, which lists every server


class Gateways:
    """with Gateways(3) as them: them.servers[0].boto3()"""

    def __init__(self, count=2, buckets=BUCKET + ",box", environment=None, **cluster):
        self.cluster = CephCluster(**cluster)
        self.count, self.buckets, self.more = count, buckets, environment or {}
        self.servers = []

    def __enter__(self):
        self.cluster.__enter__()
        try:
            for _ in range(self.count):
                self.add()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for number, server in enumerate(self.servers):
            if "STRATA_CEPH_LOGS" in os.environ:
                pathlib.Path(os.environ["STRATA_CEPH_LOGS"], f"gateway{number}.log").write_text(server.log())
            server.__exit__()
        self.cluster.__exit__()

    def add(self, launcher=()):
        """launcher: the words before the server's command."""
        server = StrataServer(arguments=["--store", "ceph:" + POOL],
                              environment={**self.cluster.environment, "STRATA_BUCKETS": self.buckets, **self.more})
        command = server.command
        server.command = lambda: [*launcher, *command()]
        self.servers.append(server)
        server.start()
        return server

    def rados(self, *arguments):
        where = ["-c", self.cluster.environment["CEPH_CONF"], "-p", POOL, "-N", "strata"]
        run = subprocess.run(["rados", *where, *arguments], capture_output=True, text=True, errors="replace",
                             timeout=60, check=True)
        return run.stdout.splitlines()

    def bodies(self):
        """The objects that large bodies consist of."""
        return [name for name in self.rados("ls") if name.startswith("body.")]

    def shards(self):
        return [name for name in self.rados("ls") if name.startswith("shard.")]

    def notes(self):
        """What shards say of bodies: small ones, owned ones, dropped ones, and changes of a division."""
        return [key for shard in self.shards() for key in self.rados("listomapkeys", shard)
                if key[:1] in "bodc" and not key.startswith(INSTANCES)]

    def wait_until_empty(self, server):
        """Every object was deleted: then their space comes back, and nothing is left of a dead gateway."""
        def empty():
            server.run_verb("worker", "start", "reclaim", check=False)
            return not self.bodies() and not self.notes()
        try:
            wait_for(empty, 90, "the space to come back")
        except TimeoutError as late:
            raise Lost(f"left behind: {self.bodies()[:5]}, {self.notes()[:5]}") from late


def wire(server):
    return Wire(server.s3_address, ACCESS_KEY, SECRET_KEY, timeout_s=90)


class Refusable(Wire):
    """A client of a server that may be cut off. A 503 counts as a broken connection: the request may have been
    carried out. It pauses before each request, so that a long test does not fill the cluster."""

    def __init__(self, server, pause_s=0.03):
        super().__init__(server.s3_address, ACCESS_KEY, SECRET_KEY, timeout_s=90)
        self.pause_s = pause_s

    def request(self, *arguments, **named):
        threading.Event().wait(self.pause_s)
        answer = super().request(*arguments, **named)
        if answer.status == 503:
            raise ConnectionError(answer.text())
        return answer


def serves(server):
    """Whether it reads from all shards."""
    with contextlib.closing(wire(server)) as client:
        return client.request("GET", "/" + BUCKET, {"max-keys": 1}).status == 200


def at_once(*calls):
    """The results of functions that begin at the same moment."""
    barrier = threading.Barrier(len(calls))

    def run(call):
        barrier.wait(30)
        return call()
    with concurrent.futures.ThreadPoolExecutor(len(calls)) as pool:
        return [done.result(120) for done in [pool.submit(run, call) for call in calls]]


def empty_bucket(server, bucket):
    """Deletes every version, and every upload."""
    s3 = server.boto3()
    for page in s3.get_paginator("list_object_versions").paginate(Bucket=bucket):
        names = [{"Key": one["Key"], "VersionId": one["VersionId"]}
                 for kind in ("Versions", "DeleteMarkers") for one in page.get(kind, [])]
        if names:
            answer = s3.delete_objects(Bucket=bucket, Delete={"Objects": names, "Quiet": True})
            if answer.get("Errors"):
                raise Lost(json.dumps(answer["Errors"][:3]))
    for page in s3.get_paginator("list_multipart_uploads").paginate(Bucket=bucket):
        for upload in page.get("Uploads", []):
            s3.abort_multipart_upload(Bucket=bucket, Key=upload["Key"], UploadId=upload["UploadId"])


class Client(Worker):
    """One of kill_load's clients, until it is told to stop or its gateway dies."""

    def __init__(self, number, state, seed, stop):
        super().__init__(number, state, seed)
        self.stop = stop

    def goes_on(self):
        return not self.stop.is_set()


class Load(State):
    """Random operations by clients of all gateways, and the check of what is left."""

    def __init__(self, gateways):
        super().__init__(gateways.servers[0])
        self.gateways, self.next = gateways, 0

    connect = staticmethod(wire)

    def wire(self):
        alive = [s for s in self.gateways.servers if s.process.poll() is None]
        self.next += 1
        return self.connect(alive[self.next % len(alive)])

    def run(self, seconds, during=lambda: None, clients=8, seed=None):
        """`during` is called in the middle. How many operations ended."""
        seed = seed or random.random()
        stop = threading.Event()
        workers = [Client(n, self, f"{seed} {n}", stop) for n in range(clients)]
        try:
            for worker in workers:
                worker.start()
            workers[0].join(seconds / 2)  # returns early when something is wrong
            during()
            workers[1].join(seconds / 2)
        finally:
            stop.set()
        for worker in workers:
            worker.join(120)
            if worker.is_alive():
                raise Lost("a client still waits after two minutes")
        for worker in workers:
            if worker.wrong:
                raise worker.wrong
        return sum(worker.done for worker in workers)


class BrokenLoad(Load):
    """The same where a server may be cut off: its clients end at their first 503."""

    connect = Refusable
