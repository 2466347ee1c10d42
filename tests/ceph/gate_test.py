"""The gate that holds requests in haproxy while a server is replaced."""

import concurrent.futures
import contextlib
import http.client
import http.server
import itertools
import pathlib
import threading
import unittest

from haproxy import SEATS, Haproxy
from strata_server import wait_for

CROWD = 16


class Empty(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_):
        pass


class Backend(http.server.ThreadingHTTPServer):
    request_queue_size = 2 * CROWD


class Gate(unittest.TestCase):
    def backend(self):
        server = self.enterContext(Backend(("127.0.0.1", 0), Empty))
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.shutdown)
        return {"admin": "%s:%d" % server.server_address}

    def test_requests_that_have_passed_the_gate_are_shared_out_before_a_server_is_drained(self):
        numbers, drained = itertools.count(), []

        def before_request():
            number = next(numbers)
            if number == 0:  # the others queue up, and then pass in one burst
                wait_for(all_are_held, 60, "the crowd")
            if number == CROWD:
                drained.append(balancer.drain("second", 60))

        def all_are_held():
            """The kernel lists the gate itself, and each connection to it."""
            return pathlib.Path("/proc/net/unix").read_text().count(str(balancer.folder / "gate")) > CROWD + 1

        def get(_):
            with contextlib.closing(http.client.HTTPConnection(balancer.addresses["admin"], timeout=120)) as line:
                line.request("GET", "/")
                return line.getresponse().status

        balancer = Haproxy(self.backend(), self.backend(), before_request)
        self.addCleanup(balancer.stop)
        self.addCleanup(balancer.close_gate)
        with concurrent.futures.ThreadPoolExecutor(CROWD + 1) as pool:
            self.assertEqual(set(pool.map(get, range(CROWD + 1))), {204})
        self.assertEqual(drained, [True])
        self.assertEqual([balancer.requests()[seat] for seat in SEATS], [CROWD // 2 + 1, CROWD // 2])


if __name__ == "__main__":
    unittest.main(verbosity=2)
