"""Ctrl-C or a kill of a bench: an inner bench cleans up to its end, no child goes on, and there is no traceback."""

import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
# It stands for the inner bench's Python. Its last words are more than a pipe holds.
INNER = """#!/bin/bash
trap 'head -c 1000000 /dev/zero && touch cleaned; exit 130' INT
head -c 1000000 /dev/zero
kill -INT 0
"""
OUTER = """import runpy, signal, sys
signal.signal(signal.SIGINT, signal.default_int_handler)
sys.executable, sys.argv[1:] = "./inner", ["peers"]
runpy.run_module("bench.pages", run_name="__main__")"""
# The child interrupts its parent between fork and exec.
STARTING = """import os, signal
from bench.common import command, processes
command.catch_interrupts()
processes.die_with_parent = lambda *_: os.kill(os.getppid(), signal.SIGINT)
try:
    processes.Child(["sleep", "5"], os.devnull)
except KeyboardInterrupt:
    print("children:", open(f"/proc/self/task/{os.getpid()}/children").read().split())"""
# The first child kills its parent right after the fork, and goes on only when that has ended.
KILLED = """import os, signal
from bench.common import processes
from bench.compare import nbd_job, workers
parent = os.getpid()
def kill_parent():
    os.kill(parent, signal.SIGKILL)
    while os.getppid() == parent:
        os.sched_yield()
os.register_at_fork(after_in_child=kill_parent)
"""


class Interrupt(unittest.TestCase):
    def test_pages_waits_for_its_bench(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "inner").write_text(INNER)
        (folder / "inner").chmod(0o755)
        run = subprocess.run([sys.executable, "-Bc", OUTER], cwd=folder, env=os.environ | {"PYTHONPATH": str(ROOT)},
                             capture_output=True, text=True, start_new_session=True, timeout=60)
        self.assertEqual((run.returncode, run.stderr, (folder / "cleaned").exists()), (130, "", True))

    def test_a_child_that_was_just_starting_is_stopped(self):
        run = subprocess.run([sys.executable, "-Bc", STARTING], cwd=ROOT, capture_output=True, text=True, timeout=60)
        self.assertEqual((run.stdout, run.stderr), ("children: []\n", ""))

    def test_a_worker_that_was_just_starting_does_no_work_after_a_kill(self):
        for start in ("workers.run(lambda _: print('at work'), [()], os.devnull)",
                      "nbd_job.run([{'numjobs': '1', 'uri': 'nbd+unix:///disk?socket=/dev/null'}])"):
            with self.subTest(start):
                run = subprocess.run([sys.executable, "-Bc", KILLED + start], cwd=ROOT, capture_output=True, text=True,
                                     timeout=60)
                self.assertEqual((run.returncode, run.stdout, run.stderr), (-signal.SIGKILL, "", ""))

    def test_a_program_that_was_just_starting_does_not_run_after_a_kill(self):
        start = "processes.Child(['echo', 'at work'], '/dev/stdout')"
        run = subprocess.run([sys.executable, "-Bc", KILLED + start], cwd=ROOT, capture_output=True, text=True,
                             timeout=60)
        self.assertEqual((run.returncode, run.stdout, run.stderr), (-signal.SIGKILL, "", ""))


if __name__ == "__main__":
    unittest.main()
