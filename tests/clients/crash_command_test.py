"""`strata crash-test` as its users run it. Every test ends with nothing mounted, attached or left in TMPDIR."""

import contextlib
import json
import os
import pathlib
import shlex
import shutil
import signal
import subprocess
import tempfile
import unittest

import crash_databases
from attached_volume import why_not
from needs import needs_nbdsh
from postgres_volume import why_not_postgres
from python_package import blocks_of, run_pytest
from sanitizers import forward_signal_under_tsan
from strata_server import BINARY, wait_for

SAVE = "cd $CRASH_DIR; for n in 1 2 3; do echo $n > new; {} mv new file$n; {} echo $n > $CRASH_MARKS; done"
SAVED = 'for n in $(cat $CRASH_MARKS); do grep -x $n $CRASH_DIR/file$n || exit 1; done'
NEVER_EMPTY = 'for file in $CRASH_DIR/file*; do [ ! -e $file ] || [ -s $file ] || exit 1; done'


def nbdsh(program):
    return '/usr/bin/python3 -m nbd -u "$CRASH_NBD" -c ' + shlex.quote("import os\n" + program)


class Runs(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="strata-test-"))
        self.folder.chmod(0o755)
        self.temporary = self.folder / "tmp"
        self.temporary.mkdir()
        self.temporary.chmod(0o1777)
        self.environment = {**os.environ, "TMPDIR": str(self.temporary)}
        self.addCleanup(self.nothing_is_left)

    def left_behind(self):
        loops = []
        for path in pathlib.Path("/sys/block").glob("loop*/loop/backing_file"):
            with contextlib.suppress(OSError):  # it was detached meanwhile
                loops.append(path.read_text())
        mounts = pathlib.Path("/proc/self/mounts").read_text().splitlines()
        return ([line for line in loops + mounts if str(self.folder) in line]
                + [path for path in self.temporary.iterdir() if path.is_dir()])

    def nothing_is_left(self):
        self.assertEqual(self.left_behind(), [])
        shutil.rmtree(self.folder)

    def start(self, *arguments, binary=BINARY, **options):
        process = subprocess.Popen([binary, "crash-test", *map(str, arguments)], env=self.environment, text=True,
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE, **options)
        self.enterContext(process)
        self.addCleanup(process.terminate)
        return process

    def report(self, *arguments, **options):
        process = self.start("--json", *arguments, **options)
        output, errors = process.communicate(timeout=120)
        self.assertTrue(output, errors)
        report = json.loads(output)
        self.assertEqual(process.returncode, 0 if report["passed"] else 1)
        return report

    def refused(self, status, words, *arguments, **options):
        process = self.start(*arguments, **options)
        output, errors = process.communicate(timeout=120)
        self.assertEqual((process.returncode, output), (status, ""), errors)
        self.assertIn(words, errors)


class Mounted(Runs):
    def setUp(self):
        if reason := why_not("mkfs.ext4", "mkfs.xfs"):
            self.skipTest(reason)
        super().setUp()

    def test_the_guide_finds_its_bugs_and_its_fix_passes(self):
        (self.folder / "strata").symlink_to(os.path.abspath(BINARY))
        in_place, unsynced = blocks_of("docs/guides/power-cuts.md", "sh")[:2]
        fix = unsynced.replace("mv new counter", "mv new counter; sync .")
        self.assertLessEqual(len(in_place.splitlines()), 10)
        for block, status, words in ((in_place, 1, "after open(counter, O_TRUNC) and before write(counter)"),
                                     (unsynced, 1, "FAILED in crash state 1 "), (fix, 0, "Passed")):
            done = subprocess.run(["sh", "-c", f"./{block.strip()} --states 6"], cwd=self.folder,
                                  env=self.environment, capture_output=True, text=True, timeout=120, check=False)
            self.assertEqual(done.returncode, status, done.stderr)
            self.assertIn(words, done.stdout)

    def test_a_rename_without_fsync_leaves_an_empty_file(self):
        for filesystem in ("ext4", "xfs"):
            report = self.report("--fs", filesystem, "--run", SAVE.format("", ""), "--check", NEVER_EMPTY,
                                 "--states", 20)
            self.assertFalse(report["passed"], filesystem)

    def test_nobarrier_loses_writes_and_the_printed_command_mounts_that_state(self):
        listing = "cd $CRASH_DIR; grep -r . .; ls"
        report = self.report("--mount-options", "nobarrier", "--run", SAVE.format("sync new;", "sync .;"),
                             "--check", f"{listing}; ({SAVED}) > /dev/null 2>&1", "--states", 20, "--size", "100G")
        failure = report["failure"]
        self.assertEqual((report["flushes"], failure["last_mark"]), (0, "3"))
        self.assertTrue(failure["lost_writes"])
        process = self.start(*shlex.split(failure["command"].partition(" crash-test ")[2]))
        point = process.stdout.readline().strip()
        self.assertTrue(os.path.ismount(point))
        self.assertEqual(subprocess.check_output(listing, shell=True, env={"CRASH_DIR": point}, text=True),
                         failure["output"])
        process.send_signal(signal.SIGINT)
        forward_signal_under_tsan(process, signal.SIGINT)
        self.assertEqual(process.wait(60), 0)

    def test_sqlite(self):
        safe = self.report("--fs", "xfs", *crash_databases.sqlite("wal", "full"), "--states", 10)
        self.assertEqual((safe["passed"], safe["states"], safe["marks"]), (True, 10, 60), safe["text"])
        self.assertEqual(list(self.temporary.iterdir()), [])
        unsafe = self.report(*crash_databases.sqlite("wal", "off"), "--states", 20)
        self.assertIn("commits are lost", unsafe["failure"]["output"])

    def test_postgres(self):
        if reason := why_not_postgres("ext4"):
            self.skipTest(reason)
        report = self.report(*crash_databases.postgres("on"), "--states", 5)
        self.assertEqual((report["passed"], report["marks"]), (True, 60), report["text"])

    def test_a_full_recording_is_an_error(self):
        self.refused(1, "the recording is full at 8 MiB", "--recording-limit", "8M", "--check", "true",
                     "--run", "head -c 16M /dev/urandom > $CRASH_DIR/big; sync $CRASH_DIR/big")
        self.assertEqual(list(self.temporary.iterdir()), [])

    def test_a_signal_leaves_nothing_mounted_and_no_daemon(self):
        pid = self.folder / "pid"
        stay = f"cd $CRASH_DIR; date > dirty; setsid tail -f dirty & echo $! > {pid}.new; mv {pid}.new {pid}; wait"
        for number, run, check in ((signal.SIGINT, stay, "true"), (signal.SIGKILL, "true", stay)):
            process = self.start("--run", run, "--check", check, start_new_session=True)
            wait_for(pid.exists, 60, "the command")
            os.killpg(process.pid, number)
            forward_signal_under_tsan(process, number)
            self.assertIn("interrupted", process.communicate(timeout=60)[1])
            self.assertFalse(os.path.exists(f"/proc/{int(pid.read_text())}"))
            self.assertEqual((self.left_behind(), list(self.temporary.iterdir())), ([], []))
            pid.unlink()

    def test_the_fixture(self):
        results = run_pytest({"test_it.py": f"""
            def test_safe(strata_crash_test):
                assert strata_crash_test({SAVE.format("sync new;", "sync .;")!r}, {SAVED!r}, states=6).marks == 3

            def test_unsafe(strata_crash_test):
                strata_crash_test(["sh", "-c", {SAVE.format("", "")!r}], {SAVED!r}, mount_options="noatime")
            """}, TMPDIR=str(self.temporary))
        self.assertEqual(results["test_safe"], "passed")
        self.assertIn("CrashFailure: FAILED in crash state 1", results["test_unsafe"])


class NothingMounted(Runs):
    """Commands that were written for a filesystem, where there is none."""

    SAVE = "cd $CRASH_DIR\necho lost > counter; mkdir -p a/b"

    def setUp(self):
        super().setUp()
        self.project = self.folder / "project"
        self.project.mkdir()
        self.project.chmod(0o777)
        for name, text in ("counter", "mine"), ("save.sh", self.SAVE):
            (self.project / name).write_text(text)
            (self.project / name).chmod(0o666)
        self.user = {"cwd": self.project}
        if os.geteuid() == 0:
            self.user.update(user=65534, group=65534, binary=shutil.copy(BINARY, self.folder))

    def tearDown(self):
        self.assertEqual((self.project / "counter").read_text(), "mine")

    def test_a_workload_that_needs_the_mount_gets_an_error(self):
        self.refused(1, "mounting needs root", "--passes", "plain", "--run", self.SAVE, "--check", "true", **self.user)

    def test_a_script_that_needs_it_spares_the_current_folder(self):
        for more in [], ["--setup", "sh save.sh"], ["--setup", "rmdir $CRASH_DIR"]:
            self.assertTrue(self.report("--run", "sh save.sh", "--check", "sh save.sh", *more, **self.user)["passed"])
            more += ["--fs", "none"]
            self.refused(1, "$CRASH_DIR is not on it", "--run", "sh save.sh", "--check", "true", *more, **self.user)

    @needs_nbdsh
    def test_a_script_that_uses_the_bare_disk_works(self):
        (self.project / "write.sh").write_text(OverNbd.WRITE)
        (self.project / "write.sh").chmod(0o644)
        self.assertTrue(self.report("--run", "sh write.sh $CRASH_DIR", "--check", "true", **self.user)["passed"])

    @needs_nbdsh
    def test_the_checker_of_a_bare_disk_finds_no_folder(self):
        self.assertTrue(self.report("--run", OverNbd.WRITE, "--check", "! test -e $CRASH_DIR", **self.user)["passed"])

    @needs_nbdsh
    def test_files_that_are_not_on_the_disk_give_no_verdict(self):
        run = ("--run", f"echo hi > $CRASH_DIR/a; {OverNbd.WRITE}")
        self.refused(1, "the checker does not use the disk", *run, "--check", "grep hi $CRASH_DIR/a", **self.user)
        both = f"grep hi $CRASH_DIR/a && {nbdsh('h.pread(512, 0)')}"
        self.assertTrue(self.report(*run, "--check", both, "--states", 2, **self.user)["passed"])

    @needs_nbdsh
    def test_a_checker_that_needs_the_mount_gives_no_verdict_on_a_replay(self):
        if reason := why_not("mkfs.ext4"):
            self.skipTest(reason)
        recording = self.folder / "recording"
        self.report("--size", "32M", "--run", self.SAVE + "; echo saved > $CRASH_MARKS", "--check", "true",
                    "--states", 1, "--recording", recording)
        recording.chmod(0o644)
        for check, more in (self.SAVE, []), ("sh save.sh", []), ("sh save.sh; false", ["--state", "1:all"]):
            self.refused(1, "mounting needs root", "--replay", recording, "--check", check, *more, **self.user)
        (self.project / "read.sh").write_text('[ -z "$CRASH_LAST_MARK" ] || ' + nbdsh("h.pread(512, 0)"))
        (self.project / "read.sh").chmod(0o644)
        for more in ["--states", 2], ["--state", "0:none"]:
            report = self.report("--replay", recording, "--check", "sh read.sh $CRASH_DIR", *more, **self.user)
            self.assertTrue(report["passed"])


class OverNbd(Runs):
    WRITE = nbdsh("""h.pwrite(b"a" * 4096, 0); h.flush()
h.pwrite(b"b" * 4096, 4096, nbd.CMD_FLAG_FUA); h.pwrite(b"c" * 4096, 8192)
open(os.environ["CRASH_MARKS"], "w").write("done\\n")""")

    @needs_nbdsh
    def test_without_root_flushed_and_fua_writes_survive_and_others_do_not(self):
        options = {}
        if os.geteuid() == 0:
            options = {"user": 65534, "group": 65534, "cwd": "/", "binary": shutil.copy(BINARY, self.folder)}
        check = 'assert not os.environ["CRASH_LAST_MARK"] or h.pread({0}, 0)[::4096] == b"{1}"'
        self.assertTrue(self.report("--run", self.WRITE, "--check", nbdsh(check.format(8192, "ab")),
                                    **options)["passed"])
        failure = self.report("--run", self.WRITE, "--check", nbdsh(check.format(12288, "abc")), **options)["failure"]
        self.assertEqual(failure["lost_writes"], [{"entry": 4, "offset": 8192, "length": 4096, "kept_bytes": 0}])
        self.refused(1, "has no state 99:all", "--replay", failure["recording"], "--state", "99:all")
        os.truncate(failure["recording"], 5000)
        self.refused(1, "cut short", "--replay", failure["recording"], "--check", "true")

    @needs_nbdsh
    def test_mistakes_are_not_taken_for_bugs(self):
        def refused(words, run, check, *more):
            self.refused(1, words, "--fs", "none", "--run", run, "--check", check, *more)

        refused("the workload exited with status 3\n  oops", "echo oops; exit 3", "true")
        refused("even without a power cut", self.WRITE, "false")
        refused("wrote nothing", "true", "true")
        refused("does not end with a newline", "printf 1 > $CRASH_MARKS", "true")
        refused("at most 4095 bytes", "seq -s, 9999 > $CRASH_MARKS", "true")
        refused("did not end within", "tail -f /dev/null", "true", "--timeout", "50ms")
        self.assertEqual(list(self.temporary.iterdir()), [])
        precious = self.folder / "precious"
        precious.write_text("mine")
        refused("exists", "true", "true", "--recording", precious)
        self.assertEqual(precious.read_text(), "mine")

    def test_wrong_options(self):
        self.refused(2, "needs --run and --check", "--run", "true")
        for option, value, words in (("--fs", "fat", "btrfs, ext4, xfs or none"), ("--states", "0", "from 1 to"),
                                     ("--sector-size", "1024", "512 or 4096"), ("--size", "1000T", "64 TiB")):
            self.refused(2, words, "--run", "true", "--check", "true", option, value)
        self.refused(2, "--replay excludes --size", "--replay", "x", "--check", "true", "--size", "2G")
        self.refused(2, "a state is named", "--replay", "x", "--state", "5:some")


if __name__ == "__main__":
    unittest.main()
