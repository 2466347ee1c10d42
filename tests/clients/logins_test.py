"""The user's own logins are hidden wherever a command gets our variables, also when there is no server to lead it to.

All logins are made up, and no client is aimed at anything but the test's server."""

import json
import pathlib
import shlex
import shutil
import unittest

from launcher_case import LauncherCase

ROOT = pathlib.Path(__file__).resolve().parents[2]
MADE_UP = "made-up"
AWS_KEYS = f"aws_access_key_id={MADE_UP}\naws_secret_access_key={MADE_UP}\n"
FILES = {
    ".aws/credentials": "[default]\n" + AWS_KEYS,
    ".boto": "[Credentials]\n" + AWS_KEYS,
    ".s3cfg": f"[default]\naccess_key={MADE_UP}\nsecret_key={MADE_UP}\n"
              "host_base=127.0.0.1:1\nhost_bucket=127.0.0.1:1\n",
    ".azure/msal_token_cache.json": "{}",
    ".azd/auth.json": "{}",
    ".config/gcloud/application_default_credentials.json": json.dumps(
        {"type": "authorized_user", "client_id": "x", "client_secret": "y", "refresh_token": MADE_UP}),
}
VARIABLES = ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY", "AZURE_CLIENT_ID", "AZURE_CLIENT_SECRET",
             "AZURE_TENANT_ID", "AZURE_FEDERATED_TOKEN_FILE", "ARM_CLIENT_SECRET", "ARM_ACCESS_KEY",
             "GOOGLE_CLOUD_KEYFILE_JSON", "GOOGLE_CREDENTIALS", "CLOUDSDK_AUTH_ACCESS_TOKEN")
PATHS = ("CLOUDSDK_CONFIG", "AZURE_CONFIG_DIR", "AZD_CONFIG_DIR", "S3CMD_CONFIG", "BOTO_CONFIG",
         "GOOGLE_APPLICATION_CREDENTIALS")
# These look a login up, and send nothing.
FIND_AWS_KEY = """python3 -c 'import botocore.session
print(getattr(botocore.session.Session().get_credentials(), "access_key", None))'"""
FIND_GOOGLE_LOGIN = """
import google.auth, google.auth.exceptions
try:
    print(google.auth.default()[0].refresh_token)
except google.auth.exceptions.DefaultCredentialsError:
    print(None)
"""
IN_EMULATOR = """
import subprocess, sys
from strata_storage import Emulator
with Emulator("--temporary", "--buckets", "photos") as emulator:
    subprocess.run(sys.argv[1:], env=emulator.environment(), check=True)
"""


class WithLogins(LauncherCase):
    def setUp(self):
        super().setUp()
        for name, text in FILES.items():
            self.write(name, text)
        self.environment.update(dict.fromkeys(VARIABLES, MADE_UP), NO_GCE_CHECK="true", PYTHONDONTWRITEBYTECODE="1",
                                STRATA_BINARY=str(self.home / "strata"), PYTHONPATH=str(ROOT / "deploy/python"),
                                AWS_EC2_METADATA_DISABLED="true")

    def write(self, name, text, mode=0o600):
        path = self.home / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(mode)

    def assert_hidden(self, listing):
        variables = dict(line.partition("=")[::2] for line in listing.splitlines())
        self.assertEqual([name for name, value in variables.items() if value == MADE_UP], [])
        for name in PATHS:
            self.assertTrue(variables.get(name, "").startswith((str(self.temporary), "/dev/null/")), name)
        self.assertEqual(variables.get("AWS_SDK_LOAD_CONFIG"), "1")


class Hidden(WithLogins):
    LAUNCHERS = (("strata", "exec", "--buckets", "photos", "--"), ("python3", "-c", IN_EMULATOR))

    def test_from_a_command_and_under_an_emulator(self):
        for launcher in self.LAUNCHERS:
            self.assert_hidden(self.output(*launcher, "env"))

    def test_from_a_fault_tests_workload(self):
        self.finish(self.start("strata", "fault-test", "--list", "--buckets", "shop:public",
                               "--run", "env >seen; curl -fsS $AWS_ENDPOINT_URL/shop"))
        self.assert_hidden((self.home / "seen").read_text())

    def test_from_the_init_scripts_of_exec(self):
        self.write("scripts/look.sh", f"#!/bin/sh\nenv >{shlex.quote(str(self.home))}/seen\n", 0o700)
        self.output("strata", "exec", "--init-scripts", "scripts", "--", "true")
        self.assert_hidden((self.home / "seen").read_text())

    def test_also_where_variables_name_the_files(self):
        for name in (".boto", ".s3cfg", ".azure", ".azd"):
            (self.home / name).rename(self.home / ("other" + name))
        self.environment.update(dict.fromkeys(PATHS, str(self.home / "other.boto")))
        for launcher in self.LAUNCHERS:
            self.assert_hidden(self.output(*launcher, "env"))

    def test_googles_library_finds_no_login(self):
        self.environment["GOOGLE_CLOUD_PROJECT"] = "mine"  # else the library asks gcloud
        look = ("python3", "-W", "ignore", "-c", FIND_GOOGLE_LOGIN)
        self.assertEqual(self.output(*look), MADE_UP + "\n")
        self.assertEqual(self.output("strata", "exec", "--", *look), "None\n")

    @unittest.skipUnless(shutil.which("s3cmd"), "needs s3cmd")
    def test_s3cmd_uses_the_server(self):
        script = 'grep -q "host_base = 127.0.0.1:" "$S3CMD_CONFIG" && s3cmd -q put cat s3://photos/ && s3cmd ls'
        self.write("cat", "meow")
        for launcher in self.LAUNCHERS:
            self.assertIn("s3://photos", self.output(*launcher, "sh", "-c", script))
        self.assertEqual((self.home / ".s3cfg").read_text(), FILES[".s3cfg"])

    def test_a_boto_file_that_leads_to_this_machine_stays(self):
        self.write(".boto", "[Credentials]\ngs_json_host = localhost\n")
        for launcher in self.LAUNCHERS:
            self.assertNotIn("BOTO_CONFIG=", self.output(*launcher, "env"))


class FailedEnv(WithLogins):
    def test_the_eval_fails_and_hides_the_logins(self):
        self.environment["AWS_ENDPOINT_URL_S3"] = MADE_UP
        for line in ('eval "$(strata env)"', "eval $(strata env)", 'eval "$(strata env --dta x)"',
                     'eval "$(strata env --config none.toml)"'):
            with self.subTest(line):
                listing, errors = self.finish(self.start("sh", "-c", line + " || env"))
                self.assert_hidden(listing)
                self.assertIn("\nAWS_ENDPOINT_URL=http://127.0.0.1:1\n", "\n" + listing)
                self.assertIn("hides your cloud logins", errors)
        self.assertEqual(self.finish(self.start("sh", "-c", 'eval "$(strata env)"; ' + FIND_AWS_KEY))[0], "None\n")

    def test_other_formats(self):
        fish = self.finish(self.start("strata", "env", "--format", "fish"), 3)[0]
        self.assertIn("set -e AZURE_CLIENT_SECRET;\n", fish)
        self.assertTrue(fish.endswith("'; false\n"), fish)
        self.failure(3, "strata", "env", "--json")
        self.failure(3, "strata", "env", "--format", "dotenv")

    def test_a_later_success_replaces_all_of_it(self):
        script = 'eval "$(strata env --data none 2>/dev/null)"; eval "$(strata env)"; env'
        listing = self.output("strata", "exec", "--", "sh", "-c", script)
        self.assertNotRegex(listing, r"(?m)=/dev/null/|127\.0\.0\.1:1$")

    def test_hints_name_the_endpoint(self):
        for word in ("queue", "upload"):
            self.assertIn('--endpoint-url "${AWS_ENDPOINT_URL:?}"', self.failure(2, "strata", word))


class DevEnv(WithLogins):
    """In a copy of the scripts, with stubs for apt."""

    def setUp(self):
        super().setUp()
        shutil.copy(ROOT / "dev", self.home)
        shutil.copytree(ROOT / "tools", self.home / "tools")
        self.stub("dpkg-query", "")
        self.stub("sleep", "")
        self.stub("sudo", '[ "$1" = -n ] || exec "$@"')
        self.stub("apt-get", "exit 100")

    def stub(self, name, script):
        self.write(name, f"#!/bin/sh\n{script}\n", 0o700)

    def assert_fails_safely(self, arguments=""):
        script = f'eval "$(./dev env {arguments})"; echo $? $AWS_ENDPOINT_URL $AWS_ENDPOINT_URL_S3; {FIND_AWS_KEY}'
        self.environment["AWS_ENDPOINT_URL_S3"] = MADE_UP
        self.assertEqual(self.finish(self.start("sh", "-c", script))[0], "1 http://127.0.0.1:1\nNone\n")

    def test_a_failure_hides_the_keys(self):
        self.assert_fails_safely()
        self.assert_fails_safely("--wrong")
        self.stub("uname", "echo Darwin")
        self.assert_fails_safely()

    def test_without_a_server_the_keys_stay_and_the_endpoint_is_local(self):
        self.write("tools/clients.sh", "ensure_clients() { :; }\n")
        self.environment["AWS_ENDPOINT_URL_S3"] = MADE_UP
        script = 'eval "$(./dev env)" && echo $AWS_ENDPOINT_URL $AWS_ENDPOINT_URL_S3 $AWS_ACCESS_KEY_ID'
        self.write("program", '#!/bin/sh\n[ "$1" = health ] || exec strata "$@"\n', 0o700)  # without the wait
        self.environment["STRATA_BINARY"] = str(self.home / "program")
        self.assertEqual(self.finish(self.start("sh", "-c", script))[0], f"http://127.0.0.1:9000 {MADE_UP}\n")

    def test_the_installation_waits_for_apts_locks(self):
        self.stub("apt-get", """echo "$*" >>calls
                  [ "$(wc -l <calls)" -gt 2 ] || { echo "E: Could not get lock /var/lib/apt/lists/lock"; exit 100; }""")
        self.output("bash", "-c", "source tools/packages.sh && ensure_packages cert")
        calls = (self.home / "calls").read_text().splitlines()
        self.assertEqual(calls[:3], ["update -q"] * 3)
        self.assertIn("DPkg::Lock::Timeout", calls[-1])


if __name__ == "__main__":
    unittest.main(verbosity=2)
