"""Independent processes that do one thing again and again and tell every latency: what the programs that
stand for a client have in common."""

import json
import multiprocessing
import pathlib
import signal
import sys
import time

from bench.common.processes import die_with_parent


def told(latencies, started, error):
    """What a worker puts into its queue at its end."""
    return {"latency_us": latencies, "seconds": time.monotonic() - started, "error": error,
            "cpu_seconds": time.process_time()}


def _work_while_parent_lives(work, *arguments):
    die_with_parent()  # multiprocessing ends its children only at an orderly exit
    work(*arguments)


def run(work, arguments, output, **more):
    """A process of `work` for each of the arguments, the queue being the last; OUTPUT gets what they told.
    The exit status: 1 if one of them failed."""
    results = multiprocessing.Queue()
    workers = [multiprocessing.Process(target=_work_while_parent_lives, daemon=True, args=(work, *own, results))
               for own in arguments]
    for worker in workers:
        worker.start()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # an orderly exit ends the workers too
    answers = [results.get() for _ in workers]
    for worker in workers:
        worker.join()
    pathlib.Path(output).write_text(json.dumps({**more, "processes": answers}))
    errors = [one["error"] for one in answers if one["error"]]
    if errors:
        print(errors[0], file=sys.stderr)
    return 1 if errors else 0
