"""MinIO's report of data usage counts more objects than `info` does."""

import json
import tarfile
import unittest

from minio_wire import SNOWBALL, send
from strata_server import StrataServer, has_sanitizer


@unittest.skipIf(has_sanitizer(), "100,000 writes take too long with a sanitizer")
class Usage(unittest.TestCase):
    def test_a_bucket_is_counted_after_100000_objects(self):
        server = self.enterContext(StrataServer(arguments=["--s3-checks", "lenient", "--buckets", "large,small"]))
        for batch in range(100):
            archive = b"".join(tarfile.TarInfo(f"{batch}/{number}").tobuf() for number in range(1000))
            self.assertEqual(send(server, "PUT", "/large/t", SNOWBALL, archive).status, 200)
        send(server, "PUT", "/small/k", {}, b"abc")
        usage = json.loads(send(server, "GET", "/minio/admin/v3/datausageinfo").body)
        self.assertEqual(usage["bucketsUsageInfo"],
                         {"large": {"objectsCount": 100_000, "size": 0}, "small": {"objectsCount": 1, "size": 3}})


if __name__ == "__main__":
    unittest.main()
