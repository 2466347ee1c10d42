"""strata env, strata health --wait and strata stop, around a server that a script has started."""

import json
import socket
import subprocess
import unittest
import urllib.parse

from launcher_case import LauncherCase

SERVE = ("strata", "serve", "--s3", "127.0.0.1:0", "--gcs", "off", "--azure", "off", "--gce", "off", "--admin", "off",
         "--nbd", "off", "--replicas", "1", "--log-level", "error")
SECRET = r"""it's"$HOME"\`id`;"""


class RunningServer(LauncherCase):
    def serve(self, *options: str) -> subprocess.Popen[str]:
        waiting = self.start("strata", "health", "--wait")
        server = self.start("env", "STRATA_ROOT_USER=owner", f"STRATA_ROOT_PASSWORD={SECRET}", *SERVE, *options)
        self.addCleanup(server.wait, 40)
        self.addCleanup(server.terminate)
        self.assertEqual(self.finish(waiting), ("ready\n", ""))
        return server

    def variables(self) -> dict[str, str]:
        return dict(json.loads(self.output("strata", "env", "--json")))

    def test_a_restart_with_the_variables_does_not_take_the_built_in_keys_for_the_users(self) -> None:
        def start_and_stop() -> str:
            server = self.start(*SERVE)
            self.output("strata", "health", "--wait")
            self.environment = {name: value for name, value in (self.environment | self.variables()).items() if value}
            self.output("strata", "stop")
            return "".join(self.finish(server))

        self.assertIn("development pair", start_and_stop())
        self.assertIn("development pair", start_and_stop())
        self.assertIn("credentials are refused", self.failure(2, *SERVE, "--public-url", "http://127.0.0.1:1"))
        self.environment["AWS_SECRET_ACCESS_KEY"] = "a-secret-of-my-own"
        self.assertIn("the secret key you set", start_and_stop())
        self.environment["AWS_SECRET_ACCESS_KEY"] = "strata-secret"
        del self.environment["AWS_SHARED_CREDENTIALS_FILE"]
        self.assertIn("the secret key you set", start_and_stop())

    def test_every_format_has_the_same_variables(self) -> None:
        self.serve("--temporary")
        expected = self.variables()
        self.assertEqual(expected["AWS_SECRET_ACCESS_KEY"], SECRET)
        self.assertNotIn("STORAGE_EMULATOR_HOST", expected)
        lines = {f"{name}={value}" for name, value in expected.items()}

        self.environment["AWS_PROFILE"] = "work"
        self.assertEqual(self.variables(), {**expected, "AWS_PROFILE": None})
        for script in ('eval "$(strata env)"', "eval $(strata env); cd /; eval $(strata env)"):
            exported = set(self.output("sh", "-ec", script + "; env").splitlines())
            self.assertLessEqual(lines, exported)
            self.assertNotIn("AWS_PROFILE=work", exported)
        dotenv, warning = self.finish(self.start("strata", "env", "--format", "dotenv"))
        self.assertEqual(set(dotenv.splitlines()), lines)
        self.assertIn("AWS_PROFILE", warning)
        fish = self.output("strata", "env", "--format", "fish").splitlines()
        self.assertIn("set -e AWS_PROFILE;", fish)
        self.assertIn(r"""set -gx AWS_SECRET_ACCESS_KEY 'it\'s"$HOME"\\`id`;';""", fish)

        self.environment["no_proxy"] = "one\nOTHER=two"
        self.assertIn("control character", self.failure(1, "strata", "env", "--format", "dotenv"))

    def test_a_public_url_replaces_the_address(self) -> None:
        self.serve("--temporary", "--public-url", "https://s3.example.test")
        self.assertEqual(self.variables()["AWS_ENDPOINT_URL"], "https://s3.example.test")

    def test_the_network_gets_neither_keys_nor_a_stop(self) -> None:
        self.serve("--temporary")
        url = self.variables()["STRATA_CONTROL_URL"]
        for method, path in (("GET", "/client-settings"), ("POST", "/stop")):
            self.assertEqual(self.output("curl", "-so/dev/null", "-w%{http_code}", "-X", method, url + path), "404")

    def test_stop_returns_when_the_server_has_gone(self) -> None:
        for options in (["--temporary"], []):
            server = self.serve(*options)
            self.assertEqual(json.loads(self.output("strata", "stop", "--json")), {"stopped": True})
            self.assertEqual(server.poll(), 0)
            self.assertEqual(self.leftovers(), [])

    def test_a_second_stop_does_not_abort_a_request(self) -> None:
        server = self.serve("--buckets", "photos:public-write")
        port = urllib.parse.urlsplit(self.variables()["AWS_ENDPOINT_URL"]).port
        with socket.create_connection(("127.0.0.1", port), 30) as upload:
            upload.sendall(b"PUT /photos/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n"
                           b"Expect: 100-continue\r\n\r\n")
            self.assertIn(b" 100 ", upload.recv(4096))
            for _ in range(2):  # the command would wait for the upload
                self.output("curl", "-fsS", "--unix-socket", "strata-data/control.sock", "-XPOST", "localhost/v1/stop")
            self.assertEqual(self.finish(self.start("strata", "health", "--wait", "30ms"), 1)[0], "shutting down\n")
            upload.sendall(b"x")
            self.assertIn(b" 200 ", upload.recv(4096))
        self.finish(server)

    def test_without_a_server_all_fail_and_a_stale_pid_is_left_alone(self) -> None:
        bystander = self.start("cat")
        (self.home / "strata-data").mkdir()
        (self.home / "strata-data/server.pid").write_text(f"{bystander.pid}\n")
        for words in (["stop"], ["env"], ["health", "--wait", "30ms"], ["health", "--wait=0"]):
            self.assertIn("no server responds", self.failure(3, "strata", *words))
        self.assertIn("--wait", self.failure(2, "strata", "health", "--wait", "soon"))
        self.finish(bystander)


if __name__ == "__main__":
    unittest.main(verbosity=2)
