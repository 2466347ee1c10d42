"""Master keys and data that are missing, and a key file that two servers share."""

import unittest
import urllib.error
import urllib.request

from botocore.exceptions import ClientError
from strata_server import ACCESS_KEY, StrataServer

ONCE = {"retries": {"total_max_attempts": 1}}
PORTS = [word for name in ("--azure", "--gcs", "--website") for word in (name, "127.0.0.1:0")]


class MasterKeys(unittest.TestCase):
    def start(self, *arguments):
        server = StrataServer(arguments=["--buckets", "box:public", *arguments])
        self.addCleanup(server.__exit__)
        server.start()
        return server

    def put(self, server, name, key="team"):
        server.boto3(config=ONCE).put_object(Bucket="box", Key=name, Body=b"x", ServerSideEncryption="aws:kms",
                                             SSEKMSKeyId=key)

    def restart_without_keys(self, server):
        server.stop()
        (server.data / "keys").rename(server.folder / "kept")
        server.start()

    def statuses(self, server, name):
        """Of a read through every API."""
        ports = server.status()["listeners"]
        found = set()
        for url in (f"{ports['s3']}/box/{name}", f"{ports['gcs']}/storage/v1/b/box/o/{name}?alt=media",
                    f"{ports['azure']}/{ACCESS_KEY}/box/{name}", f"{ports['website']}/box/{name}"):
            try:
                answer = urllib.request.urlopen("http://" + url, timeout=30)
            except urllib.error.HTTPError as error:
                answer = error
            with answer:
                found.add(answer.status)
        return found

    def test_a_missing_key_file_is_an_error_until_it_is_back(self):
        server = self.start(*PORTS)
        server.boto3().put_bucket_website(Bucket="box", WebsiteConfiguration={"IndexDocument": {"Suffix": "i"}})
        self.put(server, "old")
        self.restart_without_keys(server)
        self.assertEqual(self.statuses(server, "old"), {500})
        with self.assertRaisesRegex(ClientError, "InternalError"):
            self.put(server, "new")
        self.assertFalse((server.data / "keys").exists())
        self.assertIn("keys.missing", server.log())
        (server.folder / "kept").rename(server.data / "keys")
        self.assertEqual(self.statuses(server, "old"), {200})
        self.put(server, "new")

    def test_an_object_without_its_data_is_not_absent(self):
        server = self.start(*PORTS)
        s3 = server.boto3()
        s3.put_bucket_website(Bucket="box", WebsiteConfiguration={"IndexDocument": {"Suffix": "i"}})
        s3.put_object(Bucket="box", Key="large", Body=bytes(2 << 20))
        for copy in server.data.glob("drive*/blobs/*/*"):
            copy.unlink()
        self.assertEqual(self.statuses(server, "large"), {500})

    def test_an_operator_begins_anew_when_the_file_is_lost(self):
        server = self.start()
        self.restart_without_keys(server)
        self.assertIn("strata key create sse-s3", server.run_verb("key", "list", check=False).stderr)
        server.run_verb("key", "create", "sse-s3")
        self.put(server, "new", "alias/aws/s3")

    def test_two_servers_share_a_key_file(self):
        one = self.start()
        two = self.start("--kms-key-file", str(one.data / "keys"))
        self.put(one, "a", "first")
        self.put(two, "b", "second")
        self.put(one, "c", "alias/second")
        self.assertIn("first", two.run_verb("key", "list").stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
