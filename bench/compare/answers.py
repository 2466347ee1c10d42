"""What a report says first of each row in each view: a plain answer, what decided it, and both sides' rates. The page,
the Markdown and the terminal all say it through this file."""

from typing import Any

from bench.compare import evidence, load_tools, rates, words
from bench.compare.cloud_disk import CloudDisk
from bench.compare.evidence import FIELDS
from bench.compare.model import CLOUD, FOREIGN, MACHINE, OBJECT, UNTRIED, VIEWS, VOLUME
from bench.compare.numbers import Pen
from bench.compare.verdict import NEITHER, THEM, TIE, UNKNOWN

Data = dict[str, Any]
PLAIN = {OBJECT: "objects", VOLUME: "a volume", TIE: "either", NEITHER: "neither", UNKNOWN: "no answer"}
ADVICE_HEADS = ("job", "use", "why")
RATE_HEADS = ("job", "operations a second", "objects", "volume", "objects : volume")


def views(report: Data) -> tuple[str, ...]:
    """A run of an earlier version has only the first."""
    return VIEWS if report["method"] > 1 else (MACHINE,)


def title(report: Data, view: str) -> str:
    about = report["views"][view]
    return str(about["title"]) + (" (modelled)" if about["modelled"] else "")


def plain(verdict: Data) -> str:
    """The winner as people say it."""
    near = verdict["nearer"]
    return PLAIN[verdict["winner"]] + (f" (nearer: {PLAIN[near]})" if near else "")


def usual(report: Data, row: Data) -> str:
    """What courses and cloud guides recommend; nothing for a user's own job."""
    return "" if report["settings"].get("job") else PLAIN[row["conventional"]]


def leading(report: Data) -> str:
    """The view of the first table: the cloud's, as in a course, unless the user named the storage or its speed."""
    named = set(report["views"][MACHINE]["services"].values()) != {"Strata"} or report["settings"].get("volume_profile")
    return MACHINE if named else views(report)[-1]


def advice_title(report: Data) -> str:
    services = report["views"][CLOUD]["services"]
    return ("What to use on this machine" if leading(report) == MACHINE else
            f"What to use in a cloud (modelled on {services[OBJECT]} and {services[VOLUME]})")


def advice(report: Data) -> list[list[str]]:
    """The first table: the cells below ADVICE_HEADS."""
    field = FIELDS[leading(report)]
    return [[row["title"], PLAIN[row[field]["winner"]], row[field]["why"]] for row in report["rows"]]


def rate_table(pen: Pen, *shown: str) -> list[list[str]]:
    """The second table: the cells below RATE_HEADS, for these views."""
    return [["" if n else pen.text(row["title"]) + " (cloud)" * (view != shown[0]), *told.cells()]
            for view in shown for number, row in enumerate(pen.report["rows"])
            for n, told in enumerate(rates.of_view(pen, number, view))]


def _has_usual(report: Data, view: str) -> bool:
    return view == views(report)[-1] and bool(usual(report, report["rows"][0]))


def heads(report: Data, view: str) -> list[str]:
    return ["job", "answer", "what decided", "objects", "volume", *["usual"] * _has_usual(report, view)]


def table(pen: Pen, view: str) -> list[list[str]]:
    """The figures behind a view's answers: the cells below heads()."""
    out = []
    for number, row in enumerate(pen.report["rows"]):
        first = [pen.text(row["title"]), plain(row[FIELDS[view]]), usual(pen.report, row)]
        for told in evidence.decided(pen, number, view):
            out.append([*first[:2], *told.cells()[:-1], *first[2:] * _has_usual(pen.report, view)])
            first = ["", "", ""]
    return out


def failures(report: Data) -> list[str]:
    """A sentence for each side of a row on which runs met errors."""
    out = []
    for row in report["rows"]:
        for side, name in words.SIDE_NAMES.items():
            if found := [one["failed"] for one in row["failures"] if one["side"] == side]:
                runs = "1 run failed and gives" if len(found) == 1 else f"{len(found)} runs failed and give"
                out.append(f"{row['title']}, {name}: {runs} no rate: {found[0].strip().rstrip('.')}.")
    return out


def above_raw(report: Data) -> list[str]:
    """A sentence if one of Strata's sides did better than the disk that it lies on."""
    def figure(ratio: Data, side: str) -> str:
        return "rate" if (ratio["operations_per_second"][f"{side}_to_raw"] or 0) > 1 else "median latency"
    found = [f"{THEM[side]} in {row['title']} ({ratio['short']}, {figure(ratio, side)})" for row in report["rows"]
             for ratio in row["ratios"] for side in ratio["above_raw"] if not report["settings"].get(FOREIGN[side])]
    why = ("The disk's speed may have varied between the runs; a larger --seconds or --runs "
           "evens that out." if report["stage"].get("raw_disk") else
           "An earlier version measured the raw disk, with one fsync for each write, which is not the disk's limit.")
    return [f"Faster than the raw disk: {'; '.join(found)}. {why}"] if found else []


def untried(report: Data) -> list[str]:
    """Why a row, or a part of it, was not measured."""
    out = []
    for row in report["rows"]:
        failures = [point["failed"] or "" for contest in row["contests"] for point in contest["points"]]
        failures += row["untried"]
        reasons = dict.fromkeys(why.removeprefix(UNTRIED) for why in failures if why.startswith(UNTRIED))
        if reasons:
            out.append(f"Not all of {row['title']} was measured: {'; '.join(reasons)}.")
    return out


def provisioned(report: Data) -> list[str]:
    """A sentence for each row whose volume in the cloud has more than the included speed."""
    how = "priced" if report["settings"].get(FOREIGN[VOLUME]) else "modelled and priced"
    return [f"For {row['title']}, the cloud's volume is {how} as gp3 with {disk.words()}." for row in report["rows"]
            if (disk := CloudDisk(**row["cloud_disk"])) != CloudDisk()]


def warnings(report: Data) -> list[str]:
    """What must be said beside the answers."""
    rows, out = report["rows"], failures(report)
    busy = [row for row in rows if any(row[field]["busy"] for field in FIELDS.values())]
    if busy:
        only = "" if len(busy) == len(rows) or report["settings"].get("job") else (
            f"; --rows {','.join(row['name'] for row in busy)} with another --out measures only these")
        out.append(f"No answer for {', '.join(row['title'] for row in busy)}: other programs disturbed the runs, or "
                   f"too few runs agree. Compare again when nothing else runs{only}.")
    slowed = [row["title"] for row in rows if not row["trusted"] and row not in busy]
    if slowed:
        out.append(f"Other programs disturbed {', '.join(slowed)}. A limit that was kept all the same still counts, "
                   "but the figures may be too slow.")
    if narrow := [row["title"] for row in rows if any(row[field]["close"] for field in FIELDS.values())]:
        out.append(f"In {', '.join(narrow)}, a limit was kept narrowly, in few samples, or not in every run. A larger "
                   "--seconds makes that more certain.")
    if not report["settings"].get("finished", True):
        out.append("This run was interrupted: rows or runs are missing.")
    return provisioned(report) + out + untried(report) + above_raw(report) + load_tools.notes(report["settings"])
