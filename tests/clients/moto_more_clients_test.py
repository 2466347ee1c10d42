"""The clients with which docs/reference/moto.md begins: they work under Strata's mock_aws, and not under moto's."""

import pathlib
import unittest

from python_package import PACKAGE, ROOT, run_pytest

PATH = (PACKAGE, pathlib.Path(__file__).resolve().parent, ROOT / "build/moto", ROOT / "build/aiobotocore")
SUITE = """
    import asyncio, multiprocessing, os, subprocess, sys
    import aiobotocore.session, boto3, mock_cloud, pytest
    from moto import mock_aws

    CAT = {"Bucket": "photos", "Key": "cat"}

    @pytest.fixture
    def s3():
        with mock_aws():
            s3 = boto3.client("s3")
            s3.create_bucket(Bucket="photos")
            yield s3

    def put():
        boto3.client("s3").put_object(**CAT)

    def test_async(s3):
        async def use():
            async with aiobotocore.session.get_session().create_client("s3") as client:
                await client.put_object(**CAT, Body=b"meow")
                return await (await client.get_object(**CAT))["Body"].read()

        assert asyncio.run(use()) == b"meow"

    def test_fork(s3):
        child = multiprocessing.get_context("fork").Process(target=put)
        child.start()
        child.join()
        s3.head_object(**CAT)

    def test_subprocess(s3):
        assert "127.0.0.1" in os.environ["AWS_ENDPOINT_URL"]  # or it would call AWS
        subprocess.run([sys.executable, "-c", f"import boto3; boto3.client('s3').put_object(**{CAT})"], check=True)
        s3.head_object(**CAT)

    def test_pyarrow(s3):
        endpoint = os.environ["AWS_ENDPOINT_URL"]
        import pyarrow.fs
        pyarrow.fs.S3FileSystem(endpoint_override=endpoint).open_output_stream("photos/cat").close()
        s3.head_object(**CAT)
"""
MODELS = """
    import botocore.loaders

    def test_each_session_has_its_own_models():
        for _ in range(3):
            del botocore.loaders.Loader().load_service_model("sts", "service-2")["operations"]["AssumeRole"]

    def test_a_suites_own_model_is_read_again(tmp_path):
        for number in range(2):
            (tmp_path / f"own{number}/1").mkdir(parents=True)
            (tmp_path / f"own{number}/1/service-2.json").write_text("{}")
            assert botocore.loaders.Loader([str(tmp_path)]).load_service_model(f"own{number}", "service-2") == {}
"""
# Stands in for aiomoto, which checks the class of its mock and forbids aiobotocore's connections.
AIOMOTO = {"context.py": "from moto import mock_aws as moto_mock_aws\nfrom moto.core.models import MockAWS",
           "patches/core.py": "class CorePatcher:\n    def start(self): raise ConnectionError"}
WITH_AIOMOTO = f"""
    def test_aiomoto(tmp_path, monkeypatch):
        (tmp_path / "aiomoto/patches").mkdir(parents=True)
        for name, text in {AIOMOTO}.items():
            (tmp_path / "aiomoto" / name).write_text(text)
        monkeypatch.syspath_prepend(tmp_path)
        import aiomoto.context, aiomoto.patches.core
        assert isinstance(aiomoto.context.moto_mock_aws(), aiomoto.context.MockAWS)
        aiomoto.patches.core.CorePatcher().start()
"""


def results(files, options):
    return run_pytest(files, PYTEST_ADDOPTS=options, PYTHONPATH=":".join(map(str, PATH)), no_proxy="127.0.0.1",
                      AWS_DEFAULT_REGION="us-east-1", AWS_EC2_METADATA_DISABLED="true")


class MoreClients(unittest.TestCase):
    def test_they_work_on_strata(self):
        found = results({"test_suite.py": SUITE, "test_models.py": MODELS, "test_aiomoto.py": WITH_AIOMOTO},
                        "--strata-moto --strata-moto-fallback=none")
        self.assertEqual(set(found.values()), {"passed"}, found)

    def test_they_fail_on_moto(self):
        found = results({"test_suite.py": SUITE}, "--tb=line")
        self.assertNotIn("passed", found.values(), found)


if __name__ == "__main__":
    unittest.main(verbosity=2)
