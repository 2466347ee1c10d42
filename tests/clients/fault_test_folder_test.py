"""`strata fault-test -- COMMAND`: its words, and the copy of the current folder in which it runs."""

import os
import shlex
import subprocess
import unittest

from fault_test_rig import FUNCTIONS, SECONDS_MAX, FaultTestCase

FAULTS = ("--only", "reset,throttle,unavailable")


class Folder(FaultTestCase):
    def setUp(self):
        super().setUp()
        self.project = self.popen["cwd"] = self.folder.resolve() / "project"
        self.write("functions", FUNCTIONS)
        self.write("out/deep/kept", "mine")
        self.write("../other/deep/kept", "theirs")

    def write(self, name, text):
        path = self.project / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)
        os.utime(path, (1000, 1000))

    def files(self):
        return {path: path.lstat().st_ctime_ns for path in self.folder.rglob("*") if path != self.temporary}

    def job(self, script, *options, words=(), **commands):
        """Tests the script, and checks that no real file has changed."""
        self.write("job", "#!/bin/sh\n. ./functions\n" + script)
        before = self.files()
        report = self.report(*FAULTS, *options, "--", "./job", *words, **commands)
        self.assertEqual(self.files(), before)
        return report

    def passes(self, script, *options, **more):
        report = self.job("set -e; retry put a 1\n" + script, "--must-succeed", *options, **more)
        self.assertTrue(report["passed"], report["text"])
        return report

    def test_a_wiped_folder_is_found_and_the_real_one_stays(self):
        (self.project / "link").symlink_to(self.project / "out")
        for status, path in ((0, "out"), (1, str(self.project / "out")), (1, "link")):
            with self.subTest(path):
                failure = self.job(f"put a 1 || {{ put a 1; rm -r $1/deep; exit {status}; }}", words=[path])["failure"]
                self.assertEqual(failure["differences"], ["file out/deep/kept was deleted"])
        again = subprocess.run(failure["command"], shell=True, timeout=SECONDS_MAX, check=False, **self.popen)
        self.assertIn("file out/deep/kept was deleted", again.stdout)

    def test_an_absolute_path_leads_to_the_copy_however_it_is_given(self):
        alias, out = self.project.with_name("alias"), self.project / "out"
        alias.symlink_to(self.project)
        (self.project / "next").symlink_to(out / "6")
        self.popen["env"].update(PWD=str(alias), OUT=str(out))
        self.passes('eval "$1"; touch ${2#file://} ${3#-o} $4 $OUT/5 next; test "${5#s3:/}" = "${6#x}"',
                    words=[f"touch '{out}/1'", f"file://{out}/2", f"-o{out}/3", f"{alias}/out/4", f"s3:/{out}",
                           f"x{out}"], setup=f"touch {out}/0", check=f"cd {out} && cat 0 1 2 3 4 5 6")

    def test_an_absolute_path_may_stand_within_other_text(self):
        forms = ["cd %&&ls", "ls|%/tool", "['%/out']", '{"to":"%/out"}', r'\"%\"', "file:%/out", "%,%", "%:%/out"]
        self.popen["env"]["DATABASE"] = f"sqlite:///{self.project}/db"
        expected = shlex.quote(" ".join([*forms, "sqlite:///%/db"]))
        self.passes(f'test "$(printf %s "$* $DATABASE" | sed "s#$PWD#%#g")" = {expected}',
                    words=[form.replace("%", str(self.project)) for form in forms])

    def test_a_real_folder_among_the_arguments_is_named(self):
        self.project.with_name("alias").symlink_to(self.project)
        for word, real in {"../other/new": "other", "../alias/out": "project/out"}.items():
            with self.subTest(word):
                done = self.start("--list", "--", "sh", "-c", ". ./functions; put a 1 >/dev/null", word, "out", "/k")
                self.assertIn(f"neither compared nor undone: {self.project.parent / real}\n", done.stderr)

    def test_each_run_begins_with_the_same_files(self):
        for change in ("printf MINE > out/deep/kept; touch -d @1000 out/deep/kept", "mv out new; chmod 0 new",
                       "rm -r out; ln -s ../other out", "rm out/deep/kept; mkdir out/deep/kept ../new",
                       "cd ..; rm -r project; ln -s other project"):
            with self.subTest(change):
                self.passes("test $(cat out/deep/kept)$(stat -c %Y out/deep/kept) = mine1000\n"
                            "test ! -e new; test ! -e ../new; " + change, "--jobs", "2")

    def test_the_result_of_an_earlier_run_may_be_half_rewritten(self):
        self.assertTrue(self.job("get a > out/deep/kept", setup="put a mine")["passed"])

    def test_setup_and_checker_share_the_folder(self):
        self.passes("mv made moved", setup="mkdir made", check="test -d moved")
        failure = self.job("put a 1 || { rm made; false; }", setup="date +%N > made")["failure"]
        self.assertEqual(failure["differences"], ["file made was deleted"])

    def test_words_arrive_as_they_are(self):
        words = ["", "it's\n$HOME", "[a,b]", "--jobs", "--", "*"]
        self.passes('test "$(printf "%s|" "$@")" = ' + shlex.quote("|".join(words) + "|"), words=words)

    def test_what_is_not_copied_is_reachable_and_named(self):
        for name in ("../bin/tool", "venv/bin/tool", "venv/pyvenv.cfg", "large/file", ".git/HEAD"):
            self.write(name, "true")
        os.truncate(self.project / "large/file", 5 << 30)
        report = self.passes("../bin/tool; venv/bin/tool; test -f large/file; date +%N > .git/HEAD")
        self.assertCountEqual(report["comparison"]["left_out"], ["venv", "large", ".git"])
        for word in ("--to=large/", "."):
            done = self.start("--", "./job", word)
            self.assertEqual(done.returncode, 1)
            self.assertIn("large does not fit", done.stderr)

    def test_the_temporary_folder_may_lie_within(self):
        self.popen["cwd"] = self.folder
        self.assertTrue(self.report(*FAULTS, "--jobs", "2", "--", "sh", "-c", ". ./functions; retry put a 1")["passed"])

    def test_wrong_use(self):
        for options in (["true"], ["--"], ["--run", "true", "--", "true"], ["--chek", "true", "--", "true"],
                        ["--ignore", "a", "--check", "true", "--", "true"], ["--check", " ", "--", "true"]):
            with self.subTest(options):
                self.assertEqual(self.start(*options).returncode, 2)


if __name__ == "__main__":
    unittest.main(verbosity=2)
