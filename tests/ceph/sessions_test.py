"""The console on servers that share a Ceph cluster: sessions, wrong secrets and jobs hold on all of them."""

import functools
import http.client
import json
import os
import pathlib
import unittest

import boto3

from ceph_cluster import POOL, missing_programs
from gateways import Gateways, at_once
from strata_server import ACCESS_KEY, SECRET_KEY, wait_for


class Page:
    """Calls as the page makes them, from an address of its own."""

    def __init__(self, address="127.0.0.1"):
        self.address, self.cookie, self.body = address, "", b""

    def call(self, server, method, path, body=None, marked=True):
        """The status."""
        connection = http.client.HTTPConnection(server.admin.removeprefix("http://"), timeout=60,
                                                source_address=(self.address, 0))
        try:
            connection.request(method, "/console/" + path, None if body is None else json.dumps(body),
                               {"Cookie": self.cookie, **({"X-Strata-Console": "1"} if marked else {})})
            answer = connection.getresponse()
            self.body = answer.read()
            if method == "POST":
                self.cookie = answer.getheader("set-cookie", self.cookie).partition(";")[0]
            return answer.status
        finally:
            connection.close()

    def sign_in(self, server, key=ACCESS_KEY, secret=SECRET_KEY):
        return self.call(server, "POST", "session", {"access_key": key, "secret": secret})

    def jobs(self, server):
        self.call(server, "GET", "images")
        return json.loads(self.body)["jobs"]


@unittest.skipIf(missing_programs(), missing_programs())
class Console(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.gateways = cls.enterClassContext(Gateways(2))
        cls.one, cls.two = cls.gateways.servers

    def signed_in(self, server, *keys):
        page = Page()
        self.assertEqual(page.sign_in(server, *keys), 200, page.body)
        return page

    def another_server(self):
        server = self.gateways.add()
        self.addCleanup(server.stop)
        return server

    def test_a_session_outlives_its_server_and_ends_everywhere(self):
        first = self.another_server()
        page = self.signed_in(first)
        first.kill()
        self.assertEqual(page.call(self.one, "PUT", "s3?strata-path=%2Fbox%2Fkey", "text"), 200)
        self.assertEqual(page.call(self.another_server(), "GET", "control/v1/status"), 200)
        self.assertEqual(page.call(self.two, "DELETE", "session", marked=False), 403)
        self.assertEqual(page.call(self.two, "DELETE", "session"), 200)
        self.assertEqual(page.call(self.one, "GET", "control/v1/status"), 401)

    def test_the_pool_has_neither_secret_nor_cookie(self):
        token = self.signed_in(self.one).cookie.partition("=")[2]
        stored = b""
        for shard in self.gateways.shards():
            for line in self.gateways.rados("listomapvals", shard):
                # Names that can be printed are; all else is as hexdump -C shows it.
                stored += bytes.fromhex(line[8:line.index("|")]) if line.endswith("|") else line.encode()
        self.assertIn(b"wsession/", stored)
        for secret in (SECRET_KEY.encode(), token.encode(), bytes.fromhex(token)):
            self.assertNotIn(secret, stored)

    def test_a_session_can_do_no_more_than_its_key(self):
        iam = boto3.client("iam", "us-east-1", endpoint_url=self.one.endpoint, aws_access_key_id=ACCESS_KEY,
                           aws_secret_access_key=SECRET_KEY)
        iam.create_user(UserName="ann")
        iam.attach_user_policy(UserName="ann", PolicyArn="arn:aws:iam::aws:policy/AdministratorAccess")
        key = iam.create_access_key(UserName="ann")["AccessKey"]
        page = self.signed_in(self.one, key["AccessKeyId"], key["SecretAccessKey"])
        paths = ("s3?strata-path=%2Fbox", "control/v1/status")
        self.assertEqual([page.call(self.two, "GET", path) for path in paths], [200, 200])
        iam.delete_access_key(UserName="ann", AccessKeyId=key["AccessKeyId"])
        self.assertEqual([page.call(self.two, "GET", path) for path in paths], [403, 403])

    def test_a_new_root_password_ends_sessions(self):
        page = self.signed_in(self.one)
        self.gateways.more = {"STRATA_ROOT_PASSWORD": "another-secret-0123456789"}
        self.addCleanup(self.gateways.more.clear)
        self.assertEqual(page.call(self.another_server(), "GET", "control/v1/status"), 401)

    def test_wrong_secrets_count_together(self):
        page = Page("127.0.0.2")
        for server in (self.one, self.two) * 2:
            self.assertEqual(page.sign_in(server, secret="wrong"), 403)
        # The wait doubles, so a slow machine only needs a few more. The third server alone would take all five.
        third = self.another_server()
        statuses = at_once(*[functools.partial(page.sign_in, third, secret="wrong")] * 5)
        self.assertIn(429, statuses)
        self.assertEqual(Page("127.0.0.3").sign_in(third), 200)

    def test_a_full_pool_lets_people_in_to_delete(self):
        s3 = self.one.boto3()
        s3.put_object(Bucket="box", Key="large", Body=os.urandom(2 << 20))
        quota = functools.partial(self.gateways.cluster.ceph, "osd", "pool", "set-quota", POOL, "max_bytes")
        page = self.signed_in(self.one)

        def puts():
            return page.call(self.one, "PUT", "s3?strata-path=%2Fbox%2Fmore", "x" * 10_000) == 200
        s3.put_object(Bucket="box", Key="ballast", Body=os.urandom(2 << 20))
        self.addCleanup(wait_for, puts, 60, "room again")
        self.addCleanup(quota, "0")
        quota(str(1 << 20))
        wait_for(lambda: not puts(), 60, "the quota to count")
        late = self.signed_in(self.two)
        self.assertEqual(late.call(self.one, "DELETE", "s3?strata-path=%2Fbox%2Flarge"), 204)
        self.assertEqual(late.call(self.one, "DELETE", "session"), 200)
        self.assertEqual(late.call(self.two, "GET", "session"), 401)

    def test_every_server_tells_of_a_job(self):
        page = self.signed_in(self.one)
        image = pathlib.Path(self.one.folder, "image.raw")
        image.write_bytes(os.urandom(1 << 20))
        for server, volume in ((self.one, "first"), (self.two, "second")):
            wish = {"action": "import", "volume": volume, "source": str(image), "on": "ceph"}
            self.assertEqual(page.call(server, "POST", "images", wish), 202, page.body)
        wait_for(lambda: all(job["ended"] for job in page.jobs(self.two)), 60, "the jobs to end")
        self.assertEqual([(job["job"], job["volume"], job["failed"]) for job in page.jobs(self.one)],
                         [(2, "second", False), (1, "first", False)])
        self.assertEqual(page.call(self.one, "PUT", "volumes/sent/image?size_bytes=0&on=ceph", "x" * 4094), 201)
        for volume in ("first", "sent"):
            self.assertEqual(page.call(self.two, "GET", f"volumes/{volume}/image"), 200, page.body)
        self.assertEqual(page.body[:4096], json.dumps("x" * 4094).encode())


if __name__ == "__main__":
    unittest.main(verbosity=2)
