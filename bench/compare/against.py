"""Two runs side by side: what differs by more than its noise."""

from bench.common.processes import BenchError
from bench.compare import answers, load_tools, markdown, rates
from bench.compare.model import MACHINE
from bench.compare.numbers import Pen, milliseconds, rate
from bench.compare.spread import overlap


def points(report):
    return {(row["name"], point["id"]): (row, contest, point) for row in report["rows"]
            for contest in row["contests"] for point in contest["points"]}


def compare(ours, other):
    """[(row, point, what, one summary, other summary, whether they differ beyond their noise)]."""
    out, theirs = [], points(other)
    for key, (_, _, point) in points(ours).items():
        if key not in theirs or point["failed"] or theirs[key][2]["failed"]:
            continue
        before = theirs[key][2]
        pairs = [("operations/s", point["operations_per_second"], before["operations_per_second"])]
        if "99" in point["latency_us"] and "99" in before["latency_us"]:
            pairs.append(("p99", point["latency_us"]["99"], before["latency_us"]["99"]))
        for what, one, two in pairs:
            enough = len(point["runs"]) > 1 and len(before["runs"]) > 1
            out.append((*key, what, one, two, None if not enough else not overlap(one, two)))
    return out


def _rates(report, names):
    """By row and measure, both sides' rates and their ratio."""
    return {(row["name"], told.what + ("" if view == MACHINE else ", in the cloud")): told.cells()[1:]
            for number, row in enumerate(report["rows"]) if row["name"] in names
            for view in answers.views(report) for told in rates.of_view(Pen(report), number, view)}


def _both_sides(ours, other, names):
    now, then = _rates(ours, names), _rates(other, names)
    return markdown.table(["row", "measure", "run", "objects", "volume", "ratio"],
                          [[*key, run, *cells[key]] for key in now | then
                           for run, cells in (("--against", then), ("--out", now)) if key in cells])


def _unlike(ours, other):
    """What makes the two runs' figures other things."""
    named = {"quick": "--quick", "job": "--job", "volume_profile": "--profile", "s3_profile": "--s3-profile",
             "s3_endpoint": "--s3-endpoint", "block_device": "--block-device"}
    unlike = [name for key, name in named.items() if ours["settings"].get(key) != other["settings"].get(key)]
    unlike += [f"{name}.fio" for name, text in ours["settings"].get("job_files", {}).items()
               if other["settings"].get("job_files", {}).get(name, text) != text]
    if ours["stage"].get("raw_disk") != other["stage"].get("raw_disk"):
        unlike.append("how the raw disk was measured")
    then, now = load_tools.of_volume(other["settings"]), load_tools.of_volume(ours["settings"])
    if then != now:
        unlike.append(f"the program that loaded the volume ({then} in --against, {now} in --out)")
    return [f"\nNot the same in the two runs: {', '.join(unlike)}."] if unlike else []


def render(ours, other):
    before = {row["name"]: row["verdict"] for row in other["rows"]}
    shared = [row for row in ours["rows"] if row["name"] in before]
    if not shared:
        raise BenchError("the two runs have no row in common; --out names the one run, and --against the other")
    lines = ["| row | point | what | --against | --out | ratio | |", "|---|---|---|---|---|---|---|"]
    said = {True: "differs", False: "within the noise", None: "one run: noise unknown"}
    for row, point, what, one, two, differs in compare(ours, other):
        form = rate if what == "operations/s" else milliseconds
        ratio = one["median"] / two["median"] if two["median"] else float("inf")
        lines.append(f"| {row} | {point} | {what} | {form(two['median'])} | {form(one['median'])} | "
                     f"{ratio:.2f} | {said[differs]} |")
    lines += ["", *_both_sides(ours, other, {row["name"] for row in shared})[:-1]]
    for row in shared:
        one, two = answers.plain(row["verdict"]), answers.plain(before[row["name"]])
        lines.append(f"\n{row['name']}: {two}" + (f" then, {one} now" if one != two else " in both"))
    return "\n".join(lines + _unlike(ours, other))
