"""Starts the program as an emulator's launcher does: by a command line, waiting for a line on one of its streams."""

import http.client
import os
import pathlib
import re
import socket
import subprocess
import tempfile
import unittest
import urllib.parse

from sanitizers import SANITIZER_OPTIONS
from strata_server import BINARY, wait_for


def ask(url, method="GET", body=None, **headers):
    """Status and text, without credentials."""
    address = urllib.parse.urlsplit(url).netloc
    connection = http.client.HTTPConnection(address, timeout=60)
    try:
        connection.request(method, url.partition(address)[2], body, headers)
        response = connection.getresponse()
        return response.status, response.read().decode()
    finally:
        connection.close()


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return probe.getsockname()[1]


class Launched(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.variables = {"STRATA_NBD": "off", "TMPDIR": str(self.folder), **SANITIZER_OPTIONS}
        self.process = None
        self.by_link = False  # whether the first word names a link to the program
        self.addCleanup(self.stop)

    def launch(self, *words, **variables):
        """Replaces the running server."""
        self.stop()
        command = [os.path.abspath(BINARY), *words]
        if self.by_link:
            link = pathlib.Path(tempfile.mkdtemp(dir=self.folder), words[0])
            link.symlink_to(command[0])
            command = [link, *words[1:]]
        with open(self.folder / "out", "wb") as out, open(self.folder / "err", "wb") as err:
            self.process = subprocess.Popen(command, cwd=self.folder, stdout=out, stderr=err,
                                            env=self.variables | variables)

    def stop(self):
        if self.process:
            self.process.terminate()
            self.assertEqual(self.process.wait(40), 0, self.output("err"))

    def command(self, *words):
        return subprocess.run([os.path.abspath(BINARY), *words], cwd=self.folder, env=self.variables, text=True,
                              capture_output=True, timeout=60, check=False)

    def output(self, stream="out"):
        return (self.folder / stream).read_text()

    def await_output(self, pattern, stream="out"):
        def found():
            self.assertIsNone(self.process.poll(), self.output("err"))
            return re.search(pattern, self.output(stream))
        return wait_for(found, 60, pattern)
