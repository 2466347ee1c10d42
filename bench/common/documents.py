"""The one way from JSON and TOML text to values. Length, depth and the number of values are checked before parsing."""

import json
import pathlib
import re
from collections.abc import Iterator
from typing import Any

from bench.common.processes import BenchError

try:
    import tomllib
except ImportError:  # before Python 3.11
    try:
        import tomli as tomllib  # type: ignore
    except ImportError:
        raise SystemExit("strata compare needs Python 3.11, or the package tomli (apt: python3-tomli)") from None

# The largest are the latencies of a run.
JSON_BYTES_MAX, JSON_DEPTH_MAX, JSON_VALUES_MAX = 128 << 20, 64, 8_000_000
TOML_BYTES_MAX, TOML_DEPTH_MAX, TOML_VALUES_MAX = 256 << 10, 32, 20_000
# Strings and comments, each to its end or to that of the text, and the marks between them.
_TOML_TOKENS = re.compile(r'''"""(?:\\.|[^\\])*?(?:"{3,5}|\\?\Z)|"(?:\\.|[^"\\])*"?'''
                          r"|'''.*?(?:'{3,5}|\Z)|'[^']*'?|#[^\n]*|[\n.=,\[\]{}]", re.DOTALL)


class BadDocument(BenchError, ValueError):
    """Bad syntax, or past a limit."""


def _check_json(text: str) -> None:
    if len(text) > JSON_BYTES_MAX:
        raise ValueError(f"it is longer than {JSON_BYTES_MAX >> 20} MiB")
    text = text.replace("\\\\", "").replace('\\"', "")
    # A member has two strings at most.
    bare = re.sub(r'"[^"]*"?', "", text, count=2 * JSON_VALUES_MAX)
    if '"' in bare or sum(map(bare.count, ",[{")) > JSON_VALUES_MAX:
        raise ValueError(f"it has more than {JSON_VALUES_MAX:,} values")
    depth = 0
    for bracket in re.finditer(r"[\[\]{}]", bare):
        depth += 1 if bracket[0] in "[{" else -1
        if depth > JSON_DEPTH_MAX:
            raise ValueError(f"it is nested more than {JSON_DEPTH_MAX} levels")


def parse_json(text: str | bytes) -> Any:
    try:
        text = text if isinstance(text, str) else text.decode()
        _check_json(text)
        return json.loads(text)
    except ValueError as error:
        raise BadDocument(f"not valid JSON: {error}") from None


def read_json(path: pathlib.Path) -> Any:
    with open(path, "rb") as file:
        content = file.read(min(path.stat().st_size, JSON_BYTES_MAX) + 1)
    try:
        return parse_json(content)
    except BadDocument as error:
        raise BadDocument(f"{path}: {error}") from None


def _toml_levels(text: str) -> Iterator[tuple[int, int]]:
    """(position, depth) of each part of a header or key, and of each item of an array."""
    opened: list[tuple[str, int]] = []
    place, depth, header = "key", 0, 0
    for token in _TOML_TOKENS.finditer(text):
        mark, descends = token[0], False
        if mark == "\n" and not opened:
            place, depth = "key", header
        elif mark == "." and place != "value":
            descends = True
        elif place == "header":
            header = depth
        elif mark == "[" and place == "key" and not opened:
            place, depth, descends = "header", 0, True
        elif mark == "=" and place == "key":
            place, descends = "value", True
        elif mark in ("[", "{") or (mark == "," and opened):
            if mark != ",":
                opened.append((mark, depth))
            bracket, depth = opened[-1]
            place, descends = ("key", False) if bracket == "{" else ("value", True)
        elif mark in ("]", "}") and opened:
            opened.pop()
            place = "value"
        if descends:
            depth += 1
            yield token.start(), depth


def _check_toml(text: str) -> None:
    if len(text) > TOML_BYTES_MAX:
        raise ValueError(f"it is longer than {TOML_BYTES_MAX >> 10} KiB")
    for values, (position, depth) in enumerate(_toml_levels(text), 1):
        if depth > TOML_DEPTH_MAX:
            line = text.count("\n", 0, position) + 1
            raise ValueError(f"keys and values are nested more than {TOML_DEPTH_MAX} levels (at line {line})")
        if values > TOML_VALUES_MAX:
            raise ValueError(f"there are more than {TOML_VALUES_MAX:,} keys and values")


def parse_toml(text: str) -> dict[str, Any]:
    try:
        _check_toml(text)
        values: dict[str, Any] = tomllib.loads(text)
    except ValueError as error:
        raise BadDocument(f"not valid TOML: {error}") from None
    return values
