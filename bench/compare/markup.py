"""Pieces of HTML that all parts of report.html are made of."""

import html
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from bench.compare import answers, charts


def text(value: object) -> str:
    return html.escape(str(value))


def items(values: Iterable[object]) -> str:
    return "<ul>" + "".join(f"<li>{text(value)}</li>" for value in values) + "</ul>"


def _cell(head: str, cell: str) -> str:
    """A cell without a value has a class, because a phone leaves it out."""
    none = ' class="none"' if cell == "-" else ""
    return f'<td{none} data-label="{text(head)}"><span>{cell}</span></td>'


def table(heads: Sequence[str], rows: Iterable[Sequence[str]], style: str = "") -> str:
    """rows: lists of cells, each HTML; heads stand beside the cells on a phone."""
    head = "".join(f'<th scope="col">{text(one)}</th>' for one in heads)
    body = "".join(f"<tr>{''.join(_cell(*pair) for pair in zip(heads, row))}</tr>" for row in rows)
    return (f'<div class="wide"><table class="{style}"><thead><tr>{head}</tr></thead><tbody>{body}</tbody>'
            "</table></div>")


def folded(summary: str, inside: str, name: str = "") -> str:
    """A part that is closed until somebody wants it; summary and inside are HTML. The name is that of the part inside,
    because a browser opens what a link leads into, and not the part that it leads to."""
    anchor = f' id="{text(name)}"' if name else ""
    return f'<details><summary>{summary}</summary><div class="inside"{anchor}>{inside}</div></details>'


def winner(verdict: dict[str, Any]) -> str:
    return f'<b class="answer {verdict["winner"].replace(" ", "-")}">{text(answers.plain(verdict))}</b>'


def job_link(row: dict[str, Any]) -> str:
    """To the copy of a row's fio job beside the report; empty if the run kept none."""
    return f'<a href="{text(row["job_file"])}">{text(row["name"])}.fio</a>' if row["job_file"] else ""


def figure(draw: Callable[[], charts.Chart], caption: str = "") -> str:
    """A chart above its caption, which is HTML. Without matplotlib the caption stands alone."""
    if not charts.available():
        return caption and f"<p>{caption}</p>"
    return f"<figure>{draw().in_page()}{caption and f'<figcaption>{caption}</figcaption>'}</figure>"
