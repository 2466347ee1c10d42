"""The CSI driver's lazy unmount takes no other filesystem with it."""

import pathlib
import sys
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "deploy/kubernetes/csi"))

from strata_csi import mounts  # noqa: E402
from strata_csi.errors import CallError  # noqa: E402

OWN = "36 35 7:0 / /staged/a rw - ext4 /dev/loop0 rw\n"


class LazyUnmount(unittest.TestCase):
    def unmount(self, other):
        table = mounts.parse(f"{OWN}37 36 0:50 / {other} rw - tmpfs none rw\n")
        with mock.patch.object(mounts, "mounts", lambda: table), \
                mock.patch.object(mounts, "run", side_effect=lambda *_, **__: table.clear()) as run:
            mounts.unmount("/staged/a", lazily=True)
        return run

    def test_a_filesystem_over_or_inside_it_is_refused(self):
        for other in ("/staged/a", "/staged/a/inner"):
            self.assertRaises(CallError, self.unmount, other)

    def test_one_beside_it_does_not_count(self):
        self.unmount("/staged/ab").assert_called_once_with("umount", "-l", "/staged/a",
                                                           seconds=mounts.LAZY_SECONDS)


if __name__ == "__main__":
    unittest.main()
