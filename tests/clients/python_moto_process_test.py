"""mock_aws in a process that fakes its clock, forks, or has patched aiobotocore for moto."""

import asyncio
import concurrent.futures
import contextlib
import datetime
import functools
import importlib
import multiprocessing
import os
import subprocess
import sys
import types
import unittest
from unittest import mock

from python_package import ROOT

sys.path[:0] = [str(ROOT / "build/aiobotocore"), str(ROOT / "build/moto")]
importlib.import_module("mock_cloud")  # keeps the process on loopback
botocore_session, botocore_config, aio_session, freezegun, time_machine, moto = map(importlib.import_module, (
    "botocore.session", "botocore.config", "aiobotocore.session", "freezegun", "time_machine", "strata_storage.moto"))

client = functools.partial(botocore_session.get_session().create_client, region_name="us-east-1",
                           aws_access_key_id="any", aws_secret_access_key="keys")
s3, sqs = client("s3"), client("sqs")
CAT = {"Bucket": "photos", "Key": "cat"}
PAST = datetime.datetime(2020, 1, 1, tzinfo=datetime.timezone.utc)
DAY = datetime.timedelta(days=1)
FORK = multiprocessing.get_context("fork")


def buckets():
    return [bucket["Name"] for bucket in s3.list_buckets()["Buckets"]]


def date_of_put():
    s3.put_object(**CAT)
    return s3.head_object(**CAT)["LastModified"]


def received(queue, **options):
    found = sqs.receive_message(QueueUrl=queue, MaxNumberOfMessages=10, **options)
    return [message["Body"] for message in found.get("Messages", [])]


class Mocked(unittest.TestCase):
    def setUp(self):
        self.enterContext(moto.mock_aws())
        s3.create_bucket(Bucket="photos")


class Freezegun(Mocked):
    @contextlib.contextmanager
    def clock_at(self, time, tick=False):
        """Gives a function that moves the clock."""
        with freezegun.freeze_time(time, tick=tick) as clock:
            yield clock.tick

    def test_dates_follow_and_versions_keep_their_order(self):
        s3.put_bucket_versioning(Bucket="photos", VersioningConfiguration={"Status": "Enabled"})
        today = date_of_put()
        with self.clock_at(PAST) as move:
            date_of_put()
            date_of_put()
            move(-DAY)
            date_of_put()
        versions = s3.list_object_versions(Bucket="photos")["Versions"]
        self.assertEqual([one["LastModified"].replace(microsecond=0) for one in versions],
                         [PAST - DAY, PAST, PAST, today])
        self.assertGreaterEqual(date_of_put(), today)

    def test_a_running_clock(self):
        with self.clock_at(PAST, tick=True) as move:
            move(DAY)
            self.assertEqual(date_of_put().date(), (PAST + DAY).date())
            queue = sqs.create_queue(QueueName="jobs")["QueueUrl"]
            sqs.send_message(QueueUrl=queue, MessageBody="late", DelaySeconds=1)
            self.assertEqual(received(queue, WaitTimeSeconds=20), ["late"])

    def test_extreme_times_are_limited(self):
        for year, shown in ((1970, 1970), (2200, 2160)):
            with self.clock_at(PAST.replace(year=year)):
                self.assertEqual(date_of_put().year, shown)

    def test_urls_expire_also_for_another_process(self):
        s3.put_object(**CAT, Body=b"meow")
        for version in ("s3", "s3v4"):
            signer = client("s3", endpoint_url=os.environ["AWS_ENDPOINT_URL"],
                            config=botocore_config.Config(signature_version=version))
            with self.clock_at(PAST) as move:
                curl = ["curl", "-s", signer.generate_presigned_url("get_object", CAT, 3600)]
                self.assertEqual(subprocess.check_output(curl), b"meow")
                move(3601)
                self.assertIn(b"has expired", subprocess.check_output(curl))

    def test_retention(self):
        s3.create_bucket(Bucket="vault", ObjectLockEnabledForBucket=True)
        with self.clock_at(PAST) as move:
            put = s3.put_object(Bucket="vault", Key="k", ObjectLockMode="COMPLIANCE",
                                ObjectLockRetainUntilDate="2020-01-02")
            delete = functools.partial(s3.delete_object, Bucket="vault", Key="k", VersionId=put["VersionId"])
            self.assertRaisesRegex(s3.exceptions.ClientError, "AccessDenied", delete)
            move(2 * DAY)
            delete()

    def test_delays_and_visibility(self):
        queue = sqs.create_queue(QueueName="jobs")["QueueUrl"]
        sqs.send_message(QueueUrl=queue, MessageBody="before")
        with self.clock_at(PAST) as move, concurrent.futures.ThreadPoolExecutor() as threads:
            sqs.send_message(QueueUrl=queue, MessageBody="delayed", DelaySeconds=100)
            self.assertEqual(received(queue, VisibilityTimeout=120), ["before"])
            move(99)
            self.assertEqual(received(queue), [])
            poll = threads.submit(received, queue, WaitTimeSeconds=20)
            move(1)
            self.assertEqual(poll.result(), ["delayed"])
        with self.clock_at(PAST + datetime.timedelta(seconds=120)):
            self.assertEqual(received(queue), ["before"])

    def test_waits_end_and_a_reset_keeps_the_time(self):
        with self.clock_at(PAST):
            moto.mock_aws().reset()
            self.assertEqual(moto.emulator().clock.now(), PAST)
            self.assertRaises(TimeoutError, moto.emulator().requests.wait, timeout=0.01)
            self.assertEqual(received(sqs.create_queue(QueueName="jobs")["QueueUrl"], WaitTimeSeconds=1), [])


class TimeMachine(Freezegun):
    @contextlib.contextmanager
    def clock_at(self, time, tick=False):
        with time_machine.travel(time, tick=tick) as clock:
            yield clock.shift


class Forks(unittest.TestCase):
    def start(self, function, *arguments):
        child = FORK.Process(target=function, args=arguments, daemon=True)
        child.start()
        return child

    def succeeds(self, *children):
        for child in children:
            child.join(120)
            self.assertEqual(child.exitcode, 0)

    def test_a_childs_mock_is_its_own(self):
        def use_a_mock():
            go.wait(120)
            with moto.mock_aws():
                s3.create_bucket(Bucket="childs")
                self.assertEqual(buckets(), ["childs"])

        moto.emulator()
        go = FORK.Event()
        child = self.start(use_a_mock)
        with moto.mock_aws():
            s3.create_bucket(Bucket="parents")
            go.set()
            self.succeeds(child)
            self.assertEqual(buckets(), ["parents"])

    def test_a_worker_writes_to_its_parent_but_erases_nothing(self):
        def reset():
            running.reset()
            self.assertEqual(buckets(), [])
            self.assertEqual(os.environ["AWS_ENDPOINT_URL"], moto.emulator().endpoint)

        with moto.mock_aws() as running:
            self.succeeds(self.start(lambda: s3.create_bucket(Bucket="workers")))
            self.succeeds(self.start(reset), self.start(running.stop))
            self.assertEqual(buckets(), ["workers"])

    @moto.mock_aws
    def test_a_workers_own_mock_has_a_copy(self):
        @moto.mock_aws
        def change():
            s3.create_bucket(Bucket="childs")
            self.assertEqual(s3.get_object(**CAT)["Body"].read(), b"meow")
            s3.delete_object(**CAT)

        s3.create_bucket(Bucket="photos")
        s3.put_object(**CAT, Body=b"meow")
        self.succeeds(self.start(change), self.start(change))
        self.assertEqual(buckets(), ["photos"])
        s3.head_object(**CAT)

    @moto.mock_aws
    def test_a_workers_time_does_not_stay(self):
        def travel():
            time_machine.travel(PAST, tick=False).start()
            self.assertEqual(date_of_put(), PAST)

        s3.create_bucket(Bucket="photos")
        self.succeeds(self.start(travel))
        self.assertGreater(date_of_put(), PAST)

    @moto.mock_aws
    def test_workers_share_a_client(self):
        def read(shared, key):
            for _ in range(25):
                self.assertEqual(shared.get_object(Bucket="photos", Key=key)["Body"].read().decode(), key)

        server = moto.ThreadedMotoServer(port=0, verbose=False)
        server.start()
        self.addCleanup(server.stop)
        s3.create_bucket(Bucket="photos")
        for shared in (s3, client("s3", endpoint_url="http://%s:%d" % server.get_host_and_port())):
            for key in "abcd":
                shared.put_object(Bucket="photos", Key=key, Body=key)
            workers = [self.start(read, shared, key) for key in "abc"]
            read(shared, "d")
            self.succeeds(*workers)


class AiobotocorePatches(Mocked):
    def round_trip(self, retry_handler=lambda **_: None):
        async def run():
            async with aio_session.get_session().create_client("s3", "us-east-1") as aio:
                aio.meta.events.register("needs-retry", retry_handler)
                await aio.put_object(**CAT, Body=b"meow")
                with self.assertRaises(aio.exceptions.NoSuchKey):
                    await aio.get_object(Bucket="photos", Key="dog")
                body = (await aio.get_object(**CAT))["Body"]
                return [await body.read(3) for _ in range(3)]

        self.assertEqual(asyncio.run(run()), [b"meo", b"w", b""])

    def test_a_conversion_for_synchronous_responses(self):
        convert = sys.modules["aiobotocore.endpoint"].convert_to_response_dict

        async def patch(response, model):
            content = asyncio.Future()
            content.set_result(response.content)
            return await convert(types.SimpleNamespace(status_code=response.status_code, headers=response.headers,
                                                       content=content), model)

        counting = mock.Mock(side_effect=patch)
        for form in (patch, functools.partial(patch), counting, mock.AsyncMock(wraps=patch)):
            with self.subTest(form), mock.patch("aiobotocore.endpoint.convert_to_response_dict", form):
                self.round_trip(lambda response, **_: self.assertIsInstance(response[0].content, bytes))
        counting.assert_called()

    def test_a_tests_own_fault_in_the_conversion_stays(self):
        async def patch(response, model):
            raise BrokenPipeError

        for form in (patch, mock.Mock(side_effect=patch), mock.Mock(side_effect=BrokenPipeError)):
            with self.subTest(form), mock.patch("aiobotocore.endpoint.convert_to_response_dict", form):
                self.assertRaises(BrokenPipeError, self.round_trip)

    def test_a_synchronous_check_of_dynamodbs_crc(self):
        async def tables():
            async with aio_session.get_session().create_client("dynamodb", "us-east-1") as aio:
                return (await aio.list_tables())["TableNames"]

        def check(checker, attempt, response):
            response[0].raw.raw_headers = ()  # only moto's response allows this

        with mock.patch("aiobotocore.retryhandler.AioCRC32Checker._check_response", check):
            self.assertEqual(asyncio.run(tables()), [])

    def test_synchronous_uploads(self):
        wrapper = sys.modules["aiobotocore.httpchecksum"].AioAwsChunkedWrapper
        for name in ("_make_chunk", "read"):
            self.addCleanup(setattr, wrapper, name, getattr(wrapper, name))
            delattr(wrapper, name)
            self.round_trip()

    def test_synchronous_downloads(self):
        async def read(body, amt=None):
            return body._raw_stream.read()

        with mock.patch("aiobotocore.response.StreamingBody.read", read):
            self.round_trip()

    def test_a_tests_own_fault_stays(self):
        async def read(body, amt=None):
            raise BrokenPipeError

        with mock.patch("aiobotocore.response.StreamingBody.read", read):
            self.assertRaises(BrokenPipeError, self.round_trip)


if __name__ == "__main__":
    unittest.main(verbosity=2)
