"""Runs a command without privileges, in namespaces of its own: it has only loopback, and its processes end with it.

Root becomes the user nobody, who gets the current folder's parent. Any other user keeps their id.
"""

import os
import pathlib
import stat
import subprocess
import sys

import own_network

NOBODY = 65534
UNSHARE = ["unshare", *(["--map-current-user", "--keep-caps"] if os.geteuid() else []),
           "--net", "--pid", "--fork", "--kill-child", "--mount-proc"]


def is_possible() -> bool:
    return subprocess.run([*UNSHARE, "true"], capture_output=True, timeout=20).returncode == 0


def launcher(*needed: str | pathlib.Path) -> list[str]:
    """The words before the command. needed: folders that it must reach."""
    return [*UNSHARE, sys.executable, __file__, *map(os.path.realpath, needed), "--"]


def is_searchable(folder: pathlib.Path) -> bool:
    return bool(folder.stat().st_mode & stat.S_IXOTH)


def make_reachable(folders: list[pathlib.Path]) -> None:
    """A checkout may lie below /root. In this mount namespace, such a parent then holds only the folders."""
    for closed in [folder for folder in folders if folder.stat().st_uid != NOBODY and not is_searchable(folder)]:
        folders = [*folders, *(child.resolve() for child in closed.iterdir() if child.is_dir())]  # as of `mktemp -d`
        folders.remove(closed)
    opened = {folder: os.open(folder, os.O_PATH) for folder in sorted(folders)}
    for folder, descriptor in opened.items():
        for parent in reversed(folder.parents):
            if parent.exists() and not is_searchable(parent):
                subprocess.run(["mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", parent], check=True, timeout=20)
        if not folder.exists():
            folder.mkdir(parents=True)
            subprocess.run(["mount", "--no-canonicalize", "--rbind", f"/proc/{os.getpid()}/fd/{descriptor}", folder],
                           check=True, timeout=20)


def main(arguments: list[str]) -> None:
    end = arguments.index("--")
    own_network.set_up([])
    drop = ["--inh-caps=-all", "--ambient-caps=-all"]
    if os.geteuid() == 0:
        home = pathlib.Path.cwd()
        if list(home.parent.iterdir()) != [home] and home.parent.stat().st_mode & 0o077:
            sys.exit(f"{home.parent} is not this test's own folder, so it is not given away")
        os.umask(0o022)
        for folder in (home.parent, home):
            os.chown(folder, NOBODY, NOBODY)
        make_reachable([home.parent, *map(pathlib.Path, arguments[:end])])
        drop += [f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups"]
    os.execvp("setpriv", ["setpriv", *drop, *arguments[end + 1:]])


if __name__ == "__main__":
    main(sys.argv[1:])
