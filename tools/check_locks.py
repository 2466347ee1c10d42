#!/usr/bin/env python3
"""Runs clang's thread-safety analysis over the whole program: check_locks.py BUILD [FOLDER...]. BUILD has
clang's compilation database. Each top folder is read as one text, since most of the time goes into headers."""

import concurrent.futures
import itertools
import json
import os
import pathlib
import subprocess
import sys

from tidy import options_of

PROGRAM = ("common/", "objstore/", "blockdev/", "strata/")
# "beta" has the order of locks.
OPTIONS = ["-fsyntax-only", "-Wno-everything", "-Werror=thread-safety", "-Werror=thread-safety-beta", "-ferror-limit=0",
           "-fno-caret-diagnostics"]
SECONDS_MAX = 900

Entry = dict[str, str]


def findings(entries: list[Entry]) -> str:
    text = "".join(f'#include "{entry["file"]}"\n' for entry in entries)
    run = subprocess.run([*options_of(entries), *OPTIONS, "-x", "c++", "-"], input=text, cwd=entries[0]["directory"],
                         capture_output=True, text=True, timeout=SECONDS_MAX)
    return "" if run.returncode == 0 else run.stderr or f"clang ended with status {run.returncode}"


def part_of(entry: Entry) -> str:
    return os.path.relpath(entry["file"]).partition("/")[0]


def main() -> int:
    folders = tuple(sys.argv[2:]) or PROGRAM
    entries = [entry for entry in json.loads(pathlib.Path(sys.argv[1], "compile_commands.json").read_text())
               if os.path.relpath(entry["file"]).startswith(folders)]
    parts = [list(group) for _, group in itertools.groupby(sorted(entries, key=lambda entry: entry["file"]), part_of)]
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        found = [text for text in pool.map(findings, sorted(parts, key=len, reverse=True)) if text]
    print(*found, f"locks: {len(entries)} files read, {'not ' if found else ''}clean", sep="\n")
    return int(bool(found) or not entries)


if __name__ == "__main__":
    sys.exit(main())
