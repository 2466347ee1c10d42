"""The gp3 volume that one would buy for a job's stated rate. The cloud's view measures and prices that same disk."""

import dataclasses
import math
from collections.abc import Iterable

from bench.compare.model import KIB, MIB, Demand

HEADROOM = 1.25  # at exactly its limit, a disk never works off a queue
# EBS's rules, as in blockdev/api/resources/volume_types.cc.
IOPS_MIN, IOPS_MAX, MIB_S_MIN, MIB_S_MAX = 3000, 80_000, 125, 2000
IO_BYTES_MAX, IOPS_PER_MIB_S, IOPS_PER_GB = 256 * KIB, 4, 500


def demand(requests: Iterable[tuple[float, int]]) -> Demand | None:
    """requests: (how many a second, the bytes of each). None if there is no rate."""
    iops = bytes_per_second = 0.0
    for rate, size in requests:
        iops += rate * math.ceil(size / IO_BYTES_MAX)
        bytes_per_second += rate * size
    return Demand(iops, bytes_per_second / MIB) if iops else None


@dataclasses.dataclass(frozen=True)
class CloudDisk:
    iops: int = IOPS_MIN
    mib_per_second: int = MIB_S_MIN

    @classmethod
    def of(cls, wanted: Demand | None, times: float = 1) -> "CloudDisk":
        if not wanted:
            return cls()
        mib = min(max(round(wanted.mib_per_second * times * HEADROOM), MIB_S_MIN), MIB_S_MAX)
        return cls(min(max(round(wanted.iops * times * HEADROOM), mib * IOPS_PER_MIB_S, IOPS_MIN), IOPS_MAX), mib)

    @property
    def least_gb(self) -> int:
        return math.ceil(self.iops / IOPS_PER_GB) if self.iops > IOPS_MIN else 0

    def words(self) -> str:
        most = self.iops == IOPS_MAX or self.mib_per_second == MIB_S_MAX
        return f"{self.iops:,} IOPS and {self.mib_per_second:,} MiB/s, " + (
            "which is at its limit" if most else f"for the job's rate and {HEADROOM - 1:.0%} to spare")


def profile_arguments(profile: str | None, wanted: Demand | None = None) -> list[str]:
    """For `strata volume create` and `set`. io2 has no IOPS unless it is given some."""
    disk = CloudDisk.of(wanted)
    return ["--profile", profile or "local", *["--iops", str(disk.iops)] * (profile in ("gp3", "io2")),
            *["--throughput", f"{disk.mib_per_second}M"] * (profile == "gp3")]
