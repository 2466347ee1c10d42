"""Random I/O: 4 KiB anywhere, one at a time and many at once."""

from bench.compare import baseline, ceilings, timed
from bench.compare.at_rate import Part, job_points
from bench.compare.model import KIB, MIB, OBJECT, VOLUME, Load, Need, Point, Row, Workload
from bench.compare.targets import block_point, object_point

SIZE = 4 * KIB
COUNT = 2048
DEPTH = 32
READ = Load("read", "a random read of 4 KiB", "randread", SIZE, short="random read")
WRITE = Load("write", "a durable random write of 4 KiB", "randwrite", SIZE, durable=True, short="random write")
RANGE = Load("range", "4 KiB out of one object of 64 MiB, by ranged GET", "ranged GET", SIZE)
WHOLE = Load("whole", "the object that ranges are read from", "write", 64 * MIB)
READS = Need("read", DEPTH, 10, rate_per_second=500)
WRITES = Need("write", DEPTH, 20, rate_per_second=200)


def prepare(stage):
    stage.put_objects(READ, COUNT)


def _ranged(level):
    def measure(stage, files):
        stage.once("large-object", lambda: stage.put_objects(WHOLE, 1) or True)
        target = stage.presign("GET", f"o{WHOLE.bytes}_0_{WHOLE.bytes}")
        return timed.measure(stage, OBJECT, "ranged_get", [stage.bucket.host, target, WHOLE.bytes, SIZE,
                             timed.seconds(stage), level], files, SIZE, writes=False)
    return Point(RANGE, OBJECT, level, measure, "by HTTP clients in Python, whose own time is in it")


def points(stage):
    out = []
    for load in (READ, WRITE):
        for level in stage.levels(DEPTH):
            out += [object_point(load, level, COUNT), block_point(load, VOLUME, level)]
            if level == DEPTH or not stage.quick:
                out.append(baseline.point(load, level))
        for level in (level for level in ceilings.LEVELS if level not in stage.levels(DEPTH)):
            out += [object_point(load, level, COUNT, on_demand=True), block_point(load, VOLUME, level, on_demand=True)]
    if not stage.quick and not stage.bucket.https:
        out += [_ranged(1), _ranged(DEPTH)]
    return out + job_points([Part(READS, READ, COUNT), Part(WRITES, WRITE, COUNT)])


ROW = Row(
    name="random-io",
    need="random I/O",
    title="Random I/O",
    conventional=VOLUME,
    conventional_words="block",
    question="Something reads and writes 4 KiB here and there, hundreds of times a second. What does each "
             "cost in time, processor and money?",
    what=(
        "Volume: reads and writes of 4 KiB at random places over NBD, with up to 32 at once; each write "
        "is followed by a flush.",
        "Objects: every block is an object of 4 KiB of its own, read by GET and replaced by PUT; "
        "in the full form also ranged GETs inside one object of 64 MiB.",
    ),
    held_equal=("bytes of an operation", "operations at once", "durable when acknowledged"),
    limits=("Reads come from memory on both sides. Data that is larger than memory adds the disk's time to both.",),
    loads=(READ, WRITE, RANGE),
    needs=(READS, WRITES),
    workload=Workload("100 GB; 500 reads and 200 writes a second all month", 100, 500 * 2_628_000,
                      200 * 2_628_000),
    points=points, prepare=prepare, ceilings=True)
