"""Slips in the server's options and files are refused, understood or warned about."""

import json
import pathlib
import socket
import subprocess
import tempfile
import unittest

from plain_http import AMAZON, OWNER, Line, Request
from strata_server import ACCESS_KEY, BINARY, READY_SECONDS, StrataServer

INIT = """
[[buckets]]
name = "box"
versioning = true
{bucket}
[[users]]
name = "app"
secret_key_file = "secret"
{user}
[[volumes]]
name = "db"
size = "{size}"
[[objects]]
bucket = "box"
folder = "site"
"""
FIRST = INIT.format(bucket='public = "read"', user='access_key = "app-key"\nbuckets = ["box"]', size="8M")


class SlipCase(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="strata-test-")))

    def saved(self, name, text):
        path = self.folder / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        return str(path)

    def warnings(self, *arguments):
        """Those of one start on the test's data folder, each as its subject and its note."""
        (self.folder / "server.log").unlink(missing_ok=True)
        one_drive = ["--drive", str(self.folder / "drive")]
        with StrataServer(self.folder, ["--log-format", "json", *one_drive, *arguments]) as server:
            self.events = [json.loads(line) for line in server.log().splitlines() if line.startswith("{")]
        return [f"{event.get('entry') or event['option']}: {event['note']}" for event in self.events
                if event["event"] in ("init.not_applied", "option.check")]

    def assert_warnings(self, found, *expected):
        self.assertEqual(len(found), len(expected), found)
        for warning, pattern in zip(found, expected):
            self.assertRegex(warning, pattern)


class ChangedSetUp(SlipCase):
    def test_what_an_init_file_cannot_change_is_named(self):
        init = self.saved("init.toml", FIRST)
        self.saved("secret", "old-secret-0123")
        self.saved("site/same", "same")
        self.saved("site/page", "old")
        self.assert_warnings(self.warnings("--init", init))
        self.assertEqual([event["buckets"] for event in self.events if event["event"] == "init.done"], [1])
        self.saved("site/same", "same")
        self.assert_warnings(self.warnings("--init", init))

        self.saved("secret", "new-secret-0123")
        self.saved("site/page", "new")
        self.saved("site/second", "new")
        self.assert_warnings(self.warnings("--init", init), "user app: .*another secret key",
                             "objects of box: .*site/page and 1 more")
        self.assertNotIn("secret-0123", str(self.events))

        user = f"""access_key = "other-key"\npolicies = ["readonly"]
                   [[users]]\nname = "twin"\naccess_key = "{ACCESS_KEY}"\nsecret_key = "twin-secret" """
        self.saved("init.toml", INIT.format(bucket="object_lock = true", user=user, size="16M"))
        self.assert_warnings(
            self.warnings("--init", init), "objects of box: .*site/page;", "user app: .*another access key",
            "user app: .*without the policy readonly", "user app: .*keeps the rights of 'buckets'",
            "user twin: .*not created", "bucket box: .*without object_lock", "bucket box: .*public access",
            "volume db: .*8 MiB, not 16 MiB")

    def test_a_set_up_that_is_applied_in_full_has_no_warning(self):
        user = {"name": "app", "access_key": "app-key", "secret_key": "app-secret",
                "policies": ["readwrite", "consoleAdmin"]}
        init = json.dumps({"buckets": [{"name": "open"}], "users": [user]})
        self.assert_warnings(self.warnings("--buckets", "open:public", "--init", init))

    def test_options_that_disagree_with_the_stored_data(self):
        users = json.dumps({"users": [{"name": "app", "access_key": "app-key", "secret_key": "app-secret"}]})
        self.assert_warnings(self.warnings("--buckets", "closed,open:public", "--init", users))
        self.assert_warnings(self.warnings("--buckets", "closed:public,open:public", "--account", "123456789012"),
                             "--buckets: the bucket closed ", "--account: .*--account 000000000001")
        self.assert_warnings(self.warnings("--buckets", "closed,open"), "--buckets: the bucket open is public")


class Options(SlipCase):
    def test_wrong_usage(self):
        self.saved("init.toml", FIRST)
        self.saved("init.json", '{"buckets": []}')
        self.saved("config.toml", 's3 = "9000"')
        self.saved("names.toml", 'buckets = ["abc"]')
        self.saved("urls.toml", "[[users]]\nname = 'a'\naccess_key = 'k'\nsecret_key = 's'\nbuckets = ['s3://demo']")
        self.saved("profiles.json", '{\n"a": {,}}')
        server = StrataServer(self.folder, ["--temporary"])
        for arguments, words in (
                ("--init nope.toml", "--init: .*nope.toml"), ("--init config.toml", "file of --config"),
                ("--init names.toml", "file of --config"), ("--init urls.toml", "name of a bucket alone"),
                ("--config init.toml", "give that to --init"), ("--config init.json", "init file to --init"),
                ("--profile-file profiles.json", "profiles.json: line 2"), ("--prices nope", "--prices"),
                ("--object-profile a=gcs", "not a valid bucket name"), ("--object-profile demo=", "missing"),
                ("--buckets s3://demo", "name of the bucket alone"), ("--buckets Demo", "not a valid bucket name"),
                ("--buckets abc:public,abc:public-write", "two kinds"), ("--volumes db:10", "multiple of 4096"),
                ("--cors http://a.test/app", "not an origin"), ("--domain a.test/s3", "not a host name"),
                ("--kms-key-file --testing", "value is missing"), ("--kms-key-file s3://keys", "not a URL"),
                ("--nbd-socket 10809", "--nbd takes an address"), ("--testing=maybe", "--testing: ")):
            with self.subTest(arguments):
                self.assertRegex(self.refusal(server, *server.command()[1:], *arguments.split()), words)
        self.assertIn("needs a value", self.refusal(server, "azurite", "--location", "--silent"))

    def test_two_options_with_one_port(self):
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", 0))
            port = str(probe.getsockname()[1])
        self.assertIn(f"--s3 and --admin both have the port {port}", self.refusal(
            StrataServer(self.folder), "serve", "--temporary", "--s3", port, "--admin", port, "--nbd", "off"))

    def refusal(self, server, *arguments):
        run = subprocess.run([pathlib.Path(BINARY).resolve(), *arguments], env=server.environment, cwd=self.folder,
                             capture_output=True, text=True, timeout=READY_SECONDS)
        self.assertEqual(run.returncode, 2, run.stderr)
        return run.stderr

    def test_other_spellings(self):
        with StrataServer(arguments=["--testing=off", "--buckets", "demo", "--region", "any",
                                     "--domain", "http://*.s3.test:9000/", "--cors", "http://App.test/",
                                     "--nbd-socket", "on"], environment={"STRATA_TESTING": "on"}) as server:
            self.assertFalse(server.status().get("testing"))
            self.assertTrue(server.nbd_socket.endswith("/nbd.sock"))
            with Line(server.s3_address, host="demo.s3.test") as line:
                request = Request("GET", "/", headers={"Origin": "http://app.test"})
                response = line.send(AMAZON.in_header(request, line.host, OWNER))
        self.assertIn(b"<Name>demo</Name><Prefix>", response.body)
        self.assertEqual(response.headers["Access-Control-Allow-Origin"], "http://app.test")

    def test_an_origin_with_a_path_in_minios_variable_spares_the_others(self):
        with StrataServer(environment={"MINIO_API_CORS_ALLOW_ORIGIN": "http://a.test/app,http://b.test"}) as server:
            with Line(server.s3_address) as line:
                for origin, allowed in (("http://a.test", None), ("http://b.test", "http://b.test")):
                    request = AMAZON.in_header(Request("GET", "/", headers={"Origin": origin}), line.host, OWNER)
                    self.assertEqual(line.send(request).headers.get("Access-Control-Allow-Origin"), allowed)

    def test_options_without_effect(self):
        (self.folder / "scripts").mkdir()
        self.assert_warnings(
            self.warnings("--azure", "off", "--azure-clients", "keys", "--nbd-export-connections", "500",
                          "--object-profile", "gcs,azure", "--scrub-period", "1M",
                          "--init-scripts", str(self.folder / "scripts")),
            "--azure-clients: .*--azure is off", "--nbd-export-connections: ", "'azure' replaces 'gcs'",
            "--scrub-period: .*minutes", "--init-scripts: .*no script")


if __name__ == "__main__":
    unittest.main(verbosity=2)
