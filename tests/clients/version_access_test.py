"""Who reaches old versions through Azure's and Google's APIs, and how far a shared access signature goes."""

import base64
import json
import unittest
import urllib.error
import urllib.request
import uuid

from azure.storage.blob import BlobServiceClient, generate_blob_sas, generate_container_sas
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer

KEY = base64.b64encode(SECRET_KEY.encode()).decode()
PLAIN = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:ListBucket", "s3:GetObjectTagging"]
REFUSED = (401, 403, 404)


def status(method, url, headers=None, document=None):
    body = None if document is None else json.dumps(document).encode()
    request = urllib.request.Request(url, body, {"x-ms-version": "2023-11-03", **(headers or {})}, method=method)
    try:
        answer = urllib.request.urlopen(request, timeout=30)
    except urllib.error.HTTPError as error:
        answer = error
    with answer:
        return answer.status


class VersionAccess(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = StrataServer(arguments=["--azure", "127.0.0.1:0", "--gcs", "127.0.0.1:0"])
        cls.addClassCleanup(cls.server.__exit__)
        cls.server.start()
        cls.ports = cls.server.status()["listeners"]
        cls.s3 = cls.server.boto3()
        cls.owner = BlobServiceClient(f"http://{cls.ports['azure']}/{ACCESS_KEY}",
                                      {"account_name": ACCESS_KEY, "account_key": KEY}, retry_total=0)

    def setUp(self):
        self.name = uuid.uuid4().hex
        self.azure = f"http://{self.ports['azure']}/{ACCESS_KEY}/{self.name}"
        self.gcs = f"http://{self.ports['gcs']}/storage/v1/b/{self.name}/o"
        self.s3.create_bucket(Bucket=self.name)
        self.s3.delete_public_access_block(Bucket=self.name)
        self.s3.put_bucket_versioning(Bucket=self.name, VersioningConfiguration={"Status": "Enabled"})
        self.allow()
        self.version = self.s3.put_object(Bucket=self.name, Key="k", Body=b"old", Tagging="age=old")["VersionId"]
        self.generation = self.resource()["generation"]
        self.snapshot = self.owner.get_blob_client(self.name, "k").create_snapshot()["snapshot"]
        self.s3.put_object(Bucket=self.name, Key="k", Body=b"new", Tagging="age=new")

    def resource(self):
        with urllib.request.urlopen(self.gcs + "/k", timeout=30) as answer:
            return json.load(answer)

    def allow(self, *more):
        """Everybody gets the plain actions, may give a copy its tags, and gets these statements."""
        arn = "arn:aws:s3:::" + self.name
        self.s3.put_bucket_policy(Bucket=self.name, Policy=json.dumps({"Version": "2012-10-17", "Statement": [
            {"Effect": "Allow", "Principal": "*", "Resource": [arn, arn + "/*"], **one}
            for one in ({"Action": [*PLAIN, "s3:PutObjectTagging"]}, *more)]}))

    def reads(self):
        old = f"{self.azure}/k?versionid={self.version}"
        return [("GET", old), ("HEAD", old), ("GET", old + "&comp=tags"), ("GET", old + "&comp=metadata"),
                ("PUT", self.azure + "/copy", {"x-ms-copy-source": old}),
                ("GET", f"{self.gcs}/k?alt=media&generation={self.generation}"),
                ("PATCH", f"{self.gcs}/k?generation={self.generation}", {}, {}),
                *[("POST", f"{self.gcs}/k/{how}/b/{self.name}/o/copy?sourceGeneration={self.generation}", {}, {})
                  for how in ("copyTo", "rewriteTo")],
                ("POST", self.gcs + "/copy/compose", {},
                 {"destination": {}, "sourceObjects": [{"name": "k", "generation": self.generation}]})]

    def expect(self, statuses, requests):
        for request in requests:
            with self.subTest(request=request):
                self.assertIn(status(*request), statuses)

    def sas(self, permission, blob=None, **more):
        make, names = (generate_blob_sas, [blob]) if blob else (generate_container_sas, [])
        return make(ACCESS_KEY, self.name, *names, account_key=KEY, permission=permission,
                    expiry="2099-01-01T00:00:00Z", **more)

    def test_old_versions_and_snapshots_need_the_actions_for_versions(self):
        snapshot = f"{self.azure}/k?snapshot={self.snapshot}"
        requests = [*self.reads(), ("GET", snapshot), ("DELETE", snapshot),
                    ("DELETE", self.azure + "/k", {"x-ms-delete-snapshots": "include"}),
                    *[("GET", f"{self.azure}?restype=container&comp=list&include={what}")
                      for what in ("versions", "snapshots", "deleted")]]
        self.expect(REFUSED, requests)
        self.allow({"Action": "s3:*Version*"})
        self.expect((200, 202), requests)

    def test_a_version_is_judged_by_its_own_tags(self):
        for age, statuses in (("new", REFUSED), ("old", (200, 202))):
            self.allow({"Action": "s3:GetObjectVersion*",
                        "Condition": {"StringEquals": {"s3:ExistingObjectTag/age": age}}})
            self.expect(statuses, self.reads())

    def test_the_current_generation_is_read_but_not_removed_with_the_plain_action(self):
        now = self.resource()
        self.assertEqual(status("GET", now["mediaLink"]), 200)
        self.assertEqual(status("DELETE", f"{self.gcs}/k?generation={now['generation']}"), 401)

    def test_the_signature_of_a_container_is_for_its_blobs(self):
        sas = self.sas("racwdl")
        container = f"{self.azure}?restype=container&{sas}"
        filesystem = f"{self.azure}?resource=filesystem&{sas}"
        self.expect((200,), [("GET", container + "&comp=list"), ("GET", filesystem + "&recursive=true"),
                             ("GET", f"{self.azure}/k?{sas}")])
        self.expect((403,), [("DELETE", f"{self.azure}/k?versionid={self.version}&{sas}"),
                             *[("PUT", f"{container}&comp={what}") for what in ("metadata", "lease", "acl")],
                             *[(how, url) for how in ("HEAD", "PUT", "DELETE") for url in (container, filesystem)]])

    def test_the_signature_of_a_snapshot_does_not_reach_the_blob(self):
        url = f"{self.azure}/k?snapshot={self.snapshot}&{self.sas('rwd', 'k', snapshot=self.snapshot)}"
        self.assertEqual(status("GET", url), 200)
        self.expect((403,), [("PUT", url, {"x-ms-blob-type": "BlockBlob"}), ("DELETE", url + "&recursive=false")])

    def test_a_rename_needs_a_signature_for_its_source(self):
        self.s3.put_object(Bucket=self.name, Key="theirs", Body=b"x")
        url, source = f"{self.azure}/mine?{self.sas('rwd', 'mine')}", f"/{self.name}/theirs"
        self.assertEqual(status("PUT", url, {"x-ms-rename-source": source}), 403)
        self.assertEqual(status("PUT", url, {"x-ms-rename-source": f"{source}?{self.sas('d', 'theirs')}"}), 201)


if __name__ == "__main__":
    unittest.main(verbosity=2)
