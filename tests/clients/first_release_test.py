"""Command lines, environments and requests that worked with the first release, and small promises of HTTP.

The file runs in a network of its own, where the default ports are free and no other server can be reached.
"""

import socket
import subprocess
import unittest

import own_network
from plain_http import AMAZON, OWNER, Keys, Line, Request, Version4, shared_key
from strata_server import StrataServer, wait_for

DEFAULT_PORTS = {"gcs": 4443, "azure": 10000, "gce": 4445}
NO_ROOT_PAIR = {"STRATA_ROOT_USER": "", "STRATA_ROOT_PASSWORD": ""}


def setUpModule():
    own_network.enter()


def at(port):
    return f"127.0.0.1:{port}"


def is_open(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def as_s3_client(address, request=Request("GET", "/"), keys=OWNER, host=None, scheme=AMAZON):
    with Line(address, host) as line:
        return line.send(scheme.in_header(request, line.host, keys))


class Server(StrataServer):
    """Has the listeners that are named; S3 on a free port and no admin or NBD port, unless they are."""

    def __init__(self, environment=None, **listeners):
        super().__init__(environment=environment)
        self.asked = {"s3": at(0), "admin": "off", "nbd": "off", **listeners}

    def command(self):
        return [self.binary, "serve", "--data", str(self.data), "--replicas", "1", "--buckets", "box",
                *(word for name, address in self.asked.items() for word in ("--" + name, address))]

    def start(self):
        self.begin()
        self.listeners = wait_for(self._ready, self.ready_seconds, "the server to be ready")["listeners"]

    def __enter__(self):
        try:
            return super().__enter__()
        except BaseException:
            self.__exit__()
            raise


class Ports(unittest.TestCase):
    def assert_s3(self, address):
        self.assertIn(b"<Owner>", as_s3_client(address).body)
        self.assertIn("x-amz-request-id", as_s3_client(address).headers)

    def test_the_default_ports_are_taken_if_nobody_asks_for_them(self):
        with Server() as server:
            for name, port in DEFAULT_PORTS.items():
                self.assertEqual(server.listeners[name], at(port))
                self.assertTrue(is_open(port))

    def test_s3_gets_a_default_port_that_it_asks_for(self):
        for name, port in DEFAULT_PORTS.items():
            with self.subTest(port=port), Server(s3=at(port)) as server:
                self.assert_s3(at(port))
                self.assertEqual({one for one in DEFAULT_PORTS if server.listeners.get(one)}, {*DEFAULT_PORTS} - {name})

    def test_other_listeners_get_a_default_port_that_they_ask_for(self):
        for name, port in (("admin", 10000), ("nbd", 10000), ("website", 4445), ("azure", 4443), ("gce", 10000)):
            with self.subTest(listener=name), Server(**{name: at(port)}) as server:
                self.assertEqual([one for one, address in server.listeners.items() if address == at(port)], [name])
                self.assertTrue(is_open(port))

    def test_a_later_server_gets_a_default_port_that_it_asks_for(self):
        with Server() as first:
            for port in DEFAULT_PORTS.values():
                with self.subTest(port=port):
                    self.assertTrue(is_open(port), "the first server keeps what nobody has asked for yet")
                    with Server(s3=at(port)):
                        self.assert_s3(at(port))
                        self.assertNotIn(at(port), first.status()["listeners"].values())
            self.assert_s3(first.listeners["s3"])

    def test_a_port_that_was_asked_for_is_kept(self):
        with Server(azure=at(10000)):
            second = Server(s3=at(10000))
            self.addCleanup(second.__exit__)
            run = subprocess.run(second.command(), env=second.environment, capture_output=True, text=True, timeout=30)
            self.assertNotEqual(run.returncode, 0)
            self.assertIn("10000", run.stderr)
            with Line(at(10000)) as line:
                listing = shared_key(Request("GET", "/" + OWNER.name, {"comp": "list"}), OWNER)
                self.assertEqual(line.send(listing).status, 200)

    def test_without_s3_no_default_listener_opens(self):
        with Server(s3="off"):
            self.assertEqual([name for name, port in DEFAULT_PORTS.items() if is_open(port)], [])

    def test_without_s3_a_listener_that_was_asked_for_opens(self):
        for asked, asked_port in DEFAULT_PORTS.items():
            with self.subTest(asked=asked), Server(s3="off", **{asked: at(asked_port)}):
                self.assertEqual([name for name, port in DEFAULT_PORTS.items() if is_open(port)], [asked])


class MinioVariables(unittest.TestCase):
    def test_both_pairs_of_keys_work(self):
        minio, aws = Keys("minio-key", "minio-secret-1"), Keys("aws-key", "aws-secret-1")
        with Server({**NO_ROOT_PAIR, "MINIO_ACCESS_KEY": minio.name, "MINIO_SECRET_KEY": minio.secret,
                     "AWS_ACCESS_KEY_ID": aws.name, "AWS_SECRET_ACCESS_KEY": aws.secret}) as server:
            statuses = [as_s3_client(server.listeners["s3"], Request("GET", "/box"), keys).status
                        for keys in (minio, aws, Keys(aws.name, minio.secret))]
            self.assertEqual(statuses, [200, 200, 403])

    def test_a_region_refuses_no_client_of_another(self):
        with Server({"MINIO_REGION": "eu-west-1"}) as server:
            for region in ("eu-west-1", "us-east-1"):
                answer = as_s3_client(server.listeners["s3"], Request("GET", "/box"),
                                      scheme=Version4("AWS4", "X-Amz-", region, "s3"))
                self.assertEqual(answer.status, 200, answer.body)

    def test_a_domain_is_one_more_beside_localhost(self):
        with Server({"MINIO_DOMAIN": "minio.example.com"}) as server:
            for host in ("box.minio.example.com", "box.localhost"):
                self.assertIn(b"<ListBucketResult", as_s3_client(server.listeners["s3"], host=host).body, host)


class Requests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.listeners = cls.enterClassContext(Server(azure=at(0))).listeners

    def setUp(self):
        self.s3 = self.enterContext(Line(self.listeners["s3"]))

    def signed(self, request):
        return self.s3.send(AMAZON.in_header(request, self.s3.host, OWNER))

    def presigned(self, method, key, conditions, body=b""):
        return self.s3.send(AMAZON.in_url(Request(method, "/box/" + key, conditions, body=body), self.s3.host, OWNER))

    def test_a_connection_field_with_parameters_is_served(self):
        self.s3.send(Request("GET", "/minio/health/live"))
        kept = self.s3.connection.sock
        for name in ("Connection", "Proxy-Connection"):
            for value in ("keep-alive; timeout=5", "keep-alive, timeout=5"):
                self.assertEqual(self.signed(Request("GET", "/box", headers={name: value})).status, 200, (name, value))
                self.assertIs(self.s3.connection.sock, kept)

    def test_the_spelling_of_a_name_ends_with_its_request(self):
        spellings = ["x-ms-meta-Colour", "x-ms-meta-colour", "x-ms-meta-COLOUR"]
        seen = []
        with Line(self.listeners["azure"]) as line:
            for number, name in enumerate(spellings):
                path = f"/{OWNER.name}/box/spelled{number}"
                line.send(shared_key(Request("PUT", path, headers={"x-ms-blob-type": "BlockBlob", name: "red"}), OWNER))
                answer = line.send(shared_key(Request("HEAD", path), OWNER))
                seen += [one for one in answer.headers if one.lower() == name.lower()]
        self.assertEqual(seen, spellings)

    def test_conditions_in_a_presigned_url_hold_for_writes(self):
        self.assertEqual(self.presigned("PUT", "written", {"If-None-Match": "*"}, b"first").status, 200)
        for conditions in ({"If-None-Match": "*"}, {"If-Match": "0" * 32}):
            self.assertEqual(self.presigned("PUT", "written", conditions, b"second").status, 412, conditions)
        found = self.presigned("GET", "written", {})
        self.assertEqual(found.body, b"first")
        self.assertEqual(self.presigned("PUT", "written", {"If-Match": found.headers["etag"]}, b"third").status, 200)

    def test_conditions_in_a_presigned_url_hold_for_reads(self):
        tag, other = self.presigned("PUT", "read", {}, b"bytes").headers["etag"], '"' + "0" * 32 + '"'
        statuses = [self.presigned("GET", "read", {name: value}).status
                    for name in ("If-Match", "If-None-Match") for value in (tag, other)]
        self.assertEqual(statuses, [200, 412, 304, 200])


if __name__ == "__main__":
    unittest.main(verbosity=2)
