"""Every command that prints a result can print it as JSON."""

import contextlib
import http.client
import json
import re
import socket
import subprocess
import unittest

from strata_server import BINARY, StrataServer

WITHOUT_JSON = {
    "serve": "runs the server; its log has --log-format json",
    "azurite": "runs the server with another program's options",
    "fake-gcs-server": "runs the server with another program's options",
    "exec": "its output is that of the command it runs",
    "compare": "writes report.json into its folder",
    "completion": "prints a shell script",
    "help": "prints text for people",
}


def output(*words):
    return subprocess.run([BINARY, *words], capture_output=True, text=True, timeout=60, check=True).stdout


def leaf_commands(command):
    """The name of each command without subcommands, with its options."""
    if not command["subcommands"]:
        yield command["path"].removeprefix("strata "), [option["title"] for option in command["options"]]
    for below in command["subcommands"]:
        yield from leaf_commands(below)


class JsonOutput(unittest.TestCase):
    def test_every_command_has_the_option(self):
        options = dict(leaf_commands(json.loads(output("manual", "--json"))["command"]))
        self.assertLessEqual({"version", "drive salvage", "volume list"}, set(options))
        self.assertEqual({name for name, titles in options.items() if "--json" not in titles}, set(WITHOUT_JSON))

    def test_version(self):
        self.assertEqual(json.loads(output("version", "--json")), {"version": output("version").split()[1]})

    def test_the_durability_table_has_the_numbers_of_its_text(self):
        words = ("durability", "--table", "--drives", "3")
        cells = json.loads(output(*words, "--json"))["cells"]
        self.assertEqual([(cell["replicas"], cell["drives"], cell["repair_s"] / 3600) for cell in cells],
                         [(copies, max(copies, 3), hours) for copies in (1, 2, 3, 4) for hours in (1, 6, 12, 48, 336)])
        self.assertEqual([f"{cell['object_nines']:.1f} / {cell['any_object_nines']:.1f}" for cell in cells],
                         re.findall(r"\S+ / \S+", output(*words)))

    def test_the_option_has_an_effect(self):
        commands = (
            "status", "cost", "cost mark", "clock", "move", "drive list", "events list", "events retry", "scrub start",
            "scrub status", "worker list", "key create k", "key rotate k", "key list", "account create a",
            "account list", "account delete a", "user create u", "user attach u --policy readonly", "user list",
            "bucket create abc", "explain-access u s3:GetObject abc/k", "user delete u", "instance add n",
            "instance list", "instance remove n", "fault add reset", "fault list", "fault operations",
            "fault remove --all", "profile set none", "profile list", "profile show", "volume create v 1M",
            "volume list", "volume show v", "volume set v --layer volatile-cache", "volume resize v 2M",
            "volume power-cut v", "volume fsck v", "volume exports", "volume detach v", "snapshot create v --name s",
            "snapshot list", "snapshot show s", "snapshot diff s s", "snapshot verify s", "snapshot restore s r --wait",
            "snapshot hydration", "volume rename v w", "volume delete w", "reset", "state save s", "state restore s",
            "state list", "state remove s")
        with StrataServer(arguments=["--testing"]) as server:
            for command in commands:
                with self.subTest(command):
                    self.assertIsInstance(json.loads(server.run_verb(*command.split(), "--json").stdout), (dict, list))

    def test_health_buckets_workers_and_clock(self):
        with StrataServer(arguments=["--testing"]) as server:
            def result(*words):
                return json.loads(server.run_verb(*words, "--json").stdout)

            self.assertEqual(result("health"),
                             {"ready": True, "state": "ready", "drives_away": [], "volumes_failed": []})
            for made in (True, False):
                self.assertEqual(result("bucket", "create", "abc", "--if-absent"), {"name": "abc", "made": made})
            self.assertEqual(result("bucket", "public", "abc"), {})
            self.assertEqual(result("bucket", "list")["buckets"][0]["access"], "read")
            self.assertEqual(result("bucket", "delete", "abc", "--force"), {})
            self.assertEqual(result("worker", "rate", "scrub", "1M")["rate"], 1 << 20)
            self.assertEqual(result("clock", "advance", "5s")["offset_seconds"], 5)

    def test_a_bucket_that_exists_is_not_answered_with_created(self):
        with StrataServer() as server:
            for status in (201, 200):
                with contextlib.closing(http.client.HTTPConnection("localhost")) as connection:
                    connection.sock = socket.socket(socket.AF_UNIX)
                    connection.sock.settimeout(60)
                    connection.sock.connect(str(server.data / "control.sock"))
                    connection.request("POST", "/v1/buckets", json.dumps({"name": "abc", "if_absent": True}))
                    self.assertEqual(connection.getresponse().status, status)


if __name__ == "__main__":
    unittest.main()
