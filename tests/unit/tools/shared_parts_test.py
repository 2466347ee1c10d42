"""./dev check-release runs its lanes side by side, the parts of a lane in turn, and the other parts alone."""

import os
import re
import select
import subprocess
import sys
import tomllib
import unittest

import check_release_test

LEFT, RIGHT = 'lane = "left"', 'lane = "right"'
# Fails unless so many parts have their results.
AFTER = 'test $(grep -c "^ *.state.: .passed" build/check-release/results.json) = {}'
WRITE, READ = "timeout 20 tee build/pipe", "timeout 20 cat build/pipe"


class SharedParts(unittest.TestCase):
    def setUp(self):
        self.checkout = check_release_test.CheckRelease()
        self.addCleanup(self.checkout.doCleanups)
        self.checkout.setUp()
        self.pipe = self.checkout.top / "build/pipe"
        os.mkfifo(self.pipe)

    def test_they_meet_each_other_and_no_other_part(self):
        self.checkout.parts(first=["true"], writer=[f"{AFTER.format(1)} && {WRITE}", LEFT], reader=[READ, RIGHT],
                            alone=[AFTER.format(3)], last=[AFTER.format(4), LEFT])
        self.assertEqual(self.checkout.check()[0], 0)

    def test_a_part_waits_for_its_own_lane_and_holds_up_no_other(self):
        self.checkout.parts(writer=[WRITE, LEFT], behind=["grep -q writer build/check-release/results.json", LEFT],
                            reader=[READ, RIGHT])
        status, ran, _ = self.checkout.check()
        self.assertEqual((status, ran[2:]), (0, ["behind"]))

    def test_no_part_overtakes_one_that_runs_alone(self):
        self.checkout.parts(first=["true", LEFT], alone=["true"], last=[AFTER.format(2), RIGHT])
        self.assertEqual(self.checkout.check()[:2], (0, ["first", "alone", "last"]))

    def test_a_part_that_has_passed_does_not_keep_lanes_apart(self):
        self.checkout.parts(writer=[WRITE, LEFT], alone=["true"], reader=[READ, RIGHT])
        self.checkout.check("alone")
        self.assertEqual(self.checkout.check()[0], 0)

    def test_one_job_runs_them_in_turn(self):
        self.checkout.parts(first=["true", LEFT], second=[AFTER.format(1), RIGHT], third=[AFTER.format(2), LEFT])
        self.assertEqual(self.checkout.check("--jobs", "0")[:2], (2, []))
        self.assertEqual(self.checkout.check("--jobs", "1")[:2], (0, ["first", "second", "third"]))

    def test_an_interrupt_ends_them_all(self):
        os.mkfifo(self.checkout.top / "build/begun")
        hold = "exec 3>build/pipe; {}; exec tail -f /dev/null"
        self.checkout.parts(one=[hold.format(": >build/begun"), LEFT],
                            other=[hold.format("cat build/begun; kill $PPID"), RIGHT])
        pipe = os.open(self.pipe, os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, pipe)
        status, _, rows = self.checkout.check()
        self.assertEqual((status, rows), (130, {"one": ["-", "not run"], "other": ["-", "not run"]}))
        self.assertEqual(select.select([pipe], [], [], 30)[0], [pipe], "a part still holds the pipe")

    def test_each_part_is_charged_its_own_processor_time(self):
        spin = f'{sys.executable} -c "while __import__(\\"time\\").process_time() < 1: pass"'
        self.checkout.parts(busy=[f"{spin} && {WRITE}", LEFT], idle=[READ, RIGHT])
        table = subprocess.check_output(check_release_test.COMMAND, cwd=self.checkout.top, text=True, timeout=60,
                                        env=self.checkout.environment)
        busy, idle = map(int, re.findall(r"(?m)0 min (\d+) s +\|$", table))
        self.assertGreater(busy, idle, table)

    def test_the_projects_parts_that_write_one_report_never_meet(self):
        parts = tomllib.loads((check_release_test.ROOT / "tools/check_release/parts.toml").read_text())["part"]
        lanes = {part["lane"] for part in parts
                 if "lane" in part and re.search(r"dev test --(full|all|only|ceph|guests)\b", part["command"])}
        self.assertEqual(len(lanes), 1, lanes)


if __name__ == "__main__":
    unittest.main(verbosity=2)
