"""Work on snapshots of the volume while it is written: take, delete, restore, and collect their chunks."""

import itertools
import json
import random

from kill_load import Lost
from strata_server import wait_for

from .nbd_client import Disk
from .object_apis import S3
from .system import PATIENCE_SECONDS, PLACE_BUCKET
from .volumes import VOLUME, delete_volume

SNAPSHOTS_MAX = 3
RESTORED_MAX = 2


class Snapshots:
    def __init__(self, system, volumes):
        self.system, self.volumes, self.chance = system, volumes, random.Random(f"snapshots {system.seed}")
        self.numbers = itertools.count()
        self.images = {}      # of the snapshots that may be there
        self.certain = set()  # those that must
        self.restored = {}    # by a volume's name: its server and its image
        self.bucket = "strata-snapshots" if system.setup.place == "own" else PLACE_BUCKET
        place = f"s3://{self.bucket}" + (f"?endpoint={system.outside.endpoint}" if system.outside else "")
        self.to, self.source = ([], []) if system.setup.place == "own" else (["--to", place], ["--from", place])

    def clients(self):
        return [self.work]

    def work(self, stop):
        while not stop.is_set() and not self.system.ending:
            server = self.chance.choice(self.system.servers)
            steps = [self.create if len(self.certain) < SNAPSHOTS_MAX else self.delete] * 2
            if self.certain:
                steps += [self.collect] * 2 + [self.restore] * (len(self.restored) < RESTORED_MAX)
            try:
                self.chance.choice(steps)(server)
            except RuntimeError:
                # On Ceph a snapshot needs the server that writes the volume too.
                if not (self.system.disturbs(server) or self.system.ending or self.system.phase.odd_answers):
                    raise

    def create(self, server):
        name = f"snapshot-{next(self.numbers)}"
        with self.volumes.ledger.snapshot(name) as self.images[name]:
            wait_for(lambda: self.try_to_create(server, name), PATIENCE_SECONDS, "the lock of a killed server")
        self.certain.add(name)
        self.system.counts["snapshots"] += 1

    def try_to_create(self, server, name):
        may_be_locked = self.system.may_have_stale_locks()
        try:
            server.run_verb("snapshot", "create", VOLUME, "--name", name, *self.to)
        except RuntimeError as refusal:
            if may_be_locked and "is being made already" in str(refusal):
                return False
            raise
        return True

    def delete(self, server, name=None):
        name = name or self.chance.choice(sorted(self.certain))
        self.certain.remove(name)
        server.run_verb("snapshot", "delete", name, *self.source)
        del self.images[name]

    def restore(self, server, name=None):
        """The volume is read at the next check, when its snapshot may be gone."""
        name, volume = name or self.chance.choice(sorted(self.certain)), f"restored-{next(self.numbers)}"
        server.run_verb("snapshot", "restore", name, volume, *self.source)
        self.restored[volume] = server, self.images[name]

    def collect(self, server):
        """It may decline while the place is in use: what counts is what it leaves."""
        if server.run_verb("snapshot", "gc", *self.source, check=False).returncode == 0:
            self.system.counts["collections"] += 1

    def chunks(self):
        if self.system.outside:
            return self.system.outside.keys("chunks/")
        with S3(self.system, self.system.servers[0]) as s3:
            return s3.keys(self.bucket, "chunks/")

    def lose_chunks(self):
        """That may ruin the snapshots that are there, but not the next one."""
        server = self.volumes.server
        self.create(server)
        ruined = sorted(self.certain)
        with S3(self.system, server) as s3:
            for key in self.chunks()[::3]:
                if self.system.outside:
                    self.system.outside.delete(key)
                else:
                    s3.must("DELETE", f"/{self.bucket}/{key}")
                self.system.counts["lost chunks"] += 1
        self.create(server)
        for name in ruined:
            self.delete(server, name)

    def check(self):
        server = self.chance.choice(self.system.servers)
        answer = json.loads(server.run_verb("snapshot", "list", "--json", *self.source).stdout)
        listed = {one["name"] for one in answer["snapshots"]}
        if not self.certain <= listed <= set(self.images):
            raise Lost(f"snapshots {listed} are listed; {self.certain} must be, and {set(self.images)} may be")
        self.certain, self.images = listed, {name: self.images[name] for name in listed}
        for name in sorted(listed):
            self.restore(server, name)
        while self.restored:
            volume, (owner, image) = self.restored.popitem()
            try:
                with Disk(self.system, owner, volume) as disk:
                    image.check(disk, settle=True)
            except OSError as failed:
                raise Lost(f"volume {volume}, made of {image.name}, cannot be read: {failed}") from failed
            self.system.counts["snapshots read"] += 1
        for owner in self.system.servers:  # also of restores that got no answer
            for volume in owner.status()["volumes"]:
                if volume["name"] != VOLUME:
                    delete_volume(owner, volume["name"])

    def remove(self):
        self.create(self.volumes.server)  # whatever went before, it can still be done
        for name in sorted(self.certain):
            self.delete(self.volumes.server, name)
