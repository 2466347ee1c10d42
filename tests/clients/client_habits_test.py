"""What well-known programs rely on, although no description of an API demands it."""

import base64
import http.client
import json
import re
import unittest

import google_crc32c
import requests
from emulated import Emulated


class Habits(Emulated):
    def test_gdal_may_lose_the_first_header(self):
        self.s3.put_object(Bucket="box", Key="k", Body=b"abc")
        for api, path in ("s3", "/box/k"), ("gcs", "/box/k"), ("azure", "/devstoreaccount1/box/k"):
            connection = http.client.HTTPConnection(self.listeners[api], timeout=60)
            self.addCleanup(connection.close)
            connection.request("GET", path, headers={"Range": "bytes=0-1"})
            self.assertEqual(connection.getresponse().getheaders()[0][0], "Date", api)

    def test_airflow_sees_a_change_of_metadata_in_updated(self):
        bucket = self.google().create_bucket("sensed")
        blob = bucket.blob("watched")
        blob.upload_from_string(b"abc")

        def label():
            bucket.labels = {"a": "b"}
            bucket.patch()

        def describe():
            blob.metadata = {"a": "b"}
            blob.patch()

        for resource, change in (blob, describe), (blob, blob.make_public), (bucket, label):
            created, before = resource.time_created, resource.updated
            self.control("POST", "clock", {"advance": "1m"})
            change()
            resource.reload()
            self.assertEqual(resource.time_created, created)
            self.assertGreaterEqual((resource.updated - before).total_seconds(), 60, change)
        self.assertEqual([one.updated for one in bucket.list_blobs(prefix="watched")], [blob.updated])
        self.control("POST", "clock", {"advance": "1m"})
        self.s3.copy_object(Bucket="sensed", Key="copy", CopySource="sensed/watched")
        copy = bucket.get_blob("copy")
        self.assertEqual(copy.updated, copy.time_created)

    def test_barman_completes_an_upload_with_the_hash_of_a_part(self):
        url = f"http://{self.listeners['gcs']}/box/backup"
        pieces = [bytes(5 << 20), b"end"]

        def complete(hashed):
            upload = re.search("<UploadId>(.*?)<", requests.post(url + "?uploads", timeout=60).text)[1]
            listed = ""
            for number, piece in enumerate(pieces, 1):
                etag = requests.put(f"{url}?uploadId={upload}&partNumber={number}", piece, timeout=60).headers["etag"]
                listed += f"<Part><PartNumber>{number}</PartNumber><ETag>{etag}</ETag></Part>"
            crc32c = base64.b64encode(google_crc32c.Checksum(hashed).digest()).decode()
            return requests.post(f"{url}?uploadId={upload}", f"<CompleteMultipartUpload>{listed}</CompleteMultipartUpload>",
                                 headers={"x-goog-hash": "crc32c=" + crc32c}, timeout=60).status_code

        self.assertEqual([complete(hashed) for hashed in (b"other", b"".join(pieces), *pieces)], [400, 200, 200, 200])

    def test_ansible_reads_the_delivery_policy_of_every_topic(self):
        sns = self.aws("sns")
        topic = sns.create_topic(Name="news")["TopicArn"]
        policy = json.loads(sns.get_topic_attributes(TopicArn=topic)["Attributes"]["EffectiveDeliveryPolicy"])
        self.assertEqual(policy["http"]["defaultHealthyRetryPolicy"]["numRetries"], 3)

    def test_only_http_endpoints_have_a_delivery_policy(self):
        sns, sqs = self.aws("sns"), self.aws("sqs")
        topic = sns.create_topic(Name="posts")["TopicArn"]
        url = sqs.create_queue(QueueName="inbox")["QueueUrl"]
        queue = sqs.get_queue_attributes(QueueUrl=url, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"]

        def attributes(protocol, endpoint):
            made = sns.subscribe(TopicArn=topic, Protocol=protocol, Endpoint=endpoint, ReturnSubscriptionArn=True)
            return sns.get_subscription_attributes(SubscriptionArn=made["SubscriptionArn"])["Attributes"]

        self.assertNotIn("EffectiveDeliveryPolicy", attributes("sqs", queue))
        policy = json.loads(attributes("http", self.server.endpoint + "/box/hook")["EffectiveDeliveryPolicy"])
        self.assertEqual(policy["healthyRetryPolicy"]["numRetries"], 3)


if __name__ == "__main__":
    unittest.main()
