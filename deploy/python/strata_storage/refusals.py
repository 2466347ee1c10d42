"""Stops Google's and Azure's clients before they reach the user's own storage.

They are not led to the server, as botocore's are: Azure's have the account in their URLs and signatures, and Google's
would first fetch a token from Google. Each context manager is entered before the environment is changed."""

import contextlib
import os
import re
from collections.abc import Collection, Iterator
from typing import Any
from urllib.parse import urlsplit

from strata_storage import server
from strata_storage.control import RealCloudError
from strata_storage.patches import wrapped

# Patterns for the start of HOST/PATH. Storage accounts and disks only: a test may mock or use the other services.
GOOGLE_STORAGE = (r"([^/]+\.)?(storage|compute)([.-][^/]+)?\.googleapis\.com/"
                  r"|[^/]+\.googleapis\.com(/\w+)?/(storage|compute)/")
AZURE_STORAGE = r"[^/]+\.(core\.(windows\.net|usgovcloudapi\.net|chinacloudapi\.cn)|storage\.azure\.net)/"
# Without this, Google's client asks for each bucket's metadata in a thread of its own, to label its traces. That
# request can leave after the refusals have ended.
GOOGLE_NO_BACKGROUND_REQUESTS = "DISABLE_GCS_PYTHON_CLIENT_OTEL_BUCKET_METADATA"


def _address(url: str) -> str:
    return urlsplit(url if "://" in url else "//" + url).netloc.lower()


class _Cloud:
    """A cloud's own storage, and the endpoints that the user's environment names in its place."""

    def __init__(self, own: str, configured: Collection[str], advice: str) -> None:
        self._own = re.compile(own)
        self._configured = {_address(url) for url in configured if url}
        self._advice = advice

    def check(self, url: str) -> None:
        address = _address(url)
        if any(address in one.listeners.values() for one in server.running):
            return
        parts = urlsplit(url)
        if address in self._configured or self._own.match((parts.hostname or "").rstrip(".") + (parts.path or "/")):
            raise RealCloudError(f"this request would go to {address} instead of Strata, and was not sent; "
                                 + self._advice)


@contextlib.contextmanager
def google_refused() -> Iterator[None]:
    """Covers the libraries that send with google-auth's sessions, and gcsfs."""
    cloud = _Cloud(GOOGLE_STORAGE, [os.environ.get(name, "") for name in ("STORAGE_EMULATOR_HOST",
                                                                          "API_ENDPOINT_OVERRIDE")],
                   "make Google's client during the test, or use strata.gcs()")

    def request(original: Any, session: Any, /, method: str, url: str, *arguments: Any, **keywords: Any) -> Any:
        cloud.check(url)
        return original(session, method, url, *arguments, **keywords)

    def gcsfs_request(original: Any, files: Any, /, method: str, path: str, *arguments: Any, **keywords: Any) -> Any:
        cloud.check(path if path.startswith("http") else files.base)
        return original(files, method, path, *arguments, **keywords)

    with wrapped("google.auth.transport.requests", "AuthorizedSession.request", request):
        with wrapped("gcsfs.core", "GCSFileSystem._request", gcsfs_request):
            yield


@contextlib.contextmanager
def azure_refused() -> Iterator[None]:
    """Covers the libraries that are built on azure-core."""
    configured = re.findall(r"(?i)Endpoint=([^;]+)", os.environ.get("AZURE_STORAGE_CONNECTION_STRING", ""))
    cloud = _Cloud(AZURE_STORAGE, configured, "make Azure's client during the test, from the variable "
                   "AZURE_STORAGE_CONNECTION_STRING, or use strata.azure()")

    def run(original: Any, pipeline: Any, /, request: Any, **keywords: Any) -> Any:
        cloud.check(request.url)
        return original(pipeline, request, **keywords)

    with wrapped("azure.core.pipeline", "Pipeline.run", run), wrapped("azure.core.pipeline", "AsyncPipeline.run", run):
        yield
