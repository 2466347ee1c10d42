"""./dev check-release runs the parts that share the machine side by side, and the others alone."""

import os
import select
import unittest

import check_release_test

SHARES = "shares = true"
# Fails unless the parts before it have their results.
AFTER = 'test $(grep -c "^ *.state.: .passed" build/check-release/results.json) = {}'


class SharedParts(unittest.TestCase):
    def setUp(self):
        self.checkout = check_release_test.CheckRelease()
        self.addCleanup(self.checkout.doCleanups)
        self.checkout.setUp()
        self.pipe = self.checkout.top / "build/pipe"
        os.mkfifo(self.pipe)

    def test_they_meet_each_other_and_no_other_part(self):
        self.checkout.parts(first=["true"], writer=[AFTER.format(1) + " && timeout 20 tee build/pipe", SHARES],
                            reader=["timeout 20 cat build/pipe", SHARES], last=[AFTER.format(3)])
        self.assertEqual(self.checkout.check()[0], 0)

    def test_one_job_runs_them_in_turn(self):
        self.checkout.parts(first=["true", SHARES], second=[AFTER.format(1), SHARES], third=[AFTER.format(2), SHARES])
        self.assertEqual(self.checkout.check("--jobs", "0")[:2], (2, []))
        self.assertEqual(self.checkout.check("--jobs", "1")[:2], (0, ["first", "second", "third"]))

    def test_an_interrupt_ends_them_all(self):
        os.mkfifo(self.checkout.top / "build/begun")
        hold = "exec 3>build/pipe; {}; exec tail -f /dev/null"
        self.checkout.parts(one=[hold.format(": >build/begun"), SHARES],
                            other=[hold.format("cat build/begun; kill $PPID"), SHARES])
        pipe = os.open(self.pipe, os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, pipe)
        status, _, rows = self.checkout.check()
        self.assertEqual((status, rows), (130, {"one": ["-", "not run"], "other": ["-", "not run"]}))
        self.assertEqual(select.select([pipe], [], [], 30)[0], [pipe], "a part still holds the pipe")


if __name__ == "__main__":
    unittest.main(verbosity=2)
