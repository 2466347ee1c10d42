"""The steps at both sizes side by side: the limits that they must keep, and the table."""

import dataclasses

from bench.scale.trial import MIB, START, Step

# Time depends on the disk too, which may be throttled only in the longer run.
TIME_FACTOR = 1.5
# Added to what a step may take. What a start has to replay depends on the moment of the kill.
NOISE_SECONDS, START_NOISE_SECONDS = 0.5, 2.0
# A start is a single short measurement, which cannot be held to the limit of a million requests.
START_FACTOR_MIN = 2
HEAD = ("job", "step", "per", "operations", "time, µs", "ratio", "CPU, µs", "ratio", "peak, MiB", "ratio", "result")


@dataclasses.dataclass
class Row:
    job: str
    tenth: Step
    full: Step
    time_ratio: float
    cpu_ratio: float
    memory_ratio: float
    failures: list[str]


def row_of(job: str, tenth: Step, full: Step, factor: float) -> Row:
    """factor: how many times the CPU time of an operation may grow."""
    more = full.operations / tenth.operations
    factor = max(factor, START_FACTOR_MIN) if full.name == START else factor
    noise = START_NOISE_SECONDS if full.name == START else NOISE_SECONDS
    failed = {"time grows": full.seconds > tenth.seconds * more * factor * TIME_FACTOR + noise,
              "CPU grows": full.cpu_seconds > tenth.cpu_seconds * more * factor + noise,
              "over --memory": any(step.peak_bytes > step.limit_bytes for step in (tenth, full))}
    return Row(job, tenth, full, full.seconds / tenth.seconds / more, full.cpu_seconds / tenth.cpu_seconds / more,
               full.peak_bytes / tenth.peak_bytes, [name for name, happened in failed.items() if happened])


def _us(seconds: float) -> str:
    return f"{seconds * 1e6:,.{1 if seconds < 1e-4 else 0}f}"


def _cells(row: Row) -> tuple[str, ...]:
    steps = (row.tenth, row.full)
    return (row.job, row.full.name, row.full.unit, " / ".join(f"{step.operations:,}" for step in steps),
            " / ".join(_us(step.seconds / step.operations) for step in steps), f"{row.time_ratio:.2f}",
            " / ".join(_us(step.cpu_seconds / step.operations) for step in steps), f"{row.cpu_ratio:.2f}",
            " / ".join(f"{step.peak_bytes / MIB:.0f}" for step in steps), f"{row.memory_ratio:.2f}",
            ", ".join(row.failures) or "ok")


def table(rows: list[Row]) -> str:
    """Markdown, aligned for a terminal. A cell with two figures has the tenth's and then the full size's."""
    lines = [HEAD, *map(_cells, rows)]
    widths = [max(map(len, column)) for column in zip(*lines)]
    lines.insert(1, tuple("-" * width for width in widths))
    return "\n".join("| " + " | ".join(map(str.ljust, line, widths)) + " |" for line in lines)
