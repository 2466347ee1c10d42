"""Pages of Google's listing of versions."""

import unittest

from emulated import Emulated


class VersionPages(Emulated):
    def test_the_time_of_deletion_does_not_depend_on_the_page(self):
        bucket = self.google().bucket("box")
        bucket.blob("k").upload_from_string("before versioning")
        self.s3.put_bucket_versioning(Bucket="box", VersioningConfiguration={"Status": "Enabled"})
        for deletes in False, True, False, False, True:
            self.server.run_verb("clock", "advance", "1m")
            if deletes:
                bucket.blob("k").delete()
            else:
                bucket.blob("k").upload_from_string("x")
        listings = (bucket.list_blobs(versions=True, page_size=size) for size in (100, 1, 2))
        whole, *paged = ([(one.generation, one.time_deleted) for one in listing] for listing in listings)
        self.assertEqual(len({time for _, time in whole}), 4)
        self.assertEqual(paged, [whole, whole])


if __name__ == "__main__":
    unittest.main()
