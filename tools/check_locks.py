#!/usr/bin/env python3
"""Runs clang's thread-safety analysis over the whole program: check_locks.py BUILD [FOLDER...]. BUILD has
clang's compilation database. Each top folder is read as one text, since most of the time goes into headers.
ccache, if it is installed, remembers the texts that were clean."""

import concurrent.futures
import functools
import itertools
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys

from tidy import options_of

PROGRAM = ("common/", "objstore/", "blockdev/", "strata/")
# "beta" has the order of locks.
OPTIONS = ["-fsyntax-only", "-Wno-everything", "-Werror=thread-safety", "-Werror=thread-safety-beta", "-ferror-limit=0",
           "-fno-caret-diagnostics"]
SECONDS_MAX = 900
# The direct mode would overlook a new header that hides an included one.
CCACHE = ["CCACHE_NODIRECT=1", "CCACHE_NOHASHDIR=1", "ccache"]

Entry = dict[str, str]


def findings(build: pathlib.Path, entries: list[Entry]) -> str:
    unit = build / f"locks_{part_of(entries[0])}.cc"
    # With relative paths, checkouts share their results.
    unit.write_text("".join(f'#include "{os.path.relpath(entry["file"], build)}"\n' for entry in entries))
    ccache = ["env", f"CCACHE_BASEDIR={os.getcwd()}", *CCACHE] if shutil.which("ccache") else []
    run = subprocess.run([*ccache, *options_of(entries), *OPTIONS, unit.name], cwd=build,
                         capture_output=True, text=True, timeout=SECONDS_MAX)
    way_to_root = re.escape(os.path.relpath(".", build))
    errors = re.sub(rf"(?<!\S)(\./)?{way_to_root}/", "", run.stderr)
    return "" if run.returncode == 0 else errors or f"clang ended with status {run.returncode}"


def part_of(entry: Entry) -> str:
    return os.path.relpath(entry["file"]).partition("/")[0]


def main() -> int:
    build = pathlib.Path(sys.argv[1]).resolve()
    folders = tuple(sys.argv[2:]) or PROGRAM
    entries = [entry for entry in json.loads((build / "compile_commands.json").read_text())
               if os.path.relpath(entry["file"]).startswith(folders)]
    parts = [list(group) for _, group in itertools.groupby(sorted(entries, key=lambda entry: entry["file"]), part_of)]
    parts.sort(key=len, reverse=True)
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        found = [text for text in pool.map(functools.partial(findings, build), parts) if text]
    print(*found, f"locks: {len(entries)} files read, {'not ' if found else ''}clean", sep="\n")
    return int(bool(found) or not entries)


if __name__ == "__main__":
    sys.exit(main())
