"""What a test has started and, since it failed half-way, not stopped. That would spoil its next run and later tests."""

import contextlib
import functools
import os
import re
from typing import Any

from strata_storage.moto import notes
from strata_storage.patches import wrapped

# Classes with start() and stop().
KINDS = (("strata_storage.moto.mock", "MockAWS"), ("strata_storage.moto.server", "ThreadedMotoServer"),
         ("unittest.mock", "_patch"), ("unittest.mock", "_patch_dict"))
SERVER_COMMAND = re.compile(r"\bmoto[_.]server\b")


def _motos_variables() -> dict[str, str]:
    return {name: os.environ[name] for name in os.environ if name.startswith("MOTO_")}


class Leftovers:
    def __init__(self, undo: contextlib.ExitStack) -> None:
        self._started: list[tuple[str, Any]] = []
        self._abandoned: list[tuple[str, Any]] = []
        self._variables = _motos_variables()
        self._servers: dict[int, tuple[Any, str]] = {}  # by fixed port, with the SWITCHES at their start
        self._notes_file = os.environ[notes.VARIABLE]
        for module, kind in KINDS:
            undo.enter_context(wrapped(module, kind + ".start", functools.partial(self._start, kind)))
            undo.enter_context(wrapped(module, kind + ".stop", functools.partial(self._stop, kind)))
        undo.enter_context(wrapped("subprocess", "Popen.__init__", self._start_process))

    def keep(self) -> None:
        """All that was started so far is meant to last."""
        self._started.clear()
        self._variables = _motos_variables()

    def abandon(self) -> None:
        """Each is stopped when the next of its kind starts: a mock that the suite starts only once has to stay."""
        self._abandoned, self._started = self._started, []
        for name in _motos_variables().keys() - self._variables.keys():
            del os.environ[name]
        os.environ.update(self._variables)

    def begin_test(self) -> None:
        self._abandoned.clear()
        self.keep()

    def _take_abandoned(self, kind: str) -> list[Any]:
        taken = [one for its_kind, one in reversed(self._abandoned) if its_kind == kind]
        self._abandoned = [entry for entry in self._abandoned if entry[0] != kind]
        return taken

    def _start(self, kind: str, start: Any, one: Any, /, *arguments: Any, **keywords: Any) -> Any:
        for old in self._take_abandoned(kind):
            with contextlib.suppress(RuntimeError):  # a mock can be stopped through another
                old.stop()
        if kind == "ThreadedMotoServer" and one._port:
            self._free_port(one)
        result = start(one, *arguments, **keywords)
        self._started.append((kind, one))
        return result

    def _free_port(self, server: Any) -> None:
        """A fixture that expects to run once may never stop its server."""
        now = notes.get(notes.Note.SWITCHES)
        old, switches = self._servers.get(server._port, (server, now))
        if switches != now:
            old.stop()
        self._servers[server._port] = server, now

    def _stop(self, kind: str, stop: Any, one: Any, /, *arguments: Any, **keywords: Any) -> Any:
        with contextlib.suppress(ValueError):
            (self._started if (kind, one) in self._started else self._abandoned).remove((kind, one))
        return stop(one, *arguments, **keywords)

    def _start_process(self, start: Any, process: Any, /, args: Any, *arguments: Any, **keywords: Any) -> None:
        is_server = bool(SERVER_COMMAND.search(str(args)))
        if is_server and keywords.get("env") is not None:
            keywords["env"] = {**keywords["env"], notes.VARIABLE: self._notes_file}
        for old in self._take_abandoned("moto_server") if is_server else ():
            old.kill()
            old.wait()
        start(process, args, *arguments, **keywords)
        if is_server:
            self._started.append(("moto_server", process))
