"""A Strata server for as long as a `with` block: free ports on loopback, data in a folder of its own."""

import contextlib
import json
import os
import pathlib
import secrets
import subprocess
import sys
import time
from typing import Any, Optional

from strata_storage import keeper
from strata_storage.program import server_program
from strata_storage.scratch import scratch_folder

READY_SECONDS = 60
STOP_SECONDS = keeper.STOP_SECONDS + 5
POLL_SECONDS = 0.02
FREE_PORTS = dict.fromkeys(("STRATA_GCS", "STRATA_AZURE", "STRATA_GCE"), "127.0.0.1:0")
# The servers that this process has started and not yet stopped.
running: list["Server"] = []


class Server:
    """endpoint, access_key, secret_key and region are what an S3 client wants; nbd_address is where volumes are;
    listeners has HOST:PORT of each API, as listeners["gcs"].

    arguments: more of `strata serve`. folder: where the data goes and stays; without it a temporary one, which
    is removed at the end. The server also ends when this process does, even by SIGKILL."""

    region = "us-east-1"

    def __init__(self, *arguments: str, folder: Optional[pathlib.Path] = None) -> None:
        self.arguments = arguments
        self.access_key = "test" + secrets.token_hex(4)
        self.secret_key = secrets.token_hex(16)
        self.folder = folder
        self._cleanup = contextlib.ExitStack()

    def __enter__(self) -> "Server":
        with contextlib.ExitStack() as stack:
            locks = []
            if self.folder is None:
                self._data, lock = stack.enter_context(scratch_folder())
                locks.append(lock)
            else:
                self._data = pathlib.Path(self.folder)
                self._data.mkdir(parents=True, exist_ok=True)
            self._program = server_program()
            self._log = self._data / "server.log"
            with open(self._log, "ab") as log:
                # In a session of its own, it outlives a signal to our whole process group and cleans up.
                self._process = subprocess.Popen([sys.executable, "-I", "-S", keeper.__file__], stdin=subprocess.PIPE,
                                                 stdout=log, stderr=log, pass_fds=locks, start_new_session=True)
            stack.callback(self._stop)
            assert self._process.stdin is not None
            with contextlib.suppress(BrokenPipeError), self._process.stdin as orders:
                orders.write(json.dumps(self._orders()).encode())
            self.listeners: dict[str, str] = self._wait()["listeners"]
            self.endpoint = "http://" + self.listeners["s3"]
            self.nbd_address = self.listeners["nbd"]
            running.append(self)
            stack.callback(running.remove, self)
            self._cleanup = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._cleanup.close()

    def run(self, *arguments: str) -> str:
        """One of the program's verbs on this server, as in run("volume", "create", "db", "1G"): what it prints."""
        done = subprocess.run([self._program, *arguments, "--data", str(self._data / "data")],
                              capture_output=True, text=True, timeout=READY_SECONDS, check=False)
        if done.returncode != 0:
            raise RuntimeError(f"strata {' '.join(arguments)}: {done.stderr.strip()}")
        return done.stdout

    def _option(self, name: str) -> Optional[str]:
        words = list(map(os.fsdecode, self.arguments))
        for word, following in zip(words, [*words[1:], ""]):
            if word.partition("=")[0] == name:
                return word.partition("=")[2] or following
        return None

    def _defaults(self) -> dict[str, str]:
        """Variables, so that the arguments override them. They would override a file too."""
        return FREE_PORTS if self._option("--config") is None else {}

    def _orders(self) -> dict[str, Any]:
        sanitizers = {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
        return {
            "parent": os.getpid(),
            "temporary": str(self._data) if self.folder is None else None,
            "command": [self._program, "serve", "--data", str(self._data / "data"), "--s3", "127.0.0.1:0", "--admin",
                        "127.0.0.1:0", "--nbd", "127.0.0.1:0", "--log-level", "warning",
                        *map(os.fsdecode, self.arguments)],
            "environment": {**sanitizers, **self._defaults(), "STRATA_ROOT_USER": self.access_key,
                            "STRATA_ROOT_PASSWORD": self.secret_key}}

    def _wait(self) -> dict[str, Any]:
        deadline = time.monotonic() + READY_SECONDS
        while time.monotonic() < deadline:
            if self._process.poll() is not None:
                raise RuntimeError("strata did not start: " + self._log.read_text(errors="replace")[-2000:])
            with contextlib.suppress(RuntimeError, subprocess.TimeoutExpired):
                status: dict[str, Any] = json.loads(self.run("status", "--json"))
                return status
            time.sleep(POLL_SECONDS)
        raise TimeoutError(f"strata was not ready within {READY_SECONDS} s")

    def _stop(self) -> None:
        self._process.terminate()
        try:
            self._process.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait(STOP_SECONDS)
