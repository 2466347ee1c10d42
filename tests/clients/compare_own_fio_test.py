"""strata compare with a user's fio job, and with a file or an NBD address in place of the volume."""

import fcntl
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

from strata_server import ACCESS_KEY, BINARY, SECRET_KEY, StrataServer, wait_for

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))

from bench.common import nbd_wire  # noqa: E402
from bench.common.processes import BenchError, Child  # noqa: E402
from bench.compare import fio  # noqa: E402

MIB = 1 << 20
JOB = """\
[global]
ioengine=libaio
filename={theirs}/disk
exec_prerun=touch {theirs}/ran
write_lat_log={theirs}/log
size=8m
runtime=600
[<b>tables]
rw=randrw
rwmixread=70
bssplit=128k/60:384k/40
iodepth=2
[journal]
rw=write
bs=256k
fdatasync=1
rate_iops=20
"""


class OwnFio(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        subprocess.run([ROOT / "tools/build_fio.sh"], capture_output=True, timeout=280, check=True)

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="strata-own-fio-")))
        self.theirs, self.out = self.folder / "theirs", self.folder / "out"
        self.theirs.mkdir()
        (self.theirs / "disk").write_text("kept")
        (self.folder / "my.fio").write_text(JOB.format(theirs=self.theirs))

    def compare(self, *arguments, status=0):
        run = subprocess.run(
            [BINARY, "compare", "--quick", "--seconds", "0.2", "--runs", "1", "--out", self.out, "--job",
             self.folder / "my.fio", *arguments], capture_output=True, text=True, timeout=200, cwd=self.folder,
            env=os.environ | {"STRATA_COMPARE_DIR": str(ROOT), "AWS_ACCESS_KEY_ID": ACCESS_KEY,
                              "AWS_SECRET_ACCESS_KEY": SECRET_KEY})
        self.assertEqual(run.returncode, status, run.stderr)
        return run.stdout + run.stderr

    def script(self, name, line):
        path = self.folder / name
        path.write_text(f"#!/bin/sh\n{line}\n")
        path.chmod(0o755)
        return path

    def assert_measured(self):
        (row,) = json.loads((self.out / "report.json").read_text())["rows"]
        self.assertEqual(row["failures"], [])
        for view in ("verdict", "cloud"):
            self.assertEqual([list(one["sides"]) for one in row[view]["sections"]], [["object", "volume"]] * 2)
            for figures in row[view]["sections"][1]["sides"].values():
                self.assertLess(figures["operations_per_second"], 30)
        self.assertEqual({path.name: path.read_text() for path in self.theirs.iterdir()}, {"disk": "kept"})
        return row

    def test_a_job_for_a_disk_runs_on_both_sides_and_every_report_says_how(self):
        output = self.compare()
        counted = {name for point in self.assert_measured()["contests"][0]["points"]
                   for name in point["requests_per_operation"]}
        self.assertEqual(counted, {"NBD read", "NBD write", "NBD flush", "S3 GetObject 200", "S3 PutObject 200"})
        page = (self.out / "report.html").read_text()
        self.assertNotIn("<b>tables", page)
        for text in (output, page, (self.out / "report.md").read_text()):
            for words in ("[journal] on objects", "Replaced: filename", "Left out: exec_prerun"):
                self.assertIn(words, text)

    def test_each_row_gets_a_cloud_disk_for_its_rate(self):
        (self.folder / "my.fio").write_text("[global]\nsize=1m\nbs=128k\n[fast]\nrate_iops=8000\n[free]\nstonewall\n")
        logging = self.script("strata", f'echo "$@" >>{self.folder}/calls; exec {BINARY} "$@"')
        output = " ".join(self.compare("--strata", logging, "--profile", "io2").split())
        self.assertIn("For fast, the cloud's volume is modelled and priced as gp3 with 10,000 IOPS and 1,250", output)
        self.assertNotIn("failed", output)
        self.assertRegex((self.folder / "calls").read_text(),
                         "(?s)gp3 --iops 10000 --throughput 1250M.*gp3 --iops 3000 --throughput 125M")

    def test_a_fio_without_the_nbd_engine_will_do(self):
        real = fio.find(None, ["http"])
        lacking = self.script("fio", f'[ "$1" != --enghelp ] || exec echo http io_uring; exec {real} "$@"')
        self.assertIn("came from nbd_job.py", self.compare("--fio", lacking))
        for run in self.assert_measured()["contests"][0]["points"][1]["runs"]:
            self.assertIn("nbd_job.py", (self.out / run["raw"].replace(".run.", ".fio.")).read_text())
            self.assertEqual(run["operations"], run["requests"]["NBD read"] + run["requests"]["NBD write"])
        (self.folder / "my.fio").write_text("[a]\nthinktime=5\n")
        self.assertIn("nbd engine runs thinktime", self.compare("--fio", lacking, status=1))

    def test_the_client_in_python_writes_where_and_when_it_is_told_and_hides_no_error(self):
        server = self.enterContext(StrataServer(environment={"STRATA_VOLUMES": "disk:8M"}))

        def run(**options):
            job = fio.Job({"uri": server.nbd_uri("disk"), "rw": "write", "bs": MIB // 4, "size": MIB, "numjobs": 2,
                           "iodepth": 4, "percentile_list": "1:100"} | options, program=fio.NBD_JOB)
            return fio.checked_jobs(fio.execute(None, job, self.folder / "run", 1, dict(os.environ)))[0]
        made = run(offset=MIB, offset_increment=2 * MIB, fsync=3, end_fsync=1, rate_iops=10)
        self.assertEqual([made[name]["total_ios"] for name in ("read", "write", "sync")], [0, 8, 4])
        self.assertGreaterEqual(made["job_runtime"], 2 * 300)
        with nbd_wire.Wire(*nbd_wire.parse_address(server.nbd_uri("disk"))) as wire:
            written = [round(1 - wire.request(nbd_wire.READ, 0, n * MIB, length=MIB).count(0) / MIB, 1)
                       for n in range(5)]
        self.assertEqual(written, [0, 1, 0, 1, 0])
        server.run_verb("volume", "set", "disk", "--latency", "20ms")
        self.assertGreater(run(rw="randread")["read"]["lat_ns"]["percentile"]["1"], 19e6)
        with self.assertRaisesRegex(BenchError, "answered with error"):
            run(offset_increment=8 * MIB)

    def test_no_process_of_the_client_in_python_writes_on_after_a_stop(self):
        server = self.enterContext(StrataServer(environment={"STRATA_VOLUMES": "disk:8M"}))
        fio.write_job_file(self.folder / "long.fio", "long", fio.Job({
            "uri": server.nbd_uri("disk"), "rw": "write", "bs": 4096, "size": MIB, "numjobs": 2, "rate_iops": 10,
            "runtime": "600000ms"}))
        command = [sys.executable, "-m", "bench.compare.nbd_job", "--output=/dev/null", self.folder / "long.fio"]
        with (Child(command, self.folder / "log", os.environ | {"PYTHONPATH": str(ROOT)}),
              nbd_wire.Wire(*nbd_wire.parse_address(server.nbd_uri("disk"))) as wire):
            wait_for(lambda: any(wire.request(nbd_wire.READ, length=4096)), 30, "the first write")
        wait_for(lambda: json.loads(server.run_verb("volume", "show", "disk", "--json").stdout)["clients"] == 0, 20,
                 "the clients to be gone")

    def test_a_file_is_overwritten_only_when_that_is_allowed_and_it_is_free(self):
        image = self.theirs.with_name("a:b.img")
        image.write_bytes(bytes(MIB))
        allowed = ("--block-device", image.name, "--erase")
        self.assertIn("too small", self.compare(*allowed, status=1))
        os.truncate(image, 16 * MIB)
        self.assertIn("--erase", self.compare(*allowed[:2], status=2))
        with open(image) as held:
            fcntl.flock(held, fcntl.LOCK_EX)
            self.assertIn("nothing is done to it", self.compare(*allowed, status=1))
        self.assertEqual(image.read_bytes().count(0), 16 * MIB)
        self.compare(*allowed)
        self.assert_measured()
        content = image.read_bytes()
        self.assertEqual((any(content[:MIB]), content[8 * MIB:].count(0)), (True, 8 * MIB))

    def test_an_nbd_address_and_an_endpoint_stand_in_and_no_object_is_left(self):
        with StrataServer(folder=self.folder / "other",
                          environment={"STRATA_BUCKETS": "other", "STRATA_VOLUMES": "disk:16M"}) as server:
            self.assertIn("none", self.compare("--block-device", server.nbd_uri("none"), "--erase", status=1))
            self.compare("--block-device", server.nbd_uri("disk"), "--erase", "--s3-endpoint", server.endpoint,
                         "--bucket", "other")
            self.assert_measured()
            self.assertEqual(server.boto3().list_objects_v2(Bucket="other")["KeyCount"], 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
