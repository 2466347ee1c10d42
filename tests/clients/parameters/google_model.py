"""The parameters of Google's methods, from the discovery documents in google-api-python-client."""

import importlib.resources
import json


def discovery(service):
    path = importlib.resources.files("googleapiclient") / f"discovery_cache/documents/{service}.v1.json"
    return json.loads(path.read_bytes())


def methods(resource):
    yield from resource.get("methods", {}).values()
    for inner in resource.get("resources", {}).values():
        yield from methods(inner)


def leaves(schemas, schema, path=(), around=()):
    if "$ref" in schema and schema["$ref"] not in around:
        yield from leaves(schemas, schemas[schema["$ref"]], path, (*around, schema["$ref"]))
    elif "items" in schema:
        yield from leaves(schemas, schema["items"], path, around)
    elif schema.get("properties"):
        for name, member in schema["properties"].items():
            yield from leaves(schemas, member, (*path, name), around)
    elif path:
        yield "body:" + ".".join(path), schema


def query(owner):
    return {f"query:{name}": one for name, one in owner.get("parameters", {}).items() if one["location"] == "query"}


def described(service):
    """{method's id: {name on the wire: its schema}}. Under "*" are the parameters that every method has."""
    document = discovery(service)
    return {"*": query(document)} | {
        method["id"]: query(method) | dict(leaves(document["schemas"], method.get("request", {})))
        for method in methods(document)}
