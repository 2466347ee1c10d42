"""S3's ways stay on S3: `100 Continue`, metadata, names of containers, and what a delete leaves."""

import base64
import email.header
import json
import socket
import unittest
import uuid
from typing import Any
from xml.etree import ElementTree

import requests
from azure.storage.blob import generate_account_sas

from plain_http import DEVELOPMENT
from strata_server import StrataServer
from webhook_receiver import Receiver

GRANT = generate_account_sas(DEVELOPMENT.name, DEVELOPMENT.for_azure(), resource_types="sco", permission="rwdlac",
                             expiry="2100-01-01")
HEADER_NAMES = {"Case": "upper", "case": "lower", "city": "Köln", "lines": "a\r\nx-injected: 1"}
OTHER_NAMES = dict.fromkeys(("arrow/gcsfs", "größe", "a: b\r\nx-injected", "a=Yg==,forged", " city", "<\0\uffff>"), "v")
METADATA = HEADER_NAMES | OTHER_NAMES


def metadata_headers(response: requests.Response, prefix: str) -> dict[str, str]:
    """Names are in lower case, so those that differ only by case share an entry."""
    return {name.removeprefix(prefix): value.encode("latin-1").decode()
            for name, value in response.headers.lower_items() if name.startswith((prefix, "x-injected"))}


class Clouds(unittest.TestCase):
    server: StrataServer
    listeners: dict[str, str]
    s3: Any
    hook: Receiver

    @classmethod
    def setUpClass(cls) -> None:
        cls.hook = cls.enterClassContext(Receiver())
        cls.server = cls.enterClassContext(StrataServer(arguments=[
            "--webhook", f"pushed={cls.hook.url}",
            "--gcs", "127.0.0.1:0", "--gcs-clients", "local", "--azure", "127.0.0.1:0", "--azure-clients", "local"]))
        cls.listeners = cls.server.status()["listeners"]
        cls.s3 = cls.server.boto3()

    def setUp(self) -> None:
        self.name = "b" + uuid.uuid4().hex
        self.s3.create_bucket(Bucket=self.name)

    def google(self, method: str, path: str, **options: Any) -> requests.Response:
        return requests.request(method, f"http://{self.listeners['gcs']}{path}", timeout=60, **options)

    def json_api(self, method: str, path: str, document: Any = None, **options: Any) -> requests.Response:
        return self.google(method, f"/storage/v1/b/{self.name}{path}", json=document, **options)

    def azure(self, method: str, path: str, **options: Any) -> requests.Response:
        return requests.request(method, f"http://{self.listeners['azure']}/{DEVELOPMENT.name}/{path}", params=GRANT,
                                timeout=60, **options)

    def first_status(self, listener: str, call: str, *headers: str, length: int = 0) -> int:
        """Sends only a head."""
        host, port = self.listeners[listener].split(":")
        head = [f"{call} HTTP/1.1", f"Host: {host}:{port}", f"Content-Length: {length}", *headers, "", ""]
        with socket.create_connection((host, int(port)), timeout=60) as line, line.makefile("rb") as response:
            line.sendall("\r\n".join(head).encode())
            return int(response.readline().split()[1])


class Continue(Clouds):
    EXPECT = "Expect: 100-continue"

    def test_only_aws_tells_an_empty_body_to_continue(self) -> None:
        container = f"PUT /{DEVELOPMENT.name}/{self.name}"
        for expected, listener, call, *headers in (
                (409, "azure", f"{container}?restype=container&{GRANT}"),
                (201, "azure", f"{container}/k?{GRANT}", "x-ms-blob-type: BlockBlob"),
                (400, "s3", f"{container}?restype=container", "x-ms-version: 2025-07-05"),
                (200, "gcs", f"POST /upload/storage/v1/b/{self.name}/o?uploadType=media&name=k"),
                (200, "gcs", f"PUT /{self.name}/k"),
                (100, "gcs", f"PUT /{self.name}/k", "amz-sdk-request: attempt=1"),
                (100, "s3", "PUT /missing/k")):
            self.assertEqual(self.first_status(listener, call, self.EXPECT, *headers), expected, (listener, call))

    def test_a_body_is_asked_for_unless_the_request_is_refused(self) -> None:
        for bucket, expected in ((self.name, 100), ("missing", 404)):
            self.assertEqual(self.first_status("gcs", f"PUT /{bucket}/k", self.EXPECT, length=1), expected)
            self.assertEqual(self.first_status("azure", f"PUT /{DEVELOPMENT.name}/{bucket}/k?{GRANT}", self.EXPECT,
                                               "x-ms-blob-type: BlockBlob", length=1), expected)


class Metadata(Clouds):
    def setUp(self) -> None:
        super().setUp()
        begun = self.google("POST", f"/upload/storage/v1/b/{self.name}/o?uploadType=resumable",
                            json={"name": "k", "metadata": METADATA})
        begun.raise_for_status()
        requests.put(begun.headers["location"], b"text", timeout=60).raise_for_status()

    def test_the_json_api_keeps_any_text(self) -> None:
        self.assertEqual(self.json_api("GET", "/o").json()["items"][0]["metadata"], METADATA)
        patched = self.json_api("PATCH", "/o/k", {"metadata": dict.fromkeys(OTHER_NAMES)})
        self.assertEqual(patched.json()["metadata"], HEADER_NAMES)
        for name in ("", "/" * 8192):
            self.assertEqual(self.json_api("PATCH", "/o/k", {"metadata": {name: "v"}}).status_code, 400)

    def test_azure_sends_values_unencoded(self) -> None:
        response = self.azure("GET", f"{self.name}/k")
        self.assertEqual(metadata_headers(response, "x-ms-meta-"),
                         {"case": "upper, lower", "city": "Köln", "lines": "a  x-injected: 1"})
        self.assertEqual(response.content, b"text")

    def test_googles_headers_are_ascii_as_object_store_needs(self) -> None:
        shown = metadata_headers(self.google("GET", f"/{self.name}/k"), "x-goog-meta-")
        self.assertEqual(set(shown), {"case", "city", "lines"})
        for name in ("city", "lines"):
            self.assertEqual(email.header.decode_header(shown[name]), [(METADATA[name].encode(), "utf-8")])

    def test_s3_encodes_values_and_counts_the_names_that_it_omits(self) -> None:
        head = self.s3.head_object(Bucket=self.name, Key="k")
        self.assertEqual(head["MissingMeta"], len(OTHER_NAMES))
        for name in ("city", "lines"):
            self.assertEqual(email.header.decode_header(head["Metadata"][name]), [(METADATA[name].encode(), "utf-8")])

    def test_no_name_forges_a_property_or_breaks_a_listing(self) -> None:
        properties = self.azure("HEAD", f"{self.name}/k?action=getStatus").headers["x-ms-properties"]
        self.assertEqual({item.split("=")[0] for item in properties.encode("latin-1").decode().split(",")},
                         {*HEADER_NAMES, "arrow/gcsfs", "größe"})
        listing = self.azure("GET", f"{self.name}?restype=container&comp=list&include=metadata").content
        self.assertEqual(len(ElementTree.fromstring(listing).findall(".//x-ms-invalid-name")), len(OTHER_NAMES))

    def test_copies_by_every_api_keep_all_of_it(self) -> None:
        self.s3.copy_object(Bucket=self.name, Key="s3", CopySource=f"{self.name}/k")
        self.json_api("POST", f"/o/k/rewriteTo/b/{self.name}/o/json")
        self.google("PUT", f"/{self.name}/xml", headers={"x-goog-copy-source": f"{self.name}/k"})
        self.azure("PUT", f"{self.name}/blob", headers={"x-ms-copy-source": self.azure("HEAD", f"{self.name}/k").url})
        self.azure("PUT", f"{self.name}/lake", headers={"x-ms-rename-source": f"/{self.name}/k"})
        self.assertEqual({item["name"]: item["metadata"] for item in self.json_api("GET", "/o").json()["items"]},
                         dict.fromkeys(("s3", "json", "xml", "blob", "lake"), METADATA))

    def test_a_notification_has_all_of_it(self) -> None:
        self.json_api("POST", "/notificationConfigs",
                      {"topic": "projects/p/topics/pushed", "payload_format": "JSON_API_V1"}).raise_for_status()
        self.json_api("DELETE", "/o/k")
        self.assertEqual(json.loads(base64.b64decode(self.hook.next().json()["message"]["data"]))["metadata"], METADATA)

    def test_a_repeated_header_loses_no_value(self) -> None:
        self.assertEqual(self.first_status("gcs", f"PUT /{self.name}/k", "x-goog-meta-a: 2", "X-Goog-Meta-A: 1"), 200)
        self.assertEqual(self.json_api("GET", "/o/k").json()["metadata"], {"a": "2,1"})


class Names(Clouds):
    def test_an_invalid_container_name_is_refused_unless_a_bucket_has_it(self) -> None:
        for name, code in (("under_score", "InvalidResourceName"), ("with.dot", "InvalidResourceName"),
                           ("two--hyphens", "InvalidResourceName"), ("a" * 63 + ".b", "OutOfRangeInput")):
            paths = (f"{name}?restype=container", f"{name}/k", f"{name}?resource=filesystem&recursive=true")
            for path in paths:
                refused = self.azure("GET", path)
                self.assertEqual((refused.status_code, refused.headers["x-ms-error-code"]), (400, code), path)
            self.google("POST", "/storage/v1/b?project=p", json={"name": name})
            self.azure("PUT", f"{name}/k", headers={"x-ms-blob-type": "BlockBlob"})
            self.assertEqual([self.azure("GET", path).status_code for path in paths], [200] * 3)
        for name in ("missing", "$web"):
            self.assertEqual(self.azure("GET", f"{name}?restype=container").status_code, 404)

    def test_googles_cpp_library_finds_no_object_without_a_name(self) -> None:
        cpp = {"x-goog-api-client": "gl-cpp/GNU-14.2.1-ex-2020 gccl/v2.22.0"}
        self.assertEqual(self.json_api("GET", "/o/", headers=cpp).status_code, 404)
        self.assertEqual(self.json_api("GET", "/o", headers=cpp).json()["kind"], "storage#objects")
        self.assertEqual(self.json_api("GET", "/o/").json()["kind"], "storage#objects")

    def test_the_xml_api_has_googles_namespace_and_codes(self) -> None:
        for path in ("/", f"/{self.name}", f"/{self.name}?list-type=2"):
            self.assertIn('xmlns="http://doc.s3.amazonaws.com/2006-03-01"', self.google("GET", path).text)
        upload = ElementTree.fromstring(self.google("POST", f"/{self.name}/k?uploads").content).findtext("{*}UploadId")
        part = "<Part><PartNumber>1</PartNumber><ETag>none</ETag></Part>"
        refused = self.google("POST", f"/{self.name}/k?uploadId={upload}",
                              data=f"<CompleteMultipartUpload>{part}</CompleteMultipartUpload>")
        self.assertIn("<Code>InvalidPart</Code>", refused.text)


class Generations(Clouds):
    def setUp(self) -> None:
        super().setUp()
        self.old = self.write("k", b"old")
        self.json_api("PATCH", "", {"versioning": {"enabled": True}}).raise_for_status()
        self.live = self.write("k", b"live")

    def write(self, key: str, body: bytes) -> str:
        """Returns the path of the new generation."""
        written = self.google("PUT", f"/{self.name}/{key}", data=body)
        return f"/o/{key}?generation={written.headers['x-goog-generation']}"

    def generations(self) -> Any:
        return self.json_api("GET", "/o?versions=true&fields=items(generation,timeDeleted)").json()["items"]

    def test_deleting_the_live_generation_revives_no_older_one(self) -> None:
        before = self.generations()
        self.assertEqual(self.json_api("DELETE", self.live).status_code, 204)
        self.server.kill()
        self.server.start()
        type(self).listeners, type(self).s3 = self.server.status()["listeners"], self.server.boto3()
        self.assertEqual([self.json_api("GET", path).status_code for path in ("/o/k", self.live)], [404, 404])
        self.assertEqual(self.json_api("DELETE", self.live).status_code, 404)
        self.assertEqual(self.generations(), before[1:])
        self.assertEqual(self.json_api("GET", self.old + "&alt=media").content, b"old")
        for path in (self.write("k", b"again"), self.old):
            self.assertEqual(self.json_api("DELETE", path).status_code, 204)
        self.assertEqual(self.json_api("DELETE", "").status_code, 204)

    def test_s3_sees_a_marker_only_where_one_is_needed(self) -> None:
        self.json_api("DELETE", self.live)
        for key in ("k", "only"):
            self.json_api("DELETE", self.write(key, b""))
        (marker,) = self.s3.list_object_versions(Bucket=self.name)["DeleteMarkers"]
        self.s3.delete_object(Bucket=self.name, Key="k", VersionId=marker["VersionId"])
        self.assertEqual(self.google("GET", f"/{self.name}/k").content, b"old")

    def test_soft_delete_restores_the_live_generation(self) -> None:
        self.json_api("PATCH", "", {"softDeletePolicy": {"retentionDurationSeconds": "604800"}})
        self.json_api("DELETE", self.live)
        self.json_api("POST", self.live.replace("?", "/restore?ifGenerationMatch=0&")).raise_for_status()
        self.assertEqual(self.google("GET", f"/{self.name}/k").content, b"live")
        self.assertEqual(len(self.generations()), 2)


if __name__ == "__main__":
    unittest.main()
