"""A pytest suite that knows only moto. python_moto_option_test.py runs it on moto, and with --strata-moto."""

import concurrent.futures
import os
import re
import subprocess
import sys
import unittest

import boto3
import pytest
import requests
from moto import mock_aws
from moto.core import DEFAULT_ACCOUNT_ID, patch_client
from moto.moto_server import threaded_moto_server
from moto.server import ThreadedMotoServer

session = boto3.Session("any", "keys", region_name="us-east-1")
s3 = session.client("s3")
patch_client(s3)


def buckets(client=s3):
    return [bucket["Name"] for bucket in client.list_buckets()["Buckets"]]


def check_who_answers(client):
    server = client.list_buckets()["ResponseMetadata"]["HTTPHeaders"].get("server", "")
    assert ("strata" in server.lower()) == (os.environ["ANSWERS"] == "strata")


def test_a_fixture_of_conftest(mocked):
    check_who_answers(s3)
    assert os.environ["AWS_ACCESS_KEY_ID"] == "FOOBARKEY"
    assert session.client("sts").get_caller_identity()["Account"] == DEFAULT_ACCOUNT_ID == "123456789012"


@pytest.mark.parametrize("decorator", [mock_aws, mock_aws(), mock_aws(config={"lambda": {"use_docker": False}})])
def test_each_call_begins_empty(decorator):
    @decorator
    def create(name):
        s3.create_bucket(Bucket=name)
        return buckets()

    assert (create("one"), create("two")) == (["one"], ["two"])


def test_only_the_outermost_mock_erases():
    mock = mock_aws()
    mock.start()
    with mock_aws():
        s3.create_bucket(Bucket="inner")
    mock.stop(remove_data=False)
    mock.start(reset=False)
    with concurrent.futures.ThreadPoolExecutor() as thread:
        assert thread.submit(buckets).result() == ["inner"]
    mock.stop()
    with mock:
        s3.create_bucket(Bucket="again")
        requests.post("http://motoapi.amazonaws.com/moto-api/reset").raise_for_status()
        assert buckets() == []


@mock_aws
class TestWithSetUp(unittest.TestCase):
    def setUp(self):
        assert buckets() == []
        s3.create_bucket(Bucket="set-up")

    def test_first(self):
        s3.create_bucket(Bucket="test")

    def tearDown(self):
        assert buckets() == ["set-up", "test"]


@mock_aws
class TestInherited(TestWithSetUp):
    def test_second(self):
        s3.create_bucket(Bucket="test")


@mock_aws
class TestWithoutSetUp:
    @pytest.mark.parametrize("name", ["one", "two"])
    def test_alone(self, name):
        s3.create_bucket(Bucket=name)
        assert buckets() == [name]


@mock_aws
def test_urls_are_those_of_aws():
    s3.create_bucket(Bucket="photos")
    form = s3.generate_presigned_post("photos", "a cat")
    requests.post(form["url"], form["fields"], files={"file": b"meow"}).raise_for_status()
    url = s3.generate_presigned_url("get_object", {"Bucket": "photos", "Key": "a cat"})
    assert url.startswith("https://photos.s3.amazonaws.com/a%20cat?")
    assert requests.get(url).content == b"meow"
    assert requests.get(url.partition("?")[0]).status_code == 403
    assert buckets(session.client("s3", endpoint_url="https://s3.us-east-1.amazonaws.com")) == ["photos"]
    sqs = session.client("sqs", "eu-west-1")
    queue = sqs.create_queue(QueueName="jobs")["QueueUrl"]
    assert queue == "https://sqs.eu-west-1.amazonaws.com/123456789012/jobs"
    sqs.send_message(QueueUrl=queue, MessageBody="job")
    assert sqs.receive_message(QueueUrl=queue)["Messages"][0]["Body"] == "job"
    assert not session.client("sqs").list_queues().get("QueueUrls")


@mock_aws
def test_a_region_needs_its_constraint_and_a_restore_no_time():
    irish = session.client("s3", "eu-west-1")
    with pytest.raises(irish.exceptions.ClientError, match="IllegalLocationConstraint"):
        irish.create_bucket(Bucket="cold")
    irish.create_bucket(Bucket="cold", CreateBucketConfiguration={"LocationConstraint": "eu-west-1"})
    s3.put_object(Bucket="cold", Key="k", Body=b"ice", StorageClass="GLACIER")
    with pytest.raises(s3.exceptions.InvalidObjectState):
        s3.get_object(Bucket="cold", Key="k")
    s3.restore_object(Bucket="cold", Key="k", RestoreRequest={"Days": 1})
    assert s3.get_object(Bucket="cold", Key="k")["Body"].read() == b"ice"


@mock_aws
def test_a_server_has_the_data_of_the_mock():
    assert threaded_moto_server.ThreadedMotoServer is ThreadedMotoServer
    s3.create_bucket(Bucket="shared")
    server = ThreadedMotoServer("127.0.0.1", port=0)
    server.start()
    url = "http://%s:%d" % server.get_host_and_port()
    assert url == f"http://{server._server.host}:{server._server.port}"  # as pytest-servers reads it
    assert server._server.server_port == server._server.port
    client = session.client("s3", endpoint_url=url)
    assert buckets(client) == ["shared"]
    assert session.client("sqs", endpoint_url=url).create_queue(QueueName="q")["QueueUrl"] == url + "/123456789012/q"
    assert requests.get(url).ok and requests.get(url + "/moto-api/").ok
    requests.post(url + "//moto-api/reset").raise_for_status()  # as s3fs writes it
    assert buckets(client) == []
    server.stop()


@pytest.mark.parametrize("program", [["moto_server"], [sys.executable, "-m", "moto.server"]], ids=["script", "module"])
def test_the_program(program):
    with subprocess.Popen([*program, "-H", "127.0.0.1", "-p0"], stderr=subprocess.PIPE, text=True) as process:
        try:
            url = next(found[1] for line in process.stderr if (found := re.search(r"Running on (\S+)", line)))
            check_who_answers(session.client("s3", endpoint_url=url))
        finally:
            process.terminate()
    assert process.returncode == 0
