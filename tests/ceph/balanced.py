"""Runs the tests of tests/clients, unedited, against two servers on Ceph behind haproxy (balanced_server.py).

    balanced.py                                  every file, but for what balanced_exceptions.toml lists
    balanced.py s3_boto3 gcs                     these files
    balanced.py s3_boto3/Boto3.test_copy         one class or test, also if it is listed

Results are printed in GoogleTest's format, which tools/report.py reads."""

import argparse
import concurrent.futures
import contextlib
import fnmatch
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time
import tomllib
import unittest

from ceph_cluster import CephCluster

HERE = pathlib.Path(__file__).resolve().parent
CLIENTS = HERE.parent / "clients"
EXCEPTIONS = HERE / "balanced_exceptions.toml"
WITH_DEBIANS_PYTHON = r".*_old_boto3|csi|csi_.*"  # as in tests/clients/CMakeLists.txt
KILLED_IN = ("s3_boto3", "s3_versions", "gcs", "azure")  # once each: the others then wait up to 20 s for the dead
FILE_SECONDS = 900


def files():
    return sorted(file.name.removesuffix("_test.py") for file in CLIENTS.glob("*_test.py"))


def exceptions(kind, file=EXCEPTIONS):
    """The patterns of all entries under `tests`, or under `not_replaced`."""
    patterns = []
    for section in tomllib.loads(file.read_text()).values():
        for entry in section:
            if not entry.get("reason") or set(entry) - {"reason"} not in ({"tests"}, {"not_replaced"}):
                raise ValueError(f"{file.name}: an entry has a reason, and tests or not_replaced: {entry}")
            patterns += entry.get(kind, [])
    for pattern in patterns:
        if pattern.partition("/")[0] not in files():
            raise ValueError(f"{file.name}: there is no file for {pattern}")
    return patterns


def is_among(name, patterns):
    return any(fnmatch.fnmatchcase(name, pattern + end) for pattern in patterns for end in ("", ".*", "/*"))


def run_here(target):
    """This process becomes the file's, with StrataServer exchanged."""
    sys.path[:0] = [str(CLIENTS), str(HERE.parents[1] / "tools")]
    import run_unittest
    import strata_server
    from balanced_server import BalancedServer, Run
    from pools import Pools

    file, _, chosen = target.partition("/")
    left_out, not_replaced = exceptions("tests"), exceptions("not_replaced")
    run = BalancedServer.run = Run(Pools(), kills=int(target in KILLED_IN))
    strata_server.StrataServer = BalancedServer

    def name_of(test):
        return f"{file}/{type(test).__name__}.{test.id().rpartition('.')[2]}"

    class Result(run_unittest.TimedResult):
        def startTest(self, test):
            run.replaces = not is_among(name_of(test), not_replaced)
            super().startTest(test)

    class Harness(unittest.TestCase):
        """Runs after the file's tests."""
        stale = ()

        def test_two_servers_answered_and_one_was_replaced(self):
            for server in list(run.running):
                server.stop()
            print(f"requests {dict(run.requests)}, replaced {run.replaced} ", end="", file=sys.stderr)
            was_used = run.requests or not self._outcome.result.skipped  # else a client is not installed
            wrong = [*run.problems, *self.stale, *(run.doubts() if was_used and not chosen else ())]
            self.assertFalse(wrong, "\n".join(wrong))

    class Runner(run_unittest.Runner):
        resultclass = Result

        def run(self, test):
            tests = list(run_unittest.tests_of(test))
            if not chosen:
                Harness.stale = [f"{EXCEPTIONS.name}: there is no {pattern}" for pattern in left_out + not_replaced
                                 if pattern.startswith(file + "/")
                                 and not any(is_among(name_of(one), [pattern]) for one in tests)]
                tests = [one for one in tests if file in left_out or not is_among(name_of(one), left_out)]
            return super().run(unittest.TestSuite([*tests, *unittest.defaultTestLoader.loadTestsFromTestCase(Harness)]))

    Harness.__qualname__ = "Harness"
    run_unittest.Runner = Runner
    sys.argv[1:] = [str(CLIENTS / f"{file}_test.py"), *filter(None, [chosen])]
    with contextlib.closing(run):
        run_unittest.main()


def run_apart(target):
    """Whether it passed. Nothing that the file has started outlives it."""
    file = target.partition("/")[0]
    python = "/usr/bin/python3" if re.fullmatch(WITH_DEBIANS_PYTHON, file) else sys.executable
    began = time.monotonic()
    with tempfile.TemporaryFile("w+", errors="replace") as output:
        child = subprocess.Popen([python, __file__, "--here", target], stdout=output, stderr=output,
                                 stdin=subprocess.DEVNULL)
        try:
            child.wait(FILE_SECONDS)
        except subprocess.TimeoutExpired:
            child.send_signal(signal.SIGINT)  # it then stops its servers
            with contextlib.suppress(subprocess.TimeoutExpired):
                child.wait(120)
            child.kill()
        output.seek(0)
        text = re.sub(r"^(\[ +(?:RUN|OK|FAILED|SKIPPED) +\] )", rf"\g<1>{file}/", output.read(), flags=re.MULTILINE)
    passed = child.wait() == 0
    if not passed and "[  FAILED  ]" not in text:
        text += f"[ RUN      ] {file}\n[  FAILED  ] {file}\n"
    print(f"--- {target}: {time.monotonic() - began:.0f} s\n{text}", end="", flush=True)
    return passed


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("targets", nargs="*", metavar="FILE[/CLASS[.TEST]]")
    parser.add_argument("--jobs", type=int, default=2 * len(os.sched_getaffinity(0)), help="files at a time")
    parser.add_argument("--cluster", metavar="CEPH_CONF", help="make the pools in this cluster, and start none")
    parser.add_argument("--here", action="store_true", help=argparse.SUPPRESS)
    given = parser.parse_args()
    if given.here:
        return run_here(*given.targets)
    targets = given.targets or sorted(set(files()) - set(exceptions("tests")))
    with contextlib.ExitStack() as stack:
        os.environ["CEPH_CONF"] = given.cluster or stack.enter_context(CephCluster()).environment["CEPH_CONF"]
        threads = concurrent.futures.ThreadPoolExecutor(given.jobs)
        stack.callback(threads.shutdown, cancel_futures=True)
        return 0 if all(list(threads.map(run_apart, targets))) else 1


if __name__ == "__main__":
    sys.exit(main())
