"""What the numbers belong to and how to read them, in words that are the same on every page."""

from typing import Any

from bench.compare.ceilings import AT_LEAST
from bench.compare.model import CLOUD, OBJECT, RAW, VOLUME
from bench.compare.own_fio.decision import CLIENT_BOUND

SIDE_NAMES = {OBJECT: "objects", VOLUME: "volume", RAW: "raw disk"}
RATES = "Measured rates"
TRANSLATION = "How the job was translated"
READING = (
    "Latency is judged at the job's own rate. p99 is the time within which 99 of 100 operations are done.",
    "A percentile is given only from enough samples, and with its 95% interval. With fewer, \"max\" is the slowest "
    "operation of all, and \"~p99\" an estimate without an interval.",
    "Latencies are those of the runs that decided. A run that the others outvoted is counted beside them.",
)
CEILINGS = ("Up to which rate each side keeps the limit: the fastest run whose p99 is within it, with one kind of "
            "operation and 1 to 64 at once. For the volume's durable writes, p99 is an upper bound.")
LIMITS = (
    "Everything is on one machine: there is no network between clients and servers, and all copies of an object "
    "compete for one disk. On separate disks objects would be written faster.",
    "No cloud was measured for the modelled view: Strata's profiles add the latencies and limits of the services. "
    "The latencies are estimates that no source confirms.",
    "Prices are list prices of the dates shown, without transfer, taxes, or discounts. No source confirms "
    "the built-in price of the server in front of a volume.",
)


def translation(report: dict[str, Any]) -> list[str]:
    """What each side ran of a user's fio job, and what became of its options; empty of other jobs."""
    rows = [row for row in report["rows"] if "sections" in row["verdict"]]
    notes = dict.fromkeys(note for row in rows for note in row["notes"])
    return [*(one for row in rows for one in row["what"]), *notes]


def reading(report: dict[str, Any]) -> list[str]:
    return [legend(report), *(() if translation(report) else READING)]


def pace(report: dict[str, Any]) -> str:
    """Of the runs by fio."""
    return "At the job's pace" if translation(report) else "At full speed"


def _legend_of_sections(report: dict[str, Any]) -> str:
    states = {one["state"] for row in report["rows"] for field in ("verdict", "cloud")
              for section in row[field]["sections"] for one in section["sides"].values()}
    return ("A side must keep the rates and limits that the job states; where it states none, the faster side wins."
            + " With *, fio was short of processor time or of clients, and the storage may do better."
            * (CLIENT_BOUND in states))


def legend(report: dict[str, Any]) -> str:
    """How to read the table of answers."""
    if translation(report):
        return _legend_of_sections(report)
    ceilings = [one[side] for row in report["rows"] for view in row["ceilings"].values() for one in view
                for side in (OBJECT, VOLUME) if one[side]]
    return " ".join([
        "Limits are for p99 at the job's own rate; \"either\" means that both sides keep them. Rates are measured "
        "without pauses, and decide nothing.",
        *["Without --quick, every job has its rates in the cloud too."] * (
            report["method"] > 1 and bool(report["settings"].get("quick"))),
        *["\"Within\" gives the highest measured rate at which p99 stayed within the limit, with 1 to 64 at once."]
        * bool(ceilings),
        *["With +, no higher rate was tried."] * any(one["bound"] == AT_LEAST for one in ceilings),
        *["\"Usual\" is what courses and cloud guides recommend."] * (not report["settings"].get("job"))])


def view(report: dict[str, Any], name: str) -> str:
    """What a view is, in a sentence."""
    services = report["views"][name]["services"]
    both = f"{services[OBJECT]} and {services[VOLUME]}"
    if name == CLOUD:
        return f"The latency, limits and list prices of {both}."
    return ("Both" if set(services.values()) == {"Strata"} else both) + " as they run here; no prices."


def _method(report: dict[str, Any]) -> str:
    if translation(report):
        return "The translated job ran on both sides, at the job's own pace."
    if report["method"] > 1:
        return f"{report['stage'].get('caches', '')} A durable write is timed as one operation.".strip()
    return ("An earlier version measured this run. Latency was judged at full speed, and its range is that over the "
            "runs. The volume was read past the page cache, objects through it. The percentile of a durable block "
            "write is the sum of its write's and its flush's.")


def conditions(report: dict[str, Any]) -> list[str]:
    """What the numbers belong to, as sentences."""
    machine, settings, stage = report["machine"], report["settings"], report["stage"]
    gib = machine.get("memory_bytes", 0) / 2**30
    build = f" ({machine['build']} build)" if machine.get("build") else ""
    return [
        f"{'Quick' if settings['quick'] else 'Full'} form: up to {settings['runs']} interleaved runs of "
        f"{settings['seconds']:g} s for each point at full speed; medians, with the range over the runs. A job at its "
        "rate runs longer, and a disturbed or undecided point more often.",
        f"Machine: {'a virtual machine with ' if machine.get('virtual') else ''}{machine.get('processor')}, "
        f"{machine.get('cores')} cores, {gib:.0f} GiB of memory, Linux {machine.get('kernel')}, disk "
        f"{machine.get('disk')} with {machine.get('filesystem')}. Clients and servers share its cores.",
        f"Strata {stage.get('version')}{build} and {machine.get('tools', {}).get('fio', 'fio')}. A PUT returns "
        f"when {stage.get('replicas')} copies are flushed, all to the one disk; a durable block write is one copy, "
        "written and flushed.",
        _method(report),
        *["fio logged each response of the S3 endpoint to a job that reads, so that no 404 counts as a read. That adds "
          "to the client's CPU."] * bool(settings.get("s3_endpoint")),
        stage.get("raw_disk", "An earlier version measured the raw disk, with one fsync for each write."),
        f"On this machine the volume has the profile {stage.get('volume_profile')}, the objects "
        f"{stage.get('s3_profile', 'local')}.",
    ]
