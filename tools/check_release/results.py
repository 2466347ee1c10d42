"""The last result of each part: its file, and the table."""

import dataclasses
import json
import pathlib
from collections.abc import Iterable

from tools.check_release.parts import Part

PASSED = "passed"


@dataclasses.dataclass(frozen=True)
class Result:
    commit: str
    command: str
    state: str  # PASSED, or what went wrong
    counts: str  # the command's own closing line, if it has one
    seconds: float
    cpu_seconds: float | None = None  # of the processes that it waited for


def duration(seconds: float) -> str:
    return "{} min {} s".format(*divmod(round(seconds), 60))


class Results:
    def __init__(self, file: pathlib.Path) -> None:
        self.file = file
        self.by_name = self._read()

    def _read(self) -> dict[str, Result]:
        stored = json.loads(self.file.read_text()) if self.file.exists() else {}
        return {name: Result(**fields) for name, fields in stored.items()}

    def record(self, part: Part, result: Result) -> None:
        self.by_name = self._read() | {part.name: result}  # another terminal may have run a part meanwhile
        self.file.parent.mkdir(parents=True, exist_ok=True)
        new = self.file.with_name(self.file.name + ".new")
        new.write_text(json.dumps({name: dataclasses.asdict(one) for name, one in self.by_name.items()}, indent=1))
        new.replace(self.file)

    def state(self, part: Part) -> str:
        """PASSED only for a pass that no later change has outdated."""
        result = self.by_name.get(part.name)
        current = result is not None and result.command == part.command and not part.changed_since(result.commit)
        if result is not None and current:
            return result.state
        if missing := part.missing():
            return "cannot run: needs " + ", ".join(missing)
        return "not run" if result is None else f"outdated ({result.state})"

    def table(self, parts: Iterable[Part]) -> str:
        rows = [["part", "commit", "result", "time", "CPU"]]
        for part in parts:
            result = self.by_name.get(part.name)
            if result is None:
                rows.append([part.name, "-", self.state(part), "-", "-"])
                continue
            rows.append([part.name, result.commit[:8], ": ".join(filter(None, (self.state(part), result.counts))),
                         duration(result.seconds), "-" if result.cpu_seconds is None else duration(result.cpu_seconds)])
        widths = [max(map(len, column)) for column in zip(*rows)]
        rows.insert(1, ["-" * width for width in widths])
        return "\n".join("| " + " | ".join(map(str.ljust, row, widths)) + " |" for row in rows)
