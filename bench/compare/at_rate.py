"""The points at which latency is judged: all parts of a row's job at once, each at its stated rate."""

import dataclasses
import json
import pathlib
import sys
from collections.abc import Callable, Sequence
from typing import Any

from bench.common.documents import read_json
from bench.common.processes import BenchError, Meter, run_tool
from bench.compare import paced
from bench.compare.model import OBJECT, RAW, SIDES, UNTRIED, Load, Measurement, Need, Point

JOB = Load("job", "the job at its rate", "paced", 0)
SAMPLES = 400  # p99 has an interval from 368 on
# Of a run, in times the seconds of a measurement. What needs more for its samples gets further runs.
BRIEF, LONGEST = 1.5, 4
GRACE_SECONDS = 120


@dataclasses.dataclass(frozen=True)
class Part:
    """A need, the load behind it, and among how many objects it chooses."""

    need: Need
    load: Load
    count: int
    object_load: Load | None = None  # what objects have to move instead


def _stream(stage: Any, part: Part, side: str, folder: Callable[[Any, str], pathlib.Path] | None) -> paced.Stream:
    load = part.object_load if side == OBJECT and part.object_load else part.load
    count = part.count
    if folder:
        target = {"kind": "folder", "path": str(folder(stage, side))}
    elif side == OBJECT:
        target = stage.bucket.target(load, stage.note_objects(load, count))
    else:
        target, count = stage.blocks(side, load).target(), stage.span_bytes // load.bytes
    return {"operation": part.need.operation, "rate_per_second": part.need.rate_per_second,
            "clients": part.need.clients or part.need.concurrency, "bytes": load.bytes, "count": count,
            "read_percent": load.reads_of_100(), "durable": load.durable, "target": target}


def measure(stage: Any, streams: list[paced.Stream], seconds: float, files: pathlib.Path, side: str) -> Measurement:
    job, output = files.with_suffix(".job.json"), files.with_suffix(".latencies.json")
    job.write_text(json.dumps({"seconds": seconds, "streams": streams}, indent=1) + "\n")
    meter = Meter(stage.pids(side)).start()
    run_tool([sys.executable, "-m", "bench.compare.paced", job, output], files.with_suffix(".log"),
             seconds + GRACE_SECONDS, stage.tool_environment() | {paced.SECRET_VARIABLE: stage.bucket.secret})
    meter.stop()
    out = Measurement(seconds=meter.seconds, others_share=meter.others_share, steal_share=meter.steal_share,
                      samples_us={stream["operation"]: [] for stream in streams}, extra={"paced_seconds": seconds})
    clients = read_json(output)["processes"]
    for client in clients:
        out.samples_us[client["operation"]] += client["latency_us"]
    output.unlink()  # the run's record holds the same
    if paced.client_bound(streams, clients, seconds):
        raise BenchError(f"{UNTRIED}the load generator had too little processor time for the rate on the {side} side")
    if not all(out.samples_us.values()):
        raise BenchError("not one operation ended in the time")
    out.operations = sum(map(len, out.samples_us.values()))
    out.operations_per_second = out.operations / seconds
    return out


def too_slow_for_p99(needs: Sequence[Need], seconds: float) -> bool:
    """Whether no need's rate gives enough samples in one run, of a comparison with measurements of these seconds."""
    return all(need.rate_per_second * LONGEST * seconds < SAMPLES for need in needs)


def job_points(parts: Sequence[Part], sides: Sequence[str] = SIDES,
               folder: Callable[[Any, str], pathlib.Path] | None = None) -> list[Point]:
    """One for each side. folder: of a job on files, gives the folder of a side."""
    def point(side: str) -> Point:
        def run(stage: Any, files: pathlib.Path, brief: bool) -> Measurement:
            """brief: the median is all that is asked for."""
            wanted = 0 if brief else SAMPLES / min(part.need.rate_per_second for part in parts)
            seconds = min(max(wanted, BRIEF * stage.seconds), LONGEST * stage.seconds)
            return measure(stage, [_stream(stage, part, side, folder) for part in parts], seconds, files, side)
        return Point(JOB, side, 0, run, paced=True, in_cloud=side != RAW)
    return [point(side) for side in sides]
