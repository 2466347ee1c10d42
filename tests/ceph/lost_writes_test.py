"""librbd's flush may succeed after a write from its cache has failed. A client must learn of it all the same."""

import errno
import json
import os
import pathlib
import subprocess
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

    def test_a_flush_fails_on_a_fenced_server_that_has_not_heard_of_it(self):
        self.cluster.ceph("osd", "set", "nodown")
        self.addCleanup(self.cluster.ceph, "osd", "unset", "nodown")
        pool = self.pool_with_two_first_drives()
        log = pathlib.Path(self.cluster.folder, "client.log")
        _, disk = self.volume(pool, f"--log-file={log} --log-to-file=true")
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
            self.assertEqual(disk.write(offset, os.urandom(4096)), 0)
            self.until(lambda: "IO error encountered" in log.read_text(), "the write to fail")
            self.assertRaises(nbd_wire.RequestFailed, disk.flush)

    def pool_with_cache(self, spelling):
        pool = self.new_pool()
        subprocess.run(["rbd", "config", "pool", "set", pool, "rbd_cache", spelling], check=True, timeout=60,
                       env={**os.environ, **self.cluster.environment})
        return pool

    def written_volume(self, pool, ceph_arguments="--rados-osd-op-timeout=10"):
        self.cluster.ceph("osd", "set", "nodown")
        self.addCleanup(self.cluster.ceph, "osd", "unset", "nodown")
        _, disk = self.volume(pool, ceph_arguments)
        self.assertEqual(disk.write(0, b"x" * 8192), 0)
        disk.flush()
        return disk

    def check_that_a_timeout_is_reported(self, pool):
        disk = self.written_volume(pool)
        with self.cluster.drives_stopped():
            self.assertNotEqual(disk.write(0, os.urandom(4096)), 0)

    def test_a_write_that_times_out_is_not_acknowledged(self):
        self.check_that_a_timeout_is_reported(self.new_pool())

    def test_nor_in_a_pool_that_turns_the_cache_on(self):
        self.check_that_a_timeout_is_reported(self.pool_with_cache("true"))

    def test_nor_is_a_trim_however_the_pool_spells_it(self):
        for spelling in ("true", "1"):
            with self.subTest(spelling):
                disk = self.written_volume(self.pool_with_cache(spelling))
                with self.cluster.drives_stopped():
                    self.assertRaises(nbd_wire.RequestFailed, disk.trim, 0, 4 * MIB)

    def test_a_timeout_that_is_set_later_loses_nothing(self):
        pool = self.new_pool()
        disk = self.written_volume(pool, "")
        self.cluster.ceph("config", "set", "client", "rados_osd_op_timeout", "1")
        self.addCleanup(self.cluster.ceph, "config", "rm", "client", "rados_osd_op_timeout")
        with self.cluster.drives_stopped():
            disk.trim(0, 4 * MIB)
            with self.assertRaises(subprocess.CalledProcessError):  # by then the trim would have timed out too
                self.rados(pool, "--rados-osd-op-timeout=5", "stat", "any")
        disk.flush()
        self.assertEqual(disk.read(0, 8192), bytes(8192))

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


if __name__ == "__main__":
    unittest.main(verbosity=2)
