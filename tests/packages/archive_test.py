"""The relocatable archive, unpacked into a root that has nothing else but the C library and a shell."""

import json
import os
import pathlib
import platform
import re
import subprocess
import tempfile
import unittest

import three_uses
from artefacts import LOAD_LIBCURL, ROOT, build, run, wait_until


def inside(root, *command):
    """The command in that root, with /proc, by which the loader finds the program's folder."""
    script = 'mount -t proc proc "$0/proc" && exec chroot "$0" "$@"'
    return [ROOT / "tools/own_mounts.sh", "/bin/sh", "-c", script, root, *command]


class Archive(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.archive = build("package", "archive")

    def unpacked(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        run("tar", "--zstd", "-C", folder, "-xf", self.archive)
        return next(pathlib.Path(folder).iterdir())

    def test_does_all_three_uses(self):
        three_uses.do_all(self.unpacked() / "bin/strata")

    def test_needs_no_glibc_newer_than_2_35_and_has_the_licences(self):
        top = self.unpacked()
        needs = run("objdump", "-p", top / "bin/strata", top / "lib/strata/fio", *top.glob("lib/*.so*"))
        self.assertLessEqual(max(map(int, re.findall(r"GLIBC_2\.(\d+)", needs))), 35)
        licences = top / "share/doc/strata/licenses"
        self.assertIn("apt-get source fio=", (licences / "fio/SOURCE").read_text())
        for package in ("librocksdb", "libstdc++", "libnbd", "libssl", "libcli11"):
            self.assertTrue(list(licences.glob(package + "*.txt")), package)

    def test_runs_where_only_the_c_library_is(self):
        archive = self.archive
        with tempfile.TemporaryDirectory() as root:
            run("tar", "--zstd", "-C", root, "-xf", archive)
            name = os.listdir(root)[0]
            for folder in ("tmp", "proc", "lib64", "lib"):
                os.mkdir(f"{root}/{folder}")
            # The C library's own parts, and the loader.
            library = f"/lib/{platform.machine()}-linux-gnu"
            loader = run("patchelf", "--print-interpreter", f"{root}/{name}/bin/strata").strip()
            parts = ("libc.so.6", "libm.so.6", "libpthread.so.0", "libdl.so.2", "librt.so.1", "libresolv.so.2")
            os.makedirs(root + library)
            for path in [f"{library}/{part}" for part in parts] + [loader]:
                run("cp", "-L", path, root + path)
            program = [f"/{name}/bin/strata"]
            version = run(*inside(root, *program, "version"), env={})
            self.assertIn(version.split()[1], archive.name)
            with subprocess.Popen(inside(root, *program, "serve", "--data", "/tmp/data", "--s3", "127.0.0.1:0",
                                         "--admin", "off", "--nbd", "off", LOAD_LIBCURL), env={},
                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server:
                try:
                    def ready():
                        self.assertIsNone(server.poll())
                        status = subprocess.run(inside(root, *program, "status", "--json", "--data", "/tmp/data"),
                                                env={}, capture_output=True, text=True, timeout=20, check=False)
                        return status.returncode == 0 and "s3" in json.loads(status.stdout)["listeners"]
                    wait_until(ready, 30, "the unpacked program to serve")
                finally:
                    server.terminate()
                    self.assertEqual(server.wait(40), 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
