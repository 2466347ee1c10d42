"""The pass `posix` of `strata crash-test`: without privileges, and with a real filesystem as a second opinion."""

import os
import pathlib
import shlex
import shutil
import signal
import subprocess
import sys
import unittest

from crash_command_test import Runs
from crash_passes_test import IN_PLACE, SAFE, Mounting, changes, commands, states_by_pass
from python_package import run_pytest
from sanitizers import forward_signal_under_tsan
from strata_server import BINARY, wait_for

# Root runs the workloads as another user, who may not reach the Python of these tests.
PYTHON = "/usr/bin/python3" if os.geteuid() == 0 and os.path.exists("/usr/bin/python3") else sys.executable
MARK = "echo 1 > $CRASH_MARKS"
PROMISED = '[ "$(cat counter)" -ge "${CRASH_LAST_MARK:-0}" ]'
NO_FOLDER_SYNC = commands(f"echo 1 > new; sync new; mv new counter; {MARK}", PROMISED)
UNTRACED = "grep -q 'TracerPid:.0' /proc/self/status"
# A page of 16 KiB is overwritten. The small file before it would shift it on a disk.
FILL = "head -c 16K /dev/zero | tr '\\0' {} | dd of=page bs=16K iflag=fullblock conv=notrunc,fsync"
PAGE = commands(FILL.format("b"), "! grep -q -e ab -e ba page", "echo > small; sync small; " + FILL.format("a"))


class Unprivileged(Runs):
    """Runs the program as `nobody` if this is root. Commands may write to `outside`."""

    DROP = "setpriv --reuid 65534 --regid 65534 --clear-groups"

    def setUp(self):
        super().setUp()
        self.outside = self.folder / "outside"
        self.outside.mkdir()
        self.outside.chmod(0o777)
        self.environment["HOME"] = str(self.outside)
        program = self.folder / "program"
        try:
            os.link(os.path.realpath(BINARY), program)
        except OSError:
            shutil.copy(BINARY, program)
        self.strata = self.folder / "strata"
        self.strata.write_text(f'#!/bin/sh\ncd {self.outside}\n'
                               f'exec {self.DROP if os.geteuid() == 0 else ""} {program} "$@"\n')
        self.strata.chmod(0o755)

    def start(self, *arguments, **options):
        return super().start(*arguments, binary=self.strata, **options)

    def passes(self, *arguments):
        report = self.report(*arguments)
        self.assertTrue(report["passed"], report["text"])
        return report


class Verdicts(Unprivileged):
    def test_each_flaw_is_told_from_the_others(self):
        for arguments, flaw, cause in (
                (commands(IN_PLACE), "not_atomic", "moment"), (NO_FOLDER_SYNC, "folder_not_synced", "lost_writes"),
                (commands("echo 1 > new; mv new counter; sync ."), "file_not_synced", "lost_writes"),
                (PAGE, "torn_write", "lost_writes")):
            report = self.report(*arguments)
            diagnosis, failure = report["diagnosis"], report["failure"]
            self.assertEqual((diagnosis["flaw"], diagnosis["real_filesystem"], failure["pass"], failure["cause"]),
                             (flaw, "not_tried", "posix", cause))
            for words in diagnosis["finding"], diagnosis["remedy"], *diagnosis["calls"]:
                self.assertIn(words, report["text"])

    def test_a_pass_says_that_no_filesystem_was_tried(self):
        report = self.passes(*commands(f"mkdir $HOME/once || exit; {SAFE}; {MARK}", PROMISED))
        self.assertIn("Not tried: a real filesystem, because mounting needs root", report["text"])
        self.assertEqual((list(states_by_pass(report)), report["marks"]), (["posix"], 1))
        self.assertEqual(list(self.temporary.iterdir()), [])


class VerdictsOfRootWithoutCapabilities(Verdicts):
    DROP = "setpriv --bounding-set -all --inh-caps -all"


class Options(Unprivileged):
    def test_untorn_writes(self):
        self.passes("--sector-size", "16K", *PAGE)
        self.assertFalse(self.report("--sector-size", "8K", *PAGE)["passed"])

    def test_a_failure_is_replayed_and_held(self):
        recording = self.temporary / "kept"
        report = self.report("--recording", recording, *NO_FOLDER_SYNC)
        self.assertEqual((list(self.temporary.iterdir()), changes(report)["counter"]), ([recording], "different"))
        printed = shlex.split(report["failure"]["command"].partition(" crash-test ")[2])
        for again in printed, ["--replay", recording]:
            self.assertEqual(self.report(*again, *NO_FOLDER_SYNC[-2:])["failure"], report["failure"])
        self.refused(1, "has no state 99:all", "--replay", recording, "--state", "99:all")
        process = self.start(*printed)
        self.assertEqual(pathlib.Path(process.stdout.readline().strip(), "counter").read_text(), "0\n")
        process.send_signal(signal.SIGINT)
        forward_signal_under_tsan(process, signal.SIGINT)
        self.assertEqual(process.wait(60), 0)

    def test_a_recording_that_passed_is_kept_and_never_replaced(self):
        for index, more in enumerate(([], ["--passes", "posix"])):
            recording = self.outside / str(index)
            self.passes("--recording", recording, *more, *commands(SAFE))
            self.refused(1, "exists", "--recording", recording, *more, *commands(IN_PLACE))
            self.passes("--replay", recording, *commands(SAFE)[-2:])

    def test_mistakes_give_no_verdict(self):
        for more in [], ["--passes", "posix"]:
            for words, arguments in (("the workload exited with status 3\n  oops", commands("echo oops; exit 3")),
                                     ("the setup exited", commands(SAFE, setup="false")),
                                     ("even without a power cut", commands(SAFE, "false")),
                                     ("wrote nothing", commands(f"sync .; {MARK}")),
                                     ("traced", commands(f"{SAFE}; {UNTRACED}")),
                                     ("is full", [*commands("seq 300000 > big"), "--recording-limit", "1M"])):
                self.refused(1, words, *arguments, *more)
        self.assertEqual(list(self.temporary.iterdir()), [])

    def test_options_without_effect(self):
        for words, options in (("needs a pass on a real", "--fail-on filesystem"), ("not 'all'", "--fail-on all"),
                               ("needs the pass posix", "--fail-on posix --fs none"),
                               ("excludes --fs", "--passes posix --fs none"), ("needs root", "--passes posix,plain")):
            self.refused(2, words, *commands(SAFE), *options.split())
        self.assertIn("--size has no effect", self.start("--size", "2G", *commands(SAFE)).communicate(timeout=60)[1])

    def test_a_signal_leaves_no_file_and_no_daemon(self):
        pid = self.outside / "pid"
        stay = f"chmod 500 .; setsid tail -f counter & echo $! > {pid}.new; mv {pid}.new {pid}; wait"
        for number in signal.SIGINT, signal.SIGKILL:
            for arguments in commands(stay), commands(SAFE, stay):
                process = self.start(*arguments, start_new_session=True)
                wait_for(pid.exists, 60, "the command")
                os.killpg(process.pid, number)
                forward_signal_under_tsan(process, number)
                self.assertIn("interrupted", process.communicate(timeout=60)[1])
                self.assertFalse(os.path.exists(f"/proc/{int(pid.read_text())}"))
                self.assertEqual(list(self.temporary.iterdir()), [])
                pid.unlink()

    def test_the_fixture(self):
        results = run_pytest({"test_it.py": """
            import pytest
            from strata_storage import CrashFailure

            SAVE = "cd $CRASH_DIR; mkdir a; {} echo 1 > $CRASH_MARKS"
            CHECK = '[ -z "$CRASH_LAST_MARK" ] || [ -d $CRASH_DIR/a ]'

            def test_it(strata_crash_test):
                assert strata_crash_test(SAVE.format("sync .;"), CHECK).marks == 1
                with pytest.raises(CrashFailure) as raised:
                    strata_crash_test(SAVE.format(""), CHECK)
                assert (raised.value.pass_name, raised.value.diagnosis["flaw"]) == ("posix", "folder_not_synced")
            """}, TMPDIR=str(self.temporary), STRATA_BINARY=str(self.strata))
        self.assertEqual(results, {"test_it": "passed"})


class States(Unprivileged):
    SETUP = """mkdir -p a/b/c locked; seq 300000 > a/big; seq 3000 > a/b/file; ln a/b/file twin; ln -s $HOME link
        mkfifo pipe; truncate -s 50K sparse; echo 1 > locked/file; chmod 400 locked/file; chmod 500 locked"""
    RUN = """mv a/b b; mv a b/c/a; seq 2000 >> twin; mv b/c/a/big big; sync .; rm link; mkdir link; echo x > link/mine
        chmod 700 locked; ln big locked/big; chmod 550 locked; truncate -s 1500K big; sync big; mv b/c a; rm -r b
        seq 2000 | dd of=sparse bs=9K seek=1 conv=notrunc; fallocate -p -o 5000 -l 9000 big; mv twin big"""
    LIST = "{ find . -printf '%p %y %m %n %l\\n'; find . -type f -exec cksum {} +; } | sort"

    def listings(self, then):
        log = self.outside / "log"
        self.passes("--replay", self.outside / "recording", "--states", 20, "--check",
                    f"cd $CRASH_DIR || exit; {self.LIST} >> {log}; {then}; true")
        text = log.read_text()
        log.unlink()
        return text

    def test_a_state_is_the_same_whatever_the_checker_did_in_the_last(self):
        self.passes("--recording", self.outside / "recording", "--states", 1,
                    *commands(f"set -e; {self.RUN}; {self.LIST} > $HOME/end", "true", self.SETUP))
        built_anew = self.listings("chmod -R u+rwx .; rm -r $CRASH_DIR")
        self.assertTrue(built_anew.startswith((self.outside / "end").read_text()))
        mapped = "import mmap, os; mmap.mmap(os.open('sparse', os.O_RDWR), 0)[9000:9999] = b'x' * 999"
        for harm in ("true", "for f in big a/big twin; do echo x 1<> $f; echo y >> $f; done; : > sparse",
                     "mkdir new; mv a b big twin new; ln new/big a; echo x >> a; chmod 0 new locked/file locked .",
                     "rm -r a b twin; mkdir twin; seq 9 > a",
                     f'{shlex.quote(PYTHON)} -S -c "{mapped}" && touch $HOME/mapped'):
            self.assertEqual(self.listings(harm), built_anew, harm)
        self.assertTrue((self.outside / "mapped").exists())

    def test_nothing_is_written_through_the_links_of_a_checker(self):
        (self.outside / "file").write_text("mine")
        (self.outside / "file").chmod(0o666)
        self.passes(*commands("for n in 1 2 3; do echo $n >> a/file; echo $n >> kept; done",
                              "rm -r a; ln -s $HOME a; ln kept $HOME/$$; cd; md5sum $$ >> sums",
                              "mkdir a; touch a/file kept"))
        self.assertEqual((self.outside / "file").read_text(), "mine")
        subprocess.run(["md5sum", "--quiet", "-c", "sums"], cwd=self.outside, check=True)

    def test_a_big_file_is_written_once(self):
        self.passes(*commands("mv a b; mv b/big big; rm big", "find . -name big -exec stat -c %w {} + >> $HOME/times; "
                              "mv big moved; true", "mkdir a; seq 300000 > a/big"))
        times = (self.outside / "times").read_text().splitlines()
        self.assertEqual((len(times) > 2, len(set(times))), (True, 1))

    def test_a_checker_that_cannot_be_traced(self):
        self.passes(*commands(SAFE, f"rm counter && {UNTRACED}"))


class SecondOpinion(Mounting):
    def test_a_filesystem_shows_the_failure_too(self):
        report = self.report(*NO_FOLDER_SYNC)
        diagnosis = report["diagnosis"]
        self.assertEqual((report["failure"]["filesystem"], diagnosis["flaw"], diagnosis["real_filesystem"]),
                         ("ext4", "folder_not_synced", "failed"))
        self.assertIn(diagnosis["remedy"], report["text"])

    def test_only_posix_allows_it(self):
        run = f"echo 1 > new; sync new; mv new counter; echo 1 >> log; sync log; {MARK}"
        rest = PROMISED, "echo 0 > counter; touch log"
        for fail_on in "posix", "filesystem":
            report = self.report("--states", 3, "--fail-on", fail_on, *commands(run, *rest))
            self.assertEqual(report["passed"], fail_on == "filesystem")
            self.assertIn("Only POSIX allows it", report["text"])
        once = commands(f"mkdir {self.folder}/once || exit; {run}", *rest)
        self.assertFalse(self.report("--states", 3, "--fail-on", "filesystem", *once)["passed"])

    def test_a_change_that_is_not_atomic_is_never_excused(self):
        report = self.report("--passes", "posix,plain", "--states", 4, "--fail-on", "filesystem", *commands(IN_PLACE))
        self.assertFalse(report["passed"])

    def test_a_workload_that_cannot_be_traced(self):
        arguments = ("--states", 1, *commands(f"{SAFE}; {UNTRACED}"))
        self.assertRegex(self.report(*arguments)["text"], "(?s)^Passed: 1 .*Not tried: the pass posix")
        self.refused(1, "traced", "--fail-on", "posix", *arguments)

    def test_owners_are_restored_and_a_mount_of_the_checker_is_not_entered(self):
        bound = self.folder / "bound"
        (bound / "mine").mkdir(parents=True)
        check = f"[ $(stat -c %u:%g a) = 7:8 ] && chown 9 a && mkdir b && mount --bind {bound} b"
        report = self.report("--passes", "posix", *commands(SAFE, check, "install -d -o 7 -g 8 a"))
        self.assertEqual((report["passed"], (bound / "mine").exists()), (True, True))

    def test_untorn_writes(self):
        for size in "4096", "16K":
            report = self.report("--passes", "plain", "--states", 40, "--size", "64M", "--sector-size", size, *PAGE)
            self.assertEqual(report["passed"], size == "16K", report["text"])


if __name__ == "__main__":
    unittest.main()
