"""The file of `strata compare --job`: a user's own job in TOML, read and checked. See docs/reference/compare.md."""

import dataclasses
import difflib
import pathlib
import re
from collections.abc import Sequence
from typing import Any

from bench.common.documents import parse_toml
from bench.common.processes import BenchError
from bench.compare.model import GIB, KIB, MIB

READ, WRITE, CHANGE = KINDS = ("read", "write", "change")
FILE_BYTES_MAX, NAME_MAX, OPERATIONS_MAX = 64 * KIB, 40, 8
SECTOR_BYTES, SIZE_MAX = 512, 64 * MIB
RATE_MIN, RATE_MAX = 0.001, 5000
_UNITS = {"": 1, "B": 1, "KiB": KIB, "MiB": MIB, "GiB": GIB}
_JOB_KEYS = ("name", "stored_gb", "rate_per_second", "mean_rate_per_second", "latency_ms", "writers", "remote_clients",
             "operation")
_OPERATION_KEYS = ("kind", "size", "file_size", "share", "latency_ms")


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


class _Table:
    """A table of the file; `where` begins each message about it."""

    def __init__(self, values: dict[str, Any], keys: Sequence[str], where: str = "") -> None:
        self.values, self.where = values, where
        for key in values:
            if key not in keys:
                near = difflib.get_close_matches(key[:NAME_MAX], keys, 1, 0.5)
                hint = f"did you mean {near[0]}?" if near else f"the keys are {', '.join(keys)}"
                if where and key in _JOB_KEYS:
                    hint = "it belongs above the first [[operation]]"
                raise BenchError(f"{where}unknown key {key[:NAME_MAX]!r}; {hint}")

    def wrong(self, key: str, wanted: str) -> BenchError:
        if key not in self.values:
            return BenchError(f"{self.where}{key} is missing; it is {wanted}")
        return BenchError(f"{self.where}{key} must be {wanted}, not {self.values[key]!r:.60}")

    def number(self, key: str, least: float, most: float, default: float | None = None, whole: bool = False) -> Any:
        value: Any = self.values.get(key, default)
        if type(value) not in ((int,) if whole else (int, float)) or not least <= value <= most:
            raise self.wrong(key, f"a {'whole ' if whole else ''}number from {least:,} to {most:,}")
        return value

    def size(self, key: str) -> int:
        found = re.fullmatch(r"([0-9]{1,10}(?:\.[0-9]{1,6})?) ?(|B|KiB|MiB|GiB)", str(self.values.get(key)))
        if not found:
            raise self.wrong(key, 'a size in B, KiB or MiB, such as "64 KiB"')
        value = float(found[1]) * _UNITS[found[2]]
        if not SECTOR_BYTES <= value <= SIZE_MAX or value % SECTOR_BYTES:
            raise self.wrong(key, f"a multiple of {SECTOR_BYTES} bytes, from that to {SIZE_MAX // MIB} MiB")
        return int(value)


def _operation(table: _Table, latency_ms: float | None, only: bool) -> Operation:
    kind = table.values.get("kind")
    if kind not in KINDS:
        raise table.wrong("kind", '"read", "write" or "change"')
    size = table.size("size")
    if kind != CHANGE and "file_size" in table.values:
        raise BenchError(f'{table.where}file_size is only for kind = "change"')
    whole = table.size("file_size") if kind == CHANGE else size
    if whole < size:
        raise table.wrong("file_size", "at least as large as size")
    return Operation(kind, size, whole, table.number("share", 0.001, 1_000_000, 1 if only else None),
                     table.number("latency_ms", 0.01, 60_000, latency_ms))


def _operations(job: _Table) -> tuple[Operation, ...]:
    listed = job.values.get("operation")
    if not isinstance(listed, list) or not 1 <= len(listed) <= OPERATIONS_MAX or not all(
            isinstance(one, dict) for one in listed):
        raise BenchError(f"a job has 1 to {OPERATIONS_MAX} tables that each begin with the line [[operation]]")
    tables = [_Table(one, _OPERATION_KEYS, f"operation {number}: ") for number, one in enumerate(listed, 1)]
    limit = None
    if "latency_ms" in job.values or not any("latency_ms" in one for one in listed):
        limit = job.number("latency_ms", 0.01, 60_000)
    found = [_operation(table, limit, len(tables) == 1) for table in tables]
    return tuple(dataclasses.replace(one, share=one.share / sum(each.share for each in found)) for one in found)


def parse(text: str) -> Job:
    job = _Table(parse_toml(text), _JOB_KEYS)
    operations = _operations(job)
    name = job.values.get("name", "Your job")
    if not isinstance(name, str) or not name.strip() or len(name) > NAME_MAX or not name.isprintable():
        raise job.wrong("name", f"one line of 1 to {NAME_MAX} characters")
    rate = job.number("rate_per_second", RATE_MIN, RATE_MAX)
    writers = job.number("writers", 1, 1_000_000, 1, whole=True)
    remote = job.values.get("remote_clients", writers > 1)
    if not isinstance(remote, bool):
        raise job.wrong("remote_clients", "true or false")
    return Job(name, job.number("stored_gb", 0.001, 1_000_000_000), rate,
               job.number("mean_rate_per_second", RATE_MIN, rate, rate), writers, remote, operations)


def read(path: pathlib.Path) -> str:
    """The text of a job file that parse() accepts."""
    try:
        with open(path, "rb") as file:
            content = file.read(FILE_BYTES_MAX + 1)
        if len(content) > FILE_BYTES_MAX:
            raise BenchError(f"a job file has at most {FILE_BYTES_MAX // KIB} KiB")
        text = content.decode("utf-8-sig")
        parse(text)
    except OSError as error:
        raise BenchError(f"{path}: {error.strerror}") from None
    except UnicodeDecodeError:
        raise BenchError(f"{path}: not text in UTF-8") from None
    except BenchError as error:
        raise BenchError(f"{path}: {error}") from None
    return text
