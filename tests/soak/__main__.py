"""Runs the whole system under seeded work and faults, round after round, and checks that nothing acknowledged is
lost."""

import argparse
import collections
import itertools
import os
import pathlib
import random
import shutil
import sys
import tempfile
import time
import traceback

import small_disk

from . import closing, plan
from .one_round import Round
from .system import System

DISK = "2g"


def fixed_choice(text):
    name, _, value = text.partition("=")
    if value not in plan.CHOICES.get(name, ()):
        known = ", ".join(f"{name}={'|'.join(dict.fromkeys(values))}" for name, values in plan.CHOICES.items())
        raise argparse.ArgumentTypeError(f"'{text}' is none of {known}")
    return name, value


def read_arguments():
    parser = argparse.ArgumentParser(prog="./dev test --soak", description=__doc__)
    parser.add_argument("seconds", type=int, help="no round begins after this time; 0 runs one round")
    parser.add_argument("--seed", type=int, default=random.SystemRandom().randrange(10**9),
                        help="of the first round; each further round takes the next number")
    parser.add_argument("--set", type=fixed_choice, action="append", default=[], metavar="NAME=VALUE",
                        help="fixes a part of the set-up, as a round prints it")
    parser.add_argument("--phases", type=int, choices=range(1, 9), default=8, help="most phases in a round")
    return parser.parse_args()


def run_round(seed, options):
    """What was done, or None if the round failed."""
    setup, phases = plan.draw(seed, dict(options.set), options.phases, may_fill=small_disk.mounted() is not None)
    print(f"round {seed}: {setup}, {len(phases)} phases", flush=True)
    folder = pathlib.Path(tempfile.mkdtemp(prefix=f"strata-soak-{seed}-"))
    with tempfile.TemporaryDirectory(dir=small_disk.mounted()) as disk, \
            System(setup, seed, pathlib.Path(disk), folder) as system:
        try:
            system.start()
            Round(system).run(phases)
        except Exception:
            traceback.print_exc(file=sys.stdout)
            fixed = "".join(f" --set {name}={value}" for name, value in options.set)
            print(f"FAILED in {system.phase}; the servers' logs are in {folder}\n"
                  f"this round again: ./dev test --soak 0 --seed {seed} --phases {options.phases}{fixed}")
            return None
    shutil.rmtree(folder)
    return system.counts


def main():
    options = read_arguments()
    if os.geteuid() != 0:
        print("The disk is never filled in this run: mounting a small one takes root.")
    elif small_disk.mounted() is None:
        return small_disk.run_on("ext4", DISK, "-m", __package__, *sys.argv[1:])
    closing.guard_starts()
    began, totals = time.monotonic(), collections.Counter()
    for seed in itertools.count(options.seed):
        counts = run_round(seed, options)
        if counts is None:
            return 1
        totals.update(counts, rounds=1)
        if (seconds := time.monotonic() - began) >= options.seconds:
            print(f"passed in {seconds:.0f} s: " + ", ".join(f"{n} {what}" for what, n in sorted(totals.items())))
            return 0


if __name__ == "__main__":
    sys.exit(main())
