"""One run of a group on one side: all its streams in one fio, and what each of them reached."""

import functools
import math
import os
import pathlib
from collections.abc import Sequence
from typing import Any

from bench.common.processes import BenchError
from bench.compare import fio
from bench.compare.model import OBJECT, VOLUME, Load, Measurement
from bench.compare.own_fio import sides
from bench.compare.own_fio.plan import Stream
from bench.compare.own_fio.sides import ObjectSet, Options

RAMP_MS = 100  # keeps the time to connect out of a latency that has a limit
# fio itself may be the limit if its processes are this busy, or have this share of all cores.
PROCESS_SHARE_MAX, CORES_SHARE_MAX = 0.85, 0.45


def _object_job(stage: Any, rw: str, sections: dict[str, Options], fills: dict[str, Options]) -> fio.Job:
    return fio.Job(stage.bucket.engine() | {"rw": rw}, {"http_s3_key": stage.bucket.secret}, sections=sections,
                   fills=fills)


def _put(stage: Any, objects: ObjectSet) -> None:
    if not stage.ours(OBJECT):
        stage.on_exit(stage.bucket.remove_keys, objects.keys(), stage.presign, stage.say)
    if objects.read:
        for rw in ("write", "read") if stage.ours(OBJECT) else ("write",):  # ours are read into the page cache
            job = _object_job(stage, rw, objects.sweep(stage.bucket.bucket, rw), {})
            fio.execute(stage.fio, job, stage.folder / f"fill-{objects.prefix}", fio.FILL_SECONDS, stage.environment)


def prepare(streams: Sequence[Stream], load: Load, stage: Any) -> None:
    stage.blocks(VOLUME, load)  # filled before a run is watched
    for objects in map(ObjectSet.of, streams):
        stage.once(objects.prefix, functools.partial(_put, stage, objects))


def _timing(stream: Stream, seconds: float) -> Options:
    percentiles = sorted({*fio.PERCENTILES, stream.percentile}, key=float)
    ramp = {"ramp_time": f"{RAMP_MS}ms"} if stream.limit_us and not stream.file_bytes else {}
    return {"new_group": 1, "group_reporting": 1, "time_based": 1, "runtime": f"{int(seconds * 1000)}ms", **ramp,
            "randrepeat": 0, "lat_percentiles": 1, "clat_percentiles": 0, "percentile_list": ":".join(percentiles)}


def job(streams: Sequence[Stream], load: Load, side: str, stage: Any) -> fio.Job:
    def sections(options: list[Options]) -> dict[str, Options]:
        return {f"section{number}": own | {key: value for key, value in _timing(stream, stage.seconds).items()
                                           if key not in own}
                for number, (stream, own) in enumerate(zip(streams, options), 1)}
    if side == OBJECT:
        bucket = stage.bucket.bucket
        fills = {name: options for objects in map(ObjectSet.of, streams) if objects.read
                 for name, options in objects.sweep(bucket, "write").items()}
        return _object_job(stage, load.rw, sections([sides.on_objects(one, bucket) for one in streams]), fills)
    blocks = stage.blocks(side, load)
    engine = blocks.engine()
    flush = "fsync" if engine["ioengine"] == "nbd" else "fdatasync"
    return fio.Job(engine, program=blocks.program, sections=sections([sides.on_volume(one, flush) for one in streams]))


def _of_stream(stream: Stream, side: str, result: dict[str, Any]) -> Measurement:
    on_objects = side == OBJECT
    processes = stream.clients if on_objects else stream.processes
    parts, _ = sides.object_parts(stream) if on_objects else sides.volume_parts(stream)
    out: Measurement = fio.parse_job(result, stream.flush_every == 1 and not on_objects, parts)
    if on_objects:  # parse_job() takes parts to go one after the other
        share = math.ceil(parts / processes) / parts
        out.latency_us = {name: value * share for name, value in out.latency_us.items()}
        out.latency_us_mean = (out.latency_us_mean or 0) * share
    # fio divides by the time of the last process to end, so one slow request would lower the rate of all.
    seconds = max(1, result["job_runtime"]) / 1000 / processes
    out.operations_per_second = (result["read"]["total_ios"] + result["write"]["total_ios"]) / parts / seconds
    if stream.rate_per_second and len(stream.sizes) > 1 and not stream.poisson:  # paced by bytes, so counted by them
        out.operations_per_second = sum(result[name]["io_bytes"] / one.mean_bytes for name, one in (
            ("read", stream.reads), ("write", stream.writes)) if one.percent) / seconds
    out.bytes_per_second = (result["read"]["io_bytes"] + result["write"]["io_bytes"]) / seconds
    busy = (result["usr_cpu"] + result["sys_cpu"]) / 100
    out.extra |= {"process_share": busy, "cores": busy * processes}
    return out


def parse(streams: Sequence[Stream], side: str, text: str) -> Measurement:
    """The sums, with the latency of the slowest stream. extra["sections"] has each stream's own figures."""
    results = fio.checked_jobs(text)
    if len(results) != len(streams):
        raise BenchError(f"fio ran {len(results)} of {len(streams)} sections")
    each = [_of_stream(stream, side, result) for stream, result in zip(streams, results)]
    in_python = fio.document(text).get("program") == fio.NBD_JOB
    crowded = sum(one.extra["cores"] for one in each) > CORES_SHARE_MAX * len(os.sched_getaffinity(0))
    sections = [{"operations": one.operations, "operations_per_second": one.operations_per_second,
                 "bytes_per_second": one.bytes_per_second, "latency_us": one.latency_us[stream.percentile],
                 "median_us": one.latency_us["50"], "in_python": in_python,
                 "client_bound": crowded or one.extra["process_share"] > PROCESS_SHARE_MAX}
                for stream, one in zip(streams, each)]
    slowest, operations = max(each, key=lambda one: one.latency_us["99"]), sum(one.operations for one in each)
    return Measurement(
        operations, sum(one.operations_per_second for one in each), sum(one.bytes_per_second for one in each),
        {name: slowest.latency_us[name] for name in fio.PERCENTILES}, slowest.latency_us_mean,
        sum((one.client_cpu_us or 0) * one.operations for one in each) / operations,
        latency_summed=slowest.latency_summed,
        extra={"written_bytes": sum(one.extra["written_bytes"] for one in each), "sections": sections})


def measure(streams: Sequence[Stream], load: Load, side: str, stage: Any, files: pathlib.Path) -> Measurement:
    out: Measurement = fio.measure(stage, job(streams, load, side, stage), files, pids=stage.pids(side),
                                   read=functools.partial(parse, streams, side))
    if side == OBJECT and any(sides.object_parts(one)[0] > 1 for one in streams):
        out.server_cpu_us, out.requests = None, {}  # a run may hold only a part of an operation
    return out
