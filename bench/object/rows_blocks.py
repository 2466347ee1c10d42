"""Blocks of a snapshot by the EBS direct API, against objects of the same size."""

import base64
import hashlib
import json
import os
import urllib.parse
from collections.abc import Iterable, Sequence

from bench.common.documents import parse_json
from bench.common.processes import BenchError
from bench.common.row import Row
from bench.object import client
from bench.object.aws_call import AwsCaller
from bench.object.rows import key_of
from bench.object.scratch_server import ACCESS_KEY, ScratchServer
from bench.object.setting import ObjectSetting
from bench.object.wrk import Wrk, write_get_list

NAMES = ("ebs-block",)
BLOCK_BYTES = 512 * 1024
BLOCKS = 64
CONNECTIONS = 16
ASKED = 0.5


def make_snapshot(caller: AwsCaller, blocks: Sequence[bytes]) -> str:
    begun = parse_json(caller.call("POST", "/snapshots", body=json.dumps({"VolumeSize": 1}).encode()))
    snapshot: str = begun["SnapshotId"]
    for index, block in enumerate(blocks):
        checksum = base64.b64encode(hashlib.sha256(block).digest()).decode()
        caller.call("PUT", f"/snapshots/{snapshot}/blocks/{index}", body=block, more={
            "x-amz-data-length": str(len(block)), "x-amz-checksum": checksum,
            "x-amz-checksum-algorithm": "SHA256"})
    caller.call("POST", f"/snapshots/completion/{snapshot}", more={"x-amz-changedblockscount": str(len(blocks))})
    return snapshot


def block_requests(caller: AwsCaller, snapshot: str) -> list[str]:
    """A line for each block: the target, then the fields of its head."""
    listed = parse_json(caller.call("GET", f"/snapshots/{snapshot}/blocks"))["Blocks"]
    out = []
    for block in listed:
        path = f"/snapshots/{snapshot}/blocks/{block['BlockIndex']}"
        query = "blockToken=" + urllib.parse.quote(block["BlockToken"], safe="")
        fields = caller.fields("GET", path, query, b"", {})
        del fields["host"]  # the load tool sends it
        out.append("\t".join([f"{path}?{query}", *(f"{name}: {value}" for name, value in fields.items())]))
    return out


def check_blocks(caller: AwsCaller, snapshot: str, blocks: Sequence[bytes]) -> None:
    listed = parse_json(caller.call("GET", f"/snapshots/{snapshot}/blocks"))["Blocks"]
    for block in listed[:4]:
        got = caller.call("GET", f"/snapshots/{snapshot}/blocks/{block['BlockIndex']}",
                          {"blockToken": block["BlockToken"]})
        if got != blocks[block["BlockIndex"]]:
            raise BenchError(f"block {block['BlockIndex']} has other bytes than were put")


def measure(setting: ObjectSetting, server: ScratchServer) -> Row:
    row = Row("ebs-block", f"GetSnapshotBlock of 512 KiB, {CONNECTIONS} connections",
              "S3's GET of as much on the same server", "ops/s", ASKED)
    row.notes.append("Each block is verified against its SHA-256 before it is sent, each part of the object against "
                     "its checksum. Everything was read before.")
    blocks = [os.urandom(BLOCK_BYTES) for _ in range(BLOCKS)]
    caller = AwsCaller(server.host, "ebs", ACCESS_KEY, server.secret)
    snapshot = make_snapshot(caller, blocks)
    check_blocks(caller, snapshot, blocks)
    keys = [key_of(n) for n in range(BLOCKS)]
    with client.Connection(server.address) as connection:
        for key, body in zip(keys, blocks):
            connection.put(server.target("PUT", key), body)
    wrk = Wrk(server.folder)
    ours, other = server.folder / "blocks", server.folder / "objects"
    write_get_list(ours, block_requests(caller, snapshot))
    write_get_list(other, [server.target("GET", key) for key in keys])
    row.ours, row.other = setting.interleaved(row.title, *(
        lambda _, requests=requests: wrk.get(server.host, [server.pid], requests, CONNECTIONS, setting.seconds,
                                             BLOCK_BYTES)[1] for requests in (ours, other)))
    return row.finish_ratio()


def run(setting: ObjectSetting, _wanted: Sequence[str]) -> Iterable[Row]:
    with setting.server("blocks") as server:
        return [measure(setting, server)]
