"""Which programs strata compare takes for the load, and that it never hides or mixes them."""

import contextlib
import io
import json
import os
import pathlib
import sys
import tempfile
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2]))

from bench.common.processes import BenchError  # noqa: E402
from bench.compare import against, charts, command, fio, lesson, load_tools, results, terminal  # noqa: E402
from bench.compare.load_tools import LoadTools  # noqa: E402
from bench.compare.rows import ROWS  # noqa: E402
from bench.compare.store import Store, write_json  # noqa: E402
from tests.unit.bench.filled_store import fill  # noqa: E402


class Tools(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.strata, self.nbd_load = self.program("strata"), self.program("nbd_load")
        self.without_nbd = self.program("own-fio", "http io_uring")
        self.enterContext(mock.patch.object(fio, "OWN_FIO", [self.without_nbd]))
        self.enterContext(mock.patch.dict(os.environ, PATH=str(self.folder)))

    def program(self, name: str, prints: str = "") -> str:
        path = self.folder / name
        path.write_text(f"#!/bin/sh\necho {prints}\n")
        path.chmod(0o755)
        return str(path)

    def test_a_fio_with_all_engines_is_preferred_unless_another_is_named(self) -> None:
        whole, both = self.program("fio", "http nbd io_uring"), LoadTools(self.without_nbd, self.nbd_load)
        self.assertEqual(load_tools.find(None, self.strata), LoadTools(whole))
        self.assertEqual(load_tools.find(self.without_nbd, self.strata), both)
        self.program("fio", "nbd io_uring")
        self.assertEqual(load_tools.find(None, self.strata), both)

    def test_what_nbd_load_cannot_run_goes_to_a_second_fio_or_to_python(self) -> None:
        self.assertEqual(load_tools.find(None, self.strata, built_in=False).settings(), {"volume_load": "nbd_job.py"})
        second = self.program("fio", "nbd io_uring")
        found = load_tools.find(None, self.strata, built_in=False)
        self.assertEqual((found, found.settings()), (LoadTools(self.without_nbd, second), {}))

    def test_what_is_missing_is_named_with_the_remedy(self) -> None:
        with self.assertRaisesRegex(BenchError, "lacks the engine http.*dev compare"):
            load_tools.find(self.program("other", "nbd io_uring"), self.strata)
        os.unlink(self.nbd_load)
        with self.assertRaisesRegex(BenchError, "lacks the engine nbd.*nbd_load.*dev compare"):
            load_tools.find(None, self.strata)
        self.assertEqual(load_tools.find(None, self.strata, needs_nbd=False), LoadTools(self.without_nbd))

    def test_other_benches_still_need_the_engine(self) -> None:
        with self.assertRaisesRegex(BenchError, "lacks the engine nbd"):
            fio.find(None)

    def test_a_run_continues_only_with_the_program_that_began_it(self) -> None:
        self.enterContext(mock.patch("shutil.disk_usage", return_value=mock.Mock(free=1 << 40)))
        fios = {"fio": self.program("whole", "http nbd io_uring"), "nbd_load": self.without_nbd}

        def begin(out: str, tool: str) -> str:
            """The run stays unfinished, as this strata is no server."""
            with contextlib.redirect_stderr(io.StringIO()) as told:
                command.main(["--strata", self.strata, "--fio", fios[tool], "--out", str(self.folder / out)])
            return told.getvalue()
        for then, now in (("fio", "nbd_load"), ("nbd_load", "fio")):
            out = f"by-{then}"
            begin(out, then)
            Store(self.folder / out).files("row", "point", 1).with_suffix(".run.json").touch()
            self.assertIn(f"loaded by {then}, and this one would use {now}", begin(out, now))
            self.assertIn("going on with a run", begin(out, then))

    def test_every_form_of_the_report_names_nbd_load(self) -> None:
        store = fill(Store(self.folder), runs=1, rows=ROWS[:1])
        by_fio = results.report(store)
        self.assertNotIn("nbd_load", json.dumps(by_fio) + " ".join(terminal.lines(by_fio)))
        settings = store.settings() | load_tools.find(None, self.strata).settings()
        write_json(self.folder / "settings.json", {"finished": True, "settings": settings})
        with mock.patch.object(charts, "available", return_value=False):
            report = command.render(store, self.folder)
        self.assertEqual(report["settings"]["volume_load"], "nbd_load")
        for text in (" ".join(terminal.lines(report)), (self.folder / "report.md").read_text(),
                     (self.folder / "report.html").read_text()):
            self.assertIn("came from nbd_load, not from fio", text)
        self.assertIn("fio in --against, nbd_load in --out", against.render(report, by_fio))
        self.assertNotIn("Not the same", against.render(report, report))
        self.assertIn("nbd_load loaded the volume, not fio", lesson.objections(report))


if __name__ == "__main__":
    unittest.main(verbosity=2)
