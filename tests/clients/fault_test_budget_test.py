"""Which faults `strata fault-test` chooses, and in which order."""

import itertools
import unittest

from fault_test_rig import FaultTestCase

WORDS = ["".join(letters) for letters in itertools.product("ghijklmnop", repeat=3)]
SELDOM_USEFUL = {"late-write", "slow-write", "kill-before", "kill-after"}
SLOW = {"burst", "burst-after-body", "outage", "stall", "stall-in-body"}


def puts(keys):
    return "put '{" + ",".join(keys) + "}' data"


class BudgetCase(FaultTestCase):
    def listed(self, *options, run):
        """Kind, operation and key of each fault."""
        done = self.start("--list", *options, run=run)
        self.assertEqual(done.returncode, 0, done.stderr)
        return [tuple(name.split(":")[:3]) for name in done.stdout.split()]


class Order(BudgetCase):
    RUN = puts(WORDS[:20]) + ' -H "If-None-Match: *"; put x 12; get x; get x -I; curl -sf $S3; del x'

    def test_every_operation_and_kind_comes_early(self):
        kinds, operations, _ = zip(*self.listed(run=self.RUN))
        self.assertGreater(len(kinds), 250)
        self.assertEqual((kinds[0], operations[0]), ("lost-answer", "PutObject+if"))
        self.assertEqual(set(operations[:10]), set(operations))
        self.assertEqual(set(kinds[:20]), set(kinds) - SLOW)
        self.assertEqual(set(kinds[:35]), set(kinds))

    def test_late_writes_kills_and_waits_leave_room(self):
        kinds = [kind for kind, _, _ in self.listed(run=self.RUN)]
        self.assertEqual(set(kinds[:10]) & (SELDOM_USEFUL | SLOW), set())
        self.assertCountEqual([kind for kind in kinds[:50] if kind in SELDOM_USEFUL | SLOW], SELDOM_USEFUL | SLOW)

    def test_waits_do_not_use_up_a_short_time(self):
        for time, early in {"1m": set(), "5m": {"burst", "burst-after-body"}, "10m": SLOW}.items():
            with self.subTest(time):
                kinds = [kind for kind, _, _ in self.listed("--time", time, run=self.RUN)]
                self.assertEqual(set(kinds[:200]) & SLOW, early)
                self.assertLess(SLOW, set(kinds))

    def test_pairs_do_not_wait_for_the_last_outages(self):
        """The workload has more pairs than fit between its quick faults."""
        run = "for key in g h i j k; do retry put $key 1 || put $key.failed 1; done"
        faults = self.report("--skip", "burst*", run=run, check="true")["faults"]
        self.assertEqual(["pair" if ":then:" in one["name"] else one["kind"] for one in faults[-8:]],
                         ["pair"] * 4 + ["outage"] * 4)

    def test_each_sort_of_key_has_to_send_its_body_again(self):
        listed = self.listed(run="put lock 1; put 'part[1-3]' 1")
        self.assertEqual([key for kind, _, key in listed if kind == "burst-after-body"],
                         ["shop/lock", "shop/#", "shop/#"])

    def test_few_requests_stall_unless_asked_for(self):
        def stalled(*options):
            return [operation for kind, operation, _ in self.listed(*options, run=self.RUN) if kind == "stall"]
        self.assertCountEqual(stalled(), ["PutObject+if", "GetObject"])
        self.assertEqual(len(stalled("--only", "stall")), 25)


class Sample(BudgetCase):
    def keys(self, *options, run):
        return [key.removeprefix("shop/") for _, _, key in self.listed("--only", "reset:Put*", *options, run=run)]

    def test_a_thousand_words_are_tried_at_their_ends(self):
        self.assertEqual(self.keys(run=puts(WORDS)), ["ggg", "ggh", "ppo", "ppp"])

    def test_other_forms_of_names_are_sampled_too(self):
        for form in ("{0}/{1}/{2}", "{0}{1}{2}/data.csv", "{0}{1}{2}7", "x.{0}{1}{2}"):
            with self.subTest(form):
                self.assertLess(len(self.keys(run=puts(form.format(*word) for word in WORDS[:200]))), 7)

    def test_a_key_unlike_the_others_is_tried(self):
        run = puts([*WORDS[:30], "index.json", "meta/head", "lock", *WORDS[30:60]]) + "; del lock"
        self.assertEqual(self.keys(run=run)[2:-2], ["index.json", "meta/head", "lock"])

    def test_base64_is_found_again_wherever_its_slashes_are(self):
        (self.folder / "ids").write_text("Xk3pQr9sTu1v==\nbN7/cWd2eRf4==\nq/Zy8xW+v/U6==\n")
        run = "echo >> runs; id=$(sed -n $(($(wc -l < runs) % 3 + 1))p ids); put t/$id 1; put u/$id/meta 1"
        for _ in range(3):
            report = self.report("--only", "reset", run=run + "; true", check="true")
            self.assertEqual({one["name"]: one["outcome"] for one in report["faults"]},
                             {"reset:PutObject:shop/t/*:1": "passed", "reset:PutObject:shop/u/*/meta:1": "passed"})

    def test_the_rest_is_counted_and_can_be_asked_for(self):
        run = puts(WORDS[:30])
        self.assertCountEqual(self.keys("--all-requests", run=run), WORDS[:30])
        self.assertEqual(len(self.listed("--only", "reset:PutObject:shop/ghk:1", run=run)), 1)
        self.assertRegex(self.report("--only", "reset", run=run, check="true")["text"], "26 .*--all-requests")


if __name__ == "__main__":
    unittest.main(verbosity=2)
