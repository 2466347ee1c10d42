"""The rows of a Plan, one for each group, with the words that say how each side runs it."""

import functools
from collections.abc import Sequence

from bench.compare import cloud_disk, costs, numbers
from bench.compare.model import BOTH, GIB, VOLUME, Load, Need, Point, Row, Workload
from bench.compare.own_fio import decision, run, sides
from bench.compare.own_fio.plan import Direction, Plan, Stream, size_words

NAME = "job"


def _counted(count: int, one: str, several: str) -> str:
    return f"{count:,} {one if count == 1 else several}"


def _requests(stream: Stream, reads: str, writes: str) -> str:
    def words(one: Direction, name: str) -> str:
        sizes = ", ".join(size_words(size) + f" ({share}%)" * (share < 100) for size, share in one.sizes)
        if one.rate_per_second:
            return f"{one.rate_per_second:,.6g} {name} a second of {sizes}"
        return f"{one.percent}% " * (one.percent < 100) + f"{name} of {sizes}"
    return " and ".join(words(one, name) for one, name in ((stream.reads, reads), (stream.writes, writes))
                        if one.percent)


def _on_volume(stream: Stream) -> str:
    flushes = {0: "; writes are not flushed", 1: "; a flush follows each write"}.get(
        stream.flush_every, f"; a flush follows every {stream.flush_every} writes")
    return (f"[{stream.name}] on the volume: {_requests(stream, 'reads', 'writes')}, "
            f"{'at random' if stream.random else 'in order'} within {size_words(stream.extent.size)}, by "
            f"{_counted(stream.processes, 'process', 'processes')} at depth {stream.depth}"
            f"{flushes if stream.writes.percent else ''}.")


def _on_objects(stream: Stream) -> str:
    parts, part_bytes = sides.object_parts(stream)
    requests = " and ".join(words for one, words in ((stream.reads, "a read is a GET"),
                                                     (stream.writes, "a write is a durable PUT")) if one.percent)
    what = f"each block is an object, chosen at random among {len(sides.ObjectSet.of(stream).keys()):,}; {requests}"
    if stream.file_bytes:
        what = f"each change rewrites the file of {size_words(stream.file_bytes)}"
    if parts > 1:
        what += (f" as {parts:,} PUTs of {size_words(part_bytes)}; its rate and latency are computed from the PUTs "
                 "that fit into a run")
    return f"[{stream.name}] on objects: {what}; {_counted(stream.clients, 'client', 'clients')}."


def _caveats(streams: Sequence[Stream]) -> list[str]:
    gp3, out = costs.load()["gp3"], []
    if any(one.writes.percent and one.flush_every != 1 for one in streams):
        out.append("Not equal: every PUT is durable, while the volume flushes only as the job says. Add fsync=1 for "
                   "the same promise.")
    if any(one.flush_every == 1 for one in streams):
        out.append("The latency of a flushed write is the sum of the write's and the flush's, which fio times apart.")
    if any(one.flush_every and (one.reads.percent or one.depth > 1) for one in streams):
        out.append("In a mix or at a depth above 1, fio may send more flushes than the job asks for.")
    if any(one.rate_per_second and len(one.directions) > 1 for one in streams):
        out.append("As in fio, a rate is for reads and for writes each, and overrides the mix; rate_iops=700,300 "
                   "gives each its own.")
    for one in streams:
        if one.needed_per_second * gp3["latency_ms_typical"] / 1000 >= one.wanted_in_flight:
            out.append(f"[{one.name}] has {one.wanted_in_flight:,} in flight, too few for its rate on {gp3['name']} "
                       f"with any IOPS: a request takes about {gp3['latency_ms_typical']} ms. Raise iodepth.")
    if not any(one.needed_per_second for one in streams):
        out.append(f"Without a rate to keep, the cloud's {gp3['name']} has its included {gp3['iops_included']:,} IOPS "
                   f"and {gp3['mib_s_included']} MiB/s. With rate_iops or rate it is provisioned for the job.")
    return out


def _workload(streams: Sequence[Stream], stored_bytes: int) -> Workload:
    words, paced = f"{size_words(stored_bytes)} kept; ", all(one.rate_per_second for one in streams)
    reads, writes = (sum(one.rate_per_second if paced else one.percent / len(streams) for one in some)
                     for some in ([one.reads for one in streams], [one.writes for one in streams]))
    words += f"{numbers.rate(reads)} reads and {numbers.rate(writes)} writes a second all month"
    if not paced:
        words += ", as an example that decides nothing: the job states no rate"
    demand = cloud_disk.demand(
        ((way.rate_per_second or one.needed_per_second * way.percent / 100) * share / 100, size)
        for one in streams if one.needed_per_second for way in one.directions for size, share in way.sizes)
    return Workload(words, stored_bytes / GIB, reads * costs.SECONDS_A_MONTH, writes * costs.SECONDS_A_MONTH,
                    demand=demand)


def _row(name: str, streams: Sequence[Stream], stored_bytes: int, notes: Sequence[str]) -> Row:
    title = streams[0].name + {1: "", 2: f" and {streams[-1].name}"}.get(len(streams), f" and {len(streams) - 1} more")
    reads, writes = any(one.reads.percent for one in streams), any(one.writes.percent for one in streams)
    rw = "randrw" if reads and writes else "randread" if reads else "randwrite"
    mean_bytes = next((one.writes for one in streams if one.writes.percent), streams[0].reads).mean_bytes
    load = Load(name, "all sections together", rw, round(mean_bytes), short="operations")
    in_flight = sum(one.processes * one.depth for one in streams)
    what = tuple(words(one) for one in streams for words in (_on_volume, _on_objects))
    return Row(
        name=name, need=title, title=title, conventional=VOLUME, conventional_words="block",
        question="How does the job do on a volume, and how does its nearest equal do on objects?", what=what,
        held_equal=("bytes asked for", "share of reads", "rate"),
        limits=("A group that only reads finds its data in memory on both of Strata's sides. In a group that also "
                "writes, the volume reads from the disk.",
                "fio does not count the time for which a late request waits to be sent. That shows in the rate."),
        loads=(load,), needs=(Need(name, in_flight, 0, sum(one.needed_per_second for one in streams)),),
        workload=_workload(streams, stored_bytes), prepare=functools.partial(run.prepare, streams, load),
        points=lambda _: [Point(load, side, in_flight, functools.partial(run.measure, streams, load, side))
                          for side in BOTH],
        decide=functools.partial(decision.decide, streams), rule=decision.RULE, notes=(*_caveats(streams), *notes))


def rows(plan: Plan) -> list[Row]:
    return [_row(f"{NAME}{n + 1 if n else ''}", streams, stored_bytes, plan.notes)
            for n, (streams, stored_bytes) in enumerate(zip(plan.groups, plan.stored_bytes))]
