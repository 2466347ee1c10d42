"""Under --strata-moto, a test that needs moto runs there or fails by name."""

import collections
import importlib
import pathlib
import re
import subprocess
import sys
import tempfile
import textwrap
import tomllib
import unittest
from xml.etree import ElementTree

from python_package import PACKAGE, ROOT, user_environment

HERE = pathlib.Path(__file__).resolve().parent
LIBRARIES = (ROOT / "build/moto", ROOT / "build/aiobotocore")
NEEDS = (HERE / "moto_needs.py").read_text()
PRELUDE = """
import contextlib, os, re, socket, subprocess, unittest
import boto3, mock_cloud, moto, pytest
from strata_storage.moto import NeedsMoto, ThreadedMotoServer, emulator, mock_aws, prepared_state

session = boto3.Session("any", "keys", region_name="us-east-1")
s3, sqs = map(session.client, ("s3", "sqs"))

def need(sqs=sqs):
    sqs.create_queue(QueueName="jobs.fifo", Attributes={"FifoQueue": "true"})

def buckets(s3=s3):
    return {bucket["Name"] for bucket in s3.list_buckets()["Buckets"]}

def on_strata(s3=s3):
    return "strata" in s3.list_buckets()["ResponseMetadata"]["HTTPHeaders"].get("server", "").lower()
"""
# A test's name begins with its expected end: see Result.
SHARED = """
    mock_aws().start()
    s3.create_bucket(Bucket="import")
    starts = []
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]

    @pytest.fixture(scope="session", autouse=True)
    def unrelated():
        starts.append(1)

    @pytest.fixture(scope="session", autouse=True)
    def wide():
        ThreadedMotoServer(port=port).start()  # and never stopped
        s3.create_bucket(Bucket="wide")

    @pytest.fixture(scope="class")
    def fifo():
        need()

    def test_strata_writes():
        s3.create_bucket(Bucket="first")

    def test_need_has_all_data():
        need()
        assert buckets() == {"import", "wide", "first"}
        s3.create_bucket(Bucket="second")

    def test_strata_has_its_data_again():
        assert on_strata() and buckets() == {"import", "wide", "first"}

    def test_failure_without_motos_data():
        assert "second" in buckets()

    class TestFixture:
        @pytest.mark.parametrize("_", [1, 2])
        def test_need_of_a_fixture(self, fifo, _):
            assert sqs.list_queues()["QueueUrls"] and starts == [1]
"""
NEXT_FILE = """
    def test_need_and_data_of_another_file():
        need()
        assert "first" in buckets()
"""
CHOICES = """
    class Leaks(unittest.TestCase):
        def setUp(self):
            self.mock = mock_aws()
            self.mock.start()
            need()

        def tearDown(self):
            self.mock.stop()

        def test_need_in_set_up(self):
            s3.create_bucket(Bucket="left")

    @mock_aws
    class Subtests(unittest.TestCase):
        def test_need_in_a_subtest(self):
            with self.subTest():
                need()

    def test_strata_no_mock_is_left():
        assert os.environ.get("AWS_ACCESS_KEY_ID") != "FOOBARKEY"

    @pytest.fixture
    def late():
        with mock_aws():
            yield
            need()

    def test_need_in_tear_down(late):
        pass

    @pytest.mark.strata_backend("moto")
    @mock_aws
    def test_need_by_hand():
        assert not on_strata()

    @moto.mock_aws
    def test_failure_without_a_need():
        assert not on_strata()

    @moto.mock_aws
    def test_red_on_both():
        assert on_strata() is None

    @pytest.mark.strata_backend("strata")
    @mock_aws
    def test_red_by_hand():
        need()

    @pytest.mark.strata_backend("mars")
    def test_red_marker():
        pass

    @mock_aws
    def test_red_with_a_fault():
        with emulator().fault("error", error="AccessDenied"):
            s3.list_buckets()

    @mock_aws
    def test_red_with_a_fault_after_the_need():
        need()
        emulator().fault("error", error="AccessDenied")
"""
NOT_RESCUED = """
    runs = []

    @mock_aws
    def test_red_name_under_the_imported_mock():
        s3.create_bucket(Bucket="a_b")

    @mock_aws
    def test_red_result_under_the_imported_mock():
        assert not on_strata()

    @moto.mock_aws
    def test_red_only_the_first_time():
        runs.append(buckets())
        assert len(runs) > 1
"""
NAME_AFTER_A_NEED = """
    @%s
    def test_red_name_after_a_need():
        with contextlib.suppress(Exception):
            need()
        s3.create_bucket(Bucket="a_b")
"""
REJECTED = """
    @moto.mock_aws
    def test_failure_for_a_long_key():
        s3.create_bucket(Bucket="photos")
        s3.put_object(Bucket="photos", Key="k" * 1025)

    @moto.mock_aws
    def test_failure_after_an_expected_error():
        pytest.raises(Exception, s3.create_bucket, Bucket="x").match("InvalidBucketName")
        assert not on_strata()
"""
PREPARED = """
    @pytest.fixture(scope="module")
    def loaded():
        with prepared_state(lambda _: s3.create_bucket(Bucket="my_photos")):
            yield

    @moto.mock_aws
    def test_red_with_the_data(loaded):
        assert not buckets()

    @moto.mock_aws
    def test_red_need_in_the_block():
        need()

    @moto.mock_aws
    def test_strata_has_the_data(loaded):
        assert buckets() == {"my_photos"}
"""
PROGRAM = """
    @pytest.fixture(scope="session")
    def url():
        with subprocess.Popen(["moto_server", "-p0"], stderr=subprocess.PIPE, text=True) as process:
            yield next(found[1] for line in process.stderr if (found := re.search(r"Running on (\\S+)", line)))
            process.terminate()

    @pytest.fixture(scope="module")
    def client(url):
        client = session.client("s3", endpoint_url=url)
        assert not buckets(client)
        client.create_bucket(Bucket="wide")
        return client

    def test_need_in_the_program(client):
        with contextlib.suppress(Exception):
            client.put_bucket_notification_configuration(
                Bucket="wide", NotificationConfiguration={"EventBridgeConfiguration": {}})

    def test_strata_again(client):
        assert on_strata(client) and buckets(client) == {"wide"}
"""
SWALLOWED = """
    @mock_aws
    def test_red():
        with contextlib.suppress(Exception):
            need()
"""
WITHOUT_OPTION = """
    from moto.core import enable_iam_authentication

    def test_strata_raises_at_the_call_and_at_the_end():
        with pytest.raises(NeedsMoto, match="cloudtrail uses s3"), mock_aws():
            pytest.raises(NeedsMoto, session.client("cloudtrail").create_trail, Name="trail", S3BucketName="photos")

    def test_strata_refuses_in_a_server():
        server = ThreadedMotoServer(port=0)
        server.start()
        client = session.client("s3", endpoint_url="http://%s:%d" % server.get_host_and_port())
        with enable_iam_authentication(), pytest.raises(Exception, match="IAM checks"):
            client.put_object(Bucket="photos", Key="cat", Body=bytes(1 << 20))
        with moto.mock_aws():  # moto's own is left alone
            boto3.client("s3", "us-east-1").create_bucket(Bucket="motos")
        server.stop()

    @mock_aws
    def test_strata_serves_s3_for_any_one_account(monkeypatch):
        monkeypatch.setenv("MOTO_ACCOUNT_ID", "222222222222")
        assert not buckets()
"""
# end: "strata" or "red", or, for a pass on moto, "need" or "failure".
Result = collections.namedtuple("Result", "name end text")


def result_of(case):
    if (problem := case.find("*[@message]")) is not None:
        return Result(case.get("name"), "red", problem.get("message"))
    for end in ("need", "failure"):
        if (found := case.find(f".//property[@name='strata_moto_{end}']")) is not None:
            return Result(case.get("name"), end, found.get("value"))
    return Result(case.get("name"), "strata", "")


class Fallback(unittest.TestCase):
    maxDiff = None

    def results(self, texts, options, libraries=LIBRARIES):
        with tempfile.TemporaryDirectory() as folder:
            for number, text in enumerate(texts):
                pathlib.Path(folder, f"test_{number}.py").write_text(PRELUDE + textwrap.dedent(text))
            environment = user_environment(PYTHONPATH=":".join(map(str, [PACKAGE, HERE, *libraries])),
                                           PYTEST_DISABLE_PLUGIN_AUTOLOAD="1", no_proxy="127.0.0.1")
            done = subprocess.run(
                [sys.executable, "-m", "pytest", "-p", "strata_storage.fixtures", "--junitxml=results.xml",
                 "--tb=short", *options.split()], cwd=folder, env=environment, capture_output=True, text=True,
                timeout=300, check=False)
            self.output = done.stdout + done.stderr
            self.assertIn(done.returncode, (0, 1), self.output)
            results = list(map(result_of, ElementTree.parse(f"{folder}/results.xml").iter("testcase")))
        self.assertEqual(len(results), len({result.name for result in results}), "each is reported once")
        self.assertEqual(done.returncode, any(result.end == "red" for result in results), self.output)
        return results

    def end_as_named(self, *arguments):
        wrong = [one for one in self.results(*arguments) if one.end != one.name.split("_")[1]]
        self.assertEqual(wrong, [], self.output)

    def test_each_kind_of_need_moves(self):
        results = self.results([NEEDS], "--strata-moto")
        self.assertEqual([one for one in results if one.end != ("strata" if "stays" in one.name else "need")], [],
                         self.output)
        self.assertIn("  moto's logs uses s3\n    test_0.py::test_an_export_of_logs\n", self.output)

    def test_each_kind_of_need_fails_by_name_if_it_cannot_move(self):
        for one in self.results([NEEDS], "--strata-moto --strata-moto-fallback=none"):
            self.assertEqual("NeedsMoto" in one.text, not re.search("stays|ignored|patched", one.name), one)

    def test_shared_data_is_made_again(self):
        self.end_as_named([SHARED, NEXT_FILE], "--strata-moto -x")
        self.assertIn("7 passed", self.output)

    def test_choices_under_xdist(self):
        self.end_as_named([CHOICES], "--strata-moto -p xdist.plugin -n 1")
        self.assertIn("5 tests ran on moto", self.output)
        self.assertIn("assert True is None", self.output, "of two failures, Strata's is shown")

    def test_moto_does_not_mend_what_should_fail(self):
        self.end_as_named([NOT_RESCUED, NAME_AFTER_A_NEED % "mock_aws"], "--strata-moto")

    def test_a_strict_run_keeps_its_failures(self):
        self.end_as_named([REJECTED.replace("test_failure", "test_red"), NAME_AFTER_A_NEED % "moto.mock_aws"],
                          "--strata-moto --strata-moto-strict --strata-moto-fallback=all")

    def test_a_refusal_that_moto_mends_would_fail_on_aws(self):
        self.end_as_named([REJECTED], "--strata-moto")
        self.assertRegex(self.output, r"1 thing would fail on AWS =+\nPutObject, .*KeyTooLong.*\n.*a_long_key\n")

    def test_a_prepared_state_stays_on_strata(self):
        self.end_as_named([PREPARED, SWALLOWED.replace("test_red", "test_need_afterwards")], "--strata-moto")
        self.assertRegex(self.output, "lacks FIFO.*saved states")

    def test_moto_server_follows(self):
        self.end_as_named([PROGRAM], "--strata-moto")

    def test_without_moto(self):
        self.end_as_named([SWALLOWED], "--strata-moto", [])
        self.assertRegex(self.output, "lacks FIFO.*moto 5 is not installed")

    def test_without_the_option(self):
        self.end_as_named([WITHOUT_OPTION], "")

    def test_the_refused_fields_are_those_of_the_tables(self):
        pattern = importlib.import_module("strata_storage.moto.request_needs").REFUSED_FIELD
        for api in ("sqs", "sns"):
            for row in tomllib.loads((ROOT / f"common/gateway/parameter_tables/{api}.toml").read_text())["parameters"]:
                for kind in ("refused", "served"):
                    for name in row.get(kind, ()):
                        self.assertEqual(bool(pattern.fullmatch(re.split("[:.]", name)[-1])), kind == "refused", name)


if __name__ == "__main__":
    unittest.main(verbosity=2)
