"""The bench beside peers: every adapter stays on loopback and says what it lacks; the table tells both."""

import os
import pathlib
import sys
import tempfile
import unittest
from unittest import mock

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT))

from bench.common.processes import BenchError  # noqa: E402
from bench.compare.model import KIB, Load  # noqa: E402
from bench.peers import __main__ as bench  # noqa: E402
from bench.peers import blocks, objects, warp  # noqa: E402
from bench.peers.ground import Ground  # noqa: E402


class Peers(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.ground = Ground(pathlib.Path(folder.name), "fio", 1)

    def test_whatever_is_not_installed_is_named(self):
        with mock.patch.dict(os.environ, {"PATH": "/nonexistent"}):
            for kind in (*objects.PEERS[4:], *blocks.PEERS[1:]):
                self.assertRegex(kind.missing(), r"^missing: .+ is not installed$", kind.name)

    def test_every_server_of_objects_listens_on_loopback_alone(self):
        for kind in objects.PEERS[3:]:
            with mock.patch.object(kind, "found", return_value="/bin/" + kind.name):
                peer = kind(self.ground)
                peer.folder.mkdir()
                command = [str(part) for part in peer.command()] + list(peer.environment().values())
                command += [path.read_text() for path in peer.folder.glob("*.toml")]
            text = " ".join(command)
            self.assertIn("127.0.0.1", text, kind.name)
            self.assertIn(str(peer.port), text, kind.name)
            self.assertNotIn("0.0.0.0", text, kind.name)

    def test_nginx_is_asked_without_a_signature(self):
        job = objects.Nginx(self.ground).job(Load("o", "", "randread", KIB), 2, 1, 8)
        self.assertEqual(job.options["http_mode"], "webdav")
        self.assertEqual(job.secrets, {})

    def test_the_table_has_a_line_for_each_server_missing_or_not(self):
        run = {load.operation: {"operations_per_second": 1234.0, "latency_us": {"50": 10.0, "99": 20.0},
                                "server_cpu_us": 3.0, "others_share": 0, "steal_share": 0}
               for load, _, _ in bench.OBJECT_JOBS}
        text = bench.markdown({"settings": {"runs": 1, "seconds": 1}, "halves": {"object": [
            {"name": "strata", "durability": "three copies", "missing": "", "runs": [run]},
            {"name": "minio", "durability": "none", "missing": "missing: minio is not installed", "runs": []}]}})
        self.assertEqual(text.count("| strata | 1,234 | 1.00 | 10 us | 20 us | 3 us | three copies |"), 6)
        self.assertEqual(text.count("| minio | missing: minio is not installed |"), 6)
        self.assertNotIn("trusted", text)

    def test_what_warp_prints_is_read(self):
        text = ("Report: PUT. Concurrency: 4. Ran: 1s\n * Average: 100.00 MiB/s, 6.25 obj/s\n"
                "Report: GET. Concurrency: 4. Ran: 3s\n * Average: 1.60 GiB/s, 102.40 obj/s\n"
                " * Reqs: Avg: 39.1ms, 50%: 38.5ms, 90%: 50.1ms, 99%: 1.2s, Fastest: 20.0ms\n")
        self.assertEqual(warp.parse_output(text), (102.4, {"50": 38500.0, "99": 1.2e6}))
        with self.assertRaises(BenchError):
            warp.parse_output("warp: <ERROR> Access Denied.")


class Options(unittest.TestCase):
    def test_the_kind_of_server_is_also_chosen_by_its_released_name(self):
        self.assertEqual([bench.parse(given).half for given in ([], ["--kind", "block"], ["--half", "object"])],
                         ["both", "block", "object"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
