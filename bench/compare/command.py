"""What `strata compare` does with its options: measure, render or compare two runs."""

import pathlib
import shutil
import sys
import time

from bench.common import machine
from bench.common.command import catch_interrupts
from bench.common.documents import read_json
from bench.common.mount_table import remove_folder
from bench.common.processes import BenchError
from bench.common.setting import FREE_RESERVE_BYTES, GIB, make_scratch
from bench.compare import (against, fio, jobs, load_tools, markdown, mounts, nbd_job, page, results, schedule, stand_in,
                           terminal)
from bench.compare.model import METHOD, MIB
from bench.compare.options import parse
from bench.compare.own_fio.plan import SPAN_BYTES_MAX, SPAN_BYTES_MIN
from bench.compare.progress import Progress
from bench.compare.rows import TEXTS, chosen, user_job
from bench.compare.stage import Stage
from bench.compare.store import Store, write_json

QUICK_DISK_BYTES, FULL_DISK_BYTES = 4 * GIB, 20 * GIB


def _build(program):
    """The name of the preset that a checkout built a program with; of an installed one it is not known."""
    folder = pathlib.Path(program).resolve().parent
    return folder.name if (folder / "CMakeCache.txt").exists() else None


def render(store, out):
    report = results.report(store)
    if not report["rows"]:
        raise BenchError(f"{out} holds no measurement yet")
    write_json(out / "report.json", report)
    # Read back, so that the pages cannot show what the file does not hold.
    report = read_json(out / "report.json")
    (out / "report.md").write_text(markdown.render(report), encoding="utf-8")
    (out / "report.html").write_text(page.render(report), encoding="utf-8")
    jobs.put_beside_report({row["name"]: report["settings"]["job_files"][row["name"]] for row in report["rows"]
                            if row["job_file"]}, out)
    return report


def _settings(options):
    return {"method": METHOD, "flips": options.flips, "job": options.job,
            "quick": options.quick, "rows": options.names, "runs": options.runs,
            "job_files": {name: text for name, text in TEXTS.items() if name in options.names},
            "seconds": options.seconds, "volume_profile": options.volume_profile,
            "s3_profile": options.s3_profile,
            "s3_endpoint": options.s3_endpoint, "block_device": options.block_device}


def _job_span(options):
    """How much of the volume a job may use that fio runs; None of other jobs. A small stand-in scales it down."""
    there = stand_in.size_bytes(options.block_device) // MIB * MIB if options.block_device else SPAN_BYTES_MAX
    return max(SPAN_BYTES_MIN, min(there, SPAN_BYTES_MAX)) if options.job and user_job.plan(options.job) else None


def _tools(options, plan):
    other = options.block_device
    tools = load_tools.find(options.fio, options.strata, needs_nbd=not other or stand_in.is_address(other),
                            built_in=not other and not plan)
    if plan and tools.for_nbd == fio.NBD_JOB:
        nbd_job.check(name for group in plan.groups for one in group for name in one.volume_options)
    return tools


def _run(options, store, progress):
    started = time.monotonic()
    # Before an earlier run in the folder is discarded.
    span = _job_span(options)
    plan = span and user_job.plan(options.job, span)
    settings = _settings(options) | ({"job_span_bytes": span} if plan else {})
    tools = _tools(options, plan)
    options.out.mkdir(parents=True, exist_ok=True)
    mounts.remove_left_over(options.out, options.strata)
    needed = QUICK_DISK_BYTES if options.quick else FULL_DISK_BYTES
    if plan:
        needed = QUICK_DISK_BYTES + user_job.disk_bytes(plan)
    free = shutil.disk_usage(options.out).free
    if free < needed + FREE_RESERVE_BYTES:
        raise BenchError(f"{options.out} has {free / GIB:.0f} GiB free; this needs up to {needed / GIB:.0f} GiB "
                         f"and {FREE_RESERVE_BYTES / GIB:.0f} GiB to spare: choose another --out")
    if store.begin(settings | tools.settings(), options.fresh):
        progress.say("going on with a run that was interrupted")
    rows = chosen(settings)
    folder = make_scratch(options.out.absolute())
    try:
        store.note("machine", machine.describe(folder, {"fio": [tools.fio, "--version"]})
                   | {"build": _build(options.strata)})
        progress.begin("starting a server, and filling its volume" + " and the raw file" * (not plan))
        with Stage(options, folder, progress.say, tools, plan and user_job.used_bytes(plan)) as stage:
            store.note("stage", stage.describe())
            schedule.Schedule(stage, store, rows, progress.show, started).run()
    finally:
        progress.clear()
        remove_folder(folder)
    store.note("elapsed", {"seconds": time.monotonic() - started})
    store.finish()


def main(arguments):
    options = parse(arguments)
    try:
        if options.render:
            terminal.show(render(Store(options.render), options.render), sys.stdout)
            print(f"Made anew: {options.render / 'report.html'}")
            return 0
        if options.against:
            print(against.render(results.report(Store(options.out)), results.report(Store(options.against))))
            return 0
        catch_interrupts()
        store, status, progress = Store(options.out), 0, Progress(sys.stderr)
        try:
            _run(options, store, progress)
        except KeyboardInterrupt:
            progress.say("interrupted: what was made is removed, what was measured is kept; start it again with the "
                         "same options to go on")
            status = 130
        report = render(store, options.out)
        terminal.show(report, sys.stdout)
        print(f"Report: {options.out / 'report.html'}, report.md, report.json; raw data in "
              f"{options.out / 'raw'}")
        return status
    except BenchError as error:
        print(f"strata compare: {error}", file=sys.stderr)
        return 1
    except OSError as error:
        print(f"strata compare: {f'{error.filename}: {error.strerror}' if error.filename else error}", file=sys.stderr)
        return 1
