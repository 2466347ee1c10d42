"""Few file descriptors and no threads: the server starts with less or says at once what it needs, new
connections wait before anything else goes without, and nothing is taken for damage."""

import http.client
import os
import re
import resource
import shutil
import socket
import subprocess
import unittest

from s3_wire import Wire
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer, wait_for

SMALL, LARGE = b"small " * 500, os.urandom(1 << 20)
OTHER_USER = 54_321  # root has no limit on processes
AS_OTHER_USER = ["setpriv", f"--reuid={OTHER_USER}", "--clear-groups"]


class LimitedServer(StrataServer):
    """With these limits from its first moment on, as `ulimit` gives them."""

    def __init__(self, files, **options):
        super().__init__(**options)
        self.files = files

    def command(self):
        return ["prlimit", f"--nofile={self.files}:{self.files}", *super().command()]


class Scarce(unittest.TestCase):
    def wire(self, server):
        wire = Wire(server.s3_address, ACCESS_KEY, SECRET_KEY)
        self.addCleanup(wire.close)
        return wire

    def use(self, wire, name):
        for body in (SMALL, LARGE):
            self.assertEqual(wire.request("PUT", f"/box/{name}", body=body).status, 200)
            self.assertEqual(wire.request("GET", f"/box/{name}").body, body)

    def expect_unharmed(self, server):
        store = server.status()["store"]
        # On a busy machine any drive may be slow for a while.
        states = [drive["state"].removesuffix("; suspect: its reads take long") for drive in store["drives"]]
        self.assertEqual(states, ["in service"] * 3)
        self.assertEqual(store["corrupt_found"], 0)

    def limit_threads(self, server, count):
        subprocess.run([*AS_OTHER_USER, "prlimit", "--pid", str(server.process.pid), f"--nproc={count}:"], check=True)

    def full_of_idle_connections(self, address_of, limit_percent=120, **environment):
        """A server whose connections have more than their share of the descriptors, though none has had to wait."""
        server = StrataServer(environment={"STRATA_VOLUMES": "disk:16M", **environment})
        self.addCleanup(server.__exit__)
        server.start()
        for _ in range(100):
            idle = http.client.HTTPConnection(address_of(server), timeout=30)
            self.addCleanup(idle.close)
            idle.request("HEAD", "/")
            idle.getresponse().read()
        limit = len(os.listdir(f"/proc/{server.process.pid}/fd")) * limit_percent // 100
        resource.prlimit(server.process.pid, resource.RLIMIT_NOFILE, (limit, limit))
        return server

    def newcomers(self, address):
        """Enough connections to use up the descriptors that the store may have closed meanwhile."""
        host, port = address.rsplit(":", 1)
        return [self.enterContext(socket.create_connection((host, int(port)), timeout=25)) for _ in range(20)]

    def expect_answers_on_new_connections(self, server):
        for connection in self.newcomers(server.s3_address):
            connection.sendall(b"HEAD / HTTP/1.1\r\nHost: localhost\r\n\r\n")
            self.assertEqual(connection.recv(8), b"HTTP/1.1")

    def test_idle_http_connections_make_room_for_nbd(self):
        server = self.full_of_idle_connections(lambda server: server.s3_address)
        for connection in self.newcomers(server.nbd_address):
            self.assertEqual(connection.recv(8), b"NBDMAGIC")
        self.assertIn("nbd.few_descriptors", server.log())
        self.assertEqual(server.stop(), 0)
        self.assertIn("others wait for file descriptors", server.log())

    def test_idle_http_connections_make_room_on_another_port(self):
        server = self.full_of_idle_connections(lambda server: server.admin.removeprefix("http://"))
        self.expect_answers_on_new_connections(server)
        self.assertIn("http.few_descriptors", server.log())
        self.assertEqual(server.stop(), 0)

    def test_idle_http_connections_make_room_when_accept_fails(self):
        # With io_uring, an accept that has begun keeps the earlier limit.
        server = self.full_of_idle_connections(lambda server: server.s3_address, 95, STRATA_IO="threads")
        self.expect_answers_on_new_connections(server)

    def test_nbd_does_not_log_each_try_to_accept(self):
        server = self.full_of_idle_connections(lambda server: server.s3_address, 95, STRATA_IO="threads")
        newcomers = self.newcomers(server.nbd_address)
        for connection in newcomers:
            self.assertEqual(connection.recv(8), b"NBDMAGIC")
        self.assertLessEqual(server.log().count("nbd.accept_failed"), len(newcomers) + 1)

    def test_a_start_names_the_limit_that_is_enough(self):
        server = LimitedServer(64, environment={"STRATA_BUCKETS": "box", "STRATA_VOLUMES": "disk:16M"})
        self.addCleanup(server.__exit__)
        server.begin()
        self.assertEqual(server.process.wait(30), 1)
        told = re.search(r"needs at least (\d+) open files, and may have 64", server.log())
        self.assertTrue(told, server.log())
        self.assertLessEqual(int(told[1]), 128)
        server.files = int(told[1])
        server.start()
        for number in range(20):
            self.use(self.wire(server), f"k{number % 7}")
        if shutil.which("nbdinfo"):
            subprocess.run(["nbdinfo", server.nbd_uri("disk")], check=True, capture_output=True, timeout=60)
        self.expect_unharmed(server)

    def test_connections_wait_for_descriptors_and_the_rest_goes_on(self):
        server = LimitedServer(256, environment={"STRATA_BUCKETS": "box", "STRATA_VOLUMES": "disk:16M"})
        self.addCleanup(server.__exit__)
        server.start()
        early = self.wire(server)
        self.use(early, "early")
        host, port = server.s3_address.rsplit(":", 1)
        crowd = [socket.create_connection((host, int(port)), timeout=30) for _ in range(400)]
        wait_for(lambda: "few_descriptors" in server.log(), 30, "the server to run short")
        for number in range(40):
            self.use(early, f"k{number % 5}")
        self.expect_unharmed(server)  # by the control socket, which is not kept waiting
        server.run_verb("volume", "create", "more", "16M")
        for connection in crowd:
            connection.close()
        self.use(self.wire(server), "late")
        self.expect_unharmed(server)
        self.assertEqual(server.stop(), 0)

    @unittest.skipUnless(os.geteuid() == 0, "a limit on threads is set for another user")
    def test_without_new_threads_it_serves_and_says_what_is_missing(self):
        server = StrataServer(environment={"STRATA_BUCKETS": "box", "STRATA_VOLUMES": "disk:16M"})
        self.addCleanup(server.__exit__)
        os.chown(server.folder, OTHER_USER, OTHER_USER)
        command = server.command()
        server.command = lambda: [*AS_OTHER_USER, *command]
        server.start()
        tasks = f"/proc/{server.process.pid}/task"
        self.limit_threads(server, len(os.listdir(tasks)))
        wire = self.wire(server)
        for number in range(20):
            self.use(wire, f"k{number % 5}")
        if shutil.which("nbdcopy"):
            image = server.folder / "image"
            image.write_bytes(os.urandom(16 << 20))
            subprocess.run(["nbdcopy", "--flush", image, server.nbd_uri("disk")], check=True, timeout=60)
            subprocess.run(["nbdcopy", server.nbd_uri("disk"), server.folder / "back"], check=True, timeout=60)
            self.assertEqual((server.folder / "back").read_bytes(), image.read_bytes())
        refused = server.run_verb("snapshot", "create", "disk", "--name", "s1", check=False)
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("limit on processes", refused.stderr)
        self.expect_unharmed(server)
        self.limit_threads(server, 4000)
        server.run_verb("snapshot", "create", "disk", "--name", "s1")
        self.assertEqual(server.stop(), 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
