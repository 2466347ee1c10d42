"""The folder of the pass `posix`: what is reused, what a checker cannot leave behind, and data that is large."""

import os
import subprocess
import unittest

from crash_passes_test import SAFE, Mounting, commands
from crash_posix_test import MARK, PROMISED, UNTRACED, Unprivileged


def outsider(test, command):
    """Returns shell code that has the command run by a process that is already there, as `docker run` does."""
    asked, done = test.folder / "asked", test.folder / "done"
    for pipe in asked, done:
        os.mkfifo(pipe)
        pipe.chmod(0o666)
    loop = f"while read -r folder; do (cd $folder || exit; {command}); echo; done <> {asked} 1<> {done}"
    test.addCleanup(test.enterContext(subprocess.Popen(["sh", "-c", loop])).kill)
    return f"echo $CRASH_DIR > {asked}; read -r reply < {done}"


class Folder(Unprivileged):
    def test_the_files_of_the_workload_serve_all_states(self):
        identify = "stat -c '%i %w' a/db"
        for more in [], ["--passes", "posix"]:
            self.passes(*more, *commands(f"{SAFE}; echo 1 >> a/db",
                                         f"{identify} | cmp - $HOME/born && echo 2 >> a/db && mkdir a/new",
                                         f"mkdir a; seq 9999 > a/db; {identify} > $HOME/born"))

    def test_a_file_with_a_name_outside_is_not_reused(self):
        self.passes(*commands("echo 2 >> db", "echo 3 >> db", "echo 1 > db; ln db $HOME/db"))
        self.assertEqual((self.outside / "db").read_text(), "1\n2\n")

    def test_times_that_a_checker_sets_are_undone(self):
        self.passes(*commands(SAFE, "stat -c %y . a b >> $HOME/times; touch -d 2001-01-01 a; echo >> b", "touch a b"))
        times = (self.outside / "times").read_text().splitlines()
        self.assertGreater(len(times), 3)
        self.assertEqual(times[3:], times[:-3])

    def test_flags_that_a_checker_sets_are_undone(self):
        self.passes(*commands(SAFE, "! lsattr a | grep d || exit; chattr +d a; true", "touch a"))

    def test_a_write_by_an_outsider_is_undone(self):
        harm = outsider(self, "echo 2 1<> a/db")
        self.passes(*commands(SAFE, f"grep 1 a/db || exit; {harm}", "mkdir a; echo 1 > a/db"))

    def test_a_new_file_of_an_outsider_is_removed(self):
        self.passes(*commands(SAFE, f"[ ! -e lock ] || exit; {outsider(self, 'touch lock')}"))

    def test_a_workload_that_runs_only_once_and_untraced_is_told_the_option(self):
        self.refused(1, "--passes plain", *commands(f"mkdir $HOME/once && {UNTRACED}"))


class AsRoot(Mounting):
    def test_a_mount_of_the_setup_is_not_reused(self):
        bound = self.folder / "bound"
        bound.mkdir()
        report = self.report("--passes", "posix", *commands("echo 1 > a/db", "rm -f a/db",
                                                            f"mkdir a; mount --bind {bound} a"))
        self.assertEqual((report["passed"], (bound / "db").read_text()), (True, "1\n"))

    def test_syncs_of_an_outsider_raise_no_false_alarm(self):
        report = self.report("--states", 2, *commands(f"{outsider(self, SAFE)}; {MARK}", PROMISED))
        self.assertRegex(report["text"], "(?s)^Passed: .*Not tried: the pass posix, because a process")

    def test_only_a_volume_of_the_default_size_grows(self):
        arguments = "--states", 1, *commands(SAFE, "test -s db", "fallocate -l 1G db")
        output, notes = self.start(*arguments).communicate(timeout=120)
        self.assertRegex(output, "^Passed", notes)
        self.assertEqual((notes.count("Trying again on a volume of 16"), "Not tried" in output), (1, False))
        self.refused(1, "the setup exited", "--size", "1G", *arguments)


if __name__ == "__main__":
    unittest.main()
