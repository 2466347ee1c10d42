"""The parameters of Azure's operations, from the generated code of the installed Blob and Data Lake SDKs."""

import ast
import collections
import importlib
import inspect
import pathlib
import re
import urllib.parse

LEASE_CALLS = "acquire_lease release_lease renew_lease change_lease break_lease"
# (package, group of operations): {Strata's name of an operation: the SDK's methods that call it}
OPERATIONS = {
    ("blob", "service"): {
        "Set Blob Service Properties": "set_properties", "Get Blob Service Properties": "get_properties",
        "Get Blob Service Stats": "get_statistics", "List Containers": "list_containers_segment",
        "Get User Delegation Key": "get_user_delegation_key", "Get Account Information": "get_account_info",
        "Blob Batch": "submit_batch", "Find Blobs by Tags": "filter_blobs"},
    ("blob", "container"): {
        "Create Container": "create", "Get Container Properties": "get_properties", "Delete Container": "delete",
        "Set Container Metadata": "set_metadata", "Get Container ACL": "get_access_policy",
        "Set Container ACL": "set_access_policy", "Restore Container": "restore", "Rename Container": "rename",
        "Blob Batch": "submit_batch", "Find Blobs by Tags": "filter_blobs", "Lease Container": LEASE_CALLS,
        "Get Account Information": "get_account_info", "Create Session": "create_session",
        "List Blobs": "list_blob_flat_segment list_blob_flat_segment_apache_arrow "
                      "list_blob_hierarchy_segment list_blob_hierarchy_segment_apache_arrow"},
    ("blob", "blob"): {
        "Get Blob": "download", "Get Blob Properties": "get_properties", "Delete Blob": "delete",
        "Undelete Blob": "undelete", "Set Blob Expiry": "set_expiry", "Set Blob Properties": "set_http_headers",
        "Set Immutability Policy": "set_immutability_policy", "Set Blob Legal Hold": "set_legal_hold",
        "Delete Immutability Policy": "delete_immutability_policy", "Set Blob Metadata": "set_metadata",
        "Lease Blob": LEASE_CALLS, "Snapshot Blob": "create_snapshot", "Copy Blob": "start_copy_from_url copy_from_url",
        "Abort Copy Blob": "abort_copy_from_url", "Set Blob Tier": "set_tier", "Get Blob Layout": "get_layout",
        "Get Account Information": "get_account_info", "Get Blob Tags": "get_tags", "Set Blob Tags": "set_tags"},
    ("blob", "block_blob"): {
        "Put Blob": "upload", "Put Blob From URL": "put_blob_from_url", "Put Block": "stage_block",
        "Put Block From URL": "stage_block_from_url", "Put Block List": "commit_block_list",
        "Get Block List": "get_block_list", "Query Blob Contents": "query"},
    ("blob", "append_blob"): {
        "Put Blob": "create", "Append Block": "append_block", "Append Block From URL": "append_block_from_url",
        "Seal Append Blob": "seal"},
    ("blob", "page_blob"): {
        "Put Blob": "create", "Put Page": "upload_pages clear_pages", "Put Page From URL": "upload_pages_from_url",
        "Get Page Ranges": "get_page_ranges get_page_ranges_diff", "Incremental Copy Blob": "copy_incremental",
        "Set Blob Properties": "resize update_sequence_number"},
    ("filedatalake", "service"): {"Filesystem List": "list_file_systems"},
    ("filedatalake", "file_system"): {
        "Filesystem Create": "create", "Filesystem Set Properties": "set_properties", "Filesystem Delete": "delete",
        "Filesystem Get Properties": "get_properties", "Path List": "list_paths",
        "List Blobs": "list_blob_hierarchy_segment"},
    ("filedatalake", "path"): {
        "Path Create": "create", "Path Lease": "lease", "Get Blob": "read", "Path Get Properties": "get_properties",
        "Path Update": "update set_access_control set_access_control_recursive flush_data append_data",
        "Path Delete": "delete", "Set Blob Expiry": "set_expiry", "Undelete Blob": "undelete"},
}


def head_of(builder):
    """What a function build_*_request assigns to _params[...] and _headers[...], and the query in its _url."""
    for node in ast.walk(builder):
        match node:
            case ast.Assign(targets=[ast.Name(id="_url")], value=ast.Constant(value=url)):
                yield from (f"query:{name}" for name, _ in urllib.parse.parse_qsl(url.partition("?")[2], True))
            case ast.Subscript(ctx=ast.Store()):
                place = {"_params": "query", "_headers": "header"}[node.value.id]
                name = node.slice.value
                # The SDKs spell maxresults in two ways.
                yield f"{place}:{name.lower() if place == 'header' or name == 'maxResults' else name}"
                if name == "Range":  # Blob's pipeline renames it
                    yield "header:x-ms-range"


def autorest_members(model):
    for member in model._attribute_map.values():
        xml, kind = member.get("xml", {}), member["type"].strip("[]")
        names = [xml.get("name", member["key"])]
        yield kind, [*names, xml.get("itemsName", kind)] if xml.get("wrapped") else names


def model_in(annotation):
    """The name of the model in a type such as Optional[list["_models.CorsRule"]], or "" for a scalar."""
    [kind] = re.findall(r"_models\.(\w+)", annotation) or [""]
    return kind


def typespec_members(model):
    """The SDK replaces some models with subclasses, so the members can be those of a base."""
    for owner in model.__mro__:
        for name, annotation in inspect.get_annotations(owner).items():
            field = vars(owner).get(name)
            if type(field).__name__ == "_RestField":
                xml = field._xml
                items = [xml["itemsName"]] if "itemsName" in xml and not xml["unwrapped"] else []
                yield model_in(str(annotation)), [xml["name"], *items]


def leaves(models, members_of, kind, path=()):
    model = getattr(models, kind, None)
    members = list(members_of(model)) if model and not issubclass(model, str) else []  # enumerations are strings
    if not members:
        yield "body:" + ".".join(path)
    for member_kind, names in members:
        yield from leaves(models, members_of, member_kind, (*path, *names))


def body_of(method, models):
    """The members of the model that a method serializes. AutoRest's code, which Data Lake has, gives it to
    self._serialize.body(). TypeSpec's, which Blob has, gives it to _get_element()."""
    types = {argument.arg: argument.annotation for argument in method.args.args + method.args.kwonlyargs}
    for call in calls_in(method):
        if getattr(call.func, "attr", "") == "body":
            kind = call.args[1].value
            item = kind.strip("[]")
            yield from leaves(models, autorest_members, item, (item,) if item != kind else ())
        elif getattr(call.func, "id", "") == "_get_element":
            yield from leaves(models, typespec_members, model_in(ast.unparse(types[call.args[0].id])))


def calls_in(function):
    return (node for node in ast.walk(function) if isinstance(node, ast.Call))


def functions_in(scope):
    return {node.name: node for node in scope.body if isinstance(node, ast.FunctionDef)}


def methods(package):
    """(group, method, its parameters) for each request that the package can build."""
    models = importlib.import_module(f"azure.storage.{package}._generated.models")
    for path in pathlib.Path(models.__file__).parents[1].glob("operations/*operations.py"):
        module = ast.parse(path.read_text())
        builders = {name: node for name, node in functions_in(module).items() if name.startswith("build_")}
        unused = set(builders)
        for owner in (node for node in module.body if isinstance(node, ast.ClassDef)):
            group = re.sub(r"\B(?=[A-Z])", "_", owner.name.removesuffix("Operations")).lower()
            for name, method in functions_in(owner).items():
                if called := builders.keys() & {getattr(call.func, "id", "") for call in calls_in(method)}:
                    unused -= called
                    head = {parameter for builder in called for parameter in head_of(builders[builder])}
                    yield group, name, {*head, *body_of(method, models)}
        if unused:
            raise LookupError(f"no method of {path} calls {sorted(unused)}")


def described():
    """{operation: names on the wire}. Raises unless OPERATIONS has exactly the SDKs' methods."""
    known = {(*group, method): operation for group, operations in OPERATIONS.items()
             for operation, names in operations.items() for method in names.split()}
    found = {(package, group, method): names for package in ("blob", "filedatalake")
             for group, method, names in methods(package)}
    if odd := set(known) ^ set(found):
        raise LookupError(f"only in the SDKs or only in OPERATIONS: {sorted(odd)}")
    parameters = collections.defaultdict(set)
    for key, names in found.items():
        parameters[known[key]] |= names
    return dict(parameters)
