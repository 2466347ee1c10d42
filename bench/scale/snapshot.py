"""The job of a large snapshot: a whole one, an incremental one, a kill, and a restore that must have every byte."""

import concurrent.futures
import contextlib
import hashlib
import os
from collections.abc import Callable, Sequence

from bench.common import nbd_wire as nbd
from bench.common.processes import BenchError
from bench.scale.trial import MIB, Setting, Step, Trial, started

CHUNK_BYTES = 512 << 10
CONNECTIONS = 8
CHUNKS_PER_ROUND = 512  # between two ticks
CHANGED_ONE_IN = 50

Digests = dict[int, bytes]  # by the number of the chunk


def _each_chunk(trial: Trial, export: str, chunks: Sequence[int], work: Callable[[nbd.Wire, int], None]) -> None:
    def share(connection: nbd.Wire, mine: Sequence[int]) -> None:
        for chunk in mine:
            work(connection, chunk)

    with contextlib.ExitStack() as stack:
        connections = [stack.enter_context(nbd.Wire(trial.data / "nbd.sock", export)) for _ in range(CONNECTIONS)]
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor(CONNECTIONS))
        for first in range(0, len(chunks), CHUNKS_PER_ROUND):
            some = chunks[first:first + CHUNKS_PER_ROUND]
            list(pool.map(share, connections, [some[n::CONNECTIONS] for n in range(CONNECTIONS)]))
            trial.done += len(some)
            trial.tick()


def write(trial: Trial, export: str, chunks: Sequence[int]) -> Digests:
    """Fills the chunks with random bytes, and flushes."""
    digests: Digests = {}

    def write_one(connection: nbd.Wire, chunk: int) -> None:
        data = os.urandom(CHUNK_BYTES)
        digests[chunk] = hashlib.sha256(data).digest()
        connection.request(nbd.WRITE, offset=chunk * CHUNK_BYTES, data=data)

    _each_chunk(trial, export, chunks, write_one)
    with nbd.Wire(trial.data / "nbd.sock", export) as connection:
        connection.request(nbd.FLUSH)
    return digests


def compare(trial: Trial, export: str, digests: Digests) -> None:
    def compare_one(connection: nbd.Wire, chunk: int) -> None:
        data = connection.request(nbd.READ, offset=chunk * CHUNK_BYTES, length=CHUNK_BYTES)
        if hashlib.sha256(data).digest() != digests[chunk]:
            raise BenchError(f"chunk {chunk} of {export} differs from what was written")

    _each_chunk(trial, export, sorted(digests), compare_one)


def run(setting: Setting, count: int, steps: list[Step]) -> None:
    """count: of chunks."""
    changed = range(0, count, CHANGED_ONE_IN)
    with started(setting, f"snapshot of {count * CHUNK_BYTES / MIB:,.0f} MiB", steps, replicas=1) as trial:
        trial.command("volume", "create", "source", count * CHUNK_BYTES)
        with trial.step("fill the volume", "chunk", count):
            before = write(trial, "source", range(count))
        with trial.step("take", "chunk", count):
            trial.command("snapshot", "create", "source", "--name", "first", "--urgent")
        after = before | write(trial, "source", changed)
        with trial.step("incremental", "changed chunk", len(changed)):
            trial.command("snapshot", "create", "source", "--name", "second", "--urgent")
        trial.restart(lambda: compare(trial, "snap:second", {0: after[0]}))
        trial.command("volume", "delete", "source")  # so that the disk holds the data twice, not three times
        with trial.step("restore", "chunk", count):
            trial.command("snapshot", "restore", "second", "copy", "--wait")
        with trial.step("compare", "chunk", count + len(changed)):
            compare(trial, "copy", after)
            compare(trial, "snap:first", {chunk: before[chunk] for chunk in changed})
