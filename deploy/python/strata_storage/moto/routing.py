"""Decides where a request that was meant for AWS goes."""

import os
import re
from collections.abc import Mapping
from typing import Any, NamedTuple, Optional
from urllib.parse import urlsplit

from strata_storage.control import RealCloudError
from strata_storage.moto import backends, mode, needs, original, request_needs
from strata_storage.moto.notes import Note

AWS_HOST = re.compile(r".+\.(amazonaws\.(com|com\.cn|eu)|(api|on)\.aws|amazonwebservices\.com\.cn|c2s\.ic\.gov"
                      r"|sc2s\.sgov\.gov|cloud\.adc-e\.uk|csp\.hci\.ic\.gov)\.?", re.IGNORECASE)
S3_HOST = re.compile(r"(?:(.+)\.)?s3(?!-control)[.-].+")
# What the server reads by itself. Only for these hosts does the signature of one of its IAM users hold.
PLAIN_S3_HOST = re.compile(r"(.+\.)?s3\.([^.]+\.)?amazonaws\.com")

# The "core" part of the config of each mock that is running, the innermost last.
configs: list[Mapping[str, Any]] = []


class Route(NamedTuple):
    url: str
    headers: dict[str, str]


def _custom_s3_hosts() -> list[str]:
    return [urlsplit(url.strip()).netloc for url in os.environ.get("MOTO_S3_CUSTOM_ENDPOINTS", "").split(",") if url]


def is_aws(url: str) -> bool:
    parts = urlsplit(url)
    return bool(AWS_HOST.fullmatch(parts.hostname or "")) or any(
        f".{parts.netloc}".endswith(f".{host}") for host in _custom_s3_hosts())


def target_of(url: str) -> str:
    parts = urlsplit(url)
    return (parts.path or "/") + ("?" + parts.query if parts.query else "")


def _host_for_strata(host: str) -> str:
    if PLAIN_S3_HOST.fullmatch(host):
        return host
    for custom in _custom_s3_hosts():
        if host.endswith("." + custom):
            return host.removesuffix(custom) + backends.S3_DOMAIN
    named = S3_HOST.fullmatch(host)
    return f"{named[1]}.{backends.S3_DOMAIN}" if named and named[1] and AWS_HOST.fullmatch(host) else host


def _service_of_host(host: str) -> str:
    if S3_HOST.fullmatch(host) or not AWS_HOST.fullmatch(host):
        return "s3"
    labels = host.split(".")
    return "sqs" if "queue" in labels else labels[0]


def _check_config(service: str, url: str) -> None:
    core = {name: value for config in configs for name, value in config.items()}
    through = core.get("passthrough", {})
    plain = url.partition("?")[0]
    if service in through.get("services", ()) or any(re.match(one, plain) for one in through.get("urls", ())):
        raise RealCloudError(f"the passthrough of mock_aws would send this request to {plain}, and it was not sent")
    if core.get("service_whitelist") is not None and service not in core["service_whitelist"]:
        raise backends.ServiceNotAvailable(f"{service} is not in the service_whitelist of mock_aws")


def to_strata(service: str, url: str) -> Optional[Route]:
    """None: the request is for moto."""
    _check_config(service, url)
    if backends.is_for_strata(service, target_of(url)):
        mode.update()
        parts = urlsplit(url)
        return Route(backends.emulator().endpoint + target_of(url),
                     {"Host": _host_for_strata(parts.netloc), "X-Forwarded-Proto": parts.scheme})
    if not original.is_installed():
        needs.note(Note.REFUSED, f"Strata does not serve {service}")
        raise backends.ServiceNotAvailable(
            f"Strata does not serve {service}, and the call was not sent; with moto 5 installed it goes to moto")
    return None


def to_moto(url: str) -> Route:
    return Route(f"http://{original.address()}/", {"Host": urlsplit(url).netloc, original.URL_HEADER: url})


def of_http_request(method: str, url: str, headers: Mapping[str, Any]) -> Route:
    """For a client other than botocore's."""
    host, target = urlsplit(url).hostname or "", target_of(url)
    if host == "motoapi.amazonaws.com" and target == backends.RESET_PATH:
        backends.before_reset()
        original.reset()
        return Route(backends.emulator().endpoint + target, {"Host": "localhost"})
    service = backends.signed_service(str(headers.get("Authorization", "")), target) or _service_of_host(host)
    if route := to_strata(service, url):
        request_needs.check(request_needs.Request(service, method.upper(), url, headers))
    return route or to_moto(url)
