"""How suites start MinIO, wait for it and empty it."""

import json
import os
import pathlib
import subprocess
import sys
import unittest
import urllib.request

from botocore.exceptions import ClientError
from linked_program import Linked
from strata_server import BINARY, StrataServer

SERVER = ("server", "data", "--address", "127.0.0.1:0")
PACKAGE = pathlib.Path(__file__).resolve().parents[2] / "deploy/python"


def status_of(url, method="GET"):
    with urllib.request.urlopen(urllib.request.Request(url, method=method), timeout=20) as answer:
        return answer.status


def server_status(data):
    return json.loads(subprocess.check_output([BINARY, "status", "--json", "--data", data], timeout=60))


def forcing(s3):
    s3.meta.events.register("before-sign.s3.DeleteBucket",
                            lambda request, **_: request.headers.add_header("x-minio-force-delete", "true"))
    return s3


class Starts(unittest.TestCase):
    def linked(self, name="minio"):
        return self.enterContext(Linked(name))

    def test_version(self):
        for flag in ("--version", "-v"):
            self.linked().begin(flag).expect(r"^minio version RELEASE\.2025-01-20T14-49-07Z \(strata \d", "out")

    def test_general_flags_come_before_the_command(self):
        minio = self.linked().begin("--compat", "--no-compat", "-quiet", "--json", "--anonymous", "--config-dir=c",
                                    "-S", "server", "server", "data", "-address", ":0", "--idle-timeout", "5s")
        self.assertEqual(minio.client().list_buckets()["Buckets"], [])
        self.assertEqual(minio.output("out"), "")
        minio.expect("serving without TLS")
        minio.expect(r'\{.*"--idle-timeout, --no-compat"')

    def test_certificates_are_found(self):
        for folder, flags in ((".minio/certs", ()), ("own/certs", ("-C", "own")), ("tls", ("--certs-dir", "tls"))):
            minio = self.linked()
            (minio.folder / folder).mkdir(parents=True)
            subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost "
                           "-keyout private.key -out public.crt".split(), cwd=minio.folder / folder, check=True,
                           capture_output=True)
            self.assertRegex(minio.begin(*flags, *SERVER).endpoint, "^https:")

    def test_strata_server_needs_the_certificates_that_it_is_given(self):
        server = self.linked("strata").begin(*SERVER, "--certs-dir", "mistyped")
        server.expect("cannot read mistyped/public.crt")
        self.assertEqual(server.process.wait(40), 1)

    def test_ready_lines_and_health_paths(self):
        minio = self.linked().begin(*SERVER)
        console = minio.expect(r"MinIO Object Storage Server\nAPI: .*\nWebUI: (.*)\nDocs: ")[1]
        minio.expect(r"Status: {9}1 Online, 0 Offline.\nS3-API: .*\nConsole: .*\nDocumentation: ", "out")
        urls = [f"{minio.endpoint}/minio/health/{name}" for name in ("live", "ready?x=1", "cluster", "cluster/read")]
        for url in (*urls, console, console + "/minio/health/live"):
            self.assertEqual((status_of(url), status_of(url, "HEAD")), (200, 200), url)
        listeners = server_status(minio.folder / "data")["listeners"]
        self.assertFalse([name for name in ("nbd", "gcs", "azure", "gce") if listeners.get(name)])

    def test_the_link_keeps_the_default_keys_on_loopback_and_logs_no_requests(self):
        minio = self.linked().begin("server", "data", "--address=0.0.0.0:0", AWS_ACCESS_KEY_ID="testing",
                                    AWS_SECRET_ACCESS_KEY="testing")
        self.assertIn("//127.0.0.1:", minio.endpoint)
        minio.client().create_bucket(Bucket="unlogged")
        minio.process.terminate()
        self.assertEqual(minio.process.wait(40), 0)
        self.assertNotIn("unlogged", minio.output())

    def test_servers_run_side_by_side(self):
        for server in [self.linked(name).begin(*SERVER) for name in ("minio", "minio", "strata", "strata")]:
            server.client().create_bucket(Bucket="own")

    def test_variables_stand_for_the_command_line(self):
        minio = self.linked().begin("server", MINIO_VOLUMES="disk{1...4}", MINIO_ADDRESS="127.0.0.2:0",
                                    MINIO_CONSOLE_ADDRESS="127.0.0.3:0", MINIO_SITE_REGION="eu-west-1",
                                    MINIO_PROMETHEUS_AUTH_TYPE="public")
        minio.expect("API: http://127.0.0.2:.*\nWebUI: http://127.0.0.3:")
        store = server_status(minio.folder / "disk1")["store"]
        self.assertEqual((len(store["drives"]), store["replicas"]), (4, 3))
        self.assertEqual(status_of(minio.endpoint + "/minio/v2/metrics/cluster"), 200)
        minio.client(region="eu-west-1").list_buckets()
        self.assertRaisesRegex(ClientError, "eu-west-1", minio.client(region="eu-west-2").list_buckets)

    def test_the_other_emulators_names(self):
        for name in ("azurite", "azurite-blob"):
            self.linked(name).begin("--blobPort", "0").expect("Azure +http", "out")
        gcs = self.linked("fake-gcs-server")
        gcs.begin(FAKE_GCS_PORT="0", FAKE_GCS_SCHEME="http", FAKE_GCS_BACKEND="memory").expect("Google +http", "out")

    def test_the_python_package_makes_links_and_replaces_nothing(self):
        folder = self.linked("strata").folder
        real = folder / "minio"
        real.touch(0o755)

        def link_into(place):
            return subprocess.run([sys.executable, "-Bm", "strata_storage.link", "minio", "--into", place],
                                  env={"PYTHONPATH": PACKAGE, "STRATA_BINARY": os.path.abspath(BINARY),
                                       "PATH": f"{folder}/bin:{folder}"}, capture_output=True, text=True, timeout=60)

        self.assertIn("File exists", link_into(folder).stderr)
        self.assertFalse(real.is_symlink())
        self.assertIn(f"hides {real}", link_into(folder / "bin").stderr)
        self.assertEqual(link_into(folder / "bin").returncode, 0)
        self.assertIn(b"minio version", subprocess.check_output([folder / "bin/minio", "--version"]))


class ForcedDeletion(unittest.TestCase):
    def test_a_bucket_goes_with_its_versions_and_uploads(self):
        minio = self.enterContext(Linked()).begin(*SERVER)
        s3 = forcing(minio.client())
        s3.create_bucket(Bucket="locked", ObjectLockEnabledForBucket=True)
        s3.create_bucket(Bucket="full")
        s3.put_bucket_versioning(Bucket="full", VersioningConfiguration={"Status": "Enabled"})
        for bucket in ("full", "full", "locked"):
            s3.put_object(Bucket=bucket, Key="k")
        s3.create_multipart_upload(Bucket="full", Key="k")
        self.assertRaisesRegex(ClientError, "BucketNotEmpty", minio.client().delete_bucket, Bucket="full")
        self.assertRaisesRegex(ClientError, "MethodNotAllowed", s3.delete_bucket, Bucket="locked")
        s3.put_bucket_policy(Bucket="full", Policy=json.dumps({"Statement": [
            {"Effect": "Deny", "Principal": "*", "Action": "s3:ForceDeleteBucket", "Resource": "arn:aws:s3:::full"}]}))
        self.assertRaisesRegex(ClientError, "AccessDenied", s3.delete_bucket, Bucket="full")
        s3.delete_bucket_policy(Bucket="full")
        s3.delete_bucket(Bucket="full")
        self.assertEqual([bucket["Name"] for bucket in s3.list_buckets()["Buckets"]], ["locked"])

    def test_a_denied_deletion_keeps_all_objects(self):
        s3 = forcing(self.enterContext(Linked()).begin(*SERVER).client())
        s3.create_bucket(Bucket="full")
        for key in ("free", "kept/k"):
            s3.put_object(Bucket="full", Key=key)
        for action in ("s3:DeleteObject", "s3:DeleteObjectVersion"):
            s3.put_bucket_policy(Bucket="full", Policy=json.dumps({"Statement": [
                {"Effect": "Deny", "Principal": "*", "Action": action, "Resource": "arn:aws:s3:::full/kept/*"}]}))
            self.assertRaisesRegex(ClientError, "AccessDenied", s3.delete_bucket, Bucket="full")
        self.assertEqual(s3.list_objects_v2(Bucket="full")["KeyCount"], 2)
        s3.delete_object(Bucket="full", Key="kept/k")
        s3.delete_bucket(Bucket="full")

    def test_other_servers_keep_it(self):
        s3 = forcing(self.enterContext(StrataServer(arguments=["--buckets", "full"])).boto3())
        s3.put_object(Bucket="full", Key="k")
        self.assertRaisesRegex(ClientError, "BucketNotEmpty", s3.delete_bucket, Bucket="full")


if __name__ == "__main__":
    unittest.main()
