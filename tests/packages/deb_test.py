"""The Debian package over an overlay of this system, in mount, process and network namespaces of its own: nothing of
it stays. There is no systemd there, so the unit's own command is run as the unit's user."""

import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

import three_uses
from artefacts import ROOT, build, run, wait_until

INSIDE = "STRATA_DEB_TEST"
DATA = pathlib.Path("/var/lib/strata")
OWN_MOUNTS = ROOT / "tools/own_mounts.sh"
PROGRAM = ["/usr/bin/strata"]


class Server:
    """ExecStart of strata.service, as its user."""

    def __enter__(self):
        unit = pathlib.Path("/lib/systemd/system/strata.service").read_text()
        command = next(line.partition("=")[2] for line in unit.splitlines() if line.startswith("ExecStart="))
        self.process = subprocess.Popen(["setpriv", "--reuid=strata", "--regid=strata", "--clear-groups",
                                         *command.split()], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        wait_until(lambda: self.process.poll() is None and self.health() == 0, 30, "the service")
        return self

    def health(self):
        return subprocess.run([*PROGRAM, "health", "--data", str(DATA)], capture_output=True, timeout=20,
                              check=False).returncode

    def __exit__(self, *_):
        self.process.terminate()
        self.process.wait(40)


class Deb(unittest.TestCase):
    def test_installs_upgrades_with_its_data_and_goes(self):
        run("ip", "link", "set", "lo", "up")
        package = os.environ[INSIDE]
        run("dpkg", "-i", package)
        self.assertTrue(pathlib.Path("/usr/share/man/man1/strata-serve.1.gz").exists())
        self.assertEqual(run("bash", "-c", "source /usr/share/bash-completion/completions/strata; "
                             "COMP_WORDS=(strata volume cre); COMP_CWORD=2; _strata; echo ${COMPREPLY[@]}").split(),
                         ["create"])
        with Server():
            run(*PROGRAM, "volume", "create", "kept", "64M", "--data", DATA)
        run("dpkg", "-i", package)  # an upgrade is an installation over one that is there
        with Server():
            self.assertIn("kept", run(*PROGRAM, "volume", "list", cwd="/"))  # found by /etc/strata/strata.toml
        three_uses.do_all(PROGRAM[0])
        run("dpkg", "--remove", "strata")
        self.assertFalse(pathlib.Path(PROGRAM[0]).exists())
        self.assertTrue((DATA / "volumes").exists())
        run("dpkg", "--purge", "strata")
        self.assertFalse(DATA.exists())
        self.assertFalse(pathlib.Path("/etc/strata").exists())
        self.assertNotIn("strata:", pathlib.Path("/etc/passwd").read_text())


def in_overlay(package):
    """Runs this file again in a copy-on-write view of the system that ends with it."""
    # The comparison needs a real disk.
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryDirectory() as disk:
        script = f"""
            set -e
            mount -t tmpfs tmpfs {folder}
            mkdir {folder}/upper {folder}/work {folder}/root
            mount -t overlay overlay -o lowerdir=/,upperdir={folder}/upper,workdir={folder}/work {folder}/root
            mount -t proc proc {folder}/root/proc
            mount --rbind /dev {folder}/root/dev
            mount --rbind /sys {folder}/root/sys
            mkdir {disk}/tmp && mount --bind {disk}/tmp {folder}/root/var/tmp
            mkdir -p {folder}/root/run/strata-test
            cp {package} {folder}/root/run/strata-test/strata.deb
            {INSIDE}=/run/strata-test/strata.deb exec chroot {folder}/root {sys.executable} {os.path.abspath(__file__)}
        """
        return subprocess.run([OWN_MOUNTS, "unshare", "--pid", "--fork", "--net", "bash", "-c", script],
                              check=False).returncode


if __name__ == "__main__":
    if INSIDE in os.environ:
        unittest.main(verbosity=2)
    sys.exit(in_overlay(build("package", "deb")))
