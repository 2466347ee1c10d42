"""NBD clients for the tests: the plain wire, and one that knows what must be on its volume afterwards."""

import pathlib
import sys
import threading

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2]))
from bench.common.nbd_wire import FLUSH, FUA, READ, TRIM, WRITE, RequestFailed, Wire  # noqa: E402, F401
from bench.common.processes import BenchError  # noqa: E402

MIB = 1024 * 1024


class Ledger(threading.Thread):
    """Writes numbers to a volume until the server is gone; `durable` has, by offset, the last one that was flushed."""

    def __init__(self, server, volume, part):
        super().__init__()
        self.wire = Wire(server.nbd_socket, volume)
        self.part = part
        self.durable = {}
        self.start()

    def run(self):
        number = 0
        try:
            while True:
                number += 1
                offset = self.part * 8 * MIB + number % 64 * 37 * 4096
                data = number.to_bytes(8, "big") * 512
                if number % 2:
                    self.wire.request(WRITE, FUA, offset, data)
                else:
                    self.wire.request(WRITE, 0, offset, data)
                    self.wire.request(FLUSH)
                self.durable[offset] = number
        except (OSError, BenchError):
            self.wire.close()
