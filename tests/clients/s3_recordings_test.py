"""S3's responses where recordings from AWS differ from what other servers do: by default, and like LocalStack."""

import base64
import http.client
import itertools
import unittest
import unittest.mock
import xml.etree.ElementTree
from collections.abc import Callable
from typing import Any

import boto3
from botocore.exceptions import ClientError

from s3_wire import Wire
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer

NUMBERS = itertools.count()
Fields = dict[str, Any]
CUSTOMER_KEY = {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": "k" * 32}


def error_of(call: Callable[..., Any], **arguments: Any) -> Fields:
    try:
        call(**arguments)
    except ClientError as error:
        return dict(error.response["Error"])
    return {}


def elements_of(document: bytes) -> Fields:
    return {child.tag: child.text for child in xml.etree.ElementTree.fromstring(document or "<None/>")}


class Defaults(unittest.TestCase):
    AS_AWS = False
    server: Any
    s3: Any

    @classmethod
    def setUpClass(cls) -> None:
        like = ["--like", "localstack"] if cls.AS_AWS else []
        cls.server = StrataServer(arguments=["--new-buckets", "open", "--cors", "off", *like])
        cls.addClassCleanup(cls.server.__exit__)
        cls.server.start()
        cls.s3 = cls.server.boto3()

    def setUp(self) -> None:
        self.bucket = f"recorded-{next(NUMBERS)}"
        self.s3.create_bucket(Bucket=self.bucket)
        self.at = {"Bucket": self.bucket, "Key": "k"}
        self.etag = self.s3.put_object(**self.at, Body=b"text")["ETag"]
        self.wire = Wire(self.server.s3_address, ACCESS_KEY, SECRET_KEY)
        self.addCleanup(self.wire.close)

    def says(self, told: Fields, **wanted: Any) -> None:
        self.assertEqual({name: told.get(name) for name in wanted}, wanted, told)

    def only_aws_says(self, told: Fields, **wanted: Any) -> None:
        self.says(told, **(wanted if self.AS_AWS else dict.fromkeys(wanted)))

    def client(self, region: str) -> Any:
        return boto3.client("s3", region, endpoint_url=self.server.endpoint, aws_access_key_id=ACCESS_KEY,
                            aws_secret_access_key=SECRET_KEY)

    def send(self, method: str, url: str, headers: dict[str, str], body: str = "") -> Fields:
        """The response's headers and the elements of its document."""
        line = http.client.HTTPConnection(self.server.s3_address, timeout=20)
        self.addCleanup(line.close)
        line.request(method, url.removeprefix(self.server.endpoint), body.encode(), headers)
        response = line.getresponse()
        return {**dict(response.getheaders()), **elements_of(response.read())}

    def post(self, key: str, conditions: list[Any], fields: Fields | None = None) -> Fields:
        form = self.s3.generate_presigned_post(self.bucket, key, fields, conditions)
        body = "".join(f'--B\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'
                       for name, value in {**form["fields"], "file": "x"}.items())
        return self.send("POST", form["url"], {"Content-Type": "multipart/form-data; boundary=B"}, body + "--B--\r\n")

    def upload(self, **options: str) -> tuple[Fields, str]:
        """The arguments that complete an upload of one part, and the part's CRC32."""
        upload = {**self.at, "UploadId": self.s3.create_multipart_upload(**self.at, **options)["UploadId"]}
        key = {name: value for name, value in options.items() if name in CUSTOMER_KEY}
        part = self.s3.upload_part(**upload, **key, PartNumber=1, Body=b"part", ChecksumAlgorithm="CRC32")
        parts = {"Parts": [{"PartNumber": 1, "ETag": part["ETag"]}]}
        return {**upload, "MultipartUpload": parts}, part["ChecksumCRC32"]

    def test_listings(self) -> None:
        s3, bucket = self.s3, {"Bucket": self.bucket}
        first, _ = (s3.create_multipart_upload(**bucket, Key=key)["UploadId"] for key in ("a/1", "b"))
        listed = s3.list_multipart_uploads(**bucket, UploadIdMarker=first)
        self.says(listed, Prefix=None, UploadIdMarker="")
        for upload in (listed["Uploads"][0], s3.list_parts(**bucket, Key="a/1", UploadId=first)):
            self.assertIn("DisplayName", upload["Initiator"])
            self.assertNotEqual("DisplayName" in upload["Owner"], self.AS_AWS)
        self.says(s3.list_multipart_uploads(**bucket, Delimiter="/", MaxUploads=1), IsTruncated=True,
                  NextKeyMarker="a/")
        self.only_aws_says(error_of(s3.list_multipart_uploads, **bucket, KeyMarker="b", UploadIdMarker=first),
                           Code="InvalidArgument", Message="Invalid uploadId marker", ArgumentValue=first)
        s3.abort_multipart_upload(**bucket, Key="a/1", UploadId=first)
        self.says(s3.list_multipart_uploads(**bucket, KeyMarker="a/1", UploadIdMarker=first), NextKeyMarker="b")
        s3.put_object(**bucket, Key="l")
        token = s3.list_objects_v2(**bucket, MaxKeys=1)["NextContinuationToken"]
        self.says(s3.list_objects_v2(**bucket, StartAfter="a", ContinuationToken=token),
                  StartAfter=None if self.AS_AWS else "a")

    def test_a_missing_destination_of_events(self) -> None:
        rules = [{"QueueArn": "arn:aws:sqs:us-east-1:000000000000:missing", "Events": ["s3:ObjectCreated:*"]}]
        message = error_of(self.s3.put_bucket_notification_configuration, Bucket=self.bucket,
                           NotificationConfiguration={"QueueConfigurations": rules})["Message"]
        reason = "" if self.AS_AWS else f": {rules[0]['QueueArn']}: The destination queue does not exist"
        self.assertEqual(message, "Unable to validate the following destination configurations" + reason)

    def test_regions(self) -> None:
        create = self.client("us-west-1").create_bucket
        self.only_aws_says(
            error_of(create, Bucket="east", CreateBucketConfiguration={"LocationConstraint": "us-east-1"}),
            Message="The us-east-1 location constraint is incompatible for the region specific endpoint this request "
                    "was sent to.")
        self.says(error_of(create, Bucket="moon", CreateBucketConfiguration={"LocationConstraint": "moon"}),
                  Code="IllegalLocationConstraintException" if self.AS_AWS else "InvalidLocationConstraint")
        create(Bucket="west", CreateBucketConfiguration={"LocationConstraint": "us-west-1"})
        self.only_aws_says(error_of(self.s3.create_bucket, Bucket="west"), Code="BucketAlreadyOwnedByYou")
        self.assertTrue(self.wire.request("GET", "/" + self.bucket, {"location": ""}).body.endswith(b'01/"/>'))
        with unittest.mock.patch("s3_wire.REGION", "aws-global"):
            self.wire.key_day = None
            self.only_aws_says(elements_of(self.wire.request("PUT", "/global").body),
                               Code="AuthorizationHeaderMalformed", Region="us-east-1")
        everywhere = self.client("aws-global")
        everywhere.create_bucket(Bucket="global")
        self.says(everywhere.head_bucket(Bucket="global"), BucketRegion="us-east-1")

    def test_buckets(self) -> None:
        s3 = self.s3
        self.assertEqual(self.wire.request("HEAD", "/" + self.bucket).headers["content-type"], "application/xml")
        self.says(error_of(s3.put_object_lock_configuration, Bucket=self.bucket), Code="MissingRequestBodyError")
        self.says(error_of(s3.put_object_lock_configuration, Bucket=self.bucket, ObjectLockConfiguration={}),
                  Code="MalformedXML")
        s3.create_bucket(Bucket="with.dot")
        self.says(error_of(s3.put_bucket_accelerate_configuration, Bucket="with.dot",
                           AccelerateConfiguration={"Status": "Fast"}), Code="InvalidRequest")
        self.says(self.send("OPTIONS", f"/{self.bucket}/k", {"Origin": "http://page.test"}), ResourceType="BUCKET",
                  **{"x-amz-bucket-region": None})

    def test_grantees(self) -> None:
        owner = self.s3.get_object_acl(**self.at)["Owner"]
        grant: Fields = {"Grantee": {"ID": owner["ID"], "Type": "CanonicalUser"}, "Permission": "FULL_CONTROL"}
        acl = {**self.at, "AccessControlPolicy": {"Owner": owner, "Grants": [grant]}}
        self.s3.put_object_acl(**acl)
        self.says(error_of(self.s3.put_object_acl, **acl, ACL="private"), Code="UnexpectedContent")
        self.says(error_of(self.s3.put_object_acl, **self.at, AccessControlPolicy={}), Code="MalformedACLError")
        grant["Grantee"]["Type"] = "Robot"
        self.only_aws_says(error_of(self.s3.put_object_acl, **acl), Code="MalformedACLError")

    def test_checksums_of_an_upload_without_an_algorithm(self) -> None:
        complete = self.s3.complete_multipart_upload
        upload, crc = self.upload()
        upload["MultipartUpload"]["Parts"][0]["ChecksumCRC32"] = crc
        self.only_aws_says(error_of(complete, **upload), Code="InvalidPart", PartNumber="1")
        self.only_aws_says(error_of(complete, **self.upload()[0], ChecksumType="FULL_OBJECT"), Code="InvalidRequest")
        upload, _ = self.upload()
        self.says(error_of(complete, **upload, ChecksumCRC64NVME="AAAAAAAAAAA="), Code="BadDigest")
        self.says(error_of(complete, **upload, ChecksumCRC32=crc + "-2"), Code=None if self.AS_AWS else "BadDigest")

    def test_checksums_of_the_full_object(self) -> None:
        complete = self.s3.complete_multipart_upload
        upload, crc = self.upload(ChecksumAlgorithm="CRC32", ChecksumType="FULL_OBJECT")
        wrong = {"Code": "BadDigest", "Message": "The crc32 you specified did not match the calculated checksum."}
        for stated in ({"ChecksumCRC32": "AAAAAA=="}, {"ChecksumCRC32C": crc}):
            self.says(error_of(complete, **upload, **stated, ChecksumType="FULL_OBJECT"), **wrong)
        self.only_aws_says(error_of(complete, **upload, ChecksumCRC32=crc), **wrong)
        for _ in ("completed", "repeated"):
            self.says(complete(**upload, ChecksumCRC32=crc, ChecksumType="FULL_OBJECT"), ChecksumCRC32=crc)

    def test_copies_and_versions(self) -> None:
        s3, path = self.s3, f"/{self.bucket}/copy"
        self.wire.request("PUT", path, headers={"x-amz-copy-source": f"{self.server.endpoint}/{self.bucket}/k"})
        self.assertEqual(self.wire.request("GET", path, headers={"if-match": self.etag[1:]}).body, b"text")
        misspelt = self.wire.request("PUT", path, {"UploadId": "u", "PartNumber": 1})
        self.assertEqual((misspelt.status, misspelt.headers.get("content-type")), (200, None))
        s3.put_bucket_versioning(Bucket=self.bucket, VersioningConfiguration={"Status": "Enabled"})
        copy = s3.copy_object(**self.at, CopySource=self.at, MetadataDirective="REPLACE")
        self.says(copy, CopySourceVersionId=None)
        for _ in ("deleted", "repeated"):
            s3.delete_object(**self.at, VersionId=copy["VersionId"])
        made_up = copy["VersionId"][:-4] + "0000"
        self.only_aws_says(error_of(s3.delete_object, **self.at, VersionId=made_up), Code="InvalidArgument",
                           ArgumentValue=made_up)
        named = [{"Key": key, "VersionId": made_up} for key in ("k", "none")]
        errors = s3.delete_objects(Bucket=self.bucket, Delete={"Objects": named}).get("Errors", [])
        self.assertEqual([error["Code"] for error in errors], ["NoSuchVersion"] * 2 if self.AS_AWS else [])

    def test_presigned_urls(self) -> None:
        url = self.s3.generate_presigned_url("put_object", {**self.at, "Metadata": {"a": "1"}})
        signed = {"x-amz-meta-a": "1"}
        self.assertIn("\nx-amz-meta-a:\n", self.send("PUT", url, {})["CanonicalRequest"])
        self.says(self.send("PUT", url + "&x-amz-meta-a=2", signed), Code="SignatureDoesNotMatch")
        self.says(self.send("PUT", url, {"x-amz-acl": "private", "x-amz-date": "0"}),
                  HeadersNotSigned="x-amz-acl, x-amz-date")
        self.only_aws_says(self.send("PUT", url, {**signed, "x-amz-user-agent": "a"}), Code="AccessDenied")
        self.says(self.send("PUT", url, signed), Code=None)

    def test_a_signed_url_cannot_give_a_header_two_values(self) -> None:
        def add_parameter(request: Any, **_: Any) -> None:
            request.url += "?x-amz-meta-a=2"

        s3 = self.server.boto3()
        s3.meta.events.register("before-sign.s3.PutObject", add_parameter)
        url = s3.generate_presigned_url("put_object", {**self.at, "Metadata": {"a": "1"}})
        self.says(self.send("PUT", url, {"x-amz-meta-a": "1"}), Code="InvalidArgument")

    def test_forms(self) -> None:
        for condition in (["eq", "key", "k"], ["eq", "$key", "other"], ["content-length-range", "few", "9"]):
            self.says(self.post("k", [condition]), Code="AccessDenied",
                      Message=f"Invalid according to Policy: Policy Condition failed: {condition}".replace("'", '"'))
        self.says(self.post("k", [{"a": "1", "b": "2"}]), Code="InvalidPolicyDocument")
        fields = {"Cache-Control": "é—👑", "x-amz-meta-A": "=?UTF-8?Q?a_b?="}
        self.post("a-${filename}", [["eq", "$" + name, value] for name, value in fields.items()], fields)
        self.says(self.s3.head_object(Bucket=self.bucket, Key="a-${filename}"), Metadata={"a": "a b"},
                  CacheControl="é =Q" if self.AS_AWS else "é—👑".encode().decode("latin-1"))

    def test_customer_keys(self) -> None:
        s3 = self.s3
        self.says(s3.complete_multipart_upload(**self.upload(**CUSTOMER_KEY)[0]),
                  ChecksumType=None if self.AS_AWS else "FULL_OBJECT")
        self.assertEqual(s3.get_object(**self.at, **CUSTOMER_KEY)["Body"].read(), b"part")
        encoded_twice = {**self.at, **CUSTOMER_KEY, "SSECustomerKey": base64.b64encode(b"k" * 32)}
        self.says(error_of(s3.get_object, **encoded_twice), Code="AccessDenied")
        self.says(error_of(s3.head_object, **encoded_twice), Code="403")
        self.says(error_of(s3.put_object, **encoded_twice), Code="InvalidArgument")
        self.says(error_of(s3.copy_object, **self.at, CopySource=self.at, CopySourceSSECustomerAlgorithm="ROT13",
                           CopySourceSSECustomerKey="k" * 32), ArgumentValue="ROT13")

    def test_the_default_kms_key(self) -> None:
        rule = {"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms"}, "BucketKeyEnabled": True}
        self.s3.put_bucket_encryption(Bucket=self.bucket, ServerSideEncryptionConfiguration={"Rules": [rule]})
        key = self.s3.put_object(**self.at)["SSEKMSKeyId"]
        self.assertRegex(key, ":key/[-0-9a-f]{36}$" if self.AS_AWS else ":key/aws/s3$")
        self.says(self.s3.put_object(**self.at, ServerSideEncryption="aws:kms", SSEKMSKeyId=key), SSEKMSKeyId=key,
                  BucketKeyEnabled=True)

    def test_wording(self) -> None:
        s3 = self.s3
        self.says(error_of(s3.put_object, **self.at, IfMatch="a", IfNoneMatch="*"), Header="If-Match,If-None-Match",
                  additionalMessage="Multiple conditional request headers present in the request")
        self.says(error_of(s3.put_bucket_website, Bucket=self.bucket,
                           WebsiteConfiguration={"IndexDocument": {"Suffix": "a/b"}}), ArgumentValue="a/b")
        for error, of_aws in [
                (error_of(s3.put_object, **self.at, ACL="mine"), None),
                (error_of(s3.get_object, **self.at, ExpectedBucketOwner="9" * 12), "Access Denied"),
                (error_of(s3.copy_object, **self.at, CopySource="k"), "Invalid copy source object key"),
                (error_of(s3.create_bucket, Bucket="owned", ObjectOwnership="Mine"),
                 "Invalid x-amz-object-ownership header: Mine"),
                (error_of(s3.complete_multipart_upload, **self.upload()[0], MpuObjectSize=9),
                 "The provided 'x-amz-mp-object-size' header value 9 does not match what was computed: 4")]:
            self.assertEqual(error["Message"] == of_aws, self.AS_AWS, error)


class LikeLocalStack(Defaults):
    AS_AWS = True


if __name__ == "__main__":
    unittest.main()
