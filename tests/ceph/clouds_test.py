"""Google's and Azure's APIs on two servers of one pool: requests by turns, at once, and after a server was lost."""

import base64
import hashlib
import json
import os
import re
import shutil
import tempfile
import time
import unittest

import google_crc32c
from cryptography.hazmat.primitives.asymmetric import padding, rsa
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from gateways import Gateways, at_once
from plain_http import DEVELOPMENT, GOOGLE, Keys, Line, Request, shared_key
from strata_server import wait_for

PIECE = 256 << 10
MIB = 1 << 20
ROUNDS = 12  # of a race
OBJECTS = "/storage/v1/b/box/o/"
TOKEN_KEY = rsa.generate_private_key(65537, 2048)
HMAC_KEYS = "/storage/v1/projects/p/hmacKeys"
GATEWAYS = None
LISTENERS = {}  # by server


def setUpModule():
    global GATEWAYS
    key_file = tempfile.NamedTemporaryFile()
    unittest.addModuleCleanup(key_file.close)
    key_file.write(TOKEN_KEY.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo))
    key_file.flush()
    GATEWAYS = Gateways(2, buckets="box,sealed", environment={
        "STRATA_AZURE_TOKEN_KEY": key_file.name,
        "STRATA_GCS": "127.0.0.1:0", "STRATA_GCS_CLIENTS": "local",
        "STRATA_AZURE": "127.0.0.1:0", "STRATA_AZURE_CLIENTS": "local"})
    unittest.addModuleCleanup(GATEWAYS.__enter__().__exit__)
    LISTENERS.update(enumerate(server.status()["listeners"] for server in GATEWAYS.servers))


def google(server, method, target, body=b"", headers=()):
    body = json.dumps(body).encode() if isinstance(body, dict) else body
    with Line(LISTENERS[server % 2]["gcs"]) as line:
        return line.send(Request.to(method, target, headers=dict(headers), body=body))


def azure(server, method, target, body=b"", **fields):
    """Fields are x-ms- headers."""
    headers = {"x-ms-" + name.replace("_", "-"): value for name, value in fields.items()}
    with Line(LISTENERS[server % 2]["azure"]) as line:
        return line.send(shared_key(Request.to(method, "/devstoreaccount1/" + target, headers=headers, body=body),
                                    DEVELOPMENT))


def entra_token():
    def part(raw):
        return base64.urlsafe_b64encode(raw).rstrip(b"=")
    claims = {"aud": "https://storage.azure.com", "exp": int(time.time()) + 600}
    text = part(b'{"alg": "RS256"}') + b"." + part(json.dumps(claims).encode())
    return (text + b"." + part(TOKEN_KEY.sign(text, padding.PKCS1v15(), SHA256()))).decode()


def on_both(call):
    """The answers to call(0) and call(1), made at the same moment."""
    return at_once(lambda: call(0), lambda: call(1))


def statuses(answers):
    return sorted(answer.status for answer in answers)


def text64(raw):
    return base64.b64encode(raw).decode()


def md5_of(data):
    return text64(hashlib.md5(data).digest())


def put(name, data):
    return google(0, "POST", "/upload/storage/v1/b/box/o?uploadType=media&name=" + name, data)


class Upload:
    """A resumable upload of random bytes."""

    def __init__(self, name, size, xml=False, headers=(), query="", document=None):
        self.name, self.data, self.headers = name, os.urandom(size), dict(headers)
        if xml:
            begun = google(0, "POST", "/box/" + name, headers={"x-goog-resumable": "start", **self.headers})
        else:
            begun = google(0, "POST", f"/upload/storage/v1/b/box/o?uploadType=resumable&name={name}{query}",
                           document or {}, self.headers)
        self.url = begun.headers["Location"]

    def send(self, server, first, end, headers=()):
        return google(server, "PUT", self.url, self.data[first:end],
                      {"Content-Range": f"bytes {first}-{end - 1}/{len(self.data)}", **dict(headers)})

    def ask(self, server):
        return google(server, "PUT", self.url, headers={"Content-Range": "bytes */*"})


class Case(unittest.TestCase):
    def assert_at(self, answer, end):
        self.assertEqual((answer.status, answer.headers["Range"]), (308, f"bytes=0-{end - 1}"), answer.body)

    def assert_whole(self, upload):
        told = json.loads(google(1, "GET", OBJECTS + upload.name, headers=upload.headers).body)
        crc32c = text64(google_crc32c.Checksum(upload.data).digest())
        self.assertEqual((told.get("md5Hash"), told["crc32c"]), (md5_of(upload.data), crc32c))
        read = google(0, "GET", OBJECTS + upload.name + "?alt=media", headers=upload.headers)
        self.assertTrue(read.body == upload.data, "the object has other bytes")


class AzureOnTwoServers(Case):
    def test_one_gets_a_lease_and_it_holds_on_the_other_server(self):
        azure(0, "PUT", "box/leased", b"x", blob_type="BlockBlob")
        for lease, change in (("box/leased?comp=lease", lambda n: azure(n, "DELETE", "box/leased")),
                              ("box?restype=container&comp=lease",
                               lambda n: azure(n, "DELETE", "box?restype=container"))):
            for _ in range(ROUNDS):
                got = on_both(lambda n: azure(n, "PUT", lease, lease_action="acquire", lease_duration="-1"))
                self.assertEqual(statuses(got), [201, 409])
                winner = 0 if got[0].status == 201 else 1
                self.assertEqual(change(winner + 1).status, 412)
                self.assertEqual(azure(winner + 1, "PUT", lease, lease_action="release",
                                       lease_id=got[winner].headers["x-ms-lease-id"]).status, 200)

    def test_every_append_is_where_its_answer_says(self):
        azure(0, "PUT", "box/log", blob_type="AppendBlob")

        def append(server):
            blocks = [os.urandom(100) for _ in range(80)]  # enough to be joined on the way
            return [(block, azure(server, "PUT", "box/log?comp=appendblock", block)) for block in blocks]
        done = sum(on_both(append), [])
        self.assertEqual({answer.status for _, answer in done}, {201})
        done.sort(key=lambda one: int(one[1].headers["x-ms-blob-append-offset"]))
        self.assertEqual(azure(1, "GET", "box/log").body, b"".join(block for block, _ in done))
        at_end = on_both(lambda n: azure(n, "PUT", "box/log?comp=appendblock", b"x",
                                         blob_condition_appendpos=str(100 * len(done))))
        self.assertEqual(statuses(at_end), [201, 412])

    def test_pages_of_both_stay(self):
        data = os.urandom(512 * 80)
        azure(0, "PUT", "box/disk", blob_type="PageBlob", blob_content_length=str(len(data)))
        on_both(lambda n: [azure(n, "PUT", "box/disk?comp=page", data[at:at + 512], page_write="update",
                                 range=f"bytes={at}-{at + 511}") for at in range(512 * n, len(data), 1024)])
        self.assertEqual(azure(1, "GET", "box/disk").body, data)

    def stage(self, blob):
        """Two blocks, each through another server; their bytes, and the list that commits them."""
        blocks = {text64(b"id%d" % n): os.urandom(5000) for n in (0, 1)}
        names = list(blocks)
        staged = on_both(lambda n: azure(n, "PUT", f"{blob}?comp=block&blockid={names[n]}", blocks[names[n]]))
        self.assertEqual(statuses(staged), [201, 201])
        listed = "".join(f"<Latest>{name}</Latest>" for name in names)
        return b"".join(blocks.values()), f"<BlockList>{listed}</BlockList>".encode()

    def test_first_blocks_and_their_list_on_both_at_once(self):
        GATEWAYS.servers[0].boto3().put_bucket_encryption(Bucket="sealed", ServerSideEncryptionConfiguration={
            "Rules": [{"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}}]})
        for blob in (f"{container}/blocks{number}" for container in ("box", "sealed") for number in range(ROUNDS)):
            data, listed = self.stage(blob)
            self.assertEqual(statuses(on_both(lambda n: azure(n, "PUT", blob + "?comp=blocklist", listed))), [201, 201])
            self.assertEqual(azure(1, "GET", blob).body, data)

    def test_blocks_are_committed_or_discarded_but_not_both(self):
        committed = {}
        for blob in (f"box/contested{number}" for number in range(3 * ROUNDS)):
            data, listed = self.stage(blob)
            commit, whole = at_once(lambda: azure(0, "PUT", blob + "?comp=blocklist", listed),
                                    lambda: azure(1, "PUT", blob, b"whole", blob_type="BlockBlob"))
            self.assertEqual(whole.status, 201)
            committed[blob] = [b"whole", data] if commit.status == 201 else [b"whole"]

        def reclaimed():
            GATEWAYS.servers[0].run_verb("worker", "start", "reclaim", check=False)
            return not any(note.startswith("d") for note in GATEWAYS.notes())
        wait_for(reclaimed, 90, "dropped bodies to be removed")
        for blob, allowed in committed.items():
            self.assertIn(azure(1, "GET", blob).body, allowed)

    def test_a_file_is_appended_and_flushed_by_turns_and_renamed_once(self):
        for path in (f"box/lake{number}" for number in range(ROUNDS)):
            azure(0, "PUT", path + "?resource=file")
            on_both(lambda n: azure(n, "PATCH", f"{path}?action=append&position={3 * n}", b"%d.." % n))
            self.assertEqual(azure(1, "PATCH", path + "?action=flush&position=6").status, 200)
            renamed = on_both(lambda n: azure(n, "PUT", f"{path}-{n}", rename_source="/" + path))
            self.assertEqual(statuses(renamed).count(201), 1)
            for n, answer in enumerate(renamed):
                read = azure(0, "GET", f"{path}-{n}")
                self.assertEqual(read.body if read.status == 200 else None, b"0..1.." if answer.status == 201 else None)

    def test_service_properties_of_both_stay(self):
        for day in range(1, 5):
            parts = [f"<DefaultServiceVersion>2020-01-0{day}</DefaultServiceVersion>",
                     f"<StaticWebsite><Enabled>true</Enabled><IndexDocument>{day}</IndexDocument></StaticWebsite>"]
            target = "?restype=service&comp=properties"
            done = on_both(lambda n: azure(n, "PUT", target, (
                f"<StorageServiceProperties>{parts[n]}</StorageServiceProperties>").encode()))
            self.assertEqual(statuses(done), [202, 202])
            for n in (0, 1):
                self.assertIn(parts[n].encode(), azure(n + 1, "GET", target).body)


class GoogleOnTwoServers(Case):
    def test_pieces_by_turns(self):
        key = os.urandom(32)
        own_key = {"x-goog-encryption-algorithm": "AES256", "x-goog-encryption-key": text64(key),
                   "x-goog-encryption-key-sha256": text64(hashlib.sha256(key).digest())}
        kinds = {"plain": {}, "xml": {"xml": True}, "own-key": {"headers": own_key},
                 "kms": {"query": "&kmsKeyName=projects/p/locations/l/keyRings/r/cryptoKeys/k"}}
        for name, how in kinds.items():
            for step in (PIECE, 1001):
                with self.subTest(name=name, step=step):
                    upload = Upload(name, 4 * step, **how)
                    for n in range(3):
                        self.assert_at(upload.send(n, n * step, (n + 1) * step), (n + 1) * step)
                        self.assert_at(upload.ask(n + 1), (n + 1) * step)
                        self.assert_at(upload.send(n + 1, 0, step), (n + 1) * step)
                    stated = {"x-goog-hash": "md5=" + md5_of(upload.data)}
                    last = [upload.send(n, 3 * step, 4 * step, stated) for n in (1, 0)] + [upload.ask(0)]
                    self.assertEqual(statuses(last), [200] * 3)
                    self.assertEqual(len({re.sub(rb":\d+/", b"", answer.body) for answer in last}), 1)
                    self.assert_whole(upload)

    def test_a_wrong_md5_and_a_cancel_end_it_on_both(self):
        wrong = Upload("wrong", 2 * PIECE, document={"md5Hash": md5_of(b"other")})
        self.assert_at(wrong.send(1, 0, PIECE), PIECE)
        self.assertEqual(wrong.send(0, PIECE, 2 * PIECE).status, 400)
        cancelled = Upload("cancelled", 2 * PIECE)
        self.assert_at(cancelled.send(0, 0, PIECE), PIECE)
        self.assertEqual(google(1, "DELETE", cancelled.url).status, 499)
        for upload in (wrong, cancelled):
            self.assertEqual(statuses(on_both(lambda n: upload.send(n, PIECE, 2 * PIECE))), [404, 404])
            self.assertEqual(google(1, "GET", OBJECTS + upload.name).status, 404)

    def test_every_piece_to_both_at_once(self):
        for number in range(ROUNDS):
            upload = Upload(f"twice{number}", 5000)
            self.assertEqual(statuses(on_both(lambda n: upload.send(n, 0, 1000))), [308, 308])
            self.assertEqual(statuses(on_both(lambda n: upload.send(n, 1000, 2000 + 1000 * n))), [308, 308])
            self.assert_at(upload.ask(number), 3000)
            last = on_both(lambda n: upload.send(n, 3000, 5000))
            self.assertEqual(statuses(last), [200, 200], last)
            self.assertEqual(len({json.loads(answer.body)["generation"] for answer in last}), 1)
            self.assert_whole(upload)

    def test_a_last_piece_or_a_cancel(self):
        for number in range(ROUNDS):
            upload = Upload(f"either{number}", 2000)
            upload.send(0, 0, 1000)
            last, cancel = at_once(lambda: upload.send(0, 1000, 2000), lambda: google(1, "DELETE", upload.url))
            there = google(1, "GET", OBJECTS + upload.name)
            self.assertIn((last.status, cancel.status, there.status), [(200, 404, 200), (404, 499, 404)])

    def test_a_request_that_hangs_does_not_disturb_its_repetition(self):
        upload = Upload("hung", 2 * PIECE)
        with Line(LISTENERS[0]["gcs"]) as line, line.connect() as hung:
            hung.sendall(f"PUT {Request.to('PUT', upload.url).target()} HTTP/1.1\r\nHost: {line.host}\r\n"
                         f"Content-Length: {2 * PIECE}\r\n\r\n".encode() + upload.data[:1001])
            self.assert_at(upload.send(1, 0, PIECE), PIECE)
            hung.sendall(upload.data[1001:])
            self.assertEqual(hung.recv(12), b"HTTP/1.1 200")
        self.assertEqual(upload.send(1, PIECE, 2 * PIECE).status, 200)
        self.assert_whole(upload)

    def test_a_rewrite_whose_calls_go_to_both(self):
        data = os.urandom(6 * MIB + 1)
        put("source", data)
        target = OBJECTS + "source/rewriteTo/b/box/o/rewritten?maxBytesRewrittenPerCall="
        token = json.loads(google(0, "POST", target + str(MIB), {}).body)["rewriteToken"]
        for _ in range(6):
            answers = on_both(lambda n: google(n, "POST", f"{target}{(n + 1) * MIB}&rewriteToken={token}", {}))
            self.assertEqual(statuses(answers), [200, 200], answers)
        self.assertEqual([json.loads(answer.body)["done"] for answer in answers], [True, True])
        self.assertTrue(google(1, "GET", OBJECTS + "rewritten?alt=media").body == data)

    def test_parts_of_the_xml_api_are_completed_by_both(self):
        for name in (f"/box/parts{number}" for number in range(ROUNDS)):
            begun = google(0, "POST", name + "?uploads").body.decode()
            target = name + "?uploadId=" + re.search("<UploadId>(.*?)<", begun)[1]
            etag = google(1, "PUT", target + "&partNumber=1", b"part").headers["ETag"]
            listed = ("<CompleteMultipartUpload><Part><PartNumber>1</PartNumber>"
                      f"<ETag>{etag}</ETag></Part></CompleteMultipartUpload>").encode()
            self.assertEqual(statuses(on_both(lambda n: google(n, "POST", target, listed))), [200, 200])

    def test_a_move_that_is_sent_twice_keeps_the_object_and_one_delete_succeeds(self):
        for number in range(ROUNDS):
            put("from", b"%d" % number)
            self.assertIn(200, statuses(on_both(lambda n: google(n, "POST", OBJECTS + "from/moveTo/o/to", {}))))
            self.assertEqual(google(1, "GET", OBJECTS + "to?alt=media").body, b"%d" % number)
            self.assertEqual(statuses(on_both(lambda n: google(n, "DELETE", OBJECTS + "to"))), [204, 404])

    def test_an_hmac_key_counts_and_ends_on_the_other_server(self):
        made = json.loads(google(0, "POST", HMAC_KEYS + "?serviceAccountEmail=key@p.iam.gserviceaccount.com").body)
        keys = Keys(made["metadata"]["accessId"], made["secret"])
        with Line(LISTENERS[1]["gcs"]) as line:
            signed = GOOGLE.in_header(Request("GET", "/storage/v1/b/box"), line.host, keys)
            self.assertNotIn(b"does not exist in our records", line.send(signed).body)
            self.assertEqual(google(0, "PUT", f"{HMAC_KEYS}/{keys.name}", {"state": "INACTIVE"}).status, 200)
            self.assertIn(b"does not exist in our records", line.send(signed).body)

    def test_one_of_two_conditional_changes_is_made(self):
        put("changed", b"x")
        for number in range(ROUNDS // 2):
            accounts = [f"a{number}-{n}@p.iam.gserviceaccount.com" for n in (0, 1)]
            on_both(lambda n: google(n + 1, "POST", HMAC_KEYS + "?serviceAccountEmail=" + accounts[n]))
            for target, member in ((OBJECTS + "changed", "metadata"), ("/storage/v1/b/box", "labels")):
                seen = json.loads(google(number, "GET", target).body)["metageneration"]
                self.assertEqual(statuses(on_both(lambda n: google(
                    n, "PATCH", f"{target}?ifMetagenerationMatch={seen}", {member: {"by": str(n)}}))), [200, 412])
            etag = json.loads(google(number, "GET", "/storage/v1/b/box/iam").body)["etag"]
            self.assertEqual(statuses(on_both(lambda n: google(n, "PUT", "/storage/v1/b/box/iam", {
                "etag": etag, "bindings": [{"role": "roles/storage.objectViewer",
                                            "members": ["serviceAccount:" + accounts[n]]}]}))), [200, 412])
            composed = on_both(lambda n: google(n, "POST", f"{OBJECTS}composed{number}/compose?ifGenerationMatch=0",
                                                {"sourceObjects": [{"name": "changed"}] * (n + 1)}))
            self.assertEqual(statuses(composed), [200, 412])


class LostServer(Case):
    def test_what_it_acknowledged_goes_on_elsewhere(self):
        upload = Upload("lost", 3 * PIECE, query="&kmsKeyName=projects/p/locations/l/keyRings/r/cryptoKeys/k")
        azure(0, "PUT", "box/held", b"x", blob_type="BlockBlob")
        lease = azure(0, "PUT", "box/held?comp=lease", lease_action="acquire", lease_duration="-1")
        self.assertEqual(azure(0, "PUT", "box/staged?comp=block&blockid=YWJj", b"block").status, 201)
        self.assert_at(upload.send(0, 0, PIECE + 7), PIECE + 7)
        lost = GATEWAYS.servers[0]
        lost.kill()
        shutil.rmtree(lost.data)
        self.assert_at(upload.send(1, PIECE + 7, 2 * PIECE), 2 * PIECE)
        lost.ready_seconds = 90  # its start may wait until the killed one is cut off
        lost.start()
        LISTENERS[0] = lost.status()["listeners"]
        self.assertEqual(upload.send(0, 2 * PIECE, 3 * PIECE).status, 200)
        self.assert_whole(upload)
        self.assertEqual(azure(0, "DELETE", "box/held").status, 412)
        self.assertEqual(azure(0, "DELETE", "box/held", lease_id=lease.headers["x-ms-lease-id"]).status, 202)
        azure(0, "PUT", "box/staged?comp=blocklist", b"<BlockList><Latest>YWJj</Latest></BlockList>")
        with Line(LISTENERS[0]["azure"]) as line:
            read = line.send(Request("GET", "/devstoreaccount1/box/staged",
                                     headers={"Authorization": "Bearer " + entra_token()}))
        self.assertEqual(read.body, b"block")


if __name__ == "__main__":
    unittest.main()
