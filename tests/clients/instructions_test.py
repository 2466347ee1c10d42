"""How many instructions the program executes for a request. Time is noisy on shared machines; this is
not, so a change that makes a request dearer is seen here.

The limits leave some room above what was counted. Who makes a request cheaper lowers its limit; who has
to raise one says why in the commit.
"""

import hashlib
import re
import subprocess
import sys
import unittest
from pathlib import Path

from s3_wire import Wire
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer, has_sanitizer

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from bench.common import nbd_wire  # noqa: E402

BODY = bytes(range(256)) * 16
KEYS = 1000
LISTED = 1000
READ_BYTES = 4096
SINGLE_READS = 25  # after 32 in a row the server polls, and the count would depend on how long it waits
START_SECONDS = 180  # valgrind runs a program some twenty times slower

# Of the release build, with three copies; without the kernel's.
LIMITS = {"PUT 4 KiB": 345_000, "GET 4 KiB": 120_000, "LIST, a key": 12_000, "NBD read 4 KiB": 6_000}


class CountedServer(StrataServer):
    """Under callgrind, without io_uring, of which valgrind knows little."""

    def __init__(self):
        super().__init__(arguments=["--io", "threads", "--log-level", "warning"],
                         environment={"STRATA_BUCKETS": "counted"})
        self.ready_seconds = START_SECONDS
        self.dumps = 0

    def command(self):
        return ["valgrind", "--tool=callgrind", f"--callgrind-out-file={self.folder}/counted",
                *super().command()]

    def count(self):
        """The instructions since the last call."""
        subprocess.run(["callgrind_control", "--dump", str(self.process.pid)], check=True, timeout=60,
                       capture_output=True)
        self.dumps += 1
        text = (self.folder / f"counted.{self.dumps}").read_text(errors="replace")
        return sum(map(int, re.findall(r"^totals: (\d+)", text, re.MULTILINE)))


@unittest.skipIf(has_sanitizer(), "a sanitizer changes what is measured")
class Instructions(unittest.TestCase):
    def check(self, what, instructions, operations):
        each = instructions / operations
        print(f"{what}: {each:,.0f} instructions, limit {LIMITS[what]:,}")
        with self.subTest(what):
            self.assertLessEqual(each, LIMITS[what])
            self.assertGreater(each, LIMITS[what] / 2, "the limit says nothing any more: lower it")

    def test_a_request_costs_no_more_than_it_did(self):
        with CountedServer() as server:
            wire = Wire(server.s3_address, ACCESS_KEY, SECRET_KEY, timeout_s=120)
            paths = ["/counted/" + hashlib.sha256(str(i).encode()).hexdigest() for i in range(KEYS)]

            def requests(method, some, **more):
                for path in some:
                    answer = wire.request(method, path, **more)
                    self.assertEqual(answer.status, 200, answer.text()[:500])

            half = KEYS // 2
            requests("PUT", paths[:half], body=BODY)  # so that nothing is done for the first time
            requests("GET", paths[:10])
            server.count()
            requests("PUT", paths[half:], body=BODY)
            self.check("PUT 4 KiB", server.count(), KEYS - half)
            requests("GET", paths)
            self.check("GET 4 KiB", server.count(), KEYS)
            pages = 5
            requests("GET", ["/counted"] * pages, query={"list-type": 2})
            self.check("LIST, a key", server.count(), pages * LISTED)
            wire.close()

            server.run_verb("volume", "create", "counted", "64M")
            with nbd_wire.Wire(server.nbd_socket, "counted") as volume:
                for number in range(256):
                    volume.request(nbd_wire.WRITE, offset=number * READ_BYTES, data=BODY)
                server.count()
                for number in range(KEYS):
                    if number % SINGLE_READS == 0:
                        volume.read_twice(0, READ_BYTES)
                    volume.request(nbd_wire.READ, offset=number % 256 * READ_BYTES, length=READ_BYTES)
                self.check("NBD read 4 KiB", server.count(), KEYS + 2 * (KEYS // SINGLE_READS))


if __name__ == "__main__":
    unittest.main(verbosity=2)
