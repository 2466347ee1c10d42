"""Google's libraries for Java, Go and Node, as far as tools/build_sdk_clients.sh built their clients, and gcsfuse."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest
import urllib.request

from strata_server import StrataServer, wait_for

BUILT = pathlib.Path(__file__).resolve().parents[2] / "build" / "sdk"
COMMANDS = {
    "google-js": ["node", "client.mjs"],
    "google-go": ["./client"],
    "google-java": ["java", "-XX:TieredStopAtLevel=1", "-cp", "target/classes:target/jars/*", "SdkClient"],
}


class Programs(unittest.TestCase):
    def setUp(self):
        self.server = StrataServer(arguments=["--gcs", "127.0.0.1:0", "--gcs-clients", "local"])
        self.addCleanup(self.server.__exit__)

    def start(self):
        """Where the server is, and the environment in which clients look for Google nowhere else."""
        self.server.start()
        address = "http://" + self.server.status()["listeners"]["gcs"]
        return address, os.environ | {"STORAGE_EMULATOR_HOST": address, "GCE_METADATA_HOST": "127.0.0.1:1"}

    def run_client(self, name, ignored=()):
        folder = BUILT / name
        if not (folder / "ready").exists():
            self.skipTest(f"the client {name} is not built: tools/build_sdk_clients.sh {name}")
        _, environment = self.start()
        run = subprocess.run(COMMANDS[name], cwd=folder, env=environment, capture_output=True, text=True, timeout=120)
        self.assertEqual(run.returncode, 0, run.stderr[-3000:])
        self.assertEqual(run.stdout.strip().splitlines()[-1:], ["done"])
        # Behind a balancer each server reports a parameter.
        reported = {line.partition(" parameter=")[2].partition(" ")[0] for line in self.server.ignored_lines()}
        self.assertEqual(reported, set(ignored))

    def test_node(self):
        # deleteFiles() puts two options of its HTTP client into the query.
        self.run_client("google-js", ignored=["query:responseType", "query:validateStatus"])

    def test_go(self):
        self.run_client("google-go")

    def test_java(self):
        self.run_client("google-java")

    def test_gcsfuse(self):
        program = os.environ.get("STRATA_GCSFUSE") or shutil.which("gcsfuse")
        if program is None or not os.access("/dev/fuse", os.W_OK):
            self.skipTest("there is no gcsfuse (name it in STRATA_GCSFUSE), or no right to mount with /dev/fuse")
        address, environment = self.start()
        urllib.request.urlopen(urllib.request.Request(address + "/storage/v1/b", b'{"name": "mounted"}', method="POST"),
                               timeout=20)
        root = pathlib.Path(tempfile.mkdtemp(prefix="strata-gcsfuse-"))
        self.addCleanup(root.rmdir)
        # Without the last two it asks Google what kind of machine and bucket this is.
        command = [program, "--foreground", "--implicit-dirs", "--anonymous-access", "--custom-endpoint",
                   address + "/storage/v1/", "--disable-autoconfig", "--enable-hns=false", "mounted", root]
        mount = subprocess.Popen(command, env=environment, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(mount.wait, 20)
        self.addCleanup(subprocess.run, ["umount", root], check=False)
        wait_for(lambda: os.path.ismount(root) or mount.poll() is not None, 60, "gcsfuse")
        self.assertTrue(os.path.ismount(root), "gcsfuse ended")
        body = os.urandom(3_000_000)
        (root / "folder").mkdir()
        file = root / "folder" / "file"
        file.write_bytes(body)
        with open(file, "ab") as more:
            more.write(b"more")
        self.assertEqual(file.read_bytes(), body + b"more")
        file.rename(root / "folder" / "moved")
        self.assertEqual(os.listdir(root / "folder"), ["moved"])
        (root / "folder" / "moved").unlink()
        (root / "folder").rmdir()
        self.assertEqual(os.listdir(root), [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
