"""Page blobs that go different ways from one saved state."""

import unittest

from emulated import Emulated

PAGE = b"p" * 512


class PageBlobs(Emulated):
    def test_different_contents_have_different_etags(self):
        blob = self.azure().get_container_client("box").upload_blob("disk", b"o" * 1024, "PageBlob")
        self.control("POST", "states/before/save")
        changes = [lambda: blob.upload_page(PAGE, 0, 512), lambda: blob.upload_page(PAGE, 512, 512),
                   lambda: blob.clear_page(0, 512), lambda: blob.clear_page(512, 512),
                   lambda: blob.resize_blob(2048), lambda: blob.resize_blob(4096)]
        etags = set()
        for change in changes:
            self.control("POST", "states/before/restore")
            change()
            etags.add(self.s3.head_object(Bucket="box", Key="disk")["ETag"])
        self.assertEqual(len(etags), len(changes))


if __name__ == "__main__":
    unittest.main()
