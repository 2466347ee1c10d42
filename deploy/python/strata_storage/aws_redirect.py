"""Leads every botocore client of this process to one server, except those that were given an endpoint_url.

A client does not remember whether its endpoint was an argument or came from the environment. So from the import of
this module on, the making of clients is noted; nothing about them is changed outside redirected()."""

import contextlib
import functools
import gc
import os
import re
import sys
import threading
import weakref
from collections.abc import Callable, Collection, Iterator
from typing import Any, Optional
from urllib.parse import urlsplit

from strata_storage import aws_endpoints
from strata_storage.patches import wrapped
from strata_storage.server import Server

# The parameters of Session.create_client after the service's name.
PARAMETERS = ("region_name", "api_version", "use_ssl", "verify", "endpoint_url", "aws_access_key_id",
              "aws_secret_access_key", "aws_session_token", "config", "aws_account_id")
SERVED = ("s3", "s3control", "sts", "iam", "sqs", "sns", "ec2", "ebs")
LOOPBACK = re.compile(r"127(\.\d+){3}|::1|0\.0\.0\.0|(.+\.)?localhost")

_lock = threading.RLock()
_active: list["_Redirect"] = []  # the innermost block is last
# The clients without an endpoint_url. The value is the _identity of the server for which one was made, or empty.
_clients: "weakref.WeakKeyDictionary[Any, str]" = weakref.WeakKeyDictionary()
# The same for the sessions that were made in a block. They have seen nothing of the user's own configuration.
_sessions: "weakref.WeakKeyDictionary[Any, str]" = weakref.WeakKeyDictionary()


def _identity(server: Server) -> str:
    """Two servers may be given the same keys, or one after the other the same port."""
    return f"{server.access_key}:{server.secret_key}@{server.endpoint}"


def clients_without_endpoint() -> list[Any]:
    with _lock:
        return list(_clients)


def fixed_key(credentials: Any) -> Optional[str]:
    """None for credentials that expire: reading their key may ask STS, the metadata service or a program."""
    return None if hasattr(credentials, "refresh_needed") else getattr(credentials, "access_key", None)


class _Redirect:
    """One block of redirected()."""

    def __init__(self, server: Server, user_keys: Callable[[], Collection[str]]) -> None:
        self.server = server
        self.undo = contextlib.ExitStack()
        self._user_keys = functools.cache(user_keys)
        self._earlier_sessions: set[Any] = set()

    def _knows(self, credentials: Any) -> bool:
        key = fixed_key(credentials)
        return key is not None and key in self._user_keys()

    def take_earlier(self, client: Any) -> None:
        aws_endpoints.set_endpoint(client, self.server.endpoint, self.undo)
        if not self._knows(client._request_signer._credentials):
            aws_endpoints.set_keys(client, self.server.access_key, self.server.secret_key, self.undo)

    def keys_for(self, session: Any, given: dict[str, Any]) -> dict[str, Any]:
        """More arguments for a new client, so that its session does not look for the user's own credentials. Keys that
        the test chooses stay, also wrong ones."""
        if given.get("aws_access_key_id") is not None or given.get("aws_secret_access_key") is not None:
            return {}
        if _sessions.get(session) == _identity(self.server):
            profile = session.get_config_variable("profile")
            if session._credentials is not None or profile is None or profile in session.available_profiles:
                return {}
        elif self._knows(session._credentials):
            return {}
        return {"aws_access_key_id": self.server.access_key, "aws_secret_access_key": self.server.secret_key,
                "aws_session_token": None}

    def take_new(self, client: Any) -> None:
        """For good: a client that outlives the block does not turn to AWS then."""
        url = client.meta.endpoint_url
        # The user's own variables were taken away when the block began.
        set_by_test = aws_endpoints.endpoints_in_environment() - {self.server.endpoint}
        is_local = LOOPBACK.fullmatch(urlsplit(url).hostname or "")
        if url not in set_by_test or (client.meta.service_model.service_name in SERVED and not is_local):
            aws_endpoints.set_endpoint(client, self.server.endpoint, contextlib.ExitStack())
        _clients[client] = _identity(self.server)

    def scoped_config(self, original: Any, session: Any) -> Any:
        """The user's files are hidden, and a program that names one of their profiles is to work."""
        with _lock:
            if session not in _sessions and session not in self._earlier_sessions:
                self._earlier_sessions.add(session)
                self.undo.callback(self._forget, session, session._config)
        try:
            return original(session)
        except sys.modules["botocore.exceptions"].ProfileNotFound:
            return {}

    def _forget(self, session: Any, config: Any) -> None:
        """A session keeps the files and keys that it first read, which may have been those of the block."""
        if config is None:
            session._config = session._profile_map = None
        if fixed_key(session._credentials) == self.server.access_key:
            session._credentials = None


class _Making:
    """One call of a session's create_client: the arguments to make it with, and what is done with its client."""

    def __init__(self, session: Any, arguments: tuple[Any, ...], keywords: dict[str, Any]) -> None:
        given = {**dict(zip(PARAMETERS, arguments[1:])), **keywords}
        self.arguments, self.keywords = arguments, keywords
        self._explicit = bool(given.get("endpoint_url"))
        with _lock:
            self._redirect = _active[-1] if _active and not self._explicit else None
        if self._redirect is not None:
            self.arguments, self.keywords = arguments[:1], {**given, **self._redirect.keys_for(session, given)}

    def made(self, client: Any) -> Any:
        # A test may have put a mock in the place of botocore's function.
        if self._explicit or not issubclass(type(client), sys.modules["botocore.client"].BaseClient):
            return client
        with _lock:
            if self._redirect is not None:
                self._redirect.take_new(client)
            else:
                _clients[client] = ""
                if _active:  # another thread has begun a block meanwhile
                    _active[-1].take_earlier(client)
        return client


def _create_client(original: Any, session: Any, /, *arguments: Any, **keywords: Any) -> Any:
    making = _Making(session, arguments, keywords)
    return making.made(original(session, *making.arguments, **making.keywords))


async def _create_aio_client(original: Any, session: Any, /, *arguments: Any, **keywords: Any) -> Any:
    making = _Making(session, arguments, keywords)
    return making.made(await original(session, *making.arguments, **making.keywords))


def ask_metadata_service(original: Any, fetcher: Any) -> None:
    """A fetcher reads the variable only when it is made."""
    if os.environ.get("AWS_EC2_METADATA_DISABLED", "").lower() == "true":
        raise fetcher._RETRIES_EXCEEDED_ERROR_CLS()
    original(fetcher)


def _without_crt(original: Any, client: Any, /, *arguments: Any, **keywords: Any) -> Any:
    """awscrt's transfers have connections of their own, always with TLS. After None, boto3 uses the client's."""
    return None if client in _clients else original(client, *arguments, **keywords)


@contextlib.contextmanager
def redirected(server: Server, user_keys: Callable[[], Collection[str]]) -> Iterator[None]:
    """Is entered before the environment is changed. user_keys gives the access keys of the server's users: a client
    that has one of them keeps it."""
    redirect = _Redirect(server, user_keys)

    def make_session(original: Any, session: Any, /, *arguments: Any, **keywords: Any) -> None:
        _sessions.setdefault(session, _identity(server))  # the innermost block is asked first
        original(session, *arguments, **keywords)

    with contextlib.ExitStack() as stack:
        stack.enter_context(wrapped("botocore.session", "Session.__init__", make_session))
        stack.enter_context(wrapped("botocore.session", "Session.get_scoped_config", redirect.scoped_config))
        stack.enter_context(wrapped("botocore.utils", "IMDSFetcher._assert_enabled", ask_metadata_service))
        stack.enter_context(wrapped("boto3.crt", "get_crt_s3_client", _without_crt))
        try:
            with _lock:
                _active.append(redirect)
                running = {_identity(one.server) for one in _active}
                for client, made_for in list(_clients.items()):
                    if made_for not in running:
                        redirect.take_earlier(client)
            yield
        finally:
            with _lock:
                _active.remove(redirect)
                redirect.undo.close()


def _note_existing_clients() -> None:
    if sys.modules.get("botocore.client") is None:
        return
    base = sys.modules["botocore.client"].BaseClient
    for found in gc.get_objects():
        # Not isinstance, which would wake lazy proxies.
        if issubclass(type(found), base) and "meta" in vars(found) and not aws_endpoints.seems_explicit(found):
            _clients[found] = ""


_noting = contextlib.ExitStack()
_noting.enter_context(wrapped("botocore.session", "Session.create_client", _create_client))
_noting.enter_context(wrapped("aiobotocore.session", "AioSession._create_client", _create_aio_client))
_note_existing_clients()
