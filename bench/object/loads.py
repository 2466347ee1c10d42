"""The loads that rows put on two servers in turn. Requests are signed in the Authorization header, as SDKs sign
them, and a PUT carries its CRC32."""

import functools
import itertools
import math
import os
import time
from collections.abc import Callable

from bench.common.processes import BenchError, Meter
from bench.common.stats import Sample
from bench.object import client
from bench.object.rows import KEY_BYTES, SMALL_BYTES, SmallBodies, key_of
from bench.object.rows_small import CHECKED_KEYS, CONNECTIONS, GET_KEYS, PUTS_PER_SECOND_MAX, check_bodies
from bench.object.rows_stored import walk
from bench.object.scratch_server import BUCKET, ScratchServer
from bench.object.whole_cost import WholeCost
from bench.object.wrk import THREADS, Wrk, write_get_list, write_signed_put_lists

MIB = 1 << 20
MEDIUM_BYTES, MEDIUM_CLIENTS = 256 << 10, 16
BIG_BYTES, BIG_CLIENTS = 16 * MIB, 4
MEDIUM_KEYS = 128
PUT_BYTES_MAX = 4 << 30  # a run ends early at this, so that the disk does not fill
LIST_KEYS = 10_000


class Loads:
    """One server. A load takes the number of the attempt and gives a Sample; what it reads is stored at its first
    use."""

    def __init__(self, server: ScratchServer, seconds: int) -> None:
        self.server, self.seconds = server, seconds
        self.wrk, self.bodies = Wrk(server.folder), SmallBodies()
        self.numbers = itertools.count()  # of keys that are written once
        self._stored = functools.cache(self._store)

    def put_small(self, _: int, clients: int = CONNECTIONS) -> Sample:
        """Processor time and disk traffic include the background work that follows the run."""
        server, lists = self.server, self.server.folder / "puts"
        keys = [key_of(next(self.numbers), "put-") for _ in range(PUTS_PER_SECOND_MAX * self.seconds)]
        threads = min(THREADS, clients)
        write_signed_put_lists(lists, server, keys, self.bodies.of, threads)
        filler = self.bodies.file(server.folder)
        cost = WholeCost(server)
        sample = self.wrk.put(server.host, [server.pid], lists, f"/{BUCKET}/", filler, SMALL_BYTES, clients,
                              self.seconds)[1]
        cost.enter_into(sample)
        # wrk asks for one request ahead, to see what it looks like, and does not send it.
        check_bodies(server, keys[threads:min(CHECKED_KEYS, sample.operations // 4)], self.bodies)
        return sample

    def put_medium(self, _: int) -> Sample:
        return self._put(MEDIUM_BYTES, MEDIUM_CLIENTS)

    def put_large(self, _: int) -> Sample:
        return self._put(BIG_BYTES, BIG_CLIENTS)

    def get_small(self, _: int, clients: int = CONNECTIONS) -> Sample:
        return self._get(self._stored(GET_KEYS, SMALL_BYTES), clients, SMALL_BYTES, lambda _: {})

    def get_medium(self, _: int) -> Sample:
        return self._get(self._stored(MEDIUM_KEYS, MEDIUM_BYTES), MEDIUM_CLIENTS, MEDIUM_BYTES, lambda _: {})

    def get_range(self, _: int) -> Sample:
        def somewhere(number: int) -> dict[str, str]:
            first = number * 37 * SMALL_BYTES % MIB
            return {"range": f"bytes={first}-{first + SMALL_BYTES - 1}"}

        return self._get(self._stored(MEDIUM_KEYS // 4, MIB) * 8, MEDIUM_CLIENTS, SMALL_BYTES, somewhere)

    def get_large(self, _: int) -> Sample:
        paths = self._stored(BIG_CLIENTS, BIG_BYTES)

        def get(connection: client.Connection, number: int) -> None:
            if connection.drain(paths[number], self.server.presigner.fields("GET", paths[number])) != BIG_BYTES:
                raise BenchError("GET gave another length than was put")

        return self._repeat(get, BIG_CLIENTS, BIG_BYTES)

    def list_keys(self, _: int) -> Sample:
        self._stored(LIST_KEYS, KEY_BYTES)
        keys, meter, end = 0, Meter([self.server.pid]).start(), time.monotonic() + self.seconds
        with client.Connection(self.server.address) as connection:
            while time.monotonic() < end:
                keys += len(walk(self.server, connection)[0])
        meter.stop()
        return meter.sample(keys / meter.seconds, keys)

    def _store(self, count: int, size: int) -> list[str]:
        """The paths of new objects, each read once: for its bytes, and into the page cache."""
        paths, body = [self.server.path(key_of(n, f"{size}-")) for n in range(count)], os.urandom(size)
        sign, crc32 = self.server.presigner.fields, client.crc32_field(body)

        def store(connection: client.Connection, mine: list[str]) -> None:
            for path in mine:
                connection.put(path, body, fields=sign("PUT", path, crc32))
                if connection.get(path, sign("GET", path)) != body:
                    raise BenchError("GET gave other bytes than were put")

        client.in_parallel(self.server.address, [functools.partial(store, mine=paths[n::MEDIUM_CLIENTS])
                                                 for n in range(MEDIUM_CLIENTS)])
        return paths

    def _get(self, paths: list[str], clients: int, size: int, more: Callable[[int], dict[str, str]]) -> Sample:
        """more: further fields of the request with this number."""
        requests, sign = self.server.folder / "gets", self.server.presigner.fields
        write_get_list(requests, ["\t".join([path, *sign("GET", path, more(n))]) for n, path in enumerate(paths)])
        return self.wrk.get(self.server.host, [self.server.pid], requests, clients, self.seconds, size)[1]

    def _put(self, size: int, clients: int) -> Sample:
        """Distinct keys, deleted after the run."""
        server, body = self.server, os.urandom(size)
        etag, crc32 = client.md5(body), client.crc32_field(body)
        written: list[list[str]] = [[] for _ in range(clients)]

        def put(connection: client.Connection, number: int) -> None:
            written[number].append(key_of(next(self.numbers), "put-"))
            path = server.path(written[number][-1])
            connection.put(path, body, etag, server.presigner.fields("PUT", path, crc32))

        def delete(connection: client.Connection, keys: list[str]) -> None:
            for key in keys:
                connection.delete(server.target("DELETE", key))

        sample = self._repeat(put, clients, size, PUT_BYTES_MAX)
        client.in_parallel(server.address, [functools.partial(delete, keys=keys) for keys in written])
        server.settle()
        return sample

    def _repeat(self, request: Callable[[client.Connection, int], None], clients: int, size: int,
                bytes_max: float = math.inf) -> Sample:
        """Bytes a second. Each client repeats the request, which is told the client's number, until the time is
        over; the last answers are waited for."""
        done = [0] * clients

        def job(connection: client.Connection, number: int) -> None:
            while time.monotonic() < end and sum(done) * size < bytes_max:
                request(connection, number)
                done[number] += 1

        meter, end = Meter([self.server.pid]).start(), time.monotonic() + self.seconds
        client.in_parallel(self.server.address, [functools.partial(job, number=n) for n in range(clients)])
        meter.stop()
        return meter.sample(sum(done) * size / meter.seconds, sum(done))
