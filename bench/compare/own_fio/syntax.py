"""The syntax of fio's job files: sections, [global], comments, include and variables. fio never sees such a file."""

import dataclasses
import os
import pathlib
import re
from collections.abc import Iterator, Mapping

from bench.common.processes import BenchError
from bench.compare import job_file
from bench.compare.model import MIB
from bench.compare.own_fio import catalog

MARK = "; a fio job, as strata compare read it\n"
LINES_MAX, INCLUDES_MAX, VALUE_MAX = 5000, 32, 1024
_HEADER = re.compile(r"\[(.+?)\]\s*(?:[;#].*)?")
_OPTION = re.compile(r"([A-Za-z][\w-]{0,63})\s*(?:=\s*(.*))?", re.ASCII)
_VARIABLE = re.compile(r"\$\{(\w+)\}|\$(pagesize|mb_memory|ncpus)")


@dataclasses.dataclass(frozen=True)
class Option:
    value: str  # empty of a bare name
    where: str  # such as "line 3"


@dataclasses.dataclass(frozen=True)
class Section:
    name: str
    options: dict[str, Option]  # with those of each [global] above it, in the order in which they were last set


def is_fio(path: pathlib.Path, text: str) -> bool:
    """By its suffix; without a known one, by a [section], which a job in TOML never has."""
    if path.suffix.lower() in (".fio", ".toml"):
        return path.suffix.lower() == ".fio"
    return bool(re.search(r"^[ \t]*\[(?!\[|operation\])", text, re.MULTILINE))


def _expanded(value: str, environment: Mapping[str, str]) -> str:
    page_bytes = os.sysconf("SC_PAGE_SIZE")
    keywords = {"pagesize": page_bytes, "ncpus": os.cpu_count(),
                "mb_memory": os.sysconf("SC_PHYS_PAGES") * page_bytes // MIB}

    def replacement(found: re.Match[str]) -> str:
        if found[2]:
            return str(keywords[found[2]])
        if not re.fullmatch(r"[^\n;#$]+", environment.get(found[1], "")):
            raise BenchError(f"set the environment variable {found[1]} to one value")
        return environment[found[1]].strip()
    return _VARIABLE.sub(replacement, value)


def _lines(text: str, path: pathlib.Path | None, included: list[pathlib.Path]) -> Iterator[tuple[str, str]]:
    """(where, the line without its comment), with included files in place. included: those that were read so far."""
    source = f"{path.name}, " if path and included else ""
    for number, whole in enumerate(text.split("\n"), 1):
        where, line = f"{source}line {number}", whole.strip()
        if not line.startswith("["):
            line = re.split("[;#]", line)[0].strip()
        if path and (found := re.fullmatch(r"include\s+([^\0]+)", line)):
            other = next((one for one in (path.parent / found[1], pathlib.Path(found[1])) if one.is_file()), None)
            if other is None:
                raise BenchError(f"{where}: there is no file {found[1]!r} to include")
            included.append(other)
            if len(included) > INCLUDES_MAX:
                raise BenchError(f"{where}: more than {INCLUDES_MAX} includes; does a file include itself?")
            yield from _lines(job_file.read_text(other), other, included)
        elif line:
            yield where, line


def _option(line: str, environment: Mapping[str, str]) -> tuple[str, str]:
    found = _OPTION.fullmatch(line)
    if not found:
        hint = "; write a command line's options one to a line, without --" if "--" in line else ""
        raise BenchError(f"this is neither a [section] nor an option{hint}")
    name, value = catalog.accepted(found[1]), found[2] or ""
    if name in catalog.READ:
        value = _expanded(value, environment)
    elif name != "filename":  # which says what sections share
        value = ""
    if len(value) > VALUE_MAX:
        raise BenchError(f"the value of {name} has more than {VALUE_MAX} characters")
    return name, value


def parse(text: str, path: pathlib.Path | None = None, environment: Mapping[str, str] | None = None) -> list[Section]:
    """path: of the text; without it nothing is included."""
    shared: dict[str, Option] = {}
    sections: list[Section] = []
    current = None
    for count, (where, line) in enumerate(_lines(text, path, [])):
        try:
            if path and count >= LINES_MAX:
                raise BenchError(f"a job has at most {LINES_MAX:,} lines")
            if header := _HEADER.fullmatch(line):
                current = shared if header[1] == "global" else dict(shared)
                if current is not shared:
                    sections.append(Section(header[1], current))
                continue
            name, value = _option(line, environment or {})
            if current is None:
                raise BenchError(f"{name} belongs below a line such as [global] or [my-job]")
            current.pop(name, None)
            if name != "name" or current is not shared:  # else all sections would have one name
                current[name] = Option(value, where)
        except BenchError as error:
            raise BenchError(f"{where}: {error}") from None
    if not sections:
        raise BenchError("there is no job: add a section other than [global], such as [my-job]")
    return sections


def flattened(sections: list[Section]) -> str:
    """A text that parse() reads as the same sections, without other files and without the environment."""
    lines = []
    for section in sections:
        lines += [f"[{section.name}]",
                  *(f"{name}={one.value}" if one.value else name for name, one in section.options.items())]
    return MARK + "\n".join(lines) + "\n"
