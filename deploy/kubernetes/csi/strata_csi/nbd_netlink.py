"""Changes to a connected NBD device of the kernel that nbd-client cannot make: messages of the kernel's NBD family
(linux/nbd-netlink.h)."""

import os
import socket
import struct

NETLINK_GENERIC = 16
REQUEST_AND_ACKNOWLEDGE = 1 | 4
ERROR_MESSAGE = 2
HEADER_BYTES, GENERIC_HEADER_BYTES = 16, 4
CONTROL_FAMILY, GET_FAMILY, FAMILY_ID, FAMILY_NAME = 16, 3, 1, 2
RECONFIGURE, INDEX, SIZE_BYTES = 3, 1, 2
SOCKETS, SOCKET_ITEM, SOCKET_FD = 7, 1, 1
NESTED = 0x8000


def attribute(kind: int, value: bytes) -> bytes:
    return struct.pack("=HH", 4 + len(value), kind) + value + bytes(-len(value) % 4)


def attributes(data: bytes) -> dict[int, bytes]:
    out = {}
    while len(data) >= 4:
        length, kind = struct.unpack_from("=HH", data)
        if not 4 <= length <= len(data):
            break
        out[kind] = data[4:length]
        data = data[length + -length % 4:]
    return out


def ask(link: socket.socket, family: int, command: int, body: bytes) -> bytes:
    """The answer's body; OSError if the kernel refuses."""
    message = struct.pack("=BBH", command, 1, 0) + body
    link.send(struct.pack("=IHHII", HEADER_BYTES + len(message), family, REQUEST_AND_ACKNOWLEDGE, 1, 0) + message)
    answer = b""
    while True:
        data = link.recv(65536)
        while len(data) >= HEADER_BYTES:
            length, kind = struct.unpack_from("=IH", data)
            if kind == ERROR_MESSAGE:
                number = -struct.unpack_from("=i", data, HEADER_BYTES)[0]
                if number:
                    raise OSError(number, os.strerror(number))
                return answer
            answer = data[HEADER_BYTES + GENERIC_HEADER_BYTES:length]
            data = data[max(length + -length % 4, HEADER_BYTES):]


def reconfigure(index: int, change: bytes) -> None:
    """Of /dev/nbdINDEX."""
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_GENERIC) as link:
        link.settimeout(20)
        link.bind((0, 0))
        family = attributes(ask(link, CONTROL_FAMILY, GET_FAMILY, attribute(FAMILY_NAME, b"nbd\0")))[FAMILY_ID]
        ask(link, struct.unpack("=H", family[:2])[0], RECONFIGURE, attribute(INDEX, struct.pack("=I", index)) + change)


def set_size(index: int, size_bytes: int) -> None:
    reconfigure(index, attribute(SIZE_BYTES, struct.pack("=Q", size_bytes)))


def offer_socket(index: int, offered: socket.socket) -> None:
    """The kernel takes it in place of a dead one, and ignores it if the device has none."""
    descriptor = attribute(SOCKET_FD, struct.pack("=I", offered.fileno()))
    reconfigure(index, attribute(SOCKETS | NESTED, attribute(SOCKET_ITEM | NESTED, descriptor)))
