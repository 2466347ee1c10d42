#!/usr/bin/env python3
"""While the disk holds a write of a killed server, only the clients of that volume wait."""

import concurrent.futures
import fcntl
import json
import struct
import time
import unittest

from nbd_late_write import BLOCK, GO, NEW, Client
from strata_server import StrataServer, wait_for

WRITER_BYTE = 1000
WAIT_SECONDS = 10


class EarlierWriter(unittest.TestCase):
    def setUp(self):
        self.pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(40))
        self.server = self.enterContext(StrataServer())
        for name in "locked", "open", "closed":
            self.server.create_volume(name, "8M")

    def connect(self, export=None):
        return self.enterContext(Client(self.server.nbd_address, export))

    def show(self, name):
        return json.loads(self.server.run_verb("volume", "show", name, "--json").stdout)

    def hold_write(self, image):
        """To the kernel, a write in flight is an open file of the image that keeps its lock."""
        file = self.enterContext(open(image, "r+b"))
        fcntl.fcntl(file, fcntl.F_OFD_SETLK, struct.pack("hhqqi4x", fcntl.F_WRLCK, 0, WRITER_BYTE, 1, 0))
        return file

    def check_only_its_clients_wait(self, name, image):
        write = self.hold_write(image)
        others = [self.connect("open") for _ in range(4)]
        waiting = [self.connect() for _ in range(3)]
        answers = [self.pool.submit(one.ask, GO, name) for one in waiting]
        wait_for(lambda: self.show(name)["clients"] == len(waiting), WAIT_SECONDS, "the clients to wait")
        for one in *others, self.connect("closed"):
            self.assertEqual(one.first_block(), bytes(BLOCK))
        self.server.run_verb("volume", "list")
        self.server.run_verb("status")
        self.assertFalse(any(answer.done() for answer in answers))
        write.close()
        for one, answer in zip(waiting, answers):
            self.assertIsNotNone(answer.result())
            one.save(NEW)

    def test_others_are_served_meanwhile_and_its_clients_when_the_write_has_ended(self):
        self.check_only_its_clients_wait("locked", self.show("locked")["image_path"])

    def test_the_same_with_an_image_file_of_the_user(self):
        image = self.server.folder / "disk.raw"
        image.write_bytes(bytes(1 << 20))
        self.server.run_verb("volume", "create", "raw", "--image", str(image))
        self.check_only_its_clients_wait("raw", image)

    def test_many_clients_are_refused_after_one_wait_and_can_try_again(self):
        write = self.hold_write(self.show("locked")["image_path"])
        waiting = [self.connect() for _ in range(40)]
        began = time.monotonic()
        self.assertEqual(set(self.pool.map(lambda one: one.ask(GO, "locked"), waiting)), {None})
        self.assertTrue(WAIT_SECONDS <= time.monotonic() - began < 2 * WAIT_SECONDS)
        self.assertIn("is still being written", self.server.log())
        write.close()
        self.connect("locked").save(NEW)


if __name__ == "__main__":
    unittest.main()
