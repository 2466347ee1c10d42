"""What this node has of a volume, kept on disk: a node plugin that is started again finds its own."""

import contextlib
import dataclasses
import json
import os
import pathlib
import re

from .errors import not_found
from .mounts import says_read_only

VOLUME_ID = re.compile(r"vol-[0-9a-f]{8,17}")


@dataclasses.dataclass
class Staged:
    volume: str
    nbd: str = ""  # where it is served, as in the publish context
    export: str = ""
    method: str = ""  # "nbd" or "fuse"
    device: str = ""  # "/dev/nbd0"; empty: not connected yet
    connection: str = ""  # tells a device from another one of the same name
    staging: str = ""  # the staging path
    block: bool = False
    filesystem: str = ""  # to make on a blank volume
    options: list[str] = dataclasses.field(default_factory=list)  # of the mount
    read_only: bool = False
    formatting: bool = False  # a filesystem is being made, and whatever the device holds is a part of it

    def writable(self) -> bool:
        """By its access mode and by its mount options."""
        return not self.read_only and not says_read_only(self.options)


class StagedVolumes:
    """FOLDER/VOLUME.json for each volume, replaced as a whole."""

    def __init__(self, folder: pathlib.Path) -> None:
        folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        self.folder = folder.resolve()

    def path(self, volume: str, ending: str) -> pathlib.Path:
        """A file of this volume. NOT_FOUND for what is no volume's id, so that it never leads elsewhere."""
        if not VOLUME_ID.fullmatch(volume):
            raise not_found(f"there is no volume {volume[:80]}")
        return self.folder / (volume + ending)

    def load(self, volume: str) -> Staged | None:
        try:
            return Staged(**json.loads(self.path(volume, ".json").read_bytes()))
        except FileNotFoundError:
            return None

    def ids(self) -> list[str]:
        return [file.stem for file in self.folder.glob("vol-*.json")]

    def has_path(self, staging: str) -> bool:
        """Whether any volume is staged there."""
        return any(one and one.staging == staging for one in map(self.load, self.ids()))

    def save(self, staged: Staged) -> None:
        path = self.path(staged.volume, ".json")
        new = path.with_suffix(".new")
        with new.open("w") as file:
            json.dump(dataclasses.asdict(staged), file)
            file.flush()
            os.fsync(file.fileno())
        new.replace(path)

    def forget(self, volume: str) -> None:
        for ending in (".json", ".new", ".disk", ".log"):
            with contextlib.suppress(FileNotFoundError):
                self.path(volume, ending).unlink()
