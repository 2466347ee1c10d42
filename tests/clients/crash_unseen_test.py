"""Writes by libaio, io_uring or a mapping: `strata crash-test` cuts between them, or says that it could not."""

import shutil
import subprocess
import unittest

from crash_passes_test import Mounting, commands

FIO = "fio --name=w --filename=record --rw=write --bs=512 --size=1k --buffer_pattern=0x62 --invalidate=0 --ioengine="


class BetweenSystemCalls(Mounting):
    def overwrite_in_two_halves(self, run):
        if not shutil.which("fio"):
            self.skipTest("fio is not installed")
        return self.report("--fs", "ext4", "--size", "32M", "--passes", "syscalls", *commands(
            run, check="! { grep -q a record && grep -q b record; }", setup="yes a | head -c 1024 > record"))

    def test_libaio_is_stopped(self):
        self.assertEqual(self.overwrite_in_two_halves(FIO + "libaio")["failure"]["next_call"], "io_submit(record)")

    def test_a_mapping_is_named(self):
        self.assertIn("mmap to `record`", " ".join(self.overwrite_in_two_halves(FIO + "mmap")["unseen"]))

    def test_a_program_falls_back_from_io_uring(self):
        report = self.overwrite_in_two_halves(f"{FIO}io_uring || {FIO}psync")
        self.assertEqual(report["failure"]["next_call"], "write(record)")

    def test_a_program_that_needs_io_uring_gets_it(self):
        if subprocess.run(FIO + "io_uring", shell=True, cwd=self.folder, capture_output=True).returncode:
            self.skipTest("fio cannot use io_uring here")
        report = self.overwrite_in_two_halves(FIO + "io_uring")
        self.assertTrue(report["passed"], report["text"])
        self.assertIn("needs io_uring", " ".join(report["unseen"]))


if __name__ == "__main__":
    unittest.main()
