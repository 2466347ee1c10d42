"""An NBD client whose bytes the test holds back, as a network does that loses packets. To the server, a client that
died behind such a network is a socket that stays open and delivers a write later."""

import contextlib
import socket
import struct

READ, WRITE, DISC, FLUSH, ZERO = 0, 1, 2, 3, 6
READ_ONLY, MULTI_CONN = 1 << 1, 1 << 8
INFO, GO = 6, 7
ACK, REPLY_INFO, ERRORS = 1, 3, 1 << 31
BLOCK = 4096
OLD, NEW = b"o" * BLOCK, b"n" * BLOCK


def request(command, offset=0, length=0, data=b""):
    return struct.pack(">IHHQQI", 0x25609513, 0, command, 0, offset, length or len(data)) + data


class Client(socket.socket):
    """address: HOST:PORT, or the path of a Unix socket. Without an export it stays in the handshake.
    source: the IP address to connect from."""

    def __init__(self, address, export=None, source=None):
        local = address.startswith("/")
        super().__init__(socket.AF_UNIX if local else socket.AF_INET)
        self.settimeout(30)
        if source:
            self.bind((source, 0))
        host, _, port = address.rpartition(":")
        self.connect(address if local else (host, int(port)))
        self.take(18)
        self.sendall(struct.pack(">I", 3))
        self.flags = None if export is None else self.ask(GO, export)

    def take(self, count):
        got = b""
        while len(got) < count:
            if not (more := self.recv(count - len(got))):
                raise ConnectionError("the server closed the connection")
            got += more
        return got

    def ask(self, option, export):
        """The export's flags; None if it is refused."""
        data = struct.pack(">I", len(export)) + export.encode() + bytes(2)
        self.sendall(b"IHAVEOPT" + struct.pack(">II", option, len(data)) + data)
        flags = None
        while True:
            _, _, kind, length = struct.unpack(">QIII", self.take(20))
            body = self.take(length)
            if kind == REPLY_INFO:
                flags = struct.unpack(">HQH", body)[2]
            if kind == ACK or kind & ERRORS:
                return flags

    def reply(self):
        if error := struct.unpack(">IIQ", self.take(16))[1]:
            raise OSError(error, "the request failed")

    def call(self, command, length=0, data=b""):
        self.sendall(request(command, 0, length, data))
        self.reply()
        return self.take(length) if command == READ else None

    def save(self, block):
        self.call(WRITE, data=block)
        self.call(FLUSH)

    def first_block(self):
        return self.call(READ, BLOCK)

    def deliver(self, late=request(WRITE, data=OLD)):
        """Returns when the server has answered it, or closed the connection."""
        with contextlib.suppress(ConnectionError, PermissionError):
            self.sendall(late)
            self.reply()
