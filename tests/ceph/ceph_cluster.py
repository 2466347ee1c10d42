"""A real Ceph cluster for one test: one monitor, three drives in memory or in sparse files, on loopback."""

import contextlib
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import tempfile

SCRIPT = pathlib.Path(__file__).parents[2] / "tools" / "mini_ceph.sh"
POOL = "strata"
PORTS = 100  # that a cluster takes, from its monitor's on


def missing_programs():
    """Why no cluster can be started here; empty if one can."""
    program = pathlib.Path(os.environ.get("STRATA_BINARY", ""))
    if program.is_file() and b"/build/conda/lib" in program.read_bytes():
        return "conda-forge's build of Strata has no Ceph"
    missing = [name for name in ("ceph-mon", "ceph-osd", "ceph-mgr", "ceph") if shutil.which(name) is None]
    return "Ceph's programs are missing: " + ", ".join(missing) if missing else ""


def reserve_ports(reservation: socket.socket) -> int:
    """The first of PORTS ports in a row that nobody listens on. While the Unix socket is open, no other cluster takes
    them: a monitor listens only late in its start."""
    for first in range(23000 + os.getpid() % 50 * PORTS, 32000, PORTS):
        with socket.socket() as probe, contextlib.suppress(OSError):
            if probe.connect_ex(("127.0.0.1", first)) != 0:
                reservation.bind(f"\0strata-test-ceph-{first}")
                return first
    raise RuntimeError("no free ports for a Ceph cluster")


class CephCluster:
    """with CephCluster() as ceph: StrataServer(environment=ceph.environment, ...)"""

    def __init__(self, store="memstore", auth="none"):
        self.reservation = socket.socket(socket.AF_UNIX)
        self.settings = {"STORE": store, "AUTH": auth, "PORT": str(reserve_ports(self.reservation)), "POOL": ""}
        self.folder = tempfile.mkdtemp(prefix="ceph-")
        self.environment = {"CEPH_CONF": self.folder + "/ceph.conf"}

    def __enter__(self):
        try:
            self.start()
            self.ceph("osd", "pool", "create", POOL)
            self.ceph("osd", "pool", "application", "enable", POOL, "strata")
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self._run("stop")
        self.reservation.close()
        shutil.rmtree(self.folder, ignore_errors=True)

    def start(self):
        """Also what was killed or stopped before; returns when everything is clean."""
        self._run("start")

    def kill(self, daemon):
        """SIGKILL: "osd.1"."""
        self._run("kill", daemon)

    @contextlib.contextmanager
    def drives_stopped(self, number="*"):
        """No drive answers meanwhile, or not the one of this number."""
        pids = [int(file.read_text()) for file in pathlib.Path(self.folder).glob(f"run/osd.{number}.pid")]
        try:
            for pid in pids:
                os.kill(pid, signal.SIGSTOP)
            yield
        finally:
            for pid in pids:
                os.kill(pid, signal.SIGCONT)

    def ceph(self, *arguments):
        """The output of the command `ceph`."""
        run = subprocess.run(["ceph", "-c", self.environment["CEPH_CONF"], *arguments], capture_output=True,
                             text=True, timeout=60, check=False)
        if run.returncode != 0:
            raise RuntimeError(f"ceph {' '.join(arguments)}: {run.stderr}")
        return run.stdout

    def fenced(self):
        """The addresses of the clients that were cut off."""
        return [line.split()[0] for line in self.ceph("osd", "blocklist", "ls").splitlines()]

    def _run(self, *arguments):
        verb, *rest = arguments
        run = subprocess.run(["bash", SCRIPT, verb, self.folder, *rest], env={**os.environ, **self.settings},
                             capture_output=True, text=True, timeout=300, check=False)
        if run.returncode != 0:
            raise RuntimeError(f"{verb}: {run.stderr}")
