"""The ways in which a caller can ask for the actions of access_rules.py: each API, with each kind of signature."""

import dataclasses
import datetime
import io
import json
import urllib.parse
import zipfile

from azure.storage import blob
from plain_http import AMAZON, AZURE_VERSION, GOOGLE, OWNER, Request, encoded, shared_key

TARGET = "target-of-copies"
JSON = {"Content-Type": "application/json"}


@dataclasses.dataclass(frozen=True)
class Version:
    id: str
    generation: str


@dataclasses.dataclass(frozen=True)
class Action:
    verb: str  # get, head, tags, copy, list, versions, put or delete
    bucket: str
    key: str = ""  # of a listing: its prefix
    version: Version | None = None
    shows: bytes = b""  # in the body of an answer that allows it, and of no other

    def method(self):
        return {"head": "HEAD", "copy": "PUT", "put": "PUT", "delete": "DELETE"}.get(self.verb, "GET")

    def body(self):
        return b"written" if self.verb == "put" else b""

    def lists(self):
        return self.verb in ("list", "versions")

    def prefix(self):
        return {"prefix": self.key} if self.key else {}

    def by_id(self, name):
        return {name: self.version.id} if self.version else {}

    def by_generation(self, name):
        return {name: self.version.generation} if self.version else {}


def s3_request(action):
    path, version = f"/{action.bucket}/{action.key}", action.by_id("versionId")
    if action.lists():
        kind = {"list-type": "2"} if action.verb == "list" else {"versions": ""}
        return Request("GET", "/" + action.bucket, {**kind, **action.prefix()})
    if action.verb == "copy":  # without the tags, which would take two more permissions
        return Request("PUT", f"/{TARGET}/copy", headers={"x-amz-copy-source": Request("GET", path, version).target(),
                                                          "x-amz-tagging-directive": "REPLACE"})
    return Request(action.method(), path, {"tagging": ""} if action.verb == "tags" else version, body=action.body())


def gcs_json_request(action):
    objects = f"/storage/v1/b/{action.bucket}/o"
    path, version = f"{objects}/{action.key}", action.by_generation("generation")
    return {
        "get": Request("GET", path, {"alt": "media", **version}),
        "head": Request("GET", path, version),
        "copy": Request("POST", f"{path}/rewriteTo/b/{TARGET}/o/copy", action.by_generation("sourceGeneration"),
                        JSON, b"{}"),
        "list": Request("GET", objects, action.prefix()),
        "versions": Request("GET", objects, {"versions": "true"}),
        "put": Request("POST", "/upload" + objects, {"uploadType": "media", "name": action.key}, body=action.body()),
        "delete": Request("DELETE", path, version),
    }.get(action.verb)


def gcs_xml_request(action):
    path = f"/{action.bucket}/{action.key}"
    if action.verb in ("tags", "versions"):
        return None
    if action.lists():
        return Request("GET", "/" + action.bucket, action.prefix())
    if action.verb == "copy":
        return Request("PUT", f"/{TARGET}/copy",
                       headers={"x-goog-copy-source": path, **action.by_generation("x-goog-copy-source-generation")})
    return Request(action.method(), path, action.by_generation("generation"), body=action.body())


class Way:
    """`ask` gives the answer, or None if this way has no such action."""

    def __init__(self, line, keys=None):
        self.line, self.keys = line, keys


class Version4Way(Way):
    def __init__(self, line, keys, request_for, sign):
        super().__init__(line, keys)
        self.request_for, self.sign = request_for, sign

    def ask(self, action):
        request = self.request_for(action)
        return request and self.line.send(self.sign(request, self.line.host, self.keys) if self.keys else request)


class Website(Way):
    def ask(self, action):
        if action.verb not in ("get", "head") or action.version:
            return None
        return self.line.send(s3_request(action))


class Azure(Way):
    """With the account's key, or without credentials."""

    def signature(self, action):
        """The parameters of a shared access signature that is wide enough; None if there is none of the kind."""
        return {}

    def sign(self, request):
        return shared_key(request, self.keys) if self.keys else request

    def request_for(self, action):
        signature = self.signature(action)
        if signature is None:
            return None
        container = f"/{(self.keys or OWNER).name}/{action.bucket}"
        if action.lists():
            more = {"include": "versions"} if action.verb == "versions" else action.prefix()
            return Request("GET", container, {"restype": "container", "comp": "list", **more, **signature})
        query = {**action.by_id("versionid"), **({"comp": "tags"} if action.verb == "tags" else {}), **signature}
        headers = {"x-ms-blob-type": "BlockBlob"} if action.verb == "put" else {}
        request = Request(action.method(), f"{container}/{action.key}", query, headers, action.body())
        if action.verb != "copy":
            return request
        target = self.request_for(Action("put", TARGET, "copy"))
        return Request("PUT", target.path, target.query,
                       {"x-ms-copy-source": f"http://{self.line.host}{request.target()}"})

    def ask(self, action):
        request = self.request_for(action)
        return request and self.line.send(self.sign(request.having(headers={"x-ms-version": AZURE_VERSION})))


class SharedAccess(Azure):
    """The signature allows every action, so that only the rights of its signer decide."""

    def __init__(self, line, keys, kind):
        super().__init__(line, keys)
        self.kind, self.made = kind, {}
        now = datetime.datetime.now(datetime.timezone.utc)
        self.terms = {"permission": "racwdxlt", "expiry": now + datetime.timedelta(hours=1)}
        if kind == "delegation":
            account = {"account_name": keys.name, "account_key": keys.for_azure()}
            with blob.BlobServiceClient(f"http://{line.host}/{keys.name}", account, retry_total=0) as client:
                self.terms["user_delegation_key"] = client.get_user_delegation_key(now, self.terms["expiry"])
        else:
            self.terms["account_key"] = keys.for_azure()

    def make(self, action):
        if self.kind == "account":
            return blob.generate_account_sas(self.keys.name, resource_types="sco", **self.terms)
        if self.kind == "blob":
            return blob.generate_blob_sas(self.keys.name, action.bucket, action.key, **action.by_id("version_id"),
                                          **self.terms)
        return blob.generate_container_sas(self.keys.name, action.bucket, **self.terms)

    def signature(self, action):
        if self.kind == "blob" and action.lists():
            return None
        about = action if self.kind == "blob" else action.bucket
        if about not in self.made:
            self.made[about] = dict(urllib.parse.parse_qsl(self.make(action)))
        return self.made[about]

    def sign(self, request):
        return request


class Console(Way):
    """The calls that the console's page makes for S3's operations."""

    def __init__(self, line, keys):
        super().__init__(line, keys)
        self.fields = {"X-Strata-Console": "1", "Sec-Fetch-Site": "same-origin"}
        answer = self.post("/console/session", json.dumps({"access_key": keys.name, "secret": keys.secret}))
        assert answer.status == 200, answer
        self.fields["Cookie"] = answer.headers["set-cookie"].partition(";")[0]

    def post(self, path, body):
        return self.line.send(Request("POST", path, {}, self.fields, body.encode()))

    def ask(self, action):
        request = s3_request(action)
        return self.line.send(Request(request.method, "/console/s3", {"strata-path": request.path, **request.query},
                                      {**request.headers, **self.fields}, request.body))


class ConsoleLink(Console):
    def __init__(self, line, keys, s3):
        super().__init__(line, keys)
        self.s3 = s3

    def ask(self, action):
        if action.verb not in ("get", "put"):
            return None
        wish = {"method": action.method(), "bucket": action.bucket, "key": action.key, **action.by_id("version")}
        url = json.loads(self.post("/console/presign", json.dumps(wish)).body)["url"]
        signed_for = {"Host": urllib.parse.urlsplit(url).netloc}  # behind a balancer, the server that made the link
        return self.s3.send(Request.to(action.method(), url, headers=signed_for, body=action.body()))


class ConsoleZip(Console):
    def ask(self, action):
        if action.verb != "get" or action.version:
            return None
        answer = self.post("/console/zip", encoded({"bucket": action.bucket, "key": action.key}.items()))
        if answer.status != 200:
            return answer
        with zipfile.ZipFile(io.BytesIO(answer.body)) as files:  # it leaves out what was refused
            return answer._replace(status=200 if action.key in files.namelist() else 403,
                                   body=b"".join(map(files.read, files.namelist())))


def ways_of(keys, lines):
    """All ways of the caller with these keys (None: anonymous), by name. lines: a connection to each listener."""
    ways = {
        "S3": Version4Way(lines["s3"], keys, s3_request, AMAZON.in_header),
        "GCS JSON": Version4Way(lines["gcs"], keys, gcs_json_request, GOOGLE.in_header),
        "GCS XML": Version4Way(lines["gcs"], keys, gcs_xml_request, GOOGLE.in_header),
        "Azure": Azure(lines["azure"], keys),
    }
    if keys is None:
        return {**ways, "website": Website(lines["website"])}
    return {
        **ways,
        "S3 signed URL": Version4Way(lines["s3"], keys, s3_request, AMAZON.in_url),
        "GCS signed URL": Version4Way(lines["gcs"], keys, gcs_xml_request, GOOGLE.in_url),
        **{f"Azure {kind} SAS": SharedAccess(lines["azure"], keys, kind)
           for kind in ("account", "container", "blob", "delegation")},
        "console": Console(lines["admin"], keys),
        "console link": ConsoleLink(lines["admin"], keys, lines["s3"]),
        "console zip": ConsoleZip(lines["admin"], keys),
    }
