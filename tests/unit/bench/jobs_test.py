"""The files of bench/jobs: what fio is given of them, what is refused, and what does not count as a rate."""

import json
import pathlib
import random
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3]))

from bench.common.processes import BenchError  # noqa: E402
from bench.compare import fio, jobs, responses, rows  # noqa: E402
from bench.compare.model import MIB  # noqa: E402
from bench.compare.store import Store  # noqa: E402
from bench.compare.targets import Nbd  # noqa: E402
from filled_store import Stage  # noqa: E402


class Files(unittest.TestCase):
    def test_each_row_has_one(self):
        self.assertEqual({path.stem for path in jobs.FOLDER.glob("*.fio")}, {row.name for row in rows.ROWS})

    def test_another_number_at_once_changes_the_queue_or_divides_the_range(self):
        seal, read = (Nbd("").job(load, 16, 1, 512 * MIB).options
                      for load in rows.made_of("logs", rows.TEXTS["logs"]).loads)
        names = ("numjobs", "iodepth", "size", "offset_increment", "fsync")
        self.assertEqual(list(map(seal.get, names)), [16, 1, 16 * MIB, 16 * MIB, 1])
        self.assertEqual(list(map(read.get, names)), [1, 16, 512 * MIB, None, None])

    def test_what_would_not_run_as_written_is_refused_by_name(self):
        for more, words in (("filename=other", "line .* filename cannot"), ("runtime=9", "--seconds"),
                            ("bssplit=4k/50:8k/50", "--job"), ("[mine]", r"no section \[mine\]"), ("bs=big", "number"),
                            ("iodepth=3", "8 operations at once .* 3"), ("include mine.inc", "mine.inc"),
                            ("[upload-volume]", "twice"), ("rw=trim", "rw must"), ("size=1g", "beyond the volume")):
            with self.assertRaisesRegex(BenchError, words):
                Nbd("").job(rows.made_of("uploads", rows.TEXTS["uploads"] + more).loads[1], 8, 1, 256 * MIB)

    def test_a_damaged_file_gives_a_row_or_a_message(self):
        choose = random.Random(1)
        for name, text in list(rows.TEXTS.items()) * 200:
            at = choose.randrange(len(text))
            damaged = text[:at] + choose.choice("0=[]\n{²") + text[at + choose.randrange(9):]
            try:
                rows.made_of(name, damaged).points(Stage())
            except BenchError as error:
                self.assertIn(f"{name}.fio", str(error))

    def test_a_run_does_not_continue_with_an_edited_file(self):
        store = Store(pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())))
        store.begin({}, False)  # as earlier versions did
        store.files("logs", "point", 1).with_suffix(".run.json").touch()
        self.assertTrue(store.begin({"job_files": {"logs": "bs=1m"}}, False))
        with self.assertRaisesRegex(BenchError, "logs.fio has changed"):
            store.begin({"job_files": {"logs": "bs=2m"}}, False)


class Errors(unittest.TestCase):
    def test_one_that_fio_went_on_after_counts(self):
        with self.assertRaisesRegex(BenchError, "error 5"):
            fio.checked_jobs(json.dumps({"jobs": [{"error": 0}, {"error": 0, "total_err": 1, "first_error": 5}]}))

    def test_a_log_gives_its_statuses_and_keeps_no_signature(self):
        log = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "log")
        log.write_text("> GET /b/o HTTP/1.1\nAuthorization: x\n< * HTTP/2 200\nHTTP/1.1 404 Not Found\n< fio: so\n")
        with self.assertRaisesRegex(BenchError, "1 of 2 requests got status 404"):
            responses.check(responses.take_from_log(log))
        self.assertEqual(log.read_text(), "fio: so\n")

    def test_reads_without_a_response_do_not_count(self):
        with self.assertRaisesRegex(BenchError, "3 reads, but only 2"):
            responses.check({100: 5, 200: 2}, 3)


if __name__ == "__main__":
    unittest.main(verbosity=2)
