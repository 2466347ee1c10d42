"""./dev bench crash: what crash-test's recording costs, and how soon a crash state is ready. Mounting needs root."""

import argparse
import os
import pathlib
import shlex
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from typing import Any

from bench.common.documents import parse_json, read_json
from bench.common.processes import BenchError
from bench.object.scratch_server import ScratchServer

RATE_RATIO_MIN = 0.7
READY_RATIO_MAX = 1.25
FOLDER_READY_MS_MAX = 10
FOLDERS = {
    "a file of 1 MiB": "head -c 1M /dev/urandom > db",
    "a file of 1 GiB": "yes | head -c 1G > db",
    "50,000 files": "head -c 1M /dev/urandom > db; seq 50000 | split -l 1 -a 4",
}
# Overwrites pages all over the file, ten in a commit.
COMMITS = """
import os, random, sys
random.seed(1)
db, marks = os.open(os.environ["CRASH_DIR"] + "/db", os.O_RDWR), os.open(os.environ["CRASH_MARKS"], os.O_WRONLY)
for commit in range(int(sys.argv[1]) // 10):
    for _ in range(10):
        os.pwrite(db, random.randbytes(4096), random.randrange(0, os.fstat(db).st_size, 4096))
    os.fdatasync(db)
    os.write(marks, b"%d\\n" % commit)
"""
LOADS = {
    "4 KiB random writes, 32 at once": ["--rw=randwrite", "--bs=4k", "--iodepth=32", "--size=256M"],
    "4 KiB random writes, each flushed": ["--rw=randwrite", "--bs=4k", "--fsync=1", "--size=8M"],
    "1 MiB sequential writes, 8 at once": ["--rw=write", "--bs=1M", "--iodepth=8", "--size=1G"],
}
WORKLOAD = "cd $CRASH_DIR; for n in $(seq 100); do head -c 64K /dev/urandom > $n; sync $n; echo $n > $CRASH_MARKS; done"


def output_of(*words: str, **environment: str) -> str:
    done = subprocess.run(words, env={**os.environ, **environment}, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise BenchError(f"{shlex.join(words[:2])} failed: {done.stderr}{done.stdout}")
    return done.stdout


def crash_test(binary: str, run: str, *options: str, check: str = "true") -> Any:
    return parse_json(output_of(binary, "crash-test", "--json", "--run", run, "--check", check, *options))


def write_rates(binary: str, folder: pathlib.Path, load: list[str], rounds: int) -> tuple[float, float]:
    """MiB/s of a new volume and of a recorded disk, both over NBD on a Unix socket and on the same filesystem."""
    result, socket, data = folder / "fio.json", folder / "nbd.sock", str(folder / "server/data")
    fio = shlex.join(["fio", "--name=load", "--ioengine=nbd", "--output-format=json", f"--output={result}", *load])
    fio += ' --uri="$CRASH_NBD"'

    def rate() -> float:
        return float(read_json(result)["jobs"][0]["write"]["bw_bytes"]) / (1 << 20)

    plain, recorded = [], []
    with ScratchServer(binary, folder / "server", 1, arguments=["--nbd-socket", socket]):
        for _ in range(rounds):
            output_of(binary, "volume", "create", "plain", "1G", "--data", data)
            output_of("sh", "-c", fio, CRASH_NBD=f"nbd+unix:///plain?socket={socket}")
            plain.append(rate())
            output_of(binary, "volume", "delete", "plain", "--data", data)
            crash_test(binary, fio, "--fs", "none", "--states", "1")
            recorded.append(rate())
    return statistics.median(plain), statistics.median(recorded)


def ready_ms(binary: str, filesystem: str, size: str) -> float:
    return 1000 * float(crash_test(binary, WORKLOAD, "--fs", filesystem, "--size", size, "--states", "30",
                                   "--passes", "plain")["ready_seconds"])


def folder_ready_ms(binary: str, setup: str, writes: int) -> float:
    """The checker writes, as a recovery does, so the time includes undoing that."""
    report = crash_test(binary, shlex.join([sys.executable, "-c", COMMITS, str(writes)]), "--passes", "posix",
                        "--setup", f"cd $CRASH_DIR || exit; {setup}", "--states", "50",
                        check="cd $CRASH_DIR && echo recovered 1<> db && echo $$ > lock")
    return 1000 * float(report["ready_seconds"])


def folder_rows(binary: str) -> Iterator[tuple[str, bool]]:
    """Each line, and whether it meets its target."""
    counts = (100, 1000, 10000)
    yield f"{'ms until a folder is ready; writes:':<38}" + "".join(f" {count:>9}" for count in counts), True
    for name, setup in FOLDERS.items():
        times = [folder_ready_ms(binary, setup, count) for count in counts]
        yield f"{name:<38}" + "".join(f" {time:>9.2f}" for time in times), times[0] <= FOLDER_READY_MS_MAX


def rows(binary: str, rounds: int) -> Iterator[tuple[str, bool]]:
    yield from folder_rows(binary)
    yield f"{'MiB/s':<38} {'volume':>9} {'recorded':>9} {'ratio':>6}", True
    with tempfile.TemporaryDirectory(prefix="strata-bench-") as folder:
        for name, load in LOADS.items():
            plain, recorded = write_rates(binary, pathlib.Path(folder), load, rounds)
            yield f"{name:<38} {plain:>9.1f} {recorded:>9.1f} {recorded / plain:>6.2f}", \
                recorded / plain >= RATE_RATIO_MIN
    yield f"{'ms until a state is mounted':<38} {'1 GiB':>9} {'100 GiB':>9} {'ratio':>6}", True
    for filesystem in ("ext4", "xfs"):
        small, large = ready_ms(binary, filesystem, "1G"), ready_ms(binary, filesystem, "100G")
        yield f"{filesystem:<38} {small:>9.1f} {large:>9.1f} {large / small:>6.2f}", large / small <= READY_RATIO_MAX


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev bench crash", description=__doc__)
    parser.add_argument("--binary", default="build/release/strata")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--posix", action="store_true", help="only the pass posix, which needs no root")
    options = parser.parse_args()
    missed = False
    for line, met in folder_rows(options.binary) if options.posix else rows(options.binary, options.rounds):
        missed |= not met
        print(line if met else line + "  missed", flush=True)
    return int(missed)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except BenchError as error:
        sys.exit(f"bench crash: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
