"""A server for the tests of saved states."""

import contextlib
import http.client
import json
import subprocess
import unittest

from strata_server import StrataServer


class StateCase(unittest.TestCase):
    def start(self, *arguments, testing=True):
        """The new server becomes self.server. Earlier ones keep running."""
        self.server = self.enterContext(StrataServer(arguments=[
            *(["--testing"] if testing else []), "--replicas", "1", "--buckets", "photos", *arguments]))
        self.s3 = self.server.boto3()

    def restart(self):
        self.server.kill()
        self.server.start()
        self.s3 = self.server.boto3()

    def verb(self, *words):
        return self.server.run_verb(*map(str, words)).stdout

    def refusal(self, *words):
        done = self.server.run_verb("state", *map(str, words), check=False)
        self.assertIn(done.returncode, (1, 2), done.stdout)
        return done.stderr

    def http(self, method, path, body=None, status=200, **headers):
        """path: below /_strata/v1, unless it begins with a slash."""
        with contextlib.closing(http.client.HTTPConnection(self.server.s3_address, timeout=60)) as connection:
            target = path if path.startswith("/") else "/_strata/v1/" + path
            connection.request(method, target, body and json.dumps(body), headers)
            response = connection.getresponse()
            text = response.read()
        self.assertEqual(response.status, status, text)
        return json.loads(text)

    def save(self, name="one"):
        return self.http("POST", f"states/{name}/save")

    def restore(self, name="one"):
        return self.http("POST", f"states/{name}/restore")

    def move_to_a_new_server(self, *arguments):
        """The present state becomes its state `one`."""
        file = self.server.folder / "one.state"
        self.verb("state", "save", "moved", "--to", file)
        self.start(*arguments)
        self.verb("state", "restore", "one", "--from", file)

    def names(self):
        return [state["name"] for state in self.http("GET", "states")["states"]]

    def put(self, key, body=b"v"):
        self.s3.put_object(Bucket="photos", Key=key, Body=body)

    def objects(self):
        keys = [one["Key"] for one in self.s3.list_objects_v2(Bucket="photos").get("Contents", [])]
        return {key: self.s3.get_object(Bucket="photos", Key=key)["Body"].read() for key in keys}

    def read(self, export):
        return subprocess.run(["nbdcopy", self.server.nbd_uri(export), "-"], capture_output=True, check=True,
                              timeout=60).stdout

    def write(self, export, data):
        subprocess.run(["nbdcopy", "-", self.server.nbd_uri(export)], input=data, check=True, timeout=60)
