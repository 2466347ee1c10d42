"""serve --temporary: what it leaves, what it must not touch, and how programs find it."""

import errno
import json
import os
import pathlib
import platform
import signal
import subprocess
import sys
import tempfile
import unittest

import boto3

from sanitizers import SANITIZER_OPTIONS
from strata_server import BINARY, StrataServer, wait_for
from without_io_uring import REFUSED_CALLS, refuse_calls

PROGRAM = os.path.abspath(BINARY)
ROOT = pathlib.Path(__file__).resolve().parents[2]
PORTS = [f"--{name}=127.0.0.1:0" for name in ("s3", "admin", "nbd", "gcs", "azure", "gce")]
FLUSH_CALLS = {"x86_64": (74, 75), "aarch64": (82, 83)}[platform.machine()]  # fsync, fdatasync


def fail_every_flush():
    refuse_calls(REFUSED_CALLS, errno.EPERM)  # a filter does not see into io_uring
    refuse_calls(FLUSH_CALLS, errno.EIO)


def s3_of(status):
    return boto3.client("s3", endpoint_url="http://" + status["listeners"]["s3"], region_name="us-east-1",
                        aws_access_key_id="strata", aws_secret_access_key="strata-secret")


class Started(unittest.TestCase):
    def setUp(self):
        self.here = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.tmp = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.variables = dict(SANITIZER_OPTIONS)
        self.variables["TMPDIR"] = str(self.tmp)

    def start(self, *arguments, **how):
        server = self.enterContext(subprocess.Popen(
            [PROGRAM, "serve", "--temporary", "--ready-fd=1", "--log-level=error", *PORTS, *arguments],
            cwd=self.here, env=self.variables, stdout=subprocess.PIPE, start_new_session=True, **how))
        self.addCleanup(server.terminate)
        return server, json.loads(server.stdout.readline())

    def strata(self, *arguments, status=0, **how):
        run = subprocess.run([PROGRAM, *arguments], env=self.variables, capture_output=True, text=True, timeout=60,
                             **{"cwd": self.here, **how})
        self.assertEqual(run.returncode, status, run.stderr)
        return run.stderr if status else run.stdout

    def stop(self, server):
        server.terminate()
        self.assertEqual(server.wait(60), 0)


class CleaningUp(Started):
    def python(self, code):
        subprocess.run([sys.executable, "-Bc", "import os, shutil; from strata_storage import scratch\n" + code],
                       cwd=ROOT / "deploy/python", env=self.variables, check=True, timeout=60)

    def abandon(self):
        """The status of a server that was killed with its cleaner."""
        killed, status = self.start()
        os.kill(int(pathlib.Path(f"/proc/{killed.pid}/task/{killed.pid}/children").read_text()), signal.SIGKILL)
        killed.kill()
        killed.wait(30)
        return status

    def test_a_stop_leaves_nothing(self):
        server, status = self.start("--buckets=demo", "--volumes=disk:1M")
        self.assertEqual(list(self.tmp.iterdir()), [pathlib.Path(status["data"])])
        self.stop(server)
        self.assertEqual(os.listdir(self.tmp) + os.listdir(self.here), [])

    def test_a_failed_start_leaves_nothing(self):
        self.strata("serve", "--temporary", *PORTS, "--init=missing.toml", status=2)
        self.assertEqual(os.listdir(self.tmp), [])

    def test_a_kill_of_the_process_group_leaves_nothing(self):
        server, _ = self.start()
        os.killpg(server.pid, signal.SIGKILL)
        wait_for(lambda: not os.listdir(self.tmp), 30, "the folder to go")

    def test_the_next_start_removes_only_what_is_abandoned(self):
        _, running = self.start()
        abandoned = self.abandon()
        (self.tmp / "strata-data").mkdir()
        (self.here / "remove-when-unlocked").touch()
        (self.tmp / "strata-link").symlink_to(self.here)
        pathlib.Path(abandoned["data"], "link").symlink_to(self.here)
        self.stop(self.start()[0])
        self.assertCountEqual(os.listdir(self.tmp), [os.path.basename(running["data"]), "strata-data", "strata-link"])
        self.assertEqual(os.listdir(self.here), ["remove-when-unlocked"])

    def test_a_copy_of_its_folder_stays(self):
        server, status = self.start()
        subprocess.run(["cp", "-a", status["data"], self.tmp / "strata-backup"], check=True, timeout=60)
        self.stop(server)
        self.stop(self.start()[0])
        self.python("scratch.remove_abandoned()")
        self.assertEqual(os.listdir(self.tmp), ["strata-backup"])

    def test_a_copy_of_the_python_packages_folder_stays(self):
        self.python("with scratch.scratch_folder() as (own, _): shutil.copytree(own, own.with_name('strata-backup'))")
        self.python("scratch.remove_abandoned()")
        self.stop(self.start()[0])
        self.assertEqual(os.listdir(self.tmp), ["strata-backup"])

    def test_a_leftover_stays_once_an_ordinary_server_has_used_it(self):
        for inside in ("", "inside"):
            real = StrataServer(self.here)
            real.data = pathlib.Path(self.abandon()["data"], inside)
            with real:
                real.boto3().create_bucket(Bucket="kept")
            self.stop(self.start()[0])
            with real:
                self.assertEqual([one["Name"] for one in real.boto3().list_buckets()["Buckets"]], ["kept"])

    def test_a_named_folder_keeps_its_files(self):
        (self.here / "mine").touch()
        server, status = self.start("--data=.")
        self.assertEqual(pathlib.Path(status["data"]).parent, self.here)
        self.stop(server)
        self.assertEqual(os.listdir(self.here), ["mine"])

    def test_real_data_is_refused_and_stays(self):
        with StrataServer(self.here) as real:
            real.boto3().create_bucket(Bucket="kept")
        refusal = self.strata("serve", "--temporary", *PORTS, "--data=data", status=2)
        self.assertIn("holds a server's data", refusal)
        for option in ("--drive=data/drive1", "--replicas=2", "--store=ceph:pool", "--rbd-pool=pool"):
            self.assertIn("--temporary keeps none", self.strata("serve", "--temporary", *PORTS, option, status=2))
        with real:
            self.assertEqual(real.boto3().list_buckets()["Buckets"][0]["Name"], "kept")

    def test_a_leftover_of_the_python_package_stays_once_an_ordinary_server_has_used_it(self):
        self.python("with scratch.scratch_folder(): os._exit(0)")
        leftover, = self.tmp.iterdir()
        with StrataServer(leftover):
            self.python("scratch.remove_abandoned()")
            self.assertTrue((leftover / "data").is_dir())


class Storing(Started):
    def test_objects_and_volumes_need_no_flush(self):
        _, status = self.start("--buckets=demo", "--volumes=disk:1M", preexec_fn=fail_every_flush)
        s3 = s3_of(status)
        for size in (0, 5000, 300_000, 5_000_001):
            body = os.urandom(size)
            s3.put_object(Bucket="demo", Key="key", Body=body, ServerSideEncryption="AES256")
            self.assertTrue(s3.get_object(Bucket="demo", Key="key")["Body"].read() == body, size)
        subprocess.run(["qemu-io", "-f", "raw", "-c", "write -f -P 7 0 4k", "-c", "flush", "-c", "read -P 7 0 4k",
                        f"nbd://{status['listeners']['nbd']}/disk"], check=True, capture_output=True, timeout=60)
        self.strata("reset")
        self.assertEqual(s3.list_objects_v2(Bucket="demo")["KeyCount"], 0)

    def test_a_file_outside_its_folder_is_flushed(self):
        error = self.strata("serve", "--temporary", *PORTS, f"--kms-key-file={self.here}/keys", status=1,
                            preexec_fn=fail_every_flush)
        self.assertIn(f"cannot flush {self.here}/keys", error)

    def test_it_reserves_nothing_and_promises_nothing(self):
        _, status = self.start("--buckets=demo")
        s3_of(status).put_object(Bucket="demo", Key="key", Body=b"x")
        self.assertTrue(status["durability"].startswith("none"))
        self.assertEqual(json.loads(self.strata("drive", "list", "--json"))["durability"], "none")
        self.assertIn("NOT flushed", self.strata("verify", "demo/key"))
        self.assertIn("one drive", self.strata("drive", "add", "second", status=1))
        self.assertLess(sum(path.lstat().st_blocks * 512 for path in self.tmp.rglob("*")), 1 << 20)

    def test_testing_is_off_behind_a_proxy_and_when_asked(self):
        self.assertFalse(self.start("--trusted-proxy=127.0.0.1", "--weak-credentials=anywhere")[1].get("testing"))
        self.variables["STRATA_TESTING"] = "off"
        self.assertFalse(self.start()[1].get("testing"))


class Finding(Started):
    def pid_found(self, *arguments):
        return json.loads(self.strata("status", "--json", *arguments))["pid"]

    def test_commands_find_it_by_their_working_directory_or_by_data(self):
        (self.here / "strata-data").mkdir()
        first, status = self.start()
        named, _ = self.start("--data=named")
        self.assertEqual(self.pid_found(), first.pid)
        self.assertEqual(self.pid_found("--data=named"), named.pid)
        (self.tmp / "strata-data").mkdir()
        self.strata("status", cwd=self.tmp, status=3)
        self.start()
        self.assertIn("--data " + status["data"], self.strata("status", status=2))
        self.assertEqual(self.pid_found("--data", status["data"]), first.pid)

    def test_it_starts_with_the_variable_of_another_temporary_server(self):
        _, unrelated = self.start()
        first, status = self.start()
        self.variables["STRATA_DATA"] = status["data"]
        second, _ = self.start()
        self.assertEqual(self.pid_found(), first.pid)
        self.stop(first)
        self.stop(second)
        self.strata("status", status=3)
        third, _ = self.start()
        self.assertEqual(self.pid_found(), third.pid)
        self.stop(third)
        self.assertEqual(list(self.tmp.iterdir()), [pathlib.Path(unrelated["data"])])

    def test_a_ready_fd_that_is_not_open_is_refused(self):
        self.assertIn("not open", self.strata("serve", "--temporary", *PORTS, "--ready-fd=9", status=2))


class Benchmark(unittest.TestCase):
    def test_it_prints_its_table_and_names_missing_peers(self):
        run = subprocess.run([sys.executable, "-m", "bench.startup", "--runs=1", "--binary", PROGRAM], cwd=ROOT,
                             env={**os.environ, "PATH": "/nonexistent"}, capture_output=True, text=True, timeout=300)
        self.assertRegex(run.stdout, r"\| reset of 20 objects, ms \| [\d.,]+ \| [\d.,]+ \(", run.stderr)
        self.assertIn("MinIO is left out", run.stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
