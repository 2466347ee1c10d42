"""Probes of the parameters that MinIO's clients add to S3's."""

import base64
import contextlib
import hashlib
import json
import uuid

from minio_wire import begin, send, texts, zip_of
from strata_server import wait_for

from .check import Failure, Probe

SSE = "x-amz-server-side-encryption"
KMS = {SSE: "aws:kms", SSE + "-aws-kms-key-id": "k", SSE + "-context": base64.b64encode(b'{"a":"b"}').decode()}
LISTINGS = {"ListObjects": "?marker=", "ListObjectsV2": "?list-type=2", "ListObjectVersions": "?versions="}
UNPROBED = {("DeleteObject", "header:x-minio-force-delete"): "takes lenient checks: minio_extensions_test.py",
            ("DeleteBucket", "header:x-minio-force-delete"): "takes lenient checks: minio_start_test.py",
            ("CreateBucket", "header:x-minio-force-create"): "takes --like minio: minio_setup_test.py"}


class Bucket:
    """A new bucket with a tagged zip archive, for one run of a probe."""

    def __init__(self, server, name, value):
        self.server, self.path, self.value = server, f"/{uuid.uuid4()}/", value
        self.place, self.name = name.split(":")
        self.call("PUT", "")
        self.call("PUT", "a.zip", {"x-amz-tagging": "a=b"}, zip_of({"in": b"1"}))

    def call(self, method, target, headers=(), body=b"", probed=False):
        if probed and self.value and self.place == "query":
            target += f"&{self.name}={self.value}"
        if probed and self.value and self.place == "header":
            headers = {**dict(headers), self.name: self.value}
        return send(self.server, method, self.path + target, headers, body)

    def seen(self, method, target, body=b""):
        response = self.call(method, target, body=body, probed=True)
        if response.status >= 400:
            return Failure(response.status, "".join(texts(response, "Code")), response.body.decode())
        return (response.status, response.headers["x-amz-tagging"],
                *(texts(response, name) for name in ("Key", "UserTags") if target.startswith("?")))

    def uploaded(self, operation):
        upload = "k?uploadId=" + texts(self.call("POST", "k?uploads=", KMS), "UploadId")[0]
        source = {"x-amz-copy-source": self.path + "a.zip"} if operation == "UploadPartCopy" else {}
        part = self.call("PUT", upload + "&partNumber=1", source, probed=operation.startswith("UploadPart"))
        etag = part.headers["etag"] or texts(part, "ETag")[0]
        self.call("POST", upload, probed=operation == "CompleteMultipartUpload", body=(
            f"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{etag}</ETag></Part>"
            "</CompleteMultipartUpload>").encode())
        return self.call("HEAD", "k").headers[SSE]

    def lifecycle(self):
        document = (b"<LifecycleConfiguration><Rule><Filter/><Status>Enabled</Status><Expiration><Days>1</Days>"
                    b"</Expiration></Rule></LifecycleConfiguration>")
        self.call("PUT", "?lifecycle=", {"content-md5": base64.b64encode(hashlib.md5(document).digest()).decode()},
                  document)
        return self.seen("GET", "?lifecycle=")

    def versioning(self):
        element = f"<{self.name}>{self.value}</{self.name}>" if self.value else ""
        document = f"<VersioningConfiguration><Status>Enabled</Status>{element}</VersioningConfiguration>"
        return self.seen("PUT", "?versioning=", document.encode())

    def heard(self, case):
        """The keys in the first line."""
        query = "?events=s3%3AObjectCreated%3APut" + (f"&{self.name}={self.value}" if self.value else "")
        with contextlib.closing(begin(self.server, "GET", self.path + query)) as connection:
            lines = connection.getresponse()
            for method, key in ("DELETE", "a.zip"), ("PUT", "b"), ("PUT", "c"):
                self.call(method, key)
            records = json.loads(lines.readline())["Records"] or []

        def is_recorded():
            self.call("PUT", "c")  # the server notices the end only when it writes
            found = case.control("POST", "requests/find", {"operation": "ListenBucketNotification"})["requests"]
            return any(one["path"] == self.path for one in found)
        wait_for(is_recorded, 30, "the end of the listening")
        return [record["s3"]["object"]["key"] for record in records]


def probes(case):
    def probe(operation, name, value, look, *arguments):
        return Probe(operation, name, lambda given: look(Bucket(case.server, name, given), *arguments), value)

    for name, value in ("events", "s3%3AObjectRemoved%3ADelete"), ("prefix", "c"), ("suffix", "c"), ("ping", "1"):
        yield probe("ListenBucketNotification", "query:" + name, value, Bucket.heard, case)
    for operation, target in LISTINGS.items():
        for name in "query:metadata", "query:unsorted":
            yield probe(operation, name, "true", Bucket.seen, "GET", target)
    yield probe("ListObjectsV2", "header:x-minio-extract", "true", Bucket.seen, "GET", "?list-type=2&prefix=a.zip%2F")
    for operation, method in ("GetObject", "GET"), ("HeadObject", "HEAD"):
        yield probe(operation, "header:x-minio-extract", "true", Bucket.seen, method, "a.zip/in")
        yield probe(operation, "header:x-amz-tagging-directive", "ACCESS", Bucket.seen, method, "a.zip")
    for operation in "UploadPart", "UploadPartCopy", "CompleteMultipartUpload":
        for name, value in KMS.items():
            yield probe(operation, "header:" + name, value, Bucket.uploaded, operation)
    yield probe("GetBucketLifecycleConfiguration", "query:withUpdatedAt", "true", Bucket.lifecycle)
    for name, value in ("ExcludedPrefixes", "<Prefix>a</Prefix>"), ("ExcludeFolders", "true"):
        yield probe("PutBucketVersioning", "body:" + name, value, Bucket.versioning)
