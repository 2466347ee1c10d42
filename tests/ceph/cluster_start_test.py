"""tools/mini_ceph.sh waits for its cluster with a client in Python, whose exit must not crash."""

import os
import pathlib
import signal
import tempfile
import unittest
import unittest.mock

from ceph_cluster import CephCluster, missing_programs

# Python imports this first, so its handler runs last. A thread that was joined can still be listed, with PF_EXITING.
SITECUSTOMIZE = """
import atexit, contextlib, pathlib
PF_EXITING = 4

@atexit.register
def name_the_threads():
    with open(pathlib.Path(__file__).with_name("threads"), "w") as names:
        for thread in pathlib.Path("/proc/self/task").iterdir():
            with contextlib.suppress(OSError):
                name, _, fields = (thread / "stat").read_text().partition("(")[2].rpartition(")")
                if not int(fields.split()[6]) & PF_EXITING:
                    print(name, file=names)
"""


@unittest.skipIf(missing_programs(), missing_programs())
class ClusterStart(unittest.TestCase):
    def setUp(self):
        self.ceph = self.enterContext(CephCluster(auth="cephx"))
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "sitecustomize.py").write_text(SITECUSTOMIZE)
        self.enterContext(unittest.mock.patch.dict(os.environ, PYTHONPATH=str(self.folder)))

    def threads_at_exit(self):
        return (self.folder / "threads").read_text().split()

    def test_no_thread_of_librados_runs_when_the_client_exits(self):
        self.ceph.start()
        self.assertEqual(self.threads_at_exit(), ["python3"])

    def test_a_monitor_that_does_not_answer_is_named_and_leaves_no_thread(self):
        monitor = int(pathlib.Path(self.ceph.folder, "run/mon.a.pid").read_text())
        os.kill(monitor, signal.SIGSTOP)
        self.addCleanup(os.kill, monitor, signal.SIGCONT)
        os.environ["WAIT"] = "0"
        with self.assertRaisesRegex(RuntimeError, "cannot connect to the monitor"):
            self.ceph.start()
        self.assertEqual(self.threads_at_exit(), ["python3"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
