"""Volumes, snapshots and power cuts for programs: over HTTP, and by the commands' --json."""

import json
import subprocess
import unittest

from emulated import call
from nbd_leaving_test import BLOCK, FLUSH, NEW, OLD, WRITE, Client
from needs import needs
from strata_server import StrataServer, wait_for

MIB = 1 << 20
DB = {"name": "db", "size_bytes": MIB, "layers": ["volatile-cache"]}


class WithTesting(unittest.TestCase):
    def setUp(self):
        self.server = self.enterContext(StrataServer(arguments=["--testing"]))

    def api(self, method, path, body=None, status=200, headers=()):
        got, response = call(method, f"{self.server.endpoint}/_strata/v1/{path}", body, headers)
        self.assertEqual(got, status, (path, body, response))
        return response

    def names(self):
        return [one["name"] for one in self.api("GET", "volumes")["volumes"]]

    def test_a_volume_loses_power_and_is_restored_from_a_snapshot(self):
        self.api("POST", "volumes", {**DB, "encrypted": True}, 201)
        with Client(self.server, "db") as disk:
            disk.call(WRITE, data=OLD)
            disk.call(FLUSH)
            disk.call(WRITE, data=NEW)
            self.assertEqual(self.api("POST", "volumes/db/power-cut")["volumes"][0]["lost"],
                             [{"op": "write", "offset": 0, "length": BLOCK, "kept_bytes": 0}])
        job = self.api("POST", "snapshots/create", {"volume": "db", "name": "after"}, 202)
        wait_for(lambda: self.api("POST", "snapshots/job", job)["ended"], 60, "the snapshot")
        self.assertFalse(self.api("POST", "snapshots", {"action": "job", **job})["failed"])
        self.api("POST", "snapshots/restore", {"name": "after", "volume": "copy"}, 201)
        uris = self.api("GET", "volumes/copy/nbd")
        for uri in (uris["uri"], uris["unix_uri"]):
            self.assertEqual(subprocess.check_output(["nbdcopy", uri, "-"])[:BLOCK], OLD)
        for name in ("db", "copy"):
            self.api("DELETE", f"volumes/{name}")
        self.api("POST", "snapshots/delete", {"name": "after"})
        self.assertEqual((self.names(), self.api("POST", "snapshots/list")), ([], {"snapshots": []}))

    def test_bad_requests_are_refused(self):
        self.api("POST", "volumes", DB, 201)
        for body in [{"at_wirte": 1}, {"at_flush": 0}, {"keep": "some"}, {"sector_bytes": 1}, {"with": "db"}]:
            self.api("POST", "volumes/db/power-cut", body, 400)
        self.api("GET", "volumes/db/power-cut", status=404)
        self.api("GET", "volumes/absent/nbd", status=404)
        self.api("POST", "snapshots", {"action": "explode"}, 400)
        self.api("GET", "snapshots", status=405)
        self.api("DELETE", "volumes/db", status=403, headers={"Origin": self.server.endpoint})

    def test_an_empty_name_is_not_the_whole_list(self):
        for command in ("volume", "worker"):
            self.assertNotEqual(self.server.run_verb(command, "show", "", check=False).returncode, 0)

    def test_files_of_the_host_are_out_of_reach(self):
        image = self.server.folder / "disk.raw"
        image.write_bytes(bytes(MIB))
        for more in [{"device": str(image)}, {"adopt": True}, {"encrypted": True, "key": "new"}]:
            self.api("POST", "volumes", {**DB, **more}, 403)
        for path in ["image-files", "volumes/db/import", "exports", "ublk", "attachments/end", "instances"]:
            self.api("POST", path, {}, 404)
        self.api("POST", "volumes", DB, 201)
        self.server.run_verb("volume", "create", "mine", "--image", str(image), "--layer", "volatile-cache")
        for action, body in [("set", {"layers": []}), ("resize", {"size_bytes": MIB}), ("rename", {"to": "other"}),
                             ("fsck", {}), ("power-cut", {})]:
            self.api("POST", f"volumes/mine/{action}", body, 403)
        self.api("POST", "volumes/db/power-cut", {"with": ["mine"]}, 403)
        self.api("POST", "snapshots/create", {"volume": "mine"}, 403)
        for path in ["volumes/mine", "volumes/mine/power-cut"]:
            self.api("DELETE", path, status=403)
        self.assertEqual(self.names(), ["db", "mine"])

    def test_other_repositories_are_out_of_reach(self):
        for place in ["s3://backups", f"s3://backups?endpoint={self.server.endpoint}"]:
            body = {"place": place, "name": "a", "volume": "db", "from": "a", "to": "b"}
            for action in ["create", "list", "show", "delete", "diff", "restore", "verify", "collect"]:
                self.api("POST", f"snapshots/{action}", body, 403)
                self.api("POST", "snapshots", {"action": action, **body}, 403)

    @needs("qemu-img")
    def test_every_command_prints_one_json_document(self):
        for line in ["volume create db 1M --layer volatile-cache", "volume list", "volume show db", "volume fsck db",
                     "volume set db --iops 9000", "volume resize db 2M", "volume power-cut db", "volume detach db",
                     "volume export db {}/db.raw", "volume import new {}/db.raw", "volume rename new old",
                     "volume delete old", "volume export db --vhost-user {}/db.sock", "volume exports",
                     "volume unexport db", "snapshot create db --name a", "snapshot list", "snapshot show a",
                     "snapshot diff a a", "snapshot verify a", "snapshot restore a copy --wait", "snapshot hydration",
                     "snapshot gc", "snapshot delete a", "snapshot create db --no-wait", "instance add node",
                     "instance list", "instance remove node"]:
            with self.subTest(line):
                words = [word.format(self.server.folder) for word in line.split()]
                self.assertIsInstance(json.loads(self.server.run_verb(*words, "--json").stdout), dict)


class WithoutTesting(unittest.TestCase):
    def test_a_signature_is_needed(self):
        with StrataServer() as server:
            for path in ["volumes", "snapshots/list", "volumes/db/power-cut"]:
                self.assertEqual(call("POST", f"{server.endpoint}/_strata/v1/{path}", DB)[0], 403)

    def test_testing_does_not_open_data_that_may_be_real(self):
        with StrataServer() as server:
            server.run_verb("volume", "create", "db", "1M")
            server.stop()
            server.arguments.append("--testing")
            server.start()
            api = f"{server.endpoint}/_strata/v1"
            self.assertEqual(call("DELETE", f"{api}/volumes/db")[0], 403)
            self.assertEqual(call("POST", f"{api}/snapshots", {"action": "list"})[0], 403)
            self.assertEqual(call("GET", f"{api}/faults")[0], 200)


if __name__ == "__main__":
    unittest.main()
