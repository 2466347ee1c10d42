"""How each server is started for a test suite, on loopback, and how it is reset."""

import dataclasses
import pathlib
import shutil
from collections.abc import Callable

from bench.object.nginx import free_port

ACCESS_KEY = "benchkey"
SECRET_KEY = "bench-secret"
VARIABLES = {"STRATA_ROOT_USER": ACCESS_KEY, "STRATA_ROOT_PASSWORD": SECRET_KEY,
             "MINIO_ROOT_USER": ACCESS_KEY, "MINIO_ROOT_PASSWORD": SECRET_KEY}


@dataclasses.dataclass(frozen=True)
class Server:
    name: str
    program: str
    arguments: Callable[[int, pathlib.Path], list[str]]  # for a port and a data folder
    reset_path: str | None
    has_version: bool = True  # it takes --version
    has_commands: bool = False  # Strata's, which call the server

    def is_installed(self) -> bool:
        return shutil.which(self.program) is not None


def strata(name: str, program: str, mode: str) -> Server:
    def arguments(port: int, data: pathlib.Path) -> list[str]:
        others = [f"--{listener}=127.0.0.1:0" for listener in ("admin", "gcs", "azure", "gce", "nbd")]
        return ["serve", mode, f"--data={data}", f"--s3=127.0.0.1:{port}", *others]

    return Server(name, program, arguments, "/_strata/v1/reset", has_commands=True)


def minio_arguments(port: int, data: pathlib.Path) -> list[str]:
    # Without --quiet it asks its makers for an update.
    return ["server", "--quiet", f"--address=127.0.0.1:{port}", f"--console-address=127.0.0.1:{free_port()}", str(data)]


def all_servers(program: str) -> list[Server]:
    return [strata("`--temporary`", program, "--temporary"),
            strata("`--testing`", program, "--testing"),
            Server("MinIO", "minio", minio_arguments, None),
            Server("moto", "moto_server", lambda port, _: ["-H", "127.0.0.1", "-p", str(port)], "/moto-api/reset",
                   has_version=False)]
