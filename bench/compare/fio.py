"""fio: the jobs on each side, and what its JSON says.

fio's http engine makes one object of each block and is synchronous: its concurrency is the number of its
processes. fio flushes a job's writes in turn, so the concurrency of durable block writes is processes too.
A durable block write is a write and a flush; fio times them apart. The sum of their means is exact. The sums of
their percentiles are kept, marked as such, and decide nothing: latency is judged by paced.py.
"""

import ctypes
import dataclasses
import functools
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys

from bench.common.documents import BadDocument, parse_json
from bench.common.processes import BenchError, Child, Meter
from bench.compare import responses
from bench.compare.model import Measurement
from bench.compare.watch import disk_bytes

PERCENTILES = ("1", "5", "10", "25", "50", "75", "90", "95", "99", "99.5", "99.9")
ENGINES = ("http", "nbd", "io_uring")
ROOT = pathlib.Path(__file__).resolve().parents[2]  # of a checkout, or what an installation calls share/strata
# Debian's fio has no http engine. A checkout builds one (./dev compare), and the packages bring theirs.
# That of conda-forge has no nbd engine: see load_tools.py.
OWN_FIO = (ROOT / "build/fio/fio", ROOT.parent.parent / "lib/strata/fio", ROOT / "build/conda/bin/fio")
NBD_JOB = "nbd_job.py"  # as a Job's program
NOT_IN_A_PATH = re.compile(r"[;#\n]|\$(\{|pagesize|mb_memory|ncpus)")  # job files have no quoting
GRACE_SECONDS = 60
FILL_SECONDS = 300


@dataclasses.dataclass
class Job:
    """secrets: options whose values come from the environment, so that the job file can be shown."""

    options: dict
    secrets: dict = dataclasses.field(default_factory=dict)
    pieces: int = 1  # of fio's requests that make one operation
    environment: dict = dataclasses.field(default_factory=dict)  # what fio needs beside its options
    program: str | None = None  # that runs the job in place of fio, with the same files
    # Of a job with several sections, by name, each on top of `options`: those that run, and those that write the
    # objects for them.
    sections: dict = dataclasses.field(default_factory=dict)
    fills: dict = dataclasses.field(default_factory=dict)

    def reads_objects(self):
        return self.options.get("ioengine") == "http" and not self.options["rw"].endswith("write")


def load_options(load, concurrency, seconds):
    options = {"rw": load.rw, "bs": load.bytes, "randrepeat": 0, "refill_buffers": 1}
    if load.rw.startswith("rand"):
        options["norandommap"] = 1
    if load.read_percent is not None:
        options["rwmixread"] = load.read_percent
    if seconds:
        options |= {"time_based": 1, "runtime": f"{int(seconds * 1000)}ms"}
    return options | {"group_reporting": 1, "lat_percentiles": 1, "clat_percentiles": 0,
                      "percentile_list": ":".join(PERCENTILES), "numjobs": concurrency}


def as_written(job, load, concurrency, span_bytes=None):
    """A target's job with the options of the load's section, if it has one. For another number of operations at once,
    its queue or its processes change, and these divide the same range among them."""
    if load.section is None:
        return job
    options = {name: value for name, value in job.options.items() if name not in ("fsync", "offset_increment")}
    options |= {"numjobs": 1} | ({"iodepth": 1, "size": span_bytes} if span_bytes else {}) | load.section
    processes, depth = options["numjobs"], options.get("iodepth", 1)
    extent = options["size"] + options.get("offset_increment", 0) * (processes - 1)
    if span_bytes and extent > span_bytes:
        raise BenchError(f"the job's size and offset_increment reach beyond the volume's {span_bytes} bytes")
    if processes * depth != concurrency:
        options |= {"numjobs": 1, "iodepth": concurrency} if depth > 1 else {"numjobs": concurrency}
        if options.get("offset_increment"):
            each = max(1, extent // options["numjobs"] // load.bytes) * load.bytes
            options |= {"size": each, "offset_increment": each}
    return dataclasses.replace(job, options=options, pieces=1)


@functools.lru_cache(maxsize=None)
def disk_engine() -> str:
    """For files and devices: io_uring, or libaio where that is refused, as in most containers."""
    setup, parameters_bytes = 425, 120  # io_uring_setup has this number on every architecture
    ring = ctypes.CDLL(None).syscall(setup, 1, ctypes.create_string_buffer(parameters_bytes))
    if ring < 0:
        return "libaio"
    os.close(ring)
    return "io_uring"


def find(asked, needed=ENGINES):
    """The fio to use: one with the engines that are needed. Nothing is built or installed."""
    candidates = [asked] if asked else [*map(str, OWN_FIO), shutil.which("fio")]
    missing = "no fio was found"
    for candidate in filter(None, candidates):
        try:
            engines = subprocess.run([candidate, "--enghelp"], capture_output=True, text=True,
                                     timeout=20, check=False).stdout.split()
        except (OSError, subprocess.TimeoutExpired):
            continue
        lacking = [engine for engine in needed if engine not in engines]
        if not lacking:
            return str(pathlib.Path(candidate).absolute())
        missing = f"{candidate} lacks the engine {lacking[0]}"
    raise BenchError(f"{missing}; give one that has the engines http, nbd and io_uring with --fio PATH. "
                     "In a checkout, ./dev compare builds one")


def document(text):
    """fio writes warnings before the JSON, on the same stream."""
    start = text.find("{")
    if start < 0:
        raise BenchError("fio gave no JSON: " + text[-600:])
    try:
        return parse_json(text[start:])
    except BadDocument as error:
        raise BenchError(f"fio's JSON is broken: {error}") from None


def checked_jobs(text):
    """The jobs of fio's JSON, if none met an error. With continue_on_error, fio only counts them."""
    jobs = document(text).get("jobs")
    if not jobs:
        raise BenchError("fio ran no job")
    for job in jobs:
        if job["error"] or job.get("total_err"):
            raise BenchError(f"fio's job met error {job['error'] or job.get('first_error')}")
    return jobs


def _percentiles(part):
    found = part.get("lat_ns", {}).get("percentile") or part.get("clat_ns", {}).get("percentile", {})
    return {f"{float(name):g}": value / 1000 for name, value in found.items()}


def parse(text, durable=False, pieces=1):
    """A Measurement of fio's JSON: of all its processes together."""
    return parse_job(checked_jobs(text)[0], durable, pieces)


def parse_job(job, durable, pieces):
    sides = [job[name] for name in ("read", "write") if job[name]["total_ios"]]
    if not sides:
        raise BenchError("fio completed no operation")
    out = Measurement(operations=sum(side["total_ios"] for side in sides),
                      operations_per_second=sum(side["iops"] for side in sides),
                      bytes_per_second=sum(side["bw_bytes"] for side in sides))
    # Of a mixed load the slower direction is what its users wait for.
    slowest = max(sides, key=lambda side: _percentiles(side).get("99", 0))
    out.latency_us = _percentiles(slowest)
    out.latency_us_mean = slowest["lat_ns"]["mean"] / 1000
    flush = job.get("sync", {})
    if durable and flush.get("total_ios"):
        more = _percentiles(flush)
        out.latency_us = {name: value + more.get(name, 0) for name, value in out.latency_us.items()}
        out.latency_us_mean += flush["lat_ns"]["mean"] / 1000 / pieces
        out.latency_summed = True
    # job_runtime is the sum over the processes that the group report covers, in milliseconds.
    busy = (job["usr_cpu"] + job["sys_cpu"]) / 100 * job["job_runtime"] * 1000
    out.client_cpu_us = busy / out.operations
    out.extra["written_bytes"] = job["write"]["io_bytes"]
    if pieces > 1:
        out.operations, out.operations_per_second = max(1, out.operations // pieces), out.operations_per_second / pieces
        out.latency_us = {name: value * pieces for name, value in out.latency_us.items()}
        out.latency_us_mean, out.client_cpu_us = out.latency_us_mean * pieces, out.client_cpu_us * pieces
        out.latency_summed = True
    return out


def _section(name, options, secrets):
    for path in (str(options[key]) for key in ("filename", "directory") if key in options):
        if found := NOT_IN_A_PATH.search(path):
            raise BenchError(f"fio cannot be given {path}: it would take {found[0]!r} for a comment or a variable, and "
                             "write to another file; choose another --out")
    # fio reads ${NAME} from its environment.
    return [f"[{name}]", *(f"{key}={value}" for key, value in options.items()),
            *(f"{key}=${{{key}}}" for key in secrets)]


def _fill_options(options):
    """Of the job that writes each object which a job with these options may read."""
    kept = ("ioengine", "filename", "bs", "size", "offset", "refill_buffers", "group_reporting",
            *(("offset_increment", "numjobs") if "offset_increment" in options else ()))
    return {key: value for key, value in options.items() if key in kept or key.startswith("http")} | {"rw": "write"}


def _write_sections(path, job):
    lines = _section("global", job.options, job.secrets)
    for number, (name, options) in enumerate((job.fills | job.sections).items()):
        lines += ["", *_section(name, options | ({"stonewall": 1} if number == len(job.fills) else {}), ())]
    path.write_text("\n".join(lines) + "\n")


def write_job_file(path, name, job):
    """The section `name` is the job. One that reads objects follows a section that writes them, for whoever repeats
    the file on another server."""
    if job.sections:
        _write_sections(path, job)
        return
    lines, options = [f"; run with {key}={value}" for key, value in job.environment.items()], job.options
    if job.reads_objects():
        lines.append("; fio counts a 404 as a read, so the objects must be there first.")
        if job.secrets:
            lines += _section("fill", _fill_options(options), job.secrets)
            options = options | {"stonewall": 1}
    path.write_text("\n".join(lines + _section(name, options, job.secrets)) + "\n")


def _run(command, log, seconds, environment):
    """The exit status; None if it did not end in time."""
    # fio's workers have sessions of their own. Only fio can end them, so it must not be killed with us.
    with Child(command, log, environment, death_signal=signal.SIGTERM) as child:
        try:
            return child.process.wait(seconds)
        except subprocess.TimeoutExpired:
            return None


def execute(program, job, files, seconds, environment, logged=False):
    """Runs a job to its end. files: a path without its suffix; the job, its JSON and its messages
    stay there. logged: the status of each HTTP response is checked, at some cost to the client."""
    json_path, job_path = files.with_suffix(".fio.json"), files.with_suffix(".fio")
    log = files.with_suffix(".log")
    log.unlink(missing_ok=True)
    json_path.unlink(missing_ok=True)
    write_job_file(job_path, files.name,
                   dataclasses.replace(job, options=job.options | responses.LOGGED) if logged else job)
    name = pathlib.Path(job.program or "fio").name
    chosen = job.sections or [files.name] * job.reads_objects()
    start = [job.program or program]
    if job.program == NBD_JOB:
        start, environment = [sys.executable, "-m", "bench.compare.nbd_job"], environment | {"PYTHONPATH": str(ROOT)}
    command = [*(responses.buffered() if logged else ()), *start, "--output-format=json",
               f"--output={json_path}", *(f"--section={one}" for one in chosen), job_path]
    try:
        status = _run(command, log, seconds + GRACE_SECONDS,
                      environment | job.environment | {key: str(value) for key, value in job.secrets.items()})
    finally:
        statuses = responses.take_from_log(log) if logged and log.exists() else {}
    text = json_path.read_text(errors="replace") if json_path.exists() else ""
    for secret in map(str, job.secrets.values()):  # fio tells the options it was given
        text = text.replace(secret, "(secret)")
    if text:
        json_path.write_text(text)
    if status is None:
        raise BenchError(f"{name} did not end within {seconds + GRACE_SECONDS:.0f} s")
    messages = list(dict.fromkeys(log.read_text(errors="replace").splitlines()))
    if status != 0:
        told = "; ".join(messages + text.partition("{")[0].splitlines())
        raise BenchError(f"{name} ended with status {status}: {told[:400]}")
    if not messages:
        log.unlink()
    jobs = checked_jobs(text)
    if logged:
        responses.check(statuses, sum(one["read"]["total_ios"] for one in jobs))
    return text


def measure(stage, job, files, durable=False, pids=(), read=None):
    """Runs a job beside a Meter: fio's numbers, and what the servers (pids) spent meanwhile. A run that met an
    error gives no numbers, but BenchError. read: makes the Measurement of fio's JSON, in place of parse()."""
    before, disk = stage.requests(), disk_bytes(stage.folder)
    meter = Meter(pids).start()
    text = execute(stage.fio, job, files, stage.seconds, stage.environment, job.reads_objects() and not pids)
    meter.stop()
    out = read(text) if read else parse(text, durable, job.pieces)
    out.seconds = meter.seconds
    out.others_share, out.steal_share = meter.others_share, meter.steal_share
    written = out.extra["written_bytes"]
    if written and disk and (pids or job.options.get("filename", "").startswith(str(stage.folder))):
        out.disk_written_bytes = (disk_bytes(stage.folder)[1] - disk[1]) / written
    if pids:
        out.server_cpu_us = meter.server_cpu * 1e6 / out.operations
        if written:
            out.storage_written_bytes = meter.written / written
        out.requests = stage.requests_since(before)
        if job.options.get("ioengine") == "http":  # a mounted bucket asks for names that are not there
            responses.check(responses.counted(out.requests))
    return out
