"""Where one botocore or aiobotocore client sends its requests: reading that, and changing it in place.

botocore has no public way to do either, so this file and aws_redirect.py use its private members. The tests run them
with Debian's botocore, the pinned one, and aiobotocore."""

import contextlib
import importlib
import os
import re
from typing import Any
from urllib.parse import urlsplit

from strata_storage.control import RealCloudError

# Inputs of botocore's endpoint rules that would lead away from a given endpoint. To learn the account, botocore would
# refresh the client's own credentials.
PLAIN_ADDRESSING = {"AWS::UseFIPS": False, "AWS::UseDualStack": False, "AWS::S3::Accelerate": False,
                    "AWS::S3::ForcePathStyle": True, "AWS::STS::UseGlobalEndpoint": False, "AWS::Auth::AccountId": None,
                    "AWS::Auth::AccountIdEndpointMode": "disabled"}
CONFIG_FILES = {"AWS_CONFIG_FILE": "~/.aws/config", "AWS_SHARED_CREDENTIALS_FILE": "~/.aws/credentials"}


def endpoints_in_environment() -> set[str]:
    return {value for name, value in os.environ.items() if name.startswith("AWS_ENDPOINT_URL")}


def _configured_endpoints() -> set[str]:
    if not hasattr(importlib.import_module("botocore.configprovider"), "ConfiguredEndpointProvider"):
        return set()  # botocore before 1.31 reads none
    found = endpoints_in_environment()
    for variable, default in CONFIG_FILES.items():
        path = os.path.expanduser(os.path.expandvars(os.environ.get(variable, default)))
        with contextlib.suppress(OSError), open(path, errors="replace") as file:
            found.update(re.findall(r"(?im)^\s*endpoint_url\s*[=:]\s*(\S+)", file.read()))
    return found


def seems_explicit(client: Any) -> bool:
    """Whether a client was given an endpoint_url, for one whose making was not seen. It does not remember that, so an
    endpoint that it could have found by itself counts as not given."""
    rules = getattr(client, "_ruleset_resolver", None)
    if rules is not None and not rules._builtins.get("SDK::Endpoint"):
        return False
    resolver = importlib.import_module("botocore.regions").EndpointResolver(client._loader.load_data("endpoints"))
    usual = resolver.construct_endpoint(client.meta.service_model.endpoint_prefix, client.meta.region_name) or {}
    host = urlsplit(client.meta.endpoint_url).netloc
    return not (host in (usual.get("hostname"), usual.get("sslCommonName")) or ".amazonaws.com" in host
                or client.meta.endpoint_url in _configured_endpoints())


def _replace(undo: contextlib.ExitStack, owner: Any, name: str, value: Any) -> None:
    undo.callback(setattr, owner, name, getattr(owner, name))
    setattr(owner, name, value)


def set_endpoint(client: Any, url: str, undo: contextlib.ExitStack) -> None:
    """The client keeps its event handlers, retries and region. undo gets what takes the change back."""
    endpoint = client._endpoint

    # Some operations take their host from a parameter or from an earlier answer.
    def refuse_other_hosts(request: Any, **_: Any) -> None:
        host = urlsplit(request.url).netloc
        if host != urlsplit(endpoint.host).netloc:
            raise RealCloudError(f"this request would go to {host} instead of Strata, and was not sent; to allow it, "
                                 "give its client an endpoint_url")

    client.meta.events.register("before-send", refuse_other_hosts)
    undo.callback(client.meta.events.unregister, "before-send", refuse_other_hosts)
    if endpoint.host != url and hasattr(endpoint.http_session, "_proxy_config"):
        _replace(undo, endpoint.http_session._proxy_config, "_proxies", {})
    _replace(undo, endpoint, "host", url)
    _replace(undo, client.meta, "_endpoint_url", url)
    _replace(undo, client.meta.config, "inject_host_prefix", False)
    if (rules := getattr(client, "_ruleset_resolver", None)) is not None:
        _replace(undo, rules, "_builtins", {**rules._builtins, **PLAIN_ADDRESSING, "SDK::Endpoint": url})


def set_keys(client: Any, access_key: str, secret_key: str, undo: contextlib.ExitStack) -> None:
    if hasattr(type(client), "__aenter__"):
        kind = importlib.import_module("aiobotocore.credentials").AioCredentials
    else:
        kind = importlib.import_module("botocore.credentials").Credentials
    _replace(undo, client._request_signer, "_credentials", kind(access_key, secret_key))
