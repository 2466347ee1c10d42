"""What people write, read as the server reads it: the encodings of a text file, sizes, times and switches.
See "Values" in docs/reference/configuration.md."""

import codecs
import math
import re

from bench.compare.model import KIB, MIB

_NUMBER = r"([0-9]{1,15}(?:\.[0-9]{0,15})?|\.[0-9]{1,15})"
_SIZE = re.compile(rf"\+?{_NUMBER}\s*(?:b|bytes|([kmgt])i?b?)?")
_TIME = re.compile(rf"{_NUMBER}\s*([a-z]+)\s*")
_MILLISECONDS = {name: factor for names, factor in (
    ("ms msec millisecond milliseconds", 1), ("s sec secs second seconds", 1000),
    ("m min mins minute minutes", 60_000), ("h hr hrs hour hours", 3_600_000), ("d day days", 86_400_000),
    ("w week weeks", 7 * 86_400_000)) for name in names.split()}
_SWITCHES = {**dict.fromkeys(("on", "true", "yes", "1", "enabled"), True),
             **dict.fromkeys(("off", "false", "no", "0", "disabled", "none"), False)}
ROUNDED_TO_BYTES = 4 * KIB  # a fraction of a MiB or more


def decode(content: bytes) -> str:
    """With LF as the line end. What is neither UTF-16 nor UTF-8 is taken to be Windows-1252."""
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        text = content.decode("utf-16", "replace")
    elif len(content) % 2 == 0 and content[:2].count(0) == 1:  # UTF-16 without a mark: its first character is ASCII
        text = content.decode("utf-16-le" if content[0] else "utf-16-be", "replace")
    else:
        content = content.removeprefix(codecs.BOM_UTF8)
        try:
            text = content.decode()
        except UnicodeDecodeError:
            text = content.decode("cp1252", "replace")
    return text.replace("\r\n", "\n").replace("\r", "\n")


def number(text: str) -> float | None:
    """Of digits without a unit."""
    return float(text) if re.fullmatch(_NUMBER, text.strip()) else None


def size_bytes(text: str) -> float | None:
    """Units are powers of 1024, however they are spelled."""
    found = _SIZE.fullmatch(text.strip().lower())
    if not found:
        return None
    factor = KIB ** ("kmgt".index(found[2]) + 1) if found[2] else 1
    value = float(found[1]) * factor
    return math.ceil(value / ROUNDED_TO_BYTES) * ROUNDED_TO_BYTES if factor >= MIB else value


def time_ms(text: str) -> float | None:
    """Of numbers that each have a unit, as in 250ms or 1m30s."""
    text = text.strip().lower()
    parts = _TIME.findall(text)
    if not parts or _TIME.sub("", text) or any(unit not in _MILLISECONDS for _, unit in parts):
        return None
    return sum(float(digits) * _MILLISECONDS[unit] for digits, unit in parts)


def switch(text: str) -> bool | None:
    return _SWITCHES.get(text.strip().lower())
