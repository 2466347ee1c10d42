"""The command line, and the order in which things are measured."""

import argparse
import pathlib
import shutil
import sys
import time

from bench.common import machine
from bench.common.command import catch_interrupts
from bench.common.documents import read_json
from bench.common.processes import BenchError
from bench.common.setting import FREE_RESERVE_BYTES, GIB, make_scratch
from bench.compare import against, answers, fio, job_file, markdown, mounts, page, results, schedule
from bench.compare.model import METHOD
from bench.compare.progress import Progress
from bench.compare.rows import ROWS, chosen, own_job
from bench.compare.stage import ROOT, Stage
from bench.compare.store import Store, write_json

PROFILES = ("gp2", "gp3", "io2", "st1")
S3_PROFILES = ("s3-standard", "s3-express")
QUICK_SECONDS, QUICK_RUNS = schedule.QUICK_SECONDS, 3
FULL_SECONDS, FULL_RUNS = 3.5, 5
QUICK_DISK_BYTES, FULL_DISK_BYTES = 4 * GIB, 20 * GIB


def parse(arguments):
    names = [row.name for row in ROWS]
    parser = argparse.ArgumentParser(
        prog="strata compare", description="The storage-choice table, answered by experiment: each row's job "
        "on objects and on a volume, with numbers, pictures, dollars and a verdict.",
        epilog="Starts a server of its own on loopback, with its data in a folder below --out, and removes "
               "all of it at the end. A run that was interrupted goes on when it is started again with the "
               "same options. Rows: " + ", ".join(names) + ".")
    parser.add_argument("--quick", action="store_true",
                        help="short measurements, ends within three minutes; more runs only as time allows")
    parser.add_argument("--rows", help="which, by comma (default: all)")
    parser.add_argument("--job", type=pathlib.Path, metavar="FILE",
                        help="answer for your own job instead: sizes, mix, rate, stored amount, writers and latency "
                             f"limit in TOML, as in {pathlib.Path(__file__).with_name('example-job.toml')}")
    parser.add_argument("--flips", action=argparse.BooleanOptionalAction,
                        help="also measure both over the size of a request and of a changed file (default: when all "
                             "rows run on Strata's own storage)")
    parser.add_argument("--out", type=pathlib.Path, default=None, metavar="DIR",
                        help="where the reports and the raw data go (default strata-compare/quick, /full or /job)")
    parser.add_argument("--runs", type=int, default=None,
                        help=f"interleaved runs of each point, 1 to 25 (default {FULL_RUNS}); one that is "
                             "disturbed or undecided gets more")
    parser.add_argument("--seconds", type=float, default=None,
                        help=f"of each measurement, 0.2 to 60 (default {FULL_SECONDS})")
    parser.add_argument("--profile", choices=PROFILES, default=None, dest="volume_profile",
                        help="let the volume behave like this EBS type in the view of this machine too")
    parser.add_argument("--s3-profile", choices=S3_PROFILES, default=None,
                        help="let our objects be as slow as this service in the view of this machine too")
    parser.add_argument("--s3-endpoint", metavar="URL",
                        help="compare this S3 endpoint instead of our objects; the keys come from "
                             "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Requests there cost money")
    parser.add_argument("--bucket", help="a bucket there, of which only objects that were made are deleted")
    parser.add_argument("--block-device", metavar="PATH",
                        help="compare this device instead of our volume; ALL DATA ON IT IS OVERWRITTEN, so it "
                             "needs --erase too")
    parser.add_argument("--erase", action="store_true", help="allow that")
    parser.add_argument("--fresh", action="store_true", help="discard an interrupted run in --out")
    parser.add_argument("--fio", default=None, help="a fio with the engines http, nbd and io_uring")
    parser.add_argument("--strata", default=default_program(), help="the program to measure")
    parser.add_argument("--render", type=pathlib.Path, metavar="DIR",
                        help="make the reports of DIR anew from its raw data, and nothing else")
    parser.add_argument("--against", type=pathlib.Path, metavar="DIR",
                        help="tell what differs between the run in --out and that in DIR, and nothing else")
    options = parser.parse_args(arguments)
    options.names = names if options.rows is None else [name for name in options.rows.split(",") if name]
    if options.flips is None:
        options.flips = options.rows is None and not (options.job or options.s3_endpoint or options.block_device)
    unknown = [name for name in options.names if name not in names]
    if unknown or not options.names:
        parser.error(f"there is no row {', '.join(unknown) or 'asked for'}; there are {', '.join(names)}")
    if options.job:
        _take_job(parser, options)
    options.runs = options.runs or (QUICK_RUNS if options.quick else FULL_RUNS)
    options.seconds = options.seconds or (QUICK_SECONDS if options.quick else FULL_SECONDS)
    if not 1 <= options.runs <= 25 or not 0.2 <= options.seconds <= 60:
        parser.error("--runs is 1 to 25, --seconds 0.2 to 60")
    if options.block_device and not options.erase:
        parser.error(f"--block-device overwrites all data on {options.block_device}: say --erase to allow it")
    if options.block_device and options.volume_profile:
        parser.error("--profile is for our own volume")
    if options.s3_endpoint and options.s3_profile:
        parser.error("--s3-profile is for our own objects")
    form = "quick" if options.quick else "full"
    options.out = options.out or pathlib.Path("strata-compare", own_job.NAME if options.job else form)
    return options


def _take_job(parser, options):
    """Puts the file's text in place of its name: a run keeps it, so that its report can be made again."""
    if options.rows is not None:
        parser.error("--job runs in place of the rows: leave out --rows")
    try:
        options.job = job_file.read(options.job)
    except BenchError as error:
        parser.exit(2, f"strata compare: {error}\n")
    options.names = [own_job.NAME]
    options.seconds = max(options.seconds or (QUICK_SECONDS if options.quick else FULL_SECONDS),
                          own_job.seconds_min(job_file.parse(options.job)))


def default_program():
    built = ROOT / "build/release/strata"
    return str(built if built.exists() else shutil.which("strata") or built)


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
    (out / "report.md").write_text(markdown.render(report))
    (out / "report.html").write_text(page.render(report))
    return report


def _settings(options):
    return {"method": METHOD, "flips": options.flips, "job": options.job,
            "quick": options.quick, "rows": options.names, "runs": options.runs,
            "seconds": options.seconds, "volume_profile": options.volume_profile,
            "s3_profile": options.s3_profile,
            "s3_endpoint": options.s3_endpoint, "block_device": options.block_device}


def _run(options, store, progress):
    started = time.monotonic()
    options.out.mkdir(parents=True, exist_ok=True)
    mounts.remove_left_over(options.out, options.strata)
    needed = QUICK_DISK_BYTES if options.quick else FULL_DISK_BYTES
    free = shutil.disk_usage(options.out).free
    if free < needed + FREE_RESERVE_BYTES:
        raise BenchError(f"{options.out} has {free / GIB:.0f} GiB free; this needs up to {needed / GIB:.0f} GiB "
                         f"and {FREE_RESERVE_BYTES / GIB:.0f} GiB to spare: choose another --out")
    if store.begin(_settings(options), options.fresh):
        progress.say("going on with a run that was interrupted")
    rows = chosen(_settings(options))
    folder = make_scratch(options.out.absolute())
    try:
        store.note("machine", machine.describe(folder, {"fio": [fio.find(options.fio), "--version"]})
                   | {"build": _build(options.strata)})
        progress.begin("starting a server, and filling its volume and the raw file")
        with Stage(options, folder, progress.say) as stage:
            store.note("stage", stage.describe())
            schedule.Schedule(stage, store, rows, progress.show, started).run()
    finally:
        progress.clear()
        shutil.rmtree(folder, ignore_errors=True)
    store.note("elapsed", {"seconds": time.monotonic() - started})
    store.finish()


def main(arguments):
    options = parse(arguments)
    try:
        if options.render:
            render(Store(options.render), options.render)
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
        print("\n".join(answers.lines(report)))
        print(f"Report: {options.out / 'report.html'}, report.md, report.json; raw data in "
              f"{options.out / 'raw'}")
        return status
    except BenchError as error:
        print(f"strata compare: {error}", file=sys.stderr)
        return 1
