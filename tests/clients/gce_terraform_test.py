"""Terraform with Google's provider: disks, a snapshot, an image and an attachment."""

import os
import unittest

from gce_test import ARGUMENTS, ZONE, Client, address
from attached_volume import why_not
from strata_server import StrataServer
from terraform_program import SOURCES, TerraformTest

NOBODY = "http://127.0.0.1:1"


class Terraform(TerraformTest):
    provider = "google"

    def setUp(self):
        self.server = StrataServer(arguments=ARGUMENTS)
        self.server.start()
        self.addCleanup(self.server.__exit__)
        self.addCleanup(self.detach_all)
        self.client = Client(self.server)
        self.instance = "" if why_not() else self.client.own_host()

    def detach_all(self):
        for state in (self.server.data / "attached").glob("*.json"):
            self.server.run_verb("volume", "detach", state.stem, check=False)

    def environment(self):
        """Nobody to talk to but the server: Go sends what is for this machine by no proxy."""
        own = {k: v for k, v in os.environ.items() if not k.startswith(("GOOGLE_", "CLOUDSDK_", "GCLOUD_", "NO_PROXY"))}
        return own | {"HTTPS_PROXY": NOBODY, "HTTP_PROXY": NOBODY, "GCE_METADATA_HOST": "127.0.0.1:1",
                      "TF_VAR_endpoint": address(self.server), "TF_VAR_instance": self.instance}

    def test_what_is_declared_is_made_found_again_without_a_difference_grown_and_removed(self):
        where = self.copy(SOURCES / "google")
        self.terraform("init", where=where)
        self.terraform("apply", "-auto-approve", where=where)
        # 0: nothing to do; 2: a difference, so what was answered is not what was asked for.
        self.terraform("plan", "-detailed-exitcode", where=where)
        disks = {disk.name: disk for disk in self.client.disks.list(**self.client.where)}
        self.assertEqual({name: disk.size_gb for name, disk in disks.items()},
                         {"data": 10, "restored": 10, "of-image": 20})
        self.assertEqual(disks["data"].labels["team"], "blue")
        self.assertEqual(len(disks["restored"].users), 1 if self.instance else 0)
        number = disks["data"].id
        self.terraform("apply", "-auto-approve", "-var=gib=15", where=where)
        grown = self.client.disks.get(**self.client.where, disk="data")
        self.assertEqual((grown.size_gb, grown.id), (15, number), "it is still the same disk")
        self.terraform("plan", "-detailed-exitcode", "-var=gib=15", where=where)
        self.terraform("apply", "-auto-approve", "-destroy", where=where)
        self.assertEqual(list(self.client.disks.list(project="demo", zone=ZONE)), [])
        self.assertEqual(list(self.client.snapshots.list(project="demo")), [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
