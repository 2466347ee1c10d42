"""`strata fault-test --service` with a small web application, and with consumers."""

import os
import signal
import subprocess
import unittest

from fault_test_queue_rig import LOG, QueueCase
from fault_test_rig import SECONDS_MAX
from strata_server import wait_for

# Runs the path of each GET as a shell function, in one of two processes.
WEB = r"""
import os, socket, subprocess
server = socket.create_server(("127.0.0.1", int(os.environ["FAULT_PORT"])))
os.fork()
while True:
    with server.accept()[0] as client:
        words = client.recv(4096).split()[1].decode().replace("/", " ")
        done = subprocess.run(". ./functions;" + words, shell=True, stdout=subprocess.PIPE)
        client.sendall(b"HTTP/1.0 %d -\r\n\r\n" % (500 if done.returncode else 200) + done.stdout)
"""
WEB_FUNCTIONS = """
web() { python3 -S web.py; }
call() { curl -sSf 127.0.0.1:$FAULT_PORT/$1; }
add() { put count $(($(get count) + 1)); }
daemon() { setsid sh -c 'echo $$ >> daemons; exec tail -f /dev/null' & }
"""


class ServiceCase(QueueCase):
    def setUp(self):
        super().setUp()
        (self.folder / "web.py").write_text(WEB)
        with open(self.folder / "functions", "a") as functions:
            functions.write(WEB_FUNCTIONS)

    def assert_no_daemon_is_left(self):
        daemons = (self.folder / "daemons").read_text().split()
        self.assertEqual([one for one in daemons if os.path.exists(f"/proc/{one}")], [])


class Web(ServiceCase):
    def test_only_the_service_is_killed_and_a_retry_finds_it_again(self):
        report = self.report("--only", "kill-*", "--keep-going", "--jobs", "2", service="daemon; web &",
                             run="put count 0; retry call add", check="test $FAULT_STATUS$(call get/count) = 01")
        self.assertEqual({one["name"]: one["outcome"] for one in report["faults"]},
                         {"kill-after:PutObject:shop/count:1": "failed",
                          "kill-before:PutObject:shop/count:1": "passed"})
        self.assertIn("[it was killed by the fault, and was started again]", report["text"])
        self.assert_no_daemon_is_left()

    def test_a_service_that_cannot_start_again_fails(self):
        report = self.report("--only", "kill-after", service="mkdir $FAULT_DIR/lock && web", run="call put/a/1",
                             check="true")
        self.assertEqual(report["failure"]["why"],
                         "the service could not start again: it exited with status 1 before it was ready")
        self.assertIn("File exists", report["text"])

    def test_a_fault_at_the_start_is_over_after_a_restart(self):
        seen = self.observed("--only", "denied", service="log S; put a 1 && web", ready="call true", run="call log/W",
                             check="cat $FAULT_DIR/log")
        self.assertEqual(seen, {"denied:PutObject:shop/a:1": "SSW"})

    def test_the_workload_gets_the_faults_if_the_service_sends_no_request(self):
        report = self.report("--only", "kill-after", service="web", run="call true; put a 1", check="call true")
        self.assertEqual((report["passed"], report["tried"]), (True, 1))
        self.assertIn("The service sent no request", report["text"])

    def test_two_copies_race_within_one_service(self):
        failed = self.failed("--copies", "2", "--only", "interleave:PutObject:*:copy1", service="web",
                             setup="put count 0", run="call add", check="test $(get count) = 2")
        self.assertEqual(failed, ["interleave:PutObject:shop/count:1:copy1"])

    def test_ctrl_c_leaves_nothing(self):
        command = self.command(service="daemon; wait", check="true")
        daemons = self.folder / "daemons"
        with subprocess.Popen(command, **self.popen) as program:
            try:
                wait_for(lambda: daemons.exists() and daemons.read_text(), SECONDS_MAX, "the service")
            finally:
                program.send_signal(signal.SIGINT)
            self.assertIn("interrupted", program.communicate(timeout=SECONDS_MAX)[1])
        self.assert_no_daemon_is_left()
        self.assertEqual(list(self.temporary.iterdir()), [])

    def test_mistakes_are_explained(self):
        idle = "echo hello; tail -f /dev/null"
        for commands, text in (
                ({"service": "echo hello; exit 3"}, "the service exited with status 3 before it was ready.*hello"),
                ({"service": idle}, "was not ready within 2 s.*neither listens on a port nor polls.*hello"),
                ({"service": idle, "run": "echo $FAULT_PORT"}, "does not listen on .FAULT_PORT"),
                ({"service": idle, "ready": "echo no; false"}, r"--ready exited with status 1 \(no\)"),
                ({"setup": "daemon", "run": "false"}, "setup left a process running.*--service"),
                ({"run": "true", "ready": "true"}, "--ready needs --service")):
            with self.subTest(text):
                done = self.start("--timeout", "2s", check="true", **commands)
                self.assertNotEqual(done.returncode, 0)
                self.assertRegex(done.stderr, "(?s)" + text)


class Consumer(ServiceCase):
    def test_it_finishes_after_the_workload(self):
        seen = self.observed("--only", "duplicate,reorder", "--only", "kill-before:DeleteMessage:pay:2",
                             service="serve log", run="send A B", check=LOG)
        self.assertEqual(sorted(seen.pop("duplicate:Message:pay:1")), sorted("AAB 0"))
        self.assertEqual(seen, {"duplicate:Message:pay:2": "ABB 0", "reorder:Message:pay:1": "BA 0",
                                "kill-before:DeleteMessage:pay:2": "ABB 0"})

    def test_an_idempotent_one_raises_no_alarm(self):
        seen = self.observed("--only", "duplicate,lost-answer,denied,kill-after,late-write", service="serve store",
                             setup="sqs 'SendMessage&MessageBody=A&DelaySeconds=900'",
                             check="get A > /dev/null && echo $(left) $(left dead)")
        self.assertEqual(set(seen.values()), {"0 0"})

    def test_one_that_stops_polling_fails(self):
        service = "while batch=$(receive '&WaitTimeSeconds=20'); do handle log; done; tail -f /dev/null"
        report = self.report("--only", "throttle", "--timeout", "4s", service=service, setup="send A", check="true")
        self.assertEqual(report["failure"]["why"],
                         "the service left 1 message in its queues for 4 s (--timeout), and no longer polls")


if __name__ == "__main__":
    unittest.main()
