"""From the measurements that are kept to the report, as data: report.json is this, and the pages show nothing
that is not in it. Its shape: report.schema.json."""

import dataclasses
import datetime
import statistics

from bench.common.stats import BUSY_SHARE_MAX
from bench.compare import advice, ceilings, costs, flips, jobs, latency, ratios, rows, spread, trial, verdict, watch
from bench.compare.cloud_disk import CloudDisk
from bench.compare.model import BOTH, CLOUD, FOREIGN, MACHINE, OBJECT, RAW, SIDES, UNTRIED, VIEWS, VOLUME
from bench.compare.spread import summary
from bench.compare.verdict import Half

SCHEMA = "strata-compare-2"
FIELDS = ("operations_per_second", "bytes_per_second", "latency_us_mean", "client_cpu_us", "server_cpu_us",
          "storage_written_bytes", "disk_written_bytes")
FEW = 100  # operations of all runs: with fewer p99 is just the slowest
TITLES = {MACHINE: "On this machine", CLOUD: "As in the cloud"}


def _busy_share(records):
    """Half of the runs were less disturbed, as what is told of them is their median."""
    return statistics.median(one["others_share"] + one["steal_share"] for one in watch.counted(records))


def point_of(all_records):
    """One cell at full speed: its runs and their medians. A run that failed is told; others count all the same."""
    records = watch.counted(all_records)
    good = [record for record in records if not record["failed"]]
    first = records[0]
    operations = sum(record["operations"] for record in good)
    out = {"id": first["point"], "operations": operations, "few": operations < FEW,
           "operation": first["operation"], "side": first["side"], "view": first["view"],
           "concurrency": first["concurrency"], "note": first["note"], "runs": records,
           "left_out": [record["raw"] for record in all_records if record not in records],
           "failed": None if good else records[-1]["failed"],
           "busy_share": _busy_share(records), "disturbed": all(map(watch.disturbed, good or records)),
           "requests_per_operation": requests_per_operation(good), "latency_us": {}}
    for field in FIELDS:
        out[field] = summary([record[field] for record in good])
    for name in sorted({name for record in good for name in record["latency_us"]}, key=float):
        out["latency_us"][name] = summary([record["latency_us"].get(name) for record in good])
    out["enough"] = [name for name in out["latency_us"]
                     if all(spread.enough(one["operations"], name) and not one["latency_summed"] for one in good)]
    return out


def requests_per_operation(records):
    """The server's own count, over all runs: by name, for each operation of the client."""
    operations = sum(record["operations"] for record in records)
    counts = {}
    for record in records:
        for name, count in record["requests"].items():
            counts[name] = counts.get(name, 0) + count
    return {name: count / operations for name, count in sorted(counts.items())} if operations else {}


def _half(side, needs, records, facts, cost):
    """needs: the view's entries of latency. records: the side's runs in the view."""
    excluded = next((f"{fact['name']} {fact['words']}" for fact in facts if fact["excludes"] == side), None)
    met = tuple(latency.met(need, side) for need in needs if side in need["sides"])
    failed = [one for one in records if one["failed"] and not one["failed"].startswith(UNTRIED)]
    if met or excluded or not failed:
        return Half(side, met, cost, excluded)
    # A failure says something about the half only if nobody else can have caused it.
    own = next((one["failed"] for one in failed if not watch.disturbed(one)), None)
    return Half(side, (), cost, own, failed_disturbed=not own)


def _requests_of_a_write(row, points):
    """Where a write with objects is more than a PUT: what the server counted with the fewest under way."""
    mine = [point for point in points.values() if point["side"] == OBJECT and not point["failed"]
            and point["view"] == MACHINE and point["operation"] == row.workload.write_operation]
    if not mine:
        return costs.ONE_PUT
    return costs.priced_requests(min(mine, key=lambda point: point["concurrency"])["requests_per_operation"])


def _judged(row, halves, facts):
    """What the rule says of them, as data."""
    made = verdict.decide(*halves)
    close = made.decided_by in (verdict.LATENCY, verdict.COST) and any(
        half.having(trial.CLOSE) and not half.having(trial.MISSES) for half in halves)
    return {"winner": made.winner, "nearer": made.nearer, "steps": list(made.steps), "busy": made.busy,
            "decided_by": made.decided_by, "operations": made.operations, "margin": made.margin, "close": close,
            "unable": [half.side for half in halves if half.excluded],
            "why": advice.why(row, halves, made, {fact["excludes"]: fact["name"] for fact in facts}),
            "conventional": row.conventional, "agrees": made.agrees(row.conventional)}


def _measured_in(settings, view):
    """By side, the view whose runs stand for it: a side that is not ours is the same in both."""
    return {side: MACHINE if settings.get(FOREIGN.get(side)) else view for side in (SIDES if view == MACHINE else BOTH)}


def _contests(row, points, view):
    out = []
    for load in row.loads:
        mine = sorted((point for point in points.values()
                       if (point["operation"], point["view"]) == (load.operation, view)),
                      key=lambda point: (SIDES.index(point["side"]), point["concurrency"]))
        if not mine:
            continue  # the quick form leaves it out
        need = next((need for need in row.needs if need.operation == load.operation), None)
        out.append({"operation": load.operation, "title": load.title, "short": load.short, "durable": load.durable,
                    "need": need and {"concurrency": need.concurrency, "latency_ms_p99_max": need.latency_ms_p99_max},
                    "points": mine})
    return out


def _view(row, view, settings, records, points, facts, per_month):
    """(the latency against each limit, the verdict) of one view."""
    measured_in = _measured_in(settings, view)
    if row.decide:
        by_side = {side: [one for one in records if (one["side"], one["view"]) == (side, measured_in[side])]
                   for side in BOTH}
        modelled = measured_in[VOLUME] == CLOUD and not settings.get("volume_profile")
        bare = [one for one in records if modelled and (one["side"], one["view"]) == (VOLUME, MACHINE)]
        made = row.decide(by_side, facts, per_month if view == CLOUD else None, bare)
        return [], made | {"conventional": row.conventional}
    if "method" in settings:
        needs = latency.describe(row, records, view, measured_in)
        records = [one for one in records if one["paced"]]
    else:
        needs = latency.describe_old(row, list(points.values())) if view == MACHINE else []
    halves = [_half(side, needs, [one for one in records if (one["side"], one["view"]) == (side, measured_in[side])],
                    facts, per_month[side] if view == CLOUD else None) for side in BOTH]
    return needs, _judged(row, halves, facts)


def _services(settings, prices, view):
    """What stands for each half in a view."""
    own = {OBJECT: settings.get("s3_profile"), VOLUME: settings.get("volume_profile")}
    if view == CLOUD:
        own = {side: prices["rules"][side] for side in BOTH}
    return {side: settings.get(FOREIGN[side]) or (prices[own[side]]["name"] if own[side] in prices else "Strata")
            for side in BOTH}


def _failures(records):
    return [{name: one[name] for name in ("side", "failed", "raw")} for one in records
            if one["failed"] and not one["failed"].startswith(UNTRIED)]


def _untried(records):
    """Why runs at the job's rate say nothing about their side."""
    return sorted({one["failed"] for one in records if one["paced"] and (one["failed"] or "").startswith(UNTRIED)})


def row_of(row, store, prices):
    by_point, settings = store.runs(row.name), store.settings()
    points = {name: point_of(some) for name, some in by_point.items() if not some[0]["paced"]}
    if not points:
        return None
    records = [record for name in sorted(by_point) for record in by_point[name]]
    facts = store.noted(f"{row.name}-facts", [])
    provisioned = store.noted("stage", {}).get("provisioned")  # not by earlier versions
    workload = row.workload if provisioned else dataclasses.replace(row.workload, demand=None)
    money = costs.reckon(prices, workload, _requests_of_a_write(row, points))
    views = {view: _view(row, view, settings, records, points, facts, money["per_month"]) for view in VIEWS}
    rates = {view: ratios.describe(row, points, views[view][0], _measured_in(settings, view)) for view in VIEWS}
    # The raw disk is only what the halves are held against.
    halves = [some for some in by_point.values() if some[0]["side"] != RAW] or list(by_point.values())
    estimated = {OBJECT: prices[prices["rules"][OBJECT]]["first_byte_ms_p99"],
                 VOLUME: prices[prices["rules"][VOLUME]]["latency_ms_p99"]}
    return {"name": row.name, "need": row.need, "title": row.title, "conventional": row.conventional,
            "conventional_words": row.conventional_words, "question": row.question,
            "what": list(row.what), "held_equal": list(row.held_equal), "limits": list(row.limits),
            "contests": _contests(row, points, MACHINE), "cloud_contests": _contests(row, points, CLOUD),
            "latency": {view: needs for view, (needs, _) in views.items()},
            "ceilings": {view: ceilings.describe(row, records, _measured_in(settings, view)) for view in VIEWS},
            "ratios": rates[MACHINE],
            "cloud_ratios": [one for one in rates[CLOUD] if one["operations_per_second"]["object_to_volume"]],
            "notes": list(row.notes), "untried": _untried(records),
            "cloud_disk": dataclasses.asdict(CloudDisk.of(workload.demand)),
            "facts": facts, "costs": money, "failures": _failures(records),
            "job_file": jobs.kept_name(row.name) if row.name in settings.get("job_files", ()) else None,
            "verdict": views[MACHINE][1],
            "cloud": {**views[CLOUD][1], "added_ms": estimated, "services": _services(settings, prices, CLOUD)},
            "busy_share": max(map(_busy_share, halves)),
            "trusted": not any(all(map(watch.disturbed, some)) for some in halves)}


def report(store, prices=None):
    """The whole report as data."""
    prices = prices or costs.load()
    settings = store.settings()
    chosen = rows.chosen(settings)
    own_rule = next((row.rule for row in chosen), ())
    curves = flips.describe({name: point_of(some) for name, some in store.runs(flips.NAME).items()},
                            lambda view, side: _measured_in(settings, view)[side])
    return {"schema": SCHEMA, "method": settings.get("method", 1),
            "rendered": datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="seconds"),
            "settings": settings, "machine": store.noted("machine", {}), "stage": store.noted("stage", {}),
            "elapsed_seconds": store.noted("elapsed", {}).get("seconds"),
            "views": {view: {"title": TITLES[view], "modelled": view == CLOUD,
                             "rule": list(own_rule or verdict.RULES[view]),
                             "services": _services(settings, prices, view)} for view in VIEWS},
            "rule": list(own_rule or verdict.RULE), "prices": prices, "busy_share_max": BUSY_SHARE_MAX,
            "flips": curves,
            "rows": [made for made in (row_of(row, store, prices) for row in chosen) if made]}
