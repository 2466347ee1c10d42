"""Runs the two sizes of a job in turns, so that both meet the same machine.

A shared machine's speed changes by a third within minutes, and some evict idle pages from the page cache. One size
after the other would measure that, not growth."""

import time
from collections.abc import Generator, Sequence

from bench.scale.trial import Trial

TURN_SECONDS_MIN = 0.25  # so that refilling the processor's caches is a small part of a turn

# A job yields its trial wherever it may be paused: often, and when no program of its own runs.
Turns = Generator[Trial, None, None]


def run(jobs: Sequence[Turns], turn_seconds_min: float = TURN_SECONDS_MIN) -> None:
    """The job that is behind runs until it is ahead. Meanwhile the other's server is stopped."""
    progress = dict.fromkeys(jobs, 0.0)
    paused: dict[Turns, Trial] = {}
    try:
        while progress:
            job = min(progress, key=progress.__getitem__)
            del progress[job]
            if job in paused:
                paused.pop(job).resume()
            earliest_end = time.monotonic() + turn_seconds_min
            for trial in job:
                if progress and trial.progress() > min(progress.values()) and time.monotonic() >= earliest_end:
                    progress[job], paused[job] = trial.progress(), trial
                    trial.pause()
                    break
    finally:
        for trial in paused.values():
            trial.resume()  # a stopped server would not react to SIGTERM
        for job in jobs:
            job.close()
