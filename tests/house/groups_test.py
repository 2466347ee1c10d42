#!/usr/bin/env python3
"""Checks the program's includes against the table of groups in ARCHITECTURE.md."""

import re
import sys

import listing

ROW = re.compile(r"^\| `([\w/]+)` \|[^|]+\|([^|]*)\|$", re.MULTILINE)
INCLUDE = re.compile(r'\s*#\s*include\s*["<]([^">]+)')
TOP_FOLDERS = ("common", "objstore", "blockdev", "strata")
# Implementations of an interface, and the only other folders that may include them.
IMPLEMENTATIONS = {
    "objstore/store/local": ("strata", "objstore/services/salvage"),
    "objstore/store/ceph": ("strata",),
    "blockdev/volume/snapshot/s3_backend": ("strata",),
}


def is_in(path, folders):
    return any(f"{path}/".startswith(f"{folder}/") for folder in folders)


def read_groups():
    """Each group with the folders that it may include. A bare name is a group of the same top folder."""
    groups = {}
    for group, cell in ROW.findall((listing.ROOT / "ARCHITECTURE.md").read_text()):
        top = group.partition("/")[0]
        names = re.findall(r"`([^`]+)`", cell)
        groups[group] = [group, *(name if is_in(name, TOP_FOLDERS) else f"{top}/{name}" for name in names)]
    return groups


def problems_of(path, groups):
    group = next((one for one in groups if is_in(path, [one])), None)
    if group is None:
        yield f"{path}: is in no group of ARCHITECTURE.md"
        return
    for number, line in enumerate((listing.ROOT / path).read_text().splitlines(), 1):
        include = INCLUDE.match(line)
        if not include:
            continue
        header = include[1]
        if ".." in header:
            yield f"{path}:{number}: write the path from the root of the project"
        elif is_in(header, TOP_FOLDERS) and not is_in(header, groups[group]):
            yield f"{path}:{number}: {group} may not include {header}"
        for folder, users in IMPLEMENTATIONS.items():
            if is_in(header, [folder]) and not is_in(path, [folder, *users]):
                yield f"{path}:{number}: include the interface, not its implementation in {folder}"


def main():
    groups = read_groups()
    problems = [problem for path in listing.files(".h", ".cc") if is_in(path, TOP_FOLDERS)
                for problem in problems_of(path, groups)]
    print(*problems, f"groups: {len(problems)} problems", sep="\n")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
