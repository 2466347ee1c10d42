"""EC2's calls to the Strata server, by botocore, and two of Strata's own that botocore does not know. Errors become
those of CSI."""

import logging
import re
import threading
import urllib.parse
from collections.abc import Iterator
from typing import Any

import botocore.session
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError
from botocore.httpsession import URLLib3Session

from .errors import CallError, Code
from .xml_answer import parse_answer

log = logging.getLogger(__name__)
API_VERSION = "2016-11-15"
PAGE = 1000
SECONDS = 65  # the server waits for a snapshot's moment for 50
# EC2 has no code of its own for a size outside the range of a type.
SIZE_REFUSED = re.compile(r"GiB is too (small|large)")
CODES = {
    "IdempotentParameterMismatch": Code.ALREADY_EXISTS,
    "InvalidVolume.NotFound": Code.NOT_FOUND,
    "InvalidSnapshot.NotFound": Code.NOT_FOUND,
    "InvalidInstanceID.NotFound": Code.NOT_FOUND,
    "InvalidAttachment.NotFound": Code.NOT_FOUND,
    "InvalidParameterValue": Code.INVALID_ARGUMENT,
    "InvalidParameterCombination": Code.INVALID_ARGUMENT,
    "InvalidParameterDependency": Code.INVALID_ARGUMENT,
    "KMS.NotFoundException": Code.INVALID_ARGUMENT,
    "MissingParameter": Code.INVALID_ARGUMENT,
    "UnknownParameter": Code.INVALID_ARGUMENT,
    "UnsupportedOperation": Code.INVALID_ARGUMENT,
    "VolumeInUse": Code.FAILED_PRECONDITION,
    "IncorrectState": Code.FAILED_PRECONDITION,
    "InvalidSnapshot.InUse": Code.FAILED_PRECONDITION,
    "IncorrectModificationState": Code.ABORTED,
    "SnapshotCreationPerVolumeRateExceeded": Code.ABORTED,
    "ConcurrentSnapshotLimitExceeded": Code.RESOURCE_EXHAUSTED,
    "InsufficientVolumeCapacity": Code.RESOURCE_EXHAUSTED,
    "VolumeLimitExceeded": Code.RESOURCE_EXHAUSTED,
    "UnauthorizedOperation": Code.PERMISSION_DENIED,
    "AuthFailure": Code.UNAUTHENTICATED,
    "InvalidClientTokenId": Code.UNAUTHENTICATED,
    "SignatureDoesNotMatch": Code.UNAUTHENTICATED,
}


class Ec2Error(CallError):
    """An answer of the server that is an error; `reason` is EC2's code."""

    def __init__(self, reason: str, message: str, action: str) -> None:
        super().__init__(CODES.get(reason, Code.INTERNAL), f"{action}: {message} ({reason})")
        self.reason = reason


class Ec2:
    """Thread rule: any thread."""

    def __init__(self, endpoint: str, region: str, access_key: str, secret_key: str) -> None:
        self.endpoint = endpoint.rstrip("/") + "/"
        self.region = region
        session = botocore.session.Session()
        session.set_credentials(access_key, secret_key)
        self.credentials = session.get_credentials()
        self.client = session.create_client(
            "ec2", region_name=region, endpoint_url=endpoint,
            config=Config(retries={"max_attempts": 2}, connect_timeout=5, read_timeout=SECONDS))
        self.http = URLLib3Session(timeout=(5, SECONDS), verify=session.get_config_variable("ca_bundle") or True)
        self.lock = threading.Lock()
        self.known_zone = ""

    def call(self, action: str, **parameters: Any) -> dict[str, Any]:
        """One of botocore's methods, such as "create_volume"."""
        try:
            return dict(getattr(self.client, action)(**parameters))
        except ClientError as error:
            said = error.response.get("Error", {})
            refused = Ec2Error(said.get("Code", ""), said.get("Message", str(error)), action)
            if "Size" in parameters and SIZE_REFUSED.search(refused.message):
                refused.code = Code.OUT_OF_RANGE
            raise refused from error
        except BotoCoreError as error:
            raise CallError(Code.UNAVAILABLE, f"{action}: {error}") from error

    def pages(self, action: str, name: str, **parameters: Any) -> Iterator[dict[str, Any]]:
        """The items called `name` of all pages of an answer."""
        more: dict[str, Any] = {}
        while True:
            page = self.call(action, MaxResults=PAGE, **parameters, **more)
            if name not in page or (more and page.get("NextToken") == more["NextToken"]):
                raise CallError(Code.UNAVAILABLE, f"{action}: the answer has no list, or repeats a page")
            yield from page[name]
            if not page.get("NextToken"):
                return
            more = {"NextToken": page["NextToken"]}

    def zone(self) -> str:
        with self.lock:
            if not self.known_zone:
                self.known_zone = self.call("describe_availability_zones")["AvailabilityZones"][0]["ZoneName"]
            return self.known_zone

    def own_call(self, action: str, **parameters: str) -> dict[str, str]:
        """A call that only Strata has: the texts of the answer, by name."""
        body = urllib.parse.urlencode({"Action": action, "Version": API_VERSION, **parameters})
        request = AWSRequest("POST", self.endpoint, data=body.encode(),
                             headers={"Content-Type": "application/x-www-form-urlencoded; charset=utf-8"})
        SigV4Auth(self.credentials, "ec2", self.region).add_auth(request)
        try:
            response = self.http.send(request.prepare())
            answer = parse_answer(response.content)
        except (BotoCoreError, ValueError) as error:
            raise CallError(Code.UNAVAILABLE, f"{action}: {error}") from error
        texts = {element.tag.rpartition("}")[2]: element.text or "" for element in answer.iter()}
        if response.status_code >= 300:
            raise Ec2Error(texts.get("Code", ""), texts.get("Message", f"status {response.status_code}"), action)
        return texts
