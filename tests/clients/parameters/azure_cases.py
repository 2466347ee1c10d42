"""For each of Azure's parameters, a value and the changes to its operation's scene that let it show its effect."""

import base64
import dataclasses
import hashlib

from azure.storage.blob import generate_account_sas

from parameters.azure_scenes import (APPEND_BLOB, BLOB, BLOCK, COMMIT, FILE, FUTURE, LATER, LEASE, OTHER_LEASE, PAGE,
                                     PAGE_BLOB, PAST, READ, RETAIN, SNAPSHOT, STATUS, append, ms, on_blob, put,
                                     put_page, step)
from plain_http import DEVELOPMENT, Request


def base64_of(raw):
    return base64.b64encode(raw).decode()


KEY, KEY_HASH = base64_of(bytes(32)), base64_of(hashlib.sha256(bytes(32)).digest())
PAGE_MD5, WRONG_MD5, WRONG_CRC = map(base64_of, (hashlib.md5(PAGE.encode()).digest(), bytes(16), b"8 bytes!"))
SAS = generate_account_sas(DEVELOPMENT.name, DEVELOPMENT.for_azure(), "o", "r", "2100-01-01")
KEYED = {"encryption_key": KEY, "encryption_key_sha256": KEY_HASH}


@dataclasses.dataclass(frozen=True)
class Case:
    """The control run sends the call as it is. `before`, `call` and `after` replace those of the scene."""
    value: str
    error: str = ""
    headers: dict = dataclasses.field(default_factory=dict)  # of both runs; None removes one
    before: list | None = None
    call: Request | None = None
    after: list | None = None


def conditions(prefix, error, unchanged):
    return {f"header:{prefix}if-match": Case('"0x1"', error), f"header:{prefix}if-unmodified-since": Case(PAST, error),
            f"header:{prefix}if-none-match": Case(unchanged, error),
            f"header:{prefix}if-modified-since": Case(FUTURE, error)}


def values(prefix, /, **named):
    return {prefix + name.replace("_", "-"): Case(value) for name, value in named.items()}


CONTENT = {"cache_control": "no-store", "content_disposition": "inline", "content_encoding": "br",
           "content_language": "fr", "content_type": "text/csv"}
SOURCE_CONDITIONS = {
    **conditions("x-ms-source-", "SourceConditionNotMet", "*"),
    "header:x-ms-source-if-tags": Case("a='b'", "SourceConditionNotMet"),
    "header:x-ms-source-lease-id": Case(LEASE, "LeaseNotPresentWithBlobOperation")}
KEYED_BLOB = put("/locked/$n", meta_a="b", **KEYED)
KEYED_SOURCE = [put("/box/$n", **KEYED)]
SECOND = put("/locked/$n", "the second", meta_a="b", tags="a=b")
RENAME = {"before": [put("/locked/$n-old")], "call": on_blob("PUT", rename_source="/locked/$n-old")}
APPEND = {"before": [FILE], "call": append(0)}
SET_ACCESS = {"call": on_blob("PATCH", "action=setAccessControl", owner="bob"), "after": [STATUS]}
TREE = [on_blob("PUT", "resource=directory", acl="user:bob:r--"), put("/locked/$n/file")]
MODIFY_TREE = on_blob("PATCH", "action=setAccessControlRecursive&mode=modify", acl="user:ann:r--")
PAGE_HISTORY = [PAGE_BLOB, put_page(0), SNAPSHOT, put_page(1024)]

BY_NAME = {
    **conditions("", "ConditionNotMet", "$etag"), **conditions("x-ms-blob-", "ConditionNotMet", "$etag"),
    **SOURCE_CONDITIONS,
    **values("header:", **CONTENT), **values("header:x-ms-", **CONTENT, content_md5=PAGE_MD5),
    **values("header:x-ms-blob-", **CONTENT, content_md5=PAGE_MD5, content_length="512", public_access="blob"),
    **values("header:x-ms-", tags="a=b", access_tier="Cool", legal_hold="true", immutability_policy_until_date=LATER,
             properties="a=Yg==", permissions="0700", umask="0077", owner="ann", group="staff", acl="user:ann:r--",
             lease_duration="15", proposed_lease_id=OTHER_LEASE, range="bytes=1024-1535", copy_source="$url/box/other",
             copy_source_tag_option="COPY", copy_source_blob_properties="false", encryption_algorithm="AES256",
             structured_body="XSM/1.0; properties=crc64"),
    **values("query:", prefix="listed2", maxresults="1", include="metadata", delimiter="/", startFrom="b/2",
             endBefore="c", showonly="deleted", where="name='c'", directory="b", recursive="true", beginFrom="b",
             blockid="Yg==", blocklisttype="uncommitted", timeout="30", deletetype="permanent"),
    **values("body:", Start="2001-01-01", Expiry="${soon}T01:00"),
    **values("body:SignedIdentifier.", Id="b"), **values("body:TagSet.Tag.", Key="other", Value="v"),
    **values("body:SignedIdentifier.AccessPolicy.", Start="2001-01-01", Expiry="2100-01-01", Permission="r"),
    **values("body:Cors.CorsRule.", AllowedOrigins="http://a.test", AllowedMethods="PUT", AllowedHeaders="a",
             ExposedHeaders="b", MaxAgeInSeconds="2"),
    **values("body:DeleteRetentionPolicy.", Enabled="false", Days="2"),
    "body:Committed": Case("YQ==", before=[BLOCK, COMMIT]),
    "body:Uncommitted": Case("YQ==", before=[BLOCK]),
    "body:Latest": Case("YQ==", before=[BLOCK]),
    "query:snapshot": Case("$snapshot", before=[BLOB, SNAPSHOT, SECOND]),
    "query:versionid": Case("$version", before=[BLOB, SECOND]),
    "query:prevsnapshot": Case("$snapshot", before=PAGE_HISTORY),
    "query:position": Case("0"),
    "query:flush": Case("true", **APPEND),
    "query:retainUncommittedData": Case("true", before=[FILE, append(0), append(2)],
                                        after=[on_blob("PATCH", "action=flush&position=4"), READ]),
    "header:range": Case("bytes=1024-1535", headers={"x-ms-range": None, "range": "bytes=0-511"}),
    "header:if-range": Case('"0x1"', headers={"range": "bytes=1-2"}),
    "header:content-md5": Case(WRONG_MD5, "Md5Mismatch"),
    **{"header:" + name: case for name, case in ms(
        if_tags=Case("a='b'", "ConditionNotMet"),
        lease_id=Case(LEASE, "LeaseNotPresentWithBlobOperation"),
        content_crc64=Case(WRONG_CRC, "Crc64Mismatch"),
        source_content_md5=Case(WRONG_MD5, "Md5Mismatch"),
        source_content_crc64=Case(WRONG_CRC, "Crc64Mismatch"),
        source_range=Case("bytes=512-1023", headers=ms(copy_source="$url/box/long", source_range="bytes=0-511")),
        copy_source_authorization=Case("Bearer forged", "CannotVerifyCopySource",
                                       ms(copy_source_authorization="Bearer $token")),
        encryption_key=Case(KEY, headers=ms(encryption_key_sha256=KEY_HASH), before=[KEYED_BLOB]),
        encryption_key_sha256=Case(KEY, "InvalidHeaderValue", ms(**KEYED), [KEYED_BLOB]),
        range_get_content_md5=Case("true", headers=ms(range="bytes=1-2")),
        range_get_content_crc64=Case("true", headers=ms(range="bytes=1-2")),
        immutability_policy_mode=Case("Locked", headers=ms(immutability_policy_until_date=FUTURE)),
        blob_type=Case("BlockBlob", call=APPEND_BLOB),
        blob_sequence_number=Case("7", headers=ms(sequence_number_action="update", blob_sequence_number="6")),
        sequence_number_action=Case("increment"),
        if_sequence_number_eq=Case("6", "SequenceNumberConditionNotMet"),
        if_sequence_number_le=Case("4", "SequenceNumberConditionNotMet"),
        if_sequence_number_lt=Case("5", "SequenceNumberConditionNotMet"),
        blob_condition_appendpos=Case("1", "AppendPositionConditionNotMet"),
        blob_condition_maxsize=Case("1", "MaxBlobSizeConditionNotMet",
                                    before=[APPEND_BLOB, on_blob("PUT", "comp=appendblock", "ab")]),
        previous_snapshot_url=Case("$url/locked/$n?snapshot=$snapshot", before=PAGE_HISTORY),
        expiry_time=Case(LATER, headers=ms(expiry_option="Absolute", expiry_time=FUTURE)),
        expiry_option=Case("NeverExpire", "InvalidHeaderValue", ms(expiry_option="Absolute", expiry_time=FUTURE)),
        delete_snapshots=Case("only"),
        access_tier_if_modified_since=Case(FUTURE, "ConditionNotMet"),
        access_tier_if_unmodified_since=Case(PAST, "ConditionNotMet"),
        undelete_source=Case("$n?deletionid=$deletion", before=[
            put("/box/$n", "first"), step("DELETE /box/$n"),
            step("GET /box?restype=container&comp=list&showonly=deleted&prefix=$n"),
            put("/box/$n"), step("DELETE /box/$n")]),
        requires_sync=Case("true", "BlobArchived", ms(copy_source="$url/box/archived", access_tier="Hot")),
        seal_blob=Case("true", headers=ms(copy_source="$url/box/log")),
        rename_source=Case("/locked/$n-old", before=RENAME["before"]),
    ).items()},
}

BY_OPERATION = {
    "Get Blob": values("header:", range="bytes=1-2", x_ms_range="bytes=1-2"),
    "Put Blob": {"header:x-ms-blob-content-md5": Case(WRONG_MD5, "Md5Mismatch"),
                 "header:x-ms-blob-content-length": Case("512", call=PAGE_BLOB),
                 "header:x-ms-blob-sequence-number": Case("7", call=PAGE_BLOB)},
    "Put Blob From URL": {"header:x-ms-blob-content-md5": Case(WRONG_MD5, "Md5Mismatch")},
    "Get Page Ranges": {"query:snapshot": Case("$snapshot", before=PAGE_HISTORY),
                        "query:versionid": Case("$version", before=[PAGE_BLOB, put_page(0), PAGE_BLOB])},
    "Delete Immutability Policy": {"query:snapshot": Case("$snapshot", before=[BLOB, SNAPSHOT, RETAIN]),
                                   "query:versionid": Case("$version", before=[BLOB, SECOND, RETAIN])},
    "Path Create": {**{name: dataclasses.replace(case, **RENAME) for name, case in SOURCE_CONDITIONS.items()},
                    "header:x-ms-lease-duration": Case("15", headers=ms(proposed_lease_id=LEASE))},
    "Path Get Properties": {"header:x-ms-encryption-key-sha256": Case(
        KEY, headers=ms(**KEYED), before=[KEYED_BLOB])},
    "Path Update": {
        **{name: dataclasses.replace(BY_NAME[name], **SET_ACCESS)
           for name in ("header:x-ms-owner", "header:x-ms-group", "header:x-ms-permissions", "header:x-ms-acl")},
        "query:mode": Case("set", before=TREE, call=MODIFY_TREE, after=[STATUS]),
        "query:maxRecords": Case("1", before=TREE, call=MODIFY_TREE),
        "query:continuation": Case("$marker", before=[*TREE, MODIFY_TREE.having({"maxRecords": "1"})],
                                   call=MODIFY_TREE),
        "header:content-md5": Case(WRONG_MD5, "Md5Mismatch", **APPEND),
        "header:x-ms-content-crc64": Case(WRONG_CRC, "Crc64Mismatch", **APPEND),
        "header:x-ms-properties": Case("a=Yg==", call=on_blob("PATCH", "action=setProperties")),
        "header:x-ms-lease-action": Case("acquire", headers=ms(proposed_lease_id=LEASE)),
        "header:x-ms-proposed-lease-id": Case(LEASE, headers=ms(lease_action="acquire")),
        "header:x-ms-lease-duration": Case("15", headers=ms(lease_action="acquire", proposed_lease_id=LEASE))},
    "Path Delete": {"query:recursive": Case("true", before=[put("/locked/$n/file")])},
}


def derived_from(scene):
    """The cases that build on the scene's own requests."""
    next_page = Case("$marker", before=[*scene.before, scene.call.having({"maxresults": "1"})])
    keyed = ms(copy_source="$url/box/$n", source_encryption_key_sha256=KEY_HASH)
    cases = {
        "query:marker": next_page, "query:continuation": next_page,
        "header:x-http-method-override": Case("PATCH", call=dataclasses.replace(scene.call, method="PUT")),
        "header:x-ms-source-encryption-key": Case(KEY, "", keyed, scene.before + KEYED_SOURCE),
        "header:x-ms-source-encryption-key-sha256": Case(
            KEY, "InvalidHeaderValue", keyed | ms(source_encryption_key=KEY), scene.before + KEYED_SOURCE)}
    if scene.call.path == "/$n":
        cases["header:x-ms-lease-id"] = Case(LEASE, "LeaseNotPresentWithContainerOperation")
    if "x-ms-lease-action" in scene.call.headers:
        leased = [*scene.before, scene.call]
        renew = ms(lease_action="renew", lease_id=LEASE, lease_duration=None, proposed_lease_id=None)
        cases["header:x-ms-lease-id"] = Case(OTHER_LEASE, "LeaseIdMismatchWithLeaseOperation", renew, leased)
        cases["header:x-ms-lease-action"] = Case("release", "", renew, leased)
        cases["header:x-ms-lease-break-period"] = Case("30", "", renew | ms(lease_action="break"), leased)
    return cases


def case_of(operation, scene, name, use):
    """Where no case is listed, any text serves as the value."""
    case = BY_NAME.get(name, Case("true"))
    if use == "served":
        return (derived_from(scene) | BY_OPERATION.get(operation, {})).get(name, case)
    if name == "query:ses":
        return Case("a", headers={"authorization": None}, call=step(f"GET /box/source?{SAS}"))
    return Case("true" if use == "refused" else case.value)
