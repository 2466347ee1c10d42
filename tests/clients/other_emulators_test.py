"""Command lines and set-ups that were written for MinIO, Azurite and fake-gcs-server."""

import base64
import json
import os
import pathlib
import re
import socket
import ssl
import subprocess
import tempfile
import unittest
import urllib.error
import urllib.request

import boto3
from azure.core.exceptions import HttpResponseError
from azure.storage.blob import BlobServiceClient
from botocore.exceptions import ClientError
from sanitizers import SANITIZER_OPTIONS
from strata_server import BINARY, StrataServer, wait_for

MINIO = ("minio", "server", "data", "--address", "127.0.0.1:0", "--console-address", "127.0.0.1:0")
DEVELOPMENT_KEY = "Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw=="


def fetch(url, method="GET", body=None, context=None):
    """Status and body, without credentials."""
    try:
        with urllib.request.urlopen(urllib.request.Request(url, body, method=method), timeout=20,
                                    context=context) as answer:
            return answer.status, answer.read()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read()


class Started(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def run_strata(self, *words):
        return subprocess.run([os.path.abspath(BINARY), *words], cwd=self.folder, env=SANITIZER_OPTIONS, text=True,
                              capture_output=True, timeout=60, check=False)

    def start(self, *words, **variables):
        with open(self.folder / "log", "wb") as log:
            self.process = subprocess.Popen([os.path.abspath(BINARY), *words], cwd=self.folder, stdout=log, stderr=log,
                                            env={"STRATA_NBD": "off", "TMPDIR": str(self.folder), **SANITIZER_OPTIONS,
                                                 **variables})
        self.addCleanup(self.stop)
        wait_for(lambda: "Ctrl-C" in self.log() or self.process.poll() is not None, 30, "the server")
        self.assertIsNone(self.process.poll(), self.log())

    def stop(self):
        self.process.terminate()
        self.assertEqual(self.process.wait(40), 0)

    def log(self):
        return (self.folder / "log").read_text()

    def url(self, api):
        return re.search(rf"^  {api} +(https?://[0-9.:]+)", self.log(), re.MULTILINE)[1]


class Minio(Started):
    def s3(self, key="minioadmin", secret="minioadmin"):
        return boto3.client("s3", endpoint_url=self.url("S3"), region_name="us-east-1", aws_access_key_id=key,
                            aws_secret_access_key=secret)

    def names(self, *keys):
        return [bucket["Name"] for bucket in self.s3(*keys).list_buckets()["Buckets"]]

    def test_folders_without_files_are_buckets_and_the_servers_own_are_not(self):
        for name in ("uploads/prefix", "full", "Not_A_Bucket"):
            (self.folder / "data" / name).mkdir(parents=True)
        (self.folder / "data/full/file").write_text("mine")
        for _ in range(2):
            self.start(*MINIO)
            self.assertEqual(self.names(), ["uploads"])
            self.assertEqual(re.findall(r"bucket.folder folder=(\S+)", self.log()), ["data/full"])
            self.stop()

    def test_a_user_sees_the_buckets_that_it_may_use(self):
        users = [{"name": name, "access_key": name, "secret_key": "secret-0123", "buckets": ["uploads"]}
                 for name in ("app", "denied")]
        users[1]["policy"] = {"Version": "2012-10-17", "Statement": [
            {"Effect": "Deny", "Action": "s3:ListAllMyBuckets", "Resource": "*"}]}
        init = json.dumps({"buckets": [{"name": "uploads"}, {"name": "others"}], "users": users})
        self.start(*MINIO, "--init", init)
        self.assertEqual(self.names("app", "secret-0123"), ["uploads"])
        self.assertRaisesRegex(ClientError, "AccessDenied", self.names, "denied", "secret-0123")
        self.assertEqual(fetch(self.url("S3"))[0], 403)
        self.stop()
        self.start(*MINIO, "--list-buckets", "all")
        self.assertRaisesRegex(ClientError, "AccessDenied", self.names, "app", "secret-0123")

    def test_the_admin_api_names_a_replacement_that_works(self):
        self.start(*MINIO, "--buckets", "uploads")
        for call, command in (("add-user?accessKey=app", "strata user create"),
                              ("idp/builtin/policy/attach", "strata user attach")):
            status, body = fetch(f"{self.url('S3')}/minio/admin/v3/{call}", "PUT", b"encrypted")
            self.assertEqual(status, 501)
            self.assertIn(command, json.loads(body)["Message"])
        (self.folder / "secret").write_text("secret-0123\n")
        self.run_strata("user", "create", "app", "--access-key", "app", "--secret-key-file", "secret", "--data", "data")
        self.assertRaisesRegex(ClientError, "AccessDenied", self.names, "app", "secret-0123")
        self.run_strata("user", "attach", "app", "--policy", "readwrite", "--data", "data")
        self.s3("app", "secret-0123").put_object(Bucket="uploads", Key="k", Body=b"v")

    def test_a_bucket_for_uploads_is_written_and_not_read_and_the_browser_can_be_off(self):
        self.start(*MINIO, MINIO_DEFAULT_BUCKETS="inbox:upload", MINIO_BROWSER="off")
        self.assertEqual(fetch(self.url("S3") + "/inbox/k", "PUT", b"v")[0], 200)
        self.assertEqual(fetch(self.url("S3") + "/inbox/k")[0], 403)
        self.assertNotIn("Console", self.log())


class StartUpLines(unittest.TestCase):
    def test_offer_googles_and_azures_settings_only_where_they_work(self):
        built_in = {"STRATA_ROOT_USER": "", "STRATA_ROOT_PASSWORD": "", "AWS_ACCESS_KEY_ID": "strata",
                    "AWS_SECRET_ACCESS_KEY": "strata-secret"}
        for variables, works in ((built_in, True), ({}, False)):
            with StrataServer(None, ["--gcs", "127.0.0.1:0", "--azure", "127.0.0.1:0"], variables) as server:
                status, _ = fetch(f"http://{server.status()['listeners']['gcs']}/storage/v1/b?project=p")
                wait_for(lambda: "Ctrl-C" in server.log(), 20, "the start-up lines")
                self.assertEqual(status, 200 if works else 401)
                self.assertEqual("STORAGE_EMULATOR_HOST" in server.log(), works)
                self.assertEqual("devstoreaccount1" in server.log(), works)
                self.assertEqual("--gcs-clients local" in server.log(), not works)


class Azurite(Started):
    def blobs(self, account="devstoreaccount1", key=DEVELOPMENT_KEY):
        return self.enterContext(BlobServiceClient.from_connection_string(
            f"AccountName={account};AccountKey={key};BlobEndpoint={self.url('Azure')}/{account}", retry_total=0))

    def test_keeps_its_blobs_in_its_location_and_names_what_has_no_effect(self):
        words = ("--blobHost", "127.0.0.1", "--blobPort=0", "-l", "blobs", "--queuePort", "1", "--skipApiVersionCheck")
        self.start("azurite", *words)
        self.blobs().create_container("demo", public_access="blob").upload_blob("hello", b"world")
        self.assertRegex(self.log(), "unused=queuePort ")
        self.assertIn("S3           off", self.log())
        self.stop()
        self.start("azurite-blob", *words)
        self.assertEqual(fetch(self.url("Azure") + "/devstoreaccount1/demo/hello"), (200, b"world"))
        self.assertTrue((self.folder / "blobs/strata-data").is_dir())

    def test_accounts_replace_the_development_account_and_memory_keeps_nothing(self):
        key = base64.b64encode(os.urandom(64)).decode()
        self.start("azurite", "--blobPort", "0", "--inMemoryPersistence", AZURITE_ACCOUNTS=f"mine:{key};")
        self.blobs("mine", key).create_container("demo").upload_blob("hello", b"world")
        self.assertRaises(HttpResponseError, self.blobs().create_container, "other")
        self.stop()
        self.assertEqual(os.listdir(self.folder), ["log"])


class FakeGcs(Started):
    def test_serves_its_seed_over_http(self):
        (self.folder / "seed/sample/a").mkdir(parents=True)
        (self.folder / "seed/sample/a/b.txt").write_text("seeded")
        self.start("-scheme", "http", "-data", "seed", "-backend=memory", FAKE_GCS_PORT="0")
        self.assertEqual(fetch(self.url("Google") + "/storage/v1/b/sample/o/a%2Fb.txt?alt=media"), (200, b"seeded"))

    def test_folders_of_its_seed_are_named_by_googles_rule(self):
        for name in ("my_bucket", "No Bucket"):
            (self.folder / "seed" / name).mkdir(parents=True)
            (self.folder / "seed" / name / "k").write_text("seeded")
        self.start("-scheme", "http", "-data", "seed", "-backend=memory", FAKE_GCS_PORT="0")
        self.assertEqual(fetch(self.url("Google") + "/my_bucket/k"), (200, b"seeded"))

    def test_serves_https_by_a_certificate_of_its_own_and_http_beside_it(self):
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", 0))
            plain = probe.getsockname()[1]
        self.start("fake-gcs-server", "-scheme", "both", "-port", "0", "-port-http", str(plain))
        trust = ssl.create_default_context(cafile=self.folder / "strata-data/self-signed.crt")
        self.assertEqual(fetch(self.url("Google") + "/storage/v1/b?project=p", context=trust)[0], 200)
        self.assertEqual(fetch(f"http://127.0.0.1:{plain}/storage/v1/b?project=p")[0], 200)

    def test_what_cannot_be_done_is_refused(self):
        for words in (("-event.pubsub-topic", "t"), ("-scheme", "ftp"), ("-port",), ("-speed", "9")):
            self.assertEqual(self.run_strata("fake-gcs-server", *words).returncode, 2, words)


if __name__ == "__main__":
    unittest.main(verbosity=2)
