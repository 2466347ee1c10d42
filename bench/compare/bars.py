"""The small pictures of the first screen: a bar for each side, to scale from zero. They are plain HTML, so they need
no matplotlib and fit any width."""

from bench.compare.evidence import Evidence, Figure
from bench.compare.words import SIDE_NAMES


def _track(figure: Figure, limit: float | None, end: float) -> str:
    def percent(value: float) -> str:
        return f"{min(100.0, 100 * value / end):.1f}%"
    if figure.value is None:
        return ""
    out = f'<i class="fill" style="width:{percent(figure.value)}"></i>' if figure.value else '<i class="unable"></i>'
    if figure.interval:
        low, high = figure.interval
        out += f'<i class="interval" style="left:{percent(low)};width:{percent(min(high, end) - low)}"></i>'
    return out + (f'<i class="limit" style="left:{percent(limit)}"></i>' if limit else "")


def draw(told: Evidence) -> str:
    figures = {side: figure for side, figure in told.figures.items() if figure.words != "-"}
    end = max([told.limit or 0, *(figure.value or 0 for figure in figures.values()),
               *(figure.interval[1] for figure in figures.values() if figure.interval)]) or 1
    rows = "".join(f'<span class="name">{SIDE_NAMES[side]}</span>'
                   + (f'<span class="track {side}">{_track(figure, told.limit, end)}</span><span class="figure">'
                      if figure.value is not None else '<span class="words">') + f"{figure.words}</span>"
                   for side, figure in figures.items())
    return f'<div class="bars">{rows}</div>'
