"""Reads the fio files of bench/jobs, from which the rows are made. bench/jobs/README.md says what they may hold."""

import dataclasses
import pathlib
import re
from typing import Any

from bench.common.processes import BenchError
from bench.compare import numbers
from bench.compare.at_rate import Part
from bench.compare.model import Load, Need

FOLDER = pathlib.Path(__file__).resolve().parents[1] / "jobs"
INCLUDES = ("common.inc", "fill.inc", "objects.inc", "volume.inc")
FOLDER_VARIABLES = {"objects": "BUCKET_FOLDER", "volume": "VOLUME_FOLDER"}
FILE_BYTES_MAX, AT_ONCE_MAX, OBJECTS_MAX = 1 << 16, 256, 1 << 16
_PATTERNS = ("read", "write", "rw", "randread", "randwrite", "randrw")
_ALIASES = {"blocksize": "bs", "readwrite": "rw"}
_NUMBERS = ("bs", "size", "offset_increment", "numjobs", "iodepth", "rwmixread", "fsync", "fdatasync")
_REFUSED = {
    r"ioengine|filename.*|directory|opendir|uri|http.*|name": "the comparison chooses the target",
    r"runtime|timeout|time_based": "use --seconds, or common.inc for a run by hand",
    r"bssplit|bsrange|blocksize_range|ba|blockalign|offset|fileoffset": "give such a job to strata compare --job",
    r"rwmixwrite": "write rwmixread",
}
Options = dict[str, int | str]


@dataclasses.dataclass(frozen=True)
class Operation:
    """A pair of sections."""

    objects: Load
    volume: Load
    at_once: int
    count: int  # of the objects

    def part(self, latency_ms_p99_max: float, **more: Any) -> Part:
        """As a part of the job at its rate. more: further fields of its Need."""
        need = Need(self.volume.operation, self.at_once, latency_ms_p99_max, **more)
        return Part(need, self.volume, self.count, self.objects)


def _option(line: str) -> Options:
    name, equals, value = (part.strip() for part in line.partition("="))
    name = _ALIASES.get(name, name)
    for pattern, remedy in _REFUSED.items():
        if re.fullmatch(pattern, name):
            raise BenchError(f"{name} cannot be set here: {remedy}")
    if not re.fullmatch(r"\w+", name):
        raise BenchError(f"\"{line}\" is no option, and includes none of {', '.join(INCLUDES)}")
    if name == "rw" and value not in _PATTERNS:
        raise BenchError(f"rw must be one of {', '.join(_PATTERNS)}")
    if name not in _NUMBERS:
        return {name: value if equals else 1}
    if not (found := re.fullmatch(r"([0-9]{1,12})([kmg]?)b?", value.lower())):
        raise BenchError(f"{name} must be a number, such as 8, 4k or 16m")
    return {name: int(found[1]) << 10 * ("", "k", "m", "g").index(found[2])}


def _at_once(options: Options) -> int:
    return int(options.get("numjobs", 1)) * int(options.get("iodepth", 1))


class JobFile:
    """The text of a row's file. Each method raises BenchError, with the file's name, for what it cannot take."""

    def __init__(self, row: str, text: str) -> None:
        self.name, self.text = f"{row}.fio", text
        self._sections: dict[str, Options] = {}
        self._used = {"fill-volume"}  # the stage fills the volume once for all rows
        shared: Options = {}
        current = shared
        targets = [*(f"include {name}" for name in INCLUDES),
                   *(f"directory=${{{name}}}" for name in FOLDER_VARIABLES.values())]
        for number, whole in enumerate(text.splitlines(), 1):
            line = re.split("[;#]", whole)[0].strip()
            try:
                if line == "[global]":
                    current = shared
                elif section := re.fullmatch(r"\[(.*)\]", line):
                    if section[1] in self._sections:
                        raise BenchError(f"{line} is there twice")
                    current = self._sections[section[1]] = dict(shared)
                elif line == "include fill.inc":
                    current.update(rw="write", numjobs=1)
                elif line and line not in targets:
                    current.update(_option(line))
            except BenchError as error:
                raise self._error(f"line {number}: {error}") from None

    def _error(self, words: str) -> BenchError:
        return BenchError(f"{FOLDER / self.name}: {words}")

    def _section(self, name: str) -> Options:
        if name not in self._sections:
            raise self._error(f"the section [{name}] is missing")
        self._used.add(name)
        options = self._sections[name]
        if not options.get("rw") or not options.get("bs"):
            raise self._error(f"[{name}] needs rw and bs")
        if not 1 <= _at_once(options) <= AT_ONCE_MAX:
            raise self._error(f"[{name}]: numjobs times iodepth must be from 1 to {AT_ONCE_MAX}")
        if name.endswith("-objects") and options.get("iodepth", 1) != 1:
            raise self._error(f"[{name}]: fio ignores iodepth for objects; use numjobs")
        return options

    def _count(self, name: str) -> int:
        options = self._section(name)
        if "nrfiles" in options:
            return 1  # a folder
        block, step = int(options["bs"]), int(options.get("offset_increment", 0))
        count = (int(options.get("size", 0)) + step * (_at_once(options) - 1)) // block
        if not 1 <= count <= OBJECTS_MAX or step % block:
            raise self._error(f"[{name}]: size and offset_increment must make 1 to {OBJECTS_MAX} whole objects of bs")
        return count

    def operation(self, name: str, title: str, short: str) -> Operation:
        """title: {size} in it stands for the volume's block size."""
        objects, volume = self._section(f"{name}-objects"), self._section(f"{name}-volume")
        if _at_once(objects) != _at_once(volume):
            raise self._error(f"[{name}-objects] has {_at_once(objects)} operations at once and [{name}-volume] has "
                              f"{_at_once(volume)}; make numjobs times iodepth equal")
        flushed = any(volume.get(option) for option in ("fsync", "fdatasync"))

        def load(options: Options) -> Load:
            pattern = str(options["rw"])
            return Load(name, title.format(size=numbers.size(volume["bs"])), pattern, int(options["bs"]),
                        int(options.get("rwmixread", 50)) if pattern.endswith("rw") else None,
                        flushed and not pattern.endswith("read"), short, options)
        return Operation(load(objects), load(volume), _at_once(volume), self._count(f"{name}-objects"))

    def fill(self) -> tuple[Load, int]:
        """The objects that are written first, and their number."""
        return Load("fill", "", "write", int(self._section("fill-objects")["bs"])), self._count("fill-objects")

    def refuse_unused(self) -> None:
        """To be called when the row has taken its sections."""
        for name in sorted(self._sections.keys() - self._used):
            raise self._error(f"this row has no section [{name}]; give a job of your own to strata compare --job")


def shipped(row: str) -> str:
    """The present text of a row's file."""
    path = FOLDER / f"{row}.fio"
    try:
        if path.stat().st_size > FILE_BYTES_MAX:
            raise BenchError(f"{path} is longer than {FILE_BYTES_MAX} bytes")
        return path.read_text(encoding="utf-8", errors="replace")
    except OSError as error:
        raise BenchError(f"{path}: {error.strerror}") from None


def put_beside_report(texts: dict[str, str], out: pathlib.Path) -> None:
    """Writes a run's files, by row, with what they include. They get no folder: the console serves none."""
    if not texts or out.resolve() == FOLDER:
        return
    for row, text in texts.items():
        (out / kept_name(row)).write_text(text, encoding="utf-8")
    for name in INCLUDES:
        if not (out / name).exists():  # it may have been given another address
            (out / name).write_bytes((FOLDER / name).read_bytes())


def kept_name(row: str) -> str:
    """Of the copy beside the report. A user's own database.fio in that folder is not overwritten."""
    return f"report-{row}.fio"
