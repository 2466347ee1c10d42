"""ThreadedMotoServer and the program moto_server: a port of the suite's choice in front of the shared server.

As in moto, all of them have the same data as mock_aws, and neither start() nor stop() erases it."""

import argparse
import contextlib
import os
import signal
import socket
import socketserver
import sys
import threading
import weakref
from typing import Any, Optional

from strata_storage.aws_redirect import LOOPBACK
from strata_storage.moto import backends, links, relay_needs
from strata_storage.moto.relay import Relay, shut_down

WILDCARDS = {"": "127.0.0.1", "0.0.0.0": "127.0.0.1", "::": "::1"}


def _host_to_bind(host: str) -> str:
    if os.environ.get("STRATA_WEAK_CREDENTIALS") == "anywhere":
        return host
    host = WILDCARDS.get(host, host)
    if not LOOPBACK.fullmatch(host):
        raise ValueError(f"this server takes any key, and other machines can reach {host}: listen on 127.0.0.1, or set "
                         "STRATA_WEAK_CREDENTIALS=anywhere")
    return host


class _Listener(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = socket.SOMAXCONN

    def __init__(self, host: str, port: int) -> None:
        self.address_family = socket.AF_INET6 if ":" in host else socket.AF_INET
        super().__init__((host, port), socketserver.BaseRequestHandler)
        # Suites read these of werkzeug's server.
        self.host = self.server_name = host
        self.port = self.server_port = self.server_address[1]
        self._clients: "weakref.WeakSet[socket.socket]" = weakref.WeakSet()
        self._stopping = False
        self._undo = contextlib.ExitStack()
        self._undo.enter_context(links.watched())
        self._thread = threading.Thread(target=self._accept, daemon=True)
        self._thread.start()

    def _accept(self) -> None:
        while not self._stopping:  # serve_forever() would notice a stop only at its next poll
            self.handle_request()

    def process_request(self, request: Any, client_address: Any) -> None:
        self._clients.add(request)
        super().process_request(request, client_address)

    def finish_request(self, request: Any, client_address: Any) -> None:
        Relay(request).run()

    def stop(self) -> None:
        self._stopping = True
        shut_down(self.socket)
        self._thread.join()
        self.server_close()
        self._undo.close()
        for client in list(self._clients):
            shut_down(client)


class ThreadedMotoServer:
    """Port 0 is a free one. 0.0.0.0 means loopback, unless STRATA_WEAK_CREDENTIALS is "anywhere"."""

    def __init__(self, ip_address: str = "0.0.0.0", port: int = 5000, verbose: bool = True) -> None:
        # These are moto's names, which suites read, as in _server.server_address.
        self._ip_address = ip_address
        self._port = port
        self._verbose = verbose
        self._server: Optional[_Listener] = None

    def start(self) -> None:
        host = _host_to_bind(self._ip_address)
        backends.strata_services()  # a wrong choice fails here, and not in a thread
        backends.emulator()
        self._server = _Listener(host, int(self._port))
        if self._verbose:
            print("Strata serves in place of moto on {}:{}".format(*self.get_host_and_port()))

    def get_host_and_port(self) -> tuple[str, int]:
        assert self._server is not None, "call start() first"
        return str(self._server.server_address[0]), self._server.server_address[1]

    def stop(self) -> None:
        if self._server is not None:
            self._server.stop()


def main(argv: Optional[list[str]] = None) -> None:
    parser = argparse.ArgumentParser("moto_server", description="Strata, with the command line of moto_server.")
    parser.add_argument("service", nargs="?", help="as moto 4 took it; all are served")
    parser.add_argument("-H", "--host", default="127.0.0.1")
    parser.add_argument("-p", "--port", type=int, default=os.environ.get("MOTO_PORT", "5000"))
    options, others = parser.parse_known_args(argv)
    if others:
        parser.error(f"{others[0]} is not available; for TLS run strata serve --like moto --tls-cert F --tls-key F")
    relay_needs.follow_pytest()
    server = ThreadedMotoServer(options.host, options.port, verbose=False)
    with contextlib.suppress(ValueError):  # only the main thread may
        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, lambda *_: sys.exit(0))
    try:
        server.start()
    except (OSError, OverflowError, ValueError) as error:
        sys.exit(f"moto_server: {options.host}:{options.port}: {error}")
    # Suites wait for this line of werkzeug's, and read the port from it.
    print(" * Running on http://{}:{}".format(*server.get_host_and_port()), file=sys.stderr, flush=True)
    threading.Event().wait()
