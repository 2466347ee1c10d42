"""A value for each parameter of Google Cloud Storage, and what its scene needs for the value to show."""

import dataclasses
import gzip
import hashlib
import json
from base64 import b64encode

from parameters.gcs_scenes import JSON, UNIFORM, Scene, token


@dataclasses.dataclass
class Case:
    value: object
    given: dict = dataclasses.field(default_factory=dict)  # further parameters of the Scene
    error: str = ""  # the status


def each(front, names, case):
    return {front + name: case for name in names.split()}


def key_headers(front):
    key = b"k" * 32
    return {f"{front}-algorithm": "AES256", f"{front}-key": b64encode(key).decode(),
            f"{front}-key-sha256": b64encode(hashlib.sha256(key).digest()).decode()}


def as_parameters(headers):
    return {f"header:{name}": value for name, value in headers.items()}


def begin_rewrite(scene):
    url = f"{scene.object_path}-source/rewriteTo/b/plain/o/{scene.name}?maxBytesRewrittenPerCall={MIB}"
    return json.loads(scene.must("POST", url).body)["rewriteToken"]


def set_conditional_policy(scene):
    scene.must("PUT", f"{scene.bucket_path}/iam", {"version": 3, "bindings": [
        {"role": "roles/storage.admin", "members": ["user:m"], "condition": {"expression": "true"}}]})


MIB = 2**20
PAST, FUTURE = "Mon, 01 Jan 2001 00:00:00 GMT", "Fri, 01 Jan 2100 00:00:00 GMT"
LATE, LATER = "2100-01-01T00:00:00Z", "2101-01-01T00:00:00Z"
KMS_KEY = "projects/p/locations/us/keyRings/r/cryptoKeys/k"
WRONG_CRC, WRONG_MD5 = "AAAAAA==", token("0" * 16)
KEY, SOURCE_KEY = key_headers("x-goog-encryption"), key_headers("x-goog-copy-source-encryption")
LOCK = {"x-goog-object-lock-mode": "GOVERNANCE", "x-goog-object-lock-retain-until-date": LATE}
MEDIA = {"query:alt": "media"}

# What a parameter needs beside it, by how its name begins. If that includes the parameter, it is the probe's control.
COMPANY = {
    "body:acl.": {"body:acl.entity": "allUsers", "body:acl.role": "READER"},
    "body:defaultObjectAcl.": {"body:defaultObjectAcl.entity": "allUsers", "body:defaultObjectAcl.role": "READER"},
    "body:bindings.": {"bucket": UNIFORM, "body:version": 3, "body:bindings.role": "roles/storage.admin",
                       "body:bindings.members": ["user:m"], "body:bindings.condition.expression": "true"},
    "body:cors.": {"body:cors.origin": ["*"], "body:cors.method": ["GET"]},
    "body:ipFilter.": {"body:ipFilter.mode": "Disabled", "body:ipFilter.vpcNetworkSources.network": "projects/p"},
    "body:lifecycle.": {"body:lifecycle.rule.action.type": "SetStorageClass", "body:lifecycle.rule.condition.age": 9,
                        "body:lifecycle.rule.action.storageClass": "NEARLINE"},
    "body:retention.": {"home": "locked", "body:retention.mode": "Unlocked", "body:retention.retainUntilTime": LATE},
    "body:retentionPolicy.": {"body:retentionPolicy.retentionPeriod": 9},
    "body:softDeletePolicy.": {"body:softDeletePolicy.retentionDurationSeconds": 9},
    "body:website.": {"body:website.mainPageSuffix": "index.html"},
    "header:x-goog-object-lock-": {"home": "locked", **as_parameters(LOCK)},
}

# By the parameter's name, or else by the last member of its path. Other parameters get a word.
CONDITIONS = {
    **each("query:if", "GenerationMatch MetagenerationMatch SourceGenerationMatch SourceMetagenerationMatch",
           Case(7, error="412")),
    **each("query:if", "MetagenerationNotMatch SourceMetagenerationNotMatch", Case(1, error="412")),
    "query:ifGenerationNotMatch": Case(lambda scene: scene.generation, error="412"),
    "query:ifSourceGenerationNotMatch": Case(lambda scene: scene.source["x-goog-generation"], error="412"),
    **each("header:", "x-goog-if-generation-* x-goog-if-metageneration-* if-match", Case("7", error="412")),
    "header:if-none-match": Case("*", error="412"),
    "header:if-unmodified-since": Case(PAST, error="412"),
    "header:if-modified-since": Case(FUTURE, error="304"),
    "header:if-range": Case('"other"', {**MEDIA, "header:range": "bytes=0-1"}),
    **each("header:x-goog-copy-source-if-", "generation-* metageneration-* match", Case("7", error="412")),
    "header:x-goog-copy-source-if-none-match": Case(lambda scene: scene.source["etag"], error="412"),
    "header:x-goog-copy-source-if-modified-since": Case(FUTURE, error="412"),
    "header:x-goog-copy-source-if-unmodified-since": Case(PAST, error="412"),
    **each("", "body:etag ifGenerationMatch", Case("7", error="412")),
}
LISTINGS = {
    **each("query:", "maxResults pageSize max-keys max-uploads max-parts part-number-marker", Case(1)),
    **each("query:", "startOffset endOffset marker key-marker", Case("b")),
    **each("query:", "includeFoldersAsPrefixes includeTrailingDelimiter", Case("true", {"query:delimiter": "/"})),
    **each("query:", "versions softDeleted fetch-owner showDeletedKeys returnPartialSuccess", Case("true")),
    "query:delimiter": Case("/"),
    "query:pageToken": Case(token("m0\0")),
    "query:continuation-token": Case(token("b"), {"query:list-type": 2}),
    "query:start-after": Case("b", {"query:list-type": 2}),
    "query:upload-id-marker": Case(Scene.first_upload, {"query:key-marker": "a"}),
    "query:list-type": Case(2),
    "query:encoding-type": Case("url"),
}
BUCKETS = {
    **each("", "enabled isLive isLocked defaultEventBasedHold requesterPays allowAllServiceAgentAccess "
           "allowCrossOrgVpcs", Case(True)),
    **each("", "age daysSinceCustomTime daysSinceNoncurrentTime numNewerVersions maxAgeSeconds retentionPeriod "
           "retentionDurationSeconds header:x-goog-bucket-retention-period", Case("5")),
    **each("", "createdBefore customTimeBefore noncurrentTimeBefore", Case("2001-01-01")),
    **each("", "matchesPrefix matchesSuffix origin responseHeader", Case(["word"])),
    **each("", "dataLocations DataLocation", Case(["US-EAST1", "US-WEST1"])),
    **each("", "query:enableObjectRetention header:x-goog-bucket-object-lock-enabled", Case("true")),
    "allowedIpCidrRanges": Case(["127.0.0.0/8"]),
    "body:ipFilter.mode": Case("Enabled", {"body:ipFilter.publicNetworkSource.allowedIpCidrRanges": ["127.0.0.0/8"]}),
    "body:hierarchicalNamespace.enabled": Case(True, {"body:iamConfiguration": UNIFORM["iamConfiguration"]}),
    "customPlacementConfig": Case({"dataLocations": ["US-EAST1", "US-WEST1"]}),
    "hierarchicalNamespace": Case({"enabled": True}),
    "logging": Case({"logBucket": "plain"}),
    "matchesStorageClass": Case(["STANDARD"]),
    "method": Case(["PUT"]),
    "network": Case("projects/other"),
    "objectRetention": Case({"mode": "Enabled"}),
    "publicAccessPrevention": Case("enforced"),
    "restrictionMode": Case("FullyRestricted"),
    "rpo": Case("ASYNC_TURBO", {"bucket": {"location": "NAM4"}, "body:location": "NAM4"}),
    "type": Case("Delete"),
    "query:allowNonEmpty": Case("true", {
        "before": lambda scene: scene.must("POST", f"{scene.bucket_path}/managedFolders", {"name": "f/inner"})}),
    "event_types": Case(["OBJECT_DELETE"]),
    "payload_format": Case("NONE"),
    "topic": Case("projects/other/topics/events"),
}
OBJECTS = {
    **each("", "eventBasedHold deleteSourceObjects", Case(True)),
    **each("", "metadata labels custom_attributes", Case({"a": "b"})),
    **each("", "storageClass StorageClass terminalStorageClass header:x-goog-storage-class header:x-amz-storage-class",
           Case("ARCHIVE")),
    **each("", "customTime retainUntilTime header:x-goog-custom-time header:x-goog-object-lock-retain-until-date",
           Case(LATER)),
    **each("", "kmsKeyName defaultKmsKeyName query:kmsKeyName query:destinationKmsKeyName "
           "header:x-goog-encryption-kms-key-name", Case(KMS_KEY)),
    **each("", "generation query:generation query:sourceGeneration header:x-goog-copy-source-generation",
           Case("7", error="404")),
    **each("", "md5Hash header:content-md5", Case(WRONG_MD5, error="400")),
    **each("", "redirect success_action_redirect", Case("http://localhost/done", {"how": "form"})),
    **{f"header:{name}": Case(value, {"object": KEY, **as_parameters(keys), f"header:{name}": None})
       for keys in (KEY, SOURCE_KEY) for name, value in keys.items()},
    "temporaryHold": Case(True, {"home": "locked"}),
    "success_action_status": Case("201", {"how": "form"}),
    "crc32c": Case(WRONG_CRC, error="400"),
    "contexts": Case({"custom": {"a": {"value": "b"}}}),
    "body:retention.mode": Case("Locked"),
    "body:sourceObjects.name": Case("missing", error="404"),
    "header:accept-encoding": Case("gzip", {**MEDIA, "object": {"content-encoding": "gzip"},
                                            "data": gzip.compress(b"text")}),
    "header:range": Case("bytes=0-1", MEDIA),
    "header:x-goog-content-length-range": Case("0,1", error="400"),
    "header:x-goog-copy-source": Case(Scene.make_source),
    "header:x-goog-hash": Case(f"crc32c={WRONG_CRC}", error="400"),
    "header:x-goog-metadata-directive": Case("REPLACE", {"header:x-goog-meta-a": "b"}),
    "header:x-goog-object-lock-mode": Case("COMPLIANCE"),
    "header:x-upload-content-length": Case("9", {"how": "resumable"}, "400"),
    "header:x-upload-content-type": Case("text/csv", {"how": "resumable"}),
    "query:copySourceAcl": Case("true", {"object": {"x-goog-acl": "public-read"}}),
    "query:fields": Case("name"),
    "query:maxBytesRewrittenPerCall": Case(MIB, {"data": bytes(MIB + 1)}),
    "query:overrideUnlockedRetention": Case("true", {"home": "locked", "object": LOCK, "body:retention": {}}),
    "query:projection": Case("full"),
    "query:rewriteToken": Case(begin_rewrite, {"data": bytes(MIB + 1), "query:maxBytesRewrittenPerCall": MIB}),
}
ACCESS = {
    **each("query:", "predefinedAcl predefinedDefaultObjectAcl destinationPredefinedAcl", Case("publicRead")),
    "header:x-goog-acl": Case("public-read"),
    "entity": Case("allAuthenticatedUsers"),
    "role": Case("OWNER"),
    "body:bindings.role": Case("roles/storage.objectViewer"),
    "members": Case(["user:n"]),
    "expression": Case("false"),
    "version": Case(1, COMPANY["body:bindings."], "400"),
    "state": Case("INACTIVE"),
    "query:optionsRequestedPolicyVersion": Case(3, {"bucket": UNIFORM, "before": set_conditional_policy}),
    "query:permissions": Case("storage.objects.restore"),
}
CASES = CONDITIONS | LISTINGS | BUCKETS | OBJECTS | ACCESS
OF_ONE_OPERATION = {
    ("Delete multiple objects", "body:Object.VersionId"): Case(1),
    ("Delete multiple objects", "body:Quiet"): Case("true"),
    ("storage.buckets.get", "query:softDeleted"): Case("true", error="404"),
    ("storage.objects.get", "query:softDeleted"): Case("true", {
        "before": Scene.put, "query:generation": lambda scene: scene.generation}),
    ("storage.objects.insert", "body:name"): Case("word", {"query:name": None}),
    ("storage.objects.list", "query:pageToken"): Case(
        lambda scene: json.loads(scene.must("GET", f"{JSON}/b/listed/o?maxResults=1").body)["nextPageToken"]),
}


def case_of(operation, name):
    if name.startswith("body:destination."):
        case = case_of(operation, name.replace("destination.", ""))
        return dataclasses.replace(case, given={
            other.replace("body:", "body:destination."): value for other, value in case.given.items()})
    member = name.removeprefix("body:").rpartition(".")[2]
    case = OF_ONE_OPERATION.get((operation, name)) or CASES.get(name) or CASES.get(member) or Case("word")
    given = next((company for front, company in COMPANY.items() if name.startswith(front)), {}) | case.given
    if operation == "PUT Object" and name.startswith(("header:x-goog-copy-source-", "header:x-goog-metadata-")):
        given = {"header:x-goog-copy-source": Scene.make_source, **given}
    if operation.endswith(("copy", "rewrite", "move")) and name.removeprefix("header:") in KEY:
        given |= as_parameters(SOURCE_KEY)
    unchanged = operation.endswith(("get", "list", "GET Object")) and name.endswith(("NotMatch", "none-match"))
    return Case(case.value, given, "304" if unchanged else case.error)
