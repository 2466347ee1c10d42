"""Sharing between services: independent processes read and write one namespace."""

from bench.compare import second_writer
from bench.compare.at_rate import job_points
from bench.compare.model import OBJECT, VOLUME, Fact, Row, Workload
from bench.compare.numbers import size
from bench.compare.targets import block_point, object_point


def facts(stage):
    if not stage.nbd_socket:
        return [Fact("a second writer", "a device of one machine is not reachable from another",
                     excludes=VOLUME)]
    told = second_writer.ask(stage.nbd_socket, stage.volume_name)
    if told is None:
        return [Fact("a second writer", "was let in")]
    return [Fact("a second writer", f'is refused by the volume ("{told}")', excludes=VOLUME)]


def row(job):
    share = job.operation("share", "a read or write of {size} of what all services share", "read or write")
    part, fill = share.part(200, rate_per_second=200, clients=24), job.fill()

    def points(stage):
        return [*(object_point(share.objects, level, share.count) for level in stage.levels(share.at_once)),
                *(block_point(share.volume, VOLUME, level, "processes of one machine; they read from the disk")
                  for level in stage.levels(share.at_once) if level <= share.at_once),
                *job_points([part], [OBJECT])]
    return Row(
        name="sharing",
        need="sharing between services",
        title="Shared data",
        conventional=OBJECT,
        conventional_words="object",
        reason="Several machines write the same data.",
        question="Several services, each on its own machine, read and write the same things. Who lets them?",
        what=(
            f"Objects: 1 to many independent client processes read and write the same {share.count} objects of "
            f"{size(share.objects.bytes)}; {share.objects.reads_of_100()}% of the operations are reads.",
            "Volume: as many processes of one machine do the same work in place; then a second machine asks to write.",
        ),
        held_equal=("bytes of an operation", "share of reads", "durable when acknowledged"),
        limits=("A cluster filesystem or a file server over a volume can be shared; that is another system with "
                "its own costs.",
                "The volume's reads go to the disk here, while the objects' come from memory.",
                "Some versions of fio, such as 3.33, also flush after the reads of a mix, which lowers the volume's "
                "rate."),
        loads=(share.volume,),
        needs=(part.need,),
        workload=Workload("50 GB; 20 million reads and 2 million writes a month from several machines", 50, 20e6,
                          2e6, server=True),
        points=points, prepare=lambda stage: stage.put_objects(*fill), facts=facts)
