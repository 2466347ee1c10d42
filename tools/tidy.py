#!/usr/bin/env python3
"""Runs clang-tidy over every source file of a compilation database, as many at once as there are
cores. Most of a file's time goes into the headers it includes: some 15 seconds, and half a second into
itself. So up to 48 files of a folder are read as one text that includes them. What is found in one of
them is asked of it alone again; a batch that does not compile that way (two files of it give one name to
two things) is halved until it does. A file that was clean and has not changed, nor anything it includes,
is not checked again: what was clean is remembered beside the database by a hash of the preprocessed text."""

import concurrent.futures
import hashlib
import itertools
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys

import lint_mark

TIDY = "clang-tidy-19"
BATCH_SECONDS_MAX = 900
BATCH_FILES_MAX = 48
UNLINTED = set(pathlib.Path(__file__).with_name("unlinted.txt").read_text().split())


def command_of(entry):
    """The compiler and its options, without what is compiled and what becomes of it."""
    command = shlex.split(entry["command"])
    out = command.index("-o")
    del command[out:out + 2]
    return [part for part in command if part not in ("-c", entry["file"]) and not part.endswith("ccache")]


def options_of(entries):
    """Of all the commands together, each option once, and with the value that follows it."""
    options = []
    for entry in entries:
        for part in command_of(entry):
            if options and options[-1] in (("-isystem",), ("-include",)):
                options[-1] += (part,)
            else:
                options.append((part,))
    return list(itertools.chain.from_iterable(dict.fromkeys(options)))


def fingerprint(entry, config):
    command = command_of(entry)
    text = subprocess.run([command[0], "-E", *command[1:], entry["file"]], cwd=entry["directory"], capture_output=True, check=True).stdout
    return hashlib.sha256(config + text).hexdigest()


def settings_for(source: str) -> list[str]:
    if not os.path.relpath(source).startswith("tests/"):
        return ["--config-file=.clang-tidy"]
    # Sources count as headers in a batch. Older fixtures are read, but neither checks nor clang's warnings apply.
    new = [re.escape(str(path)) for path in pathlib.Path("tests").rglob("*")
           if path.suffix in (".h", ".cc") and str(path) not in UNLINTED]
    return ["--config-file=tests/.clang-tidy", f"--header-filter=/({'|'.join(new)})$", "--extra-arg=-Wno-error"]


def tidy(database, file, settings):
    run = subprocess.run([TIDY, "-p", str(database), "--quiet", *settings, str(file)],
                         capture_output=True, text=True, timeout=BATCH_SECONDS_MAX)
    return "" if run.returncode == 0 else run.stdout + run.stderr


class Lint:
    """One run over a compilation database; `check` may be called from several threads."""

    def __init__(self, build):
        self.build = pathlib.Path(build)
        self.batches = itertools.count()

    def together(self, entries):
        """What clang-tidy says of one text that includes the files."""
        folder = self.build / "tidy" / str(next(self.batches))
        folder.mkdir(parents=True, exist_ok=True)
        text = (folder / "batch.cc").resolve()
        text.write_text("".join(f'#include "{entry["file"]}"  // NOLINT\n' for entry in entries))
        # What one of them is compiled with harms no other.
        (folder / "compile_commands.json").write_text(json.dumps(
            [{"directory": entries[0]["directory"], "arguments": [*options_of(entries), str(text)], "file": str(text)}]))
        return tidy(folder, text, settings_for(entries[0]["file"]))

    def check(self, entries):
        """The files that are not clean, each with what clang-tidy said."""
        if len(entries) == 1:
            output = tidy(self.build, entries[0]["file"], settings_for(entries[0]["file"]))
            return {entries[0]["file"]: output} if output else {}
        output = self.together(entries)
        if not output:
            return {}
        named = {match[1] for match in re.finditer(r"^(/.*?):\d+:\d+: (?:warning|error): ", output, re.MULTILINE)}
        found = [entry for entry in entries if entry["file"] in named]
        if len(found) == len(named) and "[clang-diagnostic" not in output:
            return {file: text for entry in found for file, text in self.check([entry]).items()}
        half = len(entries) // 2
        return self.check(entries[:half]) | self.check(entries[half:])


def unchanged(entries, config, memory):
    """The entries that were clean as they are, and every entry's key."""
    known = set(memory.read_text().split()) if memory.exists() else set()
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        def key(entry):
            try:
                return fingerprint(entry, config)
            except subprocess.CalledProcessError:
                return None  # it does not compile: clang-tidy will say so
        keys = dict(zip((e["file"] for e in entries), pool.map(key, entries)))
    return {file for file, one in keys.items() if one in known}, keys


def batches_of(entries):
    """The files of a folder together, the largest batches first, so that all cores are busy to the end. Files of
    different folders may give one name to two things."""
    batches = []
    by_folder = sorted(entries, key=lambda e: os.path.split(e["file"]))
    for _, group in itertools.groupby(by_folder, lambda e: os.path.dirname(e["file"])):
        files = list(group)
        count = -(-len(files) // BATCH_FILES_MAX)
        edges = [len(files) * i // count for i in range(count + 1)]
        batches += [files[start:end] for start, end in itertools.pairwise(edges)]
    return sorted(batches, key=len, reverse=True)


def main():
    build = sys.argv[1]
    only = [word for word in sys.argv[2:] if word != "--changed"]
    since_mark = "--changed" in sys.argv or os.environ.get("CI")
    commit = lint_mark.committed_sources()
    entries = json.loads(pathlib.Path(build, "compile_commands.json").read_text())
    entries = [e for e in entries if os.path.relpath(e["file"]) not in UNLINTED]
    # What the build makes is not there yet.
    entries = [e for e in entries if not os.path.relpath(e["file"]).startswith("build/")]
    entries = [e for e in entries if not only or any(o in e["file"] for o in only)]
    if since_mark:
        chosen = lint_mark.to_read([os.path.relpath(e["file"]) for e in entries])
        entries = [e for e in entries if os.path.relpath(e["file"]) in chosen]
    memory = pathlib.Path(build, "tidy-clean.txt")
    clean, keys = set(), {}
    if not os.environ.get("CI"):  # nothing is remembered on a fresh checkout that will not be used again
        config = b"".join(pathlib.Path(folder, ".clang-tidy").read_bytes() for folder in (".", "tests"))
        clean, keys = unchanged(entries, config, memory)
    batches = batches_of([e for e in entries if e["file"] not in clean])
    lint, failed = Lint(build), {}
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        for found in pool.map(lint.check, batches):
            failed |= found
    for file, output in failed.items():
        print(f"--- {os.path.relpath(file)}\n{output}")
    if keys:
        known = set(memory.read_text().split()) if (only or since_mark) and memory.exists() else set()
        known |= {key for file, key in keys.items() if key and file not in failed}
        memory.write_text("\n".join(sorted(known)))
    print(f"clang-tidy: {len(entries) - len(failed)} files clean, {len(failed)} not")
    if not (failed or only or os.environ.get("CI")):
        lint_mark.move(commit)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
