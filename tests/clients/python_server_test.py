"""The Python package's servers: how long they and their folders live, and the pytest fixtures."""

import concurrent.futures
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

import boto3
from botocore.exceptions import ClientError

from python_package import blocks_of, run_pytest, strata_storage, user_environment
from strata_server import wait_for

Emulator, Server = strata_storage.Emulator, strata_storage.Server
# Its forked child, which has all its descriptors, lives until stdin is closed.
PARENT = """
import os, sys, strata_storage
with strata_storage.Emulator(*sys.argv[1:]):
    if os.fork() == 0:
        os.setsid()
        print("ready", flush=True)
        sys.stdin.read()
        os._exit(0)
    sys.stdin.read()
"""
FIXTURES = """
    import os
    import urllib.request

    import boto3
    import pytest
    from azure.storage.blob import BlobServiceClient

    endpoints = set()


    def buckets():
        return [bucket["Name"] for bucket in boto3.client("s3").list_buckets()["Buckets"]]


    class TestInit:
        @pytest.fixture
        def strata_arguments(self):
            return ["--init", '{"buckets": [{"name": "seed"}]}']

        @pytest.mark.parametrize("turn", [1, 2])
        def test_fresh(self, strata, turn):
            endpoints.add(strata.endpoint)
            assert len(endpoints) == 1
            assert strata.requests() == []
            assert buckets() == ["seed"]
            strata.s3().delete_bucket(Bucket="seed")
            strata.s3().create_bucket(Bucket="left-over")
            strata.fault()

        def test_a_server_of_its_own(self, strata_temporary):
            assert strata_temporary.endpoint not in endpoints
            assert buckets() == ["seed"]


    def test_other_arguments(strata):
        assert buckets() == []


    def test_environment_is_back():
        assert os.environ["AWS_PROFILE"] == "production"


    def test_older_fixtures(strata_s3, strata_bucket, strata_volume, strata_gcs, strata_azure):
        assert strata_volume.startswith(f"nbd://{strata_s3.nbd_address}/")
        assert os.environ["STORAGE_EMULATOR_HOST"] == strata_gcs
        assert urllib.request.urlopen(strata_gcs + "/storage/v1/b?project=p").status == 200
        assert list(BlobServiceClient.from_connection_string(strata_azure).list_containers()) == []


    @pytest.mark.parametrize("strata_volume", [["--sector-size", "4096"]], indirect=True)
    def test_options_of_a_volume(strata_s3, strata_volume):
        assert "4096 bytes" in strata_s3.run("volume", "show", strata_volume.rpartition("/")[2])


    def test_they_are_not_reset(strata, strata_s3):
        assert "test-1" in strata_s3.run("bucket", "list")
"""


def stat_of(pid):
    """The state and the parent of a process; one that is gone counts as a zombie."""
    try:
        state, parent = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[:2]
    except (FileNotFoundError, ProcessLookupError):
        return "Z", 0
    return state, int(parent)


class Lifetime(unittest.TestCase):
    def setUp(self):
        self.tmp = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch.object(tempfile, "tempdir", str(self.tmp)))

    def start_parent(self, *arguments):
        parent = self.enterContext(subprocess.Popen(
            [sys.executable, "-c", PARENT, *arguments], env=user_environment(TMPDIR=str(self.tmp)),
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True))
        self.assertEqual(parent.stdout.readline(), b"ready\n")
        return parent, int(next(self.tmp.rglob("server.pid")).read_text())

    def test_a_killed_parent_takes_server_and_folder_with_it(self):
        for kill in (os.kill, os.killpg):
            parent, server = self.start_parent()
            kill(parent.pid, signal.SIGKILL)
            wait_for(lambda: stat_of(server)[0] == "Z" and not any(self.tmp.iterdir()), 60, "the end of both")

    def test_a_temporary_server_needs_no_keeper_for_that(self):
        parent, server = self.start_parent("--temporary")
        self.assertEqual(stat_of(server)[1], parent.pid)
        parent.kill()
        wait_for(lambda: stat_of(server)[0] == "Z" and not any(self.tmp.iterdir()), 60, "the end of both")
        with self.assertRaisesRegex(RuntimeError, "--replicas"), Emulator("--temporary", "--replicas", "2"):
            pass
        self.assertRaisesRegex(ValueError, "keeps none", Server, "--temporary", folder=self.tmp)

    def test_the_next_start_removes_what_was_left_when_all_were_killed(self):
        parent, server = self.start_parent()
        keeper = stat_of(server)[1]
        os.kill(keeper, signal.SIGKILL)
        parent.kill()
        parent.communicate()
        wait_for(lambda: stat_of(server)[0] == stat_of(keeper)[0] == "Z", 60, "the server's end")
        left, = self.tmp.iterdir()
        (self.tmp / "strata-data").mkdir()
        with Server() as first, Server() as second:
            self.assertFalse(left.exists())
            self.assertEqual(len(list(self.tmp.iterdir())), 3)
            for wire in ("gcs", "azure", "gce"):
                ports = {one.listeners[wire].split(":")[1] for one in (first, second)}
                self.assertEqual(len(ports - {"4443", "10000", "4445"}), 2)
        self.assertEqual(list(self.tmp.iterdir()), [self.tmp / "strata-data"])

    def test_it_outlives_the_thread_that_started_it_in_a_folder_with_a_long_name(self):
        (self.tmp / ("long" * 30)).mkdir()
        tempfile.tempdir = str(self.tmp / ("long" * 30))
        with concurrent.futures.ThreadPoolExecutor() as thread:
            strata = thread.submit(self.enterContext, Emulator()).result()
        self.assertRaises(TimeoutError, strata.requests.wait, timeout=0.5)
        strata.reset()
        strata.__exit__()
        self.assertRaisesRegex(ConnectionError, "not running", strata.reset)

    def test_a_failed_start_says_why_and_leaves_nothing(self):
        with self.assertRaisesRegex(RuntimeError, "--no-such-option"), Emulator("--no-such-option"):
            pass
        self.assertEqual(list(self.tmp.iterdir()), [])

    def test_a_folder_of_the_user_stays_and_cannot_be_reset(self):
        folder = self.tmp / "strata-mine"
        with mock.patch.dict(os.environ, STRATA_TESTING="on"), Server(folder=folder) as server:
            server.run("bucket", "create", "precious")
            self.assertRaisesRegex(RuntimeError, "--testing", server.run, "reset")
        with self.assertRaisesRegex(RuntimeError, "--data"), Emulator("--data", str(folder / "data")):
            pass
        with Server(folder=folder) as server:
            self.assertIn("precious", server.run("bucket", "list"))

    def test_the_users_own_choice_of_listeners_holds(self):
        (self.tmp / "strata.toml").write_text('gcs = "off"\nazure = "off"\ngce = "off"\n')
        for arguments in (["--gcs", "off"], ["--config", self.tmp / "strata.toml"]):
            with Server(*arguments) as server:
                self.assertNotIn("gcs", server.listeners)


class PortAndKeys(unittest.TestCase):
    def test_a_suite_chooses_them(self):
        with Emulator("--temporary", "--like", "localstack", "--s3", "127.0.0.1:0") as first, first.exported():
            first.s3(aws_access_key_id="foo", aws_secret_access_key="bar").list_buckets()
            self.assertEqual(list(first.azure().list_containers()), [])
            self.assertTrue(os.path.isfile(os.environ["AWS_CONFIG_FILE"]))
            earlier = boto3.client("s3")
        with Emulator("--temporary", "--like", "localstack") as same_keys, same_keys.exported():
            earlier.list_buckets()
        with Emulator(port=int(first.endpoint.rpartition(":")[2]), access_key="foo", secret_key="bar") as second:
            self.assertEqual(second.endpoint, first.endpoint)
            second.s3(aws_access_key_id="foo", aws_secret_access_key="bar").list_buckets()
            self.assertRaisesRegex(ClientError, "Signature", second.s3(aws_secret_access_key="baz").list_buckets)
        self.assertRaisesRegex(ValueError, "--s3", Server, "--s3=127.0.0.1:0", port=0)


class Fixtures(unittest.TestCase):
    def test_in_a_users_tests(self):
        results = run_pytest({"test_user.py": FIXTURES}, AWS_PROFILE="production")
        self.assertEqual(list(results.values()), ["passed"] * 8, results)

    def test_the_plugin_loads_with_the_names_that_pytest_6_has(self):
        program = ("import pytest; del pytest.Config, pytest.Parser, pytest.PytestPluginManager\n"
                   "import strata_storage.fixtures, strata_storage.moto_option")
        subprocess.run([sys.executable, "-c", program], env=user_environment(), check=True)

    def test_the_first_example_of_the_readme(self):
        example = blocks_of("deploy/python/README.md", "python")[0]
        self.assertEqual(run_pytest({"test_readme.py": example}), {"test_upload_is_retried": "passed"})


if __name__ == "__main__":
    unittest.main(verbosity=2)
