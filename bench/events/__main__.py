"""./dev bench events: what a subscriber costs a PUT, and how a backlog drains."""

import argparse
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time
from typing import Any

from bench.common.processes import BenchError
from bench.object.aws_call import AwsCaller
from bench.object.rows import SMALL_BYTES, SmallBodies, key_of
from bench.object.scratch_server import ACCESS_KEY, BUCKET, ScratchServer, control_status
from bench.object.wrk import Wrk, write_put_lists

MIB = 1 << 20
CONNECTIONS = 64
KEYS = 30_000
ROUNDS = 3
RATE_ASKED = 0.8
# The time for an event of the largest backlog, against that of the smallest.
GROWTH_ALLOWED = 1.5
DRAIN_SECONDS_MAX = 1800
QUEUE = "events"
SUBSCRIBER = f"""<QueueConfiguration><Queue>arn:aws:sqs:us-east-1:000000000001:{QUEUE}</Queue>
<Event>s3:ObjectCreated:*</Event></QueueConfiguration>"""

ABSENT = SUBSCRIBER.replace(f":{QUEUE}<", ":absent<")


class Trial:
    """A server whose bucket can send its events to a built-in queue."""

    def __init__(self, server: Any) -> None:
        self.server = server
        self.wrk = Wrk(server.folder)
        self.lists = server.folder / "puts"
        write_put_lists(self.lists, server, [key_of(number) for number in range(KEYS)])

    def status(self) -> Any:
        return control_status(self.server.folder / "data" / "control.sock")

    def command(self, *words: str) -> None:
        subprocess.run([self.server.binary, "events", *words, "--data", self.server.folder / "data"], check=True,
                       capture_output=True)

    def make_queue(self) -> None:
        AwsCaller(self.server.host, "sqs", ACCESS_KEY, self.server.secret).call(
            "POST", "/", body=f"Action=CreateQueue&Version=2012-11-05&QueueName={QUEUE}".encode(),
            more={"content-type": "application/x-www-form-urlencoded"})

    def subscribe(self, rules: str) -> None:
        AwsCaller(self.server.host, "s3", ACCESS_KEY, self.server.secret).call(
            "PUT", f"/{BUCKET}", {"notification": ""},
            f"<NotificationConfiguration>{rules}</NotificationConfiguration>".encode(),
            {"x-amz-skip-destination-validation": "true"})

    def put(self, seconds: int, filler: pathlib.Path, size: int) -> float:
        """PUTs a second."""
        summary, _ = self.wrk.put(self.server.host, [self.server.pid], self.lists, f"/{BUCKET}/", filler, size,
                                  CONNECTIONS, seconds)
        return float(summary["requests"] / summary["microseconds"] * 1e6)

    def drain(self) -> tuple[float, int]:
        """The seconds until nothing waits, and the most memory in use meanwhile."""
        began, memory = time.monotonic(), 0
        while True:
            status = self.status()
            memory = max(memory, status["memory"]["used_bytes"])
            if not status["events"]["waiting"]:
                return time.monotonic() - began, memory
            if time.monotonic() - began > DRAIN_SECONDS_MAX:
                raise BenchError(f"the backlog does not drain: {status['events']}")
            time.sleep(0.02)


def compare_rates(trial: Trial, seconds: int) -> bool:
    trial.make_queue()
    filler = SmallBodies().file(trial.server.folder)
    trial.put(seconds, filler, SMALL_BYTES)
    rates: dict[str, list[float]] = {"": [], SUBSCRIBER: [], ABSENT: []}
    behind = 0.0
    for _ in range(ROUNDS):
        for rules, measured in rates.items():
            trial.subscribe(rules)
            measured.append(trial.put(seconds, filler, SMALL_BYTES))
            if rules == ABSENT:
                trial.command("drop", next(iter(trial.status()["events"]["targets"]))["target"])
            behind = max(behind, trial.drain()[0])
    without, with_one, stored = (statistics.median(measured) for measured in rates.values())
    print(f"PUT of 4 KiB, {CONNECTIONS} clients: {without:,.0f} a second without a subscriber, {with_one:,.0f} with a "
          f"queue: {with_one / without:.2f} x (asked: {RATE_ASKED}); delivery ended at most {behind:.2f} s later\n"
          f"with a queue that is away, so that events are only stored: {stored / without:.2f} x", flush=True)
    return with_one / without >= RATE_ASKED


def drain_backlog(trial: Trial, size: int) -> tuple[float, bool]:
    """The seconds for an event, and whether the server stayed within its memory."""
    trial.subscribe(SUBSCRIBER)  # the queue is not there yet
    nothing = trial.server.folder / "nothing"
    nothing.write_bytes(b"")
    rate = trial.put(1, nothing, len(key_of(0)))
    while (waiting := trial.status()["events"]["waiting"]) < size:
        trial.put(max(1, int((size - waiting) / rate / 2)), nothing, len(key_of(0)))
    trial.make_queue()
    trial.command("retry")
    seconds, memory = trial.drain()
    limit = trial.status()["memory"]["limit_bytes"]
    print(f"backlog of {waiting:,}: drained in {seconds:.2f} s, {seconds / waiting * 1e6:.1f} us an event; "
          f"at most {memory // MIB} of {limit // MIB} MiB in use", flush=True)
    return seconds / waiting, memory <= limit


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev bench events", description=__doc__)
    parser.add_argument("--binary", default="build/release/strata")
    parser.add_argument("--seconds", type=int, default=3, help="of each run of PUTs")
    parser.add_argument("--memory", default="512M", help="the server's --memory")
    parser.add_argument("--backlogs", type=int, nargs="*", default=[100_000, 1_000_000], metavar="EVENTS")
    options = parser.parse_args()
    arguments = ["--memory", options.memory, "--event-backlog", "100000000"]
    drained = []
    with tempfile.TemporaryDirectory(prefix="strata-bench-") as folder:
        with ScratchServer(options.binary, pathlib.Path(folder, "rates"), arguments=arguments) as server:
            good = compare_rates(Trial(server), options.seconds)
        for size in sorted(options.backlogs):
            with ScratchServer(options.binary, pathlib.Path(folder, "backlog"), arguments=arguments) as server:
                drained.append(drain_backlog(Trial(server), size))
    linear = not drained or drained[-1][0] <= GROWTH_ALLOWED * drained[0][0]
    return int(not (good and linear and all(within for _, within in drained)))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except BenchError as error:
        sys.exit(f"bench events: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
