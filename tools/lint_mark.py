"""The mark in linted_commit.txt: the last commit whose sources clang-tidy found clean."""

import pathlib
import re
import subprocess

MARK = pathlib.Path("tools/linted_commit.txt")
UNLINTED = "tools/unlinted.txt"
SOURCES = ("*.cc", "*.h")
SETTINGS = (".clang-tidy", "tests/.clang-tidy")
INCLUDE = re.compile(r'^#include "(.+)"', re.MULTILINE)


def git(*arguments: str) -> list[str] | None:
    run = subprocess.run(["git", *arguments], capture_output=True, text=True, check=False)
    return run.stdout.splitlines() if run.returncode == 0 else None


def changed_since(commit: str) -> set[str] | None:
    """The sources and settings that differ from that commit, and the sources that have entered or left the list of
    older files. None: the checkout lacks the commit."""
    changed = git("diff", "--name-only", commit, "--", *SOURCES, *SETTINGS)
    new = git("ls-files", "--others", "--exclude-standard", "--", *SOURCES)
    older = git("show", f"{commit}:{UNLINTED}")
    if changed is None or new is None or older is None:
        return None
    relisted = set(older) ^ set(pathlib.Path(UNLINTED).read_text().split())
    return {*changed, *new, *(name for name in relisted if name.endswith((".cc", ".h")))}


def marked_commit() -> str:
    return MARK.read_text().split()[0]


def included_by(source: str, known: dict[str, set[str]]) -> set[str]:
    """Directly or through other headers. Includes are written from the top of the checkout."""
    if source not in known:
        path = pathlib.Path(source)
        direct = INCLUDE.findall(path.read_text()) if path.is_file() else []
        known[source] = set(direct)
        for header in direct:
            known[source] |= included_by(header, known)
    return known[source]


def to_read(sources: list[str]) -> set[str]:
    """Those that changed since the mark or whose own header did, and one that includes each other changed header."""
    changed = changed_since(marked_commit())
    if changed is None or changed.intersection(SETTINGS):
        return set(sources)
    chosen = {name for name in sources if name in changed or name.removesuffix(".cc") + ".h" in changed}
    known: dict[str, set[str]] = {}
    for header in sorted(name for name in changed if name.endswith(".h")):
        # The tests' settings report nothing in a header of the program.
        readers = [name for name in sorted(sources)
                   if name.startswith("tests/") == header.startswith("tests/") and header in included_by(name, known)]
        if chosen.isdisjoint(readers):
            chosen.update(readers[:1])
    return chosen


def committed_sources() -> str | None:
    """The current commit, if the sources are as it has them."""
    head = git("rev-parse", "HEAD")
    return head[0] if head and changed_since(head[0]) == set() else None


def move(commit: str | None) -> None:
    """After a clean run. commit: what committed_sources() said before the run."""
    if commit is not None and commit == committed_sources() and changed_since(marked_commit()) != set():
        MARK.write_text(f"{commit}\nclang-tidy found this commit clean. `./dev lint` writes this file.\n")
        print(f"{MARK} now names {commit[:8]}: commit that file")
