"""A job at a stated rate, with every operation timed as one: a durable block write together with its flush.

    python3 -m bench.compare.paced JOB.json OUTPUT

fio cannot do this: it times a write and its flush apart, and leaves out the wait for a client that is still busy.
Here operations are due at even intervals, whichever client is free takes the next, and one that begins late is timed
from when it was due. So storage that does not keep up shows it in its latency. OUTPUT gets JSON: every latency.
A bucket's secret key comes from the environment variable http_s3_key, as in the fio job files.
"""

import contextlib
import http.client
import itertools
import mmap
import os
import pathlib
import random
import sys
import threading
import time
from collections.abc import Callable
from typing import Any

from bench.common import nbd_wire
from bench.common.documents import read_json
from bench.common.processes import BenchError
from bench.compare import small_files, workers
from bench.compare.model import HUGE_PAGE_BYTES
from bench.object.presign import Presigner

SECRET_VARIABLE = "http_s3_key"
TIMEOUT_SECONDS = 60
LEAD_SECONDS = 0.05  # for all clients to wake before the first operation is due
DONE_SHARE_MIN, CORES_SHARE_MAX = 0.99, 0.5
Stream = dict[str, Any]  # one part of JOB.json
Operation = Callable[[bool, int], None]  # (whether it reads, which of the stream's `count` places)


def _bucket(stream: Stream, _client: int) -> Operation:
    to, size = stream["target"], stream["bytes"]
    kind = http.client.HTTPSConnection if to["https"] else http.client.HTTPConnection
    connection = kind(to["host"], timeout=TIMEOUT_SECONDS)
    sign = Presigner(to["host"], to["access_key"], os.environ[SECRET_VARIABLE], to["region"])
    content = os.urandom(size) if stream["read_percent"] < 100 else None

    def operate(reads: bool, place: int) -> None:
        method = "GET" if reads else "PUT"
        target = sign.target(method, f"{to['path']}_{place * size}_{size}")
        connection.request(method, target, None if reads else content)
        answer = connection.getresponse()
        body = answer.read()
        if answer.status != 200 or reads and len(body) != size:
            raise BenchError(f"a {method} got status {answer.status} and {len(body)} bytes")
    return operate


def _nbd(stream: Stream, _client: int) -> Operation:
    wire, size = nbd_wire.Wire(stream["target"]["socket"], stream["target"]["export"]), stream["bytes"]
    content = os.urandom(min(size, nbd_wire.REQUEST_BYTES_MAX))

    def operate(reads: bool, place: int) -> None:
        for first in range(0, size, len(content)):
            length = min(len(content), size - first)
            if reads:
                wire.request(nbd_wire.READ, offset=place * size + first, length=length)
            else:
                wire.request(nbd_wire.WRITE, offset=place * size + first, data=content[:length])
        if not reads and stream["durable"]:
            wire.request(nbd_wire.FLUSH)
    return operate


def _file(stream: Stream, _client: int) -> Operation:
    to, size = stream["target"], stream["bytes"]
    descriptor = os.open(to["path"], os.O_RDWR | (os.O_DIRECT if to["direct"] else 0))
    # Aligned, as direct I/O needs it, and in huge pages, as the server's buffers are.
    memory = mmap.mmap(-1, -(-size // HUGE_PAGE_BYTES) * HUGE_PAGE_BYTES, mmap.MAP_PRIVATE)
    with contextlib.suppress(OSError):  # a kernel without them
        memory.madvise(mmap.MADV_HUGEPAGE)
    buffer = memoryview(memory)[:size]
    buffer[:] = os.urandom(size)

    def operate(reads: bool, place: int) -> None:
        if (os.preadv if reads else os.pwritev)(descriptor, [buffer], place * size) != size:
            raise BenchError(f"{to['path']} took or gave less than was asked")
        if not reads and stream["durable"]:
            os.fdatasync(descriptor)
    return operate


def _folder(stream: Stream, client: int) -> Operation:
    folder = pathlib.Path(stream["target"]["path"], f"w{client}")
    folder.mkdir(exist_ok=True)
    numbers, content = itertools.count(), os.urandom(stream["bytes"])
    return lambda _reads, _place: small_files.one(folder, next(numbers), content)


KINDS = {"bucket": _bucket, "nbd": _nbd, "file": _file, "folder": _folder}


class Timetable:
    """When a stream's operations are due; shared by its clients."""

    def __init__(self, rate_per_second: float, seconds: float, start: Any) -> None:
        self.interval, self.seconds, self.start = 1 / rate_per_second, seconds, start
        self.taken: Any = workers.FORK.Value("q", 0)

    def end(self) -> float:
        return float(self.start.value + self.seconds)

    def next(self) -> float | None:
        """Waits for the next operation; the moment from which it is timed. None when the time is over."""
        with self.taken.get_lock():
            number = self.taken.value
            self.taken.value += 1
        due, now = float(self.start.value + number * self.interval), time.monotonic()
        if max(due, now) >= self.end():
            return None
        if due <= now:
            return due
        time.sleep(due - now)
        return time.monotonic()  # how late a sleeper wakes is not the storage's doing


def work(stream: Stream, client: int, timetable: Timetable, ready: Any, results: Any) -> None:
    choose, latencies, error, cpu_seconds = random.Random(), [], None, 0.0

    def one() -> None:
        operate(choose.randrange(100) < stream["read_percent"], choose.randrange(stream["count"]))
    try:
        operate = KINDS[stream["target"]["kind"]](stream, client)
        one()  # not timed: it connects
        if ready.wait(TIMEOUT_SECONDS) == 0:
            timetable.start.value = time.monotonic() + LEAD_SECONDS
        ready.wait(TIMEOUT_SECONDS)
        cpu_before = time.process_time()
        while (begin := timetable.next()) is not None:
            one()
            latencies.append(round((time.monotonic() - begin) * 1e6, 1))
        cpu_seconds = time.process_time() - cpu_before
        time.sleep(max(0.0, timetable.end() + LEAD_SECONDS - time.monotonic()))  # ending would disturb the others
    except threading.BrokenBarrierError:
        pass  # the client that failed says why
    except (OSError, BenchError, http.client.HTTPException) as failure:
        error = str(failure) or type(failure).__name__
        ready.abort()
    results.put({"operation": stream["operation"], "latency_us": latencies, "error": error, "cpu_seconds": cpu_seconds})


def client_bound(streams: list[Stream], clients: list[dict[str, Any]], seconds: float) -> bool:
    """Whether the clients fell behind while they had so much of the processor that they may be why."""
    due = sum(stream["rate_per_second"] for stream in streams) * seconds
    cores = min(len(clients), len(os.sched_getaffinity(0)))
    return bool(sum(len(one["latency_us"]) for one in clients) < DONE_SHARE_MIN * due
                and sum(one["cpu_seconds"] for one in clients) > CORES_SHARE_MAX * cores * seconds)


def main(path: str, output: str) -> int:
    job = read_json(pathlib.Path(path))
    start = workers.FORK.Value("d", 0, lock=False)
    ready = workers.FORK.Barrier(sum(stream["clients"] for stream in job["streams"]))
    clients = []
    for stream in job["streams"]:
        timetable = Timetable(stream["rate_per_second"], job["seconds"], start)
        clients += [(stream, client, timetable, ready) for client in range(stream["clients"])]
    return int(workers.run(work, clients, output))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:3]))
