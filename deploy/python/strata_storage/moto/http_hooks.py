"""Takes the requests for AWS's hosts that do not come from botocore, such as those for presigned URLs.

The hooks lie below `responses` and its like, so that a suite's own mock of such a URL comes first."""

import contextlib
import copy
import http.client
import sys
from collections.abc import Iterator
from typing import Any
from urllib.parse import urlsplit

from strata_storage.control import RealCloudError
from strata_storage.moto import routing
from strata_storage.patches import wrapped

HTTP_PORTS = (80, 443)


def _route(method: str, url: str, headers: Any) -> routing.Route:
    given = {name.title(): value for name, value in dict(headers or {}).items()}
    route = routing.of_http_request(method, url, given)
    return routing.Route(route.url, {**given, **route.headers})


def _requests_send(send: Any, adapter: Any, /, request: Any, *arguments: Any, **keywords: Any) -> Any:
    """moto activates `responses`, so its suites add responses without doing so."""
    for module, name in (("responses", "mock"), ("moto.core.models", "responses_mock")):
        mock: Any = getattr(sys.modules.get(module), name, None)
        if not hasattr(mock, "registered") or mock._patcher is not None:  # an active one answers by itself
            continue
        request.params, request.req_kwargs = mock._parse_request_params(request.path_url), keywords  # for matchers
        if any(response.matches(request)[0] for response in mock.registered()):
            return mock._on_request(adapter, request, **keywords)
    return send(adapter, request, *arguments, **keywords)


def _urllib3_open(send: Any, pool: Any, /, method: str, url: str, body: Any = None, headers: Any = None,
                  *arguments: Any, **keywords: Any) -> Any:
    port = "" if pool.port in (None, *HTTP_PORTS) else f":{pool.port}"
    host = f"[{pool.host}]" if ":" in pool.host else pool.host
    whole = f"{pool.scheme}://{host}{port}{url}" if url.startswith("/") else url
    if not routing.is_aws(whole):
        return send(pool, method, url, body, headers, *arguments, **keywords)
    route = _route(method, whole, pool.headers if headers is None else headers)
    with sys.modules["urllib3"].HTTPConnectionPool("127.0.0.1", urlsplit(route.url).port) as local:
        return send(local, method, routing.target_of(route.url), body, route.headers, *arguments, **keywords)


def _urllib_open(send: Any, handler: Any, connection_class: Any, request: Any, /, **keywords: Any) -> Any:
    if not routing.is_aws(request.full_url):
        return send(handler, connection_class, request, **keywords)
    route = _route(request.get_method(), request.full_url, request.header_items())
    local = copy.copy(request)
    local.host, local.selector = urlsplit(route.url).netloc, routing.target_of(route.url)
    local.unredirected_hdrs, local._tunnel_host = route.headers, None
    return send(handler, http.client.HTTPConnection, local)


async def _aiohttp_request(send: Any, session: Any, /, method: str, str_or_url: Any, **keywords: Any) -> Any:
    if routing.is_aws(str(str_or_url)):
        url_type = sys.modules["yarl"].URL
        route = _route(method, str(url_type(str_or_url)), keywords.get("headers"))
        str_or_url = url_type(route.url, encoded=True)
        keywords.update(headers=route.headers, proxy=None)
    return await send(session, method, str_or_url, **keywords)


def _resolve(resolve: Any, /, host: Any, port: Any, *arguments: Any, **keywords: Any) -> Any:
    """Stops every other library. Databases, which have such host names too, have other ports."""
    name = host.decode(errors="replace") if isinstance(host, bytes) else host or ""
    if port in HTTP_PORTS and routing.AWS_HOST.fullmatch(name):
        raise RealCloudError(f"this request would go to {name} instead of Strata, and was not sent; under mock_aws "
                             "use botocore, requests, urllib3, urllib or aiohttp, or else ThreadedMotoServer")
    return resolve(host, port, *arguments, **keywords)


@contextlib.contextmanager
def mocked() -> Iterator[None]:
    with contextlib.ExitStack() as stack:
        stack.enter_context(wrapped("requests.adapters", "HTTPAdapter.send", _requests_send))
        stack.enter_context(wrapped("urllib3.connectionpool", "HTTPConnectionPool.urlopen", _urllib3_open))
        stack.enter_context(wrapped("urllib.request", "AbstractHTTPHandler.do_open", _urllib_open))
        stack.enter_context(wrapped("aiohttp.client", "ClientSession._request", _aiohttp_request))
        stack.enter_context(wrapped("socket", "getaddrinfo", _resolve))
        yield
