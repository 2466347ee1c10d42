"""A qcow2 in place: its rate beside qemu-nbd on the same file, and how soon a large one is served."""

import contextlib
import functools
import pathlib
import time
from collections.abc import Collection, Iterator

from bench.block import rows, servers
from bench.block.fio import Job, fill
from bench.block.rows_volume import VERB_SECONDS, Volume
from bench.common import stats
from bench.common.processes import run_tool
from bench.common.row import Row
from bench.common.setting import Setting

KIB = 1024
ASKED = 0.8
IMAGE = "image"
JOBS = {"qcow2-read-32": ("random read 4 KiB, direct, depth 32", Job("randread", 4 * KIB, 32)),
        "qcow2-write-32": ("random write 4 KiB, direct, depth 32", Job("randwrite", 4 * KIB, 32)),
        "qcow2-sequential-read": ("sequential read 1 MiB, direct, depth 8", Job("read", KIB * KIB, 8)),
        "qcow2-sequential-write": ("sequential write 1 MiB, direct, depth 8", Job("write", KIB * KIB, 8))}
ATTACH = "qcow2-attach"
NAMES = (*JOBS, ATTACH)
PEER_AIO = ("native", "io_uring")  # Strata's own qemu-nbd has the first; the better one counts


class ImageServer(Volume):
    """Strata, whose processor time includes that of its qemu-nbd."""

    name = "strata-image"

    def uri(self) -> str:
        return f"nbd+unix:///{IMAGE}?socket={self.socket}"

    def pids(self) -> list[int]:
        lists = pathlib.Path(f"/proc/{self.child.pid}/task").glob("*/children")
        return [self.child.pid, *(int(pid) for one in lists for pid in one.read_text().split())]

    @contextlib.contextmanager
    def serving(self, image: pathlib.Path) -> Iterator[None]:
        self.verb("volume", "create", IMAGE, "--image", image)
        yield
        self.verb("volume", "delete", IMAGE)


class Qcow2Peer(servers.NbdTarget):
    name = "qemu-nbd-qcow2"

    def __init__(self, image: pathlib.Path, aio: str) -> None:
        super().__init__(image.parent, 0)
        self.image, self.aio = image, aio

    def prepare(self) -> None:
        pass

    def command(self) -> list[object]:
        return [servers.needs("qemu-nbd", "qemu-utils"), "-t", "-e", "16", "-f", "qcow2", "--cache=none",
                f"--aio={self.aio}", "-k", self.socket, self.image]


def _filled(server: ImageServer, kind: str, disk_bytes: int, data_bytes: int) -> pathlib.Path:
    image = pathlib.Path(server.folder, f"{disk_bytes}.{kind}")
    run_tool(["qemu-img", "create", "-f", kind, image, str(disk_bytes)], server.folder / "create.log", VERB_SECONDS)
    with server.serving(image):
        fill(server, data_bytes, server.folder)
    return image


def _rate(setting: Setting, server: ImageServer, image: pathlib.Path, name: str) -> Row:
    title, job = JOBS[name]

    def ours(_: int) -> object:
        with server.serving(image):
            return job.run(server, server.size_bytes, setting.folder, setting.seconds)

    def theirs(aio: str, _: int) -> object:
        with Qcow2Peer(image, aio) as peer:
            return job.run(peer, server.size_bytes, setting.folder, setting.seconds)

    own, *peers = setting.interleaved(name, ours, *(functools.partial(theirs, aio) for aio in PEER_AIO))
    best, other = max(zip(PEER_AIO, peers), key=lambda peer: stats.median_of(peer[1], "value"))
    row = Row(name, f"qcow2 in place, {title}", f"qemu-nbd --cache=none --aio={best}", "ops/s", ASKED)
    row.ours, row.other = own, other
    return row.finish_ratio()


def _attach(setting: Setting, server: ImageServer) -> Row:
    def first_read(image: pathlib.Path) -> stats.Sample:
        began = time.monotonic()
        with server.serving(image):
            run_tool(["qemu-io", "-f", "raw", "-c", "read 0 4k", server.uri()], server.folder / "io.log", VERB_SECONDS)
            return stats.Sample((time.monotonic() - began) * 1000)

    qcow2, raw = (_filled(server, kind, KIB ** 4, rows.QUICK_DISK_BYTES) for kind in ("qcow2", "raw"))
    row = Row(ATTACH, "qcow2 of 1 TiB that holds 256 MiB: added time from `create --image` to the first read",
              "a raw file", "ms", 1000, at_least=False, reached_unit="ms")
    row.ours, row.other = setting.interleaved(ATTACH, lambda _: first_read(qcow2), lambda _: first_read(raw))
    row.reached = stats.median_of(row.ours, "value") - stats.median_of(row.other, "value")
    return row


def run(setting: Setting, wanted: Collection[str]) -> Iterator[Row]:
    size = rows.QUICK_DISK_BYTES if setting.quick else rows.DISK_BYTES
    setting.need(size + 2 * rows.QUICK_DISK_BYTES)
    servers.Strata.binary = setting.binary
    with ImageServer(setting.folder, size, setting.profile_path(ImageServer.name)) as server:
        if names := [name for name in JOBS if name in wanted]:
            image = _filled(server, "qcow2", size, size)
            yield from (_rate(setting, server, image, name) for name in names)
        if ATTACH in wanted:
            yield _attach(setting, server)
