"""tools/build_sdk_clients.sh with older and newer versions of Maven and Java. A script stands for mvn."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
MVN = """#!/bin/sh
echo "Apache Maven {} (0123abcd)"
echo "Java version: {}, vendor: Debian"
"""


class MavenClients(unittest.TestCase):
    def install(self, name, maven, java, mvn=MVN):
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for file in ("tools/build_sdk_clients.sh", "deploy/examples/java/pom.xml", "tests/clients/sdk/java/pom.xml"):
            (root / file).parent.mkdir(parents=True)
            shutil.copy(ROOT / file, root / file)
        (root / "mvn").write_text(mvn.format(maven, java))
        (root / "mvn").chmod(0o755)
        return subprocess.run([root / "tools/build_sdk_clients.sh", name], capture_output=True, text=True, check=True,
                              env=os.environ | {"PATH": f"{root}:{os.environ['PATH']}"}, timeout=60).stdout

    def test_a_client_is_left_out_if_either_is_too_old(self):
        for maven, java in (("3.9.11", "25.0.1"), ("3.10.0", "17.0.16"), ("3.10.0", "1.8.0_462")):
            with self.subTest(maven=maven, java=java):
                self.assertIn("it needs a newer Maven or Java", self.install("example-java", maven, java))

    def test_a_maven_that_does_not_start_is_not_called_too_old(self):
        self.assertIn("mvn does not start", self.install("example-java", "", "", mvn="#!/bin/sh\nexit 1\n"))

    def test_the_required_versions_and_later_ones_build_it(self):
        for maven, java in (("3.10.0", "25"), ("4.0.0", "26.0.2")):
            with self.subTest(maven=maven, java=java):
                self.assertEqual(self.install("example-java", maven, java), "Installing the client example-java\n")

    def test_any_maven_builds_a_client_that_requires_none(self):
        self.assertEqual(self.install("java", "3.8.7", "25.0.1"), "Installing the client java\n")


if __name__ == "__main__":
    unittest.main()
