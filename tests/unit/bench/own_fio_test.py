"""strata compare --job my.fio without a server: how a job is read, what fio is given, and how it is decided."""

import os
import pathlib
import random
import sys
import tempfile
import types
import unittest
from unittest import mock

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT))

from bench.common.processes import BenchError  # noqa: E402
from bench.compare import costs, fio, paced, stand_in  # noqa: E402
from bench.compare.cloud_disk import CloudDisk  # noqa: E402
from bench.compare.model import BOTH, GIB, KIB, MIB, OBJECT, VOLUME  # noqa: E402
from bench.compare.own_fio import catalog, decision, run, sides, values  # noqa: E402
from bench.compare.rows import user_job  # noqa: E402
from bench.compare.targets import Bucket, Disk, Nbd  # noqa: E402

STAGE = types.SimpleNamespace(seconds=1, bucket=Bucket("h:1", "b", "key", "secret"), blocks=lambda *_: Nbd("ours"))
WRONG = {
    "": "there is no job", "[global] bs=4k": "there is no job", "bs=4k [a]": "line 1: bs belongs below",
    "[a] iodept=4": "line 2: unknown option 'iodept'; did you mean iodepth?", "[a] --bs=4k": "without --",
    "[a] rw=sideways": "rw must be one of", "[a] bs=0": "bs must be above 0", "[a] numjobs=0": "numjobs must be",
    "[a] size=(9^9^9^9)": "size must be", "[a] size=1/0": "size must be", "[a] size=101%": "a percentage",
    "[a] bssplit=4k/70:8k/70": "add up to 100", "[a] bs=${STRATA_UNSET}": "variable STRATA_UNSET",
    "[a] read_iolog=x": "read_iolog is refused", "[a] ioengine=exec": "[a] (ioengine=exec", "[a] rw=trim": "rw=trim",
    "[a] rate=1m rate_iops=5": "absent where rate", "[a] " * 17: "at most 16", "[a] stonewall " * 65: "at most 64",
    "[a] include\tmy.fio": "include itself", "[a] include\tnone": "no file 'none'"}


class Jobs(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def read(self, words, name="my.fio"):
        """words: the lines of a job, with spaces between them."""
        (self.folder / name).write_text(words.replace(" ", "\n"))
        return user_job.read(self.folder / name)

    def group(self, words, name="my.fio"):
        (streams,) = user_job.plan(self.read(words, name)).groups
        return streams

    def assert_has(self, options, **wanted):
        self.assertEqual({name: options.get(name) for name in wanted}, wanted)


class Translation(Jobs):
    def test_a_wrong_job_is_refused_with_its_reason(self):
        for words, why in WRONG.items():
            with self.assertRaises(BenchError, msg=words) as refused:
                self.read(words)
            self.assertIn(why, str(refused.exception))

    def test_numbers_are_read_as_fio_reads_them(self):
        for text, wanted in (("4k", 4096), ("4KB", 4096), ("4KiB", 4000), ("0x1b", 27), ("(2^10*3+1k)", 4096)):
            self.assertEqual(values.amount(text), wanted, text)
        self.assertEqual((values.amount("4k", 1000), values.amount("4KiB", 1000)), (4000, 4096))
        self.assertEqual([values.microseconds(text) for text in ("500", "10ms", "2s")], [500, 10_000, 2_000_000])

    def test_the_kept_text_needs_neither_included_files_nor_the_environment(self):
        (self.folder / "shared").write_text("blocksize = ${BLOCK} ; a comment\n")
        with mock.patch.dict(os.environ, BLOCK="8k"):
            text = self.read("[global] include\tshared [a] [b] bs=1m [global] bs=16k [c] wait_for_previous", "job.ini")
        (self.folder / "shared").unlink()
        self.assertEqual([[one.sizes for one in group] for group in user_job.plan(text).groups],
                         [[[8 * KIB], [MIB]], [[16 * KIB]]])

    def test_both_sides_get_the_same_mix_and_the_same_total_rate(self):
        (one,) = self.group("[a] readwrite=randrw rwmixwrite=30 bs=8k,16k iodepth=8 numjobs=2 size=512m fdatasync=4 "
                            "rate_iops=7000,3000")
        self.assert_has(sides.on_volume(one, "fsync"), rw="randrw", rwmixread=70, bs="8192,16384", iodepth=8, numjobs=2,
                        size=512 * MIB, offset_increment=512 * MIB, fsync=4, rate_iops="7000,3000")
        self.assert_has(sides.on_objects(one, "b"), rwmixread=70, bs="8192,16384", numjobs=16, rate_iops="875,375")
        self.assertEqual(one.needed_per_second, 20_000)

    def test_synchronous_writes_do_not_fill_the_queue_with_flushes(self):
        (one,) = self.group("[a] rw=write sync=1 iodepth=4 size=4m")
        self.assert_has(sides.on_volume(one, "fsync"), iodepth=1, numjobs=4, fsync=1, size=MIB, offset_increment=MIB)

    def test_what_is_changed_is_named(self):
        for words, note in (("bs=2300", "Replaced: bs (2,300 bytes become 2,560"), ("size=10g", "10 GiB are scaled"),
                            ("ioengine=psync iodepth=8", "Left out: iodepth"), ("numjobs=100", "Replaced: numjobs"),
                            ("direct=0", "Replaced: direct"), ("[b] rw=trim", "Not run: [b]")):
            self.assertIn(note, " ".join(user_job.plan(self.read(f"[a] {words}")).notes))

    def test_no_text_of_a_job_reaches_fio_and_every_option_is_named(self):
        names = [*" ".join((catalog.REPLACED | catalog.LEFT_OUT).values()).replace("*", "x").split(), "ioengine",
                 "name", *catalog.PASSED_TO_BOTH, *catalog.PASSED_TO_VOLUME]
        text = self.read("[theirs] http_s3_key=hidden " + " ".join(f"{name}=theirs" for name in names))
        self.assertNotIn("hidden", text)
        plan, (row,) = user_job.plan(text), user_job.rows(text)
        for side in BOTH:
            fio.write_job_file(self.folder / "made", "made", run.job(plan.groups[0], row.loads[0], side, STAGE))
            self.assertNotIn("theirs", (self.folder / "made").read_text())
        for name in names:
            self.assertRegex(" ".join(row.notes), rf" {name}[ ,.]")

    def test_random_jobs_are_refused_or_within_the_limits(self):
        choose, accepted = random.Random(1), 0
        samples = ["", "0", "1", "3", "70", "999", "4k", "33m", "9t", "50%", "4k,", ",1m", "1k-1g", "4k/1:5k/:1g/", "(",
                   "-1", "randrw", "write:4k", "1ms", "\0", "é"]
        for _ in range(600):
            words = " ".join(f"[a] rw={choose.choice(['rw', 'write'])} " + " ".join(
                f"{name}={choose.choice(samples)}" for name in choose.sample(sorted(catalog.READ), 3)) for _ in "ab")
            try:
                text = self.read(words)
            except BenchError:
                continue
            accepted, plan = accepted + 1, user_job.plan(text, 64 * MIB)
            self.assertLessEqual(user_job.used_bytes(plan), 64 * MIB, words)
            for group in plan.groups:
                self.assertLessEqual(sum(one.processes * one.depth * one.sizes[-1] for one in group), 256 * MIB, words)
                self.assertTrue(all(sides.on_volume(one, "fsync") and sides.on_objects(one, "b") for one in group))
        self.assertGreater(accepted, 30)

    def test_a_large_job_in_toml_is_bounded(self):
        (one,) = self.group('stored_gb=1 rate_per_second=20000 latency_ms=10 [[operation]] kind="change" size="8K" '
                            'file_size="1G"', "my.toml")
        self.assert_has(sides.on_volume(one, "fsync"), size=GIB, bs="8192", fsync=1)
        self.assert_has(sides.on_objects(one, "b"), size=256 * MIB, bs=str(64 * MIB), numjobs=4)
        self.assertEqual((sides.object_parts(one), one.needed_per_second), ((16, 64 * MIB), 20_000))


class Provisioning(Jobs):
    def test_the_disk_follows_the_stated_rate_and_is_what_is_priced(self):
        toml = 'stored_gb=7 rate_per_second={} mean_rate_per_second=1 latency_ms=9 [[operation]] kind="read" size="4K"'
        for words, disk, dollars in (
                ("[a] size=7g", CloudDisk(), 0.8), ("[a] size=7g rate_iops=2000", CloudDisk(), 0.8),
                ("[a] rate_iops=20000", CloudDisk(25_000), 4 + 110), (toml.format(20_000), CloudDisk(25_000), 4 + 110),
                ("[a] rate_iops_min=20000", CloudDisk(25_000), 4 + 110), (toml.format(4000), CloudDisk(5000), 0.8 + 10),
                ("[a] bs=1m rate=800m", CloudDisk(4000, 1000), 0.64 + 5 + 35),
                ("[a] rate_iops=900000", CloudDisk(80_000, 2000), 12.8 + 385 + 75)):
            (row,) = user_job.rows(self.read(words, "my.fio" if words[0] == "[" else "my.toml"))
            self.assertEqual(CloudDisk.of(row.workload.demand), disk, words)
            self.assertAlmostEqual(costs.reckon(costs.load(), row.workload)["per_month"][VOLUME], dollars, msg=words)

    def test_a_queue_too_short_for_the_rate_is_named(self):
        for depth in (4, 64):
            (row,) = user_job.rows(self.read(f"[a] rate_iops=20000 iodepth={depth}"))
            self.assertEqual("Raise iodepth" in " ".join(row.notes), depth == 4)


def record(rate, latency_us=100, client_bound=False, others_share=0, failed=None, in_python=False):
    section = {"operations": rate, "operations_per_second": rate, "bytes_per_second": rate, "latency_us": latency_us,
               "median_us": latency_us, "client_bound": client_bound, "in_python": in_python}
    return {"failed": failed, "others_share": others_share, "steal_share": 0, "disk_disturbed": False,
            "extra": {"sections": [section]}}


class Decision(Jobs):
    def test_the_job_says_what_decides(self):
        for words, objects, volume, winner, why in (
                ("", record(100), record(900), VOLUME, "9 times as fast"),
                ("", record(900), record(100, client_bound=True, in_python=True), "not measured", "in Python"),
                ("", record(100), record(900, client_bound=True, in_python=True), VOLUME, "9 times as fast"),
                ("", record(100), record(120), "tie", "about as fast"),
                ("", record(100, others_share=0.5), record(900), "not measured", "disturbed"),
                ("", record(9000, failed="status 404"), record(900), "not measured", "404"),
                ("rate_iops=500", record(499), record(500), OBJECT, "cheaper"),
                ("rate_iops=500", record(100), record(500), VOLUME, "100 of 500"),
                ("rate_iops=500", record(100), record(200), "neither", "200 of 500"),
                ("rate_iops=500", record(100), record(200, client_bound=True), "not measured", "fio itself"),
                ("rate_iops=20000 iodepth=1024", record(4000), record(3000), "not measured", "fio itself"),
                ("rate_iops=100 numjobs=128", record(100), record(7000), "not measured", "fio itself"),
                ("latency_target=5ms", record(1), record(900, 6000), OBJECT, "the limit is 5 ms")):
            made = decision.decide(self.group(f"[a] {words}"), {OBJECT: [objects], VOLUME: [volume]}, [],
                                   {OBJECT: 1, VOLUME: 2})
            self.assertEqual(made["winner"], winner, made["why"])
            self.assertIn(why, made["why"])

    def test_a_slow_machine_says_nothing_against_the_clouds_volume(self):
        for bare, winner in ((9000, "not measured"), (20_000, "neither")):
            made = decision.decide(self.group("[a] rate_iops=20000 iodepth=64"),
                                   {OBJECT: [record(500)], VOLUME: [record(8000)]}, [], None, [record(bare)])
            self.assertEqual(made["winner"], winner, made["why"])

    def test_python_clients_are_the_limit_only_if_busy_and_behind(self):
        for done, cpu_seconds, bound in ((50, 0.9, True), (50, 0.1, False), (100, 0.9, False)):
            self.assertIs(paced.client_bound([{"rate_per_second": 100}],
                                             [{"latency_us": [1] * done, "cpu_seconds": cpu_seconds}], 1), bound)


class Names(unittest.TestCase):
    def test_fio_cannot_take_a_stand_in_for_another(self):
        self.assertEqual(Disk("a:b").engine()["filename"], r"a\:b")
        for name in ("a#b", "a;b", "${HOME}", "a\nb", "a ", "nbds://h/x", "nbd://h:x/", "nbd+unix:///x", "nbd:h:1"):
            self.assertRaises(BenchError, stand_in.check_name, name)


if __name__ == "__main__":
    unittest.main(verbosity=2)
