"""Reads the tables of common/gateway/parameter_tables, for the manual and the tests."""

import dataclasses
import pathlib
import tomllib
from collections.abc import Iterator

FOLDER = pathlib.Path(__file__).resolve().parents[1] / "common/gateway/parameter_tables"
ALL = "*"


@dataclasses.dataclass(frozen=True)
class Entry:
    operation: str
    name: str
    use: str  # protocol, served, refused, harmless or ignored
    reason: str = ""  # a key of Table.reasons


def entries_of(group: dict) -> Iterator[Entry]:
    for use, value in group.items():
        if use == "operations":
            continue
        if use not in ("protocol", "served", "refused", "harmless", "ignored"):
            raise ValueError(f"'{use}' is no class of parameters")
        for reason, names in value.items() if use in ("harmless", "ignored") else [("", value)]:
            yield from (Entry(operation, name, use, reason) for operation in group["operations"] for name in names)


class Table:
    def __init__(self, api: str) -> None:
        document = tomllib.loads((FOLDER / f"{api}.toml").read_text())
        self.reasons: dict[str, str] = document.get("reasons", {})
        self.exempt: dict[str, str] = document.get("exempt", {})
        self.entries = [entry for group in document["parameters"] for entry in entries_of(group)]
        self.operations: dict[str, dict[str, Entry]] = {}
        for entry in self.entries:
            if self.operations.setdefault(entry.operation, {}).setdefault(entry.name, entry) is not entry:
                raise ValueError(f"{api}.toml lists {entry.name} twice for {entry.operation}")
            if not entry.name.startswith(("query:", "header:", "body:")):
                raise ValueError(f"{api}.toml: {entry.name} has no place")
        if odd := {entry.reason for entry in self.entries if entry.reason} ^ set(self.reasons):
            raise ValueError(f"{api}.toml: reasons that are unused or undefined: {sorted(odd)}")

    def find(self, operation: str, name: str) -> Entry | None:
        """The parameter's entry, its family's, or that of a member around it that is not served."""
        for entries in self.operations.get(operation, {}), self.operations.get(ALL, {}):
            if name in entries:
                return entries[name]
            for entry in entries.values():
                if entry.name.endswith("*") and name.startswith(entry.name[:-1]):
                    return entry
                if entry.use not in ("served", "protocol") and name.startswith(entry.name + "."):
                    return entry
        return None
