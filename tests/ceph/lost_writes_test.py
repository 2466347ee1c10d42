"""A write that the cluster does not store gets its own error."""

import errno
import json
import os
import unittest
from unittest import mock

from space import MIB, OnPools, nbd_wire

OBJECTS = 64


class LostWrites(OnPools):
    def volume(self, pool, ceph_arguments):
        with mock.patch.dict(self.cluster.environment, CEPH_ARGS=ceph_arguments):
            server = self.serve(pool)
        server.create_volume("disk", f"{4 * OBJECTS}M")
        return server, self.disk(server, "disk")

    def first_drive(self, pool, name):
        return json.loads(self.cluster.ceph("osd", "map", pool, name, "--format", "json"))["acting_primary"]

    def pool_with_two_first_drives(self):
        """One new pool in 27 has the same first drive for all its objects."""
        for _ in range(6):
            pool = self.new_pool()
            if any(self.first_drive(pool, str(number)) != self.first_drive(pool, "a") for number in range(16)):
                return pool
        self.fail("each pool had only one first drive")

    def test_a_write_fails_on_a_fenced_server_that_has_not_heard_of_it(self):
        self.cluster.ceph("osd", "set", "nodown")
        self.addCleanup(self.cluster.ceph, "osd", "unset", "nodown")
        pool = self.pool_with_two_first_drives()
        _, disk = self.volume(pool, "")
        (header,) = self.stored(pool, "rbd_header.")
        names = [f"{header.replace('header', 'data')}.{number:016x}" for number in range(OBJECTS)]
        # The header's drive is the one that would tell librbd.
        silent = self.first_drive(pool, header)
        name = next(name for name in names if self.first_drive(pool, name) != silent)
        offset = names.index(name) * 4 * MIB
        self.assertEqual(disk.write(offset, os.urandom(4096)), 0)
        disk.flush()
        (owner,) = json.loads(self.rados(pool, "lock", "info", header, "rbd_lock"))["lockers"]
        with self.cluster.drives_stopped(silent):
            self.cluster.ceph("osd", "blocklist", "add", owner["addr"])
            self.rados(pool, "stat", name)  # the object's drive knows of it now
            self.assertNotEqual(disk.write(offset, os.urandom(4096)), 0)

    def test_a_full_pool_refuses_the_write_itself_in_any_layout(self):
        for layout in ("--rbd-default-order=20", "--rbd-default-stripe-unit=1M --rbd-default-stripe-count=4"):
            with self.subTest(layout):
                pool = self.new_pool()
                server, disk = self.volume(pool, layout)
                self.assertEqual(disk.write(2 * MIB, os.urandom(2 * MIB)), 0)
                disk.flush()
                self.cluster.ceph("osd", "pool", "set-quota", pool, "max_bytes", "1M")
                self.until(lambda: "is full" in server.run_verb("health").stdout, "the quota to count")
                self.assertEqual(disk.write(0, os.urandom(4096)), errno.ENOSPC)
                disk.flush()

    def test_a_full_pool_takes_a_trim_that_begins_behind_the_data_of_its_first_object(self):
        for settings in ("", "--rbd-default-order=20"):
            with self.subTest(settings):
                pool = self.new_pool()
                server, disk = self.volume(pool, settings)
                expected = bytearray(20 * MIB)
                for offset, length in ((0, 2 * MIB), *((number * 4 * MIB, 8192) for number in range(1, 5))):
                    expected[offset:offset + length] = os.urandom(length)
                    self.assertEqual(disk.write(offset, bytes(expected[offset:offset + length])), 0)
                disk.close()
                self.cluster.ceph("osd", "pool", "set-quota", pool, "max_bytes", "1M")
                self.until(lambda: "is full" in server.run_verb("health").stdout, "the quota to count")
                disk = self.disk(server, "disk")
                # Behind the data, to its object's end; the same into the next object; and one byte before its end.
                for begin, end in ((4 * MIB + 12288, 8 * MIB), (8 * MIB + 12288, 12 * MIB + 4096),
                                   (16 * MIB + 8191, 20 * MIB)):
                    disk.request(nbd_wire.TRIM, nbd_wire.FUA, begin, length=end - begin)
                    expected[begin:end] = bytes(end - begin)
                self.assertEqual(disk.write(0, bytes(expected[:4096])), 0)
                disk.flush()
                self.assertTrue(disk.read(0, len(expected)) == expected)


if __name__ == "__main__":
    unittest.main(verbosity=2)
