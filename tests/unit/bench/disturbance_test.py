"""A measurement that others disturbed is repeated, or keeps its mark on every page."""

import contextlib
import io
import pathlib
import sys
import types
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT))
from bench.common.processes import BenchError  # noqa: E402
from bench.pages import readme, tables  # noqa: E402
from bench.peers.__main__ import undisturbed  # noqa: E402
from bench.scale.report import row_of  # noqa: E402
from bench.scale.trial import START, Step  # noqa: E402

PEERS = """| job | strata | minio | garage |
| PUT of 4 KiB, 16 clients | 4/s | 1/s (**4.00 x**) | 1/s (**4.00 x**) † |
| GET of 4 KiB, 16 clients | 3/s † | 1/s (**3.00 x**) | - |
| PUT of 16 MiB, 4 clients | 2/s | 1/s (**2.00 x**) † | - |
| GET of 16 MiB, 4 clients | 5/s | 1/s (**5.00 x**) | - |"""
BLOCK = """| job | Strata | compared with | ratio (range) |
| random write 4 KiB, direct, depth 32 † | 6 | qemu | **6.00** |
| random read 4 KiB, direct, depth 32 | 7 | qemu | **7.00** |"""


def kept_of(shares, patience):
    """The number of the measurement that is kept, and how many were made."""
    made = []

    def measure():
        made.append(types.SimpleNamespace(number=len(made) + 1, others_share=0.0, steal_share=shares[len(made)]))
        return made[-1]

    with contextlib.redirect_stderr(io.StringIO()):
        return undisturbed(measure, patience).number, len(made)


def scale_report(busy_share, errors=(), failures=()):
    tenth = {"name": "PUT", "unit": "key", "operations": 1000, "seconds": 0.1, "cpu_seconds": 0.2,
             "peak_bytes": 90 << 20, "busy_share": None}
    full = tenth | {"operations": 10_000, "seconds": 1.5, "cpu_seconds": 2.4, "busy_share": busy_share}
    return {"errors": errors,
            "rows": [{"job": "keys", "tenth": tenth, "full": full, "cpu_ratio": 1.2, "time_ratio": 1.5,
                      "failures": failures}]}


class Repeats(unittest.TestCase):
    def test_the_first_undisturbed_measurement_is_kept(self):
        self.assertEqual(kept_of([0.3, 0.05, 0.0], patience=5), (2, 2))

    def test_the_patience_bounds_the_repeats(self):
        self.assertEqual(kept_of([0.3] * 9, patience=2), (3, 3))
        self.assertEqual(kept_of([0.3] * 9, patience=0), (1, 1))


class Marks(unittest.TestCase):
    def test_a_ratio_in_the_readme_is_marked_if_either_side_was_disturbed(self):
        ratios = [line.split(" | ")[-1] for line in readme.speed(PEERS, BLOCK).splitlines()[2:5]]
        self.assertEqual(ratios, ["4.0 / 3.0 † |", "2.0 † / 5.0 |", "6.0 † / 7.0 |"])

    def test_a_step_of_a_large_job_has_its_costs_at_both_sizes(self):
        self.assertEqual(tables.of_scale(scale_report(0.05)).splitlines()[2:],
                         ["| keys | PUT | key | 200 / 240 | **1.20** | 100 / 150 | 1.50 | 90 / 90 |"])

    def test_a_disturbed_step_is_marked(self):
        self.assertIn("| PUT † |", tables.of_scale(scale_report(0.2)))

    def test_a_job_that_lost_something_gives_no_page(self):
        with self.assertRaisesRegex(BenchError, "LIST gave"):
            tables.of_scale(scale_report(0.0, ["keys: LIST gave 9 keys, not 10"]))

    def test_nor_does_one_that_broke_a_limit(self):
        with self.assertRaisesRegex(BenchError, "keys, PUT: over --memory"):
            tables.of_scale(scale_report(0.0, failures=["over --memory"]))


class Factor(unittest.TestCase):
    def failures(self, growth, name):
        tenth = Step(name, "key", 1, 100, 100, peak_bytes=1, limit_bytes=1)
        return row_of("keys", tenth, Step(name, "key", 10, 1000, 1000 * growth), 1.25).failures

    def test_a_step_is_held_to_the_factor(self):
        self.assertEqual([self.failures(growth, "GET") for growth in (1.24, 1.26)], [[], ["CPU grows"]])

    def test_a_start_may_double(self):
        self.assertEqual([self.failures(growth, START) for growth in (1.9, 2.1)], [[], ["CPU grows"]])


if __name__ == "__main__":
    unittest.main()
