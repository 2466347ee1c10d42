"""The seven rows of the table, in its order."""

from bench.compare import jobs
from bench.compare.rows import (database, filesystem, logs, random_io, sharing, uploads, user_job, website)

_MODULES = {"uploads": uploads, "database": database, "website": website, "logs": logs, "random-io": random_io,
            "sharing": sharing, "filesystem": filesystem}


def made_of(name, text):
    """A row, from the text of its file in bench/jobs."""
    job = jobs.JobFile(name, text)
    row = _MODULES[name].row(job)
    job.refuse_unused()
    return row


TEXTS = {name: jobs.shipped(name) for name in _MODULES}
ROWS = tuple(made_of(name, text) for name, text in TEXTS.items())


def chosen(settings):
    """The rows of a run with these settings."""
    if settings.get("job"):
        return user_job.rows(settings["job"], settings.get("job_span_bytes"))
    texts = TEXTS | settings.get("job_files", {})  # earlier versions kept none
    return [made_of(name, texts[name]) for name in _MODULES if name in settings["rows"] or not settings["rows"]]
