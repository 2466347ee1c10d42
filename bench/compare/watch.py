"""What others did to the machine during a measurement: to its processor, and to the disk under the stage."""

import os
import pathlib
from typing import Any

from bench.common.processes import Meter, storage_bytes, ticks_of_company
from bench.common.stats import BUSY_SHARE_MAX
from bench.compare.model import Measurement

SECTOR_BYTES = 512
SLIGHT_SHARE_MAX = 0.30  # of the processor
# Of the disk's traffic, so much may be nobody's: the filesystem's journal, and what was written a moment earlier.
DISK_SLACK_BYTES_PER_SECOND, DISK_SLACK_SHARE = 16e6, 0.25


def disturbed(record: dict[str, Any]) -> bool:
    return bool(record["others_share"] + record["steal_share"] > BUSY_SHARE_MAX or record["disk_disturbed"])


def counted(records: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """The runs that figures are made of: the undisturbed ones, if any of those succeeded."""
    quiet = [record for record in records if not disturbed(record)]
    return quiet if any(not record["failed"] for record in quiet) else records


def slightly(record: dict[str, Any]) -> bool:
    """A virtual machine with nothing else to do loses that much to its host now and then."""
    return bool(record["others_share"] + record["steal_share"] <= SLIGHT_SHARE_MAX and not record["disk_disturbed"])


def disk_bytes(folder: pathlib.Path) -> tuple[int, int] | None:
    """(read, written) by anybody on the device that holds a folder; None where it has none, as in an overlay."""
    device = os.stat(folder).st_dev
    try:
        fields = pathlib.Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat").read_text().split()
    except OSError:
        return None
    return int(fields[2]) * SECTOR_BYTES, int(fields[6]) * SECTOR_BYTES


def too_much(others_bytes: float, own_bytes: float, seconds: float) -> bool:
    return others_bytes > DISK_SLACK_BYTES_PER_SECOND * seconds + DISK_SLACK_SHARE * own_bytes


def _own_bytes() -> int:
    return int(sum(storage_bytes([os.getpid(), *ticks_of_company()])))


class Watch:
    """From its making until finish()."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder, self.meter = folder, Meter([]).start()
        self.own, self.disk = _own_bytes(), disk_bytes(folder)

    def finish(self, made: Measurement) -> None:
        """Adds to a measurement what its load tool could not see."""
        disk, own = disk_bytes(self.folder), max(0, _own_bytes() - self.own)
        self.meter.stop()
        if made.failed:
            made.others_share, made.steal_share = self.meter.others_share, self.meter.steal_share
        if disk and self.disk:
            others = max(0, sum(disk) - sum(self.disk) - own)
            made.disk_others_bytes_per_second = others / self.meter.seconds
            made.disk_disturbed = too_much(others, own, self.meter.seconds)
