"""pytest --strata-moto takes what moto takes and lists it. moto itself is the control."""

import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

from python_package import PACKAGE, ROOT, strata_storage, user_environment

HERE = pathlib.Path(__file__).resolve().parent
TAKES = (HERE / "moto_takes.py").read_text()
ONLY_STRATA = ("--strata-moto", "--strata-moto-fallback=none")
BOTH_MOCKS = """
import os, subprocess
import boto3, moto, pytest, strata_storage.moto

s3 = boto3.Session("any", "keys").client("s3", "us-east-1")

@moto.mock_aws
def test_native_child():
    url = os.environ["AWS_ENDPOINT_URL"] + "/By_Curl"
    subprocess.run(["curl", "-fX", "PUT", url, "-H", "x-amz-date: 20200101T000000Z",
                    "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-H", "Authorization: AWS4-HMAC-SHA256 Credential="
                    "a/b/20200101/us-east-1/s3/aws4_request, SignedHeaders=host, Signature=" + "0" * 64], check=True)
    s3.head_bucket(Bucket="By_Curl")

@strata_storage.moto.mock_aws
def test_imported(monkeypatch):
    for name in ("a_b", "Abc"):
        with pytest.raises(Exception, match="InvalidBucketName.*MOTO_STRATA_LENIENT=1"):
            s3.create_bucket(Bucket=name)
    monkeypatch.setenv("MOTO_STRATA_LENIENT", "1")
    s3.create_bucket(Bucket="a_b")
"""


class Run:
    def __init__(self, suite, *options):
        with tempfile.TemporaryDirectory() as folder:
            pathlib.Path(folder, "test_it.py").write_text(suite)
            environment = user_environment(PYTHONPATH=os.pathsep.join(map(str, [PACKAGE, HERE, ROOT / "build/moto"])),
                                           PYTEST_DISABLE_PLUGIN_AUTOLOAD="1", no_proxy="127.0.0.1")
            self.output = subprocess.run(
                [sys.executable, "-m", "pytest", "-p", "mock_cloud", "-p", "strata_storage.fixtures", "-v", "-rfEp",
                 "--tb=line", *options], cwd=folder, env=environment, stdout=subprocess.PIPE, text=True, timeout=300,
                check=False).stdout
        self.passed, self.failed, self.listed = (set(re.findall(rf"(?m)^{start} test_it.py::(\S+)", self.output))
                                                 for start in ("PASSED", "(?:FAILED|ERROR)", " "))
        self.wrong_on_aws = {name for name in self.passed | self.failed if not name.startswith("test_right_")}
        assert self.passed, self.output


class Takes(unittest.TestCase):
    def test_moto_takes_it(self):
        run = Run(TAKES, "-k", "not program")
        self.assertEqual(run.failed | run.listed, set(), run.output)

    def test_the_option_takes_it_and_lists_the_tests_of_all_workers(self):
        run = Run(TAKES, *ONLY_STRATA, "-p", "xdist.plugin", "-n", "2")
        self.assertEqual(run.failed, set(), run.output)
        self.assertEqual(run.listed, run.wrong_on_aws)
        self.assertNotIn("k" * 5, run.output)

    def test_a_strict_run_refuses_it(self):
        run = Run(TAKES, "--strata-moto", "--strata-moto-strict", "-k", "not right_keys")
        self.assertEqual(run.failed, run.wrong_on_aws, run.output)
        self.assertNotIn("would fail on AWS", run.output)

    def test_children_are_covered_and_the_imported_mock_is_not(self):
        run = Run(BOTH_MOCKS, *ONLY_STRATA)
        self.assertEqual(run.failed, set(), run.output)
        self.assertIn("these 3 things would fail on AWS", run.output)
        self.assertIn('the malformed access key "a/b"\n  test_it.py::test_native_child\n', run.output)

    def test_other_servers_have_no_such_mode(self):
        for server in (strata_storage.Emulator("--temporary", "--like=localstack"),
                       strata_storage.Emulator("--like=moto", access_key="owner", secret_key="a-real-secret")):
            with server, self.assertRaisesRegex(strata_storage.StrataError, "built-in keys"):
                server._control.call("PUT", "moto", {"lenient": True})


if __name__ == "__main__":
    unittest.main(verbosity=2)
