"""A pytest suite with each kind of need. Tests with "stays" in their name have none. moto_fallback_test.py runs it."""

import asyncio
import contextlib
import subprocess
import sys
import threading

import boto3
import pytest
import requests
from moto import mock_aws
from moto.core import enable_iam_authentication, set_initial_no_auth_action_count
from moto.moto_api import state_manager
from moto.s3.models import S3Backend, s3_backends
from moto.server import ThreadedMotoServer
from moto.sns import sns_backends

session = boto3.Session("any", "keys", region_name="us-east-1")
s3, sqs, sns = map(session.client, ("s3", "sqs", "sns"))
CAT = {"Bucket": "photos", "Key": "cat"}
FIRST, SECOND = "123456789012", "222222222222"


@pytest.fixture(autouse=True)
def cat():
    with mock_aws():
        s3.create_bucket(Bucket="photos")
        s3.put_object(**CAT, Body=b"meow")
        yield


@pytest.fixture
def url():
    server = ThreadedMotoServer(port=0)
    server.start()
    yield "http://%s:%d" % server.get_host_and_port()
    server.stop()


def test_an_export_of_logs():
    logs = session.client("logs")
    logs.create_log_group(logGroupName="app")
    logs.create_export_task(logGroupName="app", fromTime=0, to=1, destination="photos")
    assert s3.list_objects_v2(Bucket="photos")["KeyCount"] > 1


def test_a_link_whose_exception_moto_swallows():
    session.client("cloudtrail").create_trail(Name="trail", S3BucketName="photos")


def test_a_link_through_a_server(url):
    with contextlib.suppress(Exception):
        session.client("cloudtrail", endpoint_url=url).create_trail(Name="trail", S3BucketName="photos")


def test_tags():
    sqs.create_queue(QueueName="jobs", tags={"a": "b"})
    assert session.client("resourcegroupstaggingapi").get_resources()["ResourceTagMappingList"]


def test_metrics():
    assert session.client("cloudwatch").list_metrics(Namespace="AWS/S3")["Metrics"]


def test_a_survey_of_other_things_stays():
    session.client("cloudwatch").list_metrics(Namespace="app")
    session.client("resourcegroupstaggingapi").get_resources()


def test_a_backend():
    assert "photos" in s3_backends[FIRST]["aws"].buckets


def test_a_backend_in_a_thread():
    thread = threading.Thread(target=lambda: list(sns_backends.values()))
    thread.start()
    thread.join()


def test_a_patched_backend(monkeypatch):
    monkeypatch.setattr(S3Backend, "list_buckets", lambda *_, **__: 1 / 0)
    with contextlib.suppress(ZeroDivisionError):
        s3.list_buckets()


def test_a_reset_of_the_backends_stays():
    s3_backends.reset()
    assert not s3.list_buckets()["Buckets"]


def test_iam_checks():
    with enable_iam_authentication(), pytest.raises(Exception):
        s3.put_object(**CAT)


@set_initial_no_auth_action_count(1)
def test_iam_checks_after_some_calls():
    sqs.list_queues()
    pytest.raises(Exception, sqs.list_queues)


def test_iam_checks_of_a_server(url):
    requests.post(url + "/moto-api/reset-auth", b"0")
    try:
        pytest.raises(Exception, session.client("s3", endpoint_url=url).put_object, **CAT, Body=b"x")
    finally:
        requests.post(url + "/moto-api/reset-auth", b"inf")


@pytest.mark.parametrize("account", [FIRST, SECOND], ids=["stays", "second"])
def test_a_role(account):
    keys = session.client("sts").assume_role(RoleArn=f"arn:aws:iam::{account}:role/r", RoleSessionName="me")
    other = session.client("s3", aws_access_key_id=keys["Credentials"]["AccessKeyId"], aws_secret_access_key="any")
    assert bool(other.list_buckets()["Buckets"]) == (account == FIRST)


def test_an_account_in_the_environment(monkeypatch):
    monkeypatch.setenv("MOTO_ACCOUNT_ID", SECOND)
    assert not s3.list_buckets()["Buckets"]


def test_an_account_in_a_header():
    assert "photos" not in requests.get("https://s3.amazonaws.com/", headers={"x-moto-account-id": SECOND}).text


def test_a_setting(monkeypatch):
    monkeypatch.setenv("MOTO_S3_DEFAULT_MAX_KEYS", "5")
    assert s3.list_objects_v2(Bucket="photos")["MaxKeys"] == 5


def test_the_state_manager(request):
    state_manager.set_transition("s3::keyrestore", {"progression": "manual", "times": 3})
    request.addfinalizer(lambda: state_manager.unset_transition("s3::keyrestore"))
    s3.put_object(**CAT, StorageClass="GLACIER")
    s3.restore_object(**CAT, RestoreRequest={"Days": 1})


@pytest.mark.parametrize("call", [
    lambda: sqs.create_queue(QueueName="jobs.fifo", Attributes={"FifoQueue": "true"}),
    lambda: sns.create_topic(Name="news", Attributes={"DeliveryPolicy": "{}"}),
    lambda: sns.publish(PhoneNumber="+15555550100", Message="hello"),
    lambda: sns.list_platform_applications(),
    lambda: s3.put_bucket_notification_configuration(
        Bucket="photos", NotificationConfiguration={"EventBridgeConfiguration": {}})])
def test_a_swallowed_refusal(call):
    with contextlib.suppress(Exception):
        call()


def test_a_plain_error_stays():
    pytest.raises(Exception, sqs.create_queue, QueueName="no name")
    pytest.raises(Exception, s3.get_object, Bucket="photos", Key="dog")


def test_an_ignored_parameter():
    s3.put_bucket_accelerate_configuration(Bucket="photos", AccelerateConfiguration={"Status": "Enabled"})


def test_every_client_follows():
    assert s3_backends[FIRST]

    async def use():
        async with pytest.importorskip("aiobotocore.session").get_session().create_client("s3") as client:
            await client.put_object(**CAT, Body=b"purrr")
            return (await client.head_object(**CAT))["ContentLength"]

    assert asyncio.run(use()) == 5
    assert requests.get(s3.generate_presigned_url("get_object", CAT)).content == b"purrr"
    subprocess.run([sys.executable, "-c", "import boto3; boto3.client('s3').head_bucket(Bucket='photos')"], check=True)
