"""Skipping holes never skips data: seeded random chains of images are imported, served, saved and exported, and
QEMU compares each result with the chain."""

import pathlib
import random
import shutil
import unittest

from seeds import seed_from
from served_images import MIB, ServedImages

QCOW2S = [("qcow2", "cluster_size=512"), ("qcow2", "extended_l2=on"), ("qcow2", "compat=0.10"),
          ("qcow2", "data_file={}.data")]
OVERLAYS = [*QCOW2S, ("qed", "cluster_size=4096"), ("qcow", "encryption=off")]
VMDKS = [("vmdk", "zeroed_grain=on"), ("vmdk", "subformat=twoGbMaxExtentSparse")]
BASES = [("vhdx", "block_size=1M"), *VMDKS, ("vpc", "force_size=on"), ("vpc", "force_size=on,subformat=fixed"),
         ("vhdx", "subformat=fixed"), ("vhdx", "block_size=32M"), ("vmdk", "subformat=monolithicFlat"),
         ("vdi", "static=off"), ("vdi", "static=on"), ("raw", "preallocation=off"), *OVERLAYS]
# QED and qcow do not record the format below them, so that must be plain to see and name no files.
ABOVE = {"vmdk": VMDKS * 2 + QCOW2S[1:], "vpc": QCOW2S, "qcow2": QCOW2S}
SERVED = {"raw", "qcow2", "vmdk", "vpc", "vhdx", "vdi"}


def random_writes(chance: random.Random, size: int) -> list[str]:
    """Commands of qemu-io near the borders of blocks, tables and the disk."""
    commands = []
    for _ in range(chance.randint(1, 6)):
        unit = chance.choice((512, 65536, MIB, 32 * MIB, 2048 * MIB, size))
        length = chance.choice((512, 1024, 4096, 66048, MIB + 512))
        near = chance.randint(0, size // unit) * unit - chance.choice((0, 512, length))
        offset = min(max(near, 0), size - length)
        commands.append(f"write -P {chance.randint(1, 255)} {offset} {length}")
        if chance.random() < 0.3:
            commands.append(f"write -z -u {offset} {min(length, 65536)}")
    return commands


@unittest.skipUnless(shutil.which("qemu-nbd"), "needs QEMU's programs")
class RandomChains(ServedImages):
    def make_chain(self, seed: int, chance: random.Random) -> tuple[pathlib.Path, str, int]:
        """The top image, its driver and its size. Each image has a size of its own."""
        driver, options = BASES[seed % len(BASES)]
        large = driver == "vmdk"  # for several extents, and holes that are worth skipping
        below: list[object] = []
        for level in range(chance.randint(1, 3)):
            if below:
                driver, options = chance.choice(ABOVE.get(driver, OVERLAYS))
            path = self.folder / f"{seed}-{level}.img"
            size = chance.randint(100, 9000 if large else 200) * MIB + chance.choice((0, 4096, 69632))
            self.tool("qemu-img", "create", "-f", driver, "-o", options.format(path), *below, path, size)
            self.io(path, *random_writes(chance, size), driver=driver)
            below = ["-b", path, "-F", driver]
            if driver in ("qed", "qcow"):
                break
        return path, driver, size

    def expect(self, path: pathlib.Path, driver: str) -> None:
        """Flattens the chain: comparing it cluster by cluster takes minutes."""
        self.tool("qemu-img", "convert", "-U", "-f", driver, path, self.folder / "expected")

    def compare(self, other: object) -> None:
        self.tool("qemu-img", "compare", "-f", "raw", self.folder / "expected", other)

    def check_chain(self, seed: int) -> None:
        chance = random.Random(seed)
        path, driver, size = self.make_chain(seed, chance)
        self.expect(path, driver)
        sectors = ("--sector-size", chance.choice((512, 4096)))
        name = f"copy{seed}"
        self.verb("import", name, path, *sectors, *chance.choice(([], ["--encrypted"])))
        self.compare(self.server.nbd_uri(name + ":ro"))
        if driver in SERVED:
            name = f"served{seed}"
            self.verb("create", name, "--image", path, *sectors)
            self.io(self.server.nbd_uri(name), *random_writes(chance, size))
            self.idle(name)
            self.expect(path, driver)
        self.server.run_verb("snapshot", "create", name, "--name", name)
        self.assertRegex(self.verb("fsck", name, "--read", "--json"), r'"differing":\s*\[\]')
        self.verb("create", f"back{seed}", "--from-snapshot", name)
        self.compare(self.server.nbd_uri(f"back{seed}"))
        # To compare a VHDX, QEMU reads all of it.
        endings = ["raw", "qcow2", "vmdk", "vhd", "vdi", "qed", *(["vhdx"] if size < 256 * MIB else [])]
        exported = self.folder / f"{seed}.{chance.choice(endings)}"
        self.verb("export", name, exported)
        self.compare(exported)

    def test_every_copy_has_all_the_data(self) -> None:
        first = seed_from()
        for seed in range(first, first + len(BASES), 4):
            with self.subTest(seed=seed):
                self.check_chain(seed)


if __name__ == "__main__":
    unittest.main()
