"""The manual's benchmark pages: what a report becomes, and that nobody edited the result."""

import contextlib
import io
import pathlib
import re
import shutil
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT))
from bench.common.processes import BenchError  # noqa: E402
from bench.pages import page, readme, tables  # noqa: E402
from bench.pages.__main__ import BENCHMARKS, write  # noqa: E402
from bench.peers.__main__ import OBJECT_JOBS  # noqa: E402


def row(title, ours, other, unit="ops/s", busy=0.0):
    return {"title": title, "against": "nginx", "unit": unit, "reached": 2.0, "reached_unit": "x", "asked": 7.77,
            "busy_share": busy, "ours": [{"value": value, "server_cpu_us": 12.34} for value in ours],
            "other": [{"value": value, "server_cpu_us": None} for value in other]}


def peer(name, rate, missing=""):
    run = {"operations_per_second": rate, "server_cpu_us": 250, "others_share": 0, "steal_share": 0}
    return {"name": name, "missing": missing, "durability": f"what {name} says",
            "runs": [{load.operation: run for load, _, _ in OBJECT_JOBS}]}


class Tables(unittest.TestCase):
    def test_a_row_has_both_rates_and_the_range_of_its_ratio_but_no_target(self):
        table = tables.of_rows({"rows": [row("GET", [100, 400, 900], [100, 200, 300]), row("CPU", [1], [1], "us")]})
        self.assertEqual(table.splitlines()[2:],
                         ["| GET | 400 ops/s | nginx | 200 ops/s | **2.00** (1.00 to 3.00) | 12.3 / - |"])

    def test_a_row_about_cpu_has_the_range_of_the_cpu_ratio(self):
        cpu = row("PUT: CPU", [100], []) | {"other": [{"value": 700, "server_cpu_us": 6.17}]}
        self.assertIn("**2.00** (2.00 to 2.00)", tables.of_rows({"rows": [cpu]}))

    def test_a_disturbed_row_is_marked(self):
        table = tables.of_rows({"rows": [row("GET", [1], [1], busy=0.3)]})
        self.assertIn("| GET † |", table)
        self.assertIn("more than 10% of the cores", table)

    def test_a_peer_has_stratas_rate_over_its_own(self):
        peers = [peer("strata", 3000), peer("absent", 1, "missing"), peer("slow", 1000)]
        lines = tables.of_peers({"halves": {"object": peers}}).splitlines()
        self.assertEqual(lines[0], "| job | strata | slow |")
        self.assertIn("| 3,000/s<br>250 µs | 1,000/s (**3.00 x**)<br>250 µs |", lines[2])
        self.assertIn("what slow says", lines[-1])

    def test_a_printed_table_loses_its_goals(self):
        self.assertEqual(tables.without_goals({"output": "starting\n| a | goal | b |\n|---|---|---|\n| 1 | 2 | 3 |\n"}),
                         "| a | b |\n|---|---|\n| 1 | 3 |")

    def test_versions_are_without_commit_ids(self):
        self.assertEqual(page.versions({"minio": "minio version RELEASE.2025-01-20T14-49-07Z (commit-id=827004c)",
                                        "weed": "version 30GB 4.18 linux", "wrk": "missing"}),
                         "minio RELEASE.2025-01-20, weed 4.18")


class Written(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "docs/reference").mkdir(parents=True)
        for path in ("README.md", *readme.PAGES.values()):
            shutil.copy(ROOT / path, self.root / path)

    def write(self, *peers):
        machine = {"tools": {}, "virtual": True, "cores": 2, "processor": "", "memory_bytes": 0, "kernel": "",
                   "filesystem": ""}
        with contextlib.redirect_stdout(io.StringIO()):
            write("peers", {"halves": {"object": peers}, "machine": machine}, self.root)

    def test_a_new_run_reaches_the_readme(self):
        self.write(peer("strata", 3000), peer("garage", 1), peer("minio", 1200))
        self.assertIn("| PUT / GET of 4 KiB | 2.5 / 2.5 |", (self.root / "README.md").read_text())

    def test_a_run_without_minio_or_with_a_failed_server_changes_nothing(self):
        for why, peers in (("'minio'", [peer("strata", 1), peer("minio", 1, "missing: minio")]),
                           ("strata failed", [peer("strata", 1, "failed: x"), peer("garage", 1), peer("minio", 1)])):
            with self.assertRaisesRegex(BenchError, why):
                self.write(*peers)
        for path in ("README.md", *readme.PAGES.values()):
            self.assertEqual((self.root / path).read_text(), (ROOT / path).read_text())


class Published(unittest.TestCase):
    def test_the_readme_has_the_ratios_of_the_pages(self):
        self.assertEqual((ROOT / "README.md").read_text(), readme.render(ROOT, {}))

    def test_each_page_is_its_method_around_one_table(self):
        for name in BENCHMARKS:
            with self.subTest(name):
                text = (ROOT / f"docs/reference/bench-{name}.md").read_text()
                for part in (page.METHODS / f"{name}.txt").read_text().split("{results}"):
                    self.assertIn(part, text)
                self.assertEqual(len(re.findall(r"^\|---", text, re.M)), 1)


if __name__ == "__main__":
    unittest.main()
