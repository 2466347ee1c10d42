"""Saved states: all that a reset erases, under a name."""

import os
from typing import Optional, Union
from urllib.parse import quote

from strata_storage.control import Control

File = Union[str, "os.PathLike[str]"]


def _path_of(name: str) -> str:
    if not name:
        raise ValueError("a state needs a name")
    return "states/" + quote(name, safe="")


class States:
    """Called, it returns the names."""

    def __init__(self, control: Control) -> None:
        self._control = control

    def __call__(self) -> list[str]:
        return [state["name"] for state in self._control.call("GET", "states")["states"]]

    def save(self, name: str, file: Optional[File] = None) -> None:
        """Replaces a state of that name. With a file, also writes the state to it, secret keys included."""
        self._post(name, "save", file)

    def restore(self, name: str, file: Optional[File] = None) -> None:
        """Replaces all data, and clears the journal and the bill. With a file, first loads the state from it."""
        self._post(name, "restore", file)

    def remove(self, name: str) -> None:
        self._control.call("DELETE", _path_of(name))

    def _post(self, name: str, action: str, file: Optional[File]) -> None:
        body = None if file is None else {"file": os.path.realpath(file)}
        self._control.call("POST", f"{_path_of(name)}/{action}", body)
