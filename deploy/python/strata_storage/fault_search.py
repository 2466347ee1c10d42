"""The search of `strata fault-test`, with the runs made by the caller instead of by shell commands."""

import json
import socket
import subprocess
import tempfile
from collections.abc import Callable, Mapping
from typing import Any

from strata_storage.control import seconds_of
from strata_storage.program import server_program

FLAGS = ("must_succeed", "keep_going", "all_requests")
LISTS = ("only", "skip")
TIMES = ("time", "timeout", "outage")
OPTIONS = (*FLAGS, *LISTS, *TIMES, "runs")
END_SECONDS = 60

# Their members are in common/gateway/fault_test/search/run.h.
RunRequest = dict[str, Any]
RunResult = dict[str, Any]


class SearchError(RuntimeError):
    """The search could not be made, or would mean nothing."""


def _words(options: Mapping[str, Any]) -> list[str]:
    words = []
    for name, value in options.items():
        option = "--" + name.replace("_", "-")
        if name not in OPTIONS:
            raise SearchError(f"there is no option '{name}'; there are {', '.join(OPTIONS)}")
        if value is None:
            continue
        if name in FLAGS:
            words += [option] if value else []
        elif name in LISTS and isinstance(value, (list, tuple, set)):
            words += [f"{option}={one}" for one in value]
        elif name in TIMES and not isinstance(value, str):
            words.append(f"{option}={round(seconds_of(value) * 1000)}ms")
        else:
            words.append(f"{option}={value}")
    return words


def search(options: Mapping[str, Any], again: str, run: Callable[[RunRequest], RunResult]) -> dict[str, Any]:
    """Calls `run` until the search is done, and returns its JSON report. again: the command that repeats one fault,
    without that fault's name."""
    command = [server_program(), "fault-test", "--json", "--again=" + again, *_words(options)]
    ours, theirs = socket.socketpair()
    with ours, theirs, tempfile.TemporaryFile() as output, tempfile.TemporaryFile() as errors:
        process = subprocess.Popen([*command, f"--runner-fd={theirs.fileno()}"], stdin=subprocess.DEVNULL,
                                   stdout=output, stderr=errors, pass_fds=[theirs.fileno()])
        theirs.close()
        try:
            _serve(ours, run)
            process.wait(END_SECONDS)
        finally:
            process.kill()
            process.wait()
        output.seek(0)
        errors.seek(0)
        report, progress = output.read(), errors.read().decode(errors="replace")
    if not report:
        raise SearchError(progress.partition("strata: ")[2].strip() or f"strata ended with status {process.returncode}")
    return dict(json.loads(report))


def _serve(link: socket.socket, run: Callable[[RunRequest], RunResult]) -> None:
    link.settimeout(None)
    with link.makefile("rb") as requests:
        while True:
            try:
                line = requests.readline()
            except ConnectionError:
                return
            if not line:
                return
            result = json.dumps(run(json.loads(line))).encode()
            try:
                link.sendall(result + b"\n")
            except ConnectionError:  # the time was over during this run
                return
