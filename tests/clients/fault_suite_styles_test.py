"""pytest --strata-fault-test finds one bug through each way of writing a test."""

import unittest

from fault_suite_rig import SuiteCase
from python_package import ROOT

MOTO = ROOT / "build/moto"
# If an earlier run's object stayed, it would hide the bug.
HELPERS = """
from moto import mock_aws
from moto.server import ThreadedMotoServer

def client(**options):
    s3 = boto3.client("s3", aws_access_key_id="test", aws_secret_access_key="test", **options)
    s3.create_bucket(Bucket="shop")
    return s3

def check(s3):
    shop.save(s3, "b")
    s3.head_object(Bucket="shop", Key="b")
"""
NARROW = """
@mock_aws
def test_decorated():
    check(client())

def test_never_stopped_after_a_failure():
    mock = mock_aws()
    mock.start()
    check(client())
    mock.stop()

@mock_aws
class Case(unittest.TestCase):
    def setUp(self):
        self.s3 = client()

    def test_method(self):
        with self.subTest():
            check(self.s3)

class Async(unittest.IsolatedAsyncioTestCase):
    @mock_aws
    async def test_in_a_thread(self):
        await asyncio.to_thread(check, client())

def test_own_server(strata_temporary):
    s3 = strata_temporary.s3()
    s3.create_bucket(Bucket="shop")
    check(s3)
"""
WIDE = """
@pytest.fixture(scope="{}")
def wide():
    with mock_aws():
        yield client()

def test_it(wide):
    check(wide)
"""
SERVER = """
@pytest.fixture(scope="module")
def url():
    server = ThreadedMotoServer("127.0.0.1", 0)
    server.start()
    yield "http://%s:%d" % server.get_host_and_port()
    server.stop()

def test_it(url):
    check(client(endpoint_url=url))
"""
IN_BODY = """
def test_lists(s3):
    assert s3.list_objects_v2(Bucket="shop")["KeyCount"] == 1

def test_swallows(s3):
    try:
        s3.put_object(Bucket="shop", Key="b")
    except Exception:
        pass
    assert s3.list_objects_v2(Bucket="shop")["KeyCount"] == 2
"""


class Styles(SuiteCase):
    def test_logic_in_the_tests_body(self):
        self.write("test_it.py", IN_BODY + """
def read(s3, key):
    return s3.get_object(Bucket="shop", Key=key)["Body"].read()

def test_with_a_helper(s3):
    for entry in s3.list_objects_v2(Bucket="shop").get("Contents", []):
        s3.put_object(Bucket="shop", Key=entry["Key"], Body="2")
    assert read(s3, "a") == b"2"

def test_sound(s3):
    try:
        s3.get_object(Bucket="shop", Key="b")
    except shop.ClientError as error:
        code = error.response["Error"]["Code"]
    assert code == "NoSuchKey"
""")
        self.assertEqual(self.explore("--strata-fault=empty-page,denied", status=1), {
            "paging ListObjectsV2 test_it.test_lists": 1, "error * test_it.test_swallows": 1,
            "paging ListObjectsV2 test_it.test_with_a_helper": 1}, self.output)
        self.assertIn("faults in 4 tests", self.output)

    def test_beside_a_project_a_tests_plain_request_is_only_a_remark(self):
        self.write("test_it.py", IN_BODY + "def test_project(s3): shop.get(s3, 'a')")
        self.assertEqual(self.explore("--strata-fault=empty-page,denied", status=1),
                         {"error * test_it.test_swallows": 1}, self.output)
        self.assertRegex(self.output, "1 remark .*\n  paging ListObjectsV2 test_it.test_lists")

    def test_a_function_that_swallows_an_installed_packages_error(self):
        packages = self.folder / "site-packages"
        packages.mkdir()
        (self.folder / "shop.py").rename(packages / "shop.py")
        self.write("test_it.py", """
def save(s3):
    try:
        shop.put(s3, "b")
    except Exception:
        pass

def test_it(s3):
    save(s3)
    assert s3.list_objects_v2(Bucket="shop")["KeyCount"] == 2
""")
        self.assertEqual(self.explore("--strata-fault=denied", status=1, packages=[packages]),
                         {"error * test_it.save": 1}, self.output)

    def test_what_aws_would_refuse_in_a_rerun_belongs_to_its_test(self):
        self.write("test_it.py", HELPERS + "@mock_aws\ndef test_it(): client().create_bucket(Bucket='Bad_Name')")
        self.explore("--strata-fault=denied", status=0)
        self.assertRegex(self.output, "Bad_Name.*\n  test_it.py::test_it\n[^ ]")

    def test_mocks_servers_and_scopes(self):
        for number, tests in enumerate((NARROW, WIDE.format("module"), SERVER, WIDE.format("session"))):
            self.write(f"test_{number}.py", HELPERS + tests)
        self.assertEqual(self.explore("--strata-fault=outage", status=1), {"error * shop.save": 8}, self.output)

    def test_workers_give_one_list(self):
        self.write("test_it.py", HELPERS + NARROW)
        found = self.explore("--strata-fault=outage", "-p", "xdist", "-n2", status=1, packages=[MOTO])
        self.assertEqual(found, {"error * shop.save": 5}, self.output)

    def test_a_task_belongs_to_the_code_that_made_it(self):
        self.write("test_it.py", """
import aiobotocore.session

async def save_all(s3):
    await asyncio.gather(s3.put_object(Bucket="shop", Key="a"), return_exceptions=True)

@pytest.mark.usefixtures("strata")
class Case(unittest.IsolatedAsyncioTestCase):
    async def test_it(self):
        async with aiobotocore.session.get_session().create_client("s3") as s3:
            await asyncio.gather(s3.create_bucket(Bucket="shop"))
            await save_all(s3)
            await s3.head_object(Bucket="shop", Key="a")
""")
        found = self.explore("--strata-fault=outage", status=1, packages=[ROOT / "build/aiobotocore"])
        self.assertEqual(found, {"error PutObject test_it.save_all": 1}, self.output)
        self.assertIn("from 1 fault in", self.output)

    def test_a_marked_test_of_a_moto_suite(self):
        self.write("test_it.py", """
from moto import mock_aws

@mock_aws
def test_plain():
    boto3.client("s3").create_bucket(Bucket="shop")
    shop.put(boto3.client("s3"), "a")

@pytest.mark.strata_fault_test
@mock_aws
def test_marked():
    boto3.client("s3").create_bucket(Bucket="test_bucket")
""")
        self.explore("--strata-fault=denied", status=0)
        self.assertIn("2 passed", self.output)

    def test_code_in_the_tests_file_in_a_subprocess_and_on_another_cloud(self):
        self.write("test_it.py", """
import subprocess

def first_page(container):
    return list(next(container.list_blobs().by_page()))

def test_azure(strata):
    container = strata.azure().create_container("shop")
    container.upload_blob("a", b"1")
    assert first_page(container)

def test_curl(s3):
    url = s3.generate_presigned_url("list_objects_v2", {"Bucket": "shop"})
    assert b"<Key>" in subprocess.check_output(["curl", "-s", url])
""")
        self.assertEqual(self.explore("--strata-fault=empty-page", status=1), {
            "paging ListBlobs test_it.first_page": 1, "paging ListObjectsV2 test_it.py::test_curl": 1}, self.output)


if __name__ == "__main__":
    unittest.main(verbosity=2)
