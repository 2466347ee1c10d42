"""Tokens with --oauth basic, and the ways to give Azure's three switches to a server."""

import base64
import datetime
import json
import os
import pathlib
import subprocess
import sys
import unittest

from azure.storage import blob as library

from emulated import Emulated
from launched import BINARY, Launched, ask
from plain_http import DEVELOPMENT, Line, Request

CLAIMS = {"aud": "https://storage.azure.com", "iss": "https://sts.windows.net/tenant/", "iat": 1, "nbf": 1.5,
          "exp": 4e9, "oid": "the-user", "tid": "the-tenant"}


def bearer(**changes):
    """An unsigned token. None removes a claim."""
    claims = {name: value for name, value in {**CLAIMS, **changes}.items() if value is not None}
    parts = (base64.urlsafe_b64encode(json.dumps(part).encode()).decode() for part in ({"alg": "none"}, claims))
    return "Bearer " + "".join(part.rstrip("=") + "." for part in parts)


class Tokens(Emulated):
    arguments = ("--oauth", "basic")

    def send(self, token, target="?comp=list", account=DEVELOPMENT.name, **headers):
        with Line(self.listeners["azure"], host=headers.pop("host", None)) as line:
            return line.send(Request.to("GET", f"/{account}/{target}", headers={"Authorization": token, **headers}))

    def test_audiences(self):
        for audience in ("https://storage.azure.com/", "e406a681-f3d4-42a8-90b6-c2b029497af1",
                         "https://devstoreaccount1.blob.core.windows.net/",
                         "https://devstoreaccount1.dfs.core.chinacloudapi.cn"):
            self.assertEqual(self.send(bearer(aud=audience)).status, 200, audience)

    def test_a_refusal_names_the_claim(self):
        for token, detail in (
                (bearer(exp=2), "expired"), (bearer(exp=-1e300), "expired"), (bearer(nbf=1e300), "Lifetime"),
                (bearer(iss="https://sts.windows.net.test/"), "issuer"), (bearer(aud="https://vault.test"), "audience"),
                (bearer(aud="https://another.blob.core.windows.net"), "audience"), ("Bearer a.b.c", "not supported"),
                *((bearer(**{name: None}), "not supported") for name in ("aud", "iss", "iat", "nbf", "exp"))):
            answer = self.send(token)
            self.assertEqual((answer.status, answer.headers["x-ms-error-code"]), (403, "AuthenticationFailed"))
            self.assertRegex(answer.body.decode(), "<AuthenticationErrorDetail>[^<]*" + detail)

    def test_only_local_clients_are_believed_or_learn_of_accounts(self):
        owner = self.server.client_environment()["AWS_ACCESS_KEY_ID"]
        for account, status in ((DEVELOPMENT.name, 200), (owner, 200), ("nobody", 404)):
            self.assertEqual(self.send(bearer(), account=account).status, status)
            for headers in ({"Via": "1.1 proxy"}, {"Origin": "https://page.example"}, {"host": "name.example"}):
                self.assertEqual(self.send(bearer(), account=account, **headers).status, 401, headers)

    def test_a_containers_acl_needs_the_key(self):
        self.assertEqual(self.send(bearer(), "box?restype=container&comp=acl").status, 403)

    def test_a_delegation_key_names_the_holder_and_ends(self):
        url = self.azure().get_container_client("box").upload_blob("delegated", b"x").url
        client = library.BlobServiceClient(self.azure().url, headers={"Authorization": bearer()})
        now, hour = datetime.datetime.now(datetime.timezone.utc), datetime.timedelta(hours=1)
        for end, status in ((now + hour, 200), (now - hour, 403)):
            key = client.get_user_delegation_key(now - 2 * hour, end)
            self.assertEqual((key.signed_oid, key.signed_tid), ("the-user", "the-tenant"))
            grant = library.generate_blob_sas(DEVELOPMENT.name, "box", "delegated", user_delegation_key=key,
                                              permission="r", expiry=now + hour)
            self.assertEqual(ask(f"{url}?{grant}")[0], status)

    def test_the_token_of_a_copys_source_is_checked(self):
        source = self.azure().get_container_client("box").upload_blob("source", b"x")
        copy = self.azure().get_blob_client("box", "copy")
        with self.assertRaisesRegex(Exception, "CannotVerifyCopySource"):
            copy.upload_blob_from_url(source.url, source_authorization=bearer(exp=2))
        copy.upload_blob_from_url(source.url, source_authorization=bearer())


PROGRAM = f"""
import os, pytest
from azure.storage.blob import BlobServiceClient

@pytest.fixture
def strata_arguments():
    return ["--oauth=basic", "--azure-versioning"]

def test_switches(strata_azure):
    url = BlobServiceClient.from_connection_string(strata_azure).url
    client = BlobServiceClient(url, headers=dict(Authorization="{bearer()}"))
    assert client.create_container("made").get_blob_client("k").upload_blob(b"x")["version_id"].endswith("Z")

if __name__ == "__main__":
    test_switches(os.environ["AZURE_STORAGE_CONNECTION_STRING"])
"""


class Switches(Launched):
    def azurite(self, *words):
        self.launch("azurite-blob", "--inMemoryPersistence", "--blobPort=0", *words)
        url = self.await_output(r"successfully listens on (\S+)\n")[1]
        return library.BlobServiceClient(f"{url}/{DEVELOPMENT.name}", headers={"Authorization": bearer()})

    def test_the_azurite_launcher(self):
        blob = self.azurite("--oauth", "Basic", "--azure-versioning").create_container("made").get_blob_client("k")
        self.assertRegex(blob.upload_blob(b"x")["version_id"], "Z$")
        with self.assertRaisesRegex(Exception, "--oauth basic"):
            self.azurite("--oauth", "other").create_container("made")

    def test_versions_exclude_a_hierarchical_namespace(self):
        both = ("--azure-hns", "--azure-versioning")
        for words in (("serve", *both), ("azurite", *both), ("exec", *both, "--", "/bin/true")):
            done = self.command(*words)
            self.assertEqual(done.returncode, 2)
            self.assertIn("exclude each other", done.stderr)

    def test_exec_and_the_fixtures(self):
        (self.folder / "test_it.py").write_text(PROGRAM)
        done = self.command("exec", "--oauth", "basic", "--azure-versioning", "--", sys.executable, "test_it.py")
        self.assertEqual(done.returncode, 0, done.stderr)
        package = pathlib.Path(__file__).resolve().parents[2] / "deploy/python"
        variables = {**self.variables, "PYTHONPATH": str(package), "STRATA_BINARY": os.path.abspath(BINARY),
                     "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
        done = subprocess.run([sys.executable, "-m", "pytest", "-p", "strata_storage.fixtures"], cwd=self.folder,
                              env=variables, capture_output=True, text=True, timeout=120, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
