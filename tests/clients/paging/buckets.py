"""The listings of S3, GCS and Azure, over plain HTTP. All three show the same buckets."""

import itertools
import json
from urllib.parse import quote
from xml.etree import ElementTree

from paging.listing import PREFIX, Entry, Listing
from plain_http import AMAZON, DEVELOPMENT, OWNER, Line, Request, shared_key

NUMBERS = itertools.count(1000)
ACCOUNT = "/" + DEVELOPMENT.name


def given(query):
    return {name: str(value) for name, value in query.items() if value not in (None, "")}


def by_name(entries):
    """Merges a page's two lists, each of which must be in order."""
    for is_prefix in False, True:
        names = [entry.name for entry in entries if (entry.detail == PREFIX) == is_prefix]
        assert names == sorted(names), names
    return sorted(entries, key=lambda entry: entry.name)


class Bucket:
    """A new bucket, and names that sort closely around the delimiters."""

    def __init__(self, case, random):
        self.lines = {api: case.enterContext(Line(case.listeners[api])) for api in ("s3", "gcs", "azure")}
        self.case, self.random, self.name = case, random, f"paged-{next(NUMBERS)}"
        self.send("s3", "PUT", "/" + self.name)
        parts = ["a", "a", "a-b", "a.b", "a0", "a b", "b+", "é"]
        self.keys = sorted({"/".join(random.choices(parts, k=random.randint(1, 3))) for _ in range(14)})

    def send(self, api, method, path, query=(), body=b"", headers=()):
        request = Request(method, path, dict(query), dict(headers), body)
        if api == "s3":
            request = AMAZON.in_header(request, self.lines[api].host, OWNER)
        answer = self.lines[api].send(shared_key(request, DEVELOPMENT) if api == "azure" else request)
        self.case.assertLess(answer.status, 300, (request, answer.body))
        return answer

    def xml(self, api, path, query, method="GET"):
        root = ElementTree.fromstring(self.send(api, method, path, query).body)
        for element in root.iter():
            element.tag = element.tag.rpartition("}")[2]
        return root

    def json(self, method, path, query=(), body=None):
        answer = self.send("gcs", method, "/storage/v1" + path, query, json.dumps(body).encode() if body else b"")
        return json.loads(answer.body or "{}")

    def path(self, key):
        return f"/{self.name}/{quote(key)}"

    def put(self, entry, **query):
        self.send("s3", "PUT", self.path(entry.name), query, b"%d" % next(NUMBERS),
                  {} if query else {"x-amz-tagging": f"of={self.name}"})

    def delete(self, entry, **query):
        self.send("s3", "DELETE", self.path(entry.name), query)

    def fill(self):
        for key in self.keys:
            self.put(Entry(key))

    def fill_versions(self):
        """The version `null` ends up first, last or in the middle, and the next write replaces it."""
        self.fill()
        for status in "Enabled", "Suspended", "Enabled", "Suspended":
            self.case.s3.put_bucket_versioning(Bucket=self.name, VersioningConfiguration={"Status": status})
            for key in self.random.sample(self.keys, len(self.keys) // 2):
                (self.delete if status == "Enabled" and self.random.random() < 0.3 else self.put)(Entry(key))

    def siblings(self):
        names = [self.name + end for end in ("-a", "-a-b", "-a0", "-b", "-ba", "a")]
        for name in names:
            self.send("s3", "PUT", "/" + name)
        return {"names": names, "delete": lambda entry: self.send("s3", "DELETE", "/" + entry.name),
                "takes": "prefix", "is_sorted": True}

    def listing(self, page, takes, **changes):
        return Listing(self.keys, page, takes=takes, is_sorted=True,
                       **{"delete": self.delete, "overwrite": self.put, **changes})


def s3_pages(bucket, api, selector, size, start, markers, details=()):
    """markers: for each parameter that continues the listing, the element that gives it."""
    def page(query, token):
        asked = {size: query.size, "prefix": query.prefix, "delimiter": query.delimiter, start: query.start}
        root = bucket.xml(api, "/" + bucket.name, selector | given(asked | (token or {})))
        entries = [Entry(one.findtext("Key"), tuple(map(one.findtext, details))) for one in root.findall("*[Key]")]
        entries = by_name(entries + [Entry(one.text, PREFIX) for one in root.findall("CommonPrefixes/Prefix")])
        if root.findtext("IsTruncated") != "true":
            return entries, None
        token = given({name: root.findtext(element) for name, element in markers.items()})
        return entries, token or {start: entries[-1].name}
    return page


def objects_v1(bucket, api="s3"):
    bucket.fill()
    return bucket.listing(s3_pages(bucket, api, {}, "max-keys", "marker", {"marker": "NextMarker"}),
                          "prefix delimiter marker")


def objects_v2(bucket, api="s3"):
    bucket.fill()
    return bucket.listing(s3_pages(bucket, api, {"list-type": "2"}, "max-keys", "start-after",
                                   {"continuation-token": "NextContinuationToken"}),
                          "prefix delimiter " + ("after" if api == "s3" else "marker"))


def versions(bucket):
    bucket.fill_versions()
    page = s3_pages(bucket, "s3", {"versions": ""}, "max-keys", "key-marker",
                    {"key-marker": "NextKeyMarker", "version-id-marker": "NextVersionIdMarker"}, ("VersionId", "ETag"))
    return bucket.listing(page, "prefix delimiter marker",
                          delete=lambda entry: bucket.delete(entry, versionId=entry.detail[0]))


def start_upload(bucket, key):
    return bucket.xml("s3", bucket.path(key), {"uploads": ""}, "POST").findtext("UploadId")


def uploads(bucket, api="s3"):
    for key in bucket.keys + bucket.random.choices(bucket.keys, k=8):
        start_upload(bucket, key)
    page = s3_pages(bucket, api, {"uploads": ""}, "max-uploads", "key-marker",
                    {"key-marker": "NextKeyMarker", "upload-id-marker": "NextUploadIdMarker"}, ("UploadId",))
    return bucket.listing(page, "prefix delimiter marker",
                          delete=lambda entry: bucket.delete(entry, uploadId=entry.detail[0]))


def parts(bucket, api="s3"):
    upload = start_upload(bucket, "k")
    numbers = [f"{number:05}" for number in (1, 2, 9, 10, 255, 256, 10_000)]

    def put(entry):
        bucket.put(Entry("k"), uploadId=upload, partNumber=entry.name.lstrip("0"))

    def page(query, token):
        root = bucket.xml(api, bucket.path("k"), given({"uploadId": upload, "max-parts": query.size,
                                                        "part-number-marker": token}))
        return ([Entry(one.text.zfill(5)) for one in root.iter("PartNumber")],
                root.findtext("IsTruncated") == "true" and root.findtext("NextPartNumberMarker"))

    for number in numbers:
        put(Entry(number))
    return Listing(numbers, page, overwrite=put, is_sorted=True)


def object_parts(bucket):
    s3, named = bucket.case.s3, {"Bucket": bucket.name, "Key": "k"}
    upload = s3.create_multipart_upload(**named, ChecksumAlgorithm="CRC32")["UploadId"]
    made = [s3.upload_part(**named, UploadId=upload, PartNumber=number, Body=bytes(5 << 20)) | {"PartNumber": number}
            for number in (1, 2, 3)]
    s3.complete_multipart_upload(**named, UploadId=upload, MultipartUpload={
        "Parts": [{name: part[name] for name in ("PartNumber", "ETag", "ChecksumCRC32")} for part in made]})

    def page(query, token):
        found = s3.get_object_attributes(**named, ObjectAttributes=["ObjectParts"], MaxParts=query.size,
                                         PartNumberMarker=token or 0)["ObjectParts"]
        return ([Entry(str(part["PartNumber"])) for part in found["Parts"]],
                found["IsTruncated"] and found["NextPartNumberMarker"])

    return Listing(["1", "2", "3"], page, is_sorted=True)


def s3_buckets(bucket):
    def page(query, token):
        root = bucket.xml("s3", "/", given({"max-buckets": query.size, "prefix": query.prefix,
                                            "continuation-token": token}))
        return [Entry(one.text) for one in root.iter("Name")], root.findtext("ContinuationToken")
    return Listing(page=page, **bucket.siblings())


def gcs_pages(bucket, path, size="maxResults", name="name", detail=None, **selector):
    def page(query, token):
        found = bucket.json("GET", path, selector | given({
            size: query.size, "prefix": query.prefix, "delimiter": query.delimiter, "startOffset": query.start,
            "pageToken": token}))
        entries = [Entry(item[name], item.get(detail)) for item in found.get("items", [])]
        return by_name(entries + [Entry(one, PREFIX) for one in found.get("prefixes", [])]), found.get("nextPageToken")
    return page


def gcs_objects(bucket):
    bucket.fill()
    return bucket.listing(gcs_pages(bucket, f"/b/{bucket.name}/o"), "prefix delimiter from")


def gcs_versions(bucket):
    bucket.fill_versions()
    path = f"/b/{bucket.name}/o"
    return bucket.listing(
        gcs_pages(bucket, path, detail="generation", versions="true"), "prefix delimiter from",
        delete=lambda entry: bucket.json("DELETE", f"{path}/{quote(entry.name, '')}", {"generation": entry.detail}))


def gcs_soft_deleted(bucket):
    bucket.json("PATCH", f"/b/{bucket.name}", body={"softDeletePolicy": {"retentionDurationSeconds": "604800"}})
    for _ in range(3):
        bucket.fill()
    return bucket.listing(gcs_pages(bucket, f"/b/{bucket.name}/o", detail="generation", softDeleted="true"),
                          "prefix delimiter from")


def gcs_buckets(bucket):
    return Listing(page=gcs_pages(bucket, "/b", project="p"), **bucket.siblings())


def managed_folders(bucket):
    path = f"/b/{bucket.name}"
    bucket.json("PATCH", path, body={"iamConfiguration": {"uniformBucketLevelAccess": {"enabled": True}}})
    path += "/managedFolders"
    names = [bucket.json("POST", path, body={"name": key + "/"})["name"] for key in reversed(bucket.keys)]
    return Listing(names, gcs_pages(bucket, path, "pageSize"), takes="prefix", is_sorted=True,
                   delete=lambda entry: bucket.json("DELETE", f"{path}/{quote(entry.name, '')}",
                                                    {"allowNonEmpty": "true"}))


def hmac_keys(bucket):
    path = "/projects/p/hmacKeys"
    made = [bucket.json("POST", path, {"serviceAccountEmail": f"{bucket.name}-{i}@p.iam.gserviceaccount.com"})
            for i in range(5)]

    def deactivate(entry):
        bucket.json("PUT", f"{path}/{entry.name}", body={"state": "INACTIVE"})

    return Listing([one["metadata"]["accessId"] for one in made], gcs_pages(bucket, path, name="accessId"),
                   lambda entry: bucket.json("DELETE", f"{path}/{entry.name}"), deactivate)


def azure_pages(bucket, path, details=(), **selector):
    def page(query, token):
        root = bucket.xml("azure", ACCOUNT + path, selector | given({
            "maxresults": query.size, "prefix": query.prefix, "delimiter": query.delimiter, "startFrom": query.start,
            "marker": token}))
        return by_name([Entry(one.findtext("Name"), PREFIX if one.tag == "BlobPrefix" else
                              tuple(map(one.findtext, details))) for one in root.findall("*/*[Name]")]), \
            root.findtext("NextMarker")
    return page


def blob_listing(bucket, details=(), include="metadata", **changes):
    page = azure_pages(bucket, "/" + bucket.name, details, restype="container", comp="list", include=include)
    return bucket.listing(page, "prefix delimiter from", **changes)


def blobs(bucket):
    bucket.fill()
    return blob_listing(bucket)


def blob_versions(bucket):
    bucket.fill_versions()
    return blob_listing(bucket, ("VersionId", "Properties/Etag"), "versions",
                        delete=lambda entry: bucket.delete(entry, versionId=entry.detail[0] or "null"))


def blob_snapshots(bucket):
    bucket.fill()
    for key in bucket.random.choices(bucket.keys, k=12):
        bucket.send("azure", "PUT", ACCOUNT + bucket.path(key), {"comp": "snapshot"})

    def delete(entry):
        if entry.detail[0]:
            bucket.send("azure", "DELETE", ACCOUNT + bucket.path(entry.name), {"snapshot": entry.detail[0]})

    return blob_listing(bucket, ("Snapshot",), "snapshots", delete=delete)


def uncommitted_blobs(bucket):
    for key in bucket.keys[::2]:
        bucket.put(Entry(key))
    for key in bucket.keys[1:]:
        bucket.send("azure", "PUT", ACCOUNT + bucket.path(key), {"comp": "block", "blockid": "AAAA"}, b"x")
    return blob_listing(bucket, include="uncommittedblobs")


def tagged_blobs(bucket):
    bucket.fill()
    return bucket.listing(azure_pages(bucket, "/", comp="blobs", where=f"\"of\" = '{bucket.name}'"), "")


def containers(bucket):
    return Listing(page=azure_pages(bucket, "/", comp="list"), **bucket.siblings())


def page_ranges(bucket):
    path = ACCOUNT + bucket.path("disk")
    bucket.send("azure", "PUT", path, headers={"x-ms-blob-type": "PageBlob", "x-ms-blob-content-length": "65536"})
    starts = [f"{page * 1024:05}" for page in bucket.random.sample(range(64), 8)]

    def write(entry, how="update"):
        bucket.send("azure", "PUT", path, {"comp": "page"}, b"x" * 512 * (how == "update"),
                    {"x-ms-page-write": how, "x-ms-range": f"bytes={int(entry.name)}-{int(entry.name) + 511}"})

    def page(query, token):
        root = bucket.xml("azure", path, given({"comp": "pagelist", "maxresults": query.size, "marker": token}))
        return [Entry(one.text.zfill(5)) for one in root.iter("Start")], root.findtext("NextMarker")

    for start in starts:
        write(Entry(start))
    return Listing(starts, page, lambda entry: write(entry, "clear"), write, is_sorted=True)


def lake_pages(bucket, path, member, **selector):
    def page(query, token):
        answer = bucket.send("azure", "GET", ACCOUNT + path, selector | given({
            "maxresults": query.size, "prefix": query.prefix, "continuation": token}))
        return [Entry(one["name"]) for one in json.loads(answer.body)[member]], answer.headers["x-ms-continuation"]
    return page


def paths(bucket, recursive="true"):
    bucket.keys = [key + ".f" for key in {*bucket.keys, "a", "b"}]
    bucket.fill()
    names = [key for key in bucket.keys if recursive == "true" or "/" not in key]
    return Listing(names, lake_pages(bucket, "/" + bucket.name, "paths", resource="filesystem", recursive=recursive),
                   bucket.delete, bucket.put)


def filesystems(bucket):
    return Listing(page=lake_pages(bucket, "/", "filesystems", resource="account"), **bucket.siblings())


def on_a_bucket(make, *arguments):
    return lambda case, random: make(Bucket(case, random), *arguments)


LISTINGS = [(api, operation, on_a_bucket(*how)) for api, operation, *how in [
    ("s3", "ListObjects", objects_v1),
    ("s3", "ListObjectsV2", objects_v2),
    ("s3", "ListObjectVersions", versions),
    ("s3", "ListMultipartUploads", uploads),
    ("s3", "ListParts", parts),
    ("s3", "GetObjectAttributes", object_parts),
    ("s3", "ListBuckets", s3_buckets),
    ("gcs", "GET Bucket (List Objects)", objects_v1, "gcs"),
    ("gcs", "GET Bucket (List Objects)", objects_v2, "gcs"),
    ("gcs", "List multipart uploads", uploads, "gcs"),
    ("gcs", "List parts", parts, "gcs"),
    ("gcs", "storage.objects.list", gcs_objects),
    ("gcs", "storage.objects.list", gcs_versions),
    ("gcs", "storage.objects.list", gcs_soft_deleted),
    ("gcs", "storage.buckets.list", gcs_buckets),
    ("gcs", "storage.managedFolders.list", managed_folders),
    ("gcs", "storage.projects.hmacKeys.list", hmac_keys),
    ("azure", "List Blobs", blobs),
    ("azure", "List Blobs", blob_versions),
    ("azure", "List Blobs", blob_snapshots),
    ("azure", "List Blobs", uncommitted_blobs),
    ("azure", "Find Blobs by Tags", tagged_blobs),
    ("azure", "List Containers", containers),
    ("azure", "Get Page Ranges", page_ranges),
    ("azure", "Path List", paths),
    ("azure", "Path List", paths, "false"),
    ("azure", "Filesystem List", filesystems),
]]
