"""Documents that are short as text and large as trees: in requests, and in the files of options."""

import base64
import concurrent.futures
import dataclasses
import json
import pathlib
import re
import subprocess
import unittest

from plain_http import AMAZON, GOOGLE, OWNER, Line, Request, shared_key
from strata_server import StrataServer, has_sanitizer

MEMORY_MIB = 192
SQS_JSON = {"X-Amz-Target": "AmazonSQS.SendMessageBatch", "Content-Type": "application/x-amz-json-1.0"}
FORM = {"Content-Type": "application/x-www-form-urlencoded"}


def compact(value):
    return json.dumps(value, separators=(",", ":")).encode()


class Requests(unittest.TestCase):
    def setUp(self):
        self.server = self.enterContext(StrataServer(arguments=[
            "--memory", f"{MEMORY_MIB}M", "--threads", "8", "--gcs", "127.0.0.1:0", "--azure", "127.0.0.1:0",
            "--gce", "off", "--replicas", "1", "--durability", "relaxed", "--buckets", "some"]))
        self.listeners = self.server.status()["listeners"]

    def send(self, listener, request):
        with Line(self.listeners[listener]) as line:
            return line.send(request)

    def crowd(self, listener, request, status, says):
        """24 at once are each refused, within --memory."""
        with concurrent.futures.ThreadPoolExecutor(24) as pool:
            answers = list(pool.map(lambda _: self.send(listener, request), range(24)))
        told = pathlib.Path(f"/proc/{self.server.process.pid}/status").read_text()
        if not has_sanitizer():
            self.assertLess(int(re.search(r"VmHWM:\s*(\d+)", told)[1]) >> 10, MEMORY_MIB)
        for answer in answers:
            self.assertEqual(answer.status, status, answer.body)
            self.assertIn(says, answer.body)

    def test_sqs_in_json(self):
        body = compact({"QueueUrl": "jobs", "Entries": [{}] * 1_300_000})
        self.crowd("s3", Request("POST", "/", {}, SQS_JSON, body), 400, b"more than 10000 values")

    def test_sqs_in_a_form(self):
        body = "Action=SendMessage&Version=2012-11-05" + "".join(f"&{n}{'.a' * 77}=" for n in range(1990))
        request = dataclasses.replace(AMAZON, service="sqs").in_header(
            Request("POST", "/", {}, FORM, body.encode()), self.listeners["s3"], OWNER)
        self.crowd("s3", request, 400, b"more than 10000 parts")

    def test_google_in_json(self):
        request = Request("PATCH", "/storage/v1/b/some", body=compact({"cors": [[]] * 340_000}))
        self.crowd("gcs", GOOGLE.in_header(request, self.listeners["gcs"], OWNER), 400, b"more than 120000 values")

    def test_texts_of_a_block_list(self):
        body = b"<BlockList><Latest>" + b"x<?p?>" * 1_300_000 + b"</Latest></BlockList>"
        request = Request("PUT", f"/{OWNER.name}/some/blob", {"comp": "blocklist"}, body=body)
        self.crowd("azure", shared_key(request, OWNER), 400, b"InvalidXmlDocument")

    def test_attributes_of_a_list_of_parts(self):
        upload = self.server.boto3().create_multipart_upload(Bucket="some", Key="key")["UploadId"]
        body = (b"<CompleteMultipartUpload" + b" a=''" * 800_000 +
                b"><Part><PartNumber>1</PartNumber><ETag>0</ETag></Part></CompleteMultipartUpload>")
        request = Request("POST", "/some/key", {"uploadId": upload}, body=body)
        self.crowd("s3", AMAZON.in_header(request, self.listeners["s3"], OWNER), 400, b"MalformedXML")

    def test_the_longest_lists_are_read(self):
        blocks = b"".join(b'\n  <Latest xmlns="">%s</Latest>' % base64.b64encode(b"%064d" % n) for n in range(50_000))
        request = Request("PUT", f"/{OWNER.name}/some/blob", {"comp": "blocklist"},
                          body=b"<BlockList>" + blocks + b"\n</BlockList>")
        self.assertIn(b"InvalidBlockList", self.send("azure", shared_key(request, OWNER)).body)
        s3 = self.server.boto3()
        upload = s3.create_multipart_upload(Bucket="some", Key="key")["UploadId"]
        parts = [{"PartNumber": n, "ETag": '"' + "0" * 32 + '"'} for n in range(1, 10_001)]
        with self.assertRaisesRegex(s3.exceptions.ClientError, r"\(InvalidPart\)"):
            s3.complete_multipart_upload(Bucket="some", Key="key", UploadId=upload, MultipartUpload={"Parts": parts})


class Files(unittest.TestCase):
    def refusal(self, option, text):
        server = StrataServer()
        self.addCleanup(server.__exit__)
        path = server.folder / "given.toml"
        path.write_text(text)
        run = subprocess.run([*server.command(), option, path], env=server.environment, capture_output=True, text=True,
                             timeout=60)
        self.assertIn(run.returncode, (1, 2), run.stderr[-500:])
        return run.stderr

    def test_a_key_of_many_parts_is_refused(self):
        key = "a." * 100_000 + "a"
        for option in ("--config", "--init", "--prices"):
            for text in (f"\n{key} = 1", f"\n[{key}]", f"\na = {{{key} = 1}}"):
                with self.subTest(option=option, text=text[:8]):
                    self.assertRegex(self.refusal(option, text), "line 2: .*nested more than 32 levels")

    def test_deep_json_is_refused_for_its_depth(self):
        self.assertIn("nested more than 16 levels", self.refusal("--init", '{"a":' + "[" * 1_000_000))


if __name__ == "__main__":
    unittest.main(verbosity=2)
