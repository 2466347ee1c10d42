"""How the Python package of a checkout finds the program."""

import pathlib
import sys
import unittest

from launcher_case import LauncherCase

START = "from strata_storage import Emulator\nwith Emulator('--temporary'): print('ready')"


class Program(LauncherCase):
    def setUp(self):
        super().setUp()
        self.environment.update(PYTHONPATH=str(pathlib.Path(__file__).resolve().parents[2] / "deploy/python"),
                                PYTHONDONTWRITEBYTECODE="1", PATH=str(self.home))

    def test_it_is_taken_from_the_path(self):
        self.assertEqual(self.output(sys.executable, "-c", START), "ready\n")

    def test_without_one_the_error_says_what_to_do(self):
        (self.home / "strata").unlink()
        self.assertIn("or name it in STRATA_BINARY\n", self.failure(1, sys.executable, "-c", START))


if __name__ == "__main__":
    unittest.main(verbosity=2)
