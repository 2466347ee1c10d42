"""Passes one client's HTTP requests to Strata or to moto, each by its service. No byte is changed, and responses are
not parsed, so that faults reach the client as the server made them."""

import contextlib
import re
import socket
import threading
from typing import Optional

from strata_storage.moto import backends, mode, original, relay_needs

HEAD_BYTES_MAX = 256 * 1024
BLOCK_BYTES = 256 * 1024


def _header(head: str, name: str) -> str:
    found = re.search(rf"(?im)^{name}:(.*)", head)
    return found[1].strip() if found else ""


def _address_for(head: str) -> str:
    """Without moto, Strata gets every request, and names the service that it lacks."""
    method, target, _ = head.split(" ", 2)
    service = backends.signed_service(_header(head, "authorization"), target)
    if method == "POST" and "/" + target.strip("/") == backends.RESET_PATH:
        backends.before_reset()
        original.reset()
        for_strata = True
    elif service is not None:
        for_strata = backends.is_for_strata(service, target)
    elif operation := _header(head, "x-amz-target"):
        for_strata = operation.startswith("AmazonSQS.") and backends.is_for_strata("sqs", target)
    else:
        is_query_call = (method, target) == ("POST", "/") and "urlencoded" in _header(head, "content-type")
        is_motos_own = re.match(r"/+moto-api/.|/latest/(meta-data|api)/", target)
        for_strata = not is_query_call and not is_motos_own and backends.is_for_strata("s3", target)
    return backends.emulator().listeners["s3"] if for_strata or not original.is_installed() else original.address()


def shut_down(connection: socket.socket, how: int = socket.SHUT_RDWR) -> None:
    with contextlib.suppress(OSError):
        connection.shutdown(how)


class Relay:
    def __init__(self, client: socket.socket) -> None:
        self._client = client
        self._input = client.makefile("rb")
        self._servers: dict[str, socket.socket] = {}
        self._cleanup = contextlib.ExitStack()
        self._exchange: Optional[relay_needs.Exchange] = None

    def run(self) -> None:
        """Returns when either side has closed, or after a request that is not HTTP."""
        with self._client, self._input, self._cleanup, contextlib.suppress(OSError, ValueError, EOFError):
            self._client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while True:
                self._pass_request()

    def _pass_request(self) -> None:
        head = self._section().decode("latin-1")
        relay_needs.erase_after_switch()
        address = _address_for(head)
        self._exchange = relay_needs.Exchange(head, for_strata=not original.listens_on(address))
        body = self._input.read(self._exchange.body_bytes_wanted())
        if refusal := self._exchange.refusal(body):
            self._refuse(refusal)
        mode.update()
        server = self._connection(address)
        server.sendall(head.encode("latin-1") + body)
        if "chunked" not in _header(head, "transfer-encoding").lower():
            self._copy(int(_header(head, "content-length") or 0) - len(body), server)
            return
        while True:
            line = self._line(HEAD_BYTES_MAX)
            server.sendall(line)
            size = int(line.partition(b";")[0], 16)
            if size == 0:
                break
            self._copy(size + len(b"\r\n"), server)
        server.sendall(self._section())  # the trailers

    def _refuse(self, response: bytes) -> None:
        """Reads on until the client closes: unread data would reset the connection, and lose the response."""
        self._client.sendall(response)
        shut_down(self._client, socket.SHUT_WR)
        while self._input.read1(BLOCK_BYTES):
            pass
        raise EOFError

    def _line(self, bytes_max: int) -> bytes:
        line = self._input.readline(bytes_max)
        if not line.endswith(b"\n"):
            raise EOFError
        return line

    def _section(self) -> bytes:
        """The lines up to an empty one."""
        section = bytearray()
        while True:
            line = self._line(HEAD_BYTES_MAX - len(section))
            section += line
            if not line.strip():
                return bytes(section)

    def _copy(self, size: int, server: socket.socket) -> None:
        while size > 0:
            block = self._input.read1(min(size, BLOCK_BYTES))
            if not block:
                raise EOFError
            server.sendall(block)
            size -= len(block)

    def _connection(self, address: str) -> socket.socket:
        if address not in self._servers:
            host, port = address.split(":")
            server = self._cleanup.enter_context(socket.create_connection((host, int(port)), timeout=None))
            server.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            responses = threading.Thread(target=self._pass_responses, args=(server,), daemon=True)
            responses.start()
            self._cleanup.callback(responses.join)
            self._cleanup.callback(shut_down, server, socket.SHUT_WR)
            self._servers[address] = server
        return self._servers[address]

    def _pass_responses(self, server: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while block := server.recv(BLOCK_BYTES):
                if self._exchange is not None:
                    self._exchange.before_response(block)
                self._client.sendall(block)
        shut_down(self._client)
        shut_down(server)
