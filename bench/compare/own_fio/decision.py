"""Which side a group needs, by what the job asks for: a rate, a latency, or else speed. The report prints RULE."""

import dataclasses
import math
import statistics
from collections.abc import Sequence
from typing import Any

from bench.compare import numbers, watch
from bench.compare.model import BOTH, OBJECT, VOLUME
from bench.compare.own_fio.plan import Stream
from bench.compare.verdict import ABILITY, COST, COST_TIE, IS, LATENCY, NEARER, NEITHER, THEM, TIE, UNKNOWN

Data = dict[str, Any]
RATE = "rate"  # decides, as LATENCY does
KEPT, MISSED, CLIENT_BOUND = "kept", "missed", "limited by fio"
RATE_SHARE_MIN, FASTER = 0.9, 1.5
FAR_IF_SLIGHT, FAR = 2, 10  # factors that a disturbance does not explain
RULE = (
    f"A kind of storage is out if, at the median of its runs, a section reaches less than {RATE_SHARE_MIN:.0%} of its "
    "rate or misses its latency limit. If both are out, the answer is neither.",
    "A miss is not held against the storage if fio was short of processor time or of clients. The other side is then "
    "the answer only if it was shown to keep up.",
    "There is no answer for the cloud if the volume misses a rate about as far without the cloud's profile.",
    f"Sections without a rate and a limit ask for speed. A side wins if it is {FASTER} times as fast in one of them, "
    "and the other side is in none.",
    f"Otherwise either will do. As in the cloud, a job with a rate then goes to the side that is {COST_TIE:.0%} "
    "cheaper.",
    f"If other programs disturbed all runs of a side, it loses only by a factor of {FAR}, or of {FAR_IF_SLIGHT} if "
    f"they used at most {watch.SLIGHT_SHARE_MAX:.0%} of the processor.",
)
_OTHER = {OBJECT: VOLUME, VOLUME: OBJECT}


@dataclasses.dataclass(frozen=True)
class Miss:
    times: float  # by which the figure would have to be better
    kind: str  # RATE or LATENCY
    words: str
    client_bound: bool


@dataclasses.dataclass(frozen=True)
class Outcome:
    winner: str
    why: str
    decided_by: str | None = None
    busy: bool = False
    nearer: str | None = None  # of NEITHER


_DISTURBED = Outcome(UNKNOWN, "other programs disturbed the runs", busy=True)


def statistic(percentile: str) -> str:
    return "max" if percentile == "100" else f"p{percentile}"


class Side:
    """What the runs of one side show."""

    def __init__(self, name: str, streams: Sequence[Stream], records: list[Data]) -> None:
        self.name, self.streams = name, streams
        runs = [one for one in watch.counted(records) if not one["failed"]]
        self.failed = None if runs else records[-1]["failed"] if records else "there was no run"
        self.figures = [{field: statistics.median(one[field] for one in section) for field in section[0]}
                        for section in zip(*(run["extra"]["sections"] for run in runs))]
        # The least factor by which it can be believed to lose.
        self.far = min((1 if not watch.disturbed(one) else FAR_IF_SLIGHT if watch.slightly(one) else FAR
                        for one in runs), default=1)
        self.misses = [self._miss(stream, figures) for stream, figures in zip(streams, self.figures)]
        self.worst = _gravest(self.misses)

    def _miss(self, stream: Stream, figures: Data) -> Miss | None:
        rate, needed, busy = figures["operations_per_second"], stream.needed_per_second, bool(figures["client_bound"])
        where = f"on {THEM[self.name]}, " + (f"[{stream.name}] " if len(self.streams) > 1 else "it ")
        found, least = [], needed * RATE_SHARE_MIN
        if stream.poisson:  # the count itself varies
            least /= 1 + 3 / math.sqrt(figures["operations"])
        if rate < least:
            in_flight = stream.clients if self.name == OBJECT else stream.processes * stream.depth
            few = rate * stream.wanted_in_flight / in_flight >= least
            found.append(Miss(needed / rate, RATE, f"{where}reaches {numbers.rate(rate)} of {numbers.rate(needed)} "
                                                   "operations a second", busy or few))
        if 0 < stream.limit_us < figures["latency_us"]:
            found.append(Miss(figures["latency_us"] / stream.limit_us, LATENCY,
                              f"{where}takes {numbers.milliseconds(figures['latency_us'])} "
                              f"({statistic(stream.percentile)}), and the limit is {stream.limit_us / 1000:g} ms",
                              busy and figures["median_us"] < FAR * stream.limit_us))
        return _gravest(found)

    def describe(self, number: int) -> Data:
        stream, miss = self.streams[number], self.misses[number]
        state = KEPT if stream.needed_per_second or stream.limit_us else None
        return {field: self.figures[number][field] for field in ("operations_per_second", "bytes_per_second",
                                                                 "latency_us")} | {
            "state": (CLIENT_BOUND if miss.client_bound else MISSED) if miss else state}


def _gravest(misses: Sequence[Miss | None]) -> Miss | None:
    found = [one for one in misses if one]
    return max(found, key=lambda one: (not one.client_bound, one.times)) if found else None


def _by_misses(sides: list[Side]) -> Outcome | None:
    missing = [(side, side.worst) for side in sides if side.worst]
    if not missing:
        return None
    if any(miss.times < side.far for side, miss in missing):
        sure = [miss.words for side, miss in missing if miss.times >= side.far and not miss.client_bound]
        return dataclasses.replace(_DISTURBED, why="; even so, ".join((_DISTURBED.why, *sure)))
    why = "; ".join(miss.words + ", but fio itself was at its limit" * miss.client_bound for _, miss in missing)
    side, miss = min(missing, key=lambda one: one[1].times)
    if len(missing) < len(sides):
        other = _OTHER[side.name]
        return Outcome(other, f"only {IS[other].lower()} shown to keep up: {why}" if miss.client_bound else why,
                       miss.kind)
    if any(one.client_bound for _, one in missing):
        return Outcome(UNKNOWN, why)
    if any(one.times >= NEARER * miss.times for _, one in missing):
        return Outcome(NEITHER, f"{IS[side.name].lower()} nearer: {why}", miss.kind, nearer=side.name)
    return Outcome(NEITHER, why, miss.kind)


def _machine_bound(modelled: Side, bare: Side) -> bool:
    """Whether each miss under a profile is of a rate that is missed about as far without it."""
    misses = [(miss, other) for miss, other in zip(modelled.misses, bare.misses) if miss]
    return bool(misses) and all(other and miss.kind == other.kind == RATE and miss.times < FAR_IF_SLIGHT * other.times
                                for miss, other in misses)


def _by_speed(streams: Sequence[Stream], sides: dict[str, Side]) -> Outcome | None:
    """None if no stream asks for speed."""
    free = [n for n, one in enumerate(streams) if not one.needed_per_second and not one.limit_us]
    if not free:
        return None
    ahead = {}
    for name, other in _OTHER.items():
        times, n = max((sides[name].figures[n]["operations_per_second"]
                        / sides[other].figures[n]["operations_per_second"], n) for n in free)
        if times >= FASTER:
            if times < sides[other].far:
                return _DISTURBED
            ahead[name] = (f"{IS[name].lower()} {numbers.significant(times)} times as fast"
                           + f" in [{streams[n].name}]" * (len(streams) > 1))
            if other == OBJECT and streams[n].clients < streams[n].processes * streams[n].depth:
                ahead[name] += f", with objects held to {streams[n].clients} clients"
    slow_client = any(one.get("in_python") and one["client_bound"] for one in sides[VOLUME].figures)
    if slow_client and list(ahead) != [VOLUME]:
        return Outcome(UNKNOWN, "the volume's client in Python was at its limit; a fio with the nbd engine may decide")
    if not ahead and any(side.far == FAR for side in sides.values()):
        return _DISTURBED
    return Outcome(next(iter(ahead)) if len(ahead) == 1 else TIE,
                   "; ".join(ahead.values()) or "both are about as fast", RATE)


def _by_price(per_month: dict[str, float] | None) -> Outcome:
    if per_month:
        cheap, dear = sorted(BOTH, key=per_month.__getitem__)
        if per_month[dear] > per_month[cheap] * (1 + COST_TIE):
            return Outcome(cheap, f"both keep up, and {IS[cheap].lower()} cheaper: {numbers.dollars(per_month[cheap])} "
                                  f"a month against {numbers.dollars(per_month[dear])}", COST)
    return Outcome(TIE, "both keep up with the job", RATE)


def _section(stream: Stream, sides: dict[str, Data]) -> Data:
    rates = [sides[name]["operations_per_second"] for name in BOTH if name in sides]
    return {"name": stream.name, "needed_per_second": stream.needed_per_second or None,
            "limit_ms": stream.limit_us / 1000 or None, "statistic": statistic(stream.percentile), "sides": sides,
            "object_to_volume": rates[0] / rates[1] if len(rates) == len(BOTH) else None}


def decide(streams: Sequence[Stream], records: dict[str, list[Data]], facts: list[Data],
           per_month: dict[str, float] | None, bare: list[Data] | None = None) -> Data:
    """A verdict as report.json has it. records: by side. per_month: None in the view without prices.
    bare: where the volume has a cloud's profile, its runs without one."""
    sides = {name: Side(name, streams, records[name]) for name in BOTH}
    unable = {one["excludes"]: f"{one['name']}: {one['words']}" for one in facts if one["excludes"]}
    able = [side for side in sides.values() if side.name not in unable]
    if failed := [f"{IS[side.name].lower()} not measured: {side.failed}" for side in able if side.failed]:
        made = Outcome(UNKNOWN, "; ".join(failed))
    elif unable:
        made = _by_misses(able) or Outcome(able[0].name, f"only {THEM[able[0].name]} can do the job", ABILITY)
        made = dataclasses.replace(made, why="; ".join((made.why, *unable.values())))
    else:
        priced = all(one.rate_per_second for one in streams)
        faster = _by_speed(streams, sides)
        made = _by_misses(able) or faster or _by_price(per_month if priced else None)
        if made.busy and faster and faster.winner in BOTH and not sides[faster.winner].worst:
            made = faster  # whether the other's miss is real changes nothing
        if bare and made.winner in (NEITHER, OBJECT) and _machine_bound(sides[VOLUME], Side(VOLUME, streams, bare)):
            made = Outcome(UNKNOWN, "; ".join(("this machine is too slow to model the cloud's volume",
                                               *(side.worst.words for side in able if side.worst))))
    why = f"{made.why[0].upper()}{made.why[1:]}."
    sections = [_section(one, {name: side.describe(n) for name, side in sides.items() if not side.failed})
                for n, one in enumerate(streams)]
    return {"winner": made.winner, "nearer": made.nearer, "steps": [why], "why": why,
            "busy": made.busy, "decided_by": made.decided_by, "operations": {}, "margin": None,
            "close": False, "unable": list(unable), "agrees": None, "sections": sections}
