"""A data pool is deleted under an open volume. librbd needs a spare thread to open such an image."""

import subprocess
import unittest

from space import MIB, OnPools, nbd_wire


def read_fails(disk):
    try:
        disk.read(MIB, 512)
    except nbd_wire.RequestFailed:
        return True
    return False


class LostDataPool(OnPools):
    def test_block_status_fails_while_another_server_is_the_writer(self):
        """Without the lock, a server opens the image again for each such request."""
        index, data = self.new_pool(), self.new_pool()
        server = self.serve(index)
        server.create_volume("plain", "64M")
        other = self.serve(index, "--data-pool", data)
        other.create_volume("disk", "64M")
        writer = self.disk(other, "disk")
        self.until(lambda: "disk" in server.run_verb("volume", "list").stdout, "the volume to be known")
        self.disk(server, "plain").close()  # leaves an unused connection that has no spare thread
        reader = self.disk(server, "disk")
        self.assertTrue(reader.read_only)

        self.cluster.ceph("osd", "pool", "delete", data, data, "--yes-i-really-really-mean-it")
        self.until(lambda: read_fails(reader), "a read to fail")
        run = subprocess.run(["nbdinfo", "--map", f"nbd+unix:///disk?socket={server.nbd_socket}"],
                             capture_output=True, text=True, timeout=nbd_wire.TIMEOUT_SECONDS)
        self.assertIn("Input/output error", run.stderr)

        self.assertEqual(self.disk(server, "plain").write(0, bytes(512)), 0)
        reader.close()
        writer.close()
        self.until(lambda: server.run_verb("volume", "delete", "disk", check=False).returncode == 0,
                   "the volume to be deleted")


if __name__ == "__main__":
    unittest.main()
