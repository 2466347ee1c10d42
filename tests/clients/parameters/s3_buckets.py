"""Probes of S3's operations on buckets, and of ACLs and tags.

They show that a configuration is kept as sent. What its rules then do is for the tests of each feature.
"""

from .s3_calls import AMZ, CONTROL
from .s3_objects import GRANTS, WRONG
from .s3_trials import (ACCOUNT, FURTHER, FUTURE, LOG_GROUP, NEEDED, OTHER_ACCOUNT, TAG, Row, body, members,
                        steps_before)

LIFECYCLE = "PutBucketLifecycleConfiguration"
NOTIFICATION = "PutBucketNotificationConfiguration"
TAG_VALUES = {"Tag.Key": ("a", "b"), "Tag.Value": ("1", "2")}


def digests():
    setters = [operation for operation in NEEDED if operation.startswith("Put") and operation != "PutObject"]
    for operation in *setters, "CreateBucket", "DeleteObjects", "RestoreObject", "TagResource":
        beside = {"body:": ""} if operation == "CreateBucket" else {}
        yield Row(operation, "header:content-md5", WRONG["MD5"], error="BadDigest", beside=beside)
        yield Row(operation, AMZ + "checksum-sha1", WRONG["SHA1"], error="BadDigest", beside=beside)
        yield Row(operation, AMZ + "sdk-checksum-algorithm", "SHA1", error="InvalidRequest", beside=beside)


def new_buckets():
    for name, value, reader in [
            ("body:LocationConstraint", "eu-west-2", "GetBucketLocation"),
            (AMZ + "bucket-object-lock-enabled", "true", "GetObjectLockConfiguration"),
            (AMZ + "object-ownership", "BucketOwnerPreferred", "GetBucketOwnershipControls"),
            (AMZ + "acl", "log-delivery-write", "GetBucketAcl"),
            *((AMZ + grant, "uri=" + LOG_GROUP, "GetBucketAcl") for grant in [*GRANTS, "grant-write"])]:
        yield Row("CreateBucket", name, value, after=[(reader, {})])
    yield Row("CreateBucket", AMZ + "bucket-namespace", "account-regional", "global", "InvalidNamespaceHeader")
    yield Row("CreateBucket", "body:Bucket.Type", "Directory")
    yield Row("CreateBucket", "body:Location.Type", "AvailabilityZone")
    yield Row("CreateBucket ListBuckets", AMZ + "expected-bucket-owner", OTHER_ACCOUNT)


def acls():
    uncanned = {AMZ + "acl": None}
    grant = "body:AccessControlList.Grant."
    to_nobody = {**uncanned, "body:Owner.ID": "$owner", grant + "Permission": "READ"}
    to_owner = {**to_nobody, grant + "Grantee.ID": "$owner"}
    for operation, canned in ("PutBucketAcl", "log-delivery-write"), ("PutObjectAcl", "public-read"):
        before = [*steps_before(operation), ("GetBucketAcl", {})]
        yield Row(operation, AMZ + "acl", canned)
        for name in *GRANTS, "grant-write":
            yield Row(operation, AMZ + name, "uri=" + LOG_GROUP, "id=$owner", beside=uncanned, before=before)
        yield Row(operation, grant + "Grantee.URI", LOG_GROUP, beside=to_nobody, before=before)
        for name, value, error in [
                ("body:Owner.ID", "0" * 64, "AccessDenied"), ("body:Owner.DisplayName", "me", ""),
                (grant + "Permission", "READ_ACP", ""), (grant + "Grantee.ID", "0" * 64, "InvalidArgument"),
                (grant + "Grantee.DisplayName", "me", ""), (grant + "Grantee.Type", "CanonicalUser", ""),
                (grant + "Grantee.EmailAddress", "me@example.com", "")]:
            yield Row(operation, name, value, error=error, beside=to_owner, before=before)


def tags():
    yield from members("PutBucketTagging PutObjectTagging", "TagSet.", TAG_VALUES)
    yield from members("CreateBucket TagResource", "Tags.", TAG_VALUES, after=[("GetBucketTagging", {})])
    yield Row("UntagResource", "query:tagKeys", "a")
    yield Row(" ".join(CONTROL), AMZ + "account-id", OTHER_ACCOUNT, error="AccessDenied")


def settings():
    for operation, values in {
        "PutBucketAbac": {"body:Status": "Disabled"},
        "PutBucketCors": body({"ID": "one", "AllowedHeader": "*", "AllowedMethod": "PUT", "ExposeHeader": "ETag",
                               "AllowedOrigin": "http://localhost", "MaxAgeSeconds": "9"}, "CORSRule."),
        "PutBucketDefaultStorageClass": {"body:DefaultStorageClass": "INTELLIGENT_TIERING"},
        "PutBucketEncryption": {
            **body({"SSEAlgorithm": "AES256", "KMSMasterKeyID": "mine"}, "Rule.ApplyServerSideEncryptionByDefault."),
            **body({"BucketKeyEnabled": "true", "BlockedEncryptionTypes.EncryptionType": "SSE-C"}, "Rule.")},
        "PutBucketOwnershipControls": {"body:Rule.ObjectOwnership": "BucketOwnerPreferred"},
        "PutBucketPolicy": {AMZ + "confirm-remove-self-bucket-access": "true"},
        "PutBucketVersioning": {AMZ + "mfa": "device 123456",
                                **body({"Status": "Suspended", "MfaDelete": "Enabled", "MFADelete": "Enabled"})},
        "PutPublicAccessBlock": body(dict.fromkeys(
            ["BlockPublicAcls", "BlockPublicPolicy", "IgnorePublicAcls", "RestrictPublicBuckets"], "true")),
    }.items():
        yield from (Row(operation, name, value) for name, value in values.items())


def object_lock():
    operation = "PutObjectLockConfiguration"
    yield Row(operation, "body:ObjectLockEnabled", "Disabled", error="MalformedXML")
    yield Row(operation, AMZ + "bucket-object-lock-token", "token")
    for unit in "Days", "Years":
        yield from members(operation, "Rule.DefaultRetention.", {
            "Mode": ("GOVERNANCE", "COMPLIANCE"), unit: ("1", "2"), "DefaultEventHold." + unit: (None, "1")})


def lifecycle():
    yield Row(LIFECYCLE, AMZ + "transition-default-minimum-object-size", "varies_by_storage_class")
    yield Row(LIFECYCLE, "body:ExpiryUpdatedAt", FUTURE)
    yield Row(LIFECYCLE, "body:Rule.Prefix", "b", "a", beside={"body:Rule.Filter": None})
    for path, value in {
            "ID": "two", "Status": "Disabled", "Expiration.Date": FUTURE, "Expiration.Days": "1",
            "Expiration.ExpiredObjectDeleteMarker": "true", "AbortIncompleteMultipartUpload.DaysAfterInitiation": "1",
            "NoncurrentVersionExpiration.NoncurrentDays": "1",
            "NoncurrentVersionExpiration.NewerNoncurrentVersions": "1"}.items():
        yield Row(LIFECYCLE, "body:Rule." + path, value)
    for name in "Prefix", "ObjectSizeGreaterThan", "ObjectSizeLessThan":
        yield Row(LIFECYCLE, "body:Rule.Filter." + name, "2")
        yield Row(LIFECYCLE, "body:Rule.Filter.And." + name, "2", "1", beside=body(TAG, "Rule.Filter.And."))
    yield from members(LIFECYCLE, "Rule.Filter.", TAG_VALUES)
    yield from members(LIFECYCLE, "Rule.Filter.And.", TAG_VALUES, {"body:Rule.Filter.And.Prefix": "a"})
    colder = {"StorageClass": ("GLACIER", "DEEP_ARCHIVE")}
    yield from members(LIFECYCLE, "Rule.Transition.", {"Days": ("1", "2"), **colder})
    yield from members(LIFECYCLE, "Rule.Transition.", {"Date": (FUTURE, FURTHER), **colder})
    yield from members(LIFECYCLE, "Rule.NoncurrentVersionTransition.",
                       {"NoncurrentDays": ("1", "2"), "NewerNoncurrentVersions": (None, "1"), **colder})


def notifications():
    for kind, service in ("Queue", "sqs"), ("Topic", "sns"):
        arn = f"arn:aws:{service}:us-east-1:{ACCOUNT}:"
        rule = members(NOTIFICATION, kind + "Configuration.", {
            "Id": ("one", "two"), kind: (arn + "one", arn + "two"),
            "Event": ("s3:ObjectCreated:*", "s3:ObjectRemoved:*"),
            "Filter.S3Key.FilterRule.Name": ("prefix", "suffix"), "Filter.S3Key.FilterRule.Value": ("a", "b")})
        yield from rule
        yield Row(NOTIFICATION, AMZ + "skip-destination-validation", "false", "true", "InvalidArgument", rule[0].beside)
    yield Row(NOTIFICATION, "body:CloudFunctionConfiguration.Id", "one")
    yield Row(NOTIFICATION, "body:EventBridgeConfiguration", "")


def website():
    operation = "PutBucketWebsite"
    host = {"HostName": ("a.example", "b.example"), "Protocol": (None, "https")}
    yield Row(operation, "body:IndexDocument.Suffix", "start.html")
    yield Row(operation, "body:ErrorDocument.Key", "error.html")
    yield from members(operation, "RedirectAllRequestsTo.", host, {"body:IndexDocument.Suffix": None})
    yield from members(operation, "RoutingRules.RoutingRule.", {
        "Condition.HttpErrorCodeReturnedEquals": (None, "404"), "Condition.KeyPrefixEquals": (None, "a"),
        "Redirect.HttpRedirectCode": (None, "302"), "Redirect.ReplaceKeyPrefixWith": (None, "b"),
        "Redirect.ReplaceKeyWith": (None, "b"), **{"Redirect." + name: pair for name, pair in host.items()}})


def configurations_with_ids():
    for kind in "Analytics", "IntelligentTiering", "Inventory", "Metrics":
        put, get, delete, page = (f"{verb}Bucket{kind}Configuration" for verb in ("Put", "Get", "Delete", "List"))
        yield Row(f"{get} {delete}", "query:id", "two", error="NoSuchConfiguration")
        yield Row(put, "query:id", "two", beside={"body:Id": "two"})
        # A real token would take 101 configurations.
        yield Row(page + "s", "query:continuation-token", "made up", error="InvalidArgument")
        if kind in ("Analytics", "IntelligentTiering"):
            yield Row(put, "body:Id", "two", error="MalformedXML")
        if kind != "Inventory":
            yield Row(put, "body:Filter.Prefix", "a")
    yield Row("PutBucketMetricsConfiguration", "body:Id", "two", beside={"query:id": "two"})
    yield Row("PutBucketAnalyticsConfiguration", "body:StorageClassAnalysis", "")
    yield Row("PutBucketIntelligentTieringConfiguration", "body:Tiering.Days", "91")
    yield Row("PutBucketIntelligentTieringConfiguration PutBucketAccelerateConfiguration", "body:Status", "Enabled")


def rows():
    for group in (digests, new_buckets, acls, tags, settings, object_lock, lifecycle, notifications, website,
                  configurations_with_ids):
        yield from group()
