"""strata compare leaves the user's files and objects alone, and none of its clients outlives it."""

import contextlib
import os
import pathlib
import select
import signal
import subprocess
import sys
import tempfile
import types
import unittest

import pidfd
from strata_server import ACCESS_KEY, BINARY, SECRET_KEY, StrataServer, wait_for

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))

from bench.common import nbd_wire  # noqa: E402
from bench.common.processes import BenchError  # noqa: E402
from bench.compare import fio, mounts, postgres, web  # noqa: E402
from bench.compare.load_tools import LoadTools  # noqa: E402
from bench.compare.model import MIB  # noqa: E402
from bench.compare.options import parse  # noqa: E402
from bench.compare.stage import FILL, Stage  # noqa: E402
from bench.compare.store import Store  # noqa: E402
from bench.compare.targets import Bucket, Disk  # noqa: E402
from bench.object.client import Connection  # noqa: E402

# Each runs two workers for ten minutes, in the folder that it is given.
LOADS = {
    "fio": """
options = {"filename": folder / "file", "size": 4096, "rw": "write", "rate_iops": 10, "time_based": 1, "runtime": 600,
           "numjobs": 2, "write_iolog": folder / "begun"}
fio.execute(sys.argv[2], fio.Job(options), folder / "job", 600, dict(os.environ))""",
    "workers": """
def work(results):
    (folder / "begun").touch()
    signal.pause()
workers.run(work, [(), ()], folder / "output")"""}
IMPORTS = """import os, pathlib, signal, sys
from bench.compare import fio, workers
folder = pathlib.Path(sys.argv[1])"""


def descendants(pid):
    children = map(int, pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split())
    return [one for child in children for one in (child, *descendants(child))]


class Safety(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def fio(self, *engines):
        try:
            return fio.find(None, engines)
        except BenchError as error:
            self.skipTest(str(error))

    def test_a_folder_with_the_users_own_files_of_our_names_is_refused(self):
        for number, name in enumerate(("raw/survey.csv", "scratch-99999999/notes", "settings.json")):
            file = self.folder / str(number) / name
            file.parent.mkdir(parents=True)
            file.write_text('{"mine": 1}')
            with self.subTest(name), self.assertRaisesRegex(BenchError, "choose another --out"):
                Store(self.folder / str(number)).begin({}, fresh=True)
            self.assertEqual(file.read_text(), '{"mine": 1}')

    def test_a_comparisons_own_folder_is_used_again(self):
        (self.folder / "my.fio").touch()
        for _ in range(2):
            store = Store(self.folder)
            store.begin({}, fresh=False)
            self.assertIsNone(store.noted("machine"))
            store.note("machine", {})
            (self.folder / "scratch-99999999").mkdir(exist_ok=True)

    def test_fio_gets_no_path_that_it_would_cut(self):
        program, kept = self.fio(), self.folder / "c"
        kept.write_text("mine")
        for name in "c#", "c;d", "c${UNSET}":
            job = Disk(str(self.folder / name / "raw.img"), direct=False).job(FILL, 1, None, MIB)
            with self.subTest(name), self.assertRaisesRegex(BenchError, "fio cannot be given"):
                fio.execute(program, job, self.folder / "job", 60, dict(os.environ))
        self.assertEqual(kept.read_bytes(), b"mine")

    def test_postgresql_gets_no_path_that_a_shell_would_expand(self):
        for name in "a$b", "a`b`", "a'b":
            self.assertIn("choose another --out", postgres.why_not(self.folder / name))

    def test_nginx_serves_a_folder_with_a_space_and_gets_none_with_a_variable(self):
        subprocess.run([ROOT / "tools/fetch_nginx.sh"], timeout=300, check=False)  # it fails without apt
        try:
            web.find_nginx()
        except BenchError as error:
            self.skipTest(str(error))

        def serve(name):
            (self.folder / name).mkdir()
            stage = types.SimpleNamespace(folder=self.folder / name, on_exit=self.addCleanup)
            return web.serving_folder(stage, stage.folder, types.SimpleNamespace(bytes=5), 1)

        with Connection(("127.0.0.1", int(serve("a b").host.partition(":")[2]))) as connection:
            self.assertEqual(connection.get("/o5_0_5"), (self.folder / "a b/assets/o5_0_5").read_bytes())
        self.assertRaisesRegex(BenchError, "choose another --out", serve, "a$uri")

    def test_the_volume_is_reached_below_any_name(self):
        folder = self.folder / "Zoë & 100%41"
        folder.mkdir()
        nbd_load = pathlib.Path(BINARY).with_name("nbd_load")
        programs = [str(nbd_load)] * nbd_load.exists() + [fio.NBD_JOB]
        with contextlib.suppress(BenchError):
            programs.append(fio.find(None, ["nbd"]))
        for program in programs:
            with self.subTest(program), Stage(parse(["--quick", "--strata", BINARY]), folder, print,
                                              LoadTools("fio", program), MIB) as stage:
                target = stage.blocks("volume", FILL).target()
                with nbd_wire.Wire(target["socket"], target["export"]) as wire:
                    self.assertEqual(wire.size_bytes, MIB)

    def test_a_mounted_bucket_of_the_user_keeps_its_objects(self):
        if reason := mounts.why_not_bucket():
            self.skipTest(reason)
        server = self.enterContext(StrataServer(environment={"STRATA_BUCKETS": "mine"}))
        s3, keys = server.boto3(), ["pg/", "pg/dump", "w0/", "w0/1.txt", "w2-forms/", "w2-forms/ann"]
        for key in keys:
            s3.put_object(Bucket="mine", Key=key)
        with contextlib.ExitStack() as stack:
            stage = types.SimpleNamespace(
                folder=self.folder, environment=server.environment, on_exit=stack.callback,
                bucket=Bucket(server.s3_address, "mine", ACCESS_KEY, SECRET_KEY),
                options=types.SimpleNamespace(s3_endpoint=server.endpoint))
            made = mounts.bucket(stage) / "w1"
            made.mkdir()
            (made / "file").write_text("ours")
        self.assertEqual([one["Key"] for one in s3.list_objects_v2(Bucket="mine").get("Contents", [])], keys)

    def test_the_workers_of_a_killed_comparison_end(self):
        for name, count in ("workers", 2), ("fio", 3):
            folder = self.folder / name
            folder.mkdir()
            command = [sys.executable, "-Bc", IMPORTS + LOADS[name], folder, self.fio()]
            with self.subTest(name), subprocess.Popen(command, cwd=ROOT) as comparison:
                try:
                    wait_for(lambda: (folder / "begun").exists() and len(descendants(comparison.pid)) == count, 60,
                             "the workers")
                    workers = [self.watch(pid) for pid in descendants(comparison.pid)]
                finally:
                    comparison.kill()
                self.assertTrue(all(select.select([one], [], [], 30)[0] for one in workers))

    def watch(self, pid):
        def end():
            with contextlib.suppress(ProcessLookupError):
                pidfd.send_signal(process, signal.SIGKILL)
            os.close(process)
        process = pidfd.of(pid)
        self.addCleanup(end)
        return process


if __name__ == "__main__":
    unittest.main(verbosity=2)
