"""Random I/O: 4 KiB anywhere, one at a time and many at once."""

from bench.compare import baseline, ceilings, timed
from bench.compare.at_rate import job_points
from bench.compare.model import MIB, OBJECT, VOLUME, Load, Point, Row, Workload
from bench.compare.numbers import size
from bench.compare.targets import block_point, object_point

WHOLE = Load("whole", "the object that ranges are read from", "write", 64 * MIB)


def _ranged(load, level):
    def measure(stage, files):
        stage.once("large-object", lambda: stage.put_objects(WHOLE, 1) or True)
        target = stage.presign("GET", f"o{WHOLE.bytes}_0_{WHOLE.bytes}")
        return timed.measure(stage, OBJECT, "ranged_get", [stage.bucket.host, target, WHOLE.bytes, load.bytes,
                             timed.seconds(stage), level], files, load.bytes, writes=False)
    return Point(load, OBJECT, level, measure, "by HTTP clients in Python, whose own time is in it")


def _levels(stage, one):
    out, levels = [], stage.levels(one.at_once)
    for level in levels:
        out += [object_point(one.objects, level, one.count), block_point(one.volume, VOLUME, level)]
        if level == one.at_once or not stage.quick:
            out.append(baseline.point(one.volume, level))
    for level in (level for level in ceilings.LEVELS if level not in levels):
        out += [object_point(one.objects, level, one.count, on_demand=True),
                block_point(one.volume, VOLUME, level, on_demand=True)]
    return out


def row(job):
    read, fill = job.operation("read", "a random read of {size}", "random read"), job.fill()
    write = job.operation("write", "a durable random write of {size}", "random write")
    parts = [read.part(10, rate_per_second=500), write.part(20, rate_per_second=200)]
    block = size(read.volume.bytes)
    ranged = Load("range", f"{block} out of one object of 64 MiB, by ranged GET", "ranged GET", read.volume.bytes)

    def points(stage):
        out = _levels(stage, read) + _levels(stage, write)
        if not stage.quick and not stage.bucket.https:
            out += [_ranged(ranged, level) for level in sorted({1, read.at_once})]
        return out + job_points(parts)
    return Row(
        name="random-io",
        need="random I/O",
        title="Random I/O",
        conventional=VOLUME,
        conventional_words="block",
        reason="Each small block would be an HTTP request.",
        question=f"Something reads and writes {block} here and there, hundreds of times a second. What does each "
                 "cost in time, processor and money?",
        what=(
            f"Volume: reads and writes of {block} at random places over NBD, with {read.at_once} at once; each write "
            "is followed by a flush.",
            "Objects: every block is an object of its own, read by GET and replaced by PUT; "
            "in the full form also ranged GETs inside one object of 64 MiB.",
        ),
        held_equal=("bytes of an operation", "operations at once", "durable when acknowledged"),
        limits=("Reads come from memory on both sides. Data that is larger than memory adds the disk's time to both.",),
        loads=(read.volume, write.volume, ranged),
        needs=tuple(part.need for part in parts),
        workload=Workload("100 GB; 500 reads and 200 writes a second all month", 100, 500 * 2_628_000,
                          200 * 2_628_000),
        points=points, prepare=lambda stage: stage.put_objects(*fill), ceilings=True)
