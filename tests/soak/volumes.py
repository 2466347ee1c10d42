"""Work on a volume: one client after the other writes, flushes and reads, and then disconnects or dies."""

import errno
import os
import random

from bench.common import nbd_wire
from kill_load import Lost
from strata_server import wait_for

from .block_ledger import BLOCK, BLOCKS, BlockLedger, content
from .nbd_client import WRITE_ZEROES, Disk
from .system import PATIENCE_SECONDS

VOLUME = "disk"
LIMITS = {
    "none": [],
    "gp3": ["--profile", "gp3"],
    "iops": ["--iops", "500"],
    "layers": ["--layer", "delay:median=1ms,p99=20ms", "--layer", "throttle:throughput=20M", "--layer", "meter"],
}
EXTENT = 8           # blocks; requests that are under way together lie in different extents
REQUESTS_MAX = 160   # more than a connection has slots


def delete_volume(server, name):
    """A client that has just left counts until the server has noticed."""
    runs = []

    def deleted():
        runs.append(server.run_verb("volume", "delete", name, check=False))
        return runs[-1].returncode == 0
    try:
        wait_for(deleted, PATIENCE_SECONDS, f"volume {name} to be deleted")
    except TimeoutError as late:
        raise Lost(f"{late}: {runs[-1].stderr}") from late


class Volumes:
    def __init__(self, system):
        self.system, self.chance = system, random.Random(f"volumes {system.seed}")
        self.ledger = BlockLedger("the volume")
        self.server = system.servers[0]
        self.area = range(0)  # the extents of this phase; chunks outside it are shared with older snapshots
        self.abandoned = []   # what the last client was writing when it died
        self.export = VOLUME  # exclusive from a death that the server may not see to the next orderly end
        self.server.run_verb("volume", "create", VOLUME, str(BLOCKS * BLOCK), *LIMITS[system.setup.limits],
                             *(["--encrypted"] if system.setup.encryption == "on" else []),
                             *(["--on", "ceph"] if system.cluster else []))

    def connect(self):
        return Disk(self.system, self.server, self.export, over_tcp=self.chance.random() < 0.6)

    def clients(self):
        first = self.chance.randrange(BLOCKS // EXTENT - REQUESTS_MAX + 1)
        self.area = range(first, first + REQUESTS_MAX)
        return [self.work]

    def work(self, stop):
        try:
            while not stop.is_set():
                with self.connect() as disk:
                    self.one_client(disk)
        except OSError:
            if self.server is not self.system.ending:
                raise
            self.server = self.chance.choice(self.system.servers)

    def one_client(self, disk):
        contested, self.abandoned = self.abandoned[-4:], []
        self.write_durably(disk, contested)
        for _ in range(self.chance.randrange(1, 6)):
            self.write_durably(disk, self.draw_ranges(16))
            for blocks in contested + self.draw_ranges(2):
                self.ledger.check(disk, blocks)
        ranges = self.draw_ranges(REQUESTS_MAX)
        sent = self.send_writes(disk, ranges)
        if self.chance.random() < 0.6:
            self.abandoned = ranges
            if self.export == VOLUME and self.chance.random() < 0.5:
                disk.wait_until_its_end_would_show()
            else:
                self.export = VOLUME + ":exclusive"
            self.system.counts["killed clients"] += 1
            return
        disk.send(nbd_wire.DISCONNECT)  # what was sent before must still be done and answered
        done = self.receive_writes(disk, sent)
        with self.connect() as other:
            other.call(nbd_wire.FLUSH)
        self.note_flushed(done)
        self.export = VOLUME

    def draw_ranges(self, count_max):
        return [range(extent * EXTENT + self.chance.randrange(EXTENT), (extent + 1) * EXTENT)
                for extent in self.chance.sample(self.area, self.chance.randint(1, count_max))]

    def send_writes(self, disk, ranges, flags=0):
        sent = {}
        for blocks in ranges:
            kind = self.chance.choices((nbd_wire.WRITE, WRITE_ZEROES, nbd_wire.TRIM), (18, 1, 1))[0]
            write = next(self.ledger.numbers) if kind == nbd_wire.WRITE else 0
            data = b"".join(content(write, block) for block in blocks) if write else b""
            self.ledger.sent(write, blocks)
            sent[disk.send(kind, blocks.start * BLOCK, len(blocks) * BLOCK, data, flags)] = write, blocks
        return sent

    def receive_writes(self, disk, sent):
        done = []
        for _ in sent:
            cookie, error, _ = disk.receive()
            if not error:
                done.append(sent[cookie])
            elif error != errno.ENOSPC or not self.system.phase.full_disk:
                raise OSError(error, f"a write to the volume: {os.strerror(error)}")
        return done

    def write_durably(self, disk, ranges):
        flags = self.chance.choice((0, 0, nbd_wire.FUA))
        done = self.receive_writes(disk, self.send_writes(disk, ranges, flags))
        if not flags:
            disk.call(nbd_wire.FLUSH)
        self.note_flushed(done)

    def note_flushed(self, done):
        for write, blocks in done:
            self.ledger.flushed(write, blocks)
        self.system.counts["flushed writes"] += len(done)

    def check(self):
        with self.connect() as disk:
            self.ledger.check(disk)

    def remove(self):
        delete_volume(self.server, VOLUME)
