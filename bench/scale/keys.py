"""The job of many keys: all are put, the server is killed, and each must be read and listed."""

import itertools
import math
import urllib.parse

from bench.common.processes import BenchError
from bench.object.client import Connection
from bench.object.rows_stored import parse_page
from bench.object.scratch_server import BUCKET
from bench.scale.trial import Setting, Step, Trial, started
from bench.scale.turns import Turns

KEY_FORMAT = "key-%012d"  # as in tests/load/key_load.cc
# A run of key_load costs the server about 20 ms for its connections, a hundredth of these GETs.
KEYS_PER_RUN = 25_000
# The distance from one request's key to the next, as a share of all keys. Irrational shares scatter evenly.
STRIDES = {"put": (math.sqrt(5) - 1) / 2, "get": math.sqrt(2) - 1}


def load(trial: Trial, method: str, count: int, end: int | None = None, per_run: int = KEYS_PER_RUN) -> Turns:
    """Puts or gets each of `count` keys once, or only the first `end` of that order."""
    stride = next(n for n in itertools.count(int(count * STRIDES[method])) if math.gcd(n, count) == 1)
    end = end or count
    for first in range(0, end, per_run):
        last = min(first + per_run, end)
        trial.run(trial.setting.key_load, method, trial.server.address[1], BUCKET, count, stride, first, last)
        trial.done = last
        yield trial


def list_all(trial: Trial, count: int) -> Turns:
    """Fails unless exactly these keys come, in order."""
    listed, query = 0, ""
    with Connection(trial.server.address) as connection:
        while True:
            keys, token = parse_page(connection.get(f"/{BUCKET}?list-type=2{query}"))
            for key in keys:
                if key != KEY_FORMAT % listed:
                    raise BenchError(f"LIST gave {key} where {KEY_FORMAT % listed} belongs")
                listed += 1
            trial.done = listed
            trial.tick()
            yield trial
            if not token or not keys:
                break
            query = "&continuation-token=" + urllib.parse.quote(token, safe="")
    if listed != count:
        raise BenchError(f"LIST gave {listed:,} keys, not {count:,}")


def run(setting: Setting, count: int, steps: list[Step]) -> Turns:
    with started(setting, f"{count:,} keys", steps) as trial:
        with trial.step("PUT", "key", count):
            yield from load(trial, "put", count)
        trial.restart(lambda: list(load(trial, "get", count, end=1)))
        with trial.step("GET", "key", count):
            yield from load(trial, "get", count)
        with trial.step("LIST", "key", count):
            yield from list_all(trial, count)
