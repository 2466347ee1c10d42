"""pytest --strata-fault-test: its time is kept, shared, and not spent on waiting."""

import re
import unittest

from fault_suite_rig import SuiteCase


class Budget(SuiteCase):
    def test_it_ends_a_test_that_catches_everything_and_leaves_a_thread(self):
        self.write("test_it.py", """
def test_it(s3):
    if not shop.names(s3):
        __import__("signal").alarm(0)
        threading.Thread(target=threading.Event().wait).start()
        while True:
            try:
                threading.Event().wait()
            except BaseException:
                pass
""")
        self.explore("--strata-fault-time=3s", "--strata-fault=empty-page", status=1)
        self.assertIn("1 test: beyond --strata-fault-time", self.output)
        self.assertLess(float(re.search(r"\(([\d.]+) s\)", self.output)[1]), 12)

    def test_tests_take_turns_and_what_is_new_comes_first(self):
        self.write("test_it.py", """
@pytest.mark.parametrize("name", "abcz")
def test_it(s3, name):
    with open("order", "a") as order:
        order.write(name)
    for _ in range(3):
        (shop.put if name == "z" else shop.get)(s3, "a")
""")
        self.explore("--strata-fault=reset", status=0)
        order = (self.folder / "order").read_text().removeprefix("abcz")
        # A first turn has a run without faults, and one with.
        self.assertIn("z", order[:4])
        self.assertEqual(sorted(order[:8]), sorted("abcz" * 2))

    def test_a_back_off_is_skipped(self):
        self.write("test_it.py", """
import botocore.config, tenacity

def test_of_the_sdk(strata, s3):
    shop.put(strata.s3(config=botocore.config.Config(retries={"max_attempts": 20})), "b")

def test_of_the_code(s3):
    tenacity.Retrying(wait=tenacity.wait_fixed(600), stop=tenacity.stop_after_attempt(2))(shop.put, s3, "b")
""")
        self.assertEqual(self.explore("--strata-fault=outage", status=0), {})
        self.assertIn("from 2 faults in 2 tests", self.output)

    def test_a_stall_does_not_last_for_the_clients_time_out(self):
        self.write("test_it.py", "def test_it(s3): shop.get(s3, 'a')")
        self.assertEqual(self.explore("--strata-fault=stall", "--strata-fault-time=50s", status=0), {})
        self.assertIn("from 1 fault in", self.output)


if __name__ == "__main__":
    unittest.main(verbosity=2)
