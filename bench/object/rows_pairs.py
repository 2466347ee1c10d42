"""The same loads on two servers: without io_uring and with it; this build and another one; Strata and versitygw."""

import functools
import types
from collections.abc import Callable, Collection, Iterator

from bench.common.row import Row
from bench.common.setting import GIB
from bench.common.stats import Sample
from bench.object import baselines
from bench.object.loads import Loads
from bench.object.presign import Presigner
from bench.object.scratch_server import BUCKET
from bench.object.setting import ObjectSetting
from bench.peers.ground import Ground
from bench.peers.objects import VersityGateway

DISK_BYTES_MAX = 24 * GIB  # what the two servers write, in three copies
# In the order in which they run: the listing first, while the bucket holds only its keys.
LOADS: dict[str, tuple[str, str, Callable[..., Sample]]] = {
    "list": ("LIST of 10,000 keys, 1 client", "keys/s", Loads.list_keys),
    "get-small": ("GET 4 KiB, 64 clients", "ops/s", Loads.get_small),
    "get-range": ("GET 4 KiB of 1 MiB, 16 clients", "ops/s", Loads.get_range),
    "get-medium": ("GET 256 KiB, 16 clients", "ops/s", Loads.get_medium),
    "get-large": ("GET 16 MiB, 4 clients", "B/s", Loads.get_large),
    "put-small": ("PUT 4 KiB, 64 clients", "ops/s", Loads.put_small),
    "put-medium": ("PUT 256 KiB, 16 clients", "B/s", Loads.put_medium),
    "put-large": ("PUT 16 MiB, 4 clients", "B/s", Loads.put_large),
}
THREADS_NAMES = ("threads-get-small", "threads-put-small", "threads-get-large", "threads-put-large")
BESIDE_NAMES = tuple(f"beside-{load}" for load in LOADS)
BOUND_BY_THE_DISK = ("put-medium", "put-large")


def _pairs(setting: ObjectSetting, wanted: Collection[str], prefix: str, servers: tuple, words: tuple[str, str],
           asked: float) -> Iterator[Row]:
    """words: what a title begins with, and what the second server is."""
    sides = [Loads(server, setting.seconds) for server in servers]
    for name, (title, unit, load) in LOADS.items():
        if prefix + name not in wanted:
            continue
        runs: list[Callable[[int], Sample]] = [functools.partial(load, side) for side in sides]
        if name in BOUND_BY_THE_DISK:
            runs = baselines.after_the_burst(setting.folder, runs)
        row = Row(prefix + name, f"{words[0]}, {title}", words[1], unit, asked)
        row.ours, row.other = setting.interleaved(row.name, *runs)
        yield row.finish_ratio()


def threads(setting: ObjectSetting, wanted: Collection[str]) -> Iterator[Row]:
    setting.need(DISK_BYTES_MAX)
    with (setting.server("threads", "--io", "threads") as ours,
          setting.server("io-uring", "--io", "uring") as other):
        yield from _pairs(setting, wanted, "threads-", (ours, other),
                          ("without io_uring", "the same server with io_uring"), 0.8)


def beside(setting: ObjectSetting, wanted: Collection[str]) -> Iterator[Row]:
    if not setting.beside:
        setting.say(f"left out without --beside: {', '.join(sorted(wanted))}")
        return
    setting.need(DISK_BYTES_MAX)
    with setting.as_installed("ours") as ours, setting.as_installed("other", setting.beside) as other:
        yield from _pairs(setting, wanted, "beside-", (ours, other), ("beside another build", setting.beside), 0.95)


def versitygw(setting: ObjectSetting, wanted: Collection[str]) -> Iterator[Row]:
    if missing := VersityGateway.missing():
        setting.say(f"versitygw-get-large is left out; {missing}")
        return
    setting.need(GIB)
    with (setting.as_installed("beside-versitygw") as ours,
          VersityGateway(Ground(setting.folder, None, setting.seconds)) as peer):
        other = types.SimpleNamespace(
            folder=peer.folder, address=("127.0.0.1", peer.port), pid=peer.child.pid,
            path=lambda key: f"/{BUCKET}/{key}", presigner=Presigner(peer.host, peer.access_key, peer.secret))
        yield from _pairs(setting, wanted, "versitygw-", (ours, other),
                          ("beside versitygw", "versitygw, which sends its files unchecked"), 0.85)
