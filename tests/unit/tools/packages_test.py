"""Where tools/packages.sh takes the packages from, on systems made of stand-ins. Nothing is installed."""

import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
BASIC = "bash cat comm cp dirname env flock grep mkdir mktemp rm sed sort tail uname".split()
LOG = 'echo "${0##*/} $1" >>calls'


class Sources(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "tools", self.top / "tools")
        (self.top / "bin").mkdir()
        for name in BASIC:
            (self.top / "bin" / name).symlink_to(shutil.which(name))
        self.program("id", "echo 1000")
        self.program("getconf", "echo glibc 2.39")
        self.program("npm", "")

    def program(self, name, script=LOG):
        (self.top / "bin" / name).write_text(f"#!/bin/sh\n{script}\n")
        (self.top / "bin" / name).chmod(0o755)

    def with_conda(self, name="micromamba"):
        self.program(name, LOG + '; mkdir -p "$4"')

    def with_apt(self, sudo):
        self.program("apt-get")
        self.program("dpkg-query", "")
        self.program("sudo", '[ "$1" = -n ] || exec "$@"' if sudo else "exit 1")

    def ensure(self, status=0, group="build", **variables):
        """The last call of an installer."""
        (self.top / "calls").write_text("none\n")
        script = f'set -euo pipefail; source tools/packages.sh; ensure_packages {group}; echo "$python"'
        run = subprocess.run(["bash", "-c", script], cwd=self.top, env={"PATH": f"{self.top}/bin", **variables},
                             stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60)
        self.said = run.stdout + run.stderr
        self.assertEqual(run.returncode, status, self.said)
        return (self.top / "calls").read_text().splitlines()[-1]

    def test_apt_comes_first_unless_it_is_too_old(self):
        self.with_conda("mamba")
        self.with_apt(sudo=True)
        self.assertEqual(self.ensure(), "apt-get install")
        self.program("getconf", "echo glibc 2.35")
        self.assertEqual(self.ensure(), "mamba create")

    def test_without_sudo_conda_installs_once_and_again_for_new_pins(self):
        self.with_conda("conda")
        self.with_apt(sudo=False)
        self.assertEqual(self.ensure(), "conda create")
        self.with_apt(sudo=True)
        self.assertEqual(self.ensure(), "none")
        self.assertIn("build/conda/bin/python3", self.said)
        (self.top / "tools/conda/packages.txt").write_text("gxx=17\n")
        self.assertEqual(self.ensure(), "conda create")

    def test_a_failed_installation_is_shown_and_tried_again(self):
        self.program("micromamba", 'mkdir -p "$4"; echo no network; exit 1')
        self.ensure(1)
        self.assertIn("no network", self.said)
        self.with_conda()
        self.assertEqual(self.ensure(), "micromamba create")

    def test_without_an_installer_one_message_names_it(self):
        self.ensure(1)
        self.assertEqual(self.said.count("Install micromamba"), 1)
        self.with_apt(sudo=False)
        self.assertEqual(self.ensure(1), "none")
        self.assertRegex(self.said, r"apt-get install .*\n.*Install micromamba")

    def test_a_toolchain_that_the_user_names_is_used(self):
        self.with_conda()
        for name in ("own++", "cmake", "ninja", "pkg-config"):
            self.program(name)
        self.assertEqual(self.ensure(CXX="own++"), "none")
        self.assertEqual(self.ensure(CXX="own++", DEV_PACKAGES="conda"), "micromamba create")

    def test_what_conda_cannot_do_is_refused_before_the_download(self):
        self.with_conda()
        self.assertEqual(self.ensure(1, "build sanitizers"), "none")
        self.assertIn("Debian's packages", self.said)
        self.program("getconf", "exit 1")  # musl
        self.assertEqual(self.ensure(1), "none")
        self.assertIn("glibc 2.34", self.said)


if __name__ == "__main__":
    unittest.main(verbosity=2)
