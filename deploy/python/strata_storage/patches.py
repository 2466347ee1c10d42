"""Wraps functions of libraries that may be imported already, later or never. No library is imported for that."""

import contextlib
import functools
import importlib.machinery
import inspect
import sys
from collections.abc import Callable, Iterator
from types import ModuleType
from typing import Any, Optional

# What is to be done with a module, by its name, once it has been imported.
_waiting: list[tuple[str, Callable[[ModuleType], None]]] = []


class _Loader:
    """Stands in for a module's loader until the module runs."""

    def __init__(self, spec: importlib.machinery.ModuleSpec) -> None:
        self._spec = spec
        self._loader: Any = spec.loader

    def __getattr__(self, name: str) -> Any:
        return getattr(self._loader, name)

    def exec_module(self, module: ModuleType) -> None:
        self._spec.loader = module.__loader__ = self._loader
        self._loader.exec_module(module)
        for name, action in list(_waiting):
            if name == self._spec.name:
                action(module)


class _Finder:
    """Finds what the finders after it find."""

    def find_spec(self, name: str, path: Any, target: Any = None) -> Optional[importlib.machinery.ModuleSpec]:
        if all(name != wanted for wanted, _ in _waiting):
            return None
        for finder in sys.meta_path[sys.meta_path.index(self) + 1:]:
            spec = finder.find_spec(name, path, target) if hasattr(finder, "find_spec") else None
            if spec is not None:
                if spec.loader is not None:
                    spec.loader = _Loader(spec)  # type: ignore[assignment]
                return spec
        return None


_finder = _Finder()


def _wrapper(original: Any, choose: Callable[[], Any]) -> Any:
    def call(*arguments: Any, **keywords: Any) -> Any:
        return choose()(*arguments, **keywords)

    async def call_async(*arguments: Any, **keywords: Any) -> Any:
        return await choose()(*arguments, **keywords)

    return functools.wraps(original)(call_async if inspect.iscoroutinefunction(original) else call)


def _has(owner: Any, path: str) -> bool:
    name, _, rest = path.partition(".")
    return hasattr(owner, name) and (not rest or _has(getattr(owner, name), rest))


@contextlib.contextmanager
def wrapped(module_name: str, path: str, around: Callable[..., Any], optional: bool = False) -> Iterator[None]:
    """For a `with` block, a call of the module's function or "Class.method" is around(original, *arguments).
    optional: some versions of the module lack it."""
    *classes, name = path.split(".")
    replaced: list[tuple[Any, Any, Any]] = []

    def replace(module: ModuleType) -> None:
        if optional and not _has(module, path):
            return
        owner = functools.reduce(getattr, classes, module)
        original = getattr(owner, name)
        # Somebody else's patch may keep the wrapper, or put it back, after the block.
        wrapper = _wrapper(original, lambda: functools.partial(around, original) if replaced else original)
        replaced.append((owner, original, wrapper))
        setattr(owner, name, wrapper)

    if sys.modules.get(module_name) is not None:
        replace(sys.modules[module_name])
    if _finder not in sys.meta_path:
        sys.meta_path.insert(0, _finder)
    _waiting.append((module_name, replace))
    try:
        yield
    finally:
        _waiting.remove((module_name, replace))
        while replaced:
            owner, original, wrapper = replaced.pop()
            if getattr(owner, name) is wrapper:
                setattr(owner, name, original)
