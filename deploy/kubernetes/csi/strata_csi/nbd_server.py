"""Where a volume is served over NBD, as the programs want to be told."""

import dataclasses
import json
import pathlib
import re
import urllib.parse

from .command import run
from .errors import invalid

PORT = "10809"
# Where libnbd looks by default: ca-cert.pem, and client-cert.pem and
# client-key.pem if the server asks for them.
CERTIFICATES = pathlib.Path("/etc/pki/libnbd")
ADDRESS = re.compile(r"(?:\[([0-9A-Fa-f:.]+)\]|([A-Za-z0-9][A-Za-z0-9.-]*))(?::([0-9]{1,5}))?")


@dataclasses.dataclass(frozen=True)
class Extent:
    bytes: int
    offset: int
    zero: bool


@dataclasses.dataclass(frozen=True)
class NbdExport:
    host: str
    port: str
    name: str
    tls: bool = False

    @staticmethod
    def at(address: str, name: str, tls: bool) -> "NbdExport":
        """address: HOST[:PORT], an IPv6 address in brackets."""
        found = ADDRESS.fullmatch(address)
        if not found or not name:
            raise invalid(f"'{address[:80]}' is no address of an NBD server, or the export's name is missing: was the "
                          "volume attached to this node?")
        return NbdExport(found[1] or found[2], found[3] or PORT, name, tls)

    def exclusive(self) -> "NbdExport":
        """Connecting to it ends this node's earlier connections, whose writes may still be in the network."""
        return dataclasses.replace(self, name=self.name + ":exclusive")

    def uri(self) -> str:
        host = f"[{self.host}]" if ":" in self.host else self.host
        return f"{'nbds' if self.tls else 'nbd'}://{host}:{self.port}/{urllib.parse.quote(self.name, safe='')}"

    def client_command(self, device: str, sector_bytes: int) -> list[str]:
        words = ["nbd-client", self.host, self.port, device, "-N", self.name, "-b", str(sector_bytes)]
        if self.tls:
            words += ["-cacertfile", str(CERTIFICATES / "ca-cert.pem"), "-tlshostname", self.host]
            if (CERTIFICATES / "client-cert.pem").exists():
                words += ["-certfile", str(CERTIFICATES / "client-cert.pem"),
                          "-keyfile", str(CERTIFICATES / "client-key.pem")]
        return words

    def size(self) -> int:
        return int(run("nbdinfo", "--size", self.uri()))

    def block_bytes_min(self) -> int:
        """What the offsets and lengths of requests must be multiples of."""
        told = json.loads(run("nbdinfo", "--no-content", "--json", self.uri()))
        return int(told["exports"][0].get("block_size_minimum", 1))

    def extents(self) -> list[Extent]:
        """The whole volume. What is `zero` reads as zeroes."""
        told = json.loads(run("nbdinfo", "--map", "--json", self.uri(), seconds=120))
        zero = 2
        return [Extent(one["length"], one["offset"], bool(one["type"] & zero)) for one in told]
