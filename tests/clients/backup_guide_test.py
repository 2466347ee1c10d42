"""The archive of docs/guides/backup.md leaves out the keys and the drives' reserves, and no volume of those names."""

import pathlib
import subprocess
import tarfile
import tempfile
import unittest

from python_package import blocks_of

KEPT = {"server.lock", "drive1/identity", "volumes/keys/image", "volumes/reserve/image"}
LEFT_OUT = {"keys", "drive1/reserve"}


class Archive(unittest.TestCase):
    def test_volumes_called_keys_and_reserve_are_kept(self):
        command, = (line for block in blocks_of("docs/guides/backup.md", "sh") for line in block.splitlines()
                    if "-cf backup.tar" in line)
        with tempfile.TemporaryDirectory() as folder:
            for name in KEPT | LEFT_OUT:
                path = pathlib.Path(folder, "strata-data", name)
                path.parent.mkdir(parents=True, exist_ok=True)
                path.touch()
            subprocess.run(["bash", "-c", command], cwd=folder, check=True, timeout=20)
            with tarfile.open(pathlib.Path(folder, "backup.tar")) as archive:
                self.assertEqual({one.name.removeprefix("./") for one in archive if one.isfile()}, KEPT)


if __name__ == "__main__":
    unittest.main(verbosity=2)
