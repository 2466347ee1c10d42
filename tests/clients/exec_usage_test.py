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

    def test_the_help_has_the_defaults_that_apply(self):
        for command in ("exec", "fault-test"):
            text = " ".join(self.output("strata", command, "--help-all").split())
            self.assertNotRegex(
                text, r"default: (\./strata-data|127\.0\.0\.1:[1-9]|info|DIR/drive1|the number of drives)")
            self.assertIn("(default: 127.0.0.1:0)", text)


if __name__ == "__main__":
    unittest.main(verbosity=2)
