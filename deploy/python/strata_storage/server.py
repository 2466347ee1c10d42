"""A Strata server for as long as a `with` block: free ports on loopback, data in a folder of its own."""

import contextlib
import os
import pathlib
import secrets
import subprocess
from collections.abc import Callable
from typing import Optional

from strata_storage import launch
from strata_storage.control import Control
from strata_storage.journal import IgnoredParameter, ignored_in
from strata_storage.program import server_program

COMMAND_SECONDS = 60
IGNORED_SECONDS = 5  # short, since it is also asked of a server that a test has frozen
OPTIONS = {"--s3": "127.0.0.1:0", "--admin": "127.0.0.1:0", "--nbd": "127.0.0.1:0", "--log-level": "warning"}
FREE_PORTS = dict.fromkeys(("STRATA_GCS", "STRATA_AZURE", "STRATA_GCE"), "127.0.0.1:0")
# The servers that this process has started and not yet stopped.
running: list["Server"] = []
# Called with each of them once it runs.
after_start: list[Callable[["Server"], None]] = []
# Called with each of them before it stops.
before_stop: list[Callable[["Server"], None]] = []


class Server:
    """endpoint, access_key, secret_key and region are what an S3 client wants; nbd_address is where volumes are;
    listeners has HOST:PORT of each API, as listeners["gcs"].

    arguments: more of `strata serve`. folder: where the data goes and stays; without it a temporary one, which
    is removed at the end. port: of S3, on loopback. access_key, secret_key: the owner's, instead of random ones.
    The server also ends when this process does, even by SIGKILL."""

    region = "us-east-1"

    def __init__(self, *arguments: str, folder: Optional[pathlib.Path] = None, port: Optional[int] = None,
                 access_key: Optional[str] = None, secret_key: Optional[str] = None) -> None:
        self.arguments = arguments
        if port is not None:
            if self._option("--s3") is not None:
                raise ValueError("port and --s3 both name S3's address: leave one of them out")
            self.arguments += ("--s3", f"127.0.0.1:{port}")
        if folder is not None and self._is_temporary():
            raise ValueError("a folder keeps the data, and --temporary or --like moto keeps none")
        self.access_key = access_key or "test" + secrets.token_hex(4)
        self.secret_key = secret_key or secrets.token_hex(16)
        self.folder = folder
        self._cleanup = contextlib.ExitStack()

    def __enter__(self) -> "Server":
        with contextlib.ExitStack() as stack:
            self._program = server_program()
            status = stack.enter_context(self._launch())
            self._data = pathlib.Path(status["data"]).absolute()
            self.listeners: dict[str, str] = status["listeners"]
            self.endpoint = "http://" + self.listeners["s3"].replace("0.0.0.0:", "127.0.0.1:")
            self.nbd_address = self.listeners.get("nbd", "")
            running.append(self)
            stack.callback(running.remove, self)
            for callback in after_start:
                callback(self)
            self._cleanup = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        with self._cleanup:
            for callback in before_stop if self in running else ():
                callback(self)

    def ignored(self) -> list[IgnoredParameter]:
        """The parameters that requests had without effect, since the server started."""
        return ignored_in(Control(self._data, IGNORED_SECONDS).call("GET", "requests/ignored"))

    def run(self, *arguments: str) -> str:
        """One of the program's verbs on this server, as in run("volume", "create", "db", "1G"): what it prints."""
        done = subprocess.run([self._program, *arguments, "--data", str(self._data)],
                              capture_output=True, text=True, timeout=COMMAND_SECONDS, check=False)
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

    def _keys(self) -> dict[str, str]:
        return {"STRATA_ROOT_USER": self.access_key, "STRATA_ROOT_PASSWORD": self.secret_key}

    def _is_temporary(self) -> bool:
        return self._option("--temporary") is not None or self._option("--like") == "moto"

    def _launch(self) -> "contextlib.AbstractContextManager[launch.Status]":
        options = [f"{name}={value}" for name, value in OPTIONS.items() if self._option(name) is None]
        command = [self._program, "serve", *options, *map(os.fsdecode, self.arguments)]
        sanitizers = {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
        environment = {**sanitizers, **self._defaults(), **self._keys()}
        if self._is_temporary():
            return launch.temporary(command, environment)
        return launch.in_folder(command, environment, None if self.folder is None else pathlib.Path(self.folder))
