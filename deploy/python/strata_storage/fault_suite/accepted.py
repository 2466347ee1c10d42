"""The file of accepted findings: one sorted line for each, below the comments that its team has given it."""

import os
import pathlib
from collections.abc import Iterable, Mapping

import pytest

from strata_storage.fault_suite.findings import Cause, Finding

HEADER = ("# Accepted findings of `pytest --strata-fault-test`: fault, operation, function, and a test that shows it.",
          "# `pytest --strata-fault-accept` updates this file, and keeps the comments above each line.")


class Accepted:
    def __init__(self, path: pathlib.Path) -> None:
        self.path = path
        self.tests: dict[Cause, str] = {}
        self._comments: dict[Cause, list[str]] = {}
        self._last_comments: list[str] = []
        try:
            text = path.read_text("utf-8-sig") if path.exists() else ""
        except (OSError, ValueError) as error:
            raise pytest.UsageError(f"cannot read {path}: {error}") from error
        for number, line in enumerate(map(str.strip, text.splitlines()), 1):
            if line and line not in HEADER:
                self._read(line, number)

    def _read(self, line: str, number: int) -> None:
        if line.startswith("#"):
            self._last_comments.append(line)
            return
        words = line.split(maxsplit=3)
        if len(words) < 3:
            raise pytest.UsageError(f"{self.path}:{number}: expected a fault, an operation and a function, as in "
                                    "'lost-answer PutObject shop.credit'")
        cause = Cause(*words[:3])
        self.tests[cause] = "".join(words[3:])
        self._comments.setdefault(cause, []).extend(self._last_comments)
        self._last_comments = []

    def write(self, findings: Mapping[Cause, Finding], stale: Iterable[Cause]) -> None:
        """An entry that this run has not tried stays as it is."""
        tests = {**{cause: finding.tests[0] for cause, finding in findings.items()}, **self.tests}
        for cause in stale:
            del tests[cause]
        if tests == self.tests:
            return
        lines = [*HEADER, ""]
        for cause in sorted(tests, key=lambda one: (one.function, one)):
            lines += [*self._comments.get(cause, ()), f"{cause}  {tests[cause]}".rstrip()]
        path = self.path.resolve()
        written = path.with_name(f".{path.name}.{os.getpid()}")
        written.write_text("\n".join([*lines, *self._last_comments, ""]), "utf-8")
        written.replace(path)
