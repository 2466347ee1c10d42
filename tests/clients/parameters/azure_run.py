"""Plays a scene of azure_scenes.py with one parameter set, and returns what a client sees."""

import dataclasses
import re
import string
import uuid
from xml.etree import ElementTree

from parameters.check import Failure
from plain_http import AZURE_VERSION, DEVELOPMENT, Request

VARYING_HEADERS = {"date", "etag", "last-modified", "x-ms-request-id", "x-ms-version-id", "x-ms-snapshot",
                   "x-ms-creation-time", "x-ms-access-tier-change-time", "x-ms-copy-id", "x-ms-copy-completion-time"}
# An echo of the request shows no effect.
ECHOED_HEADERS = {"x-ms-encryption-key-sha256"}
ECHOED_OR_VARYING_ELEMENTS = re.compile(r"<(Prefix|Marker|MaxResults|Delimiter|Where|LastSyncTime)>[^<]*</\1>")
CAPTURED_HEADERS = {"snapshot": "x-ms-snapshot", "version": "x-ms-version-id", "marker": "x-ms-continuation"}
CAPTURED_ELEMENTS = {"marker": "NextMarker", "deletion": "DeletionId"}


def with_parameter(request, full_name, value):
    place, name = full_name.split(":")
    if place == "query":
        return request.having({name: value})
    if place == "header":
        return request.having(headers={name.replace("*", "-a"): value})
    element = root = ElementTree.fromstring(request.body)
    for part in name.split("."):
        child = element.find(part)
        element = ElementTree.SubElement(element, part) if child is None else child
    element.text = value
    return dataclasses.replace(request, body=ElementTree.tostring(root))


def visible(answer):
    if answer.status >= 300:
        return Failure(answer.status, answer.headers["x-ms-error-code"], answer.body.decode())
    if answer.headers.get_content_maintype() == "multipart":
        return re.findall(rb"HTTP/1.1 \d+", answer.body)
    hidden = VARYING_HEADERS | ECHOED_HEADERS | ({"content-length"} if answer.body else set())
    return (answer.status, {name: value for name, value in answer.headers.items() if name.lower() not in hidden},
            ECHOED_OR_VARYING_ELEMENTS.sub("", answer.body.decode("latin-1")))


class Run:
    def __init__(self, line, **values):
        self.line = line
        self.values = {"n": "n" + uuid.uuid4().hex, "url": f"http://{line.host}/{DEVELOPMENT.name}", **values}

    def fill(self, text):
        return string.Template(text).substitute(self.values)

    def send(self, request):
        headers = {"x-ms-version": AZURE_VERSION, "authorization": "Bearer $token", **request.headers}
        query, headers = ({name: self.fill(value) for name, value in pairs.items() if value is not None}
                          for pairs in (request.query, headers))
        answer = self.line.send(Request(request.method, self.fill(f"/{DEVELOPMENT.name}{request.path}"), query, headers,
                                        self.fill(request.body.decode()).encode()))
        for key, header in CAPTURED_HEADERS.items():
            if header in answer.headers:
                self.values.setdefault(key, answer.headers[header])
        for key, element in CAPTURED_ELEMENTS.items():
            if found := re.search(f"<{element}>([^<]+)".encode(), answer.body):
                self.values.setdefault(key, found[1].decode())
        if "etag" in answer.headers:
            self.values["etag"] = answer.headers["etag"]
        return answer

    def prepare(self, requests):
        for request in requests:
            answer = self.send(request)
            assert answer.status < 300, (request, answer.body)

    def play(self, scene, case, name, value):
        self.prepare(case.before or scene.before)
        call = (case.call or scene.call).having(headers=case.headers)
        result = visible(self.send(call if value is None else with_parameter(call, name, value)))
        # Abort Copy Blob has no better answer than this error.
        if case.error or isinstance(result, Failure) and result.code != "NoPendingCopyOperation":
            return result
        return [result, *(visible(self.send(request)) for request in case.after or scene.after)]
