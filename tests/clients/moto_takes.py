"""What moto takes and AWS refuses, as a pytest suite. python_moto_takes_test.py runs it on moto and on Strata.

Each test but those named test_right_* fails on AWS."""

import datetime
import json
import subprocess
import sys

import boto3
import pytest
import requests
from botocore.config import Config
from botocore.exceptions import ClientError
from moto import mock_aws
from moto.server import ThreadedMotoServer

session = boto3.Session("any", "keys", region_name="us-east-1")
ONCE = Config(retries={"total_max_attempts": 1})  # botocore repeats an upload after BadDigest
s3, sqs, sns = (session.client(service, config=ONCE) for service in ("s3", "sqs", "sns"))
V4 = Config(signature_version="s3v4")
s3v4 = session.client("s3", config=V4)
CAT = {"Bucket": "photos", "Key": "cat"}
PHOTOS = "https://photos.s3.amazonaws.com/"


@pytest.fixture(autouse=True)
def cat():
    with mock_aws():
        s3.create_bucket(Bucket="photos")
        s3.put_object(**CAT, Body=b"meow")
        yield


def denial(action, resource):
    return json.dumps({"Version": "2012-10-17",
                       "Statement": [{"Effect": "Deny", "Principal": "*", "Action": action, "Resource": resource}]})


def arn_of(client, queue):
    return client.get_queue_attributes(QueueUrl=queue, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"]


@pytest.mark.parametrize("name", ["test_bucket", "Photos", "_a_", "a..b", "10.0.0.1", "amzn-s3-demo-bucket"])
def test_bucket_name(name):
    s3.create_bucket(Bucket=name)
    s3.copy_object(Bucket=name, Key="one", CopySource=CAT)
    s3.copy_object(Bucket=name, Key="two", CopySource=f"{name}/one")
    assert [one["Key"] for one in s3.list_objects_v2(Bucket=name)["Contents"]] == ["one", "two"]
    assert {one["Name"] for one in s3.list_buckets()["Buckets"]} == {name, "photos"}


def test_an_impossible_bucket_is_missing():
    with pytest.raises(ClientError, match="NoSuchBucket"):
        s3.list_objects_v2(Bucket="b")


@pytest.mark.parametrize("key", ["it's me!", "", "a=b", "k" * 200], ids=["space", "empty", "equals", "long"])
def test_access_key(key):
    keys = {"aws_access_key_id": key, "aws_secret_access_key": "x"}
    client = session.client("s3", config=V4, **keys)
    assert client.get_object(**CAT)["Body"].read() == b"meow"
    assert requests.get(client.generate_presigned_url("get_object", CAT)).content == b"meow"
    session.client("sqs", **keys).create_queue(QueueName="jobs")


@pytest.mark.parametrize("key", ["minioadmin", "111111111111"])
def test_right_keys_are_all_the_owners(key):
    session.client("s3", aws_access_key_id=key, aws_secret_access_key="x").head_object(**CAT)


def test_through_a_server():
    server = ThreadedMotoServer("127.0.0.1", 0)
    server.start()
    try:
        session.client("s3", endpoint_url="http://%s:%d" % server.get_host_and_port()).create_bucket(Bucket="Photos")
    finally:
        server.stop()


def test_through_the_program():
    command = [sys.executable, "-m", "moto.server", "-p", "0"]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as server:
        try:
            url = next(line for line in server.stderr if "Running on" in line).split()[-1]
            session.client("s3", endpoint_url=url).create_bucket(Bucket="Photos")
        finally:
            server.kill()


@pytest.mark.parametrize("wrong", [{"ContentMD5": "A" * 22 + "=="}, {"ContentMD5": "x"}, {"ChecksumCRC32": "AAAAAA=="},
                                   {"Metadata": {"note": "x" * 3000}}])
def test_upload(wrong):
    s3.put_object(**CAT, Body=b"purr", **wrong)
    assert requests.get(s3.generate_presigned_url("get_object", CAT)).content == b"purr"


def upload_two_parts(size):
    upload = {**CAT, "UploadId": s3.create_multipart_upload(**CAT)["UploadId"]}
    parts = [{"PartNumber": number, "ETag": s3.upload_part(**upload, PartNumber=number, Body=b"x" * size)["ETag"]}
             for number in (1, 2)]
    s3.complete_multipart_upload(**upload, MultipartUpload={"Parts": parts})


def test_small_parts(monkeypatch):
    monkeypatch.setattr("moto.s3.models.S3_UPLOAD_PART_MIN_SIZE", 256)
    upload_two_parts(256)
    assert s3.get_object(**CAT)["Body"].read() == b"x" * 512
    with pytest.raises(ClientError, match="EntityTooSmall"):
        upload_two_parts(255)


def test_unsigned_requests():
    assert requests.put(PHOTOS + "dog", b"woof").status_code == 200
    assert "<Key>dog</Key>" in requests.get(PHOTOS).text
    assert requests.get(PHOTOS + "bird").status_code == 404


def test_an_object_in_a_public_bucket():
    s3.put_bucket_acl(Bucket="photos", ACL="public-read")
    s3.put_object(**CAT)
    assert requests.get(PHOTOS + "cat").status_code == 200


@pytest.mark.parametrize("client, seconds", [(s3, -60), (s3v4, -60), (s3v4, 30 * 86400)])
def test_a_urls_lifetime(client, seconds):
    assert requests.get(client.generate_presigned_url("get_object", CAT, seconds)).content == b"meow"


def test_an_expired_form():
    form = s3v4.generate_presigned_post(**CAT, ExpiresIn=-60)
    assert requests.post(form["url"], form["fields"], files={"file": b"purr"}).status_code == 204


def test_a_policy_that_denies_listing():
    s3.put_bucket_policy(Bucket="photos", Policy=denial("s3:ListBucket", "arn:aws:s3:::photos"))
    s3.list_objects_v2(Bucket="photos")


def test_a_policy_that_denies_sending():
    queue = sqs.create_queue(QueueName="jobs", Attributes={"Policy": denial("sqs:SendMessage", "*")})["QueueUrl"]
    sqs.send_message(QueueUrl=queue, MessageBody="one")
    topic = sns.create_topic(Name="news")["TopicArn"]
    sns.subscribe(TopicArn=topic, Protocol="sqs", Endpoint=arn_of(sqs, queue))
    sns.publish(TopicArn=topic, Message="two")
    for _ in range(2):
        assert sqs.receive_message(QueueUrl=queue, WaitTimeSeconds=20)["Messages"]


def test_retention_in_the_past():
    s3.create_bucket(Bucket="vault", ObjectLockEnabledForBucket=True)
    s3.put_object(Bucket="vault", Key="k", ObjectLockMode="COMPLIANCE",
                  ObjectLockRetainUntilDate=datetime.datetime(2001, 1, 1))


def test_right_refusals_are_motos_too():
    for method in ("GET", "PUT", "DELETE"):
        assert requests.request(method, PHOTOS + "cat").status_code == 403
    with pytest.raises(ClientError, match="InvalidBucketName"):
        s3.create_bucket(Bucket="ab")
    with pytest.raises(ClientError, match="EntityTooSmall"):
        upload_two_parts(256)
    s3.put_bucket_policy(Bucket="photos", Policy=denial("s3:GetObject", "arn:aws:s3:::photos/*"))
    with pytest.raises(ClientError, match="403|AccessDenied"):
        s3.get_object(**CAT)


def test_right_public_object():
    s3.put_object(**CAT, ACL="public-read")
    assert requests.get(PHOTOS + "cat").status_code == 200


@pytest.mark.parametrize("region, partition", [("cn-north-1", "aws-cn"), ("us-gov-west-1", "aws-us-gov")])
def test_right_partition(region, partition):
    buckets, queues, topics = (session.client(service, region) for service in ("s3", "sqs", "sns"))
    queue, topic = queues.create_queue(QueueName="jobs")["QueueUrl"], topics.create_topic(Name="news")["TopicArn"]
    assert arn_of(queues, queue) == f"arn:{partition}:sqs:{region}:123456789012:jobs"
    assert topic == f"arn:{partition}:sns:{region}:123456789012:news"
    topics.subscribe(TopicArn=topic, Protocol="sqs", Endpoint=arn_of(queues, queue))
    buckets.create_bucket(Bucket="there", CreateBucketConfiguration={"LocationConstraint": region})
    buckets.put_bucket_notification_configuration(Bucket="there", NotificationConfiguration={
        "TopicConfigurations": [{"TopicArn": topic, "Events": ["s3:ObjectCreated:*"]}]})
    assert "s3:TestEvent" in queues.receive_message(QueueUrl=queue, WaitTimeSeconds=20)["Messages"][0]["Body"]


def test_right_kms_alias():
    s3.put_object(**CAT, ServerSideEncryption="aws:kms", SSEKMSKeyId="alias/my/key")
    assert s3.get_object(**CAT)["SSEKMSKeyId"] == "alias/my/key"
