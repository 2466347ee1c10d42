"""matrix_test.py [WORD ...]: runs the cells whose names, such as duckdb_gcs, contain one of the words; or all."""

import contextlib
import os
import signal
import subprocess
import sys
import unittest

import guide
from cells import BUCKET, CELLS, ROOT

sys.path.append(str(ROOT / "tests/clients"))
import own_network  # noqa: E402
from emulated import call  # noqa: E402
from strata_server import StrataServer  # noqa: E402

CELL_SECONDS = 600
REQUESTS_SHOWN = 25
OUTPUT_BYTES_SHOWN = 20_000


class GuideServer(StrataServer):
    """Has the default ports and keys, so that the guide's settings are used as they stand."""

    def __init__(self, *arguments):
        super().__init__(arguments=arguments)
        del self.environment["STRATA_ROOT_USER"], self.environment["STRATA_ROOT_PASSWORD"]

    def command(self):
        return [self.binary, "serve", "--data", str(self.data), "--testing", "--buckets", BUCKET, *self.arguments]

    def requests(self, **filters):
        found = call("POST", self.endpoint + "/_strata/v1/requests/find", filters)[1]["requests"]
        return [" ".join(str(one.get(name, "")) for name in ("status", "operation", "method", "path", "error"))
                for one in found]


class Matrix(unittest.TestCase):
    """Has a test for each cell."""

    def run_python(self, server, arguments, environment):
        """In a process of its own, since a library may hang or abort, and with none of the user's settings."""
        inherited = {name: os.environ[name] for name in ("PATH", "JAVA_HOME") if name in os.environ}
        own = {"HOME": server.folder, "TMPDIR": server.folder, "PYTHONPATH": ROOT / "tests/clients"}
        log = server.folder / "client.log"
        with log.open("w") as output:
            process = subprocess.Popen([sys.executable, "-u", "-X", "faulthandler", *arguments], cwd=server.folder,
                                       env=inherited | own | guide.ENVIRONMENT | environment, start_new_session=True,
                                       stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        try:
            status = process.wait(CELL_SECONDS)
        except subprocess.TimeoutExpired:
            status = f"none after {CELL_SECONDS} s"
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)  # with Spark's JVM
            process.wait(30)
        self.assertIsNone(server.process.poll(), server.log())
        if status != 0:
            self.fail("\n".join([f"exit status {status}", log.read_text(errors="replace")[-OUTPUT_BYTES_SHOWN:],
                                 "The last requests:", *server.requests()[-REQUESTS_SHOWN:]]))
        self.assertEqual(server.requests(status="5xx"), [], "retries hid errors of the server")

    def run_cell(self, name):
        cell = CELLS[name]
        with GuideServer(*["--azure-hns"] if cell.back_end == "datalake" else []) as server:
            self.run_python(server, [ROOT / "tests/lakes/scenario.py", name], cell.environment)

    def test_example_of_the_guide(self):
        with GuideServer() as server:
            self.run_python(server, ["-c", guide.example()], {})


for cell_name in CELLS:
    setattr(Matrix, f"test_{cell_name}", lambda self, name=cell_name: self.run_cell(name))


def main():
    tests = unittest.defaultTestLoader.getTestCaseNames(Matrix)
    words = sys.argv[1:] or [""]
    for word in words:
        if not any(word in test for test in tests):
            sys.exit(f"No cell has '{word}' in its name. There are: {' '.join(CELLS)}")
    try:
        own_network.enter()
    except unittest.SkipTest as error:
        sys.exit(str(error))
    chosen = [Matrix(test) for test in tests if any(word in test for word in words)]
    result = unittest.TextTestRunner(verbosity=2).run(unittest.TestSuite(chosen))
    failed = len(result.failures) + len(result.errors)
    print(f"{result.testsRun - failed} passed, {failed} failed")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()
