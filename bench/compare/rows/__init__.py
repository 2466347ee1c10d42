"""The seven rows of the table, in its order."""

from bench.compare.rows import (database, filesystem, logs, random_io, sharing, uploads, user_job, website)

ROWS = tuple(module.ROW for module in (uploads, database, website, logs, random_io, sharing, filesystem))


def chosen(settings):
    """The rows of a run with these settings."""
    if settings.get("job"):
        return user_job.rows(settings["job"], settings.get("job_span_bytes"))
    return [row for row in ROWS if row.name in settings["rows"] or not settings["rows"]]
