"""`strata crash-test` from Python. It needs no server."""

from __future__ import annotations

import dataclasses
import json
import os
import shlex
import subprocess
import warnings
from collections.abc import Iterator, Sequence
from typing import Any, Union

from strata_storage.program import server_program

Command = Union[str, Sequence[Union[str, "os.PathLike[str]"]]]


@dataclasses.dataclass(frozen=True)
class CrashResult:
    """How many crash states passed, and what the workload wrote: in the first pass on a disk, or else in `posix`."""

    states: int
    writes: int
    flushes: int
    marks: int
    passes: list[dict[str, Any]] = dataclasses.field(default_factory=list, compare=False)
    posix: dict[str, Any] | None = dataclasses.field(default=None, compare=False)
    unseen: list[str] = dataclasses.field(default_factory=list, compare=False)
    assumed: str | None = dataclasses.field(default=None, compare=False)


class CrashFailure(AssertionError):
    """The checker failed in a crash state. The message is the command's report."""

    def __init__(self, report: dict[str, Any]) -> None:
        super().__init__(report["text"])
        failure = report["failure"]
        self.state: str = failure["state"]
        self.last_mark: str | None = failure["last_mark"]
        self.lost_writes: list[dict[str, int]] = failure["lost_writes"]
        self.output: str = failure["output"]
        self.recording: str = failure["recording"]
        self.command: str = failure["command"]
        self.filesystem: str = report["filesystem"]
        # A program of an earlier release reports none of the following.
        self.mount_options: str = failure.get("mount_options", "")
        self.pass_name: str = failure.get("pass", "plain")
        self.cause: str = failure.get("cause", "unknown")
        self.files: list[dict[str, Any]] = failure.get("files", [])
        self.diagnosis: dict[str, Any] | None = report.get("diagnosis")


def _for_shell(command: Command) -> str:
    return command if isinstance(command, str) else shlex.join(os.fspath(word) for word in command)


def _caveats(report: dict[str, Any]) -> Iterator[str]:
    for one in [report.get("posix"), *report.get("passes", [])]:
        if one and one["error"]:
            yield f"the pass {one['name']} was not tried, because {one['error']}"
    if report.get("diagnosis"):
        yield f"POSIX allows a failure that no filesystem has shown: {report['diagnosis']['finding']}"
    if report["filesystem"] == "posix":  # a disk would have seen every write
        yield from report["unseen"]


def crash_test(run: Command, check: Command, *, setup: Command | None = None,
               **options: str | int | os.PathLike[str]) -> CrashResult:
    """Records `run`, and runs `check` in many crash states. A command is a line for sh or a list of arguments.

    Options are those of the command, as in fs="xfs", mount_options="noatime", states=200, passes="plain,syscalls".
    Raises CrashFailure when a state fails, and RuntimeError when the test cannot be done, as when the workload never
    touches the volume. Warns of a pass that was not tried, of writes that no pass saw, and of a failure that
    fail_on="filesystem" lets pass. Only the passes on real filesystems need root."""
    __tracebackhide__ = True
    given = {name: str(value) for name, value in options.items()}
    given.update(run=_for_shell(run), check=_for_shell(check))
    if setup is not None:
        given["setup"] = _for_shell(setup)
    words = [word for name, value in given.items() for word in ("--" + name.replace("_", "-"), value)]
    with subprocess.Popen([server_program(), "crash-test", "--json", *words], stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE, text=True, errors="replace") as process:
        try:
            output, errors = process.communicate()
        except BaseException:
            process.terminate()  # it unmounts before it ends
            process.communicate()
            raise
    if not output:
        raise RuntimeError(errors.strip())
    report = json.loads(output)
    if not report["passed"]:
        raise CrashFailure(report)
    for caveat in _caveats(report):
        warnings.warn(f"crash test: {caveat}", stacklevel=2)
    return CrashResult(report["states"], report["writes"], report["flushes"], report["marks"], report.get("passes", []),
                       report.get("posix"), report.get("unseen", []), report.get("assumed"))
