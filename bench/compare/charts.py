"""The charts, drawn by matplotlib as SVG in which text stays text. In the page they have its colours (light, dark,
printed); as files, colours that can be read on white and on black."""

import html
import importlib.util
import io
import itertools
import re
from collections.abc import Sequence
from typing import Any

from bench.compare import numbers
from bench.compare.model import KIB, MIB, OBJECT, RAW, SIDES, VOLUME
from bench.compare.words import SIDE_NAMES

Data = dict[str, Any]
INK = "#768390"
COLOURS = {OBJECT: "#2f81f7", VOLUME: "#d9691a", RAW: "#8b949e"}
VARIABLES = {INK: "--soft", **{colour: f"--{side}" for side, colour in COLOURS.items()}}
MARKERS = {OBJECT: "o", VOLUME: "s", RAW: "^"}
DASHES = {OBJECT: "-", VOLUME: "--", RAW: ":"}
FEW_TICKS_SPAN = 100  # an axis that spans less gets 1, 2 and 5 of each power of ten
WIDTH_INCHES, HEIGHT_INCHES = 4.6, 2.9
SIZE_TICKS = (4 * KIB, 64 * KIB, MIB, 16 * MIB)
_serial = itertools.count()


def available() -> bool:
    """Whether there is something to draw with."""
    return importlib.util.find_spec("matplotlib") is not None


def _figure(width: float, height: float) -> Any:
    import matplotlib
    matplotlib.use("svg")
    matplotlib.rcParams.update({
        "svg.fonttype": "none", "svg.hashsalt": "strata", "font.family": "sans-serif", "font.size": 9,
        "text.color": INK, "axes.edgecolor": INK, "axes.linewidth": 0.6, "axes.labelcolor": INK, "xtick.color": INK,
        "ytick.color": INK, "xtick.major.size": 0, "ytick.major.size": 0, "grid.color": INK, "grid.alpha": 0.25,
        "grid.linewidth": 0.5, "axes.grid": True, "axes.axisbelow": True, "axes.spines.top": False,
        "axes.spines.right": False, "axes.spines.left": False, "legend.frameon": False,
        "axes.formatter.use_mathtext": False, "figure.facecolor": "none", "axes.facecolor": "none"})
    from matplotlib.figure import Figure
    return Figure(figsize=(width, height))


def _literal(words: str) -> str:
    """matplotlib reads what stands between two dollar signs as a formula."""
    return words.replace("$", r"\$")


class Chart:
    """One picture of panels side by side. `label` is what a screen reader says."""

    def __init__(self, label: str, panels: int = 1, height: float = HEIGHT_INCHES) -> None:
        self.figure, self.label = _figure(WIDTH_INCHES * panels, height), label
        self.panels, self.height = panels, height

    def panel(self, title: str, x: str, y: str, left: float = 0.16) -> Any:
        """The next axes. Fixed margins: reckoning them from the texts takes longer than all the drawing."""
        first, below, above = len(self.figure.axes), 0.45 / self.height, 0.48 / self.height
        axes = self.figure.add_axes(((first + left) / self.panels, below, (0.96 - left) / self.panels,
                                     1 - below - above))
        self.figure.text((first + 0.01) / self.panels, 1 - 0.17 / self.height, _literal(title), fontweight="bold")
        axes.set_xlabel(x)
        axes.set_ylabel(y)
        return axes

    def svg(self) -> str:
        """As a file of its own."""
        written = io.StringIO()
        self.figure.savefig(written, format="svg", metadata={"Date": None, "Creator": None})
        svg = written.getvalue()
        svg = re.sub(r"<metadata>.*?</metadata>", "", svg[svg.index("<svg"):], flags=re.S)
        svg = re.sub(r"font: ((?:\w+ )*[\d.]+px) [^;\"]*", r"font: \1 system-ui, sans-serif", svg)
        head, rest = re.sub(r"\s*\n\s*", " ", svg).split(">", 1)
        return f'{head} role="img" aria-label="{html.escape(self.label)}">{rest.rstrip()}\n'

    def in_page(self) -> str:
        """With ids made unique, the page's colours, and the size left to the page."""
        svg = re.sub(r'(\bid="|xlink:href="#|url\(#)', rf"\g<1>c{next(_serial)}-", self.svg())
        for colour, variable in VARIABLES.items():
            svg = svg.replace(colour, f"var({variable})")
        head, rest = svg.split(">", 1)
        return re.sub(r'\s(width|height)="[^"]*"', "", head) + ">" + rest


def _logarithmic(axes: Any, *names: str) -> None:
    """After all is drawn. Powers of ten, written out; without the small ticks, which cost more than all the rest."""
    from matplotlib import ticker
    for name in names:
        getattr(axes, f"set_{name}scale")("log")
        axis = getattr(axes, f"{name}axis")
        axis.set_minor_locator(ticker.NullLocator())
        least, most = getattr(axes, f"get_{name}lim")()
        if most < least * FEW_TICKS_SPAN:
            axis.set_major_locator(ticker.LogLocator(subs=(1.0, 2.0, 5.0)))
        axis.set_major_formatter(ticker.FuncFormatter(lambda value, _: numbers.significant(value)))


def _line(axes: Any, side: str, x: Sequence[float], y: Sequence[float], **more: Any) -> None:
    axes.plot(x, y, DASHES[side], color=COLOURS[side], marker=MARKERS[side], markersize=4, linewidth=1.6,
              label=SIDE_NAMES[side], **more)


def _ranges(axes: Any, side: str, x: Sequence[float], ranges: Sequence[Data], **more: Any) -> None:
    """Medians, with the range over the runs."""
    _line(axes, side, x, [one["median"] for one in ranges], **more)
    axes.vlines(x, [one["min"] for one in ranges], [one["max"] for one in ranges], color=COLOURS[side], linewidth=1)


def _mark(axes: Any, x: float, words: str) -> None:
    axes.axvline(x, color=INK, linewidth=1)
    axes.annotate(words, (x, 0.03), xytext=(-3, 0), textcoords="offset points", xycoords=("data", "axes fraction"),
                  rotation=90, fontsize=8, ha="right", va="bottom")


def _legend(axes: Any) -> None:
    """Above the axes, where it covers nothing."""
    axes.legend(ncol=3, loc="lower left", bbox_to_anchor=(0, 1), borderaxespad=0, borderpad=0.2, fontsize=8)


def _by_side(contest: Data) -> dict[str, list[Data]]:
    found = {side: [point for point in contest["points"] if point["side"] == side and not point["failed"]]
             for side in SIDES}
    return {side: points for side, points in found.items() if points}


def throughput(contest: Data) -> Chart:
    chart = Chart(f"Throughput against concurrency: {contest['title']}")
    axes = chart.panel("Operations a second, by operations at once", "at once", "operations/s (log)")
    for side, points in _by_side(contest).items():
        _ranges(axes, side, [one["concurrency"] for one in points], [one["operations_per_second"] for one in points])
    levels = sorted({point["concurrency"] for point in contest["points"] if not point["failed"]})
    _logarithmic(axes, "x", "y")
    axes.set_xticks(levels, [str(level) for level in levels])
    _legend(axes)
    return chart


def latency(need: Data) -> Chart:
    """The percentiles that have enough samples, each with its interval, and the slowest operation."""
    chart = Chart(f"Latency by percentile: {need['title']}")
    axes = chart.panel(f"Latency: {need['short']}", "milliseconds (log)", "", left=0.1)
    names = sorted({name for one in need["sides"].values() for name in one["percentiles"]}, key=float)
    for side, one in need["sides"].items():
        known = one["percentiles"].values()
        y = [names.index(name) for name in one["percentiles"]]
        _line(axes, side, [*(at["us"] / 1000 for at in known), one["slowest_us"] / 1000], [*y, len(names)])
        axes.hlines(y, [at["low_us"] / 1000 for at in known], [at["high_us"] / 1000 for at in known],
                    color=COLOURS[side], linewidth=6, alpha=0.3)
    axes.set_yticks(range(len(names) + 1), [*(f"p{name}" for name in names), "max"])
    _mark(axes, need["limit_ms"], f"limit for p{need['percentile']}")
    _logarithmic(axes, "x")
    _legend(axes)
    return chart


def processor(contest: Data) -> Chart:
    chart = Chart(f"Processor time per operation: {contest['title']}")
    axes = chart.panel("Processor time of one operation", "microseconds", "", left=0.25)
    need = contest["need"]
    names: list[str] = []
    for side, points in _by_side(contest).items():
        point = next((one for one in points if need and one["concurrency"] == need["concurrency"]), points[-1])
        for part, alpha in (("client", 0.5), ("server", 1)):
            if spent := point[f"{part}_cpu_us"]:
                bar = axes.barh(-len(names), spent["median"], color=COLOURS[side], alpha=alpha, height=0.6)
                axes.bar_label(bar, [numbers.time(spent["median"])], padding=3)
                names.append(f"{SIDE_NAMES[side]}, {part}")
    axes.set_yticks(range(0, -len(names), -1), names)
    axes.margins(x=0.2)
    axes.locator_params(axis="x", nbins=5)
    axes.grid(axis="y", visible=False)
    return chart


def money(row: Data) -> Chart:
    costs = row["costs"]
    chart = Chart(f"Cost per month by request rate: {row['need']}")
    axes = chart.panel("List price of a month, by requests a second", "requests/s, mean (log)", "dollars (log)")
    for column, side in ((1, OBJECT), (2, VOLUME)):
        _line(axes, side, [one[0] for one in costs["curve"]], [one[column] for one in costs["curve"]])
    _mark(axes, costs["rate_per_second"], "this job")
    _logarithmic(axes, "x", "y")
    _legend(axes)
    return chart


def _flip(chart: Chart, curve: Data, note: str) -> None:
    change = curve["operation"] == "change"
    field, unit = ("operations_per_second", 1.0) if change else ("bytes_per_second", 1e6)
    title = "Changing 4 KiB in a file" if change else {"write": "Durable writes", "read": "Reads"}[curve["operation"]]
    axes = chart.panel(f"{title}, {curve['concurrency']} at once{note}",
                       f"size of {'the file' if change else 'a request'} (log)",
                       "changes a second (log)" if change else "MB/s (log)")
    for side in (OBJECT, VOLUME):
        points = [point for point in curve["points"] if point[side]]
        x = [point["bytes"] for point in points]
        ranges = [{end: value / unit for end, value in point[side][field].items()} for point in points]
        hollow = [n for n, point in enumerate(points) if point[side]["disturbed"]]
        _ranges(axes, side, x, ranges, markevery=[n for n in range(len(x)) if n not in hollow])
        axes.plot([x[n] for n in hollow], [ranges[n]["median"] for n in hollow], MARKERS[side], color=COLOURS[side],
                  markerfacecolor="none", markersize=6)
    if curve["flips_at_bytes"]:
        _mark(axes, curve["flips_at_bytes"], f"flips at {numbers.about_size(curve['flips_at_bytes'])}")
    _logarithmic(axes, "x", "y")
    ticks = sorted({*SIZE_TICKS, curve["points"][-1]["bytes"]})
    axes.set_xticks(ticks, [numbers.size(one) for one in ticks], fontsize=8)
    _legend(axes)


def flips(curves: Sequence[Data], note: str = "") -> Chart:
    chart = Chart("Objects and a volume: " + "; ".join(curve["title"] for curve in curves), len(curves))
    for curve in curves:
        _flip(chart, curve, note)
    return chart


def break_even(rows: Sequence[Data]) -> Chart:
    """For each row a bar over the request rate, in the colour of the cheaper side."""
    chart = Chart("The request rate at which objects and a volume cost the same, for each job",
                  height=1.25 + 0.27 * len(rows))
    axes = chart.panel("Which is cheaper, by requests a second", "requests/s, mean (log)", "", left=0.23)
    rates = [rate for row in rows for name in ("rate_per_second", "break_even_per_second")
             if (rate := row["costs"][name])]
    least, most = min(rates) / 8, max(rates) * 8
    for y, row in enumerate(rows):
        costs = row["costs"]
        even, below = costs["break_even_per_second"], costs["cheaper_below"]
        above = VOLUME if below == OBJECT else OBJECT
        for side, ends in ((below, (least, even or most)), (above, (even or most, most))):
            axes.fill_between(ends, y - 0.14, y + 0.14, color=COLOURS[side], linewidth=0, alpha=0.55,
                              label=None if y else SIDE_NAMES[side])
        if even:
            axes.text(even, y - 0.24, numbers.significant(even), fontsize=7.5, ha="center")
        cheaper = min(costs["per_month"], key=costs["per_month"].get)
        axes.plot([costs["rate_per_second"]], [y], "D", color=COLOURS[cheaper], markersize=6)
    axes.set_yticks(range(len(rows)), [_literal(row["title"][:15]) for row in rows])
    axes.set(xlim=(least, most), ylim=(len(rows) - 0.5, -0.7))
    _logarithmic(axes, "x")
    axes.grid(axis="y", visible=False)
    axes.legend(ncol=2, loc="lower right", bbox_to_anchor=(1.03, 0.97), borderaxespad=0, handlelength=1,
                columnspacing=1, fontsize=8)
    return chart
