"""The part of report.html about one row: why it has its answers, and all that was measured for it."""

from bench.compare import answers, charts, tables, words
from bench.compare.markup import figure, folded, items, table, text, winner
from bench.compare.model import CLOUD, MACHINE
from bench.compare.numbers import Pen

COUNTED_MIN = 0.01  # requests per operation: fewer are somebody else's


class Section:
    def __init__(self, pen: Pen, number: int) -> None:
        self.pen, self.at = pen, f"rows/{number}"
        self.row = pen.at(self.at)

    def _counted(self, at: str) -> str:
        """What the server counted, with as many at once as the row's ratios have."""
        contest, out = self.pen.at(at), ""
        for p, point in enumerate(contest["points"]):
            counted = [f"{text(name)} {self.pen.number(f'{at}/points/{p}/requests_per_operation/{name}', 'rate')}"
                       for name, count in point["requests_per_operation"].items() if count >= COUNTED_MIN]
            if counted and contest["need"] and point["concurrency"] == contest["need"]["concurrency"]:
                out += (f'<p class="small">The server counted for each operation '
                        f"({words.SIDE_NAMES[point['side']]}): {', '.join(counted)}.</p>")
        return out

    def _contest(self, at: str) -> str:
        contest = self.pen.at(at)
        points = contest["points"]
        notes = sorted({f"{words.SIDE_NAMES[point['side']]}: {point['note']}" for point in points if point["note"]})
        levels = {point["concurrency"] for point in points if not point["failed"]}
        drawn = figure(lambda: charts.throughput(contest)) if len(levels) > 1 else ""
        drawn += figure(lambda: charts.processor(contest)) if levels else ""
        return folded(f"{words.pace(self.pen.report)}: {text(contest['title'])}",
                      f"{items(notes) if notes else ''}{table(*tables.points(self.pen, at), 'cards')}"
                      f'{self._counted(at)}<div class="charts">{drawn}</div>')

    def _money(self) -> str:
        at = f"{self.at}/costs"
        return folded("Cost of a month", f"<p>{tables.break_even(self.pen, at)}</p>"
                      f'<div class="charts">{table(*tables.money(self.pen, at))}'
                      f"{figure(lambda: charts.money(self.row))}</div>")

    def _view(self, view: str) -> str:
        pen, row = self.pen, self.row
        verdict = row[answers.FIELDS[view]]
        out = f"<h4>{text(answers.title(pen.report, view))}: {winner(verdict)}</h4>"
        out += f"<p>{text(verdict['why'])}</p>{items(verdict['steps'])}"
        for n in range(len(row["latency"][view])):
            at = f"{self.at}/latency/{view}/{n}"
            out += f'<p class="caption">{tables.need(pen, at)}</p>{table(*tables.latency(pen, at), "cards")}'
        drawn = "".join(figure(lambda: charts.latency(need)) for need in row["latency"][view])
        out += f'<div class="charts">{drawn}</div>'
        if row["ceilings"][view]:
            out += (f'<p class="caption">{text(words.CEILINGS)}</p>'
                    + table(*tables.ceilings(pen, f"{self.at}/ceilings/{view}"), "cards"))
        for n, ratio in enumerate(row["ratios"] if view == MACHINE and "sections" not in verdict else ()):
            out += (f'<p class="caption">{tables.beside_raw(pen, ratio)}</p>'
                    + table(*tables.ratios(pen, f"{self.at}/ratios/{n}"), "cards"))
        field = "cloud_contests" if view == CLOUD else "contests"
        return out + "".join(self._contest(f"{self.at}/{field}/{n}") for n in range(len(row[field])))

    def _method(self) -> str:
        row = self.row
        seen = [f"{fact['name']}: {fact['words']}" for fact in row["facts"]]
        return folded("What was run, and what it cannot show",
                      items([*row["what"], f"Held equal: {', '.join(row['held_equal'])}."])
                      + (f"<h5>What was seen</h5>{items(seen)}" if seen else "")
                      + f"<h5>What this cannot show</h5>{items(row['limits'])}")

    def _job(self) -> str:
        name, copy = self.row["name"], self.row["job_file"]
        if not copy:
            return ""
        return folded("The fio job", f'<pre class="wide">{text(self.pen.at(f"settings/job_files/{name}"))}</pre>'
                      f'<p class="small">A copy is beside this page: {text(copy)}.</p>', f"{name}.fio")

    def render(self) -> str:
        row, views = self.row, answers.views(self.pen.report)
        told = ", ".join(f"{'here' if view == MACHINE else 'cloud'}: {winner(row[answers.FIELDS[view]])}"
                         for view in views)
        return folded(f'<h3>{text(row["title"])}</h3> <span class="small">{told}</span>',
                      f"<p>{text(row['question'])}</p>{self._job()}{self._method()}"
                      f"{''.join(map(self._view, views))}{self._money()}", row["name"])
