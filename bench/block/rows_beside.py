"""The jobs of rows.py on this program and on another build of Strata."""

import contextlib
import dataclasses
from collections.abc import Collection, Iterator

from bench.block import rows, servers
from bench.block.fio import fill
from bench.common.row import Row
from bench.common.setting import Setting

ASKED = 0.95
JOBS = ("read-32", "write-32", "read-1", "write-1", "page-cache-read-32", "page-cache-write-32", "memory-read-32",
        "memory-write-32", "sequential-read", "sequential-write", "flush-32", "flush-32x1", "threads-read-32",
        "threads-write-32")
NAMES = tuple("beside-" + job for job in JOBS)
OPTIONS = {"beside": {"metavar": "PROGRAM", "help": "another build of Strata, for the rows beside-*"}}


@dataclasses.dataclass
class BlockSetting(Setting):
    beside: str | None


def _measure(setting: Setting, plan: rows.Plan, pair: list[servers.Strata]) -> Row:
    row = Row("beside-" + plan.name, f"beside another build, {plan.title}", pair[1].binary, "ops/s", ASKED)
    row.ours, row.other = setting.interleaved(row.name, *(
        lambda _, one=one: plan.job.run(one, one.size_bytes, setting.folder, setting.seconds) for one in pair))
    return row.finish_ratio()


def run(setting: BlockSetting, wanted: Collection[str]) -> Iterator[Row]:
    if not setting.beside:
        setting.say(f"left out without --beside: {', '.join(sorted(wanted))}")
        return
    size = rows.QUICK_DISK_BYTES if setting.quick else rows.DISK_BYTES
    setting.need(2 * size)
    plans = [plan for plan in rows.PLANS if "beside-" + plan.name in wanted]
    for kind in dict.fromkeys(plan.ours for plan in plans):
        pair = [kind(setting.folder / side, size) for side in ("ours", "other")]
        with contextlib.ExitStack() as stack:
            for server, program in zip(pair, (setting.binary, setting.beside)):
                server.binary = program
                fill(stack.enter_context(server), size, setting.folder)
            yield from (_measure(setting, plan, pair) for plan in plans if plan.ours is kind)
