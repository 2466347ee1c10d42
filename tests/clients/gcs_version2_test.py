"""Signatures of Version 2 in the Authorization header, as Libcloud, GDAL and s3cmd send them to Google."""

import base64
import email.utils
import hmac
import time
import unittest

import boto3
import requests
from botocore.config import Config
from botocore.exceptions import ClientError
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer


class Signing(unittest.TestCase):
    clients: str

    def setUp(self):
        self.server = self.enterContext(StrataServer(
            arguments=["--buckets", "box", "--gcs", "127.0.0.1:0", "--gcs-clients", self.clients]))
        self.address = "http://" + self.server.status()["listeners"]["gcs"]

    def put(self, key=ACCESS_KEY, secret=SECRET_KEY, age=0, added=()):
        date = email.utils.formatdate(time.time() - age, usegmt=True)
        text = f"PUT\n\ntext/plain\n{date}\nx-goog-meta-a:b\n/box/a%20b"
        signature = base64.b64encode(hmac.digest(secret.encode(), text.encode(), "sha1")).decode()
        headers = {"Date": date, "Content-Type": "text/plain", "x-goog-meta-a": "b", **dict(added),
                   "Authorization": f"GOOG1 {key}:{signature}"}
        return requests.put(f"{self.address}/box/a%20b", b"x", headers=headers, timeout=60).status_code


class WithKeysOnly(Signing):
    clients = "keys"

    def test_goog1_is_verified(self):
        self.assertEqual(self.put(), 200)
        for wrong in {"secret": "other"}, {"key": "other"}, {"age": 3600}, {"added": {"x-goog-meta-c": "d"}}:
            self.assertEqual(self.put(**wrong), 403, wrong)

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


class ForLocalClients(Signing):
    clients = "local"

    def test_made_up_keys_act_as_the_owner_and_a_users_key_as_the_user(self):
        self.assertEqual(self.put("GOOGMADEUP", "any"), 200)
        iam = boto3.client("iam", "us-east-1", endpoint_url=self.server.endpoint, aws_access_key_id=ACCESS_KEY,
                           aws_secret_access_key=SECRET_KEY)
        iam.create_user(UserName="ann")
        key = iam.create_access_key(UserName="ann")["AccessKey"]
        self.assertEqual(self.put(key["AccessKeyId"], key["SecretAccessKey"]), 403)


if __name__ == "__main__":
    unittest.main()
