"""PUT and GET of 4 KiB by Google's and Azure's APIs, against the same by S3's on the same server."""

import base64
import datetime
import hmac
import pathlib
import urllib.parse
from collections.abc import Callable, Iterable, Sequence

from bench.common.row import Row
from bench.common.stats import Sample
from bench.object import client
from bench.object.rows import SMALL_BYTES, SmallBodies, key_of
from bench.object.rows_small import CHECKED_KEYS, CONNECTIONS, GET_KEYS, PUTS_PER_SECOND_MAX, check_bodies
from bench.object.scratch_server import BUCKET, ScratchServer, control_status
from bench.object.setting import ObjectSetting
from bench.object.wrk import THREADS, Wrk, write_get_list, write_put_lists

NAMES = ("google-get", "google-put", "azure-get", "azure-put")
ACCOUNT = "devstoreaccount1"
# Published with every SDK.
ACCOUNT_KEY = "Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw=="
ASKED = 0.9


def shared_access_signature() -> str:
    """The query that lets its holder read and write blobs of the bench's container for a day."""
    version = "2021-12-02"
    expiry = (datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=1)).strftime("%Y-%m-%dT%H:%M:%SZ")
    fields = ["rw", "", expiry, f"/blob/{ACCOUNT}/{BUCKET}", "", "", "", version, "c", "", "", "", "", "", "", ""]
    digest = hmac.digest(base64.b64decode(ACCOUNT_KEY), "\n".join(fields).encode(), "sha256")
    return urllib.parse.urlencode({"sv": version, "se": expiry, "sr": "c", "sp": "rw",
                                   "sig": base64.b64encode(digest).decode()})


class Wires:
    """Where each wire has the bench's bucket, and what its requests carry."""

    def __init__(self, server: ScratchServer) -> None:
        listeners = control_status(server.folder / "data" / "control.sock")["listeners"]
        self.hosts = {"google": listeners["gcs"], "azure": listeners["azure"]}
        self.prefixes = {"google": f"/{BUCKET}/", "azure": f"/{ACCOUNT}/{BUCKET}/"}
        self.queries = {"google": "", "azure": "?" + shared_access_signature()}
        self.fields = {"google": None, "azure": "x-ms-blob-type: BlockBlob"}


def write_plain_put_lists(path: pathlib.Path, keys: Sequence[str], query: str) -> None:
    """As write_put_lists, with the same query for every key."""
    for i in range(THREADS):
        lines = (f"{key}|{query}\n" for key in keys[i::THREADS])
        path.with_name(f"{path.name}.{i}").write_text("".join(lines))


def run(setting: ObjectSetting, wanted: Sequence[str]) -> Iterable[Row]:
    rows = []
    with setting.server("wires", "--gcs", "127.0.0.1:0", "--gcs-clients", "local",
                        "--azure", "127.0.0.1:0", "--azure-clients", "local") as server:
        wires, wrk, bodies = Wires(server), Wrk(server.folder), SmallBodies()
        filler = bodies.file(server.folder)
        stored = [key_of(n) for n in range(GET_KEYS)]
        client.fill(server, stored, bodies.of)
        write_get_list(server.folder / "s3", [server.target("GET", key) for key in stored])
        for wire in ("google", "azure"):
            host, query = wires.hosts[wire], wires.queries[wire]
            gets = server.folder / f"{wire}-gets"
            write_get_list(gets, [wires.prefixes[wire] + key + query for key in stored])

            def get(address: str, requests: pathlib.Path) -> Callable[[int], Sample]:
                return lambda _: wrk.get(address, [server.pid], requests, CONNECTIONS, setting.seconds,
                                         SMALL_BYTES)[1]

            def put(own: bool, wire: str = wire, host: str = host, query: str = query) -> Callable[[int], Sample]:
                def side(attempt: int) -> Sample:
                    prefix = f"{wire[0]}{int(own)}{attempt}-"
                    keys = [key_of(n, prefix) for n in range(PUTS_PER_SECOND_MAX * setting.seconds)]
                    lists = server.folder / "puts"
                    if own:
                        write_plain_put_lists(lists, keys, query)
                        sample = wrk.put(host, [server.pid], lists, wires.prefixes[wire], filler, SMALL_BYTES,
                                         CONNECTIONS, setting.seconds, wires.fields[wire])[1]
                    else:
                        write_put_lists(lists, server, keys)
                        sample = wrk.put(server.host, [server.pid], lists, f"/{BUCKET}/", filler, SMALL_BYTES,
                                         CONNECTIONS, setting.seconds)[1]
                    check_bodies(server, keys[THREADS:THREADS + CHECKED_KEYS], bodies)
                    return sample
                return side

            if f"{wire}-get" in wanted:
                row = Row(f"{wire}-get", f"GET 4 KiB by {wire.title()}'s API", "the same by S3's", "ops/s", ASKED)
                row.ours, row.other = setting.interleaved(
                    row.title, get(host, gets), get(server.host, server.folder / "s3"))
                rows.append(row.finish_ratio())
            if f"{wire}-put" in wanted:
                row = Row(f"{wire}-put", f"PUT 4 KiB by {wire.title()}'s API", "the same by S3's", "ops/s", ASKED)
                row.ours, row.other = setting.interleaved(row.title, put(True), put(False))
                rows.append(row.finish_ratio())
    return rows
