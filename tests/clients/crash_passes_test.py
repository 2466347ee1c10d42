"""What each pass of `strata crash-test` finds, how a failure is told, and what is not blamed on the program."""

import pathlib
import shlex
import unittest

from attached_volume import why_not
from crash_command_test import Runs
from python_package import run_pytest
from strata_server import BINARY

IN_PLACE = "echo 1 > counter; sync counter"
SAFE = "echo 1 > new; sync new; mv new counter; sync ."
HAS_NUMBER = "grep -q '[0-9]' counter"


def commands(run, check=HAS_NUMBER, setup="echo 0 > counter"):
    return [word for option, text in (("--setup", setup), ("--run", run), ("--check", check))
            for word in (option, "cd $CRASH_DIR || exit; " + text)]


def changes(report):
    return {file["path"]: file["change"] for file in report["failure"]["files"]}


def states_by_pass(report):
    return {one["name"]: one["states"] for one in report["passes"]}


class Mounting(Runs):
    def setUp(self):
        if reason := why_not("mkfs.ext4", "mkfs.xfs"):
            self.skipTest(reason)
        super().setUp()


class BetweenSystemCalls(Mounting):
    def finds_the_three_bugs_and_passes_the_safe_way(self, filesystem):
        for run, calls, files in (
                (IN_PLACE, ("open(counter, O_TRUNC)", "write(counter)"), {"counter": "empty"}),
                ("ln counter new; rm counter; mv new counter", ("unlink(counter)", "rename(new, counter)"),
                 {"counter": "missing", "new": "extra"}),
                ("{ printf key=; echo 1; } >> counter; sync counter", ("write(counter)",) * 2, {"counter": "short"})):
            with self.subTest(run):
                which = ["--states", 4] if run == IN_PLACE else ["--passes", "syscalls"]
                report = self.report("--fs", filesystem, *which, *commands(run, "tail -n 1 counter | grep -q '[0-9]'"))
                failure = report["failure"]
                self.assertTrue(failure, report["text"])
                self.assertEqual((failure["filesystem"], failure["pass"], failure["cause"]),
                                 (filesystem, "syscalls", "moment"))
                self.assertEqual(((failure["previous_call"], failure["next_call"]), changes(report)), (calls, files))
        report = self.report("--fs", filesystem, "--passes", "syscalls", *commands(SAFE))
        self.assertTrue(report["passed"], report["text"])
        self.assertGreaterEqual(report["states"], 3)

    def test_ext4(self):
        self.finds_the_three_bugs_and_passes_the_safe_way("ext4")

    def test_xfs(self):
        self.finds_the_three_bugs_and_passes_the_safe_way("xfs")

    def test_btrfs(self):
        if reason := why_not("mkfs.btrfs"):
            self.skipTest(reason)
        arguments = ("--fs", "btrfs", "--states", 1, *commands(SAFE))
        self.start(*arguments).communicate(timeout=120)  # loads the module
        if "btrfs" in pathlib.Path("/proc/filesystems").read_text():
            self.finds_the_three_bugs_and_passes_the_safe_way("btrfs")
        else:
            self.refused(1, "this kernel has no btrfs", *arguments)

    def test_a_thread_of_another_user_that_comes_through_a_link(self):
        program = "import os, threading; threading.Thread(target=lambda: open(os.environ['F'], 'w').write('1')).start()"
        link = self.folder / "link"
        run = f"cd /; F={link} setpriv --reuid 65534 /usr/bin/python3 -S -c {shlex.quote(program)}"
        setup = f"echo 0 > counter; chmod 666 counter; ln -s $CRASH_DIR/counter {link}"
        report = self.report("--passes", "syscalls", *commands(run, setup=setup))
        self.assertEqual(report["failure"]["previous_call"], "open(counter, O_TRUNC)")

    def test_the_recording_of_the_pass_that_failed_is_kept_and_repeats_the_failure(self):
        recording = self.temporary / "kept"
        arguments = commands(IN_PLACE)
        failure = self.report("--recording", recording, "--states", 4, *arguments)["failure"]
        self.assertEqual(list(self.temporary.iterdir()), [recording])
        for again in shlex.split(failure["command"].partition(" crash-test ")[2]), ["--replay", recording]:
            self.assertEqual(self.report(*again, *arguments[-2:])["failure"], failure)


class Passes(Mounting):
    def test_a_missing_fsync_that_ext4_hides(self):
        arguments = ("--states", 6, *commands("echo 1 > new; mv new counter; sync .; echo 1 > $CRASH_MARKS"))
        report = self.report("--mount-options", "noatime", "--passes", "noauto_da_alloc", *arguments)
        self.assertEqual(report["failure"]["mount_options"], "noatime,noauto_da_alloc")
        self.assertIn("Found on ext4 with noatime,noauto_da_alloc", report["text"])
        self.assertFalse(self.report(*arguments)["passed"])
        self.assertEqual(list(states_by_pass(self.report("--mount-options", "auto_da_alloc", *arguments))),
                         ["plain", "syscalls"])

    def test_further_passes_take_no_state_from_the_first(self):
        report = self.report("--states", 3, *commands(SAFE))
        self.assertEqual(states_by_pass(report), {"plain": 3, "syscalls": 3, "noauto_da_alloc": 2})
        self.assertRegex(report["text"], "^Passed: 3 crash states.\n.* Also passed: 3 in syscalls, 2 in noauto")
        self.assertEqual(list(self.temporary.iterdir()), [])

    def test_a_workload_that_cannot_be_repeated(self):
        once = self.folder / "once"
        arguments = ("--states", 4, *commands(f"mkdir {once} || exit 7; {SAFE}"))
        report = self.report(*arguments)
        self.assertEqual(states_by_pass(report), {"plain": 4, "syscalls": 0, "noauto_da_alloc": 0})
        self.assertIn("Not tried: the pass syscalls, because the workload exited with status 7", report["text"])
        once.rmdir()
        self.refused(1, "the workload exited with status 7", "--passes", "plain,syscalls", *arguments)
        self.assertEqual(list(self.temporary.iterdir()), [])

    def test_an_earlier_pass_is_not_resumed_with_the_expectations_of_a_later_one(self):
        """The disk without a cut is the same in all passes; the states before it are not."""
        expected = self.folder / "expected"
        run = f"echo x >> {expected}; touch $(wc -l < {expected}); sync .; rm [0-9]; sync ."
        report = self.report("--states", 10, "--passes", "plain,syscalls",
                             *commands(run, f"! ls | grep -x '[0-9]' | grep -vx $(wc -l < {expected})"))
        self.assertTrue(report["passed"], report["text"])

    def test_wrong_passes(self):
        for words, *more in (("not 'all'", "all"), ("listed twice", "plain,plain"),
                             ("only for ext4", "noauto_da_alloc", "--fs", "xfs"),
                             ("needs a filesystem", "syscalls", "--fs", "none")):
            self.refused(2, words, *commands(SAFE), "--passes", *more)


class Blame(Mounting):
    def test_a_torn_file_is_named_as_it_was_before_the_checker_ran(self):
        fill = "head -c 64K /dev/zero | tr '\\0' {} | dd of=page bs=64K iflag=fullblock conv=notrunc,fsync"
        report = self.report(*commands(fill.format("b"), "! grep -q -e ab -e ba page; s=$?; mv page junk; exit $s",
                                       setup=fill.format("a")))
        self.assertEqual((report["failure"]["cause"], changes(report)), ("lost_writes", {"page": "different"}))
        self.assertRegex(report["text"], r"(?s)page: different .*by lost writes.*Cause: lost writes.*at byte")

    def test_innocent_lost_writes_are_not_the_cause(self):
        report = self.report("--passes", "plain", *commands(
            "dd if=/dev/urandom of=other bs=4K count=1 oflag=direct; echo 1 > $CRASH_MARKS",
            '[ -z "$CRASH_LAST_MARK" ] || [ -s other ]'))
        self.assertTrue(report["failure"]["lost_writes"])
        self.assertEqual((report["failure"]["cause"], changes(report)), ("moment", {"other": "missing"}))

    def test_a_workload_that_only_reads_the_volume_is_an_error(self):
        self.refused(1, "wrote nothing to the volume", "--recording", self.temporary / "recording",
                     *commands(f"ls -lR; cp counter {self.folder}; sync .; echo 1 > $CRASH_MARKS"))
        self.assertEqual(list(self.temporary.iterdir()), [])
        for run in "printf 1 | dd of=counter conv=notrunc", "touch a; rm a":
            self.assertTrue(self.report("--states", 1, *commands(run))["passed"])

    def test_a_filesystem_that_breaks_itself_is_skipped(self):
        # Each freeze and thaw rewrites ext4's superblock, and about one state in ten tears it.
        recording = self.folder / "recording"
        self.report("--size", "16M", "--sector-size", 512, "--states", 1, "--recording", recording,
                    *commands("touch a; for n in $(seq 20); do fsfreeze -f . && fsfreeze -u .; done", "true"))
        for seed in range(1, 41):
            report = self.report("--replay", recording, "--check", "true", "--states", 10, "--seed", seed)
            self.assertTrue(report["passed"], report["text"])
            self.assertIn("Not tried: the other passes", report["text"])
            if skipped := report["passes"][0]["skipped_states"]:
                break
        self.assertIn("not the program's fault", report["text"])
        failure = self.report("--replay", recording, "--check", "true", "--state", skipped[0])["failure"]
        self.assertEqual(failure["cause"], "filesystem")

    def test_a_kernel_without_the_filesystem(self):
        (self.folder / "filesystems").write_text("nodev\tproc\n")
        script = self.folder / "without"
        script.write_text(f"#!/bin/sh\nexec unshare -m sh -c 'mount --bind {self.folder}/filesystems /proc/filesystems"
                          f" && exec \"$@\"' - {shlex.quote(str(BINARY))} \"$@\"\n")
        script.chmod(0o755)
        self.refused(1, "this kernel has no ext4", "--mount-options", "unknown", *commands(SAFE), binary=script)

    def test_the_fixture(self):
        results = run_pytest({"test_it.py": f"""
            import pytest
            from strata_storage import CrashFailure

            def test_elsewhere(strata_crash_test):
                with pytest.raises(RuntimeError, match="wrote nothing to the volume"):
                    strata_crash_test("true", "true", setup="mkdir $CRASH_DIR/data")

            def test_in_place(strata_crash_test):
                with pytest.raises(CrashFailure) as raised:
                    strata_crash_test("echo 1 > $CRASH_DIR/a", "grep . $CRASH_DIR/a", setup="echo 0 > $CRASH_DIR/a",
                                      passes="syscalls")
                failure = raised.value
                assert (failure.pass_name, failure.cause, failure.files[0]["change"]) == ("syscalls", "moment", "empty")

            def test_once(strata_crash_test):
                with pytest.warns(UserWarning, match="the pass syscalls was not tried"):
                    strata_crash_test("mkdir {self.folder}/once $CRASH_DIR/a", "true", states=2)
            """}, TMPDIR=str(self.temporary))
        self.assertEqual(results, dict.fromkeys(("test_elsewhere", "test_in_place", "test_once"), "passed"))


if __name__ == "__main__":
    unittest.main()
