"""The CSI driver's node plugin with the kernel's own NBD client, in a virtual machine."""

import pathlib
import signal
import tempfile
import unittest

import csi_driver
import guest_machine
from strata_server import StrataServer

NETWORK = ["-netdev", "user,id=net,restrict=off", "-device", "virtio-net-pci,netdev=net"]
MODULES = [*guest_machine.MODULES, "virtio_net", "nbd"]
LOST_READ_SECONDS = 90
SCRIPT = """
/bin/busybox ip link set lo up
/bin/busybox ip addr add 10.0.2.15/24 dev eth0
/bin/busybox ip link set eth0 up
cd {folder}
PYTHONDONTWRITEBYTECODE=1 /usr/bin/python3 csi_guest.py 10.0.2.2:{port} {volume}
"""


class CsiGuest(unittest.TestCase):
    def test_a_volume_on_the_kernels_client_grows_in_use_and_outlives_plugin_and_server(self):
        guest_machine.require()
        csi_driver.require()
        with StrataServer() as server, tempfile.TemporaryDirectory() as folder:
            volume = "vol-0123456789abcdef0"
            server.run_verb("volume", "create", volume, "1G")

            def restart():
                server.kill()
                server.nbd_listen = server.nbd_address
                server.start()

            script = SCRIPT.format(folder=guest_machine.in_guest(pathlib.Path(__file__).parent), volume=volume,
                                   port=server.nbd_address.rsplit(":", 1)[1])
            machine = guest_machine.GuestMachine(folder, script, devices=NETWORK, modules=MODULES, memory="1G",
                                                 seconds_max=guest_machine.BOOT_SECONDS_MAX + LOST_READ_SECONDS)
            status = machine.run({"grow": lambda: server.run_verb("volume", "resize", volume, "2G"), "kill": restart,
                                  "stop": lambda: server.process.send_signal(signal.SIGSTOP),
                                  "continue": lambda: server.process.send_signal(signal.SIGCONT)})
            self.assertEqual(status, 0, machine.text()[-6000:])


if __name__ == "__main__":
    unittest.main(verbosity=2)
