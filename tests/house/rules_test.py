#!/usr/bin/env python3
"""The house rules that a program can check: length of files, a README of at most 40 lines in each
folder of code, no folder for leftovers, no unfinished business, no sleeping tests, no pairs of
references, nothing that only makes sense on one machine, one reader for each format, one test for
the owner, an annotation for each mutex, one version."""

import pathlib
import re
import sys

import listing

ROOT = pathlib.Path(__file__).resolve().parents[2]
FILE_LINES_MAX = 500
README_LINES_MAX = 40
UNFINISHED = re.compile(r"\b(TODO|FIXME|XXX|HACK|for now)\b")
SLEEPS = re.compile(r"\b(sleep_for|usleep|time\.sleep)\b|\bsleep [0-9]")
# What may write to the terminal in strata/: there users' text stays text.
PRINTER = "strata/base/terminal.cc"
PRINTS = re.compile(r"<iostream>|\bstd::(cout|cerr|clog|puts|fputs|printf|fprintf)\b|\bfmt::print\b"
                    r"|(?<![\w:])(puts|printf|fprintf)\(|STD(OUT|ERR)_FILENO, ")
# A pair that converts what it is given refers to a temporary: gone when it is read.
REFERENCES = re.compile(r"\b(pair|tuple)<[^;(){}]*\bconst [\w:]+(<[\w:, ]*>)?&[,>]")
HOSTS = re.compile(r"deb\.debian\.org|pypi\.org|crates\.io|npmjs\.(org|com)|repo1?\.maven")
# (where it holds, what it finds, the files that may, what to do)
PROGRAM = ("common/", "objstore/", "blockdev/", "strata/")
ONE_PLACE = [
    (PROGRAM, re.compile(r"([Jj]son|\bNode)(<[^;]*>)?::(parse|sax_parse|accept|from_[a-z]+)\(|\"_json\b"),
     ("common/base/codec/json_reader.cc",), "read JSON by common/base/codec/json_reader.h, which bounds it first"),
    (PROGRAM, re.compile(r"\btoml::parse(_file)?\(|\"_toml\b"),
     ("common/base/codec/toml_reader.cc",), "read TOML by common/base/codec/toml_reader.h, which bounds it first"),
    (PROGRAM, re.compile(r"\bpugi::"),
     ("common/base/codec/xml_reader.cc",), "read XML by common/base/codec/xml.h, which bounds it first"),
    (("bench/",), re.compile(r"\bjson\.loads?\(|\bfrom json import|\btoml(lib|i)\b|\b(import|from) xml\b"),
     ("bench/common/documents.py",), "read it by bench/common/documents.py, which bounds it first"),
    (("deploy/kubernetes/csi/",), re.compile(r"\b(import|from) xml\b"),
     ("deploy/kubernetes/csi/strata_csi/xml_answer.py",), "read XML by xml_answer.py, which bounds it first"),
    (PROGRAM, re.compile(r"\bstd::((shared_|timed_|recursive_)*mutex|lock_guard|(unique|shared|scoped)_lock)\b"),
     ("common/base/mutex.h",), "use the types of common/base/mutex.h, whose use clang checks"),
    # These make principals, evaluate policies, or describe a caller; none grants by the kind alone.
    (PROGRAM, re.compile(r"\bCallerKind::kRoot\b"),
     ("common/auth/access/owner.h", "common/auth/access/caller.cc", "common/auth/access/evaluate.cc",
      "common/auth/access/global_context.cc", "objstore/services/iam/principals.cc", "objstore/services/iam/sts.cc", "objstore/services/iam/users.cc"),
     "a narrowed session has this kind too: ask access::is_owner"),
]
CODE = (".h", ".cc", ".py", ".sh")
MUTEX = re.compile(r"^ *(?:mutable )?(?:Shared|Timed)?Mutex (\w+);", re.MULTILINE)


def mutexes_without_annotation(text):
    return [name for name in MUTEX.findall(text) if not re.search(
        rf"\b(GUARDED_BY|PT_GUARDED_BY|REQUIRES|EXCLUDES|ACQUIRED_BEFORE|ACQUIRED_AFTER)\([^)]*\b{name}\b", text)]


def version_problems():
    """The CSI driver runs without the rest of the checkout, so it has a copy of the version."""
    version = re.search(r"^project\(strata VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text(), re.MULTILINE)[1]
    lines = {"deploy/kubernetes/csi/strata_csi/__main__.py": f'VERSION = "{version}"', "CHANGELOG.md": f"## {version}"}
    return [f"{path}: lacks the line '{line}', with the version of CMakeLists.txt" for path, line in lines.items()
            if line not in (ROOT / path).read_text().splitlines()]


def main():
    problems = version_problems()
    folders = set()
    for path in listing.files():
        parts = pathlib.PurePosixPath(path)
        if any(part in ("utils", "util", "helpers", "misc") for part in parts.parts):
            problems.append(f"{path}: name the folder after what is in it")
        if parts.suffix not in CODE and parts.name not in ("dev", "run"):
            continue
        text = (ROOT / path).read_text()
        lines = text.count("\n")
        if lines > FILE_LINES_MAX:
            problems.append(f"{path}: {lines} lines; which second concept lives in it?")
        if path != "tests/house/rules_test.py":
            for number, line in enumerate(text.splitlines(), 1):
                if UNFINISHED.search(line):
                    problems.append(f"{path}:{number}: unfinished: {line.strip()[:80]}")
                if path.startswith("tests/") and SLEEPS.search(line):
                    problems.append(f"{path}:{number}: wait for a condition with a deadline, not for time")
                if path.startswith("strata/") and path != PRINTER and PRINTS.search(line):
                    problems.append(f"{path}:{number}: print by strata/base/terminal.h, which keeps users' text text")
                if parts.suffix in (".h", ".cc") and REFERENCES.search(line):
                    problems.append(f"{path}:{number}: let the pair hold a value or a pointer")
                for where, pattern, allowed, advice in ONE_PLACE:
                    if path.startswith(where) and path not in allowed and pattern.search(line):
                        problems.append(f"{path}:{number}: {advice}")
                if HOSTS.search(line):
                    problems.append(f"{path}:{number}: names a package registry")
        if parts.suffix in (".h", ".cc") and not path.startswith("tests/unit/"):
            folders.add(str(parts.parent))
        if path.startswith(PROGRAM):
            problems += [f"{path}: say what {name} guards, by GUARDED_BY" for name in mutexes_without_annotation(text)]
        if parts.suffix == ".h" and "#pragma once" not in text:
            problems.append(f"{path}: has no #pragma once")
        if parts.suffix in (".h", ".cc") and "fmt::join" in text and "<fmt/ranges.h>" not in text:
            problems.append(f"{path}: include <fmt/ranges.h>, which has fmt::join since fmt 11")
    for folder in sorted(folders):
        readme = ROOT / folder / "README.md"
        if not readme.is_file():
            problems.append(f"{folder}: has no README.md")
        elif readme.read_text().count("\n") > README_LINES_MAX:
            problems.append(f"{folder}/README.md: more than {README_LINES_MAX} lines")
    for problem in problems:
        print(problem)
    print(f"rules: {len(problems)} problems")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
