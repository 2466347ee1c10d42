"""Terraform with a provider, for tests.

The provider is taken from a folder, never from the network: that of STRATA_TERRAFORM_PLUGINS, the one that
tools/build_sdk_clients.sh fills, that of the CLI configuration in TF_CLI_CONFIG_FILE, or one of Terraform's own for
local plugins. Without it the tests skip and say so.
"""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import unittest

SOURCES = pathlib.Path(__file__).parent / "terraform"
LOCAL_PLUGINS = ("~/.terraform.d/plugins", "~/.local/share/terraform/plugins", "/usr/local/share/terraform/plugins",
                 "/usr/share/terraform/plugins")
INSTALLED = pathlib.Path(__file__).resolve().parents[2] / "build/sdk"
SECONDS_MAX = 300


def plugin_folders(provider):
    named = os.environ.get("STRATA_TERRAFORM_PLUGINS")
    folders = named.split(os.pathsep) if named else [os.path.expanduser(folder) for folder in LOCAL_PLUGINS]
    return [folder for folder in folders if list(pathlib.Path(folder).glob(f"*/hashicorp/{provider}"))]


def aws_environment(server):
    # Whatever is not for loopback goes to the server too, so ACCOUNT.localhost need not be resolved.
    return server.client_environment() | {"TF_VAR_endpoint": server.endpoint, "HTTP_PROXY": server.endpoint,
                                          "HTTPS_PROXY": server.endpoint, "NO_PROXY": "127.0.0.1"}


class TerraformTest(unittest.TestCase):
    provider = ""

    @classmethod
    def setUpClass(cls):
        cls.program = shutil.which("terraform")
        if cls.program is None:
            raise unittest.SkipTest("terraform is not installed")
        named = os.environ.get("TF_CLI_CONFIG_FILE")
        own = named and pathlib.Path(named).exists() and "STRATA_TERRAFORM_PLUGINS" not in os.environ
        folders = plugin_folders(cls.provider)
        pinned = INSTALLED / f"terraform-provider-{cls.provider}"
        if (pinned / "ready").exists() and "STRATA_TERRAFORM_PLUGINS" not in os.environ:
            own, folders = False, [str(pinned / "conda/plugins")]
        if not own and not folders:
            raise unittest.SkipTest(f"there is no folder with Terraform's provider {cls.provider}: name it in "
                                    "STRATA_TERRAFORM_PLUGINS or TF_CLI_CONFIG_FILE")
        cls.folder = pathlib.Path(tempfile.mkdtemp(prefix="strata-terraform-"))
        cls.addClassCleanup(shutil.rmtree, cls.folder, ignore_errors=True)
        cls.configuration = named
        if not own:
            mirrors = "".join(f"  filesystem_mirror {{\n    path = {json.dumps(folder)}\n  }}\n" for folder in folders)
            cls.configuration = str(cls.folder / "terraform.rc")
            pathlib.Path(cls.configuration).write_text("disable_checkpoint = true\nprovider_installation {\n" +
                                                       mirrors + "}\n")

    def environment(self):
        """What the provider is told of the server."""
        raise NotImplementedError

    def terraform(self, *arguments, where, statuses=(0,)):
        environment = self.environment() | {"TF_CLI_CONFIG_FILE": self.configuration, "TF_IN_AUTOMATION": "1",
                                            "TF_INPUT": "0", "CHECKPOINT_DISABLE": "1"}
        # A session of its own, so that a provider that hangs goes with it.
        run = subprocess.Popen([self.program, *arguments, "-no-color"], cwd=where, env=environment, text=True,
                               stdout=subprocess.PIPE, stderr=subprocess.PIPE, start_new_session=True)
        try:
            run.stdout, run.stderr = run.communicate(timeout=SECONDS_MAX)
        finally:
            if run.poll() is None:
                os.killpg(run.pid, signal.SIGKILL)
                run.wait()
        self.assertIn(run.returncode, statuses,
                      f"terraform {' '.join(arguments)}:\n{run.stdout[-6000:]}{run.stderr[-6000:]}")
        return run

    def outputs(self, where):
        shown = json.loads(self.terraform("output", "-json", where=where).stdout)
        return {name: one["value"] for name, one in shown.items()}

    def copy(self, source):
        where = self.folder / self.id().rsplit(".", 1)[-1]
        where.mkdir()
        for file in source.glob("*.tf"):
            shutil.copy(file, where)
        return where
