"""./dev check-release, with small parts in a repository of the test's own."""

import contextlib
import os
import pathlib
import re
import select
import signal
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
COMMAND = [sys.executable, "-m", "tools.check_release"]
INTERRUPTED_IN_POPEN = """
import os, runpy, signal, subprocess
class Popen(subprocess.Popen):
    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        if options.get("start_new_session"):
            print("part", self.pid)
            os.kill(os.getpid(), signal.SIGTERM)
subprocess.Popen = Popen
runpy.run_module("tools.check_release", run_name="__main__")
"""


class CheckRelease(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = {**os.environ, "PYTHONPATH": str(ROOT)}
        self.git("init", "-q")
        (self.top / "build").mkdir()
        self.commit({".gitignore": "build\n", "main.cc": "", "docs/page": "", "tests/one": ""})

    def git(self, *arguments):
        return subprocess.check_output(["git", "-c", "user.name=test", "-c", "user.email=test@example.com", *arguments],
                                       cwd=self.top, text=True)

    def commit(self, files):
        for name, text in files.items():
            (self.top / name).parent.mkdir(parents=True, exist_ok=True)
            (self.top / name).write_text(text)
        self.git("add", ".")
        self.git("commit", "-qm", "change")
        return self.git("rev-parse", "HEAD")[:8]

    def parts(self, **parts):
        """Each is a command and further lines of TOML."""
        text = 'outside_the_program = ["docs", "tests", "tools"]\n'
        for name, (command, *more) in parts.items():
            text += "\n".join(["[[part]]", f'name = "{name}"', f"command = 'echo {name} >>build/ran; {command}'",
                               "minutes = 5", *more, ""])
        return self.commit({"tools/check_release/parts.toml": text})

    def check(self, *arguments):
        """The exit status, the parts that ran, and each part's commit and result."""
        (self.top / "build/ran").write_text("")
        run = subprocess.run([*COMMAND, *arguments], cwd=self.top, env=self.environment, capture_output=True, text=True,
                             timeout=60)
        rows = [[cell.strip() for cell in line.split("|")] for line in run.stdout.splitlines() if line.startswith("|")]
        return run.returncode, (self.top / "build/ran").read_text().split(), {row[1]: row[2:4] for row in rows[2:]}

    def test_a_second_run_repeats_only_what_failed(self):
        commit = self.parts(bad=["test -e build/mended"], good=['echo "3 passed, 0 failed"'])
        self.assertEqual(self.check(), (1, ["bad", "good"], {"bad": [commit, "failed"],
                                                             "good": [commit, "passed: 3 passed, 0 failed"]}))
        self.assertEqual(self.check("good")[:2], (0, []))
        (self.top / "build/mended").touch()
        self.assertEqual(self.check("--table")[:2], (1, []))
        self.assertEqual(self.check()[:2], (0, ["bad"]))
        self.assertEqual(self.check("--again", "good")[:2], (0, ["good"]))

    def test_a_change_outdates_the_parts_that_cover_it(self):
        first = self.parts(plain=["true"], tested=["true", 'covers = ["tests"]'])
        self.check()
        self.commit({"docs/page": "new"})
        self.assertEqual(self.check()[:2], (0, []))
        second = self.commit({"tests/one": "new"})
        self.assertEqual(self.check("--table")[2]["tested"], [first, "outdated (passed)"])
        self.assertEqual(self.check(), (0, ["tested"], {"plain": [first, "passed"], "tested": [second, "passed"]}))
        self.commit({"main.cc": "new"})
        self.assertEqual(self.check()[:2], (0, ["plain", "tested"]))
        self.parts(plain=["true; true"], tested=["true", 'covers = ["tests"]'])
        self.assertEqual(self.check()[:2], (0, ["plain"]))

    def test_files_that_are_in_no_commit_get_no_result(self):
        self.parts(plain=["true"], editing=["echo x >main.cc"])
        (self.top / "new.cc").touch()
        self.assertEqual(self.check()[:2], (1, []))
        (self.top / "new.cc").unlink()
        self.assertEqual(self.check("editing")[:2], (1, ["editing"]))
        self.git("checkout", "main.cc")
        self.assertEqual(self.check("--table")[2]["editing"][1], "its files changed while it ran")

    def test_what_was_not_tried_is_no_pass(self):
        skipping = 'echo "1 passed, 0 failed, 2 skipped"'
        self.parts(lacking=["true", 'needs = ["no-such-program"]'], strict=[skipping, "skips_fail = true"],
                   lenient=[skipping], miscounted=['echo "1 passed, 1 failed"'])
        self.assertEqual(self.check("--minutes", "4")[:2], (1, []))
        results = {name: result.split(":")[0] for name, (_, result) in self.check()[2].items()}
        self.assertEqual(results, {"lacking": "cannot run", "strict": "failed", "lenient": "passed",
                                   "miscounted": "failed"})
        self.assertEqual(self.check("nothing")[:2], (2, []))

    def test_the_reports_of_a_failed_part_outlive_the_next_part(self):
        for folder in "release", "asan":
            (self.top / "build" / folder).mkdir()
        (self.top / "build/asan/tests.log").write_text("of an earlier run\n")
        os.utime(self.top / "build/asan/tests.log", (0, 0))
        self.parts(bad=["echo why >build/release/tests.log; test -e build/mended"],
                   good=["echo fine >build/release/tests.log"])

        def kept():
            folder = self.top / "build/check-release"
            return {str(file.relative_to(folder)): file.read_text() for file in folder.glob("*/*/*")}

        self.check()
        self.assertEqual(kept(), {"bad/release/tests.log": "why\n"})
        (self.top / "build/mended").touch()
        self.check()
        self.assertEqual(kept(), {})

    def test_an_interrupted_part_is_ended_and_runs_again(self):
        self.parts(first=["true"], long=["test -e build/quick || exec tail -f /dev/null 3>build/pipe"])
        os.mkfifo(self.top / "build/pipe")
        with subprocess.Popen(COMMAND, cwd=self.top, env=self.environment, stdout=subprocess.DEVNULL) as run:
            with open(self.top / "build/pipe") as pipe:
                run.send_signal(signal.SIGTERM)
                self.assertEqual(pipe.read(), "")
            self.assertEqual(run.wait(60), 130)
        (self.top / "build/quick").touch()
        self.assertEqual(self.check()[:2], (0, ["long"]))

    def test_a_part_that_is_interrupted_as_it_starts_is_ended(self):
        self.parts(long=["exec tail -f /dev/null"])
        run = subprocess.run([sys.executable, "-c", INTERRUPTED_IN_POPEN], cwd=self.top, env=self.environment,
                             capture_output=True, text=True, timeout=90)
        with self.assertRaises(ProcessLookupError):
            os.killpg(int(re.search(r"(?m)^part (\d+)", run.stdout)[1]), signal.SIGKILL)
        self.assertEqual(run.returncode, 130)

    def test_a_second_interrupt_leaves_no_child_of_a_part(self):
        self.parts(long=['exec 3>build/pipe; trap "" INT; tail -f /dev/null & '
                         'trap "kill -INT $PPID; exit" INT; kill $PPID; wait'])
        os.mkfifo(self.top / "build/pipe")
        pipe = os.open(self.top / "build/pipe", os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, pipe)
        self.assertEqual(self.check()[0], 130)
        self.assertEqual(select.select([pipe], [], [], 30)[0], [pipe], "a child still holds the pipe")

    def test_a_part_starts_with_no_signal_blocked(self):
        self.parts(masked=['exec grep -E "^SigBlk:.0+$" /proc/self/status'])
        self.assertEqual(self.check()[:2], (0, ["masked"]))

    def test_under_nohup_a_closed_terminal_does_not_interrupt(self):
        self.parts(long=["kill -HUP $PPID"])
        run = subprocess.run(["nohup", *COMMAND], cwd=self.top, env=self.environment, capture_output=True, timeout=60)
        self.assertEqual(run.returncode, 0)

    def test_a_result_that_another_terminal_got_meanwhile_is_kept(self):
        self.parts(outer=[" ".join([*COMMAND, "inner"])], inner=["true"])
        self.assertEqual(self.check("outer")[:2], (0, ["outer", "inner"]))
        self.assertEqual(self.check()[:2], (0, []))

    def test_the_projects_own_parts_are_outdated_by_the_files_that_they_use(self):
        used = {"bench/compare/prices.toml": "kills", "tests/load/key_load.cc": "scale-keys",
                "tests/ceph/ceph_cluster.py": "packages", "tests/clients/manual_page.py": "readme"}
        listed = (ROOT / "tools/check_release/parts.toml").read_text()
        self.commit({"tools/check_release/parts.toml": re.sub(r"(?m)^needs = .*", "", re.sub(
            r"(?m)^command = .*", 'command = "true"', listed))})
        for file, part in used.items():
            self.assertEqual(self.check(part)[0], 0)
            self.commit({file: "new"})
            self.assertEqual(self.check("--table")[2][part][1], "outdated (passed)", file)

    def own_parts(self):
        sys.path.insert(0, str(ROOT))
        from tools.check_release.parts import read_parts
        return read_parts(ROOT / "tools/check_release/parts.toml")

    def test_the_projects_own_parts_cover_files_that_exist(self):
        for part in self.own_parts().values():
            missing = [path for path in part.covers
                       if not (path.startswith(":!") or (ROOT / path).exists() or any(ROOT.glob(path)))]
            self.assertEqual(missing, [], part.name)

    def test_a_part_that_covers_the_tests_ceph_cluster_covers_the_script_that_starts_it(self):
        def outdated_by(file):
            before = self.git("rev-parse", "HEAD").strip()
            self.commit({file: "new"})
            with contextlib.chdir(self.top):
                return {part.name for part in self.own_parts().values() if part.changed_since(before)}

        self.assertEqual(outdated_by("tools/mini_ceph.sh"), outdated_by("tests/ceph/ceph_cluster.py"))

    def test_the_sanitizers_run_alone(self):
        self.assertEqual([self.own_parts()[name].lane for name in ("asan", "tsan")], ["", ""])

    def test_a_part_that_names_single_modules_covers_those_that_they_import(self):
        shared = {file.stem: file for folder in ("clients", "ceph") for file in ROOT.glob(f"tests/{folder}/*.py")}
        for name in ("soak", "kills", "full-disks", "power-cuts"):
            covered = {file for path in self.own_parts()[name].covers
                       for file in (ROOT / path, *ROOT.glob(path + "/*.py")) if file.is_file()}
            imported = {shared[module] for file in covered
                        for module in re.findall(r"^ *(?:from|import) (\w+)", file.read_text(), re.MULTILINE)
                        if module in shared}
            self.assertEqual(imported - covered, set(), name)


if __name__ == "__main__":
    unittest.main(verbosity=2)
