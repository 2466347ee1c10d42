"""An NBD export shown as one file by FUSE, for a loop device to make a disk of: fuse_file.py FILE URI

Requests are passed on as they come and answered in any order, so a volume sees the queue depth of its users. Nothing
is cached. The file's mode shows whether the export is read-only, and the filesystem's fragment size is its sector
size. It ends when the file is unmounted. The messages are those of linux/fuse.h."""

import contextlib
import ctypes
import errno
import os
import select
import stat
import struct
import sys
from collections.abc import Callable

import nbd

FORGET, GETATTR, OPEN, READ, WRITE, STATFS, RELEASE, FSYNC, FLUSH, INIT = 2, 3, 14, 15, 16, 17, 18, 20, 25, 26
INTERRUPT, DESTROY, BATCH_FORGET, FALLOCATE = 36, 38, 42, 43
ASYNC_READ, BIG_WRITES, ASYNC_DIO, MAX_PAGES = 1, 1 << 5, 1 << 15, 1 << 22
OPEN_DIRECT_IO = 1
PUNCH_HOLE, ZERO_RANGE = 2, 16
NO_SUID_NO_DEVICES = 2 | 4
HEAD_BYTES = WRITE_HEAD_BYTES = 40
PAGE_BYTES = 4096
SECTOR_BYTES_MIN = 512
TRANSFER_BYTES_MAX = 1 << 20
UNDER_WAY_MAX = 256


class FuseFile:
    def __init__(self, fuse: int, disk: nbd.NBD) -> None:
        self.fuse, self.disk, self.size = fuse, disk, disk.get_size()
        self.read_only = disk.is_read_only()
        self.sector_bytes = max(disk.get_block_size(nbd.SIZE_MINIMUM), SECTOR_BYTES_MIN)
        # The kernel splits a transfer at this length or at its limit of pages. The latter falls within a large sector
        # if the memory is not aligned to pages.
        self.transfer_bytes = TRANSFER_BYTES_MAX // (4 if self.sector_bytes > SECTOR_BYTES_MIN else 1)

    def answer(self, unique: int, body: bytes = b"", error: int = 0) -> None:
        with contextlib.suppress(OSError):  # nobody waits for it any more
            os.writev(self.fuse, [struct.pack("=IiQ", 16 + len(body), -error, unique), body])

    def completion(self, unique: int, body: Callable[[], bytes] = bytes) -> Callable[[ctypes.c_int], int]:
        """What libnbd calls with the reply, or when the connection has ended."""
        def done(error: ctypes.c_int) -> int:
            if error.value:
                self.answer(unique, error=errno.ENOSPC if error.value == errno.ENOSPC else errno.EIO)
            else:
                self.answer(unique, body())
            return 1  # libnbd may forget the request
        return done

    def transfer(self, unique: int, opcode: int, body: memoryview) -> None:
        offset, length = struct.unpack_from("=8xQI", body)
        length = min(length, self.size - offset)
        if length <= 0:
            self.answer(unique, error=0 if opcode == READ else errno.ENOSPC)
        elif opcode == READ:
            data = nbd.Buffer(length)
            self.disk.aio_pread(data, offset, self.completion(unique, data.to_bytearray))
        else:
            data = nbd.Buffer.from_bytearray(bytearray(body[WRITE_HEAD_BYTES:WRITE_HEAD_BYTES + length]))
            self.disk.aio_pwrite(data, offset, self.completion(unique, lambda: struct.pack("=I4x", length)))

    def deallocate(self, unique: int, body: memoryview) -> None:
        offset, length, mode = struct.unpack_from("=8xQQI", body)
        if mode & PUNCH_HOLE and self.disk.can_trim():
            self.disk.aio_trim(length, offset, self.completion(unique))
        elif mode & ZERO_RANGE and self.disk.can_zero():
            self.disk.aio_zero(length, offset, self.completion(unique), nbd.CMD_FLAG_NO_HOLE)
        else:
            self.answer(unique, error=errno.EOPNOTSUPP)

    def take(self, unique: int, opcode: int, body: memoryview) -> None:
        if opcode in (READ, WRITE):
            self.transfer(unique, opcode, body)
        elif opcode == FSYNC and not self.disk.is_read_only():
            self.disk.aio_flush(self.completion(unique))
        elif opcode == FALLOCATE:
            self.deallocate(unique, body)
        elif opcode == INIT:
            _, minor, _, flags = struct.unpack_from("=4I", body)
            self.answer(unique, struct.pack(
                "=4I2H2IH34x", 7, min(minor, 31), 0, flags & (ASYNC_READ | BIG_WRITES | ASYNC_DIO | MAX_PAGES),
                UNDER_WAY_MAX, UNDER_WAY_MAX, self.transfer_bytes, 0, TRANSFER_BYTES_MAX // PAGE_BYTES))
        elif opcode == GETATTR:
            mode = 0o400 if self.read_only else 0o600
            self.answer(unique, struct.pack("=Q8x3Q36x2I12xI4x", 1 << 31, 1, self.size, self.size // 512,
                                            stat.S_IFREG | mode, 1, PAGE_BYTES))
        elif opcode == STATFS:
            self.answer(unique, struct.pack("=40x3I28x", PAGE_BYTES, 0, self.sector_bytes))
        elif opcode == OPEN:
            self.answer(unique, struct.pack("=8xI4x", OPEN_DIRECT_IO))
        elif opcode in (FSYNC, FLUSH, RELEASE, DESTROY):
            self.answer(unique)
        elif opcode not in (FORGET, BATCH_FORGET, INTERRUPT):  # these get no answer
            self.answer(unique, error=errno.ENOSYS)

    def take_requests(self, buffer: memoryview) -> bool:
        """Those that wait. False when the file is unmounted."""
        for _ in range(UNDER_WAY_MAX):
            try:
                length = os.readv(self.fuse, [buffer])
            except OSError as error:
                return error.errno in (errno.EAGAIN, errno.ENOENT)  # ENOENT: the request was withdrawn
            opcode, unique = struct.unpack_from("=4xIQ", buffer)
            try:
                self.take(unique, opcode, buffer[HEAD_BYTES:length])
            except nbd.Error:
                self.answer(unique, error=errno.EIO)
        return True

    def serve(self) -> None:
        buffer = memoryview(bytearray(TRANSFER_BYTES_MAX + PAGE_BYTES))
        socket = self.disk.aio_get_fd()
        while True:
            direction = self.disk.aio_get_direction()  # none once the connection has ended
            readable, writable, _ = select.select(
                [self.fuse, socket] if direction & nbd.AIO_DIRECTION_READ else [self.fuse],
                [socket] if direction & nbd.AIO_DIRECTION_WRITE else [], [])
            with contextlib.suppress(nbd.Error):
                if socket in readable:
                    self.disk.aio_notify_read()
                elif writable:
                    self.disk.aio_notify_write()
            if self.fuse in readable and not self.take_requests(buffer):
                return


def main(path: str, uri: str) -> None:
    disk = nbd.NBD()
    disk.connect_uri(uri)
    fuse = os.open("/dev/fuse", os.O_RDWR | os.O_NONBLOCK)
    file = FuseFile(fuse, disk)
    options = f"fd={fuse},rootmode={stat.S_IFREG:o},user_id=0,group_id=0,max_read={file.transfer_bytes}"
    flags = ctypes.c_ulong(NO_SUID_NO_DEVICES)
    if ctypes.CDLL(None, use_errno=True).mount(b"strata", os.fsencode(path), b"fuse.strata", flags, options.encode()):
        sys.exit(f"cannot mount on {path}: {os.strerror(ctypes.get_errno())}")
    file.serve()
    with contextlib.suppress(nbd.Error):
        disk.shutdown()


if __name__ == "__main__":
    main(*sys.argv[1:])
