"""Log archive: lines are appended, sealed once and for all, kept for long, seldom read."""

from bench.compare.at_rate import job_points
from bench.compare.model import OBJECT, Fact, Row, Workload
from bench.compare.numbers import size
from bench.compare.targets import sweep


def facts(_stage):
    return [Fact("a line that was just written",
                 "on the volume it is safe after the next flush; with objects only when its segment is "
                 "sealed, because nothing is appended to an object")]


def row(job):
    seal = job.operation("seal", "{size} of log lines made durable", "log write")
    read_back, fill = job.operation("read-back", "{size} of the archive read back", "log read"), job.fill()
    parts = [seal.part(1000, rate_per_second=20), read_back.part(1000, rate_per_second=20)]

    def points(stage):
        return [*sweep(stage, seal), *sweep(stage, read_back), *job_points(parts)]
    return Row(
        name="logs",
        need="log archive",
        title="Log archive",
        conventional=OBJECT,
        conventional_words="object",
        reason="Much is kept, and little is read.",
        question="Logs pile up, nobody changes them, few read them, and they must not be lost. Where do they lie "
                 "cheapest?",
        what=(
            f"Objects: each shipper PUTs sealed segments of {size(seal.objects.bytes)}; "
            "reading back is a GET of whole segments.",
            "Volume: each shipper appends as much to its file and flushes; reading back is reading the same sizes.",
        ),
        held_equal=("bytes of a segment", "shippers", "durable when acknowledged"),
        limits=("Colder storage classes, which make archives of objects cheaper still, are left out.",),
        loads=(seal.volume, read_back.volume),
        needs=tuple(part.need for part in parts),
        workload=Workload("1,000 GB kept; 100 GB a month come in as segments of 1 MiB, a twentieth is read back",
                          1000, 5e3, 1e5),
        points=points, prepare=lambda stage: stage.put_objects(*fill), facts=facts)
