"""nbd_load does the comparison's jobs as the server counts them, and fails on all that it cannot do."""

import json
import pathlib
import socket
import struct
import subprocess
import sys
import tempfile
import unittest
import zlib
from typing import Any

from strata_server import BINARY, StrataServer

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2]))

from bench.common import nbd_wire  # noqa: E402
from bench.common.processes import BenchError  # noqa: E402
from bench.compare import fio  # noqa: E402
from bench.compare.model import KIB, MIB, Load  # noqa: E402
from bench.compare.targets import Nbd  # noqa: E402

NBD_LOAD = str(pathlib.Path(BINARY).absolute().with_name("nbd_load"))
BLOCK = 4 * KIB
WAIT_SECONDS = 120


class WithStrata(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(StrataServer())

    def setUp(self) -> None:
        self.name = f"v{zlib.crc32(self.id().encode())}"
        self.server.create_volume(self.name, "64M")

    def counts(self) -> list[float]:
        return [self.server.metric("strata_nbd_requests_total", op=op) for op in ("read", "write", "flush")]

    def run_job(self, load: Load, concurrency: int, span: int, seconds: float = 0, **more: Any) -> list[float]:
        """The reads, writes and flushes that the server counted, which the result must agree with."""
        job = Nbd(self.server.nbd_uri(self.name), NBD_LOAD).job(load, concurrency, seconds, span)
        job.options |= more
        before = self.counts()
        text = fio.execute("no-fio", job, self.server.folder / "job", WAIT_SECONDS, self.server.environment)
        counted = [new - old for new, old in zip(self.counts(), before)]
        self.result, self.measured = json.loads(text)["jobs"][0], fio.parse(text, load.durable, job.pieces)
        self.assertEqual([self.result[part]["total_ios"] for part in ("read", "write", "sync")], counted)
        return counted

    def written(self) -> dict[int, bytes]:
        """By number, the blocks of the first MiB that are not zero."""
        with nbd_wire.Wire(self.server.nbd_socket, self.name) as wire:
            data = wire.request(nbd_wire.READ, length=MIB)
        return {at // BLOCK: data[at:at + BLOCK] for at in range(0, MIB, BLOCK) if any(data[at:at + BLOCK])}

    def test_a_fill_writes_new_data_to_every_block_and_flushes_once(self) -> None:
        self.assertEqual(self.run_job(Load("", "", "write", BLOCK), 4, 50 * BLOCK, end_fsync=1), [0, 50, 1])
        blocks = self.written()
        self.assertEqual(list(blocks), list(range(50)))
        self.assertGreater(len(zlib.compress(b"".join(blocks.values()))), 50 * BLOCK)
        self.assertEqual(self.measured.extra["written_bytes"], 50 * BLOCK)

    def test_durable_writers_keep_to_their_own_ranges(self) -> None:
        load = Load("", "", "write", BLOCK, durable=True)
        self.assertEqual(self.run_job(load, 3, 6 * BLOCK, offset_increment=10 * BLOCK), [0, 6, 6])
        self.assertEqual(list(self.written()), [0, 1, 10, 11, 20, 21])
        self.assertTrue(self.measured.latency_summed)

    def test_random_writes_repeat_and_stay_within_the_size(self) -> None:
        self.assertEqual(self.run_job(Load("", "", "randwrite", BLOCK), 8, 200 * BLOCK), [0, 200, 0])
        self.assertIn(len(self.written()), range(90, 165))  # 127, with a standard deviation of 4.4
        self.assertIn(max(self.written()), range(170, 200))

    def test_a_mix_has_its_share_of_reads_and_flushes_only_writes(self) -> None:
        reads, writes, flushes = self.run_job(Load("", "", "randrw", BLOCK, 90, durable=True), 8, 100 * BLOCK)
        self.assertEqual((reads + writes, flushes), (800, writes))
        self.assertIn(writes, range(25, 145))  # 80, with a standard deviation of 8.5

    def test_a_timed_job_stays_within_its_range(self) -> None:
        self.run_job(Load("", "", "write", BLOCK), 1, BLOCK, seconds=0.05)
        self.assertEqual(list(self.written()), [0])

    def test_an_operation_of_two_requests_has_one_flush(self) -> None:
        self.assertEqual(self.run_job(Load("", "", "write", 33 * MIB, durable=True), 1, 33 * MIB), [0, 2, 1])
        self.assertEqual(self.measured.operations, 1)

    def test_the_figures_of_one_request_agree_with_each_other(self) -> None:
        self.assertEqual(self.run_job(Load("", "", "randread", MIB), 1, MIB), [1, 0, 0])
        for name in fio.PERCENTILES:
            self.assertAlmostEqual(self.measured.latency_us[name] / self.measured.latency_us_mean, 1, delta=0.01)
        self.assertAlmostEqual(self.measured.operations_per_second * self.result["job_runtime"], 1000, delta=1)
        self.assertAlmostEqual(self.measured.bytes_per_second / MIB, self.measured.operations_per_second, places=3)

    def test_what_is_not_implemented_is_refused_by_name_before_any_request(self) -> None:
        before = self.counts()
        for name, value in {"verify": "md5", "rw": "trim", "bs": "4k", "fsync": 1, "norandommap": 0, "runtime": "1ms",
                            "iodepth": 0, "size": 65 * MIB, "uri": "file", "percentile_list": "101"}.items():
            with self.subTest(name), self.assertRaisesRegex(BenchError, f"nbd_load ended with status 1: .*{name}"):
                self.run_job(Load("", "", "randwrite", BLOCK), 2, MIB, **{name: value})
        with self.assertRaisesRegex(BenchError, "refused the export"):
            self.run_job(Load("", "", "read", BLOCK), 1, MIB, uri=self.server.nbd_uri("absent"))
        self.assertEqual(self.counts(), before)


class WithScriptedServer(unittest.TestCase):
    def start(self, load: Load, depth: int, *arguments: str) -> None:
        """A job of `depth` requests."""
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        listener = self.enterContext(socket.create_server(str(folder / "s"), family=socket.AF_UNIX))
        listener.settimeout(WAIT_SECONDS)
        fio.write_job_file(folder / "job", "job",
                           Nbd(f"nbd+unix:///?socket={folder}/s").job(load, depth, None, depth * load.bytes))
        self.client = self.enterContext(subprocess.Popen([NBD_LOAD, *arguments, folder / "job"], text=True,
                                                         stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        self.addCleanup(self.client.kill)
        self.peer = self.enterContext(listener.accept()[0])
        self.peer.settimeout(WAIT_SECONDS)
        self.stream = self.enterContext(self.peer.makefile("rb"))

    def greet(self) -> None:
        self.peer.sendall(b"NBDMAGICIHAVEOPT\0\1")
        self.stream.read(26)
        for kind, body in ((nbd_wire.REP_INFO, struct.pack(">HQH", 0, 1 << 30, 5)), (nbd_wire.REP_ACK, b"")):
            self.peer.sendall(struct.pack(">QIII", nbd_wire.REPLY_MAGIC, nbd_wire.OPTION_GO, kind, len(body)) + body)

    def take_request(self) -> bytes:
        """Gives its reply."""
        kind, cookie, length = struct.unpack(">6xHQ8xI", self.stream.read(28))
        self.stream.read(length * (kind == nbd_wire.WRITE))
        return struct.pack(">IIQ", nbd_wire.ANSWER_MAGIC, 0, cookie) + bytes(length * (kind == nbd_wire.READ))

    def assert_ends(self, error: str = "") -> None:
        result, told = self.client.communicate(timeout=WAIT_SECONDS)
        self.assertEqual((self.client.returncode, bool(result)), (1, False) if error else (0, True), told)
        self.assertIn(error, told)

    def test_the_whole_depth_is_in_flight_and_replies_may_come_in_any_order(self) -> None:
        self.start(Load("", "", "read", BLOCK), 32)
        self.greet()
        self.peer.sendall(b"".join(reversed([self.take_request() for _ in range(32)])))
        self.peer.shutdown(socket.SHUT_WR)
        self.assert_ends()

    def test_a_server_that_does_not_read_while_it_replies_causes_no_deadlock(self) -> None:
        self.start(Load("", "", "randrw", MIB, 50), 32)
        self.greet()
        for _ in range(32):
            self.peer.sendall(self.take_request())
        self.peer.shutdown(socket.SHUT_WR)
        self.assert_ends()

    def test_a_bad_reply_leaves_no_result(self) -> None:
        magic = nbd_wire.ANSWER_MAGIC
        for error, reply in {"error 5": (magic, 5, 0), "not in flight": (magic, 0, 1), "malformed": (0, 0, 0),
                             "closed the connection": (magic, 0, 0)}.items():
            with self.subTest(error):
                self.start(Load("", "", "read", BLOCK), 1)
                self.greet()
                self.take_request()
                self.peer.sendall(struct.pack(">IIQ", *reply))
                self.peer.shutdown(socket.SHUT_WR)
                self.assert_ends(error)

    def test_a_silent_server_is_given_up(self) -> None:
        self.start(Load("", "", "read", BLOCK), 1, "--timeout-ms=1")
        self.assert_ends("did not respond")


if __name__ == "__main__":
    unittest.main(verbosity=2)
