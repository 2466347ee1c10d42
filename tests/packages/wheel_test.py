"""The wheel in a clean virtual environment: the command, and the fixtures in a test of a user's."""

import pathlib
import sys
import tempfile
import textwrap
import unittest

import three_uses
from artefacts import ROOT, build, run

USER_TEST = """
    import importlib.resources
    import urllib.request

    import boto3
    import pytest


    def client(server):
        return boto3.client("s3", endpoint_url=server.endpoint, region_name=server.region,
                            aws_access_key_id=server.access_key, aws_secret_access_key=server.secret_key)


    def test_stores(strata_s3, strata_bucket):
        s3 = client(strata_s3)
        s3.put_object(Bucket=strata_bucket, Key="k", Body=b"v")
        assert s3.get_object(Bucket=strata_bucket, Key="k")["Body"].read() == b"v"


    def test_gets_a_bucket_of_its_own(strata_s3, strata_bucket):
        assert "Contents" not in client(strata_s3).list_objects_v2(Bucket=strata_bucket)


    def test_has_a_volume(strata_volume):
        assert strata_volume.startswith("nbd://127.0.0.1:")


    def test_has_the_other_clouds(strata_gcs, strata_azure):
        assert urllib.request.urlopen(strata_gcs + "/storage/v1/b?project=p").status == 200
        assert "BlobEndpoint=http://127.0.0.1:" in strata_azure


    def test_has_faults(strata):
        with strata.fault("error", operation="CreateBucket", times=1) as fault:
            boto3.client("s3").create_bucket(Bucket="demo")
        assert fault.hits == 1
        assert [request.status for request in strata.requests()] == [503, 200]
        assert strata.cost().traffic["aws"] > 0


    def test_starts_afresh(strata):
        assert strata.s3().list_buckets()["Buckets"] == []


    def test_names_a_missing_library(strata):
        with pytest.raises(ImportError, match="pip install google-cloud-storage"):
            strata.gcs()


    def test_is_typed():
        assert (importlib.resources.files("strata_storage") / "py.typed").is_file()
"""


class Wheel(unittest.TestCase):
    def environment(self, folder, *packages):
        run(sys.executable, "-m", "venv", folder)
        run(f"{folder}/bin/pip", "install", "--quiet", "--disable-pip-version-check", *packages, timeout=3600)
        return pathlib.Path(folder) / "bin"

    def test_the_built_file_gives_the_command_and_the_fixtures(self):
        with tempfile.TemporaryDirectory() as folder:
            bin_folder = self.environment(f"{folder}/venv", build("package", "wheel"), "pytest", "pytest-xdist",
                                          "boto3")
            self.assertTrue(run(bin_folder / "strata", "version").startswith("strata "))
            self.assertFalse((bin_folder / "minio").exists())
            run(bin_folder / "strata-link", "minio")
            self.assertTrue(run(bin_folder / "minio", "--version").startswith("minio version RELEASE."))
            test = pathlib.Path(folder) / "test_user.py"
            test.write_text(textwrap.dedent(USER_TEST))
            for workers in ("0", "2"):
                self.assertIn("8 passed", run(bin_folder / "pytest", "-q", "-n", workers, test, cwd=folder))
            three_uses.do_all(bin_folder / "strata")

    def test_a_git_url_gives_the_command(self):
        with tempfile.TemporaryDirectory() as folder:
            bin_folder = self.environment(f"{folder}/venv", f"git+file://{ROOT}")
            self.assertTrue(run(bin_folder / "strata", "version").startswith("strata "))


if __name__ == "__main__":
    unittest.main(verbosity=2)
