"""Holds docs/reference/openapi.json, and the Python package, against the running server."""

import contextlib
import dataclasses
import http.client
import json
import re
import unittest
from unittest import mock

import jsonschema
import openapi_spec_validator

from python_package import ROOT, strata_storage
from strata_server import wait_for

PUBLISHED = json.loads((ROOT / "docs/reference/openapi.json").read_text())
PROFILE = {"first_byte_ms": {"read": {"median": "1ms", "p99": 2.5}}, "upload_per_second": "1G",
           "limits": [{"per": "bucket", "of": "write", "rate": "1000", "burst": 9}], "sources": ["a guess"]}


def setUpModule():
    global strata
    strata = unittest.enterModuleContext(strata_storage.Emulator("--buckets", "box"))


def send(method, path, body=None):
    with contextlib.closing(http.client.HTTPConnection(strata.listeners["s3"], timeout=120)) as connection:
        connection.request(method, "/_strata/v1/" + path, None if body is None else json.dumps(body))
        response = connection.getresponse()
        return response.status, json.load(response)


def closed(node):
    """The same schemas, but a member that they do not name is an error."""
    if isinstance(node, list):
        return [closed(one) for one in node]
    if not isinstance(node, dict):
        return node
    more = {"additionalProperties": False} if "properties" in node else {}
    return {**{name: closed(one) for name, one in node.items()}, **more}


class Contract:
    """Checks calls against a document, and knows which operations were not called."""

    def __init__(self, document):
        self.document = closed(document)
        self.uncalled = {one["operationId"] for methods in document["paths"].values() for one in methods.values()}

    def validate(self, value, message):
        schema = {**message["content"]["application/json"]["schema"], "components": self.document["components"]}
        jsonschema.Draft202012Validator(schema).validate(value)

    def check(self, method, path, body, response, status=None):
        paths = self.document["paths"]
        # A fixed segment sorts before a parameter.
        pattern = min(one for one in paths if re.fullmatch(re.sub(r"{\w+}", "[^/]+", one), "/v1/" + path))
        operation = paths[pattern][method.lower()]
        if body is not None or operation.get("requestBody", {}).get("required"):
            self.validate(body, operation["requestBody"])
        self.validate(response, operation["responses"][str(status or min(operation["responses"]))])
        self.uncalled.discard(operation["operationId"])


class Published(unittest.TestCase):
    def setUp(self):
        strata.reset()
        self.contract = Contract(PUBLISHED)

    def call(self, method, path, **body):
        status, response = send(method, path, body or None)
        self.assertLess(status, 300, response)
        self.contract.check(method, path, body or None, response, status)
        return response

    def test_the_file_is_what_the_server_says(self):
        self.assertTrue(self.call("GET", "openapi.json") == PUBLISHED, "run tools/openapi.py, and commit the file")

    def test_it_is_valid_openapi(self):
        openapi_spec_validator.OpenAPIV31SpecValidator(PUBLISHED).validate()
        openapi_spec_validator.OpenAPIV31SpecValidator(strata._control.call("GET", "openapi.json")).validate()

    def test_the_network_has_no_other_route(self):
        for path, methods in strata._control.call("GET", "openapi.json")["paths"].items():
            for method in methods.keys() - PUBLISHED["paths"].get(path, {}).keys():
                status, response = send(method.upper(), re.sub(r"{\w+}", "x", path).removeprefix("/v1/"))
                self.assertEqual(status, 404, path)
                self.assertIn("the control API has no", response["error"]["message"])

    def test_failures_have_their_schema(self):
        for expected, method, path in ((400, "POST", "faults"), (404, "GET", "faults/0"), (405, "PUT", "clock")):
            status, response = send(method, path)
            self.assertEqual(status, expected)
            self.contract.validate(response, self.contract.document["components"]["responses"]["Failure"])

    def test_every_operation_keeps_to_its_schemas(self):
        self.call_faults_and_profiles()
        self.call_volumes()
        self.call_snapshots()
        strata.s3().put_object(Bucket="box", Key="k", Body=b"x")
        self.assertEqual(self.call("POST", "requests/find", key="k", status="2xx", wait_ms=60_000)["count"], 1)
        self.call("POST", "clock", advance="1d")
        for path in ("requests", "requests/ignored", "cost", "cost/traffic", "clock", "openapi.json"):
            self.call("GET", path)
        self.call("DELETE", "requests")
        self.call("POST", "cost/mark")
        self.call("POST", "reset")
        self.call("POST", "states/one/save")
        self.call("POST", "states/one/restore")
        self.call("GET", "states")
        self.call("DELETE", "states/one")
        self.assertEqual(self.contract.uncalled, set())

    def call_faults_and_profiles(self):
        rule = self.call("POST", "faults", effect="delay", delay="5ms", p99=7.5, probability="5%", seed="3", times=2)
        self.call("POST", "faults", api="s3", operation="Put*", key=7, error="Own", status="418", bytes="1K", after=1)
        self.assertEqual(self.call("PUT", "profiles/own", **PROFILE)["profiles"]["own"], PROFILE)
        self.call("POST", "profiles", profile="own", bucket="box")
        for path in ("faults", "faults/operations", "faults/" + rule["id"], "profiles"):
            self.call("GET", path)
        self.call("DELETE", "faults/" + rule["id"])
        self.call("DELETE", "faults")

    def call_volumes(self):
        self.call("POST", "volumes", name="new", size_bytes=1 << 20, layers=["volatile-cache"])
        self.call("POST", "volumes/new/rename", to="db")
        self.call("POST", "volumes/db/set", iops=1000)
        self.call("POST", "volumes/db/resize", size_bytes=2 << 20)
        self.call("POST", "volumes/db/fsck", read=True)
        self.call("POST", "volumes/db/power-cut", keep="random", seed=7)
        for path in ("volumes", "volumes/db", "volumes/db/nbd", "volumes/db/power-cut"):
            self.call("GET", path)
        self.call("POST", "volumes/db/power-cut", at_write=100)
        self.call("DELETE", "volumes/db/power-cut")
        self.call("POST", "volumes", name="secret", size_bytes=1 << 20, encrypted=True)
        self.call("DELETE", "volumes/secret")

    def run_job(self, action, **body):
        job = self.call("POST", "snapshots/" + action, **body)
        wait_for(lambda: self.call("POST", "snapshots/job", **job)["ended"], 120, "the job to end")
        return job

    def call_snapshots(self):
        self.run_job("create", volume="db", name="one")
        self.run_job("create", volume="db", name="two")
        self.run_job("verify", name="one")
        self.call("POST", "snapshots/list")
        self.call("POST", "snapshots/show", name="one")
        self.call("POST", "snapshots/diff", **{"from": "one", "to": "two"})
        self.call("POST", "snapshots/delete", name="two")
        self.call("POST", "snapshots/cancel", **self.run_job("collect"))
        self.call("POST", "snapshots/restore", name="one", volume="copy")
        self.call("POST", "snapshots/hydration")


class PythonPackage(unittest.TestCase):
    """The package calls the control socket, whose document has every route."""

    def setUp(self):
        strata.reset()
        self.contract = Contract(strata._control.call("GET", "openapi.json"))

    def test_its_records_have_the_members_that_the_server_promises(self):
        schemas = self.contract.document["components"]["schemas"]
        for record, name in ((strata_storage.Request, "JournalRecord"), (strata_storage.Event, "WatchedEvent")):
            for field in dataclasses.fields(record):
                promised = "required" if field.default is dataclasses.MISSING else "properties"
                self.assertIn(field.name, schemas[name][promised])

    def test_it_sends_and_reads_only_documented_members(self):
        plain_call = strata._control.call

        def checked_call(method, path, body=None):
            response = plain_call(method, path, body)
            given = body and {name: value for name, value in body.items() if value is not None}
            self.contract.check(method, path, given, response)
            return response

        self.enterContext(mock.patch.object(strata._control, "call", checked_call))
        strata.cost.mark()
        strata.requests.clear()
        with strata.events("box") as events, strata.profile(PROFILE), strata.fault("delay", delay=0.001) as fault:
            strata.s3().put_object(Bucket="box", Key="k", Body=b"x")
            self.assertEqual((events.wait(timeout=60).key, fault.hits, fault.matched), ("k", 1, 1))
        self.assertEqual(strata.requests.wait(key="k"), strata.requests(status=200))
        self.assertEqual(strata.cost().operations["PutObject"], strata.requests.count())
        self.assertLess(strata.clock.now(), strata.clock.advance("1h"))
        strata.run("user", "create", "app")
        self.assertEqual(len(strata._user_keys()), 1)
        strata.reset()


if __name__ == "__main__":
    unittest.main()
