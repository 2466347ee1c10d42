"""Which sources tools/tidy.py reads and when it moves its mark, in a small repository with a mock clang-tidy."""

import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

TOOLS = pathlib.Path(__file__).resolve().parents[3] / "tools"
SOURCES = ["a/a.cc", "b/b.cc"]
MOCK_TIDY = """#!/bin/sh
for file; do :; done
echo "$file" >> build/read
[ -z "$EDIT_MEANWHILE" ] || echo "// edited" >> a/a.cc
! grep bad "$file"
"""


class LintMark(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        for name in (*SOURCES, "a/a.h", ".clang-tidy", "tests/.clang-tidy", "tools/unlinted.txt"):
            self.write(name, "")
        self.write(".gitignore", "build\n__pycache__\n")
        self.write("build/clang-tidy-19", MOCK_TIDY).chmod(0o755)
        self.write("build/compile_commands.json", json.dumps(
            [{"directory": str(self.root), "file": str(self.root / name), "command": "false -o out"}
             for name in SOURCES]))
        for name in ("tidy.py", "lint_mark.py"):
            shutil.copy(TOOLS / name, self.root / "tools")
        self.git("init")
        self.first = self.commit()
        self.write("tools/linted_commit.txt", self.first)

    def write(self, name, text):
        file = self.root / name
        file.parent.mkdir(exist_ok=True)
        file.write_text(text)
        return file

    def git(self, *arguments):
        return subprocess.check_output(["git", "-c", "user.name=test", "-c", "user.email=test@localhost", *arguments],
                                       cwd=self.root, text=True, stderr=subprocess.STDOUT,
                                       env={"PATH": os.environ["PATH"]}).strip()

    def commit(self):
        self.git("add", ".")
        self.git("commit", "-m", "change")
        return self.git("rev-parse", "HEAD")

    def lint(self, *arguments, **environment):
        """The exit status, the sources that were read, and the mark afterwards."""
        read = self.write("build/read", "")
        run = subprocess.run([sys.executable, "tools/tidy.py", "build", *arguments], cwd=self.root, timeout=60,
                             env={"PATH": f"{self.root}/build:{os.environ['PATH']}", **environment},
                             capture_output=True, text=True)
        self.assertEqual(run.stderr, "")
        return (run.returncode, sorted(os.path.relpath(name, self.root) for name in read.read_text().splitlines()),
                (self.root / "tools/linted_commit.txt").read_text().split()[0])

    def test_a_clean_run_moves_the_mark_once(self):
        self.write("a/a.h", "// new")
        second = self.commit()
        self.assertEqual(self.lint("--changed"), (0, ["a/a.cc"], second))
        self.commit()
        self.assertEqual(self.lint("--changed"), (0, [], second))
        self.assertEqual(self.lint(), (0, SOURCES, second))

    def test_a_finding_keeps_it_also_when_the_mend_is_not_committed(self):
        self.write("b/b.cc", "bad")
        self.commit()
        self.assertEqual(self.lint("--changed"), (1, ["b/b.cc"], self.first))
        self.write("b/b.cc", "good")
        self.assertEqual(self.lint("--changed"), (0, ["b/b.cc"], self.first))

    def test_ci_a_part_of_the_files_and_an_edit_during_the_run_keep_it(self):
        self.write("b/b.cc", "good")
        self.commit()
        self.assertEqual(self.lint(CI="1"), (0, ["b/b.cc"], self.first))
        self.assertEqual(self.lint("a/a.cc"), (0, ["a/a.cc"], self.first))
        self.assertEqual(self.lint("--changed", EDIT_MEANWHILE="1"), (0, ["b/b.cc"], self.first))

    def test_a_header_without_a_source_is_read_through_one_that_includes_it(self):
        self.write("b/b.cc", '#include "b/outer.h"')
        self.write("b/outer.h", '#include "b/inner.h"')
        self.write("b/inner.h", "")
        self.write("tools/linted_commit.txt", self.commit())
        self.write("b/inner.h", "// new")
        commit = self.commit()
        self.assertEqual(self.lint("--changed"), (0, ["b/b.cc"], commit))

    def test_the_list_of_older_files_hides_nothing_from_the_mark(self):
        self.write("b/b.cc", "bad")
        self.commit()
        self.write("tools/unlinted.txt", "b/b.cc\n")
        self.assertEqual(self.lint("--changed"), (0, [], self.first))
        listed = self.commit()
        self.assertEqual(self.lint("--changed"), (0, [], listed))
        self.write("tools/unlinted.txt", "")
        self.assertEqual(self.lint("--changed"), (1, ["b/b.cc"], listed))

    def test_a_source_that_git_does_not_know_yet_is_read(self):
        self.git("rm", "b/b.cc")
        without = self.commit()
        self.write("tools/linted_commit.txt", without)
        self.write("b/b.cc", "bad")
        self.assertEqual(self.lint("--changed"), (1, ["b/b.cc"], without))

    def test_all_is_read_after_new_settings_or_without_the_marked_commit(self):
        for name, text in ((".clang-tidy", "new"), ("tests/.clang-tidy", "new"), ("tools/linted_commit.txt", "1" * 40)):
            self.write(name, text)
            commit = self.commit()
            self.assertEqual(self.lint("--changed"), (0, SOURCES, commit))


if __name__ == "__main__":
    unittest.main(verbosity=2)
