"""The two sizes of ./dev bench scale run in turns, and the server that waits does nothing meanwhile."""

import os
import time
import unittest
from unittest import mock

from bench_scale_test import BINARY, KEY_LOAD, WithFolder

from bench.common.processes import BenchError
from bench.scale import turns
from bench.scale.trial import Setting, started


class Turns(WithFolder):
    def setUp(self):
        super().setUp()
        self.trials, self.steps = {}, {"a": [], "b": []}

    def job(self, name, count, operation):
        with started(Setting(BINARY, KEY_LOAD, "8G", self.folder / name), name, self.steps[name]) as trial:
            self.trials[name] = trial
            with trial.step("work", "operation", count):
                for done in range(1, count + 1):
                    operation(name)
                    trial.done = done
                    yield trial

    def run_both(self, operation):
        turns.run([self.job("a", 2, operation), self.job("b", 6, operation)], turn_seconds_min=0)

    def test_both_sizes_keep_the_same_share_done(self):
        order = []
        self.run_both(order.append)
        self.assertEqual("".join(order), "abbbbabb")
        self.assertEqual([len(steps) for steps in self.steps.values()], [1, 1])

    def test_only_the_server_whose_turn_it_is_runs(self):
        stopped = []

        def look(name):
            self.trials[name].status()
            if name == "b" and not stopped:
                stopped.append(os.waitid(os.P_PID, self.trials["a"].server.pid, os.WSTOPPED | os.WEXITED).si_code)

        self.run_both(look)
        self.assertEqual(stopped, [os.CLD_STOPPED])

    def test_a_step_has_only_the_time_of_its_own_turns(self):
        hours = []
        clock = mock.Mock(monotonic=lambda: time.monotonic() + 3600 * len(hours))
        with mock.patch("bench.scale.trial.time", clock):
            self.run_both(hours.append)
        self.assertEqual([round(steps[0].seconds / 3600) for steps in self.steps.values()], [2, 6])

    def test_a_failure_stops_both_servers_in_order(self):
        def fail_in_b(name):
            if name == "b":
                raise BenchError("lost")

        self.assertRaisesRegex(BenchError, "lost", self.run_both, fail_in_b)
        self.assertEqual([trial.server.child.process.returncode for trial in self.trials.values()], [0, 0])


if __name__ == "__main__":
    unittest.main()
