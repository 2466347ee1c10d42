"""Hides the user's own logins to AWS, Google Cloud and Azure, as strata/base/cloud_logins.cc does for `strata exec`."""

import fnmatch
import os
import pathlib
import re
from collections.abc import Mapping

_VARIABLES = re.compile("|".join(map(fnmatch.translate, """
    AWS_PROFILE AWS_DEFAULT_PROFILE AWS_ACCOUNT_ID AWS_ACCESS_KEY* AWS_SECRET_KEY AWS_SECRET_ACCESS_KEY*
    AWS_SESSION_TOKEN* AWS_SECURITY_TOKEN AWS_CREDENTIAL_* AWS_ROLE_ARN AWS_WEB_IDENTITY_TOKEN_FILE AWS_CONTAINER_*
    AWS_BEARER_TOKEN_* AMAZON_ACCESS_KEY_ID AMAZON_SECRET_ACCESS_KEY AMAZON_SESSION_TOKEN BOTO_PATH
    GOOGLE_APPLICATION_CREDENTIALS* GOOGLE_CREDENTIALS GOOGLE_BACKEND_CREDENTIALS GOOGLE_CLOUD_CREDENTIALS*
    GOOGLE_CLOUD_KEYFILE* GCLOUD_KEYFILE* GOOGLE_GHA_CREDS_PATH GOOGLE_SERVICE_ACCOUNT*
    GOOGLE_*IMPERSONATE_SERVICE_ACCOUNT GOOGLE_OAUTH_ACCESS_TOKEN GOOGLE_ACCESS_TOKEN CLOUDSDK_AUTH_*
    CLOUDSDK_CORE_ACCOUNT CLOUDSDK_ACTIVE_CONFIG_NAME
    AZURE_STORAGE_ACCOUNT* AZURE_STORAGE_*KEY AZURE_STORAGE_*TOKEN AZURE_STORAGE_AUTH_MODE
    AZURE_STORAGE_CONNECTION_STRING AZURE_STORAGE_CLIENT_* AZURE_STORAGE_TENANT_ID AZURE_ACCOUNT_KEY AZURE_ACCOUNT_SAS
    AZURE_CLIENT_* AZURE_TENANT_ID AZURE_USERNAME AZURE_PASSWORD AZURE_FEDERATED_TOKEN_FILE
    IDENTITY_HEADER MSI_ENDPOINT MSI_SECRET AZCOPY_AUTO_LOGIN_TYPE AZCOPY_SPA_*
    ARM_CLIENT_* ARM_TENANT_ID ARM_ACCESS_KEY ARM_SAS_TOKEN ARM_OIDC_* ARM_USE_OIDC ARM_USE_MSI""".split())))
# A client's variable, what it reads in the home folder without that, and the name of the replacement.
_PATHS = (("CLOUDSDK_CONFIG", ".config/gcloud", "gcloud-config"), ("AZURE_CONFIG_DIR", ".azure", "azure-config"),
          ("AZD_CONFIG_DIR", ".azd", "azd-config"), ("S3CMD_CONFIG", ".s3cfg", "s3cmd-config"))
_BOTO_CONFIG_BYTES_MAX = 65536


def _leads_gsutil_here(path: str) -> bool:
    """No variable leads gsutil to a server, so a file that leads it to this machine must stay."""
    try:
        with open(path, "rb") as file:
            return bool(re.search(rb"\ngs_json_host=(localhost|127\.)",
                                  file.read(_BOTO_CONFIG_BYTES_MAX).replace(b" ", b"")))
    except OSError:
        return False


def _has_boto_login(base: Mapping[str, str], home: pathlib.Path) -> bool:
    if named := base.get("BOTO_CONFIG"):
        return not _leads_gsutil_here(named)
    own = str(home / ".boto")
    return not _leads_gsutil_here(own) if os.path.exists(own) else os.path.exists("/etc/boto.cfg")


def without_logins(base: Mapping[str, str], folder: pathlib.Path) -> dict[str, str]:
    """A copy of base without the variables that hold a login. For each login that the user keeps in a file, it leads
    the client to a path below folder instead. The variables for AWS's two files are left to the caller."""
    variables = {name: value for name, value in base.items() if not _VARIABLES.match(name)}
    home = pathlib.Path(base.get("HOME") or os.path.expanduser("~"))
    for variable, in_home, replacement in _PATHS:
        if base.get(variable) or os.path.exists(home / in_home):
            variables[variable] = str(folder / replacement)
    if _has_boto_login(base, home):
        variables["BOTO_CONFIG"] = str(folder / "boto-config")
    # Google's libraries for Go and Node ignore CLOUDSDK_CONFIG. All stop at a missing key file.
    if os.path.exists(home / ".config/gcloud/application_default_credentials.json"):
        variables["GOOGLE_APPLICATION_CREDENTIALS"] = str(folder / "no-google-login")
    # Without this, version 2 of AWS's SDK for JavaScript ignores the variables for AWS's files.
    if os.path.exists(home / ".aws"):
        variables["AWS_SDK_LOAD_CONFIG"] = "1"
    return variables
