"""What the tests of packages share: building an artefact, running commands, waiting."""

import pathlib
import subprocess
import threading
import time
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[2]
PACKAGES = ROOT / "build/packages"
OWNER = {"STRATA_ROOT_USER": "owner", "STRATA_ROOT_PASSWORD": "owner-secret-1234"}
LOAD_LIBCURL = "--webhook=unused=http://127.0.0.1:1"  # the start fails if the artefact lacks that library


def run(*command, timeout=600, check=True, **more):
    """The command's output; a failure shows what it said."""
    done = subprocess.run([str(part) for part in command], capture_output=True, text=True, timeout=timeout,
                          check=False, stdin=subprocess.DEVNULL, **more)
    if check and done.returncode != 0:
        raise AssertionError(f"{' '.join(map(str, command))}: status {done.returncode}\n{done.stdout[-3000:]}"
                             f"\n{done.stderr[-3000:]}")
    return done.stdout


def build(*command):
    """Runs `./dev ...`, whose last line is the path of what it made."""
    return pathlib.Path(run(ROOT / "dev", *command, timeout=3600).strip().splitlines()[-1])


def wait_until(condition, seconds, what):
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {seconds} s for {what}")
        threading.Event().wait(0.1)  # between two polls


def answers(url):
    try:
        with urllib.request.urlopen(url, timeout=5) as answer:
            return answer.status == 200
    except OSError:
        return False


def free_port():
    import socket
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]
