"""The parts of the check, and which changes of the checkout outdate each."""

import dataclasses
import os
import pathlib
import shutil
import subprocess
import tomllib
from collections.abc import Sequence


def git(*arguments: str) -> str | None:
    """Its output; None if it fails."""
    run = subprocess.run(["git", *arguments], capture_output=True, text=True, check=False)
    return run.stdout.strip() if run.returncode == 0 else None


@dataclasses.dataclass(frozen=True)
class Part:
    name: str
    command: str
    minutes: float
    outside_the_program: Sequence[str]
    covers: Sequence[str] = ()
    needs: Sequence[str] = ()
    skips_fail: bool = False
    lane: str = ""  # without one, it runs alone

    def missing(self) -> list[str]:
        """What it needs and this machine lacks."""
        return [need for need in self.needs if not (os.geteuid() == 0 if need == "root" else shutil.which(need))]

    def changed_since(self, commit: str) -> bool:
        """Whether a file that it covers differs from that commit's. True also if the checkout lacks the commit."""
        program = [".", *(f":(exclude){path}" for path in self.outside_the_program)]
        return any(git("diff", "--name-only", commit, "--", *paths) != ""
                   or git("ls-files", "--others", "--exclude-standard", "--", *paths) != ""
                   for paths in (program, self.covers) if paths)


def read_parts(file: pathlib.Path) -> dict[str, Part]:
    listed = tomllib.loads(file.read_text())
    return {part["name"]: Part(outside_the_program=listed["outside_the_program"], **part) for part in listed["part"]}
