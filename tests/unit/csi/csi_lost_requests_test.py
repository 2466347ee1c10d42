"""Which devices of the kernel's NBD client are offered a socket. csi_guest_test.py has a real kernel."""

import pathlib
import sys
import tempfile
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "deploy/kubernetes/csi"))
from strata_csi import devices, nbd_netlink  # noqa: E402
from strata_csi.errors import CallError  # noqa: E402
from strata_csi.staged import Staged, StagedVolumes  # noqa: E402


class Offers(unittest.TestCase):
    def setUp(self):
        self.volumes = StagedVolumes(pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())))
        self.staged = Staged("vol-01234567", method="nbd", device="/dev/nbd3", connection="boot 7")
        self.connection = self.enterContext(mock.patch.object(devices.KernelNbd, "connection", return_value="boot 7"))
        self.enterContext(mock.patch.object(devices, "run"))
        self.enterContext(mock.patch.object(devices, "wait_until", lambda condition: condition()))

    def offered_by_a_new_plugin(self):
        with mock.patch.object(nbd_netlink, "offer_socket") as offer:
            devices.KernelNbd(self.volumes).fail_lost_requests(self.staged)
        return [call.args[0] for call in offer.call_args_list]

    def test_a_device_that_has_gone_to_another_volume_gets_none(self):
        self.assertEqual(self.offered_by_a_new_plugin(), [3])
        self.connection.return_value = "boot 8"
        self.assertEqual(self.offered_by_a_new_plugin(), [])

    def test_a_connection_that_was_told_to_end_gets_none_but_the_next_one_does(self):
        self.assertRaisesRegex(CallError, "still in use", devices.KernelNbd(self.volumes).disconnect, self.staged)
        self.assertEqual(self.offered_by_a_new_plugin(), [])
        self.connection.return_value = ""
        devices.KernelNbd(self.volumes).disconnect(self.staged)
        self.connection.return_value = self.staged.connection = "boot 8"
        self.assertEqual(self.offered_by_a_new_plugin(), [3])


if __name__ == "__main__":
    unittest.main()
