"""The rates beside the answers of strata compare: where they stand, up to which a limit is kept, and the raw disk."""

import contextlib
import json
import os
import pathlib
import re
import shutil
import sys
import tempfile
import unittest
import unittest.mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3]))

from bench.compare import against, answers, baseline, ceilings, markdown, page, results, terminal  # noqa: E402
from bench.compare.model import MACHINE, OBJECT, RAW, VOLUME  # noqa: E402
from bench.compare.numbers import Pen  # noqa: E402
from bench.compare.rows import ROWS  # noqa: E402
from bench.compare.store import Store  # noqa: E402
from bench.compare.targets import Disk  # noqa: E402
from filled_store import fill  # noqa: E402

_, DATABASE, _, _, RANDOM_IO, SHARING, FILESYSTEM = ROWS
(READ, WRITE, _), (READS, WRITES) = RANDOM_IO.loads, RANDOM_IO.needs


class WithStore(unittest.TestCase):
    def setUp(self):
        self.out = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.out)
        self.store = Store(self.out)

    def filled(self, *rows, objects=4.5, volume=1, raw=0.5, **more):
        """With these milliseconds at p99, and 1 / 1.02 operations in that time."""
        fill(self.store, lambda side, _: {OBJECT: objects, VOLUME: volume, RAW: raw}[side], rows=rows, **more)
        return results.report(self.store)

    def changed(self, files, change):
        for path in self.store.raw.glob(files):
            record = json.loads(path.read_text())
            path.write_text(json.dumps(record | change(record)))
        return results.report(self.store)

    @staticmethod
    def cells(report):
        return [cells[1:] for cells in answers.rate_table(Pen(report), MACHINE)]


class Rates(WithStore):
    def test_either_comes_with_both_rates_and_their_ratio_everywhere(self):
        for old in (False, True):
            report = self.filled(RANDOM_IO, old=old)
            with unittest.mock.patch("bench.compare.charts.available", lambda: False):
                first_screen = page.render(report).split("</table>")[1]
            for text in ("\n".join(terminal.lines(report)), markdown.render(report), against.render(report, report),
                         re.sub("</td>", " ", re.sub("<(?!/td)[^>]*>", "", first_screen))):
                for what in ("write/s, 32 at once", "read/s within 10 ms", "write/s within 20 ms"):
                    self.assertRegex(text, what + r"\D+218\D+980\D+1 : 4\.5")

    def test_every_row_has_a_ratio(self):
        table = answers.rate_table(Pen(self.filled(*ROWS)), MACHINE)
        self.assertEqual([cells[4] for cells in table if cells[0]], ["1 : 4.5"] * 7)

    def test_a_row_that_was_not_tried_gives_the_reason(self):
        self.assertEqual(answers.warnings(self.filled(FILESYSTEM)), [])
        report = self.changed("filesystem/save-*", lambda _: {"failed": "not tried: it needs root"})
        self.assertIn("Not all of VM filesystem was measured: it needs root.", answers.warnings(report))
        self.assertEqual(answers.untried(self.changed("filesystem/save-*", lambda _: {"failed": "s3fs ended"})), [])

    def test_the_ratio_says_which_side_is_faster(self):
        self.assertEqual(self.cells(self.filled(DATABASE, objects=1, volume=4.5))[-1][1:],
                         ["980", "218", "4.5 : 1"])

    def test_a_missing_rate_says_why(self):
        self.filled(FILESYSTEM)
        for why, words in (("s3fs ended", "failed"), ("not tried: no root", "not measured")):
            report = self.changed("filesystem/save-object-*", lambda _: {"failed": why})
            self.assertEqual(self.cells(report)[-1], ["file save/s, 4 at once", words, "980", "-"])
        self.assertEqual(self.cells(self.changed("filesystem/save-*", lambda _: {"failed": why}))[-1][1:3], [words] * 2)
        self.filled(SHARING)
        for path in self.store.raw.glob("sharing/share-volume-*"):
            path.unlink()
        self.assertEqual(self.cells(results.report(self.store))[-1][1:], ["218", "cannot do it", "-"])

    def test_both_sides_show_the_same_statistic_in_the_same_unit(self):
        for objects, wanted in ((2500, ["p50 1,275 ms", "p50 0.2 ms"]), (4, ["max 4.1 ms", "max 0.41 ms"])):
            self.filled(DATABASE, objects=objects, volume=0.4)
            report = self.changed("database/job-object-*", lambda record: {
                "samples_us": {name: some[::20] for name, some in record["samples_us"].items()}})
            self.assertEqual(answers.table(Pen(report), MACHINE)[0][3:5], wanted)

    def test_a_side_above_the_raw_disk_is_named_and_keeps_its_figure(self):
        self.assertEqual(answers.warnings(self.filled(DATABASE)), [])
        report = self.filled(DATABASE, raw=2)
        (ratios,) = report["rows"][0]["ratios"]
        self.assertEqual((ratios["above_raw"], ratios["operations_per_second"]["volume_to_raw"]), ([VOLUME], 2))
        self.assertIn("Faster than the raw disk: the volume in Database files", answers.warnings(report)[0])
        report["settings"]["block_device"] = "/dev/faster"
        self.assertEqual(answers.warnings(report), [])

    def test_a_lower_latency_than_the_raw_disks_is_named_too(self):
        self.filled(DATABASE)
        report = self.changed("database/job-raw-*", lambda record: {
            "samples_us": {name: [one * 3 for one in some] for name, some in record["samples_us"].items()}})
        self.assertRegex(" ".join(answers.warnings(report)), r"the volume in Database files \(.*, median latency\)")


class Terminal(WithStore):
    def test_the_longest_words_fit_into_100_columns(self):
        report = self.filled(*ROWS, objects=60_000, volume=45, busy=["uploads"])
        report["rows"][1]["title"] = "W" * 40
        report["rows"][1]["ratios"][0]["short"] = "63.99 MiB change"
        report["rows"][1]["ratios"][0]["operations_per_second"][VOLUME] = None
        self.assertLessEqual(max(map(len, terminal.lines(report))), 100)

    def test_only_a_terminal_gets_colour_and_it_changes_no_column(self):
        report = self.filled(DATABASE)
        plain = "\n".join(terminal.lines(report)) + "\n"
        for variables, coloured in (({}, True), ({"NO_COLOR": "1"}, False), ({"TERM": "dumb"}, False)):
            ours, theirs = os.openpty()
            self.addCleanup(os.close, ours)
            with open(theirs, "w") as stream, unittest.mock.patch.dict(os.environ, variables, clear=True):
                terminal.show(report, stream)
            shown = b""
            with contextlib.suppress(OSError):  # its end
                while more := os.read(ours, 4096):
                    shown += more
            self.assertEqual(b"\x1b[" in shown, coloured)
            self.assertEqual(re.sub(r"\x1b\[[\d;]*m|\r", "", shown.decode()), plain)
        report["rows"][0]["title"] = "Database filés"
        with open(self.out / "file", "w", encoding="ascii") as file:
            terminal.show(report, file)
        self.assertEqual((self.out / "file").read_text(), plain.replace("files", "fil?s"))


class Baseline(unittest.TestCase):
    def test_every_way_keeps_the_durability_and_the_number_in_flight(self):
        for load, direct in ((READ, False), (READ, True), (WRITE, True)):
            for job in baseline.ways(Disk("/x", direct).job(load, 8, 1, 1 << 20), load, 8).values():
                options = job.options
                self.assertLessEqual(options["numjobs"] * options["iodepth"], 8)
                self.assertEqual(options.get("sync") == "dsync" or options.get("fdatasync") == 1, load.durable)
                self.assertNotIn("fsync", options)

    def test_cached_reads_use_every_core(self):
        plain = Disk("/x", False).job(READ, 32, 1, 1 << 20)
        with unittest.mock.patch("os.sched_getaffinity", lambda _: range(6)):
            self.assertEqual([job.options["numjobs"] for job in baseline.ways(plain, READ, 32).values()], [6])


class Ceilings(unittest.TestCase):
    def search(self, storage, need=READS, side=VOLUME, operations=1000):
        """storage: gives (operations a second, p99 in ms) of a number at once. Gives those tried, and what is said."""
        records = []
        while level := (search := ceilings.Search(RANDOM_IO, need, records, MACHINE, side)).next_level():
            rate, p99 = storage(level)
            records.append({"operation": need.operation, "view": MACHINE, "side": side, "concurrency": level,
                            "operations": operations, "operations_per_second": rate, "failed": not rate and "refused",
                            "latency_us": {"99": p99 * 1000, "99.5": p99 * 1500, "99.9": p99 * 3000},
                            "others_share": 0, "steal_share": 0, "disk_disturbed": False})
        found = search.describe()
        return [one["concurrency"] for one in records], found and (found["bound"], found["operations_per_second"])

    def test_it_is_the_fastest_run_within_the_limit(self):
        for storage, tried, found in (
                (lambda n: (100 * n, n), [32, 8, 16], ("limit", 800)),
                (lambda n: (100 * n, n / 4), [32, 64], ("limit", 3200)),
                (lambda n: (9000 - n, 1), [32, 64], ("full speed", 8968)),
                (lambda n: (100 * n, 1), [32, 64], ("at least", 6400)),
                (lambda n: (30 * n, 190), [32, 1], ("never", None)),
                (lambda n: (100 * n * (n < 64), 1), [32, 64], ("at least", 3200)),
                (lambda n: (0, 0), [32], None)):
            self.assertEqual(self.search(storage), (tried, found))

    def test_too_few_operations_for_a_p99_are_judged_by_the_slowest(self):
        self.assertEqual(self.search(lambda n: (100 * n, n), operations=100)[1], ("limit", 200))

    def test_a_write_and_its_flush_are_bounded_by_a_higher_percentile(self):
        self.assertEqual([self.search(lambda n: (100 * n, n), WRITES, side)[1] for side in (OBJECT, VOLUME)],
                         [("limit", 1600), ("limit", 800)])


if __name__ == "__main__":
    unittest.main(verbosity=2)
