"""./dev bench scale with tiny counts: it runs every step, and notices what is lost or too costly."""

import contextlib
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))
from bench.common.processes import BenchError  # noqa: E402
from bench.object.client import Connection  # noqa: E402
from bench.scale import events, keys, report, snapshot  # noqa: E402
from bench.scale.trial import START, Setting, Step, started  # noqa: E402

BINARY = pathlib.Path(os.environ.get("STRATA_BINARY", ROOT / "build/release/strata")).absolute()
KEY_LOAD = BINARY.with_name("key_load")


class WithFolder(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))


class Command(WithFolder):
    def bench(self, *arguments):
        run = subprocess.run([sys.executable, "-m", "bench.scale", "--binary", BINARY, "--key-load", KEY_LOAD,
                              "--folder", self.folder, "--fraction", "0.00012", "--factor", "1e9", *arguments],
                             cwd=ROOT, capture_output=True, text=True, timeout=500, check=False)
        self.assertEqual(os.listdir(self.folder), ["report.json"], run.stderr)
        return run, json.loads((self.folder / "report.json").read_text())

    def test_every_step_runs_at_both_sizes(self):
        run, written = self.bench("--memory", "8G")  # a sanitizer's own memory counts too
        self.assertEqual((run.returncode, written["ok"]), (0, True), run.stdout + run.stderr)
        self.assertEqual([(row["full"]["name"], row["tenth"]["operations"], row["full"]["operations"])
                          for row in written["rows"]],
                         [("PUT", 120, 1200), (START, 1, 1), ("GET", 120, 1200), ("LIST", 120, 1200),
                          ("fill the volume", 1, 10), ("take", 1, 10), ("incremental", 1, 1), (START, 1, 1),
                          ("restore", 1, 10), ("compare", 2, 11),
                          ("PUT, webhook down", 12, 120), (START, 12, 120), ("drain", 12, 120)])
        self.assertEqual(run.stdout.count("| ok "), len(written["rows"]))

    def test_a_job_that_fails_fails_the_run(self):
        run, written = self.bench("keys", "--key-load", "false")
        self.assertEqual((run.returncode, written["ok"], len(written["errors"])), (1, False, 1))


class Losses(WithFolder):
    def trial(self, *arguments):
        return self.enterContext(started(Setting(BINARY, KEY_LOAD, "8G", self.folder), "test", [], *arguments))

    def test_a_missing_or_changed_key_is_noticed(self):
        trial = self.trial()
        list(keys.load(trial, "put", 5))
        connection = self.enterContext(Connection(trial.server.address))
        connection.put("/bench/" + keys.KEY_FORMAT % 2, b"other")
        self.assertRaisesRegex(BenchError, "wrong response for key-0+2", list, keys.load(trial, "get", 5))
        connection.delete("/bench/" + keys.KEY_FORMAT % 4)
        self.assertRaisesRegex(BenchError, "4 keys, not 5", list, keys.list_all(trial, 5))
        connection.delete("/bench/" + keys.KEY_FORMAT % 2)
        self.assertRaisesRegex(BenchError, "key-0+2 belongs", list, keys.list_all(trial, 3))
        self.assertRaisesRegex(BenchError, "HTTP/1.1 404", list, keys.load(trial, "get", 5))

    def test_a_changed_chunk_is_noticed(self):
        trial = self.trial()
        trial.command("volume", "create", "disk", "2M")
        digests = snapshot.write(trial, "disk", range(4))
        snapshot.write(trial, "disk", [3])
        self.assertRaisesRegex(BenchError, "chunk 3 of disk", snapshot.compare, trial, "disk", digests)

    def test_a_missing_event_is_noticed(self):
        webhook = self.enterContext(contextlib.closing(events.Webhook(5)))
        trial = self.trial("--webhook", f"scale={webhook.url}")
        events.subscribe(trial)
        list(keys.load(trial, "put", 4))
        list(keys.load(trial, "put", 1))
        events.expect_waiting(trial, 5)
        self.assertRaisesRegex(BenchError, "1 events never came, the first for key-0+4", list,
                               events.drain(trial, webhook))


class Limits(unittest.TestCase):
    def failures(self, name, operations, seconds, cpu_seconds, peak_bytes=100):
        tenth = Step(name, "", 1, 1, 1, 50, 100)
        full = Step(name, "", operations, seconds, cpu_seconds, peak_bytes, 100)
        return report.row_of("job", tenth, full, 2).failures

    def test_each_limit_is_applied_per_operation(self):
        self.assertEqual(self.failures("PUT", 10, 30, 20), [])
        self.assertEqual(self.failures("PUT", 10, 31, 20), ["time grows"])
        self.assertEqual(self.failures("PUT", 10, 30, 21), ["CPU grows"])
        self.assertEqual(self.failures("PUT", 10, 10, 10, peak_bytes=101), ["over --memory"])

    def test_a_start_that_grows_with_the_keys_fails(self):
        self.assertEqual(self.failures(START, 1, 4, 4), [])
        self.assertEqual(self.failures(START, 1, 10, 10), ["time grows", "CPU grows"])


if __name__ == "__main__":
    unittest.main()
