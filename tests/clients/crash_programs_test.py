"""Real programs under `strata crash-test` without privileges: safe settings raise no alarm, and unsafe ones do."""

import glob
import subprocess
import unittest

import crash_databases
from crash_posix_test import Unprivileged
from needs import needs
from postgres_volume import binaries
from python_package import blocks_of


class Programs(Unprivileged):
    def tells_apart(self, safe, unsafe, states=40):
        self.assertEqual(self.passes(*safe, "--states", states)["states"], states)
        self.assertIn(self.report(*unsafe)["diagnosis"]["flaw"], ("file_not_synced", "folder_not_synced"))

    def test_sqlite(self):
        self.tells_apart(crash_databases.sqlite("wal", "full"), crash_databases.sqlite("wal", "off"))
        self.tells_apart(crash_databases.sqlite("delete", "extra"), crash_databases.sqlite("delete", "full"))

    @unittest.skipUnless(glob.glob("/usr/lib*/python3*/*-packages/lmdb"), "python3-lmdb is not installed")
    def test_lmdb(self):
        self.tells_apart(crash_databases.lmdb(), crash_databases.lmdb(sync=False))
        self.tells_apart(crash_databases.lmdb(writemap=True), crash_databases.lmdb(writemap=True, sync=False))

    @needs("git")
    def test_git(self):
        self.tells_apart(crash_databases.git("all"), crash_databases.git("none"))

    @unittest.skipUnless(binaries(), "postgresql is not installed")
    def test_postgres(self):
        self.tells_apart(crash_databases.postgres("on"), crash_databases.postgres("off"), states=20)

    def shell(self, text):
        done = subprocess.run(["sh", "-c", f"PATH={self.folder}:$PATH; umask 022\n{text}"], cwd=self.outside,
                              env=self.environment, capture_output=True, text=True, timeout=120, check=False)
        return done.stdout or done.stderr

    def test_the_guide_shows_what_its_examples_print(self):
        blocks = blocks_of("docs/guides/power-cuts.md", "sh")
        for block, shown in zip(blocks, blocks_of("docs/guides/power-cuts.md", "text")):
            self.assertIn(shown, self.shell(block))

    @needs("redis-server")
    def test_redis_as_in_the_guide(self):
        block = blocks_of("docs/guides/power-cuts.md", "sh")[2]
        self.assertRegex(self.shell(block), "^Passed")
        self.assertIn("incr.aof` was not synced before mark", self.shell("export FSYNC=everysec\n" + block))


if __name__ == "__main__":
    unittest.main()
