"""pytest --strata-fault-test: what is a finding, and the file of accepted ones."""

import re
import shlex
import unittest
from xml.etree import ElementTree

from fault_suite_rig import SHOP, SuiteCase

SAVE = """
def test_save(s3):
    key = str(uuid.uuid4())
    shop.save(s3, key)
    s3.head_object(Bucket="shop", Key=key)
"""
NAMES = """
def test_names(s3):
    assert shop.names(s3) == ["a"]
"""


def failures_in(junit_file):
    return [case.get("name") for case in ElementTree.parse(junit_file).findall(".//testcase[failure]")]


class Findings(SuiteCase):
    def test_each_bug_is_one_finding_and_its_command_replays_it(self):
        self.write("test_it.py", SAVE + NAMES + NAMES.replace("test_names", "test_again") + """
def test_exists(s3):
    assert shop.exists(s3, "a")

def test_credit(s3):
    shop.credit(s3, "a")
    assert s3.get_object(Bucket="shop", Key="a")["Body"].read() == b"2"
""")
        self.assertEqual(self.explore(status=1), {
            "lost-answer PutObject shop.credit": 1, "error * shop.exists": 1, "paging ListObjectsV2 shop.names": 2,
            "error * shop.save": 1}, self.output)
        self.assertIn(" 5 passed ", self.output)
        command = re.findall(r"(?m)^  pytest (.*)", self.output)[-1]
        self.assertEqual(self.explore(*shlex.split(command), status=1), {"error * shop.save": 1})
        self.assertIn("from 1 fault in 1 test", self.output)

    def test_ordinary_tests_of_sound_code_make_no_noise(self):
        self.write("test_it.py", """
def count(s3):
    return s3.list_objects_v2(Bucket="shop")["KeyCount"]

def test_own_requests(s3):
    s3.put_object(Bucket="shop", Key="b", IfNoneMatch="*")
    s3.upload_file(__file__, "shop", "c")
    shop.put(s3, "d")
    assert count(s3) == 4

def test_raises(s3):
    with pytest.raises(shop.ClientError) as raised:
        shop.get(s3, "b")
    assert raised.value.response["Error"]["Code"] == "NoSuchKey"

def test_excepts(s3):
    try:
        shop.get(s3, "b")
    except shop.ClientError as error:
        message = str(error)
    assert "NoSuchKey" in message

def test_result(s3):
    assert shop.try_put(s3, "b")

def test_status(s3):
    assert shop.handle(s3, "a")["status"] == 200

def test_counts(strata, s3):
    shop.get(s3, "a")
    assert strata.requests.count(operation="GetObject") == 1
""")
        self.assertEqual(self.explore(status=0), {})
        self.assertRegex(self.output, r"faults in 6 tests")

    def test_what_any_retry_may_do_is_no_finding(self):
        self.write("test_it.py", """
def store(s3, *bodies):
    for body in bodies:
        s3.put_object(Bucket="shop", Key="a", Body=body)

def send(sqs, url):
    sqs.send_message(QueueUrl=url, MessageBody="1")

def test_ordered_by_the_test(s3):
    store(s3, "old")
    store(s3, "new")
    assert s3.get_object(Bucket="shop", Key="a")["Body"].read() == b"new"

def test_ordered_by_the_code(s3):
    store(s3, "old", "new")
    assert s3.get_object(Bucket="shop", Key="a")["Body"].read() == b"new"

def test_sends(strata):
    sqs = strata.aws("sqs")
    url = sqs.create_queue(QueueName="jobs")["QueueUrl"]
    send(sqs, url)
    assert len(sqs.receive_message(QueueUrl=url, MaxNumberOfMessages=9)["Messages"]) == 1
""")
        self.assertEqual(self.explore("--strata-fault=late-write,lost-answer", status=1),
                         {"late-write PutObject test_it.store": 1}, self.output)
        self.assertIn("::test_ordered_by_the_code --strata", self.output)

    def test_a_bug_that_needs_two_faults_is_found_and_replayed(self):
        self.write("test_it.py", """
def read(s3):
    for _ in range(2):
        body = s3.get_object(Bucket="shop", Key="b")["Body"]
        try:
            return body.read()
        except Exception:
            pass

def test_it(s3):
    s3.put_object(Bucket="shop", Key="b", Body="1234")
    assert read(s3) == b"1234"
""")
        self.assertEqual(self.explore(status=1), {"cut GetObject test_it.read": 1}, self.output)
        command, = re.findall(r"(?m)^  pytest (.*)", self.output)
        self.assertEqual(self.explore(*shlex.split(command), status=1), {"cut GetObject test_it.read": 1}, self.output)

    def test_the_rest_is_named_and_keeps_its_outcome(self):
        self.write("test_it.py", """
runs = []
def test_once(s3):
    runs.append(shop.names(s3))
    assert len(runs) == 1

def test_follows():
    assert len(runs) == 1

def test_twice(s3, runs=[]):
    runs.append(shop.names(s3))
    assert len(runs) <= 2

def test_fails(s3):
    assert not shop.names(s3)

@pytest.mark.skip
def test_skipped(s3):
    pass

@pytest.fixture
def url(strata):
    return strata.aws("sqs").create_queue(QueueName="jobs")["QueueUrl"]

def test_own(strata, url):
    assert not strata.aws("sqs").receive_message(QueueUrl=url).get("Messages")

@pytest.mark.strata_fault_test(runs=1)
def test_marked():
    assert "STORAGE_EMULATOR_HOST" in os.environ  # the fixture strata, and not mock_aws
    boto3.client("s3").create_bucket(Bucket="shop")
""")
        self.assertEqual(self.explore(status=1), {})
        for text in ("1 failed, 5 passed, 1 skipped", "alone\n.*test_once\n.*test_twice", "a fault\n.*test_fails",
                     "skipped\n.*test_skipped", "and checks send.*\n.*test_own", "their own\n.*test_marked"):
            self.assertRegex(self.output, text)

    def test_a_run_that_tries_nothing_fails(self):
        self.write("test_it.py", "def test_it(): pass")
        self.explore("--junitxml=report.xml", status=1)
        self.assertEqual(failures_in(self.folder / "report.xml"), ["exploration"])
        self.assertIn("no test sent a request", self.output)


class Accepted(SuiteCase):
    def test_only_new_findings_fail_and_only_tried_entries_are_stale(self):
        file = self.folder / "strata-faults.txt"
        self.write("test_it.py", SAVE)
        self.explore("--strata-fault-accept", status=0)
        entry = "error * shop.save  test_it.py::test_save\n"
        self.assertEqual(file.read_text().partition("\n\n")[2], entry)
        untried = "# Our reason.\ncut GetObject shop.other  test_other.py::test_it\n"
        file.write_text(entry + untried)

        self.write("shop.py", "\n\n" + SHOP)
        self.write("test_it.py", NAMES + SAVE.replace("test_save", "test_renamed"))
        self.assertEqual(self.explore("--junitxml=report.xml", status=1), {"paging ListObjectsV2 shop.names": 1})
        self.assertEqual(failures_in(self.folder / "report.xml"), ["paging ListObjectsV2 shop.names"])
        self.assertNotIn("No longer found", self.output)

        self.write("shop.py", SHOP.replace("pass  # save's bug", "raise"))
        self.write("test_it.py", SAVE)
        self.explore("--strata-fault-accept", status=0)
        self.assertEqual(re.findall("No longer found.*: (.*)", self.output), ["error * shop.save"])
        self.assertEqual(file.read_text().partition("\n\n")[2], untried)

    def test_bad_input_is_refused_before_any_test(self):
        self.explore("--strata-fault-time=soon", status=4)
        self.write("strata-faults.txt", "\n<<<<<<< HEAD\n")
        self.explore(status=4)
        self.assertIn("strata-faults.txt:2: expected", self.output)


if __name__ == "__main__":
    unittest.main(verbosity=2)
