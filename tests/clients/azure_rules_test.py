"""Azure's own rules for names, conditions, leases, access lists and CORS, where they differ from S3's."""

import base64
import unittest
import uuid
from typing import Any

from azure.core.exceptions import HttpResponseError
from azure.storage import blob as library
from azure.storage.filedatalake import DataLakeServiceClient

from plain_http import DEVELOPMENT, Line, Request
from strata_server import StrataServer

PAST, FUTURE = "Sat, 01 Jan 2000 00:00:00 GMT", "Fri, 01 Jan 2100 00:00:00 GMT"
KEY = {"account_name": DEVELOPMENT.name, "account_key": DEVELOPMENT.for_azure()}
GRANT = library.generate_account_sas(**KEY, resource_types="sco", permission="rwdxlacupt", expiry="2100-01-01")


class AzureRules(unittest.TestCase):
    server: StrataServer
    address: str

    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(
            StrataServer(arguments=["--azure", "127.0.0.1:0", "--azure-clients", "local"]))
        cls.address = cls.server.status()["listeners"]["azure"]

    def setUp(self) -> None:
        self.name = "c" + uuid.uuid4().hex
        account = f"http://{self.address}/{DEVELOPMENT.name}"
        self.client = library.BlobServiceClient(account, KEY, retry_total=0)
        self.container = self.client.create_container(self.name)
        self.lake = DataLakeServiceClient(account, KEY, retry_total=0).get_file_system_client(self.name)

    def send(self, method: str, target: str, headers: dict[str, str] | None = None, grant: str = GRANT) -> Any:
        url = f"/{DEVELOPMENT.name}/{self.name}{target}{'&' if '?' in target else '?'}{grant}"
        with Line(self.address) as line:
            return line.send(Request.to(method, url, headers=headers or {}))

    def names(self) -> list[str]:
        return list(self.container.list_blob_names())

    def test_containers_may_have_names_that_s3_reserves(self) -> None:
        for name in ("sthree-logs", "amzn-s3-demo-logs", "logs-s3alias"):
            self.client.create_container(name).upload_blob("k", b"x")
            self.client.delete_container(name)

    def test_a_bucket_that_azure_could_not_name_exists_already(self) -> None:
        with self.assertRaisesRegex(HttpResponseError, "InvalidResourceName"):
            self.client.create_container("with.dot")
        self.server.boto3().create_bucket(Bucket="with.dot")
        with self.assertRaisesRegex(HttpResponseError, "ContainerAlreadyExists"):
            self.client.create_container("with.dot")

    def test_a_backslash_is_a_slash(self) -> None:
        source = self.container.upload_blob("a\\b", b"x")
        self.container.get_blob_client("c\\d").start_copy_from_url(source.url)
        self.assertEqual(self.send("PUT", "/e%5Cf%5Cg", {"x-ms-rename-source": f"/{self.name}/c%5Cd"}).status, 201)
        self.assertEqual(self.names(), ["a/b", "e/f/g"])
        self.assertEqual([path.name for path in self.lake.get_paths("e\\f")], ["e/f/g"])
        self.assertEqual(list(self.container.list_blob_names(name_starts_with="a\\")), [])

    def test_a_key_that_is_stored_with_a_backslash_stays_reachable(self) -> None:
        s3 = self.server.boto3()
        s3.put_bucket_versioning(Bucket=self.name, VersioningConfiguration={"Status": "Enabled"})
        version = s3.put_object(Bucket=self.name, Key="a\\b", Body=b"old")["VersionId"]
        s3.put_object(Bucket=self.name, Key="c\\d/e", Body=b"")
        self.container.upload_blob("a/b", b"other")
        self.container.upload_blob("a\\b", b"new", overwrite=True)
        self.assertEqual(self.send("GET", "/a%5Cb").body, b"new")
        grant = library.generate_blob_sas(DEVELOPMENT.name, self.name, "a/b", account_key=KEY["account_key"],
                                          permission="r", expiry="2100-01-01")
        self.assertEqual(self.send("GET", "/a%5Cb", grant=grant).body, b"other")
        self.container.delete_blobs("a\\b")
        self.lake.delete_directory("c\\d")
        self.assertEqual(self.send("GET", f"/a%5Cb?versionid={version}").body, b"old")
        self.container.delete_blob("a\\b", version_id=version)
        self.assertEqual(self.names(), ["a/b"])

    def test_a_repeated_removal_spares_the_name_with_slashes(self) -> None:
        s3 = self.server.boto3()
        for key in ("a\\b", "a/b", "c\\d/x", "c/d/y", "e\\f", "e/f", "g\\h"):
            s3.put_object(Bucket=self.name, Key=key, Body=b"x")
        for method, target, headers, status in (
                ("DELETE", "/a%5Cb", {}, 202), ("DELETE", "/c%5Cd?recursive=true", {}, 200),
                ("PUT", "/moved", {"x-ms-rename-source": f"/{self.name}/e%5Cf"}, 201), ("DELETE", "/g%5Ch", {}, 202)):
            self.assertEqual([self.send(method, target, headers).status for _ in range(2)], [status, 404], target)
        self.container.upload_blob("g\\h", b"x")
        self.assertEqual(self.names(), ["a/b", "c/d/y", "e/f", "g/h", "moved"])

    def test_conditions(self) -> None:
        self.container.upload_blob("k", b"x")
        etag = self.send("HEAD", "/k").headers["etag"]
        for method, target, headers, status in (
                ("GET", "/k", {"If-None-Match": "*"}, 400),
                ("HEAD", "/absent", {"If-None-Match": "*"}, 400),
                ("GET", "/k", {"If-None-Match": etag, "If-Modified-Since": PAST}, 200),
                ("GET", "/k", {"If-None-Match": "0x1", "If-Modified-Since": FUTURE}, 200),
                ("GET", "/k", {"If-None-Match": etag, "If-Modified-Since": FUTURE}, 304),
                ("GET", "/k", {"If-Match": etag, "If-Unmodified-Since": PAST}, 412),
                ("GET", "/k?comp=tags", {"x-ms-blob-if-match": etag}, 200),
                ("GET", "/k?comp=tags", {"x-ms-blob-if-match": "0x1"}, 412),
                ("GET", "?restype=container&comp=list", {"If-Match": "*"}, 200),
                ("PUT", "/k?comp=metadata", {"If-None-Match": etag, "If-Modified-Since": PAST}, 412),
                ("PUT", "/k?comp=metadata", {"If-Match": etag, "If-Unmodified-Since": PAST}, 200),
                ("PUT", "/k?comp=metadata", {"If-None-Match": etag, "If-Modified-Since": FUTURE}, 200),
                ("PUT", "/k?comp=metadata", {"If-None-Match": "*"}, 412),
                ("PUT", "/k", {"If-None-Match": "*", "x-ms-blob-type": "BlockBlob"}, 409),
                ("PUT", "/k?comp=properties", {"If-None-Match": "*"}, 200),
                ("DELETE", "/k", {"x-ms-access-tier-if-unmodified-since": PAST}, 412),
                ("DELETE", "/k", {"If-None-Match": "*", "x-ms-access-tier-if-modified-since": PAST}, 202)):
            self.assertEqual(self.send(method, target, headers).status, status, (method, target, headers))

    def test_what_a_lease_does_not_hold_back(self) -> None:
        blob = self.container.upload_blob("k", b"x")
        blob.acquire_lease()
        blob.create_snapshot()
        self.container.acquire_lease()
        self.container.set_container_metadata({"a": "b"})
        self.container.set_container_access_policy({"é" * 64: library.AccessPolicy("r")})
        self.assertEqual(self.send("DELETE", "?restype=container").status, 412)
        self.assertEqual(blob.get_blob_properties().lease.state, "leased")

    def test_leases_that_come_with_a_create_append_or_flush(self) -> None:
        lease = str(uuid.uuid4())
        file = self.lake.create_file("f", lease_id=lease, lease_duration=60)
        self.assertEqual(self.send("DELETE", "/f").status, 412)
        file.append_data(b"a", 0, lease_action="auto-renew", lease=lease)
        file.flush_data(1, lease_action="release", lease=lease)
        file.append_data(b"b", 1)
        file.flush_data(2, lease_action="acquire-release", lease=lease)
        self.assertEqual(self.send("HEAD", "/f").headers["x-ms-lease-state"], "available")
        file.append_data(b"c", 2, lease_action="acquire", lease=lease)
        self.assertEqual((self.send("DELETE", "/f").status, self.send("GET", "/f").body), (412, b"ab"))

    def test_a_failed_flush_neither_takes_nor_gives_up_a_lease(self) -> None:
        lease = str(uuid.uuid4())
        self.lake.create_file("available")
        self.lake.create_file("leased", lease_id=lease, lease_duration=-1)
        for state in ("available", "leased"):
            for action in ("acquire", "acquire-release"):
                headers = {"x-ms-lease-action": action, "x-ms-proposed-lease-id": lease}
                self.assertEqual(self.send("PATCH", f"/{state}?action=flush&position=9", headers).status, 400)
                self.assertEqual(self.send("HEAD", f"/{state}").headers["x-ms-lease-state"], state)

    def test_a_path_keeps_its_owner_and_access_list(self) -> None:
        named = "".join(f",{scope}user:{uuid.uuid4()}:r--" for scope in ("", "default:") for _ in range(28))
        for acl, mode in (("user::rwx,group::r--,other::--x", "rwxr----x"),
                          ("user::rw-,mask::r-x,group::r--,other::---" + named, "rw-r-x---+")):
            got = self.lake.create_directory("d", owner="ann", group="staff", acl=acl).get_access_control()
            self.assertEqual([got[one] for one in ("owner", "group", "acl", "permissions")],
                             ["ann", "staff", acl, mode])
        self.assertEqual([path.owner for path in self.lake.get_paths()], ["ann"])

    def test_refusals_are_permanent(self) -> None:
        self.container.get_blob_client("page").create_page_blob(512)
        large = "a=" + base64.b64encode(b"x" * 8192).decode()
        for method, target, headers, code in (
                ("POST", "/page?comp=query", {}, "FeatureNotSupported"),
                ("PATCH", "/page?action=setAccessControl", {}, "MissingRequiredHeader"),
                ("PUT", "/page?comp=properties", {"x-ms-blob-content-length": "513"}, "InvalidHeaderValue"),
                ("PUT", "/f?resource=file", {"x-ms-acl": "world::rwx"}, "InvalidHeaderValue"),
                ("PUT", "/f?resource=file", {"x-ms-properties": large}, "MetadataTooLarge")):
            answer = self.send(method, target, headers)
            self.assertEqual((answer.status, answer.headers["x-ms-error-code"]), (400, code), target)

    def test_sessions_and_layouts_are_refused_by_name(self) -> None:
        self.container.upload_blob("blob", b"x")
        for method, target, name in (("POST", "?restype=container&comp=session", "Create Session"),
                                     ("GET", "/blob?comp=layout", "Get Blob Layout")):
            answer = self.send(method, target)
            self.assertEqual((answer.status, answer.headers["x-ms-error-code"]), (400, "FeatureNotSupported"))
            self.assertIn(f"{name} is not supported", answer.body.decode())

    def test_a_client_that_asks_for_arrow_reads_the_listing_in_xml(self) -> None:
        for name in ("a", "b/1", "c"):
            self.container.upload_blob(name, b"x")
        options: dict[str, Any] = {"response_format": "arrow", "results_per_page": 1, "end_before": "c"}
        self.assertEqual([blob.name for blob in self.container.list_blobs(**options)], ["a", "b/1"])
        self.assertEqual(list(self.container.list_blob_names(**options)), ["a", "b/1"])
        self.assertEqual([blob.name for blob in self.container.walk_blobs(**options)], ["a", "b/"])

    def test_sizes_that_older_releases_accepted(self) -> None:
        self.container.get_blob_client("page").create_page_blob(512)
        self.container.get_blob_client("page").resize_blob(9 << 40)
        large = "a=" + base64.b64encode(b"x" * 8192).decode()
        self.assertEqual(self.send("PATCH", "?resource=filesystem", {"x-ms-properties": large}).status, 200)

    def test_odd_properties_break_no_response(self) -> None:
        self.send("PUT", "/f?resource=file", {"x-ms-properties": "a=eAF5, b <c=/w=="})
        got = self.send("HEAD", "/f?action=getStatus").headers
        self.assertEqual((got["x-ms-properties"], got["x-ms-meta-a"]), ("a=eAF5,b <c=/w==", "x y"))
        self.assertEqual([blob.name for blob in self.container.list_blobs(include=["metadata"])], ["f"])

    def test_cors(self) -> None:
        self.container.upload_blob("k", b"x", metadata={"a": "1"})
        page, other = {"Origin": "http://page.test"}, {"Origin": "http://other.test"}
        self.assertNotIn("vary", self.send("GET", "/k", page).headers)
        self.client.set_service_properties(cors=[
            library.CorsRule([page["Origin"]], ["GET"], exposed_headers=["ETag", "x-ms-meta-*", "x-ms-request-i*"]),
            library.CorsRule(["*"], ["GET"])])
        got = self.send("GET", "/k", page).headers
        self.assertEqual((got["vary"], got["access-control-expose-headers"]),
                         ("Origin", "ETag,x-ms-meta-a,x-ms-request-id"))
        got = self.send("GET", "/k", other).headers
        self.assertEqual((got.get("vary"), got["access-control-allow-origin"]), (None, "*"))
        got = self.send("OPTIONS", "/k", {**other, "Access-Control-Request-Method": "GET"}).headers
        self.assertEqual(got["access-control-allow-origin"], other["Origin"])


if __name__ == "__main__":
    unittest.main()
