"""The tests that every API's table of parameters must pass."""

import dataclasses
import json
import os
import pathlib
import re
import subprocess
import sys
from collections.abc import Callable

from strata_server import BINARY

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "tools"))
from parameter_tables import ALL, Table  # noqa: E402


@dataclasses.dataclass(frozen=True)
class Failure:
    """The result of a call that got an error."""
    status: int
    code: str
    text: str = dataclasses.field(default="", compare=False)


@dataclasses.dataclass
class Probe:
    """run(value) calls the operation with the parameter, or without it for None. It returns a Failure, or what a
    client can see afterwards, without ids and times that differ from run to run. Runs differ in nothing else."""
    operation: str
    name: str
    run: Callable
    value: object
    control: object = None  # for a parameter that cannot be left out
    error: str = ""  # the code that the value gets, where an error is the effect, as with a condition


class TableCheck:
    """A mixin for an Emulated test case. PARAMETERS=REGEX runs only the probes whose "OPERATION NAME" matches."""
    api = ""
    unprobed = {}  # (operation, name): why no probe can show its effect, and which test does
    maxDiff = None

    def described(self):
        """{operation: names}, from the cloud's own packages. Operations that are not served may be among them."""
        raise NotImplementedError

    def probes(self):
        """Yields the probes. This alone sends no request."""
        raise NotImplementedError

    def setUp(self):
        super().setUp()
        self.table = Table(self.api)
        listed = subprocess.check_output([BINARY, "operations", "--api", self.api, "--json"], timeout=60)
        self.served = {row["name"] for row in json.loads(listed)["operations"] if row["served"]} | {ALL}

    def described_pairs(self):
        return [(operation, name) for operation, names in self.described().items() if operation in self.served
                for name in sorted(names)]

    def test_the_table_has_every_parameter_that_the_cloud_describes(self):
        pairs = self.described_pairs()
        self.assertTrue(pairs)
        self.assertEqual([pair for pair in pairs if not self.table.find(*pair)], [], f"add these to {self.api}.toml")

    def test_the_table_has_the_served_operations(self):
        listed = {*self.table.operations, *self.table.exempt}
        self.assertEqual(listed - self.served, set())
        self.assertEqual(self.served - listed - {ALL, *self.described()}, set())

    def test_every_entry_has_a_probe(self):
        """An entry for all operations needs one for each operation that the cloud describes it for."""
        wanted = {(entry.operation, entry) for entry in self.table.entries}
        wanted |= {(operation, self.table.find(operation, name)) for operation, name in self.described_pairs()}
        for operation, name in [*self.unprobed, *((probe.operation, probe.name) for probe in self.probes())]:
            entry = self.table.find(operation, name)
            self.assertIsNotNone(entry, f"{self.api}.toml lacks {name} of {operation}")
            wanted -= {(operation, entry), (ALL, entry)}
        missing = [(operation, entry.name) for operation, entry in wanted if entry and entry.use != "protocol"]
        self.assertEqual(sorted(missing), [])

    def test_the_server_does_what_the_table_says(self):
        for probe in self.probes():
            label = f"{probe.operation} {probe.name}"
            if re.search(os.environ.get("PARAMETERS", ""), label):
                with self.subTest(label):
                    self.check(probe, self.table.find(probe.operation, probe.name))

    def check(self, probe, entry):
        control = probe.run(probe.control)
        self.control("DELETE", "requests")
        result = probe.run(probe.value)
        calls = self.control("POST", "requests/find", {"api": self.api, "operation": probe.operation})["requests"]
        self.assertTrue(calls, "the probe does not call its operation")
        reported = {name: self.table.find(probe.operation, name) for call in calls for name in call.get("ignored", [])}
        self.assertEqual([name for name, found in reported.items() if not found], [], "the table lacks these")
        self.assertEqual(entry in reported.values(), entry.use == "ignored", f"reported: {list(reported)}")
        if entry.use == "refused" or probe.error:
            self.assertIsInstance(result, Failure)
            self.assertNotIsInstance(control, Failure)
        else:
            self.assertNotIsInstance(result, Failure)
        if entry.use == "refused":
            self.assertIn(re.split("[:.]", entry.name.rstrip("*."))[-1].lower(), result.text.lower())
        elif entry.use == "harmless":
            self.assertEqual(result, control)
        elif probe.error:
            self.assertEqual(result.code, probe.error, result)
        elif entry.use != "ignored":
            self.assertNotEqual(result, control, "the value changes nothing")
            self.assertEqual(probe.run(probe.control), control, "the result changes without the value too")
