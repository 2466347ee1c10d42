"""The short form of filesystem_torture.py."""

import unittest

import filesystem_torture
from seeds import seed_from


class TortureShort(filesystem_torture.Torture):
    def test_ext4(self):
        self.torture("ext4", 2000, seed_from())

    def test_xfs(self):
        self.torture("xfs", 2000, seed_from())


if __name__ == "__main__":
    unittest.main(verbosity=2)
