"""Errors have the elements that the clouds give them, and a user's text in an error changes nothing else."""

import base64
import hashlib
import json
import unittest
import urllib.parse
import xml.etree.ElementTree

from plain_http import AMAZON, DEVELOPMENT, OWNER, Line, Request, shared_key
from strata_server import StrataServer

SSE = "x-amz-server-side-encryption"
MODE, UNTIL = "x-amz-object-lock-mode", "x-amz-object-lock-retain-until-date"
COPY = {"x-amz-copy-source": "box/k"}
# Parts of the server's own messages.
SENTENCES = ("notes; the region 'x'", "a; the service 'x'", "why we cannot check in", "Request date header too old",
             "The access ID you provided does not exist", "The request signature we calculated does not match",
             "rock' of 'ages", "a', use letters", "a: b; and c: d", "a) (ETag b)")


def md5(data):
    return base64.b64encode(hashlib.md5(data).digest()).decode()


def nested(path, text):
    for name in reversed(path.split("/")):
        text = f"<{name}>{text}</{name}>"
    return text


def tagging(*tags):
    return nested("Tagging/TagSet", "".join(f"<Tag><Key>{k}</Key><Value>{v}</Value></Tag>" for k, v in tags))


def lifecycle(*rules):
    return nested("LifecycleConfiguration", "".join(f"<Rule><Status>Enabled</Status><Filter/>{rule}</Rule>"
                                                    for rule in rules))


def notifications(*arns, event="s3:ObjectCreated:Put", name="prefix"):
    return nested("NotificationConfiguration", "".join(
        nested("QueueConfiguration", f"<Queue>{arn}</Queue><Event>{event}</Event>"
               + nested("Filter/S3Key/FilterRule", f"<Name>{name}</Name><Value>{number}</Value>"))
        for number, arn in enumerate(arns)))


def completion(*parts):
    return nested("CompleteMultipartUpload", "".join(
        f"<Part><PartNumber>{number}</PartNumber><ETag>{etag}</ETag></Part>" for number, etag in parts))


def customer_key(key=b"k" * 32, algorithm="AES256", digest=None):
    return {f"{SSE}-customer-algorithm": algorithm, f"{SSE}-customer-key": base64.b64encode(key).decode(),
            f"{SSE}-customer-key-md5": digest or md5(key)}


def argument(name, value=None):
    return {"ArgumentName": name} if value is None else {"ArgumentName": name, "ArgumentValue": value}


def elements_of(answer):
    return {child.tag.rpartition("}")[2]: child.text or "" for child in xml.etree.ElementTree.fromstring(answer.body)}


QUEUE = "arn:aws:sqs:us-east-1:000000000000:"
NO_QUEUE = "The destination queue does not exist"
EXPIRY = nested("Expiration/Days", 1)
# The last parameter is wrong.
WRONG_PARAMETERS = [
    "GET /box/k?versionId=", "GET /box/k?versionId=x", "PUT /box/k?versionId=x", "GET /box/k?partNumber=0",
    "GET /box?encoding-type=x", "GET /box?max-keys=-1", "GET /?max-buckets=0",
    "GET /box?versions&key-marker=k&version-id-marker=", "GET /box?versions&version-id-marker=null",
    "GET /box?uploads&key-marker=k&upload-id-marker=x",
]
# Of a PUT. The last header is wrong.
WRONG_HEADERS = [
    {"x-amz-copy-source": "box"}, {**COPY, "x-amz-metadata-directive": "x"}, {**COPY, "x-amz-tagging-directive": "x"},
    {"x-amz-tagging": "a=b!"}, {"x-amz-tagging": "a!=b"}, {"x-amz-acl": "x"}, {"x-amz-grant-read": "x"},
    {UNTIL: "2099-01-01T00:00:00Z", MODE: "x"}, {MODE: "GOVERNANCE", UNTIL: "x"}, {"x-amz-object-lock-legal-hold": "x"},
    {SSE: "x"}, {**customer_key(), SSE: "AES256"},
]
# The request, its headers, and the error's elements.
WRONG_HEADS = [
    ("GET /box?list-type=2&continuation-token=!", {}, argument("continuation-token")),
    ("GET /?bucket-region=x", {}, argument("bucket-region")),
    ("GET /box/k?partNumber=2", {}, {"PartNumberRequested": "2", "ActualPartCount": "1"}),
    ("GET /box/k?response-expires=a=—", {}, argument("response-expires", "a=—")),
    ("PUT /box/" + "k" * 1025, {}, {"Size": "1025", "MaxSizeAllowed": "1024"}),
    ("PUT /a-000000000000-us-east-1-an", {}, {"Header": "x-amz-bucket-namespace"}),
    ("PUT /new", {"x-amz-object-ownership": "x"}, argument("x-amz-object-ownership")),
    ("PUT /box/k", {"x-amz-storage-class": "x"}, {"StorageClassRequested": "x"}),
    ("PUT /box/k", {"content-md5": "x"}, {"Content-MD5": "x"}),
    ("PUT /box/k", {"content-md5": md5(b"x")}, {"ExpectedDigest": md5(b"x"), "CalculatedDigest": md5(b"")}),
    ("PUT /box/k?acl", {}, {"MissingHeaderName": "x-amz-acl"}),
    ("PUT /box/k", {"x-amz-grant-read": 'id="a is b"'}, argument("id", "a is b")),
    ("PUT /box/k", {"x-amz-grant-read": 'uri="Invalid id"'}, argument("uri", "Invalid id")),
    ("PUT /box/k", {MODE: "GOVERNANCE"}, argument(UNTIL)),
    ("DELETE /box/k", {"x-amz-bypass-governance-retention": "true"}, argument("x-amz-bypass-governance-retention")),
    ("PUT /box/k", customer_key(algorithm="x"), argument(SSE, "x")),
    ("PUT /box/k", customer_key(key=b"short"), argument(SSE)),
    ("PUT /box/k", customer_key(digest="x"), argument(SSE)),
    ("PUT /box/k", {f"{SSE}-customer-algorithm": "AES256"}, argument(SSE)),
    ("GET /box/k", {"if-match": "If-None-Match"}, {"Condition": "If-Match"}),
    ("PUT /box/k", {"if-none-match": "*"}, {"Condition": "If-None-Match"}),
    ("PUT /box/c", {**COPY, "x-amz-copy-source-if-none-match": "*"}, {"Condition": "x-amz-copy-source-If-None-Match"}),
    ("PUT /box/k", {"x-amz-if-match-size": "1"}, {"Header": "x-amz-if-match-size"}),
    ("OPTIONS /box/k", {"origin": "null"}, {"Method": "OPTIONS", "ResourceType": "OBJECT"}),
]
# The target of a PUT, its body, and the error's elements.
WRONG_DOCUMENTS = [
    ("/new", nested("CreateBucketConfiguration/LocationConstraint", "x!"), {"LocationConstraint": "x!"}),
    ("/box?tagging", tagging(("aws:a", "")), {"TagKey": "aws:a"}),
    ("/box/k?tagging", tagging(("aws:a", "")), {"TagKey": "aws:a"}),
    ("/box/k?tagging", tagging(("a", ""), ("a", "")), {"TagKey": "a"}),
    ("/box?lifecycle", lifecycle(nested("Expiration/Days", 0)), argument("Days")),
    ("/box?lifecycle", lifecycle(nested("Expiration/Date", "2099-01-01T01:00:00Z")),
     argument("Date", "2099-01-01T01:00:00.000Z")),
    ("/box?lifecycle", lifecycle(*[nested("ID", "a") + EXPIRY] * 2), argument("ID")),
    ("/box?lifecycle", lifecycle(nested("ID", "a" * 256) + EXPIRY), argument("ID")),
    ("/box?website", nested("WebsiteConfiguration", ""), argument("IndexDocument", "null")),
    ("/box?website", nested("WebsiteConfiguration/IndexDocument/Suffix", "/"), argument("IndexDocument", "/")),
    ("/box?notification", notifications("x"), argument("Queue", "x")),
    ("/box?notification", notifications(QUEUE + "a", event="x"), argument("Event", "x")),
    ("/box?notification", notifications(QUEUE + "a", name="x"), argument("FilterRule.Name", "x")),
    ("/box?notification", notifications(QUEUE + "a"), {"ArgumentName1": QUEUE + "a", "ArgumentValue1": NO_QUEUE}),
    ("/box?notification", notifications(QUEUE + "a", QUEUE + "b"),
     {"ArgumentName1": QUEUE + "a", "ArgumentValue1": NO_QUEUE,
      "ArgumentName2": QUEUE + "b", "ArgumentValue2": NO_QUEUE}),
]


class Served(unittest.TestCase):
    arguments: tuple[str, ...] = ()

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(StrataServer(arguments=["--new-buckets", "open", *cls.arguments]))
        cls.send("PUT /box")
        cls.send("PUT /box/k", body="text")

    @classmethod
    def send(cls, call, headers=(), body=""):
        request = Request.to(*call.split(), headers={"content-md5": md5(body.encode()), **dict(headers)},
                             body=body.encode())
        with Line(cls.server.s3_address) as line:
            return line.send(AMAZON.in_header(request, line.host, OWNER))

    def expect(self, details, call, headers=(), body=""):
        """The error has just these elements, in this order, besides those that all errors have."""
        with self.subTest(call=call[:80], headers=headers, body=body):
            elements = elements_of(self.send(call, headers, body))
            usual = ("Code", "Message", "Resource", "RequestId", "HostId")
            self.assertEqual([one for one in elements.items() if one[0] not in usual], list(details.items()), elements)

    def begin_upload(self):
        return elements_of(self.send("POST /box/parts?uploads"))["UploadId"]


class Elements(Served):
    arguments = ("--s3-checks", "strict")

    def test_a_wrong_parameter_is_named(self):
        for call in WRONG_PARAMETERS:
            self.expect(argument(*Request.to(*call.split()).query.popitem()), call)

    def test_a_wrong_header_is_named(self):
        for headers in WRONG_HEADERS:
            self.expect(argument(*dict(headers).popitem()), "PUT /box/new", headers)

    def test_other_faults_of_a_head(self):
        for call, headers, details in WRONG_HEADS:
            self.expect(details, call, headers)

    def test_faults_of_a_document(self):
        for target, body, details in WRONG_DOCUMENTS:
            self.expect(details, "PUT " + target, body=body)

    def test_faults_of_parts(self):
        upload = self.begin_upload()
        target, etag = f"/box/parts?uploadId={upload}", hashlib.md5(b"x").hexdigest()
        for number in (1, 2):
            self.send(f"PUT {target}&partNumber={number}", body="x")
        for wrong in ("x", "bytes=0-99"):
            self.expect(argument("x-amz-copy-source-range", wrong), f"PUT {target}&partNumber=3",
                        {**COPY, "x-amz-copy-source-range": wrong})
        self.expect({"UploadId": upload}, "POST " + target, body=completion((2, etag), (1, etag)))
        self.expect({"PartNumber": "1", "ProposedSize": "1", "MinSizeAllowed": "5242880", "ETag": etag},
                    "POST " + target, body=completion((1, etag), (2, etag)))


class ExactElements(Served):
    arguments = ("--like", "aws")

    def test_the_expected_digest_is_in_hex_except_for_a_part(self):
        part = f"/box/parts?partNumber=1&uploadId={self.begin_upload()}"
        for target, expected in (("/box/k", hashlib.md5(b"x").hexdigest()), (part, md5(b"x"))):
            self.expect({"ExpectedDigest": expected, "CalculatedDigest": md5(b"")}, "PUT " + target,
                        {"content-md5": md5(b"x")})

    def test_a_bad_customer_key_has_no_value(self):
        self.expect(argument(SSE), "PUT /box/k", customer_key(key=b"short"))


class TextLikeOurs(Served):
    arguments = ("--azure", "127.0.0.1:0", "--azure-clients", "local", "--gcs", "127.0.0.1:0", "--gcs-clients", "local")

    def test_a_missing_key_gets_no_advice(self):
        with Line(self.server.status()["listeners"]["gcs"]) as google:
            for key in SENTENCES:
                quoted = urllib.parse.quote(key)
                self.assertEqual(elements_of(self.send("GET /box/" + quoted))["Message"],
                                 "The specified key does not exist.")
                answer = google.send(Request("GET", "/storage/v1/b/box/o/" + quoted))
                self.assertEqual(json.loads(answer.body)["error"]["message"], "No such object: box/" + key)

    def test_a_header_gets_no_advice(self):
        for text in SENTENCES:
            answer = self.send("PUT /box/k", {"x-amz-grant-read": f'id="{text}"'})
            self.assertEqual(elements_of(answer)["Message"], "Invalid id")

    def test_a_tag_is_repeated_whole(self):
        for text in (sentence + "!" for sentence in SENTENCES):
            self.expect({"TagKey": text}, "PUT /box/k?tagging", body=tagging((text, "")))
            self.expect({"TagKey": "song", "TagValue": text}, "PUT /box/k?tagging", body=tagging(("song", text)))

    def test_an_etag_is_repeated_whole(self):
        upload = self.begin_upload()
        for etag in ("a) b", "it comes after"):
            self.expect({"UploadId": upload, "PartNumber": "1", "ETag": etag}, f"POST /box/parts?uploadId={upload}",
                        body=completion((1, etag)))

    def test_azure_names_only_the_wrong_parameter(self):
        with Line(self.server.status()["listeners"]["azure"]) as line:
            request = Request("GET", f"/{DEVELOPMENT.name}/box",
                              {"restype": "container", "comp": "list", "include": "a\nHeaderName:x"})
            elements = elements_of(line.send(shared_key(request, DEVELOPMENT)))
        self.assertEqual(list(elements.items())[2:], [("QueryParameterName", "include")])


if __name__ == "__main__":
    unittest.main()
