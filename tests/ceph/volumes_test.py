"""Volumes on a real Ceph cluster, through two gateways: what one does the other knows, one of them writes, and
when that dies or hangs the other takes over with every byte that was answered."""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import time
import unittest

from ceph_cluster import POOL, CephCluster, missing_programs
from nbd_ledger import FLUSH, FUA, MIB, READ, TRIM, WRITE, Ledger, RequestFailed, Wire
from strata_server import StrataServer, wait_for

TAKEOVER_SECONDS = 12  # asked of it; it takes about 1


def absent_tools():
    missing = [tool for tool in ("qemu-io", "qemu-img", "fio") if shutil.which(tool) is None]
    return missing_programs() or ("missing: " + ", ".join(missing) if missing else "")


@unittest.skipIf(absent_tools(), absent_tools())
class VolumesOnCeph(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(tempfile.mkdtemp(prefix="strata-ceph-volumes-"))
        cls.addClassCleanup(shutil.rmtree, cls.folder, True)
        cls.cluster = cls.enterClassContext(CephCluster()) if hasattr(cls, "enterClassContext") else None
        if cls.cluster is None:  # Python 3.10 and older
            cls.cluster = CephCluster()
            cls.cluster.__enter__()
            cls.addClassCleanup(cls.cluster.__exit__)

    def gateway(self, *arguments):
        server = StrataServer(arguments=["--rbd-pool", POOL, *arguments], environment=self.cluster.environment)
        self.addCleanup(server.__exit__)
        server.start()
        return server

    def run_tool(self, *command):
        run = subprocess.run([str(part) for part in command], cwd=self.folder, capture_output=True, text=True,
                             timeout=100, env={**os.environ, **self.cluster.environment})
        self.assertEqual(run.returncode, 0, f"{command}: {run.stdout[-1500:]} {run.stderr[-1500:]}")
        return run.stdout

    def io(self, server, volume, *commands):
        """qemu-io over NBD; a read with -P fails if it finds other bytes."""
        told = self.run_tool("qemu-io", "-f", "raw", *[part for one in commands for part in ("-c", one)],
                             server.nbd_uri(volume))
        self.assertNotIn("failed", told)

    def volume(self, server, name):
        run = server.run_verb("volume", "show", name, "--json", check=False)
        return json.loads(run.stdout) if run.returncode == 0 else None

    def refusal(self, server, *arguments):
        run = server.run_verb(*arguments, check=False)
        self.assertNotEqual(run.returncode, 0, run.stdout)
        return run.stderr

    def test_the_sector_size_holds_on_another_gateway_and_after_a_restore(self):
        one = self.gateway()
        one.run_verb("volume", "create", "native", "4M", "--on", "ceph", "--sector-size", "4096")
        one.run_verb("volume", "set", "native", "--profile", "gp3")
        one.run_verb("snapshot", "create", "native", "--name", "native")
        one.run_verb("volume", "create", "native-back", "--from-snapshot", "native", "--on", "ceph")
        other = self.gateway()
        for name in ("native", "native-back"):
            self.assertEqual(self.volume(other, name)["sector_bytes"], 4096)
            with Wire(other.nbd_socket, name) as wire:
                wire.request(WRITE, 0, 0, bytes(4096))
                self.assertRaises(RequestFailed, wire.request, WRITE, 0, 0, bytes(512))

    def test_a_power_cut_loses_unflushed_writes_and_none_of_another_gateway(self):
        one = self.gateway()
        one.run_verb("volume", "create", "cut", "16M", "--on", "ceph", "--layer", "volatile-cache")
        other = self.gateway()
        wire = Wire(one.nbd_socket, "cut")
        wire.request(WRITE, FUA, 0, b"\1" * 4096)
        wire.request(WRITE, 0, 0, b"\2" * 8192)
        self.refusal(other, "volume", "power-cut", "cut")
        one.run_verb("volume", "power-cut", "cut")
        wire.close()
        self.io(one, "cut", "read -P 1 0 4096", "read -P 0 4096 4096")
        wire = Wire(one.nbd_socket, "cut")
        wire.request(WRITE, 0, 0, b"\3" * 4096)
        wire.close()
        wait_for(lambda: self.volume(one, "cut")["clients"] == 0, 30, "the writer's end")
        self.io(other, "cut", "write -P 4 0 4096", "flush")
        wait_for(lambda: self.volume(other, "cut")["clients"] == 0, 30, "the writer's end")
        one.run_verb("volume", "power-cut", "cut")
        self.io(one, "cut", "read -P 4 0 4096")
        one.run_verb("volume", "delete", "cut")

    def test_an_encrypted_volume_needs_the_key_file_on_every_gateway(self):
        one = self.gateway()
        one.run_verb("volume", "create", "secret", "16M", "--on", "ceph", "--encrypted")
        plain = self.folder / "plain"
        plain.write_bytes(b"nobody's business " * 4096 + os.urandom(MIB))
        one.run_verb("volume", "import", "disk", str(plain), "--on", "ceph", "--encrypted")
        self.io(one, "secret", "write -P 7 1000 100000", "write -z 8192 4096", "read -P 7 1000 7192",
                "read -P 0 8192 4096", "read -P 7 12288 88712")
        raw = self.folder / "raw"
        for name in ("secret", "disk"):
            self.run_tool("rbd", "-p", POOL, "export", name, raw)
            self.assertEqual((raw.read_bytes().find(b"\7" * 16), raw.read_bytes().find(b"nobody")), (-1, -1))
            raw.unlink()
        one.run_verb("snapshot", "create", "secret", "--name", "first")
        one.run_verb("volume", "create", "copy", "--from-snapshot", "first", "--on", "ceph", "--encrypted", "--key",
                     "other")
        one.run_verb("volume", "create", "here", "--from-snapshot", "first")
        for name in ("copy", "here"):
            self.io(one, name, "read -P 7 1000 7192", "read -P 0 8192 4096", "read -P 7 12288 88712")
        self.run_tool("qemu-io", "-r", "-f", "raw", "-c", "read -P 7 1000 7192", one.nbd_uri("snap:first"))
        stranger = self.gateway()
        self.assertTrue(self.volume(stranger, "secret")["encrypted"])
        refused = subprocess.run(["qemu-img", "info", stranger.nbd_uri("secret")], capture_output=True, timeout=60)
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("the key file has no key", stranger.log())
        friend = self.gateway("--kms-key-file", str(one.data / "keys"))
        self.io(friend, "disk", "read -P 110 0 1")
        self.io(friend, "secret", "read -P 7 1000 7192")

    def test_gateways_share_the_list(self):
        one, two = self.gateway(), self.gateway("--volumes", "local:8M")
        one.run_verb("volume", "create", "shared", "64M", "--on", "ceph", "--iops", "700")
        seen = wait_for(lambda: self.volume(two, "shared"), 10, "the other gateway to have the volume")
        self.assertEqual((seen["on"], seen["size_bytes"], seen["limits"]["iops"]), ("ceph", 64 * MIB, 700))
        self.assertEqual(seen["image_path"], f"rbd:{POOL}/shared")
        two.run_verb("volume", "resize", "shared", "96M")
        two.run_verb("volume", "set", "shared", "--iops", "0")
        wait_for(lambda: self.volume(one, "shared")["size_bytes"] == 96 * MIB
                 and self.volume(one, "shared")["limits"]["iops"] == 0, 10, "the change to arrive")
        self.assertIn("exists already", self.refusal(two, "volume", "create", "shared", "8M"))
        self.assertIn("exists already", self.refusal(two, "volume", "create", "local", "8M", "--on", "ceph"))
        self.assertIn("can only grow", self.refusal(one, "volume", "resize", "shared", "8M"))
        self.assertIn("Ceph checks", self.refusal(one, "volume", "fsck", "shared"))
        # A volume that is used through one gateway is neither deleted nor renamed through the other.
        with Wire(one.nbd_socket, "shared"):
            self.assertIn("another gateway", self.refusal(two, "volume", "delete", "shared"))
            self.assertIn("another gateway", self.refusal(two, "volume", "rename", "shared", "new"))
        wait_for(lambda: self.volume(one, "shared")["clients"] == 0, 10, "the client to be gone")
        two.run_verb("volume", "rename", "shared", "new")
        wait_for(lambda: self.volume(one, "new"), 10, "the new name to arrive")
        self.assertIsNone(self.volume(one, "shared"))
        self.assertIn("new", self.run_tool("rbd", "ls", POOL).split())
        one.run_verb("volume", "delete", "new")
        wait_for(lambda: self.volume(two, "new") is None, 10, "the removal to arrive")
        wait_for(lambda: "strata-removed" not in self.run_tool("rbd", "ls", POOL), 10, "the image to be removed")

    def test_an_image_of_somebody_else_is_left_alone(self):
        server = self.gateway()
        self.run_tool("rbd", "create", f"{POOL}/foreign", "--size", "8")
        told = self.refusal(server, "volume", "create", "foreign", "8M", "--on", "ceph")
        self.assertIn("no volume of Strata's", told)
        self.run_tool("rbd", "info", f"{POOL}/foreign")
        self.run_tool("rbd", "rm", f"{POOL}/foreign")

    def test_grows_and_discards_while_it_is_used(self):
        server = self.gateway()
        server.run_verb("volume", "create", "grown", "32M", "--on", "ceph")
        with Wire(server.nbd_socket, "grown") as wire:
            wire.request(WRITE, 0, 8 * MIB, b"x" * MIB)
            wire.request(WRITE, 0, 12 * MIB, b"y" * MIB)
            wire.request(TRIM, 0, 8 * MIB + 4096, length=MIB - 8192)  # parts of objects become zeroes, too
            server.run_verb("volume", "resize", "grown", "64M")
            wire.request(WRITE, 0, 60 * MIB, b"z" * MIB)
            wire.request(FLUSH)
            self.assertEqual(wire.request(READ, 0, 8 * MIB, length=8192), b"x" * 4096 + bytes(4096))
            self.assertEqual(wire.request(READ, 0, 61 * MIB - 4096, length=4096), b"z" * 4096)
        told = json.loads(self.run_tool("qemu-img", "map", "--output=json", "-f", "raw", server.nbd_uri("grown")))
        self.assertEqual([(e["start"] // MIB, e["length"] // MIB) for e in told if e["data"]], [(8, 8), (60, 4)])
        self.run_tool("fio", "--name=v", "--ioengine=nbd", f"--uri={server.nbd_uri('grown')}", "--rw=randrw",
                      "--bsrange=512-64k", "--bs_unaligned", "--iodepth=16", "--size=32m", "--verify=crc32c",
                      "--verify_fatal=1", "--fsync=32", "--randseed=5")
        server.run_verb("volume", "delete", "grown")

    def test_limits_hold(self):
        server = self.gateway()
        server.run_verb("volume", "create", "slow", "16M", "--on", "ceph", "--throughput", "2M", "--layer", "meter")
        with Wire(server.nbd_socket, "slow") as wire:
            started = time.monotonic()
            for _ in range(4):
                wire.request(WRITE, 0, 0, b"x" * MIB)
            self.assertGreater(time.monotonic() - started, 1)
            self.assertEqual(self.volume(server, "slow")["meter"]["write"]["requests"], 4)
        server.run_verb("volume", "delete", "slow")

    def test_a_killed_gateway_is_taken_over_with_every_flushed_byte(self):
        one, two = self.gateway(), self.gateway()
        one.run_verb("volume", "create", "db", "64M", "--on", "ceph")
        wait_for(lambda: self.volume(two, "db"), 10, "the volume to be known")
        # Whoever comes second through a living gateway only reads.
        with Wire(one.nbd_socket, "db"):
            with Wire(two.nbd_socket, "db") as second:
                with self.assertRaises(RequestFailed):
                    second.request(WRITE, 0, 0, bytes(4096))
            writer = wait_for(lambda: self.volume(two, "db")["writer"], 10, "the writer to be known")
            self.assertIn("gateway on", writer)
        wait_for(lambda: self.volume(two, "db")["clients"] == 0, 10, "the reader to be gone")
        ledgers = [Ledger(one, "db", number) for number in range(4)]
        wait_for(lambda: min(len(ledger.durable) for ledger in ledgers) > 20, 60, "enough to be written")
        one.kill()
        for ledger in ledgers:
            ledger.join(60)
        started = time.monotonic()
        with Wire(two.nbd_socket, "db") as wire:  # the first client that comes may write
            wire.request(WRITE, FUA, 60 * MIB, b"n" * 4096)
            self.assertLess(time.monotonic() - started, TAKEOVER_SECONDS)
            for ledger in ledgers:
                for offset, number in ledger.durable.items():
                    found = int.from_bytes(wire.request(READ, 0, offset, length=8), "big")
                    self.assertGreaterEqual(found, number, f"at {offset}")
        self.assertIn("volume.gateway_fenced", two.log())
        one.start()
        self.assertEqual(self.volume(one, "db")["size_bytes"], 64 * MIB)

    def test_a_gateway_that_hung_writes_nothing_afterwards(self):
        one, two = self.gateway(), self.gateway()
        one.run_verb("volume", "create", "held", "16M", "--on", "ceph")
        wait_for(lambda: self.volume(two, "held"), 10, "the volume to be known")
        with Wire(one.nbd_socket, "held") as old:
            old.request(WRITE, FUA, 0, b"a" * 4096)
            one.process.send_signal(signal.SIGSTOP)
            try:
                with Wire(two.nbd_socket, "held") as new:
                    self.assertEqual(new.request(READ, 0, 0, length=4096), b"a" * 4096)
                    new.request(WRITE, FUA, 0, b"b" * 4096)
            finally:
                one.process.send_signal(signal.SIGCONT)
            with self.assertRaises(RequestFailed):
                old.request(WRITE, FUA, 0, b"c" * 4096)
        self.io(two, "held", "read -P 0x62 0 4k")

        def writes_again():
            run = subprocess.run(["qemu-io", "-f", "raw", "-c", "write -P 0x64 0 4k", one.nbd_uri("held")],
                                 capture_output=True, text=True, timeout=60, check=False)
            return run.returncode == 0 and "wrote" in run.stdout
        wait_for(writes_again, 20, "the gateway to serve the volume again")
        self.io(two, "held", "read -P 0x64 0 4k")

    def test_snapshots_into_objects_and_back(self):
        one, two = self.gateway(), self.gateway()
        one.run_verb("volume", "create", "src", "32M", "--on", "ceph")
        self.io(one, "src", "write -P 1 0 6M", "write -P 2 20M 1M", "flush")
        one.run_verb("snapshot", "create", "src", "--name", "first")
        self.io(one, "src", "write -P 3 1M 512k", "discard 20M 1M", "flush")
        told = one.run_verb("snapshot", "create", "src", "--name", "second").stdout
        second = json.loads(one.run_verb("snapshot", "show", "second", "--json").stdout)
        self.assertEqual(second["new_bytes"], 512 * 1024, told)
        self.assertTrue(second["parent_id"])
        own = json.loads(one.run_verb("volume", "rbd-snapshot", "list", "src", "--json").stdout)["snapshots"]
        self.assertEqual(len(own), 1, own)  # the base of the next one
        # Onto Ceph, where all gateways have it at once, and onto this host.
        one.run_verb("volume", "create", "back", "--from-snapshot", "first", "--on", "ceph")
        one.run_verb("volume", "create", "here", "--from-snapshot", "second")
        wait_for(lambda: self.volume(two, "back"), 10, "the restored volume to be known")
        self.io(two, "back", "read -P 1 0 6M", "read -P 0 6M 14M", "read -P 2 20M 1M", "read -P 0 21M 11M")
        self.io(one, "here", "read -P 1 0 1M", "read -P 3 1M 512k", "read -P 1 1536k 4608k", "read -P 0 6M 26M")
        for name in ("src", "back", "here"):
            one.run_verb("volume", "delete", name)

    def test_snapshots_of_rbd(self):
        server = self.gateway()
        server.run_verb("volume", "create", "roll", "16M", "--on", "ceph")
        self.io(server, "roll", "write -P 1 0 1M", "flush")
        server.run_verb("volume", "rbd-snapshot", "create", "roll", "before")
        self.io(server, "roll", "write -P 2 0 1M", "flush")
        self.assertIn("before", server.run_verb("volume", "rbd-snapshot", "list", "roll").stdout)
        with Wire(server.nbd_socket, "roll"):
            told = self.refusal(server, "volume", "rbd-snapshot", "rollback", "roll", "before")
            self.assertIn("connected clients", told)
        wait_for(lambda: self.volume(server, "roll")["clients"] == 0, 10, "the client to be gone")
        server.run_verb("volume", "rbd-snapshot", "rollback", "roll", "before")
        self.io(server, "roll", "read -P 1 0 1M")
        self.assertIn("RBD snapshot 'before'", self.refusal(server, "volume", "delete", "roll"))
        server.run_verb("volume", "rbd-snapshot", "delete", "roll", "before")
        server.run_verb("volume", "delete", "roll")

    def test_a_rollback_keeps_the_size_and_the_next_snapshot_sees_it(self):
        server = self.gateway()
        server.run_verb("volume", "create", "undo", "8M", "--on", "ceph")
        self.io(server, "undo", "write -P 1 0 1M", "flush")
        # In the second one the data counts as unchanged.
        for name in ("earlier", "small"):
            server.run_verb("volume", "rbd-snapshot", "create", "undo", name)
        server.run_verb("volume", "resize", "undo", "16M")
        self.io(server, "undo", "write -P 2 0 1M", "write -P 3 12M 1M", "flush")
        server.run_verb("snapshot", "create", "undo", "--name", "changed")
        wait_for(lambda: self.volume(server, "undo")["clients"] == 0, 10, "the client to be gone")
        server.run_verb("volume", "rbd-snapshot", "rollback", "undo", "small")
        server.run_verb("snapshot", "create", "undo", "--name", "undone")
        server.run_verb("volume", "create", "undone", "--from-snapshot", "undone")
        for name in ("undo", "undone"):
            self.io(server, name, "read -P 1 0 1M", "read -P 0 1M 15M")

    def test_images_in_and_out(self):
        server = self.gateway()
        source, copy = self.folder / "source.raw", self.folder / "copy.raw"
        self.run_tool("qemu-img", "create", "-f", "raw", source, "1T")
        self.run_tool("qemu-io", "-f", "raw", "-c", "write -P 5 9M 3M", "-c", "write -P 6 900G 4k", source)
        server.run_verb("volume", "import", "image", str(source), "--on", "ceph")
        self.assertEqual(self.volume(server, "image")["on"], "ceph")
        server.run_verb("volume", "export", "image", str(copy))
        self.run_tool("qemu-img", "compare", "-f", "raw", "-F", "raw", source, copy)
        server.run_verb("volume", "delete", "image")

    def test_an_image_that_ends_within_a_block_keeps_its_size(self):
        server = self.gateway()
        source = self.folder / "odd.raw"
        source.write_bytes(os.urandom(5 * MIB + 1536))
        server.run_verb("volume", "import", "odd", str(source), "--on", "ceph", "--encrypted")
        server.run_verb("snapshot", "create", "odd", "--name", "odd")
        server.run_verb("volume", "create", "odd-copy", "--from-snapshot", "odd", "--on", "ceph")
        for name in ("odd", "odd-copy"):
            server.run_verb("volume", "export", name, str(self.folder / name))
            self.assertTrue((self.folder / name).read_bytes() == source.read_bytes(), name)

    def test_without_a_pool_it_says_what_is_missing(self):
        with StrataServer() as server:
            self.assertIn("--rbd-pool", self.refusal(server, "volume", "create", "v", "8M", "--on", "ceph"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
