"""strata volume attach and detach: twice, busy, blank or not, partitioned, after kill -9."""

import contextlib
import os
import pathlib
import shutil
import signal
import struct
import subprocess
import threading
import unittest

import pidfd
from attached_volume import BINARY, AttachedVolumes
from strata_server import wait_for

MIB = 1024 * 1024


def write_partitions(device, partitions, sector=512):
    """A partition table of the old kind (MBR) of (start, length) in bytes."""
    table = bytearray(512)
    for number, (start, length) in enumerate(partitions):
        struct.pack_into("<B3sB3sII", table, 446 + 16 * number, 0, bytes(3), 0x83, b"\xff" * 3,
                         start // sector, length // sector)
    table[510:] = b"\x55\xaa"
    with open(device, "r+b") as disk:
        disk.write(table)


class Attach(AttachedVolumes):
    def test_a_filesystem_is_made_used_detached_and_found_again(self):
        self.verb("create", "db", "128M")
        for _ in range(2):  # the second time finds it attached
            attached = self.attach("db", "--mount", str(self.mount), *(["--mkfs", "ext4"] if _ == 0 else []))
            self.assertTrue(attached["device"].startswith("/dev/loop"), attached)
            self.assertEqual(attached["already"], _ == 1)
            self.assertIn("FUSE" if attached["method"] == "fuse" else "NBD", attached["why"] + "FUSE" * _)
        bodies = {f"file{i}": os.urandom(5000 * i) for i in range(20)}
        for name, body in bodies.items():
            (self.mount / name).write_bytes(body)
        self.assertIn("writer: the attachment", self.verb("show", "db").stdout)
        self.assertIn("its writer is the attachment", self.refused("delete", "db"))
        self.assertIn("is detached", self.verb("detach", "db").stdout)
        self.assertIn("was not attached", self.verb("detach", "db").stdout)
        self.assertEqual(self.left_over(), "")
        self.server.stop()
        self.server.start()
        self.attach("db", "--mount", str(self.mount), "--read-only")
        for name, body in bodies.items():
            self.assertEqual((self.mount / name).read_bytes(), body, name)
        with self.assertRaises(OSError):
            (self.mount / "new").write_bytes(b"x")

    def test_a_volume_that_is_not_blank_gets_no_filesystem(self):
        self.verb("create", "db", "64M")
        self.attach("db", "--mount", str(self.mount), "--mkfs", "ext4")
        self.verb("detach", "db")
        refused = self.refused("attach", "db", "--mkfs", "ext4")
        self.assertIn("not blank", refused)
        self.assertIn("leave out --mkfs", refused)
        self.assertEqual(self.left_over(), "", "an attach that failed leaves nothing")
        self.verb("create", "one", "64M")
        device = self.attach("one")["device"]
        with open(device, "r+b") as disk:
            disk.seek(40 * 1024 * 1024 + 7)
            disk.write(b"x")
        self.verb("detach", "one")
        self.assertIn("data at byte 41943047", self.refused("attach", "one", "--mkfs", "ext4"))

    def test_a_busy_volume_stays_attached_and_says_who_has_it(self):
        self.verb("create", "db", "64M")
        device = self.attach("db", "--mount", str(self.mount), "--mkfs", "ext4")["device"]
        with open(self.mount / "open", "wb"):
            self.assertIn(f"{os.getpid()} (", self.refused("detach", "db"))
        self.assertTrue(os.path.ismount(self.mount))
        self.verb("detach", "db")
        device = self.attach("db")["device"]
        with open(device, "rb"):
            self.assertIn(f"{os.getpid()} (", self.refused("detach", "db"))
        self.verb("detach", "db")

    def test_detach_waits_for_a_program_that_only_probes_the_device(self):
        def has_ended_or_pauses():
            # Between two looks it calls poll() without descriptors.
            call = pathlib.Path(f"/proc/{detach.pid}/syscall")
            return detach.poll() is not None or call.read_text().split()[1:3] == ["0x0", "0x0"]

        self.verb("create", "db", "64M")
        with open(self.attach("db")["device"], "rb"):
            command = [BINARY, "volume", "detach", "db", "--data", self.server.data]
            detach = self.enterContext(subprocess.Popen(command, stdout=subprocess.DEVNULL))
            wait_for(has_ended_or_pauses, 60, "detach to find the device open")
        self.assertEqual(detach.wait(60), 0)
        self.assertEqual(self.left_over(), "")

    def test_there_is_one_writer(self):
        self.verb("create", "db", "64M")
        self.attach("db")
        if shutil.which("nbdinfo"):
            uri = self.server.nbd_uri("db")
            self.run_tool("nbdinfo", "--is", "read-only", uri)
        self.assertIn("detach it first", self.refused("attach", "db", "--read-only"))
        self.assertIn("writer", self.verb("show", "db").stdout)
        self.verb("detach", "db")

    def test_after_kill_9_it_is_attached_and_mounted_again(self):
        self.verb("create", "db", "128M")
        self.attach("db", "--mount", str(self.mount), "--mkfs", "ext4")
        body = os.urandom(100_000)
        with open(self.mount / "kept", "wb") as file:
            file.write(body)
            file.flush()
            os.fsync(file.fileno())
        os.sync()
        self.server.kill()
        self.server.start()
        attached = self.attach("db")
        self.assertEqual(attached["mount"], str(self.mount))
        self.assertEqual((self.mount / "kept").read_bytes(), body)
        self.server.stop()
        self.assertRegex(self.server.log(), f"in_use_at_stop.*db.*mounted on {self.mount}")
        self.verb("detach", "db")
        self.assertEqual(self.left_over(), "")
        self.server.start()

    def test_a_device_whose_server_died_is_not_taken_for_a_living_one(self):
        # The file and the loop device go on, and what was read before is read from the page cache.
        self.verb("create", "db", "64M")
        old = self.attach("db")
        block = os.urandom(4096)
        for attempt in range(2):
            with open(old["device"], "r+b", buffering=0) as disk:
                if attempt == 0:
                    disk.write(block)
                    os.fsync(disk.fileno())
                    disk.seek(0)
                self.assertEqual(disk.read(4096), block)
            self.server.kill()
            self.server.start()
            old = self.attach("db")
            self.assertFalse(old["already"], "that device leads nowhere")
            self.assertIn("writer: the attachment", self.verb("show", "db").stdout)

    @contextlib.contextmanager
    def stopped_file_server(self, name):
        """Gives the id of the process that serves the attachment's file."""
        wanted = f"\0{self.server.data.resolve()}/attached/{name}".encode()
        found = []
        for line in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
            with contextlib.suppress(OSError):
                if wanted in (words := line.read_bytes()) and b"\0volume\0" in words:
                    found.append(int(line.parent.name))
        self.assertEqual(len(found), 1)
        process = pidfd.of(found[0])
        self.addCleanup(os.close, process)

        def resume():
            with contextlib.suppress(ProcessLookupError):
                pidfd.send_signal(process, signal.SIGCONT)

        # A command that waits for the device cannot be killed at its timeout.
        rescue = threading.Timer(40, resume)
        rescue.start()
        pidfd.send_signal(process, signal.SIGSTOP)
        try:
            yield found[0]
            self.assertTrue(rescue.is_alive(), "a command waited for the stopped process")
        finally:
            rescue.cancel()
            resume()

    def test_a_stopped_file_server_is_named_and_not_waited_for(self):
        self.verb("create", "db", "64M")
        self.attach("db", "--as", "fuse", "--mount", str(self.mount), "--mkfs", "ext4")
        (self.mount / "unflushed").write_bytes(b"kept")
        with self.stopped_file_server("db") as process:
            for command in "detach", "attach":
                self.assertIn(f"kill -CONT {process}", self.refused(command, "db"))
        self.verb("detach", "db")
        self.attach("db", "--mount", str(self.mount))
        self.assertEqual((self.mount / "unflushed").read_bytes(), b"kept")

    def test_a_stopped_file_server_of_a_broken_attachment_is_killed(self):
        self.verb("create", "db", "64M")
        self.attach("db", "--as", "fuse", "--mount", str(self.mount), "--mkfs", "ext4")
        (self.mount / "unflushed").write_bytes(b"lost")
        with self.stopped_file_server("db"):
            self.server.kill()
            self.server.start()
            self.assertFalse(self.attach("db")["already"])
            (self.mount / "new").write_bytes(b"new")

    def test_the_data_folder_and_the_mount_are_reached_through_links(self):
        self.verb("create", "db", "64M")
        (self.folder / "link").symlink_to(self.folder)
        self.server.data = self.folder / "link/server/data"
        through = self.folder / "link/mnt"
        attached = self.attach("db", "--mount", str(through), "--mkfs", "ext4")
        self.assertTrue(self.attach("db", "--mount", str(through))["already"])
        self.assertEqual(attached["mount"], str(self.mount))
        with open(self.mount / "open", "wb"):
            self.assertIn(f"{os.getpid()} (", self.refused("detach", "db"))
        self.verb("detach", "db")
        # Another test may have taken the number that the device had before.
        os.symlink(self.attach("db")["device"], self.folder / "disk")
        with open(self.folder / "disk", "rb"):
            self.assertIn(f"{os.getpid()} (", self.refused("detach", "db"))
        self.verb("detach", "db")
        self.assertEqual(self.left_over(), "")

    def test_a_restored_snapshot_is_mounted_beside_its_original(self):
        for kind in ("ext4", "xfs"):
            if shutil.which(f"mkfs.{kind}") is None:
                continue
            self.verb("create", kind, "320M")
            original, copy = self.folder / kind, self.folder / (kind + "-copy")
            self.attach(kind, "--mkfs", kind, "--mount", str(original))
            (original / "file").write_bytes(b"hello")
            subprocess.run(["sync", "-f", original], check=True, timeout=60)
            self.server.run_verb("snapshot", "create", kind, "--name", kind)
            self.server.run_verb("snapshot", "restore", kind, kind + "-copy")
            # Read-only nothing is replayed, so a file that is only in the journal may not be there.
            self.attach(kind + "-copy", "--read-only", "--mount", str(copy))
            self.assertTrue(os.path.ismount(copy), kind)
            self.verb("detach", kind + "-copy")
            self.attach(kind + "-copy", "--mount", str(copy))
            self.assertEqual((copy / "file").read_bytes(), b"hello", kind)
            self.verb("detach", kind + "-copy")
            self.verb("detach", kind)

    def test_partitions_have_devices_and_are_seen_in_use(self):
        self.verb("create", "disk", "64M")
        device = self.attach("disk")["device"]
        write_partitions(device, [(1 * MIB, 30 * MIB), (32 * MIB, 20 * MIB)])
        self.verb("detach", "disk")
        self.assertIn("it has partitions", self.refused("attach", "disk", "--mkfs", "ext4"))
        device = self.attach("disk")["device"]
        self.run_tool("mkfs.ext4", "-q", device + "p1")
        self.run_tool("mkswap", "-q", device + "p2")
        self.mount.mkdir()
        self.run_tool("mount", device + "p1", self.mount)
        self.assertIn(f"mounted on {self.mount}", self.refused("detach", "disk"))
        self.run_tool("umount", self.mount)
        if subprocess.run(["swapon", device + "p2"], capture_output=True, timeout=60).returncode == 0:
            self.addCleanup(subprocess.run, ["swapoff", device + "p2"], capture_output=True, timeout=60)
            self.assertIn("is swap", self.refused("detach", "disk"))
            self.run_tool("swapoff", device + "p2")
        self.verb("detach", "disk")
        # The only filesystem is the one that is meant.
        self.attach("disk", "--mount", str(self.mount))
        self.assertTrue((self.mount / "lost+found").is_dir())
        self.verb("detach", "disk")

    def test_partitions_in_sectors_of_4096_bytes_are_found_too(self):
        # As the NBD client's devices had them when they were attached with such sectors.
        self.verb("create", "disk", "64M")
        device = self.attach("disk")["device"]
        write_partitions(device, [(1 * MIB, 30 * MIB)], sector=4096)
        self.run_tool("mkfs.ext4", "-q", "-F", "-b", "4096", "-E", f"offset={MIB}", device, "30M")
        self.verb("detach", "disk")
        attached = self.attach("disk", "--mount", str(self.mount))
        self.assertIn("4096", attached["why"])
        self.assertTrue((self.mount / "lost+found").is_dir())
        name = pathlib.Path(attached["device"]).name
        sectors = pathlib.Path(f"/sys/block/{name}/queue/logical_block_size").read_text()
        self.assertEqual(sectors.strip(), "4096")

    def test_wrong_wishes_are_refused_and_leave_nothing(self):
        self.verb("create", "db", "64M")
        full = self.folder / "full"
        full.mkdir()
        (full / "file").write_bytes(b"x")
        self.assertIn("not empty", self.refused("attach", "db", "--mkfs", "ext4", "--mount", str(full)))
        self.assertIn("no volume", self.refused("attach", "none"))
        self.assertIn("read-only", self.refused("attach", "db", "--read-only", "--mkfs", "ext4"))
        if not pathlib.Path("/sys/module/nbd").exists():
            self.assertIn("no NBD client", self.refused("attach", "db", "--as", "nbd"))
        self.assertEqual(self.left_over(), "")


if __name__ == "__main__":
    unittest.main(verbosity=2)
