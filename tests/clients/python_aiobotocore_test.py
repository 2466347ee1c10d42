"""The clients of aiobotocore and s3fs are led to the emulator too. They need a botocore of their own, and are in
build/aiobotocore."""

import asyncio
import importlib
import sys
import unittest

from mock_cloud import WithMockCloud
from python_package import ROOT, strata_storage

LIBRARIES = ROOT / "build/aiobotocore"
sys.path.insert(0, str(LIBRARIES))


@unittest.skipUnless(LIBRARIES.exists(), "aiobotocore is not installed; ./dev test installs it")
class Aiobotocore(WithMockCloud):
    @classmethod
    def setUpClass(cls):
        cls.strata = cls.enterClassContext(strata_storage.Emulator("--buckets", "shop"))

    def test_clients_from_before_and_from_inside_the_block(self):
        run = self.enterContext(asyncio.Runner()).run

        def client(profile, **options):
            session = importlib.import_module("aiobotocore.session").AioSession(profile=profile)
            made = run(session.create_client("s3", **options).__aenter__())
            self.addCleanup(lambda: run(made.close()))
            return made

        def put(s3):
            run(s3.put_object(Bucket="shop", Key="k", Body=b"v"))

        usual, with_role, explicit = client(None), client("role"), client(None, endpoint_url=self.cloud)
        with self.strata.exported():
            for s3 in (usual, with_role, client(None), client("role")):
                put(s3)
                url = run(s3.generate_presigned_url("get_object", {"Bucket": "shop", "Key": "k"}))
                self.assertTrue(url.startswith(f"{self.strata.endpoint}/shop/k?"), url)
            self.reaches_cloud(lambda: put(explicit), "PUT .*AKIADEVELOPER")
        self.assertEqual(self.strata.requests.count(key="k", status=200), 4)
        self.reaches_cloud(lambda: put(usual), "CONNECT shop.s3")

    def test_a_filesystem_that_was_connected_before(self):
        files = importlib.import_module("s3fs").S3FileSystem(profile="endpoint")
        self.reaches_cloud(lambda: files.pipe("shop/file", b"v"), "PUT .*AKIAENDPOINT")
        with self.strata.exported():
            files.pipe("shop/file", b"v")
            self.assertEqual(files.cat("shop/file"), b"v")
        self.reaches_cloud(lambda: files.pipe("shop/file", b"v"), "PUT .*AKIAENDPOINT")


if __name__ == "__main__":
    unittest.main(verbosity=2)
