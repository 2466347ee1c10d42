"""Requests as mc and minio-go send them, and the archives that they carry."""

import hashlib
import hmac
import http.client
import io
import re
import tarfile
import time
import zipfile

from plain_http import AMAZON, OWNER, Answer

SNOWBALL = {"x-amz-meta-snowball-auto-extract": "true"}
EXTRACT = {"x-minio-extract": "true"}
PURGE = {"x-minio-force-delete": "true"}


def begin(server, method, target, headers=(), body=b"", keys=OWNER):
    """Returns the connection. The query is encoded already, and a repeated name's values are signed as they come."""
    path, _, query = target.partition("?")
    date = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    fields = {"host": server.s3_address, "x-amz-date": date, "user-agent": "MinIO (linux; amd64) minio-go/v7",
              "x-amz-content-sha256": hashlib.sha256(body).hexdigest(), **dict(headers)}
    names = sorted(fields)
    canonical = "\n".join([method, path, "&".join(sorted(query.split("&"), key=lambda pair: pair.split("=")[0])),
                           *(f"{name}:{fields[name]}" for name in names), "", ";".join(names),
                           fields["x-amz-content-sha256"]])
    text = "\n".join([AMAZON.algorithm, date, AMAZON.scope(date), hashlib.sha256(canonical.encode()).hexdigest()])
    signature = b"AWS4" + keys.raw()
    for step in *AMAZON.scope(date).split("/"), text:
        signature = hmac.digest(signature, step.encode(), "sha256")
    fields["authorization"] = (f"{AMAZON.algorithm} Credential={keys.name}/{AMAZON.scope(date)}, "
                               f"SignedHeaders={';'.join(names)}, Signature={signature.hex()}")
    connection = http.client.HTTPConnection(server.s3_address, timeout=60)
    connection.request(method, target, body, fields)
    return connection


def send(server, *request, **more):
    connection = begin(server, *request, **more)
    try:
        response = connection.getresponse()
        return Answer(response.status, response.headers, response.read())
    finally:
        connection.close()


def texts(response, element):
    return re.findall(f"<{element}>(.*?)</{element}>", response.body.decode())


def tar_of(files, mode="w", **pax):
    """files: pairs of name and content, which is None for a folder."""
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode=mode) as archive:
        for name, content in files:
            info = tarfile.TarInfo(name)
            info.type = tarfile.DIRTYPE if content is None else tarfile.REGTYPE
            info.size, info.pax_headers = len(content or b""), pax
            archive.addfile(info, io.BytesIO(content))
    return packed.getvalue()


def zip_of(files, method=zipfile.ZIP_DEFLATED):
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", method) as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return packed.getvalue()
