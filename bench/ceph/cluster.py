"""A new Ceph cluster of three drives on loopback, for one benchmark."""

import contextlib
import os
import pathlib
import subprocess
import tempfile
from collections.abc import Iterator

from bench.common.processes import BenchError

SCRIPT = pathlib.Path(__file__).parents[2] / "tools" / "mini_ceph.sh"
PORT = 23900


def run_script(verb: str, folder: str, store: str, pool: str = "") -> None:
    """Lets it end even after an interrupt, since a half-done step would leave daemons behind. It bounds its waits."""
    settings = {"STORE": store, "AUTH": "none", "PORT": str(PORT), "POOL": pool, "OSD_SIZE": "12G"}
    with subprocess.Popen(["bash", str(SCRIPT), verb, folder], env={**os.environ, **settings}, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True) as script:
        try:
            output = script.communicate()[0]
        finally:
            script.wait()
    if script.returncode != 0:
        raise BenchError(f"the cluster: {output}")


@contextlib.contextmanager
def cluster(store: str, *pools: str) -> Iterator[pathlib.Path]:
    """Yields its folder, and sets CEPH_CONF. Call catch_interrupts() first, or its daemons outlive a SIGTERM."""
    with tempfile.TemporaryDirectory(prefix="ceph-bench-", ignore_cleanup_errors=True) as folder:
        try:
            for pool in pools:
                run_script("start", folder, store, pool)  # a running cluster only gets the pool
            os.environ["CEPH_CONF"] = os.path.join(folder, "ceph.conf")
            yield pathlib.Path(folder)
        finally:
            run_script("stop", folder, store)
