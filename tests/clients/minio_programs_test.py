"""MinIO's library for Go, if tools/build_sdk_clients.sh has built its client. It frames bodies differently over TLS."""

import pathlib
import subprocess
import tempfile
import unittest

from strata_server import StrataServer
from webhook_receiver import Receiver

BUILT = pathlib.Path(__file__).resolve().parents[2] / "build" / "sdk" / "minio-go"


@unittest.skipUnless((BUILT / "ready").exists(), "the client is not built: tools/build_sdk_clients.sh minio-go")
class Programs(unittest.TestCase):
    def run_client(self, scheme, *arguments, **variables):
        hook = self.enterContext(Receiver())
        with StrataServer(arguments=["--like", "minio", f"--webhook=hook={hook.url}", *arguments]) as server:
            variables["AWS_ENDPOINT_URL"] = f"{scheme}://{server.s3_address}"
            run = subprocess.run([BUILT / "client"], env=server.client_environment() | variables, capture_output=True,
                                 text=True, timeout=240)
            self.assertEqual((run.returncode, run.stdout), (0, "done\n"), run.stderr[-5000:])
            self.assertEqual(hook.next().json()["Key"], "events/in/hooked.txt")
            self.assertEqual(server.ignored_lines(), [])

    def test_go(self):
        self.run_client("http")

    def test_go_over_tls(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        certificate, key = f"{folder}/public.crt", f"{folder}/private.key"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=test", "-addext",
                        "subjectAltName=IP:127.0.0.1", "-out", certificate, "-keyout", key],
                       check=True, capture_output=True, timeout=60)
        self.run_client("https", "--tls-cert", certificate, "--tls-key", key, SSL_CERT_FILE=certificate)


if __name__ == "__main__":
    unittest.main()
