"""balanced.py fails where it would prove nothing, and the guide's haproxy configuration is one."""

import pathlib
import subprocess
import tempfile
import unittest

import balanced
import haproxy
from balanced_server import Run


class Harness(unittest.TestCase):
    def test_a_run_needs_both_servers_and_a_replacement(self):
        for first, second, replaced, doubts in ((9, 8, 1, 0), (9, 0, 1, 1), (90, 8, 1, 1), (9, 8, 0, 1), (0, 0, 0, 2)):
            run = Run(pools=None)
            run.requests.update(first=first, second=second)
            run.replaced = replaced
            self.assertEqual(len(run.doubts()), doubts, (first, second, replaced))

    def test_an_exception_needs_a_reason_and_a_file(self):
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "exceptions.toml")
        for entry in ('tests = ["tls"]', 'reason = "r"\ntest = ["tls"]', 'reason = "r"\ntests = ["gone/Class"]'):
            file.write_text("[[any]]\n" + entry)
            with self.assertRaises(ValueError):
                balanced.exceptions("tests", file)

    def test_an_exception_names_whole_words(self):
        for pattern, meant in (("gcs", True), ("gcs/Urls", True), ("gcs/*.test_get", True), ("gc", False),
                               ("gcs/Url", False), ("gcs/Urls.test_g", False)):
            self.assertEqual(balanced.is_among("gcs/Urls.test_get", [pattern]), meant, pattern)

    def test_haproxy_accepts_the_configuration_of_the_guide(self):
        run = subprocess.run([haproxy.PROGRAM, "-c", "-f", "/dev/stdin"], input=haproxy.documented(), text=True,
                             capture_output=True, timeout=60)
        self.assertEqual((run.returncode, run.stderr), (0, ""))


if __name__ == "__main__":
    unittest.main(verbosity=2)
