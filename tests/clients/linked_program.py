"""Starts the program through a link, as a suite that was written for another server does."""

import os
import pathlib
import re
import subprocess
import tempfile

import boto3
from botocore.config import Config
from sanitizers import SANITIZER_OPTIONS
from strata_server import BINARY, READY_SECONDS, wait_for

ROOT_KEYS = ("minioadmin", "minioadmin")


class Linked:
    """A folder with the link, which is also the program's home and working directory."""

    def __init__(self, name="minio"):
        self.scratch = tempfile.TemporaryDirectory()
        self.folder = pathlib.Path(self.scratch.name)
        self.link = self.folder / name
        self.link.symlink_to(os.path.abspath(BINARY))
        self.process = None

    def __enter__(self):
        return self

    def __exit__(self, *_):
        if self.process:
            self.process.terminate()
            self.process.wait(40)
        self.scratch.cleanup()

    def begin(self, *words, **variables):
        with open(self.folder / "out", "wb") as out, open(self.folder / "err", "wb") as err:
            self.process = subprocess.Popen([self.link, *words], cwd=self.folder, stdout=out, stderr=err,
                                            env={"HOME": str(self.folder), **SANITIZER_OPTIONS, **variables})
        return self

    def output(self, stream="err"):
        return (self.folder / stream).read_text()

    def expect(self, pattern, stream="err"):
        wait_for(lambda: self.process.poll() is not None or re.search(pattern, self.output(stream)), READY_SECONDS,
                 pattern)
        found = re.search(pattern, self.output(stream))
        assert found, self.output()
        return found

    @property
    def endpoint(self):
        return self.expect(r"API: (\S+)\s")[1]

    def client(self, key=ROOT_KEYS[0], secret=ROOT_KEYS[1], service="s3", region="us-east-1"):
        return boto3.client(service, endpoint_url=self.endpoint, region_name=region, aws_access_key_id=key,
                            aws_secret_access_key=secret, config=Config(retries={"total_max_attempts": 1}))
