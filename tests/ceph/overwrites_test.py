"""Writes to a volume within what an earlier client wrote."""

import errno
import os
import unittest

from space import MIB, OnPools, nbd_wire


class Overwrites(OnPools):
    def left_by_a_client(self, pool, *arguments):
        """A server, and a new connection to a volume whose second object is 3 MiB long."""
        first = self.serve(pool, *arguments)
        first.create_volume("disk", "64M")
        with self.disk(first, "disk") as disk:
            self.assertEqual(disk.write(4 * MIB, bytes([1]) * 3 * MIB), 0)
            disk.flush()
        self.assertEqual(first.stop(), 0)
        server = self.serve(pool, *arguments)
        return server, self.disk(server, "disk")

    def test_a_read_with_fua_is_served_and_so_are_later_writes(self):
        _, disk = self.left_by_a_client(self.new_pool())
        self.assertEqual(disk.request(nbd_wire.READ, nbd_wire.FUA, 4 * MIB, length=4096), bytes([1]) * 4096)
        self.assertEqual(disk.write(4 * MIB, os.urandom(4096)), 0)
        disk.flush()

    def test_a_full_pool_refuses_the_write_that_needs_room_and_no_flush(self):
        pool = self.new_pool()
        server, disk = self.left_by_a_client(pool)
        self.cluster.ceph("osd", "pool", "set-quota", pool, "max_bytes", "1M")
        self.until(lambda: "is full" in server.run_verb("health").stdout, "the quota to count")
        block = os.urandom(4096)
        self.assertEqual(disk.write(7 * MIB - 512, block), errno.ENOSPC)
        self.assertEqual(disk.write(8 * MIB, block), errno.ENOSPC)
        self.assertEqual(disk.write(7 * MIB - 4096, block), 0)
        disk.flush()
        self.assertEqual(disk.read(7 * MIB - 4096, 8192), block + bytes(4096))
        disk.trim(6 * MIB, 2 * MIB)
        self.assertEqual(disk.write(7 * MIB - 4096, block), errno.ENOSPC)
        disk.flush()


if __name__ == "__main__":
    unittest.main(verbosity=2)
