"""One valid call for each operation of Google Cloud Storage, on objects and buckets made for it."""

import base64
import copy
import functools
import itertools
import json
import re

from parameters.check import Failure
from plain_http import Keys, Request

JSON = "/storage/v1"
LISTS = {"acl", "defaultObjectAcl", "cors", "rule", "vpcNetworkSources", "bindings", "sourceObjects"}
VERBS = {"insert": "POST", "create": "POST", "patch": "PATCH", "update": "PUT", "delete": "DELETE"}
UNIFORM = {"iamConfiguration": {"uniformBucketLevelAccess": {"enabled": True}}}
TOPIC = "projects/p/topics/events"
# Generations, times of this century, entity tags, ids and secrets.
VARYING = re.compile(r'\d{12,}|20\d\d-[\d-]+T[\d:.]+Z|"(etag|id|accessId|secret|rewriteToken)":"[^"]*"'
                     r'|<(UploadId|ETag)>[^<]*')
NUMBERS = itertools.count(10000)


def document_of(members):
    """{"a.b": 1} as {"a": {"b": 1}}. The members in LISTS get one item."""
    document = {}
    for path, value in members.items():
        *parents, last = path.split(".")
        inner = document
        for parent in parents:
            inner = inner.setdefault(parent, [{}])[0] if parent in LISTS else inner.setdefault(parent, {})
        inner[last] = copy.deepcopy(value)
    return document


def xml_of(name, value):
    if isinstance(value, list):
        return "".join(xml_of(name, one) for one in value)
    inside = "".join(xml_of(*one) for one in value.items()) if isinstance(value, dict) else value
    return f"<{name}>{inside}</{name}>"


def parts_of(*parts):
    return ("".join(f"--cut\r\n{head}\r\n\r\n{text}\r\n" for head, text in parts) + "--cut--\r\n").encode()


def token(text):
    return base64.b64encode(text.encode()).decode()


class Refusal(Exception):
    """Ends a scene with its Failure."""


class Scene:
    """`parameters` has names as in the table. A value may be a function of the scene, and None leaves a parameter out.
    Names without a place say how the scene is set:

    bucket: the resource of the bucket, if the operation needs one of its own. home: one of prepare()'s buckets.
    object, data: the headers and bytes of the object that exists. how: resumable, media or form.
    before: a function of the scene that runs just before the call.
    """

    def __init__(self, line, parameters=()):
        self.line, self.parameters = line, dict(parameters)
        self.name = f"n{next(NUMBERS)}"
        self.home = self.parameters.get("home", "plain")
        self.bucket_path, self.object_path = f"{JSON}/b/{self.name}", f"{JSON}/b/{self.home}/o/{self.name}"
        self.generation = self.source = None

    def must(self, method, url, body=b"", headers=()):
        body = body if isinstance(body, bytes) else json.dumps(body).encode()
        answer = self.line.send(Request.to(method, url, headers=dict(headers), body=body))
        assert answer.status < 300, (method, url, answer.body)
        return answer

    def prepare(self):
        """Makes what all scenes share."""
        kept = {"softDeletePolicy": {"retentionDurationSeconds": 3600}}
        self.must("POST", f"{JSON}/b", {"name": "plain", **kept})
        self.must("POST", f"{JSON}/b?enableObjectRetention=true", {"name": "locked"})
        self.must("POST", f"{JSON}/b", {"name": "listed", "versioning": {"enabled": True}, **UNIFORM})
        for name in "m", "n":
            self.must("POST", f"{JSON}/b/listed/managedFolders", {"name": name})
            self.must("POST", f"{JSON}/projects/p/hmacKeys?serviceAccountEmail={name}")
        self.must("PATCH", f"{JSON}/b/listed", {"iamConfiguration": {"uniformBucketLevelAccess": {"enabled": False}}})
        for name in "a", "a", "b%20b", "c/", "c/d":
            self.must("PUT", f"/listed/{name}", b"x")
            self.must("POST", f"/listed/{name}?uploads=")

    def call(self, method, path, usual=(), encode=lambda document: json.dumps(document).encode() if document else b""):
        """Sends the request under test: the usual parameters of its operation, and the scene's."""
        if "before" in self.parameters:
            self.parameters["before"](self)
        places = {"query": {}, "header": {}, "body": {}}
        for name, value in {**dict(usual), **self.parameters}.items():
            place, _, rest = name.partition(":")
            if rest and value is not None:
                member = rest.replace("-*", "-match").rstrip("*")  # one of a family
                places[place][member] = value(self) if callable(value) else value
        body = encode(document_of(places["body"]))
        return self.accepted(Request(method, path, places["query"], places["header"], body))

    def accepted(self, request):
        answer = self.line.send(request)
        if answer.status >= 304:
            raise Refusal(Failure(answer.status, str(answer.status), answer.body.decode()))
        return answer

    def look(self, path):
        return self.line.send(Request("GET", path, {"projection": "full"}))

    def play(self, operation):
        """What the client sees of the call and afterwards, or a Failure."""
        family, _, verb = operation.removeprefix("storage.").rpartition(".")
        method = {"": self.xml, "objects": self.objects, "buckets": self.buckets, "projects.hmacKeys": self.hmac_keys}
        try:
            answers = method.get(family, functools.partial(self.collection, family))(verb)
        except Refusal as refusal:
            return refusal.args[0]
        finally:
            if "bucket" in self.parameters:
                self.line.send(Request("DELETE", self.bucket_path))
        return [(one.status, one.headers["content-type"], one.headers["content-disposition"],
                 VARYING.sub("", one.body.decode("latin-1").replace(self.name, "NAME"))) for one in answers]

    def make_bucket(self, **usual):
        self.must("POST", f"{JSON}/b", {"name": self.name, **self.parameters.setdefault("bucket", usual)})

    def put(self, suffix=""):
        return self.must("PUT", f"/{self.home}/{self.name}{suffix}", self.parameters.get("data", b"older"),
                         self.parameters.get("object", {})).headers

    def make_object(self):
        self.generation = self.put()["x-goog-generation"]

    def make_source(self):
        self.source = self.put("-source")
        return f"{self.home}/{self.name}-source"

    def first_upload(self):
        return re.findall("<UploadId>(.*?)<", self.must("GET", "/listed?uploads=").body.decode())[0]

    def make_key(self):
        made = json.loads(self.must("POST", f"{JSON}/projects/p/hmacKeys?serviceAccountEmail={self.name}").body)
        return Keys(made["metadata"]["accessId"], made["secret"])

    def buckets(self, verb):
        if verb == "list":
            return [self.call("GET", f"{JSON}/b", {"query:prefix": "l"})]
        if verb == "insert":
            self.parameters["bucket"] = {}
            return [self.call("POST", f"{JSON}/b", {"body:name": self.name}), self.look(self.bucket_path)]
        if verb == "lockRetentionPolicy":
            self.make_bucket(retentionPolicy={"retentionPeriod": 1})
            by_header = self.parameters.get("header:x-goog-if-metageneration-*")
            return [self.call("POST", f"{self.bucket_path}/{verb}", {"query:ifMetagenerationMatch": by_header or 1})]
        self.make_bucket()
        if verb in VERBS:
            return [self.call(VERBS[verb], self.bucket_path), self.look(self.bucket_path)]
        tail = {"get": "", "getStorageLayout": "/storageLayout", "testIamPermissions": "/iam/testPermissions"}
        return [self.call("PUT" if verb == "setIamPolicy" else "GET", self.bucket_path + tail.get(verb, "/iam"))]

    def collection(self, family, verb):
        if family == "projects.serviceAccount":
            return [self.call("GET", f"{JSON}/projects/p/serviceAccount")]
        if family in ("folders", "managedFolders") and verb == "list":
            return [self.call("GET", f"{JSON}/b/listed/{family}")]
        reader = {"entity": "allUsers", "role": "READER"}
        path, item, members = {
            "bucketAccessControls": (f"{self.bucket_path}/acl", "allUsers", reader),
            "defaultObjectAccessControls": (f"{self.bucket_path}/defaultObjectAcl", "allUsers", reader),
            "objectAccessControls": (f"{self.object_path}/acl", "allUsers", reader),
            "managedFolders": (f"{self.bucket_path}/managedFolders", "f", {"name": "f"}),
            "notifications": (f"{self.bucket_path}/notificationConfigs", "1", {"topic": TOPIC}),
        }[family]
        if family == "objectAccessControls":
            self.parameters["object"] = {"x-goog-acl": "public-read"}
            self.make_object()
        elif family.endswith("AccessControls"):
            self.make_bucket(acl=[reader], defaultObjectAcl=[reader])
        else:
            self.make_bucket(**UNIFORM)
            if verb != "insert":
                self.must("POST", path, members)
        usual = {f"body:{name}": value for name, value in members.items() if verb in ("insert", "patch", "update")}
        return [self.call(VERBS.get(verb, "GET"), path if verb in ("list", "insert") else f"{path}/{item}", usual),
                self.look(path)]

    def hmac_keys(self, verb):
        path = f"{JSON}/projects/p/hmacKeys"
        if verb == "list":
            return [self.call("GET", path)]
        if verb == "create":
            return [self.call("POST", path, {"query:serviceAccountEmail": self.name})]
        path += "/" + self.make_key().name
        self.must("PUT", path, {"state": "INACTIVE"})
        return [self.call(VERBS.get(verb, "GET"), path, {"body:state": "ACTIVE"} if verb == "update" else {})]

    def objects(self, verb):
        if verb == "list":
            return [self.call("GET", f"{JSON}/b/listed/o")]
        self.make_object()
        source = f"{self.object_path}-source"
        if verb == "insert":
            answer = self.insert()
        elif verb == "compose":
            self.make_source()
            answer = self.call("POST", f"{self.object_path}/compose",
                               {"body:sourceObjects.name": self.name + "-source"})
            return [answer, self.look(self.object_path), self.look(source)]
        elif verb == "move":
            self.make_source()
            answer = self.call("POST", f"{source}/moveTo/o/{self.name}")
        elif verb in ("copy", "rewrite"):
            self.make_source()
            answer = self.call("POST", f"{source}/{verb}To/b/{self.home}/o/{self.name}")
        elif verb == "restore":
            replaced = self.generation
            self.make_object()
            answer = self.call("POST", f"{self.object_path}/restore", {"query:generation": replaced})
        else:
            answer = self.call(VERBS.get(verb, "GET"), self.object_path)
        return [answer, self.look(self.object_path)]

    def insert(self):
        path, how = f"/upload{JSON}/b/{self.home}/o", self.parameters.get("how", "multipart")
        usual = {"query:uploadType": how, "query:name": self.name}
        if how == "media":
            return self.call("POST", path, usual, lambda _: b"new")
        if how == "resumable":
            return self.resume(self.call("POST", path, usual))
        return self.call("POST", path, {**usual, "header:content-type": "multipart/related; boundary=cut"},
                         lambda document: parts_of(("Content-Type: application/json", json.dumps(document)),
                                                   ("Content-Type: text/plain", "new")))

    def resume(self, begun):
        return self.accepted(Request.to("PUT", begun.headers["location"], body=b"new"))

    def xml(self, operation):
        if operation == "GET Bucket (List Objects)":
            return [self.call("GET", "/listed")]
        if operation == "List multipart uploads":
            return [self.call("GET", "/listed", {"query:uploads": ""})]
        if operation == "List parts":
            upload = self.first_upload()
            for number in 1, 2:
                self.must("PUT", f"/listed/a?uploadId={upload}&partNumber={number}", b"x")
            return [self.call("GET", "/listed/a", {"query:uploadId": upload})]
        if operation == "PUT Bucket":
            self.parameters["bucket"] = {}
            made = self.call("PUT", f"/{self.name}", {}, lambda one: xml_of("CreateBucketConfiguration", one).encode())
            return [made, self.look(self.bucket_path)]
        self.make_object()
        path, verb = f"/{self.home}/{self.name}", operation.split()[0]
        if self.parameters.get("how") == "form":
            answer = self.post_form()
        elif operation == "Delete multiple objects":
            answer = self.call("POST", f"/{self.home}", {"query:delete": "", "body:Object.Key": self.name},
                               lambda document: xml_of("Delete", document).encode())
        elif verb == "POST":
            answer = self.resume(self.call("POST", path, {"header:x-goog-resumable": "start"}))
        elif operation.endswith("Object"):
            answer = self.call(verb, path, {}, lambda _: b"new" if verb == "PUT" else b"")
        else:
            answer = self.multipart(verb, path)
        return [answer, self.look(self.object_path)]

    def post_form(self):
        def encode(fields):
            return parts_of(*((f'Content-Disposition: form-data; name="{name}"', value)
                              for name, value in {**fields, "file": "new"}.items()))
        return self.call("POST", f"/{self.home}",
                         {"header:content-type": "multipart/form-data; boundary=cut", "body:key": self.name}, encode)

    def multipart(self, verb, path):
        """A whole upload, in which one step has the scene's parameters."""
        key = {f"header:{name}": value for name, value in self.parameters.get("object", {}).items()}

        def step(name, method, usual, encode=lambda _: b""):
            return (self if name == verb else Scene(self.line, key)).call(method, path, usual, encode)
        begun = step("Initiate", "POST", {"query:uploads": ""})
        upload = {"query:uploadId": re.findall("<UploadId>(.*?)<", begun.body.decode())[0]}
        if verb == "Abort":
            return step("Abort", "DELETE", upload)
        etag = step("Upload", "PUT", {**upload, "query:partNumber": 1}, lambda _: b"new").headers["etag"]
        return step("Complete", "POST", {**upload, "body:Part.PartNumber": 1, "body:Part.ETag": etag},
                    lambda document: xml_of("CompleteMultipartUpload", document).encode())
