"""Directories that one server of a pool renames, as the other sees them, also when the first is killed."""

import concurrent.futures
import contextlib
import http.client
import unittest

from gateways import Gateways
from plain_http import DEVELOPMENT, Line, Request, shared_key
from strata_server import wait_for

FILES = 100


class Renames(unittest.TestCase):
    def setUp(self):
        self.gateways = self.enterContext(Gateways(2, buckets="box", environment={
            "STRATA_AZURE": "127.0.0.1:0", "STRATA_AZURE_CLIENTS": "local", "STRATA_AZURE_HNS": "on"}))
        self.mover, reader = self.gateways.servers
        self.address = self.mover.status()["listeners"]["azure"]
        self.s3 = reader.boto3()
        self.renames = 0

    def rename_until_killed(self):
        with Line(self.address) as line, contextlib.suppress(ConnectionError, http.client.HTTPException):
            for old, new in ["az", "za"] * 500:
                request = Request("PUT", f"/devstoreaccount1/box/{new}", headers={"x-ms-rename-source": f"/box/{old}"})
                self.assertEqual(line.send(shared_key(request, DEVELOPMENT)).status, 201)
                self.renames += 1

    def whole_tree(self):
        keys = [one["Key"] for one in self.s3.list_objects_v2(Bucket="box")["Contents"]]
        self.assertIn("".join(key[0] for key in keys), ("a" * FILES, "z" * FILES))
        return keys

    def test_the_other_server_sees_the_old_tree_or_the_new(self):
        for number in range(FILES):
            self.s3.put_object(Bucket="box", Key=f"a/{number}", Body=str(number))
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            renaming = pool.submit(self.rename_until_killed)
            try:
                wait_for(lambda: self.whole_tree() and (self.renames > 5 or renaming.done()), 120, "several renames")
                self.gateways.rados("ls")  # meanwhile, the next rename begins
            finally:
                self.mover.kill()
            renaming.result()
        for key in self.whole_tree():
            self.assertEqual(self.s3.get_object(Bucket="box", Key=key)["Body"].read().decode(), key[2:])


if __name__ == "__main__":
    unittest.main()
