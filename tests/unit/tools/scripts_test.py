"""Small rules of the scripts in tools/. Nothing is installed, built or mounted."""

import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import unittest

import ci_plan_test

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests/ceph"))
from ceph_cluster import reserve_ports  # noqa: E402


class Scripts(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        shutil.copytree(ROOT / "tools", self.top / "tools")

    def fake(self, name, text):
        (self.top / name).write_text("#!/bin/bash\n" + text)
        (self.top / name).chmod(0o755)

    def run_it(self, *command, **variables):
        run = subprocess.run(command, cwd=self.top, env={"PATH": f"{self.top}:{os.environ['PATH']}", **variables},
                             capture_output=True, text=True, timeout=60)
        return run.returncode, run.stdout + run.stderr

    def test_own_mounts_drops_volumes_by_their_real_names_but_not_the_one_that_it_is_on(self):
        self.fake("unshare", 'exec "${@:2}"')
        self.fake("grep", r"""printf '/dev/loop0 %s ext4\n' '/mnt/disk\0401' "$(pwd -P)" /""")
        self.fake("umount", 'echo "[$2]"')
        self.assertEqual(self.run_it("tools/own_mounts.sh", "echo", "ran"), (0, "[/mnt/disk 1]\nran\n"))

    def test_inherited_variables_shorten_no_run(self):
        self.fake("tools/test_folder.sh", 'echo "${STRATA_TEST_QUICK:-}${STRATA_TEST_SLICE:-}"')
        self.assertEqual(self.run_it("tools/test.sh", "s3", STRATA_TEST_QUICK="1", STRATA_TEST_SLICE="2"), (0, "\n"))

    def test_some_groups_beside_all_are_refused(self):
        self.fake("tools/packages.sh", "")
        status, told = self.run_it("tools/test.sh", "--full", "--with", "s3")
        self.assertEqual((status, told.partition(",")[0]), (2, "--full runs all long tests"))

    def test_a_lock_is_held_for_its_command_alone_and_keeps_its_status(self):
        script = """source tools/build.sh
            probe() { flock --nonblock build/one.lock echo free || { echo held; return 7; }; }
            locked one probe; echo $?; probe"""
        self.assertEqual(self.run_it("bash", "-c", script), (0, "held\n7\nfree\n"))

    def test_a_folder_of_tests_builds_and_runs_only_its_own_program(self):
        for name in ("tests/unit/s3", "tests/unit/nbd", "tests/model"):
            (self.top / name).mkdir(parents=True)
            (self.top / name / "a_test.cc").touch()
        self.fake("tools/packages.sh", "python=echo; ensure_packages() { :; }")
        with open(self.top / "tools/build.sh", "a") as build:
            build.write("""build_preset() {
                echo "$@"; printf 'tests/unit/%s\\n' 's3 test_apis' 'nbd test_nbd' >build/edit/test_programs.txt; }""")
        self.assertEqual(self.run_it("tools/test_folder.sh", "s3", "--only", "Put"), (
            0, "edit program_of_tests_unit_s3\n"
               "tools/report.py --batch 10 --programs test_apis build/edit/tests/unit/s3 -R Put\n"))
        status, told = self.run_it("tools/test_folder.sh", "s4")
        self.assertEqual((status, told.splitlines()[-1]), (2, "The folders are: model nbd s3"))

    def test_two_ceph_clusters_get_different_ports_before_either_listens(self):
        first, second = (reserve_ports(self.enterContext(socket.socket(socket.AF_UNIX))) for _ in range(2))
        self.assertNotEqual(first, second)

    def test_a_change_of_a_fuzz_corpus_gets_asan_alone(self):
        checkout = ci_plan_test.Plan()
        self.addCleanup(checkout.doCleanups)
        checkout.setUp()
        checkout.commit({"tests/fuzz/corpus/one": "new"})
        self.assertEqual([checkout.plan(name) for name in ("asan", "tsan")], ["tests/fuzz", ""])


class Build(unittest.TestCase):
    def test_an_option_is_not_taken_for_a_preset(self):
        run = subprocess.run(["./dev", "build", "--help"], cwd=ROOT, capture_output=True, text=True, timeout=60)
        self.assertEqual(run.returncode, 2)
        self.assertIn("build [PRESET]", run.stderr)
        self.assertFalse((ROOT / "build/--help").exists())


if __name__ == "__main__":
    unittest.main()
