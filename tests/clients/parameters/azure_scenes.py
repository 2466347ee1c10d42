"""A plain call of each of Azure's operations, with the requests that prepare it and those that show its effect.

In a request, $n is a name that no other run uses, and $url the account's address. $snapshot, $version, $marker and
$deletion are the first such values that the run's answers had, and $etag is the last. $soon is a day within a week.
The container `locked` has versions and object lock.
"""

import dataclasses

from plain_http import Request

PAST, FUTURE, LATER = (f"{day} 00:00:00 GMT" for day in ("Sat, 01 Jan 2000", "Fri, 01 Jan 2100", "Sat, 01 Jan 2101"))
LEASE, OTHER_LEASE = "11111111-1111-1111-1111-111111111111", "22222222-2222-2222-2222-222222222222"
PAGE = "p" * 512


def ms(**headers):
    """blob_type stands for x-ms-blob-type."""
    return {"x-ms-" + name.replace("_", "-"): value for name, value in headers.items()}


def step(line, body="", **headers):
    return Request.to(*line.split(" ", 1), headers=ms(**headers), body=body.encode())


def on_blob(method, query="", body="", **headers):
    return step(f"{method} /locked/$n?{query}", body, **headers)


def on_container(method, query="", body="", **headers):
    return step(f"{method} /$n?restype=container&{query}", body, **headers)


def put(path, body=PAGE, **headers):
    return step(f"PUT {path}", body, blob_type="BlockBlob", **headers)


def put_page(first):
    return on_blob("PUT", "comp=page", PAGE, page_write="update", range=f"bytes={first}-{first + 511}")


def append(position):
    return on_blob("PATCH", f"action=append&position={position}", "ab")


def set_service(parts):
    return step("PUT /?restype=service&comp=properties",
                f"<StorageServiceProperties>{parts}</StorageServiceProperties>")


BLOB, READ = put("/locked/$n", "first"), on_blob("GET")
APPEND_BLOB = on_blob("PUT", blob_type="AppendBlob")
PAGE_BLOB = on_blob("PUT", blob_type="PageBlob", blob_content_length="2048", blob_sequence_number="5")
BLOCK, BLOCKS = on_blob("PUT", "comp=block&blockid=YQ==", "block"), on_blob("GET", "comp=blocklist&blocklisttype=all")
COMMIT = on_blob("PUT", "comp=blocklist", "<BlockList><Latest>YQ==</Latest></BlockList>")
SNAPSHOT = on_blob("PUT", "comp=snapshot")
RETAIN = on_blob("PUT", "comp=immutabilityPolicies", immutability_policy_until_date=FUTURE)
FILE, STATUS = on_blob("PUT", "resource=file"), on_blob("HEAD", "action=getStatus")
CONTAINER, PROPERTIES = on_container("PUT"), on_container("GET")
GET_SERVICE = step("GET /?restype=service&comp=properties")
SOFT_DELETE = "<DeleteRetentionPolicy><Enabled>true</Enabled><Days>1</Days></DeleteRetentionPolicy>"
ACQUIRE = {"lease_action": "acquire", "lease_duration": "-1", "proposed_lease_id": LEASE}
FROM = {"copy_source": "$url/box/source"}
BATCH = "--b\r\nContent-Type: application/http\r\n\r\nDELETE /devstoreaccount1/box/$n HTTP/1.1\r\n\r\n\r\n--b--\r\n"

# What the scenes share, and none of them changes.
SHARED = [
    set_service(SOFT_DELETE), put("/box/source", tags="from=source", blob_content_language="de"),
    put("/box/long", "l" * 512 + PAGE), put("/box/archived", access_tier="Archive"), put("/box/other", "o" * 512),
    step("PUT /box/log", blob_type="AppendBlob"),
    step("PUT /listed?restype=container", meta_a="b"), step("PUT /listed2?restype=container"),
    *(put(f"/listed/{name}", tags=f"name={name}", meta_a="b") for name in ("a", "b/1", "b/2", "c")),
]


@dataclasses.dataclass(frozen=True)
class Scene:
    before: list
    call: Request
    after: list


SCENES = {operation: Scene(*parts) for operation, parts in {
    "Get Account Information": ([], step("GET /?restype=account&comp=properties"), []),
    "Get Blob Service Properties": ([], GET_SERVICE, []),
    "Set Blob Service Properties": ([], set_service(
        "<Logging/><HourMetrics/><MinuteMetrics/><Cors><CorsRule><AllowedOrigins>*</AllowedOrigins>"
        "<AllowedMethods>GET</AllowedMethods><MaxAgeInSeconds>1</MaxAgeInSeconds></CorsRule></Cors>"
        f"<StaticWebsite/>{SOFT_DELETE}"), [GET_SERVICE]),
    "Get Blob Service Stats": ([], step("GET /?restype=service&comp=stats"), []),
    "Get User Delegation Key": ([], step("POST /?restype=service&comp=userdelegationkey",
                                         "<KeyInfo><Start>2000-01-01</Start><Expiry>$soon</Expiry></KeyInfo>"), []),
    "Blob Batch": ([], step("POST /?comp=batch", BATCH).having({}, {"content-type": "multipart/mixed; boundary=b"}),
                   []),

    "List Containers": ([], step("GET /?comp=list&prefix=listed"), []),
    "List Blobs": ([], step("GET /listed?restype=container&comp=list"), []),
    "Find Blobs by Tags": ([], step("GET /listed?restype=container&comp=blobs&where=name>='a'"), []),
    "Filesystem List": ([], step("GET /?resource=account&prefix=listed"), []),
    "Path List": ([], step("GET /listed?resource=filesystem"), []),

    "Create Container": ([], CONTAINER, [PROPERTIES]),
    "Get Container Properties": ([CONTAINER], PROPERTIES, []),
    "Get Container Metadata": ([CONTAINER], on_container("GET", "comp=metadata"), []),
    "Set Container Metadata": ([CONTAINER], on_container("PUT", "comp=metadata"), [PROPERTIES]),
    "Get Container ACL": ([CONTAINER], on_container("GET", "comp=acl"), []),
    "Set Container ACL": ([CONTAINER], on_container(
        "PUT", "comp=acl", "<SignedIdentifiers><SignedIdentifier><Id>a</Id></SignedIdentifier></SignedIdentifiers>"),
        [on_container("GET", "comp=acl")]),
    "Lease Container": ([CONTAINER], on_container("PUT", "comp=lease", **ACQUIRE), [PROPERTIES]),
    "Delete Container": ([CONTAINER], on_container("DELETE"), [PROPERTIES]),

    "Get Blob": ([BLOB], READ, []),
    "Get Blob Properties": ([BLOB], on_blob("HEAD"), []),
    "Get Blob Metadata": ([BLOB], on_blob("GET", "comp=metadata"), []),
    "Put Blob": ([BLOB], put("/locked/$n"), [READ]),
    "Put Blob From URL": ([BLOB], put("/locked/$n", "", **FROM), [READ]),
    "Copy Blob": ([BLOB], on_blob("PUT", **FROM), [READ]),
    "Abort Copy Blob": ([BLOB], on_blob("PUT", "comp=copy", copy_action="abort"), [READ]),
    "Set Blob Properties": ([PAGE_BLOB], on_blob("PUT", "comp=properties"), [READ]),
    "Set Blob Metadata": ([BLOB], on_blob("PUT", "comp=metadata"), [READ]),
    "Get Blob Tags": ([BLOB], on_blob("GET", "comp=tags"), []),
    "Set Blob Tags": ([BLOB], on_blob("PUT", "comp=tags", "<Tags><TagSet><Tag><Key>k</Key></Tag></TagSet></Tags>"),
                      [on_blob("GET", "comp=tags")]),
    "Set Blob Tier": ([BLOB], on_blob("PUT", "comp=tier", access_tier="Cold"), [READ]),
    "Set Blob Expiry": ([BLOB], on_blob("PUT", "comp=expiry", expiry_option="Absolute", expiry_time=FUTURE), [READ]),
    "Lease Blob": ([BLOB], on_blob("PUT", "comp=lease", **ACQUIRE), [READ]),
    "Snapshot Blob": ([BLOB], SNAPSHOT, [on_blob("GET", "snapshot=$snapshot")]),
    "Delete Blob": ([BLOB], on_blob("DELETE"), [READ]),
    "Undelete Blob": ([put("/box/$n"), step("DELETE /box/$n")], step("PUT /box/$n?comp=undelete"),
                      [step("GET /box/$n")]),
    "Set Immutability Policy": ([BLOB], RETAIN, [READ]),
    "Delete Immutability Policy": ([BLOB], on_blob("DELETE", "comp=immutabilityPolicies"), [READ]),
    "Set Blob Legal Hold": ([BLOB], on_blob("PUT", "comp=legalhold", legal_hold="false"), [READ]),

    "Put Block": ([BLOB], BLOCK, [BLOCKS]),
    "Put Block From URL": ([BLOB], on_blob("PUT", "comp=block&blockid=YQ==", **FROM), [BLOCKS]),
    "Put Block List": ([BLOB], on_blob("PUT", "comp=blocklist", "<BlockList/>"), [READ]),
    "Get Block List": ([BLOB], on_blob("GET", "comp=blocklist"), []),
    "Append Block": ([APPEND_BLOB], on_blob("PUT", "comp=appendblock", "more"), [READ]),
    "Append Block From URL": ([APPEND_BLOB], on_blob("PUT", "comp=appendblock", **FROM), [READ]),
    "Seal Append Blob": ([APPEND_BLOB], on_blob("PUT", "comp=seal"), [READ]),
    "Put Page": ([PAGE_BLOB], put_page(0), [READ]),
    "Put Page From URL": ([PAGE_BLOB], on_blob("PUT", "comp=page", page_write="update", range="bytes=0-511", **FROM),
                          [READ]),
    "Get Page Ranges": ([PAGE_BLOB, put_page(0), put_page(1024)], on_blob("GET", "comp=pagelist"), []),

    "Filesystem Create": ([], step("PUT /$n?resource=filesystem"), [PROPERTIES]),
    "Filesystem Get Properties": ([CONTAINER], step("HEAD /$n?resource=filesystem"), []),
    "Filesystem Set Properties": ([CONTAINER], step("PATCH /$n?resource=filesystem"), [PROPERTIES]),
    "Filesystem Delete": ([CONTAINER], step("DELETE /$n?resource=filesystem"), [PROPERTIES]),
    "Path Create": ([FILE], FILE, [STATUS, READ]),
    "Path Get Properties": ([FILE], STATUS, []),
    "Path Update": ([FILE, append(0)], on_blob("PATCH", "action=flush&position=2"), [READ]),
    "Path Delete": ([FILE], on_blob("DELETE", "recursive=false"), [READ]),
    "Path Lease": ([FILE], on_blob("POST", **ACQUIRE), [READ]),
}.items()}
