"""tools/clients.sh in two terminals at once. Nothing is installed."""

import fcntl
import pathlib
import subprocess
import tempfile
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parents[3] / "tools/clients.sh"
# Ends at the first step of an installation, and says whether another terminal could begin one then.
TERMINAL = """source "$0"
ensure_packages() { flock --nonblock build/clients.lock echo unlocked || echo locked; exit; }
ensure_clients"""


class EnsureClients(unittest.TestCase):
    def test_a_second_terminal_waits_for_the_first_and_then_has_the_lock(self):
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (root / "build").mkdir()
        with open(root / "build/clients.lock", "w") as first:
            fcntl.flock(first, fcntl.LOCK_EX)
            second = subprocess.Popen(["bash", "-euc", TERMINAL, SCRIPT], cwd=root, stdout=subprocess.PIPE, text=True)
            waiting = second.stdout.readline()
        rest, _ = second.communicate(timeout=60)
        self.assertEqual((waiting, rest), ("Waiting for the clients that another terminal installs\n", "locked\n"))


if __name__ == "__main__":
    unittest.main()
