"""pytest's marker strata_fault_test, on the program of docs/guides/testing.md and on small tests."""

import unittest

from python_package import blocks_of, run_pytest
from testing_guide_test import code

# No pauses between retries, and the APIs' descriptions are read once.
QUICK_BOTO3 = """
import botocore.endpoint, botocore.session, functools, types
botocore.session.create_loader = functools.cache(botocore.session.create_loader)
botocore.endpoint.time = types.SimpleNamespace(sleep=lambda seconds: None)
"""
HEAD = """
import boto3, pytest, unittest
@pytest.fixture
def s3():
    client = boto3.client("s3")
    client.create_bucket(Bucket="shop")
    client.put_object(Bucket="shop", Key="a", Body="12")
    return client
"""
LOST = "Failed: FAILED: PutObject shop/{} was done, but its response was lost"
OUTAGE = "Failed: FAILED: PutObject shop/{} found the service unavailable at every retry"
EMPTY = "Failed: FAILED: ListObjectsV2 shop{} got an empty page, with a marker for the next"


def results_of(tests, **environment):
    return run_pytest({"conftest.py": QUICK_BOTO3, "test_it.py": HEAD + tests}, **environment)


class Guide(unittest.TestCase):
    def results(self, mends):
        ordinary = code("test_shop.py")[0].replace("def test_", "@pytest.mark.strata_fault_test\ndef test_")
        marked, = (block for block in blocks_of("docs/guides/fault-test.md", "python") if "pytest" in block)
        return run_pytest({"conftest.py": QUICK_BOTO3, "shop.py": "\n".join(code("shop.py") + mends),
                           "test_shop.py": ordinary + marked})

    def test_both_bugs_are_found_in_turn_and_the_mended_program_passes(self):
        mends = code("shop.py, mended")
        for applied, result in (([], LOST.format("accounts/ann (if-match)")), (mends[:1], EMPTY.format("/invoices/")),
                                (mends, "passed")):
            with self.subTest(result):
                self.assertEqual(self.results(applied),
                                 dict.fromkeys(["test_on_a_good_day", "test_payment_and_invoices"], result))


class Marker(unittest.TestCase):
    def test_what_fails(self):
        results = results_of('''
@pytest.mark.strata_fault_test(only="cut")
def test_gives_up(s3):
    assert s3.get_object(Bucket="shop", Key="a")["Body"].read() == b"12"

@pytest.mark.strata_fault_test(only=["cut"], must_succeed=True)
def test_must_succeed(s3):
    s3.get_object(Bucket="shop", Key="a")["Body"].read()

@pytest.mark.strata_fault_test
def test_conflicts_with_itself(s3):
    s3.put_object(Bucket="shop", Key="b", IfNoneMatch="*")

@pytest.mark.strata_fault_test(runs=1)
def test_lists(s3):
    s3.list_objects_v2(Bucket="shop")["Contents"]

@pytest.fixture
def paused_twice(strata, s3):
    with strata.no_faults():
        pass
    s3.put_object(Bucket="shop", Key="c", IfNoneMatch="*")

@pytest.mark.strata_fault_test(runs=2)
def test_lists_without_faults(strata, s3, paused_twice):
    s3.put_object(Bucket="shop", Key="b")
    with strata.no_faults():
        with strata.no_faults():
            pass
        assert s3.list_objects_v2(Bucket="shop")["KeyCount"] == 3

@pytest.fixture
def checked(s3):
    yield
    assert s3.get_object(Bucket="shop", Key="a")["Body"].read() == b"new"

@pytest.mark.strata_fault_test(only="outage")
def test_checked_by_its_fixture(s3, checked):
    s3.put_object(Bucket="shop", Key="a", Body="new")

@pytest.mark.strata_fault_test(only="cut", timeout=2)
def test_hangs(s3):
    try:
        s3.get_object(Bucket="shop", Key="a")["Body"].read()
    except Exception:
        __import__("threading").Event().wait()
''')
        cut = "Failed: FAILED: GetObject shop/a got only half of its body"
        self.assertEqual(results, {
            "test_gives_up": "passed", "test_must_succeed": cut, "test_hangs": cut,
            "test_conflicts_with_itself": LOST.format("b (if-none-match)"),
            "test_lists": EMPTY.format(""), "test_lists_without_faults": "passed",
            "test_checked_by_its_fixture": OUTAGE.format("a")})

    def test_a_check_may_raise_instead_of_asserting(self):
        results = results_of('''
pytestmark = pytest.mark.strata_fault_test(only="outage:PutObject:*")
def save(s3):
    with __import__("contextlib").suppress(Exception):
        s3.put_object(Bucket="shop", Key="b")

def test_by_a_read(s3):
    save(s3)
    s3.get_object(Bucket="shop", Key="b")

def test_by_a_listing(s3):
    save(s3)
    s3.list_objects_v2(Bucket="shop", Prefix="b")["Contents"]

def test_without_faults(strata, s3):
    save(s3)
    with strata.no_faults():
        1 / s3.list_objects_v2(Bucket="shop", Prefix="b")["KeyCount"]

class Case(unittest.TestCase):
    @pytest.fixture(autouse=True)
    def client(self, s3):
        self.s3 = s3

    def test_by_its_tear_down(self):
        save(self.s3)

    def tearDown(self):
        1 / self.s3.list_objects_v2(Bucket="shop", Prefix="b")["KeyCount"]

def test_by_a_finalizer(s3, request):
    request.addfinalizer(lambda: 1 / s3.list_objects_v2(Bucket="shop", Prefix="b")["KeyCount"])
    save(s3)

def test_in_a_subtest(s3, subtests):
    save(s3)
    with subtests.test():
        assert s3.list_objects_v2(Bucket="shop")["KeyCount"] == 2

def test_after_overlapping_pauses(strata, s3):
    first, second = strata.no_faults(), strata.no_faults()
    first.__enter__(), second.__enter__(), first.__exit__(None, None, None), second.__exit__(None, None, None)
    save(s3)
    s3.get_object(Bucket="shop", Key="b")

def test_cleans_up_after_giving_up(s3, request):
    request.addfinalizer(lambda: s3.head_object(Bucket="shop", Key="b"))
    s3.put_object(Bucket="shop", Key="b")

def test_looks_before_it_gives_up(s3):
    try:
        s3.put_object(Bucket="shop", Key="b")
    except Exception:
        s3.head_object(Bucket="shop", Key="b")

@pytest.mark.strata_fault_test(only="cut")
def test_a_later_read_is_no_retry(s3):
    try:
        s3.get_object(Bucket="shop", Key="a")["Body"].read()
    finally:
        s3.get_object(Bucket="shop", Key="a")
''')
        self.assertEqual(results.pop("test_a_later_read_is_no_retry"), "passed")
        self.assertEqual(results.pop("test_looks_before_it_gives_up"), "passed")
        self.assertEqual(results.pop("test_cleans_up_after_giving_up"), "passed")
        self.assertEqual(list(results.values()), [OUTAGE.format("b")] * 7)

    def test_pytests_own_ways_are_kept(self):
        results = results_of('''
from strata_storage.moto import mock_aws
made = []
@pytest.fixture(scope="module")
def wide():
    made.append(1)

@pytest.mark.strata_fault_test(runs=2)
class TestMethods:
    @pytest.mark.parametrize("key", "xy")
    def test_fresh(self, strata, s3, wide, tmp_path, key):
        assert not hasattr(self, "used") and made == [1] and not list(tmp_path.iterdir())
        self.used = (tmp_path / "file").write_text("")
        s3.put_object(Bucket="shop", Key=key)

    def test_fails_by_itself(self, strata, s3):
        assert False, "its own message"

    @pytest.mark.skip(reason="its own reason")
    def test_skipped(self):
        pass

    def test_no_request(self, strata, s3):
        pass

@pytest.mark.strata_fault_test(runs=1)
@mock_aws
class Case(unittest.TestCase):
    def setUp(self):
        self.s3 = boto3.client("s3", region_name="us-east-1")
        self.s3.create_bucket(Bucket="shop")
        self.s3.put_object(Bucket="shop", Key="a", IfNoneMatch="*")

    def test_unittest(self):
        self.assertEqual(self.s3.list_objects_v2(Bucket="shop")["KeyCount"], 1)

@pytest.mark.strata_fault_test(runs=1)
def test_without_mock_aws(s3):
    s3.put_object(Bucket="shop", Key="b")

@pytest.mark.strata_fault_test(job=2)
def test_typo(strata):
    pass
''')
        self.assertRegex(results.pop("test_typo"), "no option 'job'")
        self.assertEqual(results, {
            "test_fresh[x]": "passed", "test_fresh[y]": "passed", "test_skipped": "its own reason",
            "test_fails_by_itself": "AssertionError: its own message", "test_unittest": EMPTY.format(""),
            "test_without_mock_aws": "passed",
            "test_no_request": "Failed: strata_fault_test: the test sent no request to Strata"})

    def test_a_stall_is_not_the_tests_own_time(self):
        results = results_of('''
from botocore.config import Config
@pytest.mark.strata_fault_test(only="stall", timeout=4)
@pytest.mark.parametrize("seconds", [2, 60])
def test_reads(s3, seconds):
    response = boto3.client("s3", config=Config(read_timeout=seconds)).head_object(Bucket="shop", Key="a")
    __import__("threading").Event().wait(2 * response["ResponseMetadata"]["RetryAttempts"])
''')
        self.assertEqual(results, {
            "test_reads[2]": "passed",
            "test_reads[60]": "Failed: FAILED: HeadObject shop/a got no response, on a connection that stayed open"})

    def test_the_option_chooses_one_fault(self):
        test = '''
@pytest.mark.strata_fault_test(must_succeed=True)
def test_it(s3):
    s3.put_object(Bucket="shop", Key="b", IfNoneMatch="*")
'''
        result = results_of(test, PYTEST_ADDOPTS="--strata-fault conflict:PutObject+if:shop/b:1")["test_it"]
        self.assertIn("got 409 ConditionalRequestConflict", result)


if __name__ == "__main__":
    unittest.main(verbosity=2)
