"""moto itself, where it is installed, for the services that Strata lacks. Its own interception is never turned on."""

import functools
import importlib
import importlib.util
import json
import os
import sys
import threading
from collections.abc import Mapping
from typing import Any, Optional
from xml.sax.saxutils import escape

URL_HEADER = "X-Strata-Aws-Url"  # tells address() what the client has asked for

_lock = threading.RLock()


@functools.cache
def is_installed() -> bool:
    """Whether moto 5 or later is."""
    spec = importlib.util.find_spec("moto")
    folders = (spec and spec.submodule_search_locations) or []
    return any(os.path.exists(f"{folder}/core/decorator.py") for folder in folders)


def _module(name: str) -> Any:
    with _lock:  # moto's imports are circular, and fail in two threads at once
        return importlib.import_module(name)


def loaded(module: str, name: str, default: Any = None) -> Any:
    """A member of one of moto's modules. Imports nothing."""
    return getattr(sys.modules.get(module), name, default)


def account_of(access_key: str) -> Optional[str]:
    """The account in which moto's IAM or STS has made the key."""
    for account, partitions in list(loaded("moto.iam.models", "iam_backends", {}).items()):
        if any(access_key in backend.access_keys for backend in list(partitions.values())):
            return str(account)
    return None


def reset() -> None:
    if is_installed() and "moto.core.models" in sys.modules:
        _module("moto.core.models").MockAWS().reset()
        _module("moto.core.model_instances").reset_model_data()


def configured(config: Mapping[str, Any]) -> Any:
    """A context manager that gives moto the config of mock_aws."""
    return _module("unittest.mock").patch.dict(_module("moto.core.config").default_user_config, config)


def send(request: Any) -> Any:
    """botocore's response to one of its requests, in this thread."""
    stubber = _module("moto.core.botocore_stubber").BotocoreStubber()
    stubber.enabled = True
    response = stubber("before-send", request)
    if response is None:
        raise NotImplementedError(f"neither Strata nor moto serves {request.url.partition('?')[0]}")
    return response


@functools.cache
def _dispatcher() -> Any:
    server = _module("moto.moto_server.werkzeug_app")
    return server.DomainDispatcherApplication(server.create_backend_app)


def _response(request: Any) -> Any:
    if URL_HEADER not in request.headers:
        return _dispatcher()
    headers = {name: value for name, value in request.headers if name not in (URL_HEADER, "Transfer-Encoding")}
    answer = send(_module("botocore.awsrequest").AWSRequest(
        request.method, request.headers[URL_HEADER], headers, request.get_data()).prepare())
    response = _module("werkzeug.wrappers").Response(answer.content, answer.status_code, list(answer.headers.items()))
    if request.method == "HEAD":  # werkzeug has set that of the empty body
        response.headers["Content-Length"] = answer.headers.get("Content-Length", "0")
    return response


def not_implemented(message: str, in_json: bool, of_s3: bool = False) -> str:
    """The body of an error."""
    if in_json:
        return json.dumps({"__type": "NotImplemented", "message": message})
    error = f"<Error><Code>NotImplemented</Code><Message>{escape(message)}</Message></Error>"
    return error if of_s3 else f"<ErrorResponse>{error}</ErrorResponse>"


def _application(environ: dict[str, Any], start_response: Any) -> Any:
    wrappers = _module("werkzeug.wrappers")
    try:
        return _response(wrappers.Request(environ))(environ, start_response)
    except (NotImplementedError, ImportError) as error:  # clients would repeat after a 500
        in_json = "json" in environ.get("CONTENT_TYPE", "")
        return wrappers.Response(not_implemented(f"moto: {error}", in_json), 501)(environ, start_response)


@functools.cache
def _http_server() -> Any:
    serving = _module("werkzeug.serving")
    quiet = type("QuietHandler", (serving.WSGIRequestHandler,), {"log_request": lambda *_: None})
    server = serving.make_server("127.0.0.1", 0, _application, threaded=True, request_handler=quiet)
    threading.Thread(target=server.serve_forever, name="moto", daemon=True).start()
    return server


def address() -> str:
    """HOST:PORT of moto in this process, for the clients that send() cannot answer."""
    with _lock:
        return f"127.0.0.1:{_http_server().server_port}"


def forget_server() -> None:
    """In a forked child, whose address() would still be its parent's."""
    _http_server.cache_clear()


def listens_on(host_and_port: str) -> bool:
    return _http_server.cache_info().currsize > 0 and host_and_port == address()
