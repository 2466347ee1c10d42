"""Requests signed in advance, fast enough for a million of them (AWS Signature Version 4)."""

import datetime
import hashlib
import hmac
import time
import urllib.parse
from collections.abc import Mapping

VALID_SECONDS = 86_400


class Presigner:
    """Signs for one server, one key pair and one moment: only method, path and query vary."""

    def __init__(self, host, access_key, secret, region="us-east-1", now=None):
        self.host, self.access_key, self.secret, self.region = host, access_key, secret, region
        self._begin(now or datetime.datetime.now(datetime.timezone.utc))

    def _begin(self, now: datetime.datetime) -> None:
        access_key, secret, region = self.access_key, self.secret, self.region
        self.date = now.strftime("%Y%m%dT%H%M%SZ")
        day = self.date[:8]
        self.scope = f"{day}/{region}/s3/aws4_request"
        key = ("AWS4" + secret).encode()
        for part in (day, region, "s3", "aws4_request"):
            key = hmac.digest(key, part.encode(), "sha256")
        self.key = key
        credential = urllib.parse.quote(f"{access_key}/{self.scope}", safe="")
        self.parameters = (
            f"X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential={credential}"
            f"&X-Amz-Date={self.date}&X-Amz-Expires={VALID_SECONDS}&X-Amz-SignedHeaders=host")

    def signature(self, method, path, more=""):
        """path: percent-encoded. more: further parameters whose names sort after X-Amz-..., encoded."""
        query = f"{self.parameters}&{more}" if more else self.parameters
        canonical = (f"{method}\n{path}\n{query}\nhost:{self.host}\n\nhost\nUNSIGNED-PAYLOAD")
        return self._sign(canonical, self.date)

    def fields(self, method: str, path: str, more: Mapping[str, str] | None = None) -> list[str]:
        """The lines of a head that is signed in its Authorization field, without Host. A server accepts them for 15
        minutes. more: further fields, with names in lower case."""
        date = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        if date[:8] != self.date[:8]:
            self._begin(datetime.datetime.now(datetime.timezone.utc))  # a key signs for one day
        fields = sorted({**(more or {}), "host": self.host, "x-amz-content-sha256": "UNSIGNED-PAYLOAD",
                         "x-amz-date": date}.items())
        names = ";".join(name for name, _ in fields)
        lines = "".join(f"{name}:{value}\n" for name, value in fields)
        signature = self._sign(f"{method}\n{path}\n\n{lines}\n{names}\nUNSIGNED-PAYLOAD", date)
        return [*(f"{name}: {value}" for name, value in fields if name != "host"),
                f"Authorization: AWS4-HMAC-SHA256 Credential={self.access_key}/{self.scope}, SignedHeaders={names}, "
                f"Signature={signature}"]

    def _sign(self, canonical: str, date: str) -> str:
        digest = hashlib.sha256(canonical.encode()).hexdigest()
        text = f"AWS4-HMAC-SHA256\n{date}\n{self.scope}\n{digest}"
        return hmac.digest(self.key, text.encode(), "sha256").hex()

    def target(self, method, path, more=""):
        """The request target: path and query with the signature."""
        query = f"{self.parameters}&{more}" if more else self.parameters
        return f"{path}?{query}&X-Amz-Signature={self.signature(method, path, more)}"
