"""./dev fio JOB: gives a file of bench/jobs to fio, unchanged, against the running server.

It adds what fio cannot do: it makes a bucket and a volume and removes them again, puts their addresses into the files
that the job includes, and fails if a request got a 404.
"""

import argparse
import contextlib
import os
import pathlib
import re
import secrets
import shutil
import subprocess
import sys
import tempfile
import types
import urllib.parse
from typing import Any

from bench.common.command import catch_interrupts
from bench.common.documents import parse_json
from bench.common.mount_table import remove_folder
from bench.common.processes import BenchError
from bench.compare import fio, jobs, metrics, mounts, responses
from bench.compare.stage import QUICK_SPAN_BYTES
from bench.compare.targets import Bucket


class RunningServer:
    """A new bucket on the server that `strata` finds. For mounts.py it stands where the comparison has its stage."""

    device = profile = None
    options = types.SimpleNamespace(s3_endpoint=None)

    def __init__(self, binary: str, stack: contextlib.ExitStack) -> None:
        self.binary, self.on_exit, self.environment = binary, stack.callback, dict(os.environ)
        variables = parse_json(self.strata("env", "--json"))
        self.data = variables["STRATA_DATA"]
        self.listeners = parse_json(self.strata("status", "--json"))["listeners"]
        self.name = f"fio-{secrets.token_hex(4)}"
        self.volumes: list[str] = []
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="strata-fio-"))
        self.on_exit(remove_folder, self.folder)
        url = urllib.parse.urlsplit(variables["AWS_ENDPOINT_URL"])
        self.bucket = Bucket(url.netloc, self.name, variables["AWS_ACCESS_KEY_ID"], variables["AWS_SECRET_ACCESS_KEY"],
                             variables["AWS_REGION"], url.scheme == "https")
        self.strata("bucket", "create", self.name)
        self.on_exit(self.strata, "bucket", "delete", self.name, "--force")
        self.on_exit(self._delete_volumes)

    @staticmethod
    def say(words: str) -> None:
        print(words, file=sys.stderr)

    def strata(self, *arguments: object) -> str:
        return str(mounts.run(self, self.binary, *arguments))

    def _delete_volumes(self) -> None:
        for name in self.volumes:
            self.strata("volume", "delete", name)

    def export(self) -> str:
        """The address of a new volume."""
        self.strata("volume", "create", self.name, QUICK_SPAN_BYTES)
        self.volumes.append(self.name)
        return f"nbd+unix:///{self.name}?socket={urllib.parse.quote(self.listeners['nbd_socket'])}"

    def reads(self) -> Any:
        """The responses to GetObject so far, by status. fio reports the errors of other requests itself."""
        if not (admin := self.listeners.get("admin")):
            raise BenchError("the server has no admin listener, whose counts would show a 404: start it with one")
        counts = metrics.requests(metrics.fetch(f"http://{admin}/metrics"))
        return responses.counted({name: count for name, count in counts.items() if name.startswith("S3 GetObject")})


def _write_includes(folder: pathlib.Path, values: dict[str, str]) -> None:
    """Copies them with other values. fio looks for them in its working folder first."""
    for name in jobs.INCLUDES:
        text = (jobs.FOLDER / name).read_text()
        if name != "fill.inc":
            text = re.sub(r"(?m)^(\w+)=(.*)", lambda line: f"{line[1]}={values.get(line[1], line[2])}", text)
        (folder / name).write_text(text)


def _run(job: pathlib.Path, options: argparse.Namespace, stack: contextlib.ExitStack) -> None:
    text = job.read_text(errors="replace")
    mounted = all(name in text for name in jobs.FOLDER_VARIABLES.values())
    if not mounted and not re.search(r"(?m)^include (objects|volume)\.inc", text):
        raise BenchError(f"{job} includes neither objects.inc nor volume.inc, so it would not reach the server; "
                         "give it to strata compare --job")
    program = fio.find(options.fio, () if mounted else ("http",))
    try:
        program = program if mounted else fio.find(options.fio, ("http", "nbd"))
    except BenchError:
        raise BenchError(f"{program} lacks the engine nbd; give a fio that has http and nbd with --fio PATH. "
                         "./dev compare --quick --rows JOB runs without it") from None
    server = RunningServer(options.strata, stack)
    bucket = server.bucket
    environment = server.environment | {"AWS_ACCESS_KEY_ID": bucket.access_key, "AWS_SECRET_ACCESS_KEY": bucket.secret,
                                        "no_proxy": "*"}
    values = {"http_host": bucket.host, "https": "on" if bucket.https else "off", "http_s3_region": bucket.region,
              "filename": f"/{bucket.bucket}/o"}
    if options.seconds:
        values["runtime"] = f"{options.seconds * 1000:.0f}ms"
    if mounted:
        environment[jobs.FOLDER_VARIABLES["volume"]] = str(mounts.volume(server, server.name, QUICK_SPAN_BYTES, "ext4"))
        environment[jobs.FOLDER_VARIABLES["objects"]] = str(mounts.bucket(server))
    else:
        values["uri"] = server.export()
    _write_includes(server.folder, values)
    before, output = server.reads(), server.folder / "output"
    server.say(f"{program} {job}, on a new bucket and volume {server.name}")
    status = subprocess.run([program, f"--output={output}", job.absolute()], cwd=server.folder, env=environment,
                            check=False).returncode
    told = output.read_text(errors="replace") if output.exists() else ""
    if status != 0:
        raise BenchError("\n".join([f"fio ended with status {status}", *re.findall(r"(?m)^fio: .*", told)]))
    if not mounted:
        responses.check(server.reads() - before)
    print(told, end="")


def main(arguments: list[str]) -> int:
    names = sorted(path.stem for path in jobs.FOLDER.glob("*.fio"))
    parser = argparse.ArgumentParser(prog="./dev fio", description="Runs a fio job against the running server, on a "
                                     "bucket and a volume of its own. Prints fio's report if no request failed.")
    parser.add_argument("job", metavar="JOB", help=f"{', '.join(names)}, or the path of a file like theirs")
    parser.add_argument("--seconds", type=float, metavar="N", help="of each section (default: as common.inc says)")
    parser.add_argument("--fio", metavar="PATH", help="a fio with the engines http and nbd")
    parser.add_argument("--strata", default=shutil.which("strata") or "strata", metavar="PATH", help="the program")
    options = parser.parse_args(arguments)
    job = jobs.FOLDER / f"{options.job}.fio" if options.job in names else pathlib.Path(options.job)
    if not job.is_file():
        parser.error(f"{job} is no file, and none of {', '.join(names)}")
    if options.seconds is not None and not 0.01 <= options.seconds <= 86_400:
        parser.error("--seconds must be from 0.01 to 86400")
    catch_interrupts()
    try:
        with contextlib.ExitStack() as stack:
            _run(job, options, stack)
    except (BenchError, OSError, subprocess.SubprocessError) as error:
        print(f"No result: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
