"""A client of the soak that has closed its socket is gone, also while another thread starts programs."""

import concurrent.futures
import os
import select
import socket
import subprocess
import unittest

import closing


class Closing(unittest.TestCase):
    def test_the_peer_sees_the_end_at_once(self):
        def start_programs():
            for _ in range(200):
                subprocess.run(["true"], check=True, timeout=60)

        self.addCleanup(setattr, subprocess, "Popen", subprocess.Popen)
        closing.guard_starts()
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            starting = pool.submit(start_programs)
            while not starting.done():
                ours, theirs = socket.socketpair()
                with theirs:
                    os.sched_yield()
                    closing.close(ours)
                    self.assertEqual(select.select([theirs], [], [], 0)[0], [theirs])
            starting.result()


if __name__ == "__main__":
    unittest.main()
