"""Signatures of Version 2 in the Authorization header, as Libcloud, GDAL and s3cmd send them to Google."""

import base64
import email.utils
import hmac
import time
import unittest

import boto3
import requests
from botocore.auth import HmacV1Auth, S3SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.config import Config
from botocore.credentials import Credentials
from botocore.exceptions import ClientError
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer


class Signing(unittest.TestCase):
    arguments = ()

    def setUp(self):
        self.server = self.enterContext(StrataServer(
            arguments=["--buckets", "box", "--gcs", "127.0.0.1:0", *self.arguments]))
        self.address = "http://" + self.server.status()["listeners"]["gcs"]

    def put(self, key=ACCESS_KEY, secret=SECRET_KEY, age=0, added=(), query="", path="/box/a%20b"):
        date = email.utils.formatdate(time.time() - age, usegmt=True)
        text = f"PUT\n\ntext/plain\n{date}\nx-goog-meta-a:b\n/box/a%20b"
        signature = base64.b64encode(hmac.digest(secret.encode(), text.encode(), "sha1")).decode()
        headers = {"Date": date, "Content-Type": "text/plain", "x-goog-meta-a": "b", **dict(added),
                   "Authorization": f"GOOG1 {key}:{signature}"}
        return requests.put(f"{self.address}{path}{query}", b"x", headers=headers, timeout=60).status_code


class WithKeysOnly(Signing):
    arguments = ("--gcs-clients", "keys")

    def test_goog1_is_verified(self):
        self.assertEqual(self.put(), 200)
        for wrong in {"secret": "other"}, {"key": "other"}, {"age": 3600}, {"added": {"x-goog-meta-c": "d"}}:
            self.assertEqual(self.put(**wrong), 403, wrong)

    def test_nothing_unsigned_turns_a_put_into_a_copy(self):
        self.assertEqual(self.put(), 200)
        self.assertEqual(self.put(query="?x-goog-copy-source=box/a%2520b"), 403)
        self.assertEqual(self.put(added={"x-amz-meta-c": "d"}), 403)
        keys = Credentials(ACCESS_KEY, SECRET_KEY)
        for signer in HmacV1Auth(keys), S3SigV4Auth(keys, "s3", "auto"):
            request = AWSRequest("PUT", f"{self.address}/box/k")
            signer.add_auth(request)
            for added, status in (({}, 200), ({"x-goog-copy-source": "box/k"}, 403),
                                  ({"x-amz-copy-source": "box/k"}, 403)):
                answer = requests.put(request.url, headers={**request.headers, **added}, timeout=60)
                self.assertEqual(answer.status_code, status, (signer, added))

    def test_the_bucket_in_the_host_is_signed(self):
        self.assertEqual(self.put(added={"Host": "server.localhost"}), 200)
        self.assertEqual(self.put(added={"Host": "box.localhost"}, path="/a%20b"), 200)
        self.assertEqual(self.put(added={"Host": "box.localhost"}), 403)

    def test_the_scheme_of_s3_is_verified(self):
        def client(secret):
            return boto3.client("s3", "auto", endpoint_url=self.address,
                                aws_access_key_id=ACCESS_KEY, aws_secret_access_key=secret,
                                config=Config(signature_version="s3", request_checksum_calculation="when_required"))

        right = client(SECRET_KEY)
        right.put_object(Bucket="box", Key="k", Body=b"x")
        right.copy_object(Bucket="box", Key="copy", CopySource="box/k")
        self.assertTrue(right.create_multipart_upload(Bucket="box", Key="k")["UploadId"])
        self.assertEqual(right.list_objects(Bucket="box", Prefix="c")["Contents"][0]["Key"], "copy")
        self.assertRaises(ClientError, client("other").put_object, Bucket="box", Key="k")


class TurnedOff(Signing):
    arguments = ("--gcs-clients", "keys", "--sigv2", "urls")

    def test_a_right_signature_counts_for_nothing(self):
        self.assertEqual(self.put(), 401)


class ForLocalClients(Signing):
    arguments = ("--gcs-clients", "local")

    def test_made_up_keys_act_as_the_owner_and_a_users_key_as_the_user(self):
        self.assertEqual(self.put("GOOGMADEUP", "any"), 200)
        iam = boto3.client("iam", "us-east-1", endpoint_url=self.server.endpoint, aws_access_key_id=ACCESS_KEY,
                           aws_secret_access_key=SECRET_KEY)
        iam.create_user(UserName="ann")
        key = iam.create_access_key(UserName="ann")["AccessKey"]
        self.assertEqual(self.put(key["AccessKeyId"], key["SecretAccessKey"]), 403)


if __name__ == "__main__":
    unittest.main()
