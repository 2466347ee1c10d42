"""Data that a suite loads once: the fixture strata_state, and prepared_state() under mock_aws."""

import unittest

from python_package import PACKAGE, ROOT, run_pytest

SHARED = """
    import boto3
    import mock_cloud  # keeps the process on loopback
    import pytest

    loads = []


    def load(strata):
        loads.append(strata)
        boto3.client("s3").create_bucket(Bucket="photos")
        strata.s3().put_object(Bucket="photos", Key="cat", Body=b"meow")


    def use_and_spoil():
        s3 = boto3.client("s3")
        assert s3.get_object(Bucket="photos", Key="cat")["Body"].read() == b"meow"
        s3.delete_object(Bucket="photos", Key="cat")
        s3.delete_bucket(Bucket="photos")
"""
FIXTURE = SHARED + """
    from strata_storage import Emulator


    @pytest.fixture
    def strata_state():
        return load


    @pytest.mark.parametrize("turn", range(3))
    def test_loaded_once(strata, turn):
        assert strata.requests() == [] and loads.count(strata) == 1
        use_and_spoil()


    @pytest.mark.parametrize("strata_state", [None])
    def test_without_a_state(strata):
        assert strata.s3().list_buckets()["Buckets"] == []


    def test_a_reset_returns_to_it(strata):
        use_and_spoil()
        strata.reset()
        use_and_spoil()
        assert loads.count(strata) == 1


    class TestFile:
        @pytest.fixture
        def strata_state(self, tmp_path):
            with Emulator() as other, other.exported():
                load(other)
                other.states.save("mine", tmp_path / "file")
                assert other.states() == ["mine"]
            return tmp_path / "file"

        def test_a_file(self, strata_temporary):
            use_and_spoil()
"""
MOCK = SHARED + """
    from moto import mock_aws
    from strata_storage.moto import ServiceNotAvailable, prepared_state


    class TestPrepared:
        @pytest.fixture(scope="class", autouse=True)
        def photos(self):
            with prepared_state(load):
                yield

        @pytest.mark.parametrize("turn", range(2))
        @mock_aws
        def test_loaded_once(self, turn):
            assert len(loads) == 1
            use_and_spoil()


    @mock_aws
    def test_empty_after_the_block():
        assert boto3.client("s3").list_buckets()["Buckets"] == []


    def test_motos_services_are_refused():
        with pytest.raises(ServiceNotAvailable, match="moto's own services"):
            with prepared_state(lambda _: boto3.client("dynamodb", "eu-west-1").list_tables()):
                pass
"""


class Prepared(unittest.TestCase):
    def passes(self, count, suite, options):
        results = run_pytest({"test_suite.py": suite, "pytest.ini": f"[pytest]\naddopts = {options}"},
                             PYTHONPATH=f"{PACKAGE}:{ROOT}/tests/clients:{ROOT}/build/moto", no_proxy="127.0.0.1",
                             AWS_EC2_METADATA_DISABLED="true")
        self.assertEqual(list(results.values()), ["passed"] * count, results)

    def test_the_fixture_under_xdist(self):
        self.passes(6, FIXTURE, "-p xdist.plugin -n 2")

    def test_under_mock_aws(self):
        self.passes(4, MOCK, "--strata-moto")


if __name__ == "__main__":
    unittest.main()
