"""A temporary server starts in a shell whose STRATA_DATA names a lasting server's folder, as `strata env` leaves it."""

import json
import subprocess
import unittest

from temporary_test import PORTS, PROGRAM, Started


class AfterEnv(Started):
    def setUp(self):
        super().setUp()
        self.lasting = self.here / "lasting"
        self.stop(self.start_lasting(self.lasting))
        self.variables["STRATA_DATA"] = "lasting"

    def start_lasting(self, data):
        server = self.enterContext(subprocess.Popen(
            [PROGRAM, "serve", f"--data={data}", "--buckets=kept", "--ready-fd=1", "--log-level=error", *PORTS],
            env=self.variables, stdout=subprocess.PIPE))
        self.addCleanup(server.terminate)
        self.assertTrue(server.stdout.readline())
        return server

    def test_commands_find_it_and_the_lasting_folder_is_untouched(self):
        before = {path: path.lstat().st_mtime_ns for path in self.lasting.rglob("*")}
        server, status = self.start()
        self.assertTrue(status["data"].startswith(str(self.tmp)), status["data"])
        self.variables["STRATA_DATA"] = str(self.lasting)
        self.assertEqual(json.loads(self.strata("status", "--json"))["pid"], server.pid)
        self.assertNotIn("kept", self.strata("bucket", "list"))
        self.stop(server)
        self.assertEqual({path: path.lstat().st_mtime_ns for path in self.lasting.rglob("*")}, before)

    def test_a_command_for_another_folder_does_not_reach_it(self):
        self.start()
        self.strata("status", "--data=lasting", status=3)
        self.stop(self.start_lasting(self.tmp / "lasting"))
        self.strata("status", cwd=self.tmp, status=3)

    def test_it_is_refused_while_commands_would_reach_the_lasting_server(self):
        self.start_lasting(self.lasting)
        self.assertIn("unset STRATA_DATA", self.strata("serve", "--temporary", *PORTS, status=2))

    def test_the_option_is_still_refused(self):
        self.assertIn("starts empty", self.strata("serve", "--temporary", *PORTS, "--data=lasting", status=2))


class AfterTemporaryEnv(Started):
    def test_a_lasting_server_warns_that_it_uses_the_temporary_path(self):
        temporary, status = self.start()
        self.variables.update(json.loads(self.strata("env", "--json")))
        self.stop(temporary)
        for options, warns in (([], True), (["--data=lasting"], False)):
            server = self.enterContext(subprocess.Popen(
                [PROGRAM, "serve", "--ready-fd=1", *options, *PORTS], cwd=self.here, env=self.variables, text=True,
                stdout=subprocess.PIPE, stderr=subprocess.PIPE))
            self.addCleanup(server.terminate)
            self.assertTrue(server.stdout.readline())
            server.terminate()
            log = "".join(server.communicate(timeout=60))
            self.assertEqual(f"{status['data']} was a temporary server's folder" in log, warns)


if __name__ == "__main__":
    unittest.main(verbosity=2)
