"""Numbers as people read them, and where in the report's data each comes from."""

import dataclasses
import html


def at(report, path):
    """The value at a path such as rows/0/verdict/winner."""
    value = report
    for step in path.split("/"):
        value = value[int(step)] if isinstance(value, list) else value[step]
    return value


def rate(value):
    if value >= 1000:
        return f"{value:,.0f}"
    return f"{value:.0f}" if value >= 100 else f"{value:.1f}" if value >= 10 else f"{value:.2f}"


def time(microseconds):
    if microseconds >= 1e6:
        return f"{microseconds / 1e6:.2f} s"
    if microseconds >= 1000:
        milliseconds = microseconds / 1000
        return f"{milliseconds:.0f} ms" if milliseconds >= 100 else f"{milliseconds:.1f} ms"
    return f"{microseconds:.0f} us"


def milliseconds(microseconds):
    """For latencies that stand beside each other: always in one unit."""
    value = microseconds / 1000
    return (f"{value:,.0f}" if value >= 100 else f"{value:.1f}" if value >= 1 else significant(value)) + " ms"


def microseconds(value):
    return f"{value:,.0f} us" if value >= 10 else f"{value:.1f} us"


def limit(value):
    """Milliseconds as a row's author wrote them."""
    return f"{value:g} ms"


def throughput(value):
    return f"{value / 1e6:,.0f} MB/s" if value >= 1e7 else f"{value / 1e6:.1f} MB/s"


def dollars(value):
    return f"${value:,.0f}" if value >= 1000 else f"${value:,.2f}"


def times(value):
    return f"{value:,.0f} x" if value >= 100 else f"{value:.1f} x" if value >= 1 else f"{significant(value)} x"


def ratio(value):
    """Of objects to the volume, with 1 for the smaller."""
    larger = max(value, 1 / value)
    shown = f"{larger:,.0f}" if larger >= 9.95 else f"{larger:.1f}"
    return f"{shown} : 1" if value > 1 else f"1 : {shown}"


def significant(value):
    """Two digits, and never an exponent."""
    return f"{float(f'{value:.2g}'):,.9f}".rstrip("0").rstrip(".")


def count(value):
    return f"{value:,.0f}"


def size(value):
    unit, name = (1 << 20, "MiB") if value >= 1 << 20 else (1 << 10, "KiB") if value >= 1 << 10 else (1, "bytes")
    return f"{value / unit:.4g} {name}"


def about_size(value):
    """Of a size that lies between two that were measured."""
    unit = 1 << 20 if value >= 1 << 20 else 1 << 10
    return size(float(f"{value / unit:.2g}") * unit)


def share(value):
    return f"{value:.0%}"


FORMATS = {"rate": rate, "time": time, "limit": limit, "throughput": throughput,
           "dollars": dollars, "times": times, "share": share, "count": count, "significant": significant,
           "size": size, "about_size": about_size, "ms": milliseconds, "us": microseconds, "ratio": ratio}


@dataclasses.dataclass(frozen=True)
class Pen:
    """Writes a report's numbers and words as plain text or, if `marked`, as HTML."""

    report: dict
    marked: bool = False

    def at(self, path):
        return at(self.report, path)

    def text(self, words):
        return html.escape(str(words)) if self.marked else str(words)

    def number(self, path, form):
        """On the page it names the place in report.json that it is from; a test looks it up."""
        value = self.at(path)
        if value is None:
            return "-"
        shown = self.text(FORMATS[form](value))
        if not self.marked:
            return shown
        return f'<data value="{value!r}" data-from="{html.escape(path)}" data-form="{form}">{shown}</data>'

    def between(self, place, names, form):
        """A number with its range. names: of the three below a place."""
        middle, low, high = (f"{place}/{name}" for name in names)
        ends = f"{self.number(low, form)} to {self.number(high, form)}"
        return self.number(middle, form) + (f" <small>{ends}</small>" if self.marked else f" ({ends})")
