"""One VM's filesystem: many small files, flushed and renamed into place."""

import errno
import os

from bench.common.processes import BenchError
from bench.compare import fio, mounts, timed
from bench.compare.at_rate import Part, job_points
from bench.compare.model import MIB, OBJECT, VOLUME, Fact, Load, Need, Point, Row, Workload
from bench.compare.numbers import size

VOLUME_BYTES = 512 * MIB
LEVEL_MAX = 16  # one machine's programs, not thousands
UNSUPPORTED = (errno.EOPNOTSUPP, errno.ENOSYS, errno.EPERM)


def _folder(stage, side, filesystem="ext4"):
    if side == OBJECT:
        return stage.once("bucket-mount", lambda: mounts.bucket(stage))
    return stage.once(f"volume-{filesystem}", lambda: mounts.volume(stage, filesystem, VOLUME_BYTES, filesystem))


def _point(load, side, processes, filesystem="ext4"):
    def measure(stage, files):
        arguments = [_folder(stage, side, filesystem), timed.seconds(stage), processes, load.bytes]
        return timed.measure(stage, side, "small_files", arguments, files, load.bytes, writes=True)
    note = "on the bucket, mounted" if side == OBJECT else f"on {filesystem} on the attached volume"
    return Point(load, side, processes, measure, note)


def _by_fio(load, side, processes):
    def measure(stage, files):
        folder = _folder(stage, side) / "w0"
        folder.mkdir(exist_ok=True)
        options = fio.load_options(load, processes, stage.seconds) | load.section | {
            "directory": str(folder).replace(":", "\\:"), "filename_format": "fio.$jobnum.$filenum"}
        made = fio.measure(stage, fio.Job(options), files, pids=stage.pids(side))
        # fio times only the write, and not the open, the flush and the close around it.
        made.latency_us_mean, made.latency_us = processes * 1e6 / made.operations_per_second, {}
        return made
    return Point(load, side, processes, measure)


def _hard_link(stage, side):
    """A list of the Fact that a side refuses one; empty if it makes one, or cannot be asked."""
    try:
        folder = _folder(stage, side) / "w0"
        folder.mkdir(exist_ok=True)
        (folder / "one-name").write_bytes(b"linked")
    except (BenchError, OSError):
        return []  # its points say why
    try:
        os.link(folder / "one-name", folder / "second-name")
    except OSError as error:
        if error.errno in UNSUPPORTED:
            where = "mounted bucket" if side == OBJECT else "volume"
            return [Fact("a hard link", f'is refused by the {where} ("{error.strerror}")', excludes=side)]
    return []


def facts(stage):
    return [*_hard_link(stage, OBJECT), *_hard_link(stage, VOLUME),
            Fact("rename", "a filesystem renames in one step; a mounted bucket copies the object and deletes the "
                           "old one, and programs in between see both or an old state")]


def row(job):
    files = job.operation("files", "{size} written to a small file by fio, without a rename", "")
    processes, file_bytes = files.at_once, files.volume.bytes
    save = Load("save", f"a file of {size(file_bytes)} written, flushed and renamed into place", "small files",
                file_bytes, durable=True, short="file save")
    save_xfs = Load("save-xfs", "the same on xfs", "small files", file_bytes, durable=True)
    saves = Need("save", processes, 50, rate_per_second=50)

    def points(stage):
        out = [_point(save, side, level) for level in stage.levels(processes) if level <= max(LEVEL_MAX, processes)
               for side in (OBJECT, VOLUME)]
        out += [_by_fio(files.objects, OBJECT, processes), _by_fio(files.volume, VOLUME, processes)]
        if not stage.quick:
            out.append(_point(save_xfs, VOLUME, processes, "xfs"))
        return out + job_points([Part(saves, save, 1)], (OBJECT, VOLUME), _folder)
    return Row(
        name="filesystem",
        need="one VM's filesystem",
        title="VM filesystem",
        conventional=VOLUME,
        conventional_words="block",
        reason="Programs expect all that a filesystem does.",
        question="Programs of one machine create, flush, rename and delete small files. Can a bucket be their disk?",
        what=(
            "Volume: ext4, in the full form also xfs, on a volume that is attached and mounted (NBD, FUSE and a "
            "loop device where the kernel has no NBD client).",
            "Objects: the bucket, mounted by s3fs (by rclone where there is no s3fs).",
            "The same program on both: it writes a small file, flushes it, renames it into place, and deletes "
            "the oldest.",
            "On both, a file is given a second name (a hard link), as dpkg, git and mail servers do.",
        ),
        held_equal=("program", "processes", "a flush before each rename"),
        limits=("s3fs and rclone finish a flush when the object has been PUT; what they keep in memory of names "
                "and sizes may differ from what another machine sees.",),
        loads=(save, save_xfs, files.volume),
        needs=(saves,),
        workload=Workload("50 GB; 10 million reads and 10 million files saved a month", 50, 10e6, 10e6,
                          write_operation="save"),
        points=points, facts=facts)
