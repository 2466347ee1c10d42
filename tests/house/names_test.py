#!/usr/bin/env python3
"""Files are compiled many at a time, as one text (cmake/strata_units.cmake), and read so by clang-tidy. So what two
of them keep to themselves has two names: nothing stands by the same name in the unnamed namespaces of two files of one
namespace of the program, or of one folder of tests."""

import collections
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
TYPE = re.compile(r"(?:template\s*<.*>\s*)?(?:struct|class|enum class|enum) (\w+)|using (\w+) =")
CONSTANT = re.compile(r"const\w* .*?\b(k[A-Z]\w*)")
FUNCTION = re.compile(r"(\w+)\(")
MACROS = re.compile(r"[A-Z_]+_P\(|[A-Z_]+\(|static_assert\(")
NAMESPACE = re.compile(r"^namespace (strata[\w:]*)", re.MULTILINE)


def local_names(text):
    """What the unnamed namespaces of a formatted file declare at their outermost level."""
    inside, found = False, set()
    for line in text.splitlines():
        if line == "namespace {":
            inside = True
        elif line == "}  // namespace":
            inside = False
        elif inside and line and line[0].isalpha() and not MACROS.match(line):
            match = TYPE.match(line) or CONSTANT.match(line) or FUNCTION.search(line)
            if match:
                found.add(next(filter(None, match.groups())))
    return found


def main():
    problems = 0
    scopes = collections.defaultdict(lambda: collections.defaultdict(list))
    for top in ("common", "objstore", "blockdev", "strata", "tests"):
        for file in sorted((ROOT / top).rglob("*.cc")):
            if file.parent.name != "fuzz":  # each a program of its own
                text = file.read_text()
                namespace = NAMESPACE.search(text)
                scope = namespace[1] if namespace and top != "tests" else file.parent.relative_to(ROOT)
                for name in local_names(text):
                    scopes[scope][name].append(str(file.relative_to(ROOT)))
    for scope, names in scopes.items():
        for name, files in sorted(names.items()):
            if len(files) > 1:
                print(f"{scope}: '{name}' is local to {' and to '.join(files)}: name them apart")
                problems += 1
    print(f"names: {problems} problems")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
