"""`strata fault-test` without a checker: bugs beside what varies, and what a fault excuses in a sound program."""

import unittest

from fault_test_queue_rig import QueueCase

NOW = "$(date +%FT%T.%N)"
UUID = "$(cat /proc/sys/kernel/random/uuid)"
BEGIN = """id=$(curl -sf -X POST "$S3/big?uploads" | grep -oP '(?<=<UploadId>)[^<]*') &&
  put "big?partNumber=1&uploadId=$id" data"""


class LeewayCase(QueueCase):
    def differs(self, fault, text, **commands):
        report = self.report("--only", fault, **commands)
        self.assertFalse(report["passed"], report["text"])
        self.assertIn(text, "\n".join(report["failure"]["differences"]))

    def notes(self, fault, text, **commands):
        report = self.report("--only", fault, **commands)
        self.assertTrue(report["passed"], report["text"])
        self.assertIn(text, "\n".join(report["comparison"]["notes"]))


class Masks(LeewayCase):
    def test_an_amount_beside_a_time(self):
        for write in ("put b", f"put {UUID}", "echo"):
            with self.subTest(write):
                self.differs("reset:*:shop/a:1", "21.00",
                             run=f'n=10.50; put a 1 || {{ put a 1; n=21.00; }}; {write} "{NOW} sum $n"')

    def test_an_id_beside_a_time(self):
        self.differs("reset", "order-2", run=f'put a "{NOW} order-1" || put a "{NOW} order-2"')

    def test_a_record_that_comes_twice(self):
        self.differs("reset", "shop/a has", run=f'put a "{UUID},ann\n" || put a "{UUID},ann\n{UUID},ann\n"')

    def test_an_overwrite_in_place_of_a_random_name(self):
        for key in (UUID, "$(tr -dc g-z < /dev/urandom | head -c 9)"):
            with self.subTest(key):
                self.differs("denied:Get*", "shop/1 was changed", setup="put 1 old",
                             run=f"if get 1 > /dev/null; then put {key} new; else put 1 new; fi")

    def test_seconds_may_be_data(self):
        self.differs("reset", "seconds=120", run="put a seconds=60 || put a seconds=120")
        self.notes("reset", "a duration", run="put a seconds=0 || put a seconds=12")


class CleanUp(LeewayCase):
    def test_what_cannot_be_removed_may_stay(self):
        run = "put tmp 1; put a 1; del tmp || echo could not clean up"
        self.notes("denied:Delete*", "every try to remove it failed", run=run)
        self.differs("reset:Delete*", "shop/tmp is extra", run=run)

    def test_a_killed_service_leaves_its_upload(self):
        self.notes("kill-after:UploadPart:*", "the service was killed", setup="send A",
                   service=f'up() {{ {BEGIN} && del "big?uploadId=$id"; }}; serve up')


class Consumers(LeewayCase):
    def test_a_duplicate_may_be_logged_unless_the_log_is_the_result(self):
        self.notes("duplicate", "second delivery", setup="send A", run="f() { put $1 1; echo got $1; }; drain f")
        self.differs("duplicate", "paid A", setup="send A", run="f() { echo paid $1; }; drain f")

    def test_a_list_may_have_the_order_of_the_messages(self):
        commands = {"setup": "send A B; put seen ids", "run": 'f() { put seen "$(get seen),$1"; }; drain f'}
        self.notes("reorder", "another order", **commands)
        self.differs("duplicate", "ids,A,B,", **commands)
        self.differs("reorder", 'has "A"', setup="send A B", run="f() { put last $1; }; drain f")

    def test_a_message_whose_work_failed_may_stay_but_not_vanish(self):
        run = "f() { put $1 1 || %s; }; batch=$(receive); handle f; true"
        self.notes("denied:Put*", "later delivery", setup="send A", run=run % "false")
        self.differs("denied:Put*", "shop/A is missing", setup="send A", run=run % "true")

    def test_a_dead_letter_is_no_later_delivery(self):
        self.differs("lost-answer:Put*", "message in dead", setup="send A",
                     service="f() { put $1 1 -H 'If-None-Match: *'; }; serve f")


if __name__ == "__main__":
    unittest.main(verbosity=2)
