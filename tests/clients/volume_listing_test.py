"""What `strata volume show` and the lists of volumes and snapshots print."""

import json
import shutil
import subprocess
import unittest

from strata_server import StrataServer, wait_for


class Listing(unittest.TestCase):
    def setUp(self):
        self.server = self.enterContext(StrataServer())

    def printed(self, *words):
        return self.server.run_verb(*words).stdout

    def shown(self, volume):
        return json.loads(self.printed("volume", "show", volume, "--json"))

    @unittest.skipUnless(shutil.which("qemu-io"), "needs qemu-io")
    def test_a_meter_keeps_its_counts_after_the_last_client(self):
        self.printed("volume", "create", "db", "1M", "--layer", "meter")
        subprocess.run(["qemu-io", "-f", "raw", "-c", "write 0 8k", self.server.nbd_uri("db")], check=True,
                       capture_output=True, timeout=60)
        wait_for(lambda: self.shown("db")["clients"] == 0, 30, "the client to leave")
        self.assertEqual(self.shown("db")["meter"]["write"]["bytes"], 8192)
        self.printed("volume", "set", "db", "--layer", "none")
        self.assertNotIn("meter", self.shown("db"))

    def test_long_names_keep_the_columns(self):
        for name, profile in ("db", "local"), ("pvc-" + "0" * 50, "pd-balanced"):
            self.printed("volume", "create", name, "1M", "--profile", profile)
            self.printed("snapshot", "create", name)
        for kind in ("volume", "snapshot"):
            head, *rows = self.printed(kind, "list").splitlines()
            self.assertEqual([row.rindex("-") for row in rows], [head.index("KEY")] * 2, rows)


if __name__ == "__main__":
    unittest.main()
