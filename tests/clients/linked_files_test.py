"""Links and roundabout paths do not let fault-test or an Emulator change the user's files in silence."""

import pathlib
import unittest

from launcher_case import LauncherCase

PACKAGE = pathlib.Path(__file__).resolve().parents[2] / "deploy/python"
REQUEST = "curl -fsS $AWS_ENDPOINT_URL/shop"
SETTINGS = "[default]\nregion = eu-west-1\n"
LINK_AND_RESET = """
import os
from strata_storage import Emulator
with Emulator("--temporary") as emulator:
    path = emulator.environment()["AWS_CONFIG_FILE"]
    for link in (os.symlink, os.link):
        os.unlink(path)
        link(os.path.abspath("settings"), path)
        emulator.reset()
        assert open(path).read() == ""
"""


class LinkedFiles(LauncherCase):
    def fault_test(self, *options):
        """Makes the two runs without a fault, and returns standard error."""
        return self.finish(self.start("strata", "fault-test", "--list", "--buckets", "shop:public", *options))[1]

    def test_a_new_run_leaves_the_file_that_aws_settings_were_linked_to(self):
        for option, link, name in (("--setup", "ln -sf", "AWS_CONFIG_FILE"),
                                   ("--setup-once", "ln -f", "AWS_SHARED_CREDENTIALS_FILE")):
            with self.subTest(option):
                (self.home / "settings").write_text(SETTINGS)
                self.fault_test(option, f'{link} "$PWD/settings" "${name}"', "--run", REQUEST)
                self.assertEqual((self.home / "settings").read_text(), SETTINGS)

    def test_so_does_the_reset_of_an_emulator(self):
        (self.home / "settings").write_text(SETTINGS)
        self.environment.update(STRATA_BINARY=str(self.home / "strata"), PYTHONPATH=str(PACKAGE),
                                PYTHONDONTWRITEBYTECODE="1")
        self.output("python3", "-c", LINK_AND_RESET)
        self.assertEqual((self.home / "settings").read_text(), SETTINGS)

    def in_project(self, *command):
        (self.home / "project/out").mkdir(parents=True, exist_ok=True)
        script = 'cd project && exec strata fault-test --list --buckets shop:public -- "$@"'
        return self.finish(self.start("sh", "-c", script, "sh", *command))[1]

    def test_a_link_that_returns_to_the_folder_from_outside_leads_to_the_copy(self):
        (self.home / "project").mkdir()
        (self.home / "alias").symlink_to(self.home / "project")
        (self.home / "project/latest").symlink_to("../alias/out")
        self.in_project("sh", "-c", f"touch latest/new && test -f out/new && {REQUEST}")
        self.assertEqual(list((self.home / "project/out").iterdir()), [])

    def test_so_does_a_link_that_turns_back_in_another_folder(self):
        (self.home / "project").mkdir()
        (self.home / "project/latest").symlink_to("../tmp/../project/out")
        self.in_project("sh", "-c", f"touch latest/new && test -f out/new && {REQUEST}")
        self.assertEqual(list((self.home / "project/out").iterdir()), [])

    def test_a_path_that_is_not_led_to_the_copy_is_named(self):
        for path in (f"{self.home}//project/out", f"{self.home}/tmp/../project/out", "../tmp/../project/out"):
            with self.subTest(path):
                self.assertIn(f"nor undone: {self.home}/project/out\n", self.in_project("sh", "-c", REQUEST, path))

    def test_a_detour_that_ends_in_the_copy_is_not(self):
        errors = self.in_project("sh", "-c", f'touch "$0/a" "$1/b" && {REQUEST}', "../project/out", "out/../out")
        self.assertNotIn("nor undone", errors)
        self.assertEqual(list((self.home / "project/out").iterdir()), [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
