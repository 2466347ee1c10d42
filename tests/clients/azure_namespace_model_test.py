"""Random calls to both APIs of a hierarchical namespace, compared with a plain tree in memory."""

import base64
import collections
import dataclasses
import random
import unittest
import urllib.parse

from azure_namespace import BLOCK_BLOB, MARK, SEGMENTS, Fields, Namespace, Sizes, parents
from plain_http import DEVELOPMENT
from seeds import seed_from

SEQUENCES = 3
STEPS = 400
DEPTH_MAX = 5


@dataclasses.dataclass
class Node:
    data: bytes | None  # None for a directory
    note: str | None = None  # a metadata value
    owner: str = "$superuser"
    mode: str = ""  # empty for the default

    def kind(self) -> str:
        return "directory" if self.data is None else "file"

    def permissions(self) -> str:
        return self.mode or ("rwxr-x---" if self.data is None else "rw-r-----")


class Tree(dict[str, Node]):
    """Paths begin with their file system. A change returns its error, or nothing once it is made."""

    def below(self, path: str) -> list[str]:
        return [other for other in self if other.startswith(path + "/")]

    def sizes(self, box: str) -> Sizes:
        return {path[len(box) + 1:]: None if (data := self[path].data) is None else len(data)
                for path in self.below(box)}

    def write(self, path: str, node: Node) -> str:
        kinds = {**dict.fromkeys(parents(path), "directory"), path: node.kind()}
        if any(name in self and self[name].kind() != kind for name, kind in kinds.items()):
            return "409 PathConflict"
        for parent in parents(path):
            self.setdefault(parent, Node(None))
        self[path] = node
        return ""

    def remove(self, path: str, missing: str, not_empty: str) -> str:
        """Without `not_empty` it is recursive."""
        if path not in self:
            return missing
        if not_empty and self.below(path):
            return not_empty
        for name in path, *self.below(path):
            del self[name]
        return ""

    def rename(self, source: str, target: str) -> str:
        if source not in self:
            return "404 SourcePathNotFound"
        if source in (target, *parents(target)):
            return "409 InvalidRenameSourcePath"
        parent = self.get(parents(target)[-1])
        if parent is None or parent.kind() == "file":
            return "404 RenameDestinationParentPathNotFound"
        if target in self and self[target].kind() != self[source].kind():
            return "409 InvalidSourceOrDestinationResourceType"
        if self.below(target):
            return "409 PathAlreadyExists"
        for name in source, *self.below(source):
            self[target + name[len(source):]] = self.pop(name)
        return ""


def text64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


class Model(Namespace):
    def some_path(self) -> str:
        """One that exists, or one that is a level or two below it."""
        path = self.chance.choice([name for name in self.tree if name.count("/") < DEPTH_MAX])
        levels = self.chance.choice((0, 0, 0, 0, 0, 1, 1, 2) if "/" in path else (1, 2))
        return "/".join([path, *self.chance.choices(SEGMENTS, k=levels)])

    def some_word(self) -> str:
        return f"w{self.chance.randrange(1000)}"

    def some_data(self) -> bytes:
        return self.chance.randbytes(self.chance.randint(1, 40))

    def found(self, path: str, api: str, success: str = "200") -> str:
        return success if path in self.tree else f"404 {api}NotFound"

    def create(self, path: str) -> None:
        node = Node(self.chance.choice((None, b"")), self.some_word())
        self.expect(self.tree.write(path, node) or "201", "PUT", path,
                    {"x-ms-properties": f"note={text64(str(node.note))}"}, resource=node.kind())

    def put_blob(self, path: str) -> None:
        data = self.chance.choice((None, b"", self.some_data(), self.some_data()))
        spelled = self.chance.choice((path, path, "//".join(path.rsplit("/", 1))))
        self.expect(self.tree.write(path, Node(data)) or "201", "PUT", spelled,
                    BLOCK_BLOB | (MARK if data is None else {}), data or b"")

    def put_blocks(self, path: str) -> None:
        blocks = {text64(f"block {number:02}"): self.some_data() for number in range(self.chance.randrange(3))}
        for name, data in blocks.items():
            self.expect("201", "PUT", path, {}, data, comp="block", blockid=name)
        listed = "".join(f"<Latest>{name}</Latest>" for name in blocks)
        error = self.tree.write(path, Node(b"".join(blocks.values())))
        self.expect(error or "201", "PUT", path, {}, f"<BlockList>{listed}</BlockList>".encode(), comp="blocklist")
        if error and blocks:
            self.assertTrue(self.has_uncommitted_blocks(path), path)
            self.refused_commits.add(path)

    def has_uncommitted_blocks(self, path: str) -> bool:
        return b"<Block>" in self.send("GET", path, comp="blocklist", blocklisttype="uncommitted").body

    def fail_to_write(self, path: str) -> None:
        self.expect("400 Md5Mismatch", "PUT", path, BLOCK_BLOB | {"x-ms-blob-content-md5": text64("x" * 16)}, b"data")

    def copy(self, source: str) -> None:
        target, node = self.some_path(), self.tree.get(source)
        error = self.tree.write(target, Node(node.data, node.note)) if node else "404 CannotVerifyCopySource"
        url = f"http://{self.address}/{DEVELOPMENT.name}/{urllib.parse.quote(source)}"
        self.expect(error or "202", "PUT", target, {"x-ms-copy-source": url})

    def append(self, path: str) -> None:
        node, more = self.tree.get(path), self.some_data()
        if node is None or node.data is None:
            error = self.found(path, "Path", "409 InvalidBlobType")
            self.expect(error, "PATCH", path, {}, more, action="append", position="0", flush="true")
            return
        flush = self.chance.choice(("true", "false"))
        self.expect("202", "PATCH", path, {}, more, action="append", position=str(len(node.data)), flush=flush)
        if flush == "false":
            self.read(path)
            end = len(node.data + more)
            self.expect("400 InvalidFlushPosition", "PATCH", path, action="flush", position=str(end + 1))
            self.expect("200", "PATCH", path, action="flush", position=str(end))
        node.data += more

    def delete_blob(self, path: str) -> None:
        """Also deletes a blob that has only the blocks of a refused commit."""
        has_blocks = path in self.refused_commits and self.has_uncommitted_blocks(path)
        error = self.tree.remove(path, "" if has_blocks else "404 BlobNotFound", "409 DirectoryIsNotEmpty")
        self.expect(error or "202", "DELETE", path)
        if has_blocks and not error:
            self.assertFalse(self.has_uncommitted_blocks(path), path)

    def delete_path(self, path: str) -> None:
        recursive = self.chance.choice(("true", "false"))
        error = self.tree.remove(path, "404 PathNotFound", "" if recursive == "true" else "409 DirectoryNotEmpty")
        self.expect(error or "200", "DELETE", path, recursive=recursive)

    def rename(self, source: str) -> None:
        target = self.some_path()
        self.expect(self.tree.rename(source, target) or "201", "PUT", target,
                    {"x-ms-rename-source": urllib.parse.quote("/" + source)})
        self.read(target)

    def set_metadata(self, path: str) -> None:
        note = self.some_word()
        if self.chance.random() < 0.5:
            self.expect(self.found(path, "Blob"), "PUT", path, {"x-ms-meta-note": note}, comp="metadata")
        else:
            self.expect(self.found(path, "Path"), "PATCH", path, {"x-ms-properties": f"note={text64(note)}"},
                        action="setProperties")
        if path in self.tree:
            self.tree[path].note = note

    def some_access(self) -> tuple[str, Fields]:
        """A mode, and the header with its ACL."""
        user, group, other = self.chance.choices(("rwx", "r-x", "rw-", "---"), k=3)
        return user + group + other, {"x-ms-acl": f"user::{user},group::{group},other::{other}"}

    def set_access(self, path: str) -> None:
        (mode, acl), owner = self.some_access(), self.some_word()
        headers = self.chance.choice((acl, {"x-ms-permissions": mode})) | {"x-ms-owner": owner}
        self.expect(self.found(path, "Path"), "PATCH", path, headers, action="setAccessControl")
        if path in self.tree:
            self.tree[path].mode, self.tree[path].owner = mode, owner

    def set_access_below(self, path: str) -> None:
        mode, acl = self.some_access()
        query = {"action": "setAccessControlRecursive", "mode": "set", "maxRecords": str(self.chance.randint(1, 3))}
        for _ in self.tree:
            answer = self.expect(self.found(path, "Path"), "PATCH", path, acl, **query)
            query["continuation"] = answer.headers.get("x-ms-continuation", "")
            if not query["continuation"]:
                break
        if path in self.tree:
            for name in path, *self.tree.below(path):
                self.tree[name].mode = mode

    def read(self, path: str) -> None:
        blob = self.expect(self.found(path, "Blob"), "GET", path)
        status = self.expect(self.found(path, "Path"), "HEAD", path, action="getAccessControl")
        if node := self.tree.get(path):
            self.assertEqual((blob.body, blob.headers["x-ms-meta-note"], blob.headers["x-ms-meta-hdi_isfolder"]),
                             (node.data or b"", node.note, "true" if node.data is None else None), path)
            for answer in blob, status:
                self.assertEqual([answer.headers["x-ms-" + name] for name in ("resource-type", "owner", "permissions")],
                                 [node.kind(), node.owner, node.permissions()], path)
            self.assertEqual(blob.headers["etag"], status.headers["etag"])

    def list_in_pages(self, path: str) -> None:
        box = parents(path)[0]
        self.check_path_list(self.chance, box, self.tree.sizes(box))
        self.check_list_blobs(self.chance, box, self.tree.sizes(box))
        self.expect(self.found(path, "Path"), "GET", box, resource="filesystem", directory=path[len(box) + 1:])

    def compare_all(self, box: str) -> None:
        listed = {f"{box}/{entry['name']}": (entry["owner"], entry["permissions"])
                  for entry in self.paths(box, recursive="true")}
        self.assertEqual(listed, {path: (self.tree[path].owner, self.tree[path].permissions())
                                  for path in self.tree.below(box)})

    def run_sequence(self, seed: int) -> None:
        self.chance = random.Random(seed)
        boxes = [self.new_container(), self.new_container()]
        self.tree = Tree({box: Node(None) for box in boxes})
        self.refused_commits: set[str] = set()
        steps = [*[self.create, self.put_blob, self.rename, self.rename, self.list_in_pages] * 2, self.put_blocks,
                 self.fail_to_write, self.copy, self.append, self.delete_blob, self.delete_path, self.set_metadata,
                 self.set_access, self.set_access_below]
        history: collections.deque[str] = collections.deque(maxlen=10)
        try:
            for number in range(STEPS):
                step, path = self.chance.choice(steps), self.some_path()
                history.append(f"step {number}: {step.__name__} {path}")
                step(path)
                self.read(path)
                self.compare_all(parents(path)[0])
            for box in boxes:
                self.compare_all(box)
                for path in self.tree.below(box):
                    self.read(path)
        except AssertionError as failure:
            failure.add_note("\n".join([f"STRATA_TEST_SEED={seed}", *history]))
            raise

    def test_both_apis_agree_with_a_tree(self) -> None:
        first = seed_from()
        for seed in range(first, first + SEQUENCES):
            self.run_sequence(seed)

    def test_a_delete_removes_the_blocks_of_a_refused_commit(self) -> None:
        box = self.new_container()
        path, name = f"{box}/file/below", text64("block")
        self.expect("201", "PUT", f"{box}/file", BLOCK_BLOB, b"data")
        self.expect("201", "PUT", path, {}, b"data", comp="block", blockid=name)
        self.expect("409 PathConflict", "PUT", path, {}, f"<BlockList><Latest>{name}</Latest></BlockList>".encode(),
                    comp="blocklist")
        self.assertTrue(self.has_uncommitted_blocks(path))
        self.expect("202", "DELETE", path)
        self.assertFalse(self.has_uncommitted_blocks(path))
        self.expect("404 BlobNotFound", "DELETE", path)


if __name__ == "__main__":
    unittest.main()
