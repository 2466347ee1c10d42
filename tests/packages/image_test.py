"""The container image under podman's default profile, which refuses io_uring: as uid 1000, with a read-only root."""

import os
import re
import subprocess
import tempfile
import unittest

from artefacts import LOAD_LIBCURL, OWNER, answers, build, free_port, run, wait_until

# Debian 12's crun refuses hybrid cgroups; the limits are those that this machine's root may have.
PODMAN = ["podman", "--runtime", "runc", "--cgroup-manager=cgroupfs"]
RUN = ["run", "-d", "--ulimit", "nofile=4096:4096", "--ulimit", "nproc=4096:4096", "--network=host"]
GIBIBYTE = 1024 ** 3


class Image(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.archive = build("image")
        loaded = run(*PODMAN, "load", "-i", cls.archive)
        cls.image = re.search(r"Loaded image.*?: (\S+)", loaded)[1]
        cls.addClassCleanup(run, *PODMAN, "rmi", "-f", cls.image)

    def start(self, *options, arguments=()):
        self.s3, self.admin, self.nbd = free_port(), free_port(), free_port()
        listen = [part for name, port in (("S3", self.s3), ("ADMIN", self.admin), ("NBD", self.nbd))
                  for part in ("-e", f"STRATA_{name}=127.0.0.1:{port}")]
        owner = [part for name, value in OWNER.items() for part in ("-e", f"{name}={value}")]
        name = f"strata-test-{os.getpid()}"
        run(*PODMAN, *RUN, "--name", name, "--read-only", *owner, *listen, *options, self.image, *arguments)
        self.addCleanup(run, *PODMAN, "rm", "-f", "-v", name)
        try:
            wait_until(lambda: answers(f"http://127.0.0.1:{self.admin}/health/ready"), 60, "the container to be ready")
        except TimeoutError:
            self.fail(run(*PODMAN, "logs", name))
        return name

    def test_loads_as_dockers_format_and_as_oci(self):
        for transport in ("docker-archive", "oci-archive"):
            run(*PODMAN, "pull", f"{transport}:{self.archive}")

    def test_is_under_100_megabytes(self):
        self.assertLess(self.archive.stat().st_size, 100_000_000)

    def test_serves_s3_and_volumes_with_the_default_profile(self):
        name = self.start()
        process = run(*PODMAN, "inspect", "-f", "{{.State.Pid}}", name).strip()
        self.assertEqual(os.stat(f"/proc/{process}").st_uid, 1000)
        self.assertIn("threads", run(*PODMAN, "exec", name, "strata", "status"))
        run(*PODMAN, "exec", name, "strata", "health")
        aws = {**os.environ, "AWS_ACCESS_KEY_ID": OWNER["STRATA_ROOT_USER"],
               "AWS_SECRET_ACCESS_KEY": OWNER["STRATA_ROOT_PASSWORD"], "AWS_DEFAULT_REGION": "us-east-1"}
        endpoint = ["--endpoint-url", f"http://127.0.0.1:{self.s3}"]
        with tempfile.TemporaryDirectory() as folder:
            file = os.path.join(folder, "file")
            with open(file, "wb") as out:
                for _ in range(GIBIBYTE // 2 ** 24):
                    out.write(os.urandom(2 ** 24))
            run("aws", *endpoint, "s3", "mb", "s3://box", env=aws)
            run("aws", *endpoint, "s3", "cp", "--no-progress", file, "s3://box/file", env=aws)
            run("aws", *endpoint, "s3", "cp", "--no-progress", "s3://box/file", file + ".back", env=aws)
            run("cmp", file, file + ".back")
        run(*PODMAN, "exec", name, "strata", "volume", "create", "db", "64M")
        self.assertIn("67108864", run("nbdinfo", "--size", f"nbd://127.0.0.1:{self.nbd}/db"))

    def test_has_libcurl(self):
        name = self.start(arguments=("serve", LOAD_LIBCURL))
        run(*PODMAN, "exec", name, "strata", "health")

    def test_stops_on_sigterm_as_process_1(self):
        name = self.start()
        run(*PODMAN, "stop", "-t", "40", name)
        self.assertEqual(run(*PODMAN, "inspect", "-f", "{{.State.ExitCode}}", name).strip(), "0")

    def test_refuses_to_serve_others_with_a_well_known_password(self):
        done = subprocess.run([*PODMAN, "run", "--rm", *RUN[2:], self.image], capture_output=True, text=True,
                              timeout=60, check=False)
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertIn("STRATA_ROOT_USER", done.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
