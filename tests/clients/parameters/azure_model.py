"""The parameters of Azure's operations, from the generated code of the installed Blob and Data Lake SDKs."""

import ast
import collections
import importlib
import pathlib

LEASE_CALLS = "acquire_lease release_lease renew_lease change_lease break_lease"
# (package, file of operations): {Strata's name of an operation: the SDK's methods that call it}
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
        "Get Account Information": "get_account_info",
        "List Blobs": "list_blob_flat_segment list_blob_flat_segment_apache_arrow "
                      "list_blob_hierarchy_segment list_blob_hierarchy_segment_apache_arrow"},
    ("blob", "blob"): {
        "Get Blob": "download", "Get Blob Properties": "get_properties", "Delete Blob": "delete",
        "Undelete Blob": "undelete", "Set Blob Expiry": "set_expiry", "Set Blob Properties": "set_http_headers",
        "Set Immutability Policy": "set_immutability_policy", "Set Blob Legal Hold": "set_legal_hold",
        "Delete Immutability Policy": "delete_immutability_policy", "Set Blob Metadata": "set_metadata",
        "Lease Blob": LEASE_CALLS, "Snapshot Blob": "create_snapshot", "Copy Blob": "start_copy_from_url copy_from_url",
        "Abort Copy Blob": "abort_copy_from_url", "Set Blob Tier": "set_tier", "Query Blob Contents": "query",
        "Get Account Information": "get_account_info", "Get Blob Tags": "get_tags", "Set Blob Tags": "set_tags"},
    ("blob", "block_blob"): {
        "Put Blob": "upload", "Put Blob From URL": "put_blob_from_url", "Put Block": "stage_block",
        "Put Block From URL": "stage_block_from_url", "Put Block List": "commit_block_list",
        "Get Block List": "get_block_list"},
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
    """What a function build_*_request assigns to _params[...] and _headers[...]."""
    for node in ast.walk(builder):
        if isinstance(node, ast.Subscript) and isinstance(node.ctx, ast.Store):
            place = {"_params": "query", "_headers": "header"}[node.value.id]
            name = node.slice.value
            # The SDKs spell maxresults in two ways.
            yield f"{place}:{name.lower() if place == 'header' or name == 'maxResults' else name}"


def leaves(models, kind, path):
    model = getattr(models, kind.strip("[]"), None)
    if model is None:
        yield "body:" + ".".join(path)
        return
    for member in model._attribute_map.values():
        xml = member.get("xml", {})
        names = [xml.get("name", member["key"])]
        if xml.get("wrapped"):
            names.append(xml.get("itemsName", member["type"].strip("[]")))
        yield from leaves(models, member["type"], (*path, *names))


def body_of(method, models):
    """The members of the model that a method gives to self._serialize.body()."""
    for node in ast.walk(method):
        if isinstance(node, ast.Call) and getattr(node.func, "attr", "") == "body":
            kind = node.args[1].value
            yield from leaves(models, kind, (kind.strip("[]"),) if kind.startswith("[") else ())


def methods(package):
    """(file, method, its parameters) for each request that the package can build."""
    models = importlib.import_module(f"azure.storage.{package}._generated.models")
    for path in pathlib.Path(models.__file__).parents[1].glob("operations/*operations.py"):
        top = ast.parse(path.read_text()).body
        members = [member for node in top if isinstance(node, ast.ClassDef) for member in node.body]
        functions = {node.name: node for node in top + members if isinstance(node, ast.FunctionDef)}
        for name, builder in functions.items():
            if name.startswith("build_"):
                method = name.removeprefix("build_").removesuffix("_request")
                yield (path.stem.removesuffix("operations").strip("_"), method,
                       {*head_of(builder), *body_of(functions[method], models)})


def described():
    """{operation: names on the wire}. Raises unless OPERATIONS has exactly the SDKs' methods."""
    known = {(*file, method): operation for file, operations in OPERATIONS.items()
             for operation, names in operations.items() for method in names.split()}
    found = {(package, file, method): names for package in ("blob", "filedatalake")
             for file, method, names in methods(package)}
    if odd := set(known) ^ set(found):
        raise LookupError(f"only in the SDKs or only in OPERATIONS: {sorted(odd)}")
    parameters = collections.defaultdict(set)
    for key, names in found.items():
        parameters[known[key]] |= names
    return dict(parameters)
