"""./dev test --readme: a new user types the README on a fresh Debian 12. See README.md."""

import argparse
import contextlib
import os
import pathlib
import re
import select
import shutil
import subprocess
import sys
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/clients"))
from manual_page import PageError, missing_line, steps_of  # noqa: E402

CHROOT = ROOT / "build/readme/debian12"
HOME = CHROOT / "home/reader"
COMMAND_SECONDS = 3600
# With these arguments each command installs and builds all that it needs, and does nothing else.
DOWNLOADS = {"./dev serve": "./dev serve --help", "./dev env": "./dev env", "./dev compare": "./dev compare --help",
             "./dev test": "./dev test --only NOTHING; tools/fetch_nginx.sh && tools/build_fio.sh"}
# In namespaces of its own, so that its mounts and processes end with it.
ENTER = """set -e
mount --bind "$0" "$0"; mount -t proc proc "$0/proc"; mount --rbind /dev "$0/dev"; mount --rbind /sys "$0/sys"
[ "$1" = online ] || ip link set lo up
cd "$0"; mkdir -p .old; pivot_root . .old; umount -l /.old
exec setpriv --reuid reader --regid reader --init-groups --reset-env env LANG=C.UTF-8 bash -o pipefail"""


class Terminal:
    """A shell of the user in the clone."""

    def __init__(self, online):
        namespaces = ["--mount", "--pid", "--fork", "--kill-child", *([] if online else ["--net"])]
        self.shell = subprocess.Popen(
            ["unshare", *namespaces, "bash", "-c", ENTER, CHROOT, "online" if online else "offline"],
            env={"PATH": "/usr/sbin:/usr/bin"}, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def __enter__(self):
        self.run("cd ~/strata")
        return self

    def __exit__(self, *_):
        # The CPU time of its commands is counted only if the shell ends by itself, at the end of its input.
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.shell.communicate(timeout=10)
        self.shell.kill()
        self.shell.wait(60)

    def run(self, command, expected="0"):
        (HOME / "command").write_text(command + "\n")
        print(". ~/command </dev/null >~/output 2>&1; echo $?", file=self.shell.stdin, flush=True)
        ended = select.select([self.shell.stdout], [], [], COMMAND_SECONDS)[0]
        status = self.shell.stdout.readline().strip() if ended else "none: it still runs"
        output = (HOME / "output").read_text(errors="replace")
        if status != expected:
            raise PageError(f"{command}\nexit status {status}\n{output[-6000:]}")
        return output


def prepare(options):
    if not options.keep or not HOME.exists():
        subprocess.run(["rm", "-rf", "--one-file-system", CHROOT], check=True)
        subprocess.run([ROOT / "tests/readme/make_chroot.sh", CHROOT], check=True)
    clone, built = HOME / "strata", HOME / "build"
    if (clone / "build").exists():
        (clone / "build").rename(built)
    shutil.rmtree(clone, ignore_errors=True)
    subprocess.run(["git", "clone", "--quiet", "--no-hardlinks", ROOT, clone], check=True)
    if built.exists():
        built.rename(clone / "build")
    if options.ccache:
        cache = subprocess.run(["ccache", "--get-config", "cache_dir"], capture_output=True, text=True, check=True)
        if os.path.isdir(cache.stdout.strip()):
            shutil.copytree(cache.stdout.strip(), HOME / ".cache/ccache", dirs_exist_ok=True)
    subprocess.run(["chroot", CHROOT, "chown", "-R", "reader:", "/home/reader"], check=True)


def type_all(terminal, steps):
    for step in steps:
        began = time.monotonic()
        if step.file:
            name, text = step.file
            (HOME / "strata" / name).write_text(text)
        print("$", step.command, flush=True)
        if step.command.startswith("./dev serve"):
            # The reader waits for the server's first lines in its terminal.
            terminal.run(f": >~/server.log; (\n{step.command}\n) >>~/server.log 2>&1 & server=$!")
            output = terminal.run(f"timeout {COMMAND_SECONDS} grep -q -m 1 Ctrl-C "
                                  "<(tail -n +1 -F --pid=$server ~/server.log); cat ~/server.log; kill -0 $server")
        else:
            output = terminal.run(step.command, step.status)
        if (line := missing_line(step.shown, output)) is not None:
            raise PageError(f"line {step.line}: the README shows\n{line}\nbut the output is\n{output[-6000:]}")
        print(*output.splitlines()[-25:], f"({time.monotonic() - began:.0f} s)", sep="\n", flush=True)


def main():
    parser = argparse.ArgumentParser(prog="./dev test --readme", description=__doc__)
    parser.add_argument("--ccache", action="store_true", help="start with a copy of your compiler cache")
    parser.add_argument("--keep", action="store_true", help="use the last run's system and build folder again")
    parser.add_argument("--without", action="append", default=[], metavar="COMMAND", help="leave this command out")
    options = parser.parse_args()
    if os.geteuid() != 0:
        parser.error("making a chroot takes root")
    prepare(options)
    text = re.sub(r"<!-- not run: .*? -->", "", (HOME / "strata/README.md").read_text())
    steps = [step for step in steps_of(text) if not step.command.startswith(tuple(options.without))]
    # Each command is tried as soon as it is ready, so that it cannot lean on what a later one installs.
    done = set()
    with Terminal(online=False) as terminal:
        for step in steps:
            for command in [command for command in DOWNLOADS if command in step.command and command not in done]:
                began = time.monotonic()
                with Terminal(online=True) as connected:
                    connected.run(DOWNLOADS[command])
                done.add(command)
                print(f"({command} installed and built for {time.monotonic() - began:.0f} s)", flush=True)
            type_all(terminal, [step])
    print(f"{len(steps)} passed, 0 failed" + "".join(f"; left out: {command}" for command in options.without))


if __name__ == "__main__":
    try:
        main()
    except PageError as error:
        sys.exit(f"{error}\nThe README failed")
