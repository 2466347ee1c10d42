"""No flush or FUA succeeds after an acknowledged write has failed, whatever `rbd config` asks for."""

import concurrent.futures
import contextlib
import errno
import os
import signal
import subprocess
import unittest

from space import MIB, PATIENCE, OnPools, nbd_wire

OLD, NEW = b"o" * 4096, b"n" * 4096
CACHE = {"rbd_cache": "true", "rbd_cache_writethrough_until_flush": "false"}


class FailedWrites(OnPools):
    def rbd(self, *arguments):
        return subprocess.run(["rbd", *arguments], env={**os.environ, **self.cluster.environment}, check=True,
                              capture_output=True, text=True, timeout=PATIENCE).stdout

    def configure(self, level, name, settings):
        for setting, value in settings.items():
            self.rbd("config", level, "set", name, setting, value)

    def filled(self, server):
        disk = self.disk(server, "disk")
        self.assertEqual(disk.write(0, OLD * 1024), 0)
        disk.flush()
        return disk

    @contextlib.contextmanager
    def drives_refusing(self):
        """The drives fail each change behind an object's first MiB."""
        self.cluster.ceph("tell", "osd.*", "config", "set", "osd_max_object_size", "1M")
        try:
            yield
        finally:
            self.cluster.ceph("tell", "osd.*", "config", "set", "osd_max_object_size", "128M")

    def test_a_change_that_a_drive_refuses_is_not_acknowledged(self):
        cases = {"ceph.conf": ({}, {}), "pool": (CACHE, {}), "image": ({}, CACHE),
                 "write-back": (CACHE, {"rbd_cache_policy": "writeback"})}
        disks = {}
        for name, (of_pool, of_image) in cases.items():
            pool = self.new_pool()
            server = self.serve(pool)
            server.create_volume("disk", "64M")
            self.configure("pool", pool, of_pool)
            self.configure("image", pool + "/disk", of_image)
            disks[name] = self.filled(server)
            self.assertEqual("volume.rbd_config_replaced" in server.log(), name != "ceph.conf")
        with self.drives_refusing():
            for name, disk in disks.items():
                with self.subTest(name):
                    self.assertNotEqual(disk.write(2 * MIB, NEW), 0)
                    self.assertRaises(nbd_wire.RequestFailed, disk.trim, 2 * MIB, MIB)
                    self.assertEqual(disk.read(2 * MIB, len(OLD)), OLD)
        for disk in disks.values():
            self.assertEqual(disk.write(2 * MIB, NEW), 0)
            disk.flush()

    def test_nothing_succeeds_once_the_data_pool_is_deleted(self):
        data = self.new_pool()
        server = self.serve(self.new_pool(), "--data-pool", data)
        server.create_volume("disk", "64M")
        disk = self.filled(server)
        self.cluster.ceph("osd", "pool", "delete", data, data, "--yes-i-really-really-mean-it")
        # Until the drives hear of it they still store writes.
        self.until(lambda: disk.write(0, NEW) == errno.EIO, "a write to fail")
        self.assertRaises(nbd_wire.RequestFailed, disk.flush)
        self.assertRaises(nbd_wire.RequestFailed, disk.request, nbd_wire.WRITE, nbd_wire.FUA, 0, NEW)
        self.assertRaises(nbd_wire.RequestFailed, disk.trim, 0, 4 * MIB)
        self.assertRaises(nbd_wire.RequestFailed, disk.read, 0, len(OLD))

    def test_a_write_waits_for_the_drives_under_a_persistent_cache(self):
        """Debian lacks that cache's plugin, so the image's setting is the evidence."""
        pool = self.new_pool()
        server = self.serve(pool)
        server.create_volume("disk", "64M")
        self.configure("pool", pool, {"rbd_persistent_cache_mode": "ssd"})
        disk = self.filled(server)
        self.assertEqual(self.rbd("config", "image", "get", pool + "/disk", "rbd_persistent_cache_mode"), "disabled\n")
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            with self.cluster.drives_stopped():
                written = thread.submit(disk.write, 0, NEW)
                # The outage lasts until another client has given up.
                self.assertRaises(subprocess.CalledProcessError,
                                  self.rados, pool, "--rados-osd-op-timeout=2", "stat", "any")
                self.assertFalse(written.done())
            self.assertEqual(written.result(), 0)

    def test_the_last_writer_is_fenced_though_the_pool_says_otherwise(self):
        pool = self.new_pool()
        first, second = self.serve(pool), self.serve(pool)
        first.create_volume("disk", "64M")
        old = self.filled(first)
        self.configure("pool", pool, {"rbd_blocklist_on_break_lock": "false"})
        first.process.send_signal(signal.SIGSTOP)
        try:
            new = self.disk(second, "disk")
            self.assertEqual(new.write(0, NEW), 0)
        finally:
            first.process.send_signal(signal.SIGCONT)
        self.assertNotEqual(old.write(0, OLD), 0)
        self.assertEqual(new.read(0, len(NEW)), NEW)


if __name__ == "__main__":
    unittest.main(verbosity=2)
