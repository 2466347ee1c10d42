"""Single HTTP requests with the signatures of S3, Google and Azure, for tests that choose every part of a request."""

import base64
import dataclasses
import email.utils
import hashlib
import hmac
import http.client
import socket
import time
import typing
import urllib.parse

from strata_server import ACCESS_KEY, SECRET_KEY

AZURE_VERSION = "2023-11-03"
UNSIGNED = "UNSIGNED-PAYLOAD"


class Keys(typing.NamedTuple):
    name: str
    secret: str | bytes

    def raw(self):
        return self.secret if isinstance(self.secret, bytes) else self.secret.encode()

    def for_azure(self):
        return base64.b64encode(self.raw()).decode()


OWNER = Keys(ACCESS_KEY, SECRET_KEY)
DEVELOPMENT = Keys("devstoreaccount1", base64.b64decode(
    "Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw=="))


@dataclasses.dataclass
class Request:
    method: str
    path: str
    query: dict = dataclasses.field(default_factory=dict)
    headers: dict = dataclasses.field(default_factory=dict)
    body: bytes = b""

    @classmethod
    def to(cls, method, url, **more):
        """The request for a link's path and query. Its host is not looked at."""
        parts = urllib.parse.urlsplit(url)
        return cls(method, parts.path, dict(urllib.parse.parse_qsl(parts.query, keep_blank_values=True)), **more)

    def having(self, query=(), headers=()):
        return dataclasses.replace(self, query={**self.query, **dict(query)}, headers={**self.headers, **dict(headers)})

    def target(self):
        return self.path + ("?" + encoded(self.query.items()) if self.query else "")


class Answer(typing.NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    body: bytes


def encoded(pairs):
    return urllib.parse.urlencode(list(pairs), quote_via=urllib.parse.quote)


class Line:
    """A connection to HOST:PORT that is kept between requests. `host` is only a name for Host, never looked up."""

    def __init__(self, address, host=None, source="127.0.0.1", tls=None):
        self.host = host or address
        self.address, _, port = address.rpartition(":")
        self.connection = http.client.HTTPConnection(self.address, int(port))
        self.source, self.tls = source, tls

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.connection.close()

    def connect(self):
        link = socket.create_connection((self.address, self.connection.port), 30, (self.source, 0))
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return self.tls.wrap_socket(link, server_hostname=self.address) if self.tls else link

    def send(self, request):
        if self.connection.sock is None:
            self.connection.sock = self.connect()
        self.connection.request(request.method, request.target(), request.body or None,
                                {"Host": self.host, **request.headers})
        answer = self.connection.getresponse()
        return Answer(answer.status, answer.headers, answer.read())


@dataclasses.dataclass(frozen=True)
class Version4:
    """Signature Version 4, in Amazon's words or in Google's."""
    word: str
    prefix: str
    region: str
    service: str

    @property
    def algorithm(self):
        return self.word + "-HMAC-SHA256"

    def scope(self, date):
        return f"{date[:8]}/{self.region}/{self.service}/{self.word.lower()}_request"

    def signed_fields(self, request, host):
        own = {k.lower(): v for k, v in request.headers.items() if k.lower().startswith(self.prefix.lower())}
        return dict(sorted({"host": host, **own}.items()))

    def signature(self, request, host, keys, date):
        fields = self.signed_fields(request, host)
        canonical = "\n".join([request.method, request.path, encoded(sorted(request.query.items())),
                               *(f"{k}:{v}" for k, v in fields.items()), "", ";".join(fields), UNSIGNED])
        key = self.word.encode() + keys.raw()
        for step in self.scope(date).split("/"):
            key = hmac.digest(key, step.encode(), "sha256")
        text = "\n".join([self.algorithm, date, self.scope(date), hashlib.sha256(canonical.encode()).hexdigest()])
        return hmac.digest(key, text.encode(), "sha256").hex()

    def in_header(self, request, host, keys):
        date = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        request = request.having(headers={self.prefix + "Date": date, self.prefix + "Content-Sha256": UNSIGNED})
        return request.having(headers={"Authorization": (
            f"{self.algorithm} Credential={keys.name}/{self.scope(date)}, "
            f"SignedHeaders={';'.join(self.signed_fields(request, host))}, "
            f"Signature={self.signature(request, host, keys, date)}")})

    def in_url(self, request, host, keys):
        date = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        claim = {"Algorithm": self.algorithm, "Credential": f"{keys.name}/{self.scope(date)}", "Date": date,
                 "Expires": "600", "SignedHeaders": ";".join(self.signed_fields(request, host))}
        request = request.having({self.prefix + name: value for name, value in claim.items()})
        return request.having({self.prefix + "Signature": self.signature(request, host, keys, date)})


AMAZON = Version4("AWS4", "X-Amz-", "us-east-1", "s3")
GOOGLE = Version4("GOOG4", "X-Goog-", "auto", "storage")


def shared_key(request, keys):
    """Azure's SharedKey, for a request whose path begins with the account and that has no standard fields."""
    request = request.having(headers={"x-ms-version": AZURE_VERSION, "x-ms-date": email.utils.formatdate(usegmt=True)})
    fields = sorted((k.lower(), v) for k, v in request.headers.items() if k.lower().startswith("x-ms-"))
    text = "\n".join([request.method, "", "", str(len(request.body) or ""), *[""] * 8,
                      *(f"{k}:{v}" for k, v in fields), f"/{keys.name}{request.path}",
                      *(f"{k}:{v}" for k, v in sorted((k.lower(), v) for k, v in request.query.items()))])
    signature = base64.b64encode(hmac.digest(keys.raw(), text.encode(), "sha256")).decode()
    return request.having(headers={"Authorization": f"SharedKey {keys.name}:{signature}"})
