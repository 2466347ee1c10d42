"""Volumes with sectors of 4096 bytes: what clients are told and refused, and that the size is never lost."""

import contextlib
import errno
import json
import mmap
import os
import shutil
import subprocess
import unittest

from attach_test import write_partitions
from attached_volume import AttachedVolumes
from botocore.exceptions import ClientError
from disk_images import write_gpt
from ec2_test import client
from nbd_leaving_test import FLUSH, READ, TRIM, WRITE, ZERO, Client
from strata_server import StrataServer, wait_for

MIB = 1 << 20
LARGE = ("--sector-size", "4096")
INIT = {"volumes": [{"name": "declared", "size": "1M", "sector_size": 4096}]}


@unittest.skipUnless(shutil.which("nbdinfo"), "needs nbdinfo")
class Served(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(StrataServer(arguments=["--init", json.dumps(INIT)]))

    def verb(self, *words, check=True):
        return self.server.run_verb("volume", *map(str, words), check=check)

    def refusal(self, *words):
        run = self.verb(*words, check=False)
        self.assertNotEqual(run.returncode, 0, words)
        return run.stderr

    def shown(self, name):
        return json.loads(self.verb("show", name, "--json").stdout)

    def minimum(self, export):
        told = subprocess.check_output(["nbdinfo", "--json", "--no-content", self.server.nbd_uri(export)], timeout=60)
        return json.loads(told)["exports"][0]["block_size_minimum"]

    def assert_large(self, name):
        self.assertEqual((self.shown(name)["sector_bytes"], self.minimum(name)), (4096, 4096), name)

    def test_parts_of_sectors_are_refused_and_change_nothing(self):
        with Client(self.server, "declared") as disk:
            disk.call(WRITE, 0, data=b"a" * 8192)
            self.verb("set", "declared", "--layer", "meter")
            for offset, length in ((512, 4096), (0, 512), (0, 4097)):
                for command in (READ, WRITE, TRIM, ZERO):
                    with self.assertRaises(OSError) as caught:
                        disk.call(command, offset, length, b"b" * length if command == WRITE else b"")
                    self.assertEqual(caught.exception.errno, errno.EINVAL)
            disk.call(FLUSH)
            self.assertEqual(disk.call(READ, 0, 8192), b"a" * 8192)
        self.assertEqual(self.minimum("declared:ro"), 4096)

    def test_it_outlasts_every_change(self):
        self.verb("create", "old", "1M", "--sector-size", "4K", *["--layer", "meter"] * 8)
        self.verb("rename", "old", "new")
        self.verb("resize", "new", "2M")
        self.verb("set", "new", "--profile", "gp3")
        self.server.kill()
        self.server.start()
        self.verb("set", "new", "--layer", "none")
        self.assert_large("new")
        self.assertIn("sectors    4096 bytes", self.verb("show", "new").stdout)

    def test_a_snapshot_restores_it_unless_another_is_named(self):
        for name, options in (("plain", []), ("secret", ["--encrypted"])):
            self.verb("create", name, "1M", *LARGE, *options)
            self.server.run_verb("snapshot", "create", name, "--name", name)
            self.server.run_verb("snapshot", "restore", name, name + "-back")
            self.assert_large(name + "-back")
        self.verb("create", "grown", "2M", "--from-snapshot", "plain", "--profile", "gp3", "--encrypted")
        self.assert_large("grown")
        self.verb("create", "small", "--from-snapshot", "plain", "--sector-size", "512")
        self.assertEqual((self.shown("small")["sector_bytes"], self.minimum("small")), (512, 1))

    def test_ec2_takes_it_from_a_tag_and_copies_keep_it(self):
        ec2 = client(self.server, "ec2")

        def create(value):
            tags = [{"ResourceType": "volume", "Tags": [{"Key": "strata-sector-size", "Value": value}]}]
            return ec2.create_volume(AvailabilityZone="us-east-1a", Size=1, TagSpecifications=tags)["VolumeId"]

        def completed(made):
            ids = [made["SnapshotId"]]
            wait_for(lambda: ec2.describe_snapshots(SnapshotIds=ids)["Snapshots"][0]["State"] == "completed", 60,
                     "the snapshot")
            return ids[0]

        with self.assertRaisesRegex(ClientError, "512 or 4096"):
            create("1024")
        volume = create("4096")
        ec2.modify_volume(VolumeId=volume, VolumeType="gp3")
        first = completed(ec2.create_snapshot(VolumeId=volume))
        for more in ({}, {"Encrypted": True}):
            copy = completed(ec2.copy_snapshot(SourceRegion="us-east-1", SourceSnapshotId=first, **more))
            self.assert_large(ec2.create_volume(AvailabilityZone="us-east-1a", SnapshotId=copy)["VolumeId"])

    def test_an_image_that_ends_within_a_sector_is_padded_or_refused(self):
        image = self.server.folder / "odd.raw"
        image.write_bytes(b"x" * (MIB + 512))
        self.assertIn("ends within a sector", self.refusal("create", "odd", "--image", image, *LARGE))
        self.assertIn("4096", self.refusal("import", "odd", image, "--sector-size", "1024"))
        self.verb("import", "odd", image, *LARGE)
        self.assert_large("odd")
        self.assertEqual(self.shown("odd")["size_bytes"], MIB + 4096)
        exported = self.verb("export", "odd", self.server.folder / "out.raw", "--while-in-use")
        self.assertIn("--sector-size 4096", exported.stderr)

    def test_an_import_reads_an_mbr_in_such_sectors(self):
        image = self.server.folder / "mbr.raw"
        image.write_bytes(bytes(MIB) + b"p" * MIB)
        write_partitions(image, [(MIB, MIB)], 4096)
        self.verb("import", "part", image, "--partition", "1", *LARGE)
        with Client(self.server, "part") as disk:
            self.assertEqual(set(disk.call(READ, 0, MIB)), set(b"p"))

    def test_an_import_takes_no_wrong_range_from_an_mbr_of_small_sectors(self):
        image = self.server.folder / "usual.raw"
        image.write_bytes(bytes(MIB))
        write_partitions(image, [(4096, 4096), (8192, MIB - 8192)])
        self.assertIn("--sector-size 512", self.refusal("import", "usual", image, "--partition", "1", *LARGE))

    def assert_torn_between_sectors(self, name):
        with Client(self.server, name) as disk:
            data = disk.call(READ, 0, MIB)
        self.assertEqual({data.count(b"n", at, at + 4096) for at in range(0, MIB, 4096)}, {0, 4096})

    def test_writes_tear_only_between_sectors(self):
        self.verb("create", "torn", "1M", *LARGE, "--layer", "fault:on=write,effect=torn")
        self.verb("create", "cut", "1M", *LARGE, "--layer", "volatile-cache")
        with Client(self.server, "torn") as torn, Client(self.server, "cut") as cut:
            for at in range(0, MIB, 32768):
                self.assertRaises(OSError, torn.call, WRITE, at, data=b"n" * 32768)
                cut.call(WRITE, at, data=b"n" * 32768)
            self.assertIn("no write tears", self.refusal("power-cut", "cut", "--keep", "random", "--sector-size", 512))
            self.verb("power-cut", "cut", "--keep", "random", "--seed", 1)
        self.assert_torn_between_sectors("torn")
        self.assert_torn_between_sectors("cut")


class Attached(AttachedVolumes):
    def test_a_file_becomes_such_a_disk_with_partitions(self):
        image = self.folder / "disk.raw"
        with open(image, "wb") as file:
            file.truncate(32 * MIB)
        write_partitions(image, [(MIB, 24 * MIB)], 4096)
        made = self.attach(str(image), *LARGE, "--partition", "1", "--mkfs", "ext4", "--mount", str(self.mount))
        told = self.run_tool("blockdev", "--getss", "--getsize64", made["partition_device"])
        self.assertEqual(told.split(), ["4096", str(24 * MIB)])
        (self.mount / "file").write_text("kept")
        self.assertIn("keeps them", self.refused("attach", str(image), "--sector-size", "512"))
        self.verb("detach", str(image))
        self.attach(str(image), *LARGE, "--mount", str(self.mount))
        self.assertEqual((self.mount / "file").read_text(), "kept")

    def test_contents_for_small_sectors_are_named(self):
        gpt, mbr, bare = (self.folder / name for name in ("gpt.raw", "mbr.raw", "bare.raw"))
        disk = bytearray(32 * MIB)
        mbr.write_bytes(disk)
        self.run_tool("mkfs.ext4", "-qF", "-b4096", f"-Eoffset={MIB}", mbr, "2M")
        write_partitions(mbr, [(MIB, 2 * MIB)])
        write_gpt(disk)
        gpt.write_bytes(disk)
        mount = ("--mount", str(self.mount))
        for image in map(str, (gpt, mbr)):
            for options in (mount, ("--partition", "1", "--mkfs", "ext4")):
                self.assertIn("counts in 512 bytes", self.refused("attach", image, *LARGE, *options))
            self.assertIn("--sector-size 512", self.verb("attach", image, *LARGE).stderr)
            self.verb("detach", image)
        self.run_tool("mkfs.ext4", "-qF", "-b1024", bare, "4M")
        self.assertIn("blocks of 1024 bytes", self.refused("attach", str(bare), *LARGE, *mount))

    def test_the_unit_of_an_mbr_is_found_though_its_first_partition_is_blank(self):
        for sector, start in ((4096, 3 * MIB), (512, 8 * MIB)):
            image = self.folder / f"mbr{sector}.raw"
            image.write_bytes(bytes(16 * MIB))
            self.run_tool("mkfs.ext4", "-qF", "-b4096", f"-Eoffset={start}", image, "4M")
            write_partitions(image, [(MIB, MIB), (start, 4 * MIB)], sector)
            device = self.attach(str(image), "--mount", str(self.mount))["device"]
            self.assertEqual(int(self.run_tool("blockdev", "--getss", device)), sector)
            self.verb("detach", str(image))

    def test_direct_io_takes_whole_sectors_from_memory_at_any_512_bytes(self):
        self.verb("create", "db", "8M", *LARGE)
        body = os.urandom(4 * MIB)
        # Adjacent pages let the kernel make its largest requests.
        pages = mmap.mmap(-1, 8 * MIB, flags=mmap.MAP_PRIVATE)
        with contextlib.suppress(OSError):
            pages.madvise(mmap.MADV_HUGEPAGE)
        memory = memoryview(pages)[512:512 + len(body)]
        memory[:] = body
        with open(os.open(self.attach("db")["device"], os.O_RDWR | os.O_DIRECT), "r+b", buffering=0) as disk:
            self.assertRaises(OSError, disk.write, memory[:512])
            self.assertEqual(disk.write(memory), len(body))
            memory[:] = bytes(len(body))
            os.preadv(disk.fileno(), [memory], 0)
        self.assertTrue(memory == body)


if __name__ == "__main__":
    unittest.main()
