"""Puts Strata behind moto's own names: its modules, `moto_server` and `python -m moto.server`."""

import contextlib
import functools
import importlib
import importlib.machinery
import importlib.util
import os
import shlex
import sys
from collections.abc import Iterator
from typing import Any
from unittest import mock

from strata_storage.moto import DEFAULT_ACCOUNT_ID, ThreadedMotoServer, mode, original, server
from strata_storage.moto.mock import SubstituteMock
from strata_storage.patches import wrapped
from strata_storage.scratch import scratch_folder

PROGRAM = "strata_storage.moto"
Modules = dict[str, dict[str, Any]]


def mock_aws(func: Any = None, config: Any = None) -> Any:
    return SubstituteMock(config) if func is None else SubstituteMock(config)(func)


def _mock_for_aiomoto(_: Any, /, **keywords: Any) -> Any:
    vars(sys.modules["aiomoto.context"])["MockAWS"] = SubstituteMock  # it checks the class
    return mock_aws(**keywords)


def _already_patched(client: Any) -> None:
    """moto needs patch_client() for a client that is older than its import. Here every client is covered."""


def _of_motos_server(name: str) -> Any:
    if name.startswith("_") or not original.is_installed():
        raise AttributeError(name)
    return getattr(importlib.import_module("moto.moto_server.werkzeug_app"), name)


# With moto 4's names for the services that Strata has.
DECORATORS = {f"mock_{name}": mock_aws for name in ("aws", "s3", "sqs", "sns", "iam", "sts")}
CORE = {"DEFAULT_ACCOUNT_ID": DEFAULT_ACCOUNT_ID, "patch_client": _already_patched, "patch_resource": _already_patched}
REPLACED: Modules = {"moto": DECORATORS, "moto.core.decorator": {"mock_aws": mock_aws}}
WITHOUT_MOTO: Modules = {"moto": {"__version__": "5.0.0"}, "moto.core": CORE, "moto.core.decorator": {},
                         "moto.core.models": {**CORE, "MockAWS": SubstituteMock}, "moto.moto_server": {}}
# moto's own need Flask.
SERVERS: Modules = {
    "moto.server": {"ThreadedMotoServer": ThreadedMotoServer, "main": server.main, "__getattr__": _of_motos_server},
    "moto.moto_server.threaded_moto_server": {"ThreadedMotoServer": ThreadedMotoServer}}


def _add_modules(modules: Modules, undo: contextlib.ExitStack) -> None:
    for name, members in modules.items():
        module = importlib.util.module_from_spec(importlib.machinery.ModuleSpec(name, None, is_package=True))
        vars(module).update(members)
        parent, _, child = name.rpartition(".")
        if parent:
            undo.enter_context(mock.patch.object(importlib.import_module(parent), child, module, create=True))
        if name in sys.modules:
            undo.callback(sys.modules.__setitem__, name, sys.modules[name])
        undo.callback(functools.partial(sys.modules.pop, name, None))
        sys.modules[name] = module


def _add_program(undo: contextlib.ExitStack) -> None:
    folder, _ = undo.enter_context(scratch_folder())
    script = folder / "moto_server"
    script.write_text(f'#!/bin/sh\nexec {shlex.quote(sys.executable)} -m {PROGRAM} "$@"\n')
    script.chmod(0o700)
    path = os.environ.get("PATH", os.defpath)
    undo.callback(os.environ.__setitem__, "PATH", path)
    os.environ["PATH"] = f"{folder}{os.pathsep}{path}"


def _start_process(start: Any, process: Any, /, args: Any, *arguments: Any, **keywords: Any) -> None:
    if isinstance(args, str):
        args = args.replace(" -m moto.server", " -m " + PROGRAM)
    elif isinstance(args, (list, tuple)) and "moto.server" in args:
        args = [PROGRAM if pair == ("-m", "moto.server") else pair[1] for pair in zip(["", *args], args)]
    if keywords.get("env") is not None and any(name in str(args) for name in (PROGRAM, "moto_server")):
        keywords["env"] = {**keywords["env"], **mode.variables()}
    start(process, args, *arguments, **keywords)


@contextlib.contextmanager
def substituted() -> Iterator[None]:
    with contextlib.ExitStack() as undo:
        if not original.is_installed():
            _add_modules(WITHOUT_MOTO, undo)
        _add_modules(SERVERS, undo)
        for name, members in REPLACED.items():
            undo.enter_context(mock.patch.multiple(importlib.import_module(name), create=True, **members))
        _add_program(undo)
        undo.enter_context(wrapped("subprocess", "Popen.__init__", _start_process))
        undo.enter_context(wrapped("aiomoto.context", "moto_mock_aws", _mock_for_aiomoto, optional=True))
        # Its patches of aiobotocore forbid every connection.
        undo.enter_context(wrapped("aiomoto.patches.core", "CorePatcher.start", lambda *_: None, optional=True))
        yield
