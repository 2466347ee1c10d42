"""User uploads: many clients write and read whole files of a realistic size by name."""

from bench.compare.at_rate import job_points
from bench.compare.model import OBJECT, Row, Workload
from bench.compare.numbers import size
from bench.compare.targets import sweep


def row(job):
    upload = job.operation("upload", "an upload of {size}", "upload")
    download, fill = job.operation("download", "a download of {size}", "download"), job.fill()
    parts = [upload.part(500, rate_per_second=100, clients=16), download.part(250, rate_per_second=200, clients=24)]

    def points(stage):
        return [*sweep(stage, upload), *sweep(stage, download), *job_points(parts)]
    return Row(
        name="uploads",
        need="user uploads (images, documents)",
        title="Uploads",
        conventional=OBJECT,
        conventional_words="object",
        reason="Files are stored and fetched whole.",
        question="Many clients write and read whole files, each by its name. Is anything lost by giving up "
                 "the disk?",
        what=(
            f"Objects: each client PUTs or GETs whole objects of {size(upload.objects.bytes)} over HTTP, signed, "
            "one after the other.",
            "Volume: each client writes or reads as much at a random place; a write is followed by a flush. "
            "Finding the place by a name is what a filesystem would add, so this flatters the volume.",
        ),
        held_equal=("bytes of an operation", "operations at once", "durable when acknowledged"),
        limits=("The clients are processes of the same machine: the network is loopback.",),
        loads=(upload.volume, download.volume),
        needs=tuple(part.need for part in parts),
        workload=Workload("500 GB of files kept; a million uploads and ten million downloads a month; users "
                          "are elsewhere, so a volume needs a machine in front of it", 500, 10e6, 1e6,
                          server=True),
        points=points, prepare=lambda stage: stage.put_objects(*fill))
