"""Where a suite notices that Strata is not moto: the list in docs/reference/moto.md, as a pytest suite.
python_moto_option_test.py runs it on both."""

import os

import boto3
import pytest
from botocore.exceptions import ClientError
from moto import mock_aws

session = boto3.Session("any", "keys", region_name="us-east-1")
s3, sqs, sns = map(session.client, ("s3", "sqs", "sns"))
CAT = {"Bucket": "photos", "Key": "cat"}
FUNCTION = "arn:aws:lambda:us-east-1:123456789012:function:resize"
pytestmark = pytest.mark.strata_backend("strata")


@pytest.fixture(autouse=True)
def cat():
    with mock_aws():
        s3.create_bucket(Bucket="photos")
        s3.put_object(**CAT, Body=b"meow")
        yield


def expected(**by_server):
    return by_server[os.environ["ANSWERS"]]


def error_of(call, **parameters):
    try:
        call(**parameters)
    except ClientError as error:
        return error.response["Error"]["Code"]
    return None


def test_a_quiet_delete():
    answer = s3.delete_objects(Bucket="photos", Delete={"Objects": [{"Key": "cat"}], "Quiet": True})
    assert ("Deleted" in answer) == expected(moto=True, strata=False)


def test_the_checksum_type_in_a_listing():
    assert ("ChecksumType" in s3.list_objects_v2(Bucket="photos")["Contents"][0]) == expected(moto=False, strata=True)


def test_a_head_in_a_missing_bucket():
    assert error_of(s3.head_object, Bucket="missing", Key="cat") == expected(moto="NoSuchBucket", strata="404")


def test_an_http_subscription(closed_port):
    topic = sns.create_topic(Name="news")["TopicArn"]
    arn = sns.subscribe(TopicArn=topic, Protocol="http", Endpoint=f"http://127.0.0.1:{closed_port}/")["SubscriptionArn"]
    assert arn.startswith(expected(moto=topic, strata="pending confirmation"))


def test_mobile_push():
    assert error_of(sns.list_platform_applications) == expected(moto=None, strata="InvalidAction")


@pytest.mark.parametrize("protocol, endpoint", [("email", "a@example.com"), ("sms", "+15555550100"),
                                                ("lambda", FUNCTION)])
def test_other_subscribers(protocol, endpoint):
    topic = sns.create_topic(Name="news")["TopicArn"]
    error = error_of(sns.subscribe, TopicArn=topic, Protocol=protocol, Endpoint=endpoint)
    assert error == expected(moto=None, strata="InvalidParameter")


@pytest.mark.parametrize("rules", [
    {"EventBridgeConfiguration": {}},
    {"LambdaFunctionConfigurations": [{"LambdaFunctionArn": FUNCTION, "Events": ["s3:ObjectCreated:*"]}]}])
def test_other_targets_of_events(rules):
    error = error_of(s3.put_bucket_notification_configuration, Bucket="photos", NotificationConfiguration=rules)
    assert error == expected(moto=None, strata="NotImplemented")


def test_the_owners_name():
    assert s3.list_buckets()["Owner"]["DisplayName"] == expected(moto="webfile", strata="root")


def test_fifo_queues(monkeypatch):
    fifo = {"QueueName": "jobs.fifo", "Attributes": {"FifoQueue": "true"}}
    assert bool(error_of(sqs.create_queue, **fifo)) == expected(moto=False, strata=True)
    monkeypatch.setenv("MOTO_STRATA_SERVICES", "s3")
    assert error_of(sqs.create_queue, **fifo) is None
