"""Runs `strata volume attach` and `detach` where no server runs, and finds what they leave behind."""

import contextlib
import json
import os
import pathlib
import select
import shutil
import signal
import subprocess
import tempfile
import unittest
import uuid

import pidfd
from attached_volume import why_not
from sanitizers import SANITIZER_OPTIONS
from strata_server import BINARY

NOBODY = ("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")


class WithoutServer(unittest.TestCase):
    """The names of a test's images begin with `self.name`, and so do those of their servers' folders."""

    def setUp(self):
        if reason := why_not("qemu-img", "qemu-nbd", "mkfs.ext4"):
            self.skipTest(reason)
        self.name = "i" + uuid.uuid4().hex[:10]
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix=f"strata-{self.name}-"))
        self.mount = self.folder / "mnt"
        self.program = [os.path.abspath(BINARY)]
        self.environment = {"PATH": os.environ["PATH"], **SANITIZER_OPTIONS}
        self.addCleanup(self.clean_up)

    def clean_up(self):
        left = self.left_over()
        for image in self.folder.rglob(self.name + "*.*") if left else ():
            self.strata("volume", "detach", image, status=None)
        if not self.left_over():
            shutil.rmtree(self.folder)
        self.assertEqual(left, [])

    def processes(self):
        """Those of this test's images: their command lines by id."""
        found = {}
        for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
            with contextlib.suppress(OSError):
                if self.name in (line := path.read_text(errors="replace")):
                    found[int(path.parent.name)] = line
        return found

    def left_over(self):
        lines = [*pathlib.Path("/proc/self/mounts").read_text().splitlines(), *self.processes().values(),
                 *self.tool("losetup", "--list").splitlines(), *pathlib.Path("/var/tmp").glob("strata-attach-*"),
                 *self.folder.glob("strata-data")]
        return [line for line in map(str, lines) if self.name in line]

    def tool(self, *command, **options):
        run = subprocess.run(command, capture_output=True, text=True, timeout=60, **options)
        self.assertEqual(run.returncode, 0, f"{command}: {run.stdout}{run.stderr}")
        return run.stdout

    def begin(self, *words, cwd=None):
        return subprocess.Popen([*self.program, *words], cwd=cwd or self.folder, env=self.environment, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.PIPE)

    def strata(self, *words, status=0, cwd=None):
        process = self.begin(*words, cwd=cwd)
        output, errors = process.communicate(timeout=120)
        if status is not None:
            self.assertEqual(process.returncode, status, f"{words}: {output}{errors}")
        return subprocess.CompletedProcess(words, process.returncode, output, errors)

    def attach(self, image, *options):
        return json.loads(self.strata("volume", "attach", image, "--json", *options).stdout)

    def detach(self, image, **options):
        run = self.strata("volume", "detach", image, **options)
        return run.stdout + run.stderr

    def refused(self, image, *options):
        run = self.strata("volume", "attach", image, *options, status=1)
        self.assertEqual(run.stdout, "")
        return run.stderr

    def image(self, image_format="raw", folder="."):
        """It holds an empty ext4."""
        raw = self.folder / folder / f"{self.name}.raw"
        raw.parent.mkdir(exist_ok=True)
        self.tool("mkfs.ext4", "-qF", raw, "16M")
        return raw if image_format == "raw" else self.converted(raw, image_format)

    def converted(self, raw, image_format):
        path = raw.with_suffix("." + image_format)
        self.tool("qemu-img", "convert", "-U", "-f", "raw", "-O", image_format, raw, path)
        return path

    def server_id(self, data):
        return json.loads(self.strata("status", "--json", "--data", data).stdout)["pid"]

    def kill_server(self, data):
        self.kill(self.server_id(data))

    def kill(self, process_id):
        process = pidfd.of(process_id)
        self.addCleanup(os.close, process)
        pidfd.send_signal(process, signal.SIGKILL)
        self.assertTrue(select.select([process], [], [], 30)[0])

    def start_server(self):
        """One that commands find from now on."""
        self.environment["STRATA_DATA"] = str(self.folder / "data")
        server = self.begin("serve", "--log-level=off", "--s3=off", "--admin=off", "--nbd=127.0.0.1:0")
        self.addCleanup(server.communicate, timeout=60)
        self.addCleanup(server.terminate)
        self.strata("health", "--wait")

    def attach_killed_at(self, tool, call, image, *options):
        """Kills the attach just after its Nth call of that program."""
        with tempfile.TemporaryDirectory(dir=self.folder) as folder:
            wrapper = pathlib.Path(folder) / tool
            wrapper.write_text(f'#!/bin/sh\n{shutil.which(tool)} "$@"; status=$?; echo >> "$0.calls"\n'
                               f'[ "$(wc -l < "$0.calls")" != {call} ] || kill -9 $PPID; exit $status\n')
            wrapper.chmod(0o755)
            self.environment["PATH"] = f"{folder}:{os.environ['PATH']}"
            self.strata("volume", "attach", image, "--as", "fuse", *options, status=-signal.SIGKILL)
            self.environment["PATH"] = os.environ["PATH"]
