"""strata exec: the command's environment, its signals and exit status, and what is left afterwards."""

import json
import os
import pathlib
import resource
import signal
import subprocess
import unittest
from typing import IO, Any

from launcher_case import LauncherCase
from needs import needs
from strata_server import wait_for

EXEC = ("strata", "exec", "--")
THREE_CLOUDS = """
import os, boto3
from azure.storage.blob import BlobServiceClient
from google.cloud import storage
assert all("//127.0.0.1:" in os.environ[name] for name in ("AWS_ENDPOINT_URL", "STORAGE_EMULATOR_HOST"))
boto3.client("s3").put_object(Bucket="photos", Key="cat", Body=b"meow")
print(storage.Client().bucket("photos").blob("cat").download_as_text())
azure = BlobServiceClient.from_connection_string(os.environ["AZURE_STORAGE_CONNECTION_STRING"])
print(azure.get_blob_client("photos", "cat").download_blob().readall().decode())
"""
# Names each signal. After SIGTERM it shows that the server still serves.
SIGNAL_REPORTER = """
import os, signal
signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
print("started", flush=True)
while (number := signal.sigwait(signal.valid_signals())) != signal.SIGTERM:
    print(number.name, flush=True)
os.execlp("strata", "strata", "health")
"""


def next_line(stream: IO[str] | None) -> str:
    assert stream
    return stream.readline().strip()


class ExecCase(LauncherCase):
    def tearDown(self) -> None:
        self.assertEqual(self.leftovers(), [])

    def start_waiting(self, **options: Any) -> tuple[subprocess.Popen[str], dict[str, Any]]:
        """A run that exits with the status that it reads, and the status of its server."""
        run = self.start(*EXEC, "sh", "-c", "echo $(strata status --json); read status; exit $status", **options)
        return run, json.loads(next_line(run.stdout))


class Environment(ExecCase):
    def variables(self, *options: str) -> dict[str, str]:
        return dict(line.split("=", 1) for line in self.output("strata", "exec", *options, "--", "env").splitlines())

    def test_three_clouds_find_the_server_despite_the_users_settings(self) -> None:
        nowhere = "http://127.0.0.1:0"
        (self.home / ".aws").mkdir()
        (self.home / ".aws/config").write_text("not a configuration")
        self.environment.update(AWS_PROFILE="work", AWS_SESSION_TOKEN="token", AWS_ENDPOINT_URL_S3=nowhere,
                                http_proxy=nowhere, https_proxy=nowhere, GOOGLE_APPLICATION_CREDENTIALS="/none")
        self.assertEqual(self.output("strata", "exec", "--buckets", "photos", "--", "python3", "-c", THREE_CLOUDS),
                         "meow\nmeow\n")

    def test_the_users_keys_reach_neither_server_nor_command(self) -> None:
        self.environment.update(dict.fromkeys((
            "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SECRET_ACCESS_KEY_FILE", "AWS_SESSION_TOKEN",
            "AWS_CONTAINER_CREDENTIALS_FULL_URI", "AZURE_STORAGE_KEY", "AZURE_STORAGE_CONNECTION_STRING"), "the-users"))
        self.environment.update(AWS_MAX_ATTEMPTS="7", no_proxy="one.test", NO_PROXY="two.test,localhost")
        variables = self.variables("--azure", "off", "--sqs-endpoint", "http://127.0.0.1:1")
        self.assertNotIn("the-users", variables.values())
        self.assertEqual(variables["AWS_MAX_ATTEMPTS"], "7")
        self.assertEqual(variables["no_proxy"], "one.test,two.test,localhost,127.0.0.1")

    def test_options_apply_and_another_servers_variables_do_not(self) -> None:
        self.environment.update(STRATA_DATA="other", STRATA_S3="off", STRATA_CONFIG="none", STRATA_REPLICAS="3",
                                STRATA_SERVER_FILE="other", STRATA_ROOT_USER="me", STRATA_ROOT_PASSWORD="mine")
        self.environment["GATEWAY_LISTEN"] = "127.0.0.1:4566"
        variables = self.variables("--like", "localstack", "--region", "eu-west-1")
        self.assertEqual((variables["AWS_REGION"], variables["AWS_SECRET_ACCESS_KEY"]), ("eu-west-1", "mine"))
        self.assertNotEqual(variables["AWS_ENDPOINT_URL"], "http://127.0.0.1:4566")
        self.assertFalse((self.home / "other").exists())

    def test_the_manual_names_every_variable(self) -> None:
        page = (pathlib.Path(__file__).resolve().parents[2] / "docs/reference/exec.md").read_text()
        for name in self.variables().keys() - self.environment.keys():
            self.assertIn(f"`{name}`", page)

    @needs("nbdinfo")
    def test_faults_reset_and_volumes_need_no_credentials(self) -> None:
        script = """curl -fsS $STRATA_CONTROL_URL/faults -d '{"effect": "error", "error": "internal"}' >/dev/null
                    curl -so /dev/null -w '%{http_code} ' $STORAGE_EMULATOR_HOST/storage/v1/b/none
                    curl -fsS -X POST $STRATA_CONTROL_URL/reset >/dev/null
                    curl -so /dev/null -w '%{http_code} ' $STORAGE_EMULATOR_HOST/storage/v1/b/none
                    strata volume create db 1M >/dev/null
                    nbdinfo --size $STRATA_NBD_URL/db"""
        self.assertEqual(self.output(*EXEC, "sh", "-ec", script), "500 404 1048576\n")

    def test_nested_and_parallel_runs_have_their_own_servers(self) -> None:
        other, _ = self.start_waiting()
        script = "strata exec --buckets inner -- strata bucket list; echo and-then; strata bucket list"
        listed = self.output("strata", "exec", "--buckets", "outer", "--", "sh", "-ec", script).split()
        expected = ["inner", "and-then", "outer"]
        self.assertEqual([word for word in listed if word in expected], expected)
        self.failure(3, "strata", "stop")
        self.finish(other, given="0\n")

    def test_a_named_folder_leads_to_the_server(self) -> None:
        self.output("strata", "exec", "--data", "tmp", "--", "strata", "health", "--data", "tmp")


class Command(ExecCase):
    def test_arguments_are_passed_as_they_are(self) -> None:
        words = ["status", "[a,b]", "", "--", "--help", "++", "a b", "--data", "-x"]
        self.assertEqual(self.output(*EXEC, "printf", r"%s\n", *words).splitlines(), words)

    def test_streams_and_exit_status(self) -> None:
        run = self.start(*EXEC, "sh", "-c", "cat; echo err >&2; exit 42")
        self.assertEqual(self.finish(run, 42, "in"), ("in", "err\n"))

    def test_the_state_of_the_process_is_inherited(self) -> None:
        def unusual_state() -> None:
            os.umask(0o027)
            resource.setrlimit(resource.RLIMIT_NOFILE, (300, 1000))
            signal.signal(signal.SIGCHLD, signal.SIG_IGN)
            signal.signal(signal.SIGHUP, signal.SIG_IGN)
            signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
            os.close(0)

        for name in ("ASAN_OPTIONS", "TSAN_OPTIONS"):  # else a sanitizer sets the limit of core files
            self.environment[name] = self.environment.get(name, "") + " disable_coredump=0"
        options = {"preexec_fn": unusual_state, "pass_fds": [self.enterContext(open(os.devnull)).fileno()]}
        for probe in (("grep", "-E", "^(Umask|SigBlk|SigIgn|NSpgid|Max)", "/proc/self/status", "/proc/self/limits"),
                      ("ls", "/proc/self/fd")):
            self.assertEqual(self.output(*EXEC, *probe, **options), self.output(*probe, **options))

    def test_a_command_that_cannot_run(self) -> None:
        self.assertIn("cannot run './missing'", self.failure(127, *EXEC, "./missing"))
        self.assertIn("Permission denied", self.failure(126, *EXEC, "./tmp"))

    def test_nothing_runs_after_wrong_usage_or_a_failed_start(self) -> None:
        self.assertIn("COMMAND", self.failure(2, *EXEC))
        self.assertIn("after --", self.failure(2, "strata", "exec", "echo", "ran"))
        self.assertIn("--buckets?", self.failure(2, "strata", "exec", "--bucket=a", "--", "echo", "ran"))
        self.assertIn("--replicas", self.failure(2, "strata", "exec", "--replicas", "2", "--", "echo", "ran"))
        self.assertIn("none.toml", self.failure(2, "strata", "exec", "--init", "none.toml", "--", "echo", "ran"))


class Signals(ExecCase):
    def start_reporter(self, *before: str, **options: Any) -> subprocess.Popen[str]:
        run = self.start(*before, *EXEC, "python3", "-c", SIGNAL_REPORTER, **options)
        self.assertEqual(next_line(run.stdout), "started")
        return run

    def expect_no_further_signal(self, run: subprocess.Popen[str]) -> None:
        run.terminate()
        self.assertEqual(next_line(run.stdout), "ready")
        self.finish(run)

    def test_signals_are_passed_on(self) -> None:
        run = self.start_reporter()
        for number in (signal.SIGINT, signal.SIGHUP, signal.SIGQUIT, signal.SIGUSR1, signal.SIGUSR2):
            run.send_signal(number)
            self.assertEqual(next_line(run.stdout), number.name)
        self.expect_no_further_signal(run)

    def test_ctrl_c_and_a_signal_to_the_group_arrive_once(self) -> None:
        keyboard, terminal = (self.enterContext(open(end, "r+b", buffering=0)) for end in os.openpty())
        run = self.start_reporter("setsid", "--ctty", stdin=terminal)
        run.send_signal(signal.SIGSTOP)  # so that a second copy could not merge with the first
        os.waitpid(run.pid, os.WUNTRACED)
        keyboard.write(b"\x03")
        self.assertEqual(next_line(run.stdout), "SIGINT")
        os.killpg(run.pid, signal.SIGHUP)
        self.assertEqual(next_line(run.stdout), "SIGHUP")
        run.send_signal(signal.SIGCONT)
        self.expect_no_further_signal(run)

    def test_death_by_a_signal_is_passed_on(self) -> None:
        for number in (signal.SIGTERM, signal.SIGKILL):
            self.assertEqual(self.failure(-number, *EXEC, "sh", "-c", f"kill -{number:d} $$"), "")

    def test_sigkill_leaves_nothing(self) -> None:
        for kill in (os.kill, os.killpg):
            run, _ = self.start_waiting(start_new_session=True)
            kill(run.pid, signal.SIGKILL)
            wait_for(lambda: not self.leftovers(), 30, "processes and data to go")

    def test_a_dead_server_is_reported_and_fails_the_run(self) -> None:
        for of_command, of_run in ((0, 1), (7, 7)):
            run, server = self.start_waiting()
            os.kill(server["pid"], signal.SIGKILL)
            self.assertIn("the server died of signal 9", next_line(run.stderr))
            self.finish(run, of_run, f"{of_command}\n")
            wait_for(lambda: not self.leftovers(), 30, "the server's cleaner to end")

    def test_the_command_may_stop_the_server(self) -> None:
        self.finish(self.start(*EXEC, "strata", "stop"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
