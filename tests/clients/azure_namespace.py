"""Plain requests to both of Azure's APIs, and what their listings must show of a tree."""

import json
import random
import unittest
import urllib.parse
import uuid
import xml.etree.ElementTree as xml

from plain_http import DEVELOPMENT, Answer, Line, Request, shared_key
from strata_server import StrataServer

BLOCK_BLOB = {"x-ms-blob-type": "BlockBlob"}
MARK = {"x-ms-meta-hdi_isfolder": "true"}
# Some sort between the directory "a" and its keys "a/...", so that the order of a tree is not that of its keys.
SEGMENTS = ("a", "a-b", "a-b.c", "a.c", "a0", ".é")
PAGES_MAX = 2000

Fields = dict[str, str]
Sizes = dict[str, int | None]  # by path; None for a directory


def parents(path: str) -> list[str]:
    return [path[:end] for end, letter in enumerate(path) if letter == "/"]


def segments(path: str) -> list[str]:
    """The key by which a tree is sorted."""
    return path.split("/")


def outcome(answer: Answer) -> str:
    return f"{answer.status} {answer.headers.get('x-ms-error-code', '')}".strip()


class Namespace(unittest.TestCase):
    arguments: tuple[str, ...] = ("--azure-hns",)
    server: StrataServer
    address: str

    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(StrataServer(
            arguments=["--azure", "127.0.0.1:0", "--azure-clients", "local", *cls.arguments]))
        cls.address = cls.server.status()["listeners"]["azure"]

    def setUp(self) -> None:
        self.line = self.enterContext(Line(self.address))
        self.box = self.new_container()

    def new_container(self) -> str:
        name = "c" + uuid.uuid4().hex
        self.expect("201", "PUT", name, restype="container")
        return name

    def send(self, method: str, path: str, headers: Fields | None = None, body: bytes = b"", /, **query: str) -> Answer:
        """The path begins with the container."""
        request = Request(method, urllib.parse.quote(f"/{DEVELOPMENT.name}/{path}"), query, headers or {}, body)
        answer: Answer = self.line.send(shared_key(request, DEVELOPMENT))
        return answer

    def expect(self, wanted: str, method: str, path: str, headers: Fields | None = None, body: bytes = b"", /,
               **query: str) -> Answer:
        answer = self.send(method, path, headers, body, **query)
        self.assertEqual(outcome(answer), wanted, (method, path, headers, query))
        return answer

    def blobs(self, box: str, size: int = 5000, /, **query: str) -> list[xml.Element]:
        """The entries of all pages of List Blobs."""
        entries: list[xml.Element] = []
        for _ in range(PAGES_MAX):
            page = xml.fromstring(
                self.expect("200", "GET", box, restype="container", comp="list", maxresults=str(size), **query).body)
            self.assertLessEqual(len(page.findall("Blobs/*")), size)
            entries += page.findall("Blobs/*")
            query["marker"] = page.findtext("NextMarker", "")
            if not query["marker"]:
                return entries
        self.fail("the listing does not end")

    def names(self, **query: str) -> list[str]:
        return [entry.findtext("Name", "") for entry in self.blobs(self.box, **query)]

    def paths(self, box: str, size: int = 5000, /, **query: str) -> list[Fields]:
        """The entries of all pages of Path List."""
        entries: list[Fields] = []
        for _ in range(PAGES_MAX):
            answer = self.expect("200", "GET", box, resource="filesystem", maxResults=str(size), **query)
            page = json.loads(answer.body)["paths"]
            self.assertLessEqual(len(page), size)
            entries += page
            query["continuation"] = answer.headers.get("x-ms-continuation", "")
            if not query["continuation"]:
                return entries
        self.fail("the listing does not end")

    def check_path_list(self, chance: random.Random, box: str, tree: Sizes) -> None:
        """Compares a Path List of random parameters with the tree."""
        directory = chance.choice(["", chance.choice(["", *(path for path in tree if tree[path] is None)])])
        prefix = directory and directory + "/"
        recursive = chance.random() < 0.5
        inside = [path for path in sorted(tree, key=segments)
                  if path.startswith(prefix) and (recursive or "/" not in path[len(prefix):])]
        first = chance.choice([prefix, prefix, chance.choice([prefix + "a-", *inside])])
        query = {"directory": directory, "recursive": str(recursive).lower(), "beginFrom": first[len(prefix):]}
        size = chance.choice((1, 2, 3, 17))
        listed = [(entry["name"], None if entry.get("isDirectory") else int(entry["contentLength"]))
                  for entry in self.paths(box, size, **query)]
        self.assertEqual(listed, [(path, tree[path]) for path in inside if segments(path) >= segments(first)],
                         (size, query))

    def check_list_blobs(self, chance: random.Random, box: str, tree: Sizes) -> None:
        """The same for List Blobs in a hierarchical namespace."""
        some = chance.choice(["", *tree]) + "/"
        prefix = some[:chance.choice([0, chance.randint(0, len(some))])]
        query = {"prefix": prefix, "showonly": chance.choice(["", "", "", "files", "directories"])}
        shown = {path: size for path, size in tree.items()
                 if path.startswith(prefix) and query["showonly"] != ("files" if size is None else "directories")}
        if chance.random() < 0.5:
            query["delimiter"] = "/"
            shown = {path + "/" * (size is None): size for path, size in shown.items() if "/" not in path[len(prefix):]}
        names = sorted(shown) if "delimiter" in query else sorted(shown, key=segments)
        if names and chance.random() < 0.3:
            start, end = sorted(chance.choices(range(len(names)), k=2))
            query.update(startFrom=names[start], endBefore=names[end])
            names = names[start:end]
        size = chance.choice((1, 2, 3, 17))
        listed = [(entry.tag, *map(entry.findtext, ("Name", "*/ResourceType", "*/Content-Length")))
                  for entry in self.blobs(box, size, **query)]
        self.assertEqual(listed, [("BlobPrefix" if name.endswith("/") else "Blob", name,
                                   "directory" if shown[name] is None else "file", str(shown[name] or 0))
                                  for name in names], (size, query))
