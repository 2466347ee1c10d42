"""What does not get slower as more is stored: LIST of every key, PUT and GET at two sizes.

The sizes are two servers side by side, so that their runs can alternate.
"""

import contextlib
import random
import re
import statistics
import urllib.parse

from bench.common import stats
from bench.common.processes import BenchError, Meter, cpu_seconds, memory_bytes
from bench.common.row import Row
from bench.object import client
from bench.object.rows import SMALL_BYTES, SmallBodies, key_of
from bench.object.rows_small import CHECKED_KEYS, CONNECTIONS, PUTS_PER_SECOND_MAX, check_bodies
from bench.object.scratch_server import BUCKET
from bench.object.whole_cost import disk_counters
from bench.object.wrk import Wrk, write_get_list, write_put_lists

FEW_KEYS = 10_000
QUICK_KEYS = 100_000
FILL_CONNECTIONS = 256  # so that many PUTs share a flush
COLD_GETS = 5_000  # of a run, each of another key
GET_TARGETS = 100_000  # keys of a run, picked at random; the same number for each size
PAGE_KEYS = 1_000
EDGE_PAGES = 100  # first and last pages that are compared
DISK_BYTES_PER_KEY = 24 * 1024  # three copies of 4 KiB and as much again while tables are merged
ENDS_ALIKE = 1.2  # the last pages may cost so many times what the first did
SEED = 20

SIZE_NOTE = ("With {keys:,} keys: stored at {fill_per_second:,.0f} a second and {fill_cpu_us:.0f} us each; "
             "{resident_mib:.0f} MiB resident; a start takes {start_after_kill_seconds:.2f} s after a kill, "
             "{start_after_stop_seconds:.2f} s after a stop.")

_KEY = re.compile(rb"<Key>([^<]*)</Key>")
_NEXT = re.compile(rb"<NextContinuationToken>([^<]*)</NextContinuationToken>")

NAMES = ("list", "list-ends", "put-growth", "get-growth", "get-cold")


class Stored:
    """A server that holds `count` keys, and the requests that are made of it."""

    def __init__(self, setting, server, count, bodies):
        self.server, self.count, self.bodies = server, count, bodies
        self.wrk = Wrk(server.folder)
        self.filler = bodies.file(server.folder)
        setting.say(f"storing {count:,} keys")
        meter = Meter([server.pid]).start()
        client.fill(server, map(key_of, range(count)), bodies.of, FILL_CONNECTIONS,
                    lambda done: done % 100_000 == 0 and setting.say(f"  {done:,}"))
        self.fill = meter.stop().sample(count / meter.seconds, count)
        self.random = random.Random(SEED)
        self.gets = server.folder / "gets"
        self.puts = server.folder / "puts"
        self.targets = [key_of(n) for n in self._some(GET_TARGETS)]
        write_get_list(self.gets, [server.target("GET", key) for key in self.targets])
        write_put_lists(self.puts, server,
                        map(key_of, self._some(PUTS_PER_SECOND_MAX * setting.seconds)))

    def _some(self, count):
        return (self.random.randrange(self.count) for _ in range(count))

    def warm(self):
        client.fetch(self.server, set(self.targets), self.bodies.filler)

    def get_cold(self):
        keys = map(key_of, self.random.sample(range(self.count), COLD_GETS))
        self.server.leave_page_cache()
        reads, meter = disk_counters(self.server.folder)[0], Meter([self.server.pid]).start()
        client.fetch(self.server, keys, self.bodies.filler)
        meter.stop()
        reads = disk_counters(self.server.folder)[0] - reads
        return meter.sample(COLD_GETS / meter.seconds, COLD_GETS, extra={"disk_reads": reads / COLD_GETS})

    def describe(self):
        """What the size costs beside the requests. Restarts the server."""
        return {"keys": self.count, "fill_per_second": self.fill.value, "fill_cpu_us": self.fill.server_cpu_us,
                "resident_mib": memory_bytes(self.server.pid, "VmRSS") / 2**20,
                "start_after_kill_seconds": self.server.restart(killed=True),
                "start_after_stop_seconds": self.server.restart(killed=False)}

    def get(self, seconds):
        return self.wrk.get(self.server.host, [self.server.pid], self.gets, CONNECTIONS, seconds,
                            SMALL_BYTES)[1]

    def put(self, seconds):
        """The sample knows the server's processor time per PUT with the merges that came after."""
        sample = self.wrk.put(self.server.host, [self.server.pid], self.puts, f"/{BUCKET}/",
                              self.filler, SMALL_BYTES, CONNECTIONS, seconds)[1]
        after = self.server.settle() * 1e6 / sample.operations
        sample.extra["server_cpu_us_with_merges_after"] = sample.server_cpu_us + after
        return sample


def run(setting, wanted):
    sizes = (FEW_KEYS, min(setting.keys, QUICK_KEYS) if setting.quick else setting.keys)
    if not wanted & {"put-growth", "get-growth", "get-cold"}:
        sizes = sizes[-1:]
    setting.need(sum(sizes) * DISK_BYTES_PER_KEY)
    rows = []
    with contextlib.ExitStack() as stack:
        bodies = SmallBodies()
        stored = []
        for count in sizes:
            server = stack.enter_context(
                setting.server(f"stored-{count}"))
            stored.append(Stored(setting, server, count, bodies))
        for one in stored:
            one.server.settle()
        if wanted & {"list", "list-ends"}:
            rows += [row for row in listing(setting, stored[-1]) if row.name in wanted]
        if "get-growth" in wanted:
            rows.append(get_growth(setting, stored))
        if "get-cold" in wanted:
            rows.append(get_cold(setting, stored))
        if "put-growth" in wanted:
            rows.append(put_growth(setting, stored))
        rows[-1].details["sizes"] = [one.describe() for one in stored]
        rows[-1].notes += [SIZE_NOTE.format(**size) for size in rows[-1].details["sizes"]]
    return rows


def parse_page(body):
    """(keys, continuation token or None) of a ListObjectsV2 answer; keys here need no unescaping."""
    token = _NEXT.search(body)
    return [key.decode() for key in _KEY.findall(body)], token.group(1).decode() if token else None


def walk(server, connection):
    """Lists everything. Gives the keys and the server's processor time after each page."""
    keys, cpu, token = [], [cpu_seconds([server.pid])], None
    while True:
        more = f"list-type=2&max-keys={PAGE_KEYS}"
        if token:
            more = f"continuation-token={urllib.parse.quote(token, safe='')}&{more}"
        page, token = parse_page(connection.get(server.presigner.target("GET", f"/{BUCKET}", more)))
        keys += page
        cpu.append(cpu_seconds([server.pid]))
        if token is None:
            return keys, cpu


def ends_ratio(cpu, pages):
    """What the last pages cost, divided by what the first did."""
    first, last = cpu[pages] - cpu[0], cpu[-1] - cpu[-1 - pages]
    if first <= 0:
        raise BenchError("the first pages cost too little to be compared")
    return last / first


def listing(setting, stored):
    row = Row("list", f"LIST of {stored.count:,} keys, pages of {PAGE_KEYS:,}: CPU per key",
              "a limit", "keys/s", 10.0, at_least=False, reached_unit="us")
    ends = Row("list-ends", "LIST: the last pages against the first", "the first pages", "us/page",
               ENDS_ALIKE, at_least=False)
    row.notes.append("One client, page after page over one connection; every key came once and in "
                     "order. Server processor time over the whole walk, divided by the keys.")
    expected = sorted(map(key_of, range(stored.count)))
    pages = min(EDGE_PAGES, stored.count // PAGE_KEYS // 4)
    ends.notes.append(f"Server processor time of the last {pages} pages and of the first {pages}, in "
                      f"one walk. Ticks of 10 ms and noise are why {ENDS_ALIKE} counts as alike.")
    with client.Connection(stored.server.address) as connection:
        def walked(_):
            meter = Meter([stored.server.pid]).start()
            keys, cpu = walk(stored.server, connection)
            meter.stop()
            if keys != expected:
                raise BenchError(f"LIST gave {len(keys):,} keys, not the {len(expected):,} stored")
            sample = meter.sample(len(keys) / meter.seconds, len(keys))
            sample.extra = {"ratio": ends_ratio(cpu, pages),
                            "first_us": (cpu[pages] - cpu[0]) * 1e6 / pages,
                            "last_us": (cpu[-1] - cpu[-1 - pages]) * 1e6 / pages}
            return sample

        [row.ours] = setting.interleaved("LIST", walked)
    row.reached = stats.median_of(row.ours, "server_cpu_us")
    ends.reached = statistics.median(stats.extra_of(row.ours, "ratio"))
    ends.ours = [_page_cost(sample, "last_us", pages) for sample in row.ours]
    ends.other = [_page_cost(sample, "first_us", pages) for sample in row.ours]
    return [row, ends]


def _page_cost(sample, name, pages):
    return stats.Sample(value=sample.extra[name], operations=pages, others_share=sample.others_share,
                        steal_share=sample.steal_share)


def _growth(setting, name, what, stored, measure):
    few, many = stored
    row = Row(name, f"{what} with {many.count:,} keys stored", f"itself with {few.count:,}", "ops/s", 0.8)
    row.other, row.ours = setting.interleaved(row.title, lambda _: measure(few), lambda _: measure(many))
    for one in stored:
        check_bodies(one.server, map(key_of, range(CHECKED_KEYS)), one.bodies)
    return row.finish_ratio()


def get_growth(setting, stored):
    for one in stored:
        one.warm()
    row = _growth(setting, "get-growth", "GET 4 KiB, warm,", stored, lambda one: one.get(setting.seconds))
    row.notes.append(f"{GET_TARGETS:,} keys picked at random, each read once before.")
    return row


def get_cold(setting, stored):
    row = _growth(setting, "get-cold", "GET 4 KiB, cold,", stored, Stored.get_cold)
    row.reached, few = (statistics.median(stats.extra_of(side, "disk_reads")) for side in (row.ours, row.other))
    row.asked, row.at_least, row.reached_unit = 1.0, False, "reads"
    row.notes.append(f"{COLD_GETS:,} distinct keys after the server's files were dropped from the page cache. Reads of "
                     f"the device per GET; the smaller server needs {few:.2f}.")
    return row


def put_growth(setting, stored):
    row = _growth(setting, "put-growth", "PUT 4 KiB", stored, lambda one: one.put(setting.seconds))
    row.notes.append("Keys that exist are picked at random and written again, so that their number stays.")
    return row
