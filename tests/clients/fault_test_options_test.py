"""`strata fault-test`: lists of faults that mix kinds and names, and what an interrupt leaves to read."""

import signal
import subprocess
import unittest

from fault_test_rig import FaultTestCase
from sanitizers import forward_signal_under_tsan
from strata_server import wait_for


class Options(FaultTestCase):
    def test_a_list_ends_with_a_name_that_has_commas(self):
        report = self.report("--only", "reset,lost-answer:PutObject:shop/a,b:1", run="retry put a,b 1", check="true")
        self.assertEqual(sorted(one["name"] for one in report["faults"] if one["outcome"] == "passed"),
                         ["lost-answer:PutObject:shop/a,b:1", "reset:PutObject:shop/a,b:1"])

    def test_an_interrupt_says_how_far_the_test_came(self):
        run = "put a 1 || { echo >> faulty; [ $(wc -l < faulty) -lt 3 ] || tail -f /dev/null; put a 1; }"
        faulty = self.folder / "faulty"
        faulty.touch()
        command = self.command("--jobs", "1", "--skip", "*:then:*", run=run, check="true")
        with subprocess.Popen(command, **self.popen) as process:
            try:
                wait_for(lambda: faulty.read_text() == "\n" * 3, 60, "the third fault")
            finally:
                process.send_signal(signal.SIGINT)
                forward_signal_under_tsan(process, signal.SIGINT)
            errors = process.communicate(timeout=60)[1]
        self.assertRegex(errors, r"Until then, \d faults? had passed and none had failed")


if __name__ == "__main__":
    unittest.main()
