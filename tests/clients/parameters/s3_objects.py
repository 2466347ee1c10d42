"""Probes of S3's operations on objects and uploads, and of its listings."""

from .s3_calls import AMZ, DATA, base64_text
from .s3_trials import (ARCHIVED, BEGIN, COMPLETE, CREATE, ETAG, FURTHER, KEY, LOG_GROUP, OTHER_ACCOUNT, PART, PUT,
                        RETAINED, Row, steps_after, steps_before)

MAKERS = "PutObject CopyObject CreateMultipartUpload"
NEW = MAKERS + " PostObject"
UPLOADS = "PutObject PostObject UploadPart"
COPIES = "CopyObject UploadPartCopy"
READS = "GetObject HeadObject"
CHANGES = "PutObjectAcl PutObjectLegalHold PutObjectRetention PutObjectTagging DeleteObjectTagging RestoreObject"
LISTINGS = "ListObjects ListObjectsV2 ListObjectVersions"

PAST = "Sat, 01 Jan 2000 00:00:00 GMT"
CONTENT = {"cache-control": "no-store", "content-disposition": "inline", "content-encoding": "br",
           "content-language": "de", "content-type": "text/css", "expires": PAST}
CHECKSUM_BYTES = {"CRC32": 4, "CRC32C": 4, "CRC64NVME": 8, "MD5": 16, "SHA1": 20, "SHA256": 32, "SHA512": 64,
                  "XXHASH3": 8, "XXHASH64": 8, "XXHASH128": 16}
WRONG = {algorithm: base64_text(bytes(size)) for algorithm, size in CHECKSUM_BYTES.items()}
RIGHT_CRC32 = {AMZ + "checksum-crc32": "poTHxg=="}
SSE = AMZ + "server-side-encryption"
SECRET, OTHER_SECRET = base64_text(b"a" * 32), base64_text(b"b" * 32)
KEYED = {SSE + "-customer-key": SECRET}
GRANTS = ["grant-full-control", "grant-read", "grant-read-acp", "grant-write-acp"]
HEAD = ("HeadObject", {})
FAILED = "PreconditionFailed"


def new_objects():
    for name, value in CONTENT.items():
        yield Row(NEW, "header:" + name, value)
    for name, value in {"meta-colour": "red", "storage-class": "STANDARD_IA", "tagging": "a=1",
                        "website-redirect-location": "/there", "object-lock-legal-hold": "ON"}.items():
        yield Row(NEW, AMZ + name, value)
    yield Row(NEW, AMZ + "object-lock-mode", "COMPLIANCE", beside=RETAINED)
    yield Row(NEW, AMZ + "object-lock-retain-until-date", FURTHER, beside=RETAINED)
    for end, value in {"": "ON", "-duration-days": "1", "-duration-years": "1"}.items():
        yield Row(MAKERS, AMZ + "object-lock-event-hold" + end, value)
    for operation in NEW.split():
        after = [*steps_after(operation)[:-1], ("GetObjectAcl", {})]
        yield Row(operation, AMZ + "acl", "public-read", after=after)
        yield from (Row(operation, AMZ + grant, "uri=" + LOG_GROUP, after=after) for grant in GRANTS)
    yield Row("PutObject", AMZ + "write-offset-bytes", "0")
    yield Row("PutObject CopyObject CreateMultipartUpload", "query:content-type", "text/css")
    for name in "Cache-Control", "Content-Type":
        value = CONTENT[name.lower()]
        yield Row("PutObject CreateMultipartUpload", "query:" + name, value, beside={"header:" + name: value})


def forms():
    yield Row("PostObject", "body:acl", "public-read", after=[("GetObjectAcl", {})])
    yield Row("PostObject", "body:tagging", "<Tagging><TagSet><Tag><Key>a</Key><Value/></Tag></TagSet></Tagging>")
    yield Row("PostObject", "body:redirect", "http://localhost/done", after=[])
    yield Row("PostObject", "body:success_action_redirect", "http://localhost/done", after=[])
    yield Row("PostObject", "body:success_action_status", "201", after=[])
    yield Row("PostObject", "body:x-ignore-me", "1")
    yield Row("PostObject", AMZ + "expected-bucket-owner", OTHER_ACCOUNT, error="AccessDenied")


def customer_key(operations, wrong_key, front=SSE, **steps):
    for end, value, error in [("algorithm", "DES", "InvalidEncryptionAlgorithmError"), ("key", OTHER_SECRET, wrong_key),
                              ("key-md5", WRONG["MD5"], "InvalidArgument")]:
        if operations == "HeadObject":
            error = wrong_key if end == "key" else "400"
        yield Row(operations, f"{front}-customer-{end}", value, error=error, beside={front + "-customer-key": SECRET},
                  **steps)


def encryption():
    kms = {SSE: "aws:kms"}
    yield Row(NEW, SSE, "AES256")
    yield Row(NEW, SSE + "-aws-kms-key-id", "mine", beside=kms)
    yield Row(NEW, SSE + "-bucket-key-enabled", "true", beside=kms)
    # No read returns the context. The write takes it from what it has stored.
    yield Row(NEW, SSE + "-context", base64_text(b'{"a":"1"}'), beside=kms, after=[], look="context: .*")
    put, begin, part = [(operation, KEYED) for operation in ("PutObject", "CreateMultipartUpload", "UploadPart")]
    yield from customer_key("PutObject PostObject CopyObject", "", after=[("GetObject", KEYED)])
    yield from customer_key("CreateMultipartUpload", "", after=[part])
    yield from customer_key("UploadPart UploadPartCopy", "InvalidRequest", before=[PUT, begin])
    yield from customer_key("CompleteMultipartUpload", "AccessDenied", before=[begin, part])
    yield from customer_key("GetObject GetObjectAttributes", "AccessDenied", before=[put])
    yield from customer_key("HeadObject", "403", before=[put])
    yield from customer_key(COPIES, "AccessDenied", AMZ + "copy-source-server-side-encryption", before=[put, BEGIN])


def copied_part(algorithm):
    """The server computes the checksum of a copy."""
    return [PUT, ("CreateMultipartUpload", {AMZ + "checksum-algorithm": algorithm}), ("UploadPartCopy", {})]


def checksums():
    for algorithm, wrong in WRONG.items():
        header, member = AMZ + "checksum-" + algorithm.lower(), "body:Part.Checksum" + algorithm
        upload = {"before": copied_part(algorithm), "beside": {member: "$checksum"}}
        yield Row(UPLOADS, header, wrong, error="BadDigest")
        yield Row("CompleteMultipartUpload", header, wrong, error="BadDigest", **upload)
        yield Row("CompleteMultipartUpload", member, wrong, error="InvalidPart", **upload)
    yield Row(UPLOADS + " CompleteMultipartUpload", "header:content-md5", WRONG["MD5"], error="BadDigest")
    for name in "query:content-md5", "query:Content-MD5":
        yield Row("PutObject UploadPart", name, WRONG["MD5"], error="BadDigest")
    yield Row(UPLOADS, AMZ + "sdk-checksum-algorithm", "SHA1", "CRC32", "InvalidRequest", RIGHT_CRC32)
    yield Row(UPLOADS, AMZ + "checksum-algorithm", "CRC32", beside=RIGHT_CRC32)
    yield Row("PutObject UploadPart", AMZ + "checksum-algorithm", "SHA1")
    yield Row("PutObject UploadPart", AMZ + "checksum-type", "FULL_OBJECT", beside=RIGHT_CRC32)
    yield Row("CopyObject", AMZ + "checksum-algorithm", "SHA1")
    yield Row("CreateMultipartUpload", AMZ + "checksum-algorithm", "SHA1", after=[("ListParts", {})])
    yield Row("CreateMultipartUpload", AMZ + "checksum-type", "FULL_OBJECT", after=[("ListParts", {})],
              beside={AMZ + "checksum-algorithm": "CRC32"})
    yield Row("CompleteMultipartUpload", AMZ + "checksum-type", "COMPOSITE", "FULL_OBJECT", "InvalidRequest")
    yield Row("CompleteMultipartUpload", AMZ + "checksum-algorithm", "CRC64NVME")
    yield Row(READS, AMZ + "checksum-mode", "ENABLED")
    yield Row(READS, AMZ + "checksum-crc32", "AAAAAA==")


def conditions():
    writes = MAKERS + " UploadPart UploadPartCopy CompleteMultipartUpload"
    yield Row(writes + " DeleteObject", "header:if-match", '"other"', ETAG, FAILED, before=[PUT, BEGIN, PART])
    yield Row(writes, "header:if-none-match", "*", error=FAILED, before=[PUT, BEGIN, PART])
    for name, fails, holds, is_error in [
            ("if-match", '"other"', ETAG, True), ("if-unmodified-since", PAST, "$modified", True),
            ("if-none-match", ETAG, '"other"', False), ("if-modified-since", "$modified", PAST, False)]:
        for operations, error in ("GetObject GetObjectAttributes", FAILED), ("HeadObject", "412"):
            yield Row(operations, "header:" + name, fails, holds, error if is_error else "", before=[PUT, HEAD])
        yield Row(CHANGES, "header:" + name, fails, holds, "" if name == "if-modified-since" else FAILED,
                  before=[("PutObject", ARCHIVED), HEAD])
        yield Row(COPIES, AMZ + "copy-source-" + name, fails, holds, FAILED, before=[PUT, HEAD, BEGIN])
    yield Row("DeleteObject", AMZ + "if-match-last-modified-time", PAST, "$modified", FAILED, before=[PUT, HEAD])
    yield Row("DeleteObject", AMZ + "if-match-size", "1", "10", FAILED)
    yield Row("DeleteObjects", "body:Object.ETag", '"other"', ETAG)
    yield Row("DeleteObjects", "body:Object.LastModifiedTime", PAST, "$modified", before=[PUT, HEAD])
    yield Row("DeleteObjects", "body:Object.Size", "1", "10")
    yield Row("AbortMultipartUpload", AMZ + "if-match-initiated-time", PAST)


def copies_and_parts():
    yield Row(COPIES, AMZ + "copy-source", "$bucket/$key?versionId=$version",
              before=[PUT, ("PutObject", {DATA: "newer"}), BEGIN])
    yield Row(COPIES, AMZ + "source-expected-bucket-owner", OTHER_ACCOUNT, error="AccessDenied")
    for directive in "metadata", "tagging", "object-annotation":
        yield Row("CopyObject", f"{AMZ}{directive}-directive", "COPY",
                  before=[("PutObject", {AMZ + "meta-a": "1", AMZ + "tagging": "a=1"})])
    yield Row("UploadPartCopy", AMZ + "copy-source-range", "bytes=1-2")
    yield Row("CreateMultipartUpload UploadPartCopy", AMZ + "metadata-directive", "REPLACE")
    yield Row("UploadPart UploadPartCopy", "query:partNumber", "2")
    yield Row("UploadPart UploadPartCopy CompleteMultipartUpload AbortMultipartUpload ListParts", "query:uploadId",
              "other", error="NoSuchUpload")
    yield Row("CompleteMultipartUpload", "body:Part.ETag", "0" * 32, error="InvalidPart")
    yield Row("CompleteMultipartUpload", "body:Part.PartNumber", "2", error="InvalidPart")
    yield Row("CompleteMultipartUpload", AMZ + "mp-object-size", "1", "10", "InvalidRequest")


def reads():
    yield from (Row(READS, "query:response-" + name, value) for name, value in CONTENT.items())
    yield Row(READS, "header:range", "bytes=1-2")
    yield Row(READS, "header:if-range", '"other"', ETAG, beside={"header:range": "bytes=1-2"})
    yield Row(READS, "query:partNumber", "1", before=[BEGIN, PART, COMPLETE])
    yield Row(READS, AMZ + "te", "append-md5")
    yield Row("GetObject", AMZ + "user-agent", "aws-sdk-js/3")
    yield Row("GetObject", AMZ + "api-version", "2006-03-01")
    yield Row("GetObjectAttributes", AMZ + "object-attributes", "ETag")
    composite = [*copied_part("SHA1"), ("CompleteMultipartUpload", {"body:Part.ChecksumSHA1": "$checksum"})]
    yield Row("GetObjectAttributes", AMZ + "max-parts", "0", before=composite, look="<Part>")
    yield Row("GetObjectAttributes", AMZ + "part-number-marker", "1", before=composite, look="<Part>")


def versions():
    marked = {DATA: "marked", AMZ + "acl": "public-read", AMZ + "tagging": "b=2", **ARCHIVED}
    locked = {**marked, **RETAINED, AMZ + "object-lock-legal-hold": "ON"}
    yield Row(READS + " GetObjectAttributes GetObjectAcl GetObjectLegalHold GetObjectRetention GetObjectTagging",
              "query:versionId", "$version", before=[("PutObject", locked), PUT])
    two = [("PutObject", marked)] * 2
    yield Row(CHANGES + " DeleteObject", "query:versionId", "$version", before=two)
    yield Row("DeleteObjects", "body:Object.VersionId", "$version", before=two)
    yield Row("DeleteObjects", "body:Object.Key", "$key-not")
    yield Row("DeleteObjects", "body:Quiet", "true", after=[])
    yield Row("DeleteObject DeleteObjects", AMZ + "mfa", "device 123456")
    for operation, beside in [("DeleteObject", {"query:versionId": "$version"}),
                              ("DeleteObjects", {"body:Object.VersionId": "$version"}),
                              ("PutObjectRetention", {"body:RetainUntilDate": "2089-01-01T00:00:00Z"})]:
        yield Row(operation, AMZ + "bypass-governance-retention", "true", beside=beside,
                  before=[("PutObject", RETAINED)])


def locks_and_restores():
    yield Row("PutObjectLegalHold", "body:Status", "OFF")
    for member, value in {"Mode": "COMPLIANCE", "RetainUntilDate": FURTHER, "EventHold": "ON",
                          "EventHoldDuration.Days": "1"}.items():
        yield Row("PutObjectRetention", "body:" + member, value)
    for member, value in {"Days": "9", "Description": "soon", "Type": "SELECT", "SelectParameters.Expression": "x",
                          "OutputLocation.S3.BucketName": "other"}.items():
        yield Row("RestoreObject", "body:" + member, value)


def listings():
    keys = "<Key>.*?<"
    objects, uploads = [[CREATE, ("PutBucketVersioning", {}), *((operation, {KEY: key}) for key in ("a/ 1", "b"))]
                        for operation in ("PutObject", "CreateMultipartUpload")]
    for name, value in {"prefix": "b", "delimiter": "/", "encoding-type": "url"}.items():
        yield Row(LISTINGS, "query:" + name, value, before=objects, look=keys)
        yield Row("ListMultipartUploads", "query:" + name, value, before=uploads, look=keys)
    yield Row(LISTINGS, "query:max-keys", "1", before=objects, look=keys)
    for operation, name in zip(LISTINGS.split(), ["marker", "start-after", "key-marker"]):
        yield Row(operation, "query:" + name, "aa", before=objects, look=keys)
    yield Row(LISTINGS, AMZ + "optional-object-attributes", "RestoreStatus",
              before=[CREATE, *steps_before("RestoreObject"), ("RestoreObject", {})])
    yield Row("ListObjectsV2", "query:fetch-owner", "true", before=objects)
    yield Row("ListObjectsV2", "query:continuation-token", "$token", look=keys,
              before=[*objects, ("ListObjectsV2", {"query:max-keys": "1"})])
    same_key = {"beside": {"query:key-marker": "$key"}, "look": keys}
    yield Row("ListObjectVersions", "query:version-id-marker", "$version", **same_key,
              before=[CREATE, PUT, ("PutBucketVersioning", {}), PUT])
    yield Row("ListMultipartUploads", "query:upload-id-marker", "$upload", before=[CREATE, BEGIN, BEGIN], **same_key)
    yield Row("ListMultipartUploads", "query:key-marker", "aa", before=uploads, look=keys)
    yield Row("ListMultipartUploads", "query:max-uploads", "1", before=uploads, look=keys)
    for name in "max-parts", "part-number-marker":
        yield Row("ListParts", "query:" + name, "1", look="<PartNumber>.",
                  before=[BEGIN, PART, ("UploadPart", {"query:partNumber": "2"})])
    spaced = {KEY: "$key 1"}
    yield Row("ListParts", "query:encoding-type", "url", beside=spaced, before=[("CreateMultipartUpload", spaced)])
    for name, value in {"prefix": "box", "max-buckets": "1", "bucket-region": "eu-north-1",
                        "continuation-token": "$token"}.items():
        yield Row("ListBuckets", "query:" + name, value, before=[("ListBuckets", {"query:max-buckets": "1"})],
                  look="<Name>.*?<")


def rows():
    for group in (new_objects, forms, encryption, checksums, conditions, copies_and_parts, reads, versions,
                  locks_and_restores, listings):
        yield from group()
