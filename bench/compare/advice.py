"""Why a row has its answer, in the words of the first table. They are made of what the rule saw."""

import textwrap
from collections.abc import Sequence

from bench.compare import numbers
from bench.compare.model import BOTH, OBJECT, VOLUME, Row
from bench.compare.trial import DISTURBED, MISSES
from bench.compare.verdict import ABILITY, COST, TIE, UNKNOWN, Half, Met, Verdict

FAILURE_LETTERS_MAX = 100
_NAMES = {OBJECT: "Objects", VOLUME: "A volume"}


def _does(half: Half, plural: str, singular: str) -> str:
    return f"{_NAMES[half.side]} {plural if half.side == OBJECT else singular}"


def _limit(row: Row, met: Met) -> str:
    short = next(load.short for load in row.loads if load.operation == met.name)
    return f"the limit of {numbers.limit(met.limit_ms)} per {short}"


def _against(row: Row, half: Half, refused: str | None) -> str:
    """What speaks against a side; empty if nothing does."""
    if refused:
        return f"{_does(half, 'refuse', 'refuses')} {refused}."
    if half.excluded:
        return f"{_NAMES[half.side]} failed: {textwrap.shorten(half.excluded, FAILURE_LETTERS_MAX)}."
    if not half.needs:
        return f"{_NAMES[half.side]} could not be measured."
    if half.having(MISSES):
        return f"{_does(half, 'miss', 'misses')} {_limit(row, half.worst())}."
    if unsure := half.having(DISTURBED):
        return f"{_NAMES[half.side]} may miss {_limit(row, unsure[0])}, but too few quiet runs show it."
    return ""


def _both_will_do(halves: Sequence[Half], made: Verdict) -> str:
    if made.decided_by != COST:
        return "Both are fast enough."
    if made.winner == TIE:
        return "Both are fast enough, and cost about the same."
    cheap, dear = sorted(half.cost_per_month or 0 for half in halves)
    winner = next(half for half in halves if half.side == made.winner)
    return (f"Both are fast enough, and {_does(winner, 'cost', 'costs').lower()} "
            f"{numbers.share(min(0.99, 1 - cheap / dear))} less.")


def why(row: Row, halves: Sequence[Half], made: Verdict, refused: dict[str, str]) -> str:
    """refused: by side, what it was seen to refuse. A course's reason is given only if the run came to its answer."""
    out = [_against(row, half, refused.get(half.side)) for half in halves if half.side != made.winner]
    if made.winner == UNKNOWN and not any(half.needs or half.excluded for half in halves):
        out = ["It could not be measured."]
    if not any(out):
        out = [_both_will_do(halves, made)]
    if made.winner in BOTH and made.decided_by == ABILITY:
        winner = next(half for half in halves if half.side == made.winner)
        if winner.having(MISSES) or winner.having(DISTURBED):
            limit = numbers.limit(winner.worst().limit_ms)
            out.append(f"That leaves no choice, though some operations exceed {limit}.")
    failed = any(half.excluded and half.side not in refused for half in halves)
    return " ".join(filter(None, [row.reason if made.winner == row.conventional and not failed else "", *out]))
