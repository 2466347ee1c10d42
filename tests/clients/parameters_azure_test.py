"""Azure's table of parameters, against the generated code of its SDKs and against a running server."""

import datetime
import functools
import pathlib
import tempfile
import unittest

from emulated import Emulated
from entra_tokens import entra_token, new_signer
from parameters import azure_model
from parameters.azure_cases import case_of
from parameters.azure_run import Run
from parameters.azure_scenes import SCENES, SHARED
from parameters.check import ALL, Probe, TableCheck
from plain_http import Line


class AzureParameters(TableCheck, Emulated):
    api = "azure"
    unprobed = {(operation, "header:x-ms-rehydrate-priority"): "It needs delayed restores; see time_test.py."
                for operation in ("Set Blob Tier", "Copy Blob")}
    unprobed["Path Get Properties", "query:fsAction"] = "It needs a signature with an agent; see azure_acl_test.py."
    unprobed["Path Update", "query:forceFlag"] = "It needs a path that a policy protects; see azure_acl_test.py."

    @classmethod
    def setUpClass(cls):
        key_file = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())) / "key.pem"
        key = new_signer(key_file)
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
