"""What an exploration has found and left out. A worker of pytest-xdist hands it over as JSON."""

import collections
import dataclasses
import json
from typing import NamedTuple

# Faults that one mistake is open to. A kind that is not listed is a family of its own.
FAMILIES = {
    "error": ("denied", "expired", "outage", "burst", "burst-after-body", "throttle", "reset", "unavailable",
              "error-in-200", "conflict", "stall"),
    "lost-answer": ("lost-answer", "error-after-write", "slow-write"),
    "paging": ("empty-page", "short-page"),
    "cut": ("cut", "stall-in-body"),
}
FAILING = ("error", "cut", "partial", "lost-answer", "late-write")  # the families in which a request fails
STALLS = ("stall", "stall-in-body")
REPEATED = ("outage", "burst", "burst-after-body")  # the kinds that last for the client's whole back-off
DELIVERIES = ("duplicate", "reorder")
ANY_OPERATION = "*"


def family_of(kind: str) -> str:
    return next((family for family, kinds in FAMILIES.items() if kind in kinds), kind)


class Cause(NamedTuple):
    """What makes two failures one finding. It has no key, line number or test, so it is the same tomorrow."""

    family: str
    operation: str  # ANY_OPERATION if the function has caught the error
    function: str

    def __str__(self) -> str:
        return " ".join(self)


@dataclasses.dataclass
class Finding:
    tests: list[str]  # the rest is of the first
    lines: list[str]  # for the summary
    command: str
    report: str  # with the trace
    is_plain: bool = False  # whether the test's body sends the request, and handles no error there

    def join(self, other: "Finding") -> None:
        self.tests = list(dict.fromkeys(self.tests + other.tests))
        self.is_plain &= other.is_plain


@dataclasses.dataclass
class Results:
    findings: dict[Cause, Finding] = dataclasses.field(default_factory=dict)
    # Failures that did not recur, or that there was no time to repeat.
    unconfirmed: dict[Cause, Finding] = dataclasses.field(default_factory=dict)
    stale: list[Cause] = dataclasses.field(default_factory=list)
    tried: dict[str, int] = dataclasses.field(default_factory=dict)  # faults, by test
    unexplored: dict[str, str] = dataclasses.field(default_factory=dict)  # the reason, by test
    not_tried: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)  # by reason
    excused: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)  # by reason
    errors: list[str] = dataclasses.field(default_factory=list)
    seconds: float = 0
    has_project: bool = False  # whether any test reaches storage through code outside the files of tests

    def to_json(self) -> str:
        pairs = {name: list(getattr(self, name).items()) for name in ("findings", "unconfirmed")}
        return json.dumps({**vars(self), **pairs}, default=vars)

    def add_json(self, text: str) -> None:
        other = json.loads(text)
        for name in ("findings", "unconfirmed"):
            for cause, members in other[name]:
                finding = Finding(**members)
                getattr(self, name).setdefault(Cause(*cause), finding).join(finding)
        for name in ("tried", "unexplored", "not_tried", "excused"):
            getattr(self, name).update(other[name])
        self.stale += map(Cause._make, other["stale"])
        self.has_project |= other["has_project"]
        self.errors += other["errors"]
        self.seconds = max(self.seconds, other["seconds"])
