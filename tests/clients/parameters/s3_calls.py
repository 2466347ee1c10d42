"""Sends S3's requests from a dictionary of parameters, which have the names that the table gives them."""

import base64
import functools
import hashlib
import hmac
import json
import urllib.parse
from xml.etree import ElementTree

import botocore.session

from plain_http import AMAZON, OWNER, Request

AMZ = "header:x-amz-"
DATA = "data"  # in place of a parameter's name: a body that is no XML
CONTROL = {"ListTagsForResource": "GET", "TagResource": "POST", "UntagResource": "DELETE"}


def base64_text(data):
    return base64.b64encode(data).decode()


def md5_text(data):
    return base64_text(hashlib.md5(data).digest())


@functools.cache
def model():
    return botocore.session.get_session().get_service_model("s3")


def at(place, parameters):
    return {name.removeprefix(place): value for name, value in parameters.items() if name.startswith(place)}


def root_name(operation):
    if operation in CONTROL:
        return operation + "Request"
    shape = model().operation_model(operation).input_shape
    return shape.members[shape.serialization["payload"]].serialization["name"]


def document(operation, members):
    """The empty path stands for the root alone."""
    root = ElementTree.Element(root_name(operation))
    for path, text in members.items():
        element = root
        for name in filter(None, path.split(".")):
            child = element.find(name)
            element = ElementTree.SubElement(element, name) if child is None else child
        element.text = text
    return ElementTree.tostring(root)


def with_key_headers(headers):
    """Adds the algorithm and the digest to each customer's key, as SDKs do."""
    added = {}
    for name, value in headers.items():
        if name.endswith("customer-key"):
            added |= {name + "-md5": md5_text(base64.b64decode(value)),
                      name.removesuffix("key") + "algorithm": "AES256"}
    return added | headers


def form(bucket, fields, data):
    conditions = [{name: value} for name, value in {"bucket": bucket, **fields}.items()]
    policy = base64_text(json.dumps({"expiration": "2100-01-01T00:00:00Z", "conditions": conditions}).encode())
    signature = base64_text(hmac.digest(OWNER.raw(), policy.encode(), "sha1"))
    fields = {**fields, "AWSAccessKeyId": OWNER.name, "policy": policy, "signature": signature, "file": data}
    body = "".join(f'--edge\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'
                   for name, value in fields.items()) + "--edge--\r\n"
    return Request("POST", "/" + bucket, {}, {"Content-Type": "multipart/form-data; boundary=edge"}, body.encode())


def send(line, operation, bucket, key, parameters):
    """A form gets the headers as fields."""
    headers, members = with_key_headers(at("header:", parameters)), at("body:", parameters)
    data = parameters.get(DATA, "")
    if operation == "PostObject":
        return line.send(form(bucket, {"key": key, "content-md5": md5_text(data.encode()), **headers, **members}, data))
    if operation in CONTROL:
        method, target = CONTROL[operation], "/v20180820/tags/" + urllib.parse.quote("arn:aws:s3:::" + bucket)
    else:
        http = model().operation_model(operation).http
        method = http["method"]
        target = http["requestUri"].replace("{Bucket}", bucket).replace("{Key+}", urllib.parse.quote(key))
    body = document(operation, members) if members else data.encode()
    query = at("query:", parameters)
    if body and "content-md5" not in map(str.lower, query):
        headers.setdefault("content-md5", md5_text(body))
    request = Request.to(method, target, body=body).having(query, headers)
    return line.send(AMAZON.in_header(request, line.host, OWNER))
