"""Independent processes that do one thing again and again and tell every latency: what the programs that
stand for a client have in common."""

import json
import multiprocessing
import os
import pathlib
import signal
import sys
import time
from collections.abc import Callable
from multiprocessing.process import BaseProcess

from bench.common.processes import die_with_parent

# For the workers and all that they share. Python 3.14's default would make them children of a fork server.
FORK = multiprocessing.get_context("fork")


def told(latencies, started, error):
    """What a worker puts into its queue at its end."""
    return {"latency_us": latencies, "seconds": time.monotonic() - started, "error": error,
            "cpu_seconds": time.process_time()}


def start(work: Callable[..., object], *arguments: object) -> BaseProcess:
    """A process of `work` that ends with this one, even if this one is killed. daemon=True covers only an exit."""
    parent = os.getpid()

    def work_while_parent_lives() -> None:
        die_with_parent(parent)
        work(*arguments)
    worker = FORK.Process(target=work_while_parent_lives, daemon=True)
    worker.start()
    return worker


def run(work, arguments, output, **more):
    """A process of `work` for each of the arguments, the queue being the last; OUTPUT gets what they told.
    The exit status: 1 if one of them failed."""
    results = FORK.Queue()
    workers = [start(work, *own, results) for own in arguments]
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # an orderly exit ends the workers too
    answers = [results.get() for _ in workers]
    for worker in workers:
        worker.join()
    pathlib.Path(output).write_text(json.dumps({**more, "processes": answers}))
    errors = [one["error"] for one in answers if one["error"]]
    if errors:
        print(errors[0], file=sys.stderr)
    return 1 if errors else 0
