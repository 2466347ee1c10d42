"""A small project with planted bugs, and pytest --strata-fault-test on it."""

import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

from python_package import PACKAGE, user_environment

# The APIs' descriptions are read once.
CONFTEST = """
import boto3, botocore.session, functools, pytest
botocore.session.create_loader = functools.cache(botocore.session.create_loader)

@pytest.fixture
def s3(strata):
    client = strata.s3()
    client.create_bucket(Bucket="shop")
    client.put_object(Bucket="shop", Key="a", Body="1")
    return client
"""
SHOP = """
from botocore.exceptions import ClientError

def put(s3, key):
    s3.put_object(Bucket="shop", Key=key, Body="1")

def get(s3, key):
    return s3.get_object(Bucket="shop", Key=key)["Body"].read()

def try_put(s3, key):
    try:
        put(s3, key)
    except ClientError:
        return False
    return True

def handle(s3, key):
    try:
        return {"status": 200, "body": get(s3, key)}
    except Exception:
        return {"status": 500}

# The rest have a bug each.

def names(s3):
    return [entry["Key"] for entry in s3.list_objects_v2(Bucket="shop").get("Contents", [])]

def save(s3, key):
    try:
        put(s3, key)
    except ClientError:
        pass  # save's bug

def exists(s3, key):
    try:
        return bool(s3.head_object(Bucket="shop", Key=key))
    except ClientError:
        return False

def credit(s3, key):
    while True:
        old = s3.get_object(Bucket="shop", Key=key)
        try:
            return s3.put_object(Bucket="shop", Key=key, Body=str(int(old["Body"].read()) + 1), IfMatch=old["ETag"])
        except ClientError as error:
            if error.response["Error"]["Code"] != "PreconditionFailed":
                raise
"""
HEAD = "import asyncio, boto3, os, pytest, shop, threading, unittest, uuid\n"


class SuiteCase(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.write("conftest.py", CONFTEST)
        self.write("shop.py", SHOP)
        self.output = ""

    def write(self, name, text):
        (self.folder / name).write_text(HEAD * name.startswith("test_") + text)

    def explore(self, *options, status, packages=()):
        """The new findings, each with its number of tests."""
        environment = user_environment(PYTEST_DISABLE_PLUGIN_AUTOLOAD="1", AWS_DEFAULT_REGION="us-east-1",
                                       PYTHONPATH=os.pathsep.join(map(str, [PACKAGE, *packages])))
        # The budget is to end no search on a busy machine.
        done = subprocess.run([sys.executable, "-m", "pytest", "-p", "strata_storage.fixtures", "--strata-fault-test",
                               "--strata-fault-time=8m", *options], cwd=self.folder, env=environment,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=600, check=False)
        self.output = done.stdout
        self.assertEqual(done.returncode, status, self.output)
        return {cause: int(tests) for cause, tests in re.findall(r"(?m)^NEW: (.*)  \((\d+) test", self.output)}
