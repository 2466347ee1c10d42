"""How clients find out the kind of namespace, and how reads and listings show directories in each."""

import base64
import datetime
import itertools
import json
import random
import unittest
import urllib.parse

import pyarrow.fs
from azure.storage.blob import generate_container_sas
from azure.storage.filedatalake import FileSystemClient

from azure_namespace import BLOCK_BLOB, MARK, SEGMENTS, Namespace, Sizes, outcome, parents
from emulated import call
from plain_http import AMAZON, DEVELOPMENT, OWNER, Line, Request, shared_key
from seeds import seed_from

CPP_SDK = {"User-Agent": "azsdk-cpp-storage-files-datalake/12.14.0 (Linux)"}
HADOOP = {"Accept": "application/json, application/octet-stream"}
OPENDAL = {"Accept": "*/*", "x-ms-version": "2022-11-02"}


class Both(Namespace):
    """What holds in both kinds of namespace."""

    def store(self, keys: dict[str, bytes]) -> None:
        """Through S3, which makes no parents."""
        with Line(self.server.endpoint.removeprefix("http://")) as line:
            for key, body in keys.items():
                request = Request("PUT", urllib.parse.quote(f"/{self.box}/{key}"), body=body)
                self.assertEqual(line.send(AMAZON.in_header(request, line.host, OWNER)).status, 200)

    def make_directories(self, *paths: str) -> None:
        for path in paths:
            self.expect("201", "PUT", f"{self.box}/{path}", resource="directory")

    def lake(self) -> FileSystemClient:
        key = {"account_name": DEVELOPMENT.name, "account_key": DEVELOPMENT.for_azure()}
        return FileSystemClient(f"http://{self.address}/{DEVELOPMENT.name}", self.box, key, retry_total=0)

    def arrow(self) -> pyarrow.fs.FileSystem:
        return pyarrow.fs.SubTreeFileSystem(self.box, pyarrow.fs.AzureFileSystem(
            DEVELOPMENT.name, account_key=DEVELOPMENT.for_azure(), blob_storage_authority=self.address,
            dfs_storage_authority=self.address, blob_storage_scheme="http", dfs_storage_scheme="http"))

    def test_every_probe_tells_the_same(self) -> None:
        hierarchical = "--azure-hns" in self.arguments
        told = [self.send(method, path, restype="account", comp="properties").headers["x-ms-is-hns-enabled"]
                for method in ("GET", "HEAD") for path in ("", self.box, f"{self.box}/blob")]
        told.append(self.send("HEAD", self.box, resource="filesystem").headers["x-ms-namespace-enabled"])
        self.assertEqual(set(told), {str(hierarchical).lower()})
        for root in "", "/", "//":
            self.expect("200" if hierarchical else "400 HierarchicalNamespaceNotEnabled", "HEAD", self.box + root,
                        action="getAccessControl")
            self.expect("200", "HEAD", self.box + root, action="getStatus")
        self.expect("404 FilesystemNotFound", "HEAD", "missing/", action="getAccessControl")
        for root in "/", "//":  # Trino's
            self.assertEqual(self.send("HEAD", self.box + root).status, 200 if hierarchical else 404)
        self.store({"f": b"x"})
        self.assertEqual(self.blobs(self.box)[0].findtext("*/ResourceType"), "file" if hierarchical else None)

    def test_a_directory_keeps_its_mark(self) -> None:
        self.make_directories("made")
        self.expect("201", "PUT", f"{self.box}/marked", BLOCK_BLOB | {"x-ms-meta-Hdi_isfolder": "true"})
        self.expect("201", "PUT", f"{self.box}/with-data", BLOCK_BLOB | MARK, b"x")
        self.expect("202", "PUT", f"{self.box}/copy",
                    {"x-ms-copy-source": f"http://{self.address}/{DEVELOPMENT.name}/{self.box}/made"})
        for name, metadata in itertools.product(("copy", "made", "marked"), ({}, {"x-ms-meta-hdi_isfolder": "no"})):
            path = f"{self.box}/{name}"
            self.expect("200", "PUT", path, metadata | ({} if self.arguments else CPP_SDK), comp="metadata")
            for answer in self.send("GET", path), self.send("HEAD", path), self.send("GET", path, comp="metadata"):
                self.assertEqual(answer.headers.get_all("x-ms-meta-hdi_isfolder"), ["true"])
        self.assertEqual([blob.findtext("*/hdi_isfolder") for blob in self.blobs(self.box, include="metadata")],
                         ["true"] * 4)
        self.assertEqual([path.is_directory for path in self.lake().get_paths()], [True, True, True, False])

    def test_a_flush_gives_a_directory_no_data(self) -> None:
        self.make_directories("d")
        self.expect("201", "PUT", f"{self.box}/d", {}, b"x", comp="block", blockid="AAAAAAAAAAA=")
        self.expect("409 InvalidBlobType", "PATCH", f"{self.box}/d", action="flush", position="1")

    def test_a_snapshot_keeps_its_directory_from_deletion(self) -> None:
        self.make_directories("d")
        self.expect("201", "PUT", f"{self.box}/d", comp="snapshot")
        self.expect("409 SnapshotsPresent", "DELETE", f"{self.box}/d")
        self.expect("202", "DELETE", f"{self.box}/d", {"x-ms-delete-snapshots": "include"})

    def test_listed_paths_have_the_times_and_tags_of_their_properties(self) -> None:
        self.store({"folder/": b"", "implied/file": b"x"})
        self.make_directories("made")
        lake = self.lake()
        paths = list(lake.get_paths())
        self.assertEqual([path.name for path in paths], ["folder", "implied", "implied/file", "made"])
        for path in paths:
            read = lake.get_file_client(path.name).get_file_properties()
            self.assertEqual((f'"{path.etag}"', path.owner, path.expiry_time), (read.etag, read.owner, None))
            self.assertEqual(path.last_modified.replace(tzinfo=datetime.timezone.utc), read.last_modified)
            self.assertEqual(path.creation_time.replace(microsecond=0), read.creation_time)
        self.assertEqual(list(lake.get_paths("folder")), [])
        self.assertEqual([path.name for path in lake.get_paths("implied/file")], ["implied/file"])

    def test_stored_and_implied_directories_in_pages(self) -> None:
        chance = random.Random(seed := seed_from())
        tree: Sizes = {}
        for _ in range(150):
            path = "/".join(chance.choices(SEGMENTS, k=chance.choice((2, 3, 3, 3, 4))))
            if path in tree or any(tree.get(parent) for parent in parents(path)):
                continue
            tree |= dict.fromkeys(parents(path)) | {path: chance.choice((None, 1, 2, 3))}
            self.store({path: b"x" * size} if (size := tree[path]) else {path + "/": b""})
        self.make_directories(*chance.sample([path for path in tree if tree[path] is None], 4))
        with self.subTest(seed=seed):
            for _ in range(25):
                self.check_path_list(chance, self.box, tree)
                if "--azure-hns" in self.arguments:
                    self.check_list_blobs(chance, self.box, tree)

    def test_many_names_between_a_directory_and_its_keys(self) -> None:
        files = {stem: [f"{stem}.{number:02}" for number in range(20)] for stem in ("empty", "implied")}
        self.store(dict.fromkeys([*files["empty"], *files["implied"], "implied/f"], b"x"))
        self.make_directories("empty")
        for size in 1, 19, 20, 21:
            self.assertEqual([entry.findtext("Name") for entry in self.blobs(self.box, size, delimiter="/")],
                             [*files["empty"], "empty/", *files["implied"], "implied/"])
            for recursive, inside in ("false", []), ("true", ["implied/f"]):
                self.assertEqual([path["name"] for path in self.paths(self.box, size, recursive=recursive)],
                                 ["empty", *files["empty"], "implied", *inside, *files["implied"]])

    def test_invented_markers_are_harmless(self) -> None:
        self.store({"a/b": b"x"})
        for name in b"/" * 3000, b"-" * 3000, b"\xff.\xff/", b"a\0", b"a\0 nonsense":
            marker = base64.b64encode(name).decode()
            for recursive, delimiter in ("true", ""), ("false", "/"):
                for query in ({"resource": "filesystem", "recursive": recursive, "continuation": marker},
                              {"restype": "container", "comp": "list", "delimiter": delimiter, "marker": marker}):
                    self.assertIn(self.send("GET", self.box, **query).status, (200, 400))

    def test_arrow_sees_directories(self) -> None:
        self.make_directories("table", "table/empty", "table/part")
        self.store({"table/part/f": b"x"})
        arrow = self.arrow()
        found = [arrow.get_file_info("table"), *arrow.get_file_info(pyarrow.fs.FileSelector("table", recursive=True))]
        self.assertEqual([(info.base_name, info.type.name) for info in found],
                         [("table", "Directory"), ("empty", "Directory"), ("part", "Directory"), ("f", "File")])

    def test_plain_requests_are_answered_in_the_api_of_their_client(self) -> None:
        grant = generate_container_sas(DEVELOPMENT.name, self.box, DEVELOPMENT.for_azure(), permission="rd",
                                       expiry="2100-01-01")
        dfs_host = {"Host": f"{DEVELOPMENT.name}.dfs.localhost"}
        blob_sdk = {"User-Agent": "my-datalake azsdk-go-azblob/v1.6.0"}
        for headers, reads, deletes in (
                ({}, "Blob", "Blob"), (blob_sdk | dfs_host, "Blob", "Blob"), (dfs_host, "Path", "Path"),
                (HADOOP, "Path", "Path"), (CPP_SDK, "Blob", "Path"), (OPENDAL, "Blob", "Path"),
                (OPENDAL | {"Content-Length": "0"}, "Blob", "Blob")):
            self.expect("201", "PUT", f"{self.box}/f", BLOCK_BLOB | {"x-ms-meta-a": "b"})
            url = ("" if "Host" in headers else "/" + DEVELOPMENT.name) + f"/{self.box}/f?{grant}"
            head, *rest = [self.line.send(Request.to(method, url, headers=headers))
                           for method in ("HEAD", "DELETE", "DELETE", "GET")]
            self.assertEqual(list(map(outcome, rest)), ["200" if deletes == "Path" else "202",
                                                        f"404 {deletes}NotFound", f"404 {reads}NotFound"], headers)
            if reads == "Path" or headers == OPENDAL:
                self.assertEqual([head.headers["x-ms-" + name] for name in ("resource-type", "properties")],
                                 ["file", "a=Yg=="])

    def test_a_delete_of_node_is_known_by_its_parameter(self) -> None:
        node = {"User-Agent": "azsdk-js-azure-storage-blob/12.32.0"}
        self.make_directories("d/e")
        for wanted, path in ("409 DirectoryNotEmpty", "d"), ("200", "d/e"), ("404 PathNotFound", "d/e"):
            self.expect(wanted, "DELETE", f"{self.box}/{path}", node, paginated="false")

    def test_a_rename_whose_url_lacks_a_segment(self) -> None:
        self.store({"0": b"x"})
        for number, (first, client) in enumerate(((self.box, CPP_SDK), (DEVELOPMENT.name, CPP_SDK), (self.box, {}))):
            request = Request("PUT", f"/{first}/{number + 1}",
                              headers={"x-ms-rename-source": f"/{DEVELOPMENT.name}/{self.box}/{number}", **client})
            self.assertEqual(self.line.send(shared_key(request, DEVELOPMENT._replace(secret="wrong"))).status, 403)
            self.assertEqual(outcome(self.line.send(shared_key(request, DEVELOPMENT))), "201")
        self.assertEqual(self.names(), ["3"])


class Flat(Both):
    arguments = ()

    def test_blobs_stay_as_they_were_written(self) -> None:
        names = ["a", "a/", "a//b", "c.d", "c/d"]
        for name in names:
            self.expect("201", "PUT", f"{self.box}/{name}", BLOCK_BLOB | MARK)
        self.assertEqual(self.names(), names)
        self.assertEqual(self.names(delimiter="/"), ["a", "a/", "c.d", "c/"])
        self.expect("404 BlobNotFound", "HEAD", f"{self.box}/c")

    def test_a_blob_client_can_take_back_only_its_own_mark(self) -> None:
        self.make_directories("made")
        self.expect("201", "PUT", f"{self.box}/marked", BLOCK_BLOB | MARK)
        for name, mark in ("made", "true"), ("marked", None):
            for metadata in MARK, {}:
                self.expect("200", "PUT", f"{self.box}/{name}", metadata, comp="metadata")
            self.assertEqual(self.send("HEAD", f"{self.box}/{name}").headers["x-ms-meta-hdi_isfolder"], mark)
        self.assertEqual(self.names(delimiter="/"), ["made/", "marked"])


class Hierarchical(Both):
    def test_a_marked_blob_inherits_as_a_directory(self) -> None:
        acl = "user::rwx,group::rwx,other::r-x,default:user::rwx,default:group::rwx,default:other::r-x"
        self.lake().create_directory("d", acl=acl)
        self.expect("201", "PUT", f"{self.box}/d/put", BLOCK_BLOB | MARK)
        self.expect("201", "PUT", f"{self.box}/d/blocks", MARK, b"<BlockList/>", comp="blocklist")
        source = {"x-ms-copy-source": f"http://{self.address}/{DEVELOPMENT.name}/{self.box}/d/put"}
        self.expect("202", "PUT", f"{self.box}/d/copy", source)
        self.expect("201", "PUT", f"{self.box}/d/url", source | BLOCK_BLOB | MARK)
        for name in "put", "blocks", "copy", "url":
            self.assertEqual(self.send("HEAD", f"{self.box}/d/{name}").headers["x-ms-acl"], acl, name)

    def test_an_implied_directory_can_be_changed(self) -> None:
        lease = {"x-ms-lease-action": "acquire", "x-ms-lease-duration": "-1"}
        for number, (status, method, headers, query, shown) in enumerate((
                ("200", "PUT", {"x-ms-meta-a": "b"}, {"comp": "metadata"}, "x-ms-meta-a"),
                ("200", "PUT", {"x-ms-blob-cache-control": "private"}, {"comp": "properties"}, "cache-control"),
                ("200", "PATCH", {"x-ms-properties": "a=Yg=="}, {"action": "setProperties"}, "x-ms-meta-a"),
                ("201", "PUT", lease, {"comp": "lease"}, "x-ms-lease-duration"),
                ("201", "POST", lease, {}, "x-ms-lease-duration"))):
            path = f"{self.box}/{number}/d"
            self.assertEqual(self.send(method, path, headers, **query).status, 404)
            self.store({f"{number}/d/f": b"x"})
            self.expect(status, method, path, headers, **query)
            found = self.send("HEAD", path).headers
            self.assertIn(shown, found)
            self.assertEqual(found["x-ms-resource-type"], "directory")

    def test_a_prefix_has_the_properties_of_its_directory(self) -> None:
        made = self.lake().create_directory("d", {"a": "b"}, owner="ann", permissions="0700").get_directory_properties()
        self.store({"d.txt": b"x", "d/f": b"x"})
        for size, start in (1, ""), (9, ""), (9, "d/"), (9, "d/e"):
            prefix = self.blobs(self.box, size, delimiter="/", include="metadata,permissions", startFrom=start)[-1]
            self.assertEqual([prefix.findtext("*/" + name) for name in ("Etag", "Owner", "Acl", "a", "hdi_isfolder")],
                             [made.etag.strip('"'), "ann", "user::rwx,group::---,other::---", "b", "true"])

    def test_an_implied_directory_reads_as_an_empty_blob(self) -> None:
        self.store({"d/f": b"x"})
        for method, name in itertools.product(("GET", "HEAD"), ("d", "d/", "/")):
            headers = self.expect("200", method, f"{self.box}/{name}").headers
            self.assertEqual((headers["content-length"], headers["x-ms-meta-hdi_isfolder"]), ("0", "true"))
        self.expect("416 InvalidRange", "GET", f"{self.box}/d", {"x-ms-range": "bytes=0-9"})
        self.assertEqual(self.lake().get_file_client("d").download_file().readall(), b"")

    def test_empty_segments_are_dropped(self) -> None:
        self.expect("201", "PUT", f"{self.box}/d/", BLOCK_BLOB)
        self.expect("201", "PUT", f"{self.box}//d//f", BLOCK_BLOB, b"x")
        self.expect("400 InvalidUri", "PUT", f"{self.box}//", BLOCK_BLOB)
        self.expect("400 InvalidUri", "DELETE", f"{self.box}/d/f/")
        self.assertEqual((self.names(), self.names(delimiter="/")), (["d", "d/f"], ["d/"]))

    def test_keys_with_empty_segments_stay_reachable(self) -> None:
        keys = {"/a": b"1", "a": b"2", "d/": b"3", "d//f": b"4", "d/f": b"5"}
        self.store(keys)
        self.assertEqual(self.names(showonly="files"), list(keys))
        self.assertEqual({key: self.send("GET", f"{self.box}/{key}").body for key in keys}, keys)
        for key, again in ("/a", "404 BlobNotFound"), ("d/", "400 InvalidUri"), ("d//f", "404 BlobNotFound"):
            for wanted in "202", again:
                self.expect(wanted, "DELETE", f"{self.box}/{key}")
        self.assertEqual(self.names(), ["a", "d", "d/f"])

    def test_versions_come_in_the_order_of_the_tree(self) -> None:
        self.server.boto3().put_bucket_versioning(Bucket=self.box, VersioningConfiguration={"Status": "Enabled"})
        for _ in range(18):
            self.store({"d.txt": b"x", "d/f": b"x"})
        for size in 1, 5, 18:
            self.assertEqual([blob.findtext("Name") for blob in self.blobs(self.box, size, include="versions")],
                             ["d/f"] * 18 + ["d.txt"] * 18)

    def test_arrow_moves_a_directory(self) -> None:
        self.make_directories("d")
        self.store({"d/f": b"x"})
        self.arrow().move("d", "e")
        self.assertEqual(self.names(), ["e", "e/f"])


class Faults(Namespace):
    arguments = ("--azure-hns", "--testing")

    def test_an_empty_page_skips_no_directory(self) -> None:
        for name, kind in ("a", "directory"), ("a.txt", "file"), ("z", "file"):
            self.expect("201", "PUT", f"{self.box}/{name}", resource=kind)
        call("POST", f"{self.server.endpoint}/_strata/v1/faults", {"effect": "empty-page"})
        self.assertEqual(json.loads(self.send("GET", self.box, resource="filesystem").body), {"paths": []})
        for delimiter, names in ("", ["a", "a.txt", "z"]), ("/", ["a.txt", "a/", "z"]):
            self.assertEqual([entry.findtext("Name") for entry in self.blobs(self.box, 1, delimiter=delimiter)], names)


del Both  # only its subclasses run

if __name__ == "__main__":
    unittest.main()
