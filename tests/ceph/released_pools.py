"""A pool that a released program filled opens whole on a server with a new data folder, and goes on working."""

import subprocess
import sys
import unittest

from ceph_cluster import SCRIPT
from released_data import ENDS, WITHOUT_QUEUES, fill
from released_data_test import RELEASES, WrittenData
from space import PATIENCE, OnPools
from strata_server import StrataServer
from webhook_receiver import Receiver

WITHOUT_CEPH = ("0967678",)


def program_of(commit):
    return subprocess.check_output([SCRIPT.with_name("build_released.sh"), commit], text=True, timeout=3600).strip()


class Pools(OnPools, WrittenData):
    def server_on(self, pool):
        server = StrataServer(arguments=["--store", "ceph:" + pool, "--multipart-expiry", "off"],
                              environment=self.cluster.environment)
        server.ready_seconds = PATIENCE
        self.addCleanup(server.__exit__)
        return server

    def fill_and_use(self, commit, end):
        pool = self.new_pool()
        old = self.server_on(pool)
        old.binary = program_of(commit)
        with Receiver(status=503) as webhook:
            written = fill(old, webhook.url, end, commit not in WITHOUT_QUEUES)
        self.check_and_use(self.server_on(pool), written, commit)


for release in RELEASES:
    for how in ENDS if release["commit"] not in WITHOUT_CEPH else ():
        def test(self, commit=release["commit"], how=how):
            self.fill_and_use(commit, how)
        setattr(Pools, f"test_{release['commit']}_{how}", test)


if __name__ == "__main__":
    result = unittest.main(verbosity=2, exit=False).result
    failed, skipped = len(result.failures) + len(result.errors), len(result.skipped)
    print(f"{max(0, result.testsRun - failed - skipped)} passed, {failed} failed, {skipped} skipped")
    sys.exit(int(failed + skipped > 0))
