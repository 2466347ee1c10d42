"""The limits on the JSON and TOML that the benchmarks read."""

import json
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3]))

from bench.common import documents  # noqa: E402
from bench.common.processes import BenchError  # noqa: E402
from bench.compare.store import Store  # noqa: E402

MARKS = "[{.," * 100


class Documents(unittest.TestCase):
    def test_strings_and_comments_of_toml_neither_count_nor_hide_a_key(self):
        for line in (f"# \"'{MARKS}", f"s = '{MARKS}\\'", f's = "\\"#{MARKS}\\\\"', 's = ""', f'"{MARKS}" = 1',
                     "s = " + "'" * 3 + "\n" + MARKS + "'" * 4, 's = """\\"""\n' + MARKS + '"' * 5,
                     "s = [ # ]\n" + "1.5, 07:32:00.5,\n" * 100 + "]"):
            with self.subTest(line[:12]):
                self.assertEqual(documents.parse_toml(line + "\nb.b = 1")["b"], {"b": 1})
                self.assertRaisesRegex(BenchError, "32 levels", documents.parse_toml, f"{line}\n{'b.' * 40}b = 1")

    def test_strings_of_json_neither_count_nor_hide_a_level(self):
        value = ["\\", '"' + MARKS, '\\"']
        self.assertEqual(documents.parse_json(json.dumps(value)), value)
        self.assertRaisesRegex(BenchError, "64 levels", documents.parse_json, json.dumps(value)[:-1] + "," + "[" * 64)

    def test_a_stored_run_past_a_limit_is_refused_by_its_name(self):
        with tempfile.TemporaryDirectory() as folder:
            for text, why in (("[" * 100_000, "64 levels"), ("[" + "0," * documents.JSON_VALUES_MAX + "0]", "values")):
                pathlib.Path(folder, "settings.json").write_text(text)
                self.assertRaisesRegex(BenchError, "settings.json: .*" + why, Store(pathlib.Path(folder)).settings)


if __name__ == "__main__":
    unittest.main()
