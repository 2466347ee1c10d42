"""What `strata worker list` prints."""

import re
import unittest

from strata_server import StrataServer


class Listing(unittest.TestCase):
    def test_long_names_and_rates_keep_the_columns(self):
        with StrataServer() as server:
            for rate in ("none", "1000M"):
                server.run_verb("worker", "rate", "snapshot-uploads", rate)
                head, *lines = server.run_verb("worker", "list").stdout.splitlines()
                states = [re.search("idle|running", line) for line in lines if not line.startswith(" ")]
                self.assertEqual({state and state.start() for state in states}, {head.index("STATE")}, lines)


if __name__ == "__main__":
    unittest.main()
