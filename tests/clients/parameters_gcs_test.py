"""gcs.toml against Google's descriptions of Cloud Storage, and against a running server."""

import functools
import unittest

from emulated import Emulated
from parameters import google_model
from parameters.check import ALL, Probe, TableCheck
from parameters.gcs_scenes import Scene
from parameters.gcs_values import case_of
from plain_http import Line

# No package describes the XML API. These are the x-goog- request headers of its reference, each with one operation.
# x-goog-bypass-governance-retention belongs to a subresource that is refused.
XML_HEADERS = {
    ALL: "allowed-resources api-version content-sha256 custom-audit-key date project-id user-project",
    "batch": "", "GET Service": "", "HEAD Bucket": "", "DELETE Bucket": "",
    "PUT Bucket": "acl bucket-object-lock-enabled bucket-retention-period",
    "GET Bucket (List Objects)": "interop-list-objects-format",
    "POST Object": "resumable",
    "PUT Object": """content-length-range copy-source copy-source-generation copy-source-if-generation-match
        copy-source-if-match copy-source-if-metageneration-match copy-source-if-modified-since copy-source-if-none-match
        copy-source-if-unmodified-since custom-time encryption-algorithm encryption-key encryption-key-sha256
        encryption-kms-key-name hash if-generation-match if-metageneration-match meta-key metadata-directive
        object-lock-mode object-lock-retain-until-date storage-class""",
}
OF_S3_CLIENTS = [(operation, "header:x-amz-acl")
                 for operation in ("PUT Object", "POST Object", "Initiate a multipart upload")]
OF_S3_CLIENTS += [("GET Object", "query:versionId"), ("DELETE Object", "query:versionId")]
OF_S3_CLIENTS += [("PUT Object", f"header:x-amz-{name}") for name in """metadata-directive copy-source
    copy-source-if-match copy-source-if-modified-since copy-source-if-none-match
    copy-source-if-unmodified-since""".split()]


class Gcs(TableCheck, Emulated):
    api = "gcs"
    unprobed = {
        ("storage.buckets.getStorageLayout", "query:prefix"): "Only a policy sees it: gcs_effects_test.py has one.",
        ("storage.objects.move", "header:x-goog-gcs-idempotency-token"): "Only a repeat shows it: lake_calls_test.py.",
        **dict.fromkeys(OF_S3_CLIENTS, "It needs S3's signature: gcs_s3_clients_test.py has that."),
    }

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.line = cls.enterClassContext(Line(cls.listeners["gcs"]))
        cls.controls = {}
        Scene(cls.line).prepare()

    def described(self):
        described = {operation: set(names) for operation, names in google_model.described("storage").items()}
        for operation, names in XML_HEADERS.items():
            described.setdefault(operation, set()).update(f"header:x-goog-{name}" for name in names.split())
        return described

    def play(self, operation, entry, given, value):
        scene = Scene(self.line, given if value is None else {**given, entry.name: value})
        if value is not None or entry.use == "served" or operation.endswith("list"):
            return scene.play(operation)
        # Hundreds of parameters without effect have the same few controls.
        key = operation, repr(given)
        if key not in self.controls:
            self.controls[key] = scene.play(operation)
        return self.controls[key]

    def probes(self):
        pairs = [(entry.operation, entry) for entry in self.table.entries]
        pairs += [(operation, self.table.find(operation, name)) for operation, name in self.described_pairs()]
        for operation, entry in dict.fromkeys(pairs):
            if not entry or entry.use == "protocol" or (operation, entry.name) in self.unprobed:
                continue
            operation = "storage.managedFolders.get" if operation == ALL else operation
            case = case_of(operation, entry.name)
            # Each kind of upload has code of its own.
            kinds = [{}]
            if operation == "storage.objects.insert" and entry.use == "served" and "how" not in case.given:
                kinds += [{"how": "resumable"}] + [{"how": "media"}] * (not entry.name.startswith("body:"))
            for kind in kinds:
                yield Probe(operation, entry.name, functools.partial(self.play, operation, entry, case.given | kind),
                            case.value, error=case.error if entry.use == "served" else "")


if __name__ == "__main__":
    unittest.main()
