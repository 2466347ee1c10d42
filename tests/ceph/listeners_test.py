"""A listener hears the changes that are made through every server of a Ceph cluster."""

import contextlib
import json
import signal
import subprocess
import unittest

from minio import Minio

from ceph_cluster import missing_programs
from gateways import Gateways, wire
from strata_server import ACCESS_KEY, SECRET_KEY

PUT, DELETE = "s3:ObjectCreated:Put", "s3:ObjectRemoved:Delete"


@unittest.skipIf(missing_programs(), missing_programs())
class Listeners(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.gateways = cls.enterClassContext(Gateways(2))
        cls.one, cls.two = cls.gateways.servers

    def listen(self, server):
        """A function that gives the kinds and keys of the next events."""
        client = Minio(server.s3_address, ACCESS_KEY, SECRET_KEY, secure=False, region="us-east-1")
        # The library's own iterator would connect late, and again in silence.
        answer = client._execute("GET", "box", preload_content=False, query_params={"events": [PUT, DELETE]})
        self.addCleanup(answer.close)

        def hear(count):
            records = [json.loads(answer.readline())["Records"][0] for _ in range(count)]
            return [(record["eventName"], record["s3"]["object"]["key"]) for record in records]
        return hear

    def change(self, server, method, key, bucket="box"):
        with contextlib.closing(wire(server)) as client:
            self.assertLess(client.request(method, f"/{bucket}/{key}").status, 300)
        return PUT if method == "PUT" else DELETE, key

    def another_server(self):
        server = self.gateways.add()
        self.addCleanup(server.stop)
        return server

    def test_changes_of_a_key_come_once_and_in_order_and_none_from_before(self):
        early = self.listen(self.one)
        before = self.change(self.two, "PUT", "before")
        listeners = [self.listen(self.one), self.listen(self.two)]
        self.change(self.two, "PUT", "elsewhere", bucket="kill")
        turns = [(self.two, "PUT"), (self.one, "DELETE"), (self.one, "PUT"), (self.two, "DELETE")] * 15
        made = [self.change(server, method, "key") for server, method in turns] + [self.change(self.two, "PUT", "last")]
        self.assertEqual(early(1), [before])
        for hear in (early, *listeners):
            self.assertEqual(hear(len(made)), made)

    def test_a_server_is_heard_from_its_first_change_to_its_last(self):
        hear = self.listen(self.one)
        server = self.another_server()
        made = [self.change(server, "PUT", key) for key in ("first", "last")]
        self.assertEqual(server.stop(), 0)
        self.assertEqual(hear(2), made)

    def test_more_events_at_once_than_a_listener_may_be_behind(self):
        keys = [f"many/{number:04}" + "k" * 500 for number in range(600)]
        with contextlib.closing(wire(self.two)) as client:
            self.assertEqual({client.request("PUT", "/box/" + key).status for key in keys}, {200})
        hear = self.listen(self.one)
        s3 = self.two.boto3()
        self.one.process.send_signal(signal.SIGSTOP)
        try:
            s3.delete_objects(Bucket="box", Delete={"Objects": [{"Key": key} for key in keys]})
        finally:
            self.one.process.send_signal(signal.SIGCONT)
        self.assertEqual(sorted(hear(len(keys))), [(DELETE, key) for key in keys])

    def test_strata_watch(self):
        command = [self.one.binary, "watch", "box", "--count", "1", "--timeout", "60s", "--json",
                   "--data", self.one.data]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as watch:
            self.assertEqual(watch.stderr.readline(), "watching box\n")
            self.change(self.two, "PUT", "watched")
            self.assertEqual(json.loads(watch.stdout.readline())["key"], "watched")

    def test_a_server_that_stands_still_holds_up_nobody_and_catches_up(self):
        slow = self.another_server()
        hear_slowly = self.listen(slow)
        slow.process.send_signal(signal.SIGSTOP)
        try:
            made = [self.change(self.one, "PUT", "a")]
            hear = self.listen(self.one)
            made.append(self.change(self.two, "PUT", "b"))
            self.assertEqual(hear(1), made[1:])
        finally:
            slow.process.send_signal(signal.SIGCONT)
        self.assertEqual(hear_slowly(2), made)
        last = self.change(slow, "PUT", "c")
        self.assertEqual(hear(1), [last])
        self.assertNotIn("cluster.cut_off", self.one.log() + self.two.log() + slow.log())

    def test_the_others_are_heard_when_one_dies(self):
        dead = self.another_server()
        self.listen(dead)
        hear = self.listen(self.one)
        dead.kill()
        made = [self.change(server, "PUT", "after") for server in (self.one, self.two)]
        self.assertEqual(hear(2), made)


if __name__ == "__main__":
    unittest.main(verbosity=2)
