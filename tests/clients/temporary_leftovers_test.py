"""The clean-up of temporary folders leaves what others keep or use in them."""

import os
import pathlib
import signal
import subprocess
import sys
import unittest

import temporary_test
from private_mounts import Holder, Loop, Mounted, enter_namespace, in_container, qemu_writing
from strata_server import StrataServer

MIB = 1 << 20
LEAVE = "with scratch.scratch_folder(): os._exit(0)"


class Leftovers(temporary_test.Started):
    def python(self, code):
        subprocess.run([sys.executable, "-Bc", "import os; from strata_storage import scratch\n" + code],
                       cwd=temporary_test.ROOT / "deploy/python", env=self.variables, check=True, timeout=60)

    def leftover(self):
        killed, status = self.start()
        os.kill(int(pathlib.Path(f"/proc/{killed.pid}/task/{killed.pid}/children").read_text()), signal.SIGKILL)
        killed.kill()
        killed.wait(30)
        return pathlib.Path(status["data"])

    def both_kinds(self):
        yield self.leftover()
        self.python(LEAVE)
        yield from list(self.tmp.iterdir())

    def clean_up(self):
        self.stop(self.start()[0])
        self.python("scratch.remove_abandoned()")

    def image(self, path):
        path.parent.mkdir(exist_ok=True)
        path.write_bytes(bytes(MIB))
        return path


class Kept(Leftovers):
    def test_a_drive_stays_while_its_server_runs_and_afterwards(self):
        real = StrataServer(self.here, ["--drive", str(self.leftover() / "drive1")])
        with real:
            real.boto3().create_bucket(Bucket="kept")
            self.clean_up()
        self.clean_up()
        with real:
            self.assertEqual([one["Name"] for one in real.boto3().list_buckets()["Buckets"]], ["kept"])

    def test_an_added_drive_an_image_a_key_file_and_a_linked_volume_stay(self):
        keys = self.leftover() / "keys"
        with StrataServer(self.here, ["--kms-key-file", str(keys)]) as real:
            drive = self.leftover() / "added"
            real.run_verb("drive", "add", str(drive))
            image = self.image(self.leftover() / "image")
            real.run_verb("volume", "create", "disk", "--image", str(image))
        volumes = self.leftover() / "volumes"
        linked = StrataServer(self.here / "linked")
        linked.data.mkdir(parents=True)
        (linked.data / "volumes").symlink_to(volumes)
        with linked:
            pass
        self.clean_up()
        self.assertEqual([path for path in (keys, drive, image, volumes) if not path.exists()], [])

    def test_locked_files_stay_until_they_are_free(self):
        for leftover in self.both_kinds():
            lock, image = self.image(leftover / "drive/lock"), self.image(leftover / "machine/disk")
            data = self.image(leftover / "drive/data")
            with Holder("flock", lock, "sh", "-c", "echo locked; cat"), qemu_writing(image):
                self.clean_up()
                self.assertTrue(data.exists() and image.exists())
            self.clean_up()
            self.assertEqual(os.listdir(self.tmp), [])

    def test_the_end_of_a_temporary_server_leaves_the_drive_of_a_running_one(self):
        server, status = self.start()
        with StrataServer(self.here, ["--drive", status["data"] + "/other"]):
            self.stop(server)
            self.assertTrue(os.path.exists(status["data"] + "/other/identity"))


class Mounts(Leftovers):
    @classmethod
    def setUpClass(cls):
        enter_namespace()

    def test_mounts_and_the_files_of_loop_devices_stay_until_they_are_free(self):
        for leftover in self.both_kinds():
            mine = self.image(self.here / "mine/file")
            image, source = self.image(leftover / "image"), self.image(leftover / "source/file")
            (leftover / "hidden").mkdir()
            with Loop(image), Mounted(leftover / "bound", "--bind", mine.parent), \
                    Mounted(self.here / "target", "--bind", source.parent), \
                    in_container('mount -t tmpfs none "$1"', leftover / "hidden"):
                self.clean_up()
                self.assertEqual([path for path in (mine, image, source, leftover / "hidden") if not path.exists()], [])
            self.clean_up()
            self.assertEqual(os.listdir(self.tmp), [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
