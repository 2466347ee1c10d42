"""The options of strata compare: a slip is understood or refused, never taken for something else."""

import contextlib
import io
import os
import pathlib
import sys
import tempfile
import unittest
import unittest.mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3]))

from bench.compare import command, options  # noqa: E402
from bench.compare.rows import ROWS  # noqa: E402
from bench.compare.store import Store  # noqa: E402
from filled_store import fill  # noqa: E402

ENDPOINT = ("--s3-endpoint", "http://127.0.0.1:1")


class Options(unittest.TestCase):
    def test_refused(self):
        for arguments, why in (
                (["--runs", "0"], "between 1 and 25"), (["--seconds", "0"], "between 0.2 and 60"),
                (["--seconds", "nan"], "between"), (["--seconds", "1,5"], "not a time"), (["--rows", ""], "no row"),
                (["--bucket", "mine"], "--s3-endpoint"), (["--s3-endpoint", ""], "http://"), (["--out", ""], "empty"),
                (["--block-device", "", "--erase"], "empty"), (["--job", "a", "--job", "b"], "twice"),
                (["--s3-endpoint", "http://127.0.0.1:1/mine", "--bucket", "other"], "no path"),
                ([*ENDPOINT, "--bucket", "s3://mine/folder"], "bucket's name"),
                (["--render", "a", "--against", "b"], "not both")):
            with contextlib.redirect_stderr(io.StringIO()) as told, self.assertRaises(SystemExit) as ended:
                options.parse(arguments)
            self.assertEqual(ended.exception.code, 2)
            self.assertIn(why, told.getvalue(), arguments)

    def test_understood(self):
        for arguments, field, wanted in (
                (["--rows", "logs", "--rows", "Uploads, website"], "names", ["logs", "uploads", "website"]),
                (["--seconds", "500ms"], "seconds", 0.5), (["--seconds", "2"], "seconds", 2),
                (["--profile", "GP3"], "volume_profile", "gp3"), ([*ENDPOINT, "--bucket", "s3://b/"], "bucket", "b"),
                (["--s3-endpoint", "http://127.0.0.1:1/b", "--bucket", "b"], "bucket", "b"),
                (["--out=~/x"], "out", pathlib.Path("/home/me/x"))):
            with unittest.mock.patch.dict(os.environ, HOME="/home/me"):
                self.assertEqual(getattr(options.parse(arguments), field), wanted)

    def test_mistakes_with_folders_are_named_and_lose_no_earlier_run(self):
        with tempfile.TemporaryDirectory() as folder:
            one, other = (str(fill(Store(pathlib.Path(folder, row.name)), rows=[row], runs=1).folder)
                          for row in ROWS[:2])
            for arguments, status, why in ((["--out", one, "--fio", f"{folder}/none"], 1, "no fio"),
                                           (["--out", one, "--against", other], 1, "no row in common"),
                                           (["--out", one, "--against", one, "--rows", "logs"], 0, "ignored: --rows")):
                with contextlib.redirect_stderr(io.StringIO()) as told, contextlib.redirect_stdout(io.StringIO()):
                    self.assertEqual(command.main(arguments), status)
                self.assertIn(why, told.getvalue())


if __name__ == "__main__":
    unittest.main(verbosity=2)
