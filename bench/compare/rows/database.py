"""Database data files: small overwrites inside a large file, each durable before the next."""

from bench.compare import baseline, mounts, postgres
from bench.compare.at_rate import job_points
from bench.compare.model import KIB, MIB, OBJECT, VOLUME, Fact, Load, Need, Point, Row, Workload
from bench.compare.numbers import size
from bench.compare.targets import block_point, object_point

POSTGRES_CLIENTS = 4
POSTGRES_BYTES = 2048 * MIB
TRANSACTION = Load("transaction", "a transaction of PostgreSQL (pgbench, TPC-B like)", "pgbench", 8 * KIB,
                   durable=True, short="transaction")
TRANSACTIONS = Need("transaction", POSTGRES_CLIENTS, 100, rate_per_second=100)


def _pgbench(side, need):
    """At full speed, or at the rate of a need. Under S3's profile PostgreSQL would need many minutes to start."""
    def cluster(stage):
        if side == VOLUME:
            folder = mounts.volume(stage, "postgres", POSTGRES_BYTES, "ext4")
        else:
            folder = mounts.bucket(stage, "postgres", postgres.owner())
        return postgres.Cluster(stage, folder, side)

    def measure(stage, files, _brief=False):
        made = stage.once(f"postgres-{side}", lambda: cluster(stage))
        return made.measure(side, POSTGRES_CLIENTS, files, need)
    note = "on ext4 on the attached volume" if side == VOLUME else "on the bucket, mounted by s3fs"
    return Point(TRANSACTION, side, POSTGRES_CLIENTS, measure, note, 2 if side == OBJECT else 25, bool(need),
                 in_cloud=False)


def row(job):
    overwrite = job.operation("overwrite", "a durable overwrite of one {size} page", "page overwrite")
    part = overwrite.part(20, rate_per_second=200)
    page, file = overwrite.volume.bytes, overwrite.objects.bytes

    def points(stage):
        out = []
        for level in stage.levels(overwrite.at_once):
            if level <= overwrite.at_once:  # more would only queue up: each moves the whole file
                out.append(object_point(overwrite.objects, level, overwrite.count,
                                        f"one page changed is one PUT of the whole file of {size(file)}"))
            out.append(block_point(overwrite.volume, VOLUME, level))
            if level == overwrite.at_once:
                out.append(baseline.point(overwrite.volume, level))
        out += job_points([part])
        if not stage.quick:
            out += [_pgbench(side, need) for need in (None, TRANSACTIONS) for side in (VOLUME, OBJECT)]
        return out

    def facts(_stage):
        return [Fact("bytes sent for one changed page",
                     f"object {size(file)}, volume {size(page)}: {file // page:,} times as many")]
    return Row(
        name="database",
        need="database data files",
        title="Database files",
        conventional=VOLUME,
        conventional_words="block",
        reason="To change one page, a whole object is rewritten.",
        question="A database changes one page of a large file and must know that it is safe before it "
                 "responds. What does a page cost?",
        what=(
            f"Volume: {size(page)} overwritten at a random place, then a flush, as PostgreSQL does for its log "
            "and at checkpoints.",
            f"Objects: there is no overwriting inside an object, so the file of {size(file)} that holds the page is "
            "PUT anew. PostgreSQL's own files are up to 1 GiB: this flatters the objects.",
            "Full form: PostgreSQL itself, its data folder on ext4 on the attached volume, and on the bucket mounted "
            "by s3fs, driven by pgbench; that it fails there, or takes too long to begin, is a result.",
        ),
        held_equal=("writers", "durable when acknowledged", "one page changed an operation"),
        limits=("A database that is written for objects keeps its pages otherwise and batches its commits: "
                "this is about data files as they are.",),
        loads=(overwrite.volume, TRANSACTION),
        needs=(part.need, TRANSACTIONS),
        workload=Workload("100 GB of data files, 20 million reads and 50 million page writes a month (about 20 a "
                          "second)", 100, 20e6, 50e6),
        points=points, facts=facts)
