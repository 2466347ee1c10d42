"""Runs the checks of a release that have not passed since their files last changed, and prints a table of all.
The exit status is 0 when every chosen part has passed."""

import argparse
import contextlib
import os
import pathlib
import signal
import sys
import time

from tools.check_release.parts import Part, git, read_parts
from tools.check_release.results import PASSED, Result, Results, duration
from tools.check_release.running import INTERRUPTS, Runner

FOLDER = pathlib.Path("build/check-release")
PARTS = pathlib.Path("tools/check_release/parts.toml")
INTERRUPTED = 130


def say(text: str) -> None:
    """The results are kept in a file, so the check goes on when its terminal or the reader of its pipe is gone."""
    try:
        print(text, flush=True)
    except OSError:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())  # Python flushes once more at its exit


def options(parts: dict[str, Part]) -> argparse.Namespace:
    width = max(map(len, parts))
    listing = "\n".join(f"  {part.name:{width}} {part.lane or '-':7} {part.minutes:3g}  {part.command}"
                        for part in parts.values())
    parser = argparse.ArgumentParser(prog="./dev check-release", description=__doc__,
                                     epilog="parts, with their lanes and their minutes on two cores:\n" + listing,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="PART", help="only these parts")
    parser.add_argument("--table", action="store_true", help="run nothing")
    parser.add_argument("--again", action="store_true", help="also run the parts that have passed")
    parser.add_argument("--minutes", type=float, default=float("inf"), metavar="N",
                        help="begin no part that would usually end more than N minutes from now")
    parser.add_argument("--jobs", type=int, default=len(os.sched_getaffinity(0)) + 1, metavar="N",
                        help="run at most N parts side by side (default: one more than there are cores)")
    parser.add_argument("--results", type=pathlib.Path, default=FOLDER / "results.json", metavar="FILE",
                        help="where the results are kept (default %(default)s)")
    given = parser.parse_args()
    if given.jobs < 1:
        parser.error("--jobs is at least 1")
    if unknown := [name for name in given.names if name not in parts]:
        parser.error(f"there is no part {', '.join(unknown)}; --help lists them")
    return given


def run_parts(parts: list[Part], results: Results, given: argparse.Namespace) -> None:
    def ended(part: Part, result: Result) -> None:
        results.record(part, result)
        say(f"{part.name}: {result.state}")

    def is_due(part: Part) -> bool:
        has_time = (time.monotonic() - began) / 60 + part.minutes <= given.minutes
        return has_time and not part.missing() and (given.again or results.state(part) != PASSED)

    began = time.monotonic()
    waiting = list(filter(is_due, parts))
    with contextlib.closing(Runner(given.jobs, ended)) as runner:
        while waiting:
            part = runner.first_with_room(waiting)
            if part is None:
                runner.wait_for_one()
                waiting = list(filter(is_due, waiting))
                continue
            waiting.remove(part)
            commit = git("rev-parse", "HEAD")
            if commit is None or part.changed_since(commit):
                say(f"{part.name}: not begun: a result belongs to a commit, so commit your changes first")
                continue
            log = FOLDER / f"{part.name}.log"
            say(f"{part.name}: about {part.minutes:g} min; the output goes to {log}")
            runner.start(part, commit, log)
        runner.wait_for_all()
    say(f"This run took {duration(time.monotonic() - began)}")


def interrupt_once() -> None:
    """A part has a session of its own, so these signals do not reach it. Only the first one raises."""
    first = iter([True])

    def interrupt(*_: object) -> None:
        if next(first, False):
            raise KeyboardInterrupt

    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, interrupt)
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # as nohup leaves it
        signal.signal(signal.SIGHUP, interrupt)


def main() -> int:
    parts = read_parts(PARTS)
    given = options(parts)
    chosen = [parts[name] for name in dict.fromkeys(given.names or parts)]
    try:
        results = Results(given.results)
    except (OSError, ValueError, TypeError, AttributeError) as error:
        sys.exit(f"{given.results} holds no results: {error}")
    interrupt_once()
    status = 0
    try:
        try:
            if not given.table:
                run_parts(chosen, results, given)
        finally:
            # Git inherits the mask. If an interrupt ended it, the table would show a passed part as outdated.
            signal.pthread_sigmask(signal.SIG_BLOCK, INTERRUPTS)
    except KeyboardInterrupt:
        say("Interrupted. The same command goes on with the parts that have no result.")
        status = INTERRUPTED
    say(results.table(parts.values()))
    return status or int(any(results.state(part) != PASSED for part in chosen))


if __name__ == "__main__":
    sys.exit(main())
