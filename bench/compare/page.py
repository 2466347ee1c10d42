"""report.html: one file that opens from disk, without scripts and without a network."""

import pathlib
from typing import Any

from bench.compare import answers, bars, charts, costs, evidence, rates, tables, words
from bench.compare.markup import figure, folded, items, job_link, table, text, winner
from bench.compare.model import BOTH, CLOUD, MACHINE, OBJECT, VOLUME
from bench.compare.numbers import Pen
from bench.compare.section import Section

Report = dict[str, Any]
_TITLE = "Object or block?"
_KEY = ('<p class="key"><span class="object">objects</span> <span class="volume">volume</span> '
        '<span class="raw">raw disk</span> <span class="limit">the job\'s limit</span> '
        '<span class="interval">95% interval</span> <span class="note">max: too few samples for p99</span></p>')


def _advice(report: Report) -> str:
    field = answers.FIELDS[answers.leading(report)]
    rows = [[f"{text(job)} <small>{job_link(row)}</small>", winner(row[field] | {"nearer": None}), text(why)]
            for row, (job, _, why) in zip(report["rows"], answers.advice(report))]
    return f"<h3>{text(answers.advice_title(report))}</h3>{table(answers.ADVICE_HEADS, rows, 'advice')}"


def _summary(pen: Pen) -> str:
    """The answers in words, the rates, and what decided. A phone shows only the last, which fits its screen."""
    rates_table = table(answers.RATE_HEADS, answers.rate_table(pen, *answers.views(pen.report)), "rates")
    return (f'<div class="summary"><div>{_advice(pen.report)}{_warnings(pen.report)}<h3>{words.RATES}</h3>{rates_table}'
            f'</div><div class="decided"><h3>What decided</h3>{_answers(pen)}</div></div>')


def _rate(told: evidence.Evidence) -> str:
    """In one line, where there is no room for a picture."""
    ratio = f" ({told.ratio})" if told.ratio != "-" else ""
    return (f'{told.what}: <span class="object">{told.figures[OBJECT].words}</span> / '
            f'<span class="volume">{told.figures[VOLUME].words}</span>{ratio}')


def _view(pen: Pen, number: int, view: str) -> str:
    row = pen.report["rows"][number]
    answer = winner(row[answers.FIELDS[view]])
    drawn = "".join(f"<p>{'' if n else answer} <small>{told.what}</small></p>{bars.draw(told)}"
                    for n, told in enumerate(evidence.decided(pen, number, view)))
    below = rates.within_limits(pen, number, view)
    if view == CLOUD and row["cloud_ratios"] and not below:  # this machine's rates have a column of their own
        below = [rates.headline(pen, number, view)]
    lines = "".join(f'<p class="ceiling"><small>{_rate(told)}</small></p>' for told in below)
    return f'<td class="{view}">{drawn}{lines}</td>'


def _answer(pen: Pen, number: int) -> str:
    """One row of the table of what decided."""
    row = pen.report["rows"][number]
    usual = answers.usual(pen.report, row)
    other = any(row[field]["winner"] in BOTH and not row[field]["agrees"] for field in answers.FIELDS.values())
    notes = f'<small class="usual{" no" if other else ""}">usual: {usual}</small>' if usual else ""
    if not row["trusted"]:
        notes += '<small class="no">disturbed</small>'
    told = rates.headline(pen, number)
    notes += f'<small class="rate">{_rate(told)}</small>'
    ratio = f' <b class="ratio">{told.ratio}</b>' if told.ratio != "-" else ""
    speed = f'<td class="speed"><p><small>{told.what}</small>{ratio}</p>{bars.draw(told)}</td>'
    cells = "".join(_view(pen, number, view) + speed * (view == MACHINE) for view in answers.views(pen.report))
    return f'<tr><th scope="row"><a href="#{row["name"]}">{text(row["title"])}</a>{notes}</th>{cells}</tr>'


def _answers(pen: Pen) -> str:
    heads = ""
    for view in answers.views(pen.report):
        about = pen.report["views"][view]
        label = ' <span class="label">modelled</span>' if about["modelled"] else ""
        heads += (f'<th scope="col" class="{view}">{text(about["title"])}{label}'
                  f"<small>{text(words.view(pen.report, view))}</small></th>")
        if view == MACHINE:
            heads += (f'<th scope="col" class="speed"><small>{words.pace(pen.report)}, and objects : volume.'
                      "</small></th>")
    rows = "".join(_answer(pen, number) for number in range(len(pen.report["rows"])))
    return (f'<table class="answers"><thead><tr><th scope="col">Job</th>{heads}</tr></thead><tbody>{rows}</tbody>'
            f"</table>{_KEY}")


def _warnings(report: Report) -> str:
    told = answers.warnings(report)
    if not charts.available():
        told.append("The charts are left out: matplotlib is not installed (apt: python3-matplotlib; pip: "
                    "strata-storage[charts]). With it, strata compare --render DIR draws them.")
    return "".join(f'<p class="warning">{text(one)}</p>' for one in told)


def _translation(report: Report) -> str:
    sentences = words.translation(report)
    return f"<h2>{words.TRANSLATION}</h2>{items([*sentences, words.legend(report)])}" if sentences else ""


def _flips(pen: Pen) -> str:
    report, out = pen.report, "<h2>Where it flips</h2>"
    for view in answers.views(report):
        drawn = [figure(lambda: charts.flips([curve]), tables.flip(pen, f"flips/{n}"))
                 for n, curve in enumerate(report["flips"]) if curve["view"] == view]
        if drawn:
            out += f'<h3>{text(answers.title(report, view))}</h3><div class="charts">{"".join(drawn)}</div>'
    told = ("Objects are paid by the request, a volume by its size. Each bar shows which is cheaper for the job's "
            "data and mix at each mean rate. The number is the rate at which both cost the same, and the diamond the "
            "job's own rate.")
    return (f'{out}<h3>The break-even rate, at list prices</h3><div class="beside">'
            f'{figure(lambda: charts.break_even(report["rows"]), told)}</div>')


def _about(report: Report) -> str:
    """What holds for all rows."""
    sources = [[text(entry["name"]), text(entry.get("region", costs.REGION)),
                text(entry["as_of"] + costs.caveat(entry)),
                f'<span class="small">{text(entry["source"])}</span>']
               for entry in report["prices"].values() if "source" in entry]
    rule = "".join(f"<li>{text(one)}</li>" for one in report["rule"])
    return ("<h2>About the measurements</h2>"
            + folded("<h3>How to read it</h3>", items(words.reading(report)))
            + folded("<h3>The rule that decides</h3>", f"<ol>{rule}</ol>", "rule")
            + folded("<h3>Machine and settings</h3>", items(words.conditions(report)))
            + folded("<h3>What this cannot show</h3>", items(words.LIMITS))
            + folded("<h3>Prices</h3>", table(["service", "region", "as of", "source"], sources))
            + '<p class="small">Every number here is in report.json, and each run of it in raw/, beside the load '
              "tool's own output.</p>")


def render(report: Report) -> str:
    pen = Pen(report, marked=True)
    style = pathlib.Path(__file__).with_name("page.css").read_text()
    sections = "".join(Section(pen, number).render() for number in range(len(report["rows"])))
    return ('<!doctype html>\n<html lang="en"><head><meta charset="utf-8">'
            '<meta name="viewport" content="width=device-width, initial-scale=1">'
            f"<title>{_TITLE}</title><style>{style}</style></head><body>"
            f'<header><h1>{_TITLE}</h1><p class="lead">The same job on a bucket and on a volume.</p></header>'
            f"{_summary(pen)}{_translation(report)}{_flips(pen)}<h2>Reasons and measurements</h2>{sections}"
            f"{_about(report)}</body></html>\n")
