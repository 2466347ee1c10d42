"""strata compare --job without a server: what a job file may say, and the row that is made of it."""

import contextlib
import io
import json
import pathlib
import shutil
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT))

from bench.compare import command, job_file  # noqa: E402
from bench.compare.model import KIB, MIB, OBJECT, VOLUME  # noqa: E402
from bench.compare.rows import own_job  # noqa: E402
from bench.compare.store import Store  # noqa: E402
from filled_store import Stage, fill  # noqa: E402

EXAMPLE = (ROOT / "bench/compare/example-job.toml").read_text()
HEAD = "stored_gb = 1\nrate_per_second = 10\nlatency_ms = 50\n"
READ = '[[operation]]\nkind = "read"\nsize = "4 KiB"\n'
CHANGE = READ.replace("read", "change")
WRONG = {
    "": "[[operation]]", "rate = ": "not valid TOML", "a = " + "[" * 5000: "not valid TOML",
    "a." * 2000 + "a = 1": "nested more than 32 levels (at line 1)", "[" + "a." * 2000 + "a]": "nested more than 32",
    "a = " + "{b.c = " * 17 + "1" + "}" * 17: "nested more than 32", "a = [" + "1," * 30_000 + "]": "more than 20,000",
    "#" * 70_000: "at most 64 KiB", HEAD + "operation = [1]": "[[operation]]", HEAD + READ * 9: "1 to 8",
    HEAD + "writer = 2\n" + READ: "unknown key 'writer'; did you mean writers?",
    HEAD + READ + "writers = 2": "operation 1: unknown key 'writers'; it belongs above",
    HEAD + "writers = 1.5\n" + READ: "writers must be a whole number from 1",
    HEAD + "writers = true\n" + READ: "writers must be", HEAD + 'name = "a\\nb"\n' + READ: "name must be one line",
    HEAD + 'remote_clients = "maybe"\n' + READ: "true or false",
    HEAD + "mean_rate_per_second = 11\n" + READ: "to 10, not 11",
    HEAD.replace("= 10", "= nan") + READ: "rate_per_second must be",
    HEAD.replace("stored_gb = 1", "") + READ: "stored_gb is missing",
    HEAD.replace("latency_ms = 50", "") + READ: "toml: latency_ms is missing",
    HEAD + READ + "share = 1\n" + READ: "line 8: operation 2: share is missing",
    HEAD + READ.replace("read", "list"): "kind must be", HEAD + READ.replace("KiB", "KQ"): "a size such as",
    HEAD + READ.replace("4 KiB", "-4K"): "a size such as", HEAD + READ.replace("4 KiB", "4,096"): "a size such as",
    HEAD + READ.replace('"4 KiB"', "4K # each"): 'line 6, column 9); write size = "4K"',
    HEAD + 'name = "open': "at line 4)", HEAD + "size = 512\n" + READ: "line 4: unknown key 'size'; it belongs below",
    HEAD.replace("50", '"50 mss"') + READ: "line 3: latency_ms must be", HEAD.replace("50", '"1s 5"') + READ: "a time",
    HEAD.replace("50", '"2 min"') + READ: "to 60,000", HEAD + READ + 'share = "80%"': "line 7: operation 1: share",
    HEAD + READ + "share = 1\n\n" + READ.replace("4 KiB", "1"): "line 11: operation 2: size must be",
    HEAD + 'operation = [{kind = "x"}]': "line 4: operation 1: kind must be",
    HEAD + READ.replace("4 KiB", "1000"): "multiple of 512", HEAD + READ.replace("4 KiB", "1 GiB"): "to 64 MiB",
    HEAD + READ + "file_size = 8192": "only for kind", HEAD + CHANGE: "file_size is missing",
    HEAD + CHANGE + "file_size = 512": "at least as large"}


class OwnJob(unittest.TestCase):
    def setUp(self):
        self.out = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.out)

    def options(self, content, *more):
        (self.out / "job.toml").write_bytes(content)
        return command.parse(["--quick", "--job", str(self.out / "job.toml"), *more])

    def refusal(self, content, *more):
        with contextlib.redirect_stderr(io.StringIO()) as told, self.assertRaises(SystemExit) as ended:
            self.options(content, *more)
        self.assertEqual(ended.exception.code, 2)
        return told.getvalue()

    def test_a_wrong_file_is_refused_with_its_place_and_reason(self):
        for text, why in WRONG.items():
            self.assertIn(why, self.refusal(text.encode()), text[:200])
        self.assertIn("not valid TOML", self.refusal(bytes(range(256))))
        self.assertIn("--rows", self.refusal(EXAMPLE.encode(), "--rows", "logs"))

    def test_a_file_from_windows_is_the_same_job(self):
        text = EXAMPLE.replace("Thumbnails", "Café")
        for encoding in ("utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "cp1252"):
            for end in ("\r\n", "\r"):
                options = self.options(text.replace("\n", end).encode(encoding))
                self.assertEqual((job_file.parse(options.job), options.flips), (job_file.parse(text), False), encoding)

    def test_sizes_and_times_are_read_as_the_server_reads_them(self):
        def job(old, new):
            return job_file.parse((HEAD + READ).replace(old, new))
        for size, wanted in (("48K", 48 * KIB), ("48 kB", 48 * KIB), ("1M", MIB), ("1 MB", MIB), (" 1mib", MIB),
                             ("0.0625Gi", 64 * MIB), ("1.5 KiB", 1536), ("1.1M", 282 * 4096), ("512 bytes", 512)):
            self.assertEqual(job("4 KiB", size).operations[0].bytes, wanted, size)
        for time, wanted in (("250ms", 250), ("0.5 MS", 0.5), ("1.5s", 1500), ("1 min", 60_000), ("1s500ms", 1500),
                             ("40", 40)):
            self.assertEqual(job("50", f'"{time}"').operations[0].latency_ms, wanted, time)
        for amount, wanted in (("800 GB", 800), ("2T", 2048), ("512M", 0.5), ("800", 800)):
            self.assertEqual(job("gb = 1", f'gb = "{amount}"').stored_gb, wanted, amount)
        self.assertEqual(job('"read"', '"Read"'), job("", ""))
        for word, wanted in (("Yes", True), ("off", False)):
            self.assertIs(job("stored", f'remote_clients = "{word}"\nstored').remote_clients, wanted)

    def test_the_reference_shows_the_example(self):
        self.assertIn(EXAMPLE.partition("\n")[2], (ROOT / "docs/reference/compare.md").read_text())

    def test_the_mix_shares_the_rate_and_the_mean_rate_is_priced(self):
        row = own_job.row(job_file.parse(EXAMPLE))
        self.assertEqual([(need.rate_per_second, need.latency_ms_p99_max) for need in row.needs],
                         [(120, 400), (30, 1000)])
        month = row.workload
        self.assertEqual((month.stored_gb, month.reads_per_month, month.writes_per_month, month.server),
                         (800, 8 * 2_628_000, 2 * 2_628_000, True))

    def test_a_change_costs_objects_the_whole_file_within_bounds(self):
        row = own_job.row(job_file.parse(HEAD.replace("= 10", "= 5000") + CHANGE + 'file_size = "64 MiB"'))
        stage = Stage()
        stage.levels = lambda decisive: [1, decisive, 64]
        points = [point for point in row.points(stage) if not point.paced]
        self.assertEqual([{point.load.bytes for point in points if point.side == side} for side in (OBJECT, VOLUME)],
                         [{64 * MIB}, {4 * KIB}])
        self.assertEqual(max(row.needs[0].clients, *(point.concurrency for point in points)), 4)

    def test_a_rare_operation_gets_the_time_for_its_samples(self):
        self.assertEqual(self.options((HEAD.replace("= 10", "= 0.01") + READ).encode()).seconds, 2.5)

    def test_it_is_decided_by_the_same_rule_and_its_name_is_only_text(self):
        text = EXAMPLE.replace("Thumbnails", "<b>$^$ | '")
        for slow, winners in ((None, ["tie", OBJECT]), (OBJECT, [VOLUME, VOLUME])):
            store = fill(Store(self.out), lambda side, _: 5000 if side == slow else 1,
                         rows=[own_job.row(job_file.parse(text))])
            shutil.rmtree(store.raw / "flips")
            kept = json.loads((self.out / "settings.json").read_text())
            kept["settings"]["job"] = text
            (self.out / "settings.json").write_text(json.dumps(kept))
            (row,) = command.render(store, self.out)["rows"]
            self.assertEqual([row["verdict"]["winner"], row["cloud"]["winner"]], winners)
        self.assertNotIn("<b>$", (self.out / "report.html").read_text())
        self.assertIn("| 48 KiB read/s, 8 at once | 0.20 | 980 | 1 : 5,000 |", (self.out / "report.md").read_text())


if __name__ == "__main__":
    unittest.main(verbosity=2)
