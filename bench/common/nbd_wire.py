"""A client of NBD's own wire, for what fio's nbd engine cannot say: writes with FUA, and what a second
writer is told. One request after the other, simple replies (doc/proto.md of NetworkBlockDevice/nbd)."""

import os
import socket
import struct
import time
import urllib.parse

from bench.common.processes import BenchError

OPTION_MAGIC, REPLY_MAGIC = b"IHAVEOPT", 0x3E889045565A9
REQUEST_MAGIC, ANSWER_MAGIC = 0x25609513, 0x67446698
FIXED_NEWSTYLE, NO_ZEROES = 1, 2
OPTION_GO, REP_ACK, REP_INFO, REP_ERROR = 7, 1, 3, 1 << 31
READ, WRITE, DISCONNECT, FLUSH, TRIM = 0, 1, 2, 3, 4
FUA = 1
FLAG_READ_ONLY = 2
PORT = 10809
TIMEOUT_SECONDS = 60
REQUEST_BYTES_MAX = 32 << 20  # what every server takes
REPLY_BYTES_MAX = 4096
REPLIES_MAX = 16


class Refused(BenchError):
    """The server does not give the export; in its words."""


class RequestFailed(BenchError):
    def __init__(self, error):
        super().__init__(f"the NBD server answered with error {error}")
        self.error = error  # as in errno.h


def parse_address(uri: str) -> tuple[str | tuple[str, int], str]:
    """(a socket's path or (host, port), the export) of an NBD URI without TLS."""
    try:
        parts = urllib.parse.urlsplit(uri)
        export = urllib.parse.unquote(parts.path.removeprefix("/"))
        if parts.scheme == "nbd" and parts.hostname and parts.port != 0 and not parts.query:
            return (parts.hostname, parts.port or PORT), export
        if parts.scheme == "nbd+unix" and not parts.netloc and parts.query.startswith("socket=") and "&" not in uri:
            return urllib.parse.unquote(parts.query.removeprefix("socket=")), export
    except ValueError:
        pass
    raise BenchError(f"{uri} is neither nbd://HOST[:PORT]/EXPORT nor nbd+unix:///EXPORT?socket=PATH")


class Wire:
    def __init__(self, address, export, timeout_seconds=TIMEOUT_SECONDS):
        """address: a socket's path, or a host and a port."""
        tcp = isinstance(address, (tuple, list))
        self.socket = socket.create_connection(address, timeout_seconds) if tcp else socket.socket(socket.AF_UNIX)
        self.socket.settimeout(timeout_seconds)
        self.size_bytes, self.read_only = 0, False
        try:
            if tcp:
                self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            else:
                self.socket.connect(str(address))
            self._greet(export.encode())
        except BaseException:
            self.socket.close()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        try:
            self.socket.sendall(struct.pack(">IHHQQI", REQUEST_MAGIC, 0, DISCONNECT, 0, 0, 0))
        except OSError:
            pass
        self.socket.close()

    def _take(self, count):
        pieces = []
        while count:
            pieces.append(self.socket.recv(count))
            if not pieces[-1]:
                raise BenchError("the NBD server closed the connection")
            count -= len(pieces[-1])
        return b"".join(pieces)

    def _greet(self, export):
        if self._take(18)[:16] != b"NBDMAGIC" + OPTION_MAGIC:
            raise BenchError("this is no NBD server of today")
        asked = struct.pack(">I", len(export)) + export + struct.pack(">H", 0)
        self.socket.sendall(struct.pack(">I", FIXED_NEWSTYLE | NO_ZEROES) + OPTION_MAGIC
                            + struct.pack(">II", OPTION_GO, len(asked)) + asked)
        for _ in range(REPLIES_MAX):
            magic, _, kind, length = struct.unpack(">QIII", self._take(20))
            if magic != REPLY_MAGIC or length > REPLY_BYTES_MAX:
                raise BenchError("this is no NBD server of today")
            body = self._take(length)
            if kind & REP_ERROR:
                raise Refused(body.decode(errors="replace") or f"error {kind & ~REP_ERROR}")
            if kind == REP_ACK:
                return
            if kind == REP_INFO and body[:2] == b"\0\0" and length >= 12:
                self.size_bytes, flags = struct.unpack(">QH", body[2:12])
                self.read_only = bool(flags & FLAG_READ_ONLY)
        raise BenchError("the NBD server does not come to an end")

    def request(self, kind, flags=0, offset=0, data=b"", length=0):
        """Sends one and waits for its answer; gives what was read. length: of a request without data."""
        head = struct.pack(">IHHQQI", REQUEST_MAGIC, flags, kind, 1, offset, len(data) or length)
        self.socket.sendall(head + data)
        return self._reply(length if kind == READ else 0)

    def read_twice(self, offset: int, length: int) -> list[bytes]:
        """Two reads in one send, so that the server has both at once."""
        self.socket.sendall(b"".join(struct.pack(">IHHQQI", REQUEST_MAGIC, 0, READ, cookie, offset, length)
                                     for cookie in (1, 2)))
        return [self._reply(length), self._reply(length)]

    def _reply(self, length: int) -> bytes:
        magic, error, _ = struct.unpack(">IIQ", self._take(16))
        if magic != ANSWER_MAGIC:
            raise BenchError("this is no answer of an NBD server")
        if error:
            raise RequestFailed(error)
        return self._take(length)


def durable_writes(path, export, block, seconds, fua):
    """(writes, seconds): random writes, each on stable media before the next: by FUA, or by a flush."""
    with Wire(path, export) as wire:
        blocks = wire.size_bytes // block
        data = os.urandom(block)
        offsets = iter(struct.unpack(f"<{1 << 16}Q", os.urandom(8 << 16)) * (seconds * 4))
        count, started = 0, time.monotonic()
        while (passed := time.monotonic() - started) < seconds:
            at = next(offsets) % blocks * block
            if fua:
                wire.request(WRITE, FUA, at, data)
            else:
                wire.request(WRITE, 0, at, data)
                wire.request(FLUSH)
            count += 1
        return count, passed
