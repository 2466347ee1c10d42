"""Spares each new botocore session the search for its models of the services, and their parsing.

Every mock begins a new session, and in a short test this takes more time than the requests. Only what is installed with
botocore and boto3 is kept, and each session gets a copy of its own."""

import contextlib
import json
import marshal
import os
import sys
from collections.abc import Iterator
from typing import Any

from strata_storage.patches import wrapped

LOADERS = "botocore.loaders"

_models: dict[str, bytes] = {}
_services: dict[tuple[str, ...], list[str]] = {}


def _is_installed(path: str) -> bool:
    return any(str(path).startswith(folder + os.sep) for name in ("botocore", "boto3")
               for folder in getattr(sys.modules.get(name), "__path__", ()))


def _load_file(load: Any, loader: Any, /, file_path: str) -> Any:
    if file_path in _models:
        return marshal.loads(_models[file_path])
    model = load(loader, file_path)
    if model is not None and _is_installed(file_path):
        _models[file_path] = marshal.dumps(json.loads(json.dumps(model)))  # marshal takes no OrderedDict
    return model


def _list_services(search: Any, loader: Any, /, type_name: str) -> Any:
    folders = [folder for folder in dict.fromkeys(loader.search_paths) if os.path.isdir(folder)]
    if type(loader.file_loader).__module__ != LOADERS or not all(map(_is_installed, folders)):
        return search(loader, type_name)
    key = (type_name, *folders)
    if not _services.get(key):
        _services[key] = list(search(loader, type_name))
    return list(_services[key])


@contextlib.contextmanager
def used() -> Iterator[None]:
    with wrapped(LOADERS, "JSONFileLoader.load_file", _load_file):
        with wrapped(LOADERS, "Loader.list_available_services", _list_services):
            yield
