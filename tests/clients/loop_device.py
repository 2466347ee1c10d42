"""A loop device for a test that detaches it and needs the same number again."""

import contextlib
import errno
import fcntl
import os

from strata_server import wait_for

LOOP_CTL_ADD, LOOP_CTL_REMOVE = 0x4C80, 0x4C81


def removed(control, number):
    try:
        fcntl.ioctl(control, LOOP_CTL_REMOVE, number)
    except OSError as error:
        if error.errno != errno.EBUSY:
            raise
        return False
    return True


@contextlib.contextmanager
def own_loop_device():
    """Its number is high, and `losetup --find` takes the lowest free one, so other tests get others."""
    number = 2000 + os.getpid() % 100_000
    with open("/dev/loop-control") as control:
        fcntl.ioctl(control, LOOP_CTL_ADD, number)
        try:
            yield f"/dev/loop{number}"
        finally:
            wait_for(lambda: removed(control, number), 30, "the device to be free")
