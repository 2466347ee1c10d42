"""./dev test FOLDER: what it refuses, and what it compiles after an edit, in a small project."""

import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
PROJECT = {
    "CMakePresets.json": json.dumps({"version": 3, "configurePresets": [{
        "name": "edit", "generator": "Ninja", "binaryDir": "build/edit",
        "cacheVariables": {"STRATA_GROUP_UNEDITED": "ON"}}]}),
    "CMakeLists.txt": f"""cmake_minimum_required(VERSION 3.25)
        project(small CXX)
        enable_testing()
        include("{ROOT}/cmake/strata_edited.cmake")
        file(GLOB sources *.cc)
        add_library(library OBJECT ${{sources}})
        strata_group_unedited(library 3 ${{sources}})
        add_subdirectory(tests/small)""",
    "tests/small/CMakeLists.txt": """add_executable(test_small small_test.cc)
        target_link_libraries(test_small library)
        add_custom_target(program_of_tests_small DEPENDS test_small)
        add_test(NAME small COMMAND test_small)
        file(WRITE ${CMAKE_BINARY_DIR}/test_programs.txt "tests/small test_small")""",
    "tests/small/small_test.cc": "extern int b;\nint main() { return b; }\n",
    "tests/allowed_skips.toml": "",
    "tools/packages.sh": f"python={shlex.quote(sys.executable)} toolchain=\nensure_packages() {{ :; }}\n",
    **{f"{name}.cc": f"int {name} = 0;\n" for name in "abcdef"},
}


def run(*command, folder=ROOT):
    environment = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
    return subprocess.run(command, cwd=folder, env=environment | {"GIT_CONFIG_GLOBAL": os.devnull},
                          capture_output=True, text=True, timeout=100)


class Arguments(unittest.TestCase):
    def test_an_unknown_folder_is_refused_with_the_names_of_the_known_ones(self):
        ended = run("./dev", "test", "s4")
        self.assertEqual(ended.returncode, 2)
        self.assertLessEqual({"s3", "nbd", "replica", "crash"}, set(ended.stderr.split()))

    def test_each_way_to_name_a_folder_gets_as_far_as_the_options(self):
        for name in ("s3", "unit/s3", "tests/unit/s3/", "./tests/unit/s3"):
            with self.subTest(name):
                ended = run("./dev", "test", name, "--only")
                self.assertEqual(ended.returncode, 2)
                self.assertIn("usage: ./dev test FOLDER", ended.stderr)


class Edits(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        shutil.copytree(ROOT / "tools", self.root / "tools")
        (self.root / "tests/small").mkdir(parents=True)
        for name, text in PROJECT.items():
            (self.root / name).write_text(text)
        self.git("init")
        self.git("add", ".")
        self.git("commit", "-m", "first")

    def git(self, *arguments):
        run("git", "-c", "user.name=test", "-c", "user.email=test@localhost", *arguments,
            folder=self.root).check_returncode()

    def assert_run(self, passes, compiled):
        ended = run("tools/test_folder.sh", "small", "--full", folder=self.root)
        self.assertIn("1 passed, 0 failed" if passes else "0 passed, 1 failed", ended.stdout, ended.stderr)
        self.assertEqual(ended.returncode == 0, passes)
        log = (self.root / "build/edit/build.log").read_text()
        self.assertEqual(set(re.findall(r"CXX object CMakeFiles/library.dir/\S*?(group\d|\w\.cc)", log)), compiled)

    def test_an_edited_source_is_compiled_alone_and_also_after_its_commit(self):
        self.assert_run(True, {"group0", "group1"})
        (self.root / "b.cc").write_text("int b = 1;\n")
        self.assert_run(False, {"group0", "b.cc"})
        (self.root / "b.cc").write_text("int b = 1 - 1;\n")
        self.git("commit", "-am", "mend")
        self.assert_run(True, {"b.cc"})


if __name__ == "__main__":
    unittest.main()
