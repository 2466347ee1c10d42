"""A real haproxy before two servers, with the `global` and `defaults` of docs/reference/ceph.md."""

import collections
import contextlib
import csv
import os
import pathlib
import re
import shutil
import socket
import subprocess
import tempfile
import threading

from strata_server import wait_for

GUIDE = pathlib.Path(__file__).parents[2] / "docs/reference/ceph.md"
PROGRAM = shutil.which("haproxy") or "/usr/sbin/haproxy"
SEATS = ("first", "second")
WITH_TLS = ("s3", "gcs", "azure", "gce")  # the admin port answers in the clear too
SPELT = ("x-ms-meta-Case", "x-ms-meta-Team")  # Azure keeps the case of metadata; haproxy only of names it is told
RELEASED_MAX = 64  # connections to the gate that are kept open

# Each request waits until the test's process sends a line through its gate. haproxy then chooses a server for it
# in the same step in which it closes that connection.
GATE = """core.register_action("gate", {"http-req"}, function()
  local gate = core.tcp()
  gate:settimeout(300)
  if gate:connect("%s") then gate:receive("*l") end
  gate:close()
end)
"""


def documented():
    return re.search(r"```haproxy\n(.*?)```", GUIDE.read_text(), re.DOTALL)[1]


class Haproxy:
    """`first` and `second` are the servers' addresses by listener; `addresses` are those for clients.
    before_request() is called for one request at a time, and no further request is passed on while it runs.
    `identity` is a certificate with its key, in PEM, if the servers speak TLS."""

    def __init__(self, first, second, before_request, identity=""):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="haproxy-"))
        self.gate = socket.create_server(str(self.folder / "gate"), family=socket.AF_UNIX, backlog=4096)
        self.released = collections.deque()
        self.keeper = threading.Thread(target=self._keep_gate, args=(before_request,), daemon=True)
        self.keeper.start()
        ports = {wire: socket.create_server(("127.0.0.1", 0), backlog=4096) for wire in first}
        self.addresses = {wire: "%s:%d" % port.getsockname() for wire, port in ports.items()}
        (self.folder / "gate.lua").write_text(GATE % (self.folder / "gate"))
        (self.folder / "identity.pem").write_text(identity)
        text = documented().partition("\nlisten ")[0]
        # The servers see the client's own address. With X-Forwarded-For no client would be a local program.
        rules = "  source 0.0.0.0 usesrc clientip\n" if os.geteuid() == 0 else ""
        text += f"\nglobal\n  nbthread 1\n  maxconn 2000\n  stats socket {self.folder}/orders level admin\n"
        text += f"  lua-load {self.folder}/gate.lua\n"
        text += "".join(f"  h1-case-adjust {name.lower()} {name}\n" for name in SPELT)
        rules += "  option h1-case-adjust-bogus-client\n  option h1-case-adjust-bogus-server\n"
        for wire, port in ports.items():
            tls = identity and wire in WITH_TLS
            text += f"listen {wire}\n  http-request lua.gate\n{rules}  bind fd@{port.fileno()}"
            text += f" ssl crt {self.folder}/identity.pem\n  default-server ssl verify none\n" if tls else "\n"
            for seat, addresses in zip(SEATS, (first, second)):
                text += f"  server {seat} {addresses[wire]} {'check' if wire == 'admin' else 'track admin/' + seat}\n"
        (self.folder / "haproxy.cfg").write_text(text)
        with open(self.folder / "log", "wb") as log:
            self.process = subprocess.Popen([PROGRAM, "-db", "-f", self.folder / "haproxy.cfg"], stdout=log, stderr=log,
                                            stdin=subprocess.DEVNULL, pass_fds=[p.fileno() for p in ports.values()])
        for port in ports.values():
            port.close()
        wait_for(self._ready, 60, "haproxy")

    def _ready(self):
        if self.process.poll() is not None:
            raise RuntimeError("haproxy ended: " + (self.folder / "log").read_text())
        try:
            return self._order("show info")
        except (FileNotFoundError, ConnectionError):
            return None

    def _keep_gate(self, before_request):
        while True:
            try:
                request, _ = self.gate.accept()
            except OSError:  # close_gate()
                return
            before_request()
            with contextlib.suppress(OSError):  # its client has left
                request.sendall(b"\n")
            self.released.append(request)
            self._await_released(but=RELEASED_MAX)

    def _await_released(self, but=0):
        """Until each request that was let through has its server, but for the latest ones."""
        while len(self.released) > but:
            with self.released.popleft() as request, contextlib.suppress(OSError):
                request.settimeout(10)
                request.recv(1)

    def _order(self, *orders):
        with socket.socket(socket.AF_UNIX) as line:
            line.settimeout(60)
            line.connect(str(self.folder / "orders"))
            line.sendall(";".join(orders).encode() + b"\n")
            with line.makefile() as answer:
                return answer.read()

    def _sums(self, column):
        sums = collections.Counter()
        for row in csv.DictReader(self._order("show stat -1 4 -1").splitlines()):
            sums[row["svname"]] += int(row[column])
        return sums

    def requests(self):
        """How many each seat was given."""
        return self._sums("lbtot")

    def drain(self, seat, seconds):
        """Takes the server out. False, and it stays, if it still has a request after that time."""
        self._await_released()  # or a whole burst of them goes to the other server
        self._order(f"set server admin/{seat} state drain")
        try:
            wait_for(lambda: self._sums("scur")[seat] == 0, seconds, "the requests to end")
        except TimeoutError:
            self._order(f"set server admin/{seat} state ready")
            return False
        self._order(f"set server admin/{seat} state maint")
        return True

    def admit(self, seat, addresses):
        """Puts another server in the place of one that was drained."""
        self._order(*[f"set server {wire}/{seat} addr {address.replace(':', ' port ')}"
                      for wire, address in addresses.items()], f"set server admin/{seat} state ready")

    def close_gate(self):
        """When this returns, before_request() has been called for the last time."""
        self.gate.shutdown(socket.SHUT_RDWR)
        self.keeper.join()
        self.gate.close()
        self._await_released()

    def stop(self):
        self.process.kill()
        self.process.wait(30)
        shutil.rmtree(self.folder)
