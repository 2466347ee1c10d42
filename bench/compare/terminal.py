"""The tables for a terminal: within 100 columns, and in colour where that is wanted."""

import dataclasses
import itertools
import os
import textwrap
from collections.abc import Sequence
from typing import Any, TextIO

from bench.compare import answers, words
from bench.compare.model import OBJECT, VOLUME
from bench.compare.numbers import Pen
from bench.compare.verdict import TIE

COLUMNS, GAP = 100, "  "
# Select Graphic Rendition, ECMA-48.
BOLD, FAINT, WARNING, NO_CHOICE = "1", "2", "33", "1;31"
ANSWERS = {answers.PLAIN[OBJECT]: "1;34", answers.PLAIN[VOLUME]: "1;35", answers.PLAIN[TIE]: "1;32"}


@dataclasses.dataclass(frozen=True)
class _Layout:
    wrapped: Sequence[tuple[int, int]]  # (column, least width): while a table is too wide, these wrap, in this order
    figures: Sequence[int] = ()  # the columns that are aligned right
    answered: bool = True  # whether the second column is an answer


ADVICE = _Layout(((2, 60), (0, 14)))
RATES = _Layout(((0, 14), (1, 14)), (2, 3, 4), answered=False)
DECIDED = _Layout(((1, 10), (0, 14), (2, 14)), (3, 4))


def _widths(rows: Sequence[Sequence[str]], layout: _Layout) -> list[int]:
    widths = [max(map(len, column)) for column in zip(*rows)]
    for column, least in layout.wrapped:
        over = sum(widths) + len(GAP) * (len(widths) - 1) - COLUMNS
        if over > 0:
            widths[column] = min(widths[column], max(least, widths[column] - over))
    return widths


class _Writer:
    def __init__(self, colour: bool) -> None:
        self.colour = colour
        self.lines: list[str] = []

    def _paint(self, text: str, style: str) -> str:
        return f"\x1b[{style}m{text}\x1b[0m" if self.colour and style and text else text

    def paragraph(self, text: str, style: str = "") -> None:
        self.lines += [self._paint(line, style) for line in textwrap.wrap(text, COLUMNS, break_on_hyphens=False)]

    def items(self, sentences: Sequence[str]) -> None:
        for one in sentences:
            self.lines += textwrap.wrap(f"- {one}", COLUMNS, subsequent_indent=GAP, break_on_hyphens=False)
        self.lines.append("")

    def _row(self, cells: Sequence[str], widths: Sequence[int], styles: Sequence[str], layout: _Layout) -> None:
        for pieces in itertools.zip_longest(*map(textwrap.wrap, cells, widths), fillvalue=""):
            line = []
            for column, (piece, width, style) in enumerate(zip(pieces, widths, styles)):
                padding, painted = " " * (width - len(piece)), self._paint(piece, style)
                line.append(padding + painted if column in layout.figures else painted + padding)
            self.lines.append(GAP.join(line).rstrip())

    def table(self, heads: Sequence[str], rows: Sequence[Sequence[str]], layout: _Layout) -> None:
        widths = _widths([heads, *rows], layout)
        for cells in (heads, ["-" * width for width in widths]):
            self._row(cells, widths, [FAINT] * len(widths), layout)
        for cells in rows:
            answer = ANSWERS.get(cells[1].partition(" (")[0], NO_CHOICE) if layout.answered else ""
            self._row(cells, widths, ["", answer, *[""] * len(widths)], layout)
        self.lines.append("")


def lines(report: dict[str, Any], colour: bool = False) -> list[str]:
    out = _Writer(colour)
    out.paragraph(answers.advice_title(report), BOLD)
    out.table(answers.ADVICE_HEADS, answers.advice(report), ADVICE)
    out.paragraph(words.RATES, BOLD)
    out.table(answers.RATE_HEADS, answers.rate_table(Pen(report), *answers.views(report)), RATES)
    for view in answers.views(report):
        out.paragraph(answers.title(report, view), BOLD)
        out.table(answers.heads(report, view), answers.table(Pen(report), view), DECIDED)
    if sentences := words.translation(report):
        out.paragraph(words.TRANSLATION, BOLD)
        out.items(sentences)
    out.paragraph(words.legend(report), FAINT)
    for warning in answers.warnings(report):
        out.paragraph(warning, WARNING)
    return out.lines


def show(report: dict[str, Any], stream: TextIO) -> None:
    colour = stream.isatty() and not os.environ.get("NO_COLOR") and os.environ.get("TERM") != "dumb"
    encoding = stream.encoding or "utf-8"  # which may lack a letter of a job's name
    print("\n".join(lines(report, colour)).encode(encoding, "replace").decode(encoding), file=stream)
