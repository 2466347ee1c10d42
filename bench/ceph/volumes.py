"""Volumes on Ceph: fio over our NBD server beside fio's own rbd engine, on the same image of the same cluster, in
turn. `python3 -m bench.ceph.volumes CEPH_CONF POOL` runs it alone."""

import argparse
import contextlib
import dataclasses
import os
import pathlib
import secrets
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator

from bench.block.fio import parse
from bench.block.servers import answers
from bench.ceph.measured import Costs, Row, Run, table
from bench.common.documents import parse_json
from bench.common.processes import BenchError, Child, cpu_seconds, run_tool

BINARY = os.environ.get("STRATA_BINARY", "build/release/strata")
VOLUME = "bench"
SIZE_MIB = 256
READY_SECONDS = 60
GRACE_SECONDS = 60
LOADS = [("randread", 32), ("randwrite", 32), ("randread", 1), ("randwrite", 1)]


class Gateway:
    """A Strata server with one volume on the cluster."""

    def __init__(self, folder: pathlib.Path, ceph_conf: str, pool: str, binary: str) -> None:
        self.folder, self.pool, self.binary = folder, pool, binary
        self.socket = folder / "s"
        self.environment = {key: value for key, value in os.environ.items() if not key.startswith("STRATA_")}
        self.environment.update(CEPH_CONF=ceph_conf, STRATA_ROOT_USER="benchkey",
                                STRATA_ROOT_PASSWORD=secrets.token_hex(16))
        self.child = Child([binary, "serve", "--data", folder / "data", "--s3", "off", "--admin", "off", "--nbd", "off",
                            "--nbd-socket", self.socket, "--rbd-pool", pool, "--log-level", "warning"],
                           folder / "server.log", self.environment)

    def wait(self) -> None:
        deadline = time.monotonic() + READY_SECONDS
        while not answers(self.socket):
            if not self.child.running() or time.monotonic() > deadline:
                raise BenchError("strata did not start: " + self.child.tail())
            time.sleep(0.02)

    def volume(self, *arguments: str) -> str:
        run = subprocess.run([self.binary, "volume", *arguments, "--data", self.folder / "data"], env=self.environment,
                             capture_output=True, text=True, timeout=READY_SECONDS, check=False)
        if run.returncode != 0:
            raise BenchError(f"strata volume {arguments[0]}: {run.stderr}")
        return run.stdout

    def left(self) -> None:
        """Returns when nobody uses the volume, so that its image is free for librbd."""
        deadline = time.monotonic() + READY_SECONDS
        while parse_json(self.volume("show", VOLUME, "--json"))["clients"] > 0:
            if time.monotonic() > deadline:
                raise BenchError("the volume stays in use")
            time.sleep(0.02)

    def engine(self, name: str) -> list[str]:
        if name == "strata":
            return ["--ioengine=nbd", f"--uri=nbd+unix:///{VOLUME}?socket={self.socket}"]
        return ["--ioengine=rbd", "--clientname=admin", f"--pool={self.pool}", f"--rbdname={VOLUME}"]

    def fio(self, engine: str, *options: str, seconds: int) -> tuple[str, float]:
        """Its output, and the processor time of fio and ours together."""
        before = cpu_seconds([self.child.pid])
        output, used = run_tool(["fio", "--name=job", "--output-format=json", f"--size={SIZE_MIB}m", *options,
                                 *self.engine(engine)], self.folder / "fio.log", seconds + GRACE_SECONDS,
                                self.environment)
        used += cpu_seconds([self.child.pid]) - before
        self.left()
        return output, used


@contextlib.contextmanager
def gateway(ceph_conf: str, pool: str, binary: str) -> Iterator[Gateway]:
    folder = pathlib.Path(tempfile.mkdtemp(prefix="bench-ceph-"))
    server = Gateway(folder, ceph_conf, pool, binary)
    try:
        server.wait()
        server.volume("create", VOLUME, f"{SIZE_MIB}M", "--on", "ceph")
        try:
            yield server
        finally:
            server.volume("delete", VOLUME)
    finally:
        server.child.stop()
        shutil.rmtree(folder, ignore_errors=True)


def measure(server: Gateway, cluster: pathlib.Path, rw: str, depth: int, seconds: int, runs: int) -> Row:
    def once(engine: str) -> Run:
        costs = Costs(cluster)
        output, used = server.fio(engine, f"--rw={rw}", "--bs=4k", f"--iodepth={depth}", "--time_based",
                                  f"--runtime={seconds}", "--norandommap", "--randrepeat=0", seconds=seconds)
        rate, operations, _, _ = parse(output, rw == "randwrite")
        return dataclasses.replace(costs.run(rate, operations), server_us=used * 1e6 / operations)

    row = Row(f"volume, random 4 KiB {rw.removeprefix('rand')}, {depth} deep", "librbd", "a second", 0.9)
    return row.measure(runs, lambda _: once("strata"), lambda _: once("librbd"))


def run(ceph_conf: pathlib.Path, pool: str, binary: str, runs: int, seconds: int) -> list[Row]:
    """One row for each load. The gateway's processor time includes fio's, for librbd runs inside fio."""
    with gateway(str(ceph_conf), pool, binary) as server:
        server.fio("strata", "--rw=write", "--bs=1m", "--iodepth=8", "--refill_buffers", seconds=GRACE_SECONDS)
        return [measure(server, ceph_conf.parent, rw, depth, seconds, runs) for rw, depth in LOADS]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("ceph_conf", type=pathlib.Path)
    parser.add_argument("pool")
    parser.add_argument("--seconds", type=int, default=5, help="of each run")
    parser.add_argument("--runs", type=int, default=3, help="of each load on each side")
    arguments = parser.parse_args()
    try:
        print(table(run(arguments.ceph_conf, arguments.pool, BINARY, arguments.runs, arguments.seconds)))
    except BenchError as error:
        print(f"bench: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
