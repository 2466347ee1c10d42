"""The time left that tools/progress.py shows."""

import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "tools"))
from progress import Progress  # noqa: E402


def minutes_left(ended, spent_minutes):
    """In a run of 200 cases that is expected to take 20 minutes."""
    log = "".join(f"{n}/200 Test #{n}: case{n} ...   Passed  1.00 sec\n" for n in range(ended))
    return int(Progress({f"case{n}": 6 for n in range(200)}).line(log, 60 * spent_minutes).split()[6])


class TimeLeft(unittest.TestCase):
    def test_long_first_cases_do_not_make_it_hours(self):
        self.assertIn(minutes_left(ended=1, spent_minutes=1), range(19, 25))

    def test_it_follows_a_machine_that_is_three_times_as_slow(self):
        self.assertIn(minutes_left(ended=150, spent_minutes=45), range(11, 17))


if __name__ == "__main__":
    unittest.main(verbosity=2)
