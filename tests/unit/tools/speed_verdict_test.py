"""What the release check's part speed says of made-up measurements."""

import pathlib
import statistics
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3]))

from bench.beside.verdict import Verdict  # noqa: E402
from tools.check_release.running import COUNTS  # noqa: E402


def row(name, *ours):
    reached = statistics.median(ours) / 100
    return {"name": name, "asked": 0.95, "reached": reached, "ok": reached >= 0.95,
            "ours": [{"value": value} for value in ours], "other": [{"value": 100}] * len(ours)}


def judged(first, second):
    verdict = Verdict()
    verdict.add(first, lambda names: [one for one in second if one["name"] in names])
    return verdict


class SpeedVerdict(unittest.TestCase):
    def test_rows_that_reach_their_target_are_measured_once_and_add_up(self):
        verdict = Verdict()
        verdict.add([row("get", 96, 97, 98)], self.fail)
        verdict.add([row("read", 90, 100, 110)], self.fail)
        self.assertEqual(str(verdict), "2 passed, 0 failed")

    def test_a_slow_row_that_wins_a_pair_has_not_passed(self):
        verdict = judged([row("get", 99, 100, 101), row("flush", 20, 30, 120)], [row("flush", 25, 34, 40)])
        self.assertEqual(str(verdict), "flush is not settled: 0.32 (0.20 to 1.20)\n1 passed, 0 failed, 1 not settled")

    def test_a_second_measurement_counts_together_with_the_first(self):
        verdict = judged([row("unlucky", 90, 94, 99), row("lucky", 50, 60, 70)],
                         [row("unlucky", 98, 100, 104), row("lucky", 90, 96, 101)])
        self.assertEqual(str(verdict), "lucky is not settled: 0.80 (0.50 to 1.01)\n1 passed, 0 failed, 1 not settled")

    def test_a_row_that_loses_every_pair_twice_has_fallen(self):
        verdict = judged([row("put", 70, 90, 95)], [row("put", 80, 90, 99)])
        self.assertEqual(str(verdict), "put has fallen to 0.90 (0.80 to 0.99)\n0 passed, 1 failed")

    def test_the_table_counts_the_rows_that_are_not_settled(self):
        verdict = judged([row("flush", 20, 30, 120)], [row("flush", 25, 34, 40)])
        self.assertEqual(COUNTS.findall(str(verdict))[-1][0], "0 passed, 0 failed, 1 not settled")


if __name__ == "__main__":
    unittest.main()
