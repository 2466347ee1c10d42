"""Whether every HTTP request of a run succeeded. fio's http engine takes a 404 for a block of zeros, and counts it as a
read. So the statuses come from elsewhere: from our server's counts, or from what curl logs inside fio."""

import collections
import pathlib
import re
import shutil
from collections.abc import Mapping

from bench.common.processes import BenchError

LOGGED = {"http_verbose": 1}  # the option of fio that makes curl log each head
# The clients share the log, so the mark of another's line may stand before a status line.
_STATUS = re.compile(r"[<>* ]*HTTP/[\d.]+ (\d{3})\b")
_MESSAGE = re.compile(r"(?:fio: |DDIR_|WARNING: ).*")
MESSAGES_MAX = 20


def buffered() -> list[str]:
    """What to put before the command of a fio that logs. Without a buffer, each line takes two system calls."""
    program = shutil.which("stdbuf")
    return [program, "-e64K"] if program else []


def counted(requests: Mapping[str, float]) -> collections.Counter[int]:
    """The number of responses by status, from the counts of metrics.requests()."""
    out: collections.Counter[int] = collections.Counter()
    for name, count in requests.items():
        if (status := name.rpartition(" ")[2]).isdigit():
            out[int(status)] += int(count)
    return out


def take_from_log(log: pathlib.Path) -> collections.Counter[int]:
    """The same from the log of a run with LOGGED. Only fio's own messages stay in it: the heads hold signatures."""
    out: collections.Counter[int] = collections.Counter()
    messages: list[str] = []
    with open(log, errors="replace") as lines:
        for line in lines:
            if status := _STATUS.match(line):
                out[int(status[1])] += 1
            elif len(messages) < MESSAGES_MAX and (message := _MESSAGE.search(line)):
                messages.append(message[0] + "\n")
    log.write_text("".join(messages))
    return out


def check(statuses: Mapping[int, int], reads: int = 0) -> None:
    """Raises BenchError if a response was an error, or if fewer succeeded than fio says it has read."""
    good = sum(count for status, count in statuses.items() if 200 <= status < 300)
    if bad := {status: count for status, count in sorted(statuses.items()) if status >= 400 and count}:
        raise BenchError(f"{sum(bad.values()):,} of {good + sum(bad.values()):,} requests got status "
                         + " or ".join(map(str, bad)))
    if good < reads:
        raise BenchError(f"fio counted {reads:,} reads, but only {good:,} successful responses were seen")
