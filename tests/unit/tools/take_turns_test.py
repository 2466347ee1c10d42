"""The scripts that fill a folder of build/ keep each other out. Nothing is fetched or built."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
# Stands for a script's first step. It says whether a second script could begin then, and fails.
PROBE = """#!/bin/bash
flock --nonblock --conflict-exit-code 99 "$FOLDER.lock" true
case $? in 0) echo free ;; 99) echo held ;; *) echo error ;; esac >>"$SEEN"
exit 1
"""


class TakeTurns(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        shutil.copytree(ROOT / "tools", self.top / "tools")
        (self.top / "build/released").mkdir(parents=True)
        (self.top / "tools/packages.sh").write_text("package_source() { echo apt; }\nensure_packages() { probe; }\n")
        for name in ("probe", "apt-get", "apt-cache"):
            self.program(name, PROBE)

    def program(self, name, text):
        (self.top / name).write_text(text)
        (self.top / name).chmod(0o755)

    def seen_by(self, folder, *command):
        seen = self.top / "seen"
        variables = {"PATH": f"{self.top}:{os.environ['PATH']}", "FOLDER": self.top / folder, "SEEN": seen}
        subprocess.run(command, cwd=self.top, env=variables, capture_output=True, timeout=60, check=False)
        return seen.read_text()

    def test_fio_is_built_by_one_at_a_time(self):
        self.assertEqual(self.seen_by("build/fio", "tools/build_fio.sh"), "held\n")

    def test_nginx_is_fetched_by_one_at_a_time(self):
        script = self.top / "tools/fetch_nginx.sh"  # as on a machine without nginx
        script.write_text(script.read_text().replace("/usr/sbin/nginx", "/none").replace("-v nginx", "-v /none"))
        self.assertEqual(self.seen_by("build/nginx", script), "held\n")

    def test_a_kernel_is_fetched_by_one_at_a_time(self):
        self.assertEqual(self.seen_by("build/guest", "tools/fetch_guest_kernel.sh"), "held\n")

    def test_a_release_is_built_by_one_at_a_time(self):
        self.program("git", "#!/bin/bash\necho 1234abcd\n")
        self.assertEqual(self.seen_by("build/released/1234abcd", "tools/build_released.sh", "HEAD"), "held\n")

    def test_a_child_that_outlives_the_script_keeps_nobody_out(self):
        script = "source tools/take_turns.sh; take_turns build/fio; cat <&0 >/dev/null & exit 3"
        with subprocess.Popen(["bash", "-euc", script], cwd=self.top, stdin=subprocess.PIPE) as first:
            self.assertEqual(first.wait(60), 3)  # its child lives until the pipe is closed
            self.assertEqual(self.seen_by("build/fio", "probe"), "free\n")


if __name__ == "__main__":
    unittest.main()
