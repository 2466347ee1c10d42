"""What `strata exec` and `strata fault-test` take from their command lines, and what their help says."""

import unittest

from launcher_case import LauncherCase


class Usage(LauncherCase):
    def test_a_word_before_the_dashes_is_refused(self):
        for command in ("exec", "fault-test"):
            self.failure(2, "strata", command, "touch", "--", "ran")
        self.assertFalse((self.home / "ran").exists())

    def test_the_first_word_may_be_one_of_our_commands(self):
        (self.home / "status").symlink_to("/bin/echo")
        self.assertEqual(self.output("strata", "exec", "--", "status", "--", "exec"), "-- exec\n")


if __name__ == "__main__":
    unittest.main(verbosity=2)
