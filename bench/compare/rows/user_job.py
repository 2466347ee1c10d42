"""The job of --job, written for fio or in TOML: how it is read, which program makes its load, and what it needs.
A run keeps the job as one text, from which the same rows can be made again."""

import dataclasses
import os
import pathlib

from bench.common.processes import BenchError
from bench.compare import job_file
from bench.compare.model import MIB, Row
from bench.compare.own_fio import groups, syntax, translate
from bench.compare.own_fio.plan import SPAN_BYTES_MAX, SPAN_BYTES_MIN, Plan
from bench.compare.own_fio.sides import ObjectSet
from bench.compare.rows import own_job

PACED_RATE_MAX, PACED_FILE_BYTES_MAX = 5000, 64 * MIB  # beyond these, fio takes the place of paced.py
OBJECT_COPIES = 3
INTERVALS_MIN = 3  # between the requests of a paced process, in a run


def plan(text: str, span: int = SPAN_BYTES_MAX) -> Plan | None:
    """None of a job that paced.py runs. span: the bytes that there are of the volume."""
    if text.startswith(syntax.MARK):
        return translate.of_sections(syntax.parse(text), span)
    job = job_file.parse(text)
    largest = max(one.object_bytes for one in job.operations)
    if job.rate_per_second <= PACED_RATE_MAX and largest <= PACED_FILE_BYTES_MAX:
        return None
    return translate.of_toml(job, min(span, max(largest, SPAN_BYTES_MIN)))


def read(path: pathlib.Path) -> str:
    """The text to keep of a job that can be run."""
    try:
        text = job_file.read_text(path)
        if syntax.is_fio(path, text):
            sections = syntax.parse(text, path, os.environ)
            translate.of_sections(sections, SPAN_BYTES_MAX)  # here an error still has its line
            text = syntax.flattened(sections)
        plan(text)
    except OSError as error:
        raise BenchError(f"{error.filename or path}: {error.strerror}") from None
    except BenchError as error:
        raise BenchError(f"{path}: {error}") from None
    return text


def rows(text: str, span: int | None = None) -> list[Row]:
    made = plan(text, span or SPAN_BYTES_MAX)
    if made and text.startswith(syntax.MARK):
        return groups.rows(made)
    row = own_job.row(job_file.parse(text))
    if made:
        row = dataclasses.replace(groups.rows(made)[0], need=row.need, title=row.title, question=row.question,
                                  workload=row.workload, facts=row.facts)
    return [row]


def seconds_min(text: str) -> float:
    """The least --seconds at which the rarest operation can be measured."""
    made = plan(text)
    if not made:
        return own_job.seconds_min(job_file.parse(text))
    return round(max((INTERVALS_MIN / max(1, one.rate_per_second / max(one.processes, one.clients))
                      for group in made.groups for one in group if one.rate_per_second), default=0), 1)


def used_bytes(made: Plan) -> int:
    """Of the volume, in whole MiB."""
    end = max(one.extent.offset + one.extent.increment * (one.processes - 1) + one.extent.size
              for group in made.groups for one in group)
    return -(-end // MIB) * MIB


def disk_bytes(made: Plan) -> int:
    """Of the two volumes and of the objects."""
    sets = {ObjectSet.of(one) for group in made.groups for one in group}
    return 2 * used_bytes(made) + OBJECT_COPIES * sum(one.offsets * sum(one.sizes) for one in sets)
