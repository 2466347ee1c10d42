"""./dev test FOLDER: what it refuses, and what it compiles after an edit, in a small project."""

import pathlib
import re
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
PROJECT = f"""cmake_minimum_required(VERSION 3.25)
project(small CXX)
include("{ROOT}/cmake/strata_edited.cmake")
file(GLOB sources *.cc)
add_library(small OBJECT ${{sources}})
strata_group_unedited(small 3 ${{sources}})
"""


def run(*command, folder=ROOT):
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=100)


class Arguments(unittest.TestCase):
    def test_an_unknown_folder_is_refused_with_the_names_of_the_known_ones(self):
        ended = run("./dev", "test", "s4")
        self.assertEqual(ended.returncode, 2)
        self.assertLessEqual({"s3", "nbd", "replica", "crash"}, set(ended.stderr.split()))

    def test_each_way_to_name_a_folder_gets_as_far_as_the_options(self):
        for name in ("s3", "unit/s3", "tests/unit/s3/", "./tests/unit/s3"):
            with self.subTest(name):
                ended = run("./dev", "test", name, "--only")
                self.assertEqual((ended.returncode, ended.stderr.split()[0]), (2, "usage:"))


class Groups(unittest.TestCase):
    def compiled(self, folder):
        ended = run("ninja", "-C", "build", folder=folder)
        self.assertEqual(ended.returncode, 0, ended.stdout)
        return set(re.findall(r"Building CXX object \S*?(group\d|\w\.cc)", ended.stdout))

    def test_an_edited_source_leaves_its_group_and_is_then_compiled_alone(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "CMakeLists.txt").write_text(PROJECT)
        for name in "abcdef":
            (folder / f"{name}.cc").write_text(f"int {name} = 0;\n")
        ended = run("cmake", "-GNinja", "-Bbuild", "-DSTRATA_GROUP_UNEDITED=ON", folder=folder)
        self.assertEqual(ended.returncode, 0, ended.stderr)
        self.assertEqual(self.compiled(folder), {"group0", "group1"})

        (folder / "b.cc").write_text("int b = 1;\n")
        (folder / "build/edited.txt").write_text("b.cc\n")
        self.assertEqual(self.compiled(folder), {"group0", "b.cc"})

        (folder / "b.cc").write_text("int b = 2;\n")
        self.assertEqual(self.compiled(folder), {"b.cc"})


if __name__ == "__main__":
    unittest.main()
