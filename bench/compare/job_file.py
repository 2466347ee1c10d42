"""The file of `strata compare --job`: a user's own job in TOML, read and checked. See docs/reference/compare.md."""

import dataclasses
import difflib
import pathlib
import re
from collections.abc import Callable, Sequence
from typing import Any

from bench.common.documents import BadDocument, parse_toml
from bench.common.processes import BenchError
from bench.compare import user_input
from bench.compare.model import GIB, KIB, MIB

READ, WRITE, CHANGE = KINDS = ("read", "write", "change")
FILE_BYTES_MAX, NAME_MAX, OPERATIONS_MAX = 64 * KIB, 40, 8
SECTOR_BYTES, SIZE_MAX, FILE_SIZE_MAX = 512, 64 * MIB, 1024 * GIB
RATE_MIN, RATE_MAX = 0.001, 1_000_000
_JOB_KEYS = ("name", "stored_gb", "rate_per_second", "mean_rate_per_second", "latency_ms", "writers", "remote_clients",
             "operation")
_OPERATION_KEYS = ("kind", "size", "file_size", "share", "latency_ms")
_HEADER = re.compile(r"""\s*\[\[\s*["']?operation["']?\s*\]\]""")
_KEY = re.compile(r"""\s*(?:\[\[?\s*)?["']?([^\s"'=.\[\]#]+)""")
_UNQUOTED = re.compile(r"\s*(\w+)\s*=\s*((?:[0-9.]+ ?)?[A-Za-z][\w .]{0,40})(?:#.*)?")


@dataclasses.dataclass(frozen=True)
class Operation:
    kind: str
    bytes: int
    object_bytes: int  # what objects move for it: of a change, the whole file
    share: float  # of the job's operations; all add up to 1
    latency_ms: float


@dataclasses.dataclass(frozen=True)
class Job:
    name: str
    stored_gb: float
    rate_per_second: float
    mean_rate_per_second: float
    writers: int
    remote_clients: bool
    operations: tuple[Operation, ...]


def _key_lines(text: str) -> list[dict[str, int]]:
    """For the job and then for each [[operation]], the line of each key; "" has that of the header. The TOML parser
    keeps no positions."""
    tables: list[dict[str, int]] = [{}]
    for number, line in enumerate(text.split("\n"), 1):
        if _HEADER.match(line):
            tables[0].setdefault("operation", number)
            tables.append({"": number})
        elif found := _KEY.match(line):
            tables[0 if "[" in found[0] else -1].setdefault(found[1], number)
    return tables


class _Table:
    """A table of the file. lines: as _key_lines() gives them. name: empty of the job itself."""

    def __init__(self, values: dict[str, Any], keys: Sequence[str], lines: dict[str, int], name: str = "") -> None:
        self.values, self.lines, self.name = values, lines, name
        for key in values:
            if key not in keys:
                near = difflib.get_close_matches(key[:NAME_MAX].lower(), keys, 1, 0.5)
                hint = f"did you mean {near[0]}?" if near else f"the keys are {', '.join(keys)}"
                if name and key in _JOB_KEYS:
                    hint = "it belongs above the first [[operation]]"
                elif key in _OPERATION_KEYS:
                    hint = "it belongs below a line [[operation]]"
                raise self.error(key, f"unknown key {key[:NAME_MAX]!r}; {hint}")

    def error(self, key: str, message: str) -> BenchError:
        line = self.lines.get(key) or self.lines.get("")
        return BenchError(": ".join(filter(None, (f"line {line}" if line else "", self.name, message))))

    def wrong(self, key: str, wanted: str) -> BenchError:
        if key not in self.values:
            return self.error(key, f"{key} is missing; it is {wanted}")
        return self.error(key, f"{key} must be {wanted}, not {self.values[key]!r:.60}")

    def number(self, key: str, least: float, most: float, default: float | None = None, whole: bool = False,
               with_unit: Callable[[str], float | None] = lambda _: None, example: str = "") -> Any:
        """with_unit: reads a string that is more than digits, into the unit of the key."""
        value: Any = self.values.get(key, default)
        if isinstance(value, str):
            bare = user_input.number(value)
            value = with_unit(value) if bare is None else bare
        if type(value) not in (int, float) or not least <= value <= most or whole and value % 1:
            raise self.wrong(key, f"a {'whole ' if whole else ''}number from {least:,} to {most:,}{example}")
        return int(value) if whole else value

    def latency_ms(self, default: float | None = None) -> Any:
        return self.number("latency_ms", 0.01, 60_000, default, with_unit=user_input.time_ms,
                           example=', or a time such as "250ms"')

    def size(self, key: str, most: int = SIZE_MAX) -> int:
        value = user_input.size_bytes(str(self.values.get(key)))
        if value is None:
            raise self.wrong(key, 'a size such as 4096, "64K" or "1 MiB"')
        if not SECTOR_BYTES <= value <= most or value % SECTOR_BYTES:
            largest = f"{most // GIB:,} GiB" if most >= GIB else f"{most // MIB} MiB"
            raise self.wrong(key, f"a multiple of {SECTOR_BYTES} bytes, from that to {largest}")
        return int(value)


def _gigabytes(text: str) -> float | None:
    """The clouds' GB, as the server's, has 2^30 bytes."""
    value = user_input.size_bytes(text)
    return None if value is None else value / GIB


def _operation(table: _Table, latency_ms: float | None, only: bool) -> Operation:
    kind = str(table.values.get("kind")).strip().lower()
    if kind not in KINDS:
        raise table.wrong("kind", '"read", "write" or "change"')
    size = table.size("size")
    if kind != CHANGE and "file_size" in table.values:
        raise table.error("file_size", 'file_size is only for kind = "change"')
    whole = table.size("file_size", FILE_SIZE_MAX) if kind == CHANGE else size
    if whole < size:
        raise table.wrong("file_size", "at least as large as size")
    return Operation(kind, size, whole, table.number("share", 0.001, 1_000_000, 1 if only else None),
                     table.latency_ms(latency_ms))


def _operations(job: _Table, lines: list[dict[str, int]]) -> tuple[Operation, ...]:
    listed = job.values.get("operation")
    if not isinstance(listed, list) or not 1 <= len(listed) <= OPERATIONS_MAX or not all(
            isinstance(one, dict) for one in listed):
        raise job.error("operation",
                        f"a job has 1 to {OPERATIONS_MAX} tables that each begin with the line [[operation]]")
    if len(lines) != len(listed):  # inline tables
        lines = [{"": job.lines.get("operation", 0)}] * len(listed)
    tables = [_Table(one, _OPERATION_KEYS, lines[n], f"operation {n + 1}") for n, one in enumerate(listed)]
    limit = None
    if "latency_ms" in job.values or not any("latency_ms" in one for one in listed):
        limit = job.latency_ms()
    found = [_operation(table, limit, len(tables) == 1) for table in tables]
    return tuple(dataclasses.replace(one, share=one.share / sum(each.share for each in found)) for one in found)


def _values(text: str) -> dict[str, Any]:
    try:
        return parse_toml(text)
    except BadDocument as error:
        lines = text.rstrip("\n").split("\n")
        message = str(error).replace("at end of document", f"at line {len(lines)}")
        at = re.search(r"at line (\d+), column", message)
        bare = at and _UNQUOTED.fullmatch(text.split("\n")[int(at[1]) - 1])
        if bare and "overwrite" not in message:
            message += f'; write {bare[1]} = "{bare[2].strip()}"'
        raise BenchError(message) from None


def parse(text: str) -> Job:
    lines = _key_lines(text)
    job = _Table(_values(text), _JOB_KEYS, lines[0])
    operations = _operations(job, lines[1:])
    name = job.values.get("name", "Your job")
    if not isinstance(name, str) or not name.strip() or len(name) > NAME_MAX or not name.isprintable():
        raise job.wrong("name", f"one line of 1 to {NAME_MAX} characters")
    rate = job.number("rate_per_second", RATE_MIN, RATE_MAX)
    writers = job.number("writers", 1, 1_000_000, 1, whole=True)
    remote = user_input.switch(str(job.values.get("remote_clients", writers > 1)))
    if remote is None:
        raise job.wrong("remote_clients", "true or false")
    stored_gb = job.number("stored_gb", 0.001, 1_000_000_000, with_unit=_gigabytes, example=', or a size such as "2T"')
    return Job(name, stored_gb, rate, job.number("mean_rate_per_second", RATE_MIN, rate, rate), writers, remote,
               operations)


def read_text(path: pathlib.Path) -> str:
    with open(path, "rb") as file:
        content = file.read(FILE_BYTES_MAX + 1)
    if len(content) > FILE_BYTES_MAX:
        raise BenchError(f"a job file has at most {FILE_BYTES_MAX // KIB} KiB")
    return user_input.decode(content)
