"""Keeps a forked process from harming its parent.

A child that is forked under a mock is a worker: it uses its parent's server, but never erases it. Any other child, and
a worker that starts a mock, gets a server of its own."""

import contextlib
import os
from typing import Any

from strata_storage.aws_redirect import LOOPBACK
from strata_storage.moto import backends, mode, routing
from strata_storage.patches import wrapped
from strata_storage.scratch import scratch_folder

OPENER = "_strata_opened_by"  # an attribute of urllib3's connections: a process id


def _take_connection(take: Any, pool: Any, /, *arguments: Any, **keywords: Any) -> Any:
    """moto keeps no connections, so its suites share clients between processes. On one connection, they would read each
    other's responses."""
    connection = take(pool, *arguments, **keywords)
    process = os.getpid()
    if getattr(connection, OPENER, process) != process and (LOOPBACK.fullmatch(pool.host) or pool.host == "0.0.0.0"):
        connection.close()  # only this process's descriptor; the request connects again
    setattr(connection, OPENER, process)
    return connection


def copy_parents_data() -> None:
    """Moves a worker to a server of its own. Under moto, the fork has copied the data."""
    parents = backends.leave_parent()
    if parents is None:
        return
    own = backends.emulator()
    mode.update()  # the data may have moto's bucket names
    state = f"states/fork-{os.getpid()}"
    with scratch_folder() as (folder, _):
        for server, action in ((parents, "save"), (own, "restore")):
            server._control.call("POST", f"{state}/{action}", {"file": str(folder / "parent.state")})
            server._control.call("DELETE", state)


os.register_at_fork(after_in_child=lambda: backends.after_fork(is_worker=bool(routing.configs)))
_hooks = contextlib.ExitStack()
_hooks.enter_context(wrapped("urllib3.connectionpool", "HTTPConnectionPool._get_conn", _take_connection))
