"""`./dev bench peers`: the jobs, the order, the table."""

import argparse
import dataclasses
import functools
import json
import pathlib
import shutil
import subprocess
import sys
from collections.abc import Callable

from bench.common import machine
from bench.common.command import catch_interrupts, say
from bench.common.processes import BenchError
from bench.common.setting import make_scratch
from bench.common.stats import BUSY_SHARE_MAX, busy_share
from bench.compare import fio
from bench.compare.model import KIB, MIB, Load, Measurement
from bench.compare.numbers import rate, time
from bench.compare.spread import summary
from bench.peers import blocks, objects, warp
from bench.peers.ground import Ground

SCHEMA = "strata-bench-peers-1"
# (load, operations under way, how many objects)
OBJECT_JOBS = ((Load("put-4k", "PUT of 4 KiB", "randwrite", 4 * KIB, durable=True), 16, 1024),
               (Load("get-4k", "GET of 4 KiB", "randread", 4 * KIB), 16, 1024),
               (Load("put-1m", "PUT of 1 MiB", "randwrite", MIB, durable=True), 4, 64),
               (Load("get-1m", "GET of 1 MiB", "randread", MIB), 4, 64),
               (Load("put-16m", "PUT of 16 MiB", "randwrite", 16 * MIB, durable=True), 4, 16),
               (Load("get-16m", "GET of 16 MiB", "randread", 16 * MIB), 4, 16))
BLOCK_JOBS = ((Load("read-4k", "random read of 4 KiB", "randread", 4 * KIB), 32, 0),
              (Load("write-4k", "durable random write of 4 KiB", "randwrite", 4 * KIB, durable=True), 16, 0),
              (Load("read-1m", "sequential read of 1 MiB", "read", MIB), 8, 0))
HALVES = {"object": (objects.PEERS, OBJECT_JOBS), "block": (blocks.PEERS, BLOCK_JOBS)}


def parse(arguments):
    parser = argparse.ArgumentParser(
        prog="./dev bench peers", description="Objects and volumes beside whatever else of their kind is installed: "
        "the same fio jobs, one server at a time; what is missing is listed.")
    parser.add_argument("--kind", dest="half", choices=(*HALVES, "both"), default="both", help="of the servers")
    parser.add_argument("--half", choices=(*HALVES, "both"), help=argparse.SUPPRESS)  # its name in earlier releases
    parser.add_argument("--only", help="these servers, by comma")
    parser.add_argument("--runs", type=int, default=3, choices=range(1, 26), metavar="N")
    parser.add_argument("--seconds", type=float, default=3)
    parser.add_argument("--patience", type=int, default=0, choices=range(101), metavar="N",
                        help="repeat a measurement up to so many times while others disturb it")
    parser.add_argument("--out", type=pathlib.Path, default=pathlib.Path("build/bench-peers"))
    parser.add_argument("--fio", default=None)
    parser.add_argument("--strata", default="build/release/strata")
    options = parser.parse_args(arguments)
    if not 0.2 <= options.seconds <= 60:
        parser.error("--seconds is 0.2 to 60")
    objects.Strata.binary = blocks.servers.Strata.binary = options.strata
    return options


def version_commands(options: argparse.Namespace) -> dict[str, list[str]]:
    """Of the other servers that take part."""
    kinds = [kind for half, (of_half, _) in HALVES.items() if options.half in (half, "both") for kind in of_half
             if not options.only or kind.name in options.only.split(",")]
    return {program: [program, getattr(kind, "version_argument", "--version")]
            for kind in kinds if not kind.missing() for program in kind.programs}


def prepare(peer, ground, jobs):
    """Writes what reads will ask for."""
    for size, count in {(load.bytes, count) for load, _, count in jobs}:
        job = peer.job(Load("fill", "", "write", size), 4, None, count)
        fio.execute(ground.fio, job, ground.folder / f"fill-{size}", fio.FILL_SECONDS, ground.environment)


def undisturbed(measure_once: Callable[[], Measurement], patience: int) -> Measurement:
    """The first measurement that others did not disturb, whatever it gave; the last one if the patience ends."""
    made = measure_once()
    for _ in range(patience):
        if (share := busy_share([made])) <= BUSY_SHARE_MAX:
            break
        say(f"  others used {share:.0%} of the cores: again")
        made = measure_once()
    return made


def measure_peer(kind, ground, jobs, run, raw, patience=0):
    """{operation: record} of one start of one server."""
    out = {}
    with kind(ground) as peer:
        prepare(peer, ground, jobs)
        for load, concurrency, count in jobs:
            say(f"run {run}: {kind.name}, {load.title}")
            files = raw / f"{kind.name}-{load.operation}-run{run}"
            job = peer.job(load, concurrency, ground.seconds, count)
            made = undisturbed(functools.partial(fio.measure, ground, job, files, load.durable, peer.pids()), patience)
            out[load.operation] = dataclasses.asdict(made)
        if isinstance(peer, objects.ObjectPeer) and peer.speaks_s3 and warp.installed():
            for load, concurrency in warp.JOBS:
                say(f"run {run}: {kind.name}, {load.title}")
                out[load.operation] = dataclasses.asdict(warp.measure(ground, peer, load, concurrency))
    return out


def measure(half, options, ground, raw):
    """[{name, durability, missing, runs}] of all peers of a half; their runs alternate."""
    kinds, jobs = HALVES[half]
    wanted = options.only.split(",") if options.only else [kind.name for kind in kinds]
    peers = [{"name": kind.name, "durability": kind.durability, "missing": kind.missing(), "runs": []}
             for kind in kinds if kind.name in wanted]
    by_name = {kind.name: kind for kind in kinds}
    for run in range(1, options.runs + 1):
        for peer in peers:
            if peer["missing"]:
                continue
            try:
                peer["runs"].append(measure_peer(by_name[peer["name"]], ground, jobs, run, raw, options.patience))
            except (BenchError, OSError, subprocess.SubprocessError) as error:
                peer["missing"] = "failed: " + str(error).partition("\n")[0]  # it goes into a table
                say(f"{peer['name']} failed: {error}")
    return peers


def ratio(peer, first, operation):
    """The median over the runs of what the server reached, divided by what the first one did in the same run."""
    reached = [[run[operation]["operations_per_second"] for run in one["runs"] if operation in run]
               for one in (peer, first)]
    ratios = summary([own / other for own, other in zip(*reached) if other])
    return f"{ratios['median']:.2f}" if ratios else "-"


def median_time(values):
    known = summary(values)
    return time(known["median"]) if known else "-"


def cells(peer, first, operation):
    runs = [run[operation] for run in peer["runs"] if operation in run]
    if not runs:
        return [peer["missing"] or "-", "-", "-", "-", "-"]
    return [rate(summary([run["operations_per_second"] for run in runs])["median"]), ratio(peer, first, operation),
            median_time([run["latency_us"].get("50") for run in runs]),
            median_time([run["latency_us"].get("99") for run in runs]),
            median_time([run["server_cpu_us"] for run in runs])]


def markdown(report):
    lines = ["# Objects and volumes beside their peers", "",
             f"{report['settings']['runs']} runs of {report['settings']['seconds']:g} s each, in turn; medians. "
             "Clients and servers share the cores. Ratios are to the first server of the table, in the same run. "
             "Durability differs: it is stated, and a response that promises less is cheaper.", ""]
    for half, peers in report["halves"].items():
        jobs = [(load, concurrency) for load, concurrency, _ in HALVES[half][1]]
        if half == "object":
            jobs += [job for job in warp.JOBS if any(job[0].operation in run for one in peers for run in one["runs"])]
        for load, concurrency in jobs:
            lines += [f"## {load.title}, {concurrency} at once", "",
                      "| server | operations/s | ratio | p50 | p99 | server CPU | durability |",
                      "|---|---:|---:|---:|---:|---:|---|"]
            lines += ["| " + " | ".join([peer["name"], *cells(peer, peers[0], load.operation), peer["durability"]])
                      + " |"
                      for peer in peers] + [""]
    busy = max((run["others_share"] + run["steal_share"] for peers in report["halves"].values()
                for peer in peers for some in peer["runs"] for run in some.values()), default=0)
    if busy > BUSY_SHARE_MAX:
        lines += [f"Others used up to {busy:.0%} of the cores: not to be trusted.", ""]
    return "\n".join(lines)


def main(arguments):
    options = parse(arguments)
    catch_interrupts()
    raw = options.out / "raw"
    raw.mkdir(parents=True, exist_ok=True)
    report = {"schema": SCHEMA, "settings": vars(options), "halves": {}}
    folder, status = make_scratch(options.out.absolute()), 0
    try:
        ground = Ground(folder, fio.find(options.fio), options.seconds)
        report["machine"] = machine.describe(folder, {"fio": [ground.fio, "--version"], **version_commands(options)})
        for half in HALVES if options.half == "both" else (options.half,):
            report["halves"][half] = measure(half, options, ground, raw)
    except KeyboardInterrupt:
        status = 130  # a half that was finished is still reported
    except BenchError as error:
        print(f"bench: {error}", file=sys.stderr)
        return 1
    finally:
        shutil.rmtree(folder, ignore_errors=True)
    (options.out / "report.json").write_text(json.dumps(report, indent=1, default=str) + "\n")
    (options.out / "report.md").write_text(markdown(report))
    print(markdown(report))
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
