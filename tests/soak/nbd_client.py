"""An NBD client that has many requests under way, speaks TLS, and can leave without a word."""

import fcntl
import itertools
import select
import os
import socket
import struct
import termios
import time

from bench.common import nbd_wire

from . import closing
from .system import PATIENCE_SECONDS

OPTION_STARTTLS = 5
WRITE_ZEROES = 6


class Disk:
    """Every failure is an OSError. Leaving the `with` block closes the socket as the death of a process does."""

    def __init__(self, system, server, export, over_tcp=False):
        self.cookies, self.lengths = itertools.count(), {}
        host, port = server.nbd_address.rsplit(":", 1)
        self.socket = socket.socket(socket.AF_INET if over_tcp else socket.AF_UNIX)
        try:
            self.socket.settimeout(PATIENCE_SECONDS)
            if over_tcp:
                self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.socket.connect((host, int(port)) if over_tcp else server.nbd_socket)
            self._take(18)
            self.socket.sendall(struct.pack(">I", nbd_wire.FIXED_NEWSTYLE | nbd_wire.NO_ZEROES))
            if over_tcp and system.tls:
                self._option(OPTION_STARTTLS, b"")
                self.socket = system.tls.wrap_socket(self.socket, server_hostname=host)
            self._option(nbd_wire.OPTION_GO, struct.pack(">I", len(export)) + export.encode() + bytes(2))
        except OSError:
            self.socket.close()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        closing.close(self.socket)

    def wait_until_its_end_would_show(self) -> None:
        """A close then resets the connection, for a reply is unread, or its FIN waits behind nothing. Else the server
        could not know that the client is gone: the next client would have to be exclusive."""
        def would_show() -> bool:
            unsent, = struct.unpack("i", fcntl.ioctl(self.socket, termios.TIOCOUTQ, bytes(4)))
            return unsent == 0 or bool(select.select([self.socket], [], [], 0.001)[0])
        end = time.monotonic() + PATIENCE_SECONDS
        while self.socket.family == socket.AF_INET and not would_show():
            if time.monotonic() > end:
                raise TimeoutError("the NBD server neither reads nor answers")

    def _take(self, count):
        data = bytearray()
        while len(data) < count:
            more = self.socket.recv(count - len(data))
            if not more:
                raise ConnectionError("the NBD server closed the connection")
            data += more
        return bytes(data)

    def _option(self, option, data):
        self.socket.sendall(nbd_wire.OPTION_MAGIC + struct.pack(">II", option, len(data)) + data)
        for _ in range(nbd_wire.REPLIES_MAX):
            _, _, kind, length = struct.unpack(">QIII", self._take(20))
            text = self._take(length)
            if kind & nbd_wire.REP_ERROR:
                raise ConnectionError(f"the NBD server refuses: {text.decode(errors='replace')}")
            if kind == nbd_wire.REP_ACK:
                return
        raise ConnectionError("the NBD server's replies to an option do not end")

    def send(self, kind, offset=0, length=0, data=b"", flags=0):
        cookie = next(self.cookies)
        self.lengths[cookie] = length if kind == nbd_wire.READ else 0
        self.socket.sendall(struct.pack(">IHHQQI", nbd_wire.REQUEST_MAGIC, flags, kind, cookie, offset, length) + data)
        return cookie

    def receive(self):
        """The next reply: its cookie, its errno and what was read."""
        _, error, cookie = struct.unpack(">IIQ", self._take(16))
        length = self.lengths.pop(cookie)
        return cookie, error, b"" if error else self._take(length)

    def call(self, kind, offset=0, length=0):
        self.send(kind, offset, length)
        _, error, data = self.receive()
        if error:
            raise OSError(error, f"NBD command {kind} at {offset}: {os.strerror(error)}")
        return data
