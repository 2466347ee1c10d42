"""pytest --strata-moto, with and without moto. The same suites run on moto itself, which is in build/moto."""

import pathlib
import unittest

from python_package import PACKAGE, ROOT, blocks_of, run_pytest

HERE = pathlib.Path(__file__).resolve().parent
MOTO = ROOT / "build/moto"
CONFTEST = """
    import socket

    import mock_cloud  # keeps the process on loopback
    import pytest
    from moto import mock_aws


    @pytest.fixture
    def mocked():
        with mock_aws():
            yield


    @pytest.fixture
    def closed_port():
        with socket.socket() as bound:
            bound.bind(("127.0.0.1", 0))
            yield bound.getsockname()[1]
"""
OTHER_SERVICES = """
    import asyncio

    import aiobotocore.session
    import boto3
    import requests
    import responses
    from moto import mock_aws
    from moto.server import ThreadedMotoServer

    session = boto3.Session("any", "keys", region_name="eu-west-1")
    dynamodb = session.client("dynamodb")


    def create_table():
        dynamodb.create_table(TableName="orders", BillingMode="PAY_PER_REQUEST",
                              KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
                              AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}])


    def test_moto_is_reset_too():
        for _ in range(2):
            mock_aws(create_table)()


    def test_aiobotocore():
        @mock_aws
        async def use_both():
            create_table()
            create_client = aiobotocore.session.get_session().create_client
            async with create_client("s3") as s3, create_client("dynamodb", "eu-west-1") as tables:
                await s3.create_bucket(Bucket="photos")
                await s3.put_object(Bucket="photos", Key="cat", Body=b"meow")
                found = await s3.get_object(Bucket="photos", Key="cat")
                return await found["Body"].read(), (await tables.list_tables())["TableNames"]

        assert asyncio.run(use_both()) == (b"meow", ["orders"])


    def test_through_a_server(mocked):
        create_table()
        server = ThreadedMotoServer(port=0)
        server.start()
        url = "http://%s:%d" % server.get_host_and_port()
        client = session.client("dynamodb", endpoint_url=url)
        assert client.list_tables()["TableNames"] == ["orders"]
        requests.post(url + "/moto-api/reset")
        assert client.list_tables()["TableNames"] == []
        server.stop()


    @mock_aws(config={"iam": {"load_aws_managed_policies": True}})
    def test_iam_and_its_config_are_motos():
        session.client("iam").get_policy(PolicyArn="arn:aws:iam::aws:policy/AmazonEC2FullAccess")


    def test_the_suites_own_responses_come_first():
        @mock_aws
        def fetch():
            responses.get("https://mine.s3.amazonaws.com/", "mine", match=[responses.matchers.query_param_matcher({})])
            return requests.get("https://mine.s3.amazonaws.com/").text

        assert fetch() == responses.activate(fetch)() == "mine"
"""
SUITE = {"conftest.py": CONFTEST, "test_suite.py": (HERE / "moto_suite.py").read_text()}
DIFFERENCES = {"test_differences.py": (HERE / "moto_differences.py").read_text()}


class Option(unittest.TestCase):
    def passes(self, files, options, libraries):
        results = run_pytest({**files, "pytest.ini": f"[pytest]\naddopts = {options}"},
                             PYTHONPATH=":".join(map(str, [PACKAGE, HERE, *libraries])), no_proxy="127.0.0.1",
                             ANSWERS="strata" if "--strata-moto" in options else "moto",
                             AWS_EC2_METADATA_DISABLED="true")
        self.assertEqual({name: result for name, result in results.items() if result != "passed"}, {})

    def test_without_moto(self):
        self.passes({**SUITE, "test_manual.py": blocks_of("docs/reference/moto.md", "python")[0]}, "--strata-moto", [])

    def test_beside_moto_under_xdist(self):
        self.passes({**SUITE, **DIFFERENCES, "test_others.py": OTHER_SERVICES}, "--strata-moto -p xdist.plugin -n 2",
                    [MOTO, ROOT / "build/aiobotocore"])

    def test_without_the_option_moto_itself_passes(self):
        self.passes({**SUITE, **DIFFERENCES}, "-k 'not test_the_program'", [MOTO])


if __name__ == "__main__":
    unittest.main(verbosity=2)
