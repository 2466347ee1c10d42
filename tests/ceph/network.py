"""Partitions between one server and daemons of the cluster: packets are dropped, and nobody is told.

The test's process moves into a network namespace of its own, so no rule ever reaches the machine's. The server runs
with another group, by which its connections are told from the others."""

import contextlib
import ctypes
import json
import os
import shutil
import subprocess

from ceph_cluster import POOL, PORTS, missing_programs

CLONE_NEWNET = 0x40000000
GROUP = 54321


def missing_for_partitions():
    """Why the network cannot be cut here; empty if it can."""
    missing = [name for name in ("nft", "ip", "setpriv") if shutil.which(name) is None]
    if missing:
        return "missing: " + ", ".join(missing)
    return missing_programs() or ("" if os.geteuid() == 0 else "a network namespace needs root")


def nft(rules):
    subprocess.run(["nft", "-f", "-"], input=rules, text=True, check=True, timeout=60)


class Network:
    """with Network() as network, Gateways(1) as gateways: far = network.add_server(gateways)

    Threads and programs that begin inside have nothing but a loopback of their own."""

    def __enter__(self):
        self.libc = ctypes.CDLL(None, use_errno=True)
        self.outside = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        if self.libc.unshare(CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), "making a network namespace")
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True, timeout=60)
        return self

    def __exit__(self, *_):
        self.libc.setns(self.outside, CLONE_NEWNET)
        os.close(self.outside)

    def add_server(self, gateways):
        """The one that can be cut off."""
        self.cluster = gateways.cluster
        self.monitor = int(self.cluster.settings["PORT"])
        self.everything = f"{self.monitor}-{self.monitor + PORTS - 1}"
        nft(f"""table ip partition {{
                  chain sent {{ type filter hook output priority 0; meta skgid {GROUP} ct mark set 1; }}
                  chain received {{ type filter hook input priority 0; }}
                }}""")
        return gateways.add(launcher=["setpriv", "--regid", str(GROUP), "--clear-groups"])

    def drives(self, name):
        """The ports of the drives that have this object of Strata's; the first answers for it."""
        placed = json.loads(self.cluster.ceph("osd", "map", POOL, name, "strata", "--format=json"))
        ports = {osd["osd"]: osd["public_addrs"]["addrvec"][0]["addr"].rpartition(":")[2]
                 for osd in json.loads(self.cluster.ceph("osd", "dump", "--format=json"))["osds"]}
        return [ports[number] for number in placed["acting"]]

    @contextlib.contextmanager
    def cut(self, ports):
        """ports: `everything`, `monitor` or one of `drives`."""
        nft("".join(f"add rule ip partition received ct mark 1 tcp {end} {ports} drop\n" for end in ("sport", "dport")))
        try:
            yield
        finally:
            nft("flush chain ip partition received\n")
