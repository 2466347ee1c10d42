"""The files of bench/jobs with the real fio: by hand on a fresh server, in strata compare, and with missing objects."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import types
import unittest

from strata_server import ACCESS_KEY, BINARY, SECRET_KEY, StrataServer

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))

from bench.common.processes import BenchError  # noqa: E402
from bench.compare import fio, mounts, rows  # noqa: E402
from bench.compare.model import KIB, Load  # noqa: E402
from bench.compare.targets import Bucket  # noqa: E402


class Jobs(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        subprocess.run([ROOT / "tools/build_fio.sh"], check=True, capture_output=True, timeout=280)
        try:
            cls.fio = fio.find(None)
        except BenchError as error:
            raise unittest.SkipTest(str(error))

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.server = self.enterContext(StrataServer())
        shutil.copytree(ROOT / "bench", self.folder / "bench")
        self.edit("volume.inc", "size=256m", "size=4m")  # to fill less

    def edit(self, name, old, new):
        path = self.folder / "bench/jobs" / name
        self.assertIn(old, path.read_text())
        path.write_text(path.read_text().replace(old, new, 1))

    def run_it(self, *command, status=0, **variables):
        run = subprocess.run(command, cwd=self.folder, env=self.server.environment | variables, capture_output=True,
                             text=True, timeout=280)
        self.assertEqual(run.returncode, status, run.stdout + run.stderr)
        return run

    def by_hand(self, job, status=0):
        run = self.run_it(sys.executable, "-m", "bench.compare.by_hand", job, "--seconds", "0.1", "--fio", self.fio,
                          "--strata", BINARY, status=status, STRATA_DATA=str(self.server.data))
        for kind in ("bucket", "volume"):
            self.assertNotIn("fio-", self.server.run_verb(kind, "list").stdout)
        if status == 0:
            self.assertEqual(re.findall(r"(?m)^(\S+): \(groupid.* err= 0.*\n.*IOPS=", run.stdout),
                             re.findall(r"(?m)^\[(.*-.*)\]", rows.TEXTS[job]))
        return run

    def compare(self, status=0):
        return self.run_it(BINARY, "compare", "--quick", "--rows", "sharing", "--runs", "1", "--seconds", "0.2",
                           "--fio", self.fio, "--out", "out", status=status, STRATA_COMPARE_DIR=str(self.folder))

    def assert_read_only_what_is_there(self):
        good, missing = (self.server.metric("strata_http_requests_total", operation="GetObject", status=status,
                                            wire="s3") for status in ("200", "404"))
        self.assertEqual((good > 0, missing), (True, 0))

    def test_each_runs_by_hand_and_leaves_nothing(self):
        for name in sorted(rows.TEXTS.keys() - {"filesystem"}):
            with self.subTest(name):
                self.by_hand(name)
        self.assert_read_only_what_is_there()

    def test_the_job_on_filesystems_gets_its_mounts(self):
        if reason := mounts.why_not_volume() or mounts.why_not_bucket():
            self.skipTest(reason)
        self.by_hand("filesystem")

    def test_fio_alone_runs_a_file(self):
        self.server.run_verb("bucket", "create", "fio")
        self.server.create_volume("fio", "256M")
        self.edit("objects.inc", "127.0.0.1:9000", self.server.s3_address)
        self.edit("volume.inc", "127.0.0.1", self.server.nbd_address)
        self.edit("common.inc", "runtime=3", "runtime=100ms")
        self.run_it(self.fio, "bench/jobs/sharing.fio", AWS_ACCESS_KEY_ID=ACCESS_KEY, AWS_SECRET_ACCESS_KEY=SECRET_KEY)
        self.assert_read_only_what_is_there()

    def test_an_edit_changes_the_run_and_missing_objects_give_no_rate(self):
        self.edit("sharing.fio", "bs=16k", "bs=8k\nthinktime=7")
        self.edit("sharing.fio", "size=8m", "size=8k")  # of the fill
        run = self.by_hand("sharing", status=1)
        self.assertEqual((run.stdout, "got status 404" in run.stderr), ("", True))
        self.assertRegex(self.compare().stdout, r"(?s)8 at once +failed +\d.*objects: .* no rate: .*404")
        out = self.folder / "out"
        given = fio.document((out / "raw/sharing/share-volume-8-run1.fio.json").read_text())["jobs"][0]["job options"]
        self.assertEqual((given["bs"], given["thinktime"]), ("8192", "7"))
        self.run_it(BINARY, "compare", "--render", "out", STRATA_COMPARE_DIR=str(ROOT))  # whose file is unchanged
        (row,) = json.loads((out / "report.json").read_text())["rows"]
        self.assertIn("8 KiB", row["contests"][0]["title"])
        self.assertIn("thinktime=7", (out / row["job_file"]).read_text())
        self.assertIn(f'href="{row["job_file"]}"', (out / "report.html").read_text())
        self.assertIn(f"]({row['job_file']})", (out / "report.md").read_text())
        self.edit("sharing.fio", "bs=8k", "bs=big")
        self.assertRegex(self.compare(status=2).stderr, r"^strata compare: .*sharing.fio: line \d+: bs must")

    def test_a_kept_job_fills_first_and_one_error_of_an_outside_endpoint_is_seen(self):
        self.server.run_verb("bucket", "create", "other")
        job = Bucket(self.server.s3_address, "other", ACCESS_KEY, SECRET_KEY).job(
            Load("read", "", "randread", 4 * KIB), 4, 0.2, 16)
        fio.write_job_file(self.folder / "kept.fio", "kept", job)
        self.run_it(self.fio, "kept.fio", http_s3_key=SECRET_KEY)
        self.assert_read_only_what_is_there()
        stage = types.SimpleNamespace(fio=self.fio, folder=self.folder, seconds=1, environment=dict(os.environ),
                                      requests=dict)
        self.assertGreater(fio.measure(stage, job, self.folder / "run").operations, 0)
        for error, words in (("NoSuchKey", "^1 of .* status 404"), ("SlowDown", "status code 503")):
            self.server.run_verb("fault", "add", "--error", error, "--status", words[-3:], "--times", "1")
            with self.assertRaisesRegex(BenchError, words):
                fio.measure(stage, job, self.folder / "run")


if __name__ == "__main__":
    unittest.main(verbosity=2)
