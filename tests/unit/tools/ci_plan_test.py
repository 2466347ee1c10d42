"""tools/ci_plan.py, in a small made-up repository."""

import os
import pathlib
import subprocess
import sys
import tempfile
import tomllib
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
FILES = {
    "README.md": "",
    "objstore/store/store.h": "",
    "objstore/store/commit.cc": "int commit;",
    "objstore/api/api.h": "",
    "objstore/api/CMakeLists.txt": "strata_library(objstore_api DEPS objstore_api_bucket)",
    "objstore/api/put.cc": '#include "objstore/store/store.h"',
    "strata/options/options.h": "",
    "tests/support/api_rig.h": '#include "objstore/api/api.h"',
    "tests/support/seeds.h": "",
    "tests/unit/api/put_test.cc": '#include "tests/support/api_rig.h"',
    "tests/unit/options/a_test.cc": '#include "strata/options/options.h"\n#include "tests/support/seeds.h"',
    "tests/long_tests.toml": """long = [
        {name = "slow", minutes = 4, covers = ["objstore"], tests = ["client.disk_full/A.*"]},
        {name = "short", minutes = 1, covers = ["objstore/store"], tests = []},
        {name = "manual", minutes = 1, covers = ["README.md"], tests = []}]""",
}
OF_THE_STORE = "tests/soak tests/unit/api"
ALL = OF_THE_STORE + " tests/unit/options"


class Plan(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "first"
        self.top.mkdir()
        self.output("git", "init")
        self.commit(FILES)
        self.commit({".ci/passed_commit.txt": self.output("git", "rev-parse", "HEAD")})

    def output(self, *command, **variables):
        return subprocess.run(command, cwd=self.top, env={"PATH": os.environ["PATH"], **variables}, check=True,
                              capture_output=True, text=True, timeout=60).stdout.strip()

    def write(self, files):
        for name, text in files.items():
            (self.top / name).parent.mkdir(parents=True, exist_ok=True)
            (self.top / name).write_text(text)

    def commit(self, files):
        self.write(files)
        self.output("git", "add", ".")
        self.output("git", "-c", "user.name=test", "-c", "user.email=test@localhost", "commit", "-m", "change")

    def clone(self):
        self.output("git", "clone", ".", "../clone")
        self.top = self.top.with_name("clone")

    def plan(self, *words, **variables):
        return self.output(sys.executable, "-B", ROOT / "tools/ci_plan.py", *words, **variables)

    def test_the_manual_gets_no_sanitizer(self):
        self.commit({"README.md": "new", "objstore/store/README.md": "new", "tests/support/README.md": "new"})
        self.assertEqual([self.plan(what) for what in ("asan", "tsan", "long")], ["", "", "manual"])

    def test_a_fresh_clone_sees_a_change_of_the_store_behind_one_of_the_manual(self):
        self.commit({"objstore/store/commit.cc": "race"})
        self.commit({"README.md": "new"})
        self.clone()
        self.write({"stray.log": ""})
        self.assertEqual((self.plan("asan"), self.plan("tsan")), (OF_THE_STORE, OF_THE_STORE))

    def test_work_in_a_clone_is_compared_with_its_upstream(self):
        self.commit({"objstore/store/commit.cc": "passed"})
        self.clone()
        self.commit({"README.md": "new"})
        self.assertEqual(self.plan("tsan"), "")
        self.write({"objstore/store/not_added.cc": ""})
        self.assertEqual(self.plan("tsan"), OF_THE_STORE)

    def test_code_without_threads_gets_asan_alone(self):
        self.write({"strata/options/options.h": "new"})
        self.assertEqual((self.plan("asan"), self.plan("tsan")), ("tests/soak tests/unit/options", ""))

    def test_an_unknown_base_or_a_new_flag_checks_everything(self):
        self.assertEqual(self.plan("tsan", CI_BASE="0" * 40), ALL)
        self.commit({"cmake/flags.cmake": ""})
        self.assertEqual(self.plan("asan"), "tests/fuzz " + ALL)

    def test_a_library_that_is_only_linked_is_reached(self):
        self.write({"objstore/api/bucket/handler.cc": ""})
        self.assertEqual(self.plan("tsan"), OF_THE_STORE)

    def test_the_closest_long_tests_come_first_while_they_fit(self):
        self.write({"objstore/store/commit.cc": "new"})
        self.assertEqual([self.plan("long", "--minutes", n) for n in "46"], ["short,manual", "short,slow,manual"])
        self.write({"tests/clients/disk_full_test.py": ""})
        self.assertEqual(self.plan("long", "--minutes", "4"), "slow")


class OwnGroups(unittest.TestCase):
    def test_they_have_a_time_and_cover_files_that_exist(self):
        for group in tomllib.loads((ROOT / "tests/long_tests.toml").read_text())["long"]:
            self.assertGreater(group["minutes"], 0)
            self.assertEqual([path for path in group["covers"] if not any(ROOT.glob(path))], [], group["name"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
