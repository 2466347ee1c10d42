"""Fault rules: whom they hit, what each effect looks like to a client, and that no data is harmed."""

import concurrent.futures
import http.client
import io
import json
import random
import unittest
import urllib.request

from emulated import Emulated
from strata_server import ACCESS_KEY, StrataServer, wait_for

BODY = random.Random(1).randbytes(300_000)
BROKEN = ("ConnectionClosedError", "EndpointConnectionError")


class Matching(Emulated):
    def put(self, key="k", bucket="box", client=None):
        return self.outcome((client or self.s3).put_object, Bucket=bucket, Key=key, Body=b"x")

    def test_by_api_operation_bucket_and_key(self):
        with self.fault("error", api="s3", operation="Put*,copy object", bucket="b?x", key="logs/*.gz", hits=1):
            self.assertEqual([self.put("logs/a/b.gz"), self.put("logs/a.txt"), self.put("logs/a.gz", "other")],
                             ["ServiceUnavailable", "ok", "ok"])
            self.google().bucket("box").blob("logs/c.gz").upload_from_string(b"x", retry=None)
            self.assertEqual(self.read("logs/c.gz"), b"x")
        self.assertEqual(self.keys("logs/"), ["logs/a.txt", "logs/c.gz"])

    def test_by_the_name_that_an_upload_of_google_has_in_its_body(self):
        from google.api_core.exceptions import ServiceUnavailable
        bucket = self.google().bucket("box")
        bucket.blob("named/plain").upload_from_string(BODY, retry=None)
        for options in ({}, {"chunk_size": 1 << 18}):
            with self.fault("error", key="named/bad", hits=1):
                bucket.blob("named/good", **options).upload_from_file(io.BytesIO(BODY),
                                                                      size=None if options else len(BODY))
                with self.assertRaises(ServiceUnavailable):
                    bucket.blob("named/bad", **options).upload_from_file(io.BytesIO(BODY), size=None if options else 9,
                                                                         retry=None)
            self.assertEqual(self.read("named/good"), BODY)
        self.assertEqual(self.control("POST", "requests/find", {"key": "named/plain"})["count"], 1)

    def test_by_caller_and_region(self):
        iam = self.aws("iam")
        iam.create_user(UserName="reader")
        key = iam.create_access_key(UserName="reader")["AccessKey"]
        user = self.aws("s3", keys=(key["AccessKeyId"], key["SecretAccessKey"]))
        for caller in ("reader", key["AccessKeyId"], "arn:aws:iam::*:user/*"):
            with self.fault("error", error="SlowDown", caller=caller):
                self.assertEqual([self.put(client=user), self.put()], ["SlowDown", "ok"])
        with self.fault("error", error="SlowDown", caller=ACCESS_KEY, region="eu-*"):
            self.assertEqual([self.put(client=self.aws("s3", region="eu-west-1")), self.put()], ["SlowDown", "ok"])

    def test_after_times_and_the_order_of_rules(self):
        with self.fault("error", error="SlowDown", after=1, times=2), self.fault("error", error="InternalError",
                                                                                 times=2):
            self.assertEqual([self.put() for _ in range(5)],
                             ["InternalError", "SlowDown", "SlowDown", "InternalError", "ok"])

    def test_a_seed_hits_the_same_requests(self):
        def hit(seed):
            with self.fault("error", probability="30%", seed=seed):
                return [n for n in range(60) if self.outcome(self.s3.head_bucket, Bucket="box") != "ok"]
        first = hit(7)
        self.assertTrue(8 < len(first) < 30, first)
        self.assertEqual(hit(7), first)
        self.assertNotEqual(hit(8), first)

    def test_each_cloud_has_its_own_words(self):
        from azure.core.exceptions import HttpResponseError
        from google.api_core.exceptions import TooManyRequests
        for error in ("throttle", "SlowDown"):
            with self.fault("error", error=error):
                self.assertEqual(self.put(), "SlowDown")
                self.assertEqual(self.outcome(self.aws("ec2").describe_volumes), "RequestLimitExceeded")
                self.assertEqual(self.outcome(self.aws("sts").get_caller_identity), "Throttling")
                with self.assertRaises(TooManyRequests):
                    self.google().get_bucket("box", retry=None)
                with self.assertRaises(HttpResponseError) as caught:
                    self.azure().get_container_client("box").get_container_properties()
                self.assertEqual((caught.exception.status_code, caught.exception.error_code), (503, "ServerBusy"))
        with self.fault("error", error="Own.Code", status=418):
            self.assertEqual(self.put(), "Own.Code")
        with self.fault("error", error=500):
            self.assertEqual(self.put(), "InternalError")

    def test_a_bad_rule_says_why_and_changes_nothing(self):
        for rule, word in (({"effect": "melt"}, "lost-answer"), ({"api": "s4"}, "azure"), ([], "object"),
                           ({"operation": "PutObjekt"}, "no operation"),
                           ({"api": "gcs", "operation": "GetBlob"}, "gcs"),
                           ({"error": "Unheard"}, "status"), ({"status": 200}, "400"), ({"probability": 2}, "0 to 1"),
                           ({"effect": "delay"}, "needs"), ({"effect": "delay", "delay": "2h"}, "60 s"),
                           ({"effect": "reset", "error": "SlowDown"}, "takes no"), ({"times": 0}, "times"),
                           ({"effect": "empty-page", "operation": "GetObject"}, "does not fit"),
                           ({"effect": "cut", "operation": "PutObject", "api": "s3"}, "no response body"),
                           ({"effect": "corrupt", "operation": "PutObject"}, "no response body"),
                           ({"bytes": 1, "operation": "GetObject"}, "no request body"),
                           ({"api": "azure", "region": "eu-*"}, "no region"),
                           ({"operation": "ListBuckets", "key": "k"}, "no key"),
                           ({"operation": "List Containers", "bucket": "b"}, "no bucket"),
                           ({"bucket": "s3://box"}, "without a scheme"), ({"key": "s3://box/k"}, "not a key"),
                           ({"buckets": "box"}, "bucket,"), ({"key": "k" * 2000}, "1024"),
                           ({"error": "a\r\nb: c", "status": 500}, "letters")):
            with self.subTest(rule=str(rule)[:60]):
                self.assertIn(word, self.control("POST", "faults", rule, expect=400)["error"]["message"])
        self.assertEqual(self.control("GET", "faults"), {"faults": []})
        self.control("DELETE", "faults/none", expect=404)

    def test_the_number_of_rules_is_bounded(self):
        for _ in range(1000):
            self.control("POST", "faults", {"bucket": "nowhere"})
        self.assertIn("at most 1000", self.control("POST", "faults", {}, expect=400)["error"]["message"])
        self.assertEqual(self.put(), "ok")


class Effects(Emulated):
    def put(self, key, body=BODY):
        return self.outcome(self.s3.put_object, Bucket="box", Key=key, Body=body)

    def test_what_fails_before_or_within_an_upload_leaves_the_old_object(self):
        self.put("kept", b"old")
        with self.fault("error", bytes="100K", error="RequestTimeout", hits=1):
            self.assertEqual([self.put("kept"), self.put("small", b"x")], ["RequestTimeout", "ok"])
        for rule in ({}, {"bytes": 0}, {"bytes": len(BODY) - 1}):
            with self.fault("reset", hits=1, **rule):
                self.assertIn(self.put("kept"), BROKEN)
        self.assertEqual(self.read("kept"), b"old")

    def test_a_fault_within_a_message_keeps_it_out_of_the_queue(self):
        sqs = self.aws("sqs")
        url = sqs.create_queue(QueueName="faulty")["QueueUrl"]
        for effect, outcomes in (("error", ["ServiceUnavailable"]), ("reset", BROKEN)):
            with self.fault(effect, api="sqs", bytes=10, hits=1):
                self.assertIn(self.outcome(sqs.send_message, QueueUrl=url, MessageBody="x"), outcomes)
        self.assertFalse(sqs.receive_message(QueueUrl=url).get("Messages"))

    def test_clients_of_queues_and_topics_retry_a_timeout(self):
        for ask in (self.aws("sqs", attempts=2).list_queues, self.aws("sns", attempts=2).list_topics):
            with self.fault("error", error="timeout", times=1, hits=1):
                self.assertEqual(self.outcome(ask), "ok")

    def test_a_lost_answer_comes_after_the_commit(self):
        with self.fault("lost-answer"):
            self.assertIn(self.put("lost"), BROKEN)
        with self.fault("lost-answer", error="InternalError"):
            self.assertEqual(self.put("denied"), "InternalError")
        self.server.kill()
        self.server.start()
        type(self).s3 = self.aws("s3")
        type(self).listeners = self.server.status()["listeners"]
        self.assertEqual([self.read("lost"), self.read("denied")], [BODY, BODY])

    def test_a_body_is_cut_or_altered_on_its_way_only(self):
        import requests
        for key, body in (("large", BODY), ("tiny", b"ab")):
            self.put(key, body)
            url = self.s3.generate_presigned_url("get_object", {"Bucket": "box", "Key": key})
            with self.fault("cut", hits=1), self.assertRaises(http.client.IncompleteRead) as caught, \
                    urllib.request.urlopen(url, timeout=30) as answer:
                answer.read()
            self.assertEqual(caught.exception.partial, body[:len(body) // 2])
            for place in (0, len(body) - 1):
                with self.fault("corrupt", bytes=place, hits=2):
                    got = requests.get(url, timeout=30).content
                    self.assertEqual([n for n, (a, b) in enumerate(zip(got, body, strict=True)) if a != b], [place])
                    self.assertEqual(self.outcome(self.s3.get_object, Bucket="box", Key=key), "FlexibleChecksumError")
            self.assertEqual(self.read(key), body)
        with self.fault("cut", hits=0):
            self.assertEqual(self.outcome(self.s3.get_object, Bucket="box", Key="absent"), "NoSuchKey")

    def test_a_stall_lasts_until_the_client_gives_up_or_the_rule_goes(self):
        self.put("slow")
        impatient = self.aws("s3", read_timeout=0.3)
        with self.fault("stall", hits=1):
            self.assertEqual(self.outcome(impatient.delete_object, Bucket="box", Key="slow"), "ReadTimeoutError")
            wait_for(lambda: self.control("POST", "requests/find",
                                          {"operation": "DeleteObject", "key": "slow"})["count"],
                     30, "the request to end")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            with self.fault("stall", bytes=1000) as number:
                body = self.s3.get_object(Bucket="box", Key="slow")["Body"]
                self.assertEqual(body.read(1000), BODY[:1000])
                rest = pool.submit(body.read)
                self.assertEqual(self.control("GET", f"faults/{number}")["hits"], 1)
                self.assertFalse(rest.done())
            self.assertEqual(rest.result(30), BODY[1000:])

    def test_delays_add_up_and_leave_room_for_another_rule(self):
        with self.fault("delay", delay="40ms"), self.fault("stall", delay=60, bytes=5), self.fault("delay", delay=50):
            self.assertEqual(self.put("late"), "ok")
        record = self.control("POST", "requests/find", {"key": "late"})["requests"][0]
        self.assertGreaterEqual(record["held_us"], 150_000)

    def test_an_error_inside_a_200(self):
        import requests
        self.put("source", b"x")
        upload = self.s3.create_multipart_upload(Bucket="box", Key="parts")["UploadId"]
        at = {"Bucket": "box", "Key": "parts", "UploadId": upload}
        part = self.s3.upload_part(**at, PartNumber=1, Body=b"x")["ETag"]
        parts = {"Parts": [{"PartNumber": 1, "ETag": part}]}
        with self.fault("error-in-200", hits=3):
            self.assertEqual(self.outcome(self.s3.copy_object, Bucket="box", Key="copy", CopySource="box/source"),
                             "InternalError")
            self.assertEqual(self.outcome(self.s3.complete_multipart_upload, **at, MultipartUpload=parts),
                             "InternalError")
            answer = requests.post(self.s3.generate_presigned_url("complete_multipart_upload", at), timeout=30)
            self.assertEqual((answer.status_code, "<Code>InternalError</Code>" in answer.text), (200, True))
            self.assertEqual(self.keys("copy") + self.keys("parts"), [])
        self.s3.complete_multipart_upload(**at, MultipartUpload=parts)

    def test_some_keys_of_a_batch_fail_and_stay(self):
        names = [f"batch/{n:02}" for n in range(20)]

        def by_s3():
            answer = self.s3.delete_objects(Bucket="box", Delete={"Objects": [{"Key": name} for name in names]})
            self.assertEqual(len(answer.get("Deleted", [])) + len(answer["Errors"]), len(names))
            return sorted(one["Key"] for one in answer["Errors"])

        def by_azure():
            parts = self.azure().get_container_client("box").delete_blobs(*names, raise_on_any_failure=False)
            return [name for name, part in zip(names, parts, strict=True) if part.status_code == 500]

        def by_google():
            client = self.google()
            with client.batch(raise_exception=False) as batch:
                for name in names:
                    client.bucket("box").delete_blob(name)
            return [name for name, part in zip(names, batch._responses, strict=True) if part.status_code == 500]

        for delete, rule in ((by_s3, {}), (by_azure, {}), (by_google, {}), (by_s3, {"key": "*/1?"})):
            for name in names:
                self.put(name, b"x")
            with self.fault("partial", **rule):
                failed = delete()
            self.assertTrue(0 < len(failed) < len(names), failed)
            self.assertEqual(self.keys("batch/"), failed)
        self.assertEqual(failed, names[10:])


class Pages(Emulated):
    NAMES = ("a", "a b", "b/1", "b/2", "b0", "c!", "c\u00e9", "c\u00e9\u00e9", "d/e/f", "z")

    def listings(self, delimiter):
        """For each way of listing, its pages of names."""
        more = {"Delimiter": delimiter} if delimiter else {}
        for operation, member in (("list_objects", "Contents"), ("list_objects_v2", "Contents"),
                                  ("list_object_versions", "Versions")):
            yield operation, [[one["Key"] for one in page.get(member, [])] +
                              [one["Prefix"] for one in page.get("CommonPrefixes", [])]
                              for page in self.s3.get_paginator(operation).paginate(Bucket="box", **more)]
        for versions in (False, True):
            pages = self.google().list_blobs("box", delimiter=delimiter, versions=versions).pages
            yield f"gcs {versions}", [[blob.name for blob in page] + list(page.prefixes) for page in pages]
        container = self.azure().get_container_client("box")
        blobs = container.walk_blobs(delimiter=delimiter) if delimiter else container.list_blobs()
        yield "azure", [[blob.name for blob in page] for page in blobs.by_page()]

    def test_whoever_follows_the_pages_sees_every_name_once(self):
        for name in self.NAMES:
            self.s3.put_object(Bucket="box", Key=name, Body=b"x")
        for delimiter in (None, "/"):
            whole = sorted({name.partition("/")[0] + "/" if delimiter and "/" in name else name for name in self.NAMES})
            with self.fault("empty-page"), self.fault("short-page", entries=2):
                for way, pages in self.listings(delimiter):
                    with self.subTest(way=way, delimiter=delimiter):
                        self.assertEqual(sorted(name for page in pages for name in page), whole)
                        self.assertEqual((pages[0], max(map(len, pages))), ([], 2))
                        if way not in ("list_object_versions", "gcs True"):  # their pages end among versions
                            self.assertGreater(pages.count([]), 1)


class Commands(unittest.TestCase):
    def test_rules_need_no_testing_mode_and_show_in_the_status(self):
        with StrataServer(arguments=["--buckets", "box"]) as server:
            number = server.run_verb("fault", "add", "error", "--error", "SlowDown", "--bucket", "box",
                                     "--times", "5").stdout.strip()
            stall = server.run_verb("fault", "add", "stall", "--operation", "ListBuckets").stdout.strip()
            s3 = server.boto3(config={"retries": {"total_max_attempts": 1}})
            with self.assertRaisesRegex(Exception, "SlowDown"):
                s3.list_objects_v2(Bucket="box")
            for words in (["status"], ["fault", "list"]):
                self.assertRegex(server.run_verb(*words).stdout,
                                 rf"{number} +error bucket=box error=SlowDown times=5  \(hit 1 of 1\)")
            self.assertIn("GetObject", server.run_verb("fault", "operations").stdout)
            for words in (["add", "--delay", "1s"], ["remove"], ["remove", "99"]):
                self.assertNotEqual(server.run_verb("fault", *words, check=False).returncode, 0)
            server.run_verb("fault", "remove", number)
            s3.list_objects_v2(Bucket="box")

            def rules():
                return json.loads(server.run_verb("fault", "list", "--json").stdout)["faults"]
            self.assertEqual([rule["id"] for rule in rules()], [stall])
            with concurrent.futures.ThreadPoolExecutor() as pool:
                waiting = pool.submit(s3.list_buckets)
                wait_for(lambda: rules()[0]["hits"], 30, "the stall")
                self.assertEqual(server.stop(), 0)
                self.assertIsNotNone(waiting.exception(30))


if __name__ == "__main__":
    unittest.main()
