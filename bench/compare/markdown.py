"""report.md: the same as the page, for a README."""

from collections.abc import Callable, Iterable, Sequence
from typing import Any

from bench.compare import answers, tables, words
from bench.compare.model import CLOUD, MACHINE
from bench.compare.numbers import Pen

Report = dict[str, Any]


def _row(cells: Iterable[str]) -> str:
    return "| " + " | ".join(cell.replace("|", "\\|").replace("\n", " ") for cell in cells) + " |"


def table(heads: Sequence[str], rows: Iterable[Sequence[str]]) -> list[str]:
    return [_row(heads), "|" + "---|" * len(heads), *(_row(row) for row in rows), ""]


def listed(sentences: Iterable[str]) -> list[str]:
    return [*(f"- {one}" for one in sentences), ""]


def advice(report: Report, link: Callable[[Report], str | None]) -> list[str]:
    """The first table, as lines. link: gives the address of a row's fio job, if it has one."""
    return table(answers.ADVICE_HEADS, ([f"[{job}]({link(row)})" if link(row) else job, f"**{use}**", why]
                                        for row, (job, use, why) in zip(report["rows"], answers.advice(report))))


def rates(report: Report, *views: str) -> list[str]:
    return table(answers.RATE_HEADS, answers.rate_table(Pen(report), *views))


def summary(report: Report, view: str) -> list[str]:
    """A view's table of answers, as lines."""
    rows = [[job, answer and f"**{answer}**", *rest] for job, answer, *rest in answers.table(Pen(report), view)]
    return table(answers.heads(report, view), rows)


def flips(report: Report, view: str) -> list[str]:
    return listed(f"**{curve['title'][0].upper()}{curve['title'][1:]}.** {tables.flip(Pen(report), f'flips/{n}')}"
                  for n, curve in enumerate(report["flips"]) if curve["view"] == view)


def rule(report: Report) -> list[str]:
    return [*(f"{number}. {one}" for number, one in enumerate(report["rule"], 1)), ""]


def _view(pen: Pen, at: str, view: str) -> list[str]:
    row = pen.at(at)
    verdict = row[answers.FIELDS[view]]
    lines = [f"### {answers.title(pen.report, view)}: {answers.plain(verdict)}", "", *listed(verdict["steps"])]
    for n in range(len(row["latency"][view])):
        need = f"{at}/latency/{view}/{n}"
        lines += [tables.need(pen, need), "", *table(*tables.latency(pen, need))]
    if row["ceilings"][view]:
        lines += [words.CEILINGS, "", *table(*tables.ceilings(pen, f"{at}/ceilings/{view}"))]
    for n, ratio in enumerate(row["ratios"] if view == MACHINE and "sections" not in verdict else ()):
        lines += [tables.beside_raw(pen, ratio), "", *table(*tables.ratios(pen, f"{at}/ratios/{n}"))]
    field = "cloud_contests" if view == CLOUD else "contests"
    for n, contest in enumerate(row[field]):
        lines += [f"{words.pace(pen.report)}: {contest['title']}.", "",
                  *table(*tables.points(pen, f"{at}/{field}/{n}"))]
    return lines


def _section(pen: Pen, at: str) -> list[str]:
    row = pen.at(at)
    lines = [f"## {row['title']}", "", row["question"], "",
             *[f"The fio job: [{row['name']}.fio]({row['job_file']}).", ""] * bool(row["job_file"]),
             *listed([*row["what"], f"Held equal: {', '.join(row['held_equal'])}.",
                      *(f"{fact['name']}: {fact['words']}" for fact in row["facts"])])]
    for view in answers.views(pen.report):
        lines += _view(pen, at, view)
    return [*lines, "### Cost of a month", "", tables.break_even(pen, f"{at}/costs"), "",
            *table(*tables.money(pen, f"{at}/costs")), "Not shown:", "", *listed(row["limits"])]


def render(report: Report) -> str:
    lines = ["# Object or block?", "", f"## {answers.advice_title(report)}", "",
             *advice(report, lambda row: row["job_file"]), f"## {words.RATES}", "",
             *rates(report, *answers.views(report))]
    for view in answers.views(report):
        lines += [f"## {answers.title(report, view)}", "", words.view(report, view), "", *summary(report, view)]
    lines += listed([*answers.warnings(report), *words.reading(report)])
    if sentences := words.translation(report):
        lines += [f"## {words.TRANSLATION}", "", *listed(sentences)]
    for view in answers.views(report):
        if any(curve["view"] == view for curve in report["flips"]):
            lines += [f"## Where it flips: {answers.title(report, view).lower()}", "", *flips(report, view)]
    for number in range(len(report["rows"])):
        lines += _section(Pen(report), f"rows/{number}")
    lines += ["## How it is decided", "", *rule(report), "## What the numbers belong to", "",
              *listed(words.conditions(report)), "## What this cannot show", "", *listed(words.LIMITS)]
    return "\n".join(lines)
