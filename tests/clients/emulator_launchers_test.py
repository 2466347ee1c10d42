"""What suites do to start, await and reset Azurite, fake-gcs-server and Google's storage testbench."""

import json
import socket
import ssl
import subprocess
import unittest
import urllib.error
import urllib.request

from azure.storage.blob import BlobServiceClient
from launched import Launched, ask, free_port

KEY = "Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw=="
AWS_KEYS = {"AWS_ACCESS_KEY_ID": "testing", "AWS_SECRET_ACCESS_KEY": "testing"}
OWN_KEYS = {"STRATA_ROOT_USER": "owner", "STRATA_ROOT_PASSWORD": "owner-secret"}


def make_certificate(folder):
    """Writes cert.pem and key.pem; returns a context that trusts them."""
    subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -addext "
                   "subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem".split(),
                   cwd=folder, check=True, capture_output=True, timeout=60)
    return ssl.create_default_context(cafile=folder / "cert.pem")


class Azurite(Launched):
    def start(self, *words, **variables):
        self.launch("azurite", "--inMemoryPersistence", "--blobPort=0", "--queuePort=0", "--tablePort=0", *words,
                    **variables)
        return [self.await_output(rf"Azurite {service} service is successfully listening at (\S+)\n")[1]
                for service in ("Blob", "Queue", "Table")]

    def make_container(self, url):
        with BlobServiceClient(url + "/devstoreaccount1", {"account_name": "devstoreaccount1", "account_key": KEY},
                               retry_total=0) as blobs:
            blobs.create_container("demo")

    def test_queues_and_tables_refuse_by_name(self):
        self.by_link = True
        port = free_port()
        blob, queue, table = self.start("--silent", "--loose", "--disableTelemetry", "--tableHost", "127.0.0.1",
                                        "--tablePort", str(port), **AWS_KEYS)
        self.assertEqual(table, f"http://127.0.0.1:{port}")
        self.make_container(blob)
        self.assertEqual([ask(url + "/")[0] for url in (blob, queue, table)], [400] * 3)
        self.assertRegex(ask(queue + "/devstoreaccount1/jobs", "PUT")[1],
                         "<Code>FeatureNotSupported</Code>.*no Queue Storage")
        error = json.loads(ask(table + "/devstoreaccount1/Tables", "POST", "{}")[1])["odata.error"]
        self.assertIn("no Table Storage", error["message"]["value"])
        self.stop()
        self.assertIn("loose", self.output("err"))
        self.assertNotIn("server.ready", self.output("err"))

    def test_a_taken_port_is_replaced_by_a_free_one(self):
        with socket.create_server(("127.0.0.1", 0)) as taken:
            blob, queue, _ = self.start("--queuePort", str(taken.getsockname()[1]),
                                        AZURITE_ACCOUNTS="devstoreaccount1:" + KEY)
            self.assertEqual(ask(queue + "/")[0], 400)
            self.make_container(blob)

    def test_every_port_has_the_certificate(self):
        trust = make_certificate(self.folder)
        for url in self.start("--cert", "cert.pem", "--key", "key.pem", "--oauth", "basic", "--debug", "debug.log"):
            self.assertRegex(url, "^https:")
            with self.assertRaises(urllib.error.HTTPError) as caught:
                urllib.request.urlopen(url, context=trust, timeout=20)
            caught.exception.close()
        self.assertEqual(self.command("azurite", "--cert", "a.pfx", "--pwd", "secret").returncode, 2)

    def test_azurite_blob_has_one_port_and_its_own_line(self):
        port = free_port()
        self.launch("azurite-blob", "--inMemoryPersistence", "--blobPort", "0", "--queuePort", str(port))
        self.make_container(self.await_output(r"Azurite Blob service successfully listens on (\S+)\n")[1])
        socket.create_server(("127.0.0.1", port)).close()
        self.assertEqual(self.command("azurite-blob", "--version").returncode, 0)


class FakeGcs(Launched):
    def start(self, *words, **variables):
        self.launch("fake-gcs-server", "-scheme", "http", "-host", "127.0.0.1", "-port", "0", *words, **variables)
        self.url = self.await_output(r"server started at (\S+:\d+)", "err")[1]

    def seed(self, bucket):
        (self.folder / "seed" / bucket).mkdir(parents=True)
        (self.folder / "seed" / bucket / "k").write_text("seeded")

    def read(self, *paths):
        return [ask(f"{self.url}/{path}")[1] for path in paths]

    def test_reseed_keeps_other_objects_and_delete_all_keeps_none(self):
        self.by_link = True
        self.seed("first")
        self.start("-data", "seed", "-filesystem-root", "kept", "-log-level", "error", **AWS_KEYS)
        for key in ("k", "other"):
            ask(f"{self.url}/first/{key}", "PUT", "mine")
        self.seed("second")
        self.assertEqual(ask(self.url + "/_internal/reseed", "PUT")[0], 200)
        self.assertEqual(self.read("first/k", "first/other", "second/k"), ["seeded", "mine", "seeded"])
        self.assertEqual(ask(self.url + "/_internal/delete_all", "POST")[0], 200)
        self.assertFalse(json.loads(self.read("storage/v1/b")[0]).get("items"))
        self.assertEqual(ask(self.url + "/_internal/reseed", "POST")[0], 200)
        self.start("-filesystem-root", "kept")
        self.assertEqual(self.read("first/k"), ["seeded"])

    def test_the_command_protects_stored_data(self):
        self.seed("first")
        self.start("-data", "seed", "-filesystem-root", "kept")
        self.assertGreaterEqual(ask(self.url + "/_internal/delete_all", "POST")[0], 400)
        self.assertEqual(self.read("first/k"), ["seeded"])
        self.start("-filesystem-root", "kept", **AWS_KEYS)
        self.assertIn(ask(self.url + "/first/k")[0], (401, 403))

    def test_with_explicit_testing_both_paths_reset_to_the_seed(self):
        self.seed("first")
        self.start("-data", "seed", "-backend", "memory", STRATA_TESTING="on")
        for path in ("reseed", "delete_all"):
            ask(self.url + "/first/other", "PUT", "mine")
            self.assertEqual(ask(f"{self.url}/_internal/{path}", "POST")[0], 200)
            self.assertEqual([ask(f"{self.url}/first/{key}")[0] for key in ("k", "other")], [200, 404])

    def test_links_name_the_host_that_was_called(self):
        self.seed("first")
        self.start("-data", "seed", "-backend", "memory", "-external-url", "http://a", "-location", "EU",
                   "-cors-headers", "x-mine")
        self.await_output("external-url, location", "err")
        self.assertEqual(ask(self.url + "/_internal/config", "PUT", json.dumps({"externalUrl": self.url}))[0], 200)
        described = json.loads(ask(self.url + "/storage/v1/b/first/o/k", Host="gcs:1234")[1])
        self.assertRegex(described["mediaLink"], "^http://gcs:1234/")
        self.assertEqual(ask(self.url + "/_internal/delete_all", "POST")[0], 200)

    def test_with_keys_or_without_testing_it_is_healthy_and_erases_nothing(self):
        for variables in (OWN_KEYS, AWS_KEYS, {"STRATA_TESTING": "off"}):
            self.start("-backend", "memory", **variables)
            for method, end in (("GET", ""), ("GET", "/?t=1"), ("HEAD", "")):
                self.assertEqual(ask(self.url + "/_internal/healthcheck" + end, method)[0], 200)
            self.assertGreaterEqual(ask(self.url + "/_internal/delete_all", "POST")[0], 400)

    def test_a_noncurrent_generation_keeps_its_bucket(self):
        self.start("-backend", "memory")
        ask(self.url + "/storage/v1/b?project=p", "POST", json.dumps({"name": "demo", "versioning": {"enabled": True}}))
        ask(self.url + "/demo/k", "PUT", "v")
        self.assertEqual([ask(f"{self.url}/storage/v1/b/{path}", "DELETE")[0] for path in ("demo/o/k", "demo")],
                         [204, 409])

    def test_a_page_may_send_any_header(self):
        self.start("-backend", "memory", STRATA_CORS="http://app.test")
        preflight = urllib.request.Request(self.url + "/storage/v1/b", method="OPTIONS", headers={
            "Origin": "http://app.test", "Access-Control-Request-Method": "GET",
            "Access-Control-Request-Headers": "x-mine"})
        with urllib.request.urlopen(preflight, timeout=20) as response:
            self.assertEqual(response.headers["Access-Control-Allow-Headers"], "x-mine")

    def test_a_given_certificate(self):
        trust = make_certificate(self.folder)
        self.start("-backend", "memory", "-scheme", "https", "-cert-location", "cert.pem", "-private-key-location",
                   "key.pem")
        self.assertRegex(self.url, "^https:")
        urllib.request.urlopen(self.url + "/_internal/healthcheck", context=trust, timeout=20).close()


class Testbench(Launched):
    def test_the_probe_and_any_topic(self):
        self.launch("serve", "--temporary", "--s3", "off", "--admin", "off", "--gcs", "127.0.0.1:0",
                    "--buckets", "demo")
        url = self.await_output(r"Google +(http\S+) ")[1]
        self.assertEqual([ask(url + "/"), ask(url + "/", "HEAD")], [(200, "OK"), (200, "")])
        self.assertEqual(ask(url + "/retry_tests/")[0], 200)
        wanted = json.dumps({"topic": "projects/any/topics/unknown", "payload_format": "NONE"})
        self.assertEqual(ask(url + "/storage/v1/b/demo/notificationConfigs", "POST", wanted)[0], 200)
        self.assertEqual(ask(url + "/demo/k", "PUT", "v")[0], 200)


if __name__ == "__main__":
    unittest.main(verbosity=2)
