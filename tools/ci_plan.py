"""What .ci/run checks of a change: which tests run under each sanitizer, and which groups of long tests."""

import argparse
import fnmatch
import os
import pathlib
import re
import tomllib
from collections.abc import Iterable
from typing import Any

from lint_mark import INCLUDE, git

MARK = pathlib.Path(".ci/passed_commit.txt")
LONG_TESTS = pathlib.Path("tests/long_tests.toml")
# A pattern is a file, a folder, or a path with *.
CODE = ("*.cc", "*.h", "*/CMakeLists.txt")
PROGRAM = ("common", "objstore", "blockdev", "strata")
# These decide how all C++ tests are built or run.
SETTINGS = ("CMakeLists.txt", "CMakePresets.json", "cmake", "tests/CMakeLists.txt", "tests/support",
            "tests/slow_with_sanitizers.toml", "tools/test_sanitizers.sh")
# Parsers without threads or stored bytes. All other code gets TSan too.
WITHOUT_THREADS = ("strata/options", "tests/fuzz")
SEARCH = "tests/protocol"  # tests/slow_with_sanitizers.toml leaves out all of it
# A change here may break any long test.
ANYTHING = (*PROGRAM, "tests", "cmake", "CMake*")
OWN_FILE = 100  # closer than any folder is deep
FUZZ, SOAK = "tests/fuzz", "tests/soak"


def matches(file: str, patterns: Iterable[str]) -> bool:
    return any(fnmatch.fnmatchcase(file, pattern) or file.startswith(pattern + "/") for pattern in patterns)


def differing(commit: str) -> list[str] | None:
    return git("-c", "core.quotePath=false", "diff", "--name-only", "--no-renames", f"{commit}^{{commit}}", "--")


def base() -> str:
    """A commit that has passed. A clone that equals its upstream branch does not show what was new in that branch, so
    it needs the mark."""
    if named := os.environ.get("CI_BASE"):
        return named
    upstream = git("merge-base", "HEAD", "@{upstream}")
    return upstream[0] if upstream and differing(upstream[0]) else MARK.read_text().split()[0]


def changed_files(commit: str) -> list[str]:
    """All files, if the checkout lacks the commit."""
    changed = differing(commit)
    if changed is None:
        return [str(file) for top in pathlib.Path().iterdir() if top.name not in ("build", ".git")
                for file in (top, *top.rglob("*"))]
    return changed + (git("ls-files", "--others", "--exclude-standard") or [])


def library_of(file: str) -> str:
    """The tests' shared headers count singly, since between them they include everything."""
    return file if file.startswith("tests/support/") else os.path.dirname(file)


def used_libraries() -> dict[str, set[str]]:
    """What each library includes or links, directly or not, and itself."""
    used: dict[str, set[str]] = {}
    for file in (one for top in (*PROGRAM, "tests") for one in pathlib.Path(top).rglob("*")):
        if file.suffix in (".cc", ".h"):
            library = library_of(str(file))
            used.setdefault(library, {library}).update(map(library_of, INCLUDE.findall(file.read_text())))
    targets = {library.replace("/", "_"): library for library in used if "/" in library}
    for library, reached in used.items():
        if (listing := pathlib.Path(library, "CMakeLists.txt")).is_file():
            reached.update(targets[word] for word in re.findall(r"\w+", listing.read_text()) if word in targets)
    for middle, beyond in used.items():
        for reached in used.values():
            if middle in reached:
                reached |= beyond
    return used


def sanitized_folders(sanitizer: str, changed: list[str]) -> list[str]:
    """The folders of tests that can reach the changed code."""
    changed = [file for file in changed if not file.endswith(".md")
               and not (sanitizer == "tsan" and matches(file, WITHOUT_THREADS))]
    folders = {str(file.parent) for file in pathlib.Path("tests").rglob("*_test.cc")} - {SEARCH}
    if sanitizer == "asan":
        folders.add(FUZZ)
    if any(matches(file, SETTINGS) for file in changed):
        return sorted(folders | {SOAK})
    code = [file for file in changed if matches(file, CODE)]
    used, libraries = used_libraries(), set(map(library_of, code))
    chosen = {folder for folder in folders if used.get(folder, set()) & libraries}
    if any(matches(file, PROGRAM) for file in code) or any(matches(file, [SOAK]) for file in changed):
        chosen.add(SOAK)
    if any(matches(file, [FUZZ]) for file in changed):
        chosen.add(FUZZ)
    return sorted(chosen)


def closeness(group: dict[str, Any], file: str) -> int:
    """How much a change of the file concerns the group: not at all (0), perhaps (1), or more the deeper its folder."""
    own = ["tests/clients/" + test.removeprefix("client.").partition("/")[0] + "_test.py" for test in group["tests"]]
    if file.endswith("/README.md"):
        return 0
    if file in own:
        return OWN_FILE
    return max((2 + path.count("/") for path in group["covers"] if matches(file, [path])),
               default=int(matches(file, ANYTHING)))


def long_groups(changed: list[str], minutes: float) -> list[str]:
    """Those that the change concerns and that fit into the time. The closest come first, and of those the shortest."""
    def concern(group: dict[str, Any]) -> int:
        return max((closeness(group, file) for file in changed), default=0)

    groups = filter(concern, tomllib.loads(LONG_TESTS.read_text())["long"])
    chosen = []
    for group in sorted(groups, key=lambda one: (-concern(one), one["minutes"])):
        if group["minutes"] <= minutes:
            minutes -= group["minutes"]
            chosen.append(group["name"])
    return chosen


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("what", choices=("base", "asan", "tsan", "long"))
    parser.add_argument("--minutes", type=float, default=float("inf"), help="for the long tests")
    given = parser.parse_args()
    commit = base()
    changed = changed_files(commit)
    if given.what == "long":
        print(*long_groups(changed, given.minutes), sep=",")
    elif given.what != "base":
        print(*sanitized_folders(given.what, changed))
    elif differing(commit) is None:
        print(f"This checkout has no commit '{commit}', so every file counts as changed")
    else:
        print(f"Files changed since {commit}: {len(changed)}")


if __name__ == "__main__":
    main()
