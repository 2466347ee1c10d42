"""Azure's table of parameters, against the generated code of its SDKs and against a running server."""

import base64
import datetime
import functools
import json
import pathlib
import tempfile
import time
import unittest

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import padding, rsa

from emulated import Emulated
from parameters import azure_model
from parameters.azure_cases import case_of
from parameters.azure_run import Run
from parameters.azure_scenes import SCENES, SHARED
from parameters.check import ALL, Probe, TableCheck
from plain_http import Line


def entra_token(key):
    def encoded(raw):
        return base64.urlsafe_b64encode(raw).rstrip(b"=")
    claims = {"aud": "https://storage.azure.com", "exp": int(time.time()) + 3600}
    text = b".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256"}, claims))
    return (text + b"." + encoded(key.sign(text, padding.PKCS1v15(), hashes.SHA256()))).decode()


class AzureParameters(TableCheck, Emulated):
    api = "azure"
    unprobed = {(operation, "header:x-ms-rehydrate-priority"): "It needs delayed restores; see time_test.py."
                for operation in ("Set Blob Tier", "Copy Blob")}

    @classmethod
    def setUpClass(cls):
        key = rsa.generate_private_key(65537, 2048)
        key_file = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())) / "key.pem"
        key_file.write_bytes(key.public_key().public_bytes(serialization.Encoding.PEM,
                                                           serialization.PublicFormat.SubjectPublicKeyInfo))
        cls.arguments = ("--azure-token-key", str(key_file))
        super().setUpClass()
        cls.model = azure_model.described()
        cls.line = cls.enterClassContext(Line(cls.listeners["azure"]))
        cls.values = {"token": entra_token(key), "soon": datetime.date.today() + datetime.timedelta(days=3)}
        cls.s3.create_bucket(Bucket="locked", ObjectLockEnabledForBucket=True)
        Run(cls.line, **cls.values).prepare(SHARED)

    def described(self):
        return self.model

    def play(self, *arguments):
        return Run(self.line, **self.values).play(*arguments)

    def probes(self):
        listed = [("Get Blob" if entry.operation == ALL else entry.operation, entry) for entry in self.table.entries]
        described = [(operation, self.table.find(operation, name)) for operation, name in self.described_pairs()]
        for operation, entry in dict.fromkeys(listed + described):
            if entry and entry.use != "protocol" and (operation, entry.name) not in self.unprobed:
                scene = SCENES[operation]
                case = case_of(operation, scene, entry.name, entry.use)
                yield Probe(operation, entry.name, functools.partial(self.play, scene, case, entry.name), case.value,
                            error=case.error)


if __name__ == "__main__":
    unittest.main()
