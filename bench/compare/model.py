"""What a row of the table is made of: loads, points that are measured, needs, a month's work."""

import dataclasses
from typing import Any

OBJECT, VOLUME, RAW = "object", "volume", "raw"
BOTH = (OBJECT, VOLUME)  # what is compared
SIDES = (*BOTH, RAW)
# Both sides at full speed and without prices; both under a cloud's profiles and with its prices.
MACHINE, CLOUD = "machine", "cloud"
VIEWS = (MACHINE, CLOUD)
FOREIGN = {OBJECT: "s3_endpoint", VOLUME: "block_device"}  # the settings that name a side that is not ours
METHOD = 2  # in the settings of a run; before 2 there was one view, and latency was judged at full speed
# Begins the reason of a point that was not measured because this machine lacks something: that says
# nothing about the side.
UNTRIED = "not tried: "
KIB, MIB, GIB = 1 << 10, 1 << 20, 1 << 30
HUGE_PAGE_BYTES = 2 * MIB


@dataclasses.dataclass(frozen=True)
class Load:
    """One kind of work, the same on every side: what a client waits for is one operation."""

    operation: str  # its name within the row, such as "upload"
    title: str  # in words
    rw: str  # as fio names it: randread, randwrite, read or write
    bytes: int  # of one operation
    read_percent: int | None = None  # of a mixed load
    durable: bool = False  # on blocks each write is followed by a flush; a PUT always is durable
    short: str = ""  # the title in two or three words; what a row needs has one
    section: dict | None = dataclasses.field(default=None, compare=False)  # its options in a file of bench/jobs

    def reads_of_100(self):
        return self.read_percent if self.read_percent is not None else 100 * self.rw.endswith("read")


def point_id(operation, side, concurrency, view=MACHINE):
    """concurrency: 0 of a job at its rate."""
    return f"{'cloud-' if view == CLOUD else ''}{operation}-{side}-{concurrency or 'rate'}"


@dataclasses.dataclass(frozen=True)
class Point:
    """One cell of the experiment: a load on a side at full speed with so many operations at once, or
    paced, at the job's rate."""

    load: Load
    side: str
    concurrency: int
    # A function of (stage, files) that gives a Measurement; files names where raw output goes.
    measure: Any
    note: str = ""  # what differs from the other sides, in words
    runs_max: int = 25  # of what takes minutes to begin
    paced: bool = False  # `measure` then also takes whether the run may be brief, and gives samples_us
    in_cloud: bool = True  # whether it is measured under the cloud's profiles too
    view: str = MACHINE  # rows leave this to the schedule
    prepare: Any = None  # a function of the stage, once, before the first run
    on_demand: bool = False  # measured only if the search of ceilings.py comes to it

    @property
    def id(self):
        return point_id(self.load.operation, self.side, 0 if self.paced else self.concurrency, self.view)


@dataclasses.dataclass(frozen=True)
class Need:
    """What the row's users need: this operation, so often, within this time."""

    operation: str
    concurrency: int  # at once at full speed
    latency_ms_p99_max: float
    rate_per_second: float  # of the job's busy times: the limit is judged at this rate
    clients: int | None = None  # among which that rate is shared, if not `concurrency`
    cached_share: float = 0  # of the requests, what a CDN answers in the cloud: as in the price, so in the latency


@dataclasses.dataclass(frozen=True)
class Demand:
    """What a job's stated rate asks of a disk."""

    iops: float
    mib_per_second: float


@dataclasses.dataclass(frozen=True)
class Workload:
    """A month of the row's work, for the price. `server`: users are elsewhere, so that a volume needs
    a machine that serves them; a bucket is reached as it is."""

    words: str
    stored_gb: float
    reads_per_month: float
    writes_per_month: float
    server: bool = False
    # The operation whose requests, as the server counted them, are what one write costs with objects;
    # none: a write is one PUT. A read is one GET.
    write_operation: str | None = None
    demand: Demand | None = None  # of a user's job in its busy times; else prices.toml's `peak` estimates them


@dataclasses.dataclass(frozen=True)
class Row:
    name: str  # as --rows takes it
    need: str  # the table's words
    title: str  # the same, as short as a heading
    conventional: str  # OBJECT or VOLUME
    conventional_words: str  # as the table says it
    question: str
    what: tuple  # sentences: what runs, on which side
    held_equal: tuple
    limits: tuple  # what this experiment cannot show
    loads: tuple
    needs: tuple  # of Need
    workload: Workload
    points: Any  # a function of the stage: the Points, in the order in which they run
    prepare: Any = None  # a function of the stage, once, before the first point
    facts: Any = None  # a function of the stage: what else was seen; a list of Fact
    # In place of verdict.py, for a row of own_fio/: a function like its decision.decide, and that rule in words.
    decide: Any = None
    rule: tuple = ()
    notes: tuple = ()  # what became of the options of a user's job
    ceilings: bool = False  # whether the report says up to which rate each side keeps the limits
    reason: str = ""  # for the conventional choice, as a course gives it

    def decides(self, point):
        """Whether the row's ratios are made of this point."""
        return any(need.operation == point.load.operation and need.concurrency == point.concurrency
                   for need in self.needs)


@dataclasses.dataclass
class Fact:
    """Something that was tried and seen, not timed. `excludes`: the side that it rules out."""

    name: str
    words: str
    excludes: str | None = None


@dataclasses.dataclass
class Measurement:
    """One run of one point, whole: everything that the report says is reckoned from these."""

    operations: int = 0
    operations_per_second: float = 0
    bytes_per_second: float = 0
    latency_us: dict = dataclasses.field(default_factory=dict)  # by percentile, as "99.9"
    latency_us_mean: float | None = None
    client_cpu_us: float | None = None  # per operation
    server_cpu_us: float | None = None
    storage_written_bytes: float | None = None  # by the server, per byte that the client wrote
    disk_written_bytes: float | None = None  # the same as the disk counted it
    requests: dict = dataclasses.field(default_factory=dict)  # the server's own count, by name
    seconds: float = 0  # from start to end of the load tool
    others_share: float = 0
    steal_share: float = 0
    disk_others_bytes_per_second: float | None = None
    disk_disturbed: bool = False
    latency_summed: bool = False  # latency_us adds the percentiles of writes and of flushes: only the mean is exact
    samples_us: dict = dataclasses.field(default_factory=dict)  # of a paced point: by operation, every latency
    failed: str | None = None  # why nothing was measured; that is a result too
    extra: dict = dataclasses.field(default_factory=dict)
