"""Azure's libraries for Java, Go and Node, as far as tools/build_sdk_clients.sh has built their clients."""

import os
import pathlib
import subprocess
import unittest

from strata_server import StrataServer

BUILT = pathlib.Path(__file__).resolve().parents[2] / "build" / "sdk"
KEY = "Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw=="
COMMANDS = {
    "azure-js": ["node", "client.mjs"],
    "azure-go": ["./client"],
    "azure-java": ["java", "-XX:TieredStopAtLevel=1", "-cp", "target/classes:target/jars/*", "SdkClient"],
}


class Programs(unittest.TestCase):
    def run_client(self, name):
        folder = BUILT / name
        if not (folder / "ready").exists():
            self.skipTest(f"the client {name} is not built: tools/build_sdk_clients.sh {name}")
        with StrataServer(arguments=["--azure", "127.0.0.1:0", "--azure-clients", "local"]) as server:
            address = "http://" + server.status()["listeners"]["azure"] + "/devstoreaccount1"
            account = ("DefaultEndpointsProtocol=http;AccountName=devstoreaccount1;"
                       f"AccountKey={KEY};BlobEndpoint={address};")
            run = subprocess.run(COMMANDS[name], cwd=folder, capture_output=True, text=True, timeout=120,
                                 env=os.environ | {"AZURE_STORAGE_CONNECTION_STRING": account})
            ignored = server.ignored_lines()
        self.assertEqual(run.returncode, 0, run.stderr[-3000:])
        self.assertEqual(run.stdout.strip().splitlines()[-1:], ["done"])
        self.assertEqual(ignored, [])

    def test_node(self):
        self.run_client("azure-js")

    def test_go(self):
        self.run_client("azure-go")

    def test_java(self):
        self.run_client("azure-java")


if __name__ == "__main__":
    unittest.main(verbosity=2)
