#!/usr/bin/env python3
"""tools/check_locks.py finds each kind of wrong use of common/base/mutex.h. It needs clang, so `./dev lint` runs it."""

import json
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
HEAD = """#include <condition_variable>
#include "common/base/mutex.h"
#include "common/base/thread_checker.h"
using namespace strata;
struct Subject {
  Mutex first ACQUIRED_BEFORE(mutex), mutex;
  SharedMutex shared;
  ThreadChecker thread;
  std::condition_variable changed;
  int count GUARDED_BY(mutex), cached GUARDED_BY(shared), own GUARDED_BY(thread);
"""
RIGHT = [
    "const MutexLock lock(mutex); ++count;",
    "const MutexLock outer(first); const MutexLock inner(mutex);",
    "UniqueLock lock(mutex); changed.wait(lock, [this]() REQUIRES(mutex) { return count > 0; });",
    "const MutexLock lock(mutex); { const MutexUnlock without(mutex); } ++count;",
    "if (!mutex.try_lock()) return; const MutexLock lock(mutex, std::adopt_lock); ++count;",
    "const ReaderLock lock(shared); if (cached > 0) return;",
    "thread.check(); ++own;",
]
WRONG = [
    "++count;",
    "const MutexLock lock(first); ++count;",
    "const MutexLock inner(mutex); const MutexLock outer(first);",
    "const MutexLock lock(mutex); const MutexLock again(mutex);",
    "UniqueLock lock(mutex); lock.unlock(); ++count;",
    "UniqueLock lock(mutex, std::defer_lock); ++count;",
    "const MutexLock lock(mutex); const MutexUnlock without(mutex); ++count;",
    "if (!mutex.try_lock()) ++count; else mutex.unlock();",
    "const ReaderLock lock(shared); ++cached;",
    "++own;",
]


def check(bodies):
    """The exit status, and the bodies that were found fault with."""
    with tempfile.TemporaryDirectory() as folder:
        source = pathlib.Path(folder).resolve() / "common/subject.cc"
        source.parent.mkdir()
        source.write_text(HEAD + "".join(f"void use{i}() {{ {body} }}\n" for i, body in enumerate(bodies)) + "};\n")
        build = pathlib.Path(folder, "build/lint")
        build.mkdir(parents=True)
        (build / "compile_commands.json").write_text(json.dumps(
            [{"directory": folder, "file": str(source), "command": f"clang++-19 -std=c++23 '-I{ROOT}' -o out"}]))
        run = subprocess.run([sys.executable, ROOT / "tools/check_locks.py", build], cwd=folder, text=True,
                             capture_output=True, timeout=120)
    lines = re.findall(r"(?m)^common/subject\.cc:(\d+):\d+: error: .*-Wthread-safety", run.stdout)
    return run.returncode, {bodies[int(line) - HEAD.count("\n") - 1] for line in lines}


class Locks(unittest.TestCase):
    def test_right_uses_pass(self):
        self.assertEqual(check(RIGHT), (0, set()))

    def test_each_wrong_use_is_found(self):
        self.assertEqual(check(RIGHT + WRONG), (1, set(WRONG)))


if __name__ == "__main__":
    unittest.main()
