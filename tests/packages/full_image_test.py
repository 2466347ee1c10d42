"""The full image in the place of MinIO's, LocalStack's, Azurite's and fake-gcs-server's, and with the comparison."""

import json
import os
import pathlib
import subprocess
import tempfile
import unittest

import boto3
import three_uses
from artefacts import answers, build, free_port, run, wait_until
from image_test import PODMAN, RUN

IMAGE = "localhost/strata-full:latest"
KEYS = ("owner", "owner-secret")
ROOT_KEYS = {"MINIO_ROOT_USER": KEYS[0], "MINIO_ROOT_PASSWORD": KEYS[1]}
OWN_CHECK = ["strata", "health"]
CURL = ["curl", "-f", "http://localhost:9000/minio/health/live"]
READY = ["mc", "ready", "local"]
# The shapes that services for MinIO have in public compose files: entry point, command, variables, health check.
SHAPES = {
    "plain": (None, ["server", "/data", "--console-address", ":9001"], ROOT_KEYS, OWN_CHECK),
    "another folder": (None, ["server", "/export", "--console-address", ":9090"], ROOT_KEYS, OWN_CHECK),
    "curl, no credentials": (None, ["server", "/data"], {}, CURL),
    "bash, no browser": (None, ["server", "/data"], ROOT_KEYS | {"MINIO_BROWSER": "off"},
                         ["sh", "-c", "timeout 5s bash -c ':> /dev/tcp/127.0.0.1/9000'"]),
    "minio, old variables": (None, ["minio", "server", "/minio_data"],
                             {"MINIO_ACCESS_KEY": "minioadmin", "MINIO_SECRET_KEY": "minioadmin"}, CURL),
    "minio, a folder below": (None, ["minio", "server", "/data/minio"], ROOT_KEYS, READY),
    "sh -euc": (["sh", "-euc", "mkdir -p /data/made && minio server /data"], [], ROOT_KEYS, CURL),
    "sh as entry point": (["sh"], ["-c", 'mkdir -p /data/made && minio server --address ":9000" /data'], ROOT_KEYS,
                          READY),
    "no entry point": ([], ["sh", "-c", "mkdir -p /data/made && /usr/bin/minio server --quiet /data"], ROOT_KEYS,
                       READY),
    "flags first": (None, ["server", "--console-address", ":9001", "/data"], ROOT_KEYS, READY),
}


class FullImage(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        run(*PODMAN, "load", "-i", build("image", "--full"))
        cls.addClassCleanup(run, *PODMAN, "rmi", "-f", IMAGE)

    def start(self, inner_port, command, *options):
        """With a folder of the host that root owns as /data. The port is published on loopback as self.port."""
        self.data = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir="/var/tmp")))
        self.name, self.port = f"strata-full-{os.getpid()}", free_port()
        (self.data / ".keep").touch()
        self.prepare()
        self.addCleanup(run, *PODMAN, "rm", "-f", "-t", "0", "-v", self.name)
        run(*PODMAN, *RUN[:-1], "--name", self.name, "-p", f"127.0.0.1:{self.port}:{inner_port}", "-v",
            f"{self.data}:/data", *options, IMAGE, *command)

    def prepare(self):
        """Before the start."""

    def inside(self, *command):
        return run(*PODMAN, "exec", self.name, *command)

    def wait_until_healthy(self, check):
        def healthy():
            return subprocess.run([*PODMAN, "exec", self.name, *check], capture_output=True, timeout=60,
                                  check=False).returncode == 0
        wait_until(healthy, 30, "the health check")

    def s3(self, key, secret):
        client = boto3.client("s3", endpoint_url=f"http://127.0.0.1:{self.port}", region_name="us-east-1",
                              aws_access_key_id=key, aws_secret_access_key=secret)
        self.addCleanup(client.close)
        return client

    def test_services_that_were_written_for_minio(self):
        for shape, (entry, command, variables, check) in SHAPES.items():
            with self.subTest(shape):
                options = [part for pair in variables.items() for part in ("-e", "=".join(pair))]
                self.start(9000, command, *options, *([] if entry is None else ["--entrypoint", json.dumps(entry)]))
                self.wait_until_healthy(check)
                self.wait_until_healthy(OWN_CHECK)
                keys = KEYS if "MINIO_ROOT_USER" in variables else ("minioadmin", "minioadmin")
                three_uses.store_and_read(self.port, *keys)
                names = [bucket["Name"] for bucket in self.s3(*keys).list_buckets()["Buckets"]]
                self.assertEqual(names, ["demo", "made"] if entry is not None else ["demo"])
            self.doCleanups()

    def test_what_a_set_up_does_next(self):
        self.start(9000, ["server", "/data"])
        self.wait_until_healthy(READY)
        self.inside("sh", "-euc", """
            mc alias set store http://localhost:9000 minioadmin minioadmin
            mc mb store/assets && mc mb --ignore-existing store/assets
            mc anonymous set download store/assets
            echo '{"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:PutObject",
                   "Resource": "arn:aws:s3:::assets/*"}]}' | mc admin policy create store uploader /dev/stdin
            mc admin user add store app app-secret-1 && mc admin policy attach store uploader --user app""")
        self.s3("app", "app-secret-1").put_object(Bucket="assets", Key="k", Body=b"v")
        self.assertTrue(answers(f"http://127.0.0.1:{self.port}/assets/k"))

    def test_services_that_were_written_for_azurite_and_fake_gcs_server(self):
        self.start(10000, ["azurite-blob", "--blobHost", "0.0.0.0", "--location", "/data", "--loose"])
        self.wait_until_healthy(OWN_CHECK)
        self.assertIn("devstoreaccount1", run(*PODMAN, "logs", self.name))
        self.doCleanups()
        self.prepare = lambda: (self.data / "sample").mkdir()
        self.start(4443, ["-scheme", "http", "-public-host", "localhost:4443"])
        wait_until(lambda: answers(f"http://127.0.0.1:{self.port}/storage/v1/b/sample"), 30, "the seeded bucket")

    def test_a_service_that_was_written_for_localstack(self):
        scripts = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir="/var/tmp")))
        (scripts / "1.sh").write_text("awslocal s3 mb s3://by-cli\n")
        (scripts / "2.py").write_text("import boto3\n"
                                      "s3 = boto3.client('s3', endpoint_url='http://127.0.0.1:4566')\n"
                                      "s3.create_bucket(Bucket='by-sdk')\n")
        self.start(4566, ["localstack"], "-v", f"{scripts}:/etc/localstack/init/ready.d")
        self.inside("localstack", "wait")
        self.assertIn('"s3": "running"', self.inside("localstack", "status", "services"))
        self.assertIn("jobs", self.inside("awslocal", "sqs", "create-queue", "--queue-name", "jobs"))
        self.assertEqual([one["Name"] for one in self.s3("any", "any").list_buckets()["Buckets"]], ["by-cli", "by-sdk"])

    def test_serves_an_image_over_nbd_and_compares(self):
        self.start(10809, ["serve"])
        self.wait_until_healthy(OWN_CHECK)
        content = os.urandom(1 << 20)
        (self.data / "disk.img").write_bytes(content)
        self.inside("strata", "volume", "create", "disk", "--image", "/data/disk.img")
        run("nbdcopy", f"nbd://127.0.0.1:{self.port}/disk", self.data / "copy")
        self.assertEqual((self.data / "copy").read_bytes(), content)
        self.inside("strata", *three_uses.COMPARISON, "--out", "/data/out")
        three_uses.check_comparison(self.data / "out")


if __name__ == "__main__":
    unittest.main(verbosity=2)
