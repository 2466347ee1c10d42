"""Takes the requests of botocore and aiobotocore as they are sent.

Unlike under aws_redirect, a client keeps AWS's endpoint, as it does under moto: suites compare it, and the URLs that
are made from it."""

import contextlib
import copy
import os
import weakref
from collections.abc import Iterator
from typing import Any, Optional, Union
from urllib.parse import urlsplit

from strata_storage import aws_endpoints, aws_redirect, server
from strata_storage.moto import aio_patches, backends, original, request_needs, routing
from strata_storage.patches import wrapped

ACCESS_KEY, SECRET_KEY = "FOOBARKEY", "FOOBARSECRET"  # moto's
# The Endpoint objects of the clients that were made under a mock. They do not turn to AWS after it.
_made_in_mock: "weakref.WeakSet[Any]" = weakref.WeakSet()


def _has_own_emulator(endpoint: Any) -> bool:
    """Whether a variable such as AWS_ENDPOINT_URL_DYNAMODB names a local server for a service that Strata lacks."""
    return (endpoint._endpoint_prefix not in aws_redirect.SERVED
            and endpoint.host in aws_endpoints.endpoints_in_environment() - {os.environ.get("AWS_ENDPOINT_URL")}
            and bool(aws_redirect.LOOPBACK.fullmatch(urlsplit(endpoint.host).hostname or "")))


def _is_mocked(endpoint: Any, url: str) -> bool:
    if not routing.configs and endpoint not in _made_in_mock:
        return False
    if routing.is_aws(url) or backends.is_own(urlsplit(endpoint.host).netloc):
        return True
    if any(endpoint.host == one.endpoint for one in server.running) or _has_own_emulator(endpoint):
        return False
    return any(client._endpoint is endpoint for client in aws_redirect.clients_without_endpoint())


def _destination(endpoint: Any, request: Any) -> Union[routing.Route, str]:
    """The way to Strata, or the URL by which moto knows the service."""
    route = routing.to_strata(endpoint._endpoint_prefix, request.url)
    if route is not None:
        request_needs.check(request_needs.Request(
            endpoint._endpoint_prefix, request.method, request.url, request.headers, request.body))
    if route is not None or routing.is_aws(request.url):
        return route or request.url
    scope = backends.SCOPE.search(str(request.headers.get("Authorization", "")))
    region = scope["region"] if scope else "us-east-1"
    return f"https://{endpoint._endpoint_prefix}.{region}.amazonaws.com{routing.target_of(request.url)}"


def _rerouted(request: Any, route: routing.Route) -> Any:
    request = copy.copy(request)
    request.url, request.headers = route.url, request.headers.copy()
    request.headers.update(route.headers)
    return request


def _send(send: Any, endpoint: Any, request: Any) -> Any:
    if not _is_mocked(endpoint, request.url):
        return send(endpoint, request)
    to = _destination(endpoint, request)
    if isinstance(to, str):
        return original.send(_rerouted(request, routing.Route(to, {})))
    return send(endpoint, _rerouted(request, to))


async def _send_async(send: Any, endpoint: Any, request: Any) -> Any:
    if _is_mocked(endpoint, request.url):
        to = _destination(endpoint, request)
        request = _rerouted(request, routing.to_moto(to) if isinstance(to, str) else to)
    aio_patches.before_send(request)
    response = await send(endpoint, request)
    aio_patches.after_send(response)
    return response


def _proxy_for(choose: Any, configuration: Any, url: str) -> Optional[str]:
    return None if backends.is_own(urlsplit(url).netloc) else choose(configuration, url)


def _make_endpoint(make: Any, endpoint: Any, /, *arguments: Any, **keywords: Any) -> None:
    make(endpoint, *arguments, **keywords)
    _made_in_mock.add(endpoint)


def _configured_endpoint(provide: Any, provider: Any) -> Optional[str]:
    """The mock's own AWS_ENDPOINT_URL is for subprocesses and other libraries."""
    url = provide(provider)
    return None if url == backends.endpoint() else url


@contextlib.contextmanager
def mocked() -> Iterator[None]:
    with contextlib.ExitStack() as stack:
        stack.enter_context(wrapped("botocore.endpoint", "Endpoint.__init__", _make_endpoint))
        stack.enter_context(wrapped("botocore.configprovider", "ConfiguredEndpointProvider.provide",
                                    _configured_endpoint, optional=True))
        stack.enter_context(wrapped("botocore.utils", "IMDSFetcher._assert_enabled", aws_redirect.ask_metadata_service))
        # awscrt's transfers have connections of their own.
        stack.enter_context(wrapped("boto3.crt", "get_crt_s3_client", lambda *_, **__: None))
        for client in aws_redirect.clients_without_endpoint():
            has_keys = aws_redirect.fixed_key(client._request_signer._credentials) is not None
            if not has_keys and client._endpoint not in _made_in_mock:
                aws_endpoints.set_keys(client, ACCESS_KEY, SECRET_KEY, stack)
        yield


_hooks = contextlib.ExitStack()
_hooks.enter_context(wrapped("botocore.endpoint", "Endpoint._send", _send))
_hooks.enter_context(wrapped("aiobotocore.endpoint", "AioEndpoint._send", _send_async))
_hooks.enter_context(wrapped("botocore.httpsession", "ProxyConfiguration.proxy_url_for", _proxy_for))
