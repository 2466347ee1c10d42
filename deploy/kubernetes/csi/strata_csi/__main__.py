"""python3 -m strata_csi controller|node: serves one half of the driver, or both with `all`."""

import argparse
import logging
import os
import pathlib
import signal
import socket
import sys
import threading

from .command import run
from .devices import KernelNbd
from .errors import CallError
from .identity import Identity
from .node import Node
from .node_name import NodeName
from .rpc import start
from .staging import Staging

VERSION = "0.3.0"
STOP_SECONDS = 60


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="strata_csi", description=(__doc__ or "").partition(": ")[2])
    parser.add_argument("part", choices=("controller", "node", "all"))

    def option(name: str, variable: str, usual: str, text: str) -> None:
        parser.add_argument(name, default=os.environ.get(variable, usual), help=f"{text} (${variable})", metavar="TEXT")

    option("--listen", "CSI_ENDPOINT", "unix:///csi/csi.sock", "where the orchestrator connects")
    option("--endpoint", "STRATA_ENDPOINT", "http://strata.default:9000", "the server's S3 port, which has EC2's calls")
    option("--nbd", "STRATA_NBD", "strata.default:10809", "HOST[:PORT] of its volumes, as nodes reach it")
    option("--region", "AWS_DEFAULT_REGION", "us-east-1", "the server's region")
    option("--node-name", "NODE_NAME", "", "the name of this node")
    option("--node-address", "NODE_ADDRESS", "", "the address from which this node reaches the server; volumes that "
                                                 "it has are then served to no other one")
    option("--state", "STRATA_STATE", "/var/lib/strata-csi", "a folder that outlives the node plugin")
    option("--method", "STRATA_METHOD", "auto", "nbd (the kernel's client), fuse, or auto")
    option("--nbd-tls", "STRATA_NBD_TLS", "off", "on: volumes come over TLS; /etc/pki/libnbd has ca-cert.pem, and "
                                                 "client-cert.pem and client-key.pem if the server asks for them")
    parser.add_argument("--load-nbd", type=int, default=0, metavar="N",
                        help="load the kernel's NBD client with N devices if it is not there")
    return parser.parse_args()


def services(given: argparse.Namespace) -> dict[str, object]:
    out: dict[str, object] = {"Identity": Identity(VERSION)}
    if given.part != "node":
        keys = [os.environ.get(name, "") for name in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")]
        if not all(keys):
            raise ValueError("the controller needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
        # Only here: botocore is large, and every node has a plugin.
        from .controller import Controller
        from .ec2 import Ec2
        out["Controller"] = Controller(Ec2(given.endpoint, given.region, *keys), given.nbd)
    if given.part != "controller":
        if given.method not in ("auto", "nbd", "fuse"):
            raise ValueError(f"there is no method '{given.method}'")
        if given.nbd_tls not in ("on", "off"):
            raise ValueError("--nbd-tls is on or off")
        if given.load_nbd and KernelNbd.lacks():
            load_nbd(given.load_nbd)
        staging = Staging(pathlib.Path(given.state), given.method, given.nbd_tls == "on")
        threading.Thread(target=staging.watch, daemon=True).start()
        out["Node"] = Node(NodeName(given.node_name, given.node_address), staging)
    return out


def load_nbd(devices: int) -> None:
    try:
        run("modprobe", "nbd", f"nbds_max={devices}")
    except CallError as error:
        logging.warning("volumes are used by FUSE: %s", error.message)


def main() -> int:
    given = options()
    logging.basicConfig(level=logging.INFO, stream=sys.stderr, format="%(asctime)s %(levelname)s %(message)s")
    # A signal may come to a thread of gRPC, which does not wake this one; the byte that it writes here does.
    woken, waker = socket.socketpair()
    waker.setblocking(False)
    signal.set_wakeup_fd(waker.fileno())
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: None)
    try:
        server = start(given.listen, services(given))
    except (ValueError, OSError) as error:
        print(f"strata_csi: {error}", file=sys.stderr)
        return 2
    logging.info("serving %s at %s", given.part, given.listen)
    woken.recv(1)
    server.stop(STOP_SECONDS).wait()
    return 0


if __name__ == "__main__":
    sys.exit(main())
