"""The mark in linted_commit.txt: the last commit whose sources clang-tidy found clean."""

import os
import pathlib
import subprocess

MARK = pathlib.Path("tools/linted_commit.txt")
SOURCES = ("*.cc", "*.h")
SETTINGS = (".clang-tidy", "tests/.clang-tidy")


def git(*arguments: str) -> list[str] | None:
    run = subprocess.run(["git", *arguments], capture_output=True, text=True, check=False)
    return run.stdout.splitlines() if run.returncode == 0 else None


def changed_since(commit: str) -> list[str] | None:
    """The sources and settings that differ from that commit. None: the checkout lacks it."""
    changed = git("diff", "--name-only", commit, "--", *SOURCES, *SETTINGS)
    new = git("ls-files", "--others", "--exclude-standard", "--", *SOURCES)
    return None if changed is None or new is None else changed + new


def changed_since_mark() -> set[str] | None:
    """Paths without their endings, since a header is read with its source. None: everything must be read."""
    changed = changed_since(MARK.read_text().split()[0])
    if changed is None or set(SETTINGS).intersection(changed):
        return None
    return {os.path.splitext(name)[0] for name in changed}


def committed_sources() -> str | None:
    """The current commit, if the sources are as it has them."""
    head = git("rev-parse", "HEAD")
    return head[0] if head and changed_since(head[0]) == [] else None


def move(commit: str | None) -> None:
    """After a clean run. commit: what committed_sources() said before the run."""
    if commit is not None and commit == committed_sources() and changed_since_mark() != set():
        MARK.write_text(f"{commit}\nclang-tidy found this commit clean. `./dev lint` writes this file.\n")
        print(f"{MARK} now names {commit[:8]}: commit that file")
