"""qcow2, VMDK, VHD, VHDX and VDI files as volumes: their data, also when either process is killed."""

import json
import random
import signal
import unittest

import pidfd
from served_images import KINDS, MIB, Disk, ServedImages, nbd

WRITE_ZEROES, NO_HOLE, READS_AS_ZEROES = 6, 2, 2


class Requests(ServedImages):
    kinds = tuple(KINDS)

    def test_random_requests_on_two_connections_match_a_model_and_the_file(self) -> None:
        for kind in self.kinds:
            with self.subTest(kind):
                path, chance = self.image(kind), random.Random(kind)
                self.verb("create", kind, "--image", path)
                pair = [self.connect(kind), self.connect(kind)]
                model = bytearray(pair[0].size_bytes)
                for _ in range(50):
                    length = chance.choice((1, 700, 4096, 70_000, 3 * MIB))
                    at = chance.randrange(len(model) - length)
                    disk, data, fua = chance.choice(pair), bytes(length), chance.choice((0, 0, nbd.FUA))
                    action = chance.randrange(6)
                    if action == 0:
                        disk.request(nbd.TRIM, fua, at, length=length)
                    elif action < 3:
                        disk.request(WRITE_ZEROES, fua | (NO_HOLE if action == 1 else 0), at, length=length)
                    else:
                        disk.write(data := chance.randbytes(length), at, fua)
                    model[at:at + length] = data
                    self.assertTrue(chance.choice(pair).read(length, at) == data)
                self.assertTrue(pair[0].read(len(model), 0) == model)
                for disk in pair:
                    disk.close()
                (self.folder / "model").write_bytes(model)
                self.tool("qemu-img", "compare", "-fraw", "-Fraw", self.folder / "model", self.server.nbd_uri(kind))
                self.idle(kind)
                self.verb("fsck", kind, "--read")
                self.verb("delete", kind)
                self.tool("qemu-img", "compare", "-fraw", "-F", KINDS[kind][0], self.folder / "model", path)
        self.assertEqual(self.qemus(), [])

    def test_a_killed_qemu_fails_requests_and_flushes_until_the_clients_have_left(self) -> None:
        self.verb("create", "disk", "--image", self.image("qcow2"))
        with self.client("disk") as disk:
            disk.write(b"flushed", 0, nbd.FUA)
            disk.write(b"at risk", MIB)
            pidfd.send_signal(self.qemus()[0], signal.SIGSTOP)
            for i in range(8):
                disk.start_write(bytes(MIB), (2 + i) * MIB)
            self.connect("disk").close()  # the server does not wait for QEMU
            self.kill_qemus()
            for _ in range(8):
                self.assertRaisesRegex(nbd.RequestFailed, "error 5$", disk.await_write)
            self.assertRaisesRegex(nbd.RequestFailed, "error 5$", disk.read, 512, 0)
            self.assertRaisesRegex(nbd.RequestFailed, "error 5$", disk.flush)
            self.assertEqual(self.show("disk")["state"], "failed")
        with self.client("disk") as disk:
            self.assertEqual(disk.read(7, 0), b"flushed")
        self.assertIn("writes may be lost", self.show("disk")["problem"])
        self.verb("fsck", "disk", "--repair")
        self.assertEqual(self.show("disk")["state"], "ok")


class RequestsWithoutIoUring(Requests):
    arguments = ("--io", "threads", "--volume-cache", "page")
    kinds = ("qcow2",)


class Kills(ServedImages):
    PLACES = [(2040 + block) * MIB + part * 8192 for block in range(16) for part in range(10)]  # in two extents

    def write_and_flush(self, kind: str) -> list[Disk]:
        """Two connections allocate the same blocks at once, and one of them flushes."""
        self.verb("create", kind, "--image", self.image(kind, "3G"))
        pair = [self.connect(kind), self.connect(kind)]
        for i, at in enumerate(self.PLACES):
            pair[i % 2].start_write(b"%4096d" % at, at)
        for i in range(len(self.PLACES)):
            pair[i % 2].await_write()
        pair[0].flush()
        return pair

    def check_flushed_data(self) -> None:
        for kind in KINDS:
            with self.subTest(kind), self.client(kind) as disk:
                self.assertEqual([int(disk.read(4096, at)) for at in self.PLACES], self.PLACES)
                self.assertEqual(self.show(kind)["state"], "ok")

    def test_qemu_closes_the_images_of_a_killed_server(self) -> None:
        pairs = [self.write_and_flush(kind) for kind in KINDS]
        qemus = self.qemus()
        self.assertEqual(len(qemus), len(KINDS))
        for block in range(20):
            for pair in pairs:
                pair[0].start_write(b"unflushed", block * MIB)
        self.server.kill()
        self.await_end(qemus)
        for kind, (driver, _) in KINDS.items():
            self.check(self.folder / f"{kind}.img", driver)
        self.server.start()
        self.check_flushed_data()
        self.server.kill()
        self.server.start()
        self.check_flushed_data()

    def test_flushed_data_outlives_a_killed_qemu(self) -> None:
        pairs = {kind: self.write_and_flush(kind) for kind in KINDS}
        self.kill_qemus()
        for kind, pair in pairs.items():
            for disk in pair:
                disk.close()
            self.idle(kind)
        self.check_flushed_data()


class Features(ServedImages):
    def test_trim_map_and_snapshot_of_a_tebibyte_follow_the_data(self) -> None:
        for kind in ("qcow2", "vmdk", "vhd", "vhdx", "vdi"):
            with self.subTest(kind):
                path, uri = self.image(kind, "1T"), self.server.nbd_uri(kind)
                self.io(path, "write -P 1 5G 64k", "write -P 2 1000G 64k", driver=KINDS[kind][0])
                before = path.stat().st_blocks
                self.verb("create", kind, "--image", path)
                with self.client(kind) as disk:
                    for gib in range(0, 1000, 2):
                        disk.request(nbd.TRIM, offset=gib << 30, length=2 << 30)
                    disk.write(b"\3" * 512, 700 << 30, nbd.FUA)
                self.assertLess((path.stat().st_blocks - before) * 512, 8 * MIB)
                extents = json.loads(self.tool("nbdinfo", "--map", "--json", uri))
                self.assertLess(sum(one["length"] for one in extents if not one["type"] & READS_AS_ZEROES), 8 * MIB)
                self.server.run_verb("snapshot", "create", kind, "--name", kind)
                self.server.run_verb("snapshot", "restore", kind, f"{kind}-2")
                self.io(self.server.nbd_uri(f"{kind}-2"), "read -P 0 5G 64k", "read -P 2 1000G 64k",
                        "read -P 3 700G 512")

    def test_power_cut_fault_snapshot_and_export_on_a_disk_that_ends_within_a_block(self) -> None:
        self.verb("create", "disk", "--image", self.image("vhd", "8M"), "--layer", "volatile-cache")
        disk = self.connect("disk")
        last = disk.size_bytes - 512
        self.assertNotEqual(disk.size_bytes % 4096, 0)
        disk.write(b"\1" * 512, last)
        disk.flush()
        disk.write(b"\2" * 512, last)
        self.verb("power-cut", "disk", "--keep", "none")
        self.idle("disk")
        self.server.run_verb("snapshot", "create", "disk", "--name", "cut")
        self.server.run_verb("snapshot", "restore", "cut", "copy")
        self.verb("export", "disk", self.folder / "out.raw")
        for target in (self.server.nbd_uri("copy"), self.folder / "out.raw"):
            self.io(target, f"read -P 1 {last} 512")
        self.verb("set", "disk", "--layer", "fault:on=read")
        with self.client("disk") as disk:
            self.assertRaises(nbd.RequestFailed, disk.read, 512, 0)
        self.assertIn("cannot be resized", self.refused("resize", "disk", "1G"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
