"""Where the faster side changes: both at full speed over the size of a request, and over the size of the file in which
4 KiB change."""

import math
import pathlib
from collections.abc import Callable
from typing import Any

from bench.compare import fio
from bench.compare.model import KIB, MIB, OBJECT, VIEWS, VOLUME, Load, Measurement, Point, point_id
from bench.compare.targets import block_point, object_point

NAME = "flips"  # of the folder below raw/
SIZES = tuple(4 * KIB * 4 ** power for power in range(8))
QUICK_SIZES = (4 * KIB, 256 * KIB, 4 * MIB, 64 * MIB)
UNDER_WAY = 4
OBJECTS_MAX, OBJECT_BYTES_MAX = 128, 64 * MIB
CHANGE_BYTES = 4 * KIB
QUICK_SHARE = 0.6  # of the seconds of a measurement: a curve needs less than an answer
RUNS_MAX = 3
# (name, operation, the objects' operation, title). To change a part of an object is to write all of it.
CURVES = (("request-size", "write", "write", "durable writes, by the size of a request"),
          ("request-size", "read", "read", "reads, by the size of a request"),
          ("changed-file", "change", "write", "durable changes of 4 KiB, by the size of the file"))
Cell = dict[str, Any]


def _change(size: int) -> Point:
    load = Load(f"change{size}", f"4 KiB changed in a file of {size // KIB} KiB", "randwrite", CHANGE_BYTES,
                durable=True)

    def measure(stage: Any, files: pathlib.Path) -> Measurement:
        job = stage.blocks(VOLUME, load).job(load, UNDER_WAY, stage.seconds * _share(stage), size)
        job.options["offset_increment"] = size  # each writer has a file of its own
        return fio.measure(stage, job, files, True, stage.pids(VOLUME))
    return Point(load, VOLUME, UNDER_WAY, measure, runs_max=RUNS_MAX)


def _share(stage: Any) -> float:
    return QUICK_SHARE if stage.quick else 1


def _both(stage: Any, load: Load) -> list[Point]:
    count = max(UNDER_WAY, min(OBJECTS_MAX, OBJECT_BYTES_MAX // load.bytes))
    more = {"share": _share(stage), "runs_max": RUNS_MAX}
    made = {"prepare": lambda stage: stage.put_objects(load, count)} if load.reads_of_100() else {}
    return [object_point(load, UNDER_WAY, count, **more, **made), block_point(load, VOLUME, UNDER_WAY, **more)]


def points(stage: Any) -> list[Point]:
    out = []
    for size in QUICK_SIZES if stage.quick else SIZES:
        out += _both(stage, Load(f"write{size}", f"a write of {size // KIB} KiB", "write", size, durable=True))
        if not stage.quick:
            out += _both(stage, Load(f"read{size}", f"a read of {size // KIB} KiB", "randread", size))
        out.append(_change(size))
    return out


def crossing(found: list[Cell]) -> tuple[float | None, str | None]:
    """(the size from which the other side stays the faster, the side that is faster below it). Between two sizes the
    ratio is taken to be a straight line on logarithmic axes."""
    ratios = [(one["bytes"], math.log(one[OBJECT]["operations_per_second"]["median"]
                                      / one[VOLUME]["operations_per_second"]["median"]))
              for one in found if one[OBJECT] and one[VOLUME]]
    if not ratios:
        return None, None
    first = ratios[0][1] > 0
    last = max(number for number, (_, ratio) in enumerate(ratios) if (ratio > 0) == first)
    if last == len(ratios) - 1:
        return None, OBJECT if first else VOLUME
    (small, before), (large, after) = ratios[last:last + 2]
    return small * (large / small) ** (before / (before - after)), OBJECT if first else VOLUME


def _cell(point: Cell | None) -> Cell | None:
    if not point or point["failed"]:
        return None
    return {name: point[name] for name in ("operations_per_second", "bytes_per_second", "latency_us_mean", "disturbed")}


def describe(measured: dict[str, Cell], view_of: Callable[[str, str], str]) -> list[Cell]:
    """The curves as the report has them. measured: by the points' ids. view_of: whose runs stand for a view's side."""
    out = []
    for view in VIEWS:
        for name, operation, of_objects, title in CURVES:
            found: list[Cell] = [
                {"bytes": size, **{side: _cell(measured.get(point_id(f"{what}{size}", side, UNDER_WAY,
                                                                     view_of(view, side))))
                                   for side, what in ((OBJECT, of_objects), (VOLUME, operation))}} for size in SIZES]
            found = [one for one in found if one[OBJECT] or one[VOLUME]]
            size, below = crossing(found)
            if below:
                out.append({"name": name, "view": view, "operation": operation, "title": title, "points": found,
                            "concurrency": UNDER_WAY, "flips_at_bytes": size, "faster_below": below})
    return out
