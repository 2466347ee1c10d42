"""--isolate of exec and fault-test: as root, as an ordinary user, and where the kernel refuses."""

import json
import os
import shutil
import signal
import socket
import unittest

from launcher_case import LauncherCase
from strata_server import BINARY, wait_for

ISOLATED = ("strata", "exec", "--isolate")
FAULT_TEST = ("strata", "fault-test", "--isolate", "--must-succeed", "--buckets", "shop:public")
ORDINARY_USER, ORDINARY_GROUP = 54321, 54322
# Prints the interfaces that are up, whether the test's own listener accepts, and the ids.
PROBE = """
import fcntl, os, socket, struct, sys
with socket.socket() as one:
    up = [name for _, name in socket.if_nameindex()
          if fcntl.ioctl(one, 0x8913, struct.pack("40s", name.encode()))[16] & 1]  # SIOCGIFFLAGS, IFF_UP
    print(",".join(up), one.connect_ex(("127.0.0.2", int(sys.argv[1]))) == 0, os.getuid(), os.getgid())
"""


class Isolated(LauncherCase):
    """As the user who runs the tests."""

    ids = (os.getuid(), os.getgid())

    def setUp(self):
        super().setUp()
        # On another address than Strata's listeners, one of which may get the same port inside.
        outer = self.enterContext(socket.create_server(("127.0.0.2", 0)))
        (self.home / "probe.py").write_text(PROBE)
        self.probe = f"/usr/bin/python3 -I probe.py {outer.getsockname()[1]}"
        self.cut_off = "lo False {} {}\n".format(*self.ids)

    def tearDown(self):
        self.assertEqual(self.leftovers(), [])

    def test_the_command_reaches_the_server_and_nothing_else(self):
        script = f"curl -fsS $AWS_ENDPOINT_URL/shop/a -T probe.py && {self.probe}"
        rest = ("--buckets", "shop:public-write", "--", "sh", "-c", script)
        self.assertIn(" True ", self.output("strata", "exec", *rest))
        self.assertEqual(self.output(*ISOLATED, *rest), self.cut_off)
        self.assertEqual(self.output(*ISOLATED, "--", *ISOLATED, *rest), self.cut_off)

    def test_the_server_is_inside_and_has_the_commands_rights(self):
        script = """for process in self $(cat $STRATA_DATA/server.pid); do
                      echo $(readlink /proc/$process/ns/net) $(grep CapEff /proc/$process/status)
                    done"""
        command, server = self.output(*ISOLATED, "--", "sh", "-ec", script).splitlines()
        self.assertEqual(command, server)

    def test_exit_status_and_signals(self):
        self.failure(42, *ISOLATED, "--", "sh", "-c", "exit 42")
        self.failure(127, *ISOLATED, "--", "./missing")
        for number in (signal.SIGTERM, signal.SIGKILL):
            run = self.start(*ISOLATED, "--", "sh", "-c", "echo started; read line")
            self.assertEqual(run.stdout.readline(), "started\n")
            run.send_signal(number)
            self.assertEqual(run.wait(60), -number)
            wait_for(lambda: not self.leftovers(), 60, "the clean-up")

    def test_a_fault_test_and_its_command_to_repeat(self):
        run = self.start(*FAULT_TEST, "--json", "--jobs", "2", "--only", "unavailable",
                         "--run", f"{self.probe} >>seen; curl -fsS $AWS_ENDPOINT_URL/shop")
        self.assertIn(" --isolate ", json.loads(self.finish(run, 1)[0])["failure"]["command"])
        self.assertEqual(set((self.home / "seen").read_text().splitlines(True)), {self.cut_off})


@unittest.skipIf(os.geteuid() != 0, "needs root, to become another user")
class AsOrdinaryUser(Isolated):
    ids = (ORDINARY_USER, ORDINARY_GROUP)

    def setUp(self):
        super().setUp()
        (self.home / "strata").unlink()
        shutil.copy(BINARY, self.home / "strata")  # the checkout may be closed to that user
        for folder in (self.home, self.temporary):
            os.chown(folder, *self.ids)

    def start(self, *command, **options):
        return super().start(*command, user=ORDINARY_USER, group=ORDINARY_GROUP, extra_groups=[], **options)


class Refusals(LauncherCase):
    def tearDown(self):
        self.assertFalse((self.home / "ran").exists())
        self.assertEqual(self.leftovers(), [])

    def test_where_the_kernel_allows_no_namespace(self):
        for kinds in ("net", "net user"):
            # These limits are those of the new user namespace, not the machine's.
            script = f'for kind in {kinds}; do echo 0 >/proc/sys/user/max_${{kind}}_namespaces; done; exec "$@"'
            limited = ("unshare", "--user", "--map-root-user", "sh", "-ec", script, "sh")
            self.assertIn("--isolate is not possible", self.failure(1, *limited, *ISOLATED, "--", "touch", "ran"))
        self.assertIn("--isolate is not possible",
                      self.failure(1, *limited, *FAULT_TEST, "--junit", "report.xml", "--run", "touch ran"))
        self.assertIn("--isolate is not possible", (self.home / "report.xml").read_text())

    def test_options_that_need_another_network(self):
        for option, value in (("--s3", "0.0.0.0:0"), ("--public-url", "https://s3.example.test"),
                              ("--webhook", "a=http://hook.test/secret"),
                              ("--sqs-endpoint", "http://sqs.test:9324"), ("--pubsub-endpoint", "pubsub.test:8085")):
            with self.subTest(option):
                refusal = self.failure(2, *ISOLATED, "--gcs-clients", "keys", "--azure-clients", "keys", option, value,
                                       "--", "touch", "ran")
                self.assertRegex(refusal, f"--isolate .* {option}")
                self.assertNotIn("secret", refusal)
        self.assertIn("--store", self.failure(2, *ISOLATED, "--store", "ceph:pool", "--", "touch", "ran"))
        (self.home / "strata.toml").write_text('sqs_endpoint = "http://sqs.test"')
        self.assertIn("--sqs-endpoint", self.failure(2, *FAULT_TEST, "--config", "strata.toml", "--run", "touch ran"))
        self.assertIn("pytest", self.failure(2, *FAULT_TEST, "--runner-fd", "0"))

    def test_a_receiver_on_loopback_may_start_inside(self):
        self.output(*ISOLATED, "--webhook", "a=http://localhost/a", "--webhook", "b=http://[::1]:8080", "--", "true")


if __name__ == "__main__":
    unittest.main(verbosity=2)
