"""When everything is deleted and the clients have left, space, memory and descriptors return by themselves."""

import contextlib
import os
import pathlib
import re
import subprocess

from ceph_cluster import POOL
from kill_load import Lost
from strata_server import has_sanitizer, wait_for

MIB = 1 << 20
# What may stay. A drive keeps files for its log; a server keeps caches, and connections to an outside S3 or to Ceph.
SPACE_KEPT_A_DRIVE = 24 * MIB
MEMORY_KEPT = 96 * MIB
DESCRIPTORS_KEPT = 24
RETURN_SECONDS = 60
RETURN_SECONDS_ON_CEPH = 240  # what a dead server left is removed "in a minute or two"
# A server returns free memory once it is idle, below a tenth of a core. Fast polls over TLS can keep it above that.
POLL_SECONDS = 1


def space_used(folder):
    total = 0
    for parent, _, names in os.walk(folder):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                total += os.lstat(os.path.join(parent, name)).st_blocks * 512
    return total


def descriptors(server):
    """What they refer to. An index keeps each of its tables open, however many it has."""
    targets = []
    for link in pathlib.Path(f"/proc/{server.process.pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            targets.append(os.readlink(link))
    return sorted(target for target in targets if not target.endswith((".sst", ".blob")))


class Resources:
    """Made when the servers have started and hold nothing."""

    def __init__(self, system):
        self.system = system
        status = system.servers[0].status()
        self.space_max = space_used(system.disk) + SPACE_KEPT_A_DRIVE * len(status["store"]["drives"]) + MIB
        self.memory_max = status["memory"]["used_bytes"] + MEMORY_KEPT
        self.descriptors_max = len(descriptors(system.servers[0])) + DESCRIPTORS_KEPT

    def kept(self, snapshots):
        """What has not returned, in words."""
        if chunks := snapshots.chunks():
            yield f"{len(chunks)} chunks of deleted snapshots"
        if (used := space_used(self.system.disk)) > self.space_max:
            yield f"{used // MIB} MiB of the disk, where {self.space_max // MIB} may be in use"
        if self.system.cluster and (names := self.data_in_pool()):
            yield f"{len(names)} objects in the pool, such as {names[0]}"
        for server in self.system.servers:
            status, targets = server.status(), descriptors(server)
            if status["connections"]["nbd"]:
                yield f"{status['connections']['nbd']} NBD connections"
            if len(targets) > self.descriptors_max:
                yield f"{len(targets)} descriptors, where {self.descriptors_max} may be open: {targets}"
            if gone := [one for one in targets if one.startswith(str(self.system.disk)) and one.endswith("(deleted)")]:
                yield f"deleted files that are still open: {gone}"
            if (used := status["memory"]["used_bytes"]) > self.memory_max and not has_sanitizer():
                yield f"{used // MIB} MiB of memory, where {self.memory_max // MIB} may be in use"

    def data_in_pool(self):
        run = subprocess.run(["rados", "-c", self.system.cluster.environment["CEPH_CONF"], "-p", POOL, "--all", "ls"],
                             capture_output=True, text=True, errors="replace", timeout=60, check=True)
        return re.findall(r"\b(?:body|rbd_data)\.\S+", run.stdout)

    def check_returned(self, snapshots):
        try:
            wait_for(lambda: not any(self.kept(snapshots)),
                     RETURN_SECONDS_ON_CEPH if self.system.cluster else RETURN_SECONDS, "everything to be freed",
                     interval=POLL_SECONDS)
        except TimeoutError as late:
            raise Lost(f"{late}; kept: {'; '.join(self.kept(snapshots))}") from late
