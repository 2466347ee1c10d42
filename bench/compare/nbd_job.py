"""Runs the comparison's fio jobs over NBD where no fio has the nbd engine and nbd_load lacks what they need: several
sections, rates, mixed sizes, TCP. It takes fio's command line, and writes the fields of fio's JSON that fio.py reads.

As in fio, each of `numjobs` is a process with a connection of its own, and a rate is for each process and direction.
"""

import argparse
import collections
import configparser
import dataclasses
import itertools
import json
import math
import multiprocessing
import pathlib
import random
import select
import struct
import sys
import time
from collections.abc import Iterable
from multiprocessing.connection import Connection
from typing import Any

from bench.common import nbd_wire
from bench.common.nbd_wire import FLUSH, READ, WRITE
from bench.common.processes import BenchError
from bench.compare import workers
from bench.compare.own_fio.values import directions

Options = dict[str, str]
IMPLEMENTED = """uri rw rwmixread bs bssplit numjobs iodepth size offset offset_increment fsync end_fsync rate rate_iops
    rate_process runtime ramp_time percentile_list""".split()
# Offsets are drawn independently, data comes from a random pool, and each section is reported as a whole.
WITHOUT_EFFECT = """norandommap softrandommap random_generator randrepeat randseed refill_buffers scramble_buffers
    ioengine time_based stonewall new_group group_reporting lat_percentiles clat_percentiles""".split()
NAMES = {READ: "read", WRITE: "write", FLUSH: "sync"}
REQUEST, REPLY = struct.Struct(">IHHQQI"), struct.Struct(">IIQ")
POOL_BYTES, RECEIVE_BYTES, SILENCE_SECONDS = 1 << 20, 1 << 18, 50
LATENCY_BITS = 8  # that are kept of each, which bounds the memory; the error is below 1%


def check(names: Iterable[str]) -> None:
    if lacking := sorted(set(names).difference(IMPLEMENTED, WITHOUT_EFFECT)):
        raise BenchError(f"only a fio with the nbd engine runs {', '.join(lacking)} on a volume, and none was found; "
                         "put one on the PATH, such as Debian's, or take that out of the job")


def _seconds(options: Options, name: str) -> float:
    return int(options.get(name, "0").removesuffix("ms")) / 1000


class Direction:
    """The reads or the writes of one process."""

    def __init__(self, options: Options, command: int) -> None:
        def own(name: str) -> str:
            return directions(options.get(name, "0"))[command]
        pattern, _, stride = options["rw"].partition(":")
        split = own("bssplit") if "bssplit" in options else f"{own('bs')}/100"
        parts = [part.split("/") for part in split.split(":")]
        self.sizes = [int(size) for size, share in parts for _ in range(int(share))]
        self.command, self.random, self.stride = command, pattern.startswith("rand"), int(stride or 0)
        self.span, self.alignment = int(options["size"]), min(self.sizes)
        self.operations_per_second, self.bytes_per_second = int(own("rate_iops")), int(own("rate"))
        self.poisson = options.get("rate_process") == "poisson"
        self.position, self.issued, self.due = 0, 0, 0.0

    def take(self) -> tuple[int, int]:
        """(the offset within the process's range, the length) of the next request."""
        length = self.sizes[int(random.random() * len(self.sizes))]
        if self.random and not self.issued % (self.stride or 1):  # here a stride counts requests, not bytes
            self.position = int(random.random() * ((self.span - length) // self.alignment + 1)) * self.alignment
        offset = self.position if self.position + length <= self.span else 0
        self.position = offset + length + (0 if self.random else self.stride)
        self.issued += 1
        if rate := self.operations_per_second or self.bytes_per_second / length:
            self.due += random.expovariate(rate) if self.poisson else 1 / rate
        return offset, length


@dataclasses.dataclass
class Totals:
    latencies: collections.Counter[tuple[int, int]]  # by command and nanoseconds
    moved_bytes: collections.Counter[int]  # by command
    seconds: float = 0
    cpu_seconds: float = 0


class Client:
    """It receives also while a request is half sent: a server may stop reading until its replies are taken."""

    def __init__(self, options: Options, number: int, wire: nbd_wire.Wire) -> None:
        self.options, self.socket = options, wire.socket
        self.socket.setblocking(False)
        self.first_byte = int(options.get("offset", 0)) + number * int(options.get("offset_increment", 0))
        self.depth, self.flush_every = int(options.get("iodepth", 1)), int(options.get("fsync", 0))
        pattern = options["rw"].partition(":")[0].removeprefix("rand")
        self.read_share = {"read": 100, "write": 0}.get(pattern, int(options.get("rwmixread", 50))) / 100
        self.directions = [Direction(options, command) for command, share in (
            (READ, self.read_share), (WRITE, 1 - self.read_share)) if share]
        self.pool = memoryview(random.randbytes(POOL_BYTES + max(self.directions[-1].sizes) if self.read_share < 1
                                                else 0))
        self.left_bytes = math.inf if "runtime" in options else int(options["size"])
        self.cookies, self.unflushed = itertools.count(), 0
        self.in_flight: dict[int, tuple[int, int, int]] = {}  # by cookie: the command, the length and when it began
        self.unsent, self.received, self.buffer = bytearray(), bytearray(), memoryview(bytearray(RECEIVE_BYTES))
        self.totals = Totals(collections.Counter(), collections.Counter())

    def _start(self, command: int, offset: int = 0, length: int = 0) -> None:
        cookie = next(self.cookies)
        self.unsent += REQUEST.pack(nbd_wire.REQUEST_MAGIC, 0, command, cookie, offset, length)
        if command == WRITE:
            self.unsent += self.pool[int(random.random() * POOL_BYTES):][:length]
            self.unflushed += 1
        self.in_flight[cookie] = command, length, time.monotonic_ns()

    def _start_due(self, now: float) -> float:
        """Gives the time of the next request, unless that waits for a reply."""
        while len(self.in_flight) < self.depth and self.left_bytes > 0:
            if 0 < self.flush_every <= self.unflushed:
                self.unflushed = 0
                self._start(FLUSH)
                continue
            due = [one for one in self.directions if one.due <= now]
            if not due:
                return min(one.due for one in self.directions)
            chosen = due[0] if random.random() < self.read_share else due[-1]
            offset, length = chosen.take()
            self.left_bytes -= length
            self._start(chosen.command, self.first_byte + offset, length)
        return math.inf

    def _receive(self) -> None:
        if not (count := self.socket.recv_into(self.buffer)):
            raise BenchError("the NBD server closed the connection")
        now = time.monotonic_ns()
        self.received += self.buffer[:count]
        while len(self.received) >= REPLY.size:
            magic, error, cookie = REPLY.unpack_from(self.received)
            if magic != nbd_wire.ANSWER_MAGIC or cookie not in self.in_flight:
                raise BenchError("the NBD server's reply is malformed")
            if error:
                raise nbd_wire.RequestFailed(error)
            command, length, began = self.in_flight[cookie]
            end = REPLY.size + length * (command == READ)
            if len(self.received) < end:
                return
            del self.received[:end], self.in_flight[cookie]
            shift = max(0, (now - began).bit_length() - LATENCY_BITS)
            self.totals.latencies[command, (now - began) >> shift << shift] += 1
            self.totals.moved_bytes[command] += length

    def _exchange(self, seconds: float = math.inf) -> None:
        """Sends and receives what it can, and waits at most so long for that."""
        readable, writable, _ = select.select([self.socket], [self.socket] if self.unsent else [], [],
                                              min(seconds, SILENCE_SECONDS))
        if writable:
            del self.unsent[:self.socket.send(self.unsent)]
        if readable:
            self._receive()
        if not readable and not writable and self.in_flight and seconds >= SILENCE_SECONDS:
            raise BenchError(f"the NBD server did not respond for {SILENCE_SECONDS} s")

    def _drain(self) -> None:
        while self.in_flight:
            self._exchange()

    def _work(self, seconds: float) -> None:
        self.totals = Totals(collections.Counter(), collections.Counter())
        began, cpu_before = time.monotonic(), time.process_time()
        for one in self.directions:
            one.due = began
        while (now := time.monotonic()) < began + seconds and self.left_bytes > 0:
            self._exchange(min(self._start_due(now), began + seconds) - now)
        self._drain()
        if self.unflushed and self.options.get("end_fsync") == "1":
            self._start(FLUSH)
            self._drain()
        self.totals.seconds, self.totals.cpu_seconds = time.monotonic() - began, time.process_time() - cpu_before

    def run(self) -> Totals:
        self._work(_seconds(self.options, "ramp_time"))
        self._work(_seconds(self.options, "runtime") or math.inf)
        return self.totals


def _process(options: Options, number: int, parent: Connection) -> None:
    try:
        with nbd_wire.Wire(*nbd_wire.parse_address(options["uri"])) as wire:
            client = Client(options, number, wire)
            parent.send(None)
            if parent.poll(SILENCE_SECONDS) and parent.recv():  # all have connected
                parent.send(client.run())
    except (BenchError, OSError) as error:
        sys.exit(str(error))


def _result(options: Options, each: list[Totals]) -> dict[str, Any]:
    seconds, longest = sum(one.seconds for one in each), max(one.seconds for one in each)
    out: dict[str, Any] = {"error": 0, "job_runtime": seconds * 1000, "sys_cpu": 0,
                           "usr_cpu": 100 * sum(one.cpu_seconds for one in each) / seconds}
    for command, name in NAMES.items():
        found = sorted((ns, n) for one in each for (kind, ns), n in one.latencies.items() if kind == command)
        ranks = list(itertools.accumulate(n for _, n in found))
        count, moved = max(ranks, default=0), sum(one.moved_bytes[command] for one in each)
        percentiles = {share: next((ns for (ns, _), rank in zip(found, ranks) if 100 * rank >= float(share) * count), 0)
                       for share in options["percentile_list"].split(":")}
        out[name] = {"total_ios": count, "io_bytes": moved, "iops": count / longest, "bw_bytes": moved / longest,
                     "lat_ns": {"mean": sum(ns * n for ns, n in found) / max(1, count), "percentile": percentiles}}
    return out


def run(sections: list[Options]) -> list[dict[str, Any]]:
    """All at once; a result for each."""
    def start(options: Options, number: int) -> Connection:
        ours, theirs = multiprocessing.Pipe()
        with theirs:
            workers.start(_process, options, number, theirs)
        return ours
    check(itertools.chain(*sections))
    pipes = [[start(options, number) for number in range(int(options["numjobs"]))] for options in sections]
    for pipe in itertools.chain(*pipes):
        pipe.recv()
    for pipe in itertools.chain(*pipes):
        pipe.send(True)
    return [_result(options, [pipe.recv() for pipe in some]) for options, some in zip(sections, pipes)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--output-format", choices=["json"])
    parser.add_argument("--output", type=pathlib.Path, required=True)
    parser.add_argument("--section", action="append")
    parser.add_argument("job", type=pathlib.Path)
    arguments, job = parser.parse_args(), configparser.RawConfigParser(default_section="global")
    job.read_string(arguments.job.read_text())
    try:
        results = run([dict(job[name]) for name in arguments.section or job.sections()])
    except (BenchError, OSError, EOFError) as error:
        sys.exit(str(error) or "a client ended without a result")
    arguments.output.write_text(json.dumps({"program": "nbd_job.py", "jobs": results}, indent=1) + "\n")


if __name__ == "__main__":
    main()
