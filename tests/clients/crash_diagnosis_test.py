"""What the pass `posix` of `strata crash-test` says about less common ways to save a file."""

import shlex
import unittest

from crash_passes_test import SAFE, commands
from crash_posix_test import MARK, PROMISED, PYTHON, Unprivileged


def python(code):
    return shlex.join([PYTHON, "-Sc", "from os import *; import mmap; " + code])


def mapped(steps):
    """The first page refers to the data at 64 KiB."""
    return commands(python("m = mmap.mmap(open('f', O_RDWR), 0); " + steps),
                    "! grep -q H f || grep -q D f", "truncate -s 128K f")


class Diagnoses(Unprivileged):
    def finds(self, flaw, words, arguments):
        report = self.report(*arguments)
        self.assertIn(words, report["text"])
        self.assertEqual(report["diagnosis"]["flaw"], flaw)

    def test_a_temporary_file_outside_the_folder(self):
        save = "echo 1 > ~/new; {} mv ~/new counter; sync ."
        self.finds("file_not_synced", "`counter` was not synced before rename(", commands(save.format("")))
        for sync in "sync ~/new;", "sync -f ~;", "echo 1 | dd of=$HOME/new oflag=dsync;":
            self.passes(*commands(save.format(sync)))

    def test_a_file_that_gets_its_name_later(self):
        fill = python("f = open('.', O_TMPFILE | O_RDWR); write(f, b'1'); "
                      "link(f'/proc/self/fd/{f}', 'new', src_dir_fd=f)")
        self.finds("file_not_synced", "`new` was not synced", commands(fill + "; mv new counter"))

    def test_buffers_that_are_flushed_late(self):
        self.finds("file_not_synced", "mark 1 came before", commands(f"{MARK}; {SAFE}", PROMISED))
        self.finds("not_atomic", "buffers and sync the file before rename(new, counter)",
                   commands("exec > new; sync new; mv new counter; echo 1"))

    def test_a_mapping_needs_msync_between_data_and_header(self):
        data, header, msync = "m[65536] = ord('D');", "m[0] = ord('H');", "m.flush(65536, 1);"
        for end in "", msync:
            self.finds("file_not_synced", "Call msync", mapped(data + header + end))
        self.passes(*mapped(data + msync + header))

    def test_the_sync_of_another_folder_keeps_no_name(self):
        self.finds("folder_not_synced", "`f` was created in `d`",
                   commands(f"mkdir d; touch d/f; sync . d/f; {MARK}", '[ -z "$CRASH_LAST_MARK" ] || [ -e d/f ]'))

    def test_an_assumed_order_is_named(self):
        compact, check = "echo 1 > new; sync new {}; rm counter", "grep -q . new counter"
        self.assertIn("before unlink(counter)", self.passes(*commands(compact.format(""), check))["assumed"])
        self.assertIsNone(self.passes(*commands(compact.format("."), check))["assumed"])


if __name__ == "__main__":
    unittest.main()
