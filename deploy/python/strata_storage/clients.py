"""The clouds' own clients, and the environment, that lead to one server and nowhere else."""

import base64
import contextlib
import importlib
import os
import pathlib
import sys
import threading
from collections.abc import Iterator, Mapping
from typing import Any

from strata_storage.logins import without_logins
from strata_storage.refusals import GOOGLE_NO_BACKGROUND_REQUESTS
from strata_storage.server import Server

PROJECT = "test"
# With these a client would use another endpoint. Unlike `strata exec`, this leaves variables such as S3_ENDPOINT_URL,
# which a suite may set for its own code before a fixture runs.
DISTRACTING = ("AWS_ENDPOINT_URL_", "AWS_USE_FIPS_ENDPOINT", "AWS_USE_DUALSTACK_ENDPOINT",
               "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")


def library(module: str, package: str) -> Any:
    try:
        return importlib.import_module(module)
    except ModuleNotFoundError as error:
        raise ModuleNotFoundError(f"this client needs {package} ({error}): pip install {package}",
                                  name=error.name) from error


def connection_string(server: Server) -> str:
    account = server.access_key
    key = base64.b64encode(server.secret_key.encode()).decode()
    return (f"DefaultEndpointsProtocol=http;AccountName={account};AccountKey={key};"
            f"BlobEndpoint=http://{server.listeners['azure']}/{account};")


class AwsClients:
    """One session for all clients, which saves loading the services' models each time."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._session: Any = None

    def make(self, server: Server, service: str, options: Mapping[str, Any]) -> Any:
        boto3 = library("boto3", "boto3")
        # By default boto3 presigns with Version 2, whose URLs do not tell a moved clock when they were made.
        config = library("botocore.config", "boto3").Config(
            proxies={}, **({"signature_version": "s3v4"} if service == "s3" else {}))
        if options.get("config") is not None:
            config = config.merge(options["config"])
        with self._lock:
            if self._session is None:
                nothing = (None, None, os.devnull, None)
                self._session = boto3.Session(botocore_session=library("botocore.session", "boto3").Session(
                    {"profile": (None, None, None, None), "config_file": nothing, "credentials_file": nothing}))
            return self._session.client(service, **{
                "endpoint_url": server.endpoint, "region_name": server.region, "aws_access_key_id": server.access_key,
                "aws_secret_access_key": server.secret_key, **options, "config": config})


def gcs_client(server: Server, options: Mapping[str, Any]) -> Any:
    storage = library("google.cloud.storage", "google-cloud-storage")
    client = storage.Client(**{
        "project": PROJECT, "credentials": library("google.auth.credentials", "google-auth").AnonymousCredentials(),
        "client_options": {"api_endpoint": "http://" + server.listeners["gcs"]}, **options})
    client._http.trust_env = False  # no proxy; the library has no option for that
    return client


def azure_client(server: Server, options: Mapping[str, Any]) -> Any:
    service = library("azure.storage.blob", "azure-storage-blob").BlobServiceClient
    return service.from_connection_string(connection_string(server), **{"use_env_settings": False, **options})


def no_proxy_for_loopback(base: Mapping[str, str]) -> dict[str, str]:
    direct = base.get("no_proxy") or base.get("NO_PROXY") or "localhost"
    return dict.fromkeys(("no_proxy", "NO_PROXY"), direct if direct == "*" else direct + ",127.0.0.1")


def _write_s3cmd_config(server: Server, path: pathlib.Path) -> None:
    """s3cmd takes its keys from AWS's variables, but its endpoint only from this file."""
    address = server.endpoint.partition("//")[2]
    # An earlier call has written it, or the server has ended and its folder is gone.
    with contextlib.suppress(FileExistsError, FileNotFoundError), open(path, "x") as file:
        file.write(f"[default]\nhost_base = {address}\nhost_bucket = {address}\nuse_https = false\n"
                   f"bucket_location = {server.region}\n")


def environment_for(server: Server, base: Mapping[str, str], aws_config: str) -> dict[str, str]:
    variables = without_logins({name: value for name, value in base.items() if not name.startswith(DISTRACTING)},
                               pathlib.Path(aws_config).parent)
    if "S3CMD_CONFIG" in variables:
        _write_s3cmd_config(server, pathlib.Path(variables["S3CMD_CONFIG"]))
    variables.update(no_proxy_for_loopback(base))
    variables.update(
        AWS_ENDPOINT_URL=server.endpoint, AWS_ACCESS_KEY_ID=server.access_key, AWS_SECRET_ACCESS_KEY=server.secret_key,
        AWS_REGION=server.region, AWS_DEFAULT_REGION=server.region, AWS_CONFIG_FILE=aws_config,
        AWS_SHARED_CREDENTIALS_FILE=os.devnull, AWS_EC2_METADATA_DISABLED="true", GOOGLE_CLOUD_PROJECT=PROJECT,
        CLOUDSDK_CORE_PROJECT=PROJECT, CLOUDSDK_AUTH_DISABLE_CREDENTIALS="true")
    variables[GOOGLE_NO_BACKGROUND_REQUESTS] = "true"
    if gcs := server.listeners.get("gcs"):
        variables.update(STORAGE_EMULATOR_HOST=f"http://{gcs}",
                         CLOUDSDK_API_ENDPOINT_OVERRIDES_STORAGE=f"http://{gcs}/storage/v1/")
    if gce := server.listeners.get("gce"):
        variables.update(CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE=f"http://{gce}/compute/v1/")
    if server.listeners.get("azure"):
        variables.update(AZURE_STORAGE_CONNECTION_STRING=connection_string(server))
    return variables


@contextlib.contextmanager
def exported(variables: Mapping[str, str], new_session: bool = True) -> Iterator[None]:
    """Makes these the environment of this process, and afterwards undoes only what that changed."""
    before = dict(os.environ)
    changed = [name for name in {*before, *variables} if before.get(name) != variables.get(name)]

    def switch(values: Mapping[str, str], session: Any) -> None:
        for name in changed:
            if name in values:
                os.environ[name] = values[name]
            else:
                os.environ.pop(name, None)
        # boto3.client() keeps the first keys that it found in this session.
        if new_session and "boto3" in sys.modules:
            setattr(sys.modules["boto3"], "DEFAULT_SESSION", session)

    session = getattr(sys.modules.get("boto3"), "DEFAULT_SESSION", None)
    switch(variables, None)
    try:
        yield
    finally:
        switch(before, session)
