"""The values of fio's options, read as fio reads them. A wrong one raises ValueError, which says what is wanted."""

import ast
import math
import operator
import re
from collections.abc import Callable

NUMBER_MAX, FORMULA_MAX, SIZES_MAX = 1 << 62, 100, 16
_AMOUNT = re.compile(r"(0x[0-9a-f]{1,15}|\d{1,19}(?:\.\d{1,9})?) ?(?:([kmgtp])(i)?)?b?", re.ASCII)
_TIME = re.compile(r"(\d{1,15}(?:\.\d{1,9})?) ?([a-z]*)", re.ASCII)
_MICROSECONDS = {"": 1, "us": 1, "usec": 1, "ms": 1e3, "msec": 1e3, "s": 1e6, "sec": 1e6, "m": 6e7, "h": 3.6e9}
_OPERATORS: dict[type, Callable[[float, float], float]] = {
    ast.Add: operator.add, ast.Sub: operator.sub, ast.Mult: operator.mul, ast.Div: operator.truediv,
    ast.Mod: operator.mod, ast.Pow: math.pow}


def _evaluated(node: ast.AST) -> float:
    if isinstance(node, ast.Constant) and isinstance(node.value, float):
        return node.value
    if isinstance(node, ast.BinOp) and type(node.op) in _OPERATORS:
        return _OPERATORS[type(node.op)](_evaluated(node.left), _evaluated(node.right))
    raise ValueError


def amount(text: str, kb_base: int = 1024) -> int:
    """A count or a size, or arithmetic on them. With fio's default base, k and KB are 1024, and KiB is 1000."""
    def plain(found: re.Match[str]) -> str:
        base = {1024: 1000, 1000: 1024}[kb_base] if found[3] else kb_base
        value = float.fromhex(found[1]) if found[1].startswith("0x") else float(found[1])
        return f" {value * base ** ('kmgtp'.index(found[2]) + 1 if found[2] else 0):f} "
    formula = _AMOUNT.sub(plain, text.lower()).replace("^", "**").strip()
    try:
        if len(text) > FORMULA_MAX or not re.fullmatch(r"[0-9. ()*/%+-]+", formula):
            raise ValueError
        value = int(_evaluated(ast.parse(formula, mode="eval").body))
        if not 0 <= value <= NUMBER_MAX:
            raise ValueError
    except (SyntaxError, ArithmeticError, ValueError):
        raise ValueError("a number such as 16, 4k or 1g") from None
    return value


def percent(text: str) -> float:
    if not re.fullmatch(r"\d{1,3}(\.\d{1,6})?%?", text.strip()) or float(text.strip(" %")) > 100:
        raise ValueError("a percentage from 0 to 100")
    return float(text.strip(" %"))


def microseconds(text: str) -> int:
    if text.startswith("("):
        return amount(text)
    found = _TIME.fullmatch(text.strip().lower())
    if not found or found[2] not in _MICROSECONDS:
        raise ValueError("a time such as 500us or 10ms")
    return int(float(found[1]) * _MICROSECONDS[found[2]])


def directions(text: str) -> tuple[str, str]:
    """(for reads, for writes) of a value such as 4k,64k; an empty one has the default."""
    parts = [part.strip() for part in text.split(",")]
    return parts[0], parts[min(1, len(parts) - 1)]


def bounds(text: str, kb_base: int) -> tuple[int, int]:
    """Of a range such as 4k-64k, or of one size."""
    ends = [amount(end, kb_base) for end in ([text] if "(" in text else re.split("[-:]", text, maxsplit=1))]
    return min(ends), max(ends)


def split(text: str, kb_base: int) -> list[tuple[int, float]]:
    """(size, percentage) of each part of a bssplit. Those without a percentage share what is left."""
    parts = [part.partition("/") for part in text.rstrip(":").split(":")]
    given = [percent(share) for _, _, share in parts if share]
    rest = (100 - sum(given)) / max(1, len(parts) - len(given))
    found = [(amount(size, kb_base), percent(share) if share else rest) for size, _, share in parts]
    if rest < 0 or len(parts) > SIZES_MAX or not any(share for _, share in found):
        raise ValueError(f"up to {SIZES_MAX} sizes whose percentages add up to 100, such as 4k/70:64k/30")
    return [(size, share) for size, share in found if share]
