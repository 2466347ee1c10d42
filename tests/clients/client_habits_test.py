"""What well-known programs rely on, although no description of an API demands it."""

import base64
import http.client
import json
import re
import socket
import unittest

import google_crc32c
import requests
from azure.core import MatchConditions
from azure.core.exceptions import ResourceNotFoundError
from botocore.auth import S3SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from emulated import Emulated
from plain_http import AMAZON, DEVELOPMENT, OWNER, Request, shared_key
from strata_server import ACCESS_KEY, SECRET_KEY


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
            document = f"<CompleteMultipartUpload>{listed}</CompleteMultipartUpload>"
            return requests.post(f"{url}?uploadId={upload}", document, headers={"x-goog-hash": "crc32c=" + crc32c},
                                 timeout=60).status_code

        self.assertEqual([complete(hashed) for hashed in (b"other", b"".join(pieces), *pieces)], [400, 200, 200, 200])

    def test_tusd_ends_an_upload_by_deleting_its_uncommitted_blob(self):
        for versioned in False, True:
            container = self.azure().create_container(f"staged-{versioned:d}")
            if versioned:
                self.s3.put_bucket_versioning(Bucket=container.container_name,
                                              VersioningConfiguration={"Status": "Enabled"})
            blob = container.get_blob_client("upload")
            blob.stage_block("one", b"abc")
            self.assertRaises(ResourceNotFoundError, blob.delete_blob, delete_snapshots="only")
            self.assertRaises(ResourceNotFoundError, blob.delete_blob, etag='"1"',
                              match_condition=MatchConditions.IfNotModified)
            self.assertEqual(len(blob.get_block_list("uncommitted")[1]), 1)
            blob.delete_blob()
            self.assertRaises(ResourceNotFoundError, blob.get_block_list, "uncommitted")
            self.assertRaises(ResourceNotFoundError, blob.delete_blob)
            self.assertNotIn("DeleteMarkers", self.s3.list_object_versions(Bucket=container.container_name))

    def test_libcloud_and_git_annex_sign_for_no_region(self):
        for number, region in enumerate(("", "127.0.0.1")):
            request = AWSRequest("PUT", f"{self.server.endpoint}/regionless-{number}")
            S3SigV4Auth(Credentials(ACCESS_KEY, SECRET_KEY), "s3", region).add_auth(request)
            self.assertEqual(requests.put(request.url, headers=dict(request.headers), timeout=60).status_code, 200)
            self.assertEqual(self.s3.head_bucket(Bucket=f"regionless-{number}")["BucketRegion"], "us-east-1")

    def test_aptly_sends_an_empty_acl_for_none(self):
        self.s3.create_bucket(Bucket="with-acls", ObjectOwnership="ObjectWriter", ACL="")
        for bucket in "box", "with-acls":
            self.s3.put_object(Bucket=bucket, Key="k", ACL="")
            self.s3.copy_object(Bucket=bucket, Key="copy", CopySource=f"{bucket}/k", ACL="")
            self.s3.create_multipart_upload(Bucket=bucket, Key="k", ACL="")
            grants = self.s3.get_object_acl(Bucket=bucket, Key="copy")["Grants"]
            self.assertEqual([grant["Permission"] for grant in grants], ["FULL_CONTROL"])

    def test_s3backer_abandons_an_upload(self):
        for api, account in ("s3", ""), ("gcs", ""), ("azure", "/devstoreaccount1"):
            path = account + "/box/abandoned"
            request = Request("PUT", path, {}, {"content-length": "100"}, bytes(100))
            connection = http.client.HTTPConnection(self.listeners[api], timeout=60)
            self.addCleanup(connection.close)
            if api == "s3":
                request = AMAZON.in_header(request, self.listeners[api], OWNER)
            elif api == "azure":
                request.headers["x-ms-blob-type"] = "BlockBlob"
                request = shared_key(request, DEVELOPMENT)
            connection.request("PUT", path, b"abc", request.headers)
            connection.sock.shutdown(socket.SHUT_WR)
            self.assertEqual(connection.getresponse().status, 400, api)
        self.assertEqual(self.s3.list_objects_v2(Bucket="box", Prefix="abandoned")["KeyCount"], 0)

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
