"""Servers that start together, or later with a new data folder: what the first start sets up is set up once."""

import os
import pathlib
import tempfile
import unittest

from ceph_cluster import CephCluster, missing_programs
from gateways import at_once
from pools import Pools
from strata_server import StrataServer

DOCUMENT = """
[[buckets]]
name = "assets"
versioning = true

[[users]]
name = "app"
access_key = "app-key"
secret_key = "app-secret-0123456789"
buckets = ["assets"]

[[queues]]
name = "jobs"

[[volumes]]
name = "shared"
size = "1M"
on = "ceph"

[[volumes]]
name = "own"
size = "1M"
on = "host"

[[objects]]
bucket = "assets"
folder = "site"
"""
FILES = 20


@unittest.skipIf(missing_programs(), missing_programs())
class Starts(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        os.environ.update(cls.enterClassContext(CephCluster()).environment)
        cls.pools = Pools()
        cls.addClassCleanup(cls.pools.close)

    def setUp(self):
        self.pool = self.pools.make()
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "site").mkdir()
        for number in range(FILES):
            (self.folder / f"site/{number}").write_text("text")
        self.document = self.folder / "init.toml"
        self.document.write_text(DOCUMENT)

    def server(self, *arguments):
        server = StrataServer(arguments=["--store", "ceph:" + self.pool, "--init", str(self.document), *arguments])
        server.ready_seconds = 120
        self.addCleanup(server.__exit__)
        return server

    def started(self, *arguments):
        server = self.server(*arguments)
        server.start()
        return server

    def test_servers_that_start_together_on_a_new_pool_set_it_up_once(self):
        servers = [self.server("--buckets", "box") for _ in range(4)]
        at_once(*[server.start for server in servers])
        for number, server in enumerate(servers):
            app = server.boto3(access_key="app-key", secret_key="app-secret-0123456789")
            self.assertEqual(len(app.list_object_versions(Bucket="assets")["Versions"]), FILES)
            server.boto3().put_object(Bucket="box", Key="sealed", Body=b"x", ServerSideEncryption="AES256")
            self.assertEqual(servers[number - 1].boto3().get_object(Bucket="box", Key="sealed")["Body"].read(), b"x")

    def test_a_new_server_brings_back_nothing_that_was_deleted(self):
        first = self.started()
        first.run_verb("user", "delete", "app")
        first.run_verb("volume", "delete", "shared")
        first.boto3().delete_object(Bucket="assets", Key="0")
        later = self.started()
        self.assertNotIn("app", later.run_verb("user", "list").stdout)
        self.assertEqual([volume["name"] for volume in later.status()["volumes"]], ["own"])
        self.assertEqual(later.boto3().list_objects_v2(Bucket="assets")["KeyCount"], FILES - 1)

        self.document.write_text(DOCUMENT + '[[buckets]]\nname = "more"\n')
        self.started()
        first.boto3().head_bucket(Bucket="more")

    def test_a_data_folder_tells_the_pool_that_it_has_applied_the_document(self):
        """As that of a release which noted it in the folder alone."""
        first = self.started()
        first.stop()
        self.pool = self.pools.make()
        first.arguments[1] = "ceph:" + self.pool
        first.start()
        self.assertNotIn("assets", self.started().run_verb("bucket", "list").stdout)

    def test_a_set_up_that_failed_is_completed_by_the_next_server(self):
        (self.folder / "site").rename(self.folder / "away")
        with self.assertRaisesRegex(RuntimeError, "cannot read"):
            self.started()
        (self.folder / "away").rename(self.folder / "site")
        self.assertEqual(self.started().boto3().list_objects_v2(Bucket="assets")["KeyCount"], FILES)

    def test_servers_share_master_keys_through_a_file(self):
        keys = ("--kms-key-file", str(self.folder / "keys"))
        one, two = (self.started(*keys).boto3() for _ in range(2))
        for writer, reader, key in ((one, two, "first"), (two, one, "second")):
            writer.put_object(Bucket="assets", Key=key, Body=b"x", ServerSideEncryption="aws:kms", SSEKMSKeyId=key)
            self.assertEqual(reader.get_object(Bucket="assets", Key=key)["Body"].read(), b"x")
        self.assertEqual(self.started(*keys).boto3().get_object(Bucket="assets", Key="first")["Body"].read(), b"x")
        without_the_file = self.started().boto3()
        with self.assertRaises(without_the_file.exceptions.ClientError, msg="the keys are not in the pool"):
            without_the_file.get_object(Bucket="assets", Key="first")


if __name__ == "__main__":
    unittest.main(verbosity=2)
